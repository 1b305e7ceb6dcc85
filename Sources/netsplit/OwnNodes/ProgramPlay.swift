import App
import ArgumentParser
import Console
import Engine
import Maelstrom
import NodeRunner
import Sessions

/// The half of `netsplit play` that puts the learner's program on the stage.
struct ProgramPlay {
  let arguments: ClusterArguments
  let screen: ScreenOptions
  let isPlain: Bool

  /// Opens a new run of a workload.
  ///
  /// - Parameter isIdle: Whether to open paused and without any requests.
  func start(_ workload: Workload, seed: UInt64, isIdle: Bool) throws {
    var options = try arguments.options(for: workload)
    if arguments.latency == nil { options.latency = workload.watchableLatency }
    // The background workload only needs one client at each node.
    if arguments.concurrency == nil { options.clientsPerNode = 1 }
    let cluster = ProgramCluster(try arguments.program(), options, seed: seed)
    try show(cluster) { scenario in
      ProgramLaunch(scenario, isIdle: isIdle, startupTime: isIdle ? .zero : cluster.measureStartup())
    }
  }

  /// Puts the program through a recording's requests and faults, and opens the result at its end.
  func resume(recordingAt path: String) throws {
    let clusterWords = arguments.words.filter { !["--real-time", "--no-isolation"].contains($0) }
    try reject([clusterWords.first ?? "": !clusterWords.isEmpty], with: "a recording")
    let run = try loadRecording(path).lastRun
    guard let system = run.scenario.system.makeWorld(run.scenario.setup).programSystem else {
      throw ExitStatus.usage.error(
        "\(printablePath(path)) is a recording of a built-in system, so it takes no command; "
          + "open it with `netsplit replay`")
    }
    try show(ProgramCluster(try arguments.program(), system.options, seed: run.scenario.seed)) { scenario in
      ProgramLaunch(repeating: run, with: scenario.system)
    }
  }

  private func show(_ cluster: ProgramCluster, _ launch: (Scenario) -> ProgramLaunch) throws {
    defer { cluster.stop() }
    try requireStart(of: cluster)
    try screen.run(isPlain: isPlain) { $0.open(launch(cluster.scenario)) }
  }

  /// Starts the first node, and throws if its program ends before it has answered `init`.
  private func requireStart(of cluster: ProgramCluster) throws {
    var world = cluster.scenario.system.makeWorld(cluster.scenario.setup)
    _ = world.step()
    guard let problem = world.nodeProblems.first(where: \.kind.isFatal),
      !world.programNodes[problem.node.index].isInitialized
    else { return }
    let refusals = world.nodeProblems.filter { $0.kind == .refused }
    throw (problem.kind == .cannotStart ? ExitStatus.cannotOpen : .checkFailed)
      .error(([problem] + refusals).map(\.message).joined(separator: "\n"))
  }
}
