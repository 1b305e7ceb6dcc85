import Engine

/// The learner's progress in the course. Its text form has one entry on each line.
///
/// It reads no file and no clock. The code that writes the file must keep a copy of one that is damaged.
package struct Progress: Hashable, Sendable {
  package enum State: Equatable, Sendable {
    case untouched
    case at(step: String)
    case done
  }
  /// An answer to a question, with the number of the option in the lesson and the confidence from 1 to 3.
  package struct Answer: Hashable, Sendable {
    package fileprivate(set) var lesson: String
    package let question: String
    package let option: Int
    /// nil if the learner didn't say.
    package let sure: Int?
    package let isRight: Bool
    /// nil if an older version of the program wrote the answer.
    package let occasion: Occasion?
    package init(
      lesson: String, question: String, option: Int, sure: Int?, isRight: Bool, occasion: Occasion? = nil
    ) {
      self.lesson = lesson
      self.question = question
      self.option = option
      self.sure = sure
      self.isRight = isRight
      self.occasion = occasion
    }
  }
  /// Where and when an answer was given.
  package struct Occasion: Hashable, Sendable {
    package enum Kind: String, CaseIterable, Sendable { case predict, check, review }
    package let kind: Kind
    /// The learner's local date, in days since 1970-01-01.
    package let day: Int
    /// The number of other lessons that were finished at that time.
    package let finished: Int
    package init(_ kind: Kind, day: Int, finished: Int) {
      self.kind = kind
      self.day = day
      self.finished = finished
    }
  }
  private struct Place: Hashable, Sendable {
    var lesson: String
    var step: String?
    var isDone = false
    /// Whether the learner passed the test of the lesson's chapter.
    var isTested = false
    /// The number of hints that the learner asked for.
    var hints = 0
    /// The goals that the learner has reached since the lesson was begun.
    var goals: [String] = []
  }
  /// The lessons in the order in which they were first opened.
  private var places: [Place] = []
  /// All answers. The latest answer to a question comes last.
  package private(set) var answers: [Answer] = []

  package init() {}

  package var isEmpty: Bool { places.isEmpty && answers.isEmpty }
  /// The ids of all lessons with an entry, in the order in which they were first opened.
  package var lessons: [String] { places.map(\.lesson) }

  package func state(of lesson: String) -> State {
    guard let place = places.first(where: { $0.lesson == lesson }) else { return .untouched }
    return place.isDone || place.isTested ? .done : place.step.map { .at(step: $0) } ?? .untouched
  }
  /// Whether the lesson counts as done only because of its chapter's test.
  package func isTestedOnly(_ lesson: String) -> Bool {
    places.contains { $0.lesson == lesson && $0.isTested && !$0.isDone }
  }
  /// Returns the step at which the learner goes on, also in a finished lesson; nil for the beginning.
  package func step(in lesson: String) -> String? { places.first { $0.lesson == lesson }?.step }

  /// Returns the last answer to each question of a lesson, without the answers in the review.
  package func answers(in lesson: String) -> [LessonRun.Answer] {
    var last: [LessonRun.Answer] = []
    for answer in answers where answer.lesson == lesson && answer.occasion?.kind != .review {
      last.removeAll { $0.question == answer.question }
      last.append(
        LessonRun.Answer(
          question: answer.question, option: answer.option, sure: answer.sure, isRight: answer.isRight))
    }
    return last
  }

  /// The lessons in which the learner asked for hints, with the number of hints.
  package var hints: [(lesson: String, count: Int)] {
    places.filter { $0.hints > 0 }.map { ($0.lesson, $0.hints) }
  }

  /// Returns the number of finished lessons, without this one.
  package func finished(besides lesson: String) -> Int {
    places.count { $0.isDone && $0.lesson != lesson }
  }

  /// Returns the goals of a lesson that were reached, until the lesson is finished.
  package func goals(in lesson: String) -> [String] { places.first { $0.lesson == lesson }?.goals ?? [] }

  // MARK: what happens

  /// One change of the progress, which the program applies both in memory and in the file.
  package enum Change: Hashable, Sendable {
    case reach(step: String, lesson: String)
    case finish(String)
    case test(String)
    case answer(Answer)
    case hint(String)
    case goal(String, lesson: String)
    case forget(String)
    case merge(Progress)
    /// Moves entries from lessons' former ids, the keys, to their current ones.
    case rename([String: String])
  }

  package mutating func apply(_ change: Change) {
    switch change {
    case .reach(let step, let lesson): reach(step: step, of: lesson)
    case .finish(let lesson): finish(lesson)
    case .test(let lesson): test(lesson)
    case .answer(let answer): note(answer)
    case .hint(let lesson): places[index(of: lesson)].hints += 1
    case .goal(let goal, let lesson): reach(goal: goal, of: lesson)
    case .forget(let lesson): forget(lesson)
    case .merge(let other): merge(other)
    case .rename(let ids): rename(ids)
    }
  }

  /// Records that the learner has reached a step.
  package mutating func reach(step: String, of lesson: String) { places[index(of: lesson)].step = step }

  /// Records that the learner has reached a goal.
  package mutating func reach(goal: String, of lesson: String) {
    let index = index(of: lesson)
    if !places[index].goals.contains(goal) { places[index].goals.append(goal) }
  }

  /// Records that the learner has finished a lesson.
  package mutating func finish(_ lesson: String) {
    let index = index(of: lesson)
    places[index].step = nil
    places[index].goals = []
    places[index].isDone = true
  }

  /// Records that the learner has passed the test of the lesson's chapter.
  package mutating func test(_ lesson: String) { places[index(of: lesson)].isTested = true }

  package mutating func note(_ answer: Answer) { answers.append(answer) }

  /// Removes all entries of a lesson, so that the learner begins it anew.
  package mutating func forget(_ lesson: String) {
    places.removeAll { $0.lesson == lesson }
    answers.removeAll { $0.lesson == lesson }
  }

  /// Merges the progress that another machine has written. A finished lesson stays finished. If both have a
  /// step for a lesson, the other machine's step is used. An answer that both have counts once.
  package mutating func merge(_ other: Progress) {
    for place in other.places {
      let index = index(of: place.lesson)
      places[index].isDone = places[index].isDone || place.isDone
      places[index].isTested = places[index].isTested || place.isTested
      places[index].hints = max(places[index].hints, place.hints)
      places[index].step = place.step ?? (place.isDone ? nil : places[index].step)
      for goal in place.goals { reach(goal: goal, of: place.lesson) }
    }
    var known: [Answer: Int] = [:]
    for answer in answers { known[answer, default: 0] += 1 }
    for answer in other.answers {
      if let count = known[answer], count > 0 { known[answer] = count - 1 } else { insert(answer) }
    }
  }

  /// Moves entries from former ids to current ones. Where a lesson has both, the current id's step wins.
  package mutating func rename(_ ids: [String: String]) {
    var renamed = Progress()
    for var place in places {
      guard let id = ids[place.lesson] else { continue }
      place.lesson = id
      renamed.places.append(place)
    }
    var current = Progress()
    current.places = places.filter { ids[$0.lesson] == nil }
    renamed.merge(current)
    places = renamed.places
    for index in answers.indices {
      answers[index].lesson = ids[answers[index].lesson] ?? answers[index].lesson
    }
  }

  /// Inserts an answer behind all answers of the same day or an earlier one.
  private mutating func insert(_ answer: Answer) {
    let day = answer.occasion?.day ?? 0
    let last = answers.lastIndex { ($0.occasion?.day ?? 0) <= day }
    answers.insert(answer, at: last.map { $0 + 1 } ?? 0)
  }

  private mutating func index(of lesson: String) -> Int {
    if let index = places.firstIndex(where: { $0.lesson == lesson }) { return index }
    places.append(Place(lesson: lesson))
    return places.count - 1
  }

  // MARK: text

  private static let version = "5"
  /// The versions that can be parsed. Version 1 has one answer for each question and no occasions, version 2
  /// has no hints, version 3 has no goals, and version 4 requires a confidence. The text has the oldest
  /// version that can hold it, so that an older program can read it.
  private static let readable = ["1", "2", "3", "4", version]
  private static let verbs = ["at", "done", "tested", "answer", "hints", "goal"]
  private static let mostLines = 100_000

  private var oldestSufficientVersion: String {
    if answers.contains(where: { $0.sure == nil }) { return Progress.version }
    if places.contains(where: { !$0.goals.isEmpty }) { return "4" }
    return hints.isEmpty ? "2" : "3"
  }

  /// The progress as text, which parses to an equal value.
  package var text: String {
    var lines = ["netsplit progress \(oldestSufficientVersion)"]
    for place in places {
      if place.isDone { lines.append("done \(place.lesson)") }
      if place.isTested { lines.append("tested \(place.lesson)") }
      if let step = place.step { lines.append("at \(place.lesson) \(step)") }
      if place.hints > 0 { lines.append("hints \(place.lesson) \(place.hints)") }
      lines += place.goals.map { "goal \(place.lesson) \($0)" }
    }
    for answer in answers {
      let verdict = answer.isRight ? "right" : "wrong"
      let sure = answer.sure.map { " sure \($0)" } ?? ""
      let occasion = answer.occasion.map { " \($0.kind.rawValue) day \($0.day) finished \($0.finished)" }
      lines.append(
        "answer \(answer.lesson) \(answer.question) \(answer.option)\(sure) \(verdict)"
          + (occasion ?? ""))
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Parses the text form.
  ///
  /// - Throws: A diagnostic if the text is damaged, or if a newer version of the program wrote it.
  package init(parsing text: String) throws(Diagnostic) {
    var number = 0
    guard text.isEmpty || text.utf8.last == 0x0A else {
      let count = text.utf8.count { $0 == 0x0A } + 1
      throw Diagnostic(line: count, column: 1, "the last line is incomplete: the file was truncated")
    }
    for line in text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false) {
      number += 1
      guard number <= Progress.mostLines else {
        throw Diagnostic(line: number, column: 1, "more than \(Progress.mostLines) lines; wrong file?")
      }
      let bytes = line.last == 0x0D ? line.dropLast() : line
      var reader = try TokenReader(String(decoding: bytes, as: UTF8.self), line: number)
      if number == 1 { try Progress.readHeader(&reader) } else { try read(&reader) }
    }
  }

  private static func readHeader(_ reader: inout TokenReader) throws(Diagnostic) {
    let start = reader
    guard reader.take(word: "netsplit"), reader.take(word: "progress") else {
      throw start.unexpected("\"netsplit progress \(version)\" in the first line")
    }
    let token = try reader.bare("the format version, \(version)")
    if let found = Int(token.text), let own = Int(version), found > own {
      throw reader.problem(
        "a newer netsplit wrote this (format \(found), this program reads up to \(version))", at: token)
    }
    guard readable.contains(token.text) else {
      throw reader.unexpected("version \(version), the format that this program writes", at: token)
    }
    try reader.expectEnd()
  }

  private mutating func read(_ reader: inout TokenReader) throws(Diagnostic) {
    guard let first = reader.peek else { return }
    guard let verb = reader.take(anyOf: Progress.verbs) else {
      throw reader.unexpected("at, done, tested, answer, hints or goal", at: first, among: Progress.verbs)
    }
    let lesson = try Progress.id("the id of a lesson", &reader)
    switch verb {
    case "at": reach(step: try Progress.id("the id of a step", &reader), of: lesson)
    case "done": finish(lesson)
    case "tested": test(lesson)
    case "goal": reach(goal: try Progress.id("the id of a goal", &reader), of: lesson)
    case "hints":
      places[index(of: lesson)].hints = try reader.integer("how many hints", in: 1...999_999_999)
    default:
      let question = try Progress.id("the id of a question", &reader)
      let option = try reader.integer("the number of an option", in: 1...9)
      let sure = reader.take(word: "sure") ? try reader.integer("how sure you are", in: 1...3) : nil
      guard let verdict = reader.take(anyOf: ["right", "wrong"]) else {
        throw reader.unexpected("right or wrong", among: ["right", "wrong"])
      }
      note(
        Answer(
          lesson: lesson, question: question, option: option, sure: sure, isRight: verdict == "right",
          occasion: reader.isAtEnd ? nil : try Progress.occasion(&reader)))
    }
    try reader.expectEnd()
  }

  private static func occasion(_ reader: inout TokenReader) throws(Diagnostic) -> Occasion {
    let kinds = Occasion.Kind.allCases.map(\.rawValue)
    guard let kind = reader.take(anyOf: kinds).flatMap(Occasion.Kind.init(rawValue:)) else {
      throw reader.unexpected("predict, check, review or the end of the line", among: kinds)
    }
    try reader.expect(word: "day")
    let day = try reader.integer("the number of a day", in: 0...9_999_999)
    try reader.expect(word: "finished")
    return Occasion(kind, day: day, finished: try reader.integer("how many lessons", in: 0...mostLines))
  }

  private static func id(_ expected: String, _ reader: inout TokenReader) throws(Diagnostic) -> String {
    let token = try reader.bare(expected)
    guard token.text.isIdentifier(dashes: true) else { throw reader.unexpected(expected, at: token) }
    return token.text
  }
}
