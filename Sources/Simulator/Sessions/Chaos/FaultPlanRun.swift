import Checkers
import Engine

/// The result of executing a fault plan in a new world.
package struct FaultPlanRun: Sendable {
  /// The world at the end of the run.
  package private(set) var world: any World
  /// The commands that were applied. Running them as a script reproduces the run.
  package private(set) var commands: [Timed<Command>] = []
  /// The first loss of a write that a later one might hide, and commands that lead to it and then stop.
  package private(set) var loss: (violation: Violation, commands: [Timed<Command>])?

  /// Returns the event count at which a run of this length is suspected of being a message storm, in which
  /// messages multiply without bound. The threshold is many times what a busy system needs.
  package static func stormThreshold(for roster: Roster, until time: Instant) -> Int {
    max(300_000, Int(time.microseconds / 1_000_000) * 1_000 * roster.count)
  }

  /// Whether the run stopped early because the time limit in `bounds` expired.
  package private(set) var didTimeOut = false
  private let bounds: Bounds
  /// The event count at which to check the time limit next.
  private var nextTimeoutCheck = Self.stopCheckInterval
  /// Whether the run stopped early because of a message storm.
  private var didStopForStorm = false
  /// Whether the system generates a comparable number of events even without faults, in which case a high
  /// event count doesn't indicate a storm.
  private var isInherentlyBusy = false
  private var hasStopped: Bool { didStopForStorm || didTimeOut || world.stopReason != nil }
  /// The message faults that are waiting for a message to be in flight. Each one's `randomPick` chooses among
  /// the in-flight messages.
  private var pendingMessageFaults: [(fault: FaultPlan.MessageFault, randomPick: UInt64)] = []
  /// The steps not yet executed, in reverse order.
  private var remainingSteps: [Timed<FaultPlan.Step>]

  /// Executes `plan`.
  ///
  /// - Parameters:
  ///   - settings: The `set` commands to apply before the first event.
  ///   - continuesAfterViolation: Whether to keep going after an invariant is violated.
  ///   - findsLoss: Whether to look for `loss`.
  ///   - bounds: Supplies the time limit, after which the run stops early.
  package init(
    _ plan: FaultPlan, of entry: SystemEntry, setup: Setup, settings: [Command],
    continuesAfterViolation: Bool = true, findsLoss: Bool = false,
    within bounds: Bounds = .standard
  ) {
    self.bounds = bounds
    world = entry.makeWorld(setup)
    for setting in settings { world.replay(setting, by: .script) }
    remainingSteps = plan.steps.reversed()
    let canHideLoss =
      entry.schema.keepsOnlyLastWrite && entry.schema.guarantees.historyGuarantees.contains(.lostAcked)
    while let step = remainingSteps.popLast() {
      advance(to: step.position.instant)
      if hasStopped { return }
      if !continuesAfterViolation, !world.violations.isEmpty { return }
      if findsLoss, canHideLoss, loss == nil, case .command(.call) = step.content { findLoss() }
      execute(step.content)
    }
    advance(to: plan.phases.end)
  }

  /// A write can be out of reach during a fault, so it only counts as lost if a copy of the run heals and
  /// recovers without it.
  private mutating func findLoss() {
    guard world.rows(of: HistoryGuarantee.lostAcked.rawValue)?.isEmpty == false else { return }
    var healed = self
    healed.execute(.healAll)
    healed.run(until: world.now + world.recoveryTime)
    guard !healed.hasStopped, let violation = healed.world.violation(of: .lostAcked) else { return }
    loss = (violation, healed.commands)
  }

  private mutating func advance(to time: Instant) {
    while !pendingMessageFaults.isEmpty, let next = world.nextEventTime, next <= time, !hasStopped {
      run(until: next)
      applyPendingMessageFaults()
    }
    run(until: time)
  }

  private mutating func run(until time: Instant) {
    let eventLimit = isInherentlyBusy ? .max : Self.stormThreshold(for: world.roster, until: time)
    while !hasStopped {
      let didFinish = world.run(until: time, maxEvents: min(eventLimit, nextTimeoutCheck))
      if world.eventCount >= nextTimeoutCheck {
        nextTimeoutCheck = world.eventCount + Self.stopCheckInterval
        didTimeOut = bounds.hasTimedOut()
      }
      if didFinish {
        world.run(until: time)
        return
      }
      if world.eventCount >= eventLimit {
        isInherentlyBusy = world.isInherentlyBusy
        didStopForStorm = !isInherentlyBusy
        run(until: time)
        return
      }
    }
  }

  /// The number of events between checks of whether to stop early.
  static let stopCheckInterval = 20_000
  /// A number of in-flight messages that no system reaches in normal operation.
  static let floodThreshold = 20_000

  private mutating func execute(_ step: FaultPlan.Step) {
    switch step {
    case .command(let command): applyIfValid(command)
    case .message(let fault, let randomPick):
      pendingMessageFaults.append((fault, randomPick))
      applyPendingMessageFaults()
    case .restoreDelay(let links):
      // For `.all`, use the default delay of an arbitrary link.
      let (from, to) = links.pairs.first ?? (NodeID(0), NodeID(1))
      applyIfValid(.fault(.link(links, LinkChange(delay: world.link(from: from, to: to).defaultDelay))))
    case .healAll:
      pendingMessageFaults = []
      for command in world.healingCommands { applyIfValid(command) }
    }
  }

  /// Applies and records a command, or skips it if it isn't valid in the current state.
  private mutating func applyIfValid(_ command: Command) {
    // Run the events that are due first, as a script would, so that the replay matches.
    run(until: world.now)
    do {
      try world.apply(command, by: .faultInjector)
      commands.append(Timed(Position(world.now), command))
    } catch {}
  }

  private mutating func applyPendingMessageFaults() {
    while let (fault, randomPick) = pendingMessageFaults.first {
      let candidates = world.inFlightMessages.filter { $0.due != nil && !$0.isCorrupt }
      guard !candidates.isEmpty else { return }
      pendingMessageFaults.removeFirst()
      let name = candidates[Int(randomPick % UInt64(candidates.count))].name
      switch fault {
      case .drop: applyIfValid(.fault(.drop(name)))
      case .duplicate: applyIfValid(.fault(.duplicate(name)))
      case .deliver: applyIfValid(.fault(.deliver(name)))
      case .corrupt: applyIfValid(.fault(.corrupt(name)))
      case .hold(let duration):
        applyIfValid(.fault(.hold(name)))
        let release = Timed(Position(world.now + duration), FaultPlan.Step.command(.fault(.release(name))))
        let index = remainingSteps.lastIndex { $0.position > release.position }.map { $0 + 1 } ?? 0
        remainingSteps.insert(release, at: index)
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
    let isFlooded = stopReason != nil && inFlightMessages.count >= FaultPlanRun.floodThreshold
    return (isFlooded || eventCount >= FaultPlanRun.stormThreshold(for: roster, until: now))
      && !isInherentlyBusy
  }

  /// Whether a run with no faults or requests would generate at least a quarter as many events as this run
  /// has.
  fileprivate var isInherentlyBusy: Bool {
    var idleWorld = restarted
    _ = idleWorld.run(until: now, maxEvents: eventCount / 4)
    return idleWorld.eventCount >= eventCount / 4
  }

  /// The commands that undo ongoing faults: holds, network faults, crashes, freezes, slowdowns and clock
  /// drift. Clock jumps and corrupted messages aren't undone.
  package var healingCommands: [Command] {
    var faults: [Fault] = inFlightMessages.filter(\.isHeld).map { .release($0.name) }
    if firstUnhealedNetworkFault != nil { faults.append(.heal) }
    for node in nodes {
      if node.condition == .down { faults.append(.restart(node.id)) }
      if node.condition == .frozen { faults.append(.thaw(node.id)) }
      if node.slowdown != 1 { faults.append(.slow(node.id, times: 1)) }
      if node.driftPPM != 0 { faults.append(.clock(node.id, jump: nil, driftPPM: 0)) }
    }
    return faults.map(Command.fault)
  }

  /// Describes the faults that are still in effect. Only the first network fault is listed.
  package var unhealedFaults: [String] {
    var descriptions: [String] = []
    if let networkFault = firstUnhealedNetworkFault { descriptions.append(networkFault) }
    for node in nodes {
      if node.condition != .up { descriptions.append("\(node.name) is \(node.condition.rawValue)") }
      if node.slowdown != 1 { descriptions.append("\(node.name) is \(node.slowdown) times slower") }
      if node.driftPPM != 0 { descriptions.append("\(node.name)'s clock is drifting") }
    }
    let printer = CommandText(roster: roster)
    return descriptions + inFlightMessages.filter(\.isHeld).map { "\(printer.print($0.name)) is held" }
  }

  /// A description of the first network fault that's still in effect, or nil if there is none.
  private var firstUnhealedNetworkFault: String? {
    if !partitionSides.isEmpty { return "the network is partitioned" }
    for from in roster.ids {
      for to in roster.ids where from != to {
        let link = link(from: from, to: to)
        let name = "\(roster.name(from))>\(roster.name(to))"
        if link.isCut { return "\(name) is cut" }
        if let kind = link.cutKinds.first { return "\(name) is cut for \(kind)" }
        if link.cloggedUntil != nil { return "\(name) is clogged" }
        if link.isChanged { return "\(name) still has modified settings" }
      }
    }
    return nil
  }
}
