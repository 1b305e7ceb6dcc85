import ArgumentParser
import Checkers
import Console
import Engine
import Maelstrom
import NodeRunner
import Sessions

/// The options that describe a test. Those that Maelstrom has go by the same names.
struct TestArguments: ParsableArguments {
  @Option(help: "The seeds: 0...99, '0..<100' (quoted), or just one. Default: 0...99.") var seeds: String?
  @OptionGroup(title: "Cluster") var cluster: ClusterArguments
  @OptionGroup(title: "Requests") var load: LoadArguments
  @OptionGroup(title: "Faults") var faults: NemesisArguments
  @OptionGroup(title: "Raft") var raft: RaftArguments
  @OptionGroup(title: "Requirements") var requirements: RequirementArguments

  /// The options that the user passed, except for the seeds and the node's command.
  var words: [String] { cluster.words + load.words + faults.words + raft.words + requirements.words }

  /// Returns the seeds to run.
  func seedRange() throws -> Range<UInt64> { try parseSeeds(seeds ?? "0...99") }

  /// Returns the test that the options describe.
  ///
  /// - Throws: A usage error if an option is invalid, or doesn't apply to the workload.
  func plan(for workload: Workload) throws -> TestPlan {
    var plan = TestPlan(cluster: try cluster.options(for: workload))
    try load.apply(to: &plan)
    try faults.apply(to: &plan)
    try raft.apply(to: &plan)
    try requirements.apply(to: &plan)
    if !plan.schedules.isEmpty {
      let unused = (load.words + faults.words).first
      if let unused {
        throw ValidationError("--schedule picks its own requests and faults; remove \(unused).")
      }
    }
    // The test can only step in while a message is on its way.
    if !plan.schedules.isEmpty || plan.possibleNemeses.contains(.messageType), plan.cluster.latency == .zero {
      guard cluster.latency == nil else {
        throw ValidationError("Messages can only be held or dropped if they take time; raise --latency.")
      }
      plan.cluster.latency = .milliseconds(10)
    }
    return plan
  }

  /// Gives messages a small random delay, unless the options already call for a delay or rule one out.
  ///
  /// Computing takes no simulated time, so without a delay, each request would be over before the next began.
  mutating func addDefaultDelay(for workload: Workload) throws {
    guard cluster.latency == nil, try plan(for: workload).cluster.latency == .zero else { return }
    cluster.latency = 5
    cluster.latencyDist = cluster.latencyDist ?? .uniform
  }
}

/// The options that shape the clients' requests.
struct LoadArguments: ParsableArguments {
  @Option(
    help: "Requests per second, from all clients together. Default: \(numberText(TestPlan.defaultRate)).")
  var rate: Double?
  @Option(help: "How many simulated seconds the requests go on. Default: \(TestPlan.defaultTimeLimit.text).")
  var timeLimit: Double?
  @Option(help: "For workloads with keys: how many are in use at a time.") var keyCount: Int?
  @Option(help: "For transactions: the most steps in one.") var maxTxnLength: Int?
  @Option(help: "For workloads with keys: how many writes a key gets before a new one replaces it.")
  var maxWritesPerKey: Int?
  @Flag(help: "For lin-kv: give most writes an ID, and retry those until they're served.") var retries = false

  var words: [String] {
    optionWords([
      "--rate": rate.map(numberText), "--time-limit": timeLimit.map(numberText),
      "--key-count": keyCount.map(String.init), "--max-txn-length": maxTxnLength.map(String.init),
      "--max-writes-per-key": maxWritesPerKey.map(String.init),
    ]) + (retries ? ["--retries"] : [])
  }

