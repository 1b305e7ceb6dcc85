import App
import Engine
import Export
import Foundation
import Sampling
import Systems
import TUI
import TestSupport
import Testing

@Suite struct AsciicastTests {
  private struct Event: Decodable {
    let time: Double
    let code: String
    let data: String

    init(from decoder: any Decoder) throws {
      var container = try decoder.unkeyedContainer()
      time = try container.decode(Double.self)
      code = try container.decode(String.self)
      data = try container.decode(String.self)
    }
  }

  private static func film() throws -> Film {
    let footage = try Footage(playground: Catalog.netsplit.entry(named: "raft"), experiment: 1)
    var camera = Camera()
    camera.speed = .realTime
    return try camera.film(footage, during: .zero...footage.end)
  }

  private static func events(of film: Film) throws -> [Event] {
    try Asciicast(film).text.split(separator: "\n").dropFirst().map {
      try JSONDecoder().decode(Event.self, from: Data($0.utf8))
    }
  }

  private static func expect(_ output: String, toDrawLastScreenOf film: Film) {
    var terminal = VirtualTerminal(film.size)
    terminal.feed(output.utf8)
    let isSame = terminal.cells == film.lastScreen.cells
    #expect(isSame, "\(terminal.text)")
    #expect(terminal.unknownSequences == [] && terminal.showsCursor)
  }

  @Test func `the events are in order, mark the faults, and reproduce the last screen`() throws {
    let film = try Self.film()
    let events = try Self.events(of: film)
    #expect(events.map(\.time) == events.map(\.time).sorted())
    #expect(film.markers.contains { $0.kind == .fault })
    #expect(events.filter { $0.code == "m" }.map(\.data) == film.markers.map(\.label))
    Self.expect(events.filter { $0.code == "o" }.map(\.data).joined(), toDrawLastScreenOf: film)
  }

  @Test func `a title or a label can't carry an escape sequence`() throws {
    let hostile = "\u{1B}]0;x\u{7}\u{9B}2J\"\n"
    var film = Film(title: hostile, size: Size(40, 8))
    film.append(Canvas(film.size), showing: .zero, for: .seconds(1))
    film.markers = [Film.Marker(frameIndex: 0, kind: .fault, label: hostile)]
    let line = try #require(Asciicast(film).text.split(separator: "\n").first)
    let header = try #require(JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
    #expect(header["version"] as? Int == 2 && header["width"] as? Int == 40 && header["height"] as? Int == 8)
    let label = try #require(Self.events(of: film).first { $0.code == "m" }).data
    for text in [label, try #require(header["title"] as? String)] {
      #expect(!text.unicodeScalars.contains(where: isForbiddenInText))
    }
  }

  @Test(.long) func `asciinema plays it`() throws {
    let film = try Self.film()
    let studio = try Studio()
    try studio.write(Asciicast(film).text, to: "raft.cast")
    // Even `asciinema cat` needs a terminal.
    let terminal = try Pty(
      ["/bin/sh", "-c", "cd \"$HOME\" && asciinema cat raft.cast > output"], environment: studio.environment)
    #expect(try terminal.exitStatus(seconds: 60) == .exited(0))
    Self.expect(try studio.read("output"), toDrawLastScreenOf: film)
  }
}
