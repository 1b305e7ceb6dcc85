/// The schemas of the built-in tables and globals. The column order must match the rows that `Core` builds.
enum CoreTables {
  static let nodeColumns: [FieldSchema] = [
    FieldSchema("name", .node, "the node"),
    FieldSchema("up", .bool, "whether it is running; a frozen node is up"),
    FieldSchema("frozen", .bool, "whether it is alive but handles nothing"),
    FieldSchema("down", .bool, "whether it has crashed"),
    FieldSchema("clock", .time, "what its own clock shows"),
    FieldSchema("error", .time, "how far its clock is ahead of true time", needsGlobalView: true),
    FieldSchema("lamport", .int, "its Lamport clock"),
    FieldSchema("vector", .clock, "its vector clock, which counts messages of every kind"),
  ]

  static let messageColumns: [FieldSchema] = [
    FieldSchema("kind", .text, "what kind of message it is"),
    FieldSchema("from", .node, "who sent it"),
    FieldSchema("to", .node, "who it is for"),
    FieldSchema("number", .int, "its number among this kind on this link, from 1"),
    FieldSchema("sent_at", .time, "when it was sent"),
    FieldSchema("age", .time, "how long it has been in flight"),
    FieldSchema("passed_over", .int, "how many others were delivered by hand since it was sent"),
    FieldSchema("held", .bool, "whether it is being held"),
    FieldSchema("copy", .int, "which duplicate it is; nil for the original"),
    FieldSchema("clogged", .bool, "whether it is queued on a clogged link"),
    FieldSchema("damaged", .bool, "whether its contents were corrupted"),
  ]

  static let linkColumns: [FieldSchema] = [
    FieldSchema("from", .node, "the sending end"),
    FieldSchema("to", .node, "the receiving end"),
    FieldSchema("latency", .time, "how long a message takes, without jitter"),
    FieldSchema("rtt", .time, "how long a message and its reply take, without jitter"),
    FieldSchema("loss", .percent, "how many messages are lost"),
    FieldSchema("dup", .percent, "how many messages arrive twice"),
    FieldSchema("cut", .bool, "whether a cut or a partition stops everything on it"),
    FieldSchema("clogged", .bool, "whether messages on it are stalled"),
  ]

  static let faultColumns: [FieldSchema] = [
    FieldSchema("verb", .text, "the name of the command"),
    FieldSchema("target", .text, "the rest of the command"),
    FieldSchema("at", .time, "when"),
    FieldSchema("by", .symbol(["learner", "script", "monkey"]), "who issued it"),
  ]

  static let statuses = ["pending", "ok", "refused", "timeout", "unknown", "aborted"]

  static func operationColumns(kinds: [String]) -> [FieldSchema] {
    [
      FieldSchema("client", .node, "who sent the request"),
      FieldSchema("kind", .symbol(kinds), "the first word of the operation"),
      FieldSchema("key", .text, "the key it operates on"),
      FieldSchema("value", .any, "what was written, or what was read"),
      FieldSchema("node", .node, "the last node it was sent to"),
      FieldSchema("invoked", .time, "when it began"),
      FieldSchema("returned", .time, "when it ended; nil while it is open"),
      FieldSchema("acked", .bool, "whether it was acknowledged"),
      FieldSchema("status", .symbol(statuses), "how it ended"),
      FieldSchema("latency", .time, "how long it took"),
      FieldSchema("attempts", .int, "how many nodes were tried"),
      FieldSchema(
        "survives", .bool, "whether the system would still serve this write, or one that replaced it",
        needsGlobalView: true),
      FieldSchema(
        "stale", .bool, "whether a newer write was acked before this read began", needsGlobalView: true),
    ]
  }

  /// Returns the schemas of all built-in tables, given a system's node fields and requests.
  static func all(nodeFields: [FieldSchema], requests: [Usage]) -> [TableSchema] {
    let columns = operationColumns(kinds: requests.map(\.kind))
    return [
      TableSchema("nodes", "every node of the system", nodeColumns + nodeFields),
      TableSchema("messages", "every message in flight", messageColumns),
      TableSchema("links", "every directed link between two nodes", linkColumns),
      TableSchema("ops", "every client operation", columns),
      TableSchema(
        "lost_acked", "acknowledged writes that the system would no longer serve", columns),
      TableSchema("stale_reads", "reads that missed a previously acknowledged write", columns),
      TableSchema("events", "everything that happened to a node or client", EventLog.fields),
      TableSchema("faults", "every command except operations and settings", faultColumns),
    ]
  }

  /// The number of built-in tables.
  static let tableCount = all(nodeFields: [], requests: []).count

