import Engine
import Lessons

/// Decides what to ask in a review or a test on a given day.
struct ReviewSchedule {
  /// The result of asking for a review.
  struct Opening {
    /// The review, or nil if there's nothing to ask.
    var review: Review?
    /// Why there's no review.
    var message: String?
    /// Retires the due questions that their lessons no longer ask.
    var changes: [CourseProgress.Change] = []
  }

  /// The most questions in one sitting. The rest stay due.
  private static let maxDueQuestions = 12
  /// A shorter review has no challenge.
  private static let minQuestionsForChallenge = 3
  private static let finalChallengeCount = 2

  let progress: CourseProgress
  let library: LessonLibrary
  /// The number of days since January 1, 1970, in the learner's time zone.
  let today: Int
  /// Makes each learner's tests different, so that nobody can pass with a friend's answer key.
  var testSeed: UInt64 = 0

  var dueCards: [ReviewDeck.Card] { deck.dueCards(on: today) }

  func open(_ kind: Review.Kind) -> Opening {
    switch kind {
    case .due: dueReview()
    case .chapterTest(let lesson): test(ofChapterOf: lesson)
    case .trackTest(let track): test(of: track)
    case .finishLine(let part, let next): finishLine(of: part, before: next)
    case .final: finalReview()
    }
  }

  private func finishLine(of part: CourseOutline.Part, before next: String?) -> Opening {
    let lesson: NextStep? = next.flatMap { id in library.title(of: id).map { .lesson(id: id, title: $0) } }
    let steps: [NextStep] = [lesson, .freePlay, .recordings].compactMap(\.self)
    var opening = Opening()
    opening.review = Review([], challenges: [], for: .finishLine(part, next: steps))
    return opening
  }

  private func dueReview() -> Opening {
    let cards = dueCards
    var opening = Opening()
    var items: [Review.Item] = []
    var questionsByLesson: [String: [ReviewQuestion]] = [:]
    for card in cards where items.count < Self.maxDueQuestions {
      // A lesson with errors keeps its cards until it's fixed.
      guard
        let questions = questionsByLesson[card.lesson] ?? (try? library.lesson(card.lesson))?.reviewQuestions
      else { continue }
      questionsByLesson[card.lesson] = questions
      let retirement = CourseProgress.Change.retire(question: card.answer.key, lesson: card.lesson)
      if let question = questions.first(where: { $0.question.key == card.answer.key }) {
        items.append(item(question, .review))
      } else if let question = replacement(for: card, among: questions, besides: items) {
        items.append(item(question, .review))
        items[items.count - 1].retirement = retirement
      } else {
        opening.changes.append(retirement)
      }
    }
    guard !items.isEmpty else {
      opening.message =
        opening.changes.isEmpty
        ? nothingDueMessage : "The questions that were due are no longer in the course."
      return opening
    }
    let laterCount = cards.count - items.count - opening.changes.count
    let doneLessons = items.map(\.lesson.id).filter { progress.state(of: $0) == .done }
    let challenges =
      items.count < Self.minQuestionsForChallenge ? [] : challenge(from: doneLessons, turn: today)
    opening.review = Review(items, challenges: challenges, for: .practice(laterCount: laterCount))
    return opening
  }

  /// Returns a question to ask instead of one that has been rewritten or removed. It's one that isn't
  /// scheduled yet, and it has the same id unless the learner has finished the lesson.
  private func replacement(
    for card: ReviewDeck.Card, among questions: [ReviewQuestion], besides items: [Review.Item]
  ) -> ReviewQuestion? {
    let takenKeys =
      deck.cards.filter { $0.lesson == card.lesson }.map(\.answer.key)
      + items.filter { $0.lesson.id == card.lesson }.map(\.question.key)
    let candidates = questions.filter { !takenKeys.contains($0.question.key) }
    return candidates.first { $0.question.id == card.question }
      ?? (progress.state(of: card.lesson) == .done ? candidates.first : nil)
  }

  /// A message that says when the next question is due, for days when there's nothing to review.
  private var nothingDueMessage: String {
    guard let wait = deck.timeUntilNextReview(from: today) else {
      return "Nothing to review yet: questions from your lessons will show up here."
    }
    let days = wait.days <= 1 ? "tomorrow" : "in \(wait.days) days"
    let lessons = counted(max(1, wait.lessons), "more lesson")
    return "Nothing is due. The next question comes up \(days), or after \(lessons)."
  }

  private func test(ofChapterOf id: String) -> Opening {
    let headers = library.chapter(of: id)
    let ids = headers.map(\.id)
    let lessons = ids.compactMap { try? library.lesson($0) }
    let attemptDays = ChapterTest.attemptDays(at: ids, in: progress)
    guard !attemptDays.contains(today) else {
      return Opening(message: "You've already taken this chapter's test today. Try again tomorrow.")
    }
    let questions = ChapterTest.questions(of: lessons, after: progress)
    guard questions.count >= ChapterTest.minQuestionCount, let chapter = headers.first?.chapter else {
      return Opening(message: "This chapter has too few questions for a test.")
    }
    let purpose = Review.Purpose.chapterTest(title: library.outline.chapter(chapter).title, lessons: ids)
    // A chapter's later lessons build on its earlier ones, so their challenges test the most.
    let challenges = challenge(from: ids.reversed(), turn: attemptDays.count)
    return Opening(review: Review(questions.map { item($0, .test) }, challenges: challenges, for: purpose))
  }

