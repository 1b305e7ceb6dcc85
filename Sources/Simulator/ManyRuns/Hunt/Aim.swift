import Engine

/// Lists the strikes at what one request depended on, starting with the likeliest to break something.
struct Aim {
  /// In a large system, the nodes that a request never reached are all alike.
  private static let maxBystanders: Int = 3
  private static let maxDividedNodes: Int = 5

  let support: Support
  let scope: HuntScope
  /// The kinds of fault that may be used.
  let kinds: [FaultKind]

  /// The strikes with one fault. The kinds take turns, so that a small budget still tries each of them.
  var singles: [Strike] {
    let groups = [
      isolations, failovers, messageFaults(.hold, Fault.hold), interruptions, bounces(.crash), outages,
      messageFaults(.loss, Fault.drop), freezes, bounces(.wipe), bounces(.reimage), bounces(.unsynced),
      bounces(.torn), messageFaults(.duplicate, Fault.duplicate), messageFaults(.corrupt, Fault.corrupt),
      clockFaults, linkFaults,
    ].map { $0.filter(isAllowed) }
    // Cutting off one of the busiest nodes breaks more designs than anything else, so it gets a head start.
    let head = 4
    // In a system that makes its own load, a pause builds the backlog that it may never get through.
    let pauses: [Strike] = support.nodes.prefix(scope.traffic.timers.isEmpty ? 0 : 2).map {
      Strike(.freeze, .freeze($0, for: nil), at: support.start)
    }
    let queues: [[Strike]] = [Array(groups[0].dropFirst(head))] + groups.dropFirst().filter { !$0.isEmpty }
    var strikes = pauses.filter(isAllowed) + groups[0].prefix(head)
    for turn in 0..<(queues.map { $0.count }.max() ?? 0) {
      for queue in queues where turn < queue.count { strikes.append(queue[turn]) }
    }
    return strikes
  }

  /// The strikes at everything that the request depended on at once. The shrinker takes back what's spare.
  var volleys: [Strike] { (losses + broadcastFaults + raceBounces).filter(isAllowed) }

  /// The strikes after which a node is up and connected, but has forgotten something, or has the wrong time.
  var lapses: [Strike] {
    ((support.nodes + bystanders).map { bounce($0, .crash, at: support.start + scope.beat) } + clockFaults)
      .filter(isAllowed)
  }

  /// The strikes that make someone else redo a piece of work that's under way.
  var disruptions: [Strike] {
    let strikes: [Strike] = serverDeliveries.flatMap {
      [
        Strike(.partition, .isolate([$0.message.from]), at: $0.time),
        Strike(.crash, .crash($0.message.to, .plain), at: $0.time),
      ]
    }
    return strikes.filter(isAllowed)
  }

  /// The partitions that leave some nodes behind, while every client stays with the others.
  var lags: [Strike] {
    let groups = [bystanders] + (support.nodes.reversed() + bystanders).map { [$0] }
    return groups.uniqued().filter { !$0.isEmpty }.map { split(off: $0, at: support.start) }.filter(isAllowed)
  }

  /// The strikes that take an acknowledged request's holders away, or make them forget it.
  var losses: [Strike] {
    guard let time = support.answerTime else { return [] }
    let holders = support.nodes
    var strikes = [split(off: holders, at: time)]
    for kind in kinds where kind.crashKind != nil {
      // One holder forgets, and then makes up a majority with those that never knew.
      for holder in holders.reversed().prefix(2) where holders.count > 1 {
        let rest = holders.filter { $0 != holder }
        let strike: Strike = Strike([bounce(holder, kind, at: time), split(off: rest, at: time)])
        strikes.insert(strike, at: kind == .crash || holder != holders.last ? strikes.count : 0)
      }
      // A holder that only passed the request on needn't lose its disk.
      let victims: [NodeID] = holders.filter {
        (kind == .crash || scope.replicas.contains($0)) && !scope.isAudience($0)
      }
      if kind != .reimage || victims.count == 1 {
        strikes.insert(
          Strike(victims.map { bounce($0, kind, at: time) }), at: kind == .crash ? strikes.count : 0)
      }
    }
    return strikes.filter(isAllowed)
  }

  /// The strikes in which one holder forgets a request just as those that missed it come back.
  var lossesWhileHealing: [Strike] {
    guard let time = support.answerTime else { return [] }
    return kinds.filter { $0.crashKind != nil }.flatMap { kind in
      support.nodes.prefix(2).map {
        Strike([Strike(.partition, .heal, at: time), bounce($0, kind, at: time)])
      }
    }.filter(isAllowed)
  }

