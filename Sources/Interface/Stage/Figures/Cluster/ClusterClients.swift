import Engine
import TUI

/// Places clients on the edge of an area, around a ring of nodes.
struct ClusterClients {
  typealias Format = ClusterLayout.Format
  typealias Slot = ClusterLayout.Slot

  /// The edges that clients may use. Next to a wall, they keep to the far one, which leaves the way to the
  /// wall clear.
  enum Edges { case left, right, leftAndRight, leftRightAndBottom }

  let nodes: [Slot]
  let area: Rect
  let edges: Edges
  let roster: Roster

  /// Returns the nodes' slots followed by the clients', or nil if a client has no good place in this format.
  func slots(adding clients: [NodeID], as format: Format) -> [Slot]? {
    guard format.size.width <= area.width, format.size.height <= area.height else { return nil }
    let places = places(for: format)
    let interior = interior
    let rim = zip(nodes, nodes.dropFirst() + nodes.prefix(1)).flatMap {
      DottedLine(from: $0.rect, to: $1.rect).cells
    }
    // On a huge stage, even small cards can be far from every edge. That mustn't cost a client its verdict.
    let maxChipDistance = area.width >= 140 && nodes.allSatisfy { $0.format.width < 24 } ? Int.max : 9
    var slots = nodes
    for client in clients {
      let nearestNode = roster.nearestNode(to: client)
      let server = nodes.first { $0.node == nearestNode }?.rect ?? area
      func cost(_ place: Rect) -> Int {
        let dx = abs(place.x + place.maxX - server.x - server.maxX)
        let dy = abs(place.y + place.maxY - server.y - server.maxY)
        let crowding = max(0, 4 - place.clearance(to: server))
        return dx + 3 * dy + 6 * crowding + (place.clearance(to: interior) < 0 ? 60 : 0)
      }
      func hasClearLink(_ place: Rect) -> Bool {
        let link = DottedLine(from: place, to: server).cells
        // An arrow needs a shaft as well as a head.
        return (format.lines < 2 || place.clearance(to: server) >= 4) && !rim.contains(where: place.contains)
          && !slots.contains { link.contains(where: $0.rect.contains) }
      }
      let free = places.filter { place in slots.allSatisfy { $0.rect.clearance(to: place) >= 2 } }
        .sorted { cost($0) < cost($1) }
      // A bare name is the last resort, so it takes any place.
      guard let place = free.prefix(8).first(where: hasClearLink) ?? (format.lines == 0 ? free.first : nil)
      else { return nil }
      // A smaller format is better than a place that's in the way or far from the node.
      if format.isBoxed, place.clearance(to: interior) < 0 || place.clearance(to: server) > 16 { return nil }
      if !format.isBoxed, format.lines > 1, place.clearance(to: server) > maxChipDistance { return nil }
      slots.append(Slot(node: client, format: format, rect: place))
    }
    return slots
  }

  /// Returns every place on the edges where a client could go.
  private func places(for format: Format) -> [Rect] {
    let size = format.size
    let bottom = area.maxY - size.height
    let right = area.maxX - size.width
    let columns =
      nodes.isEmpty
      ? [area.centered(size).x] : edges == .left ? [area.x] : edges == .right ? [right] : [area.x, right]
    let places = columns.flatMap { x in (area.y...bottom).map { Rect(size, at: Point(x, $0)) } }
    guard edges == .leftRightAndBottom, !format.isBoxed, nodes.allSatisfy({ $0.rect.maxY < bottom }) else {
      return places
    }
    // Right below a node, a client gets a straight arrow.
    let below = nodes.map { Rect(size, at: Point($0.rect.middle.x - size.width / 2, bottom)) }
    return places + below.filter(area.encloses)
  }

  /// The middle of the ring, which the links between the nodes run through.
  private var interior: Rect {
    let xs = nodes.map(\.rect.middle.x)
    let ys = nodes.map(\.rect.middle.y)
    let corner = Point(xs.min() ?? 0, ys.min() ?? 0)
    let span = Size((xs.max() ?? 0) - corner.x + 1, (ys.max() ?? 0) - corner.y)
    return Rect(
      x: corner.x + span.width / 4, y: corner.y + span.height / 4, width: span.width / 2 + 1,
      height: span.height / 2)
  }
}
