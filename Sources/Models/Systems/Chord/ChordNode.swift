import Engine

/// One node of a Chord ring. It keeps nothing on disk, so it has to join again after a crash.
///
/// A key belongs to the first node at or after it, clockwise. A lookup follows fingers to the key's
/// predecessor, which names its successor. So correct answers depend on the successors, and fingers only save
/// hops. To keep its successor right, a node regularly asks it whether anyone has joined between them.
struct ChordNode: Node {
  /// A search for a key's owner, which is passed from node to node.
  struct Lookup: Sendable {
    enum Purpose: Sendable {
      case request(CallID)
      case finger(Int)
      case join
    }

    let key: Int
    let purpose: Purpose
    /// The nodes that it has visited, starting with the one that wants to know.
    var path: [NodeID]
    var owner: NodeID?

    var call: CallID? { if case .request(let call) = purpose { call } else { nil } }
  }

  /// A ticket matches a reply to its question.
  enum Message: NamedKinds {
    case find(Lookup, ticket: Int)
    case found(Lookup)
    case getNeighbors(ticket: Int)
    case neighbors(predecessor: NodeID?, successors: [NodeID], ticket: Int)
    case ping(ticket: Int)
    case ack(ticket: Int)
    case notify
  }

  enum Timer: Hashable, NamedKinds {
    case timeout(Int)
    case giveUp(CallID)
    case stabilize, fixFingers, join
  }

  enum Status: String, CaseIterable, Sendable { case outside, joining, member }

  /// Why the node is waiting to hear from another.
  private enum Question {
    case forward(Lookup)
    case delegate(Lookup, contact: Int)
    case checkOwner(Lookup)
    case checkPredecessor(rival: NodeID)
    case join(contact: Int)
    case neighbors(isSuccessor: Bool)
  }

  /// How many of the first nodes have addresses that everyone knows, to join through.
  private static let contactCount = 3

  let id: NodeID
  var settings: Chord
  private(set) var status = Status.joining
  private(set) var predecessor: NodeID?
  /// Nearest first. It's empty if the node is alone. Keeping several lets this node skip over a successor
  /// that has crashed.
  private(set) var successors: [NodeID] = [] { didSet { fingers[0] = successor } }
  /// A finger is nil until it's been looked up, and after its node has timed out.
  private(set) var fingers: [NodeID?]
  /// The last request that this node answered.
  private(set) var lastAnswer: Lookup?
  private var nextFinger = 1
  private var lastTicket = 0
  private var questions: [Int: (peer: NodeID, question: Question)] = [:]
  private var openCalls: Set<CallID> = []

  var space: ChordSpace { settings.space }
  var successor: NodeID { successors.first ?? id }
  var isMember: Bool { status == .member }
  private var contacts: [NodeID] { settings.founders.prefix(Self.contactCount).filter { $0 != id } }

  init(_ id: NodeID, settings: Chord) {
    self.id = id
    self.settings = settings
    fingers = Array(repeating: nil, count: settings.bits)
  }

  init(founding id: NodeID, settings: Chord) {
    self.init(id, settings: settings)
    takeInitialPlace()
  }

  // MARK: Handlers

  mutating func start(_ io: inout Effects<Self>) {
    // The nodes take turns, so that their upkeep doesn't come in bursts.
    let delay = settings.interval + settings.interval * id.index / space.numbers.all.count
    io.setTimer(.stabilize, after: delay)
    io.setTimer(.fixFingers, after: delay + settings.interval / 2)
    if status == .joining { join(&io) }
  }

