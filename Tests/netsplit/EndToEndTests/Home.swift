import Foundation
import Sessions
import TUI
import TestSupport
import Testing

/// A temporary home folder in which to launch netsplit, usually in a pseudo-terminal. The folder is deleted
/// once the test and its terminals are done with it. Its course is the `SampleCourse`.
final class Home {
  let folder: String
  private(set) var environment: [String: String]

  /// - Parameter overrides: Environment variables to add or replace.
  init(_ overrides: [String: String] = [:]) throws {
    folder = NSTemporaryDirectory() + "netsplit-home-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    environment = [
      "HOME": folder, "XDG_STATE_HOME": "\(folder)/state", "XDG_CONFIG_HOME": "\(folder)/config",
      "XDG_DATA_HOME": "\(folder)/data", "NETSPLIT_LESSONS": SampleCourse.folder,
    ].merging(overrides) { $1 }
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  static let executable = BuiltProgram.path("netsplit")

  /// Launches netsplit in a pseudo-terminal.
  func launch(
    _ arguments: [String] = [], _ overrides: [String: String] = [:], size: Size = Size(100, 30),
    traits: VirtualTerminal.Traits = VirtualTerminal.Traits()
  ) throws -> Pty {
    let pty = try Pty(
      [Home.executable] + arguments, environment: environment.merging(overrides) { $1 }, size: size,
      traits: traits
    )
    pty.retainedObject = self
    return pty
  }

  /// Launches netsplit from a shell that outlives it, which prints `before` first and `ended STATUS` last.
  ///
  /// - Parameter suffix: Shell code to append to the netsplit command.
  /// - Returns: The shell's terminal, and its modes before netsplit started.
  func launchFromShell(
    _ arguments: String = "", then suffix: String = "",
    traits: VirtualTerminal.Traits = VirtualTerminal.Traits()
  ) throws -> (Pty, modes: [UInt32]) {
    let command = "\(Home.executable) \(arguments)\(suffix)"
    let script = "set -m; trap : INT; echo before; read go; \(command); echo ended $?; read go"
    let shell = try Pty(
      ["/bin/sh", "-c", script], environment: environment, size: Size(100, 30), traits: traits)
    shell.retainedObject = self
    try shell.wait(forText: "before")
    let modes = shell.modes
    shell.send("\n")
    return (shell, modes)
  }

  /// The paths of the saved recordings, sorted.
  var recordings: [String] {
    let folder = "\(folder)/state/netsplit/recordings"
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    return names.filter { $0.hasSuffix(".netsplit") }.sorted().map { "\(folder)/\($0)" }
  }

  /// Returns the text of the saved recording, and fails the test unless there's exactly one.
  func recording() throws -> String {
    try #require(recordings.count == 1, "\(recordings)")
    return try String(contentsOfFile: recordings[0], encoding: .utf8)
  }

  /// Runs netsplit without a terminal.
  func run(_ arguments: [String]) throws -> ProcessRun {
    try ProcessRun([Home.executable] + arguments, environment: environment)
  }

  /// Writes a file in the home folder and returns its path.
  func write(_ name: String, _ text: String) throws -> String {
    let path = "\(folder)/\(name)"
    try text.write(toFile: path, atomically: false, encoding: .utf8)
    return path
  }
}

extension Pty {
  /// The escape sequences that the arrow keys send.
  enum Arrow: String {
    case up = "\u{1B}OA"
    case down = "\u{1B}OB"
    case right = "\u{1B}OC"
    case left = "\u{1B}OD"
  }

  static let enter = "\r"
  static let escape = "\u{1B}"
  static let backspace = "\u{7F}"

  func send(_ arrow: Arrow) { send(arrow.rawValue) }

  /// Sends `keys`, then waits for `text` to appear.
  func type(_ keys: String, until text: String) throws {
    send(keys)
    try wait(forText: text)
  }

  /// Sends `keys`, and waits until netsplit has responded and come to rest.
  func press(_ keys: String) throws {
    let byteCount = received.count
    send(keys)
    try wait(for: "a response to \(keys.debugDescription)") { _ in self.received.count > byteCount }
    try waitUntilAtRest()
  }

  /// Waits until every key has been handled and the clock has stopped, so that the screen won't change.
  func waitUntilAtRest() throws {
    repeat {
      try wait(for: "the clock to stop") { !$0.isPlaying }
      try waitUntilIdle()
    } while screen.isPlaying
  }

  /// Leaves a run for wherever it was opened from. It brings netsplit to rest first, because q cancels any
  /// work in progress instead of leaving.
  func leaveRun() throws {
    // Unlike Space, this is safe if the run has just paused by itself.
    if screen.isPlaying { send(":pause\r") }
    try waitUntilAtRest()
    send("q")
  }

  /// Leaves a run that was opened from the command line, which quits.
  func quitFromRun() throws -> TestSupport.ExitStatus {
    try leaveRun()
    return try exitStatus()
  }

  /// Leaves a run that was opened from the menu, and quits from there.
  func quitThroughMenu() throws -> TestSupport.ExitStatus {
    try leaveRun()
    try wait(forText: "Practice  Free play")
    send("q")
    return try exitStatus()
  }

  /// Waits for `text` to disappear.
  func wait(untilGone text: String) throws {
    try wait(for: "no '\(text)' on the screen") { !$0.text.contains(text) }
  }

  /// The time in the title bar, in milliseconds.
  var displayedMilliseconds: Int? { screen.displayedMilliseconds }

  /// Expects `text` to be on screen right now.
  func expect(_ text: String, _ location: SourceLocation = #_sourceLocation) {
    #expect(screen.text.contains(text), "no '\(text)' on\n\(screenshot)", sourceLocation: location)
  }

  /// Expects the terminal to be back in the state it was in before netsplit started.
  func expectRestored(_ modes: [UInt32], _ location: SourceLocation = #_sourceLocation) {
    #expect(!screen.isOnAlternateScreen, "\(screenshot)", sourceLocation: location)
    #expect(screen.unrestoredState == [], sourceLocation: location)
    #expect(self.modes == modes, "the terminal modes weren't restored", sourceLocation: location)
    #expect(screen.cells.allSatisfy { $0.style == .plain }, "\(screenshot)", sourceLocation: location)
    #expect(screen.text.hasPrefix("before"), "\(screenshot)", sourceLocation: location)
  }
}

extension VirtualTerminal {
  /// Whether the title bar says that the clock is running.
  var isPlaying: Bool { row(0).contains("Playing") }

  /// The time in the title bar, such as `4.182 s`, in milliseconds.
  var displayedMilliseconds: Int? {
    guard let match = row(0).firstMatch(of: #/(\d+)\.(\d{3}) s/#) else { return nil }
    return Int(match.1 + match.2)
  }
}
