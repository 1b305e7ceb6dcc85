import Engine
import TUI
import Wording

/// Draws markers for in-flight messages, losses and link faults, and places their labels so that they don't
/// overlap.
struct MessageLayer {
  private let pane: DiagramPane
  private let linkLayer: LinkLayer
  private let room: Rect

  /// The cells that labels must not cover.
  private var taken: CellSet

  /// A symbol on a link, with its candidate labels in order of preference.
  private struct Mark {
    var place: Point
    var sign: Unicode.Scalar
    var style: Style
    var labels: [String]
    var isSelected = false

    /// Whether to draw the last label even if there's no free space for it.
    var isForced = false

    /// The two trailing cells that take on the marker's color.
    var tail: (near: Point, far: Point)?
  }

  /// Similar messages that are so close together that they share one marker.
  private struct Group {
    let direction: Direction

    /// The index of the group's first message in `Scene.inFlightMessages`.
    let first: Int

    let share: Double
    let isStopped: Bool
    let place: Point

    /// The index of the previous group in the same direction, or -1 if there is none.
    let earlier: Int

    var count = 1
    var isOneKind = true
  }

  /// With more messages in flight than this, group labels omit the kind so that they don't hide the links.
  private static let thicket = 12

  private var scene: Scene { pane.scene }
  private var theme: Theme { pane.theme }

  private let chosen: MessageName?

  /// The color of each endpoint's messages.
  private let colours: [Style]

  private var lines: Lines { linkLayer.lines }

  init(_ pane: DiagramPane, _ linkLayer: LinkLayer, colours: [Style]) {
    self.pane = pane
    self.linkLayer = linkLayer
    room = linkLayer.lines.room
    self.colours = colours
    taken = linkLayer.lines.cardCells
    chosen = if case .message(let name) = pane.selection { name } else { nil }
  }

  mutating func draw(on canvas: inout Canvas) {
    guard pane.viewpoint == nil else { return }
    var markers = messageMarks()
    if !scene.losses.isEmpty { markers += lossMarks() }
    markers += linkMarks()
    // Drop markers that would land on a card or the wall, which happens when the two are adjacent.
    markers.removeAll {
      !room.contains($0.place) || taken.contains($0.place) || lines.wall?.isStone($0.place) == true
    }
    for cell in lines.wallCells { taken.insert(cell) }
    for label in lines.words {
      taken.insert(Rect(x: label.position.x, y: label.position.y, width: label.text.columns, height: 1))
    }
    // A crowd loses so many messages at the wall that their markers would hide the side labels.
    if lines.arrangement.isCrowd { markers.removeAll { taken.contains($0.place) } }
    for index in markers.indices { taken.insert(markers[index].place) }
    for index in markers.indices {
      guard let (near, far) = markers[index].tail else { continue }
      if !taken.contains(near) { canvas[near].style = markers[index].style }
      if !taken.contains(far) { canvas[far].style = markers[index].style }
    }
    // Draw selected markers first, so that their labels get the first pick of the free space.
    for index in markers.indices where markers[index].isSelected { place(markers[index], on: &canvas) }
    for index in markers.indices where !markers[index].isSelected { place(markers[index], on: &canvas) }
  }

  private mutating func place(_ marker: Mark, on canvas: inout Canvas) {
    canvas[marker.place] = Cell(marker.sign, marker.style)
    if marker.isSelected { canvas.cursor = marker.place }
    for label in marker.labels where !label.isEmpty {
      if let start = freePlace(label.columns, beside: marker.place) {
        write(label, at: start, marker.style, on: &canvas)
        return
      }
    }
    if marker.isForced, let label = marker.labels.last {
      write(label, at: Point(marker.place.x + 1, marker.place.y), marker.style, on: &canvas)
    }
  }

  private mutating func write(_ label: String, at start: Point, _ style: Style, on canvas: inout Canvas) {
    let end = canvas.write(label, at: start, style: style)
    taken.insert(Rect(x: start.x, y: start.y, width: end - start.x, height: 1))
  }

