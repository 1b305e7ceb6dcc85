import Engine
import Sessions

extension LinkSnapshot {
  /// Whether the link has a fault of its own, as opposed to just being partitioned.
  var hasOwnFault: Bool { isCut || !cutKinds.isEmpty || cloggedUntil != nil || isChanged }

  /// Whether the link is cut or partitioned. Unlike `isBlocked`, this doesn't include total loss.
  var isSevered: Bool { isCut || isPartitioned }

  /// Whether the link has a fault or is partitioned.
  package var isFaulty: Bool { hasOwnFault || isPartitioned }
}

extension NodeSnapshot {
  /// Whether the current settings leave the node unused, so that it isn't drawn.
  package var isSpare: Bool { inspection?.isSpare == true }

  /// The badge for the node's card: its role, or `DOWN` or `FROZEN`.
  package var badge: String {
    switch condition {
    case .down: "DOWN"
    case .frozen: "FROZEN"
    case .up: (inspection?.badge ?? "") + (inspection?.tone == .bad ? "!" : "")
    }
  }

  /// A short description of what the crash did to the disk, or nil if the disk is intact.
  package var diskDamageText: String? {
    switch crash {
    case .wipe: "disk wiped"
    case .unsynced: "write lost"
    case .torn: "torn crash"
    case .plain, nil: nil
    }
  }
}

/// One direction of the link between two endpoints.
package struct Direction: Hashable, Sendable {
  package var from: NodeID
  package var to: NodeID

  package init(_ from: NodeID, _ to: NodeID) {
    self.from = from
    self.to = to
  }

  package init(of message: MessageName) { self.init(message.from, message.to) }

  package var reversed: Direction { Direction(to, from) }

  /// Returns `n1→n2`, or `n1-n2` for the link as a whole.
  func name(in roster: Roster, isTwoWay: Bool = false) -> String {
    isTwoWay
      ? [from, to].sorted().map(roster.name).joined(separator: "-")
      : "\(roster.name(from))→\(roster.name(to))"
  }
}

