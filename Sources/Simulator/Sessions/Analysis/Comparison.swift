import Engine

/// A side-by-side comparison of two runs that share a playhead.
package struct Comparison: Sendable {
  package private(set) var left: Session
  package private(set) var right: Session
  /// Where the runs first diverge, or nil if they're the same up to `end` or the search was canceled.
  package let firstDifference: FirstDifference?
  /// The time at the shared playhead.
  package private(set) var now: Instant
  /// The end of the shorter run.
  package let end: Instant
  /// A warning if one run can't make some of the other's moves, so that the comparison may not be fair.
  package let caveat: String?

  /// Compares two runs and moves the playhead to `instant`.
  ///
  /// - Parameter shouldContinue: Receives the progress, from 0 to 1. Return false to cancel the search for
  ///   the first difference.
  package init(
    _ left: Run, _ right: Run, at instant: Instant = .zero,
    while shouldContinue: (Double) -> Bool = { _ in true }
  ) {
    self.left = Session(resuming: left, progress: { _ = shouldContinue($0 / 3) })
    self.right = Session(resuming: right, progress: { _ = shouldContinue((1 + $0) / 3) })
    end = min(left.end.instant, right.end.instant)
    firstDifference = FirstDifference.find(self.left, self.right, until: end) { shouldContinue((2 + $0) / 3) }
    let warnings = [(self.left, self.right), (self.right, self.left)].compactMap { original, rerun in
      SkippedMoves(among: original.run.allMoves, in: original.world, rerun: rerun.world)
        .sentence(about: "The run \"\(rerun.name)\"")
    }
    caveat = warnings.first
    now = .zero
    seek(to: instant)
  }

  // MARK: Time

  package mutating func seek(to instant: Instant) {
    now = min(end, max(.zero, instant))
    left.seek(to: now)
    right.seek(to: now)
  }

  /// Moves to the next instant at which something happens in either run. Returns false if there is none
  /// before the end.
  package mutating func step() -> Bool {
    let times = [left.nextTime, right.nextTime].compactMap { $0 }
    guard let next = times.min(), next <= end else { return false }
    seek(to: next)
    return true
  }

  /// Moves to the previous instant at which something happened in either run. Returns false at the start.
  package mutating func stepBack() -> Bool {
    guard now > .zero else { return false }
    seek(to: [left, right].compactMap(previousActivityTime).max() ?? .zero)
    return true
  }

  /// Returns the last instant before the playhead at which a run had an event or a command, if any.
  private func previousActivityTime(_ session: Session) -> Instant? {
    let world = session.world
    let lastRecordTime = stride(from: world.traceCount - 1, through: 0, by: -1).lazy
      .map { world.traceEvent($0).time }.first { $0 < now }
    // Some events leave no trace record, so step back through the events as well.
    var session = session
    while session.now >= now {
      guard session.stepBack() else { return lastRecordTime }
    }
    return max(session.now, lastRecordTime ?? .zero)
  }

  /// The times of both runs' markers and of the first difference, sorted and without duplicates.
  package var markerTimes: [Instant] {
    let times =
      (left.markers.all + right.markers.all).map(\.instant) + (firstDifference.map { [$0.instant] } ?? [])
    return Set(times).filter { $0 <= end }.sorted()
  }

  // MARK: Differences

  /// The commands in each run that the other run doesn't have at the same position.
  package var uniqueCommands: (left: [Timed<Command>], right: [Timed<Command>]) {
    (Self.commands(of: left.run, missingFrom: right.run), Self.commands(of: right.run, missingFrom: left.run))
  }

  /// Each of the other run's commands can match only once.
  private static func commands(of run: Run, missingFrom other: Run) -> [Timed<Command>] {
    func allCommands(in run: Run) -> [Timed<Command>] {
      let moves = (run.scenario.nodeCountSetting.map { [Timed(.start, $0)] } ?? []) + run.allMoves
      // A value that was replaced at once doesn't describe the run.
      return moves.enumerated().filter { index, move in
        move.content.kind != .set || !moves[(index + 1)...].contains(where: move.isAdjusted)
      }.map(\.element)
    }
    // With other nodes, the same moment has another count of events.
    let isResized = run.scenario.roster != other.scenario.roster
    var others = allCommands(in: other)
    return allCommands(in: run).filter { command in
      let translation = [command].translated(from: run.scenario.roster, to: other.scenario.roster).first
      let index = others.firstIndex {
        $0.position.instant == command.position.instant && $0.content == translation?.content
          && (isResized || $0.position == command.position)
      }
      guard let index else { return true }
      others.remove(at: index)
      return false
    }
  }

  /// The differences at the playhead: counts first, then nodes by ID, then operations.
  package var differences: [Difference] {
    Difference.all(left.world, right.world)
  }
}

