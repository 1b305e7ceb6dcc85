import Engine
import Sessions

/// Checks a lesson's goals against the solutions that the author wrote for them.
///
/// In this file, `subject` names the goal in findings, such as `goal g1`, and `line` is its line in the
/// lesson file.
extension Prover {
  /// Checks that a goal is unmet when its step starts and that its solution reaches it, and then plays it
  /// as a puzzle.
  ///
  /// - Parameter activity: The page's `do` fence, which sets up the run and restricts the commands.
  mutating func prove(_ goal: Goal, line: Int, activity: Activity?) {
    let subject = "goal \(goal.id)"
    let startsNewRun = activity?.newRunName != nil
    let earlierCount = findings.count
    proveInitiallyUnmet(goal, line: line, subject: subject, startsNewRun: startsNewRun)
    if let solution = lesson.solution(of: goal.id) {
      let result = playSolution(solution, to: goal, line: line, subject: subject, activity: activity)
      if let result {
        reportParts(of: goal, subject: subject, driver: result.driver)
        // Taking turns would only repeat a failure. It also can't switch views, answer questions or
        // look at other runs.
        let isSound = findings[earlierCount...].allSatisfy(\.holds)
        let takesTurns =
          isSound && solution.viewCommands.isEmpty && solution.claims.isEmpty
          && !goal.parts.contains(where: \.condition.readsOtherRuns)
        let puzzle = takesTurns ? lesson.puzzles.first { $0.goal.id == goal.id } : nil
        if isSound, puzzle == nil, lesson.challenge == nil {
          proveNeedsMoves(goal, solution: solution, line: line, subject: subject)
        }
        // Later pages replay and quote the learner's run, so they have to be right about that timing.
        let (run, driver) = puzzle.flatMap { playInTurns($0, line: line, until: result.run.end) } ?? result
        finishRun(run, world: driver.world, shouldBookmark: startsNewRun)
      }
    } else {
      proveFromOtherRuns(goal, subject: subject)
    }
    if let par = lesson.challenge?.par {
      add(ParProof(of: lesson, goal: goal, par: par, line: line).findings(seeds: seeds))
    }
    for assertion in goal.impossibleUnder { proveImpossible(goal, assertion: assertion, subject: subject) }
    learnerState.goals.append(goal.id)
  }

  /// Checks that a goal whose solution makes moves isn't reached by just letting the clock run.
  private mutating func proveNeedsMoves(_ goal: Goal, solution: Solution, line: Int, subject: String) {
    guard !solution.script.commands.isEmpty, !goal.parts.contains(where: \.condition.readsOtherRuns) else {
      return
    }
    let end = solution.end.instant + (solution.end.instant - .zero)
    var driver = WorldDriver(
      lesson.scenario(of: goal),
      observer: LessonObserver(goal: goal, watches: [], learnerState: learnerState))
    driver.run([], to: Position(end), maxEvents: LessonLimits.maxEvents)
    guard var observer = driver.observer as? LessonObserver else { return }
    observer.checkGoal(in: driver.world)
    if observer.isGoalReached {
      fail(subject, line: line, "is reached by doing nothing until \((end - .zero).text)")
    }
  }

  /// Checks a puzzle. Returns the solution as a learner plays it, if that wins.
  private mutating func playInTurns(_ puzzle: Puzzle, line: Int, until end: Position)
    -> (run: Run, driver: WorldDriver)?
  {
    let (findings, win) = PuzzleProof(puzzle: puzzle, line: line).check(seeds: seeds)
    add(findings)
    guard let win else { return nil }
    // Coaching would be a hint in a challenge, or where the fault is hidden.
    if triesNearMisses, lesson.challenge == nil, !puzzle.activity.hidesStory {
      add(NearMissProof(puzzle: puzzle, line: line).findings())
    }
    let branches = Branches(commands: win.commands, end: max(win.end, end))
    let run = Run(name: win.name, scenario: win.scenario, branches: branches)
    return (run, WorldDriver(playing: run))
  }

  // MARK: Initially unmet

