import Testing

@testable import Engine

@Suite struct RandomTests {
  @Test func `the generator matches the xoshiro256++ reference output`() {
    var random = Random(state: (1, 2, 3, 4))
    let expected: [UInt64] = [
      41_943_041, 58_720_359, 3_588_806_011_781_223, 3_591_011_842_654_386, 9_228_616_714_210_784_205,
      9_973_669_472_204_895_162, 14_011_001_112_246_962_877, 12_406_186_145_184_390_807,
      15_849_039_046_786_891_736, 10_450_023_813_501_588_000,
    ]
    #expect(expected.map { _ in random.next() } == expected)
  }

  @Test func `the seeding generator matches the SplitMix64 reference output`() {
    var mixer = SplitMix64(state: 1_234_567)
    let expected: [UInt64] = [
      6_457_827_717_110_365_317, 3_203_168_211_198_807_973, 9_817_491_932_198_370_423,
      4_593_380_528_125_082_431, 16_408_922_859_458_223_821,
    ]
    #expect(expected.map { _ in mixer.next() } == expected)
  }

  @Test func `a stream depends only on its seed and name`() {
    var random = Random(seed: 21, stream: "node n1")
    #expect(random.next() == 507_902_844_899_684_094)
    var others = [Random(seed: 22, stream: "node n1"), Random(seed: 21, stream: "node n2")]
    #expect(others.indices.allSatisfy { others[$0].next() != 507_902_844_899_684_094 })
  }

  @Test func `random values stay within their range and reach both ends`() {
    var random = Random(seed: 5, stream: "range")
    let samples = (0..<2_000).map { _ in random.microseconds(-3, through: 3) }
    #expect(Set(samples) == Set(-3...3))
    #expect((0..<100).allSatisfy { _ in random.below(1) == 0 })
    #expect((0..<1_000).allSatisfy { _ in !random.chance(ppm: 0) && random.chance(ppm: 1_000_000) })
    let hits = (0..<100_000).count { _ in random.chance(ppm: 250_000) }
    #expect((24_000...26_000).contains(hits))
    let range = Duration.milliseconds(2)...(.milliseconds(3))
    #expect((0..<100).allSatisfy { _ in range.contains(random.duration(range)) })
  }

  private let jitterSetup = "link n1>n2 10ms jitter 5ms\nlink n3>n2 10ms jitter 5ms"

  private func sends(_ from: String, _ count: Int) -> String {
    (1...count).map { "\($0 * 20)ms op \(from) send a n2 \($0)" }.joined(separator: "\n")
  }

  /// Merges scripts in time order, and puts `setup` before them.
  private func merged(_ setup: String, _ scripts: String...) -> String {
    let lines = scripts.flatMap { $0.split(separator: "\n") }
    let sortedLines = lines.sorted { a, b in
      (Int(a.prefix { $0.isNumber }) ?? 0) < (Int(b.prefix { $0.isNumber }) ?? 0)
    }
    return ([setup] + sortedLines.map(String.init)).joined(separator: "\n")
  }

  @Test func `extra traffic on one link doesn't change the delays on another`() throws {
    let baseline = try runScript(merged(jitterSetup, sends("n3", 20))).delays("n3>n2")
    let withExtraTraffic = try runScript(merged(jitterSetup, sends("n1", 30), sends("n3", 20))).delays(
      "n3>n2")
    #expect(Set(baseline).count > 10)
    #expect(baseline == withExtraTraffic)
  }

  @Test func `a fault on one link doesn't change the delays on another`() throws {
    let script = merged(jitterSetup, sends("n1", 20), sends("n3", 20))
    let baseline = try runScript(script).delays("n3>n2")
    for fault in ["loss 50%", "dup 50%", "reorder 50%", "uniform 1ms 90ms"] {
      let world = try runScript("link n1>n2 \(fault)\n" + script)
      #expect(world.delays("n3>n2") == baseline, "with \(fault)")
    }
  }

  @Test(arguments: ["link n1>n2 loss 40%", "link n1>n2 dup 40%", "cut n1>n2"])
  func `a temporary fault doesn't change the later delays on its link`(_ fault: String) throws {
    let baseline = try runScript(merged(jitterSetup, sends("n1", 30))).delays("n1>n2")
    var script = merged(jitterSetup, sends("n1", 30)).split(separator: "\n").map(String.init)
    // The fault is active from the tenth message until the twentieth.
    script.insert("395ms heal", at: 2 + 19)
    script.insert("195ms \(fault)", at: 2 + 9)
    let world = try runScript(script.joined(separator: "\n"))
    #expect(world.delays("n1>n2") != baseline)
    #expect(world.delays("n1>n2").suffix(11) == baseline.suffix(11))
  }

  @Test func `each node has its own random stream`() throws {
    let script = "50ms op n2 draw"
    let quietRun = try runScript(script)
    let busyRun = try runScript((1...9).map { "\($0)ms op n1 draw" }.joined(separator: "\n") + "\n" + script)
    #expect(quietRun.log("n2").count == 1 && quietRun.log("n2") == busyRun.log("n2"))
    #expect(busyRun.log("n1").count == 9)
    #expect(try runScript(script, seed: 2).log("n2") != quietRun.log("n2"))
  }

  @Test func `an extra random draw on a node doesn't change which messages are lost`() throws {
    let script = merged("link all 10ms jitter 5ms loss 40%", sends("n1", 20), sends("n3", 20))
    let baseline = try runScript(script)
    let lateDrawRun = try runScript(script + "\n700ms op n1 draw", until: "1s")
    let earlyDrawRun = try runScript("1ms op n1 draw\n" + script.replacing("link all", with: "2ms link all"))
    #expect(baseline.losses.count > 8)
    #expect(lateDrawRun.losses == baseline.losses)
    #expect(earlyDrawRun.losses == baseline.losses)
  }

  @Test func `whether a message is lost doesn't depend on other kinds of messages on its link`() throws {
    let script = merged("link all 10ms jitter 5ms loss 30%", sends("n1", 20))
    let extraSends = (1...20).map { "\($0 * 20 + 7)ms op n1 send b n2 \($0)" }.joined(separator: "\n")
    let baseline = try runScript(script).losses
    let withExtraTraffic = try runScript(merged(script, extraSends)).losses
    #expect(baseline.count > 2 && withExtraTraffic.count > baseline.count)
    #expect(withExtraTraffic.filter { $0.contains(" a#") } == baseline)
  }
}
