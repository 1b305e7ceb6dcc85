import Engine
import Maelstrom
import Testing

@Suite struct RequestTests {
  @Test(arguments: Workload.allCases) func `the samples cover every kind of request`(_ workload: Workload) {
    let requests = workload.sampleRequests.map {
      workload.request(from: Word.list($0.replacing("$n", with: "1")))
    }
    #expect(Set(requests.map { $0?["type"]?.string }) == Set(workload.usages.map(\.kind)))
  }

  @Test(arguments: [
    (Workload.broadcast, "broadcast 7", #"{"message":7,"type":"broadcast"}"#),
    (.pnCounter, "add -2", #"{"delta":-2,"type":"add"}"#),
    (.linKV, "cas x 1 2", #"{"from":1,"key":"x","to":2,"type":"cas"}"#),
    (.txnListAppend, "txn r 1 append 1 5", #"{"txn":[["r",1,null],["append",1,5]],"type":"txn"}"#),
    (.kafka, "send 1 2", #"{"key":"1","msg":2,"type":"send"}"#),
    (.kafka, "poll a 0 b 3", #"{"offsets":{"a":0,"b":3},"type":"poll"}"#),
  ])
  func `words become a body`(_ workload: Workload, words: String, body: String) {
    #expect(workload.request(from: Word.list(words))?.text == body)
  }

  @Test(arguments: [
    (Workload.broadcast, "broadcast x"), (.broadcast, "add 1"), (.gCounter, "add -1"), (.linKV, "read"),
    (.txnListAppend, "txn w 1 2"), (.txnRWRegister, "txn w 1"), (.kafka, "poll a 0 b"), (.election, "read"),
    (.echo, ""),
  ])
  func `words that don't fit are rejected`(_ workload: Workload, words: String) {
    #expect(workload.request(from: Word.list(words)) == nil)
  }

  @Test(arguments: [
    (Workload.echo, "echo 1", #"{"type":"echo","echo":1}"#), (.echo, "echo 1", #"{"type":"echo_ok"}"#),
    (.echo, "echo 1", "[]"), (.echo, "echo 1", #"{"type":"error"}"#),
    (.broadcast, "broadcast 1", #"{"type":"broadcast_ok","message":1}"#),
    (.broadcast, "read", #"{"type":"read_ok"}"#), (.kafka, "poll a 0", #"{"type":"poll_ok","msgs":null}"#),
    (.gCounter, "read", #"{"type":"read_ok","value":1e99}"#),
    (.txnListAppend, "txn r 1", #"{"type":"txn_ok","txn":[]}"#),
    (.txnListAppend, "txn r 1", #"{"type":"txn_ok","txn":[["r",2,null]]}"#),
    (.txnListAppend, "txn r 1", #"{"type":"txn_ok","txn":[["r",1,5]]}"#),
    (.txnRWRegister, "txn w 1 2", #"{"type":"txn_ok","txn":[["w",1,3]]}"#),
    (.kafka, "poll a 0", #"{"type":"poll_ok","msgs":{"a":[7]}}"#),
  ])
  func `a malformed reply leaves the outcome unknown`(_ workload: Workload, words: String, text: String)
    throws
  {
    let request = try #require(workload.request(from: Word.list(words)))
    let reply = try JSON(parsing: text)
    #expect(workload.problem(in: reply, to: request) != nil)
    #expect(workload.status(of: reply, to: request) == .unknown)
  }

  @Test func `only the reply to init may have extra fields`() {
    #expect(Workload.echo.problem(in: ["type": "init_ok", "x": 1], to: ["type": "init"]) == nil)
    let topology = Topology.line.request(for: ["n0"])
    #expect(Workload.broadcast.problem(in: ["type": "topology_ok", "msg_id": 1], to: topology) == nil)
    #expect(Workload.broadcast.problem(in: ["type": "topology_ok", "x": 1], to: topology) != nil)
  }

  @Test(arguments: [(0, false), (11, true), (13, false), (22, true), (1_000, false)])
  func `only a definite error refuses a write`(_ code: Int, isDefinite: Bool) {
    let error: JSON = ["type": "error", "code": .int(code)]
    #expect(Workload.linKV.status(of: error, to: ["type": "write"]) == (isDefinite ? .refused : .unknown))
    #expect(Workload.linKV.status(of: error, to: ["type": "read"]) == .refused)
  }

  @Test func `a summary shows the answer and stays short`() {
    #expect(Workload.broadcast.summary(of: ["type": "read_ok", "messages": [1, 2]]) == "[1,2]")
    #expect(Workload.linKV.summary(of: ErrorCode.abort.reply("no")) == ErrorCode.abort.name)
    let long = JSON.array(Array(repeating: ["r", 1, 5], count: 1_000))
    let replies: [JSON] = [
      long, ["type": "txn_ok", "txn": long], ["type": "read_ok", "value": long],
      ["type": "error", "code": long],
    ]
    for reply in replies { #expect(Workload.txnRWRegister.summary(of: reply).count <= 40) }
  }
}
