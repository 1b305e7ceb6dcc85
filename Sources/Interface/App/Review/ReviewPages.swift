import Documents
import Engine
import Lessons
import Panels

/// What each stage of a review says.
extension Review {
  static let scheduleSummary =
    "Questions you get right come back less often. Missed ones return tomorrow or after two lessons."

  var title: String {
    switch purpose {
    case .practice: "Review"
    case .chapterTest(let chapter, _): "Chapter test: \(chapter)"
    case .trackTest(let track, _, _): track.testTitle
    case .finishLine(let part, _): part.heading
    case .final: Self.finalTitle
    }
  }

  /// Where the learner is, such as `Question 2 of 8`. It's empty on the first and last pages.
  var position: String {
    switch stage {
    case .question(let index):
      "Question \(score.questionCount - items.count + index + 1) of \(score.questionCount)"
    case .challenge(let index):
      "Challenge \(score.challengeCount - challenges.count + index + 1) of \(score.challengeCount)"
    case .introduction, .results, .ending: ""
    }
  }

  var view: LessonView {
    switch stage {
    case .introduction where nextSteps.isEmpty: page("Before you start", introduction)
    case .introduction, .ending: ending
    case .question(let index): page(for: items[index])
    case .challenge(let index): page(for: challenges[index].challenge)
    case .results: page(verdict, results, links: score.lessonsToRevisit.map(\.title))
    }
  }

  private func page(_ heading: String, _ prose: [String], links: [String] = []) -> LessonView {
    var view = LessonView(lesson: title, title: heading, step: 1, of: 1)
    view.prose = prose
    view.links = links
    return view
  }

  private var ending: LessonView {
    let (feat, advice, skills): (String, String, [String]) =
      switch purpose {
      case .trackTest(let track, _, _):
        ("finished the \(track.name) track", track.closingAdvice ?? "", track.skills)
      case .finishLine(let part, _):
        ("reached the finish line", part.advice, part.skills)
      default: ("", "", [])
      }
    var view = page("You've \(feat)", advice.isEmpty ? [] : [advice], links: nextSteps.map(\.label))
    if !skills.isEmpty { view.recap = [.heading("You can now")] + skills.map(ProseLine.item) }
    view.linksHeading = "Where next?"
    return view
  }

  private func page(for item: Item) -> LessonView {
    // A lesson's title often names the answer.
    var view = page(isScored ? "From the lesson: \(item.lesson.title)" : "Question", [])
    var quiz = LessonView.Quiz(
      item.question.prompt,
      item.question.options.map {
        LessonView.Quiz.Option($0.text, reason: $0.reason, isCorrect: $0.isCorrect)
      },
      isPrediction: false)
    quiz.picked = selectedOption
    if isScored { quiz.state = .scored }
    view.quiz = quiz
    view.isTaskDone = isScored
    return view
  }

  private func page(for challenge: Challenge) -> LessonView {
    let rule =
      isResumable
      ? "It counts if you win it yourself, in any number of moves. You can rewind, restart and ask for a "
        + "hint, or leave it for another day."
      : "It counts if you win without a hint or the solution, in any number of moves. You can rewind and "
        + "restart as often as you like, but leaving it ends your turn."
    return page("Challenge: \(challenge.title)", [challenge.summary, rule])
  }

  private var allQuestions: String { counted(score.questionCount, "question") }
  private var allChallenges: String { counted(score.challengeCount, "challenge") }

  /// What a resumed test already counts, or nil if there's nothing.
  private var savedWork: String? {
    let answerCount = score.questionCount - items.count
    let parts = [
      answerCount > 0 ? "answered \(counted(answerCount, "question")) (\(score.correctCount) right)" : nil,
      score.wonCount > 0 ? "won \(counted(score.wonCount, "challenge"))" : nil,
    ].compactMap(\.self)
    return parts.isEmpty ? nil : "So far, you've \(parts.joined(separator: " and "))."
  }

  private var introduction: [String] {
    let hintRule = isResumable ? "" : " without a hint"
    let wins = score.challengeCount == 0 ? "" : ", and win **\(allChallenges)**\(hintRule)"
    let rule = "To pass, get **\(score.passMark) of \(allQuestions)** right\(wins)."
    switch purpose {
    case .practice, .finishLine: return []
    case .chapterTest(_, let lessons):
      return [
        "Already know this chapter? Pass its test, and its \(counted(lessons.count, "lesson")) "
          + "count as done.",
        rule,
        "You won't see the answers, only which lessons to revisit. You get one attempt a day, which starts "
          + "with your first answer.",
      ]
    case .trackTest where isResumable:
      return [
        "This test puts the track's ideas in situations that you haven't seen. Each answer is explained as "
          + "you go.",
        rule, "You can leave at any time, and pick up where you left off.",
      ] + [savedWork].compactMap(\.self)
    case .trackTest:
      return ["These questions come from across the track, and each answer is explained as you go.", rule]
    case .final(let unfinishedCount):
      let warning = "It also covers the \(counted(unfinishedCount, "lesson")) that you haven't done yet."
      return ["This review spans the whole course, and starts with what you got wrong before.", rule]
        + (unfinishedCount > 0 ? [warning] : [])
    }
  }

  var hasPassMark: Bool { if case .practice = purpose { false } else { true } }
  private var verdict: String {
    guard hasPassMark else { return "Review complete" }
    return score.isPassing ? "Passed" : "Not passed yet"
  }

  private var results: [String] {
    var tally = "You got **\(score.correctCount) of \(allQuestions)** right."
    if hasPassMark { tally += " The pass mark is \(score.passMark)." }
    if !score.challengeResults.isEmpty {
      tally += " You won **\(score.wonCount) of \(allChallenges)**\(isResumable ? "" : " without help")."
      if !score.isPassing, score.hasEnoughAnswers, hasPassMark { tally += " Passing takes every challenge." }
    }
    return [tally, outcome] + (score.lessonsToRevisit.isEmpty ? [] : ["Worth another look:"])
  }

  /// What follows from the score.
  private var outcome: String {
    switch purpose {
    case .practice(let laterCount):
      let later = " \(counted(laterCount, "more question is", plural: "more questions are")) due."
      return Self.scheduleSummary + (laterCount > 0 ? later : "")
    case .finishLine: return ""
    case .chapterTest:
      return score.isPassing
        ? "Every lesson in this chapter now counts as done." : "You can take the test again tomorrow."
    case .trackTest where isResumable && !score.isPassing:
      if score.hasEnoughAnswers {
        return "Your answers are saved, so next time you'll go straight to what's left."
      }
      return "Take it again when you're ready, with other questions."
        + (score.wonCount > 0 ? " A challenge that you've won stays won." : "")
    case .trackTest(let track, _, _):
      return score.isPassing ? "That completes the \(track.name) track." : "Take it again when you're ready."
    case .final where !score.isPassing: return "Take it again when you're ready."
    case .final(unfinishedCount: 0):
      return "This is the end of the course."
    case .final(let count): return "You still have \(counted(count, "lesson")) to go."
    }
  }
}
