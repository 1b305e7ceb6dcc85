import Documents
import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

@testable import Conditions
@testable import Lessons

/// Every error message of the lesson parser and checker is either in
/// `Tests/Fixtures/Golden/lesson-errors.txt`, next to an input that causes it, or expected by another test.
@Suite struct ErrorMessageTests {
  private static let secondSystem =
    "## on · Onward\nWords.\n```scenario\nsystem udp-and-tcp\nnodes n1 n2\n```"

  /// Edits that each break the valid lesson, as pairs of old and new text.
  static let invalidEdits: [(String, String)] = [
    ("id: toy\n", "id: toy\n" + String(repeating: "#\n", count: 60)),
    ("id: toy\n", "- a\n- b\n"), ("---\nid: toy", "---\njust words\n---\nid: toy"),
    ("id: toy\n", "? [a]\n: b\nid: toy\n"),
    ("needs: [hello]", "needs: [[a]]"), ("title: A toy", "title: [A toy]"), ("id: toy", "id: 1toy"),
    ("title: A toy", "title: " + String(repeating: "x", count: 90)),
    ("breaks: [M1, M2]\n---\n", "breaks: [M1, M2]\n"),
    ("## start · Begin here\n", "## 1start · Begin here\n"),
    ("n2 is down: n2.down", String(repeating: "x", count: 80) + ": n2.down"),
    ("n2 is down: n2.down", "a: n2.down\na: n1.down"), ("n2 is down: n2.down\n", ""),
    ("it fell: n2.down -> pause \"See?\"", "n2.down -> pause \"See?\""),
    ("it fell: n2.down -> pause \"See?\"\n", ""),
    ("pause \"See?\"", "pause \"\(String(repeating: "x", count: 161))\""),
    ("pause \"See?\"", "pause \"See?\" on n2"), ("pause \"See?\"", "pause \"See?\" at n2 \"\""),
    ("pause \"See?\"", "pause \"See {n2.down}?\""),
    ("when: tries >= 2\n", "when: tries >= 2\nwhen: tries >= 3\n"), ("1. Look.", "1."), ("1. Look.", "Look."),
    ("1. Look.\n2. Look again.\n", ""), ("- [x] This.", "- [x]"), ("- [x] This.", "- [y] This."),
    ("What now?\n", ""), ("What now?", String(repeating: "x", count: 601)),
    ("      why: it is so.\n", "      why: it is so.\n      why: it is so.\n"),
    ("why: it is so.", "why:"),
    ("      truth: in_run(first, n2.down)\n", "      truth: n2.down\n      truth: n2.down\n"),
    ("- [ ] That.\n      why: it were so.\n", ""),
    ("- [x] This.", "- [x] " + String(repeating: "x", count: 201)),
    ("it were so.", String(repeating: "x", count: 401)), ("picture: overview", "received"),
    ("picture: overview\npanel: messages\n", ""),
    ("until 3s", "until 2d"),
    ("at 1s crash n2\nuntil 3s\n", ""), ("allow: crash op", "crash op"),
    ("allow: crash op", "allow: crash\nallow: op"), ("reset: mine", "reset: my run"),
    ("reset: mine", "with: set count 3"),
    ("allow: crash op", "allow:"),
    ("replay first as second with set count 3\n", ""),
    ("replay first as second with set count 3", "replay first"),
    ("replay first as second", "replay first as 2nd"),
    ("```show", "```scenario\nsystem udp-and-tcp\n```\n```show"),
    ("```solution g1\nat 1s crash n2\n```", "```solution g1\nat 1s crash n2\n```\n" + secondSystem),
    ("```do", "```goal g1\nx: n1.down\n```\n```do"), ("```do", "```quiz p1\n```\n```do"),
    ("```solution g1", "```solution g1\nat 2s heal\n```\n```solution g1"), ("```show", "```show it"),
    ("```run first", "```run 1st"), ("```show", "```"), ("- [ ] That.", "- [ ] That.\n- [ ] "),
    ("Some **words**", String(repeating: "x\n\n", count: 530_000)),
    ("n2 is down: n2.down", "n2 is down: n2.down\ngraded: maybe"),
    ("n2 is down: n2.down", "n2 is down: n2.down\nwin: \"It's down.\" at n2 \"Here\""),
  ]

  /// Conditions that each produce an error.
  static let invalidConditions = [
    "-n1.role == 1", "n1.label == \"a\\b\"", "abs(1, 2) == 1", "abs(n1.up) == 1", "did(\"crash\")",
    "any(x in nodes where any(x in ops where x.acked))", "in_run(alone, any(labels))",
    "n1. == 2", "any(a, b)", "linearizable(\"x\")",
    "rule", "any(nodes where n1)",
    "any(a, b in ops where any(c, d in ops where a.attempts + b.attempts < c.attempts))",
  ]

