import Checkers
import Engine

/// Makes a script that breaks a promise smaller, while it still breaks the same promise. It removes commands,
/// ends the run earlier, and rounds times.
/// Source: delta debugging, Zeller & Hildebrandt, IEEE TSE 2002.
package struct Shrinking: Sendable {
  package let chaos: Chaos
  package let seed: UInt64
  package let promise: String
  /// Whether the promise is checked only after everything is healed.
  package let demandsProgress: Bool
  /// The smallest script so far. It ends with `until`.
  package private(set) var script: Script
  /// The number of commands in the original script.
  package let firstCount: Int
  /// The number of runs that were tried.
  package private(set) var runs = 0
  private let mostRuns: Int
  private let goesOn: @Sendable () -> Bool

  /// Shrinks the script of a violation. The result is nil if the script does not repeat the violation.
  ///
  /// - Parameters:
  ///   - mostRuns: The maximum number of runs to try.
  ///   - goesOn: Called before each run. The search stops when it returns false.
  package init?(
    _ failure: Chaos.FailingSeed, of chaos: Chaos, mostRuns: Int = 500,
    while goesOn: @escaping @Sendable () -> Bool = { true }
  ) {
    self.chaos = chaos
    seed = failure.seed
    promise = failure.violation.promise
    self.mostRuns = mostRuns
    self.goesOn = goesOn
    let guarantees = chaos.entry.schema.guarantees
    let always =
      guarantees.invariants + guarantees.historyGuarantees.map(\.promise) + [
        Violation.stormPromise, Violation.orderPromise,
      ]
    demandsProgress = !always.contains(promise)
    script = Script(commands: failure.commands, until: Position(chaos.end))
    firstCount = failure.commands.count
    let end = failure.violation.time
    let isShort = accept(failure.commands, until: end)
    guard isShort || accept(failure.commands, until: chaos.end) else { return nil }
    shortenEnd()
    dropCommands()
    shortenEnd()
    closeGaps()
    dropCommands()
    roundTimes()
    dropCommands()
  }

  private var isOver: Bool { runs >= mostRuns || !goesOn() }
  private var end: Instant { script.until?.instant ?? chaos.end }

  /// Tries these commands, and keeps them as the script if they still break the promise.
  private mutating func accept(_ commands: [Timed<Command>], until end: Instant) -> Bool {
    guard !isOver else { return false }
    runs += 1
    let candidate = Script(
      commands: sortedByPosition(commands).filter { $0.position.instant <= end }, until: Position(end))
    let run = chaos.run(candidate, seed: seed)
    let world = Playback(untilStormOrEndOf: run, while: goesOn).world
    let verdict = RunVerdict(
      of: world, demandsProgress: demandsProgress, demandsOrder: promise == Violation.orderPromise,
      within: .verdict(while: goesOn))
    guard goesOn(), verdict.violations.contains(where: { $0.promise == promise }) else { return false }
    script = candidate
    return true
  }

  /// Finds an earlier end by bisection.
  private mutating func shortenEnd() {
    var tooEarly: Int64 = 0
    while end.microseconds - tooEarly > 1_000, !isOver {
      let middle = Instant(microseconds: tooEarly + (end.microseconds - tooEarly) / 2)
      if !accept(script.commands, until: middle) { tooEarly = middle.microseconds }
    }
  }

  /// Removes groups of commands, with smaller and smaller groups, until no single command can be removed.
  private mutating func dropCommands() {
    var size = max(1, script.commands.count / 2)
    while !isOver {
      var hasDropped = false
      var start = script.commands.count
      while start > 0, !isOver {
        start = min(start, script.commands.count)
        let from = max(0, start - size)
        var rest = script.commands
        rest.removeSubrange(from..<start)
        if accept(rest, until: end) { hasDropped = true }
        start = from
      }
      if size == 1, !hasDropped { return }
      size = max(1, size / 2)
    }
  }

  /// Shortens gaps between commands by moving all commands after a gap to earlier times.
  private mutating func closeGaps() {
    var index = 0
    while index < script.commands.count, !isOver {
      let instants = script.commands.map(\.position.instant)
      let gap = instants[index] - (index == 0 ? .zero : instants[index - 1])
      // Some attempts move them by whole seconds, so that periodic events keep their phase.
      let part = Duration.microseconds(gap.inMicroseconds % 1_000_000)
      for shorter in [.zero, .milliseconds(100), part, .seconds(1) + part] where shorter < gap {
        if index == 0, shorter == .zero { continue }  // at 0 s nothing has started yet
        let earlier = gap - shorter
        let commands = script.commands.enumerated().map { place, timed in
          place < index ? timed : timed.moved(to: timed.position.instant - earlier)
        }
        if accept(commands, until: end - earlier) || accept(commands, until: end) { break }
      }
      index += 1
    }
  }

  /// Rounds times to the coarsest unit that still works: all together, one by one, and then the end.
  private mutating func roundTimes() {
    let units: [Int64] = [1_000_000, 100_000, 10_000, 1_000]
    for unit in units where accept(script.commands.map { $0.rounded(to: unit) }, until: end) { break }
    var index = 0
    while index < script.commands.count {
      for unit in units where !isOver {
        var commands = script.commands
        commands[index] = commands[index].rounded(to: unit)
        if commands[index] == script.commands[index] || accept(commands, until: end) { break }
      }
      index += 1
    }
    shortenEnd()
    for unit in units where end.microseconds % unit != 0 {
      let later = (end.microseconds / unit + 1) * unit
      if accept(script.commands, until: Instant(microseconds: later)) { break }
    }
  }
}

extension Timed<Command> {
  fileprivate func moved(to instant: Instant) -> Timed { Timed(Position(instant), content) }

  /// Returns the command with its time and the length of its fault rounded to a unit.
  fileprivate func rounded(to unit: Int64) -> Timed {
    func round(_ microseconds: Int64) -> Int64 { max(unit, (microseconds + unit / 2) / unit * unit) }
    var copy = self
    copy.position = Position(Instant(microseconds: round(position.instant.microseconds)))
    switch content {
    case .fault(.freeze(let node, let length?)):
      copy.content = .fault(.freeze(node, for: .microseconds(round(length.inMicroseconds))))
    case .fault(.clog(let links, let length)):
      copy.content = .fault(.clog(links, for: .microseconds(round(length.inMicroseconds))))
    default: break
    }
    return copy
  }
}
