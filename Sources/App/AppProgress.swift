import Lessons
import Sessions

/// What is kept of a learner: runs, progress, and the questions that return.
extension App {
  // MARK: Runs

  /// Appends lines to the recording of the run. When they cannot be written, the recording ends there, and
  /// the status line says so.
  ///
  /// - Parameter name: what a new recording is named after; nil to go on with the present one.
  mutating func record(_ lines: [String], inNew name: String? = nil) {
    guard !lines.isEmpty, !plays[0].isReplay, !isAuthoring else { return }
    guard keeps else {
      if plays[0].hasBegun { lostRun = notKept }
      return
    }
    do throws(StoreError) {
      if let name { file = try files.newRecording(of: name) }
      if let full = file, full.isFull {
        file = try files.next(after: full.path, plays[0].wholeRecording())
        full.close()
      } else {
        try file?.append(lines)
      }
    } catch { stopRecording(error) }
  }
  /// The newest recording of a lesson, if it ends in the step where the learner has left that lesson.
  func recording(atPlaceIn id: String) -> String? {
    guard let step = progress.step(in: id),
      let newest = files.entries().first(where: { $0.name.hasPrefix(id) }),
      let place = try? files.read(newest.path, systems: shelf.systems).recording.lesson
    else { return nil }
    return place.lesson == id && place.step == step ? newest.path : nil
  }
  /// Appends what happens from now on to a recording that is there.
  ///
  /// - Parameter text: the file as it was read. Lines that came later are no part of the run on this screen.
  mutating func goOnRecording(after text: TextFile) {
    guard keeps else { return }
    do throws(StoreError) {
      file = try RecordingFile(continuing: text)
      if file == nil {
        file = try files.next(after: text.path, text.isCut ? text.lines.dropLast() : text.lines)
        say("This run is open in another netsplit, so you're working on a copy.")
      }
    } catch { stopRecording(error) }
  }
  /// Records the run on the screen in a new file next to `path`, which stays as it is.
  mutating func recordInCopy(of path: String) {
    guard keeps else { return }
    // The whole recording already covers the lines that are waiting.
    _ = plays[0].takeLines()
    do throws(StoreError) {
      file = try files.next(after: path, plays[0].wholeRecording())
    } catch { stopRecording(error) }
  }
  private mutating func stopRecording(_ error: StoreError) {
    file?.close()
    file = nil
    let sentence = "The recording of this run is incomplete: \(error)."
    lostRun = sentence
    say(sentence)
  }

  /// Writes down what could not be written before, once the run is closed. Returns a sentence when something
  /// of the visit is not kept.
  package mutating func finish() -> String? {
    // Another program may have held the file, or there is room on the disk again.
    if !unwritten.isEmpty { write([]) }
    return lostProgress ?? lostRun
  }

  /// Whether the place in the lesson is written down.
  var isPlaceKept: Bool { lostProgress == nil }

  // MARK: Progress

  /// Takes note of the place in the lesson, and of what was answered since the last time.
  mutating func keep(_ lesson: LessonRun) {
    let id = lesson.lesson.header.id
    var changes = passed(by: lesson)
    let retry = lesson.isFinished ? lesson.lesson.scorecard?.step : nil
    let place: Progress.Change =
      lesson.isPassed ? .finish(id) : .reach(step: retry ?? lesson.step.id, lesson: id)
    var moved = progress
    moved.apply(place)
    // The place in the lesson itself stays what it was before a test-out.
    if moved != progress, !lesson.isTestOut { changes.append(place) }
    for answer in lesson.answers where !noted.contains(answer) {
      let kind: Progress.Occasion.Kind = lesson.lesson.check(answer.question) == nil ? .predict : .check
      changes.append(
        .answer(
          Progress.Answer(
            lesson: id, question: answer.question, option: answer.option, sure: answer.sure,
            isRight: answer.isRight, occasion: occasion(kind, in: id))))
    }
    if !lesson.isTestOut, !lesson.isFinished {
      let known = progress.goals(in: id)
      let completed = lesson.reachedGoals + lesson.finishedReplays
      changes += completed.filter { !known.contains($0) }.map { .goal($0, lesson: id) }
    }
    let hints = max(0, lesson.hintsAsked - notedHints)
    changes += Array(repeating: .hint(id), count: hints)
    noted = lesson.answers
    notedHints = lesson.hintsAsked
    keep(changes)
  }

  /// Who asked for the test-out and reaches the stretch of a chapter's last lesson without a hint has passed
  /// the chapter.
  private mutating func passed(by lesson: LessonRun) -> [Progress.Change] {
    guard lesson.isTestOut, lesson.hasReachedStretch else { return [] }
    let id = lesson.lesson.header.id
    let chapter = shelf.chapter(of: id)
    guard chapter.last?.id == id else { return [] }
    let open = chapter.filter { progress.state(of: $0.id) != .done }
    let count = open.count == 1 ? "1 more lesson counts" : "\(open.count) more lessons count"
    if !open.isEmpty { say("You tested out of this chapter, so \(count) as done.") }
    return open.map { .test($0.id) }
  }

  private func occasion(_ kind: Progress.Occasion.Kind, in lesson: String) -> Progress.Occasion {
    Progress.Occasion(kind, day: files.today, finished: progress.finished(besides: lesson))
  }

