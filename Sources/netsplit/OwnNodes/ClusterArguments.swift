import ArgumentParser
import CSupervisor
import Console
import Engine
import Maelstrom
import NodeRunner
import Platform
import Systems

/// The options that describe a cluster of the learner's nodes, which `play` and `test` share. They have the
/// same names as in Maelstrom.
struct ClusterArguments: ParsableArguments {
  @Option(help: "How many nodes to run. Default: 5.") var nodeCount: Int?
  @Option(help: "How many clients there are: 10 in all, or 2n for two per node. Default: 1n; 2n for lin-kv.")
  var concurrency: String?
  @Option(help: "The neighbors that broadcast suggests to each node. Default: grid.") var topology: Topology?
  @Option(
    help: """
      The mean delay between nodes, in milliseconds. Default in a test: 5, so that requests can overlap, or \
      10 with --schedule or message-type faults.
      """)
  var latency: Double?
  @Option(help: "How the delay varies. Default: constant, but uniform with a test's default delay of 5 ms.")
  var latencyDist: LatencyDistribution?
  @Flag(help: "Run the nodes on the real clock, which is slower and not repeatable.") var realTime = false
  @Flag(help: ClusterArguments.noIsolationHelp) var noIsolation: Bool = false
  @Option(help: "The node's executable, if it isn't the first word after --.", completion: .file())
  var bin: String?

  @Argument(
    parsing: .postTerminator, help: "After --, the command that starts one node.", completion: .file())
  var command: [String] = []

  static let defaultNodeCount = 5
  static let noIsolationHelp: ArgumentHelp = "Let the nodes open sockets, and change any file that you can."

  /// The words of the command that starts a node, or none if the user didn't give one.
  var commandWords: [String] {
    // As in Maelstrom, --bin is a path, so it isn't looked up in PATH.
    (bin.map { [$0.contains("/") ? $0 : "./" + $0] } ?? []) + command
  }

  /// The options that the user passed, as they'd be written on a command line, without the node's command.
  var words: [String] {
    optionWords([
      "--node-count": nodeCount.map(String.init), "--concurrency": concurrency,
      "--topology": topology?.rawValue, "--latency": latency.map(numberText),
      "--latency-dist": latencyDist?.rawValue,
    ]) + (realTime ? ["--real-time"] : []) + (noIsolation ? ["--no-isolation"] : [])
  }

  func validate() throws {
    try require(nodeCount, of: "--node-count", in: ClusterOptions.nodeCounts)
    try require(latency, of: "--latency", in: 0...60_000)
  }

  /// Returns the cluster that the options describe.
  func options(for workload: Workload) throws -> ClusterOptions {
    var options = ClusterOptions(workload: workload, nodeCount: nodeCount ?? Self.defaultNodeCount)
    options.clientsPerNode = try clientsPerNode() ?? (workload == .linKV ? 2 : 1)
    options.topology = topology ?? .grid
    options.latency = .microseconds(Int64((latency ?? 0) * 1_000))
    options.latencyDistribution = latencyDist ?? .constant
    return options
  }

  /// Returns the program to run in the current folder.
  ///
  /// - Throws: A usage error if there's no command.
  func program() throws -> NodeProgram {
    guard !commandWords.isEmpty else {
      throw ExitStatus.usage.error("add the command that starts your node, as in: -- python3 node.py")
    }
    guard let executable = CurrentProcess.executable else {
      throw ExitStatus.cannotOpen.error("can't find netsplit's own executable, which supervises the nodes")
    }
    let isolation: Isolation = noIsolation ? .off : supervisor_can_isolate() ? .enforced : .copies
    if isolation == .enforced { fillGoCache() }
    return NodeProgram(
      command: commandWords, workingDirectory: FileManager.default.currentDirectoryPath,
      supervisorPath: executable.string, isRealTime: realTime, isolation: isolation)
  }

  /// An isolated `go run` can't add to Go's cache, so every node would compile the libraries again. This
  /// compiles them once, without running the program.
  private func fillGoCache() {
    let words = commandWords
    guard words.count > 2, FilePath(words[0]).lastComponent == "go", words[1] == "run",
      !words.contains(where: { $0.contains("-exec") })
    else { return }
    let command = [words[0], "run", "-exec", "true"] + words.dropFirst(2)
    _ = Coprocess.run(
      command.map(shellQuoted).joined(separator: " "), environment: ProcessInfo.processInfo.environment,
      directory: ".")
  }

  private func clientsPerNode() throws -> Int? {
    guard let concurrency else { return nil }
    let nodes = nodeCount ?? Self.defaultNodeCount
    let isPerNode = concurrency.hasSuffix("n")
    let divisor = isPerNode ? 1 : nodes
    guard let count = Int(concurrency.dropLast(isPerNode ? 1 : 0)), count.isMultiple(of: divisor),
      ClusterOptions.clientCountsPerNode.contains(count / divisor)
    else {
      throw ValidationError(
        "--concurrency \(quotedForMessage(concurrency)): every node gets the same number of clients, so "
          + "expected 1n to \(ClusterOptions.clientCountsPerNode.upperBound)n, or a multiple of the node "
          + "count (\(nodes))")
    }
    return count / divisor
  }
}

extension Topology: ExpressibleByArgument {}
extension LatencyDistribution: ExpressibleByArgument {}

/// Returns the workload with this name.
///
/// - Throws: A usage error that lists the workloads, if there's no such name.
func find(workload name: String) throws -> Workload {
  if let workload = Workload(rawValue: name) { return workload }
  let names = Workload.allCases.map(\.rawValue)
  let chaos = Catalog.netsplit[name] == nil ? [] : [Suggestion("chaos \(name)", "Test the built-in system")]
  throw ExitStatus.usage.error(
    "unknown workload \(quotedForMessage(name))\(didYouMean(name, among: names)) "
      + "(workloads: \(names.joined(separator: ", ")))",
    suggesting: chaos + [Suggestion("help nodes", "Read about the workloads")])
}

/// Returns each option that has a value, followed by that value.
func optionWords(_ options: KeyValuePairs<String, String?>) -> [String] {
  options.flatMap { name, value in value.map { [name, $0] } ?? [] }
}

/// Formats a number without a trailing `.0`.
func numberText(_ number: Double) -> String { Int(exactly: number).map(String.init) ?? String(number) }
