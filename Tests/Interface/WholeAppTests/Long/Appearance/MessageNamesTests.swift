import Conditions
import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// A message's sequence number on its link is never confused with the values in its payload.
@Suite struct MessageNamesTests {
  /// Steps a run until a message's sequence number differs from the timestamp in its payload.
  private static func scene() throws -> (play: PlayScreen, message: MessageSnapshot) {
    var play = try PlayScreen.free("lamport-clocks", Size(100, 30))
    for _ in 0..<200 {
      _ = play.run(line: "step")
      if let message = play.world.inFlightMessages.first,
        message.payload.description != "chat time=\(message.name.number)"
      {
        return (play, message)
      }
    }
    throw NoSuchMessage()
  }

  private struct NoSuchMessage: Error {}
  private static func text(_ play: PlayScreen) -> String { play.renderScreen().rows.joined(separator: "\n") }

  @Test func `a message that you have to deliver has no time of arrival`() throws {
    var play = try PlayScreen.free("paxos", Size(120, 35))
    for line in ["set scheduling manual", "op p1 propose mia", "step", "step"] { _ = play.run(line: line) }
    let message = try #require(play.world.inFlightMessages.first { $0.due != nil })
    let link = play.commandText.print(Direction(of: message.name).oneWay)
    let delay = "in \(abbreviated(try #require(message.due) - play.world.now))"
    for selection in ["message", link] {
      var selecting = play
      for line in ["select \(selection)", "focus inspector"] {
        _ = selecting.run(line: line)
        #expect(!Self.text(selecting).contains(delay), "\(Self.text(selecting))")
      }
      #expect(Self.text(selecting).contains(/when delivered|to deliver/), "\(Self.text(selecting))")
    }
  }

  @Test func `the sequence number follows a hash sign and is shown separately from the payload`() throws {
    var (play, message) = try Self.scene()
    let name = play.commandText.print(message.name)
    let shortName = "chat#\(message.name.number)"
    #expect(name.hasSuffix(" " + shortName))
    _ = play.run(line: "select message")
    #expect(
      play.status.contains(" (\(message.payload.description.dropFirst(5))) arrives in "),
      "\(play.status)")
    let timestamp = message.payload.description.trimmingPrefix("chat time=")
    #expect(Self.text(play).contains("L=\(timestamp)"), "the diagram")
    var inspecting = play
    _ = inspecting.run(line: "focus inspector")
    inspecting.status = ""
    #expect(Self.text(inspecting).contains(shortName), "the inspector")
    #expect(Prompt("hold ", in: play).completions(in: play).contains(name))
    play.showEverythingInSpaceTime()
    _ = play.run(line: "view space-time")
    #expect(Self.text(play).contains(shortName))
    _ = play.run(line: "hold \(name)")
    #expect(play.world.inFlightMessages.first?.isHeld == true)
    #expect(play.status.contains("is on hold"), "\(play.status)")
    _ = play.run(line: "release \(name)")
    #expect(play.world.inFlightMessages.first?.isHeld == false, "\(play.status)")
    #expect(
      play.session.branches.commands.map { play.commandText.print($0.content) } == [
        "hold \(name)", "release \(name)",
      ])
  }

  @Test func `a condition matches a message by its name`() throws {
    let (play, message) = try Self.scene()
    let name = play.commandText.print(message.name)
    let scope = ConditionScope(play.world.schema, roster: play.roster)
    let text = "any(events where message == \"\(name)\")"
    let expression = try ConditionText.parse(text, at: SourceLocation(1, 1))
    #expect(Evaluator(try ConditionCheck.check(expression, in: scope)).holds(in: play.world), "\(name)")
  }
}
