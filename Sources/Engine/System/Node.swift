/// One process of a simulated system. It is a value that changes only in its handlers.
///
/// A handler runs to its end, and reads only its arguments, the node itself and `io`. A copy is a snapshot.
public protocol Node: Sendable {
  associatedtype Message: NamedKinds
  associatedtype Timer: Hashable & NamedKinds
  /// `Never` if nobody can ask this system for anything.
  associatedtype Request: ClientRequest
  /// The data that survives a crash.
  associatedtype Disk: Sendable = Void
  /// What is on the disk now. The engine saves it after each handler, before the handler's messages leave.
  var disk: Disk { get }
  /// What people, lessons and golden files can see of the node, in this order.
  static var fields: [NodeField<Self>] { get }
  /// The word on the node's card, such as its role. It is empty by default.
  var badge: Badge { get }
  /// Called when the node starts, also after a crash.
  mutating func start(_ io: inout Effects<Self>)
  /// Called when a message from another node arrives.
  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>)
  /// Called when a timer goes off.
  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>)
  /// Called when a request arrives. The node answers it with `io.reply`, now or in a later handler.
  mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>)
  /// Takes over measurements from the process that ran here before a crash, so that charts have no gap. The
  /// node must not use them for anything else.
  mutating func keepMeasures(of last: Self)
}

extension Node where Disk == Void { public var disk: Void { () } }
extension Node where Request == Never {
  public mutating func serve(_ request: Never, call: CallID, _ io: inout Effects<Self>) {}
}
extension Node {
  public mutating func start(_ io: inout Effects<Self>) {}
  public mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {}
  public mutating func keepMeasures(of last: Self) {}
}

/// A client's request, parsed from the words of the command `op`. It also says how the history counts it.
public protocol ClientRequest: Sendable {
  static var usages: [Usage] { get }
  /// Returns nil if the words fit none of `usages`. The command is then refused with a list of them.
  init?(words: [Word])
  var effect: Operation.Effect { get }
  var key: String? { get }
  /// The value that a write writes.
  var input: Value? { get }
  /// The key whose context is sent with the request; nil if it needs none. See `Context`.
  var contextKey: String? { get }
}

extension ClientRequest { public var contextKey: String? { nil } }

/// What an answer gives a client to keep, for example which versions of a value it has read.
///
/// The client keeps the last context of each key. It adds the words to its later requests that ask for the
/// context of that key, whichever node gets them.
public struct Context: Equatable, Sendable {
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

/// One attempt of a client's operation, to which a node can reply.
public struct CallID: Hashable, Sendable {
  /// The number of the operation, counted from 0 in its run.
  public let number: Int
  /// Which attempt of the client this is, counted from 1.
  public let attempt: Int
}