/// One difference between two worlds.
package struct Difference: Equatable, Sendable {
  package enum Subject: Equatable, Sendable {
    /// A count, such as the number of leaders.
    case count(String)
    /// The label of a node's field, or the node's condition (up, frozen or down).
    case node(NodeID, field: String)
    /// A client operation, with its request.
    case operation(NodeID, request: [Word])
  }

  package let subject: Subject
  /// The value in the left world, in words.
  package let left: String
  /// The value in the right world, in words.
  package let right: String

  /// The node that differs, or nil if the subject is a count or an operation.
  package var node: NodeID? {
    guard case .node(let id, _) = subject else { return nil }
    return id
  }

  static func all(_ left: any World, _ right: any World) -> [Difference] {
    countDifferences(left, right) + left.roster.ids.flatMap { nodeDifferences(left, right, $0) }
      + operationDifferences(left, right)
  }

  /// Returns nil if the two values are equal.
  private init?(_ subject: Subject, _ left: String, _ right: String) {
    guard left != right else { return nil }
    self.subject = subject
    self.left = left
    self.right = right
  }

  private static func countDifferences(_ left: any World, _ right: any World) -> [Difference] {
    let names = ["leaders", "acknowledged writes lost", "stale reads", "violations"]
    return zip(names, zip(countedValues(left), countedValues(right))).compactMap { name, pair in
      Difference(.count(name), String(pair.0), String(pair.1))
    }
  }

  /// Returns the numbers of leaders, lost acknowledged writes, stale reads and violations. A leader is a
  /// running node that its system draws in the `strong` tone.
  private static func countedValues(_ world: any World) -> [Int] {
    [
      world.nodes.count { $0.condition != .down && $0.inspection?.tone == .strong },
      world.lostAcknowledgedCount, world.rows(of: "stale_reads")?.count ?? 0,
      world.violations.count,
    ]
  }

  /// Returns the differences in one node's condition and fields.
  /// Returns an empty array if the right world doesn't have that node.
  static func nodeDifferences(_ left: any World, _ right: any World, _ id: NodeID) -> [Difference] {
    guard let counterpart = right.roster.id(named: left.roster.name(id)) else { return [] }
    let leftNode = left.node(id)
    let rightNode = right.node(counterpart)
    let condition = Difference(
      .node(id, field: "state"), leftNode.condition.rawValue, rightNode.condition.rawValue)
    let conditions = condition.map { [$0] } ?? []
    // A crashed node's inspection is the memory that it has lost, so there's nothing more to compare.
    guard leftNode.condition != .down, rightNode.condition != .down else { return conditions }
    let states = [leftNode.inspection, rightNode.inspection]
    let names = states.flatMap { $0?.fields ?? [] }.map(\.name).uniqued()
    return conditions
      + names.filter { states[0]?[$0] != states[1]?[$0] }.compactMap { name in
        let values = states.map { left.schema.labeled(Field(name: name, value: $0?[name] ?? .none)).value }
        let subject = Subject.node(id, field: left.labels[.field(name)])
        // Rounding can hide a difference.
        return Difference(subject, text(of: values[0]), text(of: values[1]))
          ?? Difference(subject, values[0].description, values[1].description)
      }
  }

  private static func text(of value: Value) -> String {
    switch value {
    case .none: "none"
    case .list([]), .table([]), .text(""): "empty"
    default: abbreviated(value)
    }
  }

  private static func operationDifferences(_ left: any World, _ right: any World) -> [Difference] {
    var unmatchedOperations = right.history
    var differences: [Difference] = []
    for operation in left.history {
      let index = unmatchedOperations.firstIndex {
        $0.words == operation.words && right.roster.name($0.client) == left.roster.name(operation.client)
      }
      let match = index.map { unmatchedOperations.remove(at: $0) }
      let difference = Difference(subject(operation), outcome(operation), match.map(outcome) ?? "not sent")
      if let difference { differences.append(difference) }
    }
    return differences
      + unmatchedOperations.compactMap { operation in
        left.roster.id(named: right.roster.name(operation.client)).flatMap {
          Difference(.operation($0, request: operation.words), "not sent", outcome(operation))
        }
      }
  }

  private static func subject(_ operation: Operation) -> Subject {
    .operation(operation.client, request: operation.words)
  }

  private static func outcome(_ operation: Operation) -> String {
    let response = operation.output.map { $0 == .none ? "" : " (\(text(of: $0)))" } ?? ""
    return operation.status == .pending ? "pending" : operation.status.text + response
  }
}