  /// Checks that the goal doesn't already hold before the learner has done anything.
  private mutating func proveInitiallyUnmet(
    _ goal: Goal, line: Int, subject: String, startsNewRun: Bool
  ) {
    let scenario = lesson.scenario(of: goal)
    let start = lesson.activity(of: goal)?.start ?? .zero
    let emptyRun = Run(name: "main", scenario: scenario, branches: Branches(end: Position(start)))
    var startingPoints: [(run: Run, description: String)] = [(emptyRun, "at the start")]
    // Unless the page starts a new run, the learner continues the one that's already on screen.
    if !startsNewRun, let run = stepStart.currentRun { startingPoints.append((run, "in the run before it")) }
    var unmetCount = goal.parts.count
    for (run, description) in startingPoints {
      let earlierRuns = RunsSoFar(playedRuns: playedRuns, count: stepStart.runCount)
      guard let driver = playedRuns.play(run, makeObserver(goal, stepStart.learnerState)),
        var observer = driver.observer as? ProofObserver
      else { return }
      observer.refresh(driver.world, earlierRuns)
      if observer.reachedAt != nil {
        let values = goal.parts.indices.map {
          observer.measurements(ofPart: $0, in: driver.world, runs: earlierRuns)
        }
        let measurements = values.filter { !$0.isEmpty }.joined(separator: ", ")
        let suffix = measurements.isEmpty ? "" : ": \(measurements)"
        fail(subject, line: line, "is already reached \(description), before the learner acts\(suffix)")
        return
      }
      unmetCount = min(unmetCount, observer.lessonObserver.partResults(in: driver.world).count { !$0 })
    }
    pass(subject, line: line, "starts out unmet: \(unmetCount) of \(goal.parts.count) parts do not hold")
  }

  // MARK: Reached by its solution

  /// One action in a solution, as a learner would perform it.
  private enum Action: Equatable {
    case command(Command)
    /// The name of a command that changes only the view.
    case view(String)
    /// A statement about the run that the program checks, such as the order of two events.
    case claim(Claim)
  }

  /// Merges a solution's commands, view changes and claims into one timeline.
  private func timeline(of solution: Solution, commands: [Timed<Command>]) -> [Timed<Action>] {
    sortedByPosition(
      commands.map { Timed($0.position, Action.command($0.content)) }
        + solution.viewCommands.map { Timed($0.position, Action.view($0.content)) }
        + solution.claims.map { Timed($0.position, Action.claim($0.content)) })
  }

  /// Plays a solution to the end. Returns nil if the event budget runs out.
  private mutating func playSolution(
    _ solution: Solution, to goal: Goal, line: Int, subject: String, activity: Activity?
  ) -> (run: Run, driver: WorldDriver)? {
    let (solutionScenario, commands) = solution.setup(in: lesson.scenario(of: goal))
    let actions = timeline(of: solution, commands: commands)
    let end = solution.end.instant
    checkLimits(of: solution, in: activity, line: line, subject: subject)
    // A solution that only makes claims applies to the run that's already on screen.
    let onlyMakesClaims = !solution.claims.isEmpty && commands.isEmpty && activity?.newRunName == nil
    let existingRun = onlyMakesClaims ? current?.run : nil
    let scenario = existingRun?.scenario ?? solutionScenario
    var acceptedCommands: [Timed<Command>] = []

    var driver = WorldDriver(scenario, observer: makeObserver(goal, learnerState))
    refresh(&driver)
    let printer = CommandText(roster: scenario.roster)
    for action in actions {
      guard playedRuns.advance(&driver, existingRun?.commands ?? [], to: action.position) else {
        return nil
      }
      let commandName: String
      switch action.content {
      case .view(let name): commandName = name
      case .claim(let claim):
        commandName = claim.commandName
        submitClaim(claim, in: &driver, line: line, subject: subject, at: action.position)
      case .command(let command):
        commandName = command.name
        do {
          try driver.submit(command)
          acceptedCommands.append(Timed(action.position, command))
        } catch {
          let text = printer.print(command)
          let reason = error.message(in: scenario.roster)
          fail(subject, line: line, "at \(action.position.text) its solution uses \(text), but \(reason)")
        }
      }
      refresh(&driver, commandName: commandName)
    }
    guard playedRuns.advance(&driver, existingRun?.commands ?? [], to: Position(end)) else { return nil }
    refresh(&driver)
    recordFiredWatches(in: driver, context: "in the solution of \(subject)")
    let branches = Branches(commands: acceptedCommands, end: Position(end))
    let run = existingRun ?? Run(name: activity?.newRunName ?? "main", scenario: scenario, branches: branches)
    return (run, driver)
  }

