import App
import Lessons
import Panels
import Stage
import Systems
import TUI

extension App {
  /// Creates an app with the whole course, which saves nothing.
  init(size: Size) {
    self.init(
      files: UserFiles(environment: [:]),
      library: LessonLibrary(.current(folder: nil), systems: .netsplit, panels: PanelInfo.lessonNames),
      theme: Theme())
    resize(to: size)
  }

  /// Enters a command at the `:` prompt.
  mutating func enter(_ line: String) {
    for key in [.character(":")] + line.unicodeScalars.map(Key.character) + [.enter] { _ = update(key) }
  }

  mutating func finishPendingWork() {
    while hasPendingWork { doPendingWork() }
  }
}
