/// Finds the commands that had no effect.
extension Core {
  /// Returns whether a valid command would leave everything as it already is.
  ///
  /// - Parameter setting: Returns the current value of one of the system's settings.
  func isRedundant(_ command: Command, setting: (String) -> Value?) -> Bool {
    switch command {
    case .call: return false
    // A script may set a parameter to its default at the start of a run, just to be explicit.
    case .set where now == .zero: return false
    case .set(schedulingParameter.name, let value): return isManual(whenSetTo: value) == isManual
    case .set(ParameterSchema.workload.name, let value): return value == .bool(isWorkloadOn)
    case .set(let name, let value): return setting(name) == value
    case .fault(let fault): return isRedundant(fault)
    }
  }

  private func isRedundant(_ fault: Fault) -> Bool {
    // Try link faults on a copy of the network, and see whether anything changes.
    var changedNetwork = network
    switch fault {
    case .partition(let sides): changedNetwork.partition(sides)
    case .cut(let links, let kind): changedNetwork.cut(links, kind: kind.flatMap(kinds.firstIndex))
    case .restore(let links, let kind): changedNetwork.restore(links, kind: kind.flatMap(kinds.firstIndex))
    case .link(let links, let change) where now > .zero:
      changedNetwork.change(links, change, asScenario: false)
    case .heal: return network.matchesScenario
    case .slow(let id, let factor): return nodes[id.index].slowdown == factor
    case .clog(_, let duration): return duration == .zero && network.clogs.isEmpty
    case .clock(let id, let jump, let drift):
      return (jump ?? .zero) == .zero && (drift == nil || drift == clocks[id.index].driftPPM)
    default: return false
    }
    return changedNetwork.hasSameLinks(as: network)
  }

  /// The commands that were refused or have had no effect so far, oldest first.
  var ignoredCommands: [IgnoredCommand] {
    var reasons: [Int: IgnoredCommand.Reason] = [:]
    for record in trace.redundantCommands { reasons[record] = .redundant }
    for fault in deferredFaults { reasons[fault.recordIndex] = .messageNotSent }
    return trace.landmarks.compactMap { landmark in
      let index = Int(landmark)
      let record = trace.records[index]
      guard record.kind == .command, let reason = refusal(after: index) ?? reasons[index] else { return nil }
      let command = trace.commands[Int(record.content)]
      return IgnoredCommand(command, at: Instant(microseconds: record.time), reason: reason)
    }
  }

  private func refusal(after index: Int) -> IgnoredCommand.Reason? {
    guard index + 1 < trace.records.count, trace.records[index + 1].kind == .refusal else { return nil }
    return .refused(trace.refusals[Int(trace.records[index + 1].content)])
  }
}
