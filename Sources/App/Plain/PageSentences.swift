import Views
import Engine
import Lessons
import Sessions
import Wording

/// A page of a lesson in paragraphs, and what has changed on it.
struct PageSentences: Sendable {
  let view: LessonView
  /// Where in the lesson it is: step and page.
  let place: [Int]

  init(_ run: LessonRun, session: Session, next: String?) {
    view = LessonView(run, session: session, next: next)
    place = [run.stepIndex, run.pageIndex]
  }

  /// A page that belongs to no run of a lesson.
  init(_ view: LessonView, place: [Int]) {
    self.view = view
    self.place = place
  }

  /// Whether it is another page than that one.
  func isOther(than old: PageSentences?) -> Bool {
    old?.place != place || old?.view.isFinished != view.isFinished
  }

  // MARK: A page

  /// Everything on it; its step's title only where that is new.
  func all(after old: PageSentences? = nil) -> [String] {
    var out = view.followsSkip && old != nil ? ["You skipped that, so its result is hidden."] : []
    if view.isFinished { return out + finished }
    if old?.place.first != place.first || old?.view.isFinished == true {
      out += ["", "Step \(view.step) of \(view.stepCount): \(view.title)"]
    }
    for paragraph in view.prose { out += ["", paragraph] }
    out += ReferenceCard(title: "", lines: view.recap).paragraphs.dropFirst()
    if let instruction = view.instruction { out += ["", "Try: \(instruction)"] }
    for quiz in view.expected { out.append(committed(quiz)) }
    for quiz in view.scored { out += [""] + verdict(quiz) }
    let task = self.task
    if !task.isEmpty { out += [""] + task }
    for index in view.hints.indices { out += [hint(index)] }
    return out
  }

  /// What there is to do.
  var task: [String] {
    if let quiz = view.quiz { return question(quiz) }
    if let run = view.run {
      if view.isDone { return [runOver(run.name)] }
      return [
        "Watch the run \(run.name), which ends at \(run.end). Type play to run to the next key event, "
          + "step to advance one event, or press Enter to run to the end."
      ]
    }
    if let replay = view.replay {
      if view.isDone { return ["Replayed with \(replay.command). Press Enter to continue."] }
      if !replay.isReady { return ["The run \(replay.run) hasn't been played. Type previous to go back."] }
      return ["Type R to replay the run \(replay.run) with one setting changed: \(replay.command)."]
    }
    switch view.task {
    case .act: return ["Your turn: \(acts).", "Press Enter to continue."]
    case .await:
      return [
        view.isDone ? "Done. Press Enter to continue." : "Type play to let the run advance."
      ]
    case .goal(_, let isStretch): return goal(isStretch)
    case .read, .question, .run, .contrast: return ["Press Enter to continue."]
    }
  }
  private func runOver(_ name: String) -> String { "The run \(name) is over. \(Self.afterRun)" }
  private static let afterRun = "Press Enter to continue, or rewind with seek -1s or step back."
  /// That the run to watch has come to its end.
  private var over: String? {
    if let run = view.run { return runOver(run.name) }
    return view.replay.map { "That was the replay with \($0.command). \(Self.afterRun)" }
  }
  private var acts: String {
    view.commands.isEmpty ? "anything goes" : view.commands.joined(separator: ", ")
  }

  private func question(_ quiz: LessonView.Quiz) -> [String] {
    switch quiz.state {
    case .open:
      var out = ["\(quiz.isPrediction ? "Predict" : "Check"): \(quiz.prompt)"]
      out += numbered(quiz.options.map(\.text))
      return out + ["Type a number. Then press Enter, or say how sure you are, from 1 to 3."]
    case .committed: return ["\(quiz.prompt)"] + [committed(quiz)]
    case .scored: return verdict(quiz)
    }
  }
  private func committed(_ quiz: LessonView.Quiz) -> String {
    "You said: \(quiz.pickedText) Let's find out."
  }

  private func goal(_ isStretch: Bool) -> [String] {
    if view.isDone { return ["Goal reached. Press Enter to continue."] }
    let head = isStretch ? "Stretch goal (optional):" : "Goal:"
    let marks = view.parts.map { "- \($0.holds ? "done" : "open"): \($0.label)" }
    let help = "Type play to run to the next key event, step for one event, or seek +100ms to skip. "
    let rest = "Type status to see the current state" + (view.hasMoreHints ? ", or hint for a hint." : ".")
    return [head] + marks + [help + rest] + (isStretch ? ["Press Enter twice to skip it."] : [])
  }

  private func hint(_ index: Int) -> String { "Hint \(index + 1): \(view.hints[index])" }

  private var finished: [String] {
    var out = ["", view.ending] + view.tally.map { "- \($0)" }
    if let next = view.next { out.append("Next in the course: \(next)") }
    return out + ["Press Enter to quit, or type previous to go back."]
  }

  // MARK: Answers

  /// Whether it was so, and why: every option of a check, the picked and the right one of a prediction.
  private func verdict(_ quiz: LessonView.Quiz) -> [String] {
    var out = [quiz.verdict, quiz.prompt]
    for (index, option) in quiz.options.enumerated() {
      let isPicked = quiz.picked == index + 1
      if quiz.isPrediction, !isPicked, !option.isRight { continue }
      let sign = option.isRight ? "right" : "wrong"
      out.append("\(index + 1). \(option.text) (\(sign)\(isPicked ? ", your answer" : ""))")
      if !option.reason.isEmpty { out.append("   \(option.reason)") }
    }
    return out
  }

  // MARK: What is new

  /// What has changed since the same page looked like that.
  func news(since old: PageSentences) -> [String] {
    var out: [String] = []
    if let quiz = view.quiz, let before = old.view.quiz, quiz.state != before.state {
      out += quiz.state == .committed ? [committed(quiz)] : verdict(quiz)
      out.append("Press Enter to continue.")
    }
    if case .goal = view.task {
      for (part, old) in zip(view.parts, old.view.parts) where part.holds != old.holds {
        out.append(part.holds ? "Done: \(part.label)." : "No longer met: \(part.label).")
      }
      if view.isDone, !old.view.isDone { out.append("Goal reached. Press Enter to continue.") }
    }
    if view.isDone, !old.view.isDone, let over { out.append(over) }
    for quiz in view.scored where !old.view.scored.contains(quiz) { out += [""] + verdict(quiz) }
    for index in view.hints.indices.dropFirst(old.view.hints.count) { out.append(hint(index)) }
    if view.hints.count > old.view.hints.count, view.hasMoreHints { out.append("Type hint for another.") }
    if view.offersHint, !old.view.offersHint { out.append("Stuck? Type hint. There's no penalty.") }
    return out
  }
}

/// `1. first`, `2. second`: what a number chooses.
func numbered(_ texts: [String]) -> [String] { texts.enumerated().map { "\($0 + 1). \($1)" } }
