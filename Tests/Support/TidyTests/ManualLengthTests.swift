import Foundation
import Testing

/// Keeps README and the manual short, since they otherwise grow by a sentence with every fix.
@Suite struct ManualLengthTests {
  /// The most words for each file in `lessons/manual`. The total's limit is lower than their sum.
  private static let ceilings: [String: Int] = [
    "README": 750, "commands": 1_250, "defending": 700, "export": 400, "files": 450, "grading-labs": 600,
    "histories": 450, "hosting": 900, "hunting": 550, "installing": 550, "interviews": 200, "isolation": 600,
    "keys": 700, "labs": 650, "learning": 500, "lesson": 5_250, "limits": 750, "nodes": 850, "on-call": 300,
    "plain": 300, "playing": 700, "presenting": 400, "raft-nodes": 750, "replay": 400, "scenarios": 1_250,
    "stories": 300, "sweeping": 500, "teaching": 800, "terminals": 300, "testing": 550,
    "troubleshooting": 500,
  ]

  /// Counts as `wc -w` does, so markup counts too.
  private func wordCount(of text: String) -> Int {
    text.utf8.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\n") }.count
  }

  @Test func `the README has at most 700 words`() throws {
    let count: Int = try wordCount(of: SourceTree.text("README.md"))
    #expect(count <= 700)
  }

  @Test func `each page of the manual is under its ceiling`() throws {
    for page in try SourceTree.files(in: "lessons/manual", suffix: ".md") {
      let name: String = URL(filePath: page.path).deletingPathExtension().lastPathComponent
      let ceiling: Int = try #require(Self.ceilings[name], "\(page.path) needs a ceiling")
      let count: Int = wordCount(of: page.text)
      #expect(count <= ceiling, "\(page.path) is too long. Cut what --help or another page already says.")
    }
  }

  @Test func `the whole manual has at most 22,000 words`() throws {
    let pages: [SourceFile] = try SourceTree.files(in: "lessons/manual", suffix: ".md")
    let count: Int = pages.map { wordCount(of: $0.text) }.reduce(0, +)
    #expect(count <= 22_000)
  }
}
