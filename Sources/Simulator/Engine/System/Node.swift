/// One process in a simulated system: a state machine that reacts to messages, timers and requests.
///
/// A node is a value that does all of its work in four handlers: `start`, `receive`, `wake` and `serve`.
/// Each handler runs to completion and may use only its arguments, the node's own state and `io`. That
/// keeps runs deterministic, and makes any copy of a node a snapshot.
///
/// This node pings its peers, and counts their answers:
///
/// ```swift
/// struct Pinger: Node {
///   typealias Request = Never
///   enum Message: NamedKinds { case ping, pong }
///   enum Timer: NamedKinds { case ping }
///
///   let peers: [NodeID]
///   var interval: Duration
///   var pongCount = 0
///
///   static let fields: [NodeField<Self>] = [
///     NodeField("pongs", .int, "how many answers it has received") { .int($0.pongCount) }
///   ]
///
///   mutating func start(_ io: inout Effects<Self>) { io.setTimer(.ping, after: interval) }
///
///   mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
///     io.broadcast(.ping, to: peers)
///     io.setTimer(.ping, after: interval)
///   }
///
///   mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
///     switch message {
///     case .ping: io.send(.pong, to: sender)
///     case .pong: pongCount += 1
///     }
///   }
/// }
/// ```
public protocol Node: Sendable {
  /// The messages that nodes send to each other.
  associatedtype Message: NamedKinds

  /// The node's timers. Values that aren't equal, such as `.retry(1)` and `.retry(2)`, run independently.
  associatedtype Timer: Hashable & NamedKinds

  /// The requests that clients can send, or `Never` if the system doesn't serve any.
  associatedtype Request: ClientRequest

  /// The turning points that a sequence diagram marks on the node's lifeline. See `Effects.note(_:marking:)`.
  associatedtype Milestone: Sendable = Never

  /// The data that survives a crash.
  associatedtype Disk: Sendable = Void

  /// The node's durable state. The engine saves it after each handler, before sending the handler's messages.
  ///
  /// Changing an `Array` on it therefore copies that array, so keep a log in a `PersistentCollection`.
  ///
  /// An `unsynced` crash undoes the last handler's changes, even though its messages have been sent.
  var disk: Disk { get }

  /// The state that's visible to users, lessons and tests, in display order.
  static var fields: [NodeField<Self>] { get }

  /// A short label, such as the node's role, to show in the cluster diagram. It's empty by default.
  var badge: Badge { get }

  /// Called when the node starts, and again each time it restarts after a crash. No timer survives a crash,
  /// so set the recurring ones here.
  mutating func start(_ io: inout Effects<Self>)

  /// Called when a message from another node arrives. It may be a duplicate, be out of order, or date from
  /// before either node's last crash.
  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>)

  /// Called when a timer fires. It fires only once, so set it again to repeat it.
  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>)

  /// Called when a client's request arrives. Respond by passing `call` to `io.reply`, now or in a later
  /// handler.
  ///
  /// The same operation can arrive more than once, as a retry or a duplicate. Use `call.number` to tell.
  mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>)

  /// Called after a restart to copy statistics from the crashed process, so that its totals carry on.
  ///
  /// A real node would have lost this data, so it must never affect the node's behavior.
  mutating func inheritStatistics(from previous: Self)
}

extension Node where Disk == Void {
  public var disk: Void { () }
}

extension Node where Request == Never {
  public mutating func serve(_ request: Never, call: CallID, _ io: inout Effects<Self>) {}
}

extension Node {
  public mutating func start(_ io: inout Effects<Self>) {}
  public mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {}
  public mutating func inheritStatistics(from previous: Self) {}
}

/// A client's request, parsed from the arguments of the `op` command.
///
/// Its `effect`, `key` and `input` tell the checkers how to interpret the operation.
public protocol ClientRequest: Sendable {
  /// The syntax of each kind of request, for help and error messages.
  static var usages: [Usage] { get }

  /// Parses a request. Returns nil if the words match none of the `usages`, in which case the command is
  /// refused.
  init?(words: [Word])

  /// Whether the request reads, writes or does neither.
  var effect: Operation.Effect { get }

  /// Whether serving the request changes nothing. By default, that's true only if `effect` is `read`.
  var isReadOnly: Bool { get }

  /// The key that the request reads or writes, if any.
  var key: String? { get }

  /// The value to write, or nil if the request isn't a write.
  var input: Value? { get }

  /// Selects the saved `ClientContext` that the client attaches to this request. The default, nil, attaches
  /// none.
  var contextKey: String? { get }

  /// Whether the request may be followed by the words of a `RequestOrder`. The default is false.
  var supportsOrder: Bool { get }
}

extension ClientRequest {
  public var isReadOnly: Bool { effect == .read }
  public var contextKey: String? { nil }
  public var supportsOrder: Bool { false }
}

/// Data that a reply asks the client to send back later, such as the versions of a value that it has read.
///
/// A client remembers the latest context for each key. It appends the `words` to every later request with a
/// matching `contextKey`, whichever node that request goes to.
public struct ClientContext: Equatable, Sendable {
  public let key: String
  public let words: [Word]

  public init(key: String, words: [Word]) {
    self.key = key
    self.words = words
  }
}

extension Never: ClientRequest {
  public static var usages: [Usage] { [] }

  public init?(words: [Word]) { nil }
  public var effect: Operation.Effect { .none }
  public var key: String? { nil }
  public var input: Value? { nil }
}

/// Identifies a *call*, which is one attempt at a client's operation, so that a node can reply to it.
public struct CallID: Hashable, Sendable {
  /// The operation's number within the run, starting at 0. Retries have the same number.
  public let number: Int
  /// The attempt's number, starting at 1.
  public let attempt: Int
}