/// A snapshot of the world at one instant, in the system-independent form that panes draw.
package struct Scene: Sendable {
  /// The field that holds a node's epoch, such as an election term. It determines the node's color.
  package let epochField: String?

  /// The list field, such as a log, that the inspector lists entry by entry.
  package let stripField: String?

  /// The system's schema, or nil for a scene that doesn't come from a run.
  package private(set) var schema: Schema?
  package var labels: Labels { schema?.labels ?? Labels() }

  package var audience = Audience.everyone
  package var roster: Roster
  package var now: Instant
  package var nodes: [NodeSnapshot]
  package var inFlightMessages: [MessageSnapshot] = []

  /// The most recent loss in each direction, going back at most `lossDisplayDuration`.
  package var losses: [Loss] = []

  /// The message that arrived most recently, unless that was more than a few events ago.
  package var lastDelivery: MessageName?

  /// The links that have a fault or are partitioned.
  package var links: [Direction: LinkSnapshot] = [:]

  /// The sides of the current partition, or an empty array if there is none.
  package var sides: [[NodeID]] = []

  /// When the current partition began, or nil if there is none or it isn't known.
  private(set) var partitionStart: Instant?

  /// The last node to broadcast before the partition began, which is usually the leader. Unlike
  /// the current leader, it stays the same for as long as the partition lasts.
  private(set) var leaderAtPartition: NodeID?

  /// The index of the first voter, or nil if the system doesn't vote.
  var firstVoter: Int? = 0

  package var history: [Operation] = []

  /// The run's past, for naming and counting its messages. Nil for a scene that doesn't come from a run.
  @Boxed var trace: (any TraceSource)? = nil

  /// The latest faults, oldest first. They're only collected if there are losses or faulty links to explain.
  private var faults: [(traceIndex: Int, fault: Fault)] = []

  /// When showing only what one node knows, the last message that the node received from each peer.
  package var lastHeard: [NodeID: HeardMessage] = [:]

  package init(
    epochField: String? = nil, stripField: String? = nil, roster: Roster, now: Instant,
    nodes: [NodeSnapshot]
  ) {
    self.epochField = epochField
    self.stripField = stripField
    self.roster = roster
    self.now = now
    self.nodes = nodes
  }

  /// How long a loss stays on the screen, in simulated time.
  private static let lossDisplayDuration = Duration.milliseconds(600)

  package init(_ world: any WorldView) {
    let description = world.schema.description
    self.init(
      epochField: description.epochField, stripField: description.stripField, roster: world.roster,
      now: world.now, nodes: world.nodes)
    schema = world.schema
    audience = world.audience
    if audience.node != nil { lastHeard = Self.lastMessages(in: world) }
    inFlightMessages = world.inFlightMessages
    sides = world.partitionSides.map { $0.filter { node($0)?.isSpare != true } }
    if !sides.isEmpty, let record = Self.latestPartition(in: world) {
      partitionStart = record.time
      leaderAtPartition = Self.lastBroadcaster(before: record.index, in: world)
    }
    firstVoter = description.firstVoter
    history = world.history
    trace = world
    // Skip the quadratic scan in the common case that no link has a fault.
    for from in world.hasDefaultLinks ? [] : roster.ids {
      for to in roster.ids where from != to {
        let link = world.link(from: from, to: to)
        if link.isFaulty { links[Direction(from, to)] = link }
      }
    }
    // Search only the most recent records, so that a burst of events can't slow down a frame.
    for index in world.losses(since: now - Self.lossDisplayDuration, inLast: 2_000).prefix(64) {
      // Keep only the most recent loss in each direction.
      guard let message = world.traceEvent(index).message,
        !losses.contains(where: { Direction(of: $0.message) == Direction(of: message) })
      else { continue }
      let record = world.traceView(index)
      losses.append(Loss(message: message, time: record.time, reason: record.lossReason ?? .random))
    }
    losses.reverse()
    if !losses.isEmpty || links.values.contains(where: \.hasOwnFault) { faults = world.latestFaults }
    let delivery = (0..<world.traceCount).suffix(8).last { world.traceKind($0) == .receive }
    lastDelivery = delivery.flatMap { world.traceEvent($0).message }
  }

  private static func latestPartition(in world: some WorldView) -> TraceEntry? {
    for number in (0..<world.landmarkCount).reversed() {
      let record = world.traceView(world.traceIndex(ofLandmark: number))
      switch record.fault {
      case .partition, .isolate: if !world.isRefused(record) { return record }
      default: break
      }
    }
    return nil
  }

  private static func lastBroadcaster(before end: Int, in trace: some TraceSource) -> NodeID? {
    var next: MessageName?
    for index in (0..<end).suffix(200).reversed() {
      let message = trace.traceKind(index) == .send ? trace.traceEvent(index).message : nil
      if let message, let next, message.from == next.from, message.kind == next.kind, message.to != next.to,
        !trace.roster.isClient(message.to)
      {
        return message.from
      }
      next = message
    }
    return nil
  }

  /// Returns the last message received from each peer. Only recent events are searched, to keep frames fast.
  private static func lastMessages(in trace: some TraceSource) -> [NodeID: HeardMessage] {
    var messages: [NodeID: HeardMessage] = [:]
    for index in (0..<trace.traceCount).suffix(2_000).reversed() where trace.traceKind(index) == .receive {
      let event = trace.traceEvent(index)
      guard let peer = event.peer, messages[peer] == nil, let payload = trace.traceView(index).payload else {
        continue
      }
      // Shorten `heartbeat count=26` to `heartbeat 26`.
      let words = [trace.labels[.message(payload.name)]] + payload.parts.prefix(1).map(\.roundedText)
      messages[peer] = HeardMessage(words.joined(separator: " "), at: event.time)
      if messages.count == trace.roster.count - 1 { break }
    }
    return messages
  }

  package func node(_ id: NodeID) -> NodeSnapshot? {
    // A node's ID is its index, unless the scene has only some of the nodes.
    if nodes.indices.contains(id.index), nodes[id.index].id == id { return nodes[id.index] }
    return nodes.first { $0.id == id }
  }

  /// Returns where in the trace the latest matching fault is, or 0 if there's no recent one.
  func traceIndex(ofLatestFault matches: (Fault) -> Bool) -> Int {
    faults.last { matches($0.fault) }?.traceIndex ?? 0
  }

  func isDown(_ id: NodeID) -> Bool { node(id)?.condition == .down }

  /// Returns whether both endpoints are up, and the link isn't severed or cut for everything it carries.
  func canSend(from sender: NodeID, to receiver: NodeID) -> Bool {
    let link = links[Direction(sender, receiver)]
    return !isDown(sender) && !isDown(receiver) && link?.isSevered != true && link?.isEveryUsedKindCut != true
  }

  /// Returns where a client sent its latest request, or else the node that it starts out with.
  func latestServer(of client: NodeID) -> NodeID? {
    history.last { $0.client == client }?.node ?? roster.nearestNode(to: client)
  }

  func isPartitioned(_ first: NodeID, from second: NodeID) -> Bool {
    links[Direction(first, second)]?.isPartitioned == true
  }

  /// Returns whether the link between two endpoints has a fault or is partitioned, in either direction.
  func isFaulty(between first: NodeID, and second: NodeID) -> Bool {
    links[Direction(first, second)] != nil || links[Direction(second, first)] != nil
  }

  /// Returns the index of an endpoint's color: its epoch if the system has epochs, and otherwise its ID. With
  /// epochs, a client takes the color of its nearest node.
  package func colorIndex(of id: NodeID) -> Int {
    guard let epochField else { return id.index }
    let id = roster.nearestNode(to: id) ?? id
    guard case .int(let epoch)? = node(id)?.inspection?[epochField] else { return id.index }
    return epoch
  }
}

extension TraceSource {
  /// The faults and repairs among the last few dozen commands, oldest first.
  var latestFaults: [(traceIndex: Int, fault: Fault)] {
    let landmarks = (0..<landmarkCount).suffix(32).map(traceIndex(ofLandmark:))
    return landmarks.compactMap { index in traceView(index).fault.map { (index, $0) } }
  }
}

/// What the next command would act on.
package enum Selection: Equatable, Sendable {
  case node(NodeID), message(MessageName), link(Direction)

  /// The selected node, or nil if something else is selected.
  package var node: NodeID? { if case .node(let id) = self { id } else { nil } }
}

/// The last message that a node received from a peer, timed by the receiver's clock.
package struct HeardMessage: Equatable, Sendable {
  package var text: String
  package var time: Instant

  package init(_ text: String, at time: Instant) {
    self.text = text
    self.time = time
  }
}