  /// Writes down what has happened, beside what other programs have written; what cannot be written is
  /// tried again with the next change.
  mutating func keep(_ changes: [Progress.Change]) {
    guard !changes.isEmpty else { return }
    guard keeps else {
      for change in changes { progress.apply(change) }
      lostProgress = notKept
      return
    }
    write(changes)
  }
  private mutating func write(_ changes: [Progress.Change]) {
    unwritten += changes
    let outcome = files.progressFile.apply(unwritten, known: progress)
    progress = outcome.progress
    if outcome.isWritten { unwritten = [] }
    lostProgress = outcome.isWritten ? nil : outcome.problem
    if let problem = outcome.problem { say(problem) }
  }

  /// Forgets everything; a copy of the file is kept. Gives the sentence that says so.
  mutating func forgetProgress() -> String {
    progress = Progress()
    unwritten = []
    noted = []
    guard keeps else { return "Progress has been reset." }
    let (outcome, aside) = files.progressFile.reset()
    if let problem = outcome.problem { return problem }
    let copy = aside.map { " A backup is saved as \($0)." } ?? ""
    return "Progress has been reset. Your recordings are kept.\(copy)"
  }

  /// The next lesson for somebody who has done this one: the first after it that is not done, else the first
  /// of the course that is not. Who takes the fast track stays on it.
  func sequel(of id: String) -> (request: Request, title: String)? {
    if id == FinalReview.lastLesson { return (.finalReview, Review.finalTitle) }
    let entries = menu.isTrackOnly ? shelf.fastTrack : shelf.entries
    let headers = entries.compactMap(\.header)
    let start = headers.firstIndex { $0.id == id }.map { $0 + 1 } ?? 0
    let next = (headers[start...] + headers[..<start]).first {
      $0.id != id && progress.state(of: $0.id) != .done
    }
    return next.map { (.openLesson($0.id, step: nil), $0.title) }
  }

  // MARK: Review

  /// The questions that the learner has answered, of the lessons that there are.
  var deck: ReviewDeck {
    var lessons: [String: Lesson] = [:]
    var deck = ReviewDeck(progress) { id, question in
      // Only files of older programs leave this open.
      if lessons[id] == nil { lessons[id] = try? shelf.lesson(id) }
      return lessons[id]?.check(question) != nil
    }
    let known = Set(shelf.entries.compactMap(\.header?.id))
    deck.cards.removeAll { !known.contains($0.lesson) }
    return deck
  }
  var due: [ReviewDeck.Card] { deck.due(on: files.today) }

  /// What is due, as it is asked today.
  func dueReview() -> Review {
    var lessons: [String: Lesson] = [:]
    return Review(
      due.compactMap { card in
        if lessons[card.lesson] == nil { lessons[card.lesson] = try? shelf.lesson(card.lesson) }
        guard let lesson = lessons[card.lesson], let question = lesson.check(card.question) else {
          return nil
        }
        return Review.Asked(question, of: lesson, rung: card.rung)
      })
  }
  private func finalReview() -> Review {
    let lessons = course.compactMap { try? shelf.lesson($0.id) }
    var review = Review(
      FinalReview.questions(of: lessons, after: progress).map {
        Review.Asked($0.question, of: $0.lesson, rung: ReviewDeck.ladder.count)
      }, isFinal: true)
    if review.asked.contains(where: { progress.state(of: $0.lesson) != .done }) {
      review.status = "Some questions are from lessons you haven't done yet. Press q to go back."
    }
    return review
  }

  /// Opens the review of what is due, or the one that ends the course; a sentence when nothing is to ask.
  package mutating func openReview(isFinal: Bool = false) -> String? {
    let review = isFinal ? finalReview() : dueReview()
    guard !review.asked.isEmpty else { return nothingDue }
    begin(review)
    return nil
  }

  private var nothingDue: String {
    guard let wait = deck.wait(after: files.today) else {
      return "Nothing to review yet: questions from your lessons will show up here."
    }
    let days = wait.days <= 1 ? "tomorrow" : "in \(wait.days) days"
    let lessons = wait.lessons == 1 ? "1 more lesson" : "\(max(1, wait.lessons)) more lessons"
    return "Nothing is due. The next question comes up \(days), or after \(lessons)."
  }

  /// Takes note of an answer in the review.
  mutating func keep(reviewed answer: Progress.Answer) {
    keep([
      .answer(
        Progress.Answer(
          lesson: answer.lesson, question: answer.question, option: answer.option, sure: answer.sure,
          isRight: answer.isRight, occasion: occasion(.review, in: answer.lesson)))
    ])
  }
}

extension Menu {
  /// Offers the questions that are due, where there are any.
  mutating func offerReview(due: Int) {
    self.due = due
    guard due > 0 else { return }
    let count = due == 1 ? "1 question that you answered is" : "\(due) questions that you answered are"
    let row = Row(
      item: .review,
      view: MenuView.Row(
        "Review (\(due) due)", note: "v", mark: .begun,
        details: [
          "\(count) due for review, with new names and shuffled options. Confident mistakes "
            + "come first.", Review.promise,
        ]))
    sections.insert(Section(title: "", rows: [row]), at: 0)
    let status = status
    select(selected + 1)
    self.status = status
  }
}
