import Checkers
import Engine
import Sampling
import Testing

/// Returns the name of the first finding for each consistency model that the history violates.
private func violations(_ timeline: String) throws -> [Consistency: String] {
  var names: [Consistency: String] = [:]
  for consistency in Consistency.allCases {
    names[consistency] = try consistency.check(timeline).findings.first?.name
  }
  return names
}

private func finding(_ consistency: Consistency, _ timeline: String) throws -> Finding {
  try #require(try consistency.check(timeline).findings.first, "\(consistency): Timeline(\"\(timeline)\")")
}

@Suite struct ClassicHistoryTests {
  @Test(arguments: [
    "a wx1, a wx2, b rx1", "a wx1, a ry-, b wy1, b rx-", "a wx1, b wy1, c rx1, c ry-, d ry1, d rx-",
  ])
  func `stale reads and disagreements about independent writes are causally consistent`(_ history: String)
    throws
  {
    #expect(try violations(history) == [:])
  }

  /// Ahamad et al. 1995: concurrent writes may be seen in different orders.
  @Test func `causal memory lets readers order concurrent writes differently`() throws {
    #expect(
      try violations("a wx1, b wx2, c rx1, c rx2, d rx2, d rx1") == [:])
  }

  @Test func `seeing an effect without its cause violates causal consistency`() throws {
    let history = "a wx1, b rx1, b wy1, c ry1, c rx-"
    #expect(
      try violations(history) == [
        .causal: "WriteCOInitRead", .writesFollowReads: "writes follow reads",
      ])
    #expect(
      try finding(.causal, history).explanation
        == "read x -> nil by c saw the initial value, although write x 1 by a causally precedes "
        + "it: read x -> 1 by b "
        + "saw write x 1 by a, and b issued read x -> 1 by b before write y 1 by b, and read y -> 1 by c "
        + "saw write y 1 by b, and c issued read y -> 1 by c before read x -> nil by c")
  }
}

@Suite struct ConsistencyViolationTests {
  /// A history that violates causal consistency, and the finding it should produce.
  struct Pattern {
    let history: String
    let name: String
    let calls: [Int]
    let key: String?
  }

  static let patterns: [Pattern] = [
    Pattern(history: "a rx1, a wx1", name: "CyclicCO", calls: [1, 0], key: "x"),
    Pattern(history: "a rx1, a wy1, b ry1, b wx1", name: "CyclicCO", calls: [1, 2, 3, 0], key: nil),
    Pattern(history: "a wx1, a wy1, b ry1, b rx-", name: "WriteCOInitRead", calls: [3, 0, 1, 2], key: "x"),
    Pattern(history: "a wx1, a wx2, b rx2, b rx1", name: "WriteCORead", calls: [3, 1, 2], key: "x"),
    Pattern(history: "a wx1, b wx2, c rx1, c rx2, c rx1", name: "CyclicHB", calls: [1, 0], key: "x"),
    Pattern(
      history: "a wx1, a wy1, b wy2, b rx-, b ry1, b ry2", name: "WriteHBInitRead", calls: [3, 0, 1, 2],
      key: "x"),
    Pattern(history: "a wx1, b rx2", name: "thin-air read", calls: [1], key: "x"),
    Pattern(history: "a wx1!, b rx1", name: "thin-air read", calls: [1, 0], key: "x"),
  ]

  @Test(arguments: patterns) func `each bad pattern of causal memory is reported by name`(_ pattern: Pattern)
    throws
  {
    let finding = try finding(.causal, pattern.history)
    let context: Comment = "Timeline(\"\(pattern.history)\"): \(finding.explanation)"
    #expect(finding.name == pattern.name, context)
    #expect(finding.calls == pattern.calls, context)
    #expect(finding.key == pattern.key.map { .text($0) }, context)
  }

  @Test func `a process that misses its own write violates read your writes`() throws {
    let history = "a wx1, a wx2, a rx1"
    #expect(
      try violations(history) == [
        .causal: "WriteCORead", .readYourWrites: "read your writes",
      ])
    let finding = try finding(.readYourWrites, history)
    #expect(
      finding.explanation
        == "a had issued write x 2, and then read x -> 1 by a saw an older version: a issued write x "
        + "1 by a before write x 2 by a")
    #expect(finding.calls == [1, 2, 0])
    #expect(finding.cycle.map(\.kind) == [.session, .process])
    #expect(
      try self.explanation(.readYourWrites, "a wx1, a rx-")
        == "a had issued write x 1, and then read x -> nil by a saw the initial value, as if nothing had "
        + "been written")
  }

  @Test func `reading an older value violates monotonic reads but not read your writes`() throws {
    let history = "a wx1, b rx1, b wx2, c rx2, c rx1"
    #expect(
      try violations(history) == [
        .causal: "WriteCORead", .monotonicReads: "monotonic reads",
      ])
    #expect(
      try explanation(.monotonicReads, history)
        == "c had seen write x 2 by b, and then read x -> 1 by c saw an older version: b had read 1 before "
        + "write x 2 by b")
  }

  @Test func `seeing a second write without the first violates monotonic writes`() throws {
    let history = "a wx1, a wy1, b ry1, b rx-"
    #expect(
      try violations(history) == [
        .causal: "WriteCOInitRead", .monotonicWrites: "monotonic writes",
      ])
    #expect(
      try explanation(.monotonicWrites, history)
        == "b had seen write y 1 by a, before which a had issued write x 1, and then read x -> nil by b "
        + "saw the initial value, as if nothing had been written")
    #expect(
      try explanation(.monotonicWrites, "a wx1, a wx2, b rx2, b rx1")
        == "b saw the writes of a in the wrong order: b had seen write x 2 by a, and then read x -> 1 by b "
        + "saw write x 1 by a, and a issued write x 1 by a before write x 2 by a")
  }

  @Test func `seeing a write without what its writer had read violates writes follow reads`() throws {
    let history = "a wx1, b rx1, b wy1, c ry1, c wz1, d rz1, d rx-"
    #expect(
      try violations(history) == [
        .causal: "WriteCOInitRead", .writesFollowReads: "writes follow reads",
      ])
    #expect(
      try explanation(.writesFollowReads, history)
        == "d had seen write z 1 by c, before which c had seen write y 1 by b, before which b had seen "
        + "write x 1 by a, and then read x -> nil by d saw the initial value, as if nothing had been written")
    #expect(
      try explanation(.writesFollowReads, "a rx2, a wx1, b rx1, b wx2").hasPrefix(
        "no version order puts every write after what its writer had read: "))
  }

  private func explanation(_ consistency: Consistency, _ history: String) throws -> String {
    try finding(consistency, history).explanation
  }
}

