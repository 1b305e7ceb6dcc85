import Engine
import Figures

extension MapFigure.Coordinate {
  /// The places that nodes are named after. The origin is in Virginia.
  private static let places: [(name: String, latitude: Double, longitude: Double)] = [
    ("origin", 39, -77.5), ("tokyo", 35.7, 139.7), ("berlin", 52.5, 13.4), ("rio", -22.9, -43.2),
    ("oslo", 59.9, 10.8), ("rome", 41.9, 12.5), ("bonn", 50.7, 7.1), ("kyiv", 50.5, 30.5),
    ("lima", -12, -77), ("reno", 39.5, -119.8), ("quito", -0.2, -78.5), ("miami", 25.8, -80.2),
    ("sydney", -33.9, 151.2), ("lagos", 6.5, 3.4), ("mumbai", 19.1, 72.9), ("seattle", 47.6, -122.3),
  ]

  /// Creates the coordinate of the place that a node is named after. Any other name gets a place by index.
  init(of node: NodeID, in roster: Roster) {
    let place =
      Self.places.first { $0.name == roster.name(node) } ?? Self.places[node.index % Self.places.count]
    self.init(latitude: place.latitude, longitude: place.longitude)
  }
}

extension Simulation {
  /// Returns the typical time for a message between two nodes and its reply.
  func typicalRoundTrip(from: NodeID, to: NodeID) -> Duration {
    .microseconds(link(from: from, to: to).delay.typical + link(from: to, to: from).delay.typical)
  }
}
