import Engine
import Figures
import Lessons
import Sessions
import Stage

/// A lesson or free play in plain mode, where output is only ever appended.
///
/// It shares runs, recordings and progress with the full-screen interface. It doesn't depend on real time, so
/// the same input always gives the same output.
package struct PlainRun {
  @Boxed package private(set) var app: App
  package private(set) var isOver = false
  private var transcript: Transcript
  private let width: Int
  private var resumePoint: ResumePoint?
  /// Where free play has been recorded.
  private var recordingPath: String?
  private let commands: SuggestedCommands
  private var hasOfferedReplay = false

  /// - Parameters:
  ///   - app: An app that has a run open.
  ///   - options: What to add to any command that's suggested.
  package init(_ app: App, width: Int = PlainText.comfortableWidth, options: [String] = []) {
    self.app = app
    commands = SuggestedCommands(for: app, options: options)
    self.width = width
    transcript = Transcript(commands: commands)
  }

  /// See `PlainMode.retryWrites()`.
  mutating func retryWrites() -> Duration? {
    app.autosaver.retryIfDue()
    return app.autosaver.retryDelay
  }

  private var formatter: PlainText { PlainText(width: width, isASCII: app.theme.glyphs == .ascii) }

  package mutating func start(notice: String? = nil) -> [String] {
    let notices = formatter.lines(of: [notice, app.notice].compactMap { $0 })
    let opening = update { transcript, play in
      transcript.start(&play)
      return []
    }
    return notices + opening
  }

  package mutating func respond(to line: String) -> [String] {
    var leavesRun = false
    let output = update { transcript, play in
      let requests = transcript.handle(line, in: &play)
      leavesRun = requests.contains(where: \.switchesRun)
      return requests
    }
    guard leavesRun, !isOver, app.screens.depth == 1 || app.screens.hasDesign,
      let isDetour = app.play?.isDetour
    else { return output }
    transcript = Transcript(commands: commands)
    recordingPath = nil
    let opening = output + start()
    let isFaultKey = MoveKey.faults.contains { String($0.rawValue) == PlainInput.normalize(line) }
    return isDetour && isFaultKey ? opening + respond(to: line) : opening
  }

  /// See `PlainMode.followUp()`.
  mutating func followUp() -> [String] {
    guard !isOver, let play = app.play, play.coach.isDue(in: play) else { return [] }
    return update { transcript, play in
      transcript.coach(&play)
      return []
    }
  }

  package func echo(_ line: String) -> String { formatter.sanitized(line) }

  @discardableResult
  package mutating func close() -> String? {
    app.close()
    return app.finishSaving()
  }

  package var farewell: [String] {
    if let recordingPath, app.autosaver.recorder.failure == nil,
      RecordingSummary(reading: recordingPath)?.attempts.isEmpty == false
    {
      return formatter.lines(of: [
        "Recorded. Run this to play it back, or add --headless for just its results:"
      ])
        + ["  " + PlainText().sanitized("netsplit replay \(shellQuoted(recordingPath))")]
    }
    let replay = commands.replayAdvice(for: app)
    guard let resumePoint else { return replay }
    var advice =
      "Progress saved. Run this to resume at step \(resumePoint.stepNumber) of \(resumePoint.stepCount):"
    var command = commands.lesson(resumePoint.lessonID)
    if app.autosaver.tracker.failure != nil {
      advice = "Progress wasn't saved. Run this to return to the lesson:"
      if commands.coursework == nil { command += " --step \(resumePoint.stepID)" }
    }
    // A command that's wrapped can't be pasted.
    return replay + formatter.lines(of: [advice]) + ["  " + formatter.sanitized(command)]
  }

  /// Offers the lesson's replay, or tells it. The transcript can't, since it knows nothing of the files.
  private mutating func replayParagraphs(after requests: [Request]) -> [String] {
    if requests.contains(.watchLesson), let id = app.play?.lesson?.lesson.header.id {
      return PlainReplay.paragraphs(ofLesson: id, in: app)
    }
    let hasReplay = app.play?.course.hasReplay == true
    defer { hasOfferedReplay = hasReplay }
    return hasReplay && !hasOfferedReplay ? [PlainReplay.offer] : []
  }

  /// Applies a change to the run, and returns the lines that it added to the transcript.
  private mutating func update(_ change: (inout Transcript, inout PlayScreen) -> [Request]) -> [String] {
    var transcript = transcript
    var requests: [Request] = []
    var lesson: LessonRun?
    var waiting = app.waitingLessons
    let lastStep = app.autosaver.tracker.stepIndex
    let holdsPlace = app.autosaver.tracker.holdsPlace
    let outcome = app.updatePlay { play in
      requests = change(&transcript, &play)
      lesson = play.lesson
      // There's no player to open.
      return requests.filter { $0 != .watchLesson }
    }
    if !holdsPlace, let lesson, waiting.pop(rejoinedBy: lesson, from: lastStep) != nil {
      // The transcript describes a fresh page, but the app has gone back to the visit that was waiting.
      self.transcript = Transcript(commands: commands)
      return start()
    }
    var paragraphs = transcript.takeOutput() + replayParagraphs(after: requests) + app.autosaver.takeNotices()
    self.transcript = transcript
    resumePoint = lesson.flatMap { ResumePoint($0, progress: app.autosaver.progress) }
    if app.play?.isFreePlay == true { recordingPath = app.autosaver.recorder.path }
    if app.isInMenu || outcome == .quit { isOver = true }
    // Only the app knows whether a file was written, and it says so in the status line.
    if requests.contains(where: \.writesFile), let status = app.play?.status { paragraphs.append(status) }
    if requests.contains(.leave), app.play == nil, app.review == nil, app.drill == nil,
      !app.screens.hasDesign, !commands.isHosted
    {
      paragraphs.append(commands.menuAdvice)
    }
    let quotesPrograms = app.play?.world.hasPrograms == true
    return quotesPrograms ? formatter.lines(ofLiteral: paragraphs) : formatter.lines(of: paragraphs)
  }
}

extension Request {
  /// Whether it can put another run on the screen, which then has to be introduced.
  fileprivate var switchesRun: Bool {
    switch self {
    case .detour, .jump, .visitScenario, .leave: true
    default: false
    }
  }
}

/// Where an unfinished lesson will open next time.
private struct ResumePoint {
  let lessonID: String
  let stepID: String
  let stepNumber: Int
  let stepCount: Int

  init?(_ run: LessonRun, progress: CourseProgress) {
    guard !run.isReadToEnd, run.challenge == nil,
      let step = LessonBookmark(in: run.lesson, progress: progress).openingStep,
      let index = run.lesson.steps.firstIndex(where: { $0.id == step })
    else { return nil }
    lessonID = run.lesson.header.id
    stepID = step
    stepNumber = index + 1
    stepCount = run.lesson.steps.count
  }
}
