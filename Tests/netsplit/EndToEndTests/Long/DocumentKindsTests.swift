import Foundation
import Sampling
import TestSupport
import Testing

/// `new`, `check`, `prove` and `author`, on every kind of document.
@Suite(.long) struct DocumentKindsTests {
  private let program: Program

  init() throws { program = try Program() }

  private func create(_ kind: String) throws -> (path: String, text: String) {
    #expect(try program.run("new", kind, "mine", "--in", program.folder).exitCode == 0)
    let path = "\(program.folder)/mine.\(kind).md"
    return (path, try String(contentsOfFile: path, encoding: .utf8))
  }

  @Test(arguments: ["lesson", "challenge", "incident", "alert", "brief", "lab"])
  func `a new document passes check, and a mistake in it has a location`(kind: String) throws {
    let (path, text) = try create(kind)
    #expect(try program.run("check", program.folder).outputLines == ["\(path): ok"])
    #expect(try program.run("new", kind, "mine", "--in", program.folder).exitCode == 66)
    #expect(try program.run("check", "\(program.folder)/none.\(kind).md").exitCode == 66)
    _ = try program.write("mine.\(kind).md", text.replacing("id: mine", with: "id: 9"))
    for command in ["check", "prove", "author"] {
      let result = try program.run(command, path)
      #expect(result.exitCode == 65)
      #expect(result.errors.hasPrefix("\(path):2:5:"))
    }
  }

  @Test(arguments: ["challenge", "incident", "brief"])
  func `every kind of proof has the same report`(kind: String) throws {
    let result = try program.run("prove", create(kind).path, "--seeds", "1")
    #expect(result.exitCode == 0 && result.outputLines.last?.hasSuffix("claims hold") == true)
  }

  @Test
  func `an alert that never fires fails, even with another alert's causes`() throws {
    let text = try create("alert").text.replacing(#/```firing\n.*/#, with: "```firing\nsuccess < 0%")
    #expect(try program.run("prove", program.write("mine.alert.md", text), "--seeds", "1").exitCode == 1)
  }

  @Test
  func `installing an incident lists it, and doesn't change what a seed means`() throws {
    func page() throws -> Substring? {
      try program.run("on-call", "--seed", "7", "--plain").outputLines.first { $0.hasPrefix("On call") }
    }
    let before = try #require(try page())
    let folder = "\(program.folder)/data/netsplit/lessons"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    #expect(try program.run("new", "incident", "mine", "--in", folder).exitCode == 0)
    #expect(try program.run("on-call", "--list").output.contains("mine"))
    #expect(try page() == before)
  }

  @Test(arguments: ["prove", "author"]) func `a lab is referred to its own command`(command: String) throws {
    let path = try create("lab").path
    let result = try program.run(command, path)
    #expect(result.exitCode == 64)
    #expect(result.errors.contains("netsplit lab \(path)"))
  }
}
