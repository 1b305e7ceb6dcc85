import Engine
import Figures
import TUI

extension Theme {
  /// Returns one of a caption's wordings in the caption's style, with its chip filled.
  func spans(of wording: String, from caption: Caption) -> [Span] {
    let base = style(caption.state)
    guard let chip = caption.chip, let range = chip.range(in: wording) else { return [Span(wording, base)] }
    let before = Span(String(wording[..<range.lowerBound]), base)
    let after = Span(String(wording[range.upperBound...]), base)
    return [before, span(of: chip, text: String(wording[range])), after].filter { !$0.text.isEmpty }
  }

  /// Returns the color of a message's dot and trail: that of its value, if it has one, or else of its state.
  func color(of caption: Caption) -> Style {
    caption.chip?.hue.flatMap(palette.writeColor) ?? style(caption.state)
  }

  private func span(of chip: Chip, text: String) -> Span {
    guard case .value(let word, let hue) = chip else {
      return Span(text, Style(attributes: [.reverse, .bold]))
    }
    guard palette.hasSubtleColors else { return Span(text, Style(attributes: .bold)) }
    let fill = hue.flatMap(palette.writeColor)?.adding(.reverse) ?? palette.neutralFill
    return Span(" \(word) ", fill.adding(.bold))
  }
}

extension Chip {
  /// Returns where the chip is in a wording. A narrow one may have a leader's word without its margins.
  fileprivate func range(in wording: String) -> Range<String.Index>? {
    if let range = wording.ranges(of: text).last { return range }
    guard case .leader = self else { return nil }
    return wording.firstRange(of: word)
  }
}

extension Board {
  /// Draws a value on a wire, as close to one of its cells as there's room. It leaves text, arrowheads and
  /// cuts visible. Returns its area, or nil if it doesn't fit.
  ///
  /// - Parameter style: The style of a selection or a fault, which replaces the value's own.
  mutating func ride(_ value: Caption, on wire: ArraySlice<Point>, at index: Int, style: Style? = nil)
    -> Rect?
  {
    let width = value.text.columns
    let nearby = wire.indices.clamped(to: index - width..<index + width + 1)
    let spots = nearby.sorted { (abs($0 - index), $0) < (abs($1 - index), $1) }.map {
      Spot(wire[$0], .center)
    }
    return label(value, at: spots, over: .lines, within: bounds.inset(left: 1, right: 1), style: style)
  }

  /// Makes a value the label of a dot. In a narrow gap between cards, it holds still as the dot passes.
  @discardableResult
  mutating func attach(_ value: Caption, to dot: Point, style: Style? = nil) -> Rect? {
    if let area = label(value, near: dot, prefersLeft: dot.x < bounds.middle.x, style: style) { return area }
    let spots = [dot.y - 1, dot.y + 1].flatMap { y in (0..<value.text.columns).map { Spot(dot.x - $0, y) } }
    return label(value, at: spots, over: .nothing, style: style)
  }
}

extension Caption {
  /// Returns the caption as it applies to a node. Only one that's running is marked as leading.
  func about(_ node: NodeSnapshot?) -> Caption {
    guard case .leader? = chip, node?.condition != .up else { return self }
    return showing(nil)
  }
}
