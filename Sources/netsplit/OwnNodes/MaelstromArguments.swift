import ArgumentParser
import Engine
import Maelstrom
import NodeRunner
import Sessions

/// The options of `netsplit test` that are only there so that a Maelstrom command line works.
struct MaelstromArguments: ParsableArguments {
  @Option(
    name: .shortAndLong,
    help: "The workload, with Maelstrom's defaults: one run, no faults, and 5 requests a second for 60 s.",
    completion: .workload)
  var workload: String?
  @Option(help: "The nodes, separated by commas. Only their number matters.") var nodes: String?
  @Option(name: .shortAndLong, help: "One node. Repeat this for each.") var node: [String] = []
  @Option(help: "A file with a node on each line.", completion: .file()) var nodesFile: String?
  @Option(help: "How many runs to do, with seeds from 0.") var testCount: Int?
  @OptionGroup var log: LogArguments

  func validate() throws { try require(testCount, of: "--test-count", in: 1...1_000_000) }

  /// Rewrites these options as netsplit's own. Returns a note about each one that can't be followed exactly.
  func translate(into arguments: inout TestArguments) throws -> [String] {
    if let testCount {
      guard arguments.seeds == nil else {
        throw ValidationError("Use --seeds or --test-count, but not both.")
      }
      arguments.seeds = "0...\(testCount - 1)"
    }
    let listed: [String] = try nodesFile.map { try TypedFile.read($0).lines } ?? []
    let names =
      node + (nodes?.split(separator: ",").map(String.init) ?? []) + listed.filter { !$0.isBlankOrComment }
    guard !names.isEmpty else { return [] }
    if let count = arguments.cluster.nodeCount {
      return count == names.count ? [] : ["as in Maelstrom, --node-count overrides the nodes that you named"]
    }
    try require(names.count, of: "the number of --nodes", in: ClusterOptions.nodeCounts)
    arguments.cluster.nodeCount = names.count
    let ours = names.indices.map { "n\($0)" }
    return names == ours ? [] : ["nodes are numbered from 0 here, so this test has \(truncatedList(ours))"]
  }
}

extension TestArguments {
  /// Fills in Maelstrom's defaults, and lets through what Maelstrom would. Returns a note about each change
  /// to what the user asked for.
  mutating func followMaelstrom(for workload: Workload) -> [String] {
    seeds = seeds ?? "0"
    if raft.schedule == nil {
      load.rate = load.rate ?? 5
      load.timeLimit = load.timeLimit ?? 60
      if faults.nemesis.isEmpty { faults.nemesis = ["none"] }
      if faults.nemesis != ["none"] { faults.nemesisInterval = faults.nemesisInterval ?? 10 }
    }
    var notes: [String] = []
    if requirements.consistencyModels != nil, ![.txnListAppend, .txnRWRegister].contains(workload) {
      requirements.consistencyModels = nil
      notes.append("--consistency-models only applies to transactions, so it's ignored")
    }
    let nodeCount = cluster.nodeCount ?? ClusterArguments.defaultNodeCount
    guard let text = cluster.concurrency, let count = Int(text.dropLast(text.hasSuffix("n") ? 1 : 0)),
      count > 0
    else { return notes }
    let wanted = text.hasSuffix("n") ? count : (count - 1) / nodeCount + 1
    let perNode = min(wanted, ClusterOptions.clientCountsPerNode.upperBound)
    guard count != (text.hasSuffix("n") ? perNode : perNode * nodeCount) else { return notes }
    cluster.concurrency = "\(perNode)n"
    return notes + [
      "every node gets the same number of clients, up to \(ClusterOptions.clientCountsPerNode.upperBound), "
        + "so this test uses --concurrency \(perNode)n"
    ]
  }
}

extension TestCommand {
  /// Maelstrom passes every word that isn't an option to the `--bin` executable. This moves them behind a
  /// `--`, because the parser can't have a second list of words.
  static func movingBinArguments(in arguments: [String]) -> [String] {
    let words = arguments.prefix { $0 != "--" }
    func has(_ option: String) -> Bool { words.contains { $0 == option || $0.hasPrefix(option + "=") } }
    guard words.first == configuration.commandName, has("--bin") else { return arguments }
    let help = helpMessage(includeHidden: true, columns: 1_000)
    let workloads = Workload.allCases.map(\.rawValue)
    var mayNameWorkload = !has("-w") && !has("--workload")
    var kept = [words[0]]
    var moved: [String] = []
    for (previous, word) in zip(words, words.dropFirst()) {
      let isValue =
        previous.hasPrefix("-") && help.contains(previous + (previous.hasPrefix("--") ? " <" : ", --"))
      guard !word.hasPrefix("-"), !isValue else {
        kept.append(word)
        continue
      }
      // A misspelled workload should get its error.
      let isWorkload = workloads.contains(word) || !didYouMean(word, among: workloads).isEmpty
      if mayNameWorkload, isWorkload { kept.append(word) } else { moved.append(word) }
      mayNameWorkload = false
    }
    return moved.isEmpty ? arguments : kept + ["--"] + moved + arguments.dropFirst(words.count + 1)
  }
}
