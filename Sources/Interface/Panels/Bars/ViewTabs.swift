import Engine
import Stage
import TUI

/// A run's views, as tabs.
package struct ViewTabs: Equatable, Sendable {
  /// The key that switches between a system's pictures.
  package static let pictureKey = "V"
  /// The key that says what the model leaves out.
  package static let modelKey = "M"

  package var panels: [PanelID] = []
  package var current = PanelID.diagram

  /// The titles of the system's pictures, apart from the current one.
  var otherPictures: [String] = []

  var width: Int { bar(Theme()).width + 2 }

  /// Returns the tab that's `step` places from the current one.
  package func panel(after step: Int) -> PanelID { panels.cycle(from: current, by: step) ?? current }

  /// Returns the tab that a click opens. The key cap opens the next one.
  package func panel(atColumn column: Int, in rect: Rect) -> PanelID? {
    bar(Theme()).index(atColumn: column, in: rect.inset(left: 1)).map { panels[$0] }
  }

  /// - Parameter offersKeys: Whether to show the keys for the pictures and the omissions, if there's room.
  package func draw(on canvas: inout Canvas, in rect: Rect, theme: Theme, offersKeys: Bool) {
    bar(theme).draw(on: &canvas, in: rect.inset(left: 1))
    guard offersKeys else { return }
    var room = rect.inset(left: width, right: 1)
    func drawButton(_ key: String, labels: [String]) {
      let buttons = labels.map { KeyCaps.spans(of: (key, $0), theme: theme) }
      guard let spans = buttons.first(where: { $0.columns <= room.width }) else { return }
      let area = room.split(right: spans.columns).1
      canvas.write(spans, at: area.origin, width: area.width)
      theme.applyASCIIFallback(&canvas, in: area)
      room = room.inset(right: spans.columns + 2)
    }
    if let title = otherPictures.first {
      let labels = otherPictures.count == 1 ? [title, "Picture"] : ["More pictures…", "Pictures…"]
      drawButton(Self.pictureKey, labels: labels)
    }
    drawButton(Self.modelKey, labels: ["What's left out", "Left out"])
  }

  private func bar(_ theme: Theme) -> TabBar {
    let names = panels.map { panel -> String in
      switch panel {
      case .diagram: "Picture"
      case .lesson: "Text"
      default: panel.rawValue.capitalizedFirst
      }
    }
    return TabBar(names, selectedIndex: panels.firstIndex(of: current), theme: theme)
  }
}