  mutating func serve(_ request: Chord.Request, call: CallID, _ io: inout Effects<Self>) {
    switch request {
    case .lookup(let key):
      guard key < space.size else {
        return io.reply(.text("keys go from 0 to \(space.size - 1)"), to: call, .refused)
      }
      guard status != .joining else { return io.reply(.text("not on the ring yet"), to: call, .refused) }
      openCalls.insert(call)
      io.setTimer(.giveUp(call), after: settings.timeout * 15)
      let lookup = Lookup(key: key, purpose: .request(call), path: [id])
      if isMember { findSuccessor(lookup, &io) } else { delegate(lookup, &io) }
    case .join:
      if status == .outside {
        status = .joining
        join(&io)
      }
      io.reply(.none, to: call)
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    switch message {
    case .find(var lookup, let ticket) where isMember:
      io.send(.ack(ticket: ticket), to: sender)
      lookup.path.append(id)
      findSuccessor(lookup, &io)
    case .getNeighbors(let ticket) where isMember:
      io.send(.neighbors(predecessor: predecessor, successors: successors, ticket: ticket), to: sender)
    case .ping(let ticket) where isMember: io.send(.ack(ticket: ticket), to: sender)
    case .notify where isMember: rectify(sender, &io)
    // Until it has joined, a node that has restarted still looks dead to those that remember it.
    case .find, .getNeighbors, .ping, .notify: break
    case .found(let lookup): finish(lookup, &io)
    case .neighbors(let predecessor, let successors, let ticket):
      guard close(ticket, from: sender, &io) != nil else { return }
      adopt(sender, precededBy: predecessor, followedBy: successors, &io)
    case .ack(let ticket):
      if case .checkOwner(let lookup)? = close(ticket, from: sender, &io) { answer(lookup, sender, &io) }
    }
  }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    switch timer {
    case .stabilize:
      io.setTimer(timer, after: settings.interval)
      if isMember { stabilize(&io) }
    case .fixFingers:
      io.setTimer(timer, after: settings.interval)
      if isMember { fixFingers(&io) }
    case .join: if status == .joining { join(&io) }
    case .giveUp(let call): if openCalls.remove(call) != nil { io.reply(.none, to: call, .unknown) }
    case .timeout(let ticket):
      guard let (peer, question) = questions.removeValue(forKey: ticket) else { return }
      forget(peer, &io)
      switch question {
      case .forward(let lookup), .checkOwner(let lookup): findSuccessor(lookup, &io)
      case .delegate(let lookup, let contact): delegate(lookup, to: contact + 1, &io)
      case .checkPredecessor(let rival): rectify(rival, &io)
      case .join(let contact): join(through: contact + 1, &io)
      case .neighbors(let isSuccessor): if isSuccessor { stabilize(&io) }
      }
    }
  }

  // MARK: Lookups

  /// A newcomer has no fingers, so it hands its lookup to a well-known node, as any client of the ring would.
  private mutating func delegate(_ lookup: Lookup, to index: Int = 0, _ io: inout Effects<Self>) {
    guard index < contacts.count else { return }
    ask(contacts[index], .delegate(lookup, contact: index), &io) { .find(lookup, ticket: $0) }
  }

  private mutating func findSuccessor(_ lookup: Lookup, _ io: inout Effects<Self>) {
    if ends(lookup) { return answer(lookup, id, &io) }
    guard space.isKey(lookup.key, after: id, upTo: successor) else {
      return ask(closestPrecedingNode(for: lookup), .forward(lookup), &io) { .find(lookup, ticket: $0) }
    }
    if lookup.call == nil {
      answer(lookup, successor, &io)
    } else if settings.takesLastHop {
      var last = lookup
      last.owner = successor
      ask(successor, .forward(lookup), &io) { .find(last, ticket: $0) }
    } else {
      // A dead node would be of no use to whoever asked.
      ask(successor, .checkOwner(lookup), &io, Message.ping)
    }
  }

  /// Returns whether this node answers a lookup with its own name. The variants only apply to requests.
  private func ends(_ lookup: Lookup) -> Bool {
    if successor == id || lookup.owner == id { return true }
    guard lookup.call != nil else { return false }
    if settings.takesLastHop, let predecessor { return space.isKey(lookup.key, after: predecessor, upTo: id) }
    return settings.routing == .upToKey && lookup.key == space[id]
  }

  /// Returns the next hop, which is never past the key. A finger beyond it may have skipped the owner, and
  /// would send the lookup around the ring again.
  private func closestPrecedingNode(for lookup: Lookup) -> NodeID {
    let routing = lookup.call == nil ? .beforeKey : settings.routing
    if routing == .successor { return successor }
    let reach = space.distance(from: id, to: lookup.key) - (routing == .beforeKey ? 1 : 0)
    return fingers.compactMap(\.self).last { space.distance(from: id, to: space[$0]) <= reach } ?? successor
  }

  private mutating func answer(_ lookup: Lookup, _ owner: NodeID, _ io: inout Effects<Self>) {
    var lookup = lookup
    lookup.owner = owner
    if lookup.path[0] == id { finish(lookup, &io) } else { io.send(.found(lookup), to: lookup.path[0]) }
  }

  private mutating func finish(_ lookup: Lookup, _ io: inout Effects<Self>) {
    guard let owner = lookup.owner else { return }
    switch lookup.purpose {
    case .request(let call):
      guard openCalls.remove(call) != nil else { return }
      lastAnswer = lookup
      io.cancel(.giveUp(call))
      io.reply(.node(owner), to: call)
    case .finger(let index): if isMember, index < fingers.count { fingers[index] = owner }
    case .join:
      if isMember, isCloser(owner) { io.report(ChordDecision.rediscover(owner)) }
      consider(owner, &io)
    }
  }

  // MARK: Maintaining the ring

  /// Sets every pointer as if the founders had long since stabilized.
  mutating func takeInitialPlace() {
    status = settings.founders.contains(id) ? .member : .outside
    let members = isMember ? settings.founders : []
    let others = space.clockwise(members.filter { $0 != id }, from: space[id])
    predecessor = others.last
    successors = Array(others.prefix(settings.listLength))
    fingers = space.fingers(of: id, among: members)
  }

