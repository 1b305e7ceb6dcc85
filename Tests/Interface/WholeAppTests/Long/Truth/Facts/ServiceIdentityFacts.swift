import Engine

@testable import Systems

extension ServiceIdentity: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} private record|records stolen", .total, equals: { $0.stolenRecordCount }),
      Fact("{n} check|checks on each call", .lasting) { said, evidence in
        let levels = ["nothing", "caller", "token", "scoped"]
        let endpointCount = evidence.global("endpoints") == .bool(true) ? 1 : 0
        return said.counts[0] - endpointCount == levels.firstIndex(of: evidence.global("check").unquotedText)
      },
      Fact("allowlist profile") { $1.global("check").unquotedText != "nothing" },
      Fact("billing gave recs a card") { $1.thefts.last?.words[1].text == "billing" },
      Fact("profile fetched the card for recs") { $1.thefts.last?.words[1].text == "profile" },
      Fact("recs reused a user's token") { _, evidence in
        guard let theft = evidence.thefts.last, theft.words[1].text == "profile" else { return false }
        return evidence.world.history.prefix(theft.number)
          .contains { $0.kind == "home" && $0.words[1].text == theft.words[3].text }
      },
      Fact("the caller isn't on") { $1.hasDenied("caller") },
      Fact("the caller isn't allowed to use") { $1.hasDenied("endpoint") },
      Fact("the caller has no token") { $1.hasDenied("token") },
      Fact("the token has expired") { $1.hasDenied("time") },
      Fact("token can't get") { $1.hasDenied("scope") },
    ]
  }

  static var scripts: [[String]] {
    [
      [
        "set workload off", "set check nothing", "op recs ask billing card ben", "wait 1s",
        "set check caller",
        "wait 1s", "set check scoped", "wait 1s", "crash recs", "restart recs", "wait 1s",
      ],
      ["set workload off", "set check nothing", "op recs ask profile card ben", "wait 1s"],
      [
        "set workload off", "set check token", "op gateway home ben", "wait 1s",
        "op recs ask profile card ben", "wait 1s",
      ],
      ["set workload off", "set check caller", "op recs ask billing card ben", "wait 1s"],
      ["set workload off", "set check caller", "op recs ask profile movies ben", "wait 1s"],
      ["set workload off", "set endpoints on", "op recs ask profile card ana", "wait 1s"],
      ["set workload off", "clock profile +9s", "op gateway account ana", "wait 1s"],
    ]
  }
}

extension Evidence {
  /// The intruder's successful requests for credit cards.
  fileprivate var thefts: [Engine.Operation] {
    world.history.filter {
      $0.kind == "ask" && $0.words[2].text == "card" && $0.output?.unquotedText.first?.isNumber == true
    }
  }

  /// How many different cards and lists of movies the intruder has asked for and received.
  fileprivate var stolenRecordCount: Int {
    let movies = world.history.filter {
      $0.kind == "ask" && ["Alien", "Up"].contains($0.output?.unquotedText)
    }
    return Set((thefts + movies).map { [$0.words[2].text, $0.words[3].text] }).count
  }

  /// Returns whether some service's latest denial was for this reason.
  fileprivate func hasDenied(_ reason: String) -> Bool {
    let notes = trace(.note)
    return nodes.contains { node in notes.last { $0.node == node }?.noteWords.last == reason }
  }
}
