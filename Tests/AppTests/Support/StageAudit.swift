import TUI

@testable import App
@testable import Views

extension Play {
  /// Draws the screen, and returns it with the map of its stage. The map is nil if the stage isn't showing
  /// the system's diagram.
  func renderWithStageMap(_ theme: Theme = Theme()) -> (screen: Canvas, map: StageMap?) {
    var canvas = Canvas(size)
    let cache = DiagramCache()
    PlayScreen(self, theme: theme, cache: cache).draw(on: &canvas)
    return (canvas, cache.stage?.board.map)
  }
}
