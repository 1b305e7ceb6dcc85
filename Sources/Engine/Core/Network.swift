/// How a directed link behaves: its delay, and how often it loses, duplicates and reorders messages.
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
  /// A quick test for cuts of single kinds. The bit `kind & 63` is set for each kind that is cut on the link,
  /// so a set bit may also stand for another kind.
  var cutKindMask: UInt64 = 0
}

/// A link that loses a message by chance, or delivers it once after a constant or uniform delay. Most links
/// are like this, so messages take a shorter path through the code there.
struct PlainLink: Sendable {
  /// The shortest delay in microseconds, and the number of possible delays from it on. `count` is 0 if the
  /// link does anything else.
  let least: Int64
  let count: Int64
  let lossPPM: Int

  init(_ link: Link) {
    let rule = link.rule
    lossPPM = rule.lossPPM
    let doesMore =
      link.isCut || link.isClogged || link.cutKindMask != 0 || rule.duplicatePPM > 0 || rule.reorderPPM > 0
    switch rule.delay {
    case .constant(let delay) where !doesMore:
      least = delay
      count = 1
    case .uniform(let low, let high) where !doesMore:
      least = low
      count = high - low + 1
    default:
      least = 0
      count = 0
    }
  }
  @inline(__always)
  func delay(_ chance: MessageRandomness) -> Int64 {
    var delays = chance.stream(.delay)
    return least &+ delays.below(count)
  }
}

/// A cut of one kind of message, by its index, on one directed pair of endpoints.
private struct KindCut: Hashable, Sendable {
  let pair: Int
  let kind: Int
}

/// A directed pair of endpoints with a clog: messages that are sent there wait.
struct Clog: Sendable {
  let pair: Int
  /// When the clog ends, in microseconds, and the order of the event that ends it.
  let until: Int64
  let order: UInt64
}

/// The random numbers for one message.
///
/// They depend only on the seed of the run and the name of the message, and there is a stream for each
/// purpose. So no other message, node or fault changes them, not even a cut that stops this message.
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
    var losses = stream(.loss)
    return losses.chance(ppm: ppm)
  }
  /// A generator for purposes that need many random numbers.
  func generator(_ purpose: Purpose) -> Random {
    var seeds = stream(purpose)
    return Random(state: (seeds.next(), seeds.next(), seeds.next(), seeds.next()))
  }
}

/// The random numbers for all messages of a run.
struct MessageChances: Sendable {
  /// Random numbers for the names of endpoints and of kinds of message. The key of a message combines them.
  private let endpointSalts: UniqueBuffer<UInt64>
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
  func chance(of message: SentMessage) -> MessageRandomness {
    let from = endpointSalts[Int(message.from)]
    let to = endpointSalts[Int(message.to)]
    let ends = from ^ (to << 32 | to >> 32)
    let place = UInt64(message.number) << 16 | UInt64(message.copy)
    return MessageRandomness(key: SplitMix64.mix(ends &+ kindSalts[message.kind] &+ place &* SplitMix64.step))
  }
}

extension LinkRule {
  func doubles(_ chance: MessageRandomness) -> Bool {
    guard duplicatePPM > 0 else { return false }
    var duplicates = chance.stream(.duplication)
    return duplicates.chance(ppm: duplicatePPM)
  }
  /// The delay of a message in microseconds. A reordered message takes up to three times the usual delay.
  @inline(__always)
  func delay(_ chance: MessageRandomness) -> Int64 {
    let usual = copyDelay(chance)
    return reorderPPM > 0 ? reordered(usual, chance) : usual
  }
  /// The delay without reordering, in microseconds. Copies always have such a delay.
  func copyDelay(_ chance: MessageRandomness) -> Int64 {
    var delays = chance.stream(.delay)
    return delay.draw(from: &delays)
  }
  private func reordered(_ usual: Int64, _ chance: MessageRandomness) -> Int64 {
    var reorders = chance.stream(.reordering)
    guard reorders.chance(ppm: reorderPPM) else { return usual }
    return usual + reorders.microseconds(1, through: max(1, 2 * usual))
  }
}

extension Delay {
  fileprivate func draw(from random: inout SplitMix64) -> Int64 {
    switch self {
    case .constant(let delay): delay
    case .jitter(let base, let spread): max(0, random.microseconds(base - spread, through: base + spread))
    case .uniform(let low, let high): random.microseconds(low, through: high)
    case .exponential, .logNormal, .pareto: tailed(random.next())
    }
  }

