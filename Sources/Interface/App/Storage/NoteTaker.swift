import Engine
import Figures
import Lessons
import Panels
import Sessions

/// Notices what a replay should show besides the moves: the views that the learner opens, and their
/// predictions.
struct NoteTaker {
  /// A view that's closed again sooner than this was only on the way to another.
  private static let minLook = Duration.milliseconds(700)

  /// The last view that the recording knows about, or nil if that's the one that the run opened with.
  private var recorded: OpenedView?
  /// The view that's open, if it's too early to tell whether the learner is looking at it.
  private var pending: (view: OpenedView, since: ContinuousClock.Instant)?
  private var notedPredictions: Set<String> = []

  /// Returns the lines to write before `runLines`, which are the run's own.
  mutating func lines(for play: PlayScreen, before runLines: [String], at now: ContinuousClock.Instant = .now)
    -> [String]
  {
    var lines = predictionLines(in: play.lesson)
    let current = OpenedView(in: play)
    let isNewRun = runLines.contains { $0.hasPrefix("run ") }
    if let (view, since) = pending,
      now - since >= Self.minLook || !isNewRun && (!runLines.isEmpty || current.time > view.time)
    {
      lines.append(view.line)
      recorded = view
      pending = nil
    }
    if isNewRun {
      recorded = nil
      pending = nil
    }
    // A replay opens with the usual picture, even if a scenario chose another.
    if current.looksLike(recorded ?? OpenedView(OpenedView(atStartOf: play).name, at: .zero)) {
      pending = nil
    } else if pending?.view.looksLike(current) != true {
      pending = (current, now)
    }
    return lines
  }

  private mutating func predictionLines(in lesson: LessonRun?) -> [String] {
    guard let lesson else { return [] }
    return lesson.scoredPredictions.filter { notedPredictions.insert($0).inserted }.compactMap { id in
      guard let question = lesson.question(id),
        let answer = question.options.first(where: { $0.number == lesson.answer(to: id)?.option }),
        let rightAnswer = question.options.first(where: \.isCorrect)
      else { return nil }
      return RecordedPrediction(question: question.prompt, answer: answer.text, rightAnswer: rightAnswer.text)
        .line
    }
  }
}

extension OpenedView {
  /// The name of an explanation, which isn't a panel of its own.
  static let explanationName = "why"

  /// Creates the view that's on the screen.
  init(in play: PlayScreen) {
    self.init(
      play.isExplaining ? Self.explanationName : play.workspace.stage.rawValue,
      node: play.controller.audience.node.map(play.roster.name),
      picture: play.controller.chosenPicture?.words ?? [],
      at: play.session.now)
  }

  /// Creates the view that a run opens with, in the picture that it has now.
  init(atStartOf play: PlayScreen) {
    self.init(
      (play.lesson == nil ? .diagram : play.workspace.lessonStage(in: play.context)).rawValue,
      picture: play.controller.chosenPicture?.words ?? [], at: .zero)
  }

  func picture(among pictures: PictureList) -> PictureChoice? {
    guard let pictureNumber else { return PictureChoice(words: picture) }
    return pictures.menu[ifPresent: pictureNumber - 1]?.choice
  }
}
