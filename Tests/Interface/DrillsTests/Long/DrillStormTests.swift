import Drills
import Engine
import Lessons
import Panels
import Sampling
import TUI
import Testing

@testable import App

/// Sends random keys, clicks, pastes and resizes to the real drills.
@Suite(.long)
struct DrillStormTests {
  private static let sizes = [
    Size(80, 24), Size(80, 24), Size(1, 1), Size(3, 40), Size(200, 2), Size(40, 12), Size(160, 45),
  ]
  private static let specialKeys: [Key] = [
    .up, .down, .down, .left, .right, .enter, .enter, .enter, .tab, .backTab, .escape, .backspace, .pageUp,
    .pageDown, .home, .end, .character("1"), .paste("12\nrestart web1\u{1B}é"),
  ]

  @Test(arguments: DrillRecord.Kind.allCases, 1...Sample.count(1, full: 20))
  func `no input crashes a drill, and its record resumes`(_ kind: DrillRecord.Kind, seed: Int) throws {
    let home = DrillHome()
    let library = home.library()
    let catalog = DrillCatalog([OnCallSeries(library: library), InterviewSeries(library: library)])
    let ids = catalog.ids.filter { $0.kind == kind }
    try #require(!ids.isEmpty)
    let id = ids[seed % ids.count]
    let hint: Comment = "NETSPLIT_LONG=full swift test --filter DrillStorm (\(id), seed \(seed))"
    var app = home.app(catalog)
    try app.open(.new(DrillRecord(kind, subject: id.subject, seed: UInt64(seed))))
    var random = Random(seed: UInt64(seed), stream: "keys")
    // Between bursts, a move toward the end makes sure that the storm reaches the last screen.
    let moves = kind == .onCall ? ["give up", "1", "1", "1"] : Array(repeating: "next", count: 8)
    for move in moves {
      for _ in 0..<(kind == .onCall ? 60 : 30) { Self.press(in: &app, &random) }
      app.updateScreen { _ = $0.respond(to: move) }
    }
    // The storm can take an answer back.
    for move in moves where app.drill?.result == nil { app.updateScreen { _ = $0.respond(to: move) } }
    while app.hasPendingWork { app.doPendingWork() }
    let result = try #require(app.drill?.result, hint)
    for _ in 0..<150 { Self.press(in: &app, &random) }
    while app.hasPendingWork { app.doPendingWork() }
    let drill = try #require(app.drill)
    let resumed = try catalog.caughtUp(with: drill.record)
    #expect(resumed.record == drill.record && resumed.result == drill.result, hint)
    let saved = try home.files.progressFile.peek().drills.attempts
    #expect(saved.contains { $0.drill.result == result }, hint)
    // The storm may have started over, and an attempt is saved only once it has a move.
    #expect(drill.record.lines.isEmpty || saved.contains { $0.drill.record == drill.record }, hint)
  }

  /// Presses a key in a window of a new size, and draws the screen.
  private static func press(in app: inout App, _ random: inout Random) {
    let size = sizes[random.index(below: sizes.count)]
    app.resize(to: size)
    let before = app
    _ = app.update(key(on: size, &random))
    // Coming back after leaving would cost a whole replay.
    if app.drill?.record.seed != before.drill?.record.seed { app = before }
    // Some keys arrive while the drill is busy.
    for _ in 0..<random.index(below: 20) where app.hasPendingWork { app.doPendingWork() }
    app.tick(.milliseconds(100))
    _ = app.frame(size)
  }

  private static func key(on size: Size, _ random: inout Random) -> Key {
    switch random.index(below: 10) {
    case 0:
      let point = Point(random.index(below: size.width), random.index(below: size.height))
      return .mouse(Mouse([.press, .drag, .release, .wheelUp, .wheelDown][random.index(below: 5)], point))
    case 1...4: return specialKeys[random.index(below: specialKeys.count)]
    default:
      // An export, too, would cost a whole replay.
      let scalar = Unicode.Scalar(UInt8(32 + random.index(below: 95)))
      return scalar == "X" ? .enter : .character(scalar)
    }
  }
}

extension Random {
  fileprivate mutating func index(below count: Int) -> Int { Int(self.below(Int64(count))) }
}
