import Checkers
import Engine
import Testing

extension History {
  /// The history with its line numbers removed.
  var withoutLines: History {
    var history = self
    for index in history.calls.indices { history.calls[index].line = nil }
    return history
  }

  var text: String { HistoryText.lines(of: self).joined(separator: "\n") + "\n" }
}

/// Expects parsing `text` to fail with `message`.
func expectParseError(_ text: String, independent: Bool = false, _ message: String) {
  let error = #expect(throws: Diagnostic.self) { try HistoryText.read(text, hasIndependentKeys: independent) }
  #expect(error?.description == message)
}

@Suite struct HistoryTextTests {
  private static let jepsen = """
    {:process 0, :type :invoke, :f :write, :value 5, :time 10, :index 0}
    {:process :nemesis, :type :info, :f :start, :value "cut", :time 11, :index 1}
    {:process 1, :type :invoke, :f :read, :value nil, :time 12, :index 2}
    {:process 0, :type :ok, :f :write, :value 5, :time 13, :index 3}
    {:process 1, :type :ok, :f :read, :value 5, :time 14, :index 4}
    {:process 2, :type :invoke, :f :cas, :value [5 6], :time 15, :index 5}
    {:process 2, :type :fail, :f :cas, :value [5 6], :time 16, :index 6}
    {:process 1, :type :invoke, :f :write, :value 7, :time 17, :index 7}
    {:process 1, :type :info, :f :write, :value 7, :time 18, :index 8, :error :timeout}
    {:process 0, :type :invoke, :f :read}
    """

  private static var expected: History {
    var calls = [
      Call(process: 0, "write", input: .int(5), invoked: 0, returned: 2, line: 1),
      Call(process: 1, "read", output: .int(5), invoked: 1, returned: 3, line: 3),
      Call(
        process: 2, "cas", input: .list([.int(5), .int(6)]), outcome: .fail, invoked: 4, returned: 5,
        line: 6),
      Call(process: 1, "write", input: .int(7), outcome: .unknown, invoked: 6, returned: nil, line: 8),
      Call(process: 0, "read", outcome: .unknown, invoked: 7, returned: nil, line: 10),
    ]
    let times: [(invoked: Int64?, returned: Int64?)] = [(10, 13), (12, 14), (15, 16), (17, 18), (nil, nil)]
    for (index, time) in times.enumerated() {
      calls[index].invokedTime = time.invoked
      calls[index].returnedTime = time.returned
    }
    return History(calls, processes: ["process 0", "process 1", "process 2"])
  }

  @Test func `operation maps may be top-level, inside a collection or tagged`() throws {
    let text = Self.jepsen
    #expect(try HistoryText.read(text) == Self.expected)
    #expect(try HistoryText.read("; a history\n[\(text)]").withoutLines == Self.expected.withoutLines)
    #expect(try HistoryText.read("(\(text))") == Self.expected)
    #expect(try HistoryText.read(text.replacing("{", with: "#jepsen.history.Op{")) == Self.expected)
  }

  @Test func `a timed-out read in a log completes, and its process continues`() throws {
    let log = """
      INFO  jepsen.util - 0\t:invoke\t:read\tnil
      INFO  jepsen.util - :nemesis\t:info\t:start\t["n1" #<Foo> {]
      INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]
      INFO  jepsen.util - 0\t:fail\t:read\t:timed-out

      INFO  jepsen.util - 0\t:invoke\t:write\t3
      INFO  jepsen.util - 1\t:fail\t:cas\t[1 2]
      INFO  jepsen.util - 0\t:info\t:write\t:timed-out
      """
    let expected = History(
      [
        Call(process: 0, "read", outcome: .unknown, invoked: 0, returned: 2, line: 1),
        Call(
          process: 1, "cas", input: .list([.int(1), .int(2)]), outcome: .fail, invoked: 1, returned: 4,
          line: 3),
        Call(process: 0, "write", input: .int(3), outcome: .unknown, invoked: 3, returned: nil, line: 6),
      ], processes: ["process 0", "process 1"])
    #expect(try HistoryText.read(log) == expected)
    let text = log.replacing("INFO  jepsen.util - ", with: "").replacing(
      "\t:timed-out", with: "\tnil\t:timed-out")
    #expect(try HistoryText.read(text) == expected, "history.txt has the same lines without the log prefix")
    #expect(try HistoryText.read(expected.text).withoutLines == expected.withoutLines)
    // In history.edn, by contrast, a read marked :fail is a real failure.
    let edn = "{:process 0 :type :invoke :f :read} {:process 0 :type :fail :f :read :error :timed-out}"
    #expect(try HistoryText.read(edn).calls.map(\.outcome) == [.fail])
  }

