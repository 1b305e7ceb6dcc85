import Engine
import Lessons
import Panels
import Sessions

/// Asks for a setting, and then for its new value.
enum SettingPicker {
  static func picker(of settings: [(name: String, moves: [Move])]) -> Picker {
    let rows: [Picker.Row] = settings.map { name, moves in
      let values: [Picker.Row] = moves.map {
        Picker.Row(title: $0.label, command: VarySettingCommand(setting: $0.command))
      }
      return Picker.Row(title: name, submenu: Picker(title: "Instead of \"\(name)\"", rows: values))
    }
    return Picker(title: "Change which setting?", rows: rows)
  }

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
}

/// Plays a recorded run beside the same moves with one setting changed. The player does that itself.
struct VarySettingCommand: UserCommand {
  let setting: Command

  func run(in play: inout PlayScreen) -> CommandOutcome? { .ignored }
}
