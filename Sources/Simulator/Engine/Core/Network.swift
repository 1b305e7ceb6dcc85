/// The rule for how a directed link treats messages: their delay, and the probabilities of loss, duplication
/// and reordering in parts per million.
struct LinkRule: Equatable, Sendable {
  var delay: Delay
  var lossPPM = 0
  var duplicatePPM = 0
  var reorderPPM = 0

  mutating func apply(_ change: LinkChange) {
    if let delay = change.delay { self.delay = delay }
    if let ppm = change.lossPPM { lossPPM = ppm }
    if let ppm = change.duplicatePPM { duplicatePPM = ppm }
    if let ppm = change.reorderPPM { reorderPPM = ppm }
  }
}

/// The current state of a directed link.
struct Link: Sendable {
  var rule: LinkRule
  var isCut = false
  var isClogged = false
  /// A quick filter for cuts that block only one kind of message. Bit `kind & 63` is set for each blocked
  /// kind. Kinds can share a bit, so confirm a match with `Network.isCut(from:to:kind:)`.
  var cutKindMask: UInt64 = 0
}

/// A link whose only effects are random loss and a constant or uniform delay. Most links qualify, so sending
/// has a fast path for them.
struct PlainLink: Sendable {
  /// The shortest delay, in microseconds.
  let minDelay: Int64
  /// The number of distinct delays to choose from: `minDelay`, `minDelay + 1` and so on. It's 0 if the link
  /// doesn't qualify as plain.
  let delayCount: Int64
  let lossPPM: Int

  init(_ link: Link) {
    let rule = link.rule
    lossPPM = rule.lossPPM
    let hasOtherFaults =
      link.isCut || link.isClogged || link.cutKindMask != 0 || rule.duplicatePPM > 0 || rule.reorderPPM > 0
    switch rule.delay {
    case .constant(let delay) where !hasOtherFaults:
      minDelay = delay
      delayCount = 1
    case .uniform(let low, let high) where !hasOtherFaults:
      minDelay = low
      delayCount = high - low + 1
    default:
      minDelay = 0
      delayCount = 0
    }
  }

  @inline(__always)
  func delay(_ randomness: MessageRandomness) -> Int64 {
    var random = randomness.stream(.delay)
    return minDelay &+ random.below(delayCount)
  }
}

/// A cut that only blocks one kind of message on one directed link.
private struct MessageKindCut: Hashable, Sendable {
  let pair: Int
  let kind: Int
}

/// A temporary stall on a directed link. Messages sent on it wait until the clog ends.
struct Clog: Sendable {
  /// The link, as `from * endpointCount + to`.
  let pair: Int
  /// When the clog ends, in microseconds.
  let until: Int64
  /// The sequence number of the event that ends it.
  let sequence: UInt64
}

/// The random numbers that decide one message's fate, with a separate stream for each purpose.
///
/// They depend only on the run's seed and the message's name, so other messages and faults can't change them.
struct MessageRandomness {
  private let key: UInt64

  fileprivate init(key: UInt64) { self.key = key }

  enum Purpose: UInt64 {
    case delay = 0x8cb9_2ba7_2f3d_8dd7
    case loss = 0x4528_21e6_38d0_1377
    case duplication = 0xbe54_66cf_34e9_0c6c
    case reordering = 0xc0ac_29b7_c97c_50dd
    case corruption = 0x3f84_d5b5_b547_0917
  }

  @inline(__always)
  func stream(_ purpose: Purpose) -> SplitMix64 { SplitMix64(state: key ^ purpose.rawValue) }

  @inline(__always)
  func isLost(ppm: Int) -> Bool {
    guard ppm > 0 else { return false }
    var random = stream(.loss)
    return random.chance(ppm: ppm)
  }

  /// Returns a full generator, for a purpose that needs many random numbers.
  func generator(_ purpose: Purpose) -> Random {
    var seeds = stream(purpose)
    return Random(state: (seeds.next(), seeds.next(), seeds.next(), seeds.next()))
  }
}

/// Derives each message's `MessageRandomness` from the run's seed.
struct MessageRandomSource: Sendable {
  /// A random value for each endpoint, derived from its name.
  private let endpointSalts: UniqueBuffer<UInt64>
  /// A random value for each kind of message, derived from its name.
  private let kindSalts: UniqueBuffer<UInt64>

