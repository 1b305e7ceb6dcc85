import Engine
import Figures

extension Card {
  /// Creates a card that shows a node's wall clock, and how wrong that is, above any other lines.
  init(clockOf node: NodeID, in world: some World, _ lines: [Line] = []) {
    let snapshot = world.node(node)
    // A run starts at zero, so a slow clock has no time to show at first.
    let reading = snapshot.clock < .zero ? "before 0" : "\(timestampText(snapshot.clock)) s"
    let error = snapshot.clockError
    let isUsual = error == .zero || error == snapshot.initialClockError
    var accuracy = Line(error.clockErrorText, state: isUsual ? .muted : .waiting).asHindsight
    accuracy.isMinor = true
    self.init(node, tag: Caption("clock \(reading)", or: reading), [accuracy] + lines)
  }
}
