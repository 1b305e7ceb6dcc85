import Engine
import TUI
import Wording

/// Draws markers for in-flight messages, losses and link faults, and places their labels so that they don't
/// overlap.
struct MessageLayer {
  private let pane: DiagramPane
  private let linkLayer: LinkLayer
  private let bounds: Rect

  /// The cells that labels must not cover.
  private var occupiedCells: CellSet

  /// A symbol on a link, with its candidate labels in order of preference.
  private struct Marker {
    var position: Point
    var symbol: Unicode.Scalar
    var style: Style
    var labels: [String]
    var isSelected = false

    /// Whether to draw the last label even if there's no free space for it.
    var forcesLabel = false

    /// The two trailing cells that take on the marker's color.
    var tail: (near: Point, far: Point)?
  }

  /// Similar messages that are so close together that they share one marker.
  private struct Group {
    let direction: Direction

    /// The index of the group's first message in `Scene.inFlightMessages`.
    let firstIndex: Int

    let fraction: Double
    let isStopped: Bool
    let position: Point

    /// The index of the previous group in the same direction, or -1 if there is none.
    let previousIndex: Int

    var count = 1
    var hasSingleKind = true
  }

  /// With more messages in flight than this, group labels omit the kind so that they don't hide the links.
  private static let congestionThreshold = 12

  private var scene: Scene { pane.scene }
  private var theme: Theme { pane.theme }

  private let selectedMessage: MessageName?

  /// The color of each endpoint's messages.
  private let colors: [Style]

  private var geometry: DiagramGeometry { linkLayer.geometry }

  init(_ pane: DiagramPane, _ linkLayer: LinkLayer, colors: [Style]) {
    self.pane = pane
    self.linkLayer = linkLayer
    bounds = linkLayer.geometry.bounds
    self.colors = colors
    occupiedCells = linkLayer.geometry.cardCells
    selectedMessage = if case .message(let name) = pane.selection { name } else { nil }
  }

  mutating func draw(on canvas: inout Canvas) {
    guard pane.viewpoint == nil else { return }
    var markers = messageMarkers()
    if !scene.losses.isEmpty { markers += lossMarkers() }
    markers += linkMarkers()
    // Drop markers that would land on a card or on the wall (the line that marks a partition). That happens
    // when a card is right next to the wall.
    markers.removeAll {
      !bounds.contains($0.position) || occupiedCells.contains($0.position)
        || geometry.wall?.contains($0.position) == true
    }
    for cell in geometry.wallCells { occupiedCells.insert(cell) }
    for label in geometry.sideLabels {
      occupiedCells.insert(
        Rect(x: label.position.x, y: label.position.y, width: label.text.columns, height: 1))
    }
    // A large cluster loses so many messages at the wall that their markers would hide the side labels.
    if geometry.arrangement.isCrowd { markers.removeAll { occupiedCells.contains($0.position) } }
    for index in markers.indices { occupiedCells.insert(markers[index].position) }
    for index in markers.indices {
      guard let (near, far) = markers[index].tail else { continue }
      if !occupiedCells.contains(near) { canvas[near].style = markers[index].style }
      if !occupiedCells.contains(far) { canvas[far].style = markers[index].style }
    }
    // Draw selected markers first, so that their labels get the first pick of the free space.
    for index in markers.indices where markers[index].isSelected { drawMarker(markers[index], on: &canvas) }
    for index in markers.indices where !markers[index].isSelected { drawMarker(markers[index], on: &canvas) }
  }

  private mutating func drawMarker(_ marker: Marker, on canvas: inout Canvas) {
    canvas[marker.position] = Cell(marker.symbol, marker.style)
    if marker.isSelected { canvas.cursor = marker.position }
    for label in marker.labels where !label.isEmpty {
      if let start = labelPosition(label.columns, beside: marker.position) {
        write(label, at: start, marker.style, on: &canvas)
        return
      }
    }
    if marker.forcesLabel, let label = marker.labels.last {
      write(label, at: Point(marker.position.x + 1, marker.position.y), marker.style, on: &canvas)
    }
  }

