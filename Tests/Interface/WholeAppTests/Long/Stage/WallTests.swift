import Engine
import Figures
import TUI
import Testing

@testable import Stage

/// Messages are seen to run into a partition or a cut, although the engine loses them as they're sent.
@Suite struct WallTests {
  /// n1 sends "plum" at 100 ms, over links that take 20 ms, and retries every 500 ms.
  private func still(_ fault: String, at milliseconds: Int, then lines: String...) throws -> StageStill {
    let start = ["set mode local", fault, "seek 100ms", "op n1 write phone plum", "seek \(milliseconds)ms"]
    return try StageStill("replicated-register", start + lines, size: Size(80, 14))
  }

  /// Returns the chip that's on the link from n1 to n3, and the cell where that link is blocked.
  private func chipAndWall(in still: StageStill) throws -> (chip: Point?, wall: Point) {
    let route = try #require(still.map.route(Direction(NodeID(0), NodeID(2))))
    let wall = try #require(route.first(where: still.map.isBarrier), still.report)
    return (still.looseChips("plum").first { $0.y == wall.y }, wall)
  }

  @Test(arguments: ["partition n3 east | rest", "cut n1-n3"])
  func `a value slides up to the wall within its link's delay, and is lost all the way`(_ fault: String)
    throws
  {
    var columns: [Int] = []
    for milliseconds in [100, 108, 114, 120] {
      let still = try still(fault, at: milliseconds)
      let (chip, wall) = try chipAndWall(in: still)
      let start = try #require(chip, still.report)
      let end = Point(start.x + "plum ".count, start.y)
      #expect(milliseconds < 120 ? still.canvas[end].scalar == "×" : end == wall, still.report)
      let target = still.backdrop.target(at: start, among: still.world.inFlightMessages)
      if case .message(let name)? = target { #expect(name.to != NodeID(2), still.report) }
      columns.append(start.x)
    }
    #expect(columns == columns.sorted() && Set(columns).count == 4)
  }

  @Test func `a retry doesn't slide, and the value stays for as long as the fault does`() throws {
    let fault = "partition n3 east | rest"
    let resting = try chipAndWall(in: still(fault, at: 120)).chip
    for milliseconds in [605, 5_000, 60_105] {
      let later = try still(fault, at: milliseconds)
      #expect(try chipAndWall(in: later).chip == resting && later.map.lossLabels.isEmpty, later.report)
      #expect(later.looseChips("plum").count == 1, later.report)
    }
    let healed = try still(fault, at: 300, then: "heal")
    #expect(healed.looseChips("plum").isEmpty, healed.report)
    let again = try still(fault, at: 300, then: "heal", fault)
    #expect(again.looseChips("plum").isEmpty, "Nothing has hit this wall yet. \(again.report)")
  }

  @Test func `a value leaves the wall once its receiver has it from somewhere else`() throws {
    let lines = ["cut n1-n3", "op west write phone plum", "seek 300ms"]
    let lacking = try StageStill("replicated-register", lines)
    let repaired = try StageStill("replicated-register", lines + ["op east read phone", "seek 450ms"])
    #expect(lacking.looseChips("plum").count == 1, lacking.report)
    #expect(repaired.looseChips("plum").isEmpty, repaired.report)
  }

  @Test func `a flood of other retries doesn't hide a value`() throws {
    let reads = Array(repeating: "op east read phone", count: 150)
    let write = ["partition n3 east | rest", "op west write phone plum", "seek 200ms"]
    let still = try StageStill("replicated-register", write + reads + ["seek 750ms"])
    #expect(still.looseChips("plum").count == 1, still.report)
  }

  @Test func `a newer value takes the place of an older one`() throws {
    let still = try still("partition n3 east | rest", at: 300, then: "op n1 write phone kiwi", "seek 400ms")
    #expect(still.looseChips("kiwi").count == 1 && still.looseChips("plum").isEmpty, still.report)
  }

  @Test func `a value that was in flight when the wall went up doesn't set out again`() throws {
    let lines = [
      "set mode local", "op n1 write phone plum", "seek 10ms", "partition n3 east | rest", "seek 21ms",
    ]
    let still = try StageStill("replicated-register", lines)
    #expect(still.map.blockedMessages.map { $0.progress(at: still.world.now) } == [1], still.report)
  }

  @Test func `of other messages, only a link's first loss slides`() throws {
    // The primary sends heartbeats every 200 ms.
    func slideCount(at milliseconds: Int) throws -> Int {
      let lines = ["seek 100ms", "partition n1 | rest", "seek \(milliseconds)ms"]
      let blocked = try StageStill("heartbeat-failover", lines).map.blockedMessages
      return blocked.count { $0.loss.message.kind == "heartbeat" }
    }
    #expect(try [205, 390, 405].map(slideCount) == [2, 0, 0])
  }

  @Test func `a message that's lost in any other way doesn't slide`() throws {
    let still = try still("crash n3", at: 105, then: "cut n2-n3", "seek 130ms")
    #expect(still.map.blockedMessages.allSatisfy { $0.arrival == $0.loss.time }, still.report)
  }

  @Test func `a value that's lost at a crashed replica rests beside it`() throws {
    let lines = ["set workload off", "crash n3", "op user write greeting plum", "seek 100ms"]
    let still = try StageStill("replicated-kv", lines)
    #expect(still.map.blockedMessages.count == 1 && !still.looseChips("plum").isEmpty, still.report)
  }
}
