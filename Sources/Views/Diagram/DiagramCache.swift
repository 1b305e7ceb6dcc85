import Engine
import TUI

/// What drawing a cluster has worked out and needs again for the next frame: the picture is the same without.
package final class DiagramCache {
  private struct Place: Equatable {
    var members: Members
    var room: Rect
    var sides: [[NodeID]]
    var isWalled: Bool
  }
  private var place: Place?
  private var lines: Lines?
  /// The links as they were drawn last.
  private var drawnLinks: (links: [LinkLayer.Link], theme: Theme, cells: [PlacedCell])?

  /// What a message may be called, in both orders: with the kind first, and with the value.
  private struct Labels { let usual: [String], crowded: [String] }
  /// The labels of the messages under way, by their places in the run: reading what a message says takes
  /// longer than drawing it.
  private var labels: [UInt32: Labels] = [:]
  /// The run that the labels are of.
  private var generation = -1

  /// The last picture without what moves.
  struct Ground {
    var pane: DiagramPane
    let lines: Lines
    let rect: Rect
    let cells: Canvas
    let colours: [Style]
  }
  private(set) var ground: Ground?
  /// The rows on which something that moves was drawn.
  private var movingRows = RowSet.all

  package init() {}

  /// Keeps the ground that was just drawn in a rectangle of a canvas.
  func keep(_ canvas: Canvas, in rect: Rect, of pane: DiagramPane, _ linkLayer: LinkLayer, _ colours: [Style])
  {
    var pane = pane
    // What is under way is asked for anew, and would keep its part of the trace from growing in place.
    pane.scene.flights = []
    ground = Ground(
      pane: pane, lines: linkLayer.lines, rect: rect, cells: canvas.part(rect), colours: colours)
    movingRows = .all
  }

  /// Whether there is a picture to go on with.
  package var hasGround: Bool { ground != nil }

  /// Draws the last picture again with what is under way in `world` now. False: there is none to draw it on.
  package func redraw(_ world: any World, on canvas: inout Canvas) -> Bool {
    guard let rect = ground?.rect, let lines = ground?.lines else { return false }
    if let cells = ground?.cells { canvas.put(cells, at: Point(rect.x, rect.y), rows: movingRows) }
    let restored = canvas.dirtyRows
    canvas.dirtyRows = .none
    ground?.pane.scene.flights = world.flights
    ground?.pane.scene.now = world.now
    if let pane = ground?.pane, let colours = ground?.colours {
      pane.drawTraffic(on: &canvas, in: rect, LinkLayer(pane: pane, lines: lines), colours)
    }
    ground?.pane.scene.flights = []
    movingRows = canvas.dirtyRows
    canvas.dirtyRows.formUnion(restored)
    return true
  }

  /// Begins a whole frame of the run that `generation` tells from all others with messages of the same names.
  package func begin(_ generation: Int) {
    ground = nil
    guard generation != self.generation else { return }
    labels = [:]
    self.generation = generation
  }

  /// What a message may be called, best first; before any run is drawn nothing is remembered.
  func labels(of message: MessageView, _ prefersValue: Bool) -> [String] {
    guard generation >= 0 else { return message.labels.inOrder(preferringValue: prefersValue) }
    if let known = labels[message.place] { return prefersValue ? known.crowded : known.usual }
    // Most of those that were drawn before have arrived.
    if labels.count >= 2_000 { labels = [:] }
    let names = message.labels
    let new = Labels(
      usual: names.inOrder(preferringValue: false), crowded: names.inOrder(preferringValue: true))
    labels[message.place] = new
    return prefersValue ? new.crowded : new.usual
  }

  /// The cells of the links, which stay the same until other links are busy.
  func cells(of links: [LinkLayer.Link], _ theme: Theme, _ draw: () -> [PlacedCell]) -> [PlacedCell] {
    if let drawnLinks, drawnLinks.links == links, drawnLinks.theme == theme { return drawnLinks.cells }
    let cells = draw()
    drawnLinks = (links, theme, cells)
    return cells
  }

  /// Where cards may stand in the frame of the cluster.
  package static func room(inside: Rect) -> Rect {
    Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
  }

  /// The cards and the ways between them, for who takes part and how they are parted.
  func lines(of pane: DiagramPane, inside: Rect) -> Lines {
    let isWalled = pane.viewpoint == nil && pane.painting == nil
    let place = Place(
      members: Members(shape: pane.scene.shape, pane.scene.roster, pane.scene.nodes), room: inside,
      sides: pane.scene.sides,
      isWalled: isWalled)
    if let lines, place == self.place { return lines }
    let arrangement = Arrangement(place.members, in: Self.room(inside: inside))
    let new = Lines(arrangement, wall: pane.wall(arrangement, in: inside), sides: pane.sizes, room: inside)
    self.place = place
    lines = new
    drawnLinks = nil
    return new
  }
}
