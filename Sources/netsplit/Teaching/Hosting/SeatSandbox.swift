import App
import ArgumentParser
import CSupervisor
import Console
import Engine
import Platform

/// What one student may use. `HostedSeat` limits the size of their folders from the inside.
struct SeatLimits: ParsableArguments {
  @Option(help: ArgumentHelp("The memory that a student may use.", valueName: "MB")) var memoryLimit = 1024
  @Option(help: ArgumentHelp("The CPU time for one connection.", valueName: "seconds")) var cpuLimit = 3600
  @Option(help: ArgumentHelp("How long a student may be idle.", valueName: "seconds")) var idleLimit = 1800

  var arguments: [String] {
    ["--memory-limit=\(memoryLimit)", "--cpu-limit=\(cpuLimit)", "--idle-limit=\(idleLimit)"]
  }

  func validate() throws {
    try require(memoryLimit, of: "--memory-limit", in: 512...1_000_000)
    try require(cpuLimit, of: "--cpu-limit", in: 1...1_000_000)
    try require(idleLimit, of: "--idle-limit", in: 1...1_000_000)
  }
}

/// A view of the machine that has only netsplit, its libraries, the handouts and one student's folders.
///
/// Unlike grading's `Sandbox`, it has no shell. It also does without `--die-with-parent`, which can kill the
/// program before its last save, and `--new-session`, which would hide resizes and hangups from it.
struct SeatSandbox {
  private static let systemPaths = [
    "/etc/terminfo", "/lib/terminfo", "/usr/share/terminfo", "/usr/lib/locale/C.utf8", "/etc/localtime",
  ]

  let executable: FilePath
  private let limits: SeatLimits
  private var arguments: [String]
  private let environment: [String: String]

  /// - Parameter downloads: The address of the student's files, or an empty string if they have none.
  /// - Throws: An exit code, after printing what's wrong.
  init(for student: String, in folder: ClassFolder, limits: SeatLimits, downloads: String = "") throws {
    guard let executable = CurrentProcess.executable else {
      throw ExitStatus.internalError.error("cannot find netsplit's own executable")
    }
    self.executable = executable
    self.limits = limits
    let libraries = try output(ofShellCommand: "ldd \(shellQuoted(executable.string))")
      .matches(of: #/(/.*) \(0x/#).map { FilePath(String($0.1)).lexicallyNormalized() }
    arguments = [try HostingProgram.bwrap.path().string, "--unshare-all", "--hostname", "netsplit"]
    arguments += ["--ro-bind", executable.string, "/netsplit", "--proc", "/proc", "--dev", "/dev"]
    for path in libraries.map(\.string) + Self.systemPaths { arguments += ["--ro-bind-try", path, path] }
    for name in HandoutKind.allCases.map(\.folderName) {
      arguments += ["--ro-bind-try", folder.path.appending(name).string, "/" + name]
    }
    arguments += ["--bind", folder.downloads(of: student).string, "/files", "--chdir", "/files"]
    arguments += ["--bind", folder.state(of: student).string, "/state"]
    for path in ["/proc", "/dev", "/"] { arguments += ["--remount-ro", path] }
    let searchPath = libraries.map { $0.removingLastComponent().string }.joined(separator: ":")
    arguments += ["--setenv", "LD_LIBRARY_PATH", searchPath, "--", "/netsplit"]
    environment = [
      "HOME": "/state", "XDG_STATE_HOME": "/state", "LANG": "C.UTF-8", "TERM": "xterm-256color",
      "SWIFT_BACKTRACE": "enable=no", "NETSPLIT_HOSTED": downloads, "NETSPLIT_STUDENT": student,
      "NETSPLIT_IDLE_LIMIT": "\(limits.idleLimit)",
    ]
  }

  /// The exit status, once everything in the sandbox has ended. This process mustn't have other children.
  var status: Int32? {
    let status = supervisor_seat_status()
    return status < 0 ? nil : status
  }

  /// Starts netsplit inside, with these arguments.
  func start(_ command: [String], output: FileDescriptor = .standardOutput) throws {
    let hasStarted = withCStrings(arguments + command) { arguments in
      withCStrings(environment.map { "\($0)=\($1)" }) { environment in
        supervisor_start_seat(
          arguments, environment, output.rawValue, limits.memoryLimit << 20,
          HostedSeat.maxFileMegabytes << 20,
          limits.cpuLimit)
      }
    }
    guard hasStarted else { throw ExitStatus.cannotOpen.error("the server is overloaded; try again later") }
  }

  /// Asks the program to save and exit, and kills it if it doesn't.
  func stop() {
    supervisor_hang_up_seat()
    if !poll(for: .seconds(15), until: { status != nil }) { supervisor_kill_descendants() }
  }

  /// Throws unless netsplit really runs inside.
  func verify() throws {
    let null = try FileDescriptor.open("/dev/null", .writeOnly)
    try null.closeAfter { try start(["--version"], output: null) }
    guard poll(for: .seconds(60), until: { status != nil }), status == 0 else {
      throw ExitStatus.cannotOpen.error(
        "the sandbox can't start here, and it isn't safe to host without one. bubblewrap needs unprivileged "
          + "user namespaces, which most containers forbid.\n\(Sandbox.appArmorAdvice)")
    }
  }
}
