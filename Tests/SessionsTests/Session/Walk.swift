import Engine
import Systems

@testable import Sessions

/// Describes all the visible state that determines a world's future, so that tests can compare worlds.
func portrait(_ world: any World) -> [String] {
  var lines = [
    "\(world.now.microseconds)us, event \(world.eventCount), \(world.eventsAtNow) at now",
    "next \(world.nextEventTime.map { "\($0.microseconds)us" } ?? "-")",
    "digest \(RecordingText.digestText(world.digest))",
    "history \(world.history.map { "\($0.number) \($0.status.text) \($0.attempts)" })",
    "violations \(world.violations), sides \(world.sides)",
  ]
  lines += world.flights.map(portrait)
  for from in world.roster.ids {
    for to in world.roster.ids where to != from {
      let link = world.link(from: from, to: to)
      guard
        link.isCut || link.isParted || link.isChanged || !link.cutKinds.isEmpty || link.cloggedUntil != nil
      else { continue }
      lines.append("\(from.index)>\(to.index) \(link)")
    }
  }
  for node in world.nodes {
    let timers = node.timers.map { "\($0.name) \($0.due.microseconds)us" }
    lines.append("\(node.name) \(node.condition) \(node.waiting) \(timers) \(node.clock.microseconds)us")
  }
  return lines
}

private func portrait(_ message: MessageView) -> String {
  let due = message.due.map { "\($0.microseconds)us" } ?? (message.isClogged ? "clogged" : "held")
  return "\(message.name) \(message.payload) due \(due), at \(message.progress)"
}

/// An observer that counts its calls and detects skipped or out-of-order events.
struct Witness: Observer, Equatable {
  var looks = 0
  var events = -1
  var gaps = 0
  var pauseAt = -1

  mutating func observe(_ world: any World) {
    looks += 1
    if world.eventCount != events, world.eventCount != events + 1 { gaps += 1 }
    events = world.eventCount
  }

  var wantsPause: Bool { events == pauseAt }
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
struct Walk {
  let scenario: Scenario
  var session: Session
  var random: Random
  /// The current branch's commands, according to the model.
  var commands: [Timed<Command>] = []
  var undone: [(commands: [Timed<Command>], end: Position)] = []
  var redone: [(commands: [Timed<Command>], end: Position)] = []
  /// The actions so far, for failure messages.
  var story: [String] = []
  /// A description of the last mismatch with the model, or nil if there hasn't been one.
  var fault: String?

  init(_ scenario: Scenario, seed: UInt64) throws {
    self.scenario = scenario
    session = Session(scenario, observer: Witness())
    random = Random(seed: seed, stream: "walk")
  }

  mutating func below(_ bound: Int) -> Int { Int(random.below(Int64(bound))) }

  mutating func act() {
    switch below(16) {
    case 0...4: submit()
    case 5: undo()
    case 6: redo()
    case 7, 8: seek()
    case 9...11:
      story.append("step")
      _ = session.step()
    case 12, 13:
      story.append("step back")
      _ = session.stepBack()
    default:
      let milliseconds = 1 + below(600)
      story.append("advance \(milliseconds)ms")
      session.advance(by: .milliseconds(milliseconds))
    }
    if session.run.commands != commands { fault = "the commands don't match the model" }
  }

  private mutating func seek() {
    var instant = Instant(microseconds: random.below(session.end.microseconds + 200_000))
    // Half the time, round to 100 ms, where many events coincide.
    if below(2) == 0 { instant = Instant(microseconds: instant.microseconds / 100_000 * 100_000) }
    story.append("seek \((instant - .zero).text)")
    session.seek(to: instant)
    if session.now != min(instant, session.end) { fault = "the playhead is at \(session.now)" }
  }