  private mutating func write(_ label: String, at start: Point, _ style: Style, on canvas: inout Canvas) {
    let end = canvas.write(label, at: start, style: style)
    occupiedCells.insert(Rect(x: start.x, y: start.y, width: end - start.x, height: 1))
  }

  /// Returns a free position for a label, trying right, left, above and below, in that order.
  private func labelPosition(_ width: Int, beside anchor: Point) -> Point? {
    let x = anchor.x
    let y = anchor.y
    if isFree(x + 1, y, width, beside: anchor) { return Point(x + 1, y) }
    if isFree(x - width, y, width, beside: anchor) { return Point(x - width, y) }
    // Try centered, then left-aligned, then right-aligned.
    for attempt in 0..<3 {
      let left =
        switch attempt {
        case 0: x - width / 2
        case 1: x
        default: x - width + 1
        }
      if isFree(left, y - 1, width, beside: anchor) { return Point(left, y - 1) }
      if isFree(left, y + 1, width, beside: anchor) { return Point(left, y + 1) }
    }
    return nil
  }

  private func isFree(_ left: Int, _ row: Int, _ width: Int, beside anchor: Point) -> Bool {
    guard left >= bounds.x, left + width <= bounds.maxX, row >= bounds.y, row < bounds.maxY else {
      return false
    }
    guard occupiedCells.isFree(left - 1..<left + width + 1, inRow: row, ignoring: anchor) else {
      return false
    }
    // Labels need two blank cells between them, but one is enough next to a card or the wall.
    func hasNoLabel(_ point: Point) -> Bool {
      point == anchor || !occupiedCells.contains(point) || geometry.cardCells.contains(point)
        || geometry.wall?.contains(point) == true
    }
    return hasNoLabel(Point(left - 2, row)) && hasNoLabel(Point(left + width + 1, row))
  }

  // MARK: - Messages

  private func messageMarkers() -> [Marker] {
    let messages = scene.inFlightMessages
    let endpointCount = scene.roster.count
    var countByLink = Array(repeating: 0, count: endpointCount * endpointCount)
    for index in messages.indices {
      countByLink[messages[index].name.from.index * endpointCount + messages[index].name.to.index] += 1
    }
    var groups: [Group] = []
    groups.reserveCapacity(messages.count)
    // The most recent group in each direction. It heads a linked list through `Group.previousIndex`.
    var lastGroupByLink = Array(repeating: -1, count: countByLink.count)
    for index in messages.indices {
      let direction = Direction(messages[index].name.from, messages[index].name.to)
      let linkIndex = direction.from.index * endpointCount + direction.to.index
      guard let path = geometry.path(direction) else { continue }
      let progress = messages[index].progress
      let (fraction, isStopped) =
        messages[index].willBeBlocked
        ? blockedFraction(at: progress, direction) : (theme.motion.fraction(at: progress), false)
      let cell = path.point(at: fraction).cell
      var groupIndex = lastGroupByLink[linkIndex]
      while groupIndex >= 0, !canJoin(groups[groupIndex], cell, index, messages) {
        groupIndex = groups[groupIndex].previousIndex
      }
      if groupIndex >= 0 {
        groups[groupIndex].count += 1
        let isSameKind = messages[groups[groupIndex].firstIndex].name.kind == messages[index].name.kind
        if !isSameKind { groups[groupIndex].hasSingleKind = false }
      } else {
        groups.append(
          Group(
            direction: direction, firstIndex: index, fraction: fraction, isStopped: isStopped, position: cell,
            previousIndex: lastGroupByLink[linkIndex]))
        lastGroupByLink[linkIndex] = groups.count - 1
      }
    }
    var markers: [Marker] = []
    markers.reserveCapacity(groups.count)
    for index in groups.indices {
      let direction = groups[index].direction
      guard let path = geometry.path(direction) else { continue }
      // When several messages travel in the same direction, only their payloads tell them apart.
      let isLinkBusy = countByLink[direction.from.index * endpointCount + direction.to.index] > 2
      markers.append(
        groupMarker(groups[index], messages[groups[index].firstIndex], on: path, isLinkBusy: isLinkBusy))
    }
    return markers
  }

