import Engine

/// Generates the random faults of one kind for a fault plan. Times are in whole milliseconds unless a name
/// says otherwise.
struct FaultGenerator {
  static let maxReimageTime: Duration = .milliseconds(500)

  var random: Random
  let roster: Roster
  let schema: Schema
  /// When the fault phase ends.
  let phaseEnd: Int64
  private(set) var steps: [Timed<FaultPlan.Step>] = []

  init(random: Random, roster: Roster, schema: Schema, phaseEnd: Int64) {
    self.random = random
    self.roster = roster
    self.schema = schema
    self.phaseEnd = phaseEnd
  }

  /// Appends faults of the given kind to `steps`.
  mutating func generate(_ kind: FaultKind) {
    switch kind {
    case .crash: addCrashes(.plain)
    case .wipe: addCrashes(.wipe)
    case .reimage: addReimages()
    case .unsynced: addCrashes(.unsynced)
    case .torn: addCrashes(.torn)
    case .freeze: addFreezes()
    case .slow: addSlowdowns()
    case .partition: if nodes.count > 1 { addPartitions() }
    case .cut: addCuts()
    case .kind: addMessageKindCuts()
    case .clog: addClogs()
    case .swizzle: if nodes.count > 1 { addSwizzles() }
    case .delay: addDelays()
    case .hold:
      for episode in randomEpisodes() { addMessageFault(.hold(episode.duration), at: episode.start) }
    case .loss: addUnreliableDelivery(.drop) { LinkChange(lossPPM: $0) }
    case .duplicate: addUnreliableDelivery(.duplicate) { LinkChange(duplicatePPM: $0) }
    case .reorder: addUnreliableDelivery(.deliver) { LinkChange(reorderPPM: $0) }
    case .corrupt: for episode in randomEpisodes() { addMessageFault(.corrupt, at: episode.start) }
    case .clock: addClockFaults()
    }
  }

  // MARK: Nodes

  private mutating func addCrashes(_ kind: CrashKind) {
    for episode in randomEpisodes() {
      let victims = chance(oneIn: 6) ? randomSubset(of: nodes) : [randomNode()]
      for victim in victims {
        addFault(.crash(victim, kind), at: episode.start)
        addFault(.restart(victim), at: victims.count == 1 ? episode.end : randomTime(in: episode))
      }
    }
  }

  /// Crashes a replica and restarts it with an empty disk, usually before anyone notices that it was gone.
  /// There is only one victim, because no replication protocol survives losing every copy.
  private mutating func addReimages() {
    let victim = NodeID(randomBelow(min(nodes.count, schema.description.replicaCount ?? nodes.count)))
    for episode in randomEpisodes() {
      addFault(.crash(victim, .wipe), at: episode.start)
      let length = logUniform(1, Self.maxReimageTime.inMicroseconds / 1_000)
      addFault(.restart(victim), at: min(episode.end, episode.start + length))
    }
  }

  private mutating func addFreezes() {
    for episode in randomEpisodes() {
      addFault(.freeze(randomNode(), for: episode.duration), at: episode.start)
    }
  }

  private mutating func addSlowdowns() {
    for episode in randomEpisodes() {
      let victim = randomNode()
      addFault(.slow(victim, times: Int(logUniform(2, 100))), at: episode.start)
      addFault(.slow(victim, times: 1), at: episode.end)
    }
  }

  private mutating func addClockFaults() {
    for episode in randomEpisodes() {
      let victim = randomNode()
      let jump = random.flipCoin() ? Duration.milliseconds(randomSign() * logUniform(1, 10_000)) : nil
      let drift = jump == nil || random.flipCoin() ? Int(randomSign() * logUniform(10, 200_000)) : nil
      addFault(.clock(victim, jump: jump, driftPPM: drift), at: episode.start)
      if drift != nil { addFault(.clock(victim, jump: nil, driftPPM: 0), at: episode.end) }
    }
  }

  // MARK: Links

