import Engine
import Systems

@testable import Sessions

/// Describes all the visible state that determines a world's future, so that tests can compare worlds.
func stateDump(_ world: any World) -> [String] {
  var lines = [
    "\(world.now.microseconds)us, event \(world.eventCount), \(world.eventsAtNow) at now",
    "next \(world.nextEventTime.map { "\($0.microseconds)us" } ?? "-")",
    "digest \(RecordingText.digestText(world.digest))",
    "history \(world.history.map { "\($0.number) \($0.status.text) \($0.attempts)" })",
    "violations \(world.violations), sides \(world.partitionSides)",
  ]
  lines += world.inFlightMessages.map(stateDump)
  for from in world.roster.ids {
    for to in world.roster.ids where to != from {
      let link = world.link(from: from, to: to)
      guard
        link.isCut || link.isPartitioned || link.isChanged || !link.cutKinds.isEmpty
          || link.cloggedUntil != nil
      else { continue }
      lines.append("\(from.index)>\(to.index) \(link)")
    }
  }
  for node in world.nodes {
    let timers = node.timers.map { "\($0.name) \($0.due.microseconds)us" }
    lines.append("\(node.name) \(node.condition) \(node.queueLength) \(timers) \(node.clock.microseconds)us")
  }
  return lines
}

private func stateDump(_ message: MessageSnapshot) -> String {
  let due = message.due.map { "\($0.microseconds)us" } ?? (message.isClogged ? "clogged" : "held")
  return "\(message.name) \(message.payload) due \(due), at \(message.progress)"
}

/// An observer that counts its calls and detects skipped or out-of-order events.
struct CountingObserver: Observer, Equatable {
  var callCount = 0
  var eventCount = -1
  var gapCount = 0
  var pauseAtEvent = -1

  mutating func observe(_ world: any World) {
    callCount += 1
    if world.eventCount != eventCount, world.eventCount != eventCount + 1 { gapCount += 1 }
    eventCount = world.eventCount
  }

  var wantsPause: Bool { eventCount == pauseAtEvent }
}

/// Scenarios shared by the session tests.
enum Scripts {
  static let heartbeat = """
    seed 21
    link n1-n2 20ms jitter 5ms
    link n2-n3 20ms dup 20% loss 5%
    1s partition n1 west | n2 n3 east
    1500ms op east write cart book
    2s heal
    2s/2 op west write cart lamp
    """

  static let busy = """
    seed 5
    link all 3ms reorder 10%
    set heartbeat 10ms
    set promote_after 50ms
    set rule majority
    400ms freeze n2 for 100ms
    """

  static func scenario(_ text: String, of system: String = "heartbeat-failover") throws -> Scenario {
    try ScenarioText.read(
      ["system \(system)"] + text.split(separator: "\n").map(String.init), systems: .netsplit)
  }
}

/// Performs random actions on a session and checks it against a simple reference model.
struct RandomWalk {
  let scenario: Scenario
  var session: Session
  var random: Random
  /// The current branch's commands, according to the model.
  var commands: [Timed<Command>] = []
  var undoStack: [(commands: [Timed<Command>], end: Position)] = []
  var redoStack: [(commands: [Timed<Command>], end: Position)] = []
  /// The actions so far, for failure messages.
  var log: [String] = []
  /// A description of the last mismatch with the model, or nil if there hasn't been one.
  var failure: String?

  init(_ scenario: Scenario, seed: UInt64) throws {
    self.scenario = scenario
    session = Session(scenario, observer: CountingObserver())
    random = Random(seed: seed, stream: "walk")
  }

  mutating func randomBelow(_ bound: Int) -> Int { Int(random.below(Int64(bound))) }

  mutating func performRandomAction() {
    switch randomBelow(16) {
    case 0...4: submit()
    case 5: undo()
    case 6: redo()
    case 7, 8: seek()
    case 9...11:
      log.append("step")
      _ = session.step()
    case 12, 13:
      log.append("step back")
      _ = session.stepBack()
    default:
      let milliseconds = 1 + randomBelow(600)
      log.append("advance \(milliseconds)ms")
      session.advance(by: .milliseconds(milliseconds))
    }
    if session.run.commands != commands { failure = "the commands don't match the model" }
  }

  private mutating func seek() {
    var instant = Instant(microseconds: random.below(session.end.microseconds + 200_000))
    // Half the time, round to 100 ms, where many events coincide.
    if randomBelow(2) == 0 { instant = Instant(microseconds: instant.microseconds / 100_000 * 100_000) }
    log.append("seek \((instant - .zero).text)")
    session.seek(to: instant)
    if session.now != min(instant, session.end) { failure = "the playhead is at \(session.now)" }
  }

