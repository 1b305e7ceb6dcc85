import Engine
import Sessions

extension ProofWalk {
  /// Checks that a goal is unmet when its step starts and that its solution reaches it, then plays random
  /// fault plans against it.
  mutating func prove(_ goal: Goal, _ line: Int, _ activity: Allowed?, isStretch: Bool) {
    let subject = (isStretch ? "stretch" : "goal") + (goal.id.map { " \($0)" } ?? "")
    proveStart(goal, line, subject, isReset: activity?.reset != nil)
    let solutions = goal.id.map(lesson.solutions) ?? []
    if let finalSolution = solutions.last {
      for solution in solutions.dropLast() { _ = follow(solution, to: goal, line, subject, activity) }
      if let result = follow(finalSolution, to: goal, line, subject, activity) {
        report(goal, subject, result.playback)
        keep(result.run, result.playback.world, isNamed: activity?.reset != nil)
      }
    } else if !isStretch {
      proveByRuns(goal, subject)
    }
    findWays(to: goal, line, subject, activity)
    for claim in goal.impossible { proveImpossible(goal, claim, subject) }
    if let id = goal.id { evidence.goals.append(id) }
  }

  // MARK: Initially unmet

  private mutating func proveStart(_ goal: Goal, _ line: Int, _ subject: String, isReset: Bool) {
    let scenario = lesson.scenario(of: goal, after: present?.run)
    let emptyRun = Run(name: "main", scenario: scenario, branches: Branches(end: Position(.zero)))
    var startingPoints: [(run: Run, context: String)] = [(emptyRun, "at the start")]
    // Without a reset, the learner continues the run that's already on screen.
    if !isReset, let run = start.present { startingPoints.append((run, "in the run before it")) }
    var unmetCount = goal.parts.count
    for (run, context) in startingPoints {
      let earlierRuns = RunsSoFar(played: played, count: start.runCount)
      guard let playback = played.play(run, observer(goal, start.evidence)),
        var observer = playback.observer as? ProofObserver
      else { return }
      observer.refresh(playback.world, earlierRuns)
      if observer.reachedAt != nil {
        let values = goal.parts.indices.map { observer.measured(part: $0, playback.world, earlierRuns) }
        let measurements = values.filter { !$0.isEmpty }.joined(separator: ", ")
        let suffix = measurements.isEmpty ? "" : ": \(measurements)"
        fail(subject, line: line, "is already reached \(context), before the learner acts\(suffix)")
        return
      }
      unmetCount = min(unmetCount, observer.page.marks(playback.world).count { !$0 })
    }
    pass(subject, line: line, "starts out unmet: \(unmetCount) of \(goal.parts.count) parts do not hold")
  }

  // MARK: Reached by its solution

  /// Something that a solution does on the learner's behalf.
  private enum Act: Equatable {
    case command(Command), view(String), claim(Claim), bookmark(String)
  }

  /// Merges a solution's commands, view changes, claims and bookmarks into one timeline.
  private func timeline(of solution: Solution, commands: [Timed<Command>]) -> [Timed<Act>] {
    sortedByPosition(
      commands.map { Timed($0.position, Act.command($0.content)) }
        + solution.views.map { Timed($0.position, Act.view($0.content)) }
        + solution.claims.map { Timed($0.position, Act.claim($0.content)) }
        + solution.bookmarks.map { Timed($0.position, Act.bookmark($0.content)) })
  }

  /// Returns a solution's scenario and commands. Changing the number of nodes at time zero produces a new
  /// scenario, just as it does for the learner.
  private func start(of solution: Solution, to goal: Goal) -> (Scenario, [Timed<Command>]) {
    var scenario = lesson.scenario(of: goal, after: present?.run)
    var commands = solution.script.commands
    for command in commands where command.position.instant == .zero {
      guard scenario.system.schema.resized(scenario.roster, by: command.content) != nil else { continue }
      let resizedScenario = scenario.beginning(with: command.content)
      commands = commands.translated(from: scenario.roster, to: resizedScenario.roster)
      scenario = resizedScenario
    }
    return (scenario, commands)
  }

