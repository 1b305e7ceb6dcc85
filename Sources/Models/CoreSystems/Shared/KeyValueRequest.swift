import Engine

/// A client's request to a key-value store.
package enum KeyValueRequest: ClientRequest, Hashable, CustomStringConvertible {
  case read(key: String)
  case write(key: String, value: String)

  package static var usages: [Usage] {
    [
      Usage("read", ["KEY"], "returns the key's value"),
      Usage("write", ["KEY", "VALUE"], "sets the key to the value"),
    ]
  }

  package init?(words: [Word]) {
    switch (words.first?.text, words.count) {
    case ("read", 2): self = .read(key: words[1].text)
    case ("write", 3): self = .write(key: words[1].text, value: words[2].text)
    default: return nil
    }
  }

  package var effect: Operation.Effect { if case .read = self { .read } else { .write } }

  package var key: String? {
    switch self {
    case .read(let key), .write(let key, _): key
    }
  }

  package var input: Value? { if case .write(_, let value) = self { .text(value) } else { nil } }

  package var description: String {
    switch self {
    case .read(let key): "read \(key)"
    case .write(let key, let value): "\(key)=\(value)"
    }
  }
}

/// A log entry that records one write.
package struct Entry: CallRecord, CustomStringConvertible {
  package var key: String
  package var value: String
  /// The call number of the request that wrote this entry, or nil in systems that don't need to tell
  /// identical writes apart.
  package var callNumber: Int?

  package init(key: String, value: String, callNumber: Int? = nil) {
    self.key = key
    self.value = value
    self.callNumber = callNumber
  }

  package var text: String { "\(key)=\(value)" }
  package var description: String { text }
  package var loggedCall: Int? { callNumber }
}
