import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Asks for a setting, and then for its new value.
struct SettingPicker: NumberedList, Sendable {
  private let settings: [(name: String, moves: [Move])]
  private var chosen: (name: String, moves: [Move])?
  var selectedIndex = 0
  var advice = ""

  init(_ settings: [(name: String, moves: [Move])]) { self.settings = settings }

  /// Returns a run's settings with their other values, each as of the moment at which a comparison varies it.
  /// The ones that the learner changed come first, starting with the latest.
  static func settings(in session: Session) -> [(name: String, moves: [Move])] {
    var start = session
    start.seek(to: .zero)
    let all = start.world.parameters
    let changed = session.run.commands.reversed().compactMap(\.content.settingName)
    let ordered = (changed + all.map(\.name)).uniqued().compactMap { name in all.first { $0.name == name } }
    return ordered.compactMap { initial in
      var moment = start
      if let change = session.run.lastChange(to: initial.name) { moment.seek(to: change.position.instant) }
      let setting = moment.world.parameters.first { $0.name == initial.name } ?? initial
      let moves = LegalMoves(in: moment).moves(on: setting)
      let change = Timed(Position(moment.now), Command.set(parameter: setting.name, to: setting.value))
      return moves.isEmpty ? nil : (RunComparison.phrase(for: change, in: session), moves)
    }
  }

  /// Returns the change, once both have been chosen.
  mutating func handle(_ key: Key, in rect: Rect) -> Command? {
    if key.isMouseRelease { return nil }
    advice = ""
    // These are for `goBack()`.
    if key == .escape || key == .character("q") { return nil }
    let pane = pane(theme: Theme())
    let clicked = key.click.flatMap { pane.row(at: $0, in: rect) }
    guard let index = clicked ?? choice(for: key, among: pane.rows.count) else { return nil }
    if let chosen { return chosen.moves[index].command }
    chosen = settings[index]
    selectedIndex = 0
    return nil
  }

  /// Returns from a setting's values to the list of settings. Returns false if that's already showing.
  mutating func goBack() -> Bool {
    guard let name = chosen.take()?.name else { return false }
    selectedIndex = settings.firstIndex { $0.name == name } ?? 0
    return true
  }

  func pane(theme: Theme) -> PickerPane {
    let titles = chosen?.moves.map(\.label) ?? settings.map(\.name)
    return PickerPane(
      chosen.map { "Instead of \"\($0.name)\"" } ?? "Change which setting?",
      titles.map { PickerPane.Row($0) },
      selectedIndex: selectedIndex, advice: advice, theme: theme)
  }
}
