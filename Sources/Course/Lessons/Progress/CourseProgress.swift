import Engine

/// A learner's progress in lessons, challenges, labs, incidents and interviews.
///
/// This type does no I/O and reads no clock. Callers must back up a corrupt file before overwriting it.
package struct CourseProgress: VersionedJSON, Hashable, Sendable {
  /// How far the learner has gotten in a lesson.
  package enum State: Equatable, Sendable {
    case notStarted
    case inProgress(step: String)
    case done
  }

  /// One answer to a quiz question or prediction.
  package struct Answer: Codable, Hashable, Sendable {
    package fileprivate(set) var lesson: String
    package let question: String
    /// The question's fingerprint at the time.
    package let fingerprint: String
    /// The option's number in the lesson file, counting from 1.
    package let option: Int
    package let isCorrect: Bool
    package let occasion: Occasion

    package init(
      lesson: String, question: String, fingerprint: String, option: Int,
      isCorrect: Bool, occasion: Occasion
    ) {
      self.lesson = lesson
      self.question = question
      self.fingerprint = fingerprint
      self.option = option
      self.isCorrect = isCorrect
      self.occasion = occasion
    }

    /// Identifies the question as it was worded when it was answered. It equals `Question.key` until the
    /// question is edited.
    package var key: String { savedKey(question, fingerprint) }
    /// Whether the answer was given in the question's lesson, rather than in a review or a test.
    package var isFromLesson: Bool { occasion.kind != .review && occasion.kind != .test }
  }

  /// Where and when an answer was given.
  package struct Occasion: Codable, Hashable, Sendable {
    /// Whether the question was a prediction, a quiz in its lesson (`check`), or part of a review or of a
    /// test. Answers in a test stay out of spaced review.
    package enum Kind: String, CaseIterable, Codable, Sendable { case predict, check, review, test }
    package let kind: Kind
    /// The learner's local date, in days since 1970-01-01.
    package let day: Int
    /// How many other lessons the learner had finished by then.
    package let lessonsFinished: Int

    package init(_ kind: Kind, day: Int, lessonsFinished: Int) {
      self.kind = kind
      self.day = day
      self.lessonsFinished = lessonsFinished
    }
  }

  /// The learner's best result in a challenge.
  package struct Win: Codable, Hashable, Sendable {
    package let challenge: String
    package let moveCount: Int

    package init(challenge: String, moveCount: Int) {
      self.challenge = challenge
      self.moveCount = moveCount
    }
  }

  /// The progress within one lesson.
  struct LessonRecord: Codable, Hashable, Sendable {
    var lesson: String
    var step: String?
    /// The steps before that one which the learner jumped over. The file omits this if there are none.
    var missedSteps: [String]?
    /// How far the learner has come since going back from the last step. The file omits this until then.
    var rereadStep: String?
    /// Bookmarks that were replaced by a release whose lesson didn't have their steps. A newer release may.
    /// The file omits this if there are none.
    var displacedSteps: [String]?
    var isDone = false
    /// Whether the learner got to the end with goals left to reach.
    var isRead = false
    /// Whether the learner tested out of the lesson's chapter.
    var isTestedOut = false
    /// The goals reached so far. Finishing the lesson clears them.
    var goals: [String] = []
    /// The keys of the answered questions that reviews don't ask.
    var retiredQuestions: [String] = []
    /// The lessons that replaced this one, and have been given its progress. The record stays, in case the
    /// learner goes back to a course that still has it.
    var heirs: [String]?
  }

  /// One record per lesson, in the order they were first opened.
  private var records: [LessonRecord] = []
  /// Every answer ever given, oldest first.
  package private(set) var answers: [Answer] = []
  /// One result per challenge, in the order they were first won.
  package private(set) var wins: [Win] = []
  package private(set) var drills = DrillHistory()
  /// The name of the track that the learner last chose on the home screen.
  package private(set) var track: String?
  /// The names of the tracks whose tests the learner has passed. The file omits this until there is one.
  private var passedTracks: [String]?

  package init() {}

  package var isEmpty: Bool { applying([.track(nil)]) == CourseProgress() }
  /// The ids of all lessons with any progress, in the order they were first opened.
  package var lessonIDs: [String] { records.filter { $0.heirs == nil }.map(\.lesson) }

  package func state(of lesson: String) -> State {
    guard let record = records.first(where: { $0.lesson == lesson }) else { return .notStarted }
    if record.isDone || record.isTestedOut { return .done }
    guard let step = record.step else { return .notStarted }
    return .inProgress(step: step)
  }

  /// Whether the learner tested out of the lesson without ever finishing it.
  package func isOnlyTestedOut(_ lesson: String) -> Bool {
    records.contains { $0.lesson == lesson && $0.isTestedOut && !$0.isDone }
  }

  /// Whether the learner got to the end of the lesson, but hasn't reached all of its goals.
  package func isOnlyRead(_ lesson: String) -> Bool {
    state(of: lesson) != .done && records.contains { $0.lesson == lesson && $0.isRead }
  }

  /// Returns the id of the step to resume at, or nil to start from the beginning. A finished lesson has a
  /// current step only while the learner is retaking it.
  package func currentStep(in lesson: String) -> String? { records.first { $0.lesson == lesson }?.step }

  /// Returns the id of the step that the learner has reached since going back from the lesson's end.
  package func rereadStep(in lesson: String) -> String? { records.first { $0.lesson == lesson }?.rereadStep }

  /// Returns the ids of the lesson's bookmarks: the current one, and any from other versions of the lesson.
  func bookmarkedSteps(in lesson: String) -> [String] {
    let record = records.first { $0.lesson == lesson }
    return (record?.displacedSteps ?? []) + [record?.step].compactMap(\.self)
  }

  /// Returns the ids of the steps that the learner jumped over, and hasn't been back to.
  func missedSteps(in lesson: String) -> [String] { records.first { $0.lesson == lesson }?.missedSteps ?? [] }

  /// Returns the latest answer to each of a lesson's questions, ignoring reviews, tests, and answers to an
  /// earlier wording of the question.
  package func latestAnswers(in lesson: Lesson) -> [LessonRun.Answer] {
    lesson.questions.compactMap { question in
      answers(to: question, in: lesson.header.id).last(where: \.isFromLesson).map {
        LessonRun.Answer(
          question: question.id, option: $0.option, isCorrect: $0.isCorrect)
      }
    }
  }

  /// Returns every answer to a question in its current wording, oldest first.
  func answers(to question: Question, in lesson: String) -> [Answer] {
    answers.filter {
      $0.lesson == lesson && $0.question == question.id && $0.fingerprint == question.fingerprint
    }
  }

  /// Returns the keys of a lesson's answered questions that reviews don't ask.
  func retiredQuestions(in lesson: String) -> [String] {
    records.first { $0.lesson == lesson }?.retiredQuestions ?? []
  }

  /// Returns the number of finished lessons other than the given one.
  package func finishedCount(excluding lesson: String) -> Int {
    records.count { $0.isDone && $0.heirs == nil && $0.lesson != lesson }
  }

  /// Returns the goals reached in a lesson since it was last finished.
  package func reachedGoals(in lesson: String) -> [String] {
    records.first { $0.lesson == lesson }?.goals ?? []
  }

  package func hasPassed(track name: String) -> Bool { passedTracks?.contains(name) == true }

  package func win(of challenge: String) -> Win? { wins.first { $0.challenge == challenge } }

  /// Returns whether a result is the first in its challenge, or takes fewer moves than the best so far.
  package func isImproved(by result: Win) -> Bool {
    guard let best = win(of: result.challenge) else { return true }
    return result.moveCount < best.moveCount
  }

  // MARK: Changes

  /// A single update, as a value that can be applied both in memory and to the saved file. Unlabeled `String`
  /// values are lesson ids, except in the `goal` case, where the value is the goal's id.
  package enum Change: Hashable, Sendable {
    case reach(step: String, lesson: String)
    /// Keeps a bookmark whose step this version of the lesson doesn't have.
    case displace(step: String, lesson: String)
    /// Replaces the list of steps that the learner has jumped over.
    case miss(steps: [String], lesson: String)
    /// Sets or clears the place of a learner who has gone back from the end.
    case reread(step: String?, lesson: String)
    case finish(String)
    /// The learner got to the end with goals left to reach.
    case read(String)
    case testOut(String)
    case answer(Answer)
    case goal(String, lesson: String)
    /// Keeps the question with this key out of reviews, because it needs its lesson or has been rewritten.
    case retire(question: String, lesson: String)
    case win(Win)
    case forget(String)
    /// Passes the progress in a lesson or a challenge on to one that has replaced it, or part of it.
    case inherit(from: String, heir: String, split: LessonSplit?)
    /// The learner chose the track with this name.
    case track(String?)
    case pass(track: String)
    case merge(CourseProgress)
    case drill(DrillHistory.Attempt, replacing: SavedDrill)
  }

  package func applying(_ changes: [Change]) -> CourseProgress {
    changes.reduce(into: self) { $0.apply($1) }
  }

  package mutating func apply(_ change: Change) {
    switch change {
    case .reach(let step, let lesson): reach(step: step, of: lesson)
    case .displace(let step, let lesson): displace(step: step, of: lesson)
    case .miss(let steps, let lesson):
      records[recordIndex(for: lesson)].missedSteps = steps.isEmpty ? nil : steps
    case .reread(let step, let lesson): records[recordIndex(for: lesson)].rereadStep = step
    case .finish(let lesson): finish(lesson)
    case .read(let lesson): records[recordIndex(for: lesson)].isRead = true
    case .testOut(let lesson): testOut(of: lesson)
    case .answer(let answer): record(answer)
    case .goal(let goal, let lesson): reach(goal: goal, of: lesson)
    case .retire(let key, let lesson): retire(question: key, of: lesson)
    case .win(let win): record(win)
    case .forget(let lesson): forget(lesson)
    case .inherit(let old, let heir, let split): inherit(from: old, heir: heir, split: split)
    case .track(let name): track = name
    case .pass(let name): if !hasPassed(track: name) { passedTracks = (passedTracks ?? []) + [name] }
    case .merge(let other): merge(other)
    case .drill(let attempt, let previous): drills.record(attempt, replacing: previous)
    }
  }

  /// Returns the changes that bring progress along to the lessons and challenges that have new ids.
  package func changes(followingRenamesIn library: LessonLibrary) -> [Change] {
    (records.map(\.lesson) + wins.map(\.challenge)).flatMap { old -> [Change] in
      let heirs = library.successors[old] ?? []
      let renames = heirs.map { Change.inherit(from: old, heir: $0, split: nil) }
      guard !heirs.isEmpty, applying(renames) != self else { return [] }
      guard heirs.count > 1 else { return renames }
      // If a part has errors, the progress stays where it is until they're fixed.
      guard let split = try? LessonSplit(into: heirs.map { try library.lesson($0) }) else { return [] }
      return heirs.map { .inherit(from: old, heir: $0, split: split) }
    }
  }

  private mutating func inherit(from old: String, heir: String, split: LessonSplit?) {
    if let win = win(of: old) { record(Win(challenge: heir, moveCount: win.moveCount)) }
    guard let index = records.firstIndex(where: { $0.lesson == old }) else { return }
    var inherited = CourseProgress()
    func isInherited(_ answer: Answer) -> Bool {
      answer.lesson == old && (split?.lesson(asking: answer.question) ?? heir) == heir
    }
    inherited.answers = answers.filter(isInherited)
    for offset in inherited.answers.indices { inherited.answers[offset].lesson = heir }
    answers.removeAll(where: isInherited)
    let heirs = records[index].heirs ?? []
    if !heirs.contains(heir) {
      var share: LessonRecord? = records[index]
      if let split {
        let hasAnswers = inherited.answers.contains(where: \.isFromLesson)
        share = split.share(of: records[index], for: heir, hasAnswers: hasAnswers)
      }
      share?.lesson = heir
      inherited.records = [share].compactMap(\.self)
      records[index].heirs = heirs + [heir]
    }
    merge(inherited)
  }

  /// Records that the learner has reached a step.
  package mutating func reach(step: String, of lesson: String) {
    records[recordIndex(for: lesson)].step = step
  }

  private mutating func displace(step: String, of lesson: String) {
    let index = recordIndex(for: lesson)
    let steps = records[index].displacedSteps ?? []
    if !steps.contains(step) { records[index].displacedSteps = steps + [step] }
  }

  /// Records that the learner has reached a goal.
  package mutating func reach(goal: String, of lesson: String) {
    let index = recordIndex(for: lesson)
    if !records[index].goals.contains(goal) { records[index].goals.append(goal) }
  }

  private mutating func retire(question key: String, of lesson: String) {
    let index = recordIndex(for: lesson)
    if !records[index].retiredQuestions.contains(key) { records[index].retiredQuestions.append(key) }
  }

  /// Records that the learner has finished a lesson.
  package mutating func finish(_ lesson: String) {
    let index = recordIndex(for: lesson)
    records[index].step = nil
    records[index].missedSteps = nil
    records[index].rereadStep = nil
    records[index].displacedSteps = nil
    records[index].goals = []
    records[index].isDone = true
    records[index].isRead = false
    records[index].heirs = nil
  }

  /// Records that the learner has tested out of the lesson's chapter.
  package mutating func testOut(of lesson: String) { records[recordIndex(for: lesson)].isTestedOut = true }

  package mutating func record(_ answer: Answer) { answers.append(answer) }

  private mutating func record(_ win: Win) {
    guard isImproved(by: win) else { return }
    if let index = wins.firstIndex(where: { $0.challenge == win.challenge }) {
      wins[index] = win
    } else {
      wins.append(win)
    }
  }

  /// Removes everything recorded for a lesson, so that the learner starts it from scratch.
  package mutating func forget(_ lesson: String) {
    records.removeAll { $0.lesson == lesson }
    answers.removeAll { $0.lesson == lesson }
  }

  /// Merges in progress from another machine.
  ///
  /// A finished lesson stays finished. An unfinished one keeps its step, unless `other` has done more of
  /// it. An answer that appears in both counts once, and a challenge keeps its better result.
  package mutating func merge(_ other: CourseProgress) {
    for win in other.wins { record(win) }
    for name in other.passedTracks ?? [] { apply(.pass(track: name)) }
    drills.merge(other.drills)
    for record in other.records {
      let index = recordIndex(for: record.lesson)
      if record.isDone, !records[index].isDone { finish(record.lesson) }
      if record.isDone == records[index].isDone {
        if records[index].step == nil || other.workCount(in: record.lesson) > workCount(in: record.lesson) {
          records[index].step = record.step ?? records[index].step
          records[index].missedSteps = record.missedSteps
          records[index].rereadStep = record.rereadStep
        }
        for goal in record.goals { reach(goal: goal, of: record.lesson) }
        for step in record.displacedSteps ?? [] { displace(step: step, of: record.lesson) }
      }
      records[index].isRead = records[index].isRead || record.isRead
      records[index].isTestedOut = records[index].isTestedOut || record.isTestedOut
      for key in record.retiredQuestions { retire(question: key, of: record.lesson) }
    }
    var unmatchedCounts: [Answer: Int] = [:]
    for answer in answers { unmatchedCounts[answer, default: 0] += 1 }
    var missing: [Answer] = []
    for answer in other.answers {
      if let count = unmatchedCounts[answer], count > 0 {
        unmatchedCounts[answer] = count - 1
      } else {
        missing.append(answer)
      }
    }
    insert(missing)
  }

  /// Returns whether this has everything that `other` does, so that replacing it would lose no work.
  package func includes(_ other: CourseProgress, in library: LessonLibrary) -> Bool {
    let other = other.applying(other.changes(followingRenamesIn: library))
    let own = applying(changes(followingRenamesIn: library))
    var merged = own.applying([.merge(other)])
    for index in merged.records.indices.prefix(own.records.count) {
      let (record, theirs) = (own.records[index], other.currentStep(in: own.records[index].lesson))
      // Retaking a finished lesson isn't work that can be lost.
      if record.isDone { merged.records[index] = record }
      guard !record.isDone, let theirs, theirs != record.step else { continue }
      let steps = (try? library.lesson(record.lesson))?.steps.map(\.id) ?? []
      if steps.firstIndex(of: theirs) ?? 0 > steps.firstIndex(of: record.step ?? "") ?? 0 { return false }
    }
    return merged == own
  }

  /// Counts the goals reached and the questions answered, as a measure of how far along a lesson is.
  private func workCount(in lesson: String) -> Int {
    let questions = answers.filter { $0.lesson == lesson && $0.isFromLesson }.map(\.question)
    return reachedGoals(in: lesson).count + Set(questions).count
  }

  /// Inserts each answer after all answers from the same day or earlier.
  private mutating func insert(_ others: [Answer]) {
    var earlier: [Answer] = others.sorted { $0.occasion.day < $1.occasion.day }
    var newestFirst: [Answer] = []
    for answer in answers.reversed() {
      while let other = earlier.last, other.occasion.day >= answer.occasion.day {
        newestFirst.append(earlier.removeLast())
      }
      newestFirst.append(answer)
    }
    answers = earlier + newestFirst.reversed()
  }

  /// Returns the index of a lesson's record, creating the record if necessary.
  private mutating func recordIndex(for lesson: String) -> Int {
    if let index = records.firstIndex(where: { $0.lesson == lesson }) { return index }
    records.append(LessonRecord(lesson: lesson))
    return records.count - 1
  }

  // MARK: File format

  package static let format = FileFormat(format: "netsplit progress", version: 1)

  /// Rejects numbers that could overflow or index out of range, and names that aren't safe to print.
  package func validate() throws(FormatError) {
    func isValid(names: [String], counts: [Int]) -> Bool {
      !names.contains { $0.unicodeScalars.contains(where: isForbiddenInText) }
        && counts.allSatisfy { (0...9_999_999).contains($0) }
    }
    var seenLessons: Set<String> = []
    for (index, record) in records.enumerated() {
      guard isValid(names: [record.lesson, record.step ?? ""], counts: []),
        seenLessons.insert(record.lesson).inserted
      else { throw .invalidField("records.\(index)") }
    }
    for (index, answer) in answers.enumerated() {
      let counts = [answer.occasion.day, answer.occasion.lessonsFinished]
      guard isValid(names: [answer.lesson, answer.question], counts: counts), (1...9).contains(answer.option)
      else { throw .invalidField("answers.\(index)") }
    }
    for (index, win) in wins.enumerated() where !isValid(names: [win.challenge], counts: [win.moveCount]) {
      throw .invalidField("wins.\(index)")
    }
  }
}
