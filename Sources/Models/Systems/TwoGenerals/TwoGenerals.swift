import Engine

/// The Two Generals problem: if messengers can be captured, no protocol can guarantee a coordinated attack.
///
/// The algorithm is in `TwoGeneralsGeneral.swift`.
///
/// The generals win if both attack at dawn, and lose if only one does. The `knows` field shows a general's
/// depth of knowledge: 1 is "I know", 2 is "I know that he knows", and each delivered message adds a level. A
/// messenger takes 1 s, which represents an hour.
struct TwoGenerals: System {
  /// The message that a general must have sent or received to attack.
  enum Rule: String, CaseIterable, Sendable {
    case last, first, second, third, fourth, fifth, sixth, seventh, never

    /// Returns the required message's number, counting the plan as 1, or nil if an exchange with `k`
    /// acknowledgments has no such message.
    func messageNumber(acknowledgments k: Int) -> Int? {
      switch self {
      case .last: return k + 1
      case .never: return nil
      default:
        let number = Self.allCases.firstIndex(of: self) ?? 0
        return number <= k + 1 ? number : nil
      }
    }
  }

  /// How many acknowledgments go back and forth after the plan.
  var k = 1
  var g1Rule = Rule.last
  var g2Rule = Rule.last
  var copies = 1
  var dawn = Duration.seconds(8)
  var nights = 1

  init() {}

  static let description = SystemDescription(
    name: "two-generals", version: 3, title: "The Two Generals problem",
    summary: "g1 tells g2 to attack at dawn, but any messenger can be captured.",
    sources: [
      "Akkoyunlu, Ekanadham & Huber, Some Constraints and Tradeoffs in the Design of Network Communications, "
        + "SOSP 1975",
      "Gray, Notes on Data Base Operating Systems, 1978",
      "Halpern & Moses, Knowledge and Common Knowledge in a Distributed Environment, JACM 1990",
    ],
    omissions: "generals who lie",
    algorithmFile: "Systems/TwoGenerals/TwoGeneralsGeneral.swift",
    nodes: ["g1", "g2"], accepts: .defaultNames)

  static let latency = Duration.seconds(1)

  static let parameters: [Parameter<TwoGenerals>] = [
    .count(
      "k", label: "Acknowledgments", \.k, 0...6, "how many acknowledgments go back and forth after the plan"),
    .choice(
      "g1_rule", label: "Rule for g1", \.g1Rule,
      "the message that g1 has to send or receive in order to attack"),
    .choice(
      "g2_rule", label: "Rule for g2", \.g2Rule,
      "the message that g2 has to send or receive in order to attack"),
    .count("copies", label: "Messengers", \.copies, 1...20, "how many messengers carry each message"),
    .time("dawn", \.dawn, .seconds(1)...(.seconds(86_400)), "the time from dusk to dawn"),
    .count("nights", \.nights, 1...10_000, "how many nights to run, each with a new plan; a day lasts 1s"),
  ]

  static let metrics: [Metric<TwoGenerals>] = [
    Metric("dawns", .int, "dawns when both generals decided") { .int($0.campaign.jointDawnCount) },
    Metric("alone", .int, "dawns when one general attacked alone") {
      .int($0.campaign.loneAttacks(at: $0.now).count)
    },
    Metric("victories", .int, "dawns when both attacked") { .int($0.campaign.victoryCount) },
  ]

  static let invariants = [
    Invariant<General>.atEachNode("g2 attacks only if it has received the plan") {
      $0.isFirst || $0.disk.decision != true || $0.disk.lastReceived >= 1
    },
    Invariant("the generals' knowledge differs by at most one level") { generals in
      guard generals.count == 2, generals[0].disk.night == generals[1].disk.night else { return true }
      return abs(generals[0].knowledgeDepth - generals[1].knowledgeDepth) <= 1
    },
  ]

  static let eventualInvariants = [
    Invariant<General>("both generals decide") { generals in
      // Check the history, because `decision` resets to nil at each dusk.
      generals.allSatisfy { $0.disk.dawnCount > 0 }
    }
  ]

  /// Both generals have made a decision by the first dawn. The extra time allows for a clock that's a few
  /// seconds behind.
  var recoveryTime: Duration { Self.defaultRecoveryTime + dawn }