  /// Returns whether a message can join a group in the same direction. Their symbols must be within two
  /// columns and one row of each other and look alike, and neither may be selected.
  private func canJoin(_ group: Group, _ cell: Point, _ index: Int, _ messages: [MessageView]) -> Bool {
    guard abs(group.position.x - cell.x) <= 2, abs(group.position.y - cell.y) <= 1 else { return false }
    let first = messages[group.firstIndex]
    let message = messages[index]
    return lookAlike(message, first)
      && (selectedMessage == nil || message.name != selectedMessage && first.name != selectedMessage)
  }

  /// Returns whether two messages are drawn the same way, apart from their labels.
  private func lookAlike(_ a: MessageView, _ b: MessageView) -> Bool {
    a.isHeld == b.isHeld && a.isAwaitingDelivery == b.isAwaitingDelivery && a.isClogged == b.isClogged
      && a.isCorrupt == b.isCorrupt
  }

  /// Returns where to draw a message that's going to be blocked, and whether it has hit the wall.
  private func blockedFraction(at progress: Double, _ direction: Direction) -> (
    fraction: Double, isStopped: Bool
  ) {
    // If the partition has no wall, stop the message about halfway.
    let isPartitionedWithoutWall =
      geometry.wall == nil && !scene.sides.isEmpty && scene.links[direction]?.isPartitioned == true
    guard let stop = geometry.wallFraction(on: direction) ?? (isPartitionedWithoutWall ? 0.45 : nil) else {
      return (theme.motion.fraction(at: progress), false)
    }
    return theme.motion.fraction(at: progress, before: stop)
  }

  private func groupMarker(_ group: Group, _ message: MessageView, on path: LinkPath, isLinkBusy: Bool)
    -> Marker
  {
    let direction = group.direction
    let count = group.count
    var style = colors[direction.from.index]
    if group.isStopped || message.isCorrupt { style = theme.style(.bad) }
    if message.due == nil { style = theme.style(.waiting).adding(.bold) }
    // A selected message is always alone in its group.
    let isSelected = message.name == selectedMessage
    if isSelected { style = theme.style(.selection) }
    var labels: [String] = []
    var symbol = theme.glyph(.message)
    if count == 1 {
      labels = pane.cache.labels(of: message, preferringValue: isLinkBusy)
      symbol = theme.glyph(group.isStopped ? .lost : path.arrow(at: group.fraction))
    }
    if message.isHeld {
      symbol = theme.glyph(.held)
      labels = labels.map { "\($0) held" } + labels
    }
    if message.isCorrupt { labels = labels.map { "!\($0)" } + ["!"] }
    if count > 1 {
      symbol = theme.glyph(.message)
      labels = Self.countLabels[min(count, Self.countLabels.count - 1)]
      if message.isCorrupt { labels = labels.map { "!\($0)" } }
      let isCongested = scene.inFlightMessages.count > Self.congestionThreshold
      if group.hasSingleKind, !isCongested { labels = ["\(labels[0]) \(message.name.kind)"] + labels }
    }
    if message.isAwaitingDelivery {
      symbol = theme.glyph(.held)
      labels = labels.prefix(1).map { $0 + (count > 1 ? " wait" : " waits") } + labels
    }
    if message.isClogged {
      symbol = theme.glyph(.clog)
      let timeLeft = scene.links[direction]?.cloggedUntil.map { " \(secondsText($0 - scene.now))" } ?? ""
      // The short label omits the kind, and includes the count only for a group.
      let shortLabel = count > 1 ? "\(count) clogged" : "clogged"
      labels =
        labels.prefix(1).map { "\($0) clogged\(timeLeft)" } + [shortLabel + timeLeft, shortLabel] + labels
    }
    var marker = Marker(position: group.position, symbol: symbol, style: style, labels: labels)
    marker.forcesLabel = count > 1 || message.isCorrupt
    marker.isSelected = isSelected
    if theme.motion.hasTail, message.due != nil, !isSelected {
      let step = 1 / max(2, path.length)
      marker.tail = (
        path.point(at: group.fraction - step).cell, path.point(at: group.fraction - 2 * step).cell
      )
    }
    return marker
  }

