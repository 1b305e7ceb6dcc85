import Diagrams
import Engine

extension Card.Line {
  /// Creates a gauge of the time left on a node's timer, which turns amber as it runs out. Returns nil if the
  /// timer isn't running.
  init?(_ label: String, timer name: String, of node: NodeID, in world: any World) {
    guard let timer = world.timers(of: node).first(where: { $0.name == name }) else { return nil }
    let total = max(1, (timer.due - timer.setAt).inMicroseconds)
    let fraction = max(0, Double((timer.due - world.now).inMicroseconds) / Double(total))
    self.init(
      Caption(label, or: "timeout", "timer", "", state: .muted),
      gauge: .bar(fraction, fraction < 0.35 ? .waiting : .normal))
  }
}
