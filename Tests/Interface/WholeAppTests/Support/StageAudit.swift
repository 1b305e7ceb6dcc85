import Lessons
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

extension PlayScreen {
  /// Draws the screen, and returns it with the map of its stage. The map is nil if the stage isn't showing
  /// the system's diagram.
  func renderWithStageMap(_ theme: Theme = Theme()) -> (screen: Canvas, map: StageMap?) {
    var canvas = Canvas(size)
    let cache = DiagramCache()
    PlayView(self, theme: theme, cache: cache).draw(on: &canvas)
    return (canvas, cache.stage?.board.map)
  }

  /// Describes a failure: how to reproduce it, the terminal's size, and the screen.
  func report(_ reproduction: String) -> Comment {
    "\(reproduction), at \(size.width)x\(size.height)\n\(Golden.text(renderScreen()))"
  }
}

extension Size {
  /// A small, a medium and a large window.
  static let audited = [Size(80, 24), Size(120, 35), Size(200, 60)]
}

/// Checks at each size that the stage has no defects or truncated text, and that no panel is empty.
func expectCleanScreens(_ play: PlayScreen, _ reproduction: String, sizes: [Size] = Size.audited) {
  for size in sizes {
    var play = play
    play.size = size
    let (screen, map) = play.renderWithStageMap()
    #expect(map?.defects ?? [] == [], play.report(reproduction))
    if map != nil, let callout = play.context.stageOptions.spotlight.callout {
      #expect(screen.rows.contains { $0.contains(callout.text) }, play.report(reproduction))
    }
    for (panel, rect) in play.layout.visiblePanels where !PanelID.bars.contains(panel) && rect.height > 2 {
      // The first row may be just a heading.
      let area = panel == .lesson ? play.layout.block?.column ?? rect : rect
      let cells = screen.cropped(to: area.split(top: 1).1).cells
      let hasContent = cells.contains { cell in
        cell.scalar != " " && (Character(cell.scalar).isLetter || Character(cell.scalar).isNumber)
      }
      #expect(hasContent, play.report("\(panel.rawValue) is empty: \(reproduction)"))
      guard panel == .diagram else { continue }
      let isTruncated = cells.contains { $0.scalar == "…" }
      #expect(!isTruncated, play.report(reproduction))
    }
  }
}
