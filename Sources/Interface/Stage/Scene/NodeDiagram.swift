import Engine
import Figures

/// The diagram that works for any system: a cluster whose cards list the nodes' fields.
package struct NodeDiagram {
  let roster: Roster
  let nodes: [NodeSnapshot]
  var epochField: String?

  var operations: [Operation] = []
  var links: [Cluster.Link] = []

  var minLineCount = 1
  var labels = Labels()

  private static let maxFields = 5

  package var diagram: Diagram {
    let shown = nodes.filter { !$0.isClient && !$0.isSpare }
    let names = fieldNames(of: shown)
    let hasBadges = shown.contains { $0.inspection?.badge.isEmpty == false }
    let members = shown.map { member(for: $0, fields: names, hasBadge: hasBadges) }
    let cluster = Cluster(
      members, lineCount: max(minLineCount, names.count + (hasBadges ? 1 : 0)), links: links, roster: roster,
      operations: operations)
    return Diagram(cluster)
  }

  /// Returns the fields that the cards show, in the same order on every card so that the rows line up.
  private func fieldNames(of nodes: [NodeSnapshot]) -> [String] {
    let all = nodes.flatMap { $0.inspection?.fields ?? [] }
    let filled = Set(all.filter { $0.value != .none && $0.value != .list([]) }.map(\.name))
    let names = all.map(\.name).uniqued().filter(filled.contains)
    return Array(names.filter { $0 != epochField && $0 != "role" }.prefix(Self.maxFields))
  }

  private func member(for node: NodeSnapshot, fields names: [String], hasBadge: Bool) -> Cluster.Member {
    guard let inspection = node.inspection else { return Cluster.Member(Card(node.id)) }
    let state: State =
      switch inspection.tone {
      case .plain: .normal
      case .strong: .strong
      case .waiting: .waiting
      case .bad: .bad
      }
    var card = Card(
      node.id, names.map { Self.line(labels[.field($0)], inspection[$0] ?? .none) }, state: state)
    if hasBadge || inspection["role"] != nil {
      let role = inspection["role"].map(abbreviated) ?? inspection.badge
      card.lines.insert(Card.Line(role, or: inspection.badge, state: state), at: 0)
    }
    card.tag = roster.groups.first { $0.members.contains(node.name) }.map { Caption($0.name, state: .muted) }
    if let epochField, case .int(let epoch)? = inspection[epochField] {
      let initial = epochField.prefix(1).uppercased()
      card.tag = Caption("\(epochField) \(epoch)", or: "\(initial)\(epoch)", state: .identity(epoch))
    }
    return Cluster.Member(card, beliefs: inspection.fields.flatMap(mentions))
  }

  /// Returns a field's line. A list that's too long shows its last item or its length.
  private static func line(_ name: String, _ value: Value) -> Card.Line {
    guard case .list(let items) = value, let last = items.last else {
      let text = abbreviated(value)
      // A number means nothing without its name.
      return Card.Line(Caption("\(name) \(text)", or: text.first?.isLetter == true ? text : "", ""))
    }
    let count = "\(name) (\(items.count))"
    let lastItem = items.count > 1 ? "+\(items.count - 1) \(abbreviated(last))" : abbreviated(last)
    let whole = items.count <= 8 ? abbreviated(value) : lastItem
    return Card.Line(Caption("\(name) \(whole)", or: "\(name) \(lastItem)", lastItem, count, ""))
  }

  /// Labels each node that a list field names with the field's name, such as `suspects`.
  private func mentions(in field: Field) -> [Remark] {
    guard case .list(let items) = field.value, items.count <= roster.count else { return [] }
    return items.compactMap { item in
      guard case .text(let name) = item, let id = roster.id(named: name) else { return nil }
      return Remark(Caption(labels[.field(field.name)], state: .waiting), about: id)
    }
  }
}

extension NodeDiagram {
  /// Creates the diagram of a world, with the links that have carried its most recent messages.
  package init(_ world: any WorldView) {
    let sends = (0..<world.traceCount).suffix(300).filter { world.traceKind($0) == .send }
    let links = sends.compactMap { world.traceEvent($0).message }.map { Cluster.Link($0.from, $0.to) }
    self.init(
      roster: world.roster, nodes: world.nodes, epochField: world.schema.description.epochField,
      operations: world.latestOperations, links: Array(links.reversed().uniqued().prefix(24)))
    // A hidden node's card says when it was last heard from, and what it said.
    if world.audience != .everyone { minLineCount = 2 }
    labels = world.labels
  }
}

extension World {
  /// Returns the system's own diagram of the current moment, or else the node diagram.
  package func diagram(picture: PictureChoice? = nil) -> Diagram {
    declaredDiagram(picture: picture) ?? NodeDiagram(self).diagram
  }
}
