import Sessions
import TUI

/// The picture and the panels beside it, as a live screen had them. The player draws its bars around them.
package struct RecordedStage: Equatable, Sendable {
  /// What a recording calls the lesson's text or the story's last lines.
  private static let textName = "text"

  /// Like `text`, these are measured from the stage's top left corner.
  private(set) var panels: [PanelID: Rect] = [:]
  /// Where the lesson's text or the story was, if that was beside a panel rather than below them all.
  private var text: Rect?

  package var height: Int { panels.values.map(\.maxY).max() ?? 0 }

  /// Fails unless the arrangement is for a window of this size, and has only panels that we know.
  package init?(_ arrangement: Arrangement, on window: Size) {
    guard Size(arrangement.windowWidth, arrangement.windowHeight) == window else { return nil }
    for place in arrangement.places {
      let rect = Rect(
        x: place.columns.lowerBound, y: place.rows.lowerBound, width: place.columns.count,
        height: place.rows.count)
      if place.name == Self.textName {
        text = rect
      } else if let panel = PanelID.allCases.first(where: { Self.name(of: $0) == place.name }),
        panel.isOnStage
      {
        panels[panel] = rect
      } else {
        return nil
      }
    }
    if panels.isEmpty { return nil }
  }

  /// Returns the room for text among the panels, given an area whose last rows are the stage.
  package func text(in area: Rect) -> Rect? { text.map { place($0, in: area).intersection(area) } }

  func place(_ rect: Rect, in area: Rect) -> Rect {
    Rect(x: area.x + rect.x, y: area.maxY - height + rect.y, width: rect.width, height: rect.height)
  }

  /// Returns what to record of a live screen, or nil if it shows only text.
  package static func arrangement(of layout: ScreenLayout) -> Arrangement? {
    var rects: [(name: String, rect: Rect)] = []
    for (panel, rect) in layout.visiblePanels where panel.isOnStage && rect != layout.settingsBar {
      // A long status only covers the picture, which is still laid out for its whole height.
      let height = rect.height + (panel == .diagram ? layout.coveredDiagramRows : 0)
      rects.append((name(of: panel), Rect(x: rect.x, y: rect.y, width: rect.width, height: height)))
    }
    guard let top = rects.map(\.rect.y).min(), let bottom = rects.map(\.rect.maxY).max() else { return nil }
    let column = layout.block?.column.split(top: bottom - top).0
    if let text = column ?? layout[.lesson] ?? layout.storyArea, (top..<bottom).contains(text.y),
      rects.allSatisfy({ $0.rect.intersection(text).isEmpty })
    {
      rects.append((textName, text))
    }
    let places = rects.map { name, rect in
      Arrangement.Place(name, columns: rect.x..<rect.maxX, rows: rect.y - top..<rect.maxY - top)
    }
    return Arrangement(windowWidth: layout.size.width, windowHeight: layout.size.height, places: places)
  }

  private static func name(of panel: PanelID) -> String { panel.rawValue.replacing(" ", with: "-") }
}
