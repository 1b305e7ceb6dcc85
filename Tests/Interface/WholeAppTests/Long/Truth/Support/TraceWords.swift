import Engine

// Facts read the trace as text, as a learner does, while the diagrams read typed values.

extension TraceEntry {
  /// The words of a node's note, without punctuation at their ends. Empty for any other record.
  var noteWords: [String] {
    guard case .note(let note) = content else { return [] }
    let text = note.parts.map { part in
      switch part {
      case .text(let text), .log(let text), .problem(let text): text
      case .value(let value): value.description
      }
    }
    return text.joined().split(separator: " ").map { word in
      String(word.last == ":" || word.last == "," ? word.dropLast() : word)
    }
  }
}

extension Payload {
  /// Returns one of the payload's values as text, or an empty string if it has none at that position.
  func word(_ index: Int) -> String {
    parts.indices.contains(index) && parts[index].value != .none ? parts[index].value.description : ""
  }
}
