import Diagrams
import Engine
import Sessions

/// An experiment that has been carried out in a session.
///
/// The steps are simulated in advance and submitted as ordinary commands, and then the playhead returns to
/// the first of them. That way they're on the timeline, and a recording needs nothing but those commands.
struct ExperimentRun: Sendable {
  /// How many events may pass while a step waits for its targets.
  private static let maxWaitingEvents = 3_000

  /// The commands that were submitted, in order.
  private(set) var commands: [Timed<Command>] = []
  /// The sentence that says what to watch, with its targets filled in.
  private(set) var watch = ""
  private var targetNames: [(target: String, name: String)] = []

  /// Carries out an experiment at the playhead.
  ///
  /// Fails if a target never appears or a command is refused, in which case the session is unchanged.
  init?(_ experiment: Experiment, in session: inout Session) {
    var scratch = session
    let steps = (session.world.isWorkloadOn ? [] : ["set workload on"]) + experiment.steps
    for step in steps {
      guard awaitTargets(of: step, in: &scratch), perform(fillingTargets(in: step), in: &scratch) else {
        return nil
      }
    }
    watch = fillingTargets(in: experiment.watch)
    scratch.seek(to: commands.first?.position.instant ?? session.now)
    session = scratch
  }

  private mutating func awaitTargets(of step: String, in session: inout Session) -> Bool {
    let eventLimit = session.world.eventCount + Self.maxWaitingEvents
    for target in Experiment.targets(in: step) where !targetNames.contains(where: { $0.target == target }) {
      var name = Experiment.resolve(target, in: session.world)
      for _ in session.world.eventCount..<eventLimit {
        guard name == nil, session.step() else { break }
        name = Experiment.resolve(target, in: session.world)
      }
      guard let name else { return false }
      targetNames.append((target, name))
    }
    return true
  }

  private func fillingTargets(in text: String) -> String {
    targetNames.reduce(text) { $0.replacing("{\($1.target)}", with: $1.name) }
  }

  private mutating func perform(_ step: String, in session: inout Session) -> Bool {
    do {
      var reader = try TokenReader(step, line: 1)
      if reader.take(word: "await") { return true }
      if reader.take(word: "wait") { return session.advance(by: try reader.time()) }
      for command in try session.commandText.parse(&reader) {
        let scenario = session.scenario
        // The number of nodes is fixed during a run.
        if scenario.system.schema.resized(scenario.roster, by: command) != nil {
          session.start(scenario.starting(with: command), name: session.name)
          continue
        }
        try session.submit(command)
        commands += session.branches.commands.suffix(1)
      }
      return true
    } catch {
      return false
    }
  }
}
