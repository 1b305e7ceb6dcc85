import Engine
import Sampling
import Testing

@testable import Sessions

@Suite struct RecordingTextTests {
  static let example = """
    netsplit recording 2
    lesson split-brain step break
    run alone
    system heartbeat-failover version 2
    seed 21
    nodes n1 n2 n3
    client west near n1
    client east near n2
    link all 20ms
    set rule alone
    4s partition n1 west | n2 n3 east
    5s op west write cart "book"
    6s/2 op east write cart "lamp"        # after the first two events at 6s
    9s heal
    11s reached
    12s end digest=9f3c61d2a07be845
    bookmark alone
    run majority from alone               # inherits its scenario and commands
    set rule majority

    """

  private func read(_ text: String) throws(Diagnostic) -> RecordingText.ParseResult {
    try RecordingText.read(text, systems: Example.systems)
  }

  private func errorMessage(_ text: String) -> String {
    Example.errorMessage { () throws(Diagnostic) in try read(text) }
  }

  private let preamble = "netsplit recording 2\nrun a\nsystem heartbeat-failover\n"

  @Test func `optional lines and fields from a later release are skipped`() throws {
    let lines = [
      "netsplit recording 3@ release=99.0.0@", "sitting \"A\"@", "lesson a step b@", "run a@",
      "system heartbeat-failover", "1s crash n1", "undo@", "redo@", "2s bookmark b@", "node-view n2@",
      "3s reached@", "attempt 1 won \"A\" \"B\"@ 3s@ events=0000000000000001@ stride=3@",
      "3s end events=0000000000000001@", "",
    ]
    let plain = try read(lines.joined(separator: "\n").replacing("@", with: ""))
    let later = try read(lines.joined(separator: "\n+view “any” text\n").replacing("@", with: " color=red"))
    #expect(later == plain && plain.recording.release == "99.0.0" && plain.recording.attempts?.count == 1)
    #expect(try read(preamble).recording.release == Release.first)
  }

  @Test func `a caption that release 1.8 wrote twice is read once, in full`() throws {
    let full = "caption at 1s -> view space-time note \"Arrows.\""
    let text = preamble + "+scenario caption at 1s -> pause \"Arrows.\"\n+caption \(full)\n"
    #expect(try read(text).recording.scenarioFileLines == [full])
  }

  @Test(arguments: ["+skew 15m s", "+skew", "+page two", "+page 2 3", "+from timeouts"])
  func `a mistake in an optional line that we know is an error`(_ line: String) {
    #expect(errorMessage(preamble + line + "\n").hasPrefix("4:"))
  }

  @Test func `an unknown line gets a warning if this release wrote the file`() throws {
    let text = RecordingText.header + "\nrun a\nsystem heartbeat-failover\n+skw 15ms\n"
    #expect(try read(text).warnings.map(\.line) == [4])
  }

