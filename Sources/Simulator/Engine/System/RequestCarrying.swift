/// A message between nodes that can say which client's request it's for, as a trace ID does.
///
/// The trace already shows what a node sends on getting a request. This adds what it sends later, such as a
/// request that had been queued, or a write that a timer resends.
public protocol RequestCarrying {
  /// The call that this message hands over to its receiver, who then has to answer it. The default is nil.
  var forwardedCall: CallID? { get }

  /// Returns whether the message does some of the work of the operation with this `CallID.number`, such as
  /// copying its write. The default is false.
  func isWork(for operation: Int) -> Bool
}

extension RequestCarrying {
  public var forwardedCall: CallID? { nil }
  public func isWork(for operation: Int) -> Bool { false }
}

/// What keeps a node from answering a request that it has.
public enum Shortfall: Equatable, Sendable {
  /// Both numbers include the node itself, if it counts. `voters` is empty if every node does.
  case quorum(needed: Int, had: Int, voters: [NodeID] = [])
  /// It's keeping the request until it hears of a leader.
  case leader

  /// Fails if the node has its quorum, and so is waiting for something else.
  public init?(needed: Int, had: Int, among voters: [NodeID] = []) {
    guard had < needed else { return nil }
    self = .quorum(needed: needed, had: had, voters: voters)
  }
}

/// A node that can say what it's waiting for, for the end of a followed request's path.
public protocol RequestHolding {
  /// Returns nil unless the node has the operation with this `CallID.number`, and can't answer it yet.
  func shortfall(of operation: Int) -> Shortfall?
}

/// Identifies a message that a node has received, so that a reply can say which answers it counted.
///
/// It's only for drawing the request, and must never affect the node's behavior.
public struct Receipt: Sendable {
  let record: Int
}

/// The answers that a node counted before it replied.
struct CountedAnswers: Sendable {
  /// The index of the record that sends the reply, or that ends an operation which has no client.
  let record: Int
  let operation: Int
  let receipts: [Receipt]
}

/// What a message is to a client's request.
package enum RequestRole: Equatable, Sendable {
  case attempt(CallID)
  case forward(CallID)
  case reply(CallID, Operation.Status, Value)

  package var call: CallID {
    switch self {
    case .attempt(let call), .forward(let call), .reply(let call, _, _): call
    }
  }
}
