import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Fault commands at the prompt: optional targets, completions and status messages.
@Suite struct FaultCommandTests {
  /// A key-value store at 130 ms, while n1 is replicating a write to n2 and n3.
  private func play() throws -> PlayScreen {
    let lines = ["system replicated-kv", "seed 5", "100ms op user write greeting bye"]
    var session = Session(try ScenarioText.read(lines, systems: .netsplit))
    session.advance(by: .milliseconds(130))
    return PlayScreen(session)
  }

  private func completions(_ text: String, _ play: PlayScreen) -> [String] {
    Prompt(text, in: play).completions(in: play)
  }

  @Test(arguments: [
    ("select n2", "crash unsynced", "crash n2 unsynced"), ("select n2", "crash", "crash n2"),
    ("select n2", "slow 10", "slow n2 10"), ("select n2", "freeze for 3s", "freeze n2 for 3s"),
    ("select n2", "clock -2s drift 50ppm", "clock n2 -2s drift 50ppm"),
    ("select n1", "fire retry", "fire n1 retry"), ("select n2", "crash n3 torn", "crash n3 torn"),
    ("select n1>n3", "cut", "cut n1>n3"), ("select n1>n3", "cut kind replicate", "cut n1>n3 kind replicate"),
    ("select n1>n3", "restore kind replicate", "restore n1>n3 kind replicate"),
    ("select n1>n3", "clog for 3s", "clog n1>n3 for 3s"),
    ("select n1>n3", "link exponential 10ms", "link n1>n3 exponential 10ms"),
    ("select n1>n3", "link 200ms loss 5%", "link n1>n3 200ms loss 5%"),
    ("select n1>n3", "link all 20ms", "link all 20ms"),
    ("select n1>n3", "clog n2-n3 for 3s", "clog n2-n3 for 3s"),
    ("select message", "corrupt", "corrupt n1>n2 replicate#1"), ("select n2", "crash n9", "crash n9"),
    ("select n2", "heal", "heal"), ("select n2", "cut", "cut"),
  ])
  func `a command without a target applies to the selection`(
    _ selectCommand: String, _ line: String, _ expectedLine: String
  )
    throws
  {
    var play = try play()
    _ = play.run(line: selectCommand)
    #expect(CommandParser(play).insertingSelection(into: line) == expectedLine)
  }

  @Test func `an error's column refers to the line with the target filled in`() throws {
    var play = try play()
    _ = play.run(line: "select n1>n3")
    for key in [Key.character(":")] + "clog for 3x".unicodeScalars.map(Key.init(typed:)) + [.enter] {
      _ = play.update(key)
    }
    guard let prompt = play.dialog as? Prompt else {
      Issue.record("no prompt is open")
      return
    }
    #expect(prompt.text == "clog n1>n3 for 3x" && prompt.palette.error?.column == 16)
  }

  @Test func `every argument of a fault command is completed in its position`() throws {
    let play = try play()
    #expect(completions("crash n2 ", play) == ["wipe", "unsynced", "torn"])
    #expect(completions("cut n1>n2 ", play) == ["kind"])
    #expect(completions("restore n1>n2 kind repli", play) == ["replicate"])
    #expect(
      completions("clog n1", play) == ["n1>n2", "n1>n3"] && completions("clog n1>n2 ", play) == ["for"])
    #expect(completions("link all p", play) == ["pareto"])
    #expect(completions("corrupt ", play) == ["n1>n2 replicate#1", "n1>n3 replicate#1"])
    #expect(completions("fire n1 ", play) == ["retry"])
    for name in CommandText.commandNames {
      #expect(completions(String(name.dropLast()), play).contains(name))
    }
  }

  @Test(arguments: [
    ("clog n1>n3 for 3s", "Messages on n1 → n3 queue up for 3.0 s. Press h to clear the clog."),
    ("cut n1>n3 kind replicate", "No replicate gets through n1 → n3 anymore."),
    ("restore n1>n3 kind replicate", "Every replicate gets through n1 → n3 again."),
    ("corrupt n1>n2 replicate#2", "n1's \"replicate\" to n2 will be corrupted in transit."),
    ("crash n2 unsynced", "n2 is down, and its last write never reached the disk."),
    ("crash n2 torn", "n2 is down, and its last write is only partly on disk."),
    ("link all pareto 1ms alpha 2.5", "From now on all links take pareto 1 ms alpha 2.5."),
    ("corrupt n2>n1 forward#1", "n2>n1 forward#1 is no longer in flight: it arrived or was lost."),
  ])
  func `the status line reports a fault's effect, or why it was rejected`(
    _ line: String, _ expectedStatus: String
  ) throws {
    var play = try play()
    _ = play.run(line: line)
    #expect(play.status == expectedStatus)
  }

  @Test func `a corrupted message shows its new contents, and undo restores it`() throws {
    var play = try play()
    _ = play.run(line: "corrupt n1>n2 replicate#1")
    let message = try #require(play.world.inFlightMessages.first)
    #expect(message.isCorrupt)
    #expect(play.status.hasSuffix("is corrupted. It now says \(message.payload)."))
    _ = play.run(line: "undo")
    #expect(play.world.inFlightMessages.first?.isCorrupt == false)
  }
}
