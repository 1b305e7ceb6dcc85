import Engine

@testable import Systems

extension UDPAndTCP: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of {n} messages received", .total) { said, evidence in
        let sentCount = evidence.trace(.send).compactMap(\.number).max() ?? 0
        // TCP can't send anything until it has a connection.
        return said.counts[0] == Set(evidence.reads).count && said.counts[1] >= max(sentCount, said.counts[0])
          && said.counts[1] <= max(sentCount, evidence.trace(.timer).count, evidence.global("count").int ?? 0)
      },
      Fact("{n} out of sequence", .total) { said, evidence in
        let reads = evidence.reads
        let misplacedCount = reads.indices.count { reads[$0] <= reads[..<$0].max() ?? 0 }
        return said.counts[0] == misplacedCount + (reads.max() ?? 0) - Set(reads).count
      },
      Fact("received over TCP") { _, evidence in
        !evidence.trace(.send).contains { $0.message?.kind == "datagram" }
      },
      Fact("{n} arrived twice") { said, evidence in evidence.reads.count { $0 == said.counts[0] } > 1 },
      Fact("{n} arrived out of order") { said, evidence in
        evidence.reads.drop { $0 <= said.counts[0] }.contains(said.counts[0])
      },
      Fact("{n} is late or lost") { !$1.reads.contains($0.counts[0]) && $0.counts[0] < $1.reads.max() ?? 0 },
      Fact("a new connection resent message {n}") { said, evidence in
        evidence.reads.count { $0 == said.counts[0] } > 1 && evidence.arrivedInSegment(said.counts[0])
      },
      Fact("TCP holds back message {n}") { said, evidence in
        evidence.arrivedInSegment(said.counts[0])
          && evidence.trace(.receive).last { $0.node == NodeID(1) }?.message?.kind != "reset"
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 210ms", "duplicate n1>n2 datagram#1", "wait 100ms", "set transport tcp", "wait 500ms"],
      ["wait 1500ms", "crash n1", "restart n1", "wait 500ms"],
      ["set transport tcp", "wait 1500ms", "crash n1", "restart n1", "wait 1s"],
      ["set transport tcp", "set rto 5s", "drop n1>n2 segment#2", "wait 1s", "wait 680ms", "wait 1s"],
    ]
  }
}

extension Evidence {
  /// The numbers that the receiver's application has read, in order.
  fileprivate var reads: [Int] {
    notes(startingWith: "reads").compactMap { Int($0[1]) }
  }

  fileprivate func arrivedInSegment(_ number: Int) -> Bool {
    trace(.receive).contains { $0.message?.kind == "segment" && $0.number == number }
  }
}

extension TraceEntry {
  /// The number that a datagram or a segment carries.
  fileprivate var number: Int? {
    ["datagram", "segment"].contains(message?.kind) ? payload?.parts.first?.value.int : nil
  }
}
