import TUI

/// The scene that `terminal-probe` draws and its tests expect. It uses every glyph, border and text
/// attribute.
package enum ProbeScene {
  package static func canvas(
    _ size: Size, _ capabilities: Capabilities, frame frameNumber: Int = 0
  ) -> Canvas {
    var canvas = Canvas(size)
    let level = capabilities.glyphs
    let interior = Frame("Probe", right: "turn \(frameNumber)", note: "q quit", kind: .rounded)
      .draw(on: &canvas, in: Rect(size), glyphs: level)
    canvas.withClip(to: interior) { canvas in
      var dots = DotCanvas(interior, glyphs: level)
      dots.addLine(from: DotCanvas.center(of: Point(2, 6)), to: DotCanvas.center(of: Point(60, 14)))
      dots.draw(on: &canvas, style: style(6, 36, capabilities))
      for (index, kind) in BorderKind.allCases.enumerated() {
        let style = style(Int16(index + 1), [202, 105, 226][index], capabilities)
        Frame("n\(index)", kind: kind, style: style)
          .draw(on: &canvas, in: Rect(x: 4 + index * 14, y: 7, width: 12, height: 4), glyphs: level)
      }
      for (index, glyph) in Glyph.allCases.enumerated() {
        canvas[Point(2 + index * 2, 12)] = Cell(glyph.scalar(for: level))
      }
      canvas.write("bold", at: Point(2, 3), style: Style(attributes: .bold))
      canvas.write("dim", at: Point(8, 3), style: Style(attributes: .dim))
      canvas.write("underlined", at: Point(13, 3), style: Style(attributes: .underline))
      canvas.write("reversed", at: Point(25, 3), style: Style(attributes: .reverse))
      canvas.write(
        "on blue", at: Point(35, 3), style: Style(background: capabilities.colors == .none ? -1 : 4))
      canvas.write("escape \u{1B}[31m and bell \u{7}", at: Point(2, 4))
      canvas[Point(3 + frameNumber % 40, 5)] = Cell(
        Glyph.message.scalar(for: level), style(2, 87, capabilities))
    }
    canvas.cursor = Point(2, 1)
    return canvas
  }

  private static func style(
    _ basicColor: Int16, _ paletteColor: Int16, _ capabilities: Capabilities
  ) -> Style {
    switch capabilities.colors {
    case .none: .plain
    case .eight: Style(foreground: basicColor)
    case .palette256: Style(foreground: paletteColor)
    }
  }
}
