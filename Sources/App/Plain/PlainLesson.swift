import Views
import Lessons

/// A lesson without a screen: lines go in, lines come out, and nothing that was printed changes any more.
///
/// It is the same run, session and progress as on the screen. Real time plays no part in it: the same lines
/// give the same words.
package struct PlainLesson {
  package private(set) var app: App
  private var transcript: Transcript
  private let width: Int
  private var text: PlainText { PlainText(width: width, isASCII: app.theme.glyphs == .ascii) }
  private var place: Place?
  /// Whether the learner has left.
  package private(set) var isOver = false

  /// - Parameter app: a program in which a lesson is open.
  package init(_ app: App, width: Int = PlainText.comfortableWidth) {
    self.app = app
    transcript = Transcript(course: app.shelf.course)
    self.width = width
  }

  /// The lines before the first of the learner.
  ///
  /// - Parameter remark: what is said before everything else.
  package mutating func begin(_ remark: String? = nil) -> [String] {
    text.lines(of: [remark, app.notice].compactMap { $0 })
      + respond { transcript, play in
        transcript.begin(&play)
        return []
      }
  }

  /// The lines that answer a line.
  package mutating func take(_ line: String) -> [String] { respond { $0.take(line, &$1) } }

  /// A line as it can be shown again.
  package func echo(_ line: String) -> String { text.safe(line) }

  /// Ends the recording. Returns a sentence when what was reached is not kept.
  @discardableResult
  package mutating func close() -> String? {
    app.close()
    return app.finish()
  }

  private mutating func respond(_ act: (inout Transcript, inout Play) -> [Request]) -> [String] {
    var transcript = self.transcript
    var requests: [Request] = []
    var place: Place?
    let outcome = app.updatePlay { play in
      requests = act(&transcript, &play)
      place = play.lesson.flatMap(Place.init)
      return requests
    }
    var said = transcript.takeWords()
    self.transcript = transcript
    self.place = place
    if app.isInMenu || outcome == .quit { isOver = true }
    if requests.contains(.resetProgress) {
      said.append(app.menu.status)
      self.place = nil
    } else if requests.contains(.lessons) {
      said.append("Run netsplit lessons to list the lessons, and netsplit learn NAME to open one.")
    }
    return text.lines(of: said)
  }

  /// What is said to somebody who leaves before the end.
  package var farewell: [String] {
    text.lines(of: place.map { [$0.sentence(isKept: app.tracker.failure == nil)] } ?? [])
  }
}

/// Where a lesson that is not finished was left.
private struct Place {
  let lesson: String
  let step: String
  let number: Int
  let count: Int

  init?(_ lesson: LessonRun) {
    guard !lesson.isFinished else { return nil }
    (self.lesson, step) = (lesson.lesson.header.id, lesson.step.id)
    number = lesson.stepIndex + 1
    count = lesson.lesson.steps.count
  }
  /// How to come back.
  func sentence(isKept: Bool) -> String {
    isKept
      ? "Progress saved. Run netsplit learn \(lesson) to resume at step \(number) of \(count)."
      : "Progress wasn't saved. Run netsplit learn \(lesson) --step \(step) to get back here."
  }
}
