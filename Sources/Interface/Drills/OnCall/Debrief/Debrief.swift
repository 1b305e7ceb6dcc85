import App
import Documents
import Engine
import Incidents
import Lessons
import Stage
import TUI

/// Everything that follows a shift: the learner's diagnosis, and then the postmortem.
struct Debrief: Sendable {
  /// Something that only the drill can do.
  enum Order: Sendable {
    /// Go back to the console with this shift, for practice.
    case branch(Shift)
    /// Open the same alert with a different cause.
    case newCause
    case openLesson(String)
  }

  /// The lessons to review.
  let lessons: [(id: String, title: String)]
  private(set) var form: DiagnosisForm
  @Boxed private(set) var postmortem: Postmortem
  @Boxed private(set) var playhead: Playhead
  private(set) var page = PostmortemScreen.Page.score
  /// How many rows of the page's text are scrolled out of sight.
  private(set) var scroll = 0
  /// The index of the follow-up that the learner picked last.
  private var followUp: Int?

  /// - Parameter library: Supplies the titles of the lessons to review.
  init(_ shift: Shift, library: LessonLibrary?) {
    lessons = shift.incident.lessons.map { id in
      (id, library?.entries.first { $0.header?.id == id }?.header?.title ?? id)
    }
    form = DiagnosisForm(shift.incident.questions)
    let postmortem = Postmortem(shift)
    self.postmortem = postmortem
    playhead = Playhead(postmortem)
  }

  /// Whether the diagnosis is in. Until then, nothing gives the cause away.
  var isDiagnosed: Bool { form.isComplete }
  var findings: Findings { Findings(postmortem: postmortem, form: form, followUp: followUp) }
  var shift: Shift { postmortem.shift }

  // MARK: Saving

  private static let answerPrefix = "answer "

  /// What to add to the drill's record.
  var lines: [String] { form.answers.map { Self.answerPrefix + $0 } }

  /// Repeats one of `lines`. Returns false if it isn't an answer to the next question.
  mutating func restore(_ line: String) -> Bool {
    line.hasPrefix(Self.answerPrefix) && form.answer(String(line.dropFirst(Self.answerPrefix.count)))
  }

  /// Passing takes a passing rating, and getting most of the diagnosis right.
  var result: DrillResult? {
    guard isDiagnosed, postmortem.isRated else { return nil }
    let rating = postmortem.rating
    let ending = shift.restoredSecond.map { "\(rating); restored in \($0) s" } ?? "not restored"
    // An incident whose cause can't be removed mustn't rank below the others.
    let rank = rating == .mitigated && postmortem.handoff.isUnavoidable ? .resolved : rating
    var result = DrillResult(
      isPassed: findings.isPassed,
      summary: "\(ending); \(form.score) of \(form.questions.count) in the diagnosis",
      score: [rank.rawValue, form.score, -(shift.restoredSecond ?? 0)])
    if postmortem.isWorseThanNoAction, postmortem.ratingOfChanges.isPassing, findings.isUnderstood {
      result.passesOlderRules = true
    }
    return result
  }

  /// Does the replays that the result is waiting for.
  mutating func finishRating() { while !postmortem.isRated { postmortem.advance() } }

  /// The written postmortem, or nil until the diagnosis is in.
  var report: ReferenceCard? {
    guard isDiagnosed else { return nil }
    var findings = findings
    findings.postmortem.finish()
    let sections = [findings.summary, findings.timeline] + findings.all + [findings.followUpResult, review]
    return ReferenceCard(title: "Postmortem: \(shift.incident.title)", lines: sections.flatMap(\.lines))
  }

  var review: Findings.Section {
    let notes = zip(1..., lessons).map {
      Findings.Note(text: $1.title, mark: "\($0)", markRole: .accent, key: Key("\($0)"))
    }
    return Findings.Section("Lessons to review", notes)
  }

  // MARK: Time

  var isAnimating: Bool { playhead.isPlaying }

  /// The replays start during the diagnosis, so that most are done by the time the learner is.
  var hasPendingWork: Bool { !postmortem.isComplete || !playhead.isCaughtUp }

  mutating func doPendingWork() {
    if playhead.isCaughtUp { postmortem.advance() } else { playhead.catchUp(in: postmortem) }
  }

  mutating func tick(_ elapsed: Duration) { playhead.tick(elapsed) }

  // MARK: The screen

  func draw(on canvas: inout Canvas, theme: Theme, status: StatusText) {
    if isDiagnosed {
      PostmortemScreen(self, size: canvas.size, theme: theme).draw(on: &canvas, status: status)
    } else {
      form.draw(on: &canvas, heading: shift.ending, status: status, theme: theme)
    }
  }

  private var variation: String { shift.incident.alert.causes.count > 1 ? "cause" : "seed" }

  enum Action: Sendable {
    case answer(String)
    case undoAnswer
    case togglePlaying
    case movePlayhead(seconds: Int)
    case showPrevention
    case pickFollowUp(number: Int)
    case retry, newCause
  }