  /// Records a failure if a solution takes longer than the whole lesson is supposed to, or makes moves that
  /// the learner couldn't.
  private mutating func checkLimits(of solution: Solution, in activity: Activity?, line: Int, subject: String)
  {
    let duration = solution.lastActionTime - (activity?.start ?? .zero)
    if lesson.challenge == nil, duration > .seconds(60 * lesson.header.minutes) {
      let limit = "but the lesson says minutes: \(lesson.header.minutes)"
      fail(subject, line: line, "its solution takes \(duration.text), \(limit)")
    }
    let moves = solution.script.commands
    let network = emptyRun.scenario.initialWorld
    let script = sortedByPosition(emptyRun.scenario.script + (activity?.workload ?? []))
    for (index, move) in moves.enumerated() {
      let earlier = Array(moves[..<index])
      guard let refusal = activity?.refusal(of: move, after: earlier, script: script, in: network) else {
        continue
      }
      let text = CommandText(roster: emptyRun.scenario.roster).print(move.content)
      fail(
        subject, line: line, "its solution uses \(text), which the step refuses: \(refusal.message.onScreen)")
    }
  }

  /// Submits one of a solution's claims about the run, and records a failure if the claim is wrong. Snapshots
  /// and notes aren't right or wrong in themselves, so only the goal's conditions check them.
  private mutating func submitClaim(
    _ claim: Claim, in driver: inout WorldDriver, line: Int, subject: String, at position: Position
  ) {
    let prefix = "at \(position.text) its solution says \(claim.text)"
    guard let checkedClaim = claim.checked(in: driver.world) else {
      fail(subject, line: line, "\(prefix), but it refers to something that hasn't happened yet")
      return
    }
    if !checkedClaim.isCorrect {
      switch claim {
      case .label(let label):
        let actualOrder = label.actualOrder(in: driver.world)?.rawValue ?? ""
        fail(subject, line: line, "\(prefix), but it is \(actualOrder)")
      case .order: fail(subject, line: line, "\(prefix), which is wrong")
      case .snapshot, .note: break
      }
    }
    guard var observer = driver.observer as? ProofObserver else { return }
    observer.record(checkedClaim)
    driver.observer = observer
  }

  /// Rechecks the goal between events, after recording the command that was just used, if any.
  private func refresh(_ driver: inout WorldDriver, commandName: String? = nil) {
    guard var observer = driver.observer as? ProofObserver else { return }
    observer.refresh(driver.world, runs, commandName: commandName)
    driver.observer = observer
  }

  /// Adds a finding for each part of a goal, after its solution has been played.
  private mutating func reportParts(of goal: Goal, subject: String, driver: WorldDriver) {
    guard let observer = driver.observer as? ProofObserver else { return }
    if let setback = observer.lessonObserver.setback {
      let time = (setback.time - .zero).text
      fail(subject, line: goal.parts[0].line, "its solution loses at \(time): \(setback.reason)")
      return
    }
    let world = driver.world
    let results = observer.lessonObserver.partResults(in: world)
    for (index, part) in goal.parts.enumerated() {
      let measurements = observer.measurements(ofPart: index, in: world, runs: runs)
      let suffix = measurements.isEmpty ? "" : ": \(measurements)"
      if let reachedAt = observer.reachedAt {
        addFinding(
          line: part.line, subject: subject, label: part.label, holds: true,
          "reached at \((reachedAt - .zero).text)\(suffix)")
      } else {
        let end = (world.now - .zero).text
        let message = results[index] ? "holds at \(end)" : "does not hold after its solution, at \(end)"
        addFinding(
          line: part.line, subject: subject, label: part.label, holds: results[index], message + suffix)
      }
    }
    guard observer.reachedAt == nil, results.allSatisfy({ $0 }) else { return }
    fail(subject, line: goal.parts[0].line, "its parts hold, but never all at once")
  }

  /// Checks a goal that only queries other runs. Such a goal needs no solution, because it should hold as
  /// soon as those runs have been played.
  private mutating func proveFromOtherRuns(_ goal: Goal, subject: String) {
    guard let driver = playedRuns.play(current?.run ?? emptyRun, makeObserver(goal, learnerState)),
      var observer = driver.observer as? ProofObserver
    else { return }
    observer.refresh(driver.world, runs)
    let results = observer.lessonObserver.partResults(in: driver.world)
    for (index, part) in goal.parts.enumerated() {
      let measurements = observer.measurements(ofPart: index, in: driver.world, runs: runs)
      let message =
        results[index] ? "holds in the runs of the lesson" : "does not hold in the runs of the lesson"
      let suffix = measurements.isEmpty ? "" : ": \(measurements)"
      addFinding(
        line: part.line, subject: subject, label: part.label, holds: results[index], message + suffix)
    }
  }
}
