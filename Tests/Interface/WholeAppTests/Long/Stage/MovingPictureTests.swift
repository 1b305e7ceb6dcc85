import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Stage

/// Watches the picture frame by frame, on a simulated wall clock.
@Suite(.long) struct MovingPictureTests {
  private struct Screening {
    static let frameLength = Duration.milliseconds(200)

    var play: PlayScreen
    var cache = FrameCache()

    init(_ system: String, _ lines: String...) throws {
      play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
      play.size = Size(80, 24)
      for line in lines { _ = play.run(line: line) }
    }

    /// The picture as the last frame showed it.
    func picture(in frame: Canvas) throws -> Canvas {
      frame.cropped(to: try #require(cache.diagram.stage).rect)
    }

    @discardableResult
    mutating func advance() -> Canvas {
      play.setPlaying(true)
      play.tick(Self.frameLength)
      cache.age(by: Self.frameLength)
      return cache.updatedFrame(of: play, size: play.size, theme: Theme()) ?? redraw()
    }

    @discardableResult
    mutating func redraw() -> Canvas {
      var canvas = Canvas(play.size)
      PlayView(play, theme: Theme(), cache: cache.diagram).draw(on: &canvas)
      cache.store(canvas)
      return canvas
    }
  }

  @Test(arguments: [
    ("raft", "partition n2 n3 | rest"), ("raft", "crash n2"), ("swim", "partition n2 n4 | rest"),
    ("dynamo", "partition C D tom | rest"), ("quorum-kv", "partition n1 west | rest"),
    ("replicated-kv", "cut n1-n3"), ("replicated-register", "isolate n3"), ("lww-register", "cut A-B"),
  ])
  func `seeking to a moment draws what playing to it does`(_ system: String, _ fault: String) throws {
    var screening = try Screening(system, "seek 1s", fault)
    for frameNumber in 1...30 {
      screening.advance()
      guard frameNumber.isMultiple(of: 3) else { continue }
      screening.play.pause()
      let played = try screening.picture(in: screening.redraw())
      let seek = "seek \((screening.play.session.now - .zero).text)"
      var seeker = try Screening(system, "seek 1s", fault, seek)
      seeker.play.pause()
      let sought = try seeker.picture(in: seeker.redraw())
      let reproduction = "netsplit play \(system), and then :seek 1s, :\(fault) and :\(seek)"
      #expect(played.cells == sought.cells, "\(reproduction)\n\(Golden.text(played))\(Golden.text(sought))")
    }
  }

  @Test func `playback slows down for a lone message that runs into the wall`() throws {
    let lines = ["set workload off", "seek 1s", "cut n1-n2", "cut n1-n3", "op n1 write greeting bye"]
    var screening = try Screening("replicated-kv")
    for line in lines { _ = screening.play.run(line: line) }
    screening.advance()
    let sliding = try #require(screening.cache.diagram.stage).board.map.blockedMessages
    #expect(!sliding.isEmpty && sliding.allSatisfy { $0.arrival > screening.play.session.now })
  }

  @Test func `the title's time keeps up with the picture's`() throws {
    var screening = try Screening("clock-sync")
    for _ in 0..<4 {
      let title = screening.advance().rows[0]
      #expect(title == screening.play.renderScreen().rows[0])
    }
  }
}
