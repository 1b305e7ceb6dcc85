import Engine
import TUI

/// Caches the expensive parts of the cluster diagram between frames. It never changes what's drawn.
package final class DiagramCache {
  /// Everything that the geometry depends on.
  private struct Place: Equatable {
    var members: Members
    var room: Rect
    var sides: [[NodeID]]
    var isWalled: Bool
  }

  private var place: Place?
  private var lines: Lines?

  /// The most recently drawn links.
  private var drawnLinks: (links: [LinkLayer.Link], theme: Theme, cells: [PlacedCell])?

  /// A message's candidate labels, in the order for a quiet link and for a busy one.
  private struct Labels {
    let usual: [String]
    let crowded: [String]
  }

  /// The labels of in-flight messages, keyed by message index. Describing a payload is slower than drawing
  /// it.
  private var labels: [UInt32: Labels] = [:]

  /// The session generation that `labels` belongs to, or -1 before the first frame.
  private var generation = -1

  /// The static part of the last frame, which is everything but the traffic.
  struct Ground {
    var pane: DiagramPane
    let lines: Lines
    let rect: Rect
    let cells: Canvas
    let colours: [Style]
  }

  private(set) var ground: Ground?

  /// The rows that traffic was last drawn on, which have to be restored before the next redraw.
  private var movingRows = RowSet.all

  package init() {}

  /// Saves the backdrop that was just drawn in `rect`.
  func keep(_ canvas: Canvas, in rect: Rect, of pane: DiagramPane, _ linkLayer: LinkLayer, _ colors: [Style])
  {
    var pane = pane
    // Messages are fetched again on every redraw, and holding on to them would force a copy of the trace when
    // it grows.
    pane.scene.flights = []
    ground = Ground(
      pane: pane, lines: linkLayer.lines, rect: rect, cells: canvas.part(rect), colours: colors)
    movingRows = .all
  }

  /// Whether there's a backdrop for `redraw` to use.
  package var hasGround: Bool { ground != nil }

  /// Redraws only the traffic, using the messages currently in flight. Returns false if there's no backdrop.
  package func redraw(_ world: any World, on canvas: inout Canvas) -> Bool {
    guard let rect = ground?.rect, let geometry = ground?.lines else { return false }
    if let cells = ground?.cells { canvas.put(cells, at: Point(rect.x, rect.y), rows: movingRows) }
    let restoredRows = canvas.dirtyRows
    canvas.dirtyRows = .none
    ground?.pane.scene.flights = world.flights
    ground?.pane.scene.now = world.now
    if let pane = ground?.pane, let colors = ground?.colours {
      pane.drawTraffic(on: &canvas, in: rect, LinkLayer(pane: pane, lines: geometry), colors)
    }
    ground?.pane.scene.flights = []
    movingRows = canvas.dirtyRows
    canvas.dirtyRows.formUnion(restoredRows)
    return true
  }

  /// Starts a full frame. Cached labels are discarded if the session's generation has changed, because
  /// message indices are only stable within one.
  package func begin(_ generation: Int) {
    ground = nil
    guard generation != self.generation else { return }
    labels = [:]
    self.generation = generation
  }

  /// Returns a message's candidate labels, best first. Nothing is cached before the first `startFrame`.
  func labels(of message: MessageView, _ prefersValue: Bool) -> [String] {
    guard generation >= 0 else { return message.labels.inOrder(preferringValue: prefersValue) }
    if let cached = labels[message.place] { return prefersValue ? cached.crowded : cached.usual }
    // Bound the cache. Most of these messages have arrived by now.
    if labels.count >= 2_000 { labels = [:] }
    let messageLabels = message.labels
    let entry = Labels(
      usual: messageLabels.inOrder(preferringValue: false),
      crowded: messageLabels.inOrder(preferringValue: true))
    labels[message.place] = entry
    return prefersValue ? entry.crowded : entry.usual
  }

  /// Returns the cells for the links, calling `draw` only if the links or the theme have changed.
  func cells(of links: [LinkLayer.Link], _ theme: Theme, _ draw: () -> [PlacedCell]) -> [PlacedCell] {
    if let drawnLinks, drawnLinks.links == links, drawnLinks.theme == theme { return drawnLinks.cells }
    let cells = draw()
    drawnLinks = (links, theme, cells)
    return cells
  }

  /// Returns the area for cards, given the interior of the panel's border.
  package static func room(inside: Rect) -> Rect {
    Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
  }

  /// Returns the diagram's geometry, recomputing it only if the topology, the area or the partition has
  /// changed.
  func lines(of pane: DiagramPane, inside: Rect) -> Lines {
    let allowsWall = pane.viewpoint == nil && pane.painting == nil
    let key = Place(
      members: Members(shape: pane.scene.shape, pane.scene.roster, pane.scene.nodes), room: inside,
      sides: pane.scene.sides,
      isWalled: allowsWall)
    if let lines, key == self.place { return lines }
    let arrangement = Arrangement(key.members, in: Self.room(inside: inside))
    let newGeometry = Lines(
      arrangement, wall: pane.wall(arrangement, in: inside), sides: pane.sizes, room: inside)
    self.place = key
    lines = newGeometry
    drawnLinks = nil
    return newGeometry
  }
}
