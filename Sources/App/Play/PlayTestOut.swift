import Lessons
import Sessions

extension Play {
  /// Opens only a lesson's stretch goal, as the test for its chapter. Fails if the lesson has none.
  init?(testOutOf source: Lesson) {
    var run = LessonRun(source)
    var session = LessonRun.session(for: source)
    guard run.openStretch(in: &session) else { return nil }
    self.init(session)
    lesson = run
    turnPage()
    status = "Test-out: solve this without a hint to complete the whole chapter."
  }
}
