import Engine
import ServiceParts

extension SWIM {
  /// One process in the group.
  ///
  /// In each protocol period, a member pings one other member. Silence can't prove a crash, so if there's no
  /// ack, it asks `indirect` others to ping the target on its behalf. A target that still doesn't respond is
  /// suspected, and it's declared dead after `suspicion` unless it refutes the suspicion. These updates
  /// spread as rumors piggybacked on pings and acks. Each rumor carries an incarnation number that only its
  /// subject can increase, so a refutation always overrides the suspicion.
  ///
  /// Rumors, and the rule for which one wins, are in `SWIMGossip.swift`.
  struct Member: Node {
    enum Message: NamedKinds {
      /// A probe. `by` is the member that started it: either the sender, or the member whose `pingReq` the
      /// sender is carrying out.
      case ping(by: NodeID, round: Int, Gossip)
      /// Asks the receiver to ping `about` on the sender's behalf.
      case pingReq(about: NodeID, round: Int, Gossip)
      /// The response to a ping. `of` is the member that was pinged, and `to` is the member that started the
      /// probe. A third member may relay the ack between them.
      case ack(of: NodeID, to: NodeID, round: Int, Gossip)
      case heartbeat
    }

    enum Timer: Hashable, NamedKinds {
      case period, ackTimeout
      /// The given member has run out of time to refute a suspicion.
      case verdict(NodeID)
    }

    let id: NodeID
    let nodes: [NodeID]

    var settings: SWIM {
      didSet {
        guard settings.detector != oldValue.detector else { return }
        lastHeartbeats = []
        probeTarget = nil
      }
    }

    /// The membership list, by node index. This member's own entry holds its incarnation number.
    private(set) var membership: [MemberStatus]
    private(set) var suspects: [NodeID] = []
    private(set) var deadMembers: [NodeID] = []
    /// The other members that aren't considered dead, in the order they'll be pinged.
    private var probeOrder: [NodeID]
    /// The index in `probeOrder` of the next member to ping.
    private var probeIndex: Int
    /// The member that was pinged in this period, or nil once its ack has arrived.
    private(set) var probeTarget: NodeID?
    /// The number of the current protocol period.
    private var round = 0
    /// The subjects of recent rumors, and how many more times to send each rumor.
    private var gossipQueue: [(member: NodeID, sendsLeft: Int)] = []
    /// With `all_to_all`: when each member's last heartbeat arrived, by node index.
    private var lastHeartbeats: [Instant] = []
    private(set) var sentMessages = PerSecondSeries()

    /// The latest ack that had to be relayed, until its member answers directly. Only the story uses this.
    private(set) var detour: (target: NodeID, relay: NodeID)?

    /// When it last refuted a rumor, on its monotonic clock. Only the story uses this.
    private(set) var lastRefutation: Instant?
    /// The latest rumor of its own death that this member has heard.
    private(set) var obituary: Rumor?

    init(id: NodeID, nodes: [NodeID], settings: SWIM) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      membership = nodes.map { _ in MemberStatus() }
      probeOrder = nodes.filter { $0 != id }
      probeIndex = probeOrder.count
    }

    mutating func start(_ io: inout Effects<Self>) {
      // Start at a random offset, so that the members don't all ping at once.
      io.setTimer(.period, after: io.random.duration(.zero...SWIM.period))
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .ping(let prober, let round, let gossip):
        merge(gossip, from: sender, &io)
        send(.ack(of: id, to: prober, round: round, makeGossip(for: sender)), to: sender, &io)
      case .pingReq(let member, let round, let gossip):
        merge(gossip, from: sender, &io)
        send(.ping(by: sender, round: round, makeGossip(for: member)), to: member, &io)
      case .ack(let member, let prober, let round, let gossip):
        merge(gossip, from: sender, &io)
        // A prober only counts an ack from this round, since the target may have crashed after an older one.
        if prober != id {
          send(.ack(of: member, to: prober, round: round, makeGossip(for: prober)), to: prober, &io)
        } else if member == probeTarget, round == self.round {
          probeTarget = nil
          io.cancel(.ackTimeout)
          if sender != member || detour?.target == member {
            detour = sender == member ? nil : (member, sender)
          }
          clearSuspicion(of: member, &io)
        }
      case .heartbeat: handleHeartbeat(from: sender, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .period:
        io.setTimer(.period, after: SWIM.period)
        if settings.detector == .swim { pingNext(&io) } else { sendHeartbeats(&io) }
      case .ackTimeout: requestIndirectPings(&io)
      case .verdict(let member):
        let status = membership[member.index]
        guard status.state == .suspected else { return }
        let waited = min(io.monotonic - status.since, settings.suspicion)
        io.note("declares \(member) dead: no refutation within \(waited)")
        merge(Rumor(member: member, state: .dead, incarnation: status.incarnation), &io)
      }
    }

