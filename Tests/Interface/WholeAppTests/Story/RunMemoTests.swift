import Engine
import Figures
import Sampling
import Sessions
import StoryRuns
import Systems
import Testing

@testable import Stories

/// The shortcuts that keep a story's cost linear give the same answers as the long way.
@Suite struct RunMemoTests {
  private func observations(of world: any World) throws -> [String] {
    let run = try #require(world.narrated)
    let reports = run.concerns.indices.filter { run.concerns[$0].kind == .condition }.map { index in
      run.report(onConcern: index)?.claims.map { "\($0.sentence) \($0.citations)" } ?? []
    }
    let history = FaultHistory(world)
    let outages = world.roster.ids.flatMap { history.outages(of: $0, during: 0...world.traceCount) }
    return reports.flatMap(\.self) + outages.map { "\($0.cause.index) \([$0.endIndex])" }
      + ["\(run.isCalm) \(world.lostWrites.map(\.number))"]
  }

  private func checkMemo(on finished: Session) throws {
    var session = finished
    var memo = RunMemo()
    var random = Random(seed: 1, stream: "moments")
    var time = Instant.zero
    while time < finished.end {
      // A story mostly goes forward, but takes a second look at some intervals.
      time = max(.zero, time + .milliseconds(random.below(300) - 80))
      session.seek(to: time)
      let world = session.world
      let remembered = memo.lend { try? observations(of: world) }
      #expect(try remembered == observations(of: world), "at \(time) in:\n\(finished.run.scenarioFileText)")
    }
  }

  @Test(arguments: [
    ("raft", "500ms partition n1 n2 | rest; 900ms freeze n4 for 600ms; 2s heal; until 2500ms"),
    (
      "raft",
      "600ms crash n1 wipe; 600ms crash n2 wipe; 600ms crash n3 wipe; 600ms isolate n4; 600ms isolate n5; "
        + "700ms restart n1; 700ms restart n2; 700ms restart n3; until 2s"
    ),
    ("replicated-kv", "500ms link all loss 40%; 1s cut n1>n2; 2s crash n3; 3s restart n3; until 4s"),
  ])
  func `a memo changes no report, going forward or back`(system: String, script: String) throws {
    try checkMemo(on: Session(system, playing: script.replacing("; ", with: "\n"), hasTraffic: true))
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `under random faults, the shortcuts agree with the long way`(_ system: String) throws {
    let session = try RandomPlay(Catalog.netsplit.entry(named: system), seed: 1).session
    try checkMemo(on: session)
    checkAttempts(in: session.world)
  }

  @discardableResult private func checkAttempts(in world: any World) -> Int {
    let timeouts = world.history.filter { $0.status == .timeout }
    var memo = RunMemo()
    for request in timeouts + timeouts.prefix(1) {
      let quick = memo.lend { OperationTracer.attempts(of: request, in: world) }
      let whole = RequestPath(.operation(request.number), in: world)?.attempts ?? []
      #expect(quick.map(\.summary) == whole.map(\.summary), "request \(request.number)")
    }
    return timeouts.count
  }

  @Test func `a timeout's attempts are those of its whole path`() throws {
    let script = "500ms cut n1>n2\n500ms freeze n3\n1s cut n2>user\nuntil 4s"
    #expect(checkAttempts(in: try Session("replicated-kv", playing: script, hasTraffic: true).world) > 1)
  }

  @Test func `the actual version of a what-if resumes late, and costs what a whole rerun does`() throws {
    let session = try Session("replicated-kv", playing: "1s crash n1\nuntil 8s", hasTraffic: true)
    let told = ToldRun(session.run)
    let table = try #require(told.explanation?.whatIfs)
    #expect(told.tracker.rewound(before: session.end).latestWorld.now > .zero + .seconds(5))
    var whole = told.tracker.rerun(table.actual.run, differingFrom: .zero, focus: nil)
    whole.advance(to: table.actual.run.end.instant)
    #expect(
      table.actual.costs[0].count > 0 && table.actual.costs == whole.measurements.costs(over: table.span))
  }
}

extension RequestPath.Ending {
  fileprivate var summary: String {
    switch self {
    case .answered(let answer): "answered \(answer)"
    case .replyMissed(_, let hop): "missed \(hop.transit.name) \(hop.fate.kind)"
    case .lost(let hop): "lost \(hop.transit.name) \(hop.fate.kind)"
    case .held(let hop): "held \(hop.transit.name) \(hop.fate.kind)"
    case .stopped(let outage): "stopped \(outage.cause.index)"
    case .unanswered(let nodes): "unanswered \(nodes)"
    }
  }
}
