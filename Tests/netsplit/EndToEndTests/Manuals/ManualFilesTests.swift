import Foundation
import Lessons
import Maelstrom
import TestSupport
import Testing

/// Keeps the files in `lessons/manual` in step with the program's tables.
@Suite(.serialized) struct ManualFilesTests {
  private static let folder = "lessons/\(Manual.folder)"

  private func text(of name: String) throws -> String {
    try String(contentsOf: projectRoot.appending(path: "\(Self.folder)/\(name).md"), encoding: .utf8)
  }

  @Test(arguments: Manual.names) func `the generated sections are up to date`(_ name: String) throws {
    try GoldenFile(inProject: "\(Self.folder)/\(name).md").check(
      GeneratedSections.filled(text(of: name)), hint: "UPDATE_GOLDEN=1 swift test --filter ManualFilesTests")
  }

  @Test func `every generated section has one pair of markers`() throws {
    let manuals = try Manual.names.map(text).joined()
    let names = GeneratedSections.names(in: manuals)
    let unmatched = Set(names).symmetricDifference(GeneratedSections.all.keys)
    #expect(unmatched.isEmpty, "Each needs an entry in GeneratedSections, and markers in a manual.")
    #expect(manuals.split(separator: "\n").count { $0 == GeneratedSections.endMarker } == Set(names).count)
  }

  @Test func `every file is a topic, with a title, a summary and complete tables`() throws {
    let files = try FileManager.default.contentsOfDirectory(atPath: "\(Program.lessonsFolder)/manual")
    #expect(
      Set(files.filter { $0.hasSuffix(".md") }) == Set(Manual.all.map { $0.name + ".md" } + ["README.md"]))
    for manual in Manual.all {
      #expect(!manual.title.isEmpty && !manual.summary.isEmpty, "\(manual.name)")
      for case .table(let header, let rows) in manual.blocks {
        #expect(rows.filter { $0.count != header.count } == [], "\(manual.name)")
      }
    }
  }

  @Test func `the folder's index is up to date`() throws {
    try GoldenFile(inProject: "\(Self.folder)/README.md").check(
      GeneratedSections.index, hint: "UPDATE_GOLDEN=1 swift test --filter ManualFilesTests")
  }

  @Test func `every picture is built in, and is on a page`() throws {
    var shown: Set<String> = []
    for case .picture(_, let path, let svg) in Manual.all.flatMap(\.blocks) {
      #expect(svg?.contains("<svg") == true, "\(path)")
      shown.insert(path)
    }
    let files = try FileManager.default.contentsOfDirectory(
      atPath: "\(Program.lessonsFolder)/manual/pictures")
    #expect(!shown.isEmpty && shown == Set(files.map { "pictures/" + $0 }))
  }

  @Test func `the protocol's page has every workload`() throws {
    let page: String = try text(of: "nodes")
    let names: [String] = Workload.allCases.map(\.rawValue)
    #expect(names.filter { !page.contains("`\($0)`") } == [])
  }

  @Test func `markup inside a fence or a cell is only text`() {
    let manual = Manual(
      name: "sample",
      parsing: """
        # Title

        ````text
        # comment
        ```
        ````

        | A | B |
        |---|---|
        | `a \\| b` | c |

        - one
          more
        - two
        """)
    let expected: [Manual.Block] = [
      .code(["# comment", "```"], language: "text"), .table(header: ["A", "B"], rows: [["`a | b`", "c"]]),
      .list(["one more", "two"]),
    ]
    #expect(manual.title == "Title" && manual.blocks == expected)
  }
}
