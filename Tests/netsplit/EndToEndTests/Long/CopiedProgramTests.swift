import Foundation
import Sampling
import TestSupport
import Testing

/// The executable must work on its own when it's copied into an empty folder.
@Suite(.long, .timeLimit(.minutes(10))) struct CopiedProgramTests {
  /// A folder that contains only a copy of the executable, and an empty home to run it in.
  private final class StandaloneInstallation {
    let home: Home
    let folder: String

    init() throws {
      home = try Home(["NETSPLIT_LESSONS": ""])
      folder = "\(home.folder)/alone"
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
      // Copy in a subprocess. If we opened the file for writing, another test's child process could inherit
      // the descriptor, and executing the copy would fail.
      try #require(ProcessRun(["/bin/cp", Home.executable, folder]).status == .exited(0))
    }

    /// Runs the copy from its own folder, with `lines` as standard input.
    func run(_ arguments: String, _ lines: [String] = []) throws -> ProcessRun {
      try ProcessRun(
        ["/bin/sh", "-c", "cd '\(folder)' && exec ./netsplit \(arguments)"], environment: home.environment,
        input: lines.map { $0 + "\n" }.joined(), seconds: 60)
    }
  }

  /// The relative paths of the project's lesson files.
  private static let lessons: [String] = {
    let names = (try? FileManager.default.subpathsOfDirectory(atPath: Program.lessonsFolder)) ?? []
    return names.filter { $0.hasSuffix(".lesson.md") }
  }()

  @Test func `every lesson is built into the executable`() throws {
    let run = try StandaloneInstallation().run("lessons")
    #expect(run.status == .exited(0) && run.errors == "", "\(run.errors)")
    let rows = run.output.split(separator: "\n").filter { $0.contains(" min ") }
    #expect(rows.count == Self.lessons.count)
    #expect(rows.first?.hasPrefix("what-is-a-distributed-system") == true)
  }

  @Test func `a built-in lesson can be read to the end`() throws {
    let installation = try StandaloneInstallation()
    let input = Array(repeatElement(["answer 1", "skip", "next"], count: 100).joined())
    let run = try installation.run("learn what-is-a-distributed-system --plain", input)
    #expect(run.status == .exited(0) && run.errors == "", "\(run.errors)")
    #expect(run.output.contains("Read, but not solved: "), "\(run.output)")
    let referenceRun = try PlainTests.learn(
      Home(["NETSPLIT_LESSONS": Program.lessonsFolder]), ["what-is-a-distributed-system", "--plain"], input)
    #expect(run.output == referenceRun.output)
    #expect(try FileManager.default.contentsOfDirectory(atPath: installation.folder) == ["netsplit"])
  }

  @Test func `check, prove and run work without a checkout`() throws {
    let installation = try StandaloneInstallation()
    let path = Program.lessonPath("split-brain")
    try FileManager.default.copyItem(atPath: path, toPath: "\(installation.folder)/mine.lesson.md")
    for arguments in [
      "check mine.lesson.md", "prove --seeds 0...1 mine.lesson.md", "run udp-and-tcp",
      "prove --seeds 0...1 built-in:\(path.dropFirst(Program.lessonsFolder.count + 1))",
    ] {
      let run = try installation.run(arguments)
      #expect(run.status == .exited(0), "netsplit \(arguments): \(run.errors)")
    }
  }

  @Test func `the user's folder adds lessons, and the lessons option replaces them`() throws {
    let installation = try StandaloneInstallation()
    let userFolder = "\(installation.home.folder)/data/netsplit/lessons"
    try FileManager.default.createDirectory(atPath: userFolder, withIntermediateDirectories: true)
    try FilesTests.minimalLesson.write(
      toFile: "\(userFolder)/1.lesson.md", atomically: false, encoding: .utf8)
    #expect(try installation.run("lessons --track all").outputLines.count == Self.lessons.count + 1)
    #expect(try installation.run("lessons --lessons '\(userFolder)'").outputLines.count == 1)
  }
}