  init(setup: Setup, kinds: [String]) {
    func salt(_ stream: String) -> UInt64 {
      var mixer = SplitMix64(seed: setup.seed, stream: stream)
      return mixer.next()
    }
    endpointSalts = UniqueBuffer(setup.roster.names.map { salt("link \($0)") })
    kindSalts = UniqueBuffer(kinds.map { salt("kind \($0)") })
  }

  @inline(__always)
  func randomness(for message: SentMessage) -> MessageRandomness {
    let from = endpointSalts[Int(message.from)]
    let to = endpointSalts[Int(message.to)]
    let linkSalt = from ^ (to << 32 | to >> 32)
    let serial = UInt64(message.number) << 16 | UInt64(message.copy)
    return MessageRandomness(
      key: SplitMix64.mix(linkSalt &+ kindSalts[message.kind] &+ serial &* SplitMix64.gamma))
  }
}

extension LinkRule {
  func shouldDuplicate(_ randomness: MessageRandomness) -> Bool {
    guard duplicatePPM > 0 else { return false }
    var random = randomness.stream(.duplication)
    return random.chance(ppm: duplicatePPM)
  }

  /// Returns a message's delay in microseconds. A reordered message takes up to three times its base delay.
  @inline(__always)
  func delay(_ randomness: MessageRandomness) -> Int64 {
    let base = baseDelay(randomness)
    return reorderPPM > 0 ? reordered(base, randomness) : base
  }

  /// Returns the delay without reordering, in microseconds. Duplicates use this directly, because they're
  /// never reordered.
  func baseDelay(_ randomness: MessageRandomness) -> Int64 {
    var random = randomness.stream(.delay)
    return delay.draw(from: &random)
  }

  private func reordered(_ base: Int64, _ randomness: MessageRandomness) -> Int64 {
    var random = randomness.stream(.reordering)
    guard random.chance(ppm: reorderPPM) else { return base }
    return base + random.microseconds(1, through: max(1, 2 * base))
  }
}

extension Delay {
  fileprivate func draw(from random: inout SplitMix64) -> Int64 {
    switch self {
    case .constant(let delay): delay
    case .jitter(let base, let spread): max(0, random.microseconds(base - spread, through: base + spread))
    case .uniform(let low, let high): random.microseconds(low, through: high)
    case .exponential, .logNormal, .pareto: drawUnbounded(random.next())
    }
  }

  /// Samples a distribution that has no upper bound. The result is capped at 1,000 days, the longest duration
  /// that a command can express.
  private func drawUnbounded(_ bits: UInt64) -> Int64 {
    let distribution: Distribution
    switch self {
    case .exponential(let mean): distribution = .exponential(mean: Double(mean))
    case .logNormal(let median, let sigmaPPM):
      distribution = .lognormal(median: Double(median), sigma: Double(sigmaPPM) / 1_000_000)
    case .pareto(let minimum, let alphaPPM):
      distribution = .pareto(minimum: Double(minimum), alpha: Double(alphaPPM) / 1_000_000)
    default: return typical
    }
    return min(distribution.microseconds(Random.uniform(bits)), Duration.maxParsable.inMicroseconds)
  }
}

/// The links between all endpoints, and the faults on them.
///
/// A directed link is identified by its *pair* number, `from * endpointCount + to`.
struct Network: Sendable {
  private let roster: Roster
  private let endpointCount: Int
  let model: NetworkModel
  /// The rule for every link without an override.
  private var defaultRule: LinkRule
  /// The rules for individual links, keyed by pair.
  private var overrides: [Int: LinkRule] = [:]
  /// The rules that the scenario set up, which `heal` restores.
  private var scenario: (defaultRule: LinkRule, overrides: [Int: LinkRule])
  private var cuts: Set<Int> = []
  private var messageKindCuts: Set<MessageKindCut> = []
  private(set) var clogs: [Clog] = []
  /// The default link, followed by every link that has an override, a cut or a clog. Derived by
  /// `rebuildLinks`.
  private var links: [Link]
  private var defaultPlainLink: PlainLink
  /// Whether any cut or partition is in effect.
  private(set) var hasBlockedLinks = false
  /// The index into `links` for each pair.
  private var linkIndices: [UInt32]
  /// The sides of the current partition, or empty if there is none.
  private(set) var sides: [[NodeID]] = []
  private var hasPartition = false
  /// For each endpoint, a bitmask of the partition sides that it's on.
  private var sideMasks: [UInt64]
  let randomSource: MessageRandomSource

