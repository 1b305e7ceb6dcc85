import Engine
import Labs
import Lessons
import Stage
import TUI

/// A lab that's open over the menu, showing its brief or its recap. It's only text: the learner runs their
/// program from a shell.
struct OpenLab: Sendable {
  /// The answer to `Request.openLab`. The menu can't read or save progress itself.
  struct Update: Sendable {
    let lab: Lab
    let library: LessonLibrary
    let progress: CourseProgress
    /// Whether the learner asked for a hint.
    let showsHint: Bool
    /// Why the hint couldn't be saved; nil if there was no problem.
    let problem: String?
  }

  let progress: LabProgress
  var showsRecap = false
  /// The path of a teacher's own lab, quoted for the shell.
  private let file: String?
  private var brief: OpenCard
  private var recap: OpenCard

  init(_ progress: LabProgress, in library: LessonLibrary) {
    let lab = progress.lab
    file = library.coursework?.items.filter { $0.id == lab.id }.compactMap(\.labFile).first.map(shellQuoted)
    self.progress = progress
    brief = OpenCard(ReferenceCard(title: lab.title, lines: LabBrief(progress, file: file).lines), of: lab.id)
    let lines = library.withholdsSolutions ? [.text("This assignment withholds the recap.")] : lab.recap
    recap = OpenCard(ReferenceCard(title: lab.title, lines: lines), of: lab.id)
  }

  /// The card on the screen.
  var card: OpenCard {
    get { showsRecap ? recap : brief }
    set { if showsRecap { recap = newValue } else { brief = newValue } }
  }

  /// What to do next, for the status line.
  var instructions: StatusText {
    if showsRecap { return "\(press: .key("r")) to go back to the brief." }
    guard let stage = progress.currentStage else {
      return "You've passed every stage. \(press: .key("r")) for the recap."
    }
    guard progress.passedCount > 0 || progress.lab.continues != nil || file != nil else {
      return "To start, run this in a shell: netsplit new node \(progress.lab.id)"
    }
    return
      "You're on stage \(stage.number). To test it, run: netsplit lab \(file ?? progress.lab.id) -- COMMAND"
  }

  /// Says which hint was just revealed, for the status line.
  var hintStatus: StatusText {
    guard let stage = progress.currentStage else { return instructions }
    let isLast = progress.hintCount(in: stage) == stage.hints.count
    return isLast
      ? "That's the last hint for stage \(stage.number)."
      : "Here's a hint for stage \(stage.number). \(press: .key("H")) for another."
  }

  mutating func scrollToLatestHint(on size: Size, theme: Theme) {
    guard let line = LabBrief(progress).latestHintLine else { return }
    brief.scroll(toLine: line, on: size, theme: theme)
  }

  mutating func resize(to size: Size, theme: Theme) {
    brief.resize(to: size, theme: theme)
    recap.resize(to: size, theme: theme)
  }

  func pane(status: StatusText, theme: Theme) -> CardPane {
    var pane = CardPane(card.card, offset: card.offset, status: status, theme: theme)
    if !showsRecap { pane.label = "Lab" }
    return pane
  }
}
