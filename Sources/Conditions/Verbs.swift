import Engine

/// The name of a command that affects the view or playback but not the simulation. The prompt, key bindings
/// and lessons all share these names.
package enum ViewVerb: String, CaseIterable, Sendable {
  case play, pause, speed, step
  case stepBack = "step back"
  case seek, mark, undo, redo, reset, select, focus, zoom, view, label
  case fog = "node-view"
  case bookmark, next, previous, answer
  case hint, replay, compare, chaos, copy, lessons, help, quit, why, find, filter
  case saveScenario = "save-scenario", saveRun = "save-run"
  case scale, order, snapshot, note
  /// Changes a program setting. A different `set` command changes a setting of the simulated system.
  case set

  /// The name as lessons spell it, with `_` in place of spaces and hyphens.
  package var name: String { rawValue.replacing(" ", with: "_").replacing("-", with: "_") }

  /// Whether `did(...)` can test for this command. Commands that control the lesson or the program itself
  /// aren't tracked.
  package var isNoted: Bool {
    switch self {
    case .reset, .next, .previous, .answer, .hint, .chaos, .copy, .lessons, .help, .quit, .saveScenario,
      .saveRun, .set:
      false
    default: true
    }
  }
}

/// The command names that lessons can refer to.
package enum Verbs {
  /// The commands that change the simulated world.
  package static let world = CommandText.names

  /// The names that `allow:` accepts.
  package static let all = world + ViewVerb.allCases.filter { $0 != .set }.map(\.name)

  /// The names that `did(...)` accepts.
  package static let noted = world + ViewVerb.allCases.filter(\.isNoted).map(\.name)

  /// Returns the name as a learner types it: `step back` for `step_back`, `node-view` for `node_view`.
  package static func typed(_ name: String) -> String {
    ViewVerb.allCases.first { $0.name == name }?.rawValue ?? name
  }
}
