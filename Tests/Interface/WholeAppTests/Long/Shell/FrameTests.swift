import Engine
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Frame caching: reusing parts of the previous frame must not change what's shown.
@Suite struct FrameTests {
  private static let size = Size(120, 36)

  @Test(
    .long, arguments: 1...Sample.count(1, full: 3),
    [size, Size(200, 60)])
  func `a cached frame matches one drawn from scratch`(_ seed: UInt64, _ size: Size) throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    var random = Splitmix(seed)
    app.resize(to: size)
    try app.openIdle(system: "heartbeat-failover", seed: seed)
    for key in AppFlowTests.randomKeys(count: Sample.count(100, full: 300), using: &random) {
      _ = app.update(key)
      for _ in 0..<random.next(8) {
        app.tick(.milliseconds(33))
        _ = app.frame(size)
      }
      // After any key press, even an unbound one, nothing stale may remain on the screen.
      _ = app.update(.f(5))
      var freshFrame = Canvas(size)
      app.draw(on: &freshFrame)
      #expect(app.frame(size) == freshFrame, "seed \(seed) at \(size.width)x\(size.height), after \(key)")
    }
  }

  @Test func `during playback, messages are redrawn more often than the title bar`() throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    app.resize(to: Self.size)
    try app.openIdle(system: "heartbeat-failover")
    // A slower link keeps a message in flight for most of the time.
    _ = app.updatePlay { $0.run(line: "link n1-n2 50ms") }
    _ = app.update(.character(" "))
    var titles: Set<String> = []
    var clusterFrames: [[String]] = []
    for _ in 0..<60 {
      app.tick(.milliseconds(33))
      let rows = app.frame(Self.size).rows
      titles.insert(rows[0])
      let cluster = Array(rows[1..<24])
      if cluster != clusterFrames.last { clusterFrames.append(cluster) }
    }
    #expect((15...21).contains(titles.count), "the clock was drawn \(titles.count) times in two seconds")
    #expect(clusterFrames.count > 25, "the cluster changed \(clusterFrames.count) times in two seconds")
  }

  @Test func `nothing is redrawn while the app is idle`() throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    try app.openIdle(system: "heartbeat-failover")
    var terminal = MemoryTerminal(Self.size, input: [.character("c")])
    _ = EventLoop.run(&app, on: &terminal, maxWait: .seconds(600))
    #expect(terminal.frames.count == 2, "one frame at the start and one after the key")
    // The loop either blocks until the next key or polls for more input. It never sets a timer.
    #expect(terminal.timeouts.allSatisfy { $0 == nil || $0 == .zero })
  }
}
