import Engine
import Figures
import Lessons
import Panels
import Sessions

/// Describes a system in free play, or what has changed in it, as paragraphs for plain mode. These are the
/// things that the screen keeps in sight.
struct FreePlayNarration: Sendable {
  private let traffic: String?
  private let headlines: [String]

  init(_ play: PlayScreen) {
    assert(play.controller.audience == .everyone, "a node can't know any of this")
    traffic = StatusReport(play).traffic
    headlines = play.diagramHeadlines.map(\.sentence)
  }

  static func introduction(to play: PlayScreen) -> [String] {
    let system = play.world.schema.description
    let experiment = play.experiments.first.map {
      "Type experiments for things to try, such as \"\($0.title)\"."
    }
    let instructions =
      "The clock waits for you. Press Enter to run to the next notable event. Type moves to see what you can "
      + "do, story for what has happened, model for what the model leaves out, help for the other commands, "
      + "or quit to exit."
    if let scenario = play.controller.scenarioFile, play.controller.audience == .everyone {
      let notes = scenario.notes(in: play.session, withholdsAnswers: true).flatMap {
        [$0.title] + $0.text.split(separator: "\n").map(String.init) + [""]
      }
      let offer = play.controller.hasEarlierCaptions ? ["Type captions to play from the beginning."] : []
      return notes + StatusReport(play).summary
        + [
          "", instructions, "Type about to read these notes again, and to check any expectations.",
        ] + offer
    }
    return ["\(system.title), free play", system.summary, ""] + StatusReport(play).summary
      + ["", instructions] + [experiment].compactMap(\.self)
  }

  /// Returns an experiment's steps, which the screen shows on its timeline.
  static func steps(of experiment: ExperimentRun, in play: PlayScreen) -> [String] {
    let times = experiment.commands.map(\.position.instant).uniqued()
    let steps = times.map { time in
      let commands = experiment.commands.filter { $0.position.instant == time }.map {
        play.commandText.print($0.content)
      }
      return
        "- At \(timestampText(time))s: \(listedBriefly(commands))"
    }
    return steps.isEmpty ? [] : ["The experiment's steps:"] + steps.limited(to: 8) { "- and \($0) more" }
  }

  /// - Parameter mentionsTraffic: False if the learner has just made a move, whose outcome covers that.
  func changes(since earlier: Self, mentionsTraffic: Bool) -> [String] {
    var output: [String] = []
    if mentionsTraffic, let traffic, traffic != earlier.traffic { output.append(traffic) }
    let news = headlines.filter { !earlier.headlines.contains($0) }
    return output + (news.isEmpty ? [] : ["Now: " + news.joined(separator: " ")])
  }
}

extension PlayScreen {
  /// The headlines of the picture that the learner has chosen.
  var diagramHeadlines: [Headline] { world.declaredDiagram(picture: controller.picture)?.headlines ?? [] }
}

extension [String] {
  /// Returns the first few items, followed by a remark about how many more there are, if any.
  func limited(to limit: Int, remark: (Int) -> String) -> [String] {
    count > limit ? prefix(limit) + [remark(count - limit)] : self
  }
}