  // The indices of two expensive columns. Each costs more than the rest of its table, so it's only computed
  // on request.
  static let targetColumn = faultColumns.firstIndex { $0.name == "target" } ?? 0
  static let survivesColumn = operationColumns(kinds: []).firstIndex { $0.name == "survives" } ?? 0

  static let globals: [FieldSchema] = [
    FieldSchema("now", .time, "the current time"),
    FieldSchema("seed", .int, "the seed of the run"),
    FieldSchema("refused", .int, "operations that were refused"),
    FieldSchema("availability", .percent, "the share of finished operations that succeeded"),
  ]
}

extension Schema {
  /// The run-wide values that the system defines, excluding its parameters.
  package var metrics: [FieldSchema] {
    globals.filter { global in
      !CoreTables.globals.contains(global) && !parameters.contains { $0.name == global.name }
    }
  }

  /// Returns a global's index among the system's metrics followed by its parameters, or nil if it's neither.
  func indexOfSystemGlobal(_ name: String) -> Int? {
    globals.dropFirst(CoreTables.globals.count).firstIndex { $0.name == name }
      .map { $0 - CoreTables.globals.count }
  }

  /// Returns a table's index in `System.tables`, or nil if it's built in or unknown.
  func indexOfSystemTable(_ name: String) -> Int? {
    tables.dropFirst(CoreTables.tableCount).firstIndex { $0.name == name }.map { $0 - CoreTables.tableCount }
  }
}

extension Core {
  /// Returns the rows of a built-in table other than `nodes`, or nil for any other name.
  ///
  /// - Parameters:
  ///   - table: The table's name.
  ///   - columns: The columns that the caller will read. The others may hold placeholders.
  ///   - world: The simulation that owns this core.
  ///   - survivingWrites: Returns the writes that the system would still serve.
  func rows(
    of table: String, _ columns: ColumnSet, in world: some World, survivingWrites: () -> SurvivingWrites
  ) -> [[Value]]? {
    switch table {
    case "messages": world.inFlightMessages.map(row(of:))
    case "links": linkRows
    case "ops":
      operationRows(lost: columns.contains(CoreTables.survivesColumn) ? lostWrites(survivingWrites) : [])
    case "lost_acked": lostWrites(survivingWrites).map { row(of: operations[$0], survives: false) }
    case "stale_reads": operationIndex.staleReads.map { row(of: operations[Int($0)], isStale: true) }
    case "events": eventRows(of: world)
    case "faults": faultRows(columns)
    default: nil
    }
  }

  /// Returns the value of a built-in global, or nil for any other name.
  func global(_ name: String) -> Value? {
    switch name {
    case "now": return .time(now - .zero)
    case "seed": return .int(Int(truncatingIfNeeded: setup.seed))
    case "refused": return .int(operationIndex.refusedCount)
    case "availability":
      guard operationIndex.finishedCount > 0 else { return Value.none }
      return .percent(ppm: operationIndex.acknowledgedCount * 1_000_000 / operationIndex.finishedCount)
    default: return nil
    }
  }

  private func name(_ id: NodeID) -> Value { .text(setup.roster.name(id)) }

  /// Returns the rows of the `nodes` table. `field` evaluates one of the system's fields for a node.
  func nodeRows(_ columns: ColumnSet, field: (_ node: Int, _ field: Int) -> Value) -> [[Value]] {
    let builtInCount = CoreTables.nodeColumns.count
    let emptyRow = [Value](repeating: .none, count: builtInCount + schema.nodeFields.count)
    return (0..<nodeCount).map { node in
      var row = emptyRow
      for column in row.indices where columns.contains(column) {
        row[column] =
          column < builtInCount
          ? value(column, of: node) : field(node, column - builtInCount).resolvingNames(in: setup.roster)
      }
      return row
    }
  }

  /// Returns a node's value for one of `CoreTables.nodeColumns`.
  private func value(_ column: Int, of node: Int) -> Value {
    switch column {
    case 0: name(NodeID(node))
    case 1: .bool(nodes[node].condition != .down)
    case 2: .bool(nodes[node].condition == .frozen)
    case 3: .bool(nodes[node].condition == .down)
    case 4: .time(clocks[node].reading(at: now) - .zero)
    case 5: .time(clocks[node].error(at: now))
    case 6: .int(Int(logicalClocks.lamport[node]))
    default: .clock(logicalClocks.vector(of: node))
    }
  }

