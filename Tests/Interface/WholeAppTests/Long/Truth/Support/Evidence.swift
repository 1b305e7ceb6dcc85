import Engine

/// What really happened in a run: the clients' history, the trace, the network and the inspector's values.
///
/// It uses nothing from `Diagrams`, so that a fact can't be checked with the code that made it.
struct Evidence {
  let world: any World

  var now: Instant { world.now }

  /// The nodes, without the clients.
  var nodes: [NodeID] { world.roster.nodes.indices.map(NodeID.init) }

  /// The nodes that are neither down nor frozen.
  var running: [NodeID] { nodes.filter { condition(of: $0) == .up } }

  /// The nodes that aren't down, including the frozen ones.
  var liveNodes: [NodeID] { nodes.filter { condition(of: $0) != .down } }

  /// The node of each `crash NODE wipe` command so far, oldest first.
  var wipedNodes: [NodeID] {
    trace(.command).compactMap { if case .crash(let node, .wipe)? = $0.fault { node } else { nil } }
  }

  /// Whether the `faults` table lists a wipe.
  var hasWipeInFaultTable: Bool {
    rows("faults").contains { $0["target"]?.description.contains("wipe") == true }
  }

  /// The smallest number of nodes that's more than half of them.
  var majority: Int { nodes.count / 2 + 1 }

  func condition(of node: NodeID) -> NodeCondition { world.condition(of: node) }

  /// Returns the nodes whose names start with `prefix`.
  func nodes(named prefix: String) -> [NodeID] { nodes.filter { world.roster.name($0).hasPrefix(prefix) } }

  /// Returns the live nodes whose `role` field has this value.
  func nodes(withRole role: String) -> [NodeID] {
    liveNodes.filter { field("role", of: $0) == .text(role) }
  }

  /// Returns whether a message that's sent on a link now can arrive.
  func isOpen(from: NodeID, to: NodeID) -> Bool {
    let link = world.link(from: from, to: to)
    return !link.isCut && !link.isPartitioned && link.lossPPM < 1_000_000
  }

  /// Returns the running nodes that `node` can exchange messages with, including itself.
  func reach(of node: NodeID) -> [NodeID] {
    running.filter { $0 == node || isOpen(from: node, to: $0) && isOpen(from: $0, to: node) }
  }

  /// Returns whether both nodes are running and can exchange messages.
  func areConnected(_ first: NodeID, _ second: NodeID) -> Bool {
    running.contains(first) && reach(of: first).contains(second)
  }

  /// Returns what the inspector shows for a node's field. For a node that's down, that's its last value.
  func field(_ name: String, of node: NodeID) -> Value { world.node(node).inspection?[name] ?? .none }

  /// Returns the same as `field`, except that a node that's down with a wiped disk has no values.
  func survivingField(_ name: String, of node: NodeID) -> Value {
    world.node(node).crash == .wipe ? .none : field(name, of: node)
  }

  /// Returns a field on a node's disk.
  func diskField(_ name: String, of node: NodeID) -> Value? {
    world.disk(of: node).first { $0.name == name }?.value
  }

  /// Returns how far a timestamp is ahead of what a node's clock read at a time, for each way it's been set.
  func errors(ofTimestamp stamp: Duration, on node: NodeID, at time: Duration) -> [Duration] {
    let instant = Instant.zero + time
    let first = instant + world.node(node).initialClockError
    let readings = [first] + world.clockChanges(of: node).map { $0.clock.reading(at: instant) }
    return readings.map { (Instant.zero + stamp) - $0 }
  }

  /// Returns a metric or a setting.
  func global(_ name: String) -> Value { world.global(name) ?? .none }

  /// Returns a table's rows, with their values by column name.
  func rows(_ table: String) -> [[String: Value]] {
    guard let schema = world.schema.tables.first(where: { $0.name == table }) else {
      preconditionFailure("there's no table named \(table)")
    }
    return (world.rows(of: table, columns: .all) ?? []).map {
      Dictionary(zip(schema.fields.map(\.name), $0)) { first, _ in first }
    }
  }

  /// Returns the trace's records of one kind from the last `span`, or from the whole run, oldest first.
  func trace(_ kind: TraceEntry.Kind, inLast span: Duration? = nil) -> [TraceEntry] {
    let all = 0..<world.traceCount
    let start = span.map { span in all.partitioningIndex { now - world.traceEvent($0).time <= span } } ?? 0
    return all[start...].filter { world.traceKind($0) == kind }.map(world.traceView)
  }

  /// Returns the same records as `trace`, but without their contents, which are slow to produce.
  func events(_ kind: TraceEntry.Kind, inLast span: Duration) -> [TraceEvent] {
    let all = 0..<world.traceCount
    let start = all.partitioningIndex { now - world.traceEvent($0).time <= span }
    return all[start...].filter { world.traceKind($0) == kind }.map(world.traceEvent)
  }

  /// Returns the recent sends or receives of one kind of message.
  func messages(_ event: TraceEntry.Kind, _ kind: String, inLast span: Duration) -> [TraceEvent] {
    events(event, inLast: span).filter { $0.message?.kind == kind }
  }

  /// Returns recent events of every kind, oldest first. Unlike `events`, it omits those exactly `span` old.
  func traceEvents(inLast span: Duration) -> [TraceEvent] {
    let all = 0..<world.traceCount
    return all[all.partitioningIndex { now - world.traceEvent($0).time < span }...].map(world.traceEvent)
  }

  /// Returns the words of each note that starts with `verb`, oldest first.
  func notes(startingWith verb: String) -> [[String]] {
    trace(.note).map(\.noteWords).filter { $0.first == verb }
  }
}

extension Value {
  var int: Int? { if case .int(let value) = self { value } else { nil } }
  var time: Duration? { if case .time(let value) = self { value } else { nil } }
  var list: [Value] { if case .list(let values) = self { values } else { [] } }
}

extension Duration {
  /// Returns whether this is `exact` after rounding toward zero, to the two or three digits that the stage
  /// shows.
  func isRounded(from exact: Duration) -> Bool {
    let lastDigit: Int64 =
      switch abs(inMicroseconds) {
      case ..<1_000: 1
      case ..<10_000: 100
      case ..<1_000_000: 1_000
      case ..<600_000_000: 100_000
      default: 60_000_000
      }
    let middle = inMicroseconds + inMicroseconds.signum() * lastDigit / 2
    return abs(middle - exact.inMicroseconds) <= max(500, abs(exact.inMicroseconds) / 19)
  }
}
