import Engine
import Figures
import TUI

/// Everything on the stage that a lesson's callout could point at. Figures offer these as they draw them.
struct CalloutTargets: Sendable {
  /// A place to attach a callout to.
  struct Anchor: Sendable {
    let area: Rect

    /// Whether a pointer from above or below would seem to mean something else.
    var isSidewaysOnly = false
  }

  /// What kind of thing an item is, which decides between several with the same label.
  enum ItemKind: Sendable {
    /// A piece of the system's state, such as a log entry. All the pieces with a label make up the item.
    case part
    /// Something that happens again and again, such as a task. A label means the latest one on each node.
    case event
    /// A line on a node's card. A label means it only if the node has no other item with that label.
    case cardLine
  }

  fileprivate struct Item: Sendable {
    let kind: ItemKind
    let labels: [String]
    let node: NodeID?
    let area: Rect
  }

  fileprivate var items: [Item] = []
  fileprivate var messages: [(name: MessageName, area: Rect)] = []

  /// Each node's anchors, best first.
  fileprivate(set) var nodes: [NodeID: [Anchor]] = [:]

  /// Returns where the item with a label is on a node, or on every node if that's nil.
  func areas(ofItem label: String, on node: NodeID?) -> [Rect] {
    let matches = items(on: node).filter { $0.labels.contains { $0.lowercased() == label.lowercased() } }
    let best = matches.contains { $0.kind != .cardLine } ? matches.filter { $0.kind != .cardLine } : matches
    return best.indices.filter { index in
      best[index].kind != .event || !best[(index + 1)...].contains { $0.node == best[index].node }
    }.map { best[$0].area }
  }

  /// Returns the one-word labels that a callout could use, with the cards' last.
  func labels(on node: NodeID?) -> [String] {
    let items = items(on: node)
    return (items.filter { $0.kind != .cardLine } + items).flatMap(\.labels).filter { !$0.contains(" ") }
      .uniqued()
  }

  private func items(on node: NodeID?) -> [Item] {
    items.filter { node == nil ? $0.kind != .cardLine : $0.node == node }
  }

  /// Returns where the last message is that was offered and that `isWanted` accepts. It can be in several
  /// places, such as an arrow and a dot on that arrow, and the most exact one comes first.
  func areas(ofLastMessageWhere isWanted: (MessageName) -> Bool) -> [Rect] {
    let name = messages.last { isWanted($0.name) }?.name
    return messages.filter { $0.name == name }.map(\.area).reversed()
  }
}

extension Board {
  private var hasCallout: Bool { options.spotlight.callout != nil }

  /// Lets a callout point at an item by any of its labels.
  mutating func offer(
    _ kind: CalloutTargets.ItemKind, labeled labels: @autoclosure () -> [String], of node: NodeID?,
    at area: Rect
  ) {
    guard hasCallout, !area.isEmpty else { return }
    map.calloutTargets.items.append(CalloutTargets.Item(kind: kind, labels: labels(), node: node, area: area))
  }

  /// Lets a callout point at a message's dot, its arrow or the mark where it was lost, oldest first.
  mutating func offer(_ message: MessageName, at area: Rect) {
    if hasCallout, !area.isEmpty { map.calloutTargets.messages.append((message, area)) }
  }

  /// Lets a callout point at a node. Every card does this, so a better place has to be offered before it.
  mutating func offer(_ node: NodeID, at area: Rect, isSidewaysOnly: Bool = false) {
    guard hasCallout else { return }
    let anchor = CalloutTargets.Anchor(area: area, isSidewaysOnly: isSidewaysOnly)
    map.calloutTargets.nodes[node, default: []].append(anchor)
  }
}

extension Caption {
  /// What a callout can call the thing that this caption names: any wording, or any word in one.
  var itemLabels: [String] {
    let words = wordings.flatMap { $0.split(whereSeparator: { " :,=()[]".contains($0) }) }.map(String.init)
    return (wordings + words).filter { !$0.isEmpty }
  }
}