  @Test func `a pair is split into key and value only when the caller asks for it`() throws {
    let text = """
      {:process 0, :type :invoke, :f :cas, :value [1 [2 3]]}
      {:process 1, :type :invoke, :f :read, :value ["x" nil]}
      {:process 0, :type :info, :f :cas, :value :timed-out}
      {:process 1, :type :ok, :f :read, :value ["x" 5]}
      """
    let history = try HistoryText.read(text, hasIndependentKeys: true)
    #expect(history.calls.map(\.key) == [.int(1), .text("x")])
    #expect(history.calls.map(\.summary) == ["cas 1 [2 3]", "read x -> 5"])
    #expect(try HistoryText.read(history.text).withoutLines == history.withoutLines)
    let unsplitHistory = try HistoryText.read(text)
    #expect(unsplitHistory.calls.map(\.key) == [nil, nil])
    #expect(unsplitHistory.calls.map(\.summary) == ["cas [1 [2 3]]", "read [x -] -> [x 5]"])
    expectParseError(
      "{:process 0, :type :invoke, :f :write, :value 3}", independent: true,
      "1:47: expected [key value], which --independent requires, found \"3\"")
    expectParseError(
      "{:process 0, :type :invoke, :f :write, :key 1, :value [1 3]}", independent: true,
      "1:1: the operation has two keys, one in :key and one in its value; omit --independent if the values "
        + "aren't pairs")
  }

