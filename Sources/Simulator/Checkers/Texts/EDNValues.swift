import Engine

/// Converts between EDN elements and the values in a history.
extension EDN {
  /// The element as a `Value`.
  ///
  /// Keywords, symbols, strings and characters become text. Lists, vectors and sets become lists. Maps become
  /// two-column tables. Maps and sets are sorted, since they have no inherent order.
  package var value: Value {
    switch form {
    case .null: .none
    case .bool(let value): .bool(value)
    case .int(let value): .int(value)
    case .float(let value): .number(value)
    case .text(let text), .keyword(let text), .symbol(let text): .text(text)
    case .character(let scalar): .text(String(scalar))
    case .list(let elements), .vector(let elements): .list(elements.map(\.value))
    case .set(let elements): .list(EDN.sortedIndices(of: elements).map { elements[$0].value })
    case .map(let entries):
      .table(
        EDN.sortedIndices(of: entries.map(\.key)).map { [entries[$0].key.value, entries[$0].value.value] })
    // Keep the tag, so that values with different tags aren't equal.
    case .tagged(let tag, let element): .list([.text("#" + tag), element.value])
    }
  }

  /// Returns the elements' indices in sorted order: integers first, by value, then the rest by description.
  private static func sortedIndices(of elements: [EDN]) -> [Int] {
    let descriptions = elements.map(\.description)
    return elements.indices.sorted { a, b in
      switch (elements[a].form, elements[b].form) {
      case (.int(let a), .int(let b)): a < b
      case (.int, _): true
      case (_, .int): false
      default: descriptions[a] < descriptions[b]
      }
    }
  }

  /// Converts a value to EDN. Times become microseconds, and percentages become parts per million. A table
  /// becomes a map if it has two columns and unique keys, or a vector of rows otherwise.
  package init(value: Value) {
    switch value {
    case .none: self.init(.null)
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
      let isMap = entries.count == rows.count && Set(entries.map(\.key)).count == rows.count
      self.init(
        isMap ? .map(entries) : .vector(rows.map { row in EDN(.vector(row.map { EDN(value: $0) })) }))
    }
  }
}
