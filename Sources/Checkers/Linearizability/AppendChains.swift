import Engine

/// Tells from the texts that were read which write followed which, for a key with `put` and `append`.
///
/// If a text was put or appended only once, then a text that ends with it shows where it stood: behind the
/// rest of that text, which an earlier write left there, and so on back to a put or to the first text. So an
/// append that was seen is like a compare-and-set, and `ValueClusters` can judge it. This finds most
/// violations at once, but it does not prove that there is none.
struct AppendChains {
  /// What a write found and left behind. `before` is nil for a put, and where the text before is not certain.
  struct Link {
    var before: String?
    var after: String
  }

  /// The links of the writes that were seen, by the index of the write.
  private(set) var links: [Int: Link] = [:]
  /// Reads that cannot be right, whatever the times are, or an acknowledged write that a later read lacks.
  private(set) var violation: RegisterViolation?

  private let history: History
  private let initial: String
  /// Whether the first text never comes back.
  private var isInitialUnique = true
  /// The writes by their text; -1 stands for several writes with the same text.
  private var writers: [String: Int] = [:]
  private var lengths: [Int] = []
  /// For each text: the read that shows it, and the write that followed it with the read that shows that.
  private var readers: [String: Int] = [:]
  private var successors: [String: (write: Int, read: Int)] = [:]

  /// More operations on one key are left to the search, because all their texts take too much memory.
  private static var mostCalls: Int { 2_000 }

  /// - Parameter calls: the operations on one key, as indices of `History.calls`.
  init(_ calls: [Int], of history: History, initial: String) {
    self.history = history
    self.initial = initial
    guard calls.count <= Self.mostCalls else { return }
    let reads = calls.filter { history.calls[$0].function == "get" }
    let writes = calls.filter { history.calls[$0].function != "get" }
    for write in writes {
      let text = history.calls[write].input.text
      if text == initial, history.calls[write].function == "put" { isInitialUnique = false }
      if text.isEmpty { continue }
      writers[text] = writers[text] == nil ? write : -1
      if !lengths.contains(text.utf8.count) { lengths.append(text.utf8.count) }
    }
    for read in reads where violation == nil { follow(history.calls[read].output.text, read) }
    for read in reads where violation == nil { findLost(read, among: writes) }
  }

  /// Whether a text was there during one stretch of time only.
  func isUnique(_ text: String) -> Bool {
    text == initial ? isInitialUnique : readers[text] != nil && writer(of: text).isCertain
  }

  private enum Writer {
    case one(Int), none, unclear
    var isCertain: Bool { if case .one = self { true } else { false } }
  }

  /// The write that left a text: the only one whose text is its end, or for a put all of it.
  private func writer(of text: String) -> Writer {
    let bytes = text.utf8
    var found = Writer.none
    for length in lengths where length <= bytes.count {
      let end = String(decoding: bytes.suffix(length), as: UTF8.self)
      guard let write = writers[end] else { continue }
      if write < 0 { return .unclear }
      if history.calls[write].function == "put", length < bytes.count { continue }
      guard case .none = found else { return .unclear }
      found = .one(write)
    }
    return found
  }

  /// Follows a text back to texts that are known.
  private mutating func follow(_ seen: String, _ read: Int) {
    var text = seen
    while text != initial, readers[text] == nil {
      readers[text] = read
      guard case .one(let write) = writer(of: text) else {
        // Without an initial text, some write must have left this one.
        if case .none = writer(of: text), initial.isEmpty { violation = .thinAir(read: read) }
        return
      }
      if let link = links[write] {
        // One write cannot have left two texts.
        violation = .incompatible(read: read, other: readers[link.after] ?? read)
        return
      }
      links[write] = Link(after: text)
      let length = history.calls[write].input.text.utf8.count
      if history.calls[write].function == "put" { return }
      let before = String(decoding: text.utf8.dropLast(length), as: UTF8.self)
      guard before == initial ? isInitialUnique : writer(of: before).isCertain else { return }
      links[write]?.before = before
      if let other = successors[before] {
        // A text that was there once cannot have been followed by two writes.
        violation = .incompatible(read: read, other: other.read)
        return
      }
      successors[before] = (write, read)
      text = before
    }
  }

  /// Looks for a write that was acknowledged before a read began, and that the read lacks.
  private mutating func findLost(_ read: Int, among writes: [Int]) {
    var chain: Set<Int> = []
    var text = history.calls[read].output.text
    var begin = Int.min
    while text != initial {
      guard case .one(let write) = writer(of: text), let link = links[write] else { return }
      chain.insert(write)
      if history.calls[write].function == "put" {
        // What came before the put is gone.
        begin = history.calls[write].returned ?? .max
        break
      }
      guard let before = link.before else { return }
      text = before
    }
    guard text != initial || isInitialUnique else { return }
    let lost = writes.first { write in
      let call = history.calls[write]
      return !chain.contains(write) && call.outcome == .ok && !call.input.text.isEmpty && call.invoked > begin
        && call.precedes(history.calls[read])
    }
    if let lost { violation = .lost(read: read, write: lost) }
  }
}

extension Value {
  /// The text of a text, and an empty one for nil.
  var text: String { if case .text(let text) = self { text } else { "" } }
}
