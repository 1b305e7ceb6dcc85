import Engine
import Sessions

/// One thing that "Show me" does.
package enum SolutionStep: Equatable, Sendable {
  /// Runs the clock to this time or, if it's nil, to the next turn.
  case run(until: Instant?)
  case move(Command)
  case viewNode(String)
  /// Uses another command that changes only the view.
  case view(commandName: String)
  case claim(Claim)
}

extension LessonRun {
  var solution: Solution? { lesson.withholdsSolutions ? nil : page.goalID.flatMap(lesson.solution) }

  /// Returns whether the run on the screen began as our solution. Whoever finishes it, it earns no credit.
  package func isShowingSolution(in session: Session) -> Bool { session.name == page.solutionRunName }

  /// Returns the steps that reach the page's goal from the start.
  ///
  /// A puzzle is played in turns, and pairs of events are answered as they're asked. Anything else follows
  /// the author's times, as does a puzzle in an assignment if its seed has moved the turns.
  func solutionSteps(in session: Session) -> [SolutionStep] {
    guard let solution else { return [] }
    guard pairsToAsk.isEmpty else {
      return pairsToAsk.compactMap { pair in
        let order = EventLabel(pair[0], pair[1], .concurrent).actualOrder(in: session.world)
        return order.map { .claim(.label(EventLabel(pair[0], pair[1], $0))) }
      }
    }
    if var game = puzzle.map(HeadlessGame.init), (try? game.playSolution()) != nil, game.verdict == .won {
      return game.steps.map {
        if case .move(let move) = $0.content { .move(move.command) } else { .run(until: nil) }
      }
    }
    var actions = solution.setup(in: session.scenario).commands.map {
      Timed($0.position, SolutionStep.move($0.content))
    }
    actions += solution.claims.map { Timed($0.position, .claim($0.content)) }
    for view in solution.viewCommands {
      let node = view.content == "node_view" ? solution.viewedNode : nil
      actions.append(
        Timed(view.position, node.map(SolutionStep.viewNode) ?? .view(commandName: view.content)))
    }
    return sortedByPosition(actions).flatMap { [.run(until: $0.position.instant), $0.content] }
      + [.run(until: solution.end.instant)]
  }
}
