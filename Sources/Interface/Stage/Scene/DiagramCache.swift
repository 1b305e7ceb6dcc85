import Engine
import TUI

/// Keeps the stage's backdrop between frames, so that most frames only redraw the messages.
package final class DiagramCache {
  /// The static part of the last frame, or nil if it didn't show a diagram.
  package var stage: Backdrop? { didSet { trafficRows = .all } }

  /// The rows that messages were last drawn on, which have to be restored in the next frame.
  private var trafficRows = RowSet.all

  package init() {}

  /// Whether there's a backdrop for `redraw` to use.
  package var hasBackdrop: Bool { stage != nil }

  /// Starts a full frame.
  package func startFrame() { stage = nil }

  /// Draws a pane's backdrop, and keeps it.
  package func backdrop(of pane: StagePane, in rect: Rect) -> Backdrop {
    let backdrop = pane.backdrop(in: rect)
    stage = backdrop
    return backdrop
  }

  /// Redraws only the messages in flight. Returns false if there's no backdrop, or it's too old.
  package func redraw(_ world: any WorldView, on canvas: inout Canvas) -> Bool {
    let messages = world.inFlightMessages
    guard let stage, !stage.predatesValue(among: messages) else { return false }
    trafficRows = stage.draw(messages, at: world.now, on: &canvas, restoring: trafficRows)
    return true
  }

  /// Returns the lost message whose mark is at or next to a point on the screen.
  package func loss(at point: Point) -> Loss? { stage?.loss(at: point) }

  /// Returns what a click at a point on the screen selects.
  package func target(at point: Point, in world: any WorldView) -> Selection? {
    stage?.target(at: point, among: world.inFlightMessages)
  }
}
