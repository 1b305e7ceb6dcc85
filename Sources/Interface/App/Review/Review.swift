import Documents
import Engine
import Lessons
import Panels
import Stage
import TUI

/// The screen for spaced review, the tests and the final review. It asks questions, sets any challenges,
/// and then says how it went.
package struct Review: Screen {
  package var dialogs: DialogStack = DialogStack()

  /// Which review to open.
  package enum Kind: Equatable, Sendable {
    case due
    /// The test of the chapter that contains the lesson with this ID.
    case chapterTest(lesson: String)
    case trackTest(CourseOutline.Track)
    /// The page that ends a part of a track, with the ID of the lesson to take next.
    case finishLine(CourseOutline.Part, next: String?)
    case final
  }

  /// What an open review is for, with what its first and last pages need to say.
  enum Purpose: Equatable, Sendable {
    /// Spaced review, with the number of questions that are due but have to wait for another sitting.
    case practice(laterCount: Int)
    /// A test, with the chapter's title and the IDs of its lessons.
    case chapterTest(title: String, lessons: [String])
    /// The test that ends a track. It explains its answers, so passing it doesn't complete any lessons.
    case trackTest(CourseOutline.Track, next: [NextStep], wasPassed: Bool)
    /// It asks nothing.
    case finishLine(CourseOutline.Part, next: [NextStep])
    /// The final review, with the number of lessons that the learner hasn't done.
    case final(unfinishedCount: Int)
  }

  /// A question, and what answering it will save.
  struct Item: Sendable {
    let question: Question
    let lesson: DocumentHeader
    /// What the answer is saved under, which is the lesson's id unless the question is a test's own.
    let progressKey: String
    let occasion: CourseProgress.Occasion
    /// Where the question is in its lesson, if it comes from one.
    var source: ReviewQuestion?
    /// Retires the rewritten question that this one replaces.
    var retirement: CourseProgress.Change?
  }

  /// A challenge, and the lesson that teaches what it takes.
  struct ChallengeItem: Sendable {
    let challenge: Challenge
    let lesson: DocumentHeader
  }

  enum Stage: Equatable, Sendable {
    /// The rules and the pass mark.
    case introduction
    case question(Int)
    /// The offer to start a challenge, which is played on the screen for runs.
    case challenge(Int)
    case results
    /// What someone who has passed a track's test can now do, and where they can go next.
    case ending
  }

  static let finalTitle = "Final review"

  /// The questions and challenges of this visit. The score also counts those of earlier ones.
  let items: [Item]
  let challenges: [ChallengeItem]
  let purpose: Purpose
  /// Whether answers and wins carry over to the next visit. A win then counts even if it took a hint, as it
  /// does in the saved progress.
  let isResumable: Bool
  private(set) var stage = Stage.introduction
  private(set) var score: ReviewScore
  /// The selected option, numbered from 1.
  private(set) var selectedOption: Int?
  /// Whether the current question has been answered, and its feedback is showing.
  private(set) var isScored = false
  /// The index of the visible sheet, on a page that doesn't fit on one.
  private(set) var sheet = 0
  /// The question's lesson, opened at its page, if that has a scene to show.
  @Boxed private(set) var picture: PlayScreen?
  /// Whether the current challenge has been won in a way that counts. Rewinding afterward doesn't undo that.
  private var hasWonChallenge = false
  /// Where the learner has chosen to go from the ending.
  private var destination: NextStep?
  package var statusText: StatusText = ""
  var size = Size(80, 24) {
    didSet { resizePicture(to: size) }
  }

  /// - Parameter savedScore: The score so far, in a test that can be left and resumed.
  init(_ items: [Item], challenges: [ChallengeItem], for purpose: Purpose, savedScore: ReviewScore? = nil) {
    self.items = items
    self.challenges = challenges
    self.purpose = purpose
    isResumable = savedScore != nil
    score = savedScore ?? ReviewScore(questionCount: items.count, challengeCount: challenges.count)
    if case .practice = purpose { enter(.question(0)) }
    if case .finishLine = purpose { enter(.ending) }
    statusText = instructions
  }

  var item: Item? { if case .question(let index) = stage { items[index] } else { nil } }
  var question: Question? { item?.question }
  package var menuItem: Menu.Item? {
    if case .finishLine(_, let next) = purpose { return (destination ?? next.first)?.menuItem }
    guard case .trackTest(_, let next, _) = purpose else { return nil }
    return (destination ?? (hasJustPassedTrack ? next.first : nil))?.menuItem ?? .trackTest
  }
  var hasJustPassedTrack: Bool {
    guard case .trackTest = purpose else { return false }
    return (stage == .results || stage == .ending) && score.isPassing
  }
  /// The places that the page offers a number for. A test that's been passed offers them before a retake.
  var nextSteps: [NextStep] {
    if case .finishLine(_, let next) = purpose { return next }
    guard case .trackTest(_, let next, let wasPassed) = purpose else { return [] }
    return stage == .ending || stage == .introduction && wasPassed ? next : []
  }
  var challenge: Challenge? {
    if case .challenge(let index) = stage { challenges[index].challenge } else { nil }
  }
  /// Whether this is a chapter's test, which never shows the right answers.
  var isTest: Bool { if case .chapterTest = purpose { true } else { false } }
  private var isTestUnderWay: Bool { hasPassMark && ![.introduction, .results, .ending].contains(stage) }
  private var isQuestionOpen: Bool { question != nil && !isScored }

  // MARK: Keys

  package enum Action: Sendable {
    /// The index counts from 0.
    case answer(index: Int)
    case clearSelection, proceed, skipChallenge
    /// Takes one of the next steps. The index counts from 0.
    case goOn(index: Int)
  }

  package var pageID: AnyHashable? {
    if case .question(let index) = stage { [index, isScored ? 1 : 0] } else { nil }
  }

  package var keymap: Keymap<Action> {
    var label = challenge == nil ? "continue" : "start"
    if !nextSteps.isEmpty, followingLesson == nil { label = stage == .ending ? "finish" : "retake" }
    let proceed = Binding("enter", label, .proceed, command: "next")
    var footer = [proceed]
    var others = [
      proceed, Binding("esc", "clear", .clearSelection),
      .unavailable("z", because: "An answer in a review can't be taken back."),
    ]
    if challenge != nil {
      let warning = isResumable ? nil : "The challenge will count as lost."
      footer.append(Binding("s", "skip", .skipChallenge, command: "skip", warning: warning))
    } else if let question, isQuestionOpen {
      footer = Binding.answers(count: question.options.count, selected: selectedOption.map { $0 - 1 }) {
        .answer(index: $0)
      }
      others.append(.unavailable("1-9", because: "There are \(question.options.count) options here."))
    } else if stage == .results {
      others += zip(1...9, score.lessonsToRevisit).map {
        Binding("\($0)", $1.title, request: .openLesson($1.id, step: nil))
      }
    }
    others += zip(1...9, nextSteps).map { Binding("\($0)", $1.label, .goOn(index: $0 - 1)) }
    let giveUp = Binding(
      "q", "give up", request: .leave, command: "quit",
      warning: isTest
        ? "Once you've answered a question, you can't take this test again until tomorrow."
        : "Next time, you'll start again from the first question.")
    return Keymap(footer: footer + [isTestUnderWay && !isResumable ? giveUp : .leave], others: others)
  }

  package mutating func perform(_ action: Action, on size: Size) -> [Request] {
    status = ""
    defer { if status.isEmpty { statusText = instructions } }
    switch action {
    case .answer(let index):
      selectedOption = index + 1
      return submit()
    case .clearSelection:
      if isQuestionOpen { selectedOption = nil }
      return []
    case .proceed: return proceed()
    case .skipChallenge: return advance()
    case .goOn(let index):
      destination = nextSteps[index]
      if case .lesson(let id, _) = destination { return [.openLesson(id, step: nil)] }
      return (destination?.track.map { [.record([.track($0.name)])] } ?? []) + [.openMenu]
    }
  }

  package mutating func handle(_ input: Key, on size: Size) -> [Request]? {
    let before = (sheet, selectedOption)
    switch input {
    case .up: moveSelection(by: -1)
    case .down: moveSelection(by: 1)
    case .left: scroll(by: -1)
    case .right, .pageDown:
      // Starting a test or a challenge can't be taken back, so that takes Enter.
      if isScored { return perform(.proceed, on: size) }
      scroll(by: 1)
    default:
      guard let step = input.scrollDistance(pageHeight: 1) else { return nil }
      scroll(by: step)
    }
    statusText =
      before == (sheet, selectedOption) && !input.isMouse ? StatusText(KeyAdvice.atEdge) : instructions
    return []
  }

  /// Moves the selection by `step` options, or scrolls if no unanswered question is showing.
  private mutating func moveSelection(by step: Int) {
    guard isQuestionOpen,
      let next = question?.options.indices.cycle(from: selectedOption.map { $0 - 1 }, by: step)
    else { return scroll(by: step) }
    selectedOption = next + 1
  }

  private mutating func scroll(by step: Int) { sheet = (sheet + step).clamped(toLast: lastSheet) }

  private var lastSheet: Int {
    LessonPane(view, theme: Theme()).sheets(in: ReviewPane.pageRect(of: self, in: Rect(size))).count - 1
  }

  // MARK: Moving on

  /// Scrolls through the page, or moves to the next one.
  private mutating func proceed() -> [Request] {
    if sheet < lastSheet {
      scroll(by: 1)
      return []
    }
    guard !isQuestionOpen else {
      status = "Pick an option first: press its number."
      return []
    }
    return (challenge?.id ?? followingLesson).map { [.openLesson($0, step: nil)] } ?? advance()
  }

  /// The ID of the lesson that a finish line leads to.
  private var followingLesson: String? { if case .lesson(let id, _)? = nextSteps.first { id } else { nil } }

  /// Notes whether the learner has won the current challenge, given the run that they're playing.
  mutating func observe(_ run: LessonRun?) {
    guard let win = run?.win else { return }
    if isResumable ? !win.isSolution : win.isUnaided { hasWonChallenge = true }
  }

  private mutating func submit() -> [Request] {
    guard let item, let selectedOption else { return [] }
    let option = item.question.options[selectedOption - 1]
    let answer = CourseProgress.Answer(
      lesson: item.progressKey, question: item.question.id, fingerprint: item.question.fingerprint,
      option: option.number, isCorrect: option.isCorrect, occasion: item.occasion)
    score.recordAnswer(from: item.lesson, isCorrect: option.isCorrect)
    isScored = true
    sheet = 0
    return [.record([.answer(answer), item.retirement].compactMap(\.self))] + (isTest ? advance() : [])
  }

  /// Moves to the next stage. Leaving a challenge scores it, so there's only one visit to each.
  mutating func advance() -> [Request] {
    switch stage {
    case .introduction where !items.isEmpty: enter(.question(0))
    case .question(let index) where index + 1 < items.count: enter(.question(index + 1))
    case .introduction, .question:
      // Don't make anyone solve a challenge for a test that they've already failed.
      enter(challenges.isEmpty || isTest && !score.hasEnoughAnswers ? .results : .challenge(0))
    case .challenge(let index):
      score.recordChallenge(from: challenges[index].lesson, isWon: hasWonChallenge)
      enter(index + 1 < challenges.count ? .challenge(index + 1) : .results)
    case .results where hasJustPassedTrack: enter(.ending)
    case .results, .ending: return [.leave]
    }
    statusText = instructions
    guard stage == .results, score.isPassing else { return [] }
    switch purpose {
    case .chapterTest(_, let lessons): return [.record(lessons.map(CourseProgress.Change.testOut))]
    case .trackTest(let track, let next, _):
      return [.record([.pass(track: track.name), .track((next.first?.track ?? track).name)])]
    case .practice, .finishLine, .final: return []
    }
  }

  private mutating func enter(_ stage: Stage) {
    self.stage = stage
    selectedOption = nil
    isScored = false
    hasWonChallenge = false
    sheet = 0
    picture = nil
    guard let source = item?.source, source.hasScene else { return }
    let lesson = source.lesson
    picture = PlayScreen(
      LessonRun(lesson, isPreview: true), LessonRun.makeSession(for: lesson), step: source.step)
    picture?.turnPage(.to(page: source.page))
    resizePicture(to: size)
  }

  private mutating func resizePicture(to size: Size) { picture?.size = size }

  // MARK: Instructions

  /// Whether the status line says more than which keys to press.
  var hasNews: Bool { !status.isEmpty && statusText != instructions }

  private var instructions: StatusText {
    switch stage {
    case .introduction where !nextSteps.isEmpty:
      "Press a number to go there, or \(key: .enter) to take the test again."
    case .introduction: "\(press: .enter) to start, or \(key: .leave) to go back."
    case .question where isScored: "\(press: .enter) to continue."
    case .question where selectedOption != nil: "\(press: .enter) to submit your answer."
    case .question: "Press an option's number."
    case .challenge: "\(press: .enter) to start the challenge, or \(key: .key("s")) to skip it."
    case .results where score.lessonsToRevisit.isEmpty:
      "\(press: .enter) to \(hasJustPassedTrack ? "continue" : "finish")."
    case .results:
      "Press a lesson's number to open it, or \(key: .enter) "
        + (hasJustPassedTrack ? "to continue." : "to finish.")
    case .ending:
      "Press a number to go there, or \(key: .enter) to \(followingLesson == nil ? "finish" : "continue")."
    }
  }

  // MARK: Drawing

  package mutating func resize(to size: Size, theme: Theme) { self.size = size }

  package func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    ReviewPane(self, theme: theme).draw(on: &canvas, in: Rect(canvas.size))
  }

  // MARK: Plain mode

  package func introduce() -> [ProseLine] {
    (["\(title). Type quit to stop."] + paragraphs).map(ProseLine.text)
  }

  package mutating func respond(to line: String) -> Reply {
    guard let key = Self.key(for: line.split { $0 == " " || $0 == ":" }.map(String.init)) else {
      return ([.text(isQuestionOpen ? "Type an option's number." : instructions.inPlainMode)], [])
    }
    if let step = key.digit.flatMap({ nextSteps[ifPresent: $0 - 1] }) {
      return ([.text("To go there, quit and run:"), .code(step.command)], [])
    }
    let old = self
    let requests = update(key, on: size)
    var output = requests.isEmpty ? [statusText.inPlainMode] : []
    if stage != old.stage {
      output = paragraphs
    } else if isScored, !old.isScored {
      output = [view.title] + PageNarration(view).changes(since: PageNarration(old.view))
    }
    return (output.map(ProseLine.text), requests)
  }

  /// Returns the key that a line stands for, or nil if it isn't valid input.
  private static func key(for words: [String]) -> Key? {
    switch words.first {
    case nil, "next": return .enter
    case "skip", "s": return .character("s")
    default:
      let keys = words.filter { $0 != "answer" }.map { Key($0) ?? .escape }
      return keys.count == 1 && keys[0].digit ?? 0 > 0 ? keys[0] : nil
    }
  }

  private var paragraphs: [String] {
    let view = view
    guard let quiz = view.quiz else {
      let lists = ReferenceCard(title: "", lines: view.recap).paragraphs.dropFirst()
      let heading = view.linksHeading.map { ["", $0] } ?? []
      return ["", view.title] + view.prose + lists + heading + numberedList(view.links) + [
        statusText.inPlainMode
      ]
    }
    let scene = picture.map { StatusReport($0).overview + [""] } ?? []
    return ["", "\(position).", ""] + scene + [quiz.prompt] + numberedList(quiz.options.map(\.text))
      + [isScored ? "You've answered this one. \(instructions.inPlainMode)" : "Type an option's number."]
  }
}
