import Checkers
import Engine
import Sessions
import TUI
import Wording

/// Something that takes longer than a frame: it is done a slice at a time, shows how far it is, and Esc stops
/// it where it is.
package struct LongTask: Sendable {
  enum Kind: Sendable {
    /// Time runs on to an instant.
    case seek(from: Instant, to: Instant)
    /// A fault plan for each seed below `count`, on the system as it is set.
    case chaos(Chaos, count: Int)
    /// One of them is made small, then shown.
    case shrink(Chaos, Chaos.FailingSeed)
  }
  var kind: Kind
  /// How many seeds were run, and what they broke.
  var done = 0
  var failures: [Chaos.FailingSeed] = []
  /// How long it has been worked on, in real time.
  var spent = Duration.zero

  /// `, about 40 s left`; empty before that can be told.
  private func rest(_ share: Double) -> String {
    let spent = Double(spent.inMicroseconds)
    guard spent > 1_000_000, share > 0.01, share < 1 else { return "" }
    return ", about \(seconds(.microseconds(Int64(spent * (1 - share) / share)))) left"
  }

  /// For its panel: what is done, how far it is (0 to 1), and more about it.
  func account(of session: Session) -> (title: String, share: Double, detail: String) {
    switch kind {
    case .seek(let start, let end):
      let share = Double((session.now - start).inMicroseconds) / Double(max(1, (end - start).inMicroseconds))
      return (
        "Going to \(minutes(end))", share,
        "\(minutes(session.now)), \(session.world.eventCount) events\(rest(share))"
      )
    case .chaos(let chaos, let count):
      let found = failures.isEmpty ? "no violations so far" : "\(failures.count) with violations"
      let share = Double(done) / Double(max(1, count))
      return (
        "Chaos on \(chaos.entry.schema.description.name)", share,
        "\(done) of \(count) fault plans, \(found)\(rest(share))"
      )
    case .shrink(_, let failure):
      return ("Seed \(failure.seed)", 1, "shrinking the fault plan")
    }
  }
}

extension Play {
  /// Whether something is worked on that takes the keys.
  package var isWorking: Bool { if case .work = overlay { true } else { false } }
  /// Whether a panel has not read all of the run that it shows.
  package var isReading: Bool { comparing == nil && workspace.isLoading(in: context) }

  /// How many events a slice of a seek has: a few milliseconds.
  private static var slice: Int { 4_000 }
  /// A seek up to so many events is done at once.
  static var atOnce: Int { 10 * slice }

  /// Goes to an instant behind the live edge; what takes long becomes work. True when the lesson has said
  /// something on the way.
  mutating func run(to goal: Instant) -> Bool {
    let start = session.now
    switch session.advance(to: goal, mostEvents: Self.atOnce) {
    case .reached: return false
    case .paused: return sayAlert()
    case .underWay:
      overlay = .work(LongTask(kind: .seek(from: start, to: goal)))
      return false
    }
  }
  private mutating func sayAlert() -> Bool {
    guard let alert = lesson?.takeAlert(in: &session) else { return false }
    status = alert
    return true
  }

  /// Does a slice of the work.
  package mutating func work() {
    guard case .work(var work) = overlay else { return }
    switch work.kind {
    case .seek(_, let goal):
      switch session.advance(to: goal, mostEvents: Self.slice) {
      case .underWay: return
      case .reached: status = playhead.arrival
      case .paused: _ = sayAlert()
      }
      stopWorking()
    case .chaos(let chaos, let count):
      do {
        if let failure = try chaos.failure(of: UInt64(work.done), within: patience) {
          work.failures.append(failure)
        }
      } catch {
        stopWorking()
        status = error.description.capitalisedFirst + "."
        return
      }
      work.done += 1
      overlay = .work(work)
      if work.done >= count { showFindings(work, chaos) }
    case .shrink(let chaos, let failure): open(failure, of: chaos)
    }
  }
  /// Real time has passed over it.
  mutating func worked(for time: Duration) {
    guard case .work(var work) = overlay else { return }
    work.spent += time
    overlay = .work(work)
  }
  /// Does all of the work at once, where nobody could stop it.
  mutating func finishWork() { while isWorking { work() } }

  /// The usual bounds of a verdict, as long as somebody waits for it.
  private var patience: Bounds { .verdict { [progress] in progress.isAwaited } }

  private mutating func stopWorking() {
    overlay = nil
    refresh()
  }

  mutating func update(_ work: LongTask, _ key: Key) -> [Request] {
    guard key == .escape || key == .character("q") else { return [] }
    switch work.kind {
    case .seek:
      stopWorking()
      status = "Stopped at \(minutes(session.now))."
    case .chaos(let chaos, _): showFindings(work, chaos)
    case .shrink: overlay = nil
    }
    return []
  }