  func apply(to plan: inout TestPlan) throws {
    try require(rate, of: "--rate", in: 0...100_000)
    try require(timeLimit, of: "--time-limit", in: 0.1...3_600)
    try require(keyCount, of: "--key-count", in: WorkloadOptions.keyCounts)
    try require(maxTxnLength, of: "--max-txn-length", in: WorkloadOptions.transactionLengths)
    try require(maxWritesPerKey, of: "--max-writes-per-key", in: 1...1_000_000)
    if let rate { plan.rate = rate }
    if let timeLimit { plan.timeLimit = .milliseconds(Int((timeLimit * 1_000).rounded())) }
    if let keyCount { plan.workloadOptions.keyCount = keyCount }
    if let maxTxnLength { plan.workloadOptions.maxTransactionLength = maxTxnLength }
    if let maxWritesPerKey { plan.workloadOptions.maxWritesPerKey = maxWritesPerKey }
    if retries, plan.workload != .linKV {
      throw ValidationError("--retries only applies to lin-kv; remove it.")
    }
    plan.workloadOptions.retries = retries
  }
}

/// The options that choose the faults.
struct NemesisArguments: ParsableArguments {
  private static let names = Nemesis.allCases.map(\.rawValue)

  @Option(help: "none, or any of \(names.joined(separator: ", ")), separated by commas. Default: partition.")
  var nemesis: [String] = []
  @Option(
    help: """
      The average seconds that a fault lasts, and between faults. Default: \
      \(TestPlan.defaultNemesisInterval.text).
      """)
  var nemesisInterval: Double?

  var words: [String] {
    nemesis.flatMap { ["--nemesis", $0] }
      + optionWords(["--nemesis-interval": nemesisInterval.map(numberText)])
  }

  func apply(to plan: inout TestPlan) throws {
    try require(nemesisInterval, of: "--nemesis-interval", in: 0.01...3_600)
    if let nemesisInterval { plan.nemesisInterval = .milliseconds(Int((nemesisInterval * 1_000).rounded())) }
    guard !nemesis.isEmpty else { return }
    let chosen = nemesis.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.map(
      String.init)
    if chosen != ["none"], let unknown = chosen.first(where: { !Self.names.contains($0) }) {
      throw ValidationError(
        "--nemesis \(quotedForMessage(unknown)): expected just none, or any of "
          + Self.names.joined(separator: ", ") + didYouMean(unknown, among: Self.names))
    }
    plan.nemeses = Nemesis.allCases.filter { chosen.contains($0.rawValue) }
  }
}

/// The options that test an implementation of Raft.
struct RaftArguments: ParsableArguments {
  @Flag(help: "For lin-kv: check the nodes' state reports against Raft's rules, and allow no services.")
  var raft = false
  @Option(help: "Faults that aim at Raft's rules, separated by commas. See `netsplit help raft-nodes`.")
  var schedule: String?

  var words: [String] { (raft ? ["--raft"] : []) + optionWords(["--schedule": schedule]) }

  func apply(to plan: inout TestPlan) throws {
    if raft, ![.linKV, .election].contains(plan.workload) {
      throw ValidationError("--raft only applies to lin-kv and election; remove it.")
    }
    plan.requiresRaft = raft
    guard let schedule else { return }
    plan.schedules = try schedule.split(separator: ",", omittingEmptySubsequences: false).map {
      try find(String($0), for: plan.cluster)
    }
    plan.cluster.clientsPerNode = max(plan.cluster.clientsPerNode, Schedule.clientsPerNode)
  }

  private func find(_ name: String, for cluster: ClusterOptions) throws -> Schedule {
    let names = Schedule.allCases.map(\.rawValue)
    guard let schedule = Schedule(rawValue: name) else {
      throw ValidationError(
        "--schedule \(quotedForMessage(name)): expected \(alternatives(names))"
          + didYouMean(name, among: names)
      )
    }
    guard schedule.workloads.contains(cluster.workload) else {
      throw ValidationError(
        "--schedule \(name) only works with \(listed(schedule.workloads.map(\.rawValue))).")
    }
    guard schedule.nodeCounts.contains(cluster.nodeCount) else {
      let count = schedule.nodeCounts.lowerBound
      throw ValidationError(
        "--schedule \(name) needs a different number of nodes; use --node-count \(count).")
    }
    return schedule
  }
}

