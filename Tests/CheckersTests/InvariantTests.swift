import HistoryAnalysis
import Checkers
import Testing

/// Formats a successful operation as two lines of Jepsen's `history.txt`.
private func completed(_ function: String, _ value: String) -> String {
  "0 :invoke :\(function) \(function == "read" ? "nil" : value)\n0 :ok :\(function) \(value)\n"
}

extension Report {
  fileprivate var violations: [String] { findings.filter { !$0.isAllowed }.map(\.name) }
  fileprivate subscript(name: String) -> Int? { counts.first { $0.name == name }?.value }
}

@Suite struct SetFullTests {
  private let twoAdds = completed("add", "1") + completed("add", "2")

  private func check(_ text: String, isLinearizable: Bool = false) throws -> Report {
    try SetFull(isLinearizable: isLinearizable).check(HistoryText.read(text))
  }

  @Test func `elements in the last read are stable, and later ones were never read`() throws {
    let report = try check(
      twoAdds + completed("read", "#{1 2}") + completed("add", "3"), isLinearizable: true)
    #expect(report.verdict == .ok && report.findings.isEmpty)
    #expect(report["attempted"] == 3 && report["stable"] == 2 && report["never-read"] == 1)
  }

  @Test func `an acknowledged element missing from the last read is lost`() throws {
    let report = try check(twoAdds + completed("read", "[1 2]") + completed("read", "[2]"))
    #expect(report.verdict == .notOk && report.violations == ["lost"] && report["lost"] == 1)
    #expect(report.findings.first?.calls == [0, 3])
  }

  @Test func `an add that timed out counts only once a read has seen it`() throws {
    let start = twoAdds + "1 :invoke :add 3\n1 :info :add 3\n"
    #expect(try check(start + completed("read", "[1 2]")).verdict == .ok)
    #expect(
      try check(start + completed("read", "[1 2 3]") + completed("read", "[1 2]")).violations == ["lost"])
  }

  @Test func `a stale read violates only linearizability`() throws {
    let text = twoAdds + completed("read", "[1]") + completed("read", "[1 2]")
    #expect(try check(text).verdict == .ok && check(text)["stale"] == 1)
    #expect(try check(text, isLinearizable: true).violations == ["stale"])
  }

  @Test func `a read may miss an add that it overlaps`() throws {
    let text = twoAdds + "1 :invoke :read nil\n" + completed("add", "3") + "1 :ok :read [1 2]\n"
    let report = try check(text, isLinearizable: true)
    #expect(report.verdict == .ok && report["never-read"] == 1)
  }

  @Test func `the last read is the one that was invoked last`() throws {
    let slowRead = twoAdds + "1 :invoke :read nil\n"
    #expect(try check(slowRead + completed("read", "[1 2]") + "1 :ok :read [1]").verdict == .ok)
    #expect(try check(slowRead + completed("read", "[1]") + "1 :ok :read [1 2]").violations == ["lost"])
  }

  @Test func `duplicates are violations, and elements that nobody added are reported`() throws {
    #expect(try check(twoAdds + completed("read", "[1 2 2]")).violations == ["duplicated"])
    let report = try check(twoAdds + completed("read", "[1 2 9]"))
    #expect(report.verdict == .ok && report.findings.map(\.name) == ["unexpected"])
  }

  @Test func `the verdict is unknown if no element is stable or the check times out`() throws {
    #expect(try check(twoAdds).verdict == .unknown)
    let history = try HistoryText.read(twoAdds + completed("read", "[1 2]"))
    let timedOutReport = try SetFull(isLinearizable: false).check(
      history, within: Bounds(hasTimedOut: { true }))
    #expect(timedOutReport.verdict == .unknown)
  }

  @Test func `each key is a separate set`() throws {
    let text =
      completed("add", "[7 1]") + completed("add", "[8 2]") + "0 :invoke :read [7 nil]\n0 :ok :read [7 [1]]\n"
    let emptyRead = "0 :invoke :read [8 nil]\n0 :ok :read [8 []]"
    let report = try SetFull(isLinearizable: false).check(
      HistoryText.read(text + emptyRead, hasIndependentKeys: true))
    #expect(report.violations == ["lost"] && report.findings.first?.key == .int(8) && report["stable"] == 1)
  }

  @Test(arguments: [completed("remove", "1"), completed("read", "5")])
  func `anything but adds and reads of lists is an error`(_ text: String) {
    #expect(throws: ModelError.self) { try check(twoAdds + text) }
  }
}

@Suite struct BankTests {
  private func check(_ balances: String..., as bank: Bank = Bank(accountCount: 2)) throws -> Report {
    let transfer = completed("transfer", "{:from 0, :to 1, :amount 5}")
    return try bank.check(HistoryText.read(transfer + balances.map { completed("read", $0) }.joined()))
  }

  @Test(arguments: ["{0 95, 1 5}", "[95 5]", #"{"0" 100, "1" 0}"#])
  func `reads that add up to the total are ok`(_ balances: String) throws {
    let report = try check(balances)
    #expect(report.verdict == .ok && report["reads"] == 1 && report["errors"] == 0)
  }

  @Test(arguments: [
    ("{0 95, 1 0}", "wrong-total"), ("nil", "wrong-total"), ("{0 105, 1 -5}", "negative-value"),
    ("{0 100, 1 nil}", "nil-balance"), ("{0 95, 2 5}", "unexpected-key"),
    ("[\(Int.max) \(Int.max)]", "wrong-total"),
  ])
  func `each kind of invalid read is reported by name`(_ balances: String, _ problem: String) throws {
    let report = try check("[50 50]", balances, "[50 50]", balances)
    #expect(report.verdict == .notOk && report.violations == [problem])
    #expect(report.findings.first?.calls == [2, 4] && report["errors"] == 2)
  }

  @Test func `the total and overdrafts are configurable`() throws {
    #expect(try check("[9 -1]", as: Bank(total: 8, allowsNegativeBalances: true)).verdict == .ok)
    #expect(try check("[50 50]", as: Bank(total: 8)).verdict == .notOk)
  }

  @Test func `the verdict is unknown without a read`() throws {
    #expect(try check().verdict == .unknown)
  }

  @Test(arguments: [completed("read", "100"), completed("read", #"{0 "100"}"#), completed("raed", "[100]")])
  func `anything but transfers and reads of balances is an error`(_ text: String) {
    #expect(throws: ModelError.self) { try Bank().check(HistoryText.read(text)) }
  }
}
