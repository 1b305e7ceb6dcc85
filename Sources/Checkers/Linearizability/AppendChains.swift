import Engine

/// Infers the order of writes from the strings that reads returned, for a key with `put` and `append`.
///
/// If a string was appended only once, any value that ends with it reveals the value before that append, and
/// so on back to a put or the initial value. An observed append therefore behaves like a compare-and-set,
/// which `ValueClusters` can check. This finds most violations quickly, but it can't prove that there are
/// none.
struct AppendChains {
  /// The values before and after a write. `before` is nil for a put, and when the earlier value can't be
  /// traced to a single write.
  struct Link {
    var before: String?
    var after: String
  }

  /// The link for each observed write, keyed by its index in `History.calls`.
  private(set) var links: [Int: Link] = [:]

  /// The first violation found: reads that are impossible regardless of timing, or a lost write.
  private(set) var violation: DirectViolation?

  private let history: History
  private let initial: String

  /// Whether the initial value occurs only once, meaning that no put stores it again.
  private var isInitialUnique = true

  /// Maps each nonempty written string to its write, or to `multipleWriters` if it was written more than
  /// once.
  private var writers: [String: Int] = [:]

  /// The distinct lengths of the written strings, in UTF-8 bytes.
  private var writeLengths: [Int] = []

  /// For each value that the key is known to have held, the read that revealed that value.
  private var readers: [String: Int] = [:]

  /// Maps each value to the append that followed it and the read that revealed that append.
  private var successors: [String: (write: Int, read: Int)] = [:]

  /// Longer subhistories are left to the search, because storing all their values takes too much memory.
  private static var maxCalls: Int { 2_000 }

  private static var multipleWriters: Int { -1 }

  /// - Parameter calls: The operations on one key, as indices into `History.calls`.
  init(_ calls: [Int], of history: History, initial: String) {
    self.history = history
    self.initial = initial
    guard calls.count <= Self.maxCalls else { return }
    let reads = calls.filter { history.calls[$0].function == "get" }
    let writes = calls.filter { history.calls[$0].function != "get" }
    for write in writes {
      let text = history.calls[write].input.text
      if text == initial, history.calls[write].function == "put" { isInitialUnique = false }
      if text.isEmpty { continue }
      writers[text] = writers[text] == nil ? write : Self.multipleWriters
      if !writeLengths.contains(text.utf8.count) { writeLengths.append(text.utf8.count) }
    }
    for read in reads where violation == nil { trace(history.calls[read].output.text, seenBy: read) }
    for read in reads where violation == nil { findLostWrite(in: read, among: writes) }
  }

  /// Returns whether the key is known to have held this value for exactly one contiguous interval.
  func isUnique(_ text: String) -> Bool {
    text == initial ? isInitialUnique : readers[text] != nil && writer(of: text).isUnique
  }

  /// The result of looking up which write produced a value.
  private enum Writer {
    case unique(Int), none, ambiguous
    var isUnique: Bool { if case .unique = self { true } else { false } }
  }

  /// Finds the write that produced a value: an append of one of its suffixes, or a put of the whole value.
  private func writer(of text: String) -> Writer {
    let bytes = text.utf8
    var match = Writer.none
    for length in writeLengths where length <= bytes.count {
      let suffix = String(decoding: bytes.suffix(length), as: UTF8.self)
      guard let write = writers[suffix] else { continue }
      if write == Self.multipleWriters { return .ambiguous }
      if history.calls[write].function == "put", length < bytes.count { continue }
      guard case .none = match else { return .ambiguous }
      match = .unique(write)
    }
    return match
  }

  /// Reconstructs how a read's result was built, by removing one append at a time from its end. Stops at a
  /// put, at the initial value, or at a value that has already been traced.
  private mutating func trace(_ value: String, seenBy read: Int) {
    var text = value
    while text != initial, readers[text] == nil {
      readers[text] = read
      guard case .unique(let write) = writer(of: text) else {
        // If the key starts out empty, some write must have produced this value.
        if case .none = writer(of: text), initial.isEmpty { violation = .thinAirRead(read: read) }
        return
      }
      if let link = links[write] {
        // One write can't have produced two different values.
        violation = .incompatibleReads(read: read, other: readers[link.after] ?? read)
        return
      }
      links[write] = Link(after: text)
      let length = history.calls[write].input.text.utf8.count
      if history.calls[write].function == "put" { return }
      let previousText = String(decoding: text.utf8.dropLast(length), as: UTF8.self)
      guard previousText == initial ? isInitialUnique : writer(of: previousText).isUnique else { return }
      links[write]?.before = previousText
      if let other = successors[previousText] {
        // A value that existed only once can't have been followed by two different appends.
        violation = .incompatibleReads(read: read, other: other.read)
        return
      }
      successors[previousText] = (write, read)
      text = previousText
    }
  }

  /// Looks for a write that's missing from a read even though it was acknowledged before the read started.
  private mutating func findLostWrite(in read: Int, among writes: [Int]) {
    var chain: Set<Int> = []
    var text = history.calls[read].output.text
    var putResponse = Int.min
    while text != initial {
      guard case .unique(let write) = writer(of: text), let link = links[write] else { return }
      chain.insert(write)
      if history.calls[write].function == "put" {
        // The put overwrote everything before it.
        putResponse = history.calls[write].returned ?? .max
        break
      }
      guard let previousText = link.before else { return }
      text = previousText
    }
    guard text != initial || isInitialUnique else { return }
    let lostWrite = writes.first { write in
      let call = history.calls[write]
      return !chain.contains(write) && call.outcome == .ok && !call.input.text.isEmpty
        && call.invoked > putResponse
        && call.precedes(history.calls[read])
    }
    if let lostWrite { violation = .lostWrite(read: read, write: lostWrite) }
  }
}

extension Value {
  /// The string if this is a text value, and an empty string otherwise.
  var text: String { if case .text(let text) = self { text } else { "" } }
}
