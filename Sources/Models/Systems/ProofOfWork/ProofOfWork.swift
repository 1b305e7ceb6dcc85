import Engine
import Figures

/// Nakamoto consensus: miners race to extend a chain of blocks, and each follows the longest that it knows.
///
/// The algorithm is in `Miner.swift`.
///
/// Nobody waits for a quorum, so every side of a partition keeps confirming payments, and all but one of
/// their branches are discarded when it heals. A miner can also build a longer branch in secret. Even without
/// either, a confirmed payment is only very likely to last, since two branches can stay tied by chance.
struct ProofOfWork: System {
  /// How the time that it takes to find a block is chosen.
  enum Mining: String, CaseIterable, Sendable { case random, steady }

  /// What the attacker's odds are the odds of. The paper asks for a tie, but it takes a lead to win.
  enum CatchUp: String, CaseIterable, Sendable { case tie, lead }

  var minerCount = 3
  var blockInterval = Duration.seconds(1)
  var mining = Mining.random
  var confirmations = 3
  var countsOwnBlock = true
  var attackerPercent = 0
  var giveUpDeficit = 6
  var catchUp = CatchUp.tie

  /// The last miner's name, which is who a double spend pays.
  private(set) var attackerName = ""

  static let description = SystemDescription(
    name: "proof-of-work", version: 1, title: "Proof of work",
    summary: "Miners race to add blocks of payments. The longest chain wins, so no payment is ever final.",
    sources: ["Nakamoto, Bitcoin: A Peer-to-Peer Electronic Cash System, 2008"],
    omissions: "real hashing, signatures, rewards, difficulty adjustment, passing a coin on, and sending "
      + "only the blocks that a peer lacks. As in Bitcoin, a payment's own block is its first "
      + "confirmation, but some texts count only the later ones (the \"Count own block\" setting). The "
      + "odds are those of a tie, as in the paper, or of taking the lead (\"Catching up\"). They assume no "
      + "delays, and an attacker who never gives up",
    algorithmFile: "Systems/ProofOfWork/Miner.swift",
    nodes: ["m1", "m2", "m3"], examples: ["pay gold ann", "pay silver bob", "spend cal", "attack gold"])

  static let parameters: [Parameter<Self>] = [
    .count("confirmations", \.confirmations, 1...12, "how many blocks a seller waits for"),
    .count(
      "attacker", label: "Attacker's %", \.attackerPercent, 0...90,
      "the last miner's percentage of the hash power; 0 for equal, honest miners"),
    .choice("mining", \.mining, "whether a block takes a random time, or exactly its miner's average"),
    .time(
      "interval", label: "Block interval", \.blockInterval, .milliseconds(100)...(.seconds(600)),
      "the average time between blocks, with every miner running"),
    .count(
      "give_up", label: "Give up at", \.giveUpDeficit, 2...30,
      "how many blocks behind the attacker falls before it gives up"),
    .choice(
      "catch_up", label: "Catching up", \.catchUp,
      "whether to show the odds of a tie, as Nakamoto does, or of taking the lead"),
    .flag(
      "own_block", label: "Count own block", \.countsOwnBlock,
      "whether a payment's own block is a confirmation, or only the later ones"),
    .nodes("miners", \.minerCount, 2...7, "how many miners there are"),
  ]

  static let metrics: [Metric<Self>] = [
    Metric("reversed", .int, "how many confirmed payments were reversed", needsGlobalView: true) {
      .int($0.reversals.count)
    },
    Metric("branches", .int, "how many public branches the miners are on", needsGlobalView: true) {
      .int($0.branches.count)
    },
    Metric("odds", .number, "the attacker's chance of catching up, by the formula; 0 with no attack") { run in
      .number(run.attacker?.deficit.map(run.system.catchUpProbability) ?? 0)
    },
  ]

  /// Anything that keeps miners from hearing of each other's blocks can reverse a payment. That includes
  /// crashes, since miners that are never up at the same time might as well be partitioned.
  /// A freeze does less harm, but the miner wakes up on an old block, which makes deep forks likelier.
  static let survives: [FaultKind] = [.duplicate, .reorder, .clock]

  static let finality = "no confirmed payment is reversed"
  static let invariants = [Invariant<Miner>(finality, monitor: PaymentReversals())]
  static let witness: (any Witness<Miner>)? = PaymentReversals()

  static let eventualInvariants = [
    Invariant<Miner>("the miners agree on all but their last three blocks") { miners in
      miners.allSatisfy { a in miners.allSatisfy { a.chain.height - a.chain.sharedHeight($0.chain) <= 3 } }
    }
  ]

  /// Two branches of the same length last until the next block.
  var recoveryTime: Duration { max(Self.defaultRecoveryTime, blockInterval * 10) }

  var unmetAssumption: String? {
    if attackerPercent > 0 { return "an attacker with any share of the hash power can get lucky" }
    return confirmedDepth < 3 || blockInterval < .milliseconds(500)
      ? "with so short a wait for confirmations, an accidental fork can reverse a payment" : nil
  }

