import Engine
import Lessons
import Panels
import Stage
import TUI

/// The live screen's key bindings, adapted for the replay player.
///
/// Keys that only look at the run, such as those that select a node or open a panel, work as usual. Keys that
/// would change it are refused, with a message that tells the viewer to take over the run first.
///
/// The *player* has keys of its own for playback. It wraps `play`, a live screen that shows the recorded run.
/// A live binding with a `panel` belongs to that panel, and one without is for the whole screen.
struct ReadOnlyBindings {
  typealias Binding = KeyBinding<ReplayAction>

  private let play: PlayScreen
  private let liveBindings: [RunBinding]
  /// Nil if the focus is on a panel that exists only to make moves, since its keys are useless in a replay.
  private let focusedPanel: PanelID?

  init(_ play: PlayScreen) {
    self.play = play
    let panelsForMoves: [PanelID] = [.settings, .deliveries]
    focusedPanel = panelsForMoves.contains(play.workspace.focus) ? nil : play.workspace.focus
    liveBindings = CommandTable.keyedBindings(in: focusedPanel).filter { binding in
      // A replay doesn't show the lesson's page, so there's nothing for these keys to scroll.
      let scrollsLesson = binding.panel == nil && (binding.key == .pageUp || binding.key == .pageDown)
      return !scrollsLesson
    }
  }

  /// What the open view adds to the player's action bar.
  var buttons: [Binding] { panelButtons + (hasViewToClose ? bindings("esc", label: "Close") : []) }

  /// The focused panel's own buttons, plus one for Enter if the panel handles it but has no button for it.
  private var panelButtons: [Binding] {
    guard let focusedPanel else { return [] }
    let status = play.workspace.status(of: focusedPanel, in: play.context)
    let offered = play.workspace.buttons(of: focusedPanel, in: play.context)
    var buttons = offered.flatMap { bindings($0.keys, label: $0.label) }
    if status.handlesEnter, !buttons.contains(where: { $0.key == .enter }) {
      for var button in bindings("enter") {
        button.label = button.label.capitalizedFirst
        buttons.append(button)
      }
    }
    return buttons
  }

  /// Whether Escape has something to close: a panel, a node's view, or a tab other than the default one.
  private var hasViewToClose: Bool {
    let workspace = play.workspace
    // A pinned panel stays open on Escape. `detail` is a panel that opened when it got the focus.
    let isFocusClosable =
      workspace.focus != .diagram && !workspace.status(of: workspace.focus, in: play.context).isPinned
    let isInNodeView = play.controller.audience != .everyone
    if isFocusClosable || workspace.detail != nil || isInNodeView { return true }
    // `stage` is the open tab, and `lessonStage` is the one that the lesson opens by itself.
    return workspace.stage != .diagram && workspace.stage != workspace.lessonStage(in: play.context)
  }

  /// The keys that should go to the open view right now, even if the player binds them too.
  var claimedKeys: [Key] {
    let panelBindings = liveBindings.filter { $0.panel != nil && $0.key != .enter }
    var keys: [Key] = panelBindings.flatMap(\.keys)
    if panelHandlesLeftArrow { keys += [.left, .right] }
    // Claim 0 only when it completes a node's number: right after 1, it selects n10.
    if play.node(completing: 0) != nil { keys.append(.character("0")) }
    return keys
  }

  private var panelHandlesLeftArrow: Bool {
    guard let focusedPanel else { return false }
    // `preview` tries the key on a copy of the panel.
    return play.workspace.preview(.move(.left), to: focusedPanel, in: play.context) != nil
  }

  /// The live screen's keys, followed by a refusal for each key that makes a move.
  var all: [Binding] {
    let sharedBindings = ([DigitCommand.binding(for: 0)] + liveBindings).map(adapted)
    let refusedMoves = MoveKey.allCases.filter { $0 != .clock || !play.isInList }.map { key in
      Binding(keys: [Key(key)], label: "", effect: .input, refusal: .replaying)
    }
    return sharedBindings + refusedMoves
  }

  /// Returns the bindings for a list of key names. If `label` is given, it replaces their own labels.
  func bindings(_ keys: String, label: String? = nil) -> [Binding] {
    Key.list(keys).compactMap { key -> Binding? in
      guard let liveBinding = liveBindings.first(where: { $0.key == key }) else { return nil }
      var binding = adapted(liveBinding)
      if let label { binding.label = label }
      return binding
    }
  }

  /// Resolves a live binding against the replayed screen, and wraps its action for the player.
  private func adapted(_ binding: RunBinding) -> Binding { binding.resolved(in: play).map(ReplayAction.look) }
}
