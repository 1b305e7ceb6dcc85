import Engine
import TUI

extension DiagramCache {
  /// The message whose loss is drawn at a place, on its sign or beside it.
  package func loss(at point: Point) -> Loss? {
    guard let ground, ground.rect.inset(by: 1).contains(point), ground.pane.viewpoint == nil else {
      return nil
    }
    return ground.pane.scene.losses.first { loss in
      let path = ground.lines.path(Direction(loss.message.from, loss.message.to))
      guard let cell = path?.spot(at: ground.lines.end(of: loss)).cell else { return false }
      return cell.y == point.y && abs(cell.x - point.x) <= 1
    }
  }

  /// What is drawn at a place: a card, else the nearest message, else a link.
  package func target(at point: Point, in world: any World) -> Selection? {
    guard let ground, ground.rect.inset(by: 1).contains(point), ground.pane.viewpoint == nil else {
      return nil
    }
    let lines = ground.lines
    if let card = lines.arrangement.cards.filter({ $0.value.contains(point) }).keys.min() {
      return .node(NodeID(card))
    }
    let here = Spot(point)
    var best: (distance: Double, name: MessageName)?
    for flight in world.flights {
      guard let path = lines.path(Direction(flight.name.from, flight.name.to)) else { continue }
      let distance = path.spot(at: ground.pane.theme.motion.share(at: flight.progress)).distance(to: here)
      if distance <= 4, distance < best?.distance ?? .infinity { best = (distance, flight.name) }
    }
    if let best { return .message(best.name) }
    let pairs = LinkLayer(pane: ground.pane, lines: lines).pairs
    let near = pairs.compactMap { pair -> (distance: Double, pair: Direction)? in
      guard let path = lines.path(pair) else { return nil }
      let steps = max(2, Int(path.length))
      let distance =
        (0...steps).map { path.spot(at: Double($0) / Double(steps)).distance(to: here) }.min() ?? 99
      return distance <= 2 ? (distance, pair) : nil
    }
    return near.min { $0.distance < $1.distance }.map { .link($0.pair) }
  }
}

extension Spot {
  /// The middle of a cell.
  fileprivate init(_ point: Point) { self.init(Double(point.x) + 0.5, Double(point.y) + 0.5) }
}
