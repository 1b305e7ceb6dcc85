import Engine
import Figures
import Sessions

/// What a what-if can leave out: a fault with its repair, the changes to one setting, or a request.
package struct Intervention: Equatable, Sendable {
  package struct Move: Equatable, Sendable {
    package let timed: Timed<Command>
    /// Its index in `Run.allMoves`, which tells it from an identical move at the same instant.
    package let index: Int
    /// The index of its trace record.
    let record: Int

    /// Returns whether it's one of a lesson's own settings, requests or early timers, which only stage a run.
    func isStaging(in run: Run, toldBy tracker: StoryTracker) -> Bool {
      tracker.scriptAuthor == .lesson && index < run.scenario.script.count
        && [.set, .request, .fire].contains(timed.content.kind)
    }
  }

  /// The moves that began it.
  package private(set) var moves: [Move]

  /// The moves that repaired it, which may have repaired other faults too.
  package private(set) var repairs: [Move] = []

  /// How the story tells of it.
  private(set) var entry: StoryEntry

  /// Nil unless it's a fault that lasts.
  private(set) var fault: FaultLedger.Entry?

  /// Whether it only sets the scene, so that a what-if never leaves it out.
  let isGiven: Bool

  package var command: Command { moves[0].timed.content }
  var start: Instant { moves[0].timed.position.instant }

  /// Pairs up the moves that a run's story tells of. A repair is never an intervention by itself.
  static func all(in run: Run, toldBy tracker: StoryTracker, isGiven: (Move, StoryEntry) -> Bool)
    -> [Intervention]
  {
    var unmatched: [Instant: [StoryEntry]] = Dictionary(grouping: tracker.landmarks) { $0.time }
    let told = run.allMoves.enumerated().compactMap { index, timed in
      let time: Instant = timed.position.instant
      let entry = unmatched[time]?.firstIndex(where: timed.isTold).flatMap { unmatched[time]?.remove(at: $0) }
      return entry.map { (move: Move(timed: timed, index: index, record: $0.record), entry: $0) }
    }
    var ledger = FaultLedger()
    var all: [Intervention] = []
    for (move, entry) in told.sorted(by: { $0.entry.record < $1.entry.record }) {
      let command = move.timed.content
      if case .fault(let fault) = command,
        ledger.record(fault, as: move.index, at: entry.time, in: tracker.latestWorld)
      {
        continue
      }
      let new = Intervention(moves: [move], entry: entry, isGiven: isGiven(move, entry))
      if all.last?.isContinued(by: new) == true {
        all[all.count - 1].moves.append(move)
        all[all.count - 1].entry = entry
      } else if !command.isBackdrop {
        all.append(new)
      }
    }
    let moves: [Int: Move] = Dictionary(uniqueKeysWithValues: told.map { ($0.move.index, $0.move) })
    let faults: [Int: FaultLedger.Entry] = Dictionary(
      uniqueKeysWithValues: ledger.entries.map { ($0.move, $0) })
    for index in all.indices {
      guard let fault = faults[all[index].moves[0].index] else { continue }
      all[index].fault = fault
      all[index].repairs = fault.repairs.sorted().compactMap { moves[$0] }
    }
    return all
  }

  /// The notches of a slider are one change.
  private func isContinued(by next: Intervention) -> Bool {
    command.kind == .set && command.settingName == next.command.settingName && start == next.start
      && entry.actor == next.entry.actor
  }

  /// Returns whether it's a fault that began before a time, and was still in effect then.
  func isLeftOver(at time: Instant) -> Bool { fault != nil && start < time && fault?.end ?? time >= time }

  /// Returns the words that complete "What if", for a run without it.
  func absence(in world: any World) -> String {
    switch command {
    case .fault(.crash(let id, _)): "\(world.name(id)) had stayed up"
    case .fault(.freeze(let id, _)): "\(world.name(id)) hadn't frozen"
    case .fault(.slow(let id, _)): "\(world.name(id)) had kept its speed"
    case .fault(.partition): "The network hadn't split"
    case .fault(.isolate(let ids)): "\(world.names(ids)) hadn't been cut off"
    case .fault(.clock(let id, _, _)): "\(world.roster.possessive(id)) clock had been left alone"
    case .fault(.link(.all, _)), .fault(.clog(.all, _)), .fault(.cut(.all, _)):
      "The links had been left alone"
    case .fault(.link), .fault(.clog), .fault(.cut):
      "The \(command.subjects.map(world.name).joined(separator: "-")) link had been left alone"
    case .set(let name, _): "\"\(world.labels[.setting(name)])\" had been left alone"
    default: "\(entry.actor) hadn't \(MoveSentence.predicate(of: command, in: world))"
    }
  }
}

extension Timed<Command> {
  /// Returns whether this is the move behind an entry. The trace shows an isolation as a partition.
  fileprivate func isTold(by entry: StoryEntry) -> Bool {
    guard position.instant == entry.time, let command = entry.command else { return false }
    return content == command || command.kind == .partition && [.isolate, .partition].contains(content.kind)
  }
}

extension Command {
  var sparingDisks: Command {
    if case .fault(.crash(let node, _)) = self { .fault(.crash(node, .plain)) } else { self }
  }

  /// Whether the command changes how a run is played, as opposed to doing something to the system.
  var isBackdrop: Bool {
    settingName == ParameterSchema.workload.name || settingName == "scheduling"
  }
}

extension Run {
  /// Returns the run with each move changed or left out.
  ///
  /// - Parameter transform: Gets a move with its index in `allMoves`.
  func replacingMoves(_ transform: (Int, Timed<Command>) -> Timed<Command>?) -> Run {
    var changed = scenario
    changed.script = zip(0..., scenario.script).compactMap(transform)
    let commands = zip(scenario.script.count..., commands).compactMap(transform)
    return Run(name: name, scenario: changed, branches: Branches(commands: commands, end: end))
  }

  /// Returns the run with only the moves that pass a test, whether they're scripted or the learner's.
  func keepingMoves(where isKept: (Timed<Command>) -> Bool) -> Run {
    replacingMoves { isKept($1) ? $1 : nil }
  }

  /// Returns the run as it would go on if it were left alone after a time.
  func droppingMoves(after time: Instant, endingAt end: Instant) -> Run {
    let past = keepingMoves { $0.position.instant <= time }
    return Run(
      name: name, scenario: past.scenario, branches: Branches(commands: past.commands, end: Position(end)))
  }

  /// Returns the run with some settings in place from a time until its end.
  func holding(_ settings: [Command], from time: Instant) -> Run {
    let names = settings.compactMap(\.settingName)
    let bare = keepingMoves {
      $0.position.instant < time || $0.content.settingName.map(names.contains) != true
    }
    if time == .zero { return settings.reduce(bare) { Session.makeReplay(of: $0, named: $0.name, with: $1) } }
    var commands = bare.commands
    commands.insert(
      contentsOf: settings.map { Timed(Position(time), $0) },
      at: commands.partitioningIndex { $0.position.instant > time })
    return Run(name: name, scenario: bare.scenario, branches: Branches(commands: commands, end: end))
  }
}
