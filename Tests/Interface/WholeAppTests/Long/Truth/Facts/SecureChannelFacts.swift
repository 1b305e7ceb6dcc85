import Engine

@testable import Systems

extension SecureChannel: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} fraudulent payment|payments", .total, equals: { $0.fraudulentPayments.count }),
      Fact("{n} dollar|dollars paid in all", .total, equals: { $0.payments.reduce(0, +) }),
      Fact("paid the same order again") { $1.fraudulentPayments.contains(where: $1.orders.contains) },
      Fact("couldn't detect the tampering") { !$1.fraudulentPayments.allSatisfy($1.orders.contains) },
      Fact("bank last got amount {word} paid {n}") { said, evidence in
        Int(said.words[0], radix: 2) == said.counts[0]
          && evidence.lastVerdict == ["pays", "\(said.counts[0])"]
      },
      Fact("seq and amount covered by the MAC") { $1.global("mac_seq") == .bool(true) },
      Fact("computes another MAC") { $1.lastVerdict.contains("MAC") },
      Fact("accepts {n}") { $1.lastVerdict == ["pays", "\($0.counts[0])"] },
      Fact("last paid {n}") { $1.payments.last == $0.counts[0] },
      Fact("the MAC doesn't match") { $1.lastVerdict.contains("MAC") },
      Fact("the sequence number is old") { $1.lastVerdict.contains("already") },
      Fact("reads {n}") { $1.field("reads", of: NodeID(1)).unquotedText == "\($0.counts[0])" },
    ]
  }

  static var scripts: [[String]] {
    let payment = ["set workload off", "op ana pay 7", "wait 1s"]
    let replay = ["op eve send", "wait 1s"]
    return [
      payment + ["crash bank wipe", "restart bank"] + replay + [
        "crash bank wipe", "restart bank", "wait 1s",
      ],
      ["set mac_seq off"] + payment + ["op eve renumber"] + replay + ["op eve flip 1"] + replay,
      ["set protection plain"] + payment + ["op eve flip 8"] + replay,
      // ana reuses a sequence number, but her order is new.
      ["set protection mac"] + payment + ["crash ana wipe", "restart ana", "op ana pay 9", "wait 1s"],
    ]
  }
}

extension Evidence {
  fileprivate var orders: [Int] {
    world.history.filter { $0.kind == "pay" }.compactMap { Int($0.words[1].text) }
  }

  fileprivate var payments: [Int] { notes(startingWith: "pays").compactMap { Int($0[1]) } }

  fileprivate var lastVerdict: [String] { trace(.note).last?.noteWords ?? [] }

  /// The amounts that the bank paid, other than one legitimate payment for each order.
  fileprivate var fraudulentPayments: [Int] {
    var payments = payments
    for order in orders {
      if let index = payments.firstIndex(of: order) { payments.remove(at: index) }
    }
    return payments
  }
}
