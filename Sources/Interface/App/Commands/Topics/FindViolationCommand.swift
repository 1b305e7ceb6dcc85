import Checkers
import Engine
import Figures
import Panels
import Sessions

/// Runs random fault plans against the system with its current settings. `CommandTopic.runs` lists it.
enum FindViolationCommand: NamedCommand {
  /// Tries one fault plan for each seed in `0..<planCount`.
  case search(planCount: Int)
  /// Shrinks one seed's failing plan, and opens that run.
  case open(seed: UInt64)

  private static let defaultPlanCount = 100

  static let name = "chaos"
  static let bindings = [
    KeyBinding.keyless(
      "inject random faults to find a minimal violation",
      FindViolationCommand.search(planCount: defaultPlanCount))
  ]

  var arguments: String {
    switch self {
    case .search(let planCount): "\(planCount)"
    case .open(let seed): "seed \(seed)"
    }
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    if reader.take(word: "seed") { return .open(seed: UInt64(try reader.integer("a seed", in: 0...Int.max))) }
    if reader.isAtEnd { return .search(planCount: defaultPlanCount) }
    return .search(planCount: try reader.integer("the number of fault plans", in: 1...100_000))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard !play.world.hasPrograms else {
      return .message("To try your program under random faults, quit and run netsplit test instead of play.")
    }
    switch play.controller.mode.withoutComparison {
    case .replay: return .message("Chaos can't run on a recording. Press L and open the system itself.")
    case .lesson:
      return .message("Chaos only runs in free play. Press L and pick a system below the lessons.")
    case .free, .compare: break
    }
    let schema = play.world.schema
    guard !schema.guarantees.summaries.isEmpty else {
      return .message("\(schema.description.name) has no guarantees to check.")
    }
    let changedParameters = play.world.parameters.filter { parameter in
      schema.parameters.contains { $0.name == parameter.name && $0.value != parameter.value }
    }
    let chaos = Chaos(
      play.session.scenario.system, settings: changedParameters.map { .set(parameter: $0.name, to: $0.value) }
    )
    switch self {
    case .search(let planCount): return .present(.task(ChaosSearch(chaos: chaos, planCount: planCount)))
    case .open(let seed):
      guard let failure = try? chaos.failure(of: seed, within: play.progress.checkerBounds) else {
        return .message("The fault plan for seed \(seed) doesn't violate any guarantee.")
      }
      return .present(.task(ChaosShrink(chaos: chaos, failure: failure)))
    }
  }
}

/// Runs one fault plan per slice of work, and then offers the failing plans in a picker.
private struct ChaosSearch: LongTask {
  private static let maxSeedsPerGuarantee = 30

  let chaos: Chaos
  let planCount: Int
  var finishedCount = 0
  var failures: [Chaos.FailingSeed] = []

  func progress(in play: PlayScreen) -> LongTaskProgress {
    let result = failures.isEmpty ? "no violations so far" : "\(failures.count) with violations"
    return LongTaskProgress(
      title: "Chaos on \(chaos.entry.schema.description.name)",
      fraction: Double(finishedCount) / Double(planCount),
      detail: "\(finishedCount) of \(planCount) fault plans, \(result)")
  }

  mutating func advance(in play: inout PlayScreen) -> LongTaskState {
    do {
      let failure = try chaos.failure(of: UInt64(finishedCount), within: play.progress.checkerBounds)
      if let failure { failures.append(failure) }
    } catch {
      return .finished(.invalid(error.description.capitalizedFirst + "."))
    }
    finishedCount += 1
    return finishedCount < planCount ? .unfinished : .finished(findings)
  }

  func outcomeIfStopped(in play: PlayScreen) -> CommandOutcome? { findings }

  private var findings: CommandOutcome {
    let plansText = counted(finishedCount, "fault plan")
    guard !failures.isEmpty else {
      return .message("\(plansText) of one minute each: no guarantee was violated.")
    }
    var title =
      (failures.count == finishedCount ? plansText : "\(failures.count) of \(plansText)")
      + " violated a guarantee"
    if finishedCount < planCount { title += "; stopped at \(finishedCount) of \(planCount)" }
    let instruction = "Press Enter to shrink a failing run and open it."
    let picker = Picker(title: title, rows: rows, hint: "\(instruction) Smallest plans are first.")
    return .present(.picker(picker), message: instruction)
  }

  /// The failing seeds, grouped by the guarantee that they violate. The largest group comes first, and each
  /// group starts with its smallest plans.
  private var rows: [Picker.Row] {
    let groups = Dictionary(grouping: failures, by: \.violation.guarantee)
      .sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
    return groups.flatMap { guarantee, group -> [Picker.Row] in
      let smallestFirst = group.sorted {
        ($0.faultCount, $0.violation.time, $0.seed) < ($1.faultCount, $1.violation.time, $1.seed)
      }
      return smallestFirst.prefix(Self.maxSeedsPerGuarantee).enumerated().map { index, failure in
        let faults = counted(failure.faultCount, "fault")
        return Picker.Row(
          title: "seed \(failure.seed): \(faults), at \(timestampText(failure.violation.time)) s",
          detail: index == 0 ? "\(guarantee) (\(counted(group.count, "seed")))" : guarantee,
          command: FindViolationCommand.open(seed: failure.seed))
      }
    }
  }
}

/// Shrinks a failing fault plan in a single slice, and opens the resulting run.
private struct ChaosShrink: LongTask {
  private static let maxRuns = 120

  let chaos: Chaos
  let failure: Chaos.FailingSeed

  func progress(in play: PlayScreen) -> LongTaskProgress {
    LongTaskProgress(title: "Seed \(failure.seed)", fraction: 1, detail: "shrinking the fault plan")
  }

  func advance(in play: inout PlayScreen) -> LongTaskState {
    let shrinker = Shrinker(failure, of: chaos, maxRuns: Self.maxRuns) { [progress = play.progress] in
      !progress.isCanceled
    }
    let script =
      shrinker?.script ?? Script(commands: failure.commands, until: Position(failure.violation.time))
    var run = chaos.run(script, seed: failure.seed)
    run.name = "chaos-\(failure.seed)"
    play.controller.open(run)
    // Removing faults may have changed when the guarantee is violated.
    let verdict = RunVerdict(
      of: play.world, requiresProgress: shrinker?.requiresProgress ?? true,
      requiresLinearizability: chaos.requiresLinearizability)
    let violation =
      verdict.violations.first { $0.guarantee == failure.violation.guarantee } ?? failure.violation
    play.controller.session.seek(to: .zero)
    play.controller.scriptEnd = script.until?.instant
    let commands = counted(script.commands.count, "command")
    return .finished(
      .message("With \(commands), \(violation.summary). Press Space to play, ] to jump there."))
  }

  func outcomeIfStopped(in play: PlayScreen) -> CommandOutcome? { nil }
}

extension Chaos.FailingSeed {
  fileprivate var faultCount: Int { commands.count { if case .fault = $0.content { true } else { false } } }
}

extension JobProgress {
  /// The checkers' default limits, extended to stop a check as soon as the job is canceled.
  fileprivate var checkerBounds: Bounds { .standard { [self] in !isCanceled } }
}
