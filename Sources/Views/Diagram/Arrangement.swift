import Engine
import TUI

/// The position of every card in the cluster diagram.
///
/// A card is the box that shows one node or client. As space shrinks, cards become one-line chips, and a
/// large cluster becomes a crowd of tiny cells. The arrangement depends only on the topology and the
/// available space, so cards never move during a run.
package struct Arrangement {
  package let size: CardSize

  /// The cards, keyed by the ID index of their node or client. A card that doesn't fit has no entry.
  package private(set) var cards: [Int: Rect] = [:]

  /// The dashed boxes around racks or regions.
  private(set) var regions: [(name: String, members: [Int], rect: Rect)] = []

  /// In a crowd, the area for the selected node's full card.
  private(set) var selectedCard: Rect?

  /// Whether there are too many nodes for cards, so that each one is drawn as a small cell.
  package var isCrowd: Bool { size == .cell }

  /// A cluster with at least this many nodes becomes a crowd if its cards don't fit.
  private static let crowdThreshold = 12

  /// Finds the arrangement with the largest cards that still leaves space between them.
  package init(_ topology: Topology, in rect: Rect) {
    self.init(largest: topology, in: rect)
    // Keep the cards near their positions at the reference height, so they don't jump between lesson pages.
    if Self.isResizedByLesson(rect), !isCrowd {
      let referenceRect = Rect(x: rect.x, y: rect.y, width: rect.width, height: Self.referenceHeight)
      let reference = Self(largest: topology, in: referenceRect)
      if !reference.isCrowd, reference.regions.count >= regions.count,
        !matchesPositions(of: reference, in: rect)
      {
        let largestSize = size
        let plans = CardSize.allCases.filter { $0 >= largestSize && $0 != .cell }.flatMap { size in
          Self.widths(of: size, for: topology).map {
            Plan(size: size, nodeSize: Size($0, size.nodeSize.height))
          }
        }
        self =
          plans.lazy.compactMap { plan in
            Self(stretching: reference, topology, plan, clientSize: plan.size.clientSize, in: rect)
              ?? Self(
                stretching: reference, topology, plan, clientSize: CardSize.compact.clientSize, in: rect)
          }.first ?? self
      }
    }
    // Convert from the topology's numbering, which skips the spare nodes that aren't drawn, to ID indices.
    cards = Dictionary(uniqueKeysWithValues: cards.map { (topology.endpoint(of: $0.key), $0.value) })
    regions = regions.map { ($0.name, $0.members.map(topology.endpoint), $0.rect) }
  }

  private init(largest topology: Topology, in rect: Rect) {
    if topology.shape == .regions, let layout = TieredRegionLayout(topology, in: rect) {
      self = Self(layout)
      return
    }
    var ungrouped = topology
    // If the region boxes don't fit, fall back to the shape without them.
    if topology.shape != .tiers { ungrouped.groups = [] }
    let variants = topology == ungrouped ? [ungrouped] : [topology, ungrouped]
    for variant in variants {
      let plans = Self.plans(variant, rect).filter { plan in
        variant.nodeCount < Self.crowdThreshold
          ? plan.size != .chip || variant == ungrouped : plan.size < .compact
      }
      let largest = plans.lazy.compactMap { Arrangement(variant, $0, in: rect, avoidsLinks: false) }.first
      guard let largest else { continue }
      // In a tall enough ring, accept slightly smaller cards if that keeps clients off the links.
      let isSpacious = variant.shape == .ring && variant.groups.isEmpty && rect.height >= 18
      let sizes = CardSize.allCases.drop { $0 < largest.size }.prefix(3).filter { $0 < .compact }
      let unobstructed = plans.lazy.filter { isSpacious && sizes.contains($0.size) }
        .compactMap { Arrangement(variant, $0, in: rect, avoidsLinks: true) }.first
      self = unobstructed ?? largest
      return
    }
    self =
      topology.nodeCount < Self.crowdThreshold
      ? Self(grid: topology, in: rect) : Self(crowd: topology, in: rect)
  }

  private init(_ layout: TieredRegionLayout) {
    size = layout.size
    cards = layout.cards
    regions = layout.regions
  }

  private init(crowd topology: Topology, in rect: Rect) {
    size = .cell
    let isRing = topology.shape == .ring || topology.shape == .regions
    // The largest tier forms the crowd. The clients and the other tiers go in a row above it.
    let nodes = Array(0..<topology.nodeCount)
    let clients = topology.nearestNodes.indices.map { topology.nodeCount + $0 }
    let crowd = topology.tiers.max { $0.count < $1.count } ?? nodes + clients
    let headerMembers = (topology.tiers.isEmpty ? [] : clients + nodes).filter { !crowd.contains($0) }
    let layout = CrowdLayout(
      crowd.count, headerCount: headerMembers.count, nameWidth: topology.maxNameWidth, prefersRing: isRing,
      in: rect)
    cards = Dictionary(uniqueKeysWithValues: zip(headerMembers + crowd, layout.cells))
    selectedCard = layout.card
  }

  /// The height that cards are positioned for on a small screen. There, each lesson page leaves a different
  /// height for the cluster. The cards resize to fit, but stay roughly where they would be at this height.
  static let referenceHeight = 10

  /// Returns whether the area's size suggests a small screen on which a lesson page has made the cluster
  /// taller or shorter than `referenceHeight`.
  private static func isResizedByLesson(_ rect: Rect) -> Bool {
    (74...96).contains(rect.width) && (6...11).contains(rect.height) && rect.height != referenceHeight
  }

  /// Returns whether every card is close to its position in `reference`: within ten columns horizontally, and
  /// within a third of the free height vertically.
  func matchesPositions(of reference: Arrangement, in rect: Rect) -> Bool {
    reference.cards.allSatisfy { member, referenceCard in
      guard let card = cards[member] else { return false }
      let expected = Self.repositioned(Size(card.width, card.height), like: referenceCard, in: rect)
      return abs(card.x - expected.x) <= 10
        && abs(card.y - expected.y) * 3 <= max(3, rect.height - card.height)
    }
  }

  /// Returns a rectangle of the given size at the same relative position as a card at the reference height.
  private static func repositioned(_ size: Size, like referenceCard: Rect, in rect: Rect) -> Rect {
    let x = min(max(rect.x, referenceCard.x + (referenceCard.width - size.width) / 2), rect.maxX - size.width)
    let freeHeight = max(1, referenceHeight - referenceCard.height)
    let y = ((referenceCard.y - rect.y) * (rect.height - size.height) + freeHeight / 2) / freeHeight
    return Rect(x: x, y: rect.y + y, width: size.width, height: size.height)
  }

  /// Adapts the reference arrangement to another height. Returns nil if the plan's cards don't fit at those
  /// positions.
  private init?(
    stretching reference: Arrangement, _ topology: Topology, _ plan: Plan, clientSize: Size, in rect: Rect
  ) {
    size = plan.size
    for (member, referenceRect) in reference.cards {
      cards[member] = Self.repositioned(
        member < topology.nodeCount ? plan.nodeSize : clientSize, like: referenceRect, in: rect)
    }
    guard hasEnoughSpace(in: rect, gap: size == .chip ? Size(2, 0) : Size(3, 1), isWide: false) else {
      return nil
    }
    for (name, nodes, referenceRect) in reference.regions {
      let box = Rect(x: referenceRect.x, y: rect.y, width: referenceRect.width, height: rect.height)
      guard nodes.allSatisfy({ cards[$0]?.intersection(box.inset(by: 1)) == cards[$0] }) else { return nil }
      regions.append((name, nodes, box))
    }
  }

  /// A candidate layout: a card size, and the space to keep free around and between the cards.
  private struct Plan {
    let size: CardSize
    let nodeSize: Size
    var margins = (left: 0, right: 0)

    /// The minimum number of columns between the cards of a two-node cluster.
    var minLaneWidth = 0

    var gap: Size { size.minGap }

    /// Whether the cards are wider than the default. That's only allowed if labeled messages still fit
    /// between them.
    var isWide: Bool { nodeSize.width > size.nodeSize.width }
  }

  /// Returns the plans to try, best first.
  private static func plans(_ topology: Topology, _ rect: Rect) -> [Plan] {
    func plans(_ size: CardSize, _ margins: (left: Int, right: Int), _ minLaneWidth: Int) -> [Plan] {
      widths(of: size, for: topology).map { width in
        Plan(
          size: size, nodeSize: Size(width, size.nodeSize.height), margins: margins,
          minLaneWidth: minLaneWidth)
      }
    }
    // First try to reserve side margins for the clients, and then let them go wherever they fit.
    let fullSizes = CardSize.allCases.filter { $0 < .compact }
    let noMargins = (left: 0, right: 0)
    var result = fullSizes.flatMap { plans($0, margins(topology, $0), laneWidth(in: rect)) }
    result += CardSize.allCases.filter { $0 < .narrow }.flatMap { plans($0, noMargins, laneWidth(in: rect)) }
    // Tightly packed cards are better than widely spaced chips, because cards show more.
    result += [.medium, .small, .narrow].flatMap { plans($0, noMargins, shortLaneWidth) }
    return result + plans(.chip, noMargins, 0)
  }

  /// Returns the card widths to try, widest first. One of them is sized to fit the longest node name and a
  /// badge, if the default doesn't.
  private static func widths(of size: CardSize, for topology: Topology) -> [Int] {
    let defaultWidth = size.nodeSize.width
    let widthForName = min(40, topology.maxNameWidth + (size == .chip ? 11 : 14))
    var widths = [
      max(size.preferredWidth, widthForName), (size.preferredWidth + defaultWidth) / 2, widthForName,
      defaultWidth,
    ]
    .filter { $0 >= defaultWidth }
    widths.sort(by: >)
    return widths.indices.filter { $0 == 0 || widths[$0] != widths[$0 - 1] }.map { widths[$0] }
  }

  /// Returns the width of the lane, the space for messages between the cards of a two-node cluster.
  private static func laneWidth(in rect: Rect) -> Int { rect.width * 9 / 20 }

  /// The narrowest lane that fits one message and its label.
  private static let shortLaneWidth = 14

  /// Returns the columns to reserve for clients to the left and right of the nodes.
  private static func margins(_ topology: Topology, _ size: CardSize) -> (left: Int, right: Int) {
    let width = size.clientSize.width + 7
    switch topology.shape {
    case .tiers: return topology.nearestNodes.isEmpty ? (0, 0) : (width, 0)
    case .ring where topology.nodeCount >= 3 && topology.groups.isEmpty:
      let xOffsets = topology.nearestNodes.map { Trigonometry.sine(Double($0) / Double(topology.nodeCount)) }
      return (xOffsets.contains { $0 < -0.1 } ? width : 0, xOffsets.contains { $0 > 0.1 } ? width : 0)
    default: return (0, 0)
    }
  }

  /// Tries one plan. Returns nil if the cards would be too close together or out of bounds, or if
  /// `avoidsLinks` is set and a client would cover a link.
  private init?(_ topology: Topology, _ plan: Plan, in rect: Rect, avoidsLinks: Bool) {
    size = plan.size
    let nodeSize = plan.nodeSize
    let margins = plan.margins
    let width = rect.width - margins.left - margins.right
    let inner = Rect(x: rect.x + margins.left, y: rect.y, width: width, height: rect.height)
    guard inner.width >= nodeSize.width, inner.height >= nodeSize.height else { return nil }
    let hasLane = topology.nodeCount == 2 && (topology.shape == .row || topology.shape == .ring)
    if hasLane, size != .chip, inner.width - 2 * nodeSize.width < plan.minLaneWidth { return nil }
    let layout = NodeLayout(topology: topology, cardSize: nodeSize, rect: inner, gap: plan.gap.width)
    guard let placement = layout.placement() else { return nil }
    regions = placement.regions
    for (index, origin) in placement.origins.enumerated() {
      cards[index] = Rect(x: origin.x, y: origin.y, width: nodeSize.width, height: nodeSize.height)
    }
    // Even with the margins taken by clients, a link needs space for a message and its label.
    let hasMargins = margins.left + margins.right > 0
    let gap = Size(hasMargins ? max(9, plan.gap.width) : plan.gap.width, plan.gap.height)
    guard hasEnoughSpace(in: rect, gap: gap, isWide: plan.isWide && size != .chip) else { return nil }
    for (index, nodeIndex) in topology.nearestNodes.enumerated() {
      guard let card = clientRect(index, near: nodeIndex, topology, in: rect, avoidsLinks: avoidsLinks) else {
        return nil
      }
      cards[topology.nodeCount + index] = card
    }
  }

  /// Spreads chips over a grid, as a last resort when no shape fits. Chips that don't fit are left out.
  private init(grid topology: Topology, in rect: Rect) {
    size = .chip
    let chipSize = size.nodeSize
    let count = topology.nodeCount + topology.nearestNodes.count
    let maxPerRow = max(1, (rect.width + 2) / (chipSize.width + 2))
    let rows = max(1, (count + maxPerRow - 1) / maxPerRow)
    let perRow = max(1, (count + rows - 1) / rows)
    func spread(_ index: Int, _ count: Int, _ size: Int, _ length: Int) -> Int {
      count < 2 ? max(0, length - size) / 2 : max(index * size, (length - size) * index / (count - 1))
    }
    for index in 0..<count {
      let card = Rect(
        x: rect.x + spread(index % perRow, perRow, chipSize.width, rect.width),
        y: rect.y + spread(index / perRow, rows, 1, rect.height), width: chipSize.width, height: 1)
      if card.intersection(rect) == card { cards[index] = card }
    }
  }

  /// Returns whether all cards are inside `rect` and at least `gap` apart. Wide cards must also leave space
  /// for a labeled message between them.
  private func hasEnoughSpace(in rect: Rect, gap: Size, isWide: Bool) -> Bool {
    let rects = cards.keys.sorted().compactMap { cards[$0] }
    for (index, card) in rects.enumerated() {
      guard card.intersection(rect) == card else { return false }
      for other in rects[(index + 1)...] {
        guard areApart(card, other, gap) else { return false }
        if isWide, card.gap(to: other) < Self.shortLaneWidth { return false }
      }
    }
    return true
  }

  private func areApart(_ a: Rect, _ b: Rect, _ gap: Size) -> Bool {
    a.maxX + gap.width <= b.x || b.maxX + gap.width <= a.x || a.maxY + gap.height <= b.y
      || b.maxY + gap.height <= a.y
  }

  /// Returns the areas to try for a client next to a node's card, preferring the outside of the cluster.
  private func candidateRects(forClient index: Int, near node: Rect, in rect: Rect) -> [Rect] {
    let clientSize = size.clientSize
    let middleX = rect.x + rect.width / 2
    let offset = node.x + node.width / 2 - middleX
    let prefersLeft = abs(offset) <= 2 ? index % 2 == 0 : offset < 0
    let prefersAbove = node.y + node.height / 2 <= rect.y + rect.height / 2
    let centeredX = node.x + (node.width - clientSize.width) / 2
    let centeredY = node.y + (node.height - clientSize.height) / 2
    var origins: [Point] = []
    func horizontal(_ onLeft: Bool, _ gap: Int, _ y: Int) -> Point {
      Point(onLeft ? node.x - gap - clientSize.width : node.maxX + gap, y)
    }
    func vertical(_ above: Bool, _ gap: Int, _ x: Int) -> Point {
      Point(x, above ? node.y - gap - clientSize.height : node.maxY + gap)
    }
    for onLeft in [prefersLeft, !prefersLeft] {
      for gap in [8, 6, 4] { origins.append(horizontal(onLeft, gap, centeredY)) }
    }
    for gap in [3, 2, 1] {
      origins.append(vertical(prefersAbove, gap, centeredX))
      origins.append(vertical(!prefersAbove, gap, centeredX))
    }
    for shift in [clientSize.width * 2 / 3, clientSize.width + 3] {
      for gap in [2, 1, 3, 4, 5] {
        for dx in [-shift, shift] {
          origins.append(vertical(prefersAbove, gap, centeredX + dx))
          origins.append(vertical(!prefersAbove, gap, centeredX + dx))
        }
      }
    }
    for gap in [4, 6, 8, 3] {
      for onLeft in [prefersLeft, !prefersLeft] {
        for dy in [0, -2, 2, -clientSize.height - 1, clientSize.height + 1] {
          origins.append(horizontal(onLeft, gap, centeredY + dy))
        }
      }
    }
    return origins.map { Rect(x: $0.x, y: $0.y, width: clientSize.width, height: clientSize.height) }
  }

  /// Returns the first free area for a client next to its nearest node, preferably one that covers no link.
  private func clientRect(
    _ index: Int, near nodeIndex: Int, _ topology: Topology, in rect: Rect, avoidsLinks: Bool
  ) -> Rect? {
    guard let node = cards[nodeIndex] else { return nil }
    let candidates = candidateRects(forClient: index, near: node, in: rect)
    let links = links(topology)
    // With a single node, leave space for a labeled message, unless the cards are already small.
    let minDistance = topology.nodeCount == 1 && size <= .large ? 8 : 0
    // Leave a row between cards for the line that marks a partition. Chips can do without one.
    for gap in size == .chip ? [Size(2, 1), Size(2, 0)] : [Size(3, 1)] {
      let freeRects = candidates.filter { candidate in
        candidate.intersection(rect) == candidate && candidate.gap(to: node) >= minDistance
          && cards.values.allSatisfy { areApart(candidate, $0, gap) }
          && regions.allSatisfy { region in
            region.rect.intersection(candidate).isEmpty
              || region.rect.inset(by: 1).intersection(candidate) == candidate
          }
      }
      let unobstructed = freeRects.first { candidate in
        links.allSatisfy { !crosses($0, candidate.grown(by: 1, 0)) }
      }
      if let candidate = avoidsLinks ? unobstructed : unobstructed ?? freeRects.first { return candidate }
    }
    return nil
  }

  /// Returns the straight links between nodes, which clients shouldn't cover.
  private func links(_ topology: Topology) -> [LineSegment] {
    let centers = (0..<topology.nodeCount).compactMap { cards[$0]?.center }
    return centers.indices.flatMap { a in
      centers.indices.compactMap { b in
        let areNeighbors = b == a + 1 || (a == 0 && b == centers.count - 1)
        return a < b && (centers.count <= 5 || areNeighbors) ? (centers[a], centers[b]) : nil
      }
    }
  }

  private func crosses(_ link: LineSegment, _ rect: Rect) -> Bool {
    let steps = max(2, Int(link.0.distance(to: link.1)))
    return (0...steps).contains {
      rect.encloses(link.0.interpolated(to: link.1, at: Double($0) / Double(steps)))
    }
  }
}
