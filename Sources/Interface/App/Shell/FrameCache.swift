import Stage
import TUI

/// Caches the last frame, so that a playing run only redraws what moves.
///
/// Messages are redrawn in every frame, the cluster ten times a second, and text about three times a second.
/// Nobody reads faster than that, and the lower rates keep digits from flickering.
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

  mutating func invalidate() { textAge = Self.textInterval }

  mutating func age(by elapsed: Duration) {
    textAge += elapsed
    clusterAge += elapsed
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
    guard !play.context.showsSpaceTime, !play.controller.mode.isComparing else { return nil }
    canvas.dirtyRows = .none
    if clusterAge < Self.clusterInterval, diagram.redraw(play.visibleWorld, on: &canvas) { return canvas }
    clusterAge = .zero
    PlayView(play, theme: theme, cache: diagram).redrawDiagrams(on: &canvas)
    return canvas
  }
}
