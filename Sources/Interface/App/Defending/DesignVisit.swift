import Engine
import Lessons
import Sessions

/// A run that a design challenge opens over its own screen.
package struct DesignVisit: Equatable, Sendable {
  enum Purpose: Equatable, Sendable {
    /// The attack that beat a design plays, and pauses at the author's sentence.
    case watch
    /// A winner goes into free play, with or without the hunt.
    case hunt, play
  }

  private let purpose: Purpose
  private let file: ScenarioFile

  /// Fails if there's no loss to watch.
  init?(_ purpose: Purpose, from screen: DesignScreen) {
    self.purpose = purpose
    guard purpose == .watch else {
      file = ScenarioFile(screen.challenge.scenario(for: screen.design))
      return
    }
    guard let outcome = screen.shownLoss, let loss = outcome.loss else { return nil }
    var file: ScenarioFile = ScenarioFile(
      outcome.run.scenario, title: outcome.attack.need,
      opening: Position(max(.zero, min(outcome.attack.start, loss.time) - .milliseconds(20))),
      end: Position(loss.time + .seconds(1)))
    file.picture = screen.lesson.steps[0].layout?.picture
    file.captions = [ScenarioCaption(loss)]
    self.file = file
  }

  var loader: Launcher.Loader {
    { job in
      var play: PlayScreen = PlayScreen(Session(file.scenario))
      play.progress = job
      play.statusText = "This is your design. \(press: .play) to play, or make a move."
      if purpose == .hunt { play.perform(FindBreakCommand.start) }
      guard purpose == .watch else {
        return Launch(play: play, destination: .newFile(named: file.scenario.system.name))
      }
      // The try has been recorded already, and should stay the learner's latest recording.
      play.course.isUnrecorded = true
      play.preload(file)
      if play.shownCaption == nil { play.show(play.startPlaying()) }
      return Launch(play: play)
    }
  }
}
