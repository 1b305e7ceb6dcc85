import HistoryAnalysis
import Checkers
import Engine
import Testing

/// A verdict comes from the cheapest proof that there is.
@Suite struct CheapestProofTests {
  /// Forty additions without an answer, and a read that no sum of them gives: 2⁴⁰ sums to try.
  private static let endless: [Call] =
    (0..<40).map { index in
      Call(
        process: index, "add", key: .text("endless"), input: .int(1 << (index + 1)), outcome: .unknown,
        invoked: index, returned: nil)
    } + [Call(process: 40, "read", key: .text("endless"), output: .int(1), invoked: 40, returned: 41)]
  private static func history(_ calls: [Call]) -> History {
    History(calls, processes: (0...50).map { "c\($0)" })
  }

  @Test func `one key without an order is the verdict, whatever the others would take`() throws {
    let lost = [
      Call(process: 41, "add", key: .text("lost"), input: .int(1), invoked: 42, returned: 43),
      Call(process: 42, "read", key: .text("lost"), output: .int(0), invoked: 44, returned: 45),
    ]
    let report = try Linearizability.check(Self.history(Self.endless + lost), model: .counter)
    #expect(report.verdict == .notOk && report.findings.map(\.key) == [.text("lost")])
    #expect(report.steps < 100_000)
  }

  @Test func `the keys may be checked in any order, and the report is the same`() throws {
    let calls = (0..<8).flatMap { (key: Int) -> [Call] in
      let place = 4 * key
      return [
        Call(process: 0, "add", key: .int(key), input: .int(1), invoked: place, returned: place + 1),
        Call(
          process: 0, "read", key: .int(key), output: .int(key % 3), invoked: place + 2,
          returned: place + 3),
      ]
    }
    let history = Self.history(calls)
    let one = try Linearizability.check(history, model: .counter)
    let other = try Linearizability.check(
      history, model: .counter,
      runParts: { count, report in
        (0..<count).reversed().map(report).reversed()
      })
    #expect(one == other && one.findings.count == 5)
  }

  @Test func `a bound on steps also ends a check of several keys`() throws {
    let ok = Call(process: 41, "add", key: .text("ok"), input: .int(1), invoked: 42, returned: 43)
    let report = try Linearizability.check(
      Self.history(Self.endless + [ok]), model: .counter, within: Bounds(steps: 100_000))
    #expect(report.verdict == .unknown && report.obstacle?.hasPrefix("key endless: ") == true)
  }

  /// A history with many writes without an answer, whose orders a search would try for hours.
  private func crowded(_ lines: String) throws -> Finding {
    let crowd = (0..<30).map { "\($0) :invoke :write \($0)\n\($0) :info :write \($0)\n" }.joined()
    let report = try Linearizability.check(try HistoryText.read(crowd + lines), model: .casRegister)
    #expect(report.verdict == .notOk && report.steps < 100_000)
    return try #require(report.findings.first)
  }

  @Test func `a read of what nobody wrote is told before any search`() throws {
    let finding = try crowded("50 :invoke :read nil\n50 :ok :read 777\n")
    #expect(finding.name == "thin-air read")
    #expect(finding.sentence == "read -> 777 by process 50 saw a value that nobody wrote")
    let typed = try crowded("50 :invoke :read nil\n50 :ok :read \"7\"\n")
    #expect(typed.sentence.hasSuffix("; 7 was written with a different type (number vs. string)"))
  }

  @Test func `a client that does not see its own write is told before any search`() throws {
    let finding = try crowded(
      """
      50 :invoke :write 100
      50 :ok :write 100
      50 :invoke :write 101
      50 :ok :write 101
      50 :invoke :read nil
      50 :ok :read 100
      """)
    #expect(finding.name == "read your writes")
    #expect(finding.linearization?.stuck == finding.calls.last)
  }

  @Test func `a read from before the write, and one that goes back, have their names`() throws {
    let future = try crowded(
      "50 :invoke :read nil\n50 :ok :read 100\n50 :invoke :write 100\n50 :ok :write 100\n")
    #expect(future.name == "future read")
    let back = try crowded(
      """
      50 :invoke :write 100
      50 :ok :write 100
      50 :invoke :write 101
      51 :invoke :read nil
      51 :ok :read 101
      51 :invoke :read nil
      51 :ok :read 100
      """)
    #expect(back.name == "monotonic reads")
  }

  @Test func `a register whose values differ needs no search to be right`() throws {
    let calls = (0..<200).flatMap { (number: Int) -> [Call] in
      let place = 3 * number
      return [
        Call(process: 0, "write", input: .int(number), outcome: .unknown, invoked: place, returned: nil),
        Call(process: 1, "read", output: .int(number), invoked: place + 1, returned: place + 2),
      ]
    }
    let report = try Linearizability.check(Self.history(calls), model: .register)
    #expect(report.verdict == .ok && report.steps == 0)
  }
}
