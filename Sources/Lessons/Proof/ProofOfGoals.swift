import Engine
import Sessions

/// Checks that a goal is open when its step begins, and that its solution reaches it.
extension ProofWalk {
  mutating func prove(_ goal: Goal, _ line: Int, _ allowed: Allowed?, isStretch: Bool) {
    let subject = (isStretch ? "stretch" : "goal") + (goal.id.map { " \($0)" } ?? "")
    proveStart(goal, line, subject, isReset: allowed?.reset != nil)
    let solutions = goal.id.map(lesson.solutions) ?? []
    if let last = solutions.last {
      for earlier in solutions.dropLast() { _ = follow(earlier, to: goal, line, subject, allowed) }
      if let end = follow(last, to: goal, line, subject, allowed) {
        report(goal, subject, end.playback)
        keep(end.run, end.playback.world, isNamed: allowed?.reset != nil)
      }
    } else if !isStretch {
      proveByRuns(goal, subject)
    }
    findWays(to: goal, line, subject, allowed)
    for mark in goal.impossible { proveImpossible(goal, mark, subject) }
    if let id = goal.id { evidence.goals.append(id) }
  }

  // MARK: open at first

  private mutating func proveStart(_ goal: Goal, _ line: Int, _ subject: String, isReset: Bool) {
    let begin = Position(.zero)
    let fresh = Run(
      name: "main", scenario: lesson.scenario(of: goal, after: present?.run), branches: Branches(end: begin))
    var starts: [(run: Run, place: String)] = [(fresh, "at the start")]
    // Without a reset the learner's step begins in the run that is on the screen.
    if !isReset, let present = start.present { starts.append((present, "in the run before it")) }
    var openParts = goal.parts.count
    for (run, place) in starts {
      let known = RunsSoFar(played: played, count: start.runCount)
      guard let playback = played.play(run, observer(goal, start.evidence)),
        var observer = playback.observer as? ProofObserver
      else { return }
      observer.refresh(playback.world, known)
      if observer.reachedAt != nil {
        let values = goal.parts.indices.map { observer.measured(part: $0, playback.world, known) }
        let measured = values.filter { !$0.isEmpty }.joined(separator: ", ")
        let rest = measured.isEmpty ? "" : ": \(measured)"
        return find(line, subject, nil, false, "is already reached \(place), before the learner acts\(rest)")
      }
      openParts = min(openParts, observer.page.marks(playback.world).count { !$0 })
    }
    find(line, subject, nil, true, "starts out unmet: \(openParts) of \(goal.parts.count) parts do not hold")
  }

  // MARK: reached by its solution

  private enum Act: Equatable {
    case command(Command), view(String), claim(Claim), bookmark(String)
  }

  /// The scenario and the commands of a solution. With another number of nodes it is another run, as it is
  /// for the learner.
  private func start(of solution: Solution, to goal: Goal) -> (Scenario, [Timed<Command>]) {
    var scenario = lesson.scenario(of: goal, after: present?.run)
    var commands = solution.script.commands
    for command in commands where command.position.instant == .zero {
      guard scenario.system.schema.resized(scenario.roster, by: command.content) != nil else { continue }
      let larger = scenario.beginning(with: command.content)
      commands = commands.translated(from: scenario.roster, to: larger.roster)
      scenario = larger
    }
    return (scenario, commands)
  }
  /// Plays a solution to its end. Returns nil if there are too many events.
  private mutating func follow(
    _ solution: Solution, to goal: Goal, _ line: Int, _ subject: String, _ allowed: Allowed?
  ) -> (run: Run, playback: Playback)? {
    let (begun, commands) = start(of: solution, to: goal)
    let acts = sortedByPosition(
      commands.map { Timed($0.position, Act.command($0.content)) }
        + solution.views.map { Timed($0.position, Act.view($0.content)) }
        + solution.claims.map { Timed($0.position, Act.claim($0.content)) }
        + solution.bookmarks.map { Timed($0.position, Act.bookmark($0.content)) })
    let last = acts.last?.position.instant ?? .zero
    let end = max(solution.script.until?.instant ?? last + .seconds(10), last)
    if last - .zero > .seconds(60 * lesson.header.minutes) {
      let minutes = "but the lesson says minutes: \(lesson.header.minutes)"
      find(line, subject, nil, false, "its solution takes \((last - .zero).text), \(minutes)")
    }
    // What is only said of a run is said of the one on the screen.
    let spoken = solution.claims.isEmpty || !commands.isEmpty || allowed?.reset != nil ? nil : present?.run
    let scenario = spoken?.scenario ?? begun
    var given: [Timed<Command>] = []
    func run(_ name: String, until end: Position) -> Run {
      Run(name: name, scenario: scenario, branches: Branches(commands: given, end: end))
    }
    var playback = Playback(scenario, observer: observer(goal, evidence))
    refresh(&playback)
    let text = CommandText(roster: scenario.roster)
    for act in acts {
      guard played.playOn(&playback, spoken?.commands ?? [], to: act.position) else { return nil }
      let verb: String
      switch act.content {
      case .view(let name): verb = name
      case .claim(let claim):
        verb = claim.verb
        say(claim, in: &playback, line, subject, at: act.position)
      case .bookmark(let name):
        verb = "bookmark"
        played.add(run(name, until: act.position), playback.world)
      case .command(let command):
        let printed = text.print(command)
        verb = printed.split(separator: " ").first.map(String.init) ?? ""
        do {
          try playback.submit(command)
          given.append(Timed(act.position, command))
        } catch {
          let place = "at \(act.position.text) its solution uses \(printed)"
          find(line, subject, nil, false, "\(place), but \(error.sentence(in: lesson.scenario.roster))")
        }
      }
      if let allowed, verb != "bookmark", !allowed.permits(verb) {
        find(line, subject, nil, false, "its solution uses \(verb), which the step does not allow")
      }
      refresh(&playback, verb: verb)
    }
    guard played.playOn(&playback, spoken?.commands ?? [], to: Position(end)) else { return nil }
    refresh(&playback)
    note(playback, "in the solution of \(subject)")
    return (spoken ?? run(allowed?.reset ?? "main", until: Position(end)), playback)
  }