  /// Whether every link is as the scenario set it up, with no cuts, partitions or clogs.
  var matchesScenario: Bool {
    !hasBlockedLinks && clogs.isEmpty && defaultRule == scenario.defaultRule
      && overrides.allSatisfy { $0.value == scenario.overrides[$0.key] ?? defaultRule }
  }

  init(setup: Setup, model: NetworkModel, kinds: [String]) {
    self.model = model
    roster = setup.roster
    endpointCount = setup.roster.count
    defaultRule = LinkRule(delay: model.delay)
    links = [Link(rule: defaultRule)]
    defaultPlainLink = PlainLink(links[0])
    linkIndices = Array(repeating: 0, count: endpointCount * endpointCount)
    sideMasks = Array(repeating: 0, count: endpointCount)
    randomSource = MessageRandomSource(setup: setup, kinds: kinds)
    // Each client is 1 ms away from its nearest node, unless it's directly connected to all of them.
    let clientRule = LinkRule(delay: .constant(model.hasDirectClients ? 0 : 1_000))
    for (index, client) in setup.roster.clients.enumerated() {
      guard let nearest = setup.roster.id(named: client.nearestNode)?.index else { continue }
      let endpoint = setup.roster.nodes.count + index
      for node in model.hasDirectClients ? roster.nodes.indices : nearest..<nearest + 1 {
        overrides[endpoint * endpointCount + node] = clientRule
        overrides[node * endpointCount + endpoint] = clientRule
      }
    }
    scenario = (defaultRule, overrides)
    rebuildLinks()
  }

  // MARK: Sending

  @inline(__always)
  func link(from: Int, to: Int) -> Link {
    links.count == 1 ? links[0] : links[Int(linkIndices[from &* endpointCount &+ to])]
  }

  /// Returns the link's fast-path form, or nil if it has to take the slow path.
  @inline(__always)
  func plainLink(from: Int, to: Int) -> PlainLink? {
    if hasPartition { return nil }
    let index = links.count == 1 ? 0 : Int(linkIndices[from &* endpointCount &+ to])
    let link = index == 0 ? defaultPlainLink : PlainLink(links[index])
    return link.delayCount > 0 ? link : nil
  }

  /// Returns why the link is blocking a message, or nil if it can get through.
  @inline(__always)
  func blockingReason(from: Int, to: Int, _ link: Link, kind: @autoclosure () -> Int) -> LossReason? {
    if link.isCut { return .cut }
    if link.cutKindMask != 0, isCut(from: from, to: to, kind: kind()) { return .messageKindCut }
    return isPartitioned(from: from, to: to) ? .partition : nil
  }

  // MARK: Reading the state

  func rule(from: Int, to: Int) -> LinkRule { overrides[from * endpointCount + to] ?? defaultRule }

  /// Returns whether a link's rule differs from the one that the scenario set up.
  func isChanged(from: Int, to: Int) -> Bool {
    rule(from: from, to: to) != scenarioRule(from: from, to: to)
  }

  func scenarioRule(from: Int, to: Int) -> LinkRule {
    scenario.overrides[from * endpointCount + to] ?? scenario.defaultRule
  }

  func isCut(from: Int, to: Int) -> Bool { cuts.contains(from * endpointCount + to) }

  func isCut(from: Int, to: Int, kind: Int) -> Bool {
    messageKindCuts.contains(MessageKindCut(pair: from * endpointCount + to, kind: kind))
  }

  func clog(from: Int, to: Int) -> Clog? { clogs.first { $0.pair == from * endpointCount + to } }

  /// Returns the endpoints of the link with this pair number.
  func endpoints(of pair: Int) -> (from: Int, to: Int) { (pair / endpointCount, pair % endpointCount) }

  /// Returns whether the current partition separates two endpoints.
  func isPartitioned(from: Int, to: Int) -> Bool { hasPartition && sideMasks[from] & sideMasks[to] == 0 }

  /// Returns whether two networks have the same link rules, cuts and partition. Clogs aren't compared.
  func hasSameLinks(as other: Network) -> Bool {
    defaultRule == other.defaultRule && cuts == other.cuts && messageKindCuts == other.messageKindCuts
      && overrides.filter { $0.value != defaultRule } == other.overrides.filter { $0.value != defaultRule }
      && Set(sides.map(Set.init)) == Set(other.sides.map(Set.init))
  }

  // MARK: Changing the state

