import Engine

@testable import Systems

extension FactoryFloor: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} sensor reading|readings lost", .total) { said, evidence in
        let count = evidence.trace(.lost).count { $0.message?.kind == "frame" } + evidence.unparsedCount
        let missing = evidence.field("missing", of: evidence.nodes[4]).int ?? 0
        return evidence.keepsEveryReading ? said.counts[0] == count : said.counts[0] >= max(count, missing)
      },
      Fact("couldn't be parsed") { $1.unparsedCount > 0 },
      Fact("buffer overflow") { $1.global("buffer").int ?? 0 < 600 },
      Fact("{time} of fire without a siren", .lasting) {
        $0.times[0].isRounded(
          from: $1.isOnFire ? max(.zero, ($1.firstSiren ?? $1.now) - $1.fireStart) : .zero)
      },
      Fact("no fire") { !$1.isOnFire },
      Fact("and counting") { $1.firstSiren == nil },
      Fact("then it sounded") { $1.firstSiren != nil },
      Fact("false alarm") { _, evidence in
        let frames = evidence.trace(.send).compactMap { $0.payload?.description }
        return frames.contains { $0.contains("temp=392") } && !frames.contains { $0.contains("01C2") }
      },
      Fact("can't parse {node}") { said, evidence in
        let format = "v\(evidence.field("version", of: said.nodes[0]))"
        let isUnsupported = ![format, "both"].contains(evidence.global("reads").unquotedText)
        return evidence.running.contains(said.nodes[0]) && evidence.running.contains(evidence.gateway)
          && (isUnsupported || evidence.global("tolerant") == .bool(false))
      },
      Fact("the siren is waiting for the cloud") { _, evidence in
        evidence.firstSiren == nil
          && evidence.field("ovens", of: evidence.gateway).unquotedText.contains("450")
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set fire_at 1s", "wait 2s", "crash s1", "restart s1", "wait 10ms", "set fire_at 0s", "wait 1s"],
      ["set fire_at 1s", "wait 2s", "crash gateway wipe", "wait 1s", "restart gateway", "wait 1s"],
      ["set rule cloud", "set fire_at 1s", "cut s1-gateway", "wait 2s"],
      ["set reads v2", "wait 1s", "crash s1", "wait 1s"],
      ["set resend off", "cut gateway-cloud", "wait 2s", "heal", "wait 1s"],
      ["set buffer 5", "cut gateway-cloud", "wait 3s"],
    ]
  }
}

extension Evidence {
  fileprivate var gateway: NodeID { nodes[3] }
  fileprivate var fireStart: Instant { .zero + (global("fire_at").time ?? .zero) }
  fileprivate var isOnFire: Bool { fireStart > .zero && fireStart <= now }
  fileprivate var firstSiren: Instant? { trace(.note).first { $0.noteWords.first == "sounds" }?.time }
  fileprivate var unparsedCount: Int { trace(.note).count { $0.noteWords.contains("parse") } }

  /// Whether a reading that the gateway has parsed is sure to reach the cloud.
  fileprivate var keepsEveryReading: Bool {
    global("resend") == .bool(true) && global("buffer").int ?? 0 >= 600 && !hasWipeInFaultTable
  }
}