  /// Checks what the solution says of the run, and reports it if it is wrong. A snapshot claims nothing: the
  /// goal says what it has to show.
  private mutating func say(
    _ claim: Claim, in playback: inout Playback, _ line: Int, _ subject: String, at place: Position
  ) {
    let start = "at \(place.text) its solution says \(claim.text)"
    guard let judged = claim.judged(in: playback.world) else {
      let missing = "but it refers to something that hasn't happened yet"
      return find(line, subject, nil, false, "\(start), \(missing)")
    }
    if !judged.isRight {
      switch claim {
      case .label(let label):
        let truth = label.truth(in: playback.world)?.rawValue ?? ""
        find(line, subject, nil, false, "\(start), but it is \(truth)")
      case .order: find(line, subject, nil, false, "\(start), which is wrong")
      case .snapshot, .note: break
      }
    }
    guard var observer = playback.observer as? ProofObserver else { return }
    observer.note(judged)
    playback.observer = observer
  }

  private func refresh(_ playback: inout Playback, verb: String? = nil) {
    guard var observer = playback.observer as? ProofObserver else { return }
    observer.refresh(playback.world, runs, verb: verb)
    playback.observer = observer
  }

  private mutating func report(_ goal: Goal, _ subject: String, _ playback: Playback) {
    guard let observer = playback.observer as? ProofObserver else { return }
    let world = playback.world
    let marks = observer.page.marks(world)
    for (index, part) in goal.parts.enumerated() {
      let measured = observer.measured(part: index, world, runs)
      let rest = measured.isEmpty ? "" : ": \(measured)"
      if let reached = observer.reachedAt {
        find(part.line, subject, part.label, true, "reached at \((reached - .zero).text)\(rest)")
      } else {
        let end = (world.now - .zero).text
        let sentence = marks[index] ? "holds at \(end)" : "does not hold after its solution, at \(end)"
        find(part.line, subject, part.label, marks[index], sentence + rest)
      }
    }
    guard observer.reachedAt == nil, marks.allSatisfy({ $0 }) else { return }
    find(goal.parts[0].line, subject, nil, false, "its parts hold, but never all at once")
  }

  /// Checks a goal that reads only other runs. It is reached as soon as those runs exist.
  private mutating func proveByRuns(_ goal: Goal, _ subject: String) {
    let begin = Position(.zero)
    let fresh = Run(name: "main", scenario: lesson.scenario, branches: Branches(end: begin))
    guard let playback = played.play(present?.run ?? fresh, observer(goal, evidence)),
      var observer = playback.observer as? ProofObserver
    else { return }
    observer.refresh(playback.world, runs)
    let marks = observer.page.marks(playback.world)
    for (index, part) in goal.parts.enumerated() {
      let measured = observer.measured(part: index, playback.world, runs)
      let sentence =
        marks[index] ? "holds in the runs of the lesson" : "does not hold in the runs of the lesson"
      find(
        part.line, subject, part.label, marks[index], measured.isEmpty ? sentence : "\(sentence): \(measured)"
      )
    }
  }
}
