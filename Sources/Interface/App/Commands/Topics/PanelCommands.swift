import Checkers
import Conditions
import Engine
import Panels
import Sessions
import TUI

// Commands that are handled by a panel. `CommandTopic.views` lists the named ones.

/// Derives bindings from what a panel declares.
enum PanelBindings {
  /// Returns the bindings for a panel's keys and for its `view` command.
  static func all(of panel: PanelInfo) -> [RunBinding] {
    let keys = panel.keys.map { binding(for: $0, in: panel.id) }
    guard let view = panel.view, let help = view.help else { return keys }
    let show = RunBinding.keyless("view \(help)", ShowViewCommand(view: StagedView(panel: panel.id)))
    return keys + [panel.id == .story ? show.refused { StoryAccess($0).refusal } : show]
  }

  private static func binding(for key: PanelKey, in panel: PanelID) -> RunBinding {
    let command = PanelEventCommand(event: .key(key.key), panel: panel)
    return RunBinding(key.key.description, key.help, example: key.example, command)
      .modifyingAction { $0.panel = panel }
      .refused { play in
        guard let requirement = key.requirement, command.preview(in: play) == nil else { return nil }
        return .other(StatusText(requirement))
      }
  }
}

/// Sends an event, such as a key press, to a panel.
struct PanelEventCommand: UserCommand {
  let event: PanelEvent
  let panel: PanelID

  var traits: CommandTraits { [.needsScreen, .onlyLooks] }

  /// Returns the intents that the panel would respond with, or nil if it wouldn't handle the event.
  func preview(in play: PlayScreen) -> [Intent]? {
    play.workspace.preview(event, to: panel, in: play.context)
  }

  func line(in play: PlayScreen) -> String? {
    switch preview(in: play)?.first {
    case .run(let payload): ForwardToPanelCommand(payload: payload).line(in: play)
    case .seek(let time): SeekCommand(target: .time(time - .zero)).text
    default: nil
    }
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.send(event, to: panel)
    return nil
  }
}

/// Hands a command to the panel that declares it, whichever panel has focus.
struct ForwardToPanelCommand: UserCommand {
  let payload: PanelCommand
  var viewCommandName: ViewCommandName? { payload.commandName }
  var traits: CommandTraits { .onlyLooks }

  func line(in play: PlayScreen) -> String? {
    payload.arguments.isEmpty
      ? payload.commandName.rawValue : "\(payload.commandName.rawValue) \(payload.arguments)"
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard let panel = payload.panel, let intents = play.send(.command(payload), to: panel) else {
      return .ignored
    }
    guard Claim.commandNames.contains(payload.commandName.name) else { return nil }
    // An exercise command, such as `label`, only counts for `did(...)` if the panel recorded an answer.
    let didRecordAnswer = intents.contains { if case .record = $0 { true } else { false } }
    return didRecordAnswer ? nil : .ignored
  }
}

/// A named command that only parses its arguments, and leaves the rest to a panel.
protocol ForwardedCommand: NamedCommand {
  var payload: PanelCommand { get }
}

extension ForwardedCommand {
  var arguments: String { payload.arguments }
  func run(in play: inout PlayScreen) -> CommandOutcome? {
    .redirect(ForwardToPanelCommand(payload: payload))
  }
}

/// Submits the learner's answer about the causal order of two events. The events are either named in the
/// command or picked in the space-time diagram.
struct LabelCommand: ForwardedCommand {
  static let name = "label"
  static let bindings = [
    RunBinding.prompt(
      "label ", "say how two events are ordered", example: "label n1 3 n2 5 before"
    )
  ]

  let payload: PanelCommand
  var traits: CommandTraits { .onlyLooks }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.endpoint)
    var lookahead = reader
    _ = lookahead.take()
    if lookahead.isAtEnd { return Self(payload: .orderPickedEvents(try reader.choice(of: CausalOrder.self))) }
    return Self(payload: .orderEvents(try EventLabel(&reader)))
  }
}

/// Submits the learner's answer about the order in which client operations took effect.
struct OrderCommand: ForwardedCommand {
  static let name = "order"

  let payload: PanelCommand

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(payload: .order(try OrderClaim(&reader)))
  }
}

/// Draws a global snapshot (a cut across all nodes) in the space-time diagram.
struct SnapshotCommand: ForwardedCommand {
  static let name = "snapshot"

  let payload: PanelCommand
  var traits: CommandTraits { .onlyLooks }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(payload: .snapshot(reader.isAtEnd ? nil : try GlobalSnapshot(&reader)))
  }
}
