import Lessons
import Sessions

extension Play {
  /// Shows a newer version of the lesson: the step and page that are open stay so where they still exist, and
  /// the run of the page begins anew. What was answered and reached before counts no more.
  mutating func reload(_ new: Lesson) {
    let step = lesson?.step.id
    let page = lesson?.pageIndex ?? 0
    let size = size
    let zoomed = workspace.isZoomed
    let focused = workspace.focus
    var play = Play(LessonRun(new, isPreview: true), LessonRun.session(for: new), step: step)
    if play.lesson?.step.id == step, page > 0, page < play.lesson?.pages.count ?? 0 {
      play.lesson?.open(page: page, in: &play.session)
      play.turnPage()
    }
    play.size = size
    play.workspace.isZoomed = zoomed
    play.speed = speed
    play.prompts = prompts
    if focused != .diagram { play.workspace.focus = focused }
    play.authoring = Authoring()
    play.status = "The file changed, so the lesson was reloaded."
    self = play
  }
}
