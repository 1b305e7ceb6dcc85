import Engine
import Figures

/// Turns a key-value store's values into chips, so that a write looks the same wherever it is.
///
/// The key in focus is the one that a client used last. Its last three writes take the three hues in turn, in
/// the order in which they were issued, so a write keeps its hue until the third one after it. A key's
/// initial value counts as its first write.
///
/// The stage keeps this between frames, so it holds nothing that the run would have to copy as it goes on.
struct WriteChips: Sendable {
  /// A value, and the write that it came from.
  struct Copy: Hashable, Sendable {
    let key: String
    let value: String

    /// The number of the operation, or nil for an initial value or one that's been damaged.
    let write: Int?
  }

  private var hues: [Copy: Int] = [:]
  private let operations: [Operation]

  /// What each node would answer for each key.
  private let holdings: [[Copy]]

  /// - Parameter holdings: The current value of each key on each node, indexed by node.
  init(_ run: Simulation<some System>, holdings: [[Copy]]) {
    self.holdings = holdings
    operations = run.latestOperations
    guard let key = operations.last?.key ?? holdings.joined().first?.key else { return }
    let (numbers, total) = run.latestWrites(to: key, count: Chip.hueCount)
    var writes = numbers.compactMap { Copy(writtenBy: run.operation($0)) }
    var writeCount = total
    if case .text(let value) = run.initialValue(of: key) {
      writes.insert(Copy(key: key, value: value, write: nil), at: 0)
      writeCount += 1
    }
    for (age, write) in writes.reversed().prefix(Chip.hueCount).enumerated() {
      hues[write] = (writeCount - 1 - age) % Chip.hueCount
    }
  }

  func chip(for copy: Copy) -> Chip { .value(copy.value, hue: hues[copy]) }

  /// Returns the value that an operation wrote or read, or nil for a read that has none.
  func chip(for operation: Operation) -> Chip? {
    if let copy = Copy(writtenBy: operation) { return chip(for: copy) }
    guard operation.isAcknowledged, case .text(let value)? = operation.output else { return nil }
    return chip(for: value, returnedBy: operation)
  }

  /// Returns the card of a client, with its latest request.
  func card(of client: NodeID) -> Card {
    let operation = operations.last { $0.client == client }
    return Card(client: client, latest: operation, chip: operation.flatMap(chip))
  }

  /// A reply doesn't say which write its value came from. If several could have, it gets no hue.
  private func chip(for value: String, returnedBy read: Operation) -> Chip {
    let tooLate = operations.first { $0.startTraceIndex >= read.endTraceIndex ?? .max }?.number ?? .max
    func sources(among copies: some Sequence<Copy>) -> Set<Copy> {
      Set(copies.filter { $0.key == read.key && $0.value == value && $0.write ?? -1 < tooLate })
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
  func adding(to captions: MessageCaptions, copy: @escaping @Sendable (MessageSnapshot) -> Copy?)
    -> MessageCaptions
  {
    var captions = captions
    captions.cargo = { message in
      if let call = message.call { return cargo(ofClientMessage: message, operation: call.number) }
      return copy(message).map { cargo($0, to: message.name.to) }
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
    if case .write(let key, let value)? = KeyValueRequest(words: message.requestWords) {
      return cargo(Copy(key: key, value: value, write: number), to: message.name.to, isWanted: isLatest)
    }
    guard case .text(let value)? = message.replyValue,
      let read = operations.last(where: { $0.number == number }), read.effect == .read
    else { return nil }
    return Cargo(
      chip(for: value, returnedBy: read), operation: number, isAwaited: isLatest && !read.isAcknowledged)
  }
}

extension WriteChips.Copy {
  /// Returns nil unless the operation is a write.
  init?(writtenBy operation: Operation) {
    guard operation.effect == .write, let key = operation.key, let input = operation.input else { return nil }
    self.init(key: key, value: input.unquotedText, write: operation.number)
  }

  /// Returns nil for a key that was never written.
  init?(_ stamped: StampedValue) {
    guard let value = stamped.value else { return nil }
    self.init(key: stamped.key, value: value, write: stamped.callNumber)
  }
}
