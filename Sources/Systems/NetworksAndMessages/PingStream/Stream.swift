import Engine

/// A message between the two ends of a stream.
///
/// `connection` plays the role of TCP's initial sequence number. It's random, so that a segment from an
/// earlier connection isn't mistaken for part of the current one.
enum StreamMessage: NamedKinds {
  /// A datagram, which belongs to no connection.
  case number(Int)
  case syn(connection: Int)
  case synack(connection: Int)
  /// One number of the stream. `sequence` is its position in the connection, starting from 1.
  case segment(number: Int, sequence: Int, connection: Int)
  /// Acknowledges every sequence number below `next`.
  case ack(next: Int, connection: Int)
  case reset(connection: Int)
}

/// The sending end of a stream, which retransmits unacknowledged data. If no acknowledgment arrives for too
/// long, it reconnects and resends everything that may have been lost.
///
/// Source: RFC 9293 (2022), sections 3.5 (opening), 3.8.1 and 3.8.3 (retransmission and giving up) and
/// 3.10.7. Exponential backoff follows RFC 6298 (2011), 5.5.
/// Left out: closing, windows, congestion control and the receiver's own initial sequence number.
struct StreamSource: Sendable {
  enum State: Sendable { case closed, opening, open }
  enum Timer: Sendable { case retransmit, giveUp }

  /// Something the sender needs its node to do.
  enum Act: Sendable {
    case send(StreamMessage), set(Timer, Duration), cancel(Timer), note(Note)
  }

  private(set) var state = State.closed
  private(set) var connection = 0
  /// Every number written so far, in order.
  private(set) var written: [Int] = []
  /// How many of the written numbers have been acknowledged.
  private(set) var known = 0
  /// The index in `written` of this connection's first number.
  private var base = 0
  private var wait = Duration.zero
  private var isWaiting = false
  /// How long to wait before the first retransmission, and before giving up on the connection.
  var patience: (retransmit: Duration, giveUp: Duration)

  init(patience timeouts: (retransmit: Duration, giveUp: Duration)) { self.patience = timeouts }

  /// The numbers that belong to the current connection.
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
    // The receiver still has a connection that the sender abandoned, so reset it (3.5.1).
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
      let oldConnection = connection
      return [
        .note("gets no ack for \(patience.giveUp), closes the connection and reconnects"),
        .send(.reset(connection: oldConnection)),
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
    let actions = startWaiting()
    return actions.isEmpty ? [.cancel(.retransmit), .cancel(.giveUp)] : actions
  }
}

/// The receiving end of a stream. Within a connection, it delivers every number exactly once, in order.
///
/// Source: RFC 9293 (2022), section 3.10.7.
struct StreamSink: Sendable {
  /// The open connection, if any.
  private(set) var connection: Int?
  /// The numbers delivered in the current connection.
  private(set) var inConnection: [Int] = []
  /// Segments that arrived out of order and are waiting for the gap before them to be filled.
  private var early: [(sequence: Int, number: Int)] = []
  private var next: Int { inConnection.count + 1 }

  init() {}

  /// Handles a message, and returns the response to send along with any numbers that are now deliverable.
  mutating func take(_ message: StreamMessage) -> (response: StreamMessage?, numbers: [Int]) {
    switch message {
    case .syn(let newConnection):
      // A different connection is still open. Acknowledging it makes the sender reset it (3.5.1).
      if let connection, connection != newConnection { return (.ack(next: next, connection: connection), []) }
      if connection == nil {
        connection = newConnection
        inConnection = []
        early = []
      }
      return (.synack(connection: newConnection), [])
    case .segment(let number, let sequence, let segmentConnection):
      guard segmentConnection == connection else { return (.reset(connection: segmentConnection), []) }
      let numbers = place(sequence, number)
      return (.ack(next: next, connection: segmentConnection), numbers)
    case .reset(connection):
      connection = nil
      return (nil, [])
    default: return (nil, [])
    }
  }

  /// Buffers a segment, and returns the numbers that can now be delivered in order.
  private mutating func place(_ sequence: Int, _ number: Int) -> [Int] {
    guard sequence >= next, !early.contains(where: { $0.sequence == sequence }) else { return [] }
    early.append((sequence, number))
    let previousCount = inConnection.count
    while let index = early.firstIndex(where: { $0.sequence == next }) {
      inConnection.append(early.remove(at: index).number)
    }
    return Array(inConnection[previousCount...])
  }
}
