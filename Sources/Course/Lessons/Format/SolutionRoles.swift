import Engine
import Sessions

extension Lesson {
  /// Turns the moves of its solutions that name a role, such as `crash leader`, into ordinary commands.
  ///
  /// That takes playing each solution up to those moves, so do it again whenever a run's seed changes.
  ///
  /// - Throws: A diagnostic for a move whose role nobody has at the time.
  mutating func resolveRolesInSolutions() throws(Diagnostic) {
    for (stepIndex, step) in steps.enumerated() {
      for (index, block) in step.blocks.enumerated() {
        guard case .solution(var solution) = block.content, let written = solution.scriptWithRoles,
          let page = steps.lazy.flatMap(Page.pages).first(where: { $0.goalID == solution.goalID })
        else { continue }
        var scenario = scenario(for: page)
        let setup = scenario.script
        scenario.script = sortedByPosition(setup + written.commands)
        var commands = try scenario.adding(written.roleMoves).script
        for command in setup {
          if let place = commands.firstIndex(of: command) { commands.remove(at: place) }
        }
        solution.script = Script(commands: commands, until: written.until)
        steps[stepIndex].blocks[index].content = .solution(solution)
      }
    }
  }
}