  private func test(of track: CourseOutline.Track) -> Opening {
    guard track.hasTest else { return Opening(message: "The \(track.name) track has no test.") }
    let isPassed = progress.hasPassed(track: track.name)
    let purpose = Review.Purpose.trackTest(
      track, next: NextStep.all(after: track, in: library), wasPassed: isPassed)
    do {
      if var test = try library.test(of: track) {
        test.seed = testSeed
        return Opening(review: resume(test, for: purpose, isPassed: isPassed))
      }
    } catch {
      return Opening(message: error.lines.first)
    }
    let lessons = track.lessons.compactMap { try? library.lesson($0) }
    let items = ChapterTest.questions(oneFromEach: lessons, after: progress).map { item($0, .review) }
    guard !items.isEmpty else { return Opening(message: "This track has no questions for a test.") }
    return Opening(review: Review(items, challenges: [], for: purpose))
  }

  /// Opens a track's own test where the learner left it. The questions start over once they've all been
  /// answered, unless those answers can still lead to a pass.
  private func resume(_ test: TrackTest, for purpose: Review.Purpose, isPassed: Bool) -> Review {
    var wins = ReviewScore(questionCount: test.sections.count, challengeCount: test.challenges.count)
    var challenges: [Review.ChallengeItem] = []
    for item in test.challenges {
      if progress.win(of: item.content.id) == nil {
        challenges.append(Review.ChallengeItem(challenge: item.content, lesson: item.lesson))
      } else {
        wins.recordChallenge(from: item.lesson, isWon: true)
      }
    }
    var sitting = test.latestSitting(in: progress)
    var score = wins
    for result in sitting.results { score.recordAnswer(from: result.lesson, isCorrect: result.isCorrect) }
    if sitting.remaining.isEmpty, !score.hasEnoughAnswers || score.isPassing && isPassed {
      sitting = test.newSitting(after: progress)
      score = wins
    }
    let occasion = CourseProgress.Occasion(
      .test, day: today, lessonsFinished: progress.finishedCount(excluding: test.progressKey))
    let items = sitting.remaining.map {
      Review.Item(question: $0.content, lesson: $0.lesson, progressKey: test.progressKey, occasion: occasion)
    }
    return Review(items, challenges: challenges, for: purpose, savedScore: score)
  }

  private func finalReview() -> Opening {
    let ids = library.course.map(\.id)
    let lessons = ids.compactMap { try? library.lesson($0) }
    let items = FinalReview.questions(of: lessons, after: progress, today: today).map { item($0, .review) }
    guard !items.isEmpty else { return Opening(message: "These lessons have no questions to review.") }
    let unfinishedCount = ids.count { progress.state(of: $0) != .done }
    var challenges: [Review.ChallengeItem] = []
    // The questions start with the learner's weakest chapters.
    for item in items where challenges.count < Self.finalChallengeCount {
      guard !challenges.contains(where: { $0.lesson.chapter == item.lesson.chapter }) else { continue }
      challenges += challenge(from: library.chapter(of: item.lesson.id).map(\.id).reversed(), turn: today)
    }
    return Opening(
      review: Review(items, challenges: challenges, for: .final(unfinishedCount: unfinishedCount)))
  }

  /// Returns one of these lessons' challenges, or none if they have none. It's one that the learner hasn't
  /// won, if possible, and successive turns get different ones.
  private func challenge(from lessons: [String], turn: Int) -> [Review.ChallengeItem] {
    let all = lessons.flatMap(library.challenges(ofLesson:)).filter { !$0.isDesign }
    let unwon = all.filter { progress.win(of: $0.id) == nil }
    let candidates = unwon.isEmpty ? all : unwon
    guard !candidates.isEmpty else { return [] }
    let challenge = candidates[turn % candidates.count]
    let lesson = library.entries.first { $0.header?.id == challenge.lesson }?.header
    return lesson.map { [Review.ChallengeItem(challenge: challenge, lesson: $0)] } ?? []
  }

  private func item(_ question: ReviewQuestion, _ kind: CourseProgress.Occasion.Kind) -> Review.Item {
    let lesson = question.lesson.header
    let finishedCount = progress.finishedCount(excluding: lesson.id)
    let varied = question.varied(after: progress, seed: kind == .test ? testSeed : 0)
    return Review.Item(
      question: varied.question, lesson: lesson, progressKey: lesson.id,
      occasion: CourseProgress.Occasion(kind, day: today, lessonsFinished: finishedCount), source: question)
  }

  /// The questions that the learner has answered, limited to lessons that still exist.
  private var deck: ReviewDeck {
    var deck = ReviewDeck(progress)
    let lessonIDs = Set(library.course.map(\.id))
    deck.cards.removeAll { !lessonIDs.contains($0.lesson) }
    return deck
  }
}
