import Engine
import TUI

/// Lays out regions side by side, each with the same tiers from top to bottom, such as users, servers and
/// databases.
struct TieredRegionLayout {
  let size: CardSize
  /// Each node's box on the screen, keyed by node index.
  private(set) var cards: [Int: Rect] = [:]
  private(set) var regions: [(name: String, members: [Int], rect: Rect)] = []

  /// Returns nil unless the topology has tiers, has no clients, and puts each node in exactly one region.
  /// Also returns nil if the node names don't fit.
  init?(_ topology: Topology, in rect: Rect) {
    let groups = topology.groups
    let tiers = topology.tiers
    guard !tiers.isEmpty, topology.nearestNodes.isEmpty,
      groups.flatMap(\.members).sorted() == Array(0..<topology.nodeCount)
    else { return nil }
    // Leave space between regions for their messages and for the line that marks a partition.
    let gap = rect.width < 70 ? 3 : rect.width / 6
    let width = (rect.width - gap * (groups.count - 1)) / groups.count
    let height = rect.height - 2
    let tiersByRegion = groups.map { group in tiers.map { $0.filter(group.members.contains) } }
    let maxCardWidth = (width - 2) / max(1, tiersByRegion.joined().map(\.count).max() ?? 1) - 1
    guard height >= tiers.count, maxCardWidth > topology.maxNameWidth else { return nil }
    size =
      [.medium, .small, .compact, .narrow].first {
        $0.nodeSize.width <= maxCardWidth && tiers.count * ($0.nodeSize.height + 1) - 1 <= height
      } ?? .chip
    for (column, group) in groups.enumerated() {
      let box = Rect(x: rect.x + column * (width + gap), y: rect.y, width: width, height: rect.height)
      regions.append((group.name, group.members, box))
      for (row, tier) in tiersByRegion[column].enumerated() where !tier.isEmpty {
        let slotWidth = (width - 2) / tier.count
        let cardWidth = min(size == .chip ? 18 : 20, slotWidth - 1)
        let y = box.y + 1 + (height - size.nodeSize.height) * row / max(1, tiers.count - 1)
        for (slot, member) in tier.enumerated() {
          let x = box.x + 1 + slot * slotWidth + (slotWidth - cardWidth + 1) / 2
          cards[member] = Rect(x: x, y: y, width: cardWidth, height: size.nodeSize.height)
        }
      }
    }
  }
}
