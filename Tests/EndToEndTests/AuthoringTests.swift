import Foundation
import Sampling
import TestSupport
import Testing

/// What somebody does who writes a lesson.
@Suite struct AuthoringTests {
  @Test(.long) func theSkeletonOfEverySystemChecksAndProves() throws {
    let program = try Program()
    let systems = try program.run("systems").outputLines.map { String($0.prefix { $0 != " " }) }
    #expect(systems.count >= 3)
    for system in systems {
      let made = try program.run(
        "new", "lesson", "about-\(system)", "--system", system, "--in", program.folder)
      let path = "\(program.folder)/about-\(system).lesson.md"
      #expect(made.code == 0 && made.output == "\(path)\n", "\(made.errors)")
      let checked = try program.run("check", path)
      #expect(checked.code == 0, "netsplit new lesson x --system \(system): \(checked.errors)")
      let proved = try program.run("prove", path, "--seeds", "0...4")
      #expect(proved.code == 0, "netsplit new lesson x --system \(system): \(proved.errors)")
      #expect(proved.output.contains("\"Crash a node\": reached at"))
    }
  }

  @Test func aLessonThatExistsIsNotWrittenOver() throws {
    let program = try Program()
    let path = try program.write("mine.lesson.md", "years of work")
    let result = try program.run("new", "lesson", "mine", "--in", program.folder)
    #expect(result.code == 66)
    #expect(result.errors == "netsplit: \(path) already exists and won't be overwritten\n")
    #expect(try String(contentsOfFile: path, encoding: .utf8) == "years of work")
  }

  @Test func aLessonWithoutAProperNameIsNotBegun() throws {
    let program = try Program()
    #expect(try program.run("new", "lesson", "../x").code == 64)
    #expect(try program.run("new", "lesson", "x", "--system", "heartbeat").code == 64)
    #expect(try program.run("new", "lesson", "x", "--in", "\(program.folder)/nowhere").code == 66)
  }

  /// The files of the project that a new system needs, in a folder of their own.
  private func checkout(_ program: Program) throws -> String {
    let root = URL(fileURLWithPath: Program.lessons).deletingLastPathComponent()
    let folder = URL(fileURLWithPath: program.folder).appending(path: "checkout")
    for path in ["Sources/Systems", "Sources/Engine", "Tests/SystemsTests/SystemDesign/TokenRingTests.swift"]
    {
      let copy = folder.appending(path: path)
      try FileManager.default.createDirectory(
        at: copy.deletingLastPathComponent(), withIntermediateDirectories: true)
      try FileManager.default.copyItem(at: root.appending(path: path), to: copy)
    }
    return folder.path
  }

  /// The system that is copied is one of the catalog: what holds of it by all other tests holds of the copy.
  @Test(
    .long,
    arguments: [
      ("ant", "Ant"), ("a-system-whose-name-has-forty-characters", "ASystemWhoseNameHasFortyCharacters"),
    ])
  func aNewSystemIsASystemOfTheCatalogUnderAnotherName(_ name: String, _ type: String) throws {
    let program = try Program()
    let folder = try checkout(program)
    func text(_ path: String) throws -> String {
      try String(contentsOfFile: "\(folder)/\(path)", encoding: .utf8)
    }
    let catalog = try text("Sources/Systems/Catalog.swift")
    let made = try program.run("new", "system", name, "--in", folder)
    #expect(made.code == 0 && made.output.contains("swift run netsplit play \(name)"), "\(made.errors)")

    for (path, model) in [
      ("Sources/Systems/\(type).swift", "Sources/Systems/SystemDesign/TokenRing.swift"),
      ("Tests/SystemsTests/\(type)Tests.swift", "Tests/SystemsTests/SystemDesign/TokenRingTests.swift"),
    ] {
      let written = try text(path)
      let lines = try text(model).split(separator: "\n")
      #expect(written.split(separator: "\n").allSatisfy { $0.count <= 110 }, "\(path)")
      for (line, old) in zip(written.split(separator: "\n"), lines) where line != old {
        #expect(line == old.replacing("TokenRing", with: type).replacing("token-ring", with: name))
      }
    }
    let line = "    SystemEntry(\(type).self),\n"
    #expect(try text("Sources/Systems/Catalog.swift").replacing(line, with: "") == catalog)

    // The program does not have the new system yet, but the one that it is a copy of.
    let lesson = try text("lessons/10-system-design/\(name).lesson.md")
    let path = try program.write(
      "new.lesson.md", lesson.replacing("system \(name)\n", with: "system token-ring\n"))
    #expect(try program.run("check", path).code == 0 && program.run("prove", path).code == 0)
  }

  @Test(.long) func aSystemIsRefusedWhereItHasNoPlaceOrItsNameIsTaken() throws {
    let program = try Program()
    let folder = try checkout(program)
    for (name, code, words) in [
      ("Raft", 64, "valid system name"), ("a--b", 64, "valid system name"),
      ("two-generals", 64, "`netsplit systems` lists it"), ("node", 64, "has something called Node"),
    ] {
      let result = try program.run("new", "system", name, "--in", folder)
      #expect(result.code == Int32(code) && result.errors.contains(words), "\(result.errors)")
    }
    let nowhere = try program.run("new", "system", "lamp", "--in", program.folder)
    #expect(nowhere.code == 66 && nowhere.errors.contains("isn't a netsplit checkout"), "\(nowhere.errors)")
    // One file in the way, and none is written.
    try "mine".write(
      toFile: "\(folder)/Tests/SystemsTests/LampTests.swift", atomically: true, encoding: .utf8)
    let inTheWay = try program.run("new", "system", "lamp", "--in", folder)
    #expect(inTheWay.code == 66 && inTheWay.errors.contains("already exists"), "\(inTheWay.errors)")
    #expect(!FileManager.default.fileExists(atPath: "\(folder)/Sources/Systems/Lamp.swift"))
  }
}
