import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Export

/// Watches clips as someone would who has never seen netsplit.
@Suite(.long) struct ClipTests {
  @Test(arguments: [800_000, 1])
  func `a clip has a premise, time for each sentence, an impact and a command`(budget: Int) throws {
    let raft = try Catalog.netsplit.entry(named: "raft")
    let footage = try Footage(playground: raft, experiment: 2, until: .zero + .milliseconds(500))
    var camera = Camera(size: Size(100, 24))
    camera.budget = budget
    let film = try ClipFilm(of: .footage(footage, .whole), camera: camera, progress: nil).film
    let screens = film.stills.map { $0.lastScreen.rows.joined() }
    #expect(screens[0].contains(footage.play.world.playground.experiments[1].title))
    #expect(screens.allSatisfy { $0.contains("n5") && $0.contains("Made with netsplit") })
    for text in ["no working leader", "netsplit play raft"] { #expect(screens.last?.contains(text) == true) }
    try #require(film.markers.count >= 3)
    let starts = (film.markers.map(\.frameIndex) + [screens.count - 1]).map { film.frames[$0].start }
    for (index, marker) in film.markers.enumerated() {
      #expect(screens[marker.frameIndex].contains(marker.label.prefix(40)))
      #expect(starts[index + 1] - starts[index] >= readingTime(of: marker.label), "\(marker.label)")
    }
  }

  @Test
  func `a scenario's clip tells only its captions, in about half a minute`() throws {
    let file = try #require(Studio.library.example("raft-figure-8")).file(systems: .netsplit)
    let camera = Camera(size: Size(80, 24))
    let film = try ClipFilm(of: .footage(Footage(file), .whole), camera: camera, progress: nil).film
    #expect(film.markers.map(\.label) == file.cues().dropLast().map(\.message))
    #expect(film.markers.first?.frameIndex == 0 && film.lastScreen.rows.joined().contains("(d)"))
    #expect(try #require(film.frames.last).start < .seconds(30))
  }

  @Test func `only an unedited export depends on the view that's open`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "raft")
    for line in ["crash n2", "seek 5ms", "export a.cast", "export unedited b.cast", "view space-time"] {
      app.type(line)
    }
    app.type("export c.cast")
    // The dialog exports an unedited cast under its default name, raft.cast.
    app.press("X left left left left down right enter")
    let casts = try ["a", "b", "c", "raft"].map { try studio.read("\($0).cast") }
    #expect(casts[0] == casts[2] && Set(casts).count == 3)
  }

  @Test func `the command names an example only if everyone has it`() throws {
    let example = try #require(Studio.library.examples.first { $0.id == "doctors-on-call" })
    var file = try example.file(systems: .netsplit)
    #expect(
      ClipOrigin(of: ReplayedRun(showing: Footage(file))).invitation == "`netsplit play doctors-on-call`")
    file.scenario.script.removeLast()
    #expect(ClipOrigin(of: ReplayedRun(showing: Footage(file))).invitation == "`netsplit play mvcc`")
  }
}
