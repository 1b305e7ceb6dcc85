import Engine
import Maelstrom

/// What a run has to achieve besides being correct.
extension TestPlan {
  /// Returns the requirements that a run missed.
  func unmetRequirements(_ statistics: TestStatistics, of world: any World) -> [TestFailure] {
    [
      availabilityFailure(statistics, in: world), messageFailure(statistics),
      stableLatencyFailure(statistics, "median", percentile: 50, limit: maxMedianStableLatency),
      stableLatencyFailure(statistics, "longest", percentile: 100, limit: maxStableLatency),
    ].compactMap { $0 }
  }

  /// Returns a caveat for a test that passed, if races between requests matter to it, but none overlapped.
  ///
  /// They matter if the workload's requests have to take effect in some order, or the nodes share a service.
  package func overlapCaveat(_ statistics: TestStatistics) -> String? {
    let ordered: [Workload] = [.linKV, .txnListAppend, .txnRWRegister, .kafka]
    guard ordered.contains(workload) || statistics.usesServices, schedules.isEmpty,
      statistics.servedCount > 0, statistics.overlapCount == 0
    else { return nil }
    var exceptions: [String] = []
    if workload.hasFinalPhase { exceptions.append("the final reads") }
    if statistics.timeoutCount > 0 { exceptions.append("those that timed out") }
    let scope = exceptions.isEmpty ? "" : ", apart from \(listed(exceptions))"
    return "However, no two requests overlapped\(scope), so this says little about races between them. "
      + reasonForNoOverlap(statistics)
  }

  /// Returns a clause for the verdict of a test that passed, if most of its requests weren't served.
  package func refusalCaveat(_ statistics: TestStatistics) -> String? {
    guard 2 * statistics.servedCount < statistics.operationCount else { return nil }
    let share: Percentage = Percentage(statistics.servedCount, of: statistics.operationCount)
    guard cluster.nodeCount > 1, statistics.servingNodes.count == 1, let node = statistics.servingNodes.first
    else { return "only \(share) of the requests were served" }
    return "only n\(node.index) served (\(share) of the requests)"
  }

  private func reasonForNoOverlap(_ statistics: TestStatistics) -> String {
    if cluster.nodeCount * cluster.clientsPerNode == 1 {
      return "There was only one client, and it sends one request at a time."
    }
    if cluster.latency == .zero, statistics.serverMessageCount > 0 {
      return "Messages took no time, because --latency was 0."
    }
    if statistics.latencies.percentile(100) == .zero {
      return "Each request that was served got its answer the instant it arrived."
    }
    return "A higher --rate or --latency makes overlap more likely."
  }

  private func availabilityFailure(_ statistics: TestStatistics, in world: any World) -> TestFailure? {
    guard let requiredAvailability, let availability = statistics.availability,
      availability < requiredAvailability, let first = world.history.first(where: { !workload.wasServed($0) })
    else { return nil }
    let requirement =
      requiredAvailability == 1 ? "all of them" : "\(roundedText(requiredAvailability * 100))%"
    return TestFailure(
      .lowAvailability, at: first.invoked,
      "The nodes served \(statistics.servedCount) of \(statistics.operationCount) requests, but this test "
        + "requires \(requirement). \(first.outcome(in: world.roster))")
  }

  private func messageFailure(_ statistics: TestStatistics) -> TestFailure? {
    guard let limit = maxMessagesPerOperation, let measured = statistics.messagesPerOperation,
      measured > limit
    else { return nil }
    return TestFailure(
      .tooManyMessages,
      "The nodes exchanged \(statistics.serverMessageCount) messages for \(statistics.operationCount) "
        + "operations. That's \(roundedText(measured)) per operation, and the budget is "
        + "\(roundedText(limit)).")
  }

  private func stableLatencyFailure(
    _ statistics: TestStatistics, _ name: String, percentile: Int, limit: Duration?
  ) -> TestFailure? {
    guard let limit, let measured = statistics.stableLatencies.percentile(percentile), measured > limit else {
      return nil
    }
    return TestFailure(
      .slowConvergence,
      "Values spread too slowly. The \(name) wait until every read included a value was "
        + "\(preciseText(measured)), and the budget is \(preciseText(limit)).")
  }
}

extension Operation {
  /// Returns a sentence that says what was asked, and what came back.
  func outcome(in roster: Roster) -> String {
    let request = quotedForMessage(words.map(\.text).joined(separator: " "))
    let opening =
      "At \(preciseText(invoked - .zero)), \(roster.name(client)) sent \(request) to \(roster.name(node))"
    guard let reply else { return opening + " and never got a reply." }
    return opening + " and got \(reply.excerpt(limit: 120))."
  }
}
