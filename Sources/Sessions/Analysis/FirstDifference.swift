import Engine

/// The first point at which two runs differ: an event happens in only one of them, or the state of a node
/// differs. A different parameter alone does not count, but its effects do.
package struct FirstDifference: Sendable {
  package let instant: Instant
  /// The trace lines at that instant that only one run has.
  package let left: [TraceView]
  package let right: [TraceView]
  /// The differences between the nodes after that instant.
  package let nodes: [Difference]

  /// Plays both runs event by event until they differ. Returns nil if they do not differ up to `end`.
  static func find(
    _ left: Run, _ right: Run, until end: Instant, while goesOn: (Double) -> Bool
  ) -> FirstDifference? {
    var a = RunCursor(Playback(left.scenario), left)
    var b = RunCursor(Playback(right.scenario), right)
    guard a.world.roster == b.world.roster, a.world.schema.description.name == b.world.schema.description.name
    else {
      return FirstDifference(instant: .zero, left: [], right: [], nodes: [])
    }
    var twins = TwinNodes()
    let length = Double(max(1, end.microseconds))
    for count in 0... {
      if count % 1_000 == 0, !goesOn(Double(a.world.now.microseconds) / length) { return nil }
      let new = a.news()
      let other = b.news()
      if let instant = parting(new, other, a.world, b.world, &twins), instant <= end {
        return describe(left, right, at: instant)
      }
      let isMoving = a.step(until: end)
      let isOtherMoving = b.step(until: end)
      guard isMoving || isOtherMoving else { break }
    }
    guard let instant = parting(a.news(), b.news(), a.world, b.world, &twins) else { return nil }
    return describe(left, right, at: instant)
  }

  /// Returns the instant at which the new records of two worlds differ; nil if they do not.
  private static func parting(
    _ new: [Int], _ other: [Int], _ a: any World, _ b: any World, _ twins: inout TwinNodes
  ) -> Instant? {
    for (left, right) in zip(new, other) where !isSame(a, left, b, right) {
      return min(a.traceEvent(left).time, b.traceEvent(right).time)
    }
    if new.count > other.count { return a.traceEvent(new[other.count]).time }
    if other.count > new.count { return b.traceEvent(other[new.count]).time }
    let touched = Set(new.flatMap { [a.traceEvent($0).node, a.traceEvent($0).other] }.compactMap { $0 })
    return touched.contains { !twins.areSame($0, a, b) } ? a.now : nil
  }
  private static func isSame(_ a: any World, _ left: Int, _ b: any World, _ right: Int) -> Bool {
    let one = a.traceEvent(left)
    let two = b.traceEvent(right)
    guard one.time == two.time, one.kind == two.kind, one.node == two.node, one.other == two.other,
      one.message == two.message, one.lamport == two.lamport
    else { return false }
    return one.kind == .receive || a.traceLine(left).content == b.traceLine(right).content
  }

  /// Returns the trace lines at an instant that only one run has, and the differences between nodes after it.
  private static func describe(
    _ left: Run, _ right: Run, at instant: Instant
  ) -> FirstDifference {
    var a = Playback(left.scenario)
    var b = Playback(right.scenario)
    a.run(left.commands, to: Position(instant))
    b.run(right.commands, to: Position(instant))
    let ours = lines(a.world, at: instant)
    let theirs = lines(b.world, at: instant)
    return FirstDifference(
      instant: instant, left: rest(of: ours, without: theirs), right: rest(of: theirs, without: ours),
      nodes: a.world.roster.ids.flatMap { Difference.nodes(a.world, b.world, $0) })
  }
  private static func lines(_ world: any World, at instant: Instant) -> [TraceView] {
    let last = stride(from: world.traceCount - 1, through: 0, by: -1).prefix {
      world.traceEvent($0).time >= instant
    }
    return last.reversed().map { world.traceLine($0) }.filter { !$0.isSetting }
  }
  private static func rest(of lines: [TraceView], without others: [TraceView]) -> [TraceView] {
    var others = others
    return lines.filter { line in
      let place = others.firstIndex {
        $0.kind == line.kind && $0.node == line.node && $0.other == line.other && $0.content == line.content
      }
      if let place { others.remove(at: place) }
      return place == nil
    }
  }
}

extension TraceView {
  /// Whether the line records that a parameter was set.
  fileprivate var isSetting: Bool { if case .set? = command { true } else { false } }
}

/// Compares the nodes of two worlds. To describe a node takes long, so it is done only after its memory has
/// changed in one of them.
private struct TwinNodes {
  private var same: [NodeID: (NodeMemory, NodeMemory)] = [:]

  mutating func areSame(_ id: NodeID, _ a: any World, _ b: any World) -> Bool {
    guard id.index < b.roster.count, a.condition(of: id) == b.condition(of: id) else {
      return Difference.nodes(a, b, id).isEmpty
    }
    // A client has nothing but its condition.
    if a.roster.isClient(id) { return true }
    if let (left, right) = same[id], a.isUnchanged(left, id), b.isUnchanged(right, id) { return true }
    guard Difference.nodes(a, b, id).isEmpty else { return false }
    if let left = a.memory(of: id), let right = b.memory(of: id) { same[id] = (left, right) }
    return true
  }
}

/// The playback of one run, and the number of its trace records that were compared.
private struct RunCursor {
  private var playback: Playback
  private let commands: [Timed<Command>]
  private let end: Position
  private var seen = 0

  init(_ playback: Playback, _ run: Run) {
    self.playback = playback
    commands = run.commands
    end = run.end
    self.playback.applyDue(commands)
  }
  var world: any World { playback.world }

  mutating func step(until instant: Instant) -> Bool {
    playback.step(commands, limit: instant == end.instant ? end : Position(instant))
  }
  /// Returns the records since the last call, without those of parameters that were set.
  mutating func news() -> [Int] {
    defer { seen = world.traceCount }
    return (seen..<world.traceCount).filter {
      world.traceKind($0) != .command || !world.traceLine($0).isSetting
    }
  }
}
