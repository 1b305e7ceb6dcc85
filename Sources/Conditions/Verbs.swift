import Engine

/// A command that changes only what is seen or played. The prompt, its keys and lessons all take its name
/// from here.
package enum ViewVerb: String, CaseIterable, Sendable {
  case play, pause, speed, step
  case stepBack = "step back"
  case seek, mark, undo, redo, reset, select, focus, zoom, view, label
  case fog = "node-view"
  case bookmark, next, previous, answer
  case hint, replay, compare, chaos, copy, lessons, help, quit, why, find, filter
  case saveScenario = "save-scenario", saveRun = "save-run"
  case scale, order, snapshot, note
  /// A setting of the program; a dial of the system has the same name and changes the world.
  case set

  /// The name in lessons, which have `_` where the command has a blank or a dash.
  package var name: String { rawValue.replacing(" ", with: "_").replacing("-", with: "_") }

  /// Whether a lesson takes note of it. It takes none of what steers the lesson or the program.
  package var isNoted: Bool {
    switch self {
    case .reset, .next, .previous, .answer, .hint, .chaos, .copy, .lessons, .help, .quit, .saveScenario,
      .saveRun, .set:
      false
    default: true
    }
  }
}

/// The names of commands in lessons.
package enum Verbs {
  /// The commands that change the simulated world.
  package static let world = CommandText.names
  /// What `allow:` may name.
  package static let all = world + ViewVerb.allCases.filter { $0 != .set }.map(\.name)
  /// What `did(...)` may name.
  package static let noted = world + ViewVerb.allCases.filter(\.isNoted).map(\.name)

  /// The command as a learner types it: `step back` for `step_back`, `node-view` for `node_view`.
  package static func typed(_ name: String) -> String {
    ViewVerb.allCases.first { $0.name == name }?.rawValue ?? name
  }
}
