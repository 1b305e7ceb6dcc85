import Checkers
import Engine
import Testing

/// Tests for the formats in which databases and testing tools record client operations.
@Suite struct HistoryFormatTests {
  /// A successful write as logged by three versions of Jepsen, mixed with output from other loggers.
  private static let logs = [
    """
    2031-02-03 10:00:00,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:
    {:concurrency 1, :name "lamp"}
    2031-02-03 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t3
    2031-02-03 10:00:00,009{GMT}\tINFO\t[jepsen worker 0] lamp.client: sent to n2
    2031-02-03 10:00:00,010{GMT}\tWARN\t[jepsen worker 0] jepsen.util: slow, waiting
    2031-02-03 10:00:00,012{GMT}\tINFO\t[jepsen nemesis] jepsen.util: :nemesis\t:info\t:start\t#<Cut {
    2031-02-03 10:00:00,021{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:write\t3
    """,
    """
    INFO [2031-02-03 10:00:00,001] jepsen worker 0 - jepsen.util 0\t:invoke\t:write\t3
    INFO [2031-02-03 10:00:00,009] jepsen worker 0 - lamp.client sent to n2
    INFO [2031-02-03 10:00:00,021] jepsen worker 0 - jepsen.util 0\t:ok\t:write\t3
    """,
    """
    [main] INFO  lamp.client - connected
    INFO  jepsen.util - 0\t:invoke\t:write\t3
    INFO  jepsen.util - 0\t:ok\t:write\t3
    """,
  ]

  @Test(arguments: logs) func `a Jepsen log is parsed, skipping lines from other loggers`(
    _ log: String
  ) throws {
    #expect(try HistoryText.read(log).calls.map(\.summary) == ["write 3"])
    let numberedLines = log.split(separator: "\n").enumerated().map { "\($0 + 1)\t\($1)" }
    #expect(try HistoryText.read(numberedLines.joined(separator: "\n")).calls.map(\.summary) == ["write 3"])
  }

  @Test func `an error message may span several words and lines`() throws {
    let text = """
      0\t:invoke\t:write\t3
      0\t:info\t:write\t3\tlamp.TimeoutError: no reply after 5 s
        at lamp.client (client.clj:12) {
      1\t:invoke\t:read\tnil
      1\t:ok\t:read\t3
      2\t:invoke\t:write\t4
      2\t:fail\t:write\t#<lamp.Error "no [
      """
    let history = try HistoryText.read(text)
    #expect(history.calls.map(\.summary) == ["write 3", "read -> 3", "write 4 failed"])
    #expect(try Linearizability.check(history, model: .register).verdict == .ok)
  }

  private static let maps = [
    "{:process 4, :type :invoke, :f :write, :value 5}", "{:process 4, :type :ok, :f :write, :value 5}",
  ]

  @Test(arguments: ["1 ", "  12\t", "7:", ""])
  func `line numbers are skipped`(_ number: String) throws {
    let history = try HistoryText.read(Self.maps.map { number + $0 }.joined(separator: "\n"))
    #expect(history.calls.map(\.summary) == ["write 5"] && history.processes == ["process 4"])
    let lines = "\(number)4 :invoke :write 5\n\(number)4 :ok :write 5\n"
    #expect(try HistoryText.read(lines).processes == ["process 4"])
  }

  @Test func `operations may be JSON, one per line or in an array`() throws {
    let lines = [
      #"{"process": 0, "type": "invoke", "f": "write", "key": "a/b", "value": 1.0, "time": 5}"#,
      #"{"process":0,"type":"ok","f":"write","key":"a\/b","value":1,"time":6}"#,
      #"{"process":"nemesis","type":"info","f":"cut","value":null}"#,
      #"{"process":"w","type":"invoke","f":"txn","value":[["r","x",null]]}"#,
      #"{"process":"w","type":"ok","f":"txn","value":[["r","x",[1,2e0]]]}"#,
    ]
    for text in [lines.joined(separator: "\n"), "[\n" + lines.joined(separator: ",\n") + "]"] {
      let history = try HistoryText.read(text)
      #expect(history.calls.map(\.key) == [.text("a/b"), nil] && history.processes == ["process 0", "w"])
      #expect(history.calls[0].input == .int(1) && history.calls[0].returnedTime == 6)
      let read = Value.list([.list([.text("r"), .text("x"), .list([.int(1), .int(2)])])])
      #expect(history.calls[1].output == read)
    }
    expectParseError(
      #"{"process": 0, "type": "invoked", "f": "write"}"#,
      "1:24: unknown :type \"invoked\"; did you mean \"invoke\"? (types: invoke, ok, fail, info)")
  }

