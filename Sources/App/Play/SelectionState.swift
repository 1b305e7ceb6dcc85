import Engine
import Views

/// The selected node, link or message, which is what keys act on.
struct SelectionState: Sendable {
  var selection: Selection? {
    didSet { if case .node(let id) = selection { lastNode = id } }
  }
  /// The digits that selected the node, until another key is pressed.
  var digits = NodeNumberEntry()
  /// The most recently selected node, which is selected again once a selected message has arrived.
  private var lastNode: NodeID?

  init(in roster: Roster) { selection = roster.ids.first.map(Selection.node) }

  /// Replaces a selection that no longer exists, because a message arrived or the new run has fewer nodes.
  mutating func validate(in world: any World) {
    let roster = world.roster
    func isMissing(_ id: NodeID) -> Bool { id.index >= roster.count }
    if let node = lastNode, isMissing(node) { lastNode = nil }
    switch selection {
    case .node(let id) where isMissing(id): select(nil, in: roster)
    case .link(let link) where isMissing(link.from) || isMissing(link.to): select(nil, in: roster)
    case .message(let name) where !world.inFlightMessages.contains { $0.name == name }:
      select(lastNode, in: roster)
    default: break
    }
  }

  /// Selects one of the system's nodes, unless one is already selected. Clients don't count.
  mutating func returnToNode(in roster: Roster) {
    if case .node(let id) = selection, !roster.isClient(id) { return }
    select(lastNode.flatMap { roster.isClient($0) ? nil : $0 }, in: roster)
  }

  /// Selects a node, or the first one if `node` is nil.
  private mutating func select(_ node: NodeID?, in roster: Roster) {
    selection = (node ?? roster.ids.first).map(Selection.node)
  }
}

/// A node's number as it's typed digit by digit: 1 selects the first node, and a 2 after it the twelfth.
struct NodeNumberEntry: Sendable {
  /// The number that the digits so far make, counting from 1.
  var number: Int?

  /// Returns the number after one more digit, starting over if there aren't that many nodes and clients.
  /// Returns nil for a leading zero.
  func number(appending digit: Int, in roster: Roster) -> Int? {
    if let number, number * 10 + digit <= roster.count { return number * 10 + digit }
    return digit == 0 ? nil : digit
  }

  /// Returns the range of numbers as the footer shows it.
  static func keyRange(in roster: Roster) -> String { "1-\(max(9, roster.count))" }
}
