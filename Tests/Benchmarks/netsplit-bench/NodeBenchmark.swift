import ArgumentParser
import Console
import Engine
import Maelstrom
import NodeRunner
import Platform
import Sessions

/// Runs a real program on the broadcast workload, then steps back through the run.
struct NodeBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "nodes", abstract: "Measure a broadcast node's speed against real time, and stepping back.")

  @Option(name: .customLong("seconds"), help: "The length of a run, in simulated seconds.") var length = 60
  @OptionGroup var runs: RunsOption
  @Argument(parsing: .postTerminator, help: "After --, the command that starts a broadcast node.")
  var command: [String] = []

  private static let requestsPerSecond = 10

  func validate() throws {
    guard (1...3_600).contains(length) else { throw ValidationError("--seconds must be between 1 and 3600.") }
    guard !command.isEmpty else { throw ValidationError("Add the node's command, as in: -- python3 node.py") }
  }

  func run() throws {
    guard let folder = CurrentProcess.executable?.removingLastComponent() else {
      throw ExitStatus.cannotOpen.error("can't find the folder that holds netsplit")
    }
    let program = NodeProgram(
      command: command, workingDirectory: FileManager.default.currentDirectoryPath,
      supervisorPath: folder.appending("netsplit").string, isRealTime: false, isolation: .off)
    let results = try (0..<runs.count).map { try measure(program, seed: UInt64($0)) }
    let stepTimes = results.flatMap(\.stepTimes).map { seconds($0) * 1_000 }
    print(
      "times_real_time=\(formatDecimals(1, of: median(results.map(\.speed))))",
      "step_back_p50_ms=\(formatDecimals(3, of: median(stepTimes)))",
      "step_back_max_ms=\(formatDecimals(3, of: stepTimes.max() ?? 0))")
  }

  /// Returns the simulated seconds per second, including the time to start the nodes, and how long each step
  /// back took.
  private func measure(_ program: NodeProgram, seed: UInt64) throws -> (speed: Double, stepTimes: [Duration])
  {
    var options = ClusterOptions(workload: .broadcast, nodeCount: 5)
    options.latency = .milliseconds(10)
    let clock = ContinuousClock()
    let start = clock.now
    let cluster = ProgramCluster(program, options, seed: seed)
    defer { cluster.stop() }
    var session = Session(cluster.scenario)
    try sendRequests(in: &session, seed: seed)
    let speed = Double(length) / seconds(clock.now - start)
    guard session.world.history.allSatisfy(\.isAcknowledged) else {
      throw ExitStatus.checkFailed.error("the node didn't serve every request; try it with `netsplit test`")
    }
    // A step costs more the further it is from a snapshot, so try it all over the run.
    var random = Random(seed: seed, stream: "step back")
    let stepTimes = (0..<200).map { _ in
      session.seek(to: Instant(microseconds: random.below(session.end.microseconds)))
      return clock.measure { _ = session.stepBack() }
    }
    return (speed, stepTimes)
  }

  private func sendRequests(in session: inout Session, seed: UInt64) throws {
    let roster = session.scenario.roster
    var generator = RequestGenerator(.broadcast, clientCount: roster.clients.count, seed: seed)
    for number in 0..<length * Self.requestsPerSecond {
      let client = number % roster.clients.count
      try session.submit(.call(NodeID(roster.nodes.count + client), generator.next(for: client)))
      session.advance(by: .seconds(1) / Self.requestsPerSecond)
    }
  }
}
