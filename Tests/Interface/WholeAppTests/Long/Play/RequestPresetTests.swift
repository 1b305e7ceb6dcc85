import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App

/// The requests that free play offers, and how the background traffic makes way for them.
@Suite struct RequestPresetTests {
  private static let systems = Catalog.netsplit.all.filter { !$0.schema.description.examples.isEmpty }.map(
    \.name)

  @Test(.long, arguments: systems)
  func `a request keeps its key and label whatever is selected`(name: String) throws {
    var lecture = try Lecture(name)
    let playground = lecture.world.playground
    let keys = playground.requests.map(\.key) + playground.timers.map(\.key)
    #expect(!playground.requests.isEmpty && keys.allSatisfy { "beijlrtwy".contains($0) })
    var buttons: Set<[String]> = []
    for id in lecture.world.roster.ids {
      lecture.play.selection = .node(id)
      let moves = lecture.requests
      buttons.insert(Array(moves.map { "\($0.key) \($0.menu ?? $0.label)" }.uniqued()))
      #expect(Set(moves.map(\.label)).count == moves.count)
      #expect(moves.map(\.label).filter(Self.endsLikeAKey) == [])
    }
    #expect(buttons.count == 1)
  }

  private static func endsLikeAKey(_ label: String) -> Bool {
    let words = label.split(separator: " ").suffix(2)
    guard let last = words.last, last.count == 1, last.allSatisfy(\.isLetter) else { return false }
    return !["account", "node", "server", "shard"].contains(words[words.startIndex])
  }

  @Test(.long, arguments: systems)
  func `one key reaches every sender`(name: String) throws {
    var lecture = try Lecture(name)
    var unseen = lecture.play.controller.legalMoves.requests
    for _ in lecture.world.roster.ids {
      unseen.removeAll(where: lecture.requests.contains)
      if unseen.isEmpty { break }
      lecture.press("?")
      #expect(lecture.play.renderScreen().rows.contains { $0.contains("│  n  ") })
      lecture.press("esc n")
    }
    #expect(unseen.isEmpty)
  }

  @Test(.long, arguments: systems)
  func `every offered request is accepted, and each key has one that succeeds`(name: String) throws {
    var lecture = try Lecture(name)
    lecture.play.perform(SubmitCommand(.workload(isOn: false)))
    lecture.wait(.milliseconds(500))
    let moves = lecture.play.controller.legalMoves.requests
    var unproven = Set(moves.map(\.key))
    for move in moves {
      var session = lecture.play.session
      #expect(try session.commandText.parse(session.commandText.print(move.command)) == move.command)
      try session.submit(move.command)
      guard unproven.contains(move.key) else { continue }
      for _ in 0..<30 where session.world.operation(0).status == .pending {
        session.advance(by: .milliseconds(100))
      }
      let operation = session.world.operation(0)
      let mayBeRefused = session.world.schema.requests.contains {
        $0.kind == operation.kind && $0.mayBeRefused
      }
      if operation.isAcknowledged || mayBeRefused && operation.status == .refused {
        unproven.remove(move.key)
      }
    }
    #expect(unproven.isEmpty, "netsplit play \(name)")
  }

  private static let operatorKeys = [
    "primary-backup": "t", "raft-membership": "jl", "gfs": "b", "bigtable": "t", "chord": "j",
  ]

  @Test(arguments: systems)
  func `only an operator's request leaves the traffic on`(name: String) throws {
    let play = try Lecture(name).play
    guard !play.world.playground.keepsWorkload else { return }
    for move in play.controller.legalMoves.requests where move.command.kind == .request {
      var session = play.session
      var stops = TrafficStops()
      _ = try stops.submit(move.command, to: &session, during: nil)
      let isOperators = Self.operatorKeys[name]?.contains(move.key) == true
      #expect(session.world.isWorkloadOn == isOperators, "netsplit play \(name): \(move.label)")
    }
  }

  @Test(.long, arguments: systems)
  func `the first request stops the traffic, and one undo takes back both`(name: String) throws {
    var lecture = try Lecture(name)
    lecture.wait(.milliseconds(600))
    let first = try #require(lecture.requests.first { Self.operatorKeys[name]?.contains($0.key) != true })
    lecture.press(first.menu == nil ? "\(first.key)" : "\(first.key) enter")
    let (count, commands) = (lecture.world.operationCount, lecture.play.session.branches.commands)
    lecture.wait(.seconds(2))
    #expect(lecture.world.isWorkloadOn == lecture.world.playground.keepsWorkload)
    #expect(lecture.world.operationCount == count)
    #expect(try lecture.replayedDigest() == lecture.world.digest)

    lecture.press("z")
    #expect(lecture.world.isWorkloadOn && lecture.play.session.branches.commands.isEmpty)
    lecture.play.perform(RedoCommand())
    #expect(lecture.play.session.branches.commands == commands)
  }

  @Test(arguments: [true, false])
  func `neither a request nor its undo overrides the learner's own switch`(isOn: Bool) throws {
    var lecture = try Lecture("quorum-kv")
    lecture.press(isOn ? "r" : "r z")
    lecture.play.perform(SubmitCommand(.workload(isOn: isOn)))
    for key in ["r", "z", "0"] {
      lecture.press(key)
      #expect(lecture.world.isWorkloadOn == isOn, "after \(key)")
    }
  }

  @Test func `a rejected request leaves the traffic on`() throws {
    var lecture = try Lecture("rpc")
    _ = lecture.play.run(line: "op user pay lamp nothing")
    #expect(lecture.world.isWorkloadOn && !lecture.play.controller.canUndo)
  }

  @Test(arguments: ["paxos", "rpc", "raft"], ["w enter", "w enter 0"])
  func `an experiment gets its traffic back, until the next request`(name: String, keys: String) throws {
    var lecture = try Lecture(name)
    lecture.press(keys)
    lecture.wait(.milliseconds(100))
    #expect(try lecture.replayedDigest() == lecture.world.digest)
    lecture.press("E 5")
    lecture.wait(.milliseconds(500))
    #expect(lecture.world.isWorkloadOn)
    lecture.press("w enter")
    #expect(!lecture.world.isWorkloadOn)
  }

  @Test func `a request from a menu starts the clock, with a fresh value each time`() throws {
    var lecture = try Lecture("quorum-kv")
    for _ in 0..<3 {
      lecture.play.pause()
      lecture.press("w enter")
      #expect(lecture.play.controller.isPlaying)
    }
    #expect(Set(lecture.world.history.map(\.words)).count == 3)
  }

  @Test func `a run that has come to rest carries on after the next move`() throws {
    var lecture = try Lecture("lamport-clocks")
    lecture.press("t a")
    lecture.play.advance(by: .seconds(10))
    try #require(!lecture.play.controller.isPlaying)
    lecture.press("t b")
    #expect(lecture.play.controller.isPlaying && lecture.play.awaitedRequest == nil)
  }

  @Test func `selecting a server doesn't change the sender`() throws {
    var lecture = try Lecture("dynamo")
    lecture.press("7 1 r")
    #expect(lecture.world.history.last?.client == lecture.world.roster.id(named: "tom"))
  }
}
