import Engine
import Figures
import Lessons
import ManyRuns
import Sessions
import Stories

/// Looks for the fewest faults that break the system as it's set, or follows up on what that found.
enum FindBreakCommand: String, NamedCommand {
  case start = ""
  case watch
  case explain = "why"
  case withSafeguard = "safeguard"

  static let name: String = "hunt"
  static let bindings: [RunBinding] = [
    RunBinding.keyless(
      "find a break: the fewest faults that lose data or break a guarantee", FindBreakCommand.start
    ).refused(refusal)
  ]

  static let row: Picker.Row = Picker.Row(
    title: "Find a break", detail: "can it break at all?", command: FindBreakCommand.start,
    summary: "Look for the fewest faults that break this system, with your settings.")

  /// Whether it's worth a place on the screen.
  static func isOffered(in play: PlayScreen) -> Bool {
    refusal(in: play) == nil && !play.world.schema.guarantees.summaries.isEmpty
  }

  var arguments: String { rawValue }
  var traits: CommandTraits { [.hiddenInNodeView, .omittedFromPlainHelp] }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    let words = [watch, explain, withSafeguard].map(\.rawValue)
    reader.offer(words: words)
    return reader.isAtEnd ? .start : Self(rawValue: try reader.choice(of: words))
  }

  /// A hunt isn't offered anywhere that a what-if isn't, since it could play someone's puzzle for them.
  @Sendable static func refusal(in play: PlayScreen) -> Refusal? {
    guard play.isFreePlay else { return .needsFreePlay }
    if play.course.withholdsExperiments {
      return .explained("Your assignment withholds solutions, and a break could give one away.")
    }
    if play.world.schema.isExternal {
      return .explained("To look for a break in your own nodes, use netsplit test.")
    }
    return StoryAccess(play).refusal
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let refusal = Self.refusal(in: play) { return .refused(refusal, command: Self.name) }
    if self == .start { return play.pause(toPresent: HuntDialog(play.session.scenarioWithCurrentSettings)) }
    guard let search = play.dialogs.latest(HuntDialog.self), let found = search.hunt.found else {
      return .invalid("There's no break yet. \(press: .hunt) to look for one.")
    }
    guard self == .withSafeguard else {
      return .request(.visitScenario(ScenarioFile(found), explains: self == .explain))
    }
    guard let settings = found.safeguard?.commands(in: play.world) else {
      return .invalid("No safeguard was found for that break.")
    }
    return play.pause(toPresent: HuntDialog(search.scenario.startingFreePlay(with: settings)))
  }
}