  private mutating func addPartitions() {
    for episode in randomEpisodes() {
      let shuffledNodes = random.permutation(of: nodes)
      let half = nodes.count / 2
      let groupSize = 1 + randomBelow(nodes.count - 1)
      switch randomBelow(nodes.count > 2 ? 6 : 3) {
      case 0: addPartition([[shuffledNodes[0]], Array(shuffledNodes[1...])], during: episode)
      case 1:
        addPartition(
          [Array(shuffledNodes[..<groupSize]), Array(shuffledNodes[groupSize...])], during: episode)
      case 2:  // Asymmetric: the first group can't send to the second.
        for from in shuffledNodes[..<groupSize] {
          for to in shuffledNodes[groupSize...] { addCut(.one(from: from, to: to), during: episode) }
        }
      case 3: addPartition([Array(shuffledNodes[..<half]), Array(shuffledNodes[half...])], during: episode)
      case 4:  // One node bridges both sides.
        addPartition([Array(shuffledNodes[...half]), Array(shuffledNodes[half...])], during: episode)
      default:
        var sides: [[NodeID]] = [[], [], []]
        for id in shuffledNodes { sides[randomBelow(3)].append(id) }
        sides.removeAll(where: \.isEmpty)
        if sides.count > 1 { addPartition(sides, during: episode) }
      }
    }
  }

  /// Partitions the network for an episode. Clients usually join their nearest node's side, but one in five
  /// joins a random side.
  private mutating func addPartition(_ sides: [[NodeID]], during episode: Episode) {
    var sides = sides
    for client in clients {
      let nearNode = roster.nearestNode(to: client) ?? NodeID(0)
      if chance(oneIn: 5) {
        sides[randomBelow(sides.count)].append(client)
      } else {
        for side in sides.indices where sides[side].contains(where: { $0 == nearNode }) {
          sides[side].append(client)
        }
      }
    }
    addFault(.partition(sides), at: episode.start)
    addFault(.heal, at: episode.end)
  }

  private mutating func addCuts() {
    for episode in randomEpisodes() {
      if let links = randomLink() { addCut(links, during: episode) }
    }
  }

  private mutating func addCut(_ links: LinkSet, during episode: Episode) {
    addFault(.cut(links), at: episode.start)
    addFault(.restore(links), at: episode.end)
  }

  /// Blocks a single kind of message on random links.
  private mutating func addMessageKindCuts() {
    let messageKinds = schema.messageKinds
    guard !messageKinds.isEmpty else { return }
    for episode in randomEpisodes() {
      guard let links = randomLink() else { return }
      let kind = messageKinds[randomBelow(messageKinds.count)]
      addFault(.cut(links, kind: kind), at: episode.start)
      addFault(.restore(links, kind: kind), at: episode.end)
    }
  }

  /// Makes random links hold back their messages for a while, then deliver them in order.
  private mutating func addClogs() {
    for episode in randomEpisodes() {
      if let links = randomLink() { addFault(.clog(links, for: episode.duration), at: episode.start) }
    }
  }

  /// Cuts several links one by one, then restores them in a different random order. FoundationDB calls this
  /// pattern swizzling.
  private mutating func addSwizzles() {
    for episode in randomEpisodes() {
      let links = (0..<(2 + randomBelow(min(10, 2 * nodes.count)))).compactMap { _ in randomLink() }
      for link in links {
        addFault(.cut(link), at: episode.start + randomBelow(episode.lengthInMilliseconds / 2 + 1))
        addFault(.restore(link), at: episode.end - randomBelow(episode.lengthInMilliseconds / 2 + 1))
      }
    }
  }

  private mutating func addDelays() {
    for episode in randomEpisodes() {
      guard let links = randomLinkOrAll() else { return }
      let typicalMicroseconds = logUniform(1, 2_000) * 1_000
      let delay: Delay =
        switch randomBelow(6) {
        case 0: .constant(typicalMicroseconds)
        case 1: .jitter(base: typicalMicroseconds, spread: typicalMicroseconds / 1_000 / 2 * 1_000)
        case 2: .exponential(mean: typicalMicroseconds)
        case 3: .logNormal(median: typicalMicroseconds, sigmaPPM: 1_000_000)
        case 4: .pareto(minimum: typicalMicroseconds, alphaPPM: 2_000_000)
        default: .uniform(1_000, 1_000 + typicalMicroseconds)
        }
      addFault(.link(links, LinkChange(delay: delay)), at: episode.start)
      addStep(.restoreDelay(links), at: episode.end)
    }
  }