  /// The strikes that make the others replace the busiest node, while it may still think it's in charge.
  var depositions: [Strike] {
    guard let time = support.answerTime else { return [] }
    return support.nodes.prefix(2).flatMap { node in
      let cut: Strike = split(off: [node], at: time)
      // A lease outlasts its grant if its holder's clock all but stops.
      let slowClock: Strike = Strike(.clock, .clock(node, jump: nil, driftPPM: -900_000), at: time)
      return [cut, Strike([cut, slowClock]), Strike(.crash, .crash(node, .plain), at: time)]
    }.filter(isAllowed)
  }

  /// Cuts off two nodes, or else one, in each of the busiest node's round trips. The last ones come first,
  /// since that's when a change is half made.
  var divisions: [Strike] {
    let nodes: [NodeID] = Array((support.nodes.reversed() + bystanders).prefix(Self.maxDividedNodes))
    let pairs: [[NodeID]] = nodes.indices.flatMap { last in nodes[..<last].map { [$0, nodes[last]] } }
    let times: [Instant] = deliveries.filter { $0.message.to == support.nodes.first }.map(justBefore)
      .uniqued().sorted(by: >)
    let cuts: [Strike] = [pairs, nodes.map { [$0] }].flatMap { sides in
      times.flatMap { time in sides.map { split(off: $0, at: time) } }
    }
    return [Strike()] + cuts.filter(isAllowed)
  }

  /// Restarts the nodes that heard from two rivals, between the one and the other.
  var raceBounces: [Strike] {
    let all = (support.deliveries + support.otherDeliveries).sorted { $0.time < $1.time }
    let requests = all.filter { delivery in
      !all.contains {
        $0.message.from == delivery.message.to && $0.message.to == delivery.message.from
          && $0.time < delivery.time
      }
    }
    let races = scope.servers.compactMap { node in
      let received = requests.filter { $0.message.to == node }
      let pair = zip(received, received.dropFirst()).first {
        $0.message.from != $1.message.from && $0.message.kind == $1.message.kind && $0.time < $1.time
      }
      return pair.map { (node: node, time: $0.0.time) }
    }
    guard !races.isEmpty else { return [] }
    return kinds.filter { $0.crashKind != nil && $0 != .reimage }.map { kind in
      Strike(races.map { bounce($0.node, kind, at: $0.time) })
    }.filter(isAllowed)
  }

  private func isAllowed(_ strike: Strike) -> Bool { strike.isAllowed(among: kinds, in: scope) }

  private var bystanders: [NodeID] {
    Array(scope.servers.filter { !support.nodes.contains($0) }.prefix(Self.maxBystanders))
  }

  /// The request's messages, and then one of each other kind.
  private var deliveries: [Support.Delivery] {
    let known = support.deliveries.map(\.message.kind)
    let others = support.otherDeliveries.filter { delivery in
      !known.contains(delivery.message.kind)
        && support.otherDeliveries.first { $0.message.kind == delivery.message.kind }?.message
          == delivery.message
    }
    return support.deliveries + others
  }

  private var serverDeliveries: [Support.Delivery] {
    deliveries.filter { !scope.roster.isClient($0.message.to) }
  }

  // MARK: Partitions

  private func split(off nodes: [NodeID], at time: Instant) -> Strike {
    Strike(splitting: nodes, in: scope, at: time)
  }

  /// Cuts off each node, before the request and after its answer. The busiest also takes the sender along.
  private var isolations: [Strike] {
    var groups = (support.nodes + bystanders).map { [$0] }
    if let first = support.nodes.first, let sender = support.sender, scope.roster.isClient(sender),
      scope.roster.nearestNode(to: sender) != first
    {
      groups.insert([first, sender], at: 0)
    }
    let times = [support.start, support.answerTime].compactMap(\.self)
    return groups.flatMap { group in times.map { Strike(.partition, .isolate(group), at: $0) } }
  }

  /// Cuts off a node in the middle of the request.
  private var interruptions: [Strike] {
    serverDeliveries.reversed().map { Strike(.partition, .isolate([$0.message.to]), at: $0.time) }
  }

