import Engine
import Foundation
import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Draws every view across the range of terminal sizes, including absurdly small ones.
@Suite(.long)
struct ViewSweepTests {
  /// Sizes from 0x0 up to the largest that is still too small to use. Only a full run tests them all.
  static let tinySizes: [Size] = {
    var sizes = (0...12).flatMap { width in (0...5).map { Size(width, $0) } }
    sizes.removeAll { $0.width > 3 && !($0.width + $0.height).isMultiple(of: Sample.depth(3, full: 1)) }
    for width in stride(from: 13, through: 39, by: Sample.depth(13, full: 1)) {
      for height in stride(from: 6, through: 11, by: Sample.depth(2, full: 1)) {
        sizes.append(Size(width, height))
      }
    }
    return sizes
  }()

  /// The minimum usable size, sizes just below the common ones, and a very large size.
  static let boundarySizes = [
    Size(40, 12), Size(79, 23), Size(99, 29), Size(139, 39), Size(199, 59), Size(300, 100),
  ]

  private static let marker = Cell("q", Style(foreground: 3))

  /// Returns a named drawing closure for each panel, the dialog and the comparison, or one for the menu.
  private static func parts(_ content: ViewExamples.Content) -> [(String, (inout Canvas, Rect) -> Void)] {
    let theme = Theme(.dark, glyphs: .ascii)
    switch content {
    case .menu(let menu):
      return [("menu", { MenuPane(menu, theme: theme).draw(on: &$0, in: $1) })]
    case .play(let play):
      let screen = PlayView(play, theme: theme)
      var parts: [(String, (inout Canvas, Rect) -> Void)] = PanelID.allCases.map { panel in
        (panel.rawValue, { screen.draw(panel, on: &$0, in: $1) })
      }
      if play.isCoveredByDialog {
        parts.append(
          (
            "dialog",
            { canvas, rect in
              // Dialogs cover the whole screen, so draw on a separate canvas the size of the rectangle.
              var screen = Canvas(Size(rect.width, rect.height))
              play.dialogs.draw(on: &screen, in: Rect(screen.size), dimming: [], play, theme: theme)
              canvas.put(screen, at: Point(rect.x, rect.y))
            }
          ))
      }
      if let comparison = play.controller.mode.comparison {
        parts.append(
          ("compare", { comparison.pane(lesson: play.lesson, theme: theme).draw(on: &$0, in: $1) }))
      }
      return parts
    }
  }

  @Test(arguments: Sample.of(ViewExamples.names, every: 6)) func `no view crashes or draws out of bounds`(
    _ name: String
  )
    throws
  {
    let content = try ViewExamples.content(name, Size(100, 30))
    for (part, draw) in Self.parts(content) {
      for size in Self.tinySizes {
        var canvas = Canvas(Size(size.width + 4, size.height + 4))
        canvas.fill(Rect(canvas.size), with: Self.marker)
        let rect = Rect(x: 2, y: 2, width: size.width, height: size.height)
        draw(&canvas, rect)
        #expect(canvas.isUntouched(outside: rect, background: Self.marker), "\(part) of \(name) at \(size)")
        #expect(
          canvas.cells.allSatisfy { $0.scalar.isASCII }, "\(part) of \(name) at \(size.width)x\(size.height)")
        if let cursor = canvas.cursor {
          #expect(rect.contains(cursor) || part == "dialog", "\(part) of \(name) at \(size)")
        }
      }
    }
  }

  @Test(arguments: Sample.of(ViewExamples.names, every: 6))
  func `every view draws a usable screen at every size`(_ name: String) throws {
    for size in Self.tinySizes + Self.boundarySizes {
      let content = try Self.cache.value(name)
      let unicodeCanvas = content.canvas(size)
      let asciiCanvas = content.canvas(size, Theme(.dark, glyphs: .ascii))
      #expect(asciiCanvas.cells.allSatisfy { $0.scalar.isASCII }, "\(name) at \(size.width)x\(size.height)")
      // A glyph without an ASCII fallback would show up as a question mark.
      func questionMarkCount(_ canvas: Canvas) -> Int { canvas.cells.count { $0.scalar == "?" } }
      #expect(
        questionMarkCount(unicodeCanvas) == questionMarkCount(asciiCanvas),
        "\(name) at \(size.width)x\(size.height)")
      guard size.width >= 40, size.height >= 12 else { continue }
      #expect(!asciiCanvas.rows.joined().contains("too small"))
      #expect(asciiCanvas.rows.count { !$0.allSatisfy { $0 == " " } } > 3, "\(name) at \(size) is empty")
    }
  }

  private static let cache = ViewExampleCache()

  @Test func `every glyph on the screen is one column wide`() throws {
    var scalars: Set<Unicode.Scalar> = []
    for name in ViewExamples.names {
      let content = try Self.cache.value(name)
      for size in [Size(100, 30), Size(200, 60)] {
        scalars.formUnion(content.canvas(size).cells.map(\.scalar))
      }
    }
    #expect(scalars.count > 100)
    for scalar in scalars {
      #expect(scalar.printedWidth == 1, "U+\(String(scalar.value, radix: 16))")
    }
  }
}

/// A thread-safe cache, so that each view is built once and then drawn at every size.
final class ViewExampleCache: @unchecked Sendable {
  private let lock = NSLock()
  private var contents: [String: ViewExamples.Content] = [:]

  func value(_ name: String) throws -> ViewExamples.Content {
    try lock.withLock {
      if let content = contents[name] { return content }
      let content = try ViewExamples.content(name, Size(100, 30))
      contents[name] = content
      return content
    }
  }
}