  /// Returns a random command, which may not be valid in the current state.
  private mutating func command() -> Command {
    let node = NodeID(below(3))
    let other = NodeID((node.index + 1) % 3)
    if below(4) == 0, let message = session.world.flights.first {
      let faults: [Fault] = [
        .hold(message.name), .release(message.name), .drop(message.name), .deliver(message.name),
        .duplicate(message.name), .corrupt(message.name),
      ]
      return .fault(faults[below(faults.count)])
    }
    switch below(14) {
    case 0: return .fault(.crash(node, .plain))
    case 1: return .fault(.restart(node))
    case 2:
      let isolation = try? session.text.parse("isolate n\(node.index + 1)")
      return isolation ?? .fault(.heal)
    case 3: return .fault(.heal)
    case 4: return .fault(.fire(node, timer: ["heartbeat", "promote"][below(2)]))
    case 5: return .fault(.freeze(node, for: .milliseconds(100)))
    case 6: return .fault(.link(.both(node, other), LinkChange(delay: .uniform(1_000, 90_000))))
    case 7:
      let delay = Delay.logNormal(median: 20_000, sigmaPPM: 700_000)
      return .fault(.link(.all, LinkChange(delay: delay, lossPPM: 50_000)))
    case 8: return .fault(.cut(.one(from: node, to: other), kind: "heartbeat"))
    case 9: return .fault(.clog(.both(node, other), for: .milliseconds(1 + below(400))))
    case 10: return .fault(.crash(node, [.wipe, .unsynced, .torn][below(3)]))
    case 11 where below(3) == 0:
      return .set(parameter: "scheduling", to: .text(["automatic", "manual"][below(2)]))
    case 11: return .set(parameter: "rule", to: .text(["alone", "majority"][below(2)]))
    default:
      let deliverableMessages = session.world.flights.filter(\.isReady)
      if !deliverableMessages.isEmpty {
        return .fault(.deliver(deliverableMessages[below(deliverableMessages.count)].name))
      }
      return .call(NodeID(3 + below(2)), [Word("write"), Word("k"), Word("v\(below(100))")])
    }
  }

  private mutating func submit() {
    let command = command()
    let oldEnd = session.run.end
    let stateBefore = portrait(session.world)
    story.append("\(session.now.microseconds)us \(session.text.print(command))")
    do {
      try session.submit(command)
    } catch {
      story.append("refused")
      if portrait(session.world) != stateBefore { fault = "a refused command changed the world" }
      return
    }
    guard let position = session.run.commands.last?.position, position.instant == session.now else {
      fault = "the new command isn't the last one in the run"
      return
    }
    undone.append((commands, oldEnd))
    redone = []
    commands = commands.filter { !position.isPast(of: $0.position) } + [Timed(position, command)]
  }

  private mutating func undo() {
    story.append("undo")
    let end = session.run.end
    guard let last = undone.popLast() else {
      if session.undo() { fault = "undo succeeded with nothing to undo" }
      return
    }
    redone.append((commands, end))
    commands = last.commands
    if !session.undo() { fault = "undo failed unexpectedly" }
    if session.run.end != last.end { fault = "the end is \(session.run.end.text), not \(last.end.text)" }
  }

  private mutating func redo() {
    story.append("redo")
    let end = session.run.end
    guard let last = redone.popLast() else {
      if session.redo() { fault = "redo succeeded with nothing to redo" }
      return
    }
    undone.append((commands, end))
    commands = last.commands
    if !session.redo() { fault = "redo failed unexpectedly" }
    if session.run.end != last.end { fault = "the end is \(session.run.end.text), not \(last.end.text)" }
  }

  /// Replays the model's commands from the start up to the session's playhead.
  func fresh() throws -> Playback {
    var playback = Playback(scenario, observer: Witness())
    playback.run(commands, to: Position(session.now, events: session.world.eventsAtNow))
    return playback
  }

  /// Describes the first difference between the session and a fresh replay, or returns nil if they match.
  func difference() throws -> String? {
    let playback = try fresh()
    let actual = portrait(session.world)
    let expected = portrait(playback.world)
    if let index = actual.indices.first(where: { $0 >= expected.count || actual[$0] != expected[$0] }) {
      return "\(actual[index]), a fresh run: \(index < expected.count ? expected[index] : "-")"
    }
    if session.observer as? Witness != playback.observer as? Witness { return "the observer differs" }
    return nil
  }
}
