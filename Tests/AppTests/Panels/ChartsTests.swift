import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import Systems
import Testing
import TUI
import Wording

@testable import App
@testable import Views

/// The charts panel, which plots a run's metrics over time.
@Suite struct ChartsTests {
  /// Three nodes that are partitioned for half a second, with clients reading and writing throughout.
  static func scene(_ size: Size) throws -> Play {
    let description = try Catalog.netsplit.entry(named: "replicated-kv").schema.description
    let session = Session(
      Scenario(
        system: try Catalog.netsplit.entry(named: "replicated-kv"), seed: 1,
        roster: Roster(nodes: description.nodes, clients: description.clients)))
    var play = Play(session)
    play.size = size
    let names = description.clients.map(\.name)
    let client = try #require(names.first)
    let otherClient = try #require(names.last)
    for line in [
      "seek 300ms", "op \(client) write cart book", "seek 600ms", "op \(otherClient) read cart", "seek 1s",
      "partition n1 \(client) | n2 n3", "op \(client) write cart pen", "seek 1500ms", "heal", "seek 2500ms",
      "op \(otherClient) read cart", "seek 3s", "view charts",
    ] { _ = play.run(line: line) }
    return play
  }

  @Test func `the charts don't deny the requests of simulated users`() throws {
    var play = try Play.free("shop")
    for line in ["seek 2s", "view charts"] { _ = play.run(line: line) }
    let screen = play.renderScreen().rows.joined(separator: "\n")
    #expect(screen.contains("served") && !screen.contains("No requests"), "\(screen)")
  }

  @Test func `charts match their golden file`() throws {
    try Golden.checkScene(named: "charts") { try Self.scene($0).renderScreen($1) }
  }

  @Test(.long) func `charts never draw outside their rectangle`() throws {
    var play = try Self.scene(Size(80, 24))
    play[ChartsPanel.self].cursor = Instant(microseconds: 1_000_000)
    let pane = play[ChartsPanel.self].pane(in: play.context, Theme())
    for width in 0...40 {
      for height in 0...12 {
        let rect = Rect(x: 3, y: 2, width: width, height: height)
        var canvas = Canvas(Size(50, 18))
        canvas.fill(Rect(canvas.size), with: Cell("q"))
        pane.draw(on: &canvas, in: rect)
        #expect(canvas.isUntouched(outside: rect, background: Cell("q")), "\(width)x\(height)")
      }
    }
  }

  @Test func `the cursor shows a time and Enter jumps there`() throws {
    var play = try Self.scene(Size(100, 30))
    let now = play.world.now
    _ = play.update(.left)
    #expect(play[ChartsPanel.self].cursor != nil && play.status.contains("Enter jumps there"))
    _ = play.update(.enter)
    #expect(play.world.now < now && play[ChartsPanel.self].cursor == nil)
  }

  /// A lesson that charts a single run: an hour of heartbeats, unless `script` says otherwise.
  private static func heartbeatLesson(_ script: String = "until 3600s") throws -> (text: String, play: Play) {
    let text = """
      ---
      id: an-hour
      title: An hour
      chapter: 1
      needs: []
      minutes: 5
      breaks: [M2]
      ---

      ## see · Watch
      Nothing happens.

      ```scenario
      system heartbeat-failover
      seed 1
      nodes n1 n2 n3
      ```
      ```show
      panel: charts
      ```
      ```run hour
      \(script)
      ```

      ## after · And then
      Nothing.

      """
    let (parsedLesson, problems) = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
    let lesson = try #require(parsedLesson, "\(problems.map(\.message))")
    return (text, Play(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: nil))
  }