  @Test func `a transaction may omit its function, and its process if it has no invocation`() throws {
    let text = """
      {:process 0, :type :invoke, :value [[:append :x 1]]}
      {:process 0, :type :ok, :value [[:append :x 1]]}
      {:type :ok, :value [[:append :x 2] [:r :x [1 2]]]}
      {:type :ok, :value [[:r :x [1]]]}
      """
    let history = try HistoryText.read(text)
    #expect(history.calls.map(\.function) == ["txn", "txn", "txn"])
    #expect(try Transactions.check(history, as: .listAppend, isolation: .serializable).verdict == .ok)
    #expect(try Transactions.check(history, as: .listAppend).verdict == .unknown)
    let invalidHistory = try HistoryText.read(text + "{:type :ok, :value [[:r :x [2]]]}")
    #expect(try Transactions.check(invalidHistory, as: .listAppend).verdict == .notOk)
  }

  @Test(arguments: [
    "{:process :nemesis :type :info :f :start}", ":nemesis :info :start nil",
    "INFO [2031-02-03 10:00:00,001] main - jepsen.cli Test options: {}",
    "INFO [main] jepsen.util: p0 invokes write 1",
  ])
  func `a file with content but no client operation is an error`(_ text: String) {
    #expect(throws: Diagnostic.self) { try HistoryText.read(text) }
  }

  @Test(arguments: ["[ 100 ] ", "[7]\t", "[1.25] "])
  func `a log may have a timestamp before each operation`(_ time: String) throws {
    let log = ["0\t:invoke\t:read\tnil", "0\t:ok\t:read\t2"].map { "INFO jepsen.util: \(time)\($0)\n" }
    #expect(try HistoryText.read(log.joined()).calls.map(\.summary) == ["read -> 2"])
  }

  @Test(arguments: [
    "INFO jepsen.util: at 12:30 0 :ok :read 2", "INFO lamp.client: 0 :ok :read 2", "0 :ok :read 2",
    "INFO jepsen.util: 0 ok read 2", "INFO jepsen.util: {:process 0, :type :ok, :f :read, :value 2}",
    "INFO jepsen.util: c1 :ok :read 2", "INFO jepsen.util: 1 :invoke :read nil\r0 :ok :read 2",
  ])
  func `a log line that looks like an operation is never skipped silently`(_ line: String) {
    let log = "INFO jepsen.util: 0 :invoke :read nil\n" + line
    #expect(#expect(throws: Diagnostic.self) { try HistoryText.read(log) }?.line == 2)
  }

  @Test func `an operation isn't mistaken for the continuation of an error message`() {
    let text = "0 :invoke :read nil\n1 :invoke :write 1\n1 :info :write 1 timeout\np0 :ok :read 2"
    #expect(#expect(throws: Diagnostic.self) { try HistoryText.read(text) }?.line == 4)
  }

  @Test(arguments: [
    " :op {:process 0, :type :ok, :f :read, :value 2},", "{:type :ok :f :read}", "{:count 3 :ok 2 :fail 1}",
    "INFO lamp.nemesis: :nemesis :info :start nil", "WARN jepsen.util: 3 retries failed",
  ])
  func `the analysis at the end of a log is skipped`(_ line: String) throws {
    #expect(try HistoryText.read(Self.logs[2] + "\n" + line).calls.count == 1)
  }

  @Test(arguments: [("5", Verdict.ok), ("6", .notOk)])
  func `a transaction may have any name`(_ readValue: String, _ verdict: Verdict) throws {
    let text = """
      0 :invoke :write [[:w 1 5]]
      0 :ok :write [[:w 1 5]]
      1 :invoke :read [[:r 1 nil]]
      1 :info :read :timed-out
      2 :invoke :audit [[:r 1 nil]]
      2 :ok :audit [[:r 1 \(readValue)]]
      """
    let history = try HistoryText.read(text, detectsTransactions: true)
    #expect(try Transactions.check(history, as: .register).verdict == verdict)
    let registerHistory = try HistoryText.read(
      "0 :invoke :write 5\n0 :ok :write 5", detectsTransactions: true)
    let error = #expect(throws: TransactionError.self) {
      try Transactions.check(registerHistory, as: .register)
    }
    #expect(error?.problem == .notATransaction(function: "write"))
  }

  @Test(arguments: ModelName.allCases, ["fail", "info"])
  func `an unknown operation is an error even if it did not succeed`(_ model: ModelName, _ type: String)
    throws
  {
    let history = try HistoryText.read("0 :invoke :txn nil\n0 :\(type) :txn nil")
    #expect(throws: ModelError.self) { try Linearizability.check(history, model: model) }
  }

  @Test func `a cas that returned false isn't treated as successful`() throws {
    let history = try HistoryText.read("0 :invoke :cas [nil 1]\n0 :ok :cas false")
    #expect(throws: ModelError.self) { try Linearizability.check(history, model: .etcdRegister) }
  }

  @Test func `an error names the right operation after a write of an unknown value`() throws {
    let history = try HistoryText.read("0 :invoke :write nil\n1 :invoke :pop nil")
    #expect(throws: ConsistencyError.unsupportedOperation(function: "pop", callIndex: 1)) {
      try Consistency.causal.check(history)
    }
  }

  @Test(arguments: ["", "\n ; nothing\n", "[]"])
  func `a history may have no operations`(_ text: String) throws {
    let history = try HistoryText.read(text)
    #expect(history.calls.isEmpty)
    #expect(try Linearizability.check(history, model: .log).verdict == .ok)
    #expect(try Transactions.check(history, as: .listAppend).verdict == .ok)
    #expect(try Consistency.causal.check(history).verdict == .ok)
  }

  @Test func `a client can continue after a timeout`() throws {
    let history = try HistoryText.read(
      "0 :invoke :write 1\n0 :info :write 1\n0 :invoke :read nil\n0 :ok :read 1")
    #expect(history.calls.map(\.returned) == [nil, 2])
  }
}

