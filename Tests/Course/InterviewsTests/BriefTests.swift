import Documents
import Engine
import Foundation
import Interviews
import Lessons
import Sampling
import TestSupport
import Testing

let briefIDs = ["url-shortener", "news-feed", "ticket-sales", "payments-ledger"]

func brief(_ id: String) throws -> Brief {
  let root = projectRoot.path
  return try Brief(
    parsing: LessonLibrary.text(at: "\(root)/lessons/interviews/\(id)\(DocumentKind.brief.suffix)"))
}

extension Brief {
  /// Returns the textbook design, with some of its choices replaced.
  func design(changing lines: String...) throws -> Design {
    try Design(lines: lines, for: curveball.round, from: references[0].design)
  }
}

@Suite struct BriefTests {
  private func shortener(requiring line: String) throws -> Brief {
    let text = try LessonLibrary.text(at: "\(projectRoot.path)/lessons/interviews/url-shortener.brief.md")
    return try Brief(
      parsing: text.replacing("```require\n", with: "```require\n\(line)\n", maxReplacements: 1))
  }

  @Test(arguments: [
    ("latency save 1s", 1_000.0), ("staleness redirect 2m", 120), ("staleness redirect 500ms", 0.5),
    ("latency\tsave 80ms  # a comment", 80),
  ])
  func `requirements are read like any other fence`(line: String, limit: Double) throws {
    #expect(try shortener(requiring: line).round.requirements.first?.limit == limit)
  }

  @Test(arguments: [
    ("latency svae 1s", 9), ("latency save 100", 14), ("unique-codes save 1s", 19),
    ("availability save 99%", 19), ("availability save 60s", 19), ("unique-codes edit", 14),
  ])
  func `a mistake is reported at its column`(line: String, column: Int) {
    let error = #expect(throws: Diagnostic.self) { try shortener(requiring: line) }
    #expect(error?.column == column)
  }

  @Test func `a budget can have a dollar sign, and an estimate the signs that we print`() throws {
    let text = try LessonLibrary.text(at: "\(projectRoot.path)/lessons/interviews/url-shortener.brief.md")
    let typed = try Brief(
      parsing: text.replacing("budget 16000", with: "budget $16,000").replacing("\nx ", with: "\n× "))
    let clean = try brief("url-shortener")
    #expect(typed.round.budget == clean.round.budget)
    #expect(typed.estimates.map(\.value) == clean.estimates.map(\.value))
  }

  @Test(.long, arguments: Sample.of(briefIDs, examples: ["url-shortener"])) func claimsHold(id: String) throws
  {
    for claim in BriefProof.findings(for: try brief(id), seeds: 0..<Sample.count(1, full: 20)) {
      #expect(claim.holds, "\(claim.text): netsplit prove lessons/interviews/\(id).brief.md")
    }
  }

  /// The brief in the first fence of the guide.
  private func example() throws -> String {
    let guide = try String(
      contentsOf: projectRoot.appending(path: "lessons/interviews/README.md"), encoding: .utf8)
    return String(guide.split(separator: "````")[1].trimmingPrefix("markdown\n"))
  }

  @Test(.long) func `the guide's example holds`() throws {
    let findings = BriefProof.findings(for: try Brief(parsing: example()), seeds: 0..<1)
    #expect(findings.filter { !$0.holds }.map(\.text) == [])
  }

  @Test(
    .long,
    arguments: [
      ("durability save\n", "", "without its replicas"), ("budget 5000", "budget 3900", "less money"),
      ("scale save 5x", "scale save 1x", "fails the curveball"),
      ("save write", "save create", "nothing tests"),
    ])
  func `the proof rejects a weak brief`(old: String, new: String, claim: String) throws {
    let findings = BriefProof.findings(
      for: try Brief(parsing: example().replacing(old, with: new)), seeds: 0..<1)
    #expect(findings.contains { !$0.holds && $0.text.contains(claim) })
  }

  @Test func `a brief needs a textbook design`() throws {
    let text = try example().replacing("## design-", with: "## tempting-")
    #expect(throws: Diagnostic.self) { try Brief(parsing: text) }
  }
}