  static let witness: (any Witness<General>)? = Campaign()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<General.Disk>) -> General {
    var disk = General.Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    return General(isFirst: id.index == 0, other: nodes.first { $0 != id }, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout General) { node.settings = self }
}

extension TwoGenerals.General {
  static let fields: [NodeField<Self>] = [
    NodeField("knows", .int, "its depth of knowledge: 1 is \"I know\", 2 is \"I know that he knows\"") {
      .int($0.knowledgeDepth)
    },
    NodeField("ladder", .text, "its depth of knowledge, in words") { .text($0.knowledgeText) },
    NodeField("decision", .symbol(["attack", "wait"]), "what it does at dawn; nil until then") { node in
      node.disk.decision.map { .text($0 ? "attack" : "wait") } ?? .none
    },
  ]

  var badge: Badge {
    switch disk.decision {
    case true: Badge("GO", tone: .strong)
    case false: Badge("STAY", tone: .waiting)
    case nil: Badge("CAMP")
    }
  }
}

extension Simulation<TwoGenerals> {
  var campaign: TwoGenerals.Campaign { witness(TwoGenerals.Campaign.self) }
}

extension TwoGenerals {
  /// What really happened at each dawn. A general who is down, or whose timing is off, misses the battle.
  struct Campaign: Witness {
    /// The decisions that were made at about the same time.
    struct Dawn: Sendable {
      let time: Instant
      fileprivate(set) var generals: [NodeID] = []
      fileprivate(set) var attackers: [NodeID] = []
      /// The generals whose rules didn't allow an attack, whatever had arrived.
      fileprivate(set) var abstainers: [NodeID] = []

      /// Returns the general who attacked alone, once it's too late for the other one to join in.
      func loneAttacker(at now: Instant) -> NodeID? {
        let isOver = generals.count > 1 || now - time > Campaign.battleLength
        return isOver && attackers.count == 1 ? attackers[0] : nil
      }
    }

    /// How far apart two attacks can be and still count as one: half an hour, on the generals' scale.
    static let battleLength = Duration.milliseconds(500)

    private(set) var latestDawn: Dawn?
    /// The number of dawns at which both generals decided.
    private(set) var jointDawnCount = 0
    private(set) var victoryCount = 0
    /// The number of nights that have ended for the general who's furthest along.
    private(set) var nightCount = 0
    /// The latest night that either general has reached, and how many of its messages were delivered.
    private(set) var exchange = (night: 0, deliveredCount: 0)
    private var earlierLoneAttacks: [Instant] = []
    private var nightsWithoutVictory = 0
    /// When the latest night ended, unless it brought a victory.
    private var unwonDawn: Instant?

    /// Returns how many nights have ended without a joint attack, once it's too late for one.
    func wastedNightCount(at now: Instant) -> Int {
      guard let unwonDawn, now - unwonDawn <= Self.battleLength else { return nightsWithoutVictory }
      return nightsWithoutVictory - 1
    }

    /// Returns the times of the dawns at which one general attacked alone, oldest first.
    func loneAttacks(at now: Instant) -> [Instant] {
      guard let latestDawn, latestDawn.loneAttacker(at: now) != nil else { return earlierLoneAttacks }
      return earlierLoneAttacks + [latestDawn.time]
    }

    mutating func observe(_ step: Step<General>) {
      let disk = step.process.disk
      if (disk.night, disk.lastReceived) > exchange { exchange = (disk.night, disk.lastReceived) }
      guard case .timer(.dawn) = step.trigger else { return }
      if disk.dawnCount > nightCount {
        nightCount = disk.dawnCount
        nightsWithoutVictory += 1
        unwonDawn = step.time
      }
      var dawn = latestDawn ?? Dawn(time: step.time)
      if step.time - dawn.time > Self.battleLength || dawn.generals.contains(step.node) {
        if dawn.attackers.count == 1 { earlierLoneAttacks.append(dawn.time) }
        dawn = Dawn(time: step.time)
      }
      dawn.generals.append(step.node)
      if step.process.requiredNumber == nil { dawn.abstainers.append(step.node) }
      if dawn.generals.count == 2 { jointDawnCount += 1 }
      if disk.decision == true {
        dawn.attackers.append(step.node)
        if dawn.attackers.count == 2 {
          victoryCount += 1
          nightsWithoutVictory = wastedNightCount(at: step.time)
          unwonDawn = nil
        }
      }
      latestDawn = dawn
    }
  }
}