/// Values that a history omits are treated as unknown, so they can't prove a violation.
@Suite struct UnknownValueTests {
  private func verdict(_ model: ModelName, _ lines: String...) throws -> Verdict {
    try Linearizability.check(try HistoryText.read(lines.joined(separator: "\n")), model: model).verdict
  }

  @Test func `a write's value may appear only in its response`() throws {
    let write = ["{:process 0 :type :invoke :f :write}", "{:process 0 :type :ok :f :write :value 5}"]
    let read = "{:process 0 :type :invoke :f :read}"
    #expect(
      try verdict(.register, write[0], write[1], read, "{:process 0 :type :ok :f :read :value 5}") == .ok)
    let staleRead = "{:process 0 :type :ok :f :read :value nil}"
    #expect(try verdict(.register, write[0], write[1], read, staleRead) == .notOk)
  }

  @Test func `a read without a value is ignored, but a read of nil is checked`() throws {
    let write = "{:process 0 :type :invoke :f :write :value 5} {:process 0 :type :ok :f :write}"
    let read = "{:process 0 :type :invoke :f :read}"
    #expect(try verdict(.register, write, read, "{:process 0 :type :ok :f :read}") == .ok)
    #expect(try verdict(.register, write, read, "{:process 0 :type :ok :f :read :value nil}") == .notOk)
  }

  @Test func `a timed-out write with no recorded value may have written anything`() throws {
    let timeout = "{:process 0 :type :invoke :f :write} {:process 0 :type :info :f :write}"
    let read = "{:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value 7}"
    for model in [ModelName.register, .etcdRegister] {
      #expect(try verdict(model, timeout, read) == .unknown)
      #expect(try verdict(model, read, timeout) == .notOk)
    }
    let history = try HistoryText.read(timeout + read)
    #expect(
      try Linearizability.check(history, model: .register).unknownReason?.contains("write by process 0")
        == true)
    #expect(try Consistency.causal.check(history).verdict == .unknown)
  }

  @Test func `a timed-out transaction with no recorded operations may have written anything`() throws {
    let timeout = "{:process 0 :type :invoke :f :txn}"
    let read = "{:type :ok, :value [[:r :x [7]]]} {:type :ok, :value [[:append :x 8] [:r :x [7 8]]]}"
    let history = try HistoryText.read(timeout + read)
    #expect(try Transactions.check(history, as: .listAppend, isolation: .serializable).verdict == .unknown)
    #expect(try Transactions.check(try HistoryText.read(read), as: .listAppend).verdict == .notOk)
  }

  @Test func `pairs are inferred to be keys and values when a read passes only a key`() throws {
    let text = """
      0 :invoke :write [7 1]
      0 :ok :write [7 1]
      1 :invoke :cas [8 [nil 2]]
      1 :ok :cas [8 [nil 2]]
      2 :invoke :read [7 nil]
      2 :ok :read [7 1]
      """
    let (keyedHistory, witness) = try #require(try HistoryText.read(text).withIndependentKeys)
    #expect(witness == 1)
    #expect(try keyedHistory == HistoryText.read(text, hasIndependentKeys: true))
    #expect(try Linearizability.check(keyedHistory, model: .etcdRegister).verdict == .ok)
    #expect(try HistoryText.read("0 :invoke :write [7 1]\n0 :ok :write [7 1]").withIndependentKeys == nil)
    #expect(try HistoryText.read(text + "\n2 :invoke :write 3").withIndependentKeys == nil)
    #expect(try HistoryText.read("0 :invoke :cas [1 2]\n0 :ok :cas [1 2]").withIndependentKeys == nil)
  }

  @Test func `a key can have an initial value`() throws {
    let cas = try HistoryText.read("0 :invoke :cas [0 3]\n0 :ok :cas [0 3]")
    #expect(try Linearizability.check(cas, model: .etcdRegister).verdict == .notOk)
    #expect(try Linearizability.check(cas, model: .etcdRegister, initial: { _ in .int(0) }).verdict == .ok)
    let read = try HistoryText.read("0 :invoke :read nil\n0 :ok :read 5")
    #expect(try Linearizability.check(read, model: .register, initial: { _ in .int(5) }).verdict == .ok)
    let transactions = try HistoryText.read(
      "{:type :ok, :value [[:r :x 0] [:w :x 1]]} {:type :ok, :value [[:r :x 1]]}")
    #expect(try Transactions.check(transactions, as: .register).verdict == .notOk)
    let report = try Transactions.check(
      transactions, as: .register, isolation: .serializable, initial: .int(0))
    #expect(report.verdict == .ok)
  }
}
