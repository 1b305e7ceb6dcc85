import Engine
import Figures
import TextLayout

/// Turns a key-value store's values into chips, so that a write looks the same wherever it is.
///
/// The key in focus is the one that a client used last. Its last three writes take the three hues in turn, in
/// the order in which they were issued, so a write keeps its hue until the third one after it. A key's
/// initial value counts as its first write.
///
/// The stage keeps this between frames, so it holds nothing that the run would have to copy as it goes on.
package struct WriteChips: Sendable {
  /// A value, and the write that it came from.
  package struct Copy: Hashable, Sendable {
    package let key: String
    package let value: String

    /// The number of the operation, or nil for an initial value or one that's been damaged.
    package let write: Int?

    package init(key: String, value: String, write: Int?) {
      self.key = key
      self.value = value
      self.write = write
    }
  }

  private var hues: [Copy: Int] = [:]
  private let operations: [Operation]
  private let spelling: @Sendable (Operation, String) -> String

  /// What each node would answer for each key.
  private let holdings: [[Copy]]

  /// - Parameters:
  ///   - holdings: The current value of each key on each node, indexed by node.
  ///   - keys: The keys to keep in focus, for a picture that always has them side by side, and whose hues
  ///     would otherwise come and go with every request.
  ///   - spelling: Returns what to write on the chip for a write's value.
  package init(
    _ run: Simulation<some System>, holdings: [[Copy]], keys: [String]? = nil,
    spelling: @escaping @Sendable (Operation, String) -> String = { $1 }
  ) {
    self.holdings = holdings
    self.spelling = spelling
    operations = run.latestOperations
    let focus = operations.last { $0.key != nil }?.key ?? holdings.joined().first?.key
    for (firstHue, key) in (keys ?? focus.map { [$0] } ?? []).enumerated() {
      let (numbers, total) = run.latestWrites(to: key, count: Chip.hueCount)
      var writes = numbers.compactMap { copy(writtenBy: run.operation($0)) }
      var writeCount = total
      if case .text(let value) = run.initialValue(of: key) {
        writes.insert(Copy(key: key, value: value, write: nil), at: 0)
        writeCount += 1
      }
      for (age, write) in writes.reversed().prefix(Chip.hueCount).enumerated() {
        hues[write] = (firstHue + writeCount - 1 - age) % Chip.hueCount
      }
    }
  }

  private func copy(writtenBy operation: Operation) -> Copy? {
    Copy(writtenBy: operation).map {
      Copy(key: $0.key, value: spelling(operation, $0.value), write: $0.write)
    }
  }

  package func chip(for copy: Copy) -> Chip { .value(copy.value, hue: hues[copy]) }

  /// Returns a chip for what a write left behind, if that's more than its own value, as a whole cart is.
  package func chip(_ word: String, ofWrite number: Int) -> Chip {
    .value(word, hue: hues.first { $0.key.write == number }?.value)
  }

  /// Returns the value that an operation wrote or read, or nil for a read that has none, or several.
  package func chip(for operation: Operation) -> Chip? {
    if let copy = copy(writtenBy: operation) { return chip(for: copy) }
    guard operation.isAcknowledged, operation.effect == .read, let value = operation.output?.onlyText else {
      return nil
    }
    return chip(for: value, returnedBy: operation)
  }

  /// Returns the card of a client, with its latest request.
  package func card(of client: NodeID) -> Card {
    let operation = operations.last { $0.client == client }
    return Card(client: client, latest: operation, chip: operation.flatMap(chip))
  }

  /// A reply doesn't say which write its value came from. If several could have, it gets no hue.
  private func chip(for value: String, returnedBy read: Operation) -> Chip {
    let tooLate = operations.first { $0.startTraceIndex >= read.endTraceIndex ?? .max }?.number ?? .max
    func sources(among copies: some Sequence<Copy>) -> Set<Copy> {
      Set(copies.filter { $0.key == read.key ?? $0.key && $0.value == value && $0.write ?? -1 < tooLate })
    }
    var candidates = sources(among: holdings.joined())
    if candidates.isEmpty { candidates = sources(among: hues.keys) }
    return .value(value, hue: candidates.count == 1 ? candidates.first.flatMap { hues[$0] } : nil)
  }

  // MARK: Messages

  /// Returns a system's captions, with chips for the clients' writes, their reads' replies, and the messages
  /// between nodes that carry a value.
  ///
  /// - Parameter copy: Returns the value in a message between nodes, or nil if there is none.
  package func adding(to captions: MessageCaptions, copy: @escaping @Sendable (MessageSnapshot) -> Copy?)
    -> MessageCaptions
  {
    adding(to: captions, cargo: { message in copy(message).map { cargo($0, to: message.name.to) } })
  }

  /// Like `adding(to:copy:)`, for a system that has its own way to tell whether a node awaits a value.
  package func adding(to captions: MessageCaptions, cargo: @escaping @Sendable (MessageSnapshot) -> Cargo?)
    -> MessageCaptions
  {
    var captions = captions
    captions.cargo = { message in
      guard let call = message.call else { return cargo(message) }
      return self.cargo(ofClientMessage: message, operation: call.number)
    }
    return captions
  }

  private func cargo(_ copy: Copy, to node: NodeID, isWanted: Bool = true) -> Cargo {
    let isHeld = holdings.indices.contains(node.index) && holdings[node.index].contains(copy)
    return Cargo(chip(for: copy), operation: copy.write ?? -1, isAwaited: isWanted && !isHeld)
  }

  private func cargo(ofClientMessage message: MessageSnapshot, operation number: Int) -> Cargo? {
    let client = message.isRequest ? message.name.from : message.name.to
    let latest = operations.last { $0.client == client }
    // A client that has moved on is no longer trying to get this through.
    let isLatest = latest?.number == number
    guard let operation = operations.last(where: { $0.number == number }) else { return nil }
    if message.isRequest {
      return copy(writtenBy: operation).map { cargo($0, to: message.name.to, isWanted: isLatest) }
    }
    guard operation.effect == .read, let value = message.replyValue?.onlyText else { return nil }
    return Cargo(
      chip(for: value, returnedBy: operation), operation: number,
      isAwaited: isLatest && !operation.isAcknowledged)
  }
}