  /// Changes the rules of a set of links. If `asScenario` is true, the change survives `heal`.
  mutating func change(_ set: LinkSet, _ change: LinkChange, asScenario: Bool) {
    if case .all = set { defaultRule.apply(change) }
    for pair in pairs(of: set) {
      if case .all = set, overrides[pair] == nil { continue }
      var rule = overrides[pair] ?? defaultRule
      rule.apply(change)
      overrides[pair] = rule
    }
    if asScenario { scenario = (defaultRule, overrides) }
    rebuildLinks()
  }

  /// Cuts links for one kind of message, or for all messages if `kind` is nil.
  mutating func cut(_ set: LinkSet, kind: Int?) {
    for pair in pairs(of: set) {
      if let kind {
        messageKindCuts.insert(MessageKindCut(pair: pair, kind: kind))
      } else {
        cuts.insert(pair)
      }
    }
    rebuildLinks()
  }

  /// Removes the links' cuts for one kind of message, or all of their cuts if `kind` is nil.
  mutating func restore(_ set: LinkSet, kind: Int?) {
    let restoredPairs = Set(pairs(of: set))
    if kind == nil { cuts.subtract(restoredPairs) }
    messageKindCuts = messageKindCuts.filter { cut in
      let isRestored = restoredPairs.contains(cut.pair) && (kind == nil || kind == cut.kind)
      return !isRestored
    }
    rebuildLinks()
  }

  /// Adds clogs, replacing any existing ones on the same links.
  mutating func clog(_ newClogs: [Clog]) {
    let pairs = Set(newClogs.map(\.pair))
    clogs = clogs.filter { !pairs.contains($0.pair) } + newClogs
    rebuildLinks()
  }

  mutating func unclog(_ pair: Int) {
    clogs.removeAll { $0.pair == pair }
    rebuildLinks()
  }

  /// Partitions the network. Every endpoint but a service must be on a side, and one that's on two sides can
  /// reach both.
  mutating func partition(_ sides: [[NodeID]]) {
    self.sides = sides
    hasPartition = true
    hasBlockedLinks = true
    sideMasks = Array(repeating: 0, count: endpointCount)
    for (side, members) in sides.enumerated() {
      for id in members { sideMasks[id.index] |= 1 << UInt64(side) }
    }
    for id in model.services { sideMasks[id.index] = .max }
    guard model.hasDirectClients else { return }
    for (index, client) in roster.clients.enumerated() {
      let endpoint = roster.nodes.count + index
      guard let nearest = roster.id(named: client.nearestNode) else { continue }
      if !isPartitioned(from: endpoint, to: nearest.index) { sideMasks[endpoint] = .max }
    }
  }

  mutating func heal() {
    defaultRule = scenario.defaultRule
    overrides = scenario.overrides
    cuts = []
    messageKindCuts = []
    clogs = []
    sides = []
    hasPartition = false
    rebuildLinks()
  }

  /// Returns the pair number of each link in a set. `.all` covers only the links between two nodes, not
  /// those of clients.
  func pairs(of set: LinkSet) -> [Int] {
    switch set {
    case .one(let from, let to): return [from.index * endpointCount + to.index]
    case .both(let a, let b): return [a.index * endpointCount + b.index, b.index * endpointCount + a.index]
    case .all:
      let nodes = roster.nodes.indices
      return nodes.flatMap { a in nodes.filter { $0 != a }.map { a * endpointCount + $0 } }
    }
  }

  /// Recomputes the lookup tables after a change.
  private mutating func rebuildLinks() {
    linkIndices = Array(repeating: 0, count: endpointCount * endpointCount)
    links = [Link(rule: defaultRule)]
    defaultPlainLink = PlainLink(links[0])
    hasBlockedLinks = hasPartition || !cuts.isEmpty || !messageKindCuts.isEmpty
    let cloggedPairs = Set(clogs.map(\.pair))
    var cutKindMasks: [Int: UInt64] = [:]
    // The set's iteration order doesn't affect the result, because OR is commutative.
    for cut in messageKindCuts { cutKindMasks[cut.pair, default: 0] |= 1 << UInt64(cut.kind & 63) }
    for pair in Set(overrides.keys).union(cuts).union(cloggedPairs).union(cutKindMasks.keys).sorted() {
      linkIndices[pair] = UInt32(links.count)
      links.append(
        Link(
          rule: overrides[pair] ?? defaultRule, isCut: cuts.contains(pair),
          isClogged: cloggedPairs.contains(pair),
          cutKindMask: cutKindMasks[pair] ?? 0))
    }
  }
}