    private mutating func send(_ message: Message, to target: NodeID, _ io: inout Effects<Self>) {
      sentMessages.increment(at: io.monotonic.microseconds)
      io.send(message, to: target)
    }

    // MARK: Pings (§3.1 and §4.3)

    private mutating func pingNext(_ io: inout Effects<Self>) {
      if let previousTarget = probeTarget, membership[previousTarget.index].state == .alive {
        suspect(previousTarget, &io)
      }
      round += 1
      let target = nextProbeTarget(&io)
      probeTarget = target
      send(.ping(by: id, round: round, makeGossip(for: target)), to: target, &io)
      io.setTimer(.ackTimeout, after: SWIM.ackTimeout)
    }

    /// Picks the next member to ping.
    ///
    /// In round-robin order, each pass covers every member that isn't considered dead, plus one that is, in
    /// case it has come back. The list is shuffled between passes, so a member is pinged again within two
    /// passes.
    private mutating func nextProbeTarget(_ io: inout Effects<Self>) -> NodeID {
      if settings.order == .random {
        let index = io.random.integer(below: nodes.count - 1)
        return nodes[index < id.index ? index : index + 1]
      }
      if probeIndex >= probeOrder.count {
        probeIndex = 0
        for index in probeOrder.indices.dropFirst() {
          probeOrder.swapAt(index, io.random.integer(below: index + 1))
        }
        if !deadMembers.isEmpty { return io.random.element(of: deadMembers) }
      }
      probeIndex += 1
      return probeOrder[probeIndex - 1]
    }

    /// Tries other routes to the target, so that one bad link doesn't put a healthy member under suspicion.
    private mutating func requestIndirectPings(_ io: inout Effects<Self>) {
      guard let target = probeTarget, membership[target.index].state != .dead else { return }
      var candidates = probeOrder.filter { $0 != target }
      for _ in 0..<min(settings.indirect, candidates.count) {
        let relay = candidates.remove(at: io.random.integer(below: candidates.count))
        send(.pingReq(about: target, round: round, makeGossip(for: relay)), to: relay, &io)
      }
    }

    private mutating func suspect(_ member: NodeID, _ io: inout Effects<Self>) {
      let state: State = settings.suspicion == .zero ? .dead : .suspected
      let action: Note = state == .dead ? "declares \(member) dead" : "suspects \(member)"
      let detail = settings.indirect == 0 ? "" : ", directly or indirectly"
      io.note("\(action): got no ack\(detail)")
      merge(Rumor(member: member, state: state, incarnation: membership[member.index].incarnation), &io)
    }

    /// Stops suspecting a member that has answered a ping (§4.2). That can't convince anyone else, because a
    /// suspicion overrides an `alive` rumor with the same incarnation number.
    private mutating func clearSuspicion(of member: NodeID, _ io: inout Effects<Self>) {
      let status = membership[member.index]
      guard status.state == .suspected else { return }
      io.note("stops suspecting \(member): got an ack")
      apply(Rumor(member: member, state: .alive, incarnation: status.incarnation), &io)
    }

    // MARK: Rumors (§4.1 and §4.2)

    /// Returns the gossip to piggyback on a message, favoring the rumors that have been sent least often. If
    /// `receiver` is considered suspected or dead, that rumor is included too, so that `receiver` can refute
    /// it.
    private mutating func makeGossip(for receiver: NodeID) -> Gossip {
      var rumors: [Rumor] = []
      if membership[receiver.index].state != .alive { rumors.append(rumor(about: receiver)) }
      if !gossipQueue.isEmpty {
        // Most sends left first, with ties going to the lower ID.
        gossipQueue.sort { ($0.sendsLeft, $1.member) > ($1.sendsLeft, $0.member) }
        for index in gossipQueue.indices.prefix(SWIM.maxRumorsPerMessage) {
          gossipQueue[index].sendsLeft -= 1
          if gossipQueue[index].member != receiver { rumors.append(rumor(about: gossipQueue[index].member)) }
        }
        gossipQueue.removeAll { $0.sendsLeft == 0 }
      }
      return Gossip(incarnation: membership[id.index].incarnation, rumors: rumors)
    }

