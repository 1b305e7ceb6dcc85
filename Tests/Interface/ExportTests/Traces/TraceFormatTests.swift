import Engine
import Export
import Sampling
import Sessions
import Systems
import Testing

/// A range of a run in all three formats, each of which has passed its validator.
private struct Exports {
  let mermaid: ParsedMermaid
  let shiViz: ParsedShiViz
  let perfetto: ParsedPerfetto

  init(_ world: any World, _ range: ClosedRange<Instant>? = nil) throws {
    let range = range ?? .zero...world.now
    mermaid = try ParsedMermaid(MermaidDiagram(world, range).text)
    shiViz = try ParsedShiViz(ShiVizLog(world, range).text)
    perfetto = try ParsedPerfetto(PerfettoTrace(world, range).text)
  }

  /// The diagram's arrows, such as `n1->>n2`.
  var arrows: [String] { mermaid.arrows.map { $0.names.joined(separator: $0.arrow ?? "") } }

  /// The number of messages that the diagram's arrows stand for.
  var messageCount: Int {
    mermaid.arrows.reduce(0) { count, arrow in
      count + (arrow.label.firstMatch(of: /(\d+) times until/).flatMap { Int($0.1) } ?? 1)
    }
  }

  /// The trace's flows, such as `n1 n2`.
  var flows: [String] { perfetto.flows.map { "\(process(of: $0.start)) \(process(of: $0.end))" } }

  /// The trace's spans in one category, with their times in milliseconds: `n2 down 100-200`.
  func spans(_ category: String) -> [String] {
    perfetto.spans.filter { $0.start.cat == category }
      .map { "\(process(of: $0.start)) \($0.start.name) \($0.start.ts / 1_000)-\($0.end.ts / 1_000)" }
  }

  private func process(of record: ParsedPerfetto.Record) -> String { perfetto.processNames[record.pid] ?? "" }
}

@Suite struct TraceFormatTests {
  @Test func `a request travels from the client along the chain`() throws {
    let exports = try Exports(Relay.play([(100, "op user say hi")]))
    #expect(exports.arrows == ["user->>n1", "n1-->>user", "n1->>n2", "n2->>n3"])
    #expect(exports.mermaid.actors == ["user"])
    #expect(exports.flows == ["user n1", "n1 user", "n1 n2", "n2 n3"])
    #expect(exports.spans("operation") == ["user say operation 100-102"])
    #expect(exports.shiViz.events.last?.clock == ["user": 1, "n1": 4, "n2": 3, "n3": 2])
  }

  @Test func `a lost message never reaches its receiver`() throws {
    let script = [(50, "partition n1 | n2 n3"), (100, "op n1 say hi"), (200, "heal")]
    let exports = try Exports(Relay.play(script))
    #expect(exports.arrows == ["n1-xn2"])
    #expect(exports.flows == ["n1 environment"])
    #expect(exports.spans("fault") == ["environment partitioned 50-200"])
    #expect(exports.shiViz.events.filter { $0.host == "n2" }.map(\.clock) == [["n2": 1]])
  }

  @Test func `both copies of a duplicate come from the same send`() throws {
    let exports = try Exports(Relay.play([(100, "op n2 say hi"), (105, "duplicate n2>n3 pass#1")]))
    #expect(exports.arrows == ["n2->>n3", "n2->>n3"])
    #expect(exports.mermaid.arrows.map { $0.label.contains("duplicate") } == [false, true])
    #expect(exports.perfetto.flows.count == 2)
    #expect(Set(exports.perfetto.flows.map(\.start.ts)).count == 1)
    #expect(exports.shiViz.events.filter { $0.host == "n3" }.map { $0.clock["n2"] } == [nil, 4, 4])
  }

  @Test(arguments: [0, 108])
  func `only the copies made after a corruption are marked as corrupted`(_ start: Int) throws {
    let world = try Relay.play([
      (100, "op n2 say hi"), (102, "duplicate n2>n3 pass#1"), (104, "corrupt n2>n3 pass#1"),
      (106, "duplicate n2>n3 pass#1"),
    ])
    let labels = try Exports(world, .milliseconds(start)...world.now).mermaid.arrows.map(\.label)
    #expect(labels.map { $0.contains("garbage") } == [true, false, true])
    #expect(labels.map { $0.contains("corrupted") } == [true, false, true])
  }

  @Test func `a cut lasts until both of its directions are restored, or the network heals`() throws {
    let script = [
      (100, "cut n1-n2"), (150, "cut n2>n3"), (200, "restore n1>n2"), (300, "restore n2>n1"), (400, "heal"),
    ]
    let exports = try Exports(Relay.play(script))
    #expect(exports.spans("fault") == ["environment cut 100-300", "environment cut 150-400"])
  }

