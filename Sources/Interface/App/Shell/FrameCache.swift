import Stage
import TUI

/// Caches the last frame, so that a playing run only redraws what moves.
///
/// Messages are redrawn in every frame, the cluster and the time ten times a second, and other text about
/// three times a second. Nobody reads faster than that, and the lower rates keep digits from flickering.
struct FrameCache {
  // Each interval is slightly shorter than a whole number of 33 ms frames.
  private static let clusterInterval = Duration.milliseconds(95)
  private static let textInterval = Duration.milliseconds(280)

  let diagram = DiagramCache()
  private var canvas = Canvas(Size(0, 0))
  /// The wall-clock time since the whole frame was drawn.
  private var textAge = FrameCache.textInterval
  /// The wall-clock time since the cluster was drawn.
  private var clusterAge = Duration.zero

  /// The keys in the bars, and the wall-clock time since they were worked out.
  private var bars: (keys: Keymap<Void>, age: Duration)?

  mutating func invalidate() {
    textAge = Self.textInterval
    bars = nil
  }

  /// Returns the keys for a playing screen's bars. While only time passes, they're as fresh as other text,
  /// even if the rest of the frame has to be drawn from scratch.
  mutating func keys(of screen: any Screen) -> Keymap<Void> {
    if let bars, bars.age < Self.textInterval { return bars.keys }
    let keys = screen.shownKeys
    bars = (keys, .zero)
    return keys
  }

  /// Returns the last frame, if nothing has changed since it was drawn, not even the time.
  func unchangedFrame(size: Size) -> Canvas? { textAge == .zero && canvas.size == size ? canvas : nil }

  mutating func age(by elapsed: Duration) {
    textAge += elapsed
    clusterAge += elapsed
    bars?.age += elapsed
  }

  /// Caches a frame that was drawn from scratch.
  mutating func store(_ frame: Canvas) {
    canvas = frame
    textAge = .zero
    clusterAge = .zero
  }

  /// Returns the last frame with its moving parts redrawn; nil if the whole frame has to be drawn.
  mutating func updatedFrame(of play: PlayScreen, size: Size, theme: Theme) -> Canvas? {
    guard play.isAnimating, textAge < Self.textInterval, canvas.size == size, diagram.hasBackdrop else {
      return nil
    }
    // Only the cluster diagram supports partial redraws.
    guard play.workspace.stage != .spaceTime, !play.controller.mode.isComparing, play.presentation == nil
    else {
      return nil
    }
    canvas.dirtyRows = .none
    if clusterAge < Self.clusterInterval, diagram.redraw(play.visibleWorld, on: &canvas) { return canvas }
    clusterAge = .zero
    PlayView(play, theme: theme, cache: diagram).redrawDiagrams(on: &canvas)
    return canvas
  }

  /// Does the same for the menu, in which only the preview moves.
  mutating func updatedFrame(of menu: Menu, size: Size, theme: Theme) -> Canvas? {
    guard textAge < Self.textInterval, canvas.size == size, let preview = menu.preview,
      let world = preview.world, let rect = diagram.stage?.rect
    else { return nil }
    canvas.dirtyRows = .none
    if clusterAge < Self.clusterInterval, diagram.redraw(world, on: &canvas) { return canvas }
    clusterAge = .zero
    preview.pane(theme: theme, cache: diagram).draw(on: &canvas, in: rect)
    return canvas
  }
}