  /// Plays a solution to the end. Returns nil if the event budget runs out.
  private mutating func follow(
    _ solution: Solution, to goal: Goal, _ line: Int, _ subject: String, _ activity: Allowed?
  ) -> (run: Run, playback: Playback)? {
    let (solutionScenario, commands) = start(of: solution, to: goal)
    let actions = timeline(of: solution, commands: commands)
    let lastActionTime = actions.last?.position.instant ?? .zero
    let end = max(solution.script.until?.instant ?? lastActionTime + .seconds(10), lastActionTime)
    let duration = lastActionTime - Instant.zero
    if duration > .seconds(60 * lesson.header.minutes) {
      let limit = "but the lesson says minutes: \(lesson.header.minutes)"
      fail(subject, line: line, "its solution takes \(duration.text), \(limit)")
    }
    // A solution that only makes claims applies to the run that's already on screen.
    let onlyMakesClaims = !solution.claims.isEmpty && commands.isEmpty && activity?.reset == nil
    let existingRun = onlyMakesClaims ? present?.run : nil
    let scenario = existingRun?.scenario ?? solutionScenario
    var acceptedCommands: [Timed<Command>] = []

    func run(_ name: String, until end: Position) -> Run {
      Run(name: name, scenario: scenario, branches: Branches(commands: acceptedCommands, end: end))
    }
    var playback = Playback(scenario, observer: observer(goal, evidence))
    refresh(&playback)
    let printer = CommandText(roster: scenario.roster)
    for action in actions {
      guard played.playOn(&playback, existingRun?.commands ?? [], to: action.position) else { return nil }
      let commandName: String
      switch action.content {
      case .view(let name): commandName = name
      case .claim(let claim):
        commandName = claim.verb
        say(claim, in: &playback, line, subject, at: action.position)
      case .bookmark(let name):
        commandName = "bookmark"
        played.add(run(name, until: action.position), playback.world)
      case .command(let command):
        let text = printer.print(command)
        commandName = text.split(separator: " ").first.map(String.init) ?? ""
        do {
          try playback.submit(command)
          acceptedCommands.append(Timed(action.position, command))
        } catch {
          let reason = error.sentence(in: lesson.scenario.roster)
          fail(subject, line: line, "at \(action.position.text) its solution uses \(text), but \(reason)")
        }
      }
      if let activity, commandName != "bookmark", !activity.permits(commandName) {
        fail(subject, line: line, "its solution uses \(commandName), which the step does not allow")
      }
      refresh(&playback, verb: commandName)
    }
    guard played.playOn(&playback, existingRun?.commands ?? [], to: Position(end)) else { return nil }
    refresh(&playback)
    note(playback, "in the solution of \(subject)")
    return (existingRun ?? run(activity?.reset ?? "main", until: Position(end)), playback)
  }

  /// Makes one of a solution's claims, and records a failure if it's wrong. Snapshots and notes are never
  /// wrong in themselves, since the goal decides what they have to show.
  private mutating func say(
    _ claim: Claim, in playback: inout Playback, _ line: Int, _ subject: String, at position: Position
  ) {
    let prefix = "at \(position.text) its solution says \(claim.text)"
    guard let checkedClaim = claim.judged(in: playback.world) else {
      fail(subject, line: line, "\(prefix), but it refers to something that hasn't happened yet")
      return
    }
    if !checkedClaim.isRight {
      switch claim {
      case .label(let label):
        let actualOrder = label.truth(in: playback.world)?.rawValue ?? ""
        fail(subject, line: line, "\(prefix), but it is \(actualOrder)")
      case .order: fail(subject, line: line, "\(prefix), which is wrong")
      case .snapshot, .note: break
      }
    }
    guard var observer = playback.observer as? ProofObserver else { return }
    observer.note(checkedClaim)
    playback.observer = observer
  }

  private func refresh(_ playback: inout Playback, verb: String? = nil) {
    guard var observer = playback.observer as? ProofObserver else { return }
    observer.refresh(playback.world, runs, verb: verb)
    playback.observer = observer
  }

  /// Adds a finding for each part of a goal, after its solution has been played.
  private mutating func report(_ goal: Goal, _ subject: String, _ playback: Playback) {
    guard let observer = playback.observer as? ProofObserver else { return }
    let world = playback.world
    let results = observer.page.marks(world)
    for (index, part) in goal.parts.enumerated() {
      let measurements = observer.measured(part: index, world, runs)
      let suffix = measurements.isEmpty ? "" : ": \(measurements)"
      if let reachedAt = observer.reachedAt {
        find(part.line, subject, part.label, true, "reached at \((reachedAt - .zero).text)\(suffix)")
      } else {
        let end = (world.now - .zero).text
        let message = results[index] ? "holds at \(end)" : "does not hold after its solution, at \(end)"
        find(part.line, subject, part.label, results[index], message + suffix)
      }
    }
    guard observer.reachedAt == nil, results.allSatisfy({ $0 }) else { return }
    fail(subject, line: goal.parts[0].line, "its parts hold, but never all at once")
  }

  /// Checks a goal that only queries other runs. It needs no solution, because it's reached once they exist.
  private mutating func proveByRuns(_ goal: Goal, _ subject: String) {
    let emptyRun = Run(name: "main", scenario: lesson.scenario, branches: Branches(end: Position(.zero)))
    guard let playback = played.play(present?.run ?? emptyRun, observer(goal, evidence)),
      var observer = playback.observer as? ProofObserver
    else { return }
    observer.refresh(playback.world, runs)
    let results = observer.page.marks(playback.world)
    for (index, part) in goal.parts.enumerated() {
      let measurements = observer.measured(part: index, playback.world, runs)
      let message =
        results[index] ? "holds in the runs of the lesson" : "does not hold in the runs of the lesson"
      let suffix = measurements.isEmpty ? "" : ": \(measurements)"
      find(part.line, subject, part.label, results[index], message + suffix)
    }
  }
}
