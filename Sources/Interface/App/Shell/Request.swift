import Engine
import Figures
import Lessons
import Panels
import Sessions
import TUI

/// Something that a screen can't do itself, and asks `App` to do.
package enum Request: Equatable, Sendable {
  case quit
  /// Leave the screen, for whatever opened it: the menu, a lesson, a review, a drill or the shell.
  case leave
  /// Go to the menu, even if the learner didn't come from there.
  case openMenu
  /// Close the app, and take a hosted student somewhere else.
  case go(SeatDestination)
  /// Open something that's assigned, without offering to do it for credit.
  indirect case practice(Request)
  case repaint
  case suspend
  /// Open the lesson or the challenge with this ID.
  case openLesson(String, step: String?)
  /// Open the lesson with this ID, and return to the run on the screen when the learner leaves it.
  case visitLesson(String)
  /// Open a lesson's step. The bookmark stays where it is until the learner turns a page or makes a move.
  /// Leaving it returns to the run on the screen, or else to the menu.
  case jump(lesson: String, step: String)
  /// Open the lesson's run in free play, make a move there, and return when the learner leaves.
  case detour(move: DetourMove?)
  /// Play a scenario, or explain how it ends, and return to the run on the screen when the learner leaves it.
  indirect case visitScenario(ScenarioFile, explains: Bool, harm: ClientHarm? = nil)
  /// Open a run of the design on the screen, and return to the design when the learner leaves it.
  indirect case visitDesign(DesignVisit)
  /// Show the recap of the lesson with this ID.
  case openRecap(String)
  /// Go to something that a search has found, and return when the learner leaves it.
  case openPassage(Passage)
  /// Show the brief of the lab with this ID, after revealing one more hint if `withHint` is true.
  case openLab(String, withHint: Bool)
  case openSystem(String)
  case openExample(ExampleScenario)
  /// Continue the recording at this path, as a new sitting.
  case openRecording(String)
  /// Play the recording at this path from the attempt with this index, or else from where it opens.
  case watch(String, attempt: Int? = nil)
  /// Open the recording at this path, paused at a moment.
  case watchMoment(String, ReplayMoment)
  /// Play the open lesson's recording from its last win, and return when the learner leaves the player.
  case watchLesson
  case watchClassic(ClassicFailure)
  /// Go on from the end of a recording's only run.
  case takeOver(Recording, isOwn: Bool, hasLostLesson: Bool)
  /// Go back to the player that the run was taken over from, or from there, to that run.
  case returnToPlayer(isPresenting: Bool), returnToTakeover
  case openDrill(DrillChoice)
  /// Open a run over the drill on the screen, paused at a time, with a caption for the status line.
  case openRun(Scenario, at: Instant, caption: String)
  case review(Review.Kind)
  /// Save what the learner has done in a review.
  case record([CourseProgress.Change])
  case set(Setting)
  /// Open the palette with this text already typed.
  case openPalette(String)
  /// Create a text file. The summary describes its contents in the status line, and the warning what's
  /// missing from it.
  case writeFile(path: String, text: String, summary: String, warning: String? = nil)
  /// Create a text file under a name that's free, such as `stem.csv` or `stem-2.csv`.
  case writeNewFile(stem: String, suffix: String, text: String, summary: String)
  /// Turn an SVG image into a PNG file, under a name that's free.
  case writeNewPNG(stem: String, svg: String)
  /// Export what's on the screen to a new file. Without choices, open the dialog that asks for them.
  case export(ExportChoices?)
  /// Carry out what that dialog has decided on.
  indirect case runExport(ExportJob)

  var writesFile: Bool {
    switch self {
    case .writeFile, .writeNewFile, .writeNewPNG, .export: true
    default: false
    }
  }

  /// Creates the request for Ctrl-C, Ctrl-L or Ctrl-Z, which mean the same everywhere. Fails for other keys.
  init?(terminalKey key: Key) {
    switch key {
    case .control("c"): self = .quit
    case .control("l"): self = .repaint
    case .control("z"): self = .suspend
    default: return nil
    }
  }
}
