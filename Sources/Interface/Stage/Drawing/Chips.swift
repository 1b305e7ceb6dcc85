import Engine
import Figures
import TUI

extension Theme {
  /// Returns one of a caption's wordings in the caption's style, with its chips in their own.
  func spans(of wording: String, from caption: Caption) -> [Span] {
    let base = style(caption.state)
    var spans: [Span] = []
    var start = wording.startIndex
    for (chip, range) in caption.places(ofChipsIn: wording) {
      if start < range.lowerBound { spans.append(Span(String(wording[start..<range.lowerBound]), base)) }
      spans += self.spans(of: chip, text: String(wording[range]))
      start = range.upperBound
    }
    return spans.isEmpty || start < wording.endIndex ? spans + [Span(String(wording[start...]), base)] : spans
  }

  /// Returns the color of a message's dot and trail: that of its value, if it has one, or else of its state.
  func color(of caption: Caption) -> Style {
    caption.chip?.hue.flatMap(palette.writeColor) ?? style(caption.state)
  }

  private func spans(of chip: Chip, text: String) -> [Span] {
    guard case .value(let word, let hue, let standing) = chip else {
      return [Span(text, Style(attributes: [.reverse, .bold]))]
    }
    let color = hue.flatMap(palette.writeColor)
    switch standing {
    case .settled:
      guard palette.hasSubtleColors else { return [Span(text, Style(attributes: .bold))] }
      return [Span(" \(word) ", (color?.adding(.reverse) ?? palette.neutralFill).adding(.bold))]
    case .pending: return [Span(text, color?.adding(.bold) ?? .plain)]
    case .erased:
      // In ASCII, a cross is a letter, and would run into the word.
      let cross = Span(glyphs == .ascii ? "~" : "×", style(Role.bad).adding(.bold))
      return [cross, Span(word, color ?? .plain), cross]
    }
  }
}

extension Caption {
  /// Returns where the chips are in a wording, from left to right.
  fileprivate func places(ofChipsIn wording: String) -> [(chip: Chip, range: Range<String.Index>)] {
    // A narrow wording may have a leader's word without its margins.
    var forms: [(chip: Chip, text: String)] = chips.map { ($0, $0.text) }
    for chip in chips where chip.standing == nil { forms.append((chip, chip.word)) }
    var places: [(chip: Chip, range: Range<String.Index>)] = []
    var rest = wording.utf8[...]
    while !forms.isEmpty, !rest.isEmpty {
      guard let index = forms.firstIndex(where: { rest.starts(with: $0.text.utf8) }) else {
        rest = rest.dropFirst()
        continue
      }
      // Two writes can have the same value, so the next match goes to the other one.
      let form = forms.remove(at: index)
      forms.append(form)
      let after = rest.dropFirst(form.text.utf8.count)
      places.append((form.chip, rest.startIndex..<after.startIndex))
      rest = after
    }
    return places
  }
}

extension Board {
  /// Draws a value on a wire, as close to one of its cells as there's room. It leaves text, arrowheads and
  /// cuts visible. Returns its area, or nil if it doesn't fit.
  ///
  /// - Parameter style: The style of a selection or a fault, which replaces the value's own.
  mutating func ride(
    _ value: Caption, on wire: ArraySlice<Point>, at index: Int, avoiding others: Set<Point> = [],
    style: Style? = nil
  )
    -> Rect?
  {
    let width = value.text.columns
    let nearby = wire.indices.clamped(to: index - width..<index + width + 1)
    let spots = nearby.sorted { (abs($0 - index), $0) < (abs($1 - index), $1) }.map {
      Spot(wire[$0], .center)
    }.filter { others.isDisjoint(with: $0.area(width: width).cells) }
    let region: Rect = bounds.inset(left: 1, right: 1)
    return label(value, at: outsideLogs(spots, for: value), over: .lines, within: region, style: style)
  }

  /// Makes a value the label of a dot. In a narrow gap between cards, it holds still as the dot passes.
  @discardableResult
  mutating func attach(_ value: Caption, to dot: Point, style: Style? = nil) -> Rect? {
    let isOnLeft: Bool = dot.x < bounds.middle.x
    if let area = label(value, near: dot, prefersLeft: isOnLeft, outside: map.logs, style: style) {
      return area
    }
    let spots = [dot.y - 1, dot.y + 1].flatMap { y in (0..<value.text.columns).map { Spot(dot.x - $0, y) } }
    return label(value, at: outsideLogs(spots, for: value), over: .nothing, style: style)
  }

  private func outsideLogs(_ spots: [Spot], for value: Caption) -> [Spot] {
    spots.filter { !$0.area(width: value.text.columns).overlaps(anyOf: map.logs) }
  }
}

extension Caption {
  /// Returns the caption as it applies to a node. Only one that's running is marked as leading.
  func about(_ node: NodeSnapshot?) -> Caption {
    guard case .leader? = chip, node?.condition != .up else { return self }
    return showing(all: Array(chips.dropFirst()))
  }
}