  @Test(.long, arguments: [Size(80, 24), Size(100, 30)])
  func `charts catch up after Enter skips to the end of a long run`(_ size: Size) throws {
    let home = AppFlowTests.Home()
    try FileManager.default.createDirectory(atPath: home.folder, withIntermediateDirectories: true)
    let path = home.folder + "/an-hour.lesson.md"
    try Self.heartbeatLesson().text.write(toFile: path, atomically: true, encoding: .utf8)
    var app = home.app()
    try app.previewLesson(at: path)
    app.resize(to: size)
    // The first Enter plays the run, and the second skips to its end.
    for _ in 0..<2 { _ = app.update(.enter) }
    func play() throws -> Play { try #require(app.play) }
    func chartEnd() throws -> Int64 {
      let series = try play()[ChartsPanel.self].pane(in: play().context, Theme()).series
      return Int64(series.buckets.count) * series.bucketWidth
    }
    let now = try play().world.now.microseconds
    #expect(try now == 3_600_000_000 && play().world.traceCount > 3 * ChartsPanel.eventsPerRefresh)
    #expect(try app.hasPendingWork && chartEnd() < now, "the rest is processed in the background")
    while app.hasPendingWork { app.doPendingWork() }
    #expect(try chartEnd() > now)
    // Seeking backward rebuilds the series.
    _ = app.update(.character("g"))
    while app.hasPendingWork { app.doPendingWork() }
    #expect(try play().world.now == .zero && play()[ChartsPanel.self].series.buckets.count <= 1)
  }

  @Test func `Enter advances the lesson unless the cursor has selected a time`() throws {
    var play = try Self.heartbeatLesson("until 5s").play
    play.size = Size(100, 30)
    for line in ["view charts", "seek 2s"] { _ = play.run(line: line) }
    #expect(play.workspace.focus == .chart && play.advancesLessonOnEnter)
    _ = play.update(.left)
    #expect(!play.advancesLessonOnEnter)
    _ = play.update(.enter)
    #expect(play.world.now < Instant.zero + .seconds(2) && play.lesson?.taskState == .open)
    _ = play.update(.enter)
    #expect(play.world.now == Instant.zero + .seconds(5) && play.lesson?.taskState == .done)
    _ = play.update(.character("1"))
    #expect(play.workspace.focus == .chart)
    _ = play.update(.enter)
    #expect(play.lesson?.step.id == "after", "\(play.status)")
  }

  @Test func `an axis ends at 1, 2 or 5 times a power of ten`() {
    #expect([1, 2, 3, 7, 10, 11, 42, 501].map { Chart.ceiling($0) } == [1, 2, 5, 10, 10, 20, 50, 1000])
    #expect([108, 96, 7].map { Chart.ceiling($0, by: [10, 12, 15]) } == [120, 100, 10])
  }

  /// The custom series of an overloaded server: goodput, wasted work, rejections and queue length.
  static func customSeries(seconds: Int) -> [SystemSeries] {
    func series(_ name: String, _ unit: SeriesSchema.Unit, _ chart: String, _ value: (Int) -> Int)
      -> SystemSeries
    {
      SystemSeries(
        schema: SeriesSchema(name: name, summary: name, unit: unit, chart: chart),
        values: (0..<seconds).map(value))
    }
    return [
      series("goodput", .perSecond, "Work") { second in
        switch second {
        case ..<10: 80 - second % 3
        case ..<13: 0
        default: max(0, 4 - second / 5)
        }
      },
      series("wasted", .perSecond, "Work") { $0 < 13 ? 0 : 96 },
      series("turned away", .perSecond, "Work") { $0 < 20 ? 0 : 12 },
      series("waiting", .count, "Queue") { $0 < 10 ? 2 : ($0 - 9) * 40 },
    ]
  }

  private static func drawStackedCharts(_ rect: Rect, _ theme: Theme, cursor: Instant? = nil) throws -> Canvas
  {
    var play = try Play.free("ping-stream")
    _ = play.run(line: "seek 30s")
    _ = play.run(line: "view charts")
    var pane = play[ChartsPanel.self].pane(in: play.context, theme)
    pane.systemSeries = customSeries(seconds: 30)
    pane.cursor = cursor
    var canvas = Canvas(Size(rect.maxX, rect.maxY))
    pane.draw(on: &canvas, in: rect)
    return canvas
  }

  @Test func `series that share a chart title are stacked and drawn first`() throws {
    try Golden.checkScene(named: "stacks", sizes: [Size(80, 13), Size(134, 24)]) {
      try Self.drawStackedCharts(Rect($0), $1, cursor: Instant(microseconds: 12_000_000))
    }
  }

  @Test func `a stack gives every nonzero layer a row, and the legend shows the values`() throws {
    let play = try Play.free("ping-stream")
    var series = RunSeries()
    series.update(from: play.world, generation: 0)
    var chart = Chart(title: "Work", unit: .perSecond, shortTitle: "work", values: [100, 1, 0, nil])
    chart.layers = [
      Chart.Layer(name: "a", values: [50, 1, 0, nil]), Chart.Layer(name: "b", values: [50, 0, 0, nil]),
    ]
    #expect(chart.axisMax == 100)
    #expect(chart.layerByRow(at: 0, height: 4) == [0, 0, 1, 1] && chart.layerByRow(at: 1, height: 4) == [0])
    #expect(chart.layerByRow(at: 2, height: 4) == [] && chart.layerByRow(at: 3, height: 4) == [])
    chart.isSystemDefined = true
    #expect(chart.lastColumnWithData(through: 3) == 2 && chart.legendValue(chart.layers[0], at: 3) == "-")
    #expect(chart.legendValue(chart.layers[0], at: 0) == "50")
    let rows = try Self.drawStackedCharts(
      Rect(Size(80, 13)), Theme(), cursor: Instant(microseconds: 5_000_000)
    ).rows
    #expect(rows.contains { $0.contains("Work, per second  █ goodput 78  ▒ wasted 0  ░ turned away 0") })
  }
}
