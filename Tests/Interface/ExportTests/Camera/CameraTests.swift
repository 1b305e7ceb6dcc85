import Engine
import Export
import Panels
import Sampling
import Systems
import TUI
import Testing

@testable import App

@Suite struct CameraTests {
  private static func time(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  private static func footage(_ system: String, experiment: Int? = nil, until end: Instant? = nil) throws
    -> Footage
  {
    try Footage(playground: Catalog.netsplit.entry(named: system), experiment: experiment, until: end)
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `every system exports in every format, and to the same bytes every time`(_ system: String) throws {
    var camera = Camera()
    camera.speed = .realTime
    let runs = try (1...2).map { _ in try Self.footage(system, until: Self.time(600)) }
    for format in ExportFormat.allCases where !format.needsFFmpeg {
      let texts = try runs.map {
        try Exporter(format, camera: camera).contents(of: .footage($0, .whole))
      }
      let isRepeatable = texts[0] == texts[1]
      #expect(
        isRepeatable && !texts[0].isEmpty, "netsplit export \(system) --until 600ms --speed 1 --to \(format)")
    }
  }

  @Test(
    .long, arguments: Sample.of(Catalog.netsplit.names, examples: ["raft"]))
  func `the page for a 30-second run is under 1 MB`(_ system: String) throws {
    let footage = try Self.footage(system, until: Self.time(30_000))
    let page = try Exporter(.html).contents(of: .footage(footage, .whole))
    #expect(page.count < 1_000_000)
  }

  @Test(.long, arguments: [nil, Speed("1/1000")])
  func `a film stays within its budget and still covers the whole range`(_ speed: Speed?) throws {
    var camera = Camera()
    camera.budget = 20_000
    camera.speed = speed
    let range = Self.time(200)...Self.time(3_000)
    let film = try camera.film(Self.footage("raft", until: range.upperBound), during: range)
    #expect((5_000...20_000).contains(film.frames.map(\.weight).reduce(0, +)))
    #expect(film.frames.first?.instant == range.lowerBound && film.frames.last?.instant == range.upperBound)
  }

  @Test(.long)
  func `an hour becomes a film of a watchable length`() throws {
    let footage = try Self.footage("token-ring", until: Self.time(3_600_000))
    let film = try Camera().film(footage, during: .zero...footage.end)
    #expect(film.duration < .seconds(70) && film.frames.count <= 2_400)
  }

  @Test func `a chosen speed sets the playing time`() throws {
    var camera = Camera()
    camera.speed = Speed("1/2")
    let film = try camera.film(Self.footage("raft", until: Self.time(500)), during: .zero...Self.time(500))
    #expect(film.frames.last?.start == .seconds(1) && film.frames.count == 21)
  }

  @Test func `an experiment's caption doesn't suggest a key`() throws {
    let footage = try Self.footage("lww-register", experiment: 3)
    let start = try #require(footage.play.controller.experiment?.commands.first?.position.instant)
    let text = Camera().still(of: footage, at: start).lastScreen.rows.joined()
    #expect(text.contains("Both sides") && !text.contains("Press"))
  }

  @Test(.long) func `an experiment's caption appears only during the experiment`() throws {
    let footage = try Self.footage("raft", experiment: 1)
    let experiment = try #require(footage.play.controller.experiment)
    let start = experiment.commands[0].position.instant
    let showsCaption = [start - .milliseconds(1), start, footage.end].map { instant in
      let screen = Camera(size: Size(200, 30)).still(of: footage, at: instant).lastScreen
      return screen.rows.contains { $0.contains(experiment.prediction.onScreen) }
    }
    #expect(showsCaption == [false, true, false])
  }

  @Test(.long) func `a film's markers and captions tell the story, and never ahead of time`() throws {
    let footage = try Self.footage("raft", until: Self.time(500))
    let film = try Camera().film(footage, during: .zero...footage.end)
    let election = try #require(film.markers.first { $0.label.contains("became the leader") })
    let isShown = [election.frameIndex - 1, election.frameIndex].map { index in
      let still = Camera(size: Size(200, 30)).still(of: footage, at: film.frames[index].instant)
      return still.lastScreen.rows.contains { $0.contains(election.label) }
    }
    #expect(isShown == [false, true])
    #expect(try #require(election.instant) < film.frames[election.frameIndex].instant)
  }

  @Test func `canceling stops the camera`() throws {
    struct Impatience: ProgressReporting {
      func start(_ title: String) {}
      func report(_ fraction: Double) -> Bool { fraction == 0 }
    }
    let footage = try Self.footage("raft", until: Self.time(100))
    #expect(throws: ExportError.canceled) {
      try Camera().film(footage, during: .zero...footage.end, progress: Impatience())
    }
  }

  @Test(.long, arguments: ["cluster", "space-time", "history"], [Size(40, 8), Size(80, 24), Size(160, 50)])
  func `a still has the chosen size and mentions no keys`(_ view: String, _ size: Size) throws {
    var footage = try Self.footage("raft", until: Self.time(500))
    var reader = try TokenReader(view)
    footage.show(try StagedView(&reader))
    for instant in [Instant.zero, footage.end] {
      let film = Camera(size: size).still(of: footage, at: instant)
      let text = film.lastScreen.rows.joined().lowercased()
      #expect(film.frames.count == 1 && film.size == size && text.contains("raft"))
      #expect(!["press", "help", "enter"].contains { text.contains($0) }, "\(text)")
    }
  }
}
