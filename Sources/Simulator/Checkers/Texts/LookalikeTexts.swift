import Engine

extension History {
  /// Returns two keys or values that are the same text in Unicode, but are made of different characters.
  ///
  /// Swift treats them as equal. Some databases do too, and others don't, so no verdict could be trusted.
  var lookalikeTexts: (first: String, second: String)? {
    var seen: Set<String> = []
    func search(_ value: Value) -> (String, String)? {
      switch value {
      case .text(let text):
        let earlier = seen.insert(text).memberAfterInsert
        return earlier.utf8.elementsEqual(text.utf8) ? nil : (earlier, text)
      case .list(let items):
        for item in items { if let pair = search(item) { return pair } }
        return nil
      default: return nil
      }
    }
    for call in calls {
      if let pair = call.key.flatMap(search) ?? search(call.input) ?? search(call.output) { return pair }
    }
    return nil
  }
}

extension String {
  /// The text with a code in place of each character that isn't ASCII, which tells lookalikes apart.
  var withCharacterCodes: String { unicodeScalars.map { $0.escaped(asASCII: true) }.joined() }
}