@Suite struct FalsePositiveTests {
  @Test func `writes by different processes aren't ordered by real time`() throws {
    #expect(try violations("a wx1, b wx2, c rx2, c rx1") == [:])
  }

  @Test(arguments: [
    "a wx1?, a rx-, a rx1", "a wx1?, a wx2, b rx2, b rx1", "a wx1!, a rx-", "a wx1, a rx-?",
    "a wx1?, a wy1, b ry1, b rx-", "a wx1, a rx1, a wx1, a rx1",
  ]) func `timed-out, failed and repeated calls don't cause false violations`(_ history: String) throws {
    #expect(try violations(history) == [:], "Timeline(\"\(history)\")")
  }

  @Test func `a timed-out write counts once a read has observed it`() throws {
    #expect(
      try violations("a wx1?, b rx1, b rx-") == [
        .causal: "WriteCOInitRead", .monotonicReads: "monotonic reads",
      ])
  }

  @Test func `a value written twice is attributed to whichever write fits`() throws {
    #expect(try violations("a wx1, a wx2, b wx1, c rx2, c rx1") == [:])
    let finding = try finding(.monotonicReads, "a wx1, b wx1, c rx1, c rx-")
    #expect(
      finding.explanation.hasSuffix(
        "(assuming that read x -> 1 by c saw write x 1 by a; no other choice works either)"))
  }
}

@Suite struct ConsistencyLimitTests {
  @Test func `hitting a bound makes the verdict unknown, and the report names the bound`() throws {
    let history = Timeline(
      (1...9).map { "a wx\($0), b rx\($0), b wy\($0), c ry\($0)" }.joined(separator: ", "))
    func unknownReason(_ bounds: Bounds) throws -> String? {
      try Consistency.causal.check(history.history, within: bounds).unknownReason
    }
    #expect(try unknownReason(Bounds(steps: 50)) == "the check reached its step limit")
    #expect(try unknownReason(Bounds(memory: 100)) == "the check reached its memory limit")
    for consistency in Consistency.allCases {
      let report = try consistency.check(
        Timeline("a wx1, a wx2, a wy1, b ry1, b rx1, b rx2").history, within: Bounds(steps: 0))
      #expect(report.verdict == .unknown, "\(consistency)")
    }
  }

  @Test func `too many ambiguous reads make the verdict unknown`() throws {
    let history = "a wx1, b wx1, " + Array(repeating: "c rx1", count: 11).joined(separator: ", ")
    let report = try Consistency.causal.check(history)
    #expect(report.verdict == .unknown)
    #expect(
      report.unknownReason?.hasPrefix(
        "values were written more than once, such as 1 to x, so it's unclear") == true
    )
  }

  @Test(.long) func `a typical sequential history is checked in few steps`() throws {
    var random = Random(seed: 7, stream: "store")
    var values: [Int: Value] = [:]
    var history = History(processes: ["a", "b", "c", "d", "e"])
    for index in 0..<200 {
      let key = Int(random.next() >> 40) % 3
      let isWrite = random.next() >> 63 == 0
      if isWrite { values[key] = .int(index) }
      history.calls.append(
        Call(
          process: Int(random.next() >> 40) % 5, isWrite ? "write" : "read", key: .int(key),
          input: isWrite ? .int(index) : .none, output: isWrite ? .none : values[key] ?? .none,
          invoked: 2 * index,
          returned: 2 * index + 1))
    }
    for consistency in Consistency.allCases {
      let report = try consistency.check(history, within: Bounds(steps: 2_000_000))
      #expect(report.verdict == .ok, "\(consistency), seed 7: \(report.unknownReason ?? "")")
    }
    let timedOutReport = try Consistency.causal.check(history, within: Bounds(hasTimedOut: { true }))
    #expect(timedOutReport.unknownReason == "the check timed out")
  }

  @Test func `get and put act as read and write, and a key can have an initial value`() throws {
    let history = History(
      [
        Call(process: 0, "get", key: .text("0"), output: .text(""), invoked: 0, returned: 1),
        Call(process: 0, "put", key: .text("0"), input: .text("x"), invoked: 2, returned: 3),
        Call(process: 0, "get", key: .text("0"), output: .text("x"), invoked: 4, returned: 5),
      ], processes: ["a"])
    for consistency in Consistency.allCases {
      #expect(try consistency.check(history, initial: { _ in .text("") }).verdict == .ok)
      #expect(try consistency.check(history).findings.map(\.name) == ["thin-air read"])
    }
  }

  @Test func `operations other than reads and writes are rejected`() {
    let history = History([Call(process: 0, "cas", invoked: 0, returned: 1)], processes: ["a"])
    #expect(throws: ConsistencyError.unsupportedOperation(function: "cas", callIndex: 0)) {
      try Consistency.causal.check(history)
    }
  }
}
