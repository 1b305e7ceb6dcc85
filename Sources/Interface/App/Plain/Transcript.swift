import Engine
import Figures
import Lessons
import Panels
import Sessions
import TUI

/// Describes what comes of each line in plain mode, which `PlainInput` carries out. It remembers what it has
/// already printed, so that it only adds what's new.
struct Transcript: Sendable {
  private let commands: SuggestedCommands
  private var feed = StoryFeed()
  @Boxed private var page: PageNarration?
  private var freePlay: FreePlayNarration?
  /// The time and the moves of the turn that was last announced.
  private var turn: (time: Instant, moves: [String])?
  private var output: [String] = []

  init(commands: SuggestedCommands = SuggestedCommands()) {
    self.commands = commands
  }

  /// Returns the paragraphs that were added since the last call.
  mutating func takeOutput() -> [String] {
    defer { output = [] }
    return output
  }

  /// Switches the run to plain mode, and introduces the system, or the lesson and its current page.
  mutating func start(_ play: inout PlayScreen) {
    play.hasScreen = false
    if play.isPartOfDrill {
      play.finishLongTask()
      output += [play.status] + diagram(of: play)
      return output.append("Type play, crash NODE, seek -2s or undo. Type help for more, or q to go back.")
    }
    guard let lesson = play.lesson else { return startFreePlay(&play) }
    feed.skip(in: &play)
    Self.cancelAutoplay(in: &play)
    output.append(lesson.lesson.header.title)
    output.append(
      "Type one command or key per line: help lists them, status shows the current state, and quit exits.")
    if lesson.stepIndex > 0, !lesson.hasJustJumped {
      output.append("Resuming where you left off. Type previous to go back.")
    }
    if let notice = play.resumeNotice.take() { output.append(notice.inPlainMode) }
    if lesson.hasJustJumped, play.course.nextLesson?.request == .leave {
      output.append("Type q to go back to where you were.")
    }
    describePage(in: play)
  }

  /// Runs a line, and describes its outcome, the events that follow, and any change to the page.
  mutating func handle(_ rawLine: String, in play: inout PlayScreen) -> [Request] {
    let line = PlainInput.normalize(rawLine)
    guard !line.hasPrefix("#") else { return [] }
    play.statusState.clear()
    play.focus(on: PlainInput.focus(for: line, in: play))
    let commandCount = play.session.branches.commands.count
    let start = play.session.now
    let generation = play.session.generation
    let asksToPlay =
      ["space", PlayPauseCommand.name].contains(line)
      || ["", "enter", NextCommand.name].contains(line)
        && play.lesson?.goalAwaitsClock(in: play.session) == true
    let requests = interpret { $0.run(line, in: &play) }
    let didSubmit = play.session.branches.commands.count > commandCount
    narrateDemonstration(in: &play)
    if !asksToPlay, !didSubmit { Self.cancelAutoplay(in: &play) }
    interpret { $0.replaceDialogWithText(in: &play) }
    if play.staging.showsRestOfRecap {
      output += page?.restOfRecap ?? []
      play.staging.showsRestOfRecap.toggle()
    }
    if let comparison = play.controller.mode.comparison {
      output += comparison.paragraphs
      _ = play.controller.endComparison()
      play.statusState.clear()
    }
    if PlainInput.needsScreen(line) { play.show(.message("That only affects the full-screen interface.")) }
    if play.isPartOfDrill {
      summarize(&play, since: start)
      return requests
    }
    if play.isFreePlay {
      continueFreePlay(&play, didSubmit: didSubmit, didEdit: play.session.generation != generation)
      return requests.compactMap { adapt($0, toFreePlay: play) }
    }
    continueLesson(&play, didSubmit: didSubmit)
    // Plain mode covers one lesson at a time, and its last page says how to open the next.
    return requests.map { request in
      switch request {
      case .openDrill, .openLesson, .review: .leave
      default: request
      }
    }
  }

