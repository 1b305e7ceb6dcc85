import Engine
import TUI

/// Caches the expensive parts of the cluster diagram between frames. It never changes what's drawn.
package final class DiagramCache {
  /// Everything that the geometry depends on.
  private struct GeometryKey: Equatable {
    var topology: Topology
    var bounds: Rect
    var sides: [[NodeID]]
    var allowsWall: Bool
  }

  private var geometryKey: GeometryKey?
  private var geometry: DiagramGeometry?

  /// The most recently drawn links.
  private var drawnLinks: (links: [LinkLayer.Link], theme: Theme, cells: [PlacedCell])?

  /// A message's candidate labels in two orders: `kindFirst` for a quiet link, and `valueFirst` for a busy
  /// one.
  private struct Labels {
    let kindFirst: [String]
    let valueFirst: [String]
  }

  /// The labels of in-flight messages, keyed by message index. Describing a payload is slower than drawing
  /// it.
  private var labels: [UInt32: Labels] = [:]

  /// The session generation that `labels` belongs to, or -1 before the first frame.
  private var generation = -1

  /// The static part of the last frame, which is everything except the traffic: the in-flight and lost
  /// messages, and the markers on links.
  struct Backdrop {
    var pane: DiagramPane
    let geometry: DiagramGeometry
    let rect: Rect
    let cells: Canvas
    let colors: [Style]
  }

  private(set) var backdrop: Backdrop?

  /// The static part of the last frame, if the system declares its own diagram.
  var stage: Views.Backdrop?

  /// The rows that traffic was last drawn on, which have to be restored before the next redraw.
  private var trafficRows = RowSet.all

  package init() {}

  /// Saves the backdrop that was just drawn in `rect`.
  func saveBackdrop(
    _ canvas: Canvas, in rect: Rect, of pane: DiagramPane, _ linkLayer: LinkLayer, _ colors: [Style]
  ) {
    var pane = pane
    // Don't store the messages, because holding on to them would force a copy of the trace when it grows.
    // `redraw` fetches them again.
    pane.scene.inFlightMessages = []
    backdrop = Backdrop(
      pane: pane, geometry: linkLayer.geometry, rect: rect, cells: canvas.cropped(to: rect), colors: colors)
    trafficRows = .all
  }

  /// Whether there's a backdrop for `redraw` to use.
  package var hasBackdrop: Bool { backdrop != nil || stage != nil }

  /// Redraws only the traffic, using the messages currently in flight. Returns false if there's no backdrop.
  package func redraw(_ world: any World, on canvas: inout Canvas) -> Bool {
    if let stage {
      stage.draw(world.inFlightMessages, on: &canvas)
      return true
    }
    guard let rect = backdrop?.rect, let geometry = backdrop?.geometry else { return false }
    if let cells = backdrop?.cells { canvas.put(cells, at: Point(rect.x, rect.y), rows: trafficRows) }
    let restoredRows = canvas.dirtyRows
    canvas.dirtyRows = .none
    backdrop?.pane.scene.inFlightMessages = world.inFlightMessages
    backdrop?.pane.scene.now = world.now
    if let pane = backdrop?.pane, let colors = backdrop?.colors {
      pane.drawTraffic(on: &canvas, in: rect, LinkLayer(pane: pane, geometry: geometry), colors)
    }
    backdrop?.pane.scene.inFlightMessages = []
    trafficRows = canvas.dirtyRows
    canvas.dirtyRows.formUnion(restoredRows)
    return true
  }

  /// Starts a full frame. Cached labels are discarded if the session's generation has changed, because
  /// message indices are only stable within a generation.
  package func startFrame(generation: Int) {
    backdrop = nil
    stage = nil
    guard generation != self.generation else { return }
    labels = [:]
    self.generation = generation
  }

  /// Returns a message's candidate labels, best first. Nothing is cached before the first `startFrame`.
  func labels(of message: MessageView, preferringValue: Bool) -> [String] {
    guard generation >= 0 else { return message.labels.candidates(preferringValue: preferringValue) }
    if let cached = labels[message.index] { return preferringValue ? cached.valueFirst : cached.kindFirst }
    // Bound the cache. Most of the cached messages have arrived by now.
    if labels.count >= 2_000 { labels = [:] }
    let messageLabels = message.labels
    let entry = Labels(
      kindFirst: messageLabels.candidates(preferringValue: false),
      valueFirst: messageLabels.candidates(preferringValue: true))
    labels[message.index] = entry
    return preferringValue ? entry.valueFirst : entry.kindFirst
  }

  /// Returns the cells for the links, calling `draw` only if the links or the theme have changed.
  func cells(of links: [LinkLayer.Link], _ theme: Theme, _ draw: () -> [PlacedCell]) -> [PlacedCell] {
    if let drawnLinks, drawnLinks.links == links, drawnLinks.theme == theme { return drawnLinks.cells }
    let cells = draw()
    drawnLinks = (links, theme, cells)
    return cells
  }

  /// Returns the area for cards, given the interior of the panel's border.
  package static func cardArea(inside: Rect) -> Rect {
    Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
  }

  /// Returns the diagram's geometry, recomputing it only if the topology, the area or the partition has
  /// changed.
  func currentGeometry(of pane: DiagramPane, inside: Rect) -> DiagramGeometry {
    let allowsWall = pane.viewpoint == nil && pane.partitionSides == nil
    let key = GeometryKey(
      topology: Topology(shape: pane.scene.shape, pane.scene.roster, pane.scene.nodes), bounds: inside,
      sides: pane.scene.sides,
      allowsWall: allowsWall)
    if let geometry, key == geometryKey { return geometry }
    let arrangement = Arrangement(key.topology, in: Self.cardArea(inside: inside))
    let newGeometry = DiagramGeometry(
      arrangement, wall: pane.wall(arrangement, in: inside), sides: pane.sideSizes, bounds: inside)
    geometryKey = key
    geometry = newGeometry
    drawnLinks = nil
    return newGeometry
  }
}
