import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// How netsplit copes with full disks, closed pipes and unwritable home folders.
@Suite(.timeLimit(.minutes(10))) struct OutputTests {
  /// Runs a shell command in the program's temporary folder. `netsplit` stands for the built executable.
  static func shell(_ line: String, in program: Program, _ environment: [String: String]? = nil) throws
    -> ProcessRun
  {
    let defaultEnvironment = ["HOME": program.folder, "XDG_STATE_HOME": "\(program.folder)/state"]
    let line = line.replacing("netsplit ", with: BuiltProgram.path("netsplit") + " ")
    return try ProcessRun(
      ["/bin/sh", "-c", "cd \(program.folder); \(line)"], environment: environment ?? defaultEnvironment,
      seconds: 60)
  }

  static let subcommands = [
    "systems", "inspect udp-and-tcp", "lessons",
    "run udp-and-tcp", "chaos udp-and-tcp --seeds 0...2",
    "chaos udp-and-tcp --seeds 0 --digests", "check \(Program.lessonsFolder)",
    "prove \(Program.lessonPath("what-is-a-distributed-system")) --seeds 0",
    "progress", "progress export",
    "learn what-is-a-distributed-system --plain", "review --plain", "new lesson mine", "help", "help keys",
    "--help",
    "--version",
    "help run",
  ]

  @Test(
    .long, .enabled(if: isLinux, "needs /dev/full"),
    arguments: subcommands)
  func `every subcommand exits with a one-line error if it cannot write its output`(_ subcommand: String)
    throws
  {
    for redirection in [">/dev/full", ">&-"] {
      let result = try Self.shell(
        "netsplit \(subcommand) \(redirection)", in: try ProgressCommandTests.makeProgram())
      #expect(result.exitCode == 66, "\(subcommand) \(redirection): \(result.errors)")
      #expect(result.errorLines.count == 1, "\(result.errors)")
      #expect(result.errors.hasPrefix("netsplit: can't write to standard output: "), "\(result.errors)")
    }
  }

  /// Some service managers start their children with SIGPIPE ignored, so we test that too.
  @Test(.long, arguments: ["", "trap '' PIPE; "])
  func `a subcommand exits quietly when its output pipe is closed`(_ setup: String) throws {
    let program = try ProgressCommandTests.makeProgram()
    for subcommand in [
      "chaos udp-and-tcp --seeds 0...99", "learn what-is-a-distributed-system --plain", "help keys",
    ] {
      let waitUntilClosed = "(trap '' PIPE; while echo; do sleep 0.01; done) 2>/dev/null"
      let line = "\(setup){ \(waitUntilClosed); netsplit \(subcommand); echo $? >status; } | true"
      let result = try Self.shell("\(line); cat status", in: program)
      #expect(result.errors == "", "\(subcommand): \(result.errors)")
      #expect(result.output == "\(128 + SIGPIPE)\n", "\(subcommand): \(result.output)")
    }
  }

  @Test(.enabled(if: isLinux, "needs /dev/full"))
  func `export writes through symlinks, pipes and devices without replacing them`() throws {
    let program = try ProgressCommandTests.makeProgram()
    _ = try program.write("target", "longer than the export: " + String(repeating: "x", count: 9999))
    let result = try Self.shell(
      """
      ln -s target link; chmod 600 target; mkfifo pipe
      netsplit progress export link --force && test -L link && cat target && stat -c %a target
      cat pipe & netsplit progress export pipe && wait && test -p pipe && echo a pipe
      netsplit progress export /dev/null && test -c /dev/null && echo a device
      netsplit progress export /dev/stdout | cat
      netsplit progress export /dev/full || echo status $?
      """, in: program)
    let progress = ProgressCommandTests.sampleProgress
    #expect(result.output == "\(progress)600\n\(progress)a pipe\na device\n\(progress)status 66\n")
    #expect(result.errors == "netsplit: cannot write /dev/full: No space left on device\n")
  }

  @Test(.enabled(if: isLinux, "needs /dev/full"))
  func `a failed write to an output file is reported with the reason`() throws {
    let result = try Self.shell("netsplit run udp-and-tcp --history /dev/full", in: try Program())
    #expect(
      result.exitCode == 66 && result.errors.contains("cannot write /dev/full: No space left"),
      "\(result.errors)"
    )
  }

  @Test func `a failed write leaves no partial file behind`() throws {
    let program = try Program()
    let result = try Self.shell("ulimit -f 0; netsplit new lesson mine; ls mine*", in: program)
    #expect(result.errors.contains("cannot write mine.lesson.md: File too large\n"), "\(result.errors)")
    #expect(!FileManager.default.fileExists(atPath: "\(program.folder)/mine.lesson.md"))
  }

  // MARK: Saved progress and recordings

  @Test(.long)
  func `netsplit never claims to have saved progress when it did not`() throws {
    let program = try Program()
    let blockingFile = try program.write("file", "in the way")
    let command = "printf 'next\\nquit\\n' | netsplit learn what-is-a-distributed-system --plain"
    let failingCases: [(String, [String: String]?)] = [
      (command, ["HOME": program.folder, "XDG_STATE_HOME": blockingFile]), (command, [:]),
      ("ulimit -f 0; \(command)", nil),
    ]
    for (line, environment) in failingCases {
      let result = try Self.shell(line, in: program, environment)
      #expect(result.exitCode == 66 && result.errorLines.count == 1, "\(result.errors)")
      let farewell = "netsplit learn what-is-a-distributed-system --plain --step "
      #expect(result.output.replacing("\n", with: " ").contains(farewell), "\(result.output)")
      #expect(!result.output.contains("Progress saved"), "\(result.output)")
    }
    let successfulRun = try Self.shell(command, in: program)
    #expect(
      successfulRun.exitCode == 0 && successfulRun.output.contains("Progress saved"),
      "\(successfulRun.errors)")
  }

  @Test func `a recording that does not fit on disk is reported on screen and at exit`() throws {
    let home = try Home()
    // `ulimit -f` counts 512-byte blocks. The limit also applies to the file that buffers screen output.
    let paddedRecording =
      FilesTests.sampleRecording
      + (1...400).map { "3s bookmark \(String(repeating: "x", count: 36))\($0)\n" }.joined()
    let name = "state/netsplit/recordings/full.netsplit"
    try FileManager.default.createDirectory(
      atPath: "\(home.folder)/state/netsplit/recordings", withIntermediateDirectories: true)
    _ = try home.write(name, paddedRecording)
    let command = "ulimit -f 100; exec \(Home.executable)"
    let pty = try Pty(["/bin/sh", "-c", command], environment: home.environment, size: Size(150, 30))
    pty.retainedObject = home
    try pty.wait(forText: "Resume")
    try pty.type("\r", until: "help")
    try pty.type("2c", until: "The recording of this run is incomplete: cannot write")
    pty.send("\u{3}")
    #expect(try pty.exitStatus() == .exited(66))
    #expect(
      pty.screen.text.contains("netsplit: A recording is incomplete"), "\(pty.screenshot)")
  }

  @Test(.enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/prlimit")))
  func `a recording that ran out of room in the middle of a line catches up`() throws {
    let home = try Home()
    let pty = try Pty(
      [Home.executable, "play", "token-ring", "--plain"], environment: home.environment, size: Size(150, 99))
    pty.retainedObject = home
    let folder = "\(home.folder)/state/netsplit/recordings"
    func path() throws -> String {
      try folder + "/" + #require(FileManager.default.contentsOfDirectory(atPath: folder).first)
    }
    func text() throws -> String { try String(contentsOfFile: path(), encoding: .utf8) }
    func limitFiles(to size: String) throws {
      let run = try ProcessRun(["/usr/bin/prlimit", "--pid=\(pty.process)", "--fsize=\(size):"])
      try #require(run.status == .exited(0), "\(run.errors)")
    }
    try pty.type("crash n1\nsave-run \(home.folder)/copy\n", until: "Saved to")
    try limitFiles(to: "\(text().utf8.count + 4)")
    try pty.type("crash n2\n", until: "is incomplete")
    #expect(try !text().hasSuffix("\n"))
    try limitFiles(to: "unlimited")
    try pty.type("crash n3\n", until: "has caught up")
    pty.send("quit\n")
    #expect(try pty.exitStatus() == .exited(0))
    #expect(try text().matches(of: /crash (n\d)\n/).map(\.1) == ["n1", "n2", "n3"])
    let replay = try ProcessRun([Home.executable, "replay", "--headless", path()])
    #expect(replay.status == .exited(0), "\(replay.errors)")
  }

  @Test func `a planted symlink is not followed, and progress is private with any umask`() throws {
    let program = try Program()
    _ = try program.write("file", ProgressCommandTests.sampleProgress)
    let result = try Self.shell(
      """
      mkdir -p state/netsplit/; echo mine >victim; ln -s "$PWD/victim" state/netsplit/progress.new; umask 0
      netsplit progress import file >/dev/null && cat victim
      ls -l state/netsplit/progress | cut -c 1-10
      """, in: program)
    #expect(result.output == "mine\n-rw-------\n", "\(result.errors)")
  }

  @Test func `a FIFO in place of the progress file is reported, without a hang`() throws {
    let line = "mkdir -p state/netsplit/; cd state/netsplit/; mkfifo progress; netsplit progress 3<>progress"
    let result = try Self.shell(line, in: try Program())
    #expect(result.exitCode == 0 && result.errors.contains("a pipe"), "\(result.errors)")
  }

  @Test func `an unknown locale does not change the progress summary`() throws {
    let program = try ProgressCommandTests.makeProgram()
    let defaultRun = try Self.shell("netsplit progress", in: program)
    let unknownLocaleRun = try Self.shell("LANG=abcdefghijkl netsplit progress", in: program)
    #expect(
      unknownLocaleRun.exitCode == 0 && unknownLocaleRun.output == defaultRun.output,
      "\(unknownLocaleRun.errors)"
    )
  }

  @Test func `without a home folder, nothing is saved in the shared temporary folder`() throws {
    let before = try Set(FileManager.default.contentsOfDirectory(atPath: "/tmp"))
    let program = try Program()
    let file = try program.write("file", ProgressCommandTests.sampleProgress)
    for subcommand in ["progress", "progress import \(file)"] {
      let result = try Self.shell("netsplit \(subcommand)", in: program, [:])
      #expect(result.exitCode == 66 && result.errorLines.count == 1, "\(result.errors)")
      #expect(result.errors.contains("neither HOME nor XDG_STATE_HOME points to"), "\(result.errors)")
    }
    let after = try Set(FileManager.default.contentsOfDirectory(atPath: "/tmp"))
    #expect(!after.subtracting(before).contains { $0.hasPrefix(".") })
  }
}