  /// Adds the diagnosis of an attempt, if it has one. That can take seconds, so print the verdict first.
  mutating func coach(_ play: inout PlayScreen) {
    guard play.coach.isDue(in: play) else { return }
    while play.coach.isDue(in: play) { play.pollCoach(waiting: .seconds(1)) }
    if let advice = play.coach.advice(in: play) { output.append(advice) }
    if case .turn(let turn) = play.lastOutcome, turn.offersUndo { output.append(Turn.undoOffer.inPlainMode) }
  }

  private mutating func continueLesson(_ play: inout PlayScreen, didSubmit: Bool) {
    let detail = StoryFeed.Detail(for: play)
    // A command, or the start of a replay, is reported before the events that it causes.
    let startedReplay =
      play.controller.isPlaying && play.session.now == .zero
      && play.lesson?.isReplayPage == true
    // After a win or a pause, the status no longer describes the command, so the story has to.
    let echoesCommand =
      switch play.lastOutcome {
      case .goalReached(byAnswer: false), .alert, .turn: false
      default: didSubmit
      }
    if echoesCommand || startedReplay {
      if play.lastOutcome != nil { output.append(play.status) }
      play.statusState.clear()
    }
    output += feed.news(in: &play, detail: detail, omitsMove: echoesCommand)
    while play.controller.isPlaying {
      play.statusState.clear()
      play.perform(PlayUntilNotableEventCommand())
      output += feed.news(in: &play, detail: StoryFeed.Detail(for: play))
      guard play.controller.isAtRemark else { break }
      output.append(play.status)
      play.controller.playback.stopLingering()
    }
    describePage(in: play)
  }

  // MARK: Free play

  private mutating func startFreePlay(_ play: inout PlayScreen) {
    // A detour opens playing only if it began with a move, which the status describes.
    let rewind = play.controller.source.rewindNotice.map { $0 + " " } ?? ""
    let detourOpening =
      play.controller.isPlaying
      ? "\(play.status) Type play to see what follows" : "\(rewind)You can make any move here"
    play.pause()
    // The nodes have no state to describe until they've booted.
    if play.session.now == .zero { play.advance(by: .zero, maxEvents: play.controller.eventBudget) }
    feed.skip(in: &play)
    output += FreePlayNarration.introduction(to: play)
    if play.isDetour {
      output.append("\(detourOpening), and type q to go back to the lesson.")
    } else if play.hasWayBack {
      output.append("Type q to go back to your \(play.course.returnsToDesign ? "design" : "own run").")
    }
    // The introduction includes the notes that the screen opens with.
    if play.controller.scenarioFile != nil { play.closeDialogs() }
    if let end = play.controller.script?.end {
      output.append(
        "Type mark next to jump to each event on the timeline, or seek end for \(stopwatchText(end)).")
    }
    interpret { $0.replaceDialogWithText(in: &play) }
    describeChanges(in: play, mentionsTraffic: false)
    if let caption = play.shownCaption { output.append(caption.message) }
  }

  /// Reports a line's outcome, runs the clock if the line started it, and describes what came of that.
  ///
  /// - Parameter didEdit: Whether the line changed the run, as opposed to moving through it or looking at it.
  private mutating func continueFreePlay(_ play: inout PlayScreen, didSubmit: Bool, didEdit: Bool) {
    if play.workspace.focus == .settings { interpret { $0.run(.settings, argument: nil, in: &play) } }
    let experiment = didEdit && play.controller.isPlaying ? play.controller.experiment : nil
    let startedExperiment = experiment?.caption(at: play.session) != nil
    let madeMove = didSubmit && !startedExperiment
    if didEdit, case .status = play.lastOutcome {
      output.append(play.status)
      play.statusState.clear()
      if startedExperiment, let experiment { output += FreePlayNarration.steps(of: experiment, in: play) }
      output += feed.news(in: &play, detail: StoryFeed.Detail(for: play), omitsMove: true)
    }
    if play.controller.isPlaying {
      play.statusState.clear()
      play.perform(AdvanceFreePlayCommand())
    }
    interpret { $0.replaceDialogWithText(in: &play) }
    let news = feed.news(in: &play, detail: StoryFeed.Detail(for: play))
    output += news
    if case .describeCurrentEvent = play.lastOutcome, !news.isEmpty { play.show(.seekFinished) }
    describeChanges(in: play, mentionsTraffic: !madeMove)
    if let text = describeOutcome(in: play, pageHasChanged: false), !text.isEmpty { output.append(text) }
  }