  /// Returns the text on a single line, truncated if it's long.
  private static func abbreviated(_ text: String) -> String {
    let line = text.replacing("\n", with: "⏎")
    return line.count > 70 ? "\(line.prefix(30))… (\(line.count) characters)" : line
  }

  /// Returns the expected contents of the golden file: each invalid input, followed by its errors.
  private static func goldenText() throws -> String {
    var lines = ["# Invalid inputs, each followed by its errors as line:column: message"]
    #expect(parseLesson(validLesson).problems == [])
    for (old, new) in invalidEdits {
      let range = try #require(validLesson.firstRange(of: old), "\(old)")
      var text = validLesson
      text.replaceSubrange(range, with: new)
      let problems = parseLesson(text).problems
      #expect(!problems.isEmpty, "\(abbreviated(new)) was accepted")
      lines += ["", "\(abbreviated(old)) -> \(abbreviated(new))"] + problems.prefix(4).map { "  \($0)" }
    }
    let lessonWithoutSteps = try #require(validLesson.components(separatedBy: "## start").first)
    lines +=
      ["", "no step"]
      + parseLesson(lessonWithoutSteps).problems.prefix(4).map { "  \($0)" }
    let schema = try Catalog.netsplit.entry(named: "heartbeat-failover").schema
    let roster = Roster(nodes: ["n1", "n2", "n3"])
    let scope = ConditionScope(schema, roster: roster, goals: ["g1"], runs: ["alone"])
    let clientlessSchema = try Catalog.netsplit.entry(named: "udp-and-tcp").schema
    let clientlessScope = ConditionScope(clientlessSchema, roster: Roster(nodes: ["n1", "n2"]))
    lines += ["", "# Conditions"]
    for text in invalidConditions {
      let conditionScope = text.hasPrefix("linearizable") ? clientlessScope : scope
      let problem = #expect(throws: Diagnostic.self, "\(text) was accepted") {
        try ConditionCheck.check(ConditionText.parse(text, at: SourceLocation(1, 1)), in: conditionScope)
      }
      lines += ["", text, "  \(problem?.description ?? "")"]
    }
    return lines.joined(separator: "\n") + "\n"
  }

  @Test(arguments: [
    ("", "list the chapters under ## Chapters"),
    ("Basics", "write a chapter as 1. Title: system, system"),
    ("2. A\n1. B", "this chapter follows chapter 2, so give it a higher number"),
    ("1. A\n-echo", "write a lab as - lab-id"),
    ("1. A\n- kafka", "no lab \"kafka\" in this course"),
    ("1. A\n- echo\n- echo", "\"echo\" is already listed; remove it here"),
    ("1. A\n## Extras", "expected ## Chapters, ## Classic failures or ## Track: Name"),
    ("1. A\n## Track: T\n## Track: T", "there's already a track called \"T\"; rename this one"),
    ("1. A\n## Track: T\n### H\n- a\n### H", "this track already has that heading; rename this one"),
    ("1. A\n## Track: T\n- a\nFinish line: On.", "put one finish line after the lessons of a ### heading"),
    ("1. A\n## Track: T\nBuilds on: U", "can't build on \"U\"; name an earlier track that lists lessons"),
    ("1. A\n## Classic failures\n- a", "write a classic failure as - lesson-id goal-id: Title"),
  ])
  func `a mistake in an outline is explained`(chapters: String, message: String) {
    let outline = CourseOutline(parsing: "## Chapters\n" + chapters, labs: ["echo"])
    #expect(outline.problems.map(\.message) == [message])
  }

  @Test(arguments: [
    ("title: A\n", "", "the front matter has no \"title\""),
    ("## start", "## other", "this file needs a section that starts with ## start · Title"),
    ("```load", "```text", "this section needs a load fence"),
  ])
  func `a missing part of a document is named`(old: String, new: String, message: String) {
    let text = "---\nid: a\ntitle: A\n---\n\n## start · Start\n\nWords.\n\n```load\nx\n```\n"
    let problem = #expect(throws: Diagnostic.self) {
      try ProseDocument(parsing: text.replacing(old, with: new), extraKeys: []).section("start").fence("load")
    }
    #expect(problem?.message == message)
  }

  @Test(arguments: [
    ("{1,2}", true), ("{1} and {}", true), ("{n1} or {n1, n2}", true), ("{milk}", true), ("a {", true),
    ("{1,2} at {now}", false), ("{n2.dwon}", false), ("{count(nodes) + 1}", false),
  ])
  func `a pause and its callout can have a set, but no live value`(words: String, isValid: Bool) {
    for pause in ["\"\(words)\"", "\"See?\" at n2 \"\(words)\""] {
      let text = validLesson.replacing("\"See?\"", with: pause)
      #expect((parseLesson(text).lesson != nil) == isValid)
    }
  }

  @Test(arguments: [
    ("scene\nplay from it", "a scene with its own script has no watches, so play it from a time, such as 1s"),
    ("run late\nplay last 1s\nuntil 2s", "a run can only play from a time, as in play from 1s"),
    ("run late\nplay from 3s\nuntil 2s", "a run that plays from a time needs an until line with a later one"),
    ("show\ncut: n1 3", "a cut has one event of each node, as in cut: n1 3, n2 5"),
    ("visible", "list what the picture has to show, one phrase to a line"),
    ("headlines", "list the headlines to show, one to a line, or write none"),
  ])
  func `a picture that can't be staged says what to write instead`(fence: String, message: String) {
    let text = validLesson + "\n## staged · Staged\nWords.\n```\(fence)\n```\n"
    #expect(parseLesson(text).problems.map(\.message) == [message])
  }

  @Test(.long) func `errors match the golden file`() throws {
    try GoldenFile("lesson-errors.txt").check(Self.goldenText())
  }

  /// Messages that no input can trigger. They guard against a system without tables, or against syntax trees
  /// that the parser never builds.
  private static let unreachableMessages = [
    "this system has no links", "this system has no table of nodes", "\"held\" needs a time such as 2s",
    "\"at\" needs a time such as 4s", "rename one of them",
    "\" has the wrong form",
    "a fence must begin with its type", "write an option as - [x] right",
  ]

  @Test(.long) func `every error message is covered by a test`() throws {
    let golden = try GoldenFile("lesson-errors.txt").read()
    let testLiterals = try ["Tests/Course/LessonsTests", "Tests/Interface/WholeAppTests/Review"]
      .flatMap { try Self.literals(in: $0) }.joined(separator: "\n")
    let expectations = golden + testLiterals
    var uncovered: [String] = []
    let folders = ["Sources/Course/Documents", "Sources/Course/Lessons", "Sources/Simulator/Conditions"]
    for message in try folders.flatMap({ try Self.literals(in: $0, onlyDiagnostics: true) }) {
      let fragments = message.split(separator: "\u{0}").map(String.init)
      guard message.count >= 12, !Self.unreachableMessages.contains(where: message.contains) else { continue }
      let isCovered = expectations.split(separator: "\n").contains { line in
        var rest = line[...]
        return fragments.allSatisfy { part in
          guard let range = rest.firstRange(of: part) else { return false }
          rest = rest[range.upperBound...]
          return true
        }
      }
      if !isCovered { uncovered.append(message.replacing("\u{0}", with: "…")) }
    }
    #expect(uncovered == [])
  }

  /// Returns the string literals in a folder's Swift files, with each interpolation replaced by a NUL.
  ///
  /// - Parameter onlyDiagnostics: Whether to return only the literals inside `report(...)`, `error(...)` and
  ///   `Diagnostic(...)`.
  private static func literals(in folder: String, onlyDiagnostics: Bool = false) throws -> [String] {
    let directory = projectRoot.appending(path: folder)
    var literals: [String] = []
    for name in try FileManager.default.subpathsOfDirectory(atPath: directory.path).sorted()
    where name.hasSuffix(".swift") {
      let text = try String(contentsOf: directory.appending(path: name), encoding: .utf8)
      var reader = LiteralReader(text.replacing(/"\s*\n\s*\+ "/, with: ""))
      reader.read()
      literals += reader.literals.filter { !onlyDiagnostics || $0.isInCall }.map(\.text)
    }
    return literals
  }
}

