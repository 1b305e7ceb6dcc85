import Engine

/// A message between the two ends of a stream. `connection` stands for the initial sequence number. It is
/// random, so that a segment of an earlier connection is not taken for one of this connection.
enum StreamMessage: NamedKinds {
  /// A datagram outside of any connection.
  case number(Int)
  case syn(connection: Int)
  case synack(connection: Int)
  /// The number at position `sequence` of the connection, from 1.
  case segment(number: Int, sequence: Int, connection: Int)
  /// Acknowledges all numbers before `next`.
  case ack(next: Int, connection: Int)
  case reset(connection: Int)
}

/// The sending end of a stream. It retransmits what is not acknowledged. If it hears nothing for too long, it
/// opens another connection, and sends there everything that may not have arrived.
///
/// Source: RFC 9293 (2022), sections 3.5 (opening), 3.8.1 and 3.8.3 (retransmission, giving up), 3.10.7; the
/// doubling of the timeout is RFC 6298 (2011), 5.5.
/// Left out: closing, windows, congestion control, the receiver's own initial sequence number.
struct StreamSource: Sendable {
  enum State: Sendable { case closed, opening, open }
  enum Timer: Sendable { case retransmit, giveUp }
  /// An action that this end requests from its node.
  enum Act: Sendable {
    case send(StreamMessage), set(Timer, Duration), cancel(Timer), note(Note)
  }
  private(set) var state = State.closed
  private(set) var connection = 0
  /// The numbers in the order in which they were written, and how many of them are acknowledged.
  private(set) var written: [Int] = []
  private(set) var known = 0
  /// How many numbers were acknowledged when this connection opened. It begins with the next number.
  private var base = 0
  private var wait = Duration.zero
  private var isWaiting = false
  /// The time until the first retransmission, and the time until the connection is given up.
  var patience: (retransmit: Duration, giveUp: Duration)

  init(patience: (retransmit: Duration, giveUp: Duration)) { self.patience = patience }

  /// The numbers that are sent in this connection.
  var inConnection: ArraySlice<Int> { written[base...] }

  mutating func write(_ number: Int, _ random: inout Random) -> [Act] {
    written.append(number)
    switch state {
    case .closed: return open(&random)
    case .opening: return []
    case .open: return [.send(segment(written.count - 1))] + startWaiting()
    }
  }
  mutating func take(_ message: StreamMessage, _ random: inout Random) -> [Act] {
    switch message {
    case .synack(connection) where state == .opening:
      state = .open
      base = known
      isWaiting = false
      return (known..<written.count).map { .send(segment($0)) } + startWaiting()
    case .ack(let next, connection) where state == .open: return acknowledge(base + next - 1)
    case .reset(connection) where state != .closed:
      return [.note("gets a connection reset and reconnects")] + open(&random)
    // The other end still has a connection that this end has given up, so this end resets it (3.5.1).
    case .synack(let other), .ack(_, let other):
      return other == connection ? [] : [.send(.reset(connection: other))]
    default: return []
    }
  }
  mutating func wake(_ timer: Timer, _ random: inout Random) -> [Act] {
    guard isWaiting else { return [] }
    switch timer {
    case .retransmit:
      wait = wait * 2  // RFC 6298, 5.5: back off the timer
      let message = state == .opening ? .syn(connection: connection) : segment(known)
      return [.send(message), .set(.retransmit, wait)]
    case .giveUp:
      let given = connection
      return [
        .note("gets no ack for \(patience.giveUp), closes the connection and reconnects"),
        .send(.reset(connection: given)),
      ] + open(&random)
    }
  }

  private func segment(_ index: Int) -> StreamMessage {
    .segment(number: written[index], sequence: index - base + 1, connection: connection)
  }
  private mutating func open(_ random: inout Random) -> [Act] {
    state = .opening
    connection = 100_000 + Int(random.below(900_000))
    isWaiting = false
    return [.send(.syn(connection: connection))] + startWaiting()
  }
  private mutating func startWaiting() -> [Act] {
    guard !isWaiting, state == .opening || known < written.count else { return [] }
    isWaiting = true
    wait = patience.retransmit
    return [.set(.retransmit, wait), .set(.giveUp, patience.giveUp)]
  }
  private mutating func acknowledge(_ count: Int) -> [Act] {
    guard count > known, count <= written.count else { return [] }
    known = count
    isWaiting = false
    let waiting = startWaiting()
    return waiting.isEmpty ? [.cancel(.retransmit), .cancel(.giveUp)] : waiting
  }
}

/// The receiving end of a stream. Inside one connection it delivers every number once and in order.
///
/// Source: RFC 9293 (2022), section 3.10.7.
struct StreamSink: Sendable {
  /// The open connection; nil if there is none.
  private(set) var connection: Int?
  /// The numbers that were delivered in this connection.
  private(set) var inConnection: [Int] = []
  /// The numbers that arrived before an earlier number.
  private var early: [(sequence: Int, number: Int)] = []
  private var next: Int { inConnection.count + 1 }

  init() {}

  /// - Returns: The answer, and the numbers that can be delivered now.
  mutating func take(_ message: StreamMessage) -> (answer: StreamMessage?, numbers: [Int]) {
    switch message {
    case .syn(let asked):
      // Another connection is open here. The sender does not know it, and will reset it (3.5.1).
      if let connection, connection != asked { return (.ack(next: next, connection: connection), []) }
      if connection == nil {
        connection = asked
        inConnection = []
        early = []
      }
      return (.synack(connection: asked), [])
    case .segment(let number, let sequence, let from):
      guard from == connection else { return (.reset(connection: from), []) }
      let numbers = place(sequence, number)
      return (.ack(next: next, connection: from), numbers)
    case .reset(connection):
      connection = nil
      return (nil, [])
    default: return (nil, [])
    }
  }
  private mutating func place(_ sequence: Int, _ number: Int) -> [Int] {
    guard sequence >= next, !early.contains(where: { $0.sequence == sequence }) else { return [] }
    early.append((sequence, number))
    let first = inConnection.count
    while let index = early.firstIndex(where: { $0.sequence == next }) {
      inConnection.append(early.remove(at: index).number)
    }
    return Array(inConnection[first...])
  }
}
