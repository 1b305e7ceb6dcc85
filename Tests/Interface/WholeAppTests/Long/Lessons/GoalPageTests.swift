import Engine
import Sessions
import TUI
import Testing

@testable import App
@testable import Lessons
@testable import Panels

/// A goal's page shows what the goal depends on, offers only keys that work, and gives nothing away.
@Suite struct GoalPageTests {
  private static let sizes = [Size(80, 24), Size(100, 30), Size(120, 35)]

  private func open(_ id: String, step: String, _ size: Size = Size(80, 24)) throws -> PlayScreen {
    let path = try #require(TextScenes.lessonPaths.first { $0.hasSuffix("-\(id)") })
    var play = PlayScreen(try TextScenes.lesson(path), step: step, isPreview: true)
    play.size = size
    return play
  }

  private func picture(of play: PlayScreen) throws -> String {
    Golden.text(play.renderScreen().cropped(to: try #require(play.layout[.diagram])))
  }

  private func screen(of play: PlayScreen) -> String { Golden.text(play.renderScreen()) }

  /// Makes some moves, and then runs the clock until a condition holds.
  private func make(_ moves: [String], in play: inout PlayScreen, until isDone: (PlayScreen) -> Bool) throws {
    for move in moves { _ = play.run(line: move) }
    for _ in 0..<30 where !isDone(play) {
      play.setPlaying(true)
      play.advance(by: .seconds(2))
    }
    let hasArrived = isDone(play)
    try #require(hasArrived, "\(screen(of: play))")
  }

  @Test(arguments: sizes) func `the ring marks only the places that are on offer`(_ size: Size) throws {
    func marks(in play: PlayScreen) throws -> String {
      try picture(of: play).matches(of: #/([A-Z])\?/#).map { String($0.1) }.sorted().joined()
    }
    #expect(try marks(in: open("hash-ring", step: "leave", size)) == "AABBCCDD")
    var play = try open("hash-ring", step: "grow", size)
    #expect(try marks(in: play) == "EJKN")
    try make(["op admin join K"], in: &play) { $0.session.now > .zero + .milliseconds(100) }
    #expect(try marks(in: play) == "EJN")
  }

  @Test func `plain mode says which arc each candidate is in`() throws {
    let text = DiagramPanel().describe(in: try open("hash-ring", step: "grow").context).joined()
    let arcs = text.matches(of: #/for (\w) would be \d+% of the way from (\w) to (\w)/#)
    #expect(arcs.map { "\($0.2)\($0.1)\($0.3)" }.sorted() == ["AJB", "AKB", "BNC", "DEA"])
  }

  @Test(arguments: sizes) func `a crashed server's shards are seen to have one copy left`(_ size: Size) throws
  {
    let text = try picture(of: open("tail-latency", step: "hedge", size))
    let shards = text.matches(of: #/ s(\d+)(?=\s)/#).compactMap { Int($0.1) }
    let counts = (1...20).map { shard in shards.count { $0 == shard } }
    #expect(counts == (1...20).map { [7, 8].contains($0) ? 1 : 2 }, "\(text)")
  }

  @Test(arguments: sizes) func `a reading in the old format is labeled until it arrives`(_ size: Size) throws
  {
    var play = try open("heterogeneity", step: "upgrade", size)
    func count() throws -> Int { try picture(of: play).matches(of: #/v1/#).count }
    try make(["set reads both", "op s3 upgrade"], in: &play) { $0.session.now >= .zero + .seconds(4) }
    let countInFlight = try count()
    try make([], in: &play) { $0.session.now >= .zero + .seconds(6) }
    #expect(try countInFlight == count() + 1, "\(screen(of: play))")
  }

  @Test func `an update on a shared wire says where it's going`() throws {
    let text = try picture(of: open("broadcast", step: "cause"))
    #expect(text.contains("+$100 to n1") && text.contains("+$100 to n3"), "\(text)")
  }

  @Test func `a dead leader is said to stop writes only once one has been tried`() throws {
    var play = try open("what-is-a-distributed-system", step: "act")
    _ = play.run(line: "crash chicago")
    #expect(try !picture(of: play).lowercased().contains("no writes"))
    try make(["op user write greeting bye"], in: &play) { $0.session.now > .zero + .milliseconds(500) }
    #expect(try picture(of: play).lowercased().contains("no writes"))
  }

  @Test func `the prompt names the key that brings up a message's moves`() throws {
    var play = try open("unreliable-networks", step: "reconnect")
    #expect(!play.showsKey("d", "Drop") && screen(of: play).contains("duplicate the message, press m."))
    _ = play.update(.character("m"))
    #expect(play.showsKey("d", "Drop") && !screen(of: play).contains("press m"))
  }

  @Test func `the moves that are left stay in the title beside the tabs`() throws {
    var play = try open("idempotency", step: "between")
    _ = play.update(.character("W"))
    let title = play.renderScreen().rows[0]
    #expect(["1 move left", "Your move", "[Story]"].allSatisfy { title.contains($0) }, "\(title)")
  }

  @Test(arguments: ["0", "z"] as [Unicode.Scalar])
  func `taking a win back returns the arrows to the settings`(_ key: Unicode.Scalar) throws {
    var play = try open("scaling-bottlenecks", step: "spare")
    for key in [.left, .left, .left, .down, .right, .right, .right, .right, .right, .right] as [Key] {
      _ = play.update(key)
    }
    try make([], in: &play) { $0.controller.isSolved }
    try #require(play.workspace.focus == .lesson)
    _ = play.update(.character(key))
    #expect(play.workspace.focus == (play.lesson?.taskState == .open ? .settings : .lesson))
    #expect(key == "z" || play.workspace.focus == .settings)
  }

  @Test(arguments: [("op n1 deposit", false), ("op n3 interest", true)])
  func `the timeline marks a breach only if it's the one that the goal asks for`(move: String, wins: Bool)
    throws
  {
    var play = try open("broadcast", step: "hook", Size(120, 35))
    try make([move], in: &play) { $0.controller.undecidedPuzzle == nil }
    try #require(play.session.markers.all.contains { $0.kind == .violation })
    #expect(screen(of: play).contains("guarantee broken") == wins, "\(screen(of: play))")
  }

  @Test func `a broker that's elected again isn't called the new leader`() throws {
    var play = try open("kafka-replication", step: "all", Size(120, 35))
    try make(["crash n2", "crash n3"], in: &play) { $0.session.now >= .zero + .seconds(6) }
    let text = DiagramPanel().describe(in: play.context).joined()
    #expect(text.contains("n1 came back with no copy") && !text.contains("new leader"), "\(text)")
  }

  @Test func `going back to a rerun shows the prediction that it tested`() throws {
    var play = try open("raft-reads", step: "again")
    play.answerCorrectly()
    for _ in 0..<5 where play.lesson?.step.id == "again" { _ = play.update(.enter) }
    _ = play.update(.backspace)
    try #require(play.lesson?.step.id == "again" && play.lesson?.page.isReplay == true)
    #expect(play.showsInLesson("It gets no answer at all."), "\(screen(of: play))")
  }

  @Test func `a recap's offers never have a sheet to themselves`() throws {
    var play = try open("data-locality", step: "recap")
    _ = play.update(.character("r"))
    for _ in 0..<6 where !play.showsInLesson("Back to the summary") { _ = play.update(.down) }
    #expect(play.showsInLesson("Back to the summary") && play.showsInLesson("Pujol"), "\(screen(of: play))")
  }
}