  /// Asks a well-known node to look up this one's successor. If none responds, it starts a ring of its own.
  private mutating func join(through index: Int = 0, _ io: inout Effects<Self>) {
    if index < contacts.count {
      let lookup = Lookup(key: space.start(ofFinger: 0, of: id), purpose: .join, path: [id])
      ask(contacts[index], .join(contact: index), &io) { .find(lookup, ticket: $0) }
      if !isMember { io.setTimer(.join, after: settings.timeout * 5) }
    } else if !isMember {
      status = .member
      successors = []
      io.report(ChordDecision.startRing)
    }
  }

  private mutating func stabilize(_ io: inout Effects<Self>) {
    guard let next = successors.first ?? predecessor else { return }
    ask(next, .neighbors(isSuccessor: true), &io, Message.getNeighbors)
  }

  private func isCloser(_ node: NodeID) -> Bool { space.isNode(node, between: id, and: successor) }

  /// Following Zave, a node never takes a closer successor on hearsay. It waits for that node's own list.
  ///
  /// Otherwise, it could trade a live successor for a dead node, and lose its way back to the ring.
  private mutating func consider(_ node: NodeID, _ io: inout Effects<Self>) {
    if isCloser(node) { ask(node, .neighbors(isSuccessor: false), &io, Message.getNeighbors) }
  }

  private mutating func adopt(
    _ node: NodeID, precededBy previous: NodeID?, followedBy list: [NodeID], _ io: inout Effects<Self>
  ) {
    // A late reply from a more distant node mustn't displace the successor, or lookups would skip an owner.
    guard node == successor || isCloser(node) else { return }
    if node != successor {
      let keys = previous.flatMap {
        space.isNode(id, between: $0, and: node)
          ? (first: space.start(ofFinger: 0, of: $0), last: space[id]) : nil
      }
      io.report(isMember ? ChordDecision.adopt(node) : .join(before: node, keys: keys))
    }
    status = .member
    let beyond = list.prefix { space.isNode($0, between: node, and: id) }
    successors = [node] + beyond.prefix(settings.listLength - 1)
    io.send(.notify, to: node)
    if let previous { consider(previous, &io) }
  }

  /// Takes a node as the predecessor if it's closer than the current one, or if that one is dead.
  ///
  /// If a dead predecessor stayed, a node that joined just before it would never be discovered.
  private mutating func rectify(_ node: NodeID, _ io: inout Effects<Self>) {
    if let current = predecessor, !space.isNode(node, between: current, and: id) {
      if node != current { ask(current, .checkPredecessor(rival: node), &io, Message.ping) }
    } else {
      predecessor = node
    }
  }

  /// Refreshes the fingers in turn, as far as the next one that takes any messages.
  private mutating func fixFingers(_ io: inout Effects<Self>) {
    while nextFinger < fingers.count {
      let start = space.start(ofFinger: nextFinger, of: id)
      findSuccessor(Lookup(key: start, purpose: .finger(nextFinger), path: [id]), &io)
      nextFinger += 1
      if !space.isKey(start, after: id, upTo: successor) { return }
    }
    nextFinger = 1
    if settings.rejoins { join(&io) }
  }

  // MARK: Detecting failures

  private mutating func ask(
    _ peer: NodeID, _ question: Question, _ io: inout Effects<Self>, _ message: (Int) -> Message
  ) {
    lastTicket += 1
    questions[lastTicket] = (peer, question)
    io.send(message(lastTicket), to: peer)
    io.setTimer(.timeout(lastTicket), after: settings.timeout)
  }

  /// Returns the question that a reply is for, unless it's late or a duplicate.
  private mutating func close(_ ticket: Int, from peer: NodeID, _ io: inout Effects<Self>) -> Question? {
    guard questions[ticket]?.peer == peer else { return nil }
    io.cancel(.timeout(ticket))
    return questions.removeValue(forKey: ticket)?.question
  }

  /// Drops every pointer to a node that has timed out.
  private mutating func forget(_ peer: NodeID, _ io: inout Effects<Self>) {
    guard isMember else { return }
    let wasSuccessor = peer == successor
    if predecessor == peer { predecessor = nil }
    fingers = fingers.map { $0 == peer ? nil : $0 }
    successors.removeAll { $0 == peer }
    guard wasSuccessor else { return }
    guard successors.isEmpty else { return io.report(ChordDecision.skip(peer, to: successor)) }
    let known = (fingers + [predecessor]).compactMap(\.self).filter { $0 != id }
    successors = Array(space.clockwise(known, from: space[id]).prefix(1))
    io.report(ChordDecision.runOut(after: peer, guess: successors.first))
  }
}

extension ChordNode.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    if case .find(let lookup, _) = self { lookup.call?.number == operation } else { false }
  }
}