  @Test func `arguments and results are kept separate`() throws {
    let text = """
      {:process 0, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}
      {:process 1, :type :invoke, :f :get, :key "0", :value nil}
      {:process 0, :type :ok, :f :append, :key "0", :value "x 9 0 y"}
      {:process 1, :type :ok, :f :get, :key "0", :value "x 9 0 y"}
      {:process 2, :type :invoke, :f :txn, :value [[:append 11 1] [:r 11 nil]]}
      {:process 2, :type :ok, :f :txn, :value [[:append 11 1] [:r 11 [1]]]}
      {:process 2, :type :invoke, :f :acquire, :value nil}
      {:process 2, :type :ok, :f :acquire, :value 7}
      {:process 2, :type :invoke, :f :read, :value 5}
      {:process 2, :type :ok, :f :read, :value 5}
      {:process 2, :type :invoke, :f :read}
      {:process 2, :type :ok, :f :read, :value #{10 9 :a}}
      """
    let history = try HistoryText.read(text)
    func transaction(_ read: Value) -> Value {
      .list([.list([.text("append"), .int(11), .int(1)]), .list([.text("r"), .int(11), read])])
    }
    #expect(
      history.calls.map { [$0.input, $0.output] } == [
        [.text("x 9 0 y"), .none], [.none, .text("x 9 0 y")],
        [transaction(.none), transaction(.list([.int(1)]))], [.none, .int(7)], [.none, .int(5)],
        [.none, .list([.int(9), .int(10), .text("a")])],
      ])
    #expect(history.text.contains(":value [[:append 11 1] [:r 11 [1]]]"))
    #expect(try HistoryText.read(history.text).withoutLines == history.withoutLines)
  }

  @Test func `a named client continues after an unknown outcome`() throws {
    let history = History(
      [
        Call(
          process: 0, "write", key: .text("x"), input: .int(1), outcome: .unknown, invoked: 0, returned: nil),
        Call(process: 0, "read", key: .text("x"), output: .int(1), invoked: 1, returned: 3),
        Call(
          process: 1, "write", key: .text("x"), input: .int(2), outcome: .unknown, invoked: 2, returned: nil),
      ], processes: ["west", "process 3"])
    #expect(
      HistoryText.lines(of: history) == [
        #"{:type :invoke, :f :write, :key "x", :value 1, :process "west", :index 0}"#,
        #"{:type :info, :f :write, :key "x", :value 1, :process "west", :index 1}"#,
        #"{:type :invoke, :f :read, :key "x", :value nil, :process "west", :index 2}"#,
        #"{:type :invoke, :f :write, :key "x", :value 2, :process 3, :index 3}"#,
        #"{:type :ok, :f :read, :key "x", :value 1, :process "west", :index 4}"#,
        #"{:type :info, :f :write, :key "x", :value 2, :process 3, :index 5}"#,
      ])
    #expect(try HistoryText.read(history.text).withoutLines == history)
  }

  @Test func `a timeout keeps its time`() throws {
    let lines = [
      "{:type :invoke, :f :write, :value 1, :process 0, :time 5, :index 0}",
      "{:type :info, :f :write, :value 1, :process 0, :time 9, :index 1}",
    ]
    #expect(HistoryText.lines(of: try HistoryText.read(lines.joined(separator: "\n"))) == lines)
  }

  private static let write = "{:process 3 :type :invoke :f :write :value 1}\n"

  private static let invalidInputs: [(String, String)] = [
    (
      "{:process 3 :type :ok :f :read}",
      "1:1: process 3 completes \"read\", but has no pending invocation; every completion needs an earlier "
        + ":invoke from the same process"
    ),
    (
      "\(write) {:process 3 :type :invoke :f :read}",
      "2:2: process 3 invokes \"read\", but its \"write\" on line 1 is still pending; a process runs one "
        + "operation at a time, so complete it with :ok, :fail or :info, or give each client its own process"
    ),
    (
      "\(write){:process 3 :type :ok :f :read}",
      "2:1: process 3 completes \"read\", but it invoked \"write\" on line 1"
    ),
    (
      "\(write){:process 3 :type :ok :f :write :key 4}",
      "2:1: process 3 completes \"write\" with key \"4\", but it invoked \"write\" on line 1 with no key"
    ),
    (
      "{:process 3 :f :read}",
      "1:1: the operation has no :type; for example: {:process 0, :type :invoke, :f :write, :value 5}"
    ),
    (
      "{:value 3}",
      "1:1: the operation has no :process and no :type; for example: {:process 0, :type :invoke, :f :write, "
        + ":value 5}"
    ),
    (
      "{:process 3 :type :invoke}",
      "1:1: the operation has no :f (its name); for example: {:process 0, :type :invoke, :f :write, "
        + ":value 5}"
    ),
    (
      "{:process 3 :type :invok :f :read}",
      "1:19: unknown :type \":invok\"; did you mean \":invoke\"? (types: :invoke, :ok, :fail, :info)"
    ),
    (
      "{:process [3] :type :ok :f :read}",
      "1:11: expected a process number, a name or :nemesis, found \"[3]\""
    ),
    ("{:process 3 :type :ok :f 3}", "1:26: expected the name of an operation such as :write, found \"3\""),
    (
      "{:process 3 :type :invoke :f :read :time 1.5}",
      "1:42: expected nanoseconds as :time, such as 12000000, found \"1.5\""
    ),
    (
      "{:process 3 :type :invoke :f :read :index 5} {:process 4 :type :invoke :f :read :index 5}",
      "1:46: the :index 5 comes after 5; sort the lines by :index, or leave it out"
    ),
    (
      "[1]",
      "1:2: expected an operation such as {:process 0, :type :invoke, :f :write, :value 5}, found \"1\""
    ),
    ("{:process 3 :type :invoke :f :read", "1:1: expected \"}\" for this \"{\", found the end"),
    (
      "\n hello world\nx",
      "2:2: found \"hello world\", which doesn't look like a history; expected maps such as "
        + "{:process 0, :type :invoke, :f :write, :value 5} in EDN or JSON, or lines such as "
        + "0 :invoke :write 5, alone or in Jepsen's log"
    ),
    (
      "0\t:invoke\t:read\tnil\nwhat is this",
      "2:1: expected a process, a type, an operation and its value, such as 0 :invoke :write 5, found "
        + "\"what is this\""
    ),
    (
      "INFO  jepsen.util - 0\t:invoke\t:read",
      "1:21: expected a process, a type, an operation and its value, such as 0 :invoke :write 5, found "
        + "\"0?:invoke?:read\""
    ),
    (
      "0\t:invoke\t:read\tnil\n0\t:okk\t:read\t3",
      "2:3: unknown :type \":okk\"; did you mean \":ok\"? (types: :invoke, :ok, :fail, :info)"
    ),
    ("0\t:invoke\t:write\t[3", "1:18: expected \"]\" for this \"[\", found the end"),
  ]

  @Test(arguments: invalidInputs) func `an invalid history is rejected with its line and column`(
    _ text: String, _ message: String
  ) {
    expectParseError(text, message)
  }

  @Test func `every history survives a round trip through text`() throws {
    for seed in UInt64(0)..<500 {
      var generator = HistoryGenerator(seed: seed)
      let history = generator.history()
      let parsedHistory = try HistoryText.read(history.text)
      #expect(parsedHistory.withoutLines == history, "HistoryGenerator(seed: \(seed)):\n\(history.text)")
    }
  }
}

