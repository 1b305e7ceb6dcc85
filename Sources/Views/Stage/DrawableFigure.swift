import Diagrams
import TUI

/// A figure that the stage knows how to draw. Each diagram type has a folder with its conformance.
protocol DrawableFigure: Figure {
  /// The smallest area in which the figure is still clear. A figure has to cope with less if it's the main
  /// one, but a second figure is left out instead.
  func minimumSize(in scene: Scene) -> Size

  /// The number of rows beyond which the figure has no use for more, or nil if it grows with the window.
  func maximumHeight(in scene: Scene) -> Int?

  /// Draws everything except the moving messages inside `rect`, and tells the board where the nodes and links
  /// are.
  func draw(on board: inout Board, in rect: Rect)
}

extension DrawableFigure {
  func maximumHeight(in scene: Scene) -> Int? { nil }
}
