import Engine

/// The Byzantine generals problem: despite a traitor, all loyal generals must make the same decision, and
/// must obey a loyal commander.
///
/// The algorithm is in `ByzantineGeneral.swift`.
///
/// There's a battle every second. The first node is the commander, and the others are its lieutenants.
struct ByzantineGenerals: System {
  enum Order: String, CaseIterable, Sendable { case attack, retreat }

  /// Which generals are traitors.
  enum Traitor: String, CaseIterable, Sendable { case nobody, commander, bob, both }

  /// What a lieutenant does when there's no majority. `obey` follows the order it got from the commander.
  enum TieBreaker: String, CaseIterable, Sendable { case retreat, attack, obey }

  /// What a traitor tells one lieutenant.
  enum Lie: String, CaseIterable, Sendable { case attack, retreat, nothing, random }

  var generalCount = 4
  var traitor = Traitor.bob
  var toAnn = Lie.random
  var toBob = Lie.random
  var toCal = Lie.random
  var order = Order.attack
  var tieBreaker = TieBreaker.retreat
  var isSigned = false

  init() {}

  static let description = SystemDescription(
    name: "byzantine-generals", version: 3, title: "Byzantine generals",
    summary: "A commander and the lieutenants must all attack or all retreat, but one of them is a traitor.",
    sources: ["Lamport, Shostak & Pease, The Byzantine Generals Problem, ACM TOPLAS 4(3), 1982"],
    omissions:
      "the extra rounds needed for more traitors, PBFT's tolerance of delays (a late message counts as "
      + "missing), and the math behind signatures",
    algorithmFile: "Systems/ByzantineGenerals/ByzantineGeneral.swift",
    nodes: ["commander", "ann", "bob", "cal"], accepts: .defaultNames)

  static let latency = Duration.milliseconds(200)

  static let parameters: [Parameter<Self>] = [
    .choice("traitor", \.traitor, "who lies: nobody, commander, bob, or both of them"),
    .choice("to_ann", label: "Lie to ann", \.toAnn, "what a traitor tells ann"),
    .choice("to_bob", label: "Lie to bob", \.toBob, "what a traitor tells bob"),
    .choice("to_cal", label: "Lie to cal", \.toCal, "what a traitor tells cal"),
    .choice("order", \.order, "what a loyal commander orders"),
    .choice("tie", label: "On a tie", \.tieBreaker, "what a lieutenant does without a majority"),
    .flag(
      "signed", label: "Signed orders", \.isSigned, "whether orders must carry the commander's signature"),
    .nodes("generals", \.generalCount, 3...4, "how many generals there are, including the commander"),
  ]

  static let metrics = [
    Metric("traitors", .int, "how many generals are set to lie", needsGlobalView: true) { run in
      .int(run.replicas.count { !run.system.isLoyal($0.id) })
    },
    Metric<Self>(
      "betrayed", .bool, "whether one loyal general attacks while another retreats", needsGlobalView: true
    ) {
      .bool(!agree($0.replicas.compactMap(\.process)))
    },
  ]

  /// The paper's two interactive consistency conditions, IC1 and IC2.
  static let invariants = [
    Invariant<General>("all loyal lieutenants agree") { agree($0.filter { !$0.isCommander }) },
    Invariant<General>("loyal lieutenants obey a loyal commander") { generals in
      guard let commander = generals.first(where: \.isCommander) else { return true }
      return generals.allSatisfy { agree([commander, $0]) }
    },
  ]

  static let progressProperties = [
    ProgressProperty<General>("a general decides", atLeastEvery: .seconds(2)) {
      $0.reduce(0) { $0 + $1.decisionCount }
    }
  ]

  static let survives = [FaultKind.duplicate]
  static let defaultRecoveryTime = Duration.seconds(2)

  var unmetAssumption: String? {
    generalCount > 3 || isSigned || traitor == .nobody
      ? nil : "without signatures, tolerating one traitor takes four generals"
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> General {
    General(id, nodes, self)
  }

  func reconfigure(_ node: inout General) { node.settings = self }

  /// Returns false if one general attacks while another retreats in the same battle.
  private static func agree(_ generals: [General]) -> Bool {
    !generals.contains { general in
      general.decision == .attack
        && generals.contains { $0.battle == general.battle && $0.decision == .retreat }
    }
  }

  func isLoyal(_ id: NodeID) -> Bool {
    switch traitor {
    case .nobody: true
    case .commander: id.index != 0
    case .bob: id.index != 2
    case .both: id.index != 0 && id.index != 2
    }
  }
}

extension ByzantineGenerals.General {
  static let fields: [NodeField<Self>] = [
    NodeField(
      "votes", .text, "a letter from each other general: A attack, R retreat, X forged, ? nothing"
    ) { $0.isCommander ? .none : .text($0.peers.map($0.vote).map(\.letter).joined(separator: " ")) },
    NodeField("decision", .text, "on a loyal general: attack or retreat, once it has decided") { node in
      node.decision.map { .text($0.rawValue) } ?? .none
    },
    NodeField("caught", .node, "the traitors that signatures have exposed in this battle") {
      $0.exposedTraitor.map(Value.node) ?? .none
    },
    NodeField("loyal", .bool, "whether it follows the protocol in this battle") { .bool($0.isLoyal) },
    NodeField("tricks", .int, "how many different ways it has lied in past battles") {
      .int($0.pastLies.count)
    },
  ]

  var badge: Badge { isLoyal ? Badge() : Badge("LIAR", tone: .bad) }
}