  /// Draws from a distribution without an upper bound. The result is at most 1000 days, the longest time that
  /// a text can name.
  private func tailed(_ bits: UInt64) -> Int64 {
    let distribution: Distribution
    switch self {
    case .exponential(let mean): distribution = .exponential(mean: Double(mean))
    case .logNormal(let median, let sigmaPPM):
      distribution = .lognormal(median: Double(median), sigma: Double(sigmaPPM) / 1_000_000)
    case .pareto(let minimum, let alphaPPM):
      distribution = .pareto(minimum: Double(minimum), alpha: Double(alphaPPM) / 1_000_000)
    default: return typical
    }
    return min(distribution.microseconds(Random.unit(bits)), Duration.longest.inMicroseconds)
  }
}

/// The links between all endpoints, and the faults on them.
struct Network: Sendable {
  private let roster: Roster
  private let count: Int
  /// The behaviour of all links between nodes that have none of their own.
  private var usual: LinkRule
  /// The behaviour of single links, by `from * count + to`.
  private var named: [Int: LinkRule] = [:]
  /// `usual` and `named` as the scenario has them.
  private var scenario: (usual: LinkRule, named: [Int: LinkRule])
  private var cuts: Set<Int> = []
  private var kindCuts: Set<KindCut> = []
  private(set) var clogs: [Clog] = []
  /// The usual link, then the links that differ from it. `places` has the index of each directed pair's link.
  private var links: [Link]
  private var usualLink: PlainLink
  /// Whether a cut or a partition stops messages anywhere.
  private(set) var stopsAny = false
  private var places: [UInt32]
  /// The sides of the current partition; empty if there is none. `masks` has each endpoint's sides as bits.
  private(set) var sides: [[NodeID]] = []
  private var isParted = false
  /// Whether every link is as in the scenario, without cuts, partitions and clogs.
  var isUsual: Bool {
    !stopsAny && clogs.isEmpty && usual == scenario.usual && named == scenario.named
  }
  private var masks: [UInt64]
  let chances: MessageChances

  init(setup: Setup, latency: Duration, kinds: [String]) {
    roster = setup.roster
    count = setup.roster.count
    usual = LinkRule(delay: .constant(latency.inMicroseconds))
    links = [Link(rule: usual)]
    usualLink = PlainLink(links[0])
    places = Array(repeating: 0, count: count * count)
    masks = Array(repeating: 0, count: count)
    chances = MessageChances(setup: setup, kinds: kinds)
    for (index, client) in setup.roster.clients.enumerated() {
      guard let near = setup.roster.id(named: client.near)?.index else { continue }
      let own = setup.roster.nodes.count + index
      named[own * count + near] = LinkRule(delay: .constant(1_000))
      named[near * count + own] = LinkRule(delay: .constant(1_000))
    }
    scenario = (usual, named)
    refresh()
  }

  // MARK: Sending

  @inline(__always)
  func link(from: Int, to: Int) -> Link {
    links.count == 1 ? links[0] : links[Int(places[from &* count &+ to])]
  }

  /// The link as a plain one; nil if it may do more than delay or lose a message.
  @inline(__always)
  func plainLink(from: Int, to: Int) -> PlainLink? {
    if isParted { return nil }
    let place = links.count == 1 ? 0 : Int(places[from &* count &+ to])
    let link = place == 0 ? usualLink : PlainLink(links[place])
    return link.count > 0 ? link : nil
  }

  /// Why the link stops a message now; nil if the message gets through.
  @inline(__always)
  func block(from: Int, to: Int, _ link: Link, kind: @autoclosure () -> Int) -> LossReason? {
    if link.isCut { return .cut }
    if link.cutKindMask != 0, isCut(from: from, to: to, kind: kind()) { return .kindCut }
    return isParted(from: from, to: to) ? .partition : nil
  }

  // MARK: Reading the state

  func rule(from: Int, to: Int) -> LinkRule { named[from * count + to] ?? usual }
  func isChanged(from: Int, to: Int) -> Bool {
    rule(from: from, to: to) != scenarioRule(from: from, to: to)
  }
  func scenarioRule(from: Int, to: Int) -> LinkRule { scenario.named[from * count + to] ?? scenario.usual }
  func isCut(from: Int, to: Int) -> Bool { cuts.contains(from * count + to) }
  func isCut(from: Int, to: Int, kind: Int) -> Bool {
    kindCuts.contains(KindCut(pair: from * count + to, kind: kind))
  }
  func clog(from: Int, to: Int) -> Clog? { clogs.first { $0.pair == from * count + to } }
  /// The endpoints of a directed pair, which is numbered `from * count + to`.
  func ends(of pair: Int) -> (from: Int, to: Int) { (pair / count, pair % count) }
  func isParted(from: Int, to: Int) -> Bool { isParted && masks[from] & masks[to] == 0 }