  /// Makes delivery unreliable by applying `fault` to individual messages, by raising its probability on some
  /// links, or both.
  ///
  /// - Parameter change: Builds the link change for a probability in parts per million.
  private mutating func addUnreliableDelivery(_ fault: FaultPlan.MessageFault, _ change: (Int) -> LinkChange)
  {
    let mode = randomBelow(3)
    let affectsMessages = mode != 0
    let affectsLinks = mode != 1
    if affectsMessages {
      for episode in randomEpisodes() { addMessageFault(fault, at: episode.start) }
    }
    guard affectsLinks else { return }
    for episode in randomEpisodes() {
      guard let links = randomLinkOrAll() else { return }
      addFault(.link(links, change(Int(logUniform(1, 40)) * 10_000)), at: episode.start)
      addFault(.link(links, change(0)), at: episode.end)
    }
  }

  private mutating func addMessageFault(_ fault: FaultPlan.MessageFault, at time: Int64) {
    addStep(.message(fault, randomPick: random.next()), at: time)
  }

  // MARK: Random choices

  /// The period during which one fault is active. It lasts at least a millisecond.
  struct Episode {
    let start: Int64
    let end: Int64
    var lengthInMilliseconds: Int64 { end - start }
    var duration: Duration { .milliseconds(lengthInMilliseconds) }
  }

  /// Returns random episodes within the fault phase. The more episodes there are, the shorter they get, so
  /// that together they last at most about twice as long as the phase.
  private mutating func randomEpisodes() -> [Episode] {
    let count = logUniform(1, 40)
    let maxLength = min(logUniform(20, max(40, phaseEnd / 3)), max(20, 2 * phaseEnd / count))
    return (0..<count).map { _ in
      let start = 100 + randomBelow(max(1, phaseEnd - 101))
      return Episode(start: start, end: min(phaseEnd, start + 1 + randomBelow(maxLength)))
    }
  }

  private mutating func randomTime(in episode: Episode) -> Int64 {
    episode.start + 1 + randomBelow(episode.lengthInMilliseconds)
  }

  private var nodes: [NodeID] { roster.nodes.indices.map(NodeID.init) }
  private var clients: [NodeID] { roster.ids.filter(roster.isClient) }

  private mutating func randomNode() -> NodeID { NodeID(randomBelow(nodes.count)) }

  /// Returns a nonempty random subset, including each node with probability 1/2.
  private mutating func randomSubset(of nodes: [NodeID]) -> [NodeID] {
    let subset = nodes.filter { _ in random.flipCoin() }
    return subset.isEmpty ? [randomNode()] : subset
  }

  /// Returns a random one-way or two-way link, usually between two nodes but sometimes between a client and
  /// its nearest node. Returns nil if the system has no links.
  private mutating func randomLink() -> LinkSet? {
    var endpoints: [NodeID]
    if !clients.isEmpty, nodes.count < 2 || chance(oneIn: 5) {
      let client = random.element(of: clients)
      endpoints = [client, roster.nearestNode(to: client) ?? NodeID(0)]
    } else {
      guard nodes.count > 1 else { return nil }
      endpoints = Array(random.permutation(of: nodes)[..<2])
    }
    if random.flipCoin() { endpoints.reverse() }
    return chance(oneIn: 3) ? .both(endpoints[0], endpoints[1]) : .one(from: endpoints[0], to: endpoints[1])
  }

  private mutating func randomLinkOrAll() -> LinkSet? {
    nodes.count > 1 && chance(oneIn: 3) ? .all : randomLink()
  }

  private mutating func randomBelow(_ bound: Int) -> Int { random.integer(below: bound) }
  private mutating func randomBelow(_ bound: Int64) -> Int64 { random.below(bound) }
  /// Returns true with probability `1 / count`.
  private mutating func chance(oneIn count: Int64) -> Bool { random.below(count) == 0 }
  private mutating func randomSign() -> Int64 { random.flipCoin() ? -1 : 1 }

  /// Returns a random number in `low...high`, such that each doubling of `low` is an equally likely range.
  private mutating func logUniform(_ low: Int64, _ high: Int64) -> Int64 {
    var octaves: Int64 = 1
    while low << octaves <= high { octaves += 1 }
    let base = low << randomBelow(octaves)
    return min(high, base + randomBelow(base))
  }

  private mutating func addFault(_ fault: Fault, at time: Int64) {
    addStep(.command(.fault(fault)), at: time)
  }

  private mutating func addStep(_ step: FaultPlan.Step, at time: Int64) {
    steps.append(Timed(Position(Instant(microseconds: time * 1_000)), step))
  }
}