  var keymap: Keymap<Action> {
    typealias Binding = KeyBinding<Action>
    guard isDiagnosed else { return form.keymap }
    let second = playhead.second.clamped(toLast: lastOpenSecond)
    var moves = [
      Binding("r", "Try something else from \(second) s", .retry, command: "retry \(second)"),
      Binding("n", "Same alert, new \(variation)", .newCause, command: "next"),
    ]
    var others = [Binding.unavailable("z", because: "The result is final, so there's nothing to undo.")]
    if page == .story {
      others += zip(1...9, lessons).map { Binding("\($0)", $1.title, request: .openLesson($1.id, step: nil)) }
    }
    if page == .prevention {
      others += (1...9).prefix(shift.incident.followUps.count).map {
        Binding("\($0)", "try it", .pickFollowUp(number: $0))
      }
    } else if !shift.incident.followUps.isEmpty {
      moves.insert(Binding("p", "Prevent it", .showPrevention, command: "prevent"), at: 0)
    }
    let footer = [
      Binding("space", playhead.isPlaying ? "pause" : "run", .togglePlaying),
      Binding(",", "-1 s", .movePlayhead(seconds: -1)), Binding(".", "+1 s", .movePlayhead(seconds: 1)),
      Binding("left", "seek", .movePlayhead(seconds: -10)),
      Binding("right", "seek", .movePlayhead(seconds: 10)),
    ]
    return Keymap(moves: moves, barHeight: 1, footer: footer, others: others)
  }

  mutating func perform(_ action: Action) -> Order? {
    switch action {
    case .answer(let id): _ = form.answer(id)
    case .undoAnswer: form.goBack()
    case .togglePlaying: playhead.togglePlaying()
    case .movePlayhead(let seconds): playhead.move(by: seconds)
    case .showPrevention: show(.prevention)
    case .pickFollowUp(let number): _ = pickFollowUp(number)
    case .retry: return branch(at: playhead.second)
    case .newCause: return .newCause
    }
    return nil
  }

  /// Switches tabs, selects or scrolls. Returns false if the input does none of those.
  mutating func handle(_ input: Key, on size: Size) -> Bool {
    guard isDiagnosed else { return form.handle(input, heading: shift.ending, on: size) }
    let screen = PostmortemScreen(self, size: size, theme: Theme())
    if let next = screen.page(after: input == .enter ? .tab : input) {
      show(next)
    } else {
      guard let offset = screen.text.offset(after: input) else { return false }
      scroll = offset
    }
    return true
  }

  private mutating func show(_ page: PostmortemScreen.Page) {
    self.page = page
    scroll = 0
  }

  /// Starts to replay the incident with a follow-up in place. Returns false if none has this number.
  private mutating func pickFollowUp(_ number: Int) -> Bool {
    guard number > 0, number <= shift.incident.followUps.count else { return false }
    followUp = number - 1
    postmortem.request(.followUp(number - 1))
    return true
  }

  private var lastOpenSecond: Int { max(0, shift.second - 1) }

  /// Branches at the nearest second in which the incident was open.
  private mutating func branch(at second: Int) -> Order {
    playhead.move(by: 0)
    return .branch(postmortem.shift(at: max(0, min(second, lastOpenSecond))))
  }

  // MARK: Plain mode

  private var commands: ProseLine {
    let review = lessons.isEmpty ? "" : "`review NUMBER` to open a lesson, "
    return .text(
      "Type `show SECONDS` to see the true state that long after the page, `retry SECONDS` to try something "
        + "else from there, \(review)or `next` for the same alert with a new \(variation).")
  }

  mutating func introduce() -> [ProseLine] {
    guard isDiagnosed else { return (form.answers.isEmpty ? [.text(shift.ending)] : []) + form.lines }
    postmortem.finish()
    return [.heading("Postmortem: \(shift.incident.title)")] + (findings.all + [review]).flatMap(\.lines)
      + followUpMenu + [commands]
  }

  private var followUpMenu: [ProseLine] {
    guard !shift.incident.followUps.isEmpty else { return [] }
    return findings.followUps.lines + [
      .text("Type `prevent NUMBER` to replay the incident with one in place.")
    ]
  }

  /// During the diagnosis, returns nil for a line that isn't an answer, so that the console can respond.
  mutating func respond(to line: String) -> (lines: [ProseLine], order: Order?)? {
    let words = line.lowercased().split(separator: " ").map(String.init)
    guard let command = words.first else { return (isDiagnosed ? [commands] : form.lines, nil) }
    guard isDiagnosed else {
      if words.count == 1, form.respond(to: command) { return (introduce(), nil) }
      return Int(command) == nil
        ? nil : ([.text("There's no such option.")] + form.lines, nil)
    }
    switch (command, words.count == 2 ? Int(words[1]) : nil) {
    case ("next", _): return ([], .newCause)
    case ("prevent", let number) where !followUpMenu.isEmpty:
      guard let number, pickFollowUp(number) else { return (followUpMenu, nil) }
      postmortem.finish()
      return (findings.followUpResult.lines, nil)
    case ("postmortem", _): return (introduce(), nil)
    case ("retry", let second?) where (0...lastOpenSecond).contains(second): return ([], branch(at: second))
    case ("retry", _): return ([.text("`retry` takes a second from 0 to \(lastOpenSecond).")], nil)
    case ("show", let second?) where playhead.range.contains(second):
      let world = postmortem.shift(at: second).world
      return (world.diagram().sentences(in: world).map { .item($0) }, nil)
    case ("show", _):
      let range = playhead.range
      return ([.text("`show` takes a second from \(range.lowerBound) to \(range.upperBound).")], nil)
    case ("review", let number?) where number > 0 && number <= lessons.count:
      return ([], .openLesson(lessons[number - 1].id))
    case ("review", _) where !lessons.isEmpty: return (review.lines, nil)
    default: return ([commands], nil)
    }
  }
}
