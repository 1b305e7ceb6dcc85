import Engine
import Figures

/// A node that may keep statistics about the users it simulates.
protocol Sampler: Node {
  /// How many outcomes the node has measured.
  var sampleCount: Int { get }
}

/// Remembers when each node last measured an outcome. A node can't tell us, because its clock may be off.
struct SampleTimes<N: Sampler>: Witness {
  fileprivate var latest: [NodeID: (count: Int, time: Instant)] = [:]

  mutating func observe(_ step: Step<N>) {
    let count = step.process.sampleCount
    if count > latest[step.node]?.count ?? 0 { latest[step.node] = (count, step.time) }
  }
}

/// For a system whose witness is `SampleTimes`.
extension Simulation where N: Sampler {
  /// Returns whether a node is running, and its statistics describe the present.
  func isSampling(_ node: NodeID) -> Bool {
    guard condition(of: node) == .up, let time = lastSampleTime(of: node) else { return false }
    return now - time <= OutcomeCounter.maxGap
  }

  /// Returns the headline if any of the nodes that measure it is sampling, and otherwise says why none is.
  func current(_ headline: Headline, measuredBy nodes: [NodeID]) -> Headline {
    nodes.contains(where: isSampling)
      ? headline : headline.unsampled(since: nodes.compactMap(lastSampleTime).max())
  }

  private func lastSampleTime(of node: NodeID) -> Instant? { witness(SampleTimes<N>.self).latest[node]?.time }
}