    private func rumor(about member: NodeID) -> Rumor {
      let status = membership[member.index]
      return Rumor(member: member, state: status.state, incarnation: status.incarnation)
    }

    private mutating func merge(_ gossip: Gossip, from sender: NodeID, _ io: inout Effects<Self>) {
      merge(Rumor(member: sender, state: .alive, incarnation: gossip.incarnation), &io)
      for rumor in gossip.rumors { merge(rumor, from: sender, &io) }
    }

    private mutating func merge(_ rumor: Rumor, from source: NodeID? = nil, _ io: inout Effects<Self>) {
      if rumor.member == id {
        if rumor.state == .dead { obituary = rumor }
        if rumor.state != .alive, settings.refute { refute(rumor, &io) }
      } else if rumor.overrides(membership[rumor.member.index]) {
        apply(rumor, &io)
        membership[rumor.member.index].source = source
        enqueueRumor(about: rumor.member)
      }
    }

    /// Announces that this member is alive, with a higher incarnation number than the rumor's. With the same
    /// number, the rumor would win, and the others would ignore the refutation.
    private mutating func refute(_ rumor: Rumor, _ io: inout Effects<Self>) {
      if rumor.incarnation >= membership[id.index].incarnation {
        membership[id.index].incarnation = rumor.incarnation + 1
        lastRefutation = io.monotonic
        io.note("hears that it's \(rumor.state == .dead ? "dead" : "suspected"), and refutes the rumor")
      }
      enqueueRumor(about: id)
    }

    private mutating func enqueueRumor(about member: NodeID) {
      gossipQueue.removeAll { $0.member == member }
      gossipQueue.append((member, SWIM.retransmitLimit(members: nodes.count)))
    }

    /// Updates the membership list, the suspicion timer and the ping order to match a rumor.
    private mutating func apply(_ rumor: Rumor, _ io: inout Effects<Self>) {
      let member = rumor.member
      let oldState = membership[member.index].state
      membership[member.index] = MemberStatus(
        state: rumor.state, incarnation: rumor.incarnation, since: io.monotonic)
      if oldState == .suspected { io.cancel(.verdict(member)) }
      if rumor.state == .suspected { io.setTimer(.verdict(member), after: settings.suspicion) }
      guard oldState != rumor.state else { return }
      suspects.removeAll { $0 == member }
      deadMembers.removeAll { $0 == member }
      if rumor.state == .suspected { suspects.append(member) }
      if rumor.state == .dead {
        deadMembers.append(member)
        if let index = probeOrder.firstIndex(of: member) {
          probeOrder.remove(at: index)
          if index < probeIndex { probeIndex -= 1 }
        }
      } else if oldState == .dead {
        // Insert it at a random position, so that the members don't all ping it next.
        let index = io.random.integer(below: probeOrder.count + 1)
        probeOrder.insert(member, at: index)
        if index < probeIndex { probeIndex += 1 }
      }
    }

    // MARK: All to all

    private mutating func sendHeartbeats(_ io: inout Effects<Self>) {
      if lastHeartbeats.isEmpty { lastHeartbeats = nodes.map { _ in io.monotonic } }
      for member in nodes where member != id {
        send(.heartbeat, to: member, &io)
        let status = membership[member.index]
        let silence = io.monotonic - lastHeartbeats[member.index]
        if status.state == .dead || silence <= SWIM.period * 2 + settings.suspicion { continue }
        io.note("declares \(member) dead: silent for \(silence)")
        apply(Rumor(member: member, state: .dead, incarnation: status.incarnation), &io)
      }
    }

    private mutating func handleHeartbeat(from sender: NodeID, _ io: inout Effects<Self>) {
      if !lastHeartbeats.isEmpty { lastHeartbeats[sender.index] = io.monotonic }
      let status = membership[sender.index]
      if status.state == .alive { return }
      apply(Rumor(member: sender, state: .alive, incarnation: status.incarnation), &io)
    }

    mutating func inheritStatistics(from previous: Member) { sentMessages = previous.sentMessages }
  }

  /// A member's status, as another member sees it. For the same incarnation, a later case overrides an
  /// earlier one (§4.2).
  enum State: Sendable, Comparable { case alive, suspected, dead }

  /// One entry in a member's membership list.
  struct MemberStatus: Sendable {
    fileprivate(set) var state = State.alive
    fileprivate(set) var incarnation = 0
    /// When the entry last changed, on the local clock.
    fileprivate(set) var since = Instant.zero
    /// The member whose gossip last changed the entry, or nil if this member found out for itself.
    fileprivate(set) var source: NodeID?
  }
}
