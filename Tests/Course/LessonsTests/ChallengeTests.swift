import Documents
import Engine
import Foundation
import Panels
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

@testable import Lessons

/// Checks the format of challenges, what `prove` catches, and how results are saved.
@Suite struct ChallengeTests {
  /// Parses the sample challenge after replacing parts of its text.
  private static func parse(_ edits: [String: String] = [:]) -> (lesson: Lesson?, problems: [Diagnostic]) {
    let text = edits.reduce(SampleChallenge.text) { $0.replacing($1.key, with: $1.value) }
    return LessonText.parseChallenge(text, systems: .netsplit, panels: PanelInfo.lessonNames)
  }

  private static func failures(_ edits: [String: String]) throws -> [ProofFinding] {
    let (lesson, problems) = parse(edits)
    return Proof.findings(for: try #require(lesson, "\(problems)"), seeds: 0..<10).filter { !$0.holds }
  }

  private static let condition = "count(nodes where down) >= 2"

  @Test func `a challenge is a lesson with one goal and a run of its own`() throws {
    let lesson = try #require(Self.parse().lesson)
    #expect(lesson.challenge?.par == 2 && lesson.challenge?.system == "heartbeat-failover")
    #expect(lesson.steps.count == 1 && lesson.challengePage.hasOwnRun && lesson.warnings == [])
  }

  /// An edit to the sample challenge, and the message that it causes.
  private static let mistakes: [(String, String, String)] = [
    ("par: 2\n", "", "the front matter has no"),
    ("par: 2", "par: 0", "must be a number"),
    ("id: two-down", "id: raft", "a challenge's id can't be the name of a system"),
    ("Three nodes", "## a · B\nThree nodes", "a challenge has no headings"),
    (
      "Three nodes", String(repeating: "word ", count: 77) + "Three nodes",
      "the brief has 81 words, and the limit is 80"
    ),
    (
      "allow: crash restart freeze thaw set\n", "",
      "list the moves that the challenge allows, such as allow: crash restart op"
    ),
    (
      "settings: heartbeat promote_after\n", "",
      "list the settings that the learner may change, such as settings: timeout retries"
    ),
    (
      "settings: heartbeat promote_after", "settings:",
      "settings: needs the names of settings; omit it to allow all of them"
    ),
    ("settings: heartbeat", "settings: hb", "\"hb\" is not a setting"),
    ("allow:", "reset: mine\nallow:", "a challenge always starts a fresh run, so leave out reset:"),
    ("allow:", "moves: 2\nallow:", "a challenge has a par instead of moves:"),
    (condition, "did(crash)", "a challenge is judged by its run alone; use the faults table instead of did"),
    (
      "1. Crash them.", "1. :crash n1",
      "leave out the commands: after the last hint, Show me plays the solution"
    ),
    ("until 3s\n", "", "end the solution with until and a time"),
    (
      "until 3s", "2s node-view n3\nuntil 3s",
      "a challenge's solution has only moves: faults, requests and settings"
    ),
    (
      "That left {count(nodes where up)} running.", "",
      "a challenge has a brief, do, goal, hint and a closing paragraph, in that order"
    ),
    (
      "```hint", "```run extra\nuntil 1s\n```\n```hint", "a challenge can't have this fence; it uses scenario"
    ),
    ("```hint", "```do\nallow: op\n```\n```hint", "a challenge has only one do fence"),
    ("```hint", "```watch", "a challenge needs a hint fence"),
  ]

  @Test(arguments: mistakes)
  func `a mistake is reported`(original: String, replacement: String, keyword: String) {
    let (lesson, problems) = Self.parse([original: replacement])
    #expect(lesson == nil && problems.contains { $0.message.contains(keyword) }, "\(problems)")
  }

  @Test(.long)
  func `an honest par is proven`() throws { #expect(try Self.failures([:]) == []) }

  @Test(
    .long,
    arguments: [
      (["par: 2": "par: 1"], "wins with 2 moves"),
      (["par: 2": "par: 3", "until 3s": "at 2500ms crash n3\nuntil 3s"], "wins with 2 moves"),
      (["par: 2": "par: 3", "at 2s": "at 1s freeze n3\nat 2s"], "without freeze n3"),
      (["allow: crash": "allow:"], "crash n1, which the step refuses"),
      (["par: 2": "par: 3", "at 2s": "at 1s set rule majority\nat 2s"], "uses set rule majority"),
      ([condition: "\(condition) or now >= 50s"], "doing nothing wins"),
      ([condition: "\(condition) or any(nodes where frozen)"], "this wins with 1 move"),
      ([condition: "\(condition) or heartbeat > 1s"], "this wins with 1 move"),
      (["at 2s crash n2": "at 2s restart n1"], "does not hold"),
    ])
  func `a false claim is caught`(edits: [String: String], message: String) throws {
    let failures = try Self.failures(edits)
    #expect(failures.contains { $0.message.contains(message) }, "\(failures)")
  }

  @Test(arguments: [
    ("1s set heartbeat 1s\n1s set promote_after 2s\n1s set heartbeat 2s", 2),
    ("1s set heartbeat 1s\n2s set heartbeat 2s", 2),
    ("1s set heartbeat 1s\n1s crash n1\n1s set heartbeat 2s", 3), ("1s freeze n1 for 1s", 2),
  ])
  func `moves count the same from keys as from the prompt`(script: String, count: Int) throws {
    let scenario = try #require(Self.parse().lesson).scenario
    let parser = CommandText(roster: scenario.roster, schema: scenario.system.schema)
    let commands = try ScriptText.read(script.components(separatedBy: "\n"), commandText: parser).commands
    #expect(commands.moveCount == count)
  }

  @Test func `progress keeps the best result through saving and merging`() throws {
    var progress = CourseProgress().applying([.finish("a")])
    for count in [5, 3, 4] { progress.apply(.win(.init(challenge: "x", moveCount: count))) }
    progress.merge(CourseProgress().applying(["x", "y"].map { .win(.init(challenge: $0, moveCount: 7)) }))
    #expect(progress.wins == [.init(challenge: "x", moveCount: 3), .init(challenge: "y", moveCount: 7)])
    #expect(try CourseProgress(parsing: progress.text) == progress && progress.lessonIDs == ["a"])
  }

  @Test func `the library lists challenges by lesson and par, and rejects an id that's taken`() throws {
    let folder = NSTemporaryDirectory() + "netsplit-challenges-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let text = SampleChallenge.text
    try SampleChallenge.install(
      [
        text.replacing("two-down", with: "alone").replacing("lesson: failover\n", with: ""), text,
        text.replacing("two-down", with: "warm-up").replacing("par: 2", with: "par: 1"), text,
        text.replacing("two-down", with: "failover"),
      ], in: folder)
    let library = LessonLibrary(
      LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder), systems: .netsplit,
      panels: PanelInfo.lessonNames)
    #expect(library.challenges.map(\.id) == ["warm-up", "two-down", "alone"] && library.problems.count == 2)
    let inChapter = library.chapter(of: "failover").flatMap { library.challenges(ofLesson: $0.id) }
    #expect(inChapter.map(\.id) == ["warm-up", "two-down"])
    #expect(try library.lesson("two-down").challenge == library.challenge("two-down"))
    #expect(try library.lesson("failover").challenge == nil)
  }
}
