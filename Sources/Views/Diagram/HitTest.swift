import Engine
import TUI

extension DiagramCache {
  /// Returns the lost message whose marker is at or next to a point.
  package func loss(at point: Point) -> Loss? {
    guard let backdrop, backdrop.rect.inset(by: 1).contains(point), backdrop.pane.viewpoint == nil else {
      return nil
    }
    return backdrop.pane.scene.losses.first { loss in
      let path = backdrop.geometry.path(Direction(loss.message.from, loss.message.to))
      guard let cell = path?.point(at: backdrop.geometry.fraction(of: loss)).cell else { return false }
      return cell.y == point.y && abs(cell.x - point.x) <= 1
    }
  }

  /// Returns what a click at a point selects: a card, or else the nearest message or link within a few
  /// columns. Returns nil if the diagram shows only one node's knowledge.
  package func target(at point: Point, in world: any World) -> Selection? {
    if let stage { return stage.target(at: point, among: world.inFlightMessages) }
    guard let backdrop, backdrop.rect.inset(by: 1).contains(point), backdrop.pane.viewpoint == nil else {
      return nil
    }
    let geometry = backdrop.geometry
    if let card = geometry.arrangement.cards.filter({ $0.value.contains(point) }).keys.min() {
      return .node(NodeID(card))
    }
    let clickPoint = FractionalPoint(point)
    var nearestMessage: (distance: Double, name: MessageName)?
    for message in world.inFlightMessages {
      guard let path = geometry.path(Direction(message.name.from, message.name.to)) else { continue }
      let fraction = backdrop.pane.theme.motion.fraction(at: message.progress)
      let distance = path.point(at: fraction).distance(to: clickPoint)
      if distance <= 4, distance < nearestMessage?.distance ?? .infinity {
        nearestMessage = (distance, message.name)
      }
    }
    if let nearestMessage { return .message(nearestMessage.name) }
    let pairs = LinkLayer(pane: backdrop.pane, geometry: geometry).pairs
    let nearbyLinks = pairs.compactMap { pair -> (distance: Double, pair: Direction)? in
      guard let path = geometry.path(pair) else { return nil }
      let steps = max(2, Int(path.length))
      let distance =
        (0...steps).map { path.point(at: Double($0) / Double(steps)).distance(to: clickPoint) }.min()
        ?? .infinity
      return distance <= 2 ? (distance, pair) : nil
    }
    return nearbyLinks.min { $0.distance < $1.distance }.map { .link($0.pair) }
  }
}

extension FractionalPoint {
  /// Creates the point at the center of a cell.
  fileprivate init(_ point: Point) { self.init(Double(point.x) + 0.5, Double(point.y) + 0.5) }
}
