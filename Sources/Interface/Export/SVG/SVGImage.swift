import Engine
import TUI

/// A film as an SVG image, which loops if it has more than one frame.
///
/// The image has no scripts or external fonts, so it also plays inside an `<img>`. Each cell is drawn once,
/// in a group that CSS shows for as long as the cell stays the same. Without animation, or if the reader
/// prefers reduced motion, the image shows the last frame.
package struct SVGImage {
  /// How long the last frame stays up before the animation starts over, in addition to its own length.
  package static let rest = Duration.seconds(2)

  private let film: Film
  private let colors: ColorScheme
  /// How many pixels wide a column is.
  var columnWidth = 10
  var hasRoundCorners = true

  package init(_ film: Film) {
    self.film = film
    colors = ColorScheme(isLight: film.isLight)
  }

  package var text: String {
    let plain = colors.appearance(of: .plain)
    // Backgrounds have their own layer, so that one doesn't break into pieces when the text on it changes.
    let backgrounds = CellLayer(film, colors: colors) { _, style in
      style.background == plain.background ? nil : Ink(glyph: Cell("█"), color: style.background)
    }
    let foregrounds = CellLayer(film, colors: colors) { cell, style in
      guard cell.scalar != " " || style.isUnderlined else { return nil }
      var glyph = cell
      glyph.style = .plain
      return Ink(
        glyph: glyph, color: style.foreground, isBold: style.isBold, isUnderlined: style.isUnderlined)
    }
    let groups = backgrounds.groups + foregrounds.groups
    let cell = CellMetrics.standard
    let margin = cell.width
    let width = film.size.width * cell.width + 2 * margin
    let height = film.size.height * cell.height + 2 * margin
    let pixels = [width, height].map { $0 * columnWidth / cell.width }
    let lines = [
      """
      <svg xmlns="http://www.w3.org/2000/svg" role="img" width="\(pixels[0])" height="\(pixels[1])" \
      viewBox="\(-margin) \(-margin) \(width) \(height)" font-family="\(cell.fontFamily)" \
      font-size="\(cell.fontSize)" fill="none" stroke-width="\(CellShape.Pen.light.width)">
      <title>\(film.title.escapedForMarkup)</title>
      <style>
      text{font-variant-ligatures:none;text-rendering:geometricPrecision}
      \(animationRules(for: groups.map(\.frames)))</style>
      <rect x="\(-margin)" y="\(-margin)" width="\(width)" height="\(height)" \
      rx="\(hasRoundCorners ? 16 : 0)" fill="\(plain.background)"/>
      """
    ]
    return (lines + groups.map(element) + ["</svg>\n"]).joined(separator: "\n")
  }

  private func element(for group: CellLayer.Group) -> String {
    let content = SVGDrawing(group.cells).markup
    guard group.frames != film.frames.indices else { return "<g>\(content)</g>" }
    let span = milliseconds(of: group.frames)
    let visibility = group.frames.upperBound == film.frames.count ? "" : " visibility=\"hidden\""
    return "<g class=\"s\(span.lowerBound) d\(span.count)\"\(visibility)>\(content)</g>"
  }

  /// Returns the CSS that shows each group during its frames.
  ///
  /// A group's `d` class picks keyframes that show it for a duration, and its `s` class shifts them to its
  /// start. That takes far fewer rules than keyframes for every interval would.
  private func animationRules(for intervals: [Range<Int>]) -> String {
    let spans = intervals.filter { $0 != film.frames.indices }.map(milliseconds)
    guard !spans.isEmpty else { return "" }
    let period = milliseconds(of: film.frames.indices).count
    var rules = [
      "g{animation:\(period)ms step-end infinite}",
      "@media(prefers-reduced-motion:reduce){g{animation-name:none!important}}",
    ]
    // The extra fraction keeps a change from falling exactly on a display refresh, where a rounding error
    // could hide one group before the next one appears.
    rules += Set(spans.map(\.lowerBound)).sorted().map { ".s\($0){animation-delay:-\(period - $0).25ms}" }
    rules += Set(spans.map(\.count)).sorted().map { length in
      let percentage = Double(length * 100_000_000 / period) / 1_000_000
      return ".d\(length){animation-name:d\(length)}"
        + "@keyframes d\(length){0%{visibility:visible}\(percentage)%,to{visibility:hidden}}"
    }
    return rules.joined(separator: "\n") + "\n"
  }

  /// Returns the part of the loop during which `frames` are showing.
  private func milliseconds(of frames: Range<Int>) -> Range<Int> {
    func start(of index: Int) -> Int {
      let time = index < film.frames.count ? film.frames[index].start : film.duration + Self.rest
      return Int(time.inMicroseconds / 1000)
    }
    return start(of: frames.lowerBound)..<start(of: frames.upperBound)
  }
}
