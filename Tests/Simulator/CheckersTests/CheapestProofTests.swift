import Checkers
import Engine
import Sampling
import Testing

/// The checker reaches its verdict by the cheapest means available.
@Suite struct CheapestProofTests {
  /// Forty timed-out appends and a read that has one of them twice, leaving 40! orders to try.
  private static let intractableCalls: [Call] =
    (0..<40).map { index in
      Call(
        process: index, "append", key: .text("endless"), input: .int(index), outcome: .unknown,
        invoked: index, returned: nil)
    } + [
      Call(
        process: 40, "read", key: .text("endless"), output: .list(([0] + (0..<40)).map(Value.int)),
        invoked: 40, returned: 41)
    ]

  private static func history(_ calls: [Call]) -> History {
    History(calls, processes: (0...50).map { "c\($0)" })
  }

  @Test func `a violation on one key ends the check without waiting for harder keys`() throws {
    let lostUpdate = [
      Call(process: 41, "append", key: .text("lost"), input: .int(1), invoked: 42, returned: 43),
      Call(process: 42, "read", key: .text("lost"), output: .list([]), invoked: 44, returned: 45),
    ]
    let report = try Linearizability.check(Self.history(Self.intractableCalls + lostUpdate), model: .log)
    #expect(report.verdict == .notOk && report.findings.map(\.key) == [.text("lost")])
    #expect(report.steps < 100_000)
  }

  @Test func `the report doesn't depend on the order in which keys are checked`() throws {
    let calls = (0..<8).flatMap { (key: Int) -> [Call] in
      let position = 4 * key
      return [
        Call(process: 0, "append", key: .int(key), input: .int(1), invoked: position, returned: position + 1),
        Call(
          process: 0, "read", key: .int(key), output: .list([.int(key % 3)]), invoked: position + 2,
          returned: position + 3),
      ]
    }
    let history = Self.history(calls)
    let forwardReport = try Linearizability.check(history, model: .log)
    let backwardReport = try Linearizability.check(
      history, model: .log,
      runBatch: { count, report in
        (0..<count).reversed().map(report).reversed()
      })
    #expect(forwardReport == backwardReport && forwardReport.findings.count == 5)
  }

  @Test(.long) func `the step bound applies to a check of several keys`() throws {
    let validCall = Call(process: 41, "append", key: .text("ok"), input: .int(1), invoked: 42, returned: 43)
    let report = try Linearizability.check(
      Self.history(Self.intractableCalls + [validCall]), model: .log, within: Bounds(steps: 100_000))
    #expect(report.verdict == .unknown && report.unknownReason?.hasPrefix("key endless: ") == true)
  }

  /// Prepends enough timed-out writes that a full search would take hours, and returns the first finding.
  private func findingAfterTimeouts(_ lines: String) throws -> Finding {
    let timeouts = (0..<30).map { "\($0) :invoke :write \($0)\n\($0) :info :write \($0)\n" }.joined()
    let report = try Linearizability.check(try HistoryText.read(timeouts + lines), model: .etcdRegister)
    #expect(report.verdict == .notOk && report.steps < 100_000)
    return try #require(report.findings.first)
  }

  @Test func `a thin-air read is detected without a full search`() throws {
    let finding = try findingAfterTimeouts("50 :invoke :read nil\n50 :ok :read 777\n")
    #expect(finding.name == "thin-air read")
    #expect(finding.explanation == "read -> 777 by process 50 saw a value that nobody wrote")
    let typeMismatch = try findingAfterTimeouts("50 :invoke :read nil\n50 :ok :read \"7\"\n")
    #expect(typeMismatch.explanation.hasSuffix("; 7 was written with a different type (number vs. string)"))
  }

  @Test func `a client that misses its own write is detected without a full search`() throws {
    let finding = try findingAfterTimeouts(
      """
      50 :invoke :write 100
      50 :ok :write 100
      50 :invoke :write 101
      50 :ok :write 101
      50 :invoke :read nil
      50 :ok :read 100
      """)
    #expect(finding.name == "read your writes")
    #expect(finding.linearization?.stuckCall == finding.calls.last)
  }

  @Test func `future reads and non-monotonic reads are reported by name`() throws {
    let futureRead = try findingAfterTimeouts(
      "50 :invoke :read nil\n50 :ok :read 100\n50 :invoke :write 100\n50 :ok :write 100\n")
    #expect(futureRead.name == "future read")
    let nonMonotonicRead = try findingAfterTimeouts(
      """
      50 :invoke :write 100
      50 :ok :write 100
      50 :invoke :write 101
      51 :invoke :read nil
      51 :ok :read 101
      51 :invoke :read nil
      51 :ok :read 100
      """)
    #expect(nonMonotonicRead.name == "monotonic reads")
  }

  @Test func `a register with unique values is proven linearizable without a search`() throws {
    let calls = (0..<200).flatMap { (number: Int) -> [Call] in
      let position = 3 * number
      return [
        Call(process: 0, "write", input: .int(number), outcome: .unknown, invoked: position, returned: nil),
        Call(process: 1, "read", output: .int(number), invoked: position + 1, returned: position + 2),
      ]
    }
    let report = try Linearizability.check(Self.history(calls), model: .register)
    #expect(report.verdict == .ok && report.steps == 0)
  }
}
