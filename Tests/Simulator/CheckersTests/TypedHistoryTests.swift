import Checkers
import Engine
import Sampling
import Testing

/// Histories that someone typed, pasted or printed from a script.
@Suite struct TypedHistoryTests {
  private static let json = """
    {"process": 1, "type": "invoke", "f": "write", "key": "x", "value": -5}
    {"process": 1, "type": "ok", "f": "write", "key": "x", "value": -5}
    {"process": 2, "type": "invoke", "f": "read", "key": "y", "value": null}
    {"process": 2, "type": "ok", "f": "read", "key": "y", "value": null}
    """

  private static let respellings: [@Sendable (String) -> String] = [
    { $0.replacing(/"(\w+)"/) { "“\($0.1)”" } },
    { $0.replacing("\"", with: "'").replacing("null", with: "None") },
    { $0.replacing(/\b[a-z]{2,7}\b/.wordBoundaryKind(.simple)) { $0.output.uppercased() } },
    { $0.replacing(" ", with: "\u{A0}") }, { $0.replacing("-", with: "−") }, { $0 + " // checked" },
  ]

  private func respelled(seed: UInt64) -> String {
    var random = Random(seed: seed, stream: "history")
    let lines = Self.json.split(separator: "\n").map { line in
      (0..<2).reduce(String(line)) { line, _ in random.element(of: Self.respellings)(line) }
    }
    return lines.joined(separator: "\n")
  }

  @Test func `a respelled history is the same history`() throws {
    let clean = try HistoryText.read("\n" + Self.json)
    for seed in 0..<Sample.count(UInt64(30), full: 3_000) {
      let text = "# Tuesday\n" + respelled(seed: seed)
      #expect(try HistoryText.read(text) == clean, "\(text)")
    }
  }

  @Test func `a history can be pasted with its fence, or with a long dash in its log`() throws {
    #expect(try HistoryText.read("```json\n\(Self.json)\n```") == HistoryText.read("\n" + Self.json))
    let log = "INFO jepsen.util - 0 :invoke :write 1\nINFO jepsen.util - 0 :ok :write 1"
    #expect(try HistoryText.read(log.replacing("-", with: "–")) == HistoryText.read(log))
  }

  @Test func `a damaged history gives a result, or an error with its line`() {
    var errorCount = 0
    for seed in 0..<Sample.count(UInt64(100), full: 20_000) {
      var random = Random(seed: seed, stream: "damage")
      var bytes = Array(respelled(seed: seed).utf8)
      bytes[random.integer(below: bytes.count)] = UInt8(random.integer(below: 256))
      if random.flipCoin() { bytes.removeLast(random.integer(below: bytes.count)) }
      do { _ = try HistoryText.read(String(decoding: bytes, as: UTF8.self)) } catch {
        errorCount += 1
        #expect((1...5).contains(error.line), "seed \(seed)")
      }
    }
    #expect(errorCount > 0)
  }

  @Test(arguments: [("'a \"b\" c d'", "a \"b\" c d"), ("“the nodes’ logs”", "the nodes’ logs")])
  func `a string ends only at its own kind of quote`(typed: String, value: String) throws {
    let text = "{'process': 1, 'type': 'invoke', 'f': 'write', 'value': \(typed)}"
    #expect(try HistoryText.read(text).calls.map(\.input) == [.text(value)])
  }

  @Test func `only a log counts as Jepsen's log`() {
    #expect(HistoryText.isJepsenLog("INFO\t[jepsen worker 0] jepsen.print: 0\t:invoke\t:write\t3\n"))
    #expect(!HistoryText.isJepsenLog("#jepsen.history.Op{:process 0 :type :invoke :f :write :value 3}\n"))
  }

  @Test func `a current Jepsen log is read`() throws {
    let lines = ["0\t:invoke\t:write\t3", "0\t:ok\t:write\t3"].map {
      "INFO\t[jepsen worker 0] jepsen.print: \($0)\n"
    }
    #expect(try HistoryText.read(lines.joined()).calls.map(\.input) == [.int(3)])
  }

  @Test(arguments: ["99999999999999999999N", "1/3"])
  func `a number that we can't hold matters only where we read it`(number: String) throws {
    let skipped =
      "{:process :nemesis :type :info :value [\(number)]} {:process 0 :type :invoke :f :write :note \(number)"
    #expect(try HistoryText.read(skipped + " :value 1}").calls.count == 1)
    #expect(throws: Diagnostic.self) { try HistoryText.read(skipped + " :value [\(number)]}") }
  }

  @Test func `results without invocations are judged only on each process's order`() throws {
    func verdict(_ processes: [Int], _ level: IsolationLevel) throws -> Verdict {
      let steps = ["[:append :k 1]", "[:r :other []]", "[:r :k []]", "[:r :k [1]]"]
      let text = zip(processes, steps).map { "{:process \($0) :type :ok :f :txn :value [\($1)]}\n" }.joined()
      let history = try HistoryText.read(text, detectsTransactions: true)
      return try Transactions.check(history, as: .listAppend, isolation: level).verdict
    }
    #expect(try verdict([1, 2, 2, 2], .strictSerializable) == .unknown)
    #expect(try verdict([1, 2, 2, 2], .strongSessionSerializable) == .ok)
    #expect(try verdict([1, 2, 1, 2], .strictSerializable) == .notOk)
  }

  @Test func `results without invocations keep each process's order, and overlap otherwise`() throws {
    let results = [1, 2, 1].map { "{:process \($0) :type :ok :f :txn :value [[:r :k nil]]}\n" }.joined()
    let calls = try HistoryText.read(results, detectsTransactions: true).calls
    let firstEnd = try #require(calls[0].returned)
    #expect(calls.map(\.process) == [0, 1, 0] && calls[1].invoked < firstEnd && calls[2].invoked > firstEnd)
    let error = #expect(throws: Diagnostic.self) {
      try HistoryText.read(
        results + "{:process 1 :type :invoke :f :txn :value []}", detectsTransactions: true)
    }
    #expect(error?.line == 1)
  }
}