  /// The label for each group size, precomputed to avoid allocating on every frame.
  private static let countLabels = (0...1000).map { $0 < 1000 ? [String($0)] : ["1000+"] }

  // MARK: - Losses

  private func lossMarkers() -> [Marker] {
    scene.losses.compactMap { loss in
      let direction = Direction(loss.message.from, loss.message.to)
      guard let path = geometry.path(direction) else { return nil }
      let position = path.point(at: geometry.fraction(of: loss)).cell
      // A loss at the wall needs no explanation.
      let isAtWall = geometry.wallFraction(on: direction) != nil
      var labels = isAtWall ? ["lost"] : ["lost: \(loss.reason.label)", "lost"]
      if geometry.arrangement.isCrowd, scene.losses.count > 2 { labels = [] }
      return Marker(position: position, symbol: theme.glyph(.lost), style: theme.style(.bad), labels: labels)
    }
  }

  // MARK: - Links

  /// Returns markers for faulty links and the selected link. If both directions have the same faults, they
  /// share a marker.
  private func linkMarkers() -> [Marker] {
    var markers: [Marker] = []
    // Usually no link has a fault and none is selected.
    if scene.links.isEmpty {
      guard case .link = pane.selection else { return [] }
    }
    for pair in linkLayer.pairs {
      guard let path = geometry.path(pair) else { continue }
      let forward = link(pair)
      let backward = link(pair.reversed)
      if faultText(for: forward) == faultText(for: backward) {
        if let marker = linkMarker(pair, path, forward, isBidirectional: true) { markers.append(marker) }
      } else {
        if let marker = linkMarker(pair, path, forward, isBidirectional: false) { markers.append(marker) }
        if let marker = linkMarker(pair.reversed, path.reversed, backward, isBidirectional: false) {
          markers.append(marker)
        }
      }
    }
    return markers
  }

  /// Returns a link's state. If messages are stuck in a clogged link, their markers already show the clog, so
  /// it's left out here.
  private func link(_ direction: Direction) -> LinkView? {
    let hasCloggedMessages = scene.inFlightMessages.contains {
      $0.isClogged && Direction($0.name.from, $0.name.to) == direction
    }
    return hasCloggedMessages ? scene.links[direction]?.unclogged : scene.links[direction]
  }

