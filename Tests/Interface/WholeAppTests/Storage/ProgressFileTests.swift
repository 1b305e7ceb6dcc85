import Foundation
import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// The progress file under concurrent writers, corruption and write failures.
@Suite struct ProgressFileTests {
  /// A temporary folder for a progress file, removed when the test ends.
  final class Folder {
    let path = NSTemporaryDirectory() + "netsplit-progress-\(UUID().uuidString)"
    init() throws { try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true) }
    deinit { try? FileManager.default.removeItem(atPath: path) }
    var file: ProgressFile { ProgressFile(path + "/progress") }
    var text: String? { try? String(contentsOfFile: file.path, encoding: .utf8) }

    func write(_ text: String) throws {
      try text.write(toFile: file.path, atomically: false, encoding: .utf8)
    }

    /// The sorted names of all files except the lock file.
    var names: [String] {
      let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
      return names.filter { $0 != "progress.lock" }.sorted()
    }
  }

  private static func text(finishing lessons: [String]) -> String {
    CourseProgress().applying(lessons.map { .finish($0) }).text
  }

  @Test func `saved progress reads back, and leaves no temporary files`() throws {
    let folder = try Folder()
    #expect(folder.file.read().progress.isEmpty && folder.names == [])
    let outcome = folder.file.apply([.finish("a")], fallingBackTo: .init())
    #expect(outcome.isWritten && outcome.problem == nil)
    #expect(folder.file.read().progress == outcome.progress)
    #expect(folder.text == Self.text(finishing: ["a"]) && folder.names == ["progress"])
  }

  @Test func `two processes taking turns lose no updates`() throws {
    let folder = try Folder()
    let firstFile = ProgressFile(folder.file.path)
    let secondFile = ProgressFile(folder.file.path)
    var first = firstFile.read().progress
    var second = secondFile.read().progress
    for step in 1...20 {
      first = firstFile.apply([.reach(step: "s\(step)", lesson: "a")], fallingBackTo: first).progress
      second = secondFile.apply([.finish("b\(step)")], fallingBackTo: second).progress
    }
    first = firstFile.apply([.finish("a")], fallingBackTo: first).progress
    #expect(first.lessonIDs.count == 21 && first.lessonIDs.allSatisfy { first.state(of: $0) == .done })
    #expect(folder.file.read().progress == first)
  }

  @Test(.long) func `concurrent writers lose no updates`() async throws {
    let folder = try Folder()
    let path = folder.file.path
    await withTaskGroup(of: Void.self) { group in
      for writer in 1...8 {
        group.addTask {
          for lesson in 1...10 {
            let change = CourseProgress.Change.finish("l\(writer)-\(lesson)")
            // On a busy machine the lock can time out, and then the app tries again too.
            for _ in 1...100 where ProgressFile(path).apply([change], fallingBackTo: .init()).isWritten {
              break
            }
          }
        }
      }
    }
    #expect(folder.file.read().progress.lessonIDs.count == 80 && folder.names == ["progress"])
  }

  @Test(arguments: [
    #"{"format": "netsplit progress", "version": 1}"#, "{",
    "", "\u{0}\u{1}\u{2}", "netsplit recording 2\n",
  ]) func `an unreadable file is backed up and never overwritten`(_ text: String) throws {
    let folder = try Folder()
    try folder.write(text)
    let readOutcome = folder.file.read()
    #expect(readOutcome.progress.isEmpty && folder.names == ["progress.kept"])
    let problem = try #require(readOutcome.problem)
    #expect(problem.contains("progress:"))
    #expect(problem.hasSuffix("was kept as \(folder.path)/progress.kept."))
    // If the file is corrupted while the app is running, the in-memory progress takes its place.
    try folder.write(text)
    var progressInMemory = Lessons.CourseProgress()
    progressInMemory.finish("b")
    let writeOutcome = folder.file.apply([.finish("c")], fallingBackTo: progressInMemory)
    #expect(writeOutcome.isWritten && writeOutcome.problem != nil)
    #expect(folder.names == ["progress", "progress.kept", "progress.kept-2"])
    #expect(folder.text == Self.text(finishing: ["b", "c"]))
    for name in folder.names.dropFirst() {
      #expect(try String(contentsOfFile: "\(folder.path)/\(name)", encoding: .utf8) == text)
    }
  }

  @Test func `a stale process doesn't restore progress that was reset`() throws {
    let folder = try Folder()
    let staleProgress = folder.file.apply([.finish("a")], fallingBackTo: .init()).progress
    _ = folder.file.reset()
    #expect(folder.file.apply([.finish("b")], fallingBackTo: staleProgress).progress.lessonIDs == ["b"])
  }

  @Test func `a reset makes a backup, and erases one lesson or all of them`() throws {
    let folder = try Folder()
    #expect(folder.file.reset().backupPath == nil && folder.names == [])
    _ = folder.file.apply([.finish("a"), .finish("b")], fallingBackTo: .init())
    let originalText = folder.text
    let (outcome, backupPath) = folder.file.reset(lesson: "a")
    #expect(outcome.progress.lessonIDs == ["b"] && backupPath == folder.file.path + ".kept")
    #expect(folder.text == Self.text(finishing: ["b"]))
    #expect(try String(contentsOfFile: folder.file.path + ".kept", encoding: .utf8) == originalText)
    #expect(folder.file.reset().backupPath == folder.file.path + ".kept-2")
    #expect(folder.text == Self.text(finishing: []))
  }

  @Test func `writing through a symlink preserves the link`() throws {
    let folder = try Folder()
    let target = folder.path + "/elsewhere"
    try Self.text(finishing: ["a"]).write(toFile: target, atomically: false, encoding: .utf8)
    try FileManager.default.createSymbolicLink(atPath: folder.file.path, withDestinationPath: target)
    #expect(folder.file.apply([.finish("b")], fallingBackTo: .init()).isWritten)
    #expect(try FileManager.default.destinationOfSymbolicLink(atPath: folder.file.path) == target)
    #expect(try String(contentsOfFile: target, encoding: .utf8) == Self.text(finishing: ["a", "b"]))
    let backup = try #require(folder.file.reset().backupPath)
    #expect(try ProgressFile(backup).peek().lessonIDs == ["a", "b"])
  }

  @Test func `a missing folder is reported without crashing`() {
    let file = ProgressFile("/nonexistent/netsplit/progress")
    let outcome = file.apply([.finish("a")], fallingBackTo: .init())
    #expect(!outcome.isWritten && outcome.problem?.hasPrefix("Progress could not be saved") == true)
    #expect(outcome.progress.lessonIDs == ["a"])
  }

  @Test(.long) func `a lock timeout is reported, and nothing is written`() throws {
    let folder = try Folder()
    _ = folder.file.apply([.finish("a")], fallingBackTo: .init())
    let lock = open(folder.file.path + ".lock", O_RDWR)
    try #require(lock >= 0 && flock(lock, LOCK_EX) == 0)
    let outcome = folder.file.apply([.finish("b")], fallingBackTo: .init())
    #expect(!outcome.isWritten && outcome.problem?.contains("Another netsplit") == true)
    #expect(outcome.progress.lessonIDs == ["a", "b"] && folder.text == Self.text(finishing: ["a"]))
    close(lock)
    #expect(folder.file.apply([.finish("b")], fallingBackTo: .init()).isWritten)
  }

  @Test func `two open apps keep each other's lessons and answers`() throws {
    let home = AppFlowTests.Home()
    var first = home.sampleApp()
    var second = home.sampleApp()
    try first.open(lesson: "greeting", step: "predict")
    try second.open(lesson: "failover", step: "predict")
    _ = first.update(.character("2"))
    _ = second.update(.character("2"))
    _ = first.update(.enter)
    _ = second.update(.enter)
    _ = first.update(.enter)
    let progress = home.files.progressFile.read().progress
    #expect(Set(progress.lessonIDs) == ["greeting", "failover"])
    #expect(progress.answers.map(\.lesson) == ["greeting", "failover"])
    #expect(progress.answers.allSatisfy { $0.occasion.kind == .predict })
    #expect(progress.answers.allSatisfy { $0.occasion.day == home.files.today })
  }

  @Test func `answering again after restarting a lesson records a second answer`() throws {
    let home = AppFlowTests.Home()
    var app = home.sampleApp()
    for count in 1...2 {
      try app.open(lesson: "greeting", step: "predict")
      if count == 2 {
        for key in ":reset lesson yes".unicodeScalars { _ = app.update(Key(typed: key)) }
        _ = app.update(.enter)
        for _ in 0..<20 where app.play?.lesson?.isQuestionOpen != true { _ = app.updatePlay { $0.moveOn() } }
      }
      _ = app.update(.character("2"))
      _ = app.update(.enter)
      #expect(home.files.progressFile.read().progress.answers.count == count)
    }
  }

  @Test func `progress outlives its file, and a retried change counts once`() throws {
    let folder = try Folder()
    let files = UserFiles(environment: ["HOME": folder.path])
    try #require(files.createFolders())
    var tracker = ProgressTracker(CourseProgress(), files: files, storageProblem: nil)
    #expect(tracker.apply([.finish("a")]) == nil)
    try FileManager.default.removeItem(atPath: folder.path)
    #expect(tracker.apply([.read("b")]) != nil)
    try #require(files.createFolders())
    tracker.retryWrites()
    #expect(try files.progressFile.peek() == CourseProgress().applying([.finish("a"), .read("b")]))
  }
}
