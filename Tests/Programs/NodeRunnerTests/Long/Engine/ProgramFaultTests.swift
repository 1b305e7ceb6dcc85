import Engine
import Maelstrom
import Sampling
import Sessions
import Testing

@testable import NodeRunner

@Suite(.long, .serialized) struct ProgramFaultTests {
  private func gossipers() -> ScriptedCluster {
    ScriptedCluster(ScriptedCluster.gossip, .broadcast, nodes: 2)
  }

  @Test(.needsVirtualTime) func `messages and logs appear in the trace at their simulated times`() throws {
    var cluster = gossipers()
    try cluster.run("op c1 broadcast 7")
    #expect(try cluster.read("c2") == [7])
    #expect(cluster.logs.map(\.time.microseconds) == [0, 10_000])
    #expect(cluster.trace.contains { $0.payload == Payload("gossip", [.init("message", .int(7))]) })
    #expect(cluster.world.history.allSatisfy { $0.isAcknowledged && $0.returned == $0.invoked })
    #expect(cluster.world.messageCounts == MessageCounts(betweenServers: 1, withClients: 4))
    #expect(cluster.problemKinds == [] && cluster.cluster.isRepeatable)
  }

  @Test(arguments: [
    ("partition n0 | n1", 0), ("isolate n1", 0), ("cut n0>n1", 0), ("drop n0>n1 message#1", 0),
    ("duplicate n0>n1 message#1", 2), ("link n0>n1 50ms", 1), ("link n0>n1 5s", 0),
  ])
  func `a network fault changes how many copies arrive`(_ fault: String, _ count: Int) throws {
    var cluster = gossipers()
    try cluster.run(fault, "op c1 broadcast 7")
    #expect(try cluster.read("c2")?.array?.count == count)
  }

  @Test func `a frozen node catches up, and a crashed one forgets`() throws {
    var cluster = gossipers()
    try cluster.run("freeze n1", "op c1 broadcast 7")
    #expect(cluster.logs.count == 1)
    try cluster.run("thaw n1")
    #expect(try cluster.read("c2") == [7])
    try cluster.run("crash n1", "op c1 broadcast 8")
    try cluster.run("restart n1", "op c1 broadcast 9")
    #expect(try cluster.read("c2") == [9])
    #expect(cluster.problemKinds == [])
  }

  @Test(.needsVirtualTime) func `every start has its own randomness, but the clock goes on`() throws {
    var cluster = ScriptedCluster("log('%s %d' % (os.urandom(8).hex(), time.time()))\nserve()", nodes: 2)
    try cluster.run("crash n0", for: .seconds(5))
    try cluster.run("restart n0")
    let words = cluster.logs.map { $0.text.split(separator: " ") }
    #expect(Set(words.map { $0[0] }).count == 3)
    #expect(try #require(Int(words[2][1])) - #require(Int(words[0][1])) == 5)
  }

  @Test(.needsVirtualTime) func `a partition cuts off neither services nor clients`() throws {
    // n0 asks for a timestamp, and passes the request to n1, which answers n0's client during the partition.
    let script = """
      def handle(m, body):
          global request
          if body["type"] == "ts_ok":
              reply(request, id=body["ts"])
          elif me == "n0":
              send("n1", src=m["src"], **body)
          else:
              request = m
              send("lin-tso", type="ts", msg_id=1)
      serve(handle)
      """
    var cluster = ScriptedCluster(script, .uniqueIDs, nodes: 2)
    try cluster.run("op c1 generate", for: .milliseconds(15))
    #expect(throws: CommandError.nodeNotInPartition(NodeID(1))) { try cluster.run("partition n0 | c1") }
    try cluster.run("partition n0 | rest")
    #expect(cluster.world.history.map(\.isAcknowledged) == [true] && cluster.problemKinds == [])
    #expect(cluster.world.partitionSides.map(\.count) == [2, 2])
    try cluster.run("crash lin-tso", "restart lin-tso")
    #expect(try cluster.ask("c2", "generate")?["id"] == 1)
    try cluster.run("cut lin-tso>n1", "cut lin-tso-n0", "cut n0-lin-kv")
    #expect(try cluster.ask("c2", "generate") == nil)
  }

  @Test func `each client numbers its own requests, which wait for init_ok`() throws {
    let script = "time.sleep(0.1)\nserve(lambda m, body: reply(m, id=[m['src'], body['msg_id']]))"
    var cluster = ScriptedCluster(script, .uniqueIDs, nodes: 2)
    #expect(try cluster.ask("c1", "generate")?["id"] == ["c1", 1])
    #expect(try cluster.ask("c2", "generate")?["id"] == ["c2", 1])
    #expect(try cluster.ask("c1", "generate")?["id"] == ["c1", 2])
    #expect(try cluster.ask("n1", "generate")?["id"] == ["c0", 3])
  }

  @Test(.needsVirtualTime) func `state reports are collected when they change`() throws {
    let script = """
      def handle(m, body):
          send("netsplit", type="state", role="leader", term=int(body["echo"]), log=[1, 2])
      serve(handle)
      """
    var cluster = ScriptedCluster(script)
    for term in [1, 1, 2] { try cluster.run("op c1 echo \(term)") }
    #expect(cluster.world.stateReports.map(\.term) == [1, 2])
    #expect(cluster.world.stateReports.map(\.time.microseconds) == [0, 400_000])
    #expect(cluster.world.node(NodeID(0)).inspection?["log"] == .list([.int(1), .int(2)]))
  }

  @Test(.needsVirtualTime)
  func `idle wake-ups stay out of the trace and out of the way of stepping`() throws {
    let script = """
      import threading
      def tick():
          for count in range(1, 999):
              time.sleep(0.0096)
              if count % 10 == 0:
                  log("tick")
      threading.Thread(target=tick).start()
      serve()
      """
    var cluster = ScriptedCluster(script)
    let times = (0..<3).map { _ in cluster.session.step() ? cluster.session.now.microseconds : -1 }
    #expect(times == cluster.logs.map(\.time.microseconds) && times.allSatisfy { $0.isMultiple(of: 1_000) })
    #expect(cluster.trace.count { $0.kind == .timer } == 3 && cluster.world.eventCount > 30)
    for time in times.reversed().dropFirst() + [0] {
      let didStep = cluster.session.stepBack()
      #expect(didStep && cluster.session.now.microseconds == time)
    }
  }
}
