import Engine
import Sessions

/// A run that a test is driving.
///
/// Everything happens through ordinary commands, so the result is an ordinary run that can be recorded and
/// replayed.
struct RecordedTrial {
  /// Why a run ended early.
  enum Interruption: Error, Equatable {
    case canceled, nodeProblem, messageStorm, stopped
    /// The nodes broke a rule, or didn't do something that the test was waiting for.
    case failed(TestFailure)
  }

  private(set) var world: any World
  let servers: [NodeID]
  /// A check that ends the run if it fails, since broken nodes can waste a lot of time. It may read the whole
  /// run, so it's called less often as the run grows.
  var monitor: ((any World) -> TestFailure?)?
  private var nextMonitoredEvent = 0
  private var scenario: Scenario
  private let isCanceled: () -> Bool
  /// The number of each client's latest operation.
  private var latestOperations: [NodeID: Int] = [:]

  init(_ scenario: Scenario, serverCount: Int, isCanceled: @escaping () -> Bool) {
    self.scenario = scenario
    self.isCanceled = isCanceled
    servers = (0..<serverCount).map(NodeID.init)
    var driver = WorldDriver(scenario)
    driver.applyDueCommands([])
    world = driver.world
  }

  var now: Instant { world.now }

  /// Returns the run so far, with the requests and faults as its scenario's script.
  ///
  /// - Parameter wasInterrupted: Whether it stopped with events left to run at the current instant.
  func run(wasInterrupted: Bool) -> Run {
    let end = Position(now, eventCount: wasInterrupted ? world.eventsAtNow : nil)
    return Run(name: "main", scenario: scenario, branches: Branches(commands: [], end: end))
  }

  // MARK: Commands

  mutating func inject(_ faults: Fault...) throws(Interruption) { try inject(faults) }

  mutating func inject(_ faults: [Fault]) throws(Interruption) {
    for fault in faults { try apply(.fault(fault)) }
  }

  /// The clients that aren't waiting for a reply.
  var freeClients: [NodeID] {
    world.roster.ids.filter(world.roster.isClient).filter { client in
      latestOperations[client].map { world.operation($0).status != .pending } ?? true
    }
  }

  /// Has a client send a request. Returns the operation's number, or nil if the engine refused it.
  @discardableResult
  mutating func submit(_ words: [Word], by client: NodeID) throws(Interruption) -> Int? {
    let number = world.operationCount
    try apply(.call(client, words))
    guard world.operationCount > number else { return nil }
    latestOperations[client] = number
    return number
  }

  /// Applies a command as a script would, which is after the current instant's events.
  private mutating func apply(_ command: Command) throws(Interruption) {
    try advance(to: now)
    world.replay(command, by: .script)
    scenario.script.append(Timed(Position(now), command))
  }

  // MARK: Time

  /// Runs until every request has been answered or has timed out.
  mutating func waitForReplies() throws(Interruption) {
    try advance(to: now)
    while freeClients.count < world.roster.clients.count, let time = world.nextEventTime {
      try advance(to: time)
    }
  }

  /// Runs one instant at a time, until a condition holds or `deadline` has passed. Returns whether it held.
  ///
  /// - Parameter interceptor: Returns the faults for a message that one server has just sent to another.
  ///   It only sees messages that take some time to arrive.
  @discardableResult
  mutating func advance(
    to deadline: Instant, intercepting interceptor: ((MessageSnapshot, Self) -> [Fault])?,
    until isDone: (Self) -> Bool = { _ in false }
  ) throws(Interruption) -> Bool {
    try advance(to: now)
    while true {
      if let interceptor { try inject(newMessages.flatMap { interceptor($0, self) }) }
      if isDone(self) { return true }
      guard now < deadline else { return false }
      try advance(to: min(world.nextEventTime ?? deadline, deadline))
    }
  }

  private var newMessages: [MessageSnapshot] {
    world.inFlightMessages.filter { message in
      message.sentAt == now && !message.isHeld && message.name.copy == nil
        && servers.contains(message.name.from) && servers.contains(message.name.to)
    }
  }

  mutating func advance(to time: Instant) throws(Interruption) {
    var isDone = false
    while !isDone {
      isDone = world.run(until: time, maxEvents: world.eventCount + batchSize)
      if isCanceled() { throw .canceled }
      if world.nodeProblems.contains(where: { !$0.kind.isWarning }) { throw .nodeProblem }
      if world.stopReason != nil { throw .stopped }
      if world.messageCounts.betweenServers > stormThreshold { throw .messageStorm }
      guard let monitor, world.eventCount >= nextMonitoredEvent else { continue }
      nextMonitoredEvent = 200 + world.eventCount * 2
      if let failure = monitor(world) { throw .failed(failure) }
    }
    world.run(until: time)
  }

  /// How many events run between checks of whether to stop. It starts at one, because a program that hangs
  /// on startup would take seconds to give up on at every node.
  private var batchSize: Int { min(1 + world.eventCount / 100, 50) }

  /// The message count that we take for a storm. It leaves room for every node to talk to every other one
  /// ten times per operation, and 200 times a second.
  private var stormThreshold: Int {
    let pairCount = servers.count * servers.count
    return 10_000 + pairCount * (10 * world.operationCount + Int(now.microseconds / 5_000))
  }
}
