import Engine
import Figures
import Stage
import TUI

/// The latest messages and moves, which scroll by next to the picture in a large window.
///
/// It has no state and reads only the end of the trace, so it costs nothing between redraws of the text.
package struct LiveSpaceTime: Pane {
  private let context: ViewContext
  private let theme: Theme

  package init(_ context: ViewContext, theme: Theme) {
    self.context = context
    self.theme = theme
  }

  /// Returns how many columns it takes from the picture, which is none unless there are plenty to spare.
  static func columns(on size: Size) -> Int {
    size.width >= 160 && size.height >= 45 ? max(76, size.width * 2 / 5) : 0
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard let world = context.run.session?.world else {
      // A node knows its own events, but not what became of its messages.
      return SpaceTimePanel().pane(in: context, theme).draw(on: &canvas, in: rect)
    }
    let framing = StoryFraming(latestOf: context.run.storyLines ?? [], upTo: end(of: world))
    let diagram = StoryDiagram(
      framing, request: nil, in: world,
      captions: context.run.declaredDiagram(picture: context.picture)?.messages ?? MessageCaptions(),
      stamps: nil)
    StoryDiagramPane(diagram: diagram, roster: context.roster, theme: theme, clock: context.now).draw(
      on: &canvas, in: rect)
  }

  /// Returns where the messages end in the trace. Under load they'd be a blur, so while the run plays, they
  /// move up only about every two seconds.
  private func end(of world: any World) -> Int {
    let period = 2_000_000 / Int64(world.playground.slowdown)
    let now = world.now.microseconds
    guard context.isUnderLoad, context.isPlaying, now >= period else { return world.traceCount }
    return world.firstTraceIndex(atOrAfter: Instant(microseconds: now / period * period))
  }
}
