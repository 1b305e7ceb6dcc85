import Engine
import Lessons
import Sessions
import Stage
import Systems
import TUI
import Testing

@testable import App
@testable import Panels

/// A scenario's captions, its closing sentence and its opening card.
@Suite struct ScenarioCaptionTests {
  private static let relay = """
    title "Relay"
    description "X tells Y, and Y tells Z."
    system lamport-clocks
    nodes X Y Z
    set senders 0
    link all 100ms
    at 1s op X tell Y
    at 2s op Y tell Z
    open at 500ms
    caption at 200ms -> pause "Quiet."
    caption at 1050ms X.lamport == 1 -> pause "Sent." at X>Y chat#1 "Here"  # in flight
    caption Y.lamport == 2 -> pause "Heard."
    caption at 1500ms -> pause "No condition."
    caption now >= 2s -> pause "Only the clock."
    closing Z.vector == [1, 2, 1]  # continued
      -> "Relayed."
    closing Z.vector == [0, 1, 1] -> "Lost."
    until 3s
    """

  private let file: ScenarioFile
  private var play: PlayScreen

  init() throws {
    file = try ScenarioFile.read(Self.relay, systems: .netsplit)
    play = PlayScreen(Session(file.scenario))
    play.preload(file)
  }

  /// Plays to the end, and returns the caption at each stop.
  private mutating func watch() -> [String?] {
    var captions: [String?] = []
    while play.session.now < file.run.end.instant, captions.count < 10 {
      _ = play.update(.character(" "))
      play.advance(by: .seconds(10))
      captions.append(play.shownCaption?.message)
    }
    return captions
  }

  private mutating func cutLink() {
    _ = play.update(.escape)
    _ = play.run(line: "cut X>Y")
  }

  @Test mutating func `the card plays from the first caption, and each one pauses`() {
    _ = play.update(.enter)
    #expect(play.shownCaption?.message == "Quiet.")
    #expect(watch() == ["Sent.", "Heard.", "No condition.", "Only the clock.", "Relayed."])
  }

  @Test mutating func `a changed run says only what's known to be true, until 0 returns to the opening`() {
    cutLink()
    #expect(watch() == ["Sent.", "Lost."])
    _ = play.update(.character("0"))
    #expect(play.session.now == file.opening?.instant)
    #expect(watch().count == 5)
  }

  @Test(arguments: [Size(40, 12), Size(80, 24), Size(200, 60)])
  mutating func `the card leaves the picture alone`(_ size: Size) throws {
    play.size = size
    let bottom = try #require(play.layout[.diagram]).maxY
    let covered = play.renderScreen().rows
    _ = play.update(.escape)
    play.status = "Paused."
    #expect(covered[2..<bottom] == play.renderScreen().rows[2..<bottom])
    #expect(covered[bottom...].joined().contains("X tells Y"))
  }

  @Test mutating func `saving keeps the captions that are still true`() throws {
    #expect(try ScenarioFile.read(file.lines.joined(separator: "\n"), systems: .netsplit) == file)
    #expect(ScenarioFile(saving: file.run, opening: .start, original: file).captions == file.captions)
    cutLink()
    let saved = ScenarioFile(saving: play.session.run, opening: .start, original: file)
    #expect(saved.captions.map(\.pause.message) == ["Quiet.", "Sent.", "Lost."])
  }

  @Test mutating func `plain mode reads out each caption`() {
    var transcript = Transcript()
    transcript.start(&play)
    for line in ["captions"] + Array(repeating: "play", count: 9) { _ = transcript.handle(line, in: &play) }
    let output = transcript.takeOutput()
    for cue in file.cues() { #expect(output.count { $0.hasSuffix(cue.message) } == 1, "\(output)") }
  }

  @Test mutating func `a node's view and a withheld answer have no captions`() {
    play.controller.audience = .node(NodeID(0))
    #expect(watch() == [nil])
    #expect(file.withoutAnswers.cues().isEmpty)
  }

  @Test(arguments: ["at 200ms", "at 3s", "at 1s not X.up", "not X.up"])
  func `a caption that can't appear is reported`(_ head: String) throws {
    let broken = try ScenarioFile.read("\(Self.relay)\ncaption \(head) -> pause \"A\"", systems: .netsplit)
    #expect(broken.captionFindings().filter { !$0.holds }.map(\.line) == [19])
  }
}
