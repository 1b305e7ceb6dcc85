/// Checks an invariant by watching what the nodes do, instead of trusting what they say about themselves.
///
/// A monitor sees every step of every node, in order. It lives outside the nodes, so it survives their
/// crashes and a buggy handler can't mislead it. Every snapshot of the run includes a copy of the monitor, so
/// discard any state that's no longer needed.
public protocol Monitor<Process>: Sendable {
  associatedtype Process: Node

  /// Records a step, and returns false if that step violates the invariant.
  mutating func accepts(_ step: Step<Process>) -> Bool
}

/// Remembers facts about a run that its nodes can forget, such as which entries have been committed.
///
/// Like a monitor, it sees every step and survives every crash. Diagrams and metrics read it with
/// `Simulation.witness(_:)`, and nodes can't read it at all. Snapshots include a copy, so keep it small.
public protocol Witness<Process>: Sendable {
  associatedtype Process: Node

  init()

  /// Called after every handler, before its effects are performed. A crash isn't a step, so a witness only
  /// sees the `start` that follows it.
  mutating func observe(_ step: Step<Process>)
}

/// One run of a node's handler: what triggered it, and what it sent.
public struct Step<N: Node> {
  public enum Trigger {
    /// The node booted, for the first time or after a crash.
    case start
    case message(N.Message, from: NodeID)
    case timer(N.Timer)
    case request(N.Request, CallID)
    /// A message or request that was corrupted in transit.
    case corrupted
  }

  public let node: NodeID
  public let trigger: Trigger
  /// The messages that the handler sent to other nodes, whether or not they arrive.
  public let sentMessages: [(message: N.Message, to: NodeID)]
  /// The requests that the handler replied to.
  public let answeredCalls: [CallID]
  /// The true time.
  public let time: Instant
  /// The time on the node's monotonic clock.
  public let monotonic: Instant
  /// The node's state after the step. If the node simulates its own users instead of serving clients,
  /// `answeredCalls` is empty, so read the users' results from this state.
  public let process: N
  /// The number of nodes in the run, including those that are down.
  public let nodeCount: Int
  /// Empty in a model check, which has no clients.
  var operations: ChunkedArray<Operation> = ChunkedArray()

  /// The number of operations that clients have started.
  public var operationCount: Int { operations.count }

  /// Returns an operation as its client knows it. A reply from this step hasn't arrived yet.
  public func operation(_ number: Int) -> Operation { operations[number] }
}
