import Foundation
import Sampling
import TestSupport
import Testing

/// `netsplit new`, which creates lessons and systems from templates.
@Suite(.long) struct AuthoringTests {
  @Test
  func `the lesson template passes check and prove for every system`() throws {
    let program = try Program()
    let systems = try program.run("systems").outputLines.map { String($0.prefix { $0 != " " }) }
    #expect(systems.count >= 3)
    for system in Sample.of(systems, examples: Sample.systems) {
      let creation = try program.run(
        "new", "lesson", "about-\(system)", "--system", system, "--in", program.folder)
      let path = "\(program.folder)/about-\(system).lesson.md"
      #expect(creation.exitCode == 0 && creation.output == "\(path)\n", "\(creation.errors)")
      let checkResult = try program.run("check", "--strict", path)
      #expect(checkResult.exitCode == 0, "netsplit new lesson x --system \(system): \(checkResult.errors)")
      let proveResult = try program.run("prove", path, "--seeds", Sample.depth("0", full: "0...4"))
      #expect(proveResult.exitCode == 0, "netsplit new lesson x --system \(system): \(proveResult.errors)")
      #expect(proveResult.output.contains(" down\": reached at"))
    }
  }

  @Test func `an existing lesson is never overwritten`() throws {
    let program = try Program()
    let path = try program.write("mine.lesson.md", "years of work")
    let result = try program.run("new", "lesson", "mine", "--in", program.folder)
    #expect(result.exitCode == 66)
    #expect(result.errors == "netsplit: \(path) already exists and won't be overwritten\n")
    #expect(try String(contentsOfFile: path, encoding: .utf8) == "years of work")
  }

  @Test func `a new lesson needs a valid ID, a known system and an existing folder`() throws {
    let program = try Program()
    #expect(try program.run("new", "lesson", "../x").exitCode == 64)
    #expect(try program.run("new", "lesson", "x", "--system", "heartbeet").exitCode == 64)
    #expect(try program.run("new", "lesson", "x", "--in", "\(program.folder)/nowhere").exitCode == 66)
  }

  /// Creates a minimal checkout with the files that `netsplit new system` needs, and returns its path.
  private func makeCheckout(in program: Program) throws -> String {
    let root = URL(fileURLWithPath: Program.lessonsFolder).deletingLastPathComponent()
    let folder = URL(fileURLWithPath: program.folder).appending(path: "checkout")
    for path in [
      "Sources/Models/Systems", "Sources/Simulator/Engine", "Tests/Models/SystemsTests/TokenRingTests.swift",
      "Tests/Interface/WholeAppTests/Long/Truth/Facts/TokenRingFacts.swift",
      "Tests/Fixtures/Scenarios/token-ring.txt",
      "Tests/Fixtures/Stories/token-ring.txt",
      "lessons/challenges/one-token-too-many.challenge.md",
    ] {
      let copy = folder.appending(path: path)
      try FileManager.default.createDirectory(
        at: copy.deletingLastPathComponent(), withIntermediateDirectories: true)
      try FileManager.default.copyItem(at: root.appending(path: path), to: copy)
    }
    return folder.path
  }

  /// The template is in the catalog, so everything that other tests verify about it also holds for the copy.
  @Test(
    arguments: [
      ("ant", "Ant"), ("my-token-ring", "MyTokenRing"),
      ("a-system-with-the-longest-of-ids", "ASystemWithTheLongestOfIds"),
    ])
  func `a new system is a renamed copy of the template`(_ name: String, _ type: String) throws {
    let program = try Program()
    let folder = try makeCheckout(in: program)
    func text(_ path: String) throws -> String {
      try String(contentsOfFile: "\(folder)/\(path)", encoding: .utf8)
    }
    let catalog = try text("Sources/Models/Systems/Catalog.swift")
    let creation = try program.run("new", "system", name, "--in", folder)
    #expect(
      creation.exitCode == 0 && creation.output.contains("swift run netsplit play \(name)"),
      "\(creation.errors)")

    let sources = "Sources/Models/Systems/TokenRing"
    let templatePaths = try FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(sources)").map {
      "\(sources)/\($0)"
    }
    for templatePath in templatePaths + [
      "Tests/Models/SystemsTests/TokenRingTests.swift",
      "Tests/Interface/WholeAppTests/Long/Truth/Facts/TokenRingFacts.swift",
      "Tests/Fixtures/Scenarios/token-ring.txt",
      "Tests/Fixtures/Stories/token-ring.txt",
    ] {
      let path = templatePath.replacing("TokenRing", with: type).replacing("token-ring", with: name)
      let generatedText = try text(path)
      #expect(generatedText.split(separator: "\n").allSatisfy { $0.count <= 110 }, "\(path)")
      let expected = try text(templatePath).replacing("TokenRing", with: type).replacing(
        "token-ring", with: name)
      let heading = #/version: (\d+), title: "(.*)"/#
      #expect(generatedText.replacing(heading, with: "") == expected.replacing(heading, with: ""))
      if let match = generatedText.firstMatch(of: heading) {
        #expect(match.1 == "1" && match.2.lowercased() == name.replacing("-", with: " "))
      }
    }
    let entry = "    SystemEntry(\(type).self),\n"
    #expect(try text("Sources/Models/Systems/Catalog.swift").replacing(entry, with: "") == catalog)

    // The new system isn't compiled into this executable, so point its documents at the template instead.
    for (place, id, kind) in [
      ("12-system-design", name, "lesson"), ("challenges", "break-\(name)", "challenge"),
    ] {
      let document = try text("lessons/\(place)/\(id).\(kind).md")
      #expect(document.contains("\nid: \(id)\n"))
      #expect(document.contains("\nsystem \(name)\n"))
      let path = try program.write(
        "new.\(kind).md", document.replacing("system \(name)\n", with: "system token-ring\n"))
      #expect(try program.run("check", "--strict", path).exitCode == 0)
      #expect(try program.run("prove", path, "--seeds", "0").exitCode == 0)
    }
  }

  @Test
  func `a new system needs a checkout and a valid, unused name`() throws {
    let program = try Program()
    let folder = try makeCheckout(in: program)
    for (name, code, message) in [
      ("Raft", 64, "valid system name"), ("a--b", 64, "valid system name"),
      ("two-generals", 64, "`netsplit systems` lists it"), ("node", 64, "has something called Node"),
      ("one-token-too-many", 64, "has the id"),
    ] {
      let result = try program.run("new", "system", name, "--in", folder)
      #expect(result.exitCode == Int32(code) && result.errors.contains(message), "\(result.errors)")
    }
    // A word in a string can't clash with a type.
    try #"let title = "Lantern""#.write(
      toFile: "\(folder)/Sources/Models/Systems/Title.swift", atomically: true, encoding: .utf8)
    #expect(try program.run("new", "system", "lantern", "--in", folder).exitCode == 0)
    let outsideCheckout = try program.run("new", "system", "lamp", "--in", program.folder)
    #expect(
      outsideCheckout.exitCode == 66 && outsideCheckout.errors.contains("isn't a netsplit checkout"),
      "\(outsideCheckout.errors)")
    // If one file already exists, none of the others are written.
    try "mine".write(
      toFile: "\(folder)/Tests/Models/SystemsTests/LampTests.swift", atomically: true, encoding: .utf8)
    let conflict = try program.run("new", "system", "lamp", "--in", folder)
    #expect(conflict.exitCode == 66 && conflict.errors.contains("already exists"), "\(conflict.errors)")
    #expect(!FileManager.default.fileExists(atPath: "\(folder)/Sources/Models/Systems/Lamp"))
  }
}