extension WriteChips.Copy {
  /// Returns nil unless the operation is a write.
  package init?(writtenBy operation: Operation) {
    guard operation.effect == .write, let key = operation.key, let input = operation.input else { return nil }
    self.init(key: key, value: input.unquotedText, write: operation.number)
  }

  package init(_ entry: Entry) { self.init(key: entry.key, value: entry.value, write: entry.callNumber) }
}

extension Value {
  /// The text of a single value, even if it's in a list.
  fileprivate var onlyText: String? {
    switch self {
    case .text(let text): text
    case .list(let values) where values.count == 1: values[0].onlyText
    default: nil
    }
  }
}

extension Chip {
  /// Returns a value of at most `width` columns, for where the whole of it can't fit.
  package func shortened(to width: Int) -> Chip {
    guard case .value(let word, let hue, let standing) = self else { return self }
    return .value(word.truncated(to: width), hue: hue, standing: standing)
  }
}

extension Caption {
  /// The widths that a value may be cut to, where the whole of it can't fit.
  private static let shortLengths: [Int] = [12, 8, 6, 4, 3]

  /// Creates a caption of chips that are side by side, which shortens long values as a last resort.
  ///
  /// - Parameters:
  ///   - rows: The chips to show, and then ways to make do with fewer.
  ///   - fallback: What to show if even the last of those can't be made to fit.
  package init(shortening rows: [[Chip]], or fallback: [Chip] = [], state: State = .normal) {
    let last = rows[rows.count - 1]
    let length = last.map(\.word.columns).max() ?? 0
    if rows.count == 1, last.count == 1, fallback.isEmpty {
      // Every cell of a log comes this way, and has no chips to line up.
      let chips: [Chip] = last + Self.shortLengths.filter { $0 < length }.map { last[0].shortened(to: $0) }
      self = Caption(wordings: chips.map(\.text), state: state).showing(all: chips)
      return
    }
    let short = Self.shortLengths.filter { $0 < length }.map { limit in last.map { $0.shortened(to: limit) } }
    self.init(chips: rows + short + [fallback], state: state)
  }

  /// Returns the caption with a longer way to say it in front, which has the same chips.
  package func preferring(_ wording: String) -> Caption {
    Caption(wordings: [wording] + wordings, state: state).showing(all: chips)
  }
}
