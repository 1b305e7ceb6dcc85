extension ParameterSchema {
  /// The built-in `workload` parameter, which switches a scenario's background workload off and on.
  package static let workload = ParameterSchema(
    name: "workload", type: .bool, summary: "whether the background traffic is running",
    rangeText: "on or off", value: .bool(true), label: "Traffic")
}

extension Command {
  /// Returns the command that switches the background workload on or off.
  package static func workload(isOn: Bool) -> Command {
    .set(parameter: ParameterSchema.workload.name, to: .bool(isOn))
  }
}

/// Suspending the timers with which a system generates its own load. While the workload is off, such a timer
/// fires without reaching its node, and it's delivered once the workload is back on.
extension Core {
  @inline(never)
  func isWorkloadTimer(_ timerIndex: Int, of node: Int) -> Bool {
    setup.workloadTimers.contains(schema.timers[nodes[node].timers[timerIndex].kind])
  }

  mutating func setWorkload(isOn: Bool) {
    guard isOn != isWorkloadOn else { return }
    isWorkloadOn = isOn
    guard isOn else { return }
    for node in 0..<nodeCount {
      for index in nodes[node].timers.indices
      where nodes[node].timers[index].state == .fired && isWorkloadTimer(index, of: node) {
        setTimer(index, of: node, delay: 0)
      }
    }
  }
}