  /// Returns a random command, which may not be valid in the current state.
  private mutating func randomCommand() -> Command {
    let node = NodeID(randomBelow(3))
    let other = NodeID((node.index + 1) % 3)
    if randomBelow(4) == 0, let message = session.world.inFlightMessages.first {
      let faults: [Fault] = [
        .hold(message.name), .release(message.name), .drop(message.name), .deliver(message.name),
        .duplicate(message.name), .corrupt(message.name),
      ]
      return .fault(faults[randomBelow(faults.count)])
    }
    switch randomBelow(14) {
    case 0: return .fault(.crash(node, .plain))
    case 1: return .fault(.restart(node))
    case 2:
      let isolation = try? session.commandText.parse("isolate n\(node.index + 1)")
      return isolation ?? .fault(.heal)
    case 3: return .fault(.heal)
    case 4: return .fault(.fire(node, timer: ["heartbeat", "promote"][randomBelow(2)]))
    case 5: return .fault(.freeze(node, for: .milliseconds(100)))
    case 6: return .fault(.link(.both(node, other), LinkChange(delay: .uniform(1_000, 90_000))))
    case 7:
      let delay = Delay.logNormal(median: 20_000, sigmaPPM: 700_000)
      return .fault(.link(.all, LinkChange(delay: delay, lossPPM: 50_000)))
    case 8: return .fault(.cut(.one(from: node, to: other), kind: "heartbeat"))
    case 9: return .fault(.clog(.both(node, other), for: .milliseconds(1 + randomBelow(400))))
    case 10: return .fault(.crash(node, [.wipe, .unsynced, .torn][randomBelow(3)]))
    case 11 where randomBelow(3) == 0:
      return .set(parameter: "scheduling", to: .text(["automatic", "manual"][randomBelow(2)]))
    case 11: return .set(parameter: "rule", to: .text(["alone", "majority"][randomBelow(2)]))
    default:
      let deliverableMessages = session.world.inFlightMessages.filter(\.isAwaitingDelivery)
      if !deliverableMessages.isEmpty {
        return .fault(.deliver(deliverableMessages[randomBelow(deliverableMessages.count)].name))
      }
      return .call(NodeID(3 + randomBelow(2)), [Word("write"), Word("k"), Word("v\(randomBelow(100))")])
    }
  }

  private mutating func submit() {
    let command = randomCommand()
    let oldEnd = session.run.end
    let stateBefore = stateDump(session.world)
    log.append("\(session.now.microseconds)us \(session.commandText.print(command))")
    do {
      try session.submit(command)
    } catch {
      log.append("refused")
      if stateDump(session.world) != stateBefore { failure = "a refused command changed the world" }
      return
    }
    guard let position = session.run.commands.last?.position, position.instant == session.now else {
      failure = "the new command isn't the last one in the run"
      return
    }
    undoStack.append((commands, oldEnd))
    redoStack = []
    commands = commands.filter { !position.precedes($0.position) } + [Timed(position, command)]
  }

  private mutating func undo() {
    log.append("undo")
    let end = session.run.end
    guard let last = undoStack.popLast() else {
      if session.undo() { failure = "undo succeeded with nothing to undo" }
      return
    }
    redoStack.append((commands, end))
    commands = last.commands
    if !session.undo() { failure = "undo failed unexpectedly" }
    if session.run.end != last.end { failure = "the end is \(session.run.end.text), not \(last.end.text)" }
  }

  private mutating func redo() {
    log.append("redo")
    let end = session.run.end
    guard let last = redoStack.popLast() else {
      if session.redo() { failure = "redo succeeded with nothing to redo" }
      return
    }
    undoStack.append((commands, end))
    commands = last.commands
    if !session.redo() { failure = "redo failed unexpectedly" }
    if session.run.end != last.end { failure = "the end is \(session.run.end.text), not \(last.end.text)" }
  }

  /// Replays the model's commands from the start up to the session's playhead.
  func freshPlayback() throws -> WorldDriver {
    var driver = WorldDriver(scenario, observer: CountingObserver())
    driver.run(commands, to: Position(session.now, eventCount: session.world.eventsAtNow))
    return driver
  }

  /// Describes the first difference between the session and a fresh replay, or returns nil if they match.
  func differenceFromFreshRun() throws -> String? {
    let driver = try freshPlayback()
    let actual = stateDump(session.world)
    let expected = stateDump(driver.world)
    if let index = actual.indices.first(where: { $0 >= expected.count || actual[$0] != expected[$0] }) {
      return "\(actual[index]), a fresh run: \(index < expected.count ? expected[index] : "-")"
    }
    if session.observer as? CountingObserver != driver.observer as? CountingObserver {
      return "the observer differs"
    }
    return nil
  }
}
