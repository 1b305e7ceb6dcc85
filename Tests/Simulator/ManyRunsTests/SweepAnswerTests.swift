import App
import Engine
import Figures
import Lessons
import ManyRuns
import Sampling
import Sessions
import Systems
import Testing

extension Sweep {
  fileprivate var shownID: String { measures[shownMeasure].id }

  fileprivate func sentences(on name: String) throws -> String {
    try findings(on: measure(named: name)).map(\.sentence).joined(separator: " ")
  }

  fileprivate func steps(on name: String) throws -> [SweepFinding.Step] {
    try findings(on: measure(named: name)).compactMap(\.step)
  }
}

/// A sweep has to answer the question that someone brought, or say truly why it can't.
@Suite struct SweepAnswerTests {
  private func failover(at crash: String) throws -> Run {
    try busyRun(
      "primary-backup",
      ["set mode async", "set interval 100ms", "at \(crash) crash n1", "at 5s op n2 promote"])
  }

  @Test func `reads and writes have a latency each, which is the hunt's`() throws {
    let run = try busyRun("quorum-kv")
    let sweep = try Sweep(run, "w", "1...3", until: 3).finished()
    #expect(sweep.shownID == "write_latency")
    #expect(try sweep.medians("write_latency") == [2_000, 42_000, 42_000])
    #expect(try sweep.medians("read_latency") == [42_000, 42_000, 42_000])
    var hunt = Hunt(run.scenario.starting(with: sweep.variable, at: .int(1)), budget: 1_000)
    while !hunt.isFinished { hunt.advance() }
    #expect([false, true].map(hunt.latency) == [.milliseconds(2), .milliseconds(42)])
  }

  @Test func `a flat curve points to a measure that does change`() throws {
    let sweep = try Sweep(try busyRun("quorum-kv"), "w", "1...3", until: 3).finished()
    #expect(try sweep.sentences(on: "read_latency") == "The median is 42 ms at every point.")
    #expect(try sweep.steps(on: "read_latency") == [.measure(sweep.measure(named: "write_latency"))])
    #expect(try sweep.sentences(on: "write_latency").isEmpty)
    #expect(try sweep.sentences(on: "lost_writes").hasSuffix("but you haven't caused a fault."))
    #expect(try sweep.steps(on: "lost_writes") == [.compare])
  }

  @Test(arguments: [("raft", "lease", "50ms,100ms,200ms"), ("rpc", "key_ttl", "1s,1d")])
  func `runs that were all the same say only that, and offer the hunt`(
    system: String, name: String, values: String
  ) throws {
    let sweep = try Sweep(try busyRun(system), name, values, seeds: 1...2, until: 2).finished()
    #expect(try sweep.sentences(on: "throughput").hasSuffix("exactly the same measurements."))
    #expect(try sweep.steps(on: "throughput") == [.compare])
  }

  @Test func `a setting that's in use isn't said to change nothing`() throws {
    let run = try busyRun("raft", ["set reads lease", "at 1s op west read cart"])
    let sweep = try Sweep(run, "lease", "10ms,100ms", until: 3).finished()
    #expect(try !sweep.sentences(on: "throughput").contains("exactly the same"))
    #expect(sweep.shownID == "read_latency")
  }

  @Test func `the offered load is no ceiling, and more load finds the real one`() throws {
    let fresh = try Sweep(try busyRun("web-tiers"), "web", "2,3", until: 4)
    let light = fresh.finished()
    #expect(try light.sentences(on: "throughput").contains("isn't a ceiling"))
    guard case .moreLoad(_, let load)? = try light.steps(on: "throughput").last else {
      Issue.record("It offers no more load.")
      return
    }
    var heavy = fresh
    heavy.raisedLoad = load
    heavy = heavy.finished()
    #expect(light.offeredLoad == 60 && heavy.offeredLoad == 240)
    #expect(try heavy.medians("throughput")[1] > 2 * light.medians("throughput")[1])
    #expect(try heavy.sentences(on: "throughput").isEmpty)
  }

  @Test func `working off a backlog isn't keeping up with the offered load`() throws {
    let run = try busyRun("web-tiers", ["set rate 200", "set web 2", "at 1s set rate 20"])
    let sweep = try Sweep(run, "queue_cap", "200", until: 4).finished()
    #expect(try sweep.medians("throughput")[0] > 40 && sweep.sentences(on: "throughput").isEmpty)
  }

  @Test func `lucky seeds say that they didn't move the fault, and an unlucky one opens on its loss`() throws
  {
    let lucky = try Sweep(try failover(at: "3s"), "seed", "1...3").finished()
    #expect(try lucky.medians("lost_writes") == [0, 0, 0] && lucky.shownID != "lost_writes")
    #expect(try lucky.sentences(on: "lost_writes").contains("first fault at 3.0 s"))
    #expect(try lucky.steps(on: "lost_writes") == [.hunt])
    let unlucky = try Sweep(try failover(at: "3010ms"), "seed", "1...3").finished()
    #expect(try unlucky.medians("lost_writes").allSatisfy { $0 > 0 } && unlucky.shownID == "lost_writes")
    #expect(try lucky.sentences(on: "lost_writes").contains("lucky"))
    #expect(try !unlucky.sentences(on: "lost_writes").contains("lucky"))
    #expect(unlucky.rows(for: 0).allSatisfy { $0.note == "had lost writes" && $0.isHarmed })
  }

