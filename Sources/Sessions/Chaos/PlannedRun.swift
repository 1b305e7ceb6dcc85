import Checkers
import Engine

/// A fault plan that was played in its own world. It has the world at the end, and the commands with which a
/// script can repeat the run.
package struct PlannedRun: Sendable {
  package private(set) var world: any World
  package private(set) var commands: [Timed<Command>] = []
  /// Returns the number of events up to `time` from which on a run counts as a message storm. It is many
  /// times what a busy system needs, and grows with the length of the run.
  package static func mostEvents(of roster: Roster, until time: Instant) -> Int {
    max(300_000, Int(time.microseconds / 1_000_000) * 1_000 * roster.count)
  }
  /// Whether nobody waited for the run any more, as `bounds` told, before it was over.
  package private(set) var isCut = false
  private let bounds: Bounds
  /// The number of events at which `bounds` is asked next.
  private var nextLook = Self.eventsBetweenLooks
  /// Whether the run was ended because its messages multiply.
  private var isStorm = false
  /// Whether the system has that many events by itself, so that their number says nothing.
  private var isBusy = false
  private var isOver: Bool { isStorm || isCut || world.stopReason != nil }
  /// The effects that still wait for a message in flight.
  private var fates: [(fate: FaultPlan.MessageFate, draw: UInt64)] = []
  /// The steps that remain, with the next one last.
  private var steps: [Timed<FaultPlan.Step>]

  /// - Parameters:
  ///   - settings: The commands that set parameters before the first event.
  ///   - isWhole: Whether the run goes on to the end after an invariant is broken.
  package init(
    _ plan: FaultPlan, of entry: SystemEntry, setup: Setup, settings: [Command], isWhole: Bool = true,
    within bounds: Bounds = .verdict
  ) {
    self.bounds = bounds
    world = entry.make(setup)
    for setting in settings { world.replay(setting, by: .script) }
    steps = plan.steps.reversed()
    while let step = steps.popLast() {
      advance(to: step.position.instant)
      if isOver { return }
      if !isWhole, !world.violations.isEmpty { return }
      carryOut(step.content)
    }
    advance(to: plan.phases.end)
  }

  private mutating func advance(to time: Instant) {
    while !fates.isEmpty, let next = world.nextEventTime, next <= time, !isOver {
      run(until: next)
      befall()
    }
    run(until: time)
  }

  private mutating func run(until time: Instant) {
    let most = isBusy ? .max : Self.mostEvents(of: world.roster, until: time)
    while !isOver {
      let isWhole = world.run(until: time, mostEvents: min(most, nextLook))
      if world.eventCount >= nextLook {
        nextLook = world.eventCount + Self.eventsBetweenLooks
        isCut = bounds.isTimeOver()
      }
      if isWhole { return world.run(until: time) }
      if world.eventCount >= most {
        isBusy = world.isBusy
        isStorm = !isBusy
        return run(until: time)
      }
    }
  }
  /// How many events a run has between two looks at whether somebody still waits for it.
  static let eventsBetweenLooks = 20_000
  /// More messages in flight than any system has on purpose.
  static let floodSize = 20_000

  private mutating func carryOut(_ step: FaultPlan.Step) {
    switch step {
    case .command(let command): give(command)
    case .message(let fate, let draw):
      fates.append((fate, draw))
      befall()
    case .usualDelay(let links):
      guard let (from, to) = links.pairs.first else {
        return give(.fault(.link(.all, LinkChange(delay: world.link(from: NodeID(0), to: NodeID(1)).usual))))
      }
      give(.fault(.link(links, LinkChange(delay: world.link(from: from, to: to).usual))))
    case .healAll:
      fates = []
      for command in world.healing { give(command) }
    }
  }

  /// Executes a command, or leaves it out if it is not possible now.
  private mutating func give(_ command: Command) {
    // In a script, the events that are due at an instant come before the next command, so they do here too.
    run(until: world.now)
    do {
      try world.apply(command, by: .faultInjector)
      commands.append(Timed(Position(world.now), command))
    } catch {}
  }

  private mutating func befall() {
    while let (fate, draw) = fates.first {
      let flights = world.flights.filter { $0.due != nil && !$0.isCorrupt }
      guard !flights.isEmpty else { return }
      fates.removeFirst()
      let name = flights[Int(draw % UInt64(flights.count))].name
      switch fate {
      case .drop: give(.fault(.drop(name)))
      case .duplicate: give(.fault(.duplicate(name)))
      case .deliver: give(.fault(.deliver(name)))
      case .corrupt: give(.fault(.corrupt(name)))
      case .hold(let length):
        give(.fault(.hold(name)))
        let release = Timed(Position(world.now + length), FaultPlan.Step.command(.fault(.release(name))))
        let place = steps.lastIndex { $0.position > release.position }.map { $0 + 1 } ?? 0
        steps.insert(release, at: place)
      }
    }
  }
}

extension LinkSet {
  /// The directed links between two named ends; empty for `all`.
  var pairs: [(NodeID, NodeID)] {
    switch self {
    case .one(let from, let to): [(from, to)]
    case .both(let a, let b): [(a, b), (b, a)]
    case .all: []
    }
  }
}

extension World {
  /// Whether the run has so many events, or ran out of memory with so many messages in flight, that its
  /// messages must be multiplying without end.
  package var isStorm: Bool {
    let isFlooded = stopReason != nil && flights.count >= PlannedRun.floodSize
    return (isFlooded || eventCount >= PlannedRun.mostEvents(of: roster, until: now)) && !isBusy
  }

  /// Whether the system has at least a quarter of these events without any fault or request.
  fileprivate var isBusy: Bool {
    var calm = restarted
    _ = calm.run(until: now, mostEvents: eventCount / 4)
    return calm.eventCount >= eventCount / 4
  }

  /// The commands that heal all nodes, links and messages.
  var healing: [Command] {
    var faults: [Fault] = flights.filter(\.isHeld).map { .release($0.name) }
    if !unhealedLinks.isEmpty { faults.append(.heal) }
    for node in nodes {
      if node.condition == .down { faults.append(.restart(node.id)) }
      if node.condition == .frozen { faults.append(.thaw(node.id)) }
      if node.slowness != 1 { faults.append(.slow(node.id, times: 1)) }
      if node.driftPPM != 0 { faults.append(.clock(node.id, jump: nil, driftPPM: 0)) }
    }
    return faults.map(Command.fault)
  }

  /// The faults that still affect nodes, links and messages, one sentence each.
  package var unhealed: [String] {
    var sentences = unhealedLinks
    for node in nodes {
      if node.condition != .up { sentences.append("\(node.name) is \(node.condition.rawValue)") }
      if node.slowness != 1 { sentences.append("\(node.name) is \(node.slowness) times slower") }
      if node.driftPPM != 0 { sentences.append("\(node.name)'s clock is drifting") }
    }
    let text = CommandText(roster: roster)
    return sentences + flights.filter(\.isHeld).map { "\(text.print($0.name)) is held" }
  }

  private var unhealedLinks: [String] {
    if !sides.isEmpty { return ["the network is partitioned"] }
    for from in roster.ids {
      for to in roster.ids where from != to {
        let link = link(from: from, to: to)
        let name = "\(roster.name(from))>\(roster.name(to))"
        if link.isCut { return ["\(name) is cut"] }
        if let kind = link.cutKinds.first { return ["\(name) is cut for \(kind)"] }
        if link.cloggedUntil != nil { return ["\(name) is clogged"] }
        if link.isChanged { return ["\(name) still has modified settings"] }
      }
    }
    return []
  }
}
