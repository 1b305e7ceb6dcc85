/// A property that a system guarantees. Its name is a sentence, such as "at most one node is the leader".
///
/// It has to hold after every event. How it's declared decides how little of it needs checking again.
public struct Invariant<N: Node>: Sendable {
  enum Scope {
    case allNodes
    case eachNode(@Sendable (N) -> Bool)
    case readings(NodeReadings<N>)
    case steps
  }

  public let name: String
  /// Whether the invariant holds, given the nodes that aren't down.
  public private(set) var holds: @Sendable ([N]) -> Bool
  private(set) var monitor: (any Monitor<N>)?
  private(set) var scope: Scope = .allNodes

  /// An invariant over the current state of the nodes that aren't down.
  ///
  /// The array includes frozen nodes, and may be empty. It's in ID order, but a crash shifts the positions,
  /// so don't subscript it with `NodeID.index`.
  public init(_ name: String, _ holds: @escaping @Sendable ([N]) -> Bool) {
    self.name = name
    self.holds = holds
  }

  /// Returns an invariant that every node has to meet by itself, unless it's down.
  public static func atEachNode(_ name: String, _ holds: @escaping @Sendable (N) -> Bool) -> Invariant {
    var invariant: Invariant = Invariant(name) { $0.allSatisfy(holds) }
    invariant.scope = .eachNode(holds)
    return invariant
  }

  /// An invariant over one part of each node that isn't down. It's only checked when one of those parts
  /// changes, so their `==` has to compare everything that `holds` can tell apart.
  public init<Reading: Equatable & Sendable>(
    _ name: String, reading read: @escaping @Sendable (N) -> Reading,
    _ holds: @escaping @Sendable ([Reading]) -> Bool
  ) {
    self.init(name) { holds($0.map(read)) }
    scope = .readings(NodeReadings(read: read, check: holds))
  }

  /// An invariant over the nodes' behavior. It holds until the monitor rejects a step.
  ///
  /// Only `System.invariants` are monitored, so this can't be an eventual invariant.
  public init(_ name: String, monitor: some Monitor<N>) {
    self.init(name) { _ in true }
    self.monitor = monitor
    scope = .steps
  }

  /// Passes a step to the monitor, if any. Once the monitor rejects a step, the invariant stays violated.
  package mutating func observe(_ step: Step<N>) {
    guard monitor?.accepts(step) == false else { return }
    monitor = nil
    holds = { _ in false }
  }
}
