import Engine
import Sessions

extension Prover {
  /// Checks that a goal is unmet when its step starts and that its solution reaches it, then plays random
  /// fault plans against it.
  mutating func prove(_ goal: Goal, line: Int, activity: Activity?, isStretch: Bool) {
    let subject = (isStretch ? "stretch" : "goal") + (goal.id.map { " \($0)" } ?? "")
    proveInitiallyUnmet(goal, line: line, subject: subject, startsNewRun: activity?.newRunName != nil)
    let solutions = goal.id.map(lesson.solutions) ?? []
    if let finalSolution = solutions.last {
      for solution in solutions.dropLast() {
        _ = playSolution(solution, to: goal, line: line, subject: subject, activity: activity)
      }
      if let result = playSolution(finalSolution, to: goal, line: line, subject: subject, activity: activity)
      {
        reportParts(of: goal, subject: subject, playback: result.playback)
        finishRun(result.run, world: result.playback.world, shouldBookmark: activity?.newRunName != nil)
      }
    } else if !isStretch {
      proveFromOtherRuns(goal, subject: subject)
    }
    findRandomSolutions(to: goal, line: line, subject: subject, activity: activity)
    for claim in goal.impossibleUnder { proveImpossible(goal, claim: claim, subject: subject) }
    if let id = goal.id { learnerState.goals.append(id) }
  }

  // MARK: Initially unmet

  private mutating func proveInitiallyUnmet(_ goal: Goal, line: Int, subject: String, startsNewRun: Bool) {
    let scenario = lesson.scenario(of: goal, after: current?.run)
    let emptyRun = Run(name: "main", scenario: scenario, branches: Branches(end: Position(.zero)))
    var startingPoints: [(run: Run, context: String)] = [(emptyRun, "at the start")]
    // Without a reset, the learner continues the run that's already on screen.
    if !startsNewRun, let run = start.currentRun { startingPoints.append((run, "in the run before it")) }
    var unmetCount = goal.parts.count
    for (run, context) in startingPoints {
      let earlierRuns = RunsSoFar(playedRuns: playedRuns, count: start.runCount)
      guard let playback = playedRuns.play(run, makeObserver(goal, start.learnerState)),
        var observer = playback.observer as? ProofObserver
      else { return }
      observer.refresh(playback.world, earlierRuns)
      if observer.reachedAt != nil {
        let values = goal.parts.indices.map {
          observer.measurements(ofPart: $0, in: playback.world, runs: earlierRuns)
        }
        let measurements = values.filter { !$0.isEmpty }.joined(separator: ", ")
        let suffix = measurements.isEmpty ? "" : ": \(measurements)"
        fail(subject, line: line, "is already reached \(context), before the learner acts\(suffix)")
        return
      }
      unmetCount = min(unmetCount, observer.lessonObserver.partResults(in: playback.world).count { !$0 })
    }
    pass(subject, line: line, "starts out unmet: \(unmetCount) of \(goal.parts.count) parts do not hold")
  }

  // MARK: Reached by its solution

  /// Something that a solution does on the learner's behalf.
  private enum Action: Equatable {
    case command(Command), view(String), claim(Claim), bookmark(String)
  }

  /// Merges a solution's commands, view changes, claims and bookmarks into one timeline.
  private func timeline(of solution: Solution, commands: [Timed<Command>]) -> [Timed<Action>] {
    sortedByPosition(
      commands.map { Timed($0.position, Action.command($0.content)) }
        + solution.viewCommands.map { Timed($0.position, Action.view($0.content)) }
        + solution.claims.map { Timed($0.position, Action.claim($0.content)) }
        + solution.bookmarks.map { Timed($0.position, Action.bookmark($0.content)) })
  }

  /// Returns a solution's scenario and commands. Changing the number of nodes at time zero produces a new
  /// scenario, just as it does for the learner.
  private func setup(for solution: Solution, goal: Goal) -> (Scenario, [Timed<Command>]) {
    var scenario = lesson.scenario(of: goal, after: current?.run)
    var commands = solution.script.commands
    for command in commands where command.position.instant == .zero {
      guard scenario.system.schema.resized(scenario.roster, by: command.content) != nil else { continue }
      let resizedScenario = scenario.starting(with: command.content)
      commands = commands.translated(from: scenario.roster, to: resizedScenario.roster)
      scenario = resizedScenario
    }
    return (scenario, commands)
  }

