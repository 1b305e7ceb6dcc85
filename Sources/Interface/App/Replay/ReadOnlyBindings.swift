import Engine
import Lessons
import Panels
import Stage
import TUI

/// The keys that a replayed run shares with a live one. Any that would change the run say to take over.
struct ReadOnlyBindings {
  typealias Binding = KeyBinding<ReplayAction>

  private let play: PlayScreen
  private let table: [RunBinding]
  /// The focused panel, unless all that it does is make moves.
  private let panel: PanelID?

  init(_ play: PlayScreen) {
    self.play = play
    panel = [.settings, .deliveries].contains(play.workspace.focus) ? nil : play.workspace.focus
    // The lesson's page isn't shown, so there's nothing for its paging keys to scroll.
    table = CommandTable.keyedBindings(in: panel).filter {
      $0.panel != nil || $0.key != .pageUp && $0.key != .pageDown
    }
  }

  /// What the open view adds to the action bar.
  var buttons: [Binding] {
    let workspace = play.workspace
    let status = panel.map { workspace.status(of: $0, in: play.context) }
    let offered = panel.map { workspace.buttons(of: $0, in: play.context) } ?? []
    var buttons = offered.flatMap { bindings($0.keys, label: $0.label) }
    if status?.handlesEnter == true, !buttons.contains(where: { $0.key == .enter }) {
      buttons += bindings("enter").map { $0.modified { $0.label = $0.label.capitalizedFirst } }
    }
    let canClose =
      workspace.focus != .diagram && !workspace.status(of: workspace.focus, in: play.context).isPinned
      || workspace.detail != nil || play.controller.audience != .everyone
      || ![.diagram, workspace.lessonStage(in: play.context)].contains(workspace.stage)
    return buttons + (canClose ? bindings("esc", label: "Close") : [])
  }

  /// The keys that the view needs right now, although the player has a use for them too.
  var claimedKeys: [Key] {
    let movesSideways =
      panel.flatMap { play.workspace.preview(.move(.left), to: $0, in: play.context) } != nil
    return table.filter { $0.panel != nil && $0.key != .enter }.flatMap(\.keys)
      + (movesSideways ? [.left, .right] : []) + (play.node(completing: 0) == nil ? [] : [.character("0")])
  }

  var all: [Binding] {
    let moves = MoveKey.allCases.map { key in
      Binding(keys: [Key(key)], label: "", effect: .input, refusal: .replaying)
    }
    return ([DigitCommand.binding(for: 0)] + table).map(resolve) + moves
  }

  /// Returns the bindings for some keys, under their own labels unless another is given.
  func bindings(_ keys: String, label: String? = nil) -> [Binding] {
    Key.list(keys).compactMap { key in table.first { $0.key == key } }
      .map { resolve($0).modified { $0.label = label ?? $0.label } }
  }

  private func resolve(_ binding: RunBinding) -> Binding { binding.resolved(in: play).map(ReplayAction.look) }
}