  @Test func `the example recording parses`() throws {
    let result = try read(Self.example)
    #expect(result.warnings == [])
    let recording = result.recording
    #expect(recording.lesson == StepReference(lesson: "split-brain", step: "break"))
    #expect(recording.runs.map(\.name) == ["alone", "majority"])
    let alone = recording.runs[0]
    let majority = recording.runs[1]
    #expect(alone.commands.map(\.position) == [at(4_000), at(5_000), at(6_000, 2), at(9_000)])
    #expect(alone.end == at(12_000) && alone.digest?.bits == 0x9f3c_61d2_a07b_e845)
    #expect(alone.scenario.script.count == 2)
    #expect(recording.bookmarks.map(\.name) == ["alone"] && recording.bookmarks[0].digest == alone.digest)
    #expect(majority.commands == alone.commands && majority.end == alone.end && majority.digest == nil)
    #expect(
      ScenarioText.print(majority.scenario).suffix(3) == [
        "link all 20ms", "set rule alone", "set rule majority",
      ])
  }

  @Test func `printing reproduces the lines of the example`() throws {
    let recording = try read(Self.example).recording
    let run = recording.runs[0]
    let text = CommandText(roster: run.scenario.roster)
    #expect(RecordingText.line(.header, in: text) == "netsplit recording 3 release=\(Release.current)")
    #expect(
      RecordingText.line(.lesson(StepReference(lesson: "split-brain", step: "break")), in: text)
        == "lesson split-brain step break")
    #expect(RecordingText.line(.run("majority", from: "alone"), in: text) == "run majority from alone")
    #expect(RecordingText.line(.command(run.commands[2]), in: text) == "6s/2 op east write cart \"lamp\"")
    #expect(
      RecordingText.line(.scenarioCommand(.set(parameter: "rule", to: .text("majority"))), in: text)
        == "set rule majority")
    #expect([.undo, .redo].map { RecordingText.line($0, in: text) } == ["undo", "redo"])
    #expect(RecordingText.line(.bookmark("alone", at: nil), in: text) == "bookmark alone")
    #expect(RecordingText.line(.bookmark("alone", at: at(5_000)), in: text) == "5s bookmark alone")
    #expect(RecordingText.line(.reached(at(11_000)), in: text) == "11s reached")
    #expect(
      RecordingText.line(.end(at(12_000), digest: RunDigest(bits: 0xab)), in: text)
        == "12s end events=00000000000000ab")
    let lines = [RecordingText.header] + RecordingText.lines(of: run)
    let parsedRun = try read(lines.joined(separator: "\n") + "\n").recording.runs[0]
    #expect(
      parsedRun.scenario == run.scenario && parsedRun.commands == run.commands
        && parsedRun.digest == run.digest)
  }

  @Test func `parsing replays forks, undos and redos in order`() throws {
    let forkedText = preamble + "4s crash n1\n8s crash n2\n9s reached\n5s heal\n"
    #expect(try read(forkedText).recording.runs[0].commands.map(\.position) == [at(4_000), at(5_000)])
    let undoneRun = try read(forkedText + "undo\n").recording.runs[0]
    #expect(undoneRun.commands.map(\.position) == [at(4_000), at(8_000)] && undoneRun.end == at(9_000))
    let redoneRun = try read(forkedText + "undo\nredo\n6s reached\n").recording.runs[0]
    #expect(redoneRun.commands.map(\.position) == [at(4_000), at(5_000)] && redoneRun.end == at(6_000))
    #expect(redoneRun.branches.canUndo)
    #expect(errorMessage(preamble + "undo\n") == "4:1: there is nothing to undo here")
    #expect(errorMessage(preamble + "1s heal\nredo\n") == "5:1: there is nothing to redo here")
  }

  @Test func `a bookmark isn't affected by later changes to the run`() throws {
    let text =
      preamble + "4s crash n1\n8s crash n2\nbookmark both\n6s bookmark one\n5s heal\nrun b from both\n"
    let recording = try read(text).recording
    #expect(recording.run(named: "both")?.commands.map(\.position) == [at(4_000), at(8_000)])
    #expect(recording.run(named: "one")?.commands.map(\.position) == [at(4_000)])
    #expect(recording.run(named: "one")?.end == at(6_000))
    #expect(recording.run(named: "a")?.commands.map(\.position) == [at(4_000), at(5_000)])
    #expect(recording.run(named: "b")?.commands.map(\.position) == [at(4_000), at(8_000)])
    #expect(try read(text + "lesson x step y\nlesson z step w\n").recording.lesson?.lesson == "z")
  }

  @Test func `changing a run invalidates its digest`() throws {
    let finishedText = preamble + "4s heal\n12s end digest=0000000000000001\n"
    #expect(try read(finishedText + "11s reached\n").recording.runs[0].digest?.bits == 1)
    for line in ["13s reached", "13s heal", "5s heal", "undo"] {
      #expect(try read(finishedText + line + "\n").recording.runs[0].digest == nil)
    }
  }

  @Test func `scenario lines must come before the user's actions`() throws {
    let run = try read(preamble + "at 4s crash n1\n5s restart n1\n").recording.runs[0]
    #expect(run.scenario.script.map(\.position) == [at(4_000)] && run.commands.map(\.position) == [at(5_000)])
    #expect(
      errorMessage(preamble + "5s heal\nat 6s crash n1\n").hasPrefix(
        "5:1: expected a time such as 4s, undo, redo"))
    #expect(
      errorMessage(preamble + "5s heal\nset rule alone\n").hasPrefix(
        "5:1: expected a time such as 4s, undo, redo"))
  }

  @Test func `a truncated last line is skipped with a warning`() throws {
    let fullText = Self.example
    for endIndex in fullText.indices.dropFirst(21) where fullText[endIndex] != "\n" {
      let text = String(fullText[..<endIndex])
      guard let result = try? read(text) else {
        Issue.record("not read: \(text.suffix(40))")
        return
      }
      let isLastRunValid = !text.contains("run alone\n") || text.contains("version 2\n")
      #expect(result.warnings.count == (text.hasSuffix("\n") ? 0 : 1) + (isLastRunValid ? 0 : 1))
    }
    let truncatedResult = try read(preamble + "4s crash n1\n5s cra")
    #expect(truncatedResult.recording.runs[0].commands.count == 1)
    #expect(
      truncatedResult.warnings.map(\.description) == [
        "5:1: the last line is truncated and was skipped: \"5s cra\""
      ])
    #expect(try read("netsplit recording 2\nrun a\nsys").recording.runs == [])
  }

  @Test func `a recording in another version of the format is rejected`() throws {
    let run = "run a\nsystem heartbeat-failover\n4s end digest=0000000000000001\n"
    #expect(throws: (any Error).self) { try read("netsplit recording 1\n" + run) }
    #expect(try read("netsplit recording 2\n" + run).recording.runs[0].digest?.bits == 1)
  }

  @Test(arguments: [
    "set gone 3", "at 1s set gone 3", "workload op n1 gone", "client c near n9", "1s set gone 3",
    "1s set rule gone",
    "1s op n1 gone", "1s crash n9",
  ])
  func `a line that the model doesn't take is an error, unless the model has changed`(line: String) throws {
    func text(version: Int, _ line: String) -> String {
      preamble.replacing("failover\n", with: "failover version \(version)\n") + "\(line)\n2s crash n1\n"
        + "attempt 1 played \"A\" \"B\" 2s events=0000000000000001\nbookmark b\nrun c from b\n"
    }
    #expect(throws: Diagnostic.self) { try read(text(version: 2, line)) }
    let recording = try read(text(version: 1, line)).recording
    let expected = try read(text(version: 1, "")).recording.runs[0]
    var runs = recording.runs + recording.bookmarks
    if case .run(let run, _) = recording.attempts?.first?.content { runs.append(run) }
    #expect(runs.map(\.obsoleteLines) == Array(repeating: [line], count: 4))
    #expect(runs.allSatisfy { $0.commands == expected.commands && $0.scenario == expected.scenario })
  }

  @Test func `an obsolete move can be undone, and damage is still damage`() throws {
    let old = preamble.replacing("failover\n", with: "failover version 1\n")
    let run = try read(old + "1s crash n1\n2s set gone 3\nundo\n").recording.runs[0]
    #expect(run.commands.count == 1 && run.obsoleteLines == [])
    for line in ["seed x", "nonsense", "1s nonsense", "1s"] {
      #expect(throws: Diagnostic.self) { try read(old + line + "\n") }
    }
  }

  @Test(arguments: [
    ("", "1:1: expected \"netsplit recording\", found the end of the text"),
    ("netsplit recor", "1:1: expected \"netsplit recording\", found \"netsplit recor\""),
    ("hello\n", "1:1: expected \"netsplit recording\" in the first line, found \"hello\""),
    ("netsplit recording 4 release=2.1.0\n", "1:20: this netsplit can't read format 4; use netsplit 2.1.0"),
    ("netsplit recording 2\n4s heal\n", "2:1: expected a run line first, found \"4s\""),
    ("netsplit recording 2\nheal\n", "2:1: expected a run line first, found \"heal\""),
    ("netsplit recording 2\nbookmark a\n", "2:1: expected a run line first, found \"bookmark\""),
    (
      "netsplit recording 2\nrun a\nrun b\n",
      "2:1: expected a system line, found the end of the scenario"
    ),
    ("netsplit recording 2\nrun a\n4s heal\n", "3:1: expected a system line first, found \"4s\""),
    ("netsplit recording 2\nrun a from b\n", "2:12: expected a run before this one, found \"b\""),
    (
      "netsplit recording 2\nlesson a stop b\n",
      "2:10: expected \"step\", found \"stop\"; did you mean \"step\"?"
    ),
    (
      "netsplit recording 2\nrun a\nsystem heartbeat-failover\n4s end digest=12\n",
      "4:8: expected digest= and 16 hex digits, found \"digest=12\""
    ),
    (
      "netsplit recording 2\nrun a\nsystem heartbeat-failover\n9s reached\n4s end digest=0000000000000001\n",
      "5:4: the run ends at 4s, but was played up to 9s"
    ),
    (
      "netsplit recording 2\nrun a\nsystem heartbeat-failover\n4s rached\n",
      "4:4: expected reached, end, bookmark or a command, found \"rached\"; did you mean \"reached\"?"
    ),
  ]) func `each syntax error has its own message`(text: String, message: String) {
    #expect(errorMessage(text) == message)
  }

  @Test(.long)
  func `each size limit has its own message`() {
    let header = "netsplit recording 2\n"
    let runs = (1...1_001).map { "run r\($0)\nsystem heartbeat-failover\n" }.joined()
    #expect(errorMessage(header + runs) == "2002:5: a recording can have at most 1000 runs")
    let oversizedText = header + String(repeating: "#", count: 16 << 20)
    #expect(errorMessage(oversizedText) == "1:1: the recording has 16777237 bytes; the limit is 16777216")
    let lines = header + String(repeating: "\n", count: 1_000_000)
    #expect(errorMessage(lines) == "1000001:1: a recording can have at most 1000000 lines")
  }

  @Test func `a recording of a very long session still parses`() throws {
    let heals = String(repeating: "4s heal\n", count: 10_001)
    let longRecording = try RecordingText.read(preamble + heals, systems: .netsplit).recording
    #expect(longRecording.runs.last?.commands.count == 10_001)
    let restarts = (1...1_001).map { "run main\nsystem heartbeat-failover\nseed \($0)\n" }.joined()
    let firstRun = "netsplit recording 2\nrun first\nsystem heartbeat-failover\n"
    let restartedRecording = try RecordingText.read(firstRun + restarts, systems: .netsplit).recording
    #expect(
      restartedRecording.runs.last?.scenario.seed == 1_001 && restartedRecording.run(named: "first") != nil)
  }

  @Test(.long)
  func `a corrupted recording never crashes the parser`() {
    var random = Random(seed: 4, stream: "recordings")
    let noise = Array("0s/|\"\n#x=f \u{1B}")
    for _ in 0..<1_000 {
      var text = Array(Self.example)
      for _ in 0...random.below(3) {
        text[Int(random.below(Int64(text.count)))] = noise[Int(random.below(Int64(noise.count)))]
      }
      do throws(Diagnostic) { _ = try read(String(text)) } catch {
        #expect(error.line >= 1 && error.column >= 1 && !error.message.isEmpty)
      }
    }
  }
}