  // MARK: Chaos

  /// Runs fault plans against the system as it is set now.
  mutating func startChaos(_ count: Int) {
    guard let chaos else { return }
    overlay = .work(LongTask(kind: .chaos(chaos, count: count)))
  }

  /// Shows what the plan of a seed breaks, made as small as it goes.
  mutating func openChaos(seed: UInt64) {
    guard let chaos else { return }
    guard let failure = try? chaos.failure(of: seed, within: patience) else {
      status = "The fault plan for seed \(seed) doesn't violate any guarantee."
      return
    }
    overlay = .work(LongTask(kind: .shrink(chaos, failure)))
  }

  /// A minute with each plan, with the dials as they are; nil where that is not to be: the status says why.
  private var chaos: Chaos? {
    mutating get {
      guard !isReplay else {
        status = "Chaos can't run on a recording. Press L and open the system itself."
        return nil
      }
      guard lesson == nil else {
        status = "Chaos only runs in free play. Press L and pick a system below the lessons."
        return nil
      }
      guard !world.schema.guarantees.sentences.isEmpty else {
        status = "\(world.schema.description.name) has no guarantees to check."
        return nil
      }
      let usual = world.schema.parameters
      let settings = world.parameters.filter { parameter in
        usual.contains { $0.name == parameter.name && $0.value != parameter.value }
      }
      return Chaos(
        session.scenario.system,
        settings: settings.map { .set(parameter: $0.name, to: $0.value) })
    }
  }

  private mutating func showFindings(_ work: LongTask, _ chaos: Chaos) {
    overlay = nil
    let plans = work.done == 1 ? "1 fault plan" : "\(work.done) fault plans"
    guard !work.failures.isEmpty else {
      status = "\(plans) of one minute each: no guarantee was violated."
      return
    }
    let plan = work.failures.count == work.done ? plans : "\(work.failures.count) of \(plans)"
    var title = "\(plan) violated a guarantee"
    if case .chaos(_, let count) = work.kind, work.done < count {
      title += "; stopped at \(work.done) of \(count)"
    }
    let hint = "Press Enter to shrink a failing run and open it. Smallest plans are first."
    overlay = .choice(Choice(title: title, rows: Self.findings(work.failures), hint: hint))
    status = "Press Enter to shrink a failing run and open it."
  }
  /// By the promise that broke, the one that broke most often first; of each the smallest plans.
  private static func findings(_ failures: [Chaos.FailingSeed]) -> [Choice.Row] {
    let groups = Dictionary(grouping: failures, by: \.violation.promise)
      .sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
    return groups.flatMap { promise, all -> [Choice.Row] in
      let sorted = all.sorted {
        (faults($0), $0.violation.time, $0.seed) < (faults($1), $1.violation.time, $1.seed)
      }
      return sorted.prefix(mostSeeds).enumerated().map { index, failure in
        let count = faults(failure)
        let of = all.count == 1 ? "1 seed" : "\(all.count) seeds"
        let size = count == 1 ? "1 fault" : "\(count) faults"
        return Choice.Row(
          title: "seed \(failure.seed): \(size), at \(clock(failure.violation.time)) s",
          detail: index == 0 ? "\(promise) (\(of))" : promise, line: "chaos seed \(failure.seed)")
      }
    }
  }
  /// More of one promise nobody reads.
  private static var mostSeeds: Int { 30 }
  private static func faults(_ failure: Chaos.FailingSeed) -> Int {
    failure.commands.count { if case .fault = $0.content { true } else { false } }
  }

  private mutating func open(_ failure: Chaos.FailingSeed, of chaos: Chaos) {
    overlay = nil
    let shrinking = Shrinking(failure, of: chaos, mostRuns: 120) { [progress] in progress.isAwaited }
    let script =
      shrinking?.script
      ?? Script(commands: failure.commands, until: Position(failure.violation.time))
    putAway = (session, lesson)
    var run = chaos.run(script, seed: failure.seed)
    run.name = "chaos-\(failure.seed)"
    session.open(run)
    // What is left out may have moved the moment at which it breaks.
    let verdict = RunVerdict(
      of: world, demandsProgress: shrinking?.demandsProgress ?? true, demandsOrder: chaos.demandsOrder)
    let violation = verdict.violations.first { $0.promise == failure.violation.promise } ?? failure.violation
    session.seek(to: .zero)
    speed = Self.comfortable(for: world, end: script.until?.instant)
    let count = script.commands.count == 1 ? "1 command" : "\(script.commands.count) commands"
    status = "With \(count), \(violation.sentence). Press Space to play, ] to jump there."
  }
}
