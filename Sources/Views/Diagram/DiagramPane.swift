import Engine
import TUI

/// The cluster: its nodes as cards, its links, and every message at the place where it is.
package struct DiagramPane: Pane {
  package var scene: Scene
  package var theme: Theme
  /// Fields that the cards show; the first few that fit when empty.
  package var fields: [String]
  package var selection: Selection?
  /// The sides that a partition is being painted with, by endpoint.
  package var painting: [NodeID: Int]?
  /// Who looks: all that this node cannot know is hidden.
  package var viewpoint: NodeID?
  package var isFocused: Bool
  package var title: String
  let cache: DiagramCache

  package init(
    _ scene: Scene, theme: Theme, fields: [String] = [], selection: Selection? = nil,
    painting: [NodeID: Int]? = nil, viewpoint: NodeID? = nil, isFocused: Bool = false,
    title: String = "Cluster",
    cache: DiagramCache = DiagramCache()
  ) {
    self.scene = scene
    self.theme = theme
    self.fields = fields
    self.selection = selection
    self.painting = painting
    self.viewpoint = viewpoint
    self.isFocused = isFocused
    self.title = title
    self.cache = cache
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let linkLayer = drawGround(on: &canvas, in: rect)
    let colours = colours
    cache.keep(canvas, in: rect, of: self, linkLayer, colours)
    drawTraffic(on: &canvas, in: rect, linkLayer, colours)
  }

  /// Draws all but what moves: frame, links, wall, cards.
  package func drawGround(on canvas: inout Canvas, in rect: Rect) -> LinkLayer {
    let inside = rect.inset(by: 1)
    let linkLayer = LinkLayer(pane: self, lines: cache.lines(of: self, inside: inside))
    canvas.clipped(to: rect) { canvas in
      frame(width: rect.width, linkLayer.lines)
        .draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      canvas.clipped(to: inside) { canvas in
        drawRegions(linkLayer.lines.arrangement, on: &canvas)
        linkLayer.draw(on: &canvas)
        drawCards(linkLayer, on: &canvas)
      }
      drawCut(linkLayer.lines, on: &canvas, in: rect)
    }
    return linkLayer
  }

  /// The colour of each endpoint's messages.
  package var colours: [Style] { scene.roster.ids.map { theme.palette.identity(scene.identity($0)) } }

  /// Draws what is under way, and what was lost, on the ground.
  package func drawTraffic(on canvas: inout Canvas, in rect: Rect, _ linkLayer: LinkLayer, _ colours: [Style])
  {
    canvas.clipped(to: rect) { canvas in
      canvas.clipped(to: linkLayer.lines.room) { canvas in
        var traffic = MessageLayer(self, linkLayer, colours: colours)
        traffic.draw(on: &canvas)
      }
      theme.settle(&canvas, in: rect)
    }
  }

  // MARK: - The frame

  private func frame(width: Int, _ lines: Lines) -> Frame {
    let moving = scene.flights.count { $0.due != nil }
    let ready = scene.flights.count(where: \.isReady)
    let held = scene.flights.count(where: \.isHeld)
    let clogged = scene.flights.count(where: \.isClogged)
    var right = scene.flights.isEmpty ? "nothing in flight" : "\(moving) in flight"
    if held > 0 { right += " · \(held) held" }
    if clogged > 0 { right += " · \(clogged) clogged" }
    if ready > 0 { right += " · \(ready) to deliver" }
    var title = title
    if let viewpoint, let node = scene.node(viewpoint) {
      title = "\(title) · what \(node.name) can know"
      right = ""
    }
    let isCrowd = lines.arrangement.isCrowd
    var note = sidesNote(width: width - 6, isWalled: lines.wall != nil, isCrowd: isCrowd)
    if isCrowd {
      let legend = legend(width: width - 6 - (note.isEmpty ? 0 : note.columns + 3))
      note = [note, legend].filter { !$0.isEmpty }.joined(separator: " │ ")
    }
    return theme.frame(title, right: right, note: note, isFocused: isFocused)
  }
  /// `minority 1 of 3: n1 west │ majority 2 of 3: n2 n3 east`: who hears whom, in the most words that fit.
  private func sidesNote(width: Int, isWalled: Bool, isCrowd: Bool) -> String {
    let sides = painting.map(Self.sides) ?? (viewpoint == nil ? scene.sides : [])
    func note(_ head: (Int) -> String) -> String {
      sides.indices.map { "\(head($0)) " + sides[$0].map(scene.roster.name).joined(separator: " ") }
        .joined(separator: " │ ")
    }
    guard !isCrowd else {
      return sides.indices.map { "\(NodeCard.Side.letter($0)) \(sides[$0].count)" }.joined(separator: " │ ")
    }
    guard painting == nil else { return note(NodeCard.Side.numeral) }
    // The numerals are on the cards where there is no wall.
    let sizes = sizes
    let names = sizes.indices.map { isWalled ? "" : NodeCard.Side.numeral($0) + " " }
    let notes = [
      note { "\(names[$0])\(sizes[$0].text):" }, note { "\(names[$0])\(sizes[$0].short):" },
      note { names[$0] + sizes[$0].shortest },
    ]
    return notes.first { $0.columns <= width } ?? note(NodeCard.Side.numeral)
  }
  /// How large the sides of the partition are.
  var sizes: [SideWords] {
    scene.sides.map { SideWords(of: $0, in: scene) }
  }
  private static func sides(_ painting: [NodeID: Int]) -> [[NodeID]] {
    let count = (painting.values.max() ?? -1) + 1
    return (0..<count).map { side in painting.keys.filter { painting[$0] == side }.sorted() }
  }
  /// The word over a wall that reaches the upper edge.
  private func drawCut(_ lines: Lines, on canvas: inout Canvas, in rect: Rect) {
    guard let top = lines.cutOver, top - 6 > rect.x, top + 7 < rect.maxX else { return }
    let free = (top - 6...top + 6).allSatisfy { x in
      let properties = canvas[Point(x, rect.y)].scalar.properties
      return !properties.isAlphabetic && properties.numericType == nil
    }
    guard free else { return }
    canvas.write(Lines.wallLabel, at: Point(top - 5, rect.y), style: theme.style(.bad).adding(.bold))
  }

  // MARK: - Cards and regions

  /// What a card says of the side that it is on, where no wall shows that.
  func side(of id: NodeID, isWalled: Bool) -> NodeCard.Side? {
    if let painting { return NodeCard.Side(number: painting[id], size: nil) }
    guard viewpoint == nil, !isWalled else { return nil }
    let sides = scene.sides.indices.filter { scene.sides[$0].contains(id) }
    guard sides.count == 1, let side = sides.first else { return nil }
    return NodeCard.Side(number: side, size: sizes[side])
  }
  private func drawCards(_ linkLayer: LinkLayer, on canvas: inout Canvas) {
    let arrangement = linkLayer.lines.arrangement
    if arrangement.isCrowd { return drawCrowd(linkLayer, on: &canvas) }
    let rows = CardRows(scene, fields)
    for node in scene.nodes {
      guard let place = arrangement.cards[node.id.index] else { continue }
      let side = side(of: node.id, isWalled: linkLayer.lines.wall != nil)
      let card = NodeCard(
        node: node, scene: scene, theme: theme, isChosen: !fields.isEmpty, rows: rows,
        isSelected: selection == .node(node.id), side: side,
        isHidden: viewpoint != nil && viewpoint != node.id,
        hasViewpoint: viewpoint != nil)
      card.draw(on: &canvas, in: place)
      if selection == .node(node.id) {
        canvas.cursor = Point(place.x + (place.height < 3 ? 0 : 3), place.y)
      }
    }
  }
  private func drawRegions(_ arrangement: Arrangement, on canvas: inout Canvas) {
    let style = theme.style(.frame)
    for region in arrangement.regions where !region.name.isEmpty {
      let size = SideWords(of: region.members.map { NodeID($0) }, in: scene)
      // A region is a side where the sides are cut along the regions.
      let isSide = scene.sides.contains { side in
        side.filter { !scene.roster.isClient($0) }.map(\.index) == region.members
      }
      Frame(
        region.name, note: viewpoint == nil && isSide ? size.text : size.short, kind: .dashed, style: style,
        titleStyle: theme.style(.muted)
      ).draw(on: &canvas, in: region.rect, glyphs: theme.glyphs)
    }
  }

  /// The wall between the sides of a partition; nil where a node hears more than one of them.
  func wall(_ arrangement: Arrangement, in room: Rect) -> Wall? {
    guard viewpoint == nil, painting == nil, areSidesApart else { return nil }
    let cards = scene.sides.map { side in
      // A box of a region stays whole where all of its nodes are on one side.
      arrangement.regions.filter { $0.members.allSatisfy { side.contains(NodeID($0)) } }.map(\.rect)
        + side.compactMap { arrangement.cards[$0.index] }
    }
    guard arrangement.isCrowd else {
      let links = scene.sides.map { self.links(within: $0, arrangement) }
      // The box of a region lies under the wall, so the wall cannot run behind its edge.
      return arrangement.regions.isEmpty
        ? Wall.clearest(between: cards, links: links, in: room) : Wall(between: cards, links: links, in: room)
    }
    // The card beside the cells is on no side.
    let columns = arrangement.selected.map { $0.x - room.x - 1 } ?? room.width
    return Wall(between: cards, in: Rect(x: room.x, y: room.y, width: columns, height: room.height))
  }
  /// Whether there are sides, and nobody hears more than one of them.
  var areSidesApart: Bool {
    let members = scene.sides.flatMap { $0 }
    return scene.sides.count >= 2 && Set(members).count == members.count
  }
  /// The lines between nodes of one side, and from a client to the node it is near.
  private func links(within side: [NodeID], _ arrangement: Arrangement) -> [(Spot, Spot)] {
    let roster = scene.roster
    return side.flatMap { a in
      side.compactMap { b -> (Spot, Spot)? in
        let isNear = roster.client(a)?.near == roster.name(b)
        guard a != b, isNear || (a < b && !roster.isClient(b) && !roster.isClient(a)),
          let from = arrangement.cards[a.index], let to = arrangement.cards[b.index]
        else { return nil }
        return (from.centre, to.centre)
      }
    }
  }
}