/// Generates random histories with named and numbered processes and every kind of value.
struct HistoryGenerator {
  var random: Random

  init(seed: UInt64) { random = Random(seed: seed, stream: "histories") }

  mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
    choices[Int(random.below(Int64(choices.count)))]
  }

  mutating func value(depth: Int = 2) -> Value {
    switch random.below(depth > 0 ? 7 : 5) {
    case 0: .int(Int(random.below(5)))
    case 1: .text(pick(["", "a b", "é\"\n", "c1"]))
    case 2: .bool(true)
    case 3: .number(0.25)
    case 4: .none
    case 5: .list((0..<random.below(3)).map { _ in value(depth: depth - 1) })
    default: .table([[.text("k"), value(depth: depth - 1)], [.text("l"), value(depth: depth - 1)]])
    }
  }

  mutating func history() -> History {
    var history = History()
    var processIndices: [String: Int] = [:]
    var pendingCalls: [String: Int] = [:]
    var crashedProcesses: Set<String> = []
    var position = 0
    let names = ["west", "process 0", "c 1", "process -2"]
    for _ in 0..<1 + random.below(20) {
      let name = position == 0 ? names[0] : pick(names)
      if let index = pendingCalls[name] {
        pendingCalls[name] = nil
        complete(&history.calls[index], at: &position)
        if history.calls[index].returned == nil { crashedProcesses.insert(name) }
      } else if !name.hasPrefix("process") || !crashedProcesses.contains(name) {
        let process = processIndices[name] ?? history.processes.count
        if processIndices[name] == nil { history.processes.append(name) }
        processIndices[name] = process
        pendingCalls[name] = history.calls.count
        let function = pick(["read", "write", "cas", "txn", "add one", "get"])
        var call = Call(
          process: process, function, key: random.below(2) == 0 ? .int(3) : nil,
          input: function == "read" || function == "get" ? .none : value(), outcome: .unknown,
          invoked: position, returned: nil)
        if random.below(2) == 0 { call.invokedTime = random.below(1000) }
        history.calls.append(call)
        position += 1
      }
    }
    return history
  }

  private mutating func complete(_ call: inout Call, at position: inout Int) {
    switch random.below(4) {
    case 0: call.outcome = .fail
    case 1: return
    case 2: break
    default:
      call.outcome = .ok
      let result = value()
      // If the invocation had no argument, the response supplies it.
      if call.input == .none, call.function == "write" || call.function == "cas" { call.input = result }
      if call.input == .none, call.function == "txn" { call.input = result }
      let isOutput = call.function == "txn" || result != call.input
      call.output = isOutput ? result : .none
    }
    call.returned = position
    if random.below(2) == 0 { call.returnedTime = random.below(1000) }
    position += 1
  }
}
