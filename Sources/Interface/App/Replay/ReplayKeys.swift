import Engine
import Figures
import Panels
import TUI

/// Builds the player's keymap.
struct ReplayKeys {
  private typealias Binding = KeyBinding<ReplayAction>

  let player: ReplayScreen

  var keymap: Keymap<ReplayAction> {
    if player.isWaiting {
      return Keymap(
        barHeight: 1,
        footer: [Binding("esc", "stop", .stopWaiting), Binding("q", "back", request: .leave)])
    }
    let leave = Binding(hasLayer ? "q" : "q esc", "back", request: .leave)
    let skips = [("[", -1), ("]", 1)].map {
      player.recording.attempts.count > 1
        ? Binding($0, "attempt", .skipAttempts($1)) : Binding($0, "jump", .jump(isForward: $1 > 0))
    }
    guard player.autoplay != nil else {
      let offer =
        player.failure?.canRerun == true ? [Binding("enter", "Rerun on the current model", .rerun)] : []
      return Keymap(
        moves: offer, barHeight: 1, footer: (player.recording.attempts.count > 1 ? skips : []) + [leave])
    }
    let readOnly = player.shownRun.map(ReadOnlyBindings.init)
    let pause = player.hasPageToRead ? "pause to read" : "pause"
    var footer = [
      Binding("space", player.isPlaying ? pause : "play", .setPlaying(!player.isPlaying)),
      Binding("left", "scrub", .scrub(isForward: false)), Binding("right", "scrub", .scrub(isForward: true)),
    ]
    let slides = [("pgdn", true), ("pgup", false)].map { Binding($0, "present", .present(isForward: $1)) }
    if player.hasNotes { footer.append(slides[0]) }
    if player.hasLeftTakeover { footer.append(Binding("z", "undo", request: .returnToTakeover)) }
    footer += skips + (readOnly?.bindings("/", label: "search") ?? [])
    footer += [
      // With labels of their own, these are in the palette when the footer has no room for them.
      Binding(",", "step back", .step(isForward: false)), Binding(".", "step", .step(isForward: true)),
      Binding("+ =", "faster", .changeSpeed(isFaster: true)),
      Binding("-", "slower", .changeSpeed(isFaster: false)), Binding("0", "start over", .startOver),
      Binding("l", player.isLooping ? "stop looping" : "loop", .setLooping(!player.isLooping)),
    ]
    footer += readOnly?.bindings(ClockStrip.key, label: "clocks").filter { $0.refusal == nil } ?? []
    footer += (readOnly?.bindings("v", label: "node's view") ?? []) + [leave]
    let ends = [Binding("home g", "start over", .startOver), Binding("end G", "go to the end", .seek(.end))]
    let close = Binding("esc", closeLabel, .closeCard)
    let buttons = player.autoplay?.card == nil ? readOnly?.buttons ?? [] : [close]
    let taken = buttons.flatMap(\.keys) + (readOnly?.claimedKeys ?? [])
    func free(_ bindings: [Binding]) -> [Binding] { bindings.filter { !taken.contains($0.keys[0]) } }
    let bar = (buttons + free(moves)).filter { $0.refusal == nil }
    var keymap = arranged(
      bar: bar, footer: free(footer), others: free(moves + ends + slides) + (readOnly?.all ?? []))
    if hasLayer { keymap.closeLayerOnQ() }
    return keymap
  }

  private var closeLabel: String {
    if player.autoplay?.hasMoreOfPage == true { return "Read on" }
    return player.isPlaying ? "Continue" : "Close"
  }

  /// A card doesn't count, since it comes and goes by itself.
  private var hasLayer: Bool {
    player.autoplay?.card == nil
      && (player.isComparing || player.shownRun.flatMap(RunLayer.init(topOf:)) != nil)
  }

  private func arranged(bar: [Binding], footer: [Binding], others: [Binding]) -> Keymap<ReplayAction> {
    guard player.hasActionBar else {
      let first = footer.prefix(1) + bar.prefix(1).map { $0.modified { $0.label = $0.label.lowercased() } }
      return Keymap(footer: Array(first + footer.dropFirst()), others: bar + others)
    }
    return Keymap(moves: bar, barHeight: 1, footer: footer, others: others)
  }

  private var moves: [Binding] {
    let export = Binding("X", "Export", request: .export(nil))
    guard !player.isComparing else {
      return [
        Binding("esc", "Back to the recording", .endComparison),
        Binding("tab shift-tab", "Other run", .highlightOtherRun), export,
      ]
    }
    var moves = [Binding("enter", "Take over from here", .takeOver), export]
    if let run = player.run, run.play.world.hasPrograms {
      moves[0] = moves[0].disabled(
        "Opening a recording never starts a program. To go on, run: netsplit play RECORDING -- COMMAND")
      if !run.notices.isEmpty { moves.append(Binding("!", "What went wrong", .showNotices)) }
    } else if let play = player.shownRun, !play.world.schema.parameters.isEmpty, !play.hidesStory {
      moves.append(Binding("R", "Replay with a change", .pickSetting))
    }
    let note = player.shownRun.flatMap { ReadOnlyBindings($0).bindings("N", label: "Note").first }
    if let note { moves.append(note.modified { $0.refusal = player.noteRefusal ?? $0.refusal }) }
    return moves
  }
}
