import Engine
import Figures

extension Card.Line {
  /// Creates a gauge of the time left on a node's timer, which turns amber as it runs out. Returns nil if the
  /// timer isn't running.
  init?<S>(_ label: String, timer: S.Process.Timer, of node: NodeID, in run: Simulation<S>) {
    guard let timer = run.timer(timer, of: node) else { return nil }
    let total = max(1, (timer.due - timer.setAt).inMicroseconds)
    let fraction = max(0, Double((timer.due - run.now).inMicroseconds) / Double(total))
    self.init(
      Caption(label, or: "timeout", "timer", "", state: .muted),
      gauge: .bar(fraction, fraction < 0.35 ? .waiting : .normal))
  }
}