  /// Whether two networks have the same link rules, cuts and partition. Clogs aren't compared.
  func hasSameLinks(as other: Network) -> Bool {
    usual == other.usual && cuts == other.cuts && kindCuts == other.kindCuts
      && named.filter { $0.value != usual } == other.named.filter { $0.value != usual }
      && Set(sides.map(Set.init)) == Set(other.sides.map(Set.init))
  }

  // MARK: Changing the state

  /// Changes the behaviour of links.
  ///
  /// - Parameter asScenario: whether the change belongs to the scenario, so that `heal` keeps it.
  mutating func change(_ set: LinkSet, _ change: LinkChange, asScenario: Bool) {
    if case .all = set { usual.apply(change) }
    for pair in pairs(of: set) {
      if case .all = set, named[pair] == nil { continue }
      var rule = named[pair] ?? usual
      rule.apply(change)
      named[pair] = rule
    }
    if asScenario { scenario = (usual, named) }
    refresh()
  }
  /// Cuts links for all messages, or for one kind.
  mutating func cut(_ set: LinkSet, kind: Int?) {
    for pair in pairs(of: set) {
      if let kind { kindCuts.insert(KindCut(pair: pair, kind: kind)) } else { cuts.insert(pair) }
    }
    refresh()
  }
  /// Ends the cuts of one kind of message, or all cuts if there is no kind.
  mutating func mend(_ set: LinkSet, kind: Int?) {
    let mended = Set(pairs(of: set))
    if kind == nil { cuts.subtract(mended) }
    kindCuts = kindCuts.filter { !mended.contains($0.pair) || (kind ?? $0.kind) != $0.kind }
    refresh()
  }
  /// Adds clogs. They replace the clogs that their pairs had.
  mutating func clog(_ new: [Clog]) {
    let pairs = Set(new.map(\.pair))
    clogs = clogs.filter { !pairs.contains($0.pair) } + new
    refresh()
  }
  mutating func unclog(_ pair: Int) {
    clogs.removeAll { $0.pair == pair }
    refresh()
  }
  /// Parts the endpoints into sides. Every endpoint must be on a side. One on two sides can talk to both.
  mutating func partition(_ sides: [[NodeID]]) {
    self.sides = sides
    isParted = true
    stopsAny = true
    masks = Array(repeating: 0, count: count)
    for (side, members) in sides.enumerated() { for id in members { masks[id.index] |= 1 << UInt64(side) } }
  }
  mutating func heal() {
    (usual, named) = scenario
    cuts = []
    kindCuts = []
    clogs = []
    sides = []
    isParted = false
    refresh()
  }
  /// The directed pairs of a set of links. `all` means the links between nodes, without those of clients.
  func pairs(of set: LinkSet) -> [Int] {
    switch set {
    case .one(let from, let to): return [from.index * count + to.index]
    case .both(let a, let b): return [a.index * count + b.index, b.index * count + a.index]
    case .all:
      let nodes = roster.nodes.indices
      return nodes.flatMap { a in nodes.filter { $0 != a }.map { a * count + $0 } }
    }
  }
  /// Computes the links of all directed pairs again after a change.
  private mutating func refresh() {
    places = Array(repeating: 0, count: count * count)
    links = [Link(rule: usual)]
    usualLink = PlainLink(links[0])
    stopsAny = isParted || !cuts.isEmpty || !kindCuts.isEmpty
    let clogged = Set(clogs.map(\.pair))
    var cutKindMasks: [Int: UInt64] = [:]
    // The order does not matter, because the bits are combined.
    for cut in kindCuts { cutKindMasks[cut.pair, default: 0] |= 1 << UInt64(cut.kind & 63) }
    for pair in Set(named.keys).union(cuts).union(clogged).union(cutKindMasks.keys).sorted() {
      places[pair] = UInt32(links.count)
      links.append(
        Link(
          rule: named[pair] ?? usual, isCut: cuts.contains(pair), isClogged: clogged.contains(pair),
          cutKindMask: cutKindMasks[pair] ?? 0))
    }
  }
}