  /// Returns a free position for a label, trying right, left, above and below, in that order.
  private func freePlace(_ width: Int, beside anchor: Point) -> Point? {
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
    guard left >= room.x, left + width <= room.maxX, row >= room.y, row < room.maxY else { return false }
    guard taken.isFree(left - 1..<left + width + 1, inRow: row, but: anchor) else { return false }
    // Labels need two blank cells between them, but one is enough next to a card or the wall.
    func hasNoLabel(_ point: Point) -> Bool {
      point == anchor || !taken.contains(point) || lines.cardCells.contains(point)
        || lines.wall?.isStone(point) == true
    }
    return hasNoLabel(Point(left - 2, row)) && hasNoLabel(Point(left + width + 1, row))
  }

  // MARK: - Messages

  private func messageMarks() -> [Mark] {
    let messages = scene.flights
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
      guard let path = lines.path(direction) else { continue }
      let progress = messages[index].progress
      let (fraction, isStopped) =
        messages[index].willBeBlocked
        ? stoppedShare(at: progress, direction) : (theme.motion.share(at: progress), false)
      let cell = path.spot(at: fraction).cell
      var groupIndex = lastGroupByLink[linkIndex]
      while groupIndex >= 0, !isNear(groups[groupIndex], cell, index, messages) {
        groupIndex = groups[groupIndex].earlier
      }
      if groupIndex >= 0 {
        groups[groupIndex].count += 1
        let isSameKind = messages[groups[groupIndex].first].name.kind == messages[index].name.kind
        if !isSameKind { groups[groupIndex].isOneKind = false }
      } else {
        groups.append(
          Group(
            direction: direction, first: index, share: fraction, isStopped: isStopped, place: cell,
            earlier: lastGroupByLink[linkIndex]))
        lastGroupByLink[linkIndex] = groups.count - 1
      }
    }
    // When several messages travel in the same direction, only their payloads tell them apart.
    var markers: [Mark] = []
    markers.reserveCapacity(groups.count)
    for index in groups.indices {
      let direction = groups[index].direction
      guard let path = lines.path(direction) else { continue }
      let isCrowded = countByLink[direction.from.index * endpointCount + direction.to.index] > 2
      markers.append(mark(groups[index], messages[groups[index].first], on: path, isCrowded: isCrowded))
    }
    return markers
  }

  /// Returns whether a message can join a group in the same direction. Their symbols must be touching and
  /// look alike, and neither may be selected.
  private func isNear(_ group: Group, _ cell: Point, _ index: Int, _ messages: [MessageView]) -> Bool {
    guard abs(group.place.x - cell.x) <= 2, abs(group.place.y - cell.y) <= 1 else { return false }
    let first = messages[group.first]
    let message = messages[index]
    return isAlike(message, first) && (chosen == nil || message.name != chosen && first.name != chosen)
  }

  /// Returns whether two messages are drawn the same way, apart from their labels.
  private func isAlike(_ a: MessageView, _ b: MessageView) -> Bool {
    a.isHeld == b.isHeld && a.isReady == b.isReady && a.isClogged == b.isClogged && a.isCorrupt == b.isCorrupt
  }

  /// Returns where to draw a message that's going to be blocked, and whether it has hit the wall.
  private func stoppedShare(at progress: Double, _ direction: Direction) -> (
    fraction: Double, isStopped: Bool
  ) {
    // If the partition has no wall, stop the message about halfway.
    let isPartitionedWithoutWall =
      lines.wall == nil && !scene.sides.isEmpty && scene.links[direction]?.isParted == true
    guard let stop = lines.stop(on: direction) ?? (isPartitionedWithoutWall ? 0.45 : nil) else {
      return (theme.motion.share(at: progress), false)
    }
    return theme.motion.share(at: progress, before: stop)
  }

  private func mark(_ group: Group, _ message: MessageView, on path: Path, isCrowded: Bool) -> Mark {
    let direction = group.direction
    let count = group.count
    var style = colours[direction.from.index]
    if group.isStopped || message.isCorrupt { style = theme.style(.bad) }
    if message.due == nil { style = theme.style(.waiting).adding(.bold) }
    // A selected message is always alone in its group.
    let isSelected = message.name == chosen
    if isSelected { style = theme.style(.selection) }
    var labels: [String] = []
    var symbol = theme.glyph(.message)
    if count == 1 {
      labels = pane.cache.labels(of: message, isCrowded)
      symbol = theme.glyph(group.isStopped ? .lost : path.arrow(at: group.share))
    }
    if message.isHeld {
      symbol = theme.glyph(.held)
      labels = labels.map { "\($0) held" } + labels
    }
    if message.isCorrupt { labels = labels.map { "!\($0)" } + ["!"] }
    if count > 1 {
      symbol = theme.glyph(.message)
      labels = Self.numbers[min(count, Self.numbers.count - 1)]
      if message.isCorrupt { labels = labels.map { "!\($0)" } }
      let isCongested = scene.flights.count > Self.thicket
      if group.isOneKind, !isCongested { labels = ["\(labels[0]) \(message.name.kind)"] + labels }
    }
    if message.isReady {
      symbol = theme.glyph(.held)
      labels = labels.prefix(1).map { $0 + (count > 1 ? " wait" : " waits") } + labels
    }
    if message.isClogged {
      symbol = theme.glyph(.clog)
      let timeLeft = scene.links[direction]?.cloggedUntil.map { " \(seconds($0 - scene.now))" } ?? ""
      // The short label gives the count for a group, and nothing else for a single message.
      let shortLabel = count > 1 ? "\(count) clogged" : "clogged"
      labels =
        labels.prefix(1).map { "\($0) clogged\(timeLeft)" } + [shortLabel + timeLeft, shortLabel] + labels
    }
    var marker = Mark(place: group.place, sign: symbol, style: style, labels: labels)
    marker.isForced = count > 1 || message.isCorrupt
    marker.isSelected = isSelected
    if theme.motion.hasTail, message.due != nil, !isSelected {
      let step = 1 / max(2, path.length)
      marker.tail = (path.spot(at: group.share - step).cell, path.spot(at: group.share - 2 * step).cell)
    }
    return marker
  }

  /// The label for each group size, precomputed to avoid allocating on every frame.
  private static let numbers = (0...1000).map { $0 < 1000 ? [String($0)] : ["1000+"] }

  // MARK: - Losses

  private func lossMarks() -> [Mark] {
    scene.losses.compactMap { loss in
      let direction = Direction(loss.message.from, loss.message.to)
      guard let path = lines.path(direction) else { return nil }
      let position = path.spot(at: lines.end(of: loss)).cell
      // A loss at the wall needs no explanation.
      let isAtWall = lines.stop(on: direction) != nil
      var labels = isAtWall ? ["lost"] : ["lost: \(loss.reason.label)", "lost"]
      if lines.arrangement.isCrowd, scene.losses.count > 2 { labels = [] }
      return Mark(place: position, sign: theme.glyph(.lost), style: theme.style(.bad), labels: labels)
    }
  }

  // MARK: - Links

  /// Returns markers for cut, slow and lossy links. If both directions have the same faults, they share a
  /// marker.
  private func linkMarks() -> [Mark] {
    var markers: [Mark] = []
    // Usually no link has a fault and none is selected.
    if scene.links.isEmpty {
      guard case .link = pane.selection else { return [] }
    }
    for pair in linkLayer.pairs {
      guard let path = lines.path(pair) else { continue }
      let forward = link(pair)
      let backward = link(pair.reversed)
      if words(forward) == words(backward) {
        if let marker = mark(pair, path, forward, isBoth: true) { markers.append(marker) }
      } else {
        if let marker = mark(pair, path, forward, isBoth: false) { markers.append(marker) }
        if let marker = mark(pair.reversed, path.reversed, backward, isBoth: false) { markers.append(marker) }
      }
    }
    return markers
  }

  /// Returns a link's state, omitting a clog that the messages stuck in it already show.
  private func link(_ direction: Direction) -> LinkView? {
    let hasCloggedMessages = scene.flights.contains {
      $0.isClogged && Direction($0.name.from, $0.name.to) == direction
    }
    return hasCloggedMessages ? scene.links[direction]?.unclogged : scene.links[direction]
  }

  private func mark(_ direction: Direction, _ path: Path, _ link: LinkView?, isBoth: Bool) -> Mark? {
    let isSelected =
      pane.selection == .link(direction) || (isBoth && pane.selection == .link(direction.reversed))
    let crossesWall = lines.wall.flatMap(path.crossing) != nil
    // A partition needs no label if the wall or the cards already show it.
    let isPartitionShown = crossesWall || (lines.wall == nil && pane.areSidesApart)
    let description = isPartitionShown && link?.isTouched != true ? "" : self.words(link)
    guard !description.isEmpty || isSelected else { return nil }
    let isCut = link?.isCut == true || link?.isParted == true
    let directedPath = pane.selection == .link(direction.reversed) ? path.reversed : path
    var fraction = 0.35
    if isBoth { fraction = crossesWall ? 0.3 : 0.5 }
    let position = directedPath.spot(at: fraction).cell
    let arrow = theme.glyph(directedPath.arrow(at: fraction))
    let isPartiallyCut = link?.cutKinds.isEmpty == false
    let faultRole: Role = isCut || isPartiallyCut ? .bad : .waiting
    let style = theme.style(isSelected ? .selection : faultRole)
    let name = "\(scene.roster.name(direction.from))\(theme.glyph(.to))\(scene.roster.name(direction.to))"
    // If the node names don't fit, an arrow shows the direction instead.
    let firstWord = description.split(separator: " ").first.map(String.init) ?? ""
    var labels =
      isBoth || description.isEmpty
      ? [description]
      : ["\(name) \(description)", "\(arrow)\(description)", "\(arrow)\(firstWord)", "\(arrow)"]
    if isSelected { labels = ["\(selectedName) \(description)", selectedName] }
    let symbol = self.sign(of: link) ?? (isSelected || !isBoth ? arrow : "~")
    if symbol == arrow, !isSelected, !isBoth { labels = ["\(name) \(description)", description, firstWord] }
    let trimmedLabels =
      symbol == "~" ? labels.map { $0.hasPrefix("~") ? String($0.dropFirst()) : $0 } : labels
    return Mark(place: position, sign: symbol, style: style, labels: trimmedLabels, isSelected: isSelected)
  }

  /// Returns the symbol for a link that blocks some or all messages, or nil if it blocks none.
  private func sign(of link: LinkView?) -> Unicode.Scalar? {
    guard let link else { return nil }
    if link.isCut || link.isParted { return theme.glyph(.wall) }
    if link.cloggedUntil != nil { return theme.glyph(.clog) }
    return link.cutKinds.isEmpty ? nil : theme.glyph(.partialCut)
  }

  private var selectedName: String {
    guard case .link(let direction)? = pane.selection else { return "" }
    return "\(scene.roster.name(direction.from))\(theme.glyph(.to))\(scene.roster.name(direction.to))"
  }

  /// Describes a link's faults, such as `cut`, `no vote`, `clogged 2.1s` or `~200ms 1% lost`.
  private func words(_ link: LinkView?) -> String {
    guard let link else { return "" }
    if link.isCut { return "cut" }
    if link.isParted { return "PARTITION" }
    var parts: [String] = []
    if let end = link.cloggedUntil { parts.append("clogged \(seconds(end - scene.now))") }
    if !link.cutKinds.isEmpty { parts.append("no \(link.cutKinds.joined(separator: ", "))") }
    guard link.isChanged else { return parts.joined(separator: " ") }
    parts.append("~" + link.delay.brief)
    if link.lossPPM > 0 { parts.append("\(percentText(ppm: link.lossPPM)) lost") }
    if link.duplicatePPM > 0 { parts.append("\(percentText(ppm: link.duplicatePPM)) twice") }
    if link.reorderPPM > 0 { parts.append("\(percentText(ppm: link.reorderPPM)) late") }
    return parts.joined(separator: " ")
  }
}

extension Lines {
  /// Returns the fraction of its path at which to draw a lost message: at the wall, just short of the
  /// receiver, or about halfway.
  package func end(of loss: Loss) -> Double {
    if let stop = stop(on: Direction(loss.message.from, loss.message.to)) { return stop }
    return switch loss.reason {
    case .receiverDown, .receiverCrashed, .damaged: 0.95
    case .chance, .cut, .kindCut, .partition, .dropped: 0.47
    }
  }
}
