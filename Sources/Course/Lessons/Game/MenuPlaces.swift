import Engine
import Figures

/// Says where a move would be in its menus if every choice were on offer. Letters go by those places, so that
/// a choice keeps its letter while others come and go.
package struct MenuPlaces {
  private let world: any World
  private let presets: [RequestPreset]

  package init(in world: any World) {
    self.world = world
    presets = world.playground.requests
  }

  /// Returns a place in each menu that leads to a move, outermost first, or none if its menu never changes.
  package func path(to move: Move) -> [Int] {
    switch move.command {
    case .call(let sender, let words):
      let others = world.roster.nodes.filter { $0 != world.roster.name(sender) }
      let choices = presets.first { $0.key == move.key && $0.label == move.menu }?.allChoices(among: others)
      let place = choices?.firstIndex { $0.words == words || $0.label == move.label }
      return place.map { [$0] } ?? []
    case .fault(.cut(let links, _)), .fault(.restore(let links, _)), .fault(.link(let links, _)):
      return path(to: move, on: links)
    default: return []
    }
  }

  /// The menus ask for the link's other end, for what to do, and then for the direction.
  private func path(to move: Move, on links: LinkSet) -> [Int] {
    let directions = links.directions(in: world.roster)
    guard case .node(let id) = move.subject, let submenu = move.submenus.last, let first = directions.first
    else { return [] }
    let peer = first.from == id ? first.to : first.from
    let changes = LinkPreset.all(for: directions.map { world.link(from: $0.from, to: $0.to) })
    // Cutting comes before the presets.
    let change = changes.firstIndex { $0.submenu == submenu }.map { $0 + 1 } ?? 0
    let direction = if directions.count > 1 { 0 } else if first.from == id { 1 } else { 2 }
    return [peer > id ? peer.index - 1 : peer.index, change, direction]
  }
}
