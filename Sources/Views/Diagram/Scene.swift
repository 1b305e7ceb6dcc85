import Engine

/// A message that did not arrive, and why.
package struct Loss: Equatable, Sendable {
  package var message: MessageName
  package var time: Instant
  package var reason: LossReason
  package init(message: MessageName, time: Instant, reason: LossReason) {
    self.message = message
    self.time = time
    self.reason = reason
  }
}

extension LinkView {
  /// Whether a command did something to it alone: not a partition.
  var isTouched: Bool { isCut || !cutKinds.isEmpty || cloggedUntil != nil || isChanged }
  package var isUnusual: Bool { isTouched || isParted }
  var unclogged: LinkView {
    LinkView(
      delay: delay, usual: usual, lossPPM: lossPPM, duplicatePPM: duplicatePPM, reorderPPM: reorderPPM,
      isCut: isCut, cutKinds: cutKinds, isParted: isParted, isChanged: isChanged)
  }
}

extension NodeView {
  package var isSpare: Bool { inspection?.isSpare == true }
  /// Its role, or why it has none just now.
  package var badge: String {
    switch condition {
    case .down: "DOWN"
    case .frozen: "FROZEN"
    case .up: (inspection?.badge ?? "") + (inspection?.tone == .bad ? "!" : "")
    }
  }
  /// What a crash did to the disk, in a few words; nil where it left it alone.
  package var diskNews: String? {
    switch crash {
    case .wipe: "disk wiped"
    case .unsynced: "write lost"
    case .torn: "write torn"
    case .plain, nil: nil
    }
  }
}

/// One direction between two endpoints.
package struct Direction: Hashable, Sendable {
  package var from: NodeID
  package var to: NodeID
  package init(_ from: NodeID, _ to: NodeID) {
    self.from = from
    self.to = to
  }
  package var reversed: Direction { Direction(to, from) }
}

/// A running simulation as the panes see it: what a world says at one instant, and nothing of its system.
package struct Scene: Sendable {
  package var shape: Shape
  /// Which field colours a node, and which is drawn as a strip.
  package let epoch: String?
  package let strip: String?
  /// The first letter of the epoch, as a label has it.
  private let epochLetter: String
  package var roster: Roster
  package var now: Instant
  package var nodes: [NodeView]
  package var flights: [MessageView] = []
  /// What was lost in the last 600 ms of the run.
  package var losses: [Loss] = []
  /// Links that are not as usual.
  package var links: [Direction: LinkView] = [:]
  package var sides: [[NodeID]] = []
  /// The first of the nodes that decide by majority; nil if nobody votes.
  var firstVoter: Int? = 0
  package var history: [Operation] = []
  /// Nodes that are down and have their strip on the disk.
  package var kept: Set<NodeID> = []
  /// In a node's view: what was heard last from each of the others.
  package var heard: [NodeID: Heard] = [:]
  /// In a node's view: the field in which the one who looks names each of the others, such as `suspects`.
  package var named: [NodeID: String] = [:]

  package init(
    shape: Shape, epoch: String? = nil, strip: String? = nil, roster: Roster, now: Instant, nodes: [NodeView]
  ) {
    self.shape = shape
    self.epoch = epoch
    self.strip = strip
    epochLetter = epoch?.prefix(1).uppercased() ?? ""
    self.roster = roster
    self.now = now
    self.nodes = nodes
  }

  /// How long a loss stays on the screen, in time of the run.
  package static let lossSpan = Duration.milliseconds(600)

  package init(_ world: any World) {
    let description = world.schema.description
    self.init(
      shape: description.shape, epoch: description.epoch, strip: description.strip, roster: world.roster,
      now: world.now,
      nodes: world.nodes)
    flights = world.flights
    sides = world.sides.map { $0.filter { node($0)?.isSpare != true } }
    firstVoter = description.firstVoter
    history = world.history
    for node in nodes where node.condition == .down {
      if world.disk(of: node.id).contains(where: { $0.name == strip }) { kept.insert(node.id) }
    }
    // Most of the time there is nothing to look for.
    for from in world.areLinksUsual ? [] : roster.ids {
      for to in roster.ids where from != to {
        let link = world.link(from: from, to: to)
        if link.isUnusual { links[Direction(from, to)] = link }
      }
    }
    // A burst of events must not make a frame slow: only losses are described, and only the last lines looked
    // at.
    for index in world.losses(since: now - Self.lossSpan, among: 2_000) {
      let line = world.traceLine(index)
      guard let message = line.message else { continue }
      // There is no cut any more that it could be seen at.
      if line.loss == .partition, sides.isEmpty { continue }
      // One sign for each direction: what was lost there last.
      if losses.contains(where: { $0.message.from == message.from && $0.message.to == message.to }) {
        continue
      }
      losses.append(Loss(message: message, time: line.time, reason: line.loss ?? .chance))
    }
    losses.reverse()
  }

  package func node(_ id: NodeID) -> NodeView? { place(of: id).map { nodes[$0] } }
  /// Where a node is among `nodes`: at its own number, but where a node sees itself alone.
  private func place(of id: NodeID) -> Int? {
    if nodes.indices.contains(id.index), nodes[id.index].id == id { return id.index }
    return nodes.firstIndex { $0.id == id }
  }

  /// The epoch of a node where the system has one, its place else: what its colour is made from.
  package func identity(_ id: NodeID) -> Int {
    guard epoch != nil else { return id.index }
    if roster.isClient(id), let near = roster.client(id)?.near, let node = roster.id(named: near) {
      return identity(node)
    }
    return place(of: id).flatMap { epochNumber(nodes[$0].inspection) } ?? id.index
  }
  private func epochNumber(_ inspection: Inspection?) -> Int? {
    guard let epoch, case .int(let number)? = inspection?[epoch] else { return nil }
    return number
  }
  /// `T3`: the first letter of the epoch's field, and its number.
  package func epochLabel(_ node: NodeView) -> String? {
    epochNumber(node.inspection).map { epochLetter + String($0) }
  }
}

/// What the next command would act on.
package enum Selection: Equatable, Sendable {
  case node(NodeID), message(MessageName), link(Direction)

  /// The node, where it is one.
  package var node: NodeID? { if case .node(let id) = self { id } else { nil } }
}
