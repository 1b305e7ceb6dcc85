import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Index arithmetic for lists, including empty and very long ones.
@Suite struct ListIndexTests {
  @Test func `an index is clamped to its list, even an empty one`() {
    #expect([-2, 0, 2, 7].map { $0.clamped(toLast: 2) } == [0, 0, 2, 2])
    #expect([-2, 0, 7].map { $0.clamped(toLast: -1) } == [0, 0, 0])
  }

  @Test func `cycling wraps around and starts at the nearer end`() {
    let letters = ["a", "b", "c"]
    #expect(letters.cycle(from: "c", by: 1) == "a")
    #expect(letters.cycle(from: "a", by: -1) == "c")
    #expect(letters.cycle(from: nil, by: 1) == "a")
    #expect(letters.cycle(from: "gone", by: -1) == "c")
    #expect([String]().cycle(from: "a", by: 1) == nil)
    #expect(letters.indices.cycle(from: 8, by: 0) == 2)
  }

  @Test func `an empty picker handles any key`() throws {
    var play = try PlayScreen.free("udp-and-tcp")
    play.show(.present(Picker(title: "Nothing", rows: [])))
    for key in [Key.down, .up, .character("j"), .character("0"), .character("1"), .enter] {
      _ = play.update(key)
      #expect(play.renderScreen().rows.contains { $0.contains("Nothing") })
    }
  }

  @Test(.long)
  func `a long table fills a very tall screen`() throws {
    // In a window this narrow, a view has the screen to itself.
    var play = try PlayScreen.free("heartbeat-failover", Size(58, 236))
    for _ in 0..<220 { _ = play.run(line: "op west read cart") }
    _ = play.run(line: "view bars ops attempts")
    #expect(play.renderScreen().rows.count { $0.contains("█") } >= 220)
  }
}
