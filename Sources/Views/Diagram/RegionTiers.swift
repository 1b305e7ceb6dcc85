import Engine
import TUI

/// Regions side by side, each with the same tiers from top to bottom: the users, their servers, the stores.
struct RegionTiers {
  let size: CardSize
  private(set) var cards: [Int: Rect] = [:]
  private(set) var regions: [(name: String, members: [Int], rect: Rect)] = []

  /// Nil if somebody is in no region or no tier, or if not even names have room.
  init?(_ members: Members, in rect: Rect) {
    let groups = members.groups
    let tiers = members.tiers
    guard !tiers.isEmpty, members.near.isEmpty,
      groups.flatMap(\.members).sorted() == Array(0..<members.nodes)
    else { return nil }
    // The lane between two regions is for their messages, and for a wall.
    let lane = rect.width < 70 ? 3 : rect.width / 6
    let width = (rect.width - lane * (groups.count - 1)) / groups.count
    let height = rect.height - 2
    let rows = groups.map { group in tiers.map { $0.filter(group.members.contains) } }
    let narrowest = (width - 2) / max(1, rows.joined().map(\.count).max() ?? 1) - 1
    guard height >= tiers.count, narrowest > members.longest else { return nil }
    size =
      [.medium, .small, .compact, .narrow].first {
        $0.node.width <= narrowest && tiers.count * ($0.node.height + 1) - 1 <= height
      } ?? .chip
    for (column, group) in groups.enumerated() {
      let box = Rect(x: rect.x + column * (width + lane), y: rect.y, width: width, height: rect.height)
      regions.append((group.name, group.members, box))
      for (row, tier) in rows[column].enumerated() where !tier.isEmpty {
        let cell = (width - 2) / tier.count
        let cardWidth = min(size == .chip ? 18 : 20, cell - 1)
        let y = box.y + 1 + (height - size.node.height) * row / max(1, tiers.count - 1)
        for (place, member) in tier.enumerated() {
          let x = box.x + 1 + place * cell + (cell - cardWidth + 1) / 2
          cards[member] = Rect(x: x, y: y, width: cardWidth, height: size.node.height)
        }
      }
    }
  }
}
