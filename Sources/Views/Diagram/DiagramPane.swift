import Engine
import TUI

/// Draws the cluster: a card for each node, the links between them, and the messages in flight.
///
/// Drawing has two passes: a static backdrop, and then the moving messages on top. Animation frames reuse the
/// backdrop. A partition is drawn as a line between its sides, called the wall.
package struct DiagramPane: Pane {
  package var scene: Scene
  package var theme: Theme

  /// The fields to show on the cards. If empty, the cards show as many as fit.
  package var fields: [String]

  package var selection: Selection?

  /// The side that each node or client is on while a partition is being edited.
  package var partitionSides: [NodeID: Int]?

  /// The node whose knowledge limits what's shown, or nil to show everything.
  package var viewpoint: NodeID?

  package var isFocused: Bool
  package var title: String
  let cache: DiagramCache

  package init(
    _ scene: Scene, theme: Theme, fields: [String] = [], selection: Selection? = nil,
    partitionSides: [NodeID: Int]? = nil, viewpoint: NodeID? = nil, isFocused: Bool = false,
    title: String = "Cluster",
    cache: DiagramCache = DiagramCache()
  ) {
    self.scene = scene
    self.theme = theme
    self.fields = fields
    self.selection = selection
    self.partitionSides = partitionSides
    self.viewpoint = viewpoint
    self.isFocused = isFocused
    self.title = title
    self.cache = cache
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let linkLayer = drawBackdrop(on: &canvas, in: rect)
    let messageColors = endpointColors
    cache.saveBackdrop(canvas, in: rect, of: self, linkLayer, messageColors)
    drawTraffic(on: &canvas, in: rect, linkLayer, messageColors)
  }

  /// Draws everything that doesn't move: the border, links, wall and cards.
  package func drawBackdrop(on canvas: inout Canvas, in rect: Rect) -> LinkLayer {
    let inside = rect.inset(by: 1)
    let linkLayer = LinkLayer(pane: self, geometry: cache.currentGeometry(of: self, inside: inside))
    canvas.withClip(to: rect) { canvas in
      frame(width: rect.width, linkLayer.geometry)
        .draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      canvas.withClip(to: inside) { canvas in
        drawRegions(linkLayer.geometry.arrangement, on: &canvas)
        linkLayer.draw(on: &canvas)
        drawCards(linkLayer, on: &canvas)
      }
      drawWallLabel(linkLayer.geometry, on: &canvas, in: rect)
    }
    return linkLayer
  }

  /// The color of each endpoint's messages.
  package var endpointColors: [Style] {
    scene.roster.ids.map { theme.palette.identityColor(scene.colorIndex(of: $0)) }
  }

  /// Draws in-flight and recently lost messages on top of the backdrop.
  package func drawTraffic(on canvas: inout Canvas, in rect: Rect, _ linkLayer: LinkLayer, _ colors: [Style])
  {
    canvas.withClip(to: rect) { canvas in
      canvas.withClip(to: linkLayer.geometry.bounds) { canvas in
        var messageLayer = MessageLayer(self, linkLayer, colors: colors)
        messageLayer.draw(on: &canvas)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  // MARK: - The border

  private func frame(width: Int, _ geometry: DiagramGeometry) -> PanelHeading {
    let movingCount = scene.inFlightMessages.count { $0.due != nil }
    let readyCount = scene.inFlightMessages.count(where: \.isAwaitingDelivery)
    let heldCount = scene.inFlightMessages.count(where: \.isHeld)
    let cloggedCount = scene.inFlightMessages.count(where: \.isClogged)
    var summary = scene.inFlightMessages.isEmpty ? "nothing in flight" : "\(movingCount) in flight"
    if heldCount > 0 { summary += " · \(heldCount) held" }
    if cloggedCount > 0 { summary += " · \(cloggedCount) clogged" }
    if readyCount > 0 { summary += " · \(readyCount) to deliver" }
    var title = title
    if let viewpoint, let node = scene.node(viewpoint) {
      title = "\(title) · what \(node.name) can know"
      summary = ""
    }
    let isCrowd = geometry.arrangement.isCrowd
    var note = sidesNote(width: width - 6, hasWall: geometry.wall != nil, isCrowd: isCrowd)
    if isCrowd {
      let legend = legend(width: width - 6 - (note.isEmpty ? 0 : note.columns + 3))
      note = [note, legend].filter { !$0.isEmpty }.joined(separator: " │ ")
    }
    return theme.frame(title, right: summary, note: note, isFocused: isFocused)
  }

  /// Describes the sides of the partition in as much detail as fits, such as
  /// `minority 1 of 3: n1 west │ majority 2 of 3: n2 n3 east`.
  private func sidesNote(width: Int, hasWall: Bool, isCrowd: Bool) -> String {
    let sides = partitionSides.map(Self.sides) ?? (viewpoint == nil ? scene.sides : [])
    func note(_ heading: (Int) -> String) -> String {
      sides.indices.map { "\(heading($0)) " + sides[$0].map(scene.roster.name).joined(separator: " ") }
        .joined(separator: " │ ")
    }
    guard !isCrowd else {
      return sides.indices.map { "\(NodeCard.Side.letter($0)) \(sides[$0].count)" }.joined(separator: " │ ")
    }
    guard partitionSides == nil else { return note(NodeCard.Side.numeral) }
    // Without a wall, the cards identify their sides by numeral, so include the numerals here too.
    let sizes = sideSizes
    let numerals = sizes.indices.map { hasWall ? "" : NodeCard.Side.numeral($0) + " " }
    let candidates = [
      note { "\(numerals[$0])\(sizes[$0].text):" }, note { "\(numerals[$0])\(sizes[$0].shortText):" },
      note { numerals[$0] + sizes[$0].fractionText },
    ]
    return candidates.first { $0.columns <= width } ?? note(NodeCard.Side.numeral)
  }

  /// The size of each side of the partition.
  var sideSizes: [SideSize] {
    scene.sides.map { SideSize(of: $0, in: scene) }
  }

  private static func sides(_ assignments: [NodeID: Int]) -> [[NodeID]] {
    let count = (assignments.values.max() ?? -1) + 1
    return (0..<count).map { side in assignments.keys.filter { assignments[$0] == side }.sorted() }
  }

  /// Labels the wall where it meets the top border, unless that would overwrite other text.
  private func drawWallLabel(_ geometry: DiagramGeometry, on canvas: inout Canvas, in rect: Rect) {
    guard let column = geometry.wallTopColumn, column - 6 > rect.x, column + 7 < rect.maxX else { return }
    let isFree = (column - 6...column + 6).allSatisfy { x in
      let properties = canvas[Point(x, rect.y)].scalar.properties
      return !properties.isAlphabetic && properties.numericType == nil
    }
    guard isFree else { return }
    canvas.write(
      DiagramGeometry.wallLabel, at: Point(column - 5, rect.y), style: theme.style(.bad).adding(.bold))
  }

  // MARK: - Cards and regions

  /// Returns the side of the partition to show on a node's card, or nil if the wall already shows it or it
  /// doesn't apply.
  func side(of id: NodeID, hasWall: Bool) -> NodeCard.Side? {
    if let partitionSides { return NodeCard.Side(number: partitionSides[id], size: nil) }
    guard viewpoint == nil, !hasWall else { return nil }
    let sides = scene.sides.indices.filter { scene.sides[$0].contains(id) }
    guard sides.count == 1, let side = sides.first else { return nil }
    return NodeCard.Side(number: side, size: sideSizes[side])
  }

  private func drawCards(_ linkLayer: LinkLayer, on canvas: inout Canvas) {
    let arrangement = linkLayer.geometry.arrangement
    if arrangement.isCrowd {
      drawCrowd(linkLayer, on: &canvas)
      return
    }
    let rows = CardRows(scene, fields)
    for node in scene.nodes {
      guard let rect = arrangement.cards[node.id.index] else { continue }
      let side = side(of: node.id, hasWall: linkLayer.geometry.wall != nil)
      let card = NodeCard(
        node: node, scene: scene, theme: theme, hasRequestedFields: !fields.isEmpty, rows: rows,
        isSelected: selection == .node(node.id), side: side,
        isHidden: viewpoint != nil && viewpoint != node.id,
        hasViewpoint: viewpoint != nil)
      card.draw(on: &canvas, in: rect)
      if selection == .node(node.id) {
        canvas.cursor = Point(rect.x + (rect.height < 3 ? 0 : 3), rect.y)
      }
    }
  }

  private func drawRegions(_ arrangement: Arrangement, on canvas: inout Canvas) {
    let style = theme.style(.frame)
    for region in arrangement.regions where !region.name.isEmpty {
      let size = SideSize(of: region.members.map { NodeID($0) }, in: scene)
      // If the partition follows this region's boundary, say whether the region has a majority.
      let isSide = scene.sides.contains { side in
        side.filter { !scene.roster.isClient($0) }.map(\.index) == region.members
      }
      Frame(
        region.name, note: viewpoint == nil && isSide ? size.text : size.shortText, kind: .dashed,
        style: style,
        titleStyle: theme.style(.muted)
      ).draw(on: &canvas, in: region.rect, glyphs: theme.glyphs)
    }
  }

  /// Returns the wall between the sides of the partition, or nil if the sides overlap or no wall can be
  /// drawn.
  func wall(_ arrangement: Arrangement, in bounds: Rect) -> Wall? {
    guard viewpoint == nil, partitionSides == nil, hasDisjointSides else { return nil }
    let cards = scene.sides.map { side in
      // Don't cut through a region's box if all of its nodes are on the same side.
      arrangement.regions.filter { $0.members.allSatisfy { side.contains(NodeID($0)) } }.map(\.rect)
        + side.compactMap { arrangement.cards[$0.index] }
    }
    guard arrangement.isCrowd else {
      let links = scene.sides.map { self.links(within: $0, arrangement) }
      // `Wall.clearest` may run the wall behind a card's border. Region boxes are drawn beneath the wall and
      // can't hide it, so use the plain initializer if there are any.
      return arrangement.regions.isEmpty
        ? Wall.clearest(between: cards, links: links, in: bounds)
        : Wall(between: cards, links: links, in: bounds)
    }
    // Exclude the selected node's card, which belongs to neither side.
    let columns = arrangement.selectedCard.map { $0.x - bounds.x - 1 } ?? bounds.width
    return Wall(between: cards, in: Rect(x: bounds.x, y: bounds.y, width: columns, height: bounds.height))
  }

  /// Whether there's a partition in which no endpoint belongs to more than one side.
  var hasDisjointSides: Bool {
    let members = scene.sides.flatMap { $0 }
    return scene.sides.count >= 2 && Set(members).count == members.count
  }

  /// Returns the links within one side: between its nodes, and from each client to its nearest node.
  private func links(within side: [NodeID], _ arrangement: Arrangement) -> [LineSegment] {
    let roster = scene.roster
    return side.flatMap { a in
      side.compactMap { b -> LineSegment? in
        let isClientOfNode = roster.client(a)?.nearestNode == roster.name(b)
        guard a != b, isClientOfNode || (a < b && !roster.isClient(b) && !roster.isClient(a)),
          let from = arrangement.cards[a.index], let to = arrangement.cards[b.index]
        else { return nil }
        return (from.center, to.center)
      }
    }
  }
}