  private func linkMarker(_ direction: Direction, _ path: LinkPath, _ link: LinkView?, isBidirectional: Bool)
    -> Marker?
  {
    let isSelected =
      pane.selection == .link(direction) || (isBidirectional && pane.selection == .link(direction.reversed))
    let crossesWall = geometry.wall.flatMap(path.crossing) != nil
    // A partition needs no label if the wall or the cards already show it.
    let isPartitionShown = crossesWall || (geometry.wall == nil && pane.hasDisjointSides)
    let blockingSymbol = blockingSymbol(of: link)
    // A link that's only slow or lossy in both directions is marked with a tilde, so its label omits one.
    let usesTildeSymbol = blockingSymbol == nil && isBidirectional && !isSelected
    let description =
      isPartitionShown && link?.hasOwnFault != true ? "" : faultText(for: link, omitsTilde: usesTildeSymbol)
    guard !description.isEmpty || isSelected else { return nil }
    let isCut = link?.isCut == true || link?.isPartitioned == true
    let directedPath = pane.selection == .link(direction.reversed) ? path.reversed : path
    var fraction = 0.35
    if isBidirectional { fraction = crossesWall ? 0.3 : 0.5 }
    let position = directedPath.point(at: fraction).cell
    let arrow = theme.glyph(directedPath.arrow(at: fraction))
    let isPartiallyCut = link?.cutKinds.isEmpty == false
    let faultRole: Role = isCut || isPartiallyCut ? .bad : .waiting
    let style = theme.style(isSelected ? .selection : faultRole)
    let name =
      "\(scene.roster.name(direction.from))\(theme.glyph(.inlineArrow))\(scene.roster.name(direction.to))"
    // If the node names don't fit, an arrow shows the direction instead.
    let firstWord = description.split(separator: " ").first.map(String.init) ?? ""
    var labels =
      isBidirectional || description.isEmpty
      ? [description]
      : ["\(name) \(description)", "\(arrow)\(description)", "\(arrow)\(firstWord)", "\(arrow)"]
    if isSelected { labels = ["\(selectedLinkName) \(description)", selectedLinkName] }
    if blockingSymbol == nil, !isSelected, !isBidirectional {
      // The marker's symbol is already an arrow, so the labels don't need one.
      labels = ["\(name) \(description)", description, firstWord]
    }
    let symbol = blockingSymbol ?? (usesTildeSymbol ? "~" : arrow)
    return Marker(position: position, symbol: symbol, style: style, labels: labels, isSelected: isSelected)
  }

  /// Returns the symbol for a link that blocks some or all messages, or nil if it blocks none.
  private func blockingSymbol(of link: LinkView?) -> Unicode.Scalar? {
    guard let link else { return nil }
    if link.isCut || link.isPartitioned { return theme.glyph(.partition) }
    if link.cloggedUntil != nil { return theme.glyph(.clog) }
    return link.cutKinds.isEmpty ? nil : theme.glyph(.partialCut)
  }

  private var selectedLinkName: String {
    guard case .link(let direction)? = pane.selection else { return "" }
    return
      "\(scene.roster.name(direction.from))\(theme.glyph(.inlineArrow))\(scene.roster.name(direction.to))"
  }

  /// Describes a link's faults, such as `cut`, `no vote`, `clogged 2.1s` or `~200ms 1% lost`.
  private func faultText(for link: LinkView?, omitsTilde: Bool = false) -> String {
    guard let link else { return "" }
    if link.isCut { return "cut" }
    if link.isPartitioned { return "PARTITION" }
    var parts: [String] = []
    if let end = link.cloggedUntil { parts.append("clogged \(secondsText(end - scene.now))") }
    if !link.cutKinds.isEmpty { parts.append("no \(link.cutKinds.joined(separator: ", "))") }
    guard link.isChanged else { return parts.joined(separator: " ") }
    parts.append((omitsTilde ? "" : "~") + link.delay.abbreviated)
    if link.lossPPM > 0 { parts.append("\(percentText(ppm: link.lossPPM)) lost") }
    if link.duplicatePPM > 0 { parts.append("\(percentText(ppm: link.duplicatePPM)) twice") }
    if link.reorderPPM > 0 { parts.append("\(percentText(ppm: link.reorderPPM)) late") }
    return parts.joined(separator: " ")
  }
}

extension DiagramGeometry {
  /// Returns the fraction of its path at which to draw a lost message: at the wall, just short of the
  /// receiver, or about halfway.
  package func fraction(of loss: Loss) -> Double {
    if let stop = wallFraction(on: Direction(loss.message.from, loss.message.to)) { return stop }
    return switch loss.reason {
    case .receiverDown, .receiverCrashed, .corrupted: 0.95
    case .random, .cut, .messageKindCut, .partition, .dropped: 0.47
    }
  }
}
