import Engine

/// A channel through an attacker who can read, modify and replay messages. Each attack needs its own defense.
///
/// The algorithm is in `SecureChannelParty.swift`.
///
/// Each level of `protection` adds one defense. `encrypted` hides the amount with a stream cipher, and `mac`
/// adds a message authentication code. With `numbered`, the bank only pays an order whose sequence number is
/// higher than that of every order it has paid. The classic mistakes are a MAC that doesn't cover the
/// sequence number (`mac_seq off`) and a bank that forgets the highest sequence number in a crash
/// (`persist off`).
///
/// The attacker controls the network but cannot break the cryptography (the Dolev-Yao model), and can also
/// flip bits. Sequence numbers follow §3.4.3 of RFC 4303, with a window of one.
struct SecureChannel: System {
  /// How orders are protected. Each level includes the ones before it.
  enum Protection: String, CaseIterable, Sendable { case plain, encrypted, mac, numbered }

  var protection = Protection.numbered
  var macCoversNumber = true
  var persistsNumber = true

  init() {}

  static let description = SystemDescription(
    name: "secure-channel", version: 4, title: "Secure channels",
    summary: "ana sends payment orders to her bank through eve, who can read, modify and replay them.",
    sources: [
      "Dolev & Yao, On the Security of Public Key Protocols, IEEE Trans. Inf. Theory 29(2), 1983",
      "Bellare & Namprempre, Authenticated Encryption, ASIACRYPT 2000",
      "Kent, IP Encapsulating Security Payload, RFC 4303, 2005",
    ],
    omissions:
      "key exchange, certificates, receipts, closing the connection after a gap or a forgery as TLS does, "
      + "and strong cryptography (the cipher and MAC are toys)",
    algorithmFile: "Systems/SecureChannel/SecureChannelParty.swift",
    nodes: ["ana", "eve", "bank"], examples: ["pay 100", "flip 128", "renumber", "send"])

  static let latency = Duration.milliseconds(100)

  static let labels = Labels([.choice("mac"): "MAC", .field("seq"): "sequence number"])

  static let parameters: [Parameter<Self>] = [
    .choice("protection", \.protection, "how orders are protected; each level includes those before it"),
    .flag(
      "mac_seq", label: "Sequence in MAC", \.macCoversNumber,
      "whether the MAC of a numbered order also covers its sequence number"),
    .flag(
      "persist", label: "Save to disk", \.persistsNumber,
      "whether the bank stores the highest sequence number on disk"),
  ]

  static let metrics: [Metric<Self>] = [
    Metric("altered", .int, "payments whose amount was tampered with", needsGlobalView: true) {
      .int($0.ledger.alteredCount)
    },
    Metric("repeated", .int, "replayed payments", needsGlobalView: true) {
      .int($0.ledger.replayedCount)
    },
  ]

  static let invariants: [Invariant<Party>] = [
    .atEachNode("an eavesdropper can't read any amount") { $0.capturedOrder?.isEncrypted ?? true },
    .atEachNode("the bank pays only amounts that were ordered") { $0.ledger.alteredCount == 0 },
    .atEachNode("the bank never pays an order twice") { $0.ledger.replayedCount == 0 },
  ]

  static let survives = FaultKind.allCases.filter { $0 == .corrupt || FaultKind.defaultKinds.contains($0) }

  static let messageCorruption: MessageCorruption<Party>? = { content, random in
    guard case .message(.order(var order)) = content else { return content }
    order.bits ^= UInt8(1) << random.below(8)
    return .message(.order(order))
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Party.Disk>) -> Party {
    let role: Party.Role =
      switch id {
      case nodes.last: .bank
      case nodes.first: .customer
      default: .attacker
      }
    guard case .restart(let disk) = power else { return Party(role, self, Party.Disk()) }
    return Party(role, self, disk)
  }

  func reconfigure(_ node: inout Party) { node.settings = self }

  /// An action by the customer (`pay`) or by the attacker (all others).
  enum Request: ClientRequest {
    case pay(UInt8), flip(UInt8), renumber, send

    static var usages: [Usage] {
      [
        Usage("pay", ["VALUE"], "the customer orders a payment of up to 255"),
        Usage("flip", ["BIT"], "the attacker flips the bit worth 1, 2, 4, ... or 128 in her copy"),
        Usage("renumber", [], "the attacker increments her copy's sequence number"),
        Usage("send", [], "the attacker sends her copy to the bank"),
      ]
    }

    init?(words: [Word]) {
      let byte = words.last.flatMap { UInt8($0.text) }
      switch (words.first?.text, words.count, byte) {
      case ("pay", 2, let amount?): self = .pay(amount)
      case ("flip", 2, let bit?) where bit.nonzeroBitCount == 1: self = .flip(bit)
      case ("renumber", 1, _): self = .renumber
      case ("send", 1, _): self = .send
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension SecureChannel.Party {
  static let fields: [NodeField<Self>] = [
    NodeField("bits", .text, "the latest amount in binary, as this node sees it") {
      ($0.capturedOrder?.bits ?? $0.lastAmount).map(SecureChannel.binaryValue) ?? .none
    },
    NodeField("amount", .int, "on the customer: the latest amount") { node in
      guard node.role == .customer, let amount = node.lastAmount else { return .none }
      return .int(Int(amount))
    },
    NodeField(
      "reads", .text, "on the attacker: the amount in her copy, or ??? if it is encrypted"
    ) { node in node.capturedOrder.map { .text($0.isEncrypted ? "???" : String($0.bits)) } ?? .none },
    NodeField("paid", .list(.int), "on the bank: the last eight amounts it paid") {
      $0.role == .bank ? .list($0.disk.paid) : .none
    },
    NodeField(
      "seq", .int, "the sequence number of the latest order or the copy, or the highest one paid"
    ) {
      .int($0.capturedOrder?.sequenceNumber ?? $0.highestSequenceNumber)
    },
    NodeField(
      "verdict", .symbol(["ok", "forged", "replayed"]), "on the bank: its verdict on the latest order"
    ) { node in node.verdict.map { .text($0.rawValue) } ?? .none },
  ]

  var badge: Badge {
    Badge(role == .attacker ? "YOU" : "", tone: ledger.fraudCount > 0 ? .bad : .plain)
  }
}

extension Simulation<SecureChannel> {
  var ledger: SecureChannel.Ledger {
    latestProcess(at: NodeID(roster.nodes.count - 1))?.ledger ?? SecureChannel.Ledger()
  }
}