  @Test func `outages end when the node resumes, and refused commands are left out`() throws {
    let exports = try Exports(
      Relay.play([
        (100, "crash n2"), (150, "freeze n2"), (200, "restart n2"), (300, "freeze n3 for 100ms"),
        (500, "freeze n1 for 300ms"), (600, "crash n1"),
      ]))
    #expect(
      exports.spans("fault") == [
        "n2 down 100-200", "n3 frozen 300-400", "n1 frozen 500-600", "n1 down 600-1000",
      ])
    #expect(
      exports.mermaid.rows.dropFirst().map(\.names) == [["n2"], ["n2"], ["n3"], ["n3"], ["n1"], ["n1"]])
    #expect(exports.shiViz.events.last { $0.host == "n2" }?.clock == ["n2": 4])
  }

  @Test func `a frozen node thaws before it receives what was waiting`() throws {
    let exports = try Exports(Relay.play([(50, "freeze n3 for 250ms"), (100, "op n2 say hi")]))
    #expect(exports.mermaid.rows.suffix(2).map(\.names) == [["n3"], ["n2", "n3"]])
    #expect(exports.spans("message") == ["n2 pass 100-300"])
  }

  @Test func `an operation ends when its client crashes`() throws {
    let script = [(50, "crash n1"), (100, "op user say hi"), (300, "crash user")]
    #expect(try Exports(Relay.play(script)).spans("operation") == ["user say operation 100-300"])
  }

  @Test(arguments: [(101, "pending"), (102, "ok")])
  func `an operation has no outcome until it returns`(_ end: Int, status: String) throws {
    let exports = try Exports(Relay.play([(100, "op user say hi")]), .zero...(.milliseconds(end)))
    #expect(exports.perfetto.records.compactMap { $0.args?.status } == [status])
  }

  @Test func `a range can start and end with messages in flight and faults in effect`() throws {
    let world = try Relay.play([(50, "crash user"), (100, "op n1 say hi"), (500, "restart user")])
    let exports = try Exports(world, .milliseconds(105)...(.milliseconds(115)))
    #expect(exports.arrows == ["n1->>n2"])
    #expect(exports.mermaid.rows.map(\.names) == [["user"], ["n1", "n2"], ["n1", "user"]])
    #expect(exports.flows.isEmpty)
    #expect(exports.spans("message") == ["n1 pass 105-110", "n2 pass 110-115"])
    #expect(exports.spans("fault") == ["user down 105-115"])
    #expect(exports.shiViz.events.dropFirst().map(\.clock) == [["user": 1], ["n2": 1], ["n2": 2]])
  }

  @Test(arguments: [500, 5_000])
  func `a range without events is still valid`(_ start: Int) throws {
    let exports = try Exports(Relay.play([]), .milliseconds(start)...(.milliseconds(start + 1)))
    #expect(exports.arrows.isEmpty)
    #expect(exports.shiViz.events.count == 1)
  }

  @Test(arguments: [
    "</script><img src=x>", "a; end", "End #1 &lt;", "%%{init: {}}%%", "style a:#f00;", "$$x$$ ```",
    #""},{"ph":"B" \"#, "\u{301}<\u{301} é 日本 🙂",
  ])
  func `hostile text is shown as it is`(_ text: String) throws {
    let world = try Relay.play([(100, "op user say TEXT")], text: text)
    let exports = try Exports(world)
    #expect(exports.arrows.count == 4)
    #expect(exports.mermaid.rows.contains { $0.label.hasSuffix("hears \(text)") })
    #expect(exports.perfetto.slices("note").map(\.name) == ["hears \(text)"])
    #expect(!exports.shiViz.events.contains { $0.text.unicodeScalars.contains("<") })
  }

  @Test func `control characters can't add lines or reach a terminal`() throws {
    let harmless = try Exports(Relay.play([(100, "op user say hi")]))
    // These aren't arguments of the test, because the test runner would print them.
    for text in ["\u{1B}]0;a\u{7}\u{9B}2J", "a\nn9 {\"n9\":1}\r\n0 b", "a\u{2028}b\u{0}\u{7F}"] {
      let hostile = try Exports(Relay.play([(100, "op user say TEXT")], text: text))
      #expect(hostile.mermaid.rows.count == harmless.mermaid.rows.count)
      #expect(hostile.shiViz.events.map(\.clock) == harmless.shiViz.events.map(\.clock))
    }
  }

  @Test(arguments: ["hi", String(repeating: "🙂", count: 100)])
  func `a diagram that reaches a limit says so`(_ text: String) throws {
    let world = try Relay.play((1...250).map { ($0, "op n1 say TEXT") }, text: text)
    let diagram = MermaidDiagram(world, .zero...world.now)
    let rows = try ParsedMermaid(diagram.text).rows
    #expect((50...MermaidDiagram.maxRowCount + 1).contains(rows.count))
    #expect(rows.last?.label == diagram.warning)
    #expect(MermaidDiagram(world, .zero...(.milliseconds(5))).warning == nil)
  }

  @Test func `a streak of messages is one arrow, until a fault or a difference ends it`() throws {
    var script: [(Int, String)] = (1...12).map { ($0 * 50, $0 == 5 ? "op n2 say bye" : "op n2 say hi") }
    script.insert((440, "crash n3"), at: 8)
    let exports = try Exports(Relay.play(script))
    #expect(exports.arrows == ["n2->>n3", "n2->>n3", "n2->>n3", "n2-xn3"])
    #expect(exports.messageCount == 12)
  }

  @Test(.long) func `a log or a trace that reaches its limit says so`() throws {
    let world = try Relay.play((1...900).map { ($0, "op user say hi") })
    let log = ShiVizLog(world, .zero...world.now)
    let events = try ParsedShiViz(log.text).events
    #expect(events.count == ShiVizLog.maxEventCount)
    #expect(events.last?.text == log.warning)
    let trace = PerfettoTrace(world, .zero...world.now, maxEventCount: 100)
    let parsedTrace = try ParsedPerfetto(trace.text)
    #expect(parsedTrace.slices("warning").map(\.name) == [trace.warning])
    #expect(parsedTrace.records.allSatisfy { $0.ts < 50_000 })
    #expect(ShiVizLog(world, .zero...(.milliseconds(5))).warning == nil)
    #expect(PerfettoTrace(world, .zero...(.milliseconds(5))).warning == nil)
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `every system exports under random faults`(_ name: String) throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: name))
    let world = chaos.play(try chaos.plan(1), seed: 1).world
    let landmarks = (0..<world.landmarkCount).map { world.traceView(world.traceIndex(ofLandmark: $0)) }
    let faults = landmarks.filter { $0.fault != nil }
    try #require(!faults.isEmpty)
    // Take the records around one fault, so that a busy system costs no more than a quiet one.
    let middle = faults[faults.count / 2].index
    let reach = isSweep ? 1_000 : 150
    let first = world.traceEvent(max(0, middle - reach))
    let range = first.time...world.traceEvent(min(world.traceCount - 1, middle + reach)).time
    let exports = try Exports(world, range)

    let nearby = (max(0, middle - 10_000)..<min(world.traceCount, middle + 10_000)).map(world.traceEvent)
    let events = nearby.filter { range.contains($0.time) }
    #expect(exports.perfetto.slices("send").count == events.count { $0.kind == .send })
    #expect(exports.perfetto.slices("receive").count == events.count { $0.kind == .receive })
    #expect(exports.perfetto.slices("lost").count == events.count { $0.kind == .lost })
    if MermaidDiagram(world, range).warning == nil {
      #expect(exports.messageCount == events.count { $0.kind == .receive || $0.kind == .lost })
    }
    let epochs = (0..<world.epochChangeCount).map(world.epochChange)
    let lastEpoch = epochs.last { $0.instant <= range.upperBound }?.epoch
    #expect(exports.perfetto.records.last { $0.ph == "C" }?.args?.epoch == lastEpoch)
    expectSameCausality(in: exports.shiViz, as: events)
    #expect(PerfettoTrace(world, range).text == PerfettoTrace(world, range).text)
    #expect(ShiVizLog(world, range).text == ShiVizLog(world, range).text)
  }

  /// Checks that the log's clocks order a sample of its messages exactly as the engine does.
  private func expectSameCausality(in log: ParsedShiViz, as events: [TraceEvent]) {
    let logged = log.events.filter { $0.text.hasPrefix("sends to ") || $0.text.hasPrefix("receives from ") }
    let actual = events.filter { $0.kind == .send || $0.kind == .receive }
    #expect(logged.count == actual.count)
    let pairs = Array(zip(logged, actual))
    let causality = Causality(events)
    for index in stride(from: 0, to: pairs.count, by: pairs.count / 5 + 1) {
      let (entry, event) = pairs[index]
      let known = pairs.filter { entry.knows($0.0) && $0.1 != event }.map(\.1.index)
      #expect(Set(known) == causality.cones(of: event.index).past.intersection(actual.map(\.index)))
    }
  }
}