  /// Plays a solution to the end. Returns nil if the event budget runs out.
  private mutating func playSolution(
    _ solution: Solution, to goal: Goal, line: Int, subject: String, activity: Activity?
  ) -> (run: Run, playback: Playback)? {
    let (solutionScenario, commands) = setup(for: solution, goal: goal)
    let actions = timeline(of: solution, commands: commands)
    let lastActionTime = actions.last?.position.instant ?? .zero
    let end = max(solution.script.until?.instant ?? lastActionTime + .seconds(10), lastActionTime)
    let duration = lastActionTime - Instant.zero
    if duration > .seconds(60 * lesson.header.minutes) {
      let limit = "but the lesson says minutes: \(lesson.header.minutes)"
      fail(subject, line: line, "its solution takes \(duration.text), \(limit)")
    }
    // A solution that only makes claims applies to the run that's already on screen.
    let onlyMakesClaims = !solution.claims.isEmpty && commands.isEmpty && activity?.newRunName == nil
    let existingRun = onlyMakesClaims ? current?.run : nil
    let scenario = existingRun?.scenario ?? solutionScenario
    var acceptedCommands: [Timed<Command>] = []

    func run(_ name: String, until end: Position) -> Run {
      Run(name: name, scenario: scenario, branches: Branches(commands: acceptedCommands, end: end))
    }
    var playback = Playback(scenario, observer: makeObserver(goal, learnerState))
    refresh(&playback)
    let printer = CommandText(roster: scenario.roster)
    for action in actions {
      guard playedRuns.advance(&playback, existingRun?.commands ?? [], to: action.position) else {
        return nil
      }
      let commandName: String
      switch action.content {
      case .view(let name): commandName = name
      case .claim(let claim):
        commandName = claim.commandName
        makeClaim(claim, in: &playback, line: line, subject: subject, at: action.position)
      case .bookmark(let name):
        commandName = "bookmark"
        playedRuns.add(run(name, until: action.position), playback.world)
      case .command(let command):
        let text = printer.print(command)
        commandName = text.split(separator: " ").first.map(String.init) ?? ""
        do {
          try playback.submit(command)
          acceptedCommands.append(Timed(action.position, command))
        } catch {
          let reason = error.message(in: lesson.scenario.roster)
          fail(subject, line: line, "at \(action.position.text) its solution uses \(text), but \(reason)")
        }
      }
      if let activity, commandName != "bookmark", !activity.permits(commandName) {
        fail(subject, line: line, "its solution uses \(commandName), which the step does not allow")
      }
      refresh(&playback, commandName: commandName)
    }
    guard playedRuns.advance(&playback, existingRun?.commands ?? [], to: Position(end)) else { return nil }
    refresh(&playback)
    recordFiredWatches(in: playback, context: "in the solution of \(subject)")
    return (existingRun ?? run(activity?.newRunName ?? "main", until: Position(end)), playback)
  }

  /// Makes one of a solution's claims, and records a failure if it's wrong. Snapshots and notes are never
  /// wrong in themselves, since the goal decides what they have to show.
  private mutating func makeClaim(
    _ claim: Claim, in playback: inout Playback, line: Int, subject: String, at position: Position
  ) {
    let prefix = "at \(position.text) its solution says \(claim.text)"
    guard let checkedClaim = claim.checked(in: playback.world) else {
      fail(subject, line: line, "\(prefix), but it refers to something that hasn't happened yet")
      return
    }
    if !checkedClaim.isCorrect {
      switch claim {
      case .label(let label):
        let actualOrder = label.actualOrder(in: playback.world)?.rawValue ?? ""
        fail(subject, line: line, "\(prefix), but it is \(actualOrder)")
      case .order: fail(subject, line: line, "\(prefix), which is wrong")
      case .snapshot, .note: break
      }
    }
    guard var observer = playback.observer as? ProofObserver else { return }
    observer.record(checkedClaim)
    playback.observer = observer
  }

  private func refresh(_ playback: inout Playback, commandName: String? = nil) {
    guard var observer = playback.observer as? ProofObserver else { return }
    observer.refresh(playback.world, runs, commandName: commandName)
    playback.observer = observer
  }

  /// Adds a finding for each part of a goal, after its solution has been played.
  private mutating func reportParts(of goal: Goal, subject: String, playback: Playback) {
    guard let observer = playback.observer as? ProofObserver else { return }
    let world = playback.world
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

  /// Checks a goal that only queries other runs. It needs no solution, because it's reached once they exist.
  private mutating func proveFromOtherRuns(_ goal: Goal, subject: String) {
    let emptyRun = Run(name: "main", scenario: lesson.scenario, branches: Branches(end: Position(.zero)))
    guard let playback = playedRuns.play(current?.run ?? emptyRun, makeObserver(goal, learnerState)),
      var observer = playback.observer as? ProofObserver
    else { return }
    observer.refresh(playback.world, runs)
    let results = observer.lessonObserver.partResults(in: playback.world)
    for (index, part) in goal.parts.enumerated() {
      let measurements = observer.measurements(ofPart: index, in: playback.world, runs: runs)
      let message =
        results[index] ? "holds in the runs of the lesson" : "does not hold in the runs of the lesson"
      let suffix = measurements.isEmpty ? "" : ": \(measurements)"
      addFinding(
        line: part.line, subject: subject, label: part.label, holds: results[index], message + suffix)
    }
  }
}
