import Engine
import Figures

/// Shows what has gone wrong with the learner's program. `CommandTopic.views` lists it.
struct ProblemsCommand: SimpleCommand {
  static let name = "problems"
  static let bindings = [
    RunBinding("!", "list your program's problems", ProblemsCommand())
      .refused { $0.world.hasPrograms ? nil : .other("only works when you run your own program") }
  ]
  var traits: CommandTraits { .omittedFromPlainHelp }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard play.world.hasPrograms else {
      return .message("This lists the problems with your own program, and these nodes are built in.")
    }
    let notices = play.world.programProblems
    guard !notices.isEmpty else { return .message("Your program has had no problems up to this moment.") }
    return .present(NoticeDialog(notices))
  }
}
