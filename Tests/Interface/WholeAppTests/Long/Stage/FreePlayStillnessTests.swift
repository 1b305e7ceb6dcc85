import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Stage

/// Compares consecutive screens of free play, since a picture can be right in every frame and still jump.
@Suite(.long) struct FreePlayStillnessTests {
  /// The nodes whose moves say something about the system, and what they say.
  private static let exceptions: [String: (nodes: Set<String>, reason: String)] = [
    "consistent-hashing": (["E", "F"], "The spare servers are listed beside the ring until they join it.")
  ]

  @Test(arguments: Sample.of(Catalog.netsplit.names))
  func `no box moves through a crash and a restart`(_ name: String) throws {
    let moments = try Self.moments(of: name)
    let excused = Self.exceptions[name]?.nodes ?? []
    var hasMoved = false
    for size in [Size(80, 24), Size(120, 35)] {
      var previous: NodePlaces?
      for (steps, var play) in moments {
        play.size = size
        var canvas = Canvas(size)
        let cache = DiagramCache()
        PlayView(play, theme: Theme(), cache: cache).draw(on: &canvas)
        let places = NodePlaces(try #require(cache.stage))
        let restless = places.restlessNodes(since: previous ?? places, except: excused)
        #expect(restless == [], "\(steps), at \(size.width)x\(size.height)")
        if !places.restlessNodes(since: previous ?? places).isEmpty { hasMoved = true }
        previous = places
      }
    }
    #expect(hasMoved || excused.isEmpty, "\(name) no longer needs its exception.")
  }

  /// Returns moments before, during and after the first node's outage, each with the steps that lead to it.
  private static func moments(of name: String) throws -> [(steps: String, play: PlayScreen)] {
    var lecture = try Lecture(name)
    var steps = "netsplit play \(name)"
    var moments = [(steps, lecture.play)]
    func watch(after move: String) {
      steps += ", \(move)"
      for milliseconds in [100, 600, 1_300] {
        lecture.wait(.milliseconds(milliseconds))
        steps += ", :seek +\(milliseconds)ms"
        moments.append((steps, lecture.play))
      }
    }

    let first = try #require(lecture.play.nodeNumbers.first { $0.value == 1 }).key
    lecture.press("1")
    watch(after: "1")
    lecture.press("c")
    #expect(lecture.world.condition(of: first) == .down)
    watch(after: "c")
    let restart = "restart \(lecture.play.roster.name(first))"
    _ = lecture.play.run(line: restart)
    #expect(lecture.world.condition(of: first) == .up)
    watch(after: ":\(restart)")
    return moments
  }
}
