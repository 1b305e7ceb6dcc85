import TUI
import TestSupport
import Testing

@testable import App
@testable import Views

/// Compares screens with the golden files in `Tests/Golden/screens`.
enum Golden {
  /// Records a mismatch as an issue instead of throwing it, so that a test reports all of its screens.
  static func check(
    _ text: String, _ name: String, hint: String = "", sourceLocation: SourceLocation = #_sourceLocation
  ) throws {
    do {
      try GoldenFile("screens/\(name)").check(text, hint: hint)
    } catch let mismatch as GoldenFile.Mismatch {
      Issue.record("\(mismatch)", sourceLocation: sourceLocation)
    }
  }

  /// Reviews a scene as people see it: its text at a few sizes, and its colours at the first of them.
  ///
  /// It has no other pictures, because nobody reads hundreds of them. On every size it also has to be drawn
  /// without colours and with ASCII signs alone.
  static func look(
    at name: String, sizes: [Size] = [Size(80, 24), Size(100, 30)],
    sourceLocation: SourceLocation = #_sourceLocation, _ draw: (Size, Theme) throws -> Canvas
  ) throws {
    var pictures = ""
    for size in sizes {
      pictures += "== \(size.width)x\(size.height)\n" + text(try draw(size, Theme()))
    }
    pictures += "== colours\n" + styles(try draw(sizes[0], Theme()))
    try check(pictures, "\(name).txt", sourceLocation: sourceLocation)
    for size in sizes + (sizes[0] == Size(80, 24) ? [Size(200, 60)] : []) {
      let plain = try draw(size, Theme(.mono, glyphs: .ascii))
      #expect(
        plain.cells.allSatisfy { $0.scalar.isASCII && $0.style.foreground == -1 },
        "\(name) at \(size.width)x\(size.height)", sourceLocation: sourceLocation)
    }
  }

  /// The rows as text, blanks at their ends left out.
  static func text(_ canvas: Canvas) -> String {
    canvas.rows.map { row in
      var row = Substring(row)
      while row.hasSuffix(" ") { row.removeLast() }
      return String(row) + "\n"
    }.joined()
  }

  /// A letter for the style of each cell, `.` where it is plain, and what the letters stand for.
  static func styles(_ canvas: Canvas) -> String {
    let letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789".map(String.init)
    var names: [Style: String] = [.plain: "."]
    var order: [Style] = []
    var grid = ""
    for y in 0..<canvas.size.height {
      for x in 0..<canvas.size.width {
        let cell = canvas[Point(x, y)]
        // Blanks show no foreground: naming their style would only make noise.
        let isShown = cell.scalar != " " || cell.style.attributes.contains(.reverse)
        let style = isShown ? cell.style : .plain
        if names[style] == nil {
          names[style] = letters[order.count % letters.count]
          order.append(style)
        }
        grid += names[style] ?? "?"
      }
      while grid.hasSuffix(".") { grid.removeLast() }
      grid += "\n"
    }
    return grid + order.map { "\(names[$0] ?? "?") = \(describe($0))\n" }.joined()
  }
  private static func describe(_ style: Style) -> String {
    var words = [style.foreground < 0 ? "default" : String(style.foreground)]
    if style.background >= 0 { words.append("on \(style.background)") }
    if style.attributes.contains(.bold) { words.append("bold") }
    if style.attributes.contains(.dim) { words.append("dim") }
    if style.attributes.contains(.underline) { words.append("underline") }
    if style.attributes.contains(.reverse) { words.append("reverse") }
    return words.joined(separator: " ")
  }
}
