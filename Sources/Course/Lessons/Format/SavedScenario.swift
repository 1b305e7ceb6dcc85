import Engine
import Sessions

/// Exports an interactive run as lesson fences, for `:save-scenario`.
package enum SavedScenario {
  /// Returns a `scenario` fence with the run's initial state and a `run` fence with its commands. Pasted into
  /// a lesson, they reproduce the run.
  package static func text(of session: Session) -> String {
    var scenario = session.scenario
    // Omit the version, because lessons always use the current version of the system.
    scenario.version = nil
    let end = Position(session.end)
    let script = Script(commands: session.branches.commands.filter { $0.position <= end }, until: end)
    let name = session.name.isIdentifier(allowingDashes: false) ? session.name : "played"
    let scriptLines = ScriptText.print(script, commandText: session.commandText)
    return """
      ```scenario
      \(ScenarioText.print(scenario).joined(separator: "\n"))
      ```
      ```run \(name)
      \(scriptLines.joined(separator: "\n"))
      ```

      """
  }
}
