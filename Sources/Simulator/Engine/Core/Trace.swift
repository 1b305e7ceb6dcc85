/// A 16-byte record of something that happened. Its details live in the other arrays of `Trace`, and are only
/// turned into text on demand.
struct TraceRecord: Sendable {
  enum Kind: UInt8, Sendable {
    /// `content` is an index into `Trace.commands`; `detail` is the command's `Origin`.
    case command
    /// `content` is an index into `Trace.refusals`. The refused command is the record right before this one.
    case refusal
    /// `content` is a node.
    case boot
    /// `content` is an index into `Trace.messages`.
    case send, receive
    /// `content` is the number of an operation that was issued directly at a node.
    case serve
    /// `content` is an index into `Trace.messages`; `detail` is a `LossReason`.
    case lost
    /// `content` is the index of a corrupted message in `Trace.messages`.
    case corruption
    /// `content` is `node * schema.timers.count + kind`.
    case timer
    /// `content` is an index into `Trace.notes`.
    case note
    /// `content` is an index into `Trace.retries`; `detail` is the number of the attempt that timed out.
    case retry
    /// `content` is an index into `Trace.violations`.
    case violation
    /// `content` is the number of an operation that has ended.
    case outcome
  }

  /// The time in microseconds (48 bits, enough for almost 9 years), the detail (8 bits) and the kind (8
  /// bits).
  private let bits: UInt64
  let content: UInt32
  /// See `LogicalClocks.counters`.
  let counter: UInt32

  @inline(__always)
  init(time: Int64, kind: Kind, detail: UInt8 = 0, content: UInt32, counter: UInt32) {
    bits = UInt64(bitPattern: time) << 16 | UInt64(detail) << 8 | UInt64(kind.rawValue)
    self.content = content
    self.counter = counter
  }

  var time: Int64 { Int64(bits >> 16) }
  var detail: UInt8 { UInt8(truncatingIfNeeded: bits >> 8) }
  var kind: Kind { Kind(rawValue: UInt8(truncatingIfNeeded: bits)) ?? .note }
}

/// The header of a sent message. Each duplicate or corrupted version gets its own header.
struct SentMessage: Sendable {
  let from: UInt16
  let to: UInt16
  /// The kind (15 bits) and whether the message is corrupted (1 bit).
  private let bits: UInt16
  /// 0 for the original, 1 for its first duplicate, and so on.
  let copy: UInt16
  /// The message's number among those of its kind on its link, starting at 1.
  let number: UInt32

  /// Locates the content. It's an index into `Simulation.messages` for a message between nodes, into
  /// `Trace.clientMessages` for a request or reply, and into `Trace.messages` (the original) for a corrupted
  /// message.
  let content: UInt32

  @inline(__always)
  init(from: Int, to: Int, kind: Int, copy: UInt16, number: UInt32, content: UInt32, isCorrupt: Bool = false)
  {
    self.from = UInt16(truncatingIfNeeded: from)
    self.to = UInt16(truncatingIfNeeded: to)
    bits = UInt16(truncatingIfNeeded: kind) << 1 | (isCorrupt ? 1 : 0)
    self.copy = copy
    self.number = number
    self.content = content
  }

  @inline(__always) var kind: Int { Int(bits >> 1) }
  var isCorrupt: Bool { bits & 1 != 0 }

  /// The identity that a message shares with its duplicates.
  struct Name: Hashable, Sendable {
    let from: UInt16
    let to: UInt16
    let kind: Int
    let number: UInt32
  }

  var name: Name { Name(from: from, to: to, kind: kind, number: number) }
}

/// The content of a client's request or a node's reply. Requests issued directly at a node use it too.
enum ClientMessage: Sendable {
  case request([Word], CallID)
  case reply(Reply, CallID)
}

/// A node's response to a request, as passed to `Effects.reply`.
struct Reply: Sendable {
  var value: Value
  let status: Operation.Status
  let context: ClientContext?
}

/// A client's move from one node to another, after a timeout.
struct ClientRetry: Sendable {
  let client: NodeID
  let from: NodeID
  let to: NodeID
}

/// A note that a handler added with `Effects.note`.
struct NodeNote: Sendable {
  let node: Int32
  let note: Note
  /// A value of the node's `Milestone` type.
  let milestone: (any Sendable)?
}

/// The first violation of an invariant.
struct InvariantViolation: Sendable {
  /// An index into `System.invariants`.
  let invariant: Int
  /// The node that handled the offending event, or -1 if none did.
  let node: Int32
}

/// The log of everything that has happened in a run, oldest first, with the data that its records refer to.
///
/// The contents of messages between nodes are in `Simulation`, because their type depends on the system.
struct Trace: Sendable {
  var records = ChunkedArray<TraceRecord>()
  /// The Lamport timestamp of each record, or 0 if it has none.
  var lamportTimestamps = ChunkedArray<UInt32>()
  var messages = ChunkedArray<SentMessage>()
  var clientMessages = ChunkedArray<ClientMessage>()
  var notes = ChunkedArray<NodeNote>()
  var retries = ChunkedArray<ClientRetry>()
  var commands = ChunkedArray<Command>()
  /// The reason that each refused command was refused.
  var refusals = ChunkedArray<CommandError>()
  /// The indices in `records` of commands that were accepted but changed nothing.
  var redundantCommands = ChunkedArray<Int>()
  var violations = ChunkedArray<InvariantViolation>()
  /// The indices in `records` of all commands and invariant violations.
  var landmarks = ChunkedArray<UInt32>()
  /// Each increase in the highest epoch that any node has seen.
  var epochs = ChunkedArray<EpochChange>()
  /// Each change to a physical clock.
  var clockChanges = ChunkedArray<ClockChange>()
  /// The quorums behind the replies that name theirs. Like notes, they're no part of any digest.
  var countedAnswers = ChunkedArray<CountedAnswers>()
  var samples = SampleLog()

  /// The size in bytes of the arrays that grow with every message or timer.
  var bytes: Int { records.bytes + lamportTimestamps.bytes + messages.bytes + clientMessages.bytes }

  /// Starts or ends a batch of writes to the busiest arrays. See `UniqueBuffer`. The other arrays make
  /// a copy-on-write check on every write.
  mutating func setExclusive(_ isExclusive: Bool) {
    records.setExclusive(isExclusive)
    lamportTimestamps.setExclusive(isExclusive)
    messages.setExclusive(isExclusive)
  }
}

/// Records that the highest epoch known to any node rose to `epoch` at `instant`.
public struct EpochChange: Equatable, Sendable {
  public let instant: Instant
  public let epoch: Int
}