/// The options that say what it takes to pass.
struct RequirementArguments: ParsableArguments {
  @Option(help: "The share of requests that must be served: total, or a fraction such as 0.9.")
  var availability: String?
  @Option(help: "For transactions: the models to check, separated by commas. Default: strict-serializable.")
  var consistencyModels: String?
  @Option(help: "The most messages between nodes for each client operation.") var maxMessagesPerOp: Double?
  @Option(help: "For broadcast and g-set: the limit on the median stable latency, in milliseconds.")
  var maxMedianStableLatency: Int?
  @Option(help: "For broadcast and g-set: the limit on the longest stable latency, in milliseconds.")
  var maxStableLatency: Int?

  var words: [String] {
    optionWords([
      "--availability": availability, "--consistency-models": consistencyModels,
      "--max-messages-per-op": maxMessagesPerOp.map(numberText),
      "--max-median-stable-latency": maxMedianStableLatency.map(String.init),
      "--max-stable-latency": maxStableLatency.map(String.init),
    ])
  }

  func apply(to plan: inout TestPlan) throws {
    try rejectUncheckable(for: plan.workload)
    try require(maxMessagesPerOp, of: "--max-messages-per-op", in: 0...1_000_000)
    try require(maxMedianStableLatency, of: "--max-median-stable-latency", in: 0...3_600_000)
    try require(maxStableLatency, of: "--max-stable-latency", in: 0...3_600_000)
    plan.requiredAvailability = try requiredAvailability()
    plan.maxMessagesPerOperation = maxMessagesPerOp
    plan.maxMedianStableLatency = maxMedianStableLatency.map { .milliseconds($0) }
    plan.maxStableLatency = maxStableLatency.map { .milliseconds($0) }
    if let consistencyModels { plan.workloadOptions.consistencyModels = try parseModels(consistencyModels) }
  }

  /// Rejects the requirements that a workload can't miss, since passing them would mean nothing.
  private func rejectUncheckable(for workload: Workload) throws {
    let hasRequests = !workload.usages.isEmpty
    let hasStableLatency = [.broadcast, .gSet].contains(workload)
    let hasTransactions = [.txnListAppend, .txnRWRegister].contains(workload)
    let isUncheckable: KeyValuePairs = [
      "--availability": availability != nil && !hasRequests,
      "--max-messages-per-op": maxMessagesPerOp != nil && !hasRequests,
      "--max-median-stable-latency": maxMedianStableLatency != nil && !hasStableLatency,
      "--max-stable-latency": maxStableLatency != nil && !hasStableLatency,
      "--consistency-models": consistencyModels != nil && !hasTransactions,
    ]
    guard let option = isUncheckable.first(where: \.value)?.key else { return }
    throw ValidationError("\(option) doesn't apply to the \(workload.rawValue) workload; remove it.")
  }

  private func requiredAvailability() throws -> Double? {
    guard let availability, availability != "none" else { return nil }
    guard let fraction = availability == "total" ? 1 : Double(availability), (0...1).contains(fraction) else {
      throw ValidationError(
        "--availability \(quotedForMessage(availability)): expected none, total, or a fraction from 0 to 1")
    }
    return fraction
  }

  private func parseModels(_ text: String) throws -> [ConsistencyModel] {
    let names = ConsistencyModel.allCases.map(\.rawValue)
    return try text.split(separator: ",", omittingEmptySubsequences: false).map { word in
      let name = String(word.filter { $0 != " " })
      guard let model = ConsistencyModel(named: name) else {
        throw ValidationError(
          "--consistency-models \(quotedForMessage(name)): expected \(alternatives(names))"
            + ConsistencyModel.advice(forUnknown: name))
      }
      return model
    }
  }
}
