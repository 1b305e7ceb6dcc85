import App
import Engine
import Incidents
import Lessons
import OnlineShop
import Sampling
import Stage
import TUI
import Testing

@testable import Drills

@Suite struct DebriefTests {
  private static let library = IncidentLibrary(
    library: LessonLibrary(
      LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true), systems: Catalog([.shop]),
      panels: []))

  /// Opens a bad configuration's incident, and types some lines in plain mode.
  private func drill(typing lines: [String], record: [String]) throws -> OnCallDrill {
    let incident = try Self.library.incident(id: "bad-config", seed: 1)
    var drill = try OnCallDrill(
      incident, record: DrillRecord(.onCall, subject: "errors", seed: 1, lines: record))
    _ = drill.introduce()
    for line in lines { _ = drill.respond(to: line) }
    return drill
  }

  /// Plays a bad configuration's incident to its end, and keeps the digest of each second after the page.
  private func play(_ moves: [Int: String]) throws -> (postmortem: Postmortem, digests: [Int: UInt64]) {
    var shift = Shift(try Self.library.incident(id: "bad-config", seed: 1))
    var digests: [Int: UInt64] = [:]
    while !shift.isOver {
      if shift.phase == .open, let action = moves[shift.second] {
        digests[shift.second] = shift.world.digest
        try shift.perform(action)
      }
      shift.advance()
    }
    var postmortem = Postmortem(shift)
    postmortem.finish()
    return (postmortem, digests)
  }

  @Test(.long) func actionsAreJudgedByReplayingWithoutThem() throws {
    let (postmortem, digests) = try play([1: "restart db1b", 3: "rollback", 22: "restart lb1"])
    let verdicts = postmortem.decisions.map(\.verdict)
    #expect(
      verdicts == [.destructive, .needed, .destructive],
      "netsplit on-call lessons/on-call/bad-config.incident.md --seed 1")
    for (second, digest) in digests { #expect(postmortem.shift(at: second).world.digest == digest) }
  }

  @Test func aTypedActionWaitsForAFreeSlot() throws {
    let drill = try drill(typing: ["admit 75", "rollback", "refresh list"], record: [])
    #expect(drill.duty.shift.moves.map(\.second) == [0, 0, 2])
  }

  @Test(.long) func aShiftCannotGoLiveOnceTheClockHasMoved() throws {
    var drill = try drill(typing: ["wait 1"], record: [])
    _ = drill.update(.character("l"), on: Size(80, 24))
    #expect(drill.record.flags.isEmpty)
  }

  @Test(.long)
  func givingUpAfterTheFixBlamesNoLaterChange() throws {
    let notes = try [["reached 1", "gave up"], ["reached 60"]].map { ending in
      try drill(typing: ["1", "1", "1"], record: ["at 0 rollback"] + ending).debrief?.findings.actions.notes
    }
    #expect(try #require(notes[0]).map(\.text) == notes[1]?.map(\.text))
  }

  @Test func alwaysChoosingTheFirstOptionScoresNoBetterThanChance() throws {
    var score = 0
    for seed in UInt64(1)...30 {
      var form = DiagnosisForm(try Self.library.incident(subject: "errors", seed: seed).questions)
      while form.respond(to: "1") {}
      score += form.score
    }
    #expect(score < 25)
  }

  @Test func everyOptionHasAKey() throws {
    let form = DiagnosisForm(try Self.library.incident(id: "bad-config", seed: 1).questions)
    let keys = (form.keymap.listed + form.keymap.others).flatMap(\.keys)
    let answers = keys.compactMap { key -> String? in
      if case .action(.answer(let id))? = form.keymap[key]?.effect { id } else { nil }
    }
    #expect(answers.count > 9 && answers == form.questions[0].options.map(\.id))
  }

  @Test func aLongPathIsShownInFull() throws {
    var drill = try drill(typing: ["1", "1", "1"], record: ["reached 1", "gave up"])
    let path = "/home/mia/courses/distributed-systems/week-9/postmortem-errors.md"
    drill.status = "Exported the postmortem to \(path)."
    var canvas = Canvas(Size(80, 24))
    drill.drawWithKeys(on: &canvas, theme: Theme())
    #expect(canvas.rows.joined().contains(path))
  }

  @Test func aWrongDiagnosisFailsAndPracticeDoesNotChangeThat() throws {
    let record = ["at 3 rollback", "reached 60"]
    var drill = try drill(typing: ["cache1", "surge"], record: record)
    #expect(drill.result == nil)
    #expect(!drill.report.paragraphs.joined().contains("bad configuration"))
    for key in [Key.down, .enter] { _ = drill.update(key, on: Size(80, 24)) }
    while drill.result == nil, drill.hasPendingWork { drill.doPendingWork() }
    let (result, lines) = (drill.result, drill.record.lines)
    #expect(result?.isPassed == false)
    _ = drill.respond(to: "retry 2")
    _ = drill.respond(to: "wait 5")
    #expect(drill.result == result && drill.record.lines == lines)
  }

  @Test(.long)
  func aSafeguardLeftOffFailsAndFollowUpsAreReplayed() throws {
    let record = ["at 3 rollback", "at 3 replication async", "reached 60"]
    var drill = try drill(typing: ["web2", "config", "no-rollback"], record: record)
    #expect(drill.result?.isPassed == false)
    _ = drill.respond(to: "prevent 1")
    for key in [Key.character("p"), .character("2")] { _ = drill.update(key, on: Size(80, 24)) }
    while drill.hasPendingWork { drill.doPendingWork() }
    #expect(Set([0, 1].map { drill.debrief?.postmortem.effect(ofFollowUp: $0) }) == [.solves, .fails])
  }

  @Test func theDiagramNumbersTheChainAndThePlayheadHidesNoMarker() throws {
    let drill = try drill(typing: ["1", "1", "1"], record: ["at 0 rollback", "reached 1", "gave up"])
    var canvas = Canvas(Size(123, 35))
    drill.drawWithKeys(on: &canvas, theme: Theme())
    let text = canvas.rows.joined(separator: "\n")
    #expect(text.contains("web1 [2]") && text.contains("lb1 [3]"))
    #expect(canvas.rows.contains { $0.count { $0 == "▲" } == 2 })
  }

  @Test func aSavedDiagnosisIsRestoredAndFitsAnyScreen() throws {
    let answers = ["web2", "config", "no-rollback"].map { "answer \($0)" }
    let incident = try Self.library.incident(id: "bad-config", seed: 1)
    let record = DrillRecord(
      .onCall, subject: "errors", seed: 1, lines: ["at 3 rollback", "reached 60"] + answers)
    var drill = try OnCallDrill(incident, record: record)
    while drill.result == nil, drill.hasPendingWork { drill.doPendingWork() }
    #expect(drill.result?.isPassed == true)
    for size in [Size(1, 1), Size(30, 8), Size(80, 24), Size(120, 35)] {
      for _ in PostmortemScreen.Page.allCases {
        var canvas = Canvas(size)
        drill.drawWithKeys(on: &canvas, theme: Theme())
        _ = drill.update(.tab, on: size)
      }
    }
  }
}
