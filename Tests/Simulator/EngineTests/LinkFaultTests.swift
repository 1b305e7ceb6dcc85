import Sessions
import Testing

@testable import Engine

@Suite struct LinkFaultTests {
  @Test func `a partition blocks messages between its sides in both directions`() throws {
    let world = try runScript(
      """
      5ms partition n1 | n2 n3
      10ms op n1 send a n2 1
      20ms op n3 send a n1 2
      30ms op n2 send a n3 3
      """)
    #expect(
      world.losses == [
        "n1>n2 a#1: partition between n1 and n2", "n3>n1 a#1: partition between n3 and n1",
      ])
    #expect(world.log("n3") == ["a3@40ms"])
  }

  @Test func `a partition drops an in-flight message when it arrives`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n15ms partition n1 | n2 n3")
    #expect(world.losses == ["n1>n2 a#1: partition between n1 and n2"])
    #expect(world.records(.lost).first?.time == Instant.zero + .milliseconds(20))
  }

  @Test func `a node on two sides of a partition can talk to both`() throws {
    let world = try runScript(
      """
      5ms partition n1 n2 | n2 n3
      10ms op n1 send a n2 1
      10ms op n3 send a n2 2
      10ms op n2 send b n3 3
      10ms op n1 send b n3 4
      """)
    #expect(world.log("n2") == ["a1@20ms", "a2@20ms"])
    #expect(world.log("n3") == ["b3@20ms"] && world.losses.count == 1)
  }

  @Test func `an unlisted client stays with its nearest node`() throws {
    let unlistedRun = try runScript("5ms partition n1 | n2 n3\n10ms op c get")
    #expect(unlistedRun.history[0].status == .ok)
    let listedRun = try runScript("5ms partition n1 | n2 n3 c\n10ms op c get")
    #expect(listedRun.losses == ["c>n1 get#1: partition between c and n1"])
    #expect(listedRun.history[0].status == .ok && listedRun.history[0].node == NodeID(1))
  }

  @Test func `a partition built in code is equivalent to one parsed from text`() throws {
    var codeRun = try runScript("", until: "5ms")
    let text = codeRun.commandText
    let command = Command.fault(.partition([[NodeID(0)], [NodeID(1), NodeID(2)]]))
    var textRun = codeRun
    try codeRun.apply(command, by: .learner)
    try textRun.apply(try text.parse(text.print(command)), by: .learner)
    #expect(codeRun.digest == textRun.digest && codeRun.partitionSides == textRun.partitionSides)
  }

  @Test func `a new partition replaces the previous one`() throws {
    let world = try runScript("5ms partition n1 | n2 n3\n6ms partition n1 n2 | n3\n10ms op n1 send a n2 1")
    #expect(world.losses == [] && world.log("n2") == ["a1@20ms"])
    #expect(world.partitionSides.count == 2)
  }

  @Test func `isolating a node disconnects only that node`() throws {
    let world = try runScript("5ms isolate n3\n10ms op n3 send a n2 1\n10ms op n1 send a n2 2")
    #expect(world.log("n2") == ["a2@20ms"] && world.losses.count == 1)
  }

  @Test func `a one-way cut leaves the other direction open, and restore undoes it`() throws {
    let world = try runScript(
      """
      5ms cut n1>n2
      10ms op n1 send a n2 1
      10ms op n2 send a n1 2
      30ms restore n1>n2
      40ms op n1 send a n2 3
      """)
    #expect(world.losses == ["n1>n2 a#1: the link n1>n2 is cut"])
    #expect(world.log("n1") == ["a2@20ms"] && world.log("n2") == ["a3@50ms"])
  }

  @Test func `a cut drops an in-flight message unless it's restored before arrival`() throws {
    let cutRun = try runScript("10ms op n1 send a n2 1\n15ms cut n1-n2")
    #expect(cutRun.losses == ["n1>n2 a#1: the link n1>n2 is cut"])
    let restoreRun = try runScript("10ms op n1 send a n2 1\n15ms cut n1-n2\n16ms restore n1-n2")
    #expect(restoreRun.losses == [] && restoreRun.log("n2") == ["a1@20ms"])
  }

  @Test func `cutting one message kind blocks only that kind, both on send and on arrival`() throws {
    let world = try runScript(
      """
      5ms op n1 send b n2 0
      9ms op n1 send a n2 1
      10ms cut n1>n2 kind a
      11ms op n1 send a n2 2
      11ms op n1 send b n2 3
      11ms op n2 send a n1 4
      """)
    let reason = "the link n1>n2 is cut for a"
    #expect(world.losses == ["n1>n2 a#2: \(reason)", "n1>n2 a#1: \(reason)"])
    #expect(world.records(.lost).map(\.time) == [11, 19].map { Instant.zero + .milliseconds($0) })
    #expect(world.log("n2") == ["b0@15ms", "b3@21ms"] && world.log("n1") == ["a4@21ms"])
    let link = world.link(from: NodeID(0), to: NodeID(1))
    #expect(link.cutKinds == ["a"] && !link.isCut)
  }

  @Test func `restoring one kind leaves other cuts, while restoring the link or healing removes them all`()
    throws
  {
    let script = "5ms cut n1-n2 kind a\n6ms cut n1>n2 kind b\n"
    let sends = "\n20ms op n1 send a n2 1\n20ms op n1 send b n2 2"
    #expect(try runScript(script + "10ms restore n1>n2 kind a" + sends).log("n2") == ["a1@30ms"])
    #expect(try runScript(script + "10ms restore n1>n2" + sends).log("n2") == ["a1@30ms", "b2@30ms"])
    #expect(try runScript(script + "10ms heal" + sends).log("n2") == ["a1@30ms", "b2@30ms"])
    let fullCutRun = try runScript("5ms cut n1>n2\n6ms restore n1>n2 kind a" + sends)
    #expect(fullCutRun.log("n2") == [] && fullCutRun.losses.count == 2, "the link itself is still cut")
  }

  @Test func `requests and replies can be cut by kind`() throws {
    let requestCutRun = try runScript("5ms cut c>n1 kind get\n10ms op c get\n10ms op c put 7")
    #expect(requestCutRun.losses == ["c>n1 get#1: the link c>n1 is cut for get"])
    #expect(requestCutRun.history.map(\.attempts) == [2, 1])
    let replyCutRun = try runScript("5ms cut n1>c kind reply\n10ms op c put 7")
    #expect(replyCutRun.losses == ["n1>c reply#1: the link n1>c is cut for reply"])
    #expect(replyCutRun.field("n1", "value") == .int(7), "the write took effect without being acknowledged")
  }

  @Test func `cutting all links disconnects every pair of nodes but spares clients`() throws {
    let world = try runScript("5ms cut all\n10ms op n1 send a n3 1\n10ms op c get")
    #expect(world.losses == ["n1>n3 a#1: the link n1>n3 is cut"] && world.history[1].status == .ok)
  }

  @Test func `heal resets links to the scenario's settings and leaves nodes unchanged`() throws {
    let world = try runScript(
      """
      link n1>n2 30ms loss 1%
      link all 5ms
      50ms link all 200ms loss 100%
      50ms link n1>n2 1ms
      50ms cut n2>n3
      50ms partition n1 | n2 n3
      50ms crash n3
      50ms clock n2 +1s
      60ms heal
      """)
    let lossyLink = world.link(from: NodeID(0), to: NodeID(1))
    let otherLink = world.link(from: NodeID(1), to: NodeID(2))
    // The scenario's `link all` comes after `link n1>n2`, so it overrides that link's delay.
    #expect(lossyLink.delay == .constant(5_000) && lossyLink.lossPPM == 10_000)
    #expect(
      otherLink.delay == .constant(5_000) && otherLink.lossPPM == 0 && !otherLink.isCut
        && !otherLink.isPartitioned
    )
    #expect(!lossyLink.isChanged && world.partitionSides == [])
    #expect(world.nodes[2].condition == .down && world.nodes[1].clockError == .seconds(1))
  }

  @Test func `a new delay applies only to messages sent afterward`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n12ms link n1>n2 200ms\n20ms op n1 send a n2 2")
    #expect(world.log("n2") == ["a1@20ms", "a2@220ms"])
  }

  /// Sends `count` messages from n1 to n2, one per millisecond, over a link with the given settings.
  private func stream(_ link: String, count: Int = 300) throws -> Simulation<Puppet> {
    let sends = (1...count).map { "\($0)ms op n1 send a n2 \($0)" }
    return try runScript("link n1>n2 \(link)\n" + sends.joined(separator: "\n"), until: "5s")
  }

  @Test func `jitter and uniform delays stay within their bounds`() throws {
    let jitter = try stream("20ms jitter 5ms").delays("n1>n2")
    #expect(jitter.count == 300 && jitter.allSatisfy { (15_000...25_000).contains($0) })
    #expect((jitter.min() ?? 0) < 16_000 && (jitter.max() ?? 0) > 24_000)
    let uniform = try stream("uniform 5ms 15ms").delays("n1>n2")
    #expect(uniform.allSatisfy { (5_000...15_000).contains($0) } && Set(uniform).count > 200)
    #expect(try stream("1ms jitter 5ms").delays("n1>n2").allSatisfy { (0...6_000).contains($0) })
  }

  @Test func `a lossy link drops the expected fraction of messages and records why`() throws {
    let world = try stream("10ms loss 30%")
    #expect((60...120).contains(world.losses.count))
    #expect(world.records(.lost).allSatisfy { $0.lossReason == .random })
    #expect(world.losses.count + world.records(.receive).count == 300)
    #expect(try stream("10ms loss 100%", count: 20).log("n2") == [])
  }

  @Test func `duplicates get a copy number`() throws {
    let world = try stream("10ms dup 30%")
    let copies = world.records(.receive).filter { $0.message?.copy != nil }
    #expect((60...120).contains(copies.count))
    #expect(copies.allSatisfy { $0.message?.copy == 1 })
    #expect(world.records(.receive).count == 300 + copies.count)
  }

  @Test func `a reordered message takes up to three times the normal delay`() throws {
    let delays = try stream("10ms reorder 30%").delays("n1>n2")
    let reorderedDelays = delays.filter { $0 != 10_000 }
    #expect(
      (60...120).contains(reorderedDelays.count)
        && reorderedDelays.allSatisfy { (10_001...30_000).contains($0) })
    #expect(Set(reorderedDelays).count > 30)
  }
}
