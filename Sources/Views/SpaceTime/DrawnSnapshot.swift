import Engine
import TUI
import Wording

/// A snapshot that was drawn through the diagram, with what it shows.
package struct DrawnSnapshot: Sendable {
  package let snapshot: GlobalSnapshot
  package let content: GlobalSnapshot.Content
  /// The last event of each node in it. By these, a run is known in which they have not happened.
  private let events: [TraceEvent]

  /// nil if the snapshot is none of this run.
  package init?(_ snapshot: GlobalSnapshot, in world: any World) {
    guard let content = snapshot.content(in: world) else { return nil }
    self.snapshot = snapshot
    self.content = content
    events = snapshot.events.compactMap(world.event)
  }
  package func shown(in world: any World) -> DrawnSnapshot? {
    events.allSatisfy { world.present($0) != nil } ? self : nil
  }
}

extension World {
  /// The event, where it is one of this run and has happened.
  package func present(_ event: TraceEvent) -> TraceEvent? {
    event.index < traceCount && traceEvent(event.index) == event ? event : nil
  }
}

extension SpaceTimePicture {
  /// The line of the snapshot: behind the last event of each node in it, and as straight as it can be.
  func drawSnapshot(on canvas: inout Canvas) {
    guard let snapshot = pane.snapshot else { return }
    let times = snapshot.content.times
    let straight = (times.map(scale.place).max() ?? 0) + 1
    let style = theme.style(snapshot.content.isConsistent ? .good : .bad).adding(.bold)
    var cells: [Point] = []
    for (node, time) in times.enumerated() {
      guard let lane = scale.lane(of: NodeID(node)) else { continue }
      let next = chronicle.events.first { $0.node == NodeID(node) && $0.time > time }
      if pane.drawsSnapshot { run(lane, scale.start, min(time, scale.end), heavy, style, &canvas) }
      let place = max(scale.place(time) + 1, min(straight, next.map { scale.place($0.time) - 1 } ?? straight))
      cells.append(
        scale.isVertical ? Point(scale.line(lane), place) : Point(place, scale.line(lane)))
    }
    var layers = LineLayers(scale.room, theme.glyphs)
    // Twice as thick as a message.
    for shift in 0...1 {
      layers.add(
        cells.map { cell in
          scale.isVertical
            ? Point(cell.x * 2, cell.y * 4 + 1 + shift) : Point(cell.x * 2 + shift, cell.y * 4 + 1)
        }, style)
    }
    layers.draw(on: &canvas, last: [])
    for cell in cells where scale.room.contains(cell) {
      canvas[cell] = Cell(scale.isVertical ? "━" : "┃", style)
    }
  }
}
