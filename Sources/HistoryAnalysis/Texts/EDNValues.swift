import Checkers
import Engine

/// Converts elements of EDN to values of histories and back. Keywords, symbols, texts and characters become
/// texts. Lists and vectors become lists. A map becomes a table with two columns. Maps and sets are sorted,
/// because they have no order of their own.
extension EDN {
  package var value: Value {
    switch form {
    case .nothing: .none
    case .bool(let value): .bool(value)
    case .int(let value): .int(value)
    case .float(let value): .number(value)
    case .text(let text), .keyword(let text), .symbol(let text): .text(text)
    case .character(let scalar): .text(String(scalar))
    case .list(let elements), .vector(let elements): .list(elements.map(\.value))
    case .set(let elements): .list(EDN.order(of: elements).map { elements[$0].value })
    case .map(let entries):
      .table(EDN.order(of: entries.map(\.key)).map { [entries[$0].key.value, entries[$0].value.value] })
    // The tag is kept, so that values with different tags differ.
    case .tagged(let tag, let element): .list([.text("#" + tag), element.value])
    }
  }

  /// The indices of the elements in sorted order: integers by value, then all others by their text.
  private static func order(of elements: [EDN]) -> [Int] {
    let texts = elements.map(\.description)
    return elements.indices.sorted { a, b in
      switch (elements[a].form, elements[b].form) {
      case (.int(let a), .int(let b)): a < b
      case (.int, _): true
      case (_, .int): false
      default: texts[a] < texts[b]
      }
    }
  }

  package init(value: Value) {
    switch value {
    case .none: self.init(.nothing)
    case .bool(let flag): self.init(.bool(flag))
    case .int(let number): self.init(.int(number))
    case .text(let text): self.init(.text(text))
    case .node: self.init(.text(value.description))
    case .time(let duration): self.init(.int(Int(duration.inMicroseconds)))
    case .percent(let ppm): self.init(.int(ppm))
    case .number(let number): self.init(.float(number))
    case .clock(let entries): self.init(.vector(entries.map { EDN(.int($0)) }))
    case .list(let values): self.init(.vector(values.map { EDN(value: $0) }))
    case .table(let rows):
      let entries = rows.compactMap { $0.count == 2 ? Entry(EDN(value: $0[0]), EDN(value: $0[1])) : nil }
      let isMap = entries.count == rows.count && Interner(entries.map(\.key)).elements.count == rows.count
      self.init(
        isMap ? .map(entries) : .vector(rows.map { row in EDN(.vector(row.map { EDN(value: $0) })) }))
    }
  }
}
