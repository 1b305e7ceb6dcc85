import Views
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension Play {
  /// Runs one line: of the prompt, of a choice, or the command that a key gives.
  package mutating func run(line: String) -> [Request] {
    if line.prefix(while: { $0 != " " }) != ViewCommand.why.text { forgetWhy(for: nil) }
    do {
      if let command = try ViewCommand.parse(line) { return perform(command) }
      let line = filledIn(line)
      if let names = try deliveries(in: line) {
        deliver(names)
      } else {
        submit(try text.parse(line))
      }
    } catch {
      status = error.message.prefix(1).uppercased() + error.message.dropFirst()
    }
    return []
  }

  /// A command that needs a node, link or message and is given without one means the selected one.
  func filledIn(_ line: String) -> String {
    let words = line.split(separator: " ", maxSplits: 1)
    guard let verb = words.first.map(String.init) else { return line }
    let rest = words.count > 1 ? String(words[1]) : ""
    guard let name = selected(for: verb, before: rest.split(separator: " ").first.map(String.init)) else {
      return line
    }
    return rest.isEmpty ? "\(verb) \(name)" : "\(verb) \(name) \(rest)"
  }

  /// The name of the selected one, where the command takes such a one and `next`, what stands behind the
  /// verb, comes after its name in the grammar.
  private func selected(for verb: String, before next: String?) -> String? {
    func follows(_ words: [String]) -> Bool {
      guard let next else { return true }
      return words.contains(next) || next.first.map { $0.isNumber || $0 == "+" || $0 == "-" } ?? false
    }
    switch (CommandTarget(of: verb), selection) {
    case (.node, .node(let id)):
      let words =
        verb == "fire" ? world.schema.timers : CrashKind.allCases.map(\.rawValue) + ["for", "drift"]
      return follows(words) ? roster.name(id) : nil
    case (.link, .link(let link)): return follows(CommandText.linkWords) ? name(of: link) : nil
    case (.message, .message(let name)): return next == nil ? text.print(name) : nil
    default: return nil
    }
  }

  /// Carries out a command on the world, and records it.
  mutating func submit(_ command: Command) {
    let line = text.print(command)
    if comparing != nil {
      status = "\(line) \(Self.comparingReason)."
      return
    }
    wasAskedToForget = false
    if isReplay {
      status = Self.onlyShown
      return
    }
    if let refusal = lesson?.refusal(of: command.name) {
      status = refusal
      return
    }
    let scenario = session.scenario
    if lesson?.hasOwnRun ?? true,
      let roster = scenario.system.schema.resized(scenario.roster, by: command), roster != scenario.roster
    {
      return begin(with: command, nodes: roster.nodes.count)
    }
    let isFork = !session.isAtEdge
    do {
      try session.submit(command)
      status = (isFork ? "New branch (z to undo). " : "") + Sentence.of(command, in: world)
      if case .call = command { prompts.lastOperation = line }
      refresh(after: command.name)
    } catch {
      let sentence = error.sentence(in: roster)
      // A name stays as it is written.
      let isName = roster.names.contains(String(sentence.prefix { $0.isLetter || $0.isNumber || $0 == "_" }))
      status = (isName ? sentence : sentence.capitalisedFirst) + "."
      refresh()
    }
  }

  /// Another number of nodes needs another run, which begins at once.
  private mutating func begin(with setting: Command, nodes: Int) {
    putAway = (session, lesson)
    isPlaying = false
    if lesson == nil {
      session.begin(session.scenario.beginning(with: setting), name: session.name)
    } else {
      lesson?.begin(with: setting, in: &session)
    }
    status = "Started a new run with \(nodes) nodes. Press z to undo."
    refresh(after: lesson == nil ? nil : setting.name)
  }

  private static let onlyShown = "Recordings are read-only. Press L and open the system to make changes."

  mutating func perform(_ command: ViewCommand) -> [Request] {
    if isReplay, command.verb.changesRun, command != .reset(.all) {
      status = Self.onlyShown
      return []
    }
    if comparing != nil, !command.verb.worksWhileComparing {
      status = "\(command.verb.rawValue) \(Self.comparingReason)."
      return []
    }
    if command != .reset(.all) { wasAskedToForget = false }
    var hasEffect = true
    let requests = carryOut(command, &hasEffect)
    refresh(after: hasEffect && command.verb.isNoted ? command.verb.name : nil)
    return requests
  }

  /// - Parameter hasEffect: set to false where the lesson is not to take note of the command.
  private mutating func carryOut(_ command: ViewCommand, _ hasEffect: inout Bool) -> [Request] {
    switch command {
    case .play, .pause, .speed, .step, .stepBack, .seek, .mark: travel(command)
    case .undo: undo()
    case .redo: status = redoAction() ? "Redone." : "Nothing to redo."
    case .reset(let extent): return reset(extent)
    case .select(let name): select(named: name)
    case .selectMessage: selectMessage(by: 1)
    case .focus(let name): focus(on: name)
    case .zoom:
      workspace.isZoomed.toggle()
      status = workspace.isZoomed ? "Zoomed in. Press Z to see all the panels again." : "Showing all panels."
    case .view(let view): show(view)
    case .panel(let command): hasEffect = send(command)
    case .fog(let node):
      setFog(node)
      hasEffect = viewpoint != nil && node.flatMap { roster.id(named: $0) } == viewpoint
    case .why: askWhy()
    case .whyGoal(let id, let part): askWhy(goal: id, part: part)
    case .saveScenario(let path):
      return [.write(path, SavedScenario.text(of: session), what: "a scenario and a run for a lesson")]
    case .saveRun(let path):
      let text = wholeRecording().joined(separator: "\n") + "\n"
      return [.write(path, text, what: "watch it with netsplit replay")]
    case .note(let words):
      note(.note(words))
      status = "Note saved with this run."
    case .find(let text): find(text)
    case .findNext(let isForward): findNext(isForward ? 1 : -1)
    case .bookmark(let name):
      session.bookmark(name)
      status = "Bookmarked the run so far as \(name)."
    case .next:
      if lesson?.isFinished == true { return [following?.request ?? .lessons] }
      proceed()
      if let lesson, lesson.isTestOut, lesson.isFinished { return [.lessons] }
    case .previous:
      lesson?.previous(in: &session)
      turnPage()
    case .answer(let option, let sure): answer(option, sure: sure)
    case .hint: hint()
    case .replay(let run, let name, let line): replay(run, as: name, with: line)
    case .compare(let left, let right): compare((left, right))
    case .compareOff: compare(nil)
    case .copy: return [.copy(workspace.focus)]
    case .chaos(let count): startChaos(count)
    case .chaosSeed(let seed): openChaos(seed: seed)
    case .lessons: return [.lessons]
    case .help: overlay = .help(Help(.keys))
    case .quit: return [.quit]
    case .set(.speed(let speed)): travel(.speed(speed))
    case .set(let setting):
      status = setting.sentence
      if case .stamps(let stamps) = setting { send(.stampsChanged(stamps), to: .spaceTime) }
      return [.set(setting)]
    }
    return []
  }

  /// Judges what the learner says of the run, for the lesson and for the recording.
  mutating func note(_ claim: Claim) {
    if let judged = claim.judged(in: world) { lesson?.note(judged) }
    session.note(claim)
  }

  private mutating func undo() {
    if undoAction() {
      status = "Undone. You're back at the moment before that action."
    } else if let (before, lessonBefore) = putAway {
      session.open(before.run)
      putAway = nil
      if let lessonBefore { lesson?.takeBackRestart(from: lessonBefore, in: &session) }
      status = "Restored the run from before the restart."
    } else {
      status = "Nothing to undo."
    }
  }

  // MARK: Time

  private mutating func travel(_ command: ViewCommand) {
    if travelCompared(command) { return }
    switch command {
    case .play where lesson?.awaitsReplay == true: chooseReplay()
    case .play where lesson?.leadsToRun == true:
      _ = lesson?.next(in: &session)
      turnPage()
      if lesson?.awaitsReplay == false, !isAtPlayEnd { play() }
    case .play where isAtPlayEnd: pause(endOfRun)
    case .play: play()
    case .pause: pause("Paused.")
    case .speed(let new):
      speed = new
      status = "Speed x\(new.text): one simulated second takes \(Self.realTime(new)) of real time."
    case .step: step()
    case .stepBack:
      isPlaying = false
      if let viewpoint { return stepBack(toEventKnownTo: viewpoint) }
      status = session.stepBack() ? playhead.lastEvent : "You're at the start of the run."
    case .seek(let target):
      isPlaying = isPlaying && target != .start
      seek(target)
    case .mark where viewpoint != nil:
      status = "Markers are hidden in a node's view. Press V to see everything."
    case .mark(let isNext):
      isPlaying = false
      let times = session.marks.marks.map(\.instant)
      let found = isNext ? times.first { $0 > session.now } : times.last { $0 < session.now }
      guard let found else {
        status = isNext ? "No later markers." : "No earlier markers."
        return
      }
      session.seek(to: found)
      status = playhead.lastEvent
    default: break
    }
  }

  private mutating func play() {
    isPlaying = true
    status = "Playing at x\(speed.text). Press Space to pause, or + and - to change the speed."
  }
  private static func realTime(_ speed: Speed) -> String {
    let milliseconds = 1000 * speed.denominator / speed.numerator
    return brief(Duration.milliseconds(milliseconds))
  }

  private mutating func seek(_ target: ViewCommand.Target) {
    switch target {
    case .start: session.seek(to: .zero)
    case .end: session.seek(to: session.end)
    case .instant(let time):
      if go(to: .zero + time) { return }
    case .by(let time, let isBack):
      if go(to: isBack ? max(.zero, session.now - time) : session.now + time) { return }
    }
    status = isWorking ? "Seeking." : playhead.arrival
  }

  /// Goes to an instant; behind the live edge time runs up to it. True when the lesson has said something
  /// on the way.
  private mutating func go(to goal: Instant) -> Bool {
    guard goal > session.end, !isReplay else {
      session.seek(to: goal)
      return false
    }
    if isAtPlayEnd {
      pause(endOfRun)
      return true
    }
    let limit = lesson?.playEnd.map { min($0, goal) } ?? goal
    return limit > session.now && run(to: limit)
  }

  // MARK: Lesson

  private mutating func proceed() {
    guard lesson != nil else {
      status = "Free play has no next step. Press L for the lessons."
      return
    }
    if send(.advance, to: .lesson) != nil {
      status = "Press Enter to keep reading."
      return
    }
    if lesson?.isQuestionOpen == true {
      workspace.focus = .lesson
      return commitAnswer()
    }
    if let reminder = lesson?.next(in: &session) {
      statusLine = StatusLine(text: reminder, repeatsPage: lesson?.stage == .done)
      if lesson?.stage == .done { isPlaying = false }
    } else {
      turnPage()
    }
    if lesson?.isFinished == true {
      let next = following.map { "\($0.title)" } ?? "the course"
      let verdict = lesson?.isPassed == true ? "Lesson done" : "Not passed yet"
      status = "\(verdict). Press Enter for \(next), or Backspace to go back."
    }
  }

  private mutating func answer(_ option: Int, sure: Int?) {
    guard lesson?.isQuestionOpen == true, let count = optionCount else {
      status = "There's no question to answer here."
      return
    }
    guard option <= count else {
      status = "There are \(count) options here."
      return
    }
    lesson?.pick(option)
    lesson?.rate(sure)
    commitAnswer()
  }

  private mutating func commitAnswer() {
    if let problem = lesson?.commit(in: &session) { return say(problem) }
    status = "Answered."
    // A page that only says that a run will show is none: what was said stands on the page with that run.
    guard lesson?.isPrediction == true else { return }
    _ = lesson?.next(in: &session)
    turnPage()
  }

  private mutating func hint() {
    guard lesson != nil else {
      status = "Only lessons have hints. Press L for the lessons."
      return
    }
    if lesson?.stage == .done, lesson?.goal != nil {
      status = "You've already reached the goal. Press Enter to continue."
      return
    }
    if let sentence = lesson?.hint() {
      status = sentence
    } else {
      statusLine = StatusLine(text: "Press H for another hint.", repeatsPage: true)
    }
    if let command = lesson?.handOutCommand() {
      var prompt = Prompt(command)
      prompt.isHint = true
      overlay = .prompt(prompt)
      status = "From the solution: press Enter to run this line, then H for the next one."
      // The goal is watched, and what becomes of it.
      workspace.focus = workspace.actionPanel(in: context)
      send(.hintRevealed, to: .lesson)
      return
    }
    workspace.focus = .lesson
    send(.hintRevealed, to: .lesson)
  }

  private mutating func reset(_ extent: ViewCommand.Extent) -> [Request] {
    isPlaying = false
    switch (extent, lesson) {
    case (.all, _):
      // The one thing that z does not bring back, so the one that is asked twice.
      if wasAskedToForget { return [.resetProgress] }
      wasAskedToForget = true
      status = "This erases all your progress. Run \":reset all\" again to confirm."
    case (.lesson, let run?):
      var fresh = LessonRun(run.lesson, isPreview: run.isPreview)
      session.begin(run.lesson.scenario, name: session.name)
      fresh.open(step: nil, in: &session)
      lesson = fresh
      turnPage()
      status = "Restarted the lesson."
    case (.step, _?):
      putAway = (session, lesson)
      lesson?.restart(in: &session)
      status = "Restarted this step with the same seed. Press z to undo."
    case (_, nil):
      putAway = (session, nil)
      session.begin(session.scenario, name: session.name)
      status = "Restarted with the same seed. Press z to undo."
    }
    return []
  }

  private mutating func replay(_ name: String, as copy: String, with line: String) {
    do {
      let command = try text.parse(line)
      if case .contrast(let contrast) = lesson?.page.task, contrast.original == name,
        contrast.name == copy, contrast.command == command
      {
        return chooseReplay()
      }
      guard let original = name == session.name ? session.run.kept(as: name) : session.bookmark(named: name)
      else {
        let known = session.bookmarks.map(\.name)
        status = "No run \(quotedForMessage(name))\(didYouMean(name, among: known)) (b bookmarks a run)."
        return
      }
      if session.bookmark(named: name) == nil { session.bookmark(name) }
      let run = Session.replay(original, as: copy, with: command)
      session.open(run)
      session.bookmark(copy)
      lesson?.watchAgain(&session)
      status = "This run is \(copy), with \(line). Try :compare \(name) \(copy)."
    } catch { status = error.message }
  }

  // MARK: Looking

  private mutating func select(named name: String) {
    if let id = roster.id(named: name) {
      selection = .node(id)
      let isHidden = viewpoint.map { $0 != id } ?? false
      status =
        isHidden
        ? "\(name) is hidden. Press V to switch to its view." : Sentence.of(world.node(id), in: world)
    } else if let ends = linkEnds(name) {
      selection = .link(ends)
      tellSelectedLink()
    } else {
      status = unknownName("No node or client named", name, among: roster.names)
    }
  }
  func canSelect(_ name: String) -> Bool { roster.id(named: name) != nil || linkEnds(name) != nil }
  private func linkEnds(_ name: String) -> Direction? {
    let ends = name.split(whereSeparator: { $0 == ">" || $0 == "-" }).map(String.init)
    guard ends.count == 2, let from = roster.id(named: ends[0]), let to = roster.id(named: ends[1]),
      from != to
    else { return nil }
    return Direction(from, to)
  }
  private mutating func setFog(_ node: String?) {
    guard let node else {
      viewpoint = nil
      status = "Showing everything again. No node in the system has this view."
      return
    }
    guard let id = roster.id(named: node) else {
      status = unknownName("No node", node, among: roster.names)
      return
    }
    viewpoint = id
    selection = .node(id)
    status = "Showing only what \(node) knows. Press V to exit, or V on another node to switch."
  }
  mutating func selectMessage(by step: Int) {
    let flights = world.flights.map { Selection.message($0.name) }
    guard let next = flights.cycle(from: selection, by: step) else {
      status = "No messages are in flight. Press Space to play, or . for the next event."
      return
    }
    isPlaying = false
    selection = next
    if world.isManual { workspace.focus = context.home }
    tellSelectedMessage()
  }

  /// Says of the selected message when it arrives, and what can be done with it.
  mutating func tellSelectedMessage() {
    guard case .message(let name) = selection, let view = world.flights.first(where: { $0.name == name })
    else { return }
    let isHeld = view.due == nil && !view.isClogged && !view.isReady
    let still =
      view.isClogged
      ? " is stuck on a clogged link" : view.isReady ? " is ready to deliver" : " is held"
    let left = view.due.map { " arrives in \(brief($0 - world.now))" } ?? still
    let deliver = world.isManual ? "Enter delivers, " : ""
    // Its number on the link, and behind it what it carries.
    let words = view.payload.parts.first.map { " (\($0.label.map { "\($0)=" } ?? "")\($0.words))" } ?? ""
    let acts = "\(deliver)d drops, u duplicates, o \(isHeld ? "releases" : "holds") it."
    status = "\(text.print(view.name))\(words)\(left). \(acts)"
  }
}
