import Engine
import Figures
import Maelstrom
import Sessions
import TUI
import Testing

@testable import App
@testable import NodeRunner
@testable import Panels
@testable import Stage

/// Plays real programs on the screen, the way `netsplit play WORKLOAD -- COMMAND` does.
@Suite(.long, .serialized)
struct ProgramStageTests {
  private static let sizes = [Size(80, 24), Size(120, 35), Size(200, 60)]
  private static let echo = "serve(lambda m, body: reply(m, echo=body['echo']))"

  private func open(_ script: String, _ workload: Workload, nodes: Int, topology: Topology = .grid)
    -> PlayScreen
  {
    var options = ClusterOptions(workload: workload, nodeCount: nodes)
    options.latency = workload.watchableLatency
    options.topology = topology
    let cluster = ProgramCluster(ScriptedCluster.program(script), options, seed: 1)
    return ProgramLaunch(cluster.scenario, isIdle: false, startupTime: cluster.measureStartup())
      .loader(JobProgress()).play
  }

  private func draw(_ play: PlayScreen, _ size: Size = Size(80, 24)) -> (text: String, map: StageMap?) {
    var play = play
    play.size = size
    var canvas = Canvas(size)
    let cache = DiagramCache()
    PlayView(play, theme: Theme(), cache: cache).draw(on: &canvas)
    let rows = (0..<size.height).map { y in
      String(String.UnicodeScalarView((0..<size.width).map { canvas[Point($0, y)].scalar }))
    }
    return (rows.joined(separator: "\n"), cache.stage?.board.map)
  }

  private func expectCleanStage(_ play: PlayScreen, showing names: [String], _ hint: String) {
    for size in Self.sizes {
      let (text, map) = draw(play, size)
      let shown = map?.places.keys.map(play.roster.name).filter { !$0.hasPrefix("c") } ?? []
      #expect(map?.defects == [] && Set(shown) == Set(names), "\(hint)\n\(text)")
    }
  }

  private func replay(_ play: PlayScreen, notes: [String] = []) throws -> LoadedRecording {
    let lines = RecordingText.lines(of: play.session, in: nil) + notes.map { Claim.note($0).text }
    let text = lines.joined(separator: "\n") + "\n"
    let recorded = try RecordedApp()
    return try LoadedRecording(
      Array(text.utf8), from: "saved", files: recorded.files, library: recorded.app.library,
      drills: DrillCatalog())
  }

  @Test(arguments: Workload.allCases, [1, 5, 25])
  func `every workload keeps each node's client busy`(_ workload: Workload, nodes: Int) {
    let options = ClusterOptions(workload: workload, nodeCount: nodes)
    let system = SystemEntry(options, table: BehaviorTable(program: nil))
    let requests = Scenario(playground: system, seed: 1).workload.requests
    #expect(requests.count == nodes * workload.sampleRequests.count)
  }

  @Test(arguments: [(1, Topology.grid), (2, .grid), (5, .total), (7, .line), (25, .grid), (25, .tree4)])
  func `the stage is clean under faults`(nodes: Int, topology: Topology) {
    var play = open(ScriptedCluster.gossip, .broadcast, nodes: nodes, topology: topology)
    for line in ["pause", "isolate n0", "crash n0"] {
      _ = play.run(line: line)
      play.advance(by: .milliseconds(450))
      let hint = "netsplit play broadcast --node-count \(nodes) --topology \(topology), then \(line)"
      expectCleanStage(play, showing: (0..<nodes).map { "n\($0)" }, hint)
    }
  }

  @Test(.needsVirtualTime) func `the traffic waits for a node that starts slowly`() throws {
    var play = open("time.sleep(7)\n" + Self.echo, .echo, nodes: 1)
    play.advance(by: .milliseconds(8_200))
    #expect(play.world.history.map(\.isAcknowledged) == [true, true])
    let scenario = play.session.scenario
    let text = RecordingText.lines(of: play.session, in: nil).joined(separator: "\n") + "\n"
    let saved = try RecordingText.read(text, systems: Catalog([]).readingProgramRecordings).recording
    #expect(saved.runs.first?.scenario.workload == scenario.workload)
  }

  @Test func `a service appears once it's used`() {
    var play = open("serve(lambda m, body: m['src'] == 'c1' and send('lin-tso', type='ts'))", .echo, nodes: 3)
    expectCleanStage(play, showing: ["n0", "n1", "n2"], "at the start")
    play.advance(by: .seconds(1))
    expectCleanStage(play, showing: ["n0", "n1", "n2", "lin-tso"], "after a request")
  }

  @Test func `a node that missed a value is shown as behind`() throws {
    var play = open(ScriptedCluster.gossip, .broadcast, nodes: 3)
    _ = play.run(line: "experiment 1")
    play.advance(by: .seconds(8))
    let readings = ClientObservations(play.world, of: .broadcast).readings
    #expect(readings[NodeID(0)]?.shortfall != nil && play.world.diagram().headlines[0].state == .waiting)
    #expect(play.dialog == nil, "being behind isn't a bug until a test's final reads")
  }

  @Test(.needsVirtualTime) func `a problem pauses playback once, and shows the line and the fix`() throws {
    var play = open("serve(lambda m, body: print('**oops** `here`', flush=True))", .echo, nodes: 2)
    play.advance(by: .milliseconds(600))
    let problem = try #require(play.world.nodeProblems.first)
    let screen = draw(play).text
    #expect(!play.controller.isPlaying && screen.contains("**oops** `here`"), "\(screen)")
    #expect(problem.fix.split(separator: " ").allSatisfy { screen.contains($0) }, "\(screen)")
    for key in Key.list("esc space") { _ = play.update(key) }
    play.advance(by: .seconds(2))
    #expect(play.controller.isPlaying && play.dialog == nil)
    _ = play.update(.character("!"))
    #expect(play.dialog != nil)
  }

  @Test(.needsVirtualTime) func `the checker's finding stops playback and takes the first headline`() {
    var play = open("serve(lambda m, body: reply(m, id=7))", .uniqueIDs, nodes: 2)
    play.advance(by: .milliseconds(600))
    #expect(play.world.programProblems.isEmpty)
    play.advance(by: .milliseconds(600))
    #expect(!play.controller.isPlaying && play.world.diagram().headlines[0].state == .bad)
  }

  @Test(.needsVirtualTime) func `a failed test's recording opens with its explanation and a marker`() throws {
    var live = open(Self.echo, .echo, nodes: 1)
    live.advance(by: .seconds(2))
    let failureTime = Instant.zero + .milliseconds(1_250)
    let notes = Notice.notes(ofTestFailureAt: failureTime, explanation: "One.\nTwo.")
    var screen = ReplayScreen(try replay(live, notes: notes))
    while screen.hasPendingWork { screen.doPendingWork() }
    var canvas = Canvas(Size(80, 24))
    var stack = try RecordedApp().app.screens
    stack.push(screen)
    stack.draw(with: screen.shownKeys, on: &canvas, theme: Theme(), cache: DiagramCache())
    #expect(["One.", "Two."].allSatisfy(canvas.rows.joined().contains))
    for key in Key.list("esc ]") { _ = screen.update(key, on: canvas.size) }
    #expect(screen.replayed?.now == failureTime)
    #expect(screen.update(.enter, on: canvas.size) == [] && screen.status.contains("netsplit play"))
  }
}
