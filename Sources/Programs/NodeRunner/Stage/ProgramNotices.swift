import Engine
import Figures
import Maelstrom

extension ProgramSystem: ProgramHost {
  package var programs: Programs {
    Programs(isRepeatable: isRepeatable, areAvailable: hasProgram) { interrupt() }
  }

  package var playground: Playground { options.playground }

  package static func problems(in run: Simulation<Self>) -> [Notice] {
    let problems = run.nodeProblems
    var seenKinds: Set<NodeProblem.Kind> = []
    let notices = problems.filter { seenKinds.insert($0.kind).inserted }.map { first in
      Notice(first, repeatedBy: problems.filter { $0.kind == first.kind }.map(\.nodeName))
    }
    return notices + [RaftFinding(in: run)?.notice, LiveCheck(of: run).notice].compactMap(\.self)
  }
}

extension Notice {
  /// - Parameter names: The nodes that have had this kind of problem, in any order and with any repeats.
  fileprivate init(_ problem: NodeProblem, repeatedBy names: [String]) {
    let evidence = ([problem.line].compactMap(\.self) + problem.log).map { "  " + $0 }
    var seenNames: Set = [problem.nodeName]
    let others = names.filter { seenNames.insert($0).inserted }
    let paragraphs = [
      evidence.joined(separator: "\n"), problem.fix,
      others.isEmpty ? "" : "The same thing happened on \(truncatedList(others)).",
    ]
    self.init(
      problem.title, at: problem.time, text: paragraphs.filter { !$0.isEmpty }.joined(separator: "\n\n"),
      // After a divergence, the screen no longer shows what the program believes.
      isUrgent: !problem.kind.isWarning || [.divergence, .refused].contains(problem.kind))
  }
}