/// Extracts the string literals from Swift source code.
private struct LiteralReader {
  private let characters: [Character]
  private(set) var literals: [(text: String, isInCall: Bool)] = []
  private var offset = 0
  /// For each open parenthesis, whether it belongs to a call that reports an error.
  private var openParentheses: [Bool] = []
  private var word = ""

  init(_ text: String) { characters = Array(text) }

  mutating func read() {
    while offset < characters.count {
      let character = characters[offset]
      offset += 1
      switch character {
      case "\"": literals.append((readLiteral(), openParentheses.contains(true)))
      case "/" where offset < characters.count && characters[offset] == "/":
        while offset < characters.count, characters[offset] != "\n" { offset += 1 }
      case "(":
        openParentheses.append(["report", "error", "Diagnostic"].contains(word))
        word = ""
      case ")": _ = openParentheses.popLast()
      case let letter where letter.isLetter: word.append(letter)
      default: word = ""
      }
    }
  }

  private mutating func readLiteral() -> String {
    var text = ""
    while offset < characters.count, characters[offset] != "\"", characters[offset] != "\n" {
      let character = characters[offset]
      offset += 1
      guard character == "\\", offset < characters.count else {
        text.append(character)
        continue
      }
      let escaped = characters[offset]
      offset += 1
      guard escaped == "(" else {
        text.append(escaped)
        continue
      }
      text.append("\u{0}")
      var depth = 1
      while depth > 0, offset < characters.count {
        if characters[offset] == "\"" {
          offset += 1
          _ = readLiteral()
          continue
        }
        if characters[offset] == "(" { depth += 1 }
        if characters[offset] == ")" { depth -= 1 }
        offset += 1
      }
    }
    offset += 1
    return text
  }
}