  /// Returns the rows with every node ID replaced by that node's name.
  func resolvingNames(_ rows: consuming [[Value]]) -> [[Value]] {
    for row in rows.indices {
      for column in rows[row].indices {
        switch rows[row][column] {
        case .node, .list, .table: rows[row][column] = rows[row][column].resolvingNames(in: setup.roster)
        default: break
        }
      }
    }
    return rows
  }

  private func row(of view: MessageSnapshot) -> [Value] {
    [
      .text(view.name.kind), name(view.name.from), name(view.name.to), .int(view.name.number),
      .time(view.sentAt - .zero), .time(now - view.sentAt), .int(view.deliveriesSinceSent),
      .bool(view.isHeld),
      view.name.copy.map(Value.int) ?? .none, .bool(view.isClogged), .bool(view.isCorrupt),
    ]
  }

  private var linkRows: [[Value]] {
    let nodeIDs = setup.roster.ids.prefix(nodeCount)
    return nodeIDs.flatMap { from in
      nodeIDs.filter { $0 != from }.map { to in
        let link = self.link(from: from, to: to)
        let outboundDelay = link.delay.typical
        let returnDelay = self.link(from: to, to: from).delay.typical
        return [
          name(from), name(to), .time(.microseconds(outboundDelay)),
          .time(.microseconds(outboundDelay + returnDelay)),
          .percent(ppm: link.lossPPM),
          .percent(ppm: link.duplicatePPM), .bool(link.isCut || link.isPartitioned),
          .bool(link.cloggedUntil != nil),
        ]
      }
    }
  }

  /// Returns the rows of the `ops` table. `lost` holds the numbers of the lost writes, in ascending order.
  private func operationRows(lost: [Int]) -> [[Value]] {
    var remainingLost = lost[...]
    return operations.map { operation in
      let isLost = remainingLost.first == operation.number
      if isLost { remainingLost.removeFirst() }
      guard operation.isAcknowledged, operation.key != nil else { return row(of: operation) }
      switch operation.effect {
      case .write: return row(of: operation, survives: !isLost)
      case .read: return row(of: operation, isStale: operationIndex.isStale(operation.number))
      case .none: return row(of: operation)
      }
    }
  }

  /// Returns an operation's row. `survives` only applies to acknowledged writes, and `isStale` only to
  /// successful reads.
  private func row(of operation: Operation, survives: Bool? = nil, isStale: Bool? = nil) -> [Value] {
    let output = operation.output ?? .none
    // A read that the checks of a register can't judge hides its key from them, but a query has to find it.
    let key = operation.key ?? (operation.effect == .read ? operation.words.dropFirst().first?.text : nil)
    return [
      name(operation.client), .text(operation.kind), key.map(Value.text) ?? .none,
      operation.effect == .write ? operation.input ?? .none : output, name(operation.node),
      .time(operation.invoked - .zero), operation.returned.map { .time($0 - .zero) } ?? .none,
      .bool(operation.isAcknowledged), .text(operation.status.text),
      operation.returned.map { .time($0 - operation.invoked) } ?? .none, .int(operation.attempts),
      survives.map(Value.bool) ?? .none, isStale.map(Value.bool) ?? .none,
    ]
  }

  private func eventRows(of world: some TraceSource) -> [[Value]] {
    var log = EventLog()
    log.update(from: world)
    return log.rows
  }

  private func faultRows(_ columns: ColumnSet) -> [[Value]] {
    let printer = CommandText(roster: setup.roster)
    let needsTarget = columns.contains(CoreTables.targetColumn)
    return trace.landmarks.compactMap { index in
      let record = trace.records[Int(index)]
      guard record.kind == .command, case .fault = trace.commands[Int(record.content)] else { return nil }
      let command = trace.commands[Int(record.content)]
      let origin = Origin(rawValue: record.detail) ?? .script
      return [
        .text(command.name), needsTarget ? .text(printer.arguments(of: command)) : .none,
        .time(.microseconds(record.time)), .text(origin.name),
      ]
    }
  }
}

extension Origin {
  /// The origin as it appears in the `by` column of the `faults` table.
  public var name: String {
    switch self {
    case .learner: "learner"
    case .script: "script"
    case .faultInjector: "monkey"
    case .workload: "workload"
    }
  }
}

extension Delay {
  /// A typical delay in microseconds: the delay before jitter, the midpoint of a uniform range, the mean of
  /// an exponential distribution, the median of a log-normal one, or the minimum of a Pareto one.
  public var typical: Int64 {
    switch self {
    case .constant(let delay): delay
    case .jitter(let base, _): base
    case .uniform(let low, let high): (low + high) / 2
    case .exponential(let mean): mean
    case .logNormal(let median, _): median
    case .pareto(let minimum, _): minimum
    }
  }
}