  private mutating func describeChanges(in play: PlayScreen, mentionsTraffic: Bool) {
    guard play.controller.audience == .everyone else { return }
    let current = FreePlayNarration(play)
    if let freePlay { output += current.changes(since: freePlay, mentionsTraffic: mentionsTraffic) }
    freePlay = current
  }

  /// There's no menu to go back to, so leaving quits, and choosing a challenge mustn't cost the run.
  private mutating func adapt(_ request: Request, toFreePlay play: PlayScreen) -> Request? {
    if request == .leave, !play.hasWayBack { return .quit }
    guard case .openLesson(let id, _) = request else { return request }
    if play.isDetour, id == play.controller.source.page?.lesson { return .leave }
    if play.course.challenges.contains(where: { $0.challenge.id == id }) {
      output += ["To take that challenge, quit and run:", commands.challenge(id)]
    } else {
      output += ["To take that lesson, quit and run:", commands.lesson(id)]
    }
    return nil
  }

  // MARK: Input

  private mutating func interpret<Result>(_ use: (inout PlainInput) -> Result) -> Result {
    var input = PlainInput(commands: commands, page: page)
    let result = use(&input)
    output += input.output
    if input.hasRepeatedPage { turn = nil }
    return result
  }

  /// Pauses the run if its page starts it automatically. In plain mode, a run waits until the learner types
  /// `play`.
  private static func cancelAutoplay(in play: inout PlayScreen) {
    if play.lesson?.page.activity?.startsPlaying == true, play.awaitedRequest == nil {
      play.pause()
    }
  }

  // MARK: Output

  /// Describes a drill's run by its diagram, since it has far too many events to narrate.
  private mutating func summarize(_ play: inout PlayScreen, since start: Instant) {
    if play.controller.isPlaying {
      play.advance(by: .seconds(2))
      play.show(play.pause(with: .stoppedInPlainMode(at: play.session.now)))
    }
    if play.session.now != start { output += diagram(of: play) }
    if play.lastOutcome != nil { output.append(play.status) }
  }

  private func diagram(of play: PlayScreen) -> [String] {
    ["At \(stopwatchText(play.visibleWorld.now)):"] + play.workspace.describe(in: play.context)
  }

  /// Plays all of "Show me", giving each step as it would be typed, and then what it leads to.
  private mutating func narrateDemonstration(in play: inout PlayScreen) {
    guard play.demonstration != nil else { return }
    output.append("Our solution, \(play.keptMovesPhrase.map { "keeping \($0)" } ?? "from the start"):")
    feed.skip(in: &play)
    while let caption = play.demonstration?.caption {
      output.append("Show me: \(caption)")
      play.skipDemonstrationStep()
      output += feed.news(in: &play, detail: StoryFeed.Detail(for: play))
    }
  }