  mutating func adopt(_ roster: Roster) { attackerName = roster.nodes.last ?? "" }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Miner.Disk>) -> Miner {
    let disk = if case .restart(let disk) = power { disk } else { Miner.Disk() }
    return Miner(id: id, peers: nodes.filter { $0 != id }, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Miner) { node.settings = self }

  // MARK: Confirmations

  /// How many blocks it takes to confirm a payment, including its own.
  var confirmedDepth: Int { confirmations + (countsOwnBlock ? 0 : 1) }

  /// Returns the height of a chain's last confirmed block, or 0 if it has none.
  func confirmedHeight(of chain: Blockchain) -> Int { max(0, chain.height - confirmedDepth + 1) }

  func confirmationCount(at height: Int, in chain: Blockchain) -> Int {
    chain.height - height + (countsOwnBlock ? 1 : 0)
  }

  // MARK: Hash power

  /// How often a miner finds a block.
  struct Pace: Equatable, Sendable {
    let mean: Duration
    /// With steady mining, the time of the first block. The miners are staggered so that they take turns.
    let first: Duration?
  }

  func isAttacker(_ id: NodeID) -> Bool { attackerPercent > 0 && id.index == minerCount - 1 }

  /// Returns a miner's share of the hash power. The honest miners split what the attacker leaves.
  private func share(of id: NodeID) -> (part: Int, whole: Int) {
    isAttacker(id) ? (attackerPercent, 100) : (100 - attackerPercent, 100 * honestCount)
  }

  /// Returns a miner's share of the hash power, to the nearest percent.
  func percent(of id: NodeID) -> Int {
    let share = share(of: id)
    return (100 * share.part + share.whole / 2) / share.whole
  }

  func pace(of id: NodeID) -> Pace {
    let share = share(of: id)
    let mean = blockInterval * share.whole / share.part
    let first = isAttacker(id) ? mean : mean * (id.index + 1) / honestCount
    return Pace(mean: mean, first: mining == .steady ? first : nil)
  }

  private var honestCount: Int { minerCount - (attackerPercent > 0 ? 1 : 0) }

  /// Returns how many blocks an attacker has to gain on the others before it has caught up.
  func blocksToGain(from deficit: Int) -> Int { max(0, deficit + (catchUp == .lead ? 1 : 0)) }

  /// Returns the chance that an attacker who never gives up catches up (Nakamoto, section 11).
  func catchUpProbability(from deficit: Int) -> Double {
    let ratio = min(1, Double(attackerPercent) / Double(100 - attackerPercent))
    return repeatElement(ratio, count: blocksToGain(from: deficit)).reduce(1, *)
  }
}

extension Miner {
  static let fields: [NodeField<Self>] = [
    NodeField("height", .int, "how many blocks its public chain has") { .int($0.chain.height) },
    NodeField("pending", .list(.text), "the payments that are waiting for a block") {
      .list($0.disk.pending.map { .text($0.description) })
    },
    NodeField("mined", .list(.text), "the payments in its chain, such as \"gold to ann\"") {
      $0.payments(through: $0.chain.height)
    },
    NodeField("confirmed", .list(.text), "the payments that have enough confirmations") {
      $0.payments(through: $0.settings.confirmedHeight(of: $0.chain))
    },
    NodeField("attacking", .bool, "whether it's mining a secret branch") { .bool($0.attack != nil) },
    NodeField("behind", .int, "how many blocks its secret branch is behind") { .int($0.deficit ?? 0) },
  ]

  private func payments(through height: Int) -> Value {
    .list(chain.blocks.prefix(height).flatMap(\.payments).map { .text($0.description) })
  }
}

extension Simulation<ProofOfWork> {
  /// Each miner's public chain, even if the miner is down.
  var chains: [Blockchain] { replicas.map { $0.disk?.chain ?? Blockchain() } }

  /// The different public chains, longest first, leaving out any that's only the start of another.
  var branches: [Blockchain] {
    chains.sorted { $0.height > $1.height }.reduce(into: []) { branches, chain in
      if branches.allSatisfy({ $0.sharedHeight(chain) < chain.height }) { branches.append(chain) }
    }
  }

  /// The miner that's building a secret branch, if any.
  var attacker: Miner? { runningProcesses.first { $0.attack != nil } }

  /// The miners, including any that are down but still have their chains.
  var minersWithDisks: [Miner] { replicas.filter { $0.disk != nil }.compactMap { latestProcess(at: $0.id) } }

  /// The coin in the last request that a miner accepted, if that was recent.
  var latestCoin: String? {
    latestOperations.last(where: \.isAcknowledged).flatMap { $0.key ?? $0.output?.description }
  }

  var reversals: [PaymentReversals.Reversal] { witness(PaymentReversals.self).all }
}