  @Test func `last write wins offers its skew first, and counts the writes that later ones hid`() throws {
    let run = try busyRun("lww-register")
    #expect(SweepVariable.offered(for: run).first == .skew)
    let sweep = try Sweep(run, "skew", "0,1s", seeds: 1...2).finished()
    #expect(try sweep.shownID == "lost_writes" && sweep.medians("lost_writes") == sweep.medians("discarded"))
    #expect(try sweep.medians("lost_writes")[1] > 5)
    #expect(sweep.rows(for: 0).map(\.note).first == "")
    #expect(sweep.rows(for: 0)[1].note.contains("2 broke \"no write loses to a value"))
    let hybrid = try Sweep(try busyRun("lww-register", ["set stamp hybrid"]), "skew", "1s").finished()
    #expect(try hybrid.medians("lost_writes") == [0])
  }

  @Test(arguments: [("quorum-kv", "w"), ("primary-backup", "mode"), ("voting", "network_loss")])
  func `the first thing on offer makes a difference`(system: String, name: String) throws {
    let run = try busyRun(system)
    let offered = SweepVariable.offered(for: run)
    #expect(offered.first?.name == name && offered.count == SweepVariable.all(in: run.scenario).count)
    let sweep = try Sweep(run, name, "").finished()
    #expect(sweep.isClear(sweep.shownMeasure))
  }

  @Test func `a write that a wipe lost still counts once it has been overwritten`() throws {
    let wipes = ["n1", "n2", "n3", "far"].flatMap {
      ["at 1100ms crash \($0) wipe", "at 1110ms restart \($0)"]
    }
    let sweep = try Sweep(try busyRun("quorum-kv", wipes), "seed", "1", until: 5).finished()
    let (scenario, span) = try sweep.scenario(ofPoint: 0, seed: 1)
    var driver = WorldDriver(scenario)
    driver.run([], to: Position(span.upperBound))
    #expect(try driver.world.lostWrites.isEmpty && sweep.medians("lost_writes") == [4])
  }

  @Test func `a skew that someone made is the one that's varied`() throws {
    let sweep = try Sweep(try busyRun("lww-register", ["at 2s clock B -1s"]), "skew", "0,3s", until: 4)
      .finished()
    #expect(
      try sweep.script(ofPoint: 1, seed: 1).filter { $0.contains("clock") } == ["2.0 seconds clock B -3s"])
    #expect(sweep.points.allSatisfy { $0.runs[0].gap == nil })
  }

  @Test func `a harm that a system only detects is a yes or a no`() throws {
    let sweep = try Sweep(try busyRun("rpc", ["link server>user loss 40%"]), "dedupe", "").finished()
    let (counts, flags) = (try sweep.medians("duplicates"), try sweep.medians("any_duplicates"))
    #expect(flags == counts.map { min($0, 1) } && Set(flags) == [0, 1])
    // The system's own count says more, so it's the one that's shown.
    #expect(
      try sweep.shownID == "duplicates" && !sweep.availableMeasures.contains(sweep.measure(named: "any")))
  }

  @Test func `a row has its measures, and then what went wrong with the run`() throws {
    let csv = try Sweep(try busyRun("quorum-kv"), "w", "1", until: 1).finished().csv
    let heading = try #require(csv.split(separator: "\r\n").first)
    #expect(heading.hasPrefix("w,seed,throughput,") && heading.hasSuffix(",unfinished,broken_guarantee,gap"))
    #expect(heading.contains(",write_latency_ms,") && heading.contains(",all_stale_reads,"), "\(heading)")
  }

  @Test func `a chart has axes with units, the range, the failures and the conditions`() throws {
    let run = try busyRun("web-tiers", ["set rate 300", "set timeout 1s"])
    let sweep = try Sweep(run, "web", "1...4", seeds: 1...2, until: 2).finished()
    let svg = sweep.svg(of: 0, isLight: true)
    let failures = sweep.rows(for: 0)[0].failures
    for text in ["Web servers", "Requests served a second", "Lowest to highest", "Failure rate", failures] {
      #expect(svg.contains(">\(text)<"), "\(text)")
    }
    #expect(svg.contains("Offered load 300 requests a second") && svg.contains("<polyline"))
    #expect(try sweep.svg(of: sweep.measure(named: "median"), isLight: true).contains("Median latency (ms)"))
    #expect(svg.contains("#ffffff") && !sweep.svg(of: 0, isLight: false).contains("#ffffff"))
    let calm = try Sweep(try busyRun("rpc"), "seed", "1", until: 2).finished()
    #expect(!calm.svg(of: 0, isLight: true).contains("Failure rate"))
  }

  @Test func `a scenario's name stays text in a chart`() throws {
    var run = try busyRun("rpc")
    run.name = "<script>&"
    let sweep = try Sweep(comparing: [run, try busyRun("rpc")], seeds: [1], until: .zero + .seconds(1))
    let svg = sweep.finished().svg(of: 0, isLight: true)
    #expect(svg.contains("&lt;script&gt;&amp;") && !svg.contains("<script"))
  }
}