  /// Prints the page in full if it's new. Otherwise prints the last outcome and whatever has changed.
  private mutating func describePage(in play: PlayScreen) {
    guard let lesson = play.lesson else { return }
    var current = PageNarration(
      lesson, session: play.session, next: nextDescription(after: lesson, in: play),
      challenges: play.course.challenges.map(\.challenge).map {
        ($0.isDesign, describeChallenge($0.id, title: $0.title))
      },
      deeper: play.course.deeperLessons.map { "\($0.title) (\(commands.lesson($0.id)))" },
      curve: play.curveTitle)
    if case .review(.finishLine(let part, _))? = play.course.nextLesson?.request {
      current.finishedPart = part
    }
    let usesSettingsPanel = play.workspace.actionPanel(in: play.context) == .settings
    if let page, current.isSamePage(as: page) {
      let changes = current.changes(since: page)
      // A loss is both an outcome and a change.
      if let text = describeOutcome(in: play, pageHasChanged: !changes.isEmpty), !text.isEmpty,
        text != current.view.setback || !changes.contains(where: { $0.contains(text) })
      {
        output.append(text)
      }
      output += changes
      // The prose can contain computed values, so print any paragraph that a new setting has changed.
      if usesSettingsPanel { output += current.view.prose.filter { !page.view.prose.contains($0) } }
    } else {
      output += current.paragraphs(after: page)
      turn = nil
      // A step that hides the cluster or uses the settings panel makes no sense without its panels.
      if !lesson.isFinished, lesson.pageIndex == 0, lesson.layout.showsCluster == false || usesSettingsPanel {
        output += play.workspace.describe(in: play.context)
      }
    }
    page = current
    announceTurn(in: play)
  }

  /// Says that it's the learner's turn if time has passed, and lists the moves if they've changed.
  private mutating func announceTurn(in play: PlayScreen) {
    guard play.controller.undecidedPuzzle != nil else {
      turn = nil
      return
    }
    let moves = MoveList(play: play).lines
    defer { turn = (play.session.now, moves) }
    guard turn?.time != play.session.now || turn?.moves != moves else { return }
    let heading = "Your turn, at \(stopwatchText(play.visibleWorld.now))."
    if moves.isEmpty, play.controller.audience != .everyone {
      output.append("\(heading) Type play to go on, or node-view off to see the moves.")
    } else if moves.isEmpty {
      output.append("There's no move to make now. Type play to go on.")
    } else if moves == turn?.moves {
      output.append("\(heading) The moves are the same.")
    } else {
      output += ["\(heading) Type play to wait, or make a move:"] + moves
    }
  }

  /// Returns plain mode's wording of the last outcome, or nil if the events or the page already cover it.
  private func describeOutcome(in play: PlayScreen, pageHasChanged: Bool) -> String? {
    switch play.lastOutcome {
    case nil: nil
    // Plain mode announces the turn itself, and has no Space key.
    case .turn(let turn) where turn.isTick: nil
    case .turn(let turn) where turn.offersUndo: play.status
    case .turn(let turn) where turn.sentence.isEmpty || output.contains { $0.contains(turn.sentence) }: nil
    case .turn: play.status
    case .describeCurrentEvent where feed.endedWithLatestEvent && play.controller.audience == .everyone:
      nil
    case .describeCurrentEvent: "At \(timestampText(play.visibleWorld.now))s: \(play.status)"
    default: play.statusState.line.repeatsPage && pageHasChanged ? nil : play.status
    }
  }

  /// Returns the title of what follows a lesson, and the command that opens it.
  private func nextDescription(after lesson: LessonRun, in play: PlayScreen) -> String? {
    if lesson.challenge != nil, case (.openLesson(let id, _), let title)? = play.course.nextLesson {
      return describeChallenge(id, title: title)
    }
    switch play.course.nextLesson {
    case (.review(.final), _)?, (.openDrill, _)?:
      return commands.coursework == nil ? "\(Review.finalTitle) (\(commands.finalReview))" : nil
    case (.openLesson(let next, _), let title)?: return "\(title) (\(commands.lesson(next)))"
    case (.review(.finishLine(_, let next?)), _)?:
      return "\(play.course.lessonTitle(next) ?? next) (\(commands.lesson(next)))"
    case (.review(.trackTest(let track)), let title)?: return "\(title) (\(commands.test(of: track)))"
    default: return nil
    }
  }

  private func describeChallenge(_ id: String, title: String) -> String {
    "\(title) (\(commands.challenge(id)))"
  }
}
