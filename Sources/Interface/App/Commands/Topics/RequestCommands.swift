import Engine
import Figures
import Lessons
import Panels
import Sessions

extension CommandTopic {
  /// Sending requests to the system, and changing its settings.
  static let requests = CommandTopic([ExperimentCommand.self, WorkloadKey.self, TypedRequests.self])
}

/// The requests and the values that the action bar and the settings don't offer.
enum TypedRequests: CommandDefinition {
  static let bindings = [
    RunBinding.prompt("op ", "send a request of your own", example: "op user write x 2")
      .refused { $0.world.schema.requests.isEmpty ? .noRequests : nil },
    RunBinding.prompt("set ", "give a setting an exact value", example: "set rule majority")
      .refused { $0.world.schema.parameters.isEmpty ? .noSettings : nil },
    RunBinding.prompt(
      "set scheduling ", "message delivery: automatic or manual", example: "set scheduling manual"),
  ]
}

/// Opens the system's settings, and gives them the arrow keys.
struct OpenSettingsCommand: UserCommand {
  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.focus(on: .settings)
    if play.context.hasSettingsBar { play.send(.show(argument: ""), to: .settings) }
    return nil
  }
}

extension Roster {
  /// A name to use in an example request.
  var exampleSender: String { clients.first?.name ?? nodes.first ?? "n1" }
}
