/// One record of the trace, in 16 bytes. The other lists of `Trace` have its content, which is described only
/// when somebody reads it.
struct TraceRecord: Sendable {
  enum Kind: UInt8, Sendable {
    /// `content` is an index of `Trace.commands`; `detail` is the command's `Origin`.
    case command
    /// `content` is an index of `Trace.refusals`. The refused command is the record right before this one.
    case refusal
    /// `content` is a node.
    case boot
    /// `content` is an index of `Trace.messages`.
    case send, receive
    /// `content` is the number of an operation whose request was given at the node itself.
    case serve
    /// `content` is an index of `Trace.messages`; `detail` is a `LossReason`.
    case lost
    /// `content` is the index of a damaged message in `Trace.messages`.
    case damage
    /// `content` is the node times the number of kinds of timer, plus the kind of the timer.
    case timer
    /// `content` is an index of `Trace.notes`.
    case note
    /// `content` is the number of an operation whose client asks the next node; `detail` is the number of
    /// attempts that had no answer.
    case retry
    /// `content` is an index of `Trace.violations`.
    case violation
    /// `content` is the number of an operation that has ended.
    case outcome
  }
  /// The time in microseconds in the upper 48 bits, enough for 9 years, then the detail and the kind.
  private let bits: UInt64
  let content: UInt32
  let lamport: UInt32

  @inline(__always)
  init(time: Int64, kind: Kind, detail: UInt8 = 0, content: UInt32, lamport: UInt32) {
    bits = UInt64(bitPattern: time) << 16 | UInt64(detail) << 8 | UInt64(kind.rawValue)
    self.content = content
    self.lamport = lamport
  }
  var time: Int64 { Int64(bits >> 16) }
  var detail: UInt8 { UInt8(truncatingIfNeeded: bits >> 8) }
  var kind: Kind { Kind(rawValue: UInt8(truncatingIfNeeded: bits)) ?? .note }
}

/// A message as it was sent, a copy of a message, or the damaged form of one.
struct SentMessage: Sendable {
  let from: UInt16
  let to: UInt16
  private let bits: UInt16
  /// Which copy of the message this is, counted from 1; 0 for the original.
  let copy: UInt16
  let number: UInt32
  /// Where the content is. For a message between nodes: an index of `Simulation.messages`. For a request or a
  /// reply: an index of `Trace.calls`. For a damaged message: the index in `Trace.messages` of the message
  /// that was damaged.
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

  /// What a message and all its copies have in common.
  struct Name: Hashable, Sendable { let from: UInt16, to: UInt16, kind: Int, number: UInt32 }
  var name: Name { Name(from: from, to: to, kind: kind, number: number) }
}

/// A request or a reply. Requests that are given at a node itself are stored in the same way.
enum ClientMessage: Sendable {
  case request([Word], CallID)
  case reply(Reply, CallID)
}

struct Reply: Sendable {
  var value: Value
  let status: Operation.Status
  let context: Context?
}

/// A note that a node's handler has made.
struct NodeNote: Sendable {
  let node: Int32
  let note: Note
}

/// An invariant that was violated, as an index of the system's invariants, and the node that handled the
/// event. `node` is -1 if no node did.
struct BrokenInvariant: Sendable {
  let invariant: Int
  let node: Int32
}

/// Everything that happened in a run, oldest first, and the content that the records refer to. `Simulation`
/// has the content of the messages between nodes, because its type depends on the system.
struct Trace: Sendable {
  var records = ChunkedArray<TraceRecord>()
  var messages = ChunkedArray<SentMessage>()
  var calls = ChunkedArray<ClientMessage>()
  var notes = ChunkedArray<NodeNote>()
  var commands = ChunkedArray<Command>()
  /// Why commands were refused.
  var refusals = ChunkedArray<CommandError>()
  /// The indexes of the records of commands that were accepted but changed nothing.
  var redundantCommands = ChunkedArray<Int>()
  var violations = ChunkedArray<BrokenInvariant>()
  /// The indexes of the records of commands and violated invariants.
  var landmarks = ChunkedArray<UInt32>()
  /// The changes of the latest epoch that any node knows.
  var epochs = ChunkedArray<EpochChange>()
  /// The changes of the clocks of nodes and clients.
  var clocks = ChunkedArray<ClockChange>()

  /// The size in bytes of the lists that grow with every message or timer.
  var bytes: Int { records.bytes + messages.bytes + calls.bytes }

  /// Makes the lists unique that are changed with `push`. The others are changed with `append`, which does
  /// this itself.
  mutating func setExclusive(_ isExclusive: Bool) {
    records.setExclusive(isExclusive)
    messages.setExclusive(isExclusive)
  }
}

/// A change of the latest epoch that any node knows: from `instant` on, it is `epoch`.
public struct EpochChange: Equatable, Sendable {
  public let instant: Instant
  public let epoch: Int
}
