import Engine
import TUI

/// Collects the SVG elements of a chart, in the colors of a theme.
struct ChartPen {
  typealias Place = (x: Double, y: Double)

  enum Anchor: String { case start, middle, end }

  /// How wide a column of text is, as a share of the font's size. We can't know which font a reader has.
  private static let columnWidth: Double = 0.55
  private static let minFontSize: Double = 16
  /// A PNG has this many pixels for each unit, which makes a slide's 1920 by 1080.
  private static let pixelScale: Double = 1.5

  /// Blue and vermilion, which stay apart for a reader who's color-blind.
  let accent: String
  let alarm: String
  let muted: String
  let faint: String
  private let plain: ColorScheme.Appearance
  private var elements: [String] = []

  init(isLight: Bool) {
    plain = ColorScheme(isLight: isLight).appearance(of: .plain)
    accent = isLight ? "#1f6fc5" : "#5cb0ff"
    alarm = isLight ? "#c8480b" : "#ff9452"
    muted = isLight ? "#59636e" : "#a3acb9"
    faint = isLight ? "#e3e7ec" : "#2a2f3a"
  }

  func image(title: String, size: (width: Double, height: Double)) -> String {
    let start: String = """
      <svg xmlns="http://www.w3.org/2000/svg" role="img" width="\(Int(size.width * Self.pixelScale))" \
      height="\(Int(size.height * Self.pixelScale))" viewBox="0 0 \(Int(size.width)) \(Int(size.height))" \
      font-family="Helvetica, Arial, 'Liberation Sans', sans-serif" stroke-linejoin="round">
      <title>\(title.escapedForMarkup)</title>
      <rect width="100%" height="100%" fill="\(plain.background)"/>
      """
    return ([start] + elements + ["</svg>\n"]).joined(separator: "\n")
  }

  // MARK: Text

  static func width(of text: String, size: Double) -> Double { Double(text.columns) * columnWidth * size }

  /// Returns the largest size at which all of some texts fit, but never one that's too small to read.
  static func size(fitting texts: [String], in room: Double, upTo size: Double) -> Double {
    let widest: Double = texts.map { width(of: $0, size: 1) }.max() ?? 0
    return widest * size <= room ? size : max(minFontSize, (room / widest).rounded(.down))
  }

  /// Returns the indices of the texts in a row that don't run into one that's further left.
  static func legible(_ texts: [String], at xs: [Double], size: Double) -> [Int] {
    var end: Double = -.infinity
    return texts.indices.sorted { xs[$0] < xs[$1] }.filter { index in
      let half: Double = width(of: texts[index], size: size) / 2 + size / 6
      guard !texts[index].isEmpty, xs[index] - half >= end else { return false }
      end = xs[index] + half
      return true
    }
  }

  /// Writes a line of text, which shrinks and then is cut short if it has too little room.
  ///
  /// - Parameter hasHalo: Whether to clear any lines from around its letters.
  mutating func write(
    _ text: String, at place: Place, size: Double, fitting room: Double, anchor: Anchor = .middle,
    color: String? = nil, isBold: Bool = false, isUpright: Bool = false, hasHalo: Bool = false
  ) {
    guard !text.isEmpty else { return }
    let size: Double = Self.size(fitting: [text], in: room, upTo: size)
    let shown: String = text.truncated(to: Int(room / (size * Self.columnWidth) + 0.01)).escapedForMarkup
    let (x, y) = (Self.text(place.x), Self.text(place.y))
    let start: String =
      "<text x=\"\(x)\" y=\"\(y)\" font-size=\"\(Self.text(size))\" text-anchor=\"\(anchor.rawValue)\""
      + (isBold ? " font-weight=\"bold\"" : "") + (isUpright ? " transform=\"rotate(-90 \(x) \(y))\"" : "")
    if hasHalo {
      elements.append(
        "\(start) aria-hidden=\"true\" stroke=\"\(plain.background)\" stroke-width=\"7\">\(shown)</text>")
    }
    elements.append("\(start) fill=\"\(color ?? plain.foreground)\">\(shown)</text>")
  }

  // MARK: Shapes

  mutating func stroke(_ places: [Place], color: String, width: Double, isDashed: Bool = false) {
    elements.append(
      "<polyline points=\"\(Self.text(places))\" fill=\"none\" stroke=\"\(color)\" stroke-width=\"\(width)\""
        + (isDashed ? " stroke-dasharray=\"8 6\"/>" : "/>"))
  }

  /// Fills a polygon. Without a color, it's a pale band, whose outline shows even if it has no width.
  mutating func shade(_ places: [Place], color: String? = nil) {
    let pale: String = " stroke=\"\(accent)\" stroke-width=\"2\" opacity=\"0.34\""
    elements.append(
      "<polygon points=\"\(Self.text(places))\" fill=\"\(color ?? accent)\"\(color == nil ? pale : "")/>")
  }

  mutating func whisker(x: Double, from start: Double, to end: Double, cap: Double) {
    let places: [Place] = [
      (x - cap, start), (x + cap, start), (x, start), (x, end), (x - cap, end), (x + cap, end),
    ]
    stroke(places, color: plain.foreground, width: 2.5)
  }

  /// Draws a dot, or for an alarm a diamond, so that the difference survives a gray printout.
  mutating func mark(_ place: Place, radius: Double, isAlarm: Bool) {
    let (x, y, reach) = (place.x, place.y, radius * 1.3)
    guard !isAlarm else {
      return shade([(x - reach, y), (x, y - reach), (x + reach, y), (x, y + reach)], color: alarm)
    }
    elements.append(
      "<circle cx=\"\(Self.text(x))\" cy=\"\(Self.text(y))\" r=\"\(radius)\" fill=\"\(accent)\"/>")
  }

  private static func text(_ number: Double) -> String { fixedPointText(Int(number * 10), scale: 10) }

  private static func text(_ places: [Place]) -> String {
    places.map { "\(text($0.x)),\(text($0.y))" }.joined(separator: " ")
  }
}
