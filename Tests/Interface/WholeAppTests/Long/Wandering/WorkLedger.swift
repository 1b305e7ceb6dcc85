import Lessons

/// What a wanderer remembers doing in one lesson, to hold the saved progress to.
struct WorkLedger {
  /// The latest option that they chose for each question.
  var answers: [String: Int] = [:]
  /// The goals that they've won since they last finished the lesson.
  var wins: Set<String> = []
  /// The index of the furthest step on which they've made a move, or to which they've turned.
  var furthestStep = 0
  /// The goals that they had won when they finished it.
  private var earlierWins: Set<String> = []
  private var bookmark = 0

  func hasEverWon(_ goal: String) -> Bool { wins.contains(goal) || earlierWins.contains(goal) }

  /// Returns what's wrong with the progress, if anything.
  ///
  /// - Parameter hasWorked: False if they've only jumped around since the last audit.
  mutating func audit(_ progress: CourseProgress, of id: String, hasWorked: Bool) -> String? {
    for (question, option) in answers.sorted(by: <)
    where progress.answers.last(where: { $0.lesson == id && $0.question == question })?.option != option {
      return "the answer to \(question) is lost"
    }
    let step = progress.currentStep(in: id)
    if progress.state(of: id) == .done, step == nil, furthestStep == WanderedLesson.steps.count - 1,
      WanderedLesson.goals.allSatisfy(hasEverWon)
    {
      // A finished lesson starts over.
      earlierWins.formUnion(wins)
      wins = []
      furthestStep = 0
      bookmark = 0
    }
    if progress.state(of: id) == .done, earlierWins.isEmpty { return "it's finished without the work" }
    for goal in WanderedLesson.goals {
      let isSaved = progress.reachedGoals(in: id).contains { $0.hasPrefix(goal) }
      if wins.contains(goal), !isSaved { return "the win of \(goal) is lost" }
      if isSaved, !hasEverWon(goal) { return "\(goal) counts without a win" }
    }
    let saved = step.flatMap(WanderedLesson.steps.firstIndex) ?? 0
    defer { bookmark = saved }
    if saved < bookmark { return "the bookmark went back from step \(bookmark + 1) to \(saved + 1)" }
    if saved < furthestStep { return "the bookmark is at step \(saved + 1), not \(furthestStep + 1)" }
    return saved > bookmark && !hasWorked ? "a jump moved the bookmark to step \(saved + 1)" : nil
  }
}
