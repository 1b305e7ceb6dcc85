import Checkers
import Engine

/// The result of executing a fault plan in a new world.
package struct PlannedRun: Sendable {
  /// The world at the end of the run.
  package private(set) var world: any World
  /// The commands that were applied. Running them as a script reproduces the run.
  package private(set) var commands: [Timed<Command>] = []

  /// Returns the event count at which a run of this length is suspected of being a message storm. It's many
  /// times what a busy system needs.
  package static func mostEvents(of roster: Roster, until time: Instant) -> Int {
    max(300_000, Int(time.microseconds / 1_000_000) * 1_000 * roster.count)
  }

  /// Whether the run stopped early because the time limit in `bounds` expired.
  package private(set) var isCut = false
  private let bounds: Bounds
  /// The event count at which to check the time limit next.
  private var nextLook = Self.eventsBetweenLooks
  /// Whether the run stopped early because of a message storm.
  private var isStorm = false
  /// Whether the system is this busy even without faults, so a high event count doesn't indicate a storm.
  private var isBusy = false
  private var isOver: Bool { isStorm || isCut || world.stopReason != nil }
  /// The message faults that are waiting for a message to be in flight.
  private var fates: [(fault: FaultPlan.MessageFate, selector: UInt64)] = []
  /// The steps not yet executed, in reverse order.
  private var steps: [Timed<FaultPlan.Step>]

  /// Executes `plan`.
  ///
  /// - Parameters:
  ///   - settings: The `set` commands to apply before the first event.
  ///   - continuesAfterViolation: Whether to keep going after an invariant is violated.
  ///   - bounds: Supplies the time limit, after which the run is canceled.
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
    let eventLimit = isBusy ? .max : Self.mostEvents(of: world.roster, until: time)
    while !isOver {
      let didFinish = world.run(until: time, mostEvents: min(eventLimit, nextLook))
      if world.eventCount >= nextLook {
        nextLook = world.eventCount + Self.eventsBetweenLooks
        isCut = bounds.isTimeOver()
      }
      if didFinish {
        world.run(until: time)
        return
      }
      if world.eventCount >= eventLimit {
        isBusy = world.isBusy
        isStorm = !isBusy
        run(until: time)
        return
      }
    }
  }

  /// The number of events between checks for cancellation.
  static let eventsBetweenLooks = 20_000
  /// A number of in-flight messages that no system reaches in normal operation.
  static let floodSize = 20_000

  private mutating func carryOut(_ step: FaultPlan.Step) {
    switch step {
    case .command(let command): give(command)
    case .message(let fault, let selector):
      fates.append((fault, selector))
      befall()
    case .usualDelay(let links):
      // For `.all`, use the default delay of an arbitrary link.
      let (from, to) = links.pairs.first ?? (NodeID(0), NodeID(1))
      give(.fault(.link(links, LinkChange(delay: world.link(from: from, to: to).usual))))
    case .healAll:
      fates = []
      for command in world.healing { give(command) }
    }
  }

  /// Applies and records a command, or skips it if it isn't valid in the current state.
  private mutating func give(_ command: Command) {
    // Run the events that are due first, as a script would, so that the replay matches.
    run(until: world.now)
    do {
      try world.apply(command, by: .faultInjector)
      commands.append(Timed(Position(world.now), command))
    } catch {}
  }

  private mutating func befall() {
    while let (fault, selector) = fates.first {
      let candidates = world.flights.filter { $0.due != nil && !$0.isCorrupt }
      guard !candidates.isEmpty else { return }
      fates.removeFirst()
      let name = candidates[Int(selector % UInt64(candidates.count))].name
      switch fault {
      case .drop: give(.fault(.drop(name)))
      case .duplicate: give(.fault(.duplicate(name)))
      case .deliver: give(.fault(.deliver(name)))
      case .corrupt: give(.fault(.corrupt(name)))
      case .hold(let duration):
        give(.fault(.hold(name)))
        let release = Timed(Position(world.now + duration), FaultPlan.Step.command(.fault(.release(name))))
        let index = steps.lastIndex { $0.position > release.position }.map { $0 + 1 } ?? 0
        steps.insert(release, at: index)
      }
    }
  }
}

extension LinkSet {
  /// The directed links in the set as `(from, to)` pairs. It's empty for `.all`.
  var pairs: [(NodeID, NodeID)] {
    switch self {
    case .one(let from, let to): [(from, to)]
    case .both(let a, let b): [(a, b), (b, a)]
    case .all: []
    }
  }
}

extension World {
  /// Whether messages appear to be multiplying without bound. That's the case if the run has far too many
  /// events, or hit its memory limit with a flood of messages in flight, unless the system is inherently
  /// busy.
  package var isStorm: Bool {
    let isFlooded = stopReason != nil && flights.count >= PlannedRun.floodSize
    return (isFlooded || eventCount >= PlannedRun.mostEvents(of: roster, until: now)) && !isBusy
  }

  /// Whether the system generates at least a quarter as many events with no faults or requests at all.
  fileprivate var isBusy: Bool {
    var idleWorld = restarted
    _ = idleWorld.run(until: now, mostEvents: eventCount / 4)
    return idleWorld.eventCount >= eventCount / 4
  }

  /// The commands that end every fault affecting a node, link or message.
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

  /// A description of each fault that's still in effect.
  package var unhealed: [String] {
    var descriptions = unhealedLinks
    for node in nodes {
      if node.condition != .up { descriptions.append("\(node.name) is \(node.condition.rawValue)") }
      if node.slowness != 1 { descriptions.append("\(node.name) is \(node.slowness) times slower") }
      if node.driftPPM != 0 { descriptions.append("\(node.name)'s clock is drifting") }
    }
    let text = CommandText(roster: roster)
    return descriptions + flights.filter(\.isHeld).map { "\(text.print($0.name)) is held" }
  }

  /// A description of the first network fault that's still in effect, or an empty array if there is none.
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
