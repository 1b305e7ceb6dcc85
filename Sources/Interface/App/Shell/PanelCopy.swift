import Panels
import Stage
import TUI

/// A panel as plain text for the clipboard: what's on the screen, without the border or any overlay.
struct PanelCopy {
  private let panel: PanelID
  private let lines: [String]

  /// Fails if the panel isn't on the screen.
  init?(of panel: PanelID, in play: PlayScreen, size: Size, theme: Theme) {
    guard let rect = play.layout[panel] else { return nil }
    var play = play
    play.overlay = nil
    var canvas = Canvas(size)
    PlayView(play, theme: theme).draw(on: &canvas)
    let rows = canvas.cropped(to: rect.height > 2 ? rect.inset(by: 1) : rect).rows
    self.panel = panel
    lines = rows.map { String($0.reversed().drop { $0 == " " }.reversed()) }
  }

  var text: String { lines.joined(separator: "\n") + "\n" }

  /// Returns the status message, including the path if the text was also saved to a file.
  func confirmation(savedTo path: String?) -> String {
    "Copied \(lines.count) lines of \(panel.rawValue)" + (path.map { ", also to \($0)." } ?? ".")
  }
}