  /// Where a failover takes an operator, the operator is part of the fault.
  private var failovers: [Strike] {
    guard let victim = support.nodes.first else { return [] }
    let promotions = scope.promotions(avoiding: victim)
    let faults = [
      Strike(.partition, .isolate([victim]), at: support.start),
      Strike(.crash, .crash(victim, .plain), at: support.answerTime ?? support.start),
    ]
    let time = support.start + .milliseconds(1) + scope.beat
    return promotions.prefix(2).flatMap { promotion in
      let strikes: [Strike] = faults.map { $0.followed(by: promotion, at: time) }
      // Until its old peer is back, the successor has the only copy of a write.
      guard case .call(let successor, _) = promotion else { return strikes }
      return strikes + [Strike([strikes[1], bounce(successor, .wipe, at: time + scope.beat)])]
    }
  }

  // MARK: Nodes

  /// A crash and a restart at one instant, so that the node loses its memory but misses no message.
  private func bounce(_ node: NodeID, _ kind: FaultKind, at time: Instant) -> Strike {
    Strike(kind, .crash(node, kind.crashKind ?? .plain), at: time).lasting(.zero)
  }

  private func bounces(_ kind: FaultKind) -> [Strike] {
    support.nodes.map { bounce($0, kind, at: support.answerTime ?? support.start) }
      + serverDeliveries.map { bounce($0.message.to, kind, at: $0.time) }
  }

  var outages: [Strike] {
    (support.nodes.map { Strike(.crash, .crash($0, .plain), at: support.answerTime ?? support.start) }
      + serverDeliveries.map { Strike(.crash, .crash($0.message.to, .plain), at: $0.time) }).filter(isAllowed)
  }

  var freezes: [Strike] {
    (serverDeliveries.map { Strike(.freeze, .freeze($0.message.to, for: nil), at: $0.time) }
      + support.nodes.map { Strike(.slow, .slow($0, times: 100), at: support.start) }).filter(isAllowed)
  }

  /// These stay within what `chaos` does, which is what a system that tolerates them has been tested with.
  private var clockFaults: [Strike] {
    let changes: [(jump: Duration?, drift: Int?)] = [
      (.seconds(-5), nil), (.seconds(5), nil), (nil, -200_000), (nil, 200_000),
    ]
    return support.nodes.flatMap { node in
      changes.map { Strike(.clock, .clock(node, jump: $0.jump, driftPPM: $0.drift), at: support.start) }
    }
  }

  // MARK: Messages and links

  private func messageFaults(_ kind: FaultKind, _ fault: (MessageName) -> Fault) -> [Strike] {
    deliveries.reversed().map { Strike(kind, fault($0.message), at: justBefore($0)) }
  }

  private func justBefore(_ delivery: Support.Delivery) -> Instant {
    max(support.start, delivery.time - .milliseconds(1))
  }

  private var linkFaults: [Strike] {
    deliveries.flatMap { delivery in
      let link = LinkSet.one(from: delivery.message.from, to: delivery.message.to)
      let delay = Delay.uniform(1_000, min(scope.beat, .seconds(2)).inMicroseconds)
      let faults: [(FaultKind, Fault)] = [
        (kinds.contains(.cut) ? .cut : .swizzle, .cut(link)),
        (.kind, .cut(link, kind: delivery.message.kind)),
        (.delay, .link(link, LinkChange(delay: delay))), (.clog, .clog(link, for: scope.beat * 2)),
        (.reorder, .link(link, LinkChange(reorderPPM: 400_000))),
      ]
      return faults.map { Strike($0, $1, at: support.start) }
    }
  }

  /// Stalls each link that the request uses, so that a later request can overtake part of it.
  var stalls: [Strike] { linkFaults.filter { $0.kinds == [.clog] && isAllowed($0) } }

  /// Strikes at every receiver of a broadcast: none of them gets it, or all of them restart afterward.
  private var broadcastFaults: [Strike] {
    let all = (support.deliveries + support.otherDeliveries).filter { !scope.roster.isClient($0.message.to) }
    let broadcasts = serverDeliveries.map { delivery in
      let copies = all.filter {
        $0.message.from == delivery.message.from && $0.message.kind == delivery.message.kind
      }
      return copies.filter { copy in copies.first { $0.message.to == copy.message.to }?.time == copy.time }
    }
    var strikes: [Strike] = []
    for copies in broadcasts where copies.count > 1 {
      let cuts = copies.map { copy in
        let link = LinkSet.one(from: copy.message.from, to: copy.message.to)
        return Strike(.kind, .cut(link, kind: copy.message.kind), at: support.start)
      }
      let restarts = copies.map { bounce($0.message.to, .crash, at: $0.time) }
      strikes += [Strike(cuts), Strike(restarts)].filter { !strikes.contains($0) }
    }
    return strikes
  }
}
