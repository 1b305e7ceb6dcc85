import CSupervisor
import Console
import Engine
import Labs
import NodeRunner
import Platform

/// The copy of netsplit that builds one student's program and tests it, usually inside a `Sandbox`.
///
/// It reads a `Job` from its standard input, and writes a line for each `Report`. Only it has those streams,
/// and the program can neither trace it nor take them from it. So the most that a program can do to its judge
/// is to stop it, which earns no points.
enum LabWorker {
  struct Job: Codable, Sendable {
    let labID: String
    /// The lab's file, unless it's a built-in one.
    let labText: String?
    /// The numbers of the stages to run.
    var stages: [Int]
    let seeds: Range<UInt64>?
    let folder: DiskImage
    let program: LabProgram
  }

  struct StageResult: Codable, Sendable {
    /// Nil if the stage didn't finish.
    var verdict: TestOutcome.Verdict?
    /// Why it didn't pass.
    var explanation = ""
    /// What about the teacher's machine may be to blame for that.
    var machineProblem: String?
  }

  enum Report: Codable {
    /// The worker is confined, so whatever goes wrong from here on may be the program's fault.
    case ready
    case built
    /// Every stage gets this result.
    case buildFailed(StageResult)
    case finished(StageResult)
    /// The program has exceeded a limit, and the worker is exiting.
    case stopped(reason: String)
  }

  static let maxGigabytes = 4
  /// The most processes and threads, together. Fifty nodes in JavaScript have about 600.
  static let maxTasks = 2_000
  /// Whether this machine can keep a program's nodes from sharing files and sockets.
  static let isolatesNodes = supervisor_can_isolate()
  private static let option = "--grade-lab"
  /// How many seeds run at a time. It's fixed, so that the limits mean the same on every machine.
  private static let jobCount = 2

  /// Returns the arguments that make netsplit a worker.
  ///
  /// - Parameter user: The user ID to switch to, if it starts as root.
  static func arguments(user: UInt32, isSandboxed: Bool) -> [String] {
    [option, "\(user)", "\(isSandboxed)"]
  }

  /// Does one job and exits, if this process was started with those arguments.
  static func serveIfAsked() {
    let words = CommandLine.arguments
    guard words.count == 4, words[1] == option, let user = UInt32(words[2]) else { return }
    // RLIMIT_NPROC backs up `enforceLimits`. It counts by user, so it can't be shared with the teacher.
    let hasOwnUser = words[3] == "true" || CurrentProcess.isRoot
    guard supervisor_confine(user, hasOwnUser ? Int32(2 * maxTasks) : 0) else {
      printError("netsplit can't give up its privileges: \(Errno.last)")
      CurrentProcess.exitImmediately(status: 1)
    }
    guard let path = CurrentProcess.executable?.string, FileManager.default.isExecutableFile(atPath: path)
    else {
      printError("netsplit's own file has to be readable and executable by every user")
      CurrentProcess.exitImmediately(status: 1)
    }
    send(.ready)
    do {
      if let job = try readJob() { try run(job) }
    } catch {
      send(.stopped(reason: "netsplit couldn't test it (\(error))"))
    }
    CurrentProcess.exitImmediately(status: 0)
  }

  private static func readJob() throws -> Job? {
    var line: [UInt8] = []
    while line.last != UInt8(ascii: "\n") {
      let bytes = try FileDescriptor.standardInput.read(upTo: 65_536)
      guard !bytes.isEmpty else { return nil }
      line += bytes
    }
    return try JSONDecoder().decode(Job.self, from: Data(line))
  }

  private static func run(_ job: Job) throws {
    detachThread { enforceLimits() }
    let lab = try job.labText.map { try Lab(parsing: $0) } ?? find(lab: job.labID)
    // Nodes follow links to whatever is too big to copy, but can't read a folder that's named like a node's.
    let copy = try job.folder.makeFolder()
    let submission = FilePath(copy).removingLastComponent().appending("netsplit-submission")
    try FileManager.default.moveItem(atPath: copy, toPath: submission.string)
    let folder = submission.appending(job.program.path).removingLastComponent()
    guard FileManager.default.changeCurrentDirectoryPath(folder.string) else { throw Errno.last }
    if let command = job.program.buildCommand {
      let build = Coprocess.run(command, environment: ProcessInfo.processInfo.environment, directory: ".")
      // A build isn't isolated, so a process that it left behind could carry data between the nodes.
      supervisor_end_descendants()
      guard build.isSuccess else { return send(.buildFailed(StageResult(buildOutput: build.output))) }
    }
    send(.built)
    // The folder is a copy already, and NETSPLIT_ISOLATE gives the nodes stricter rules than a test's.
    let test = LabTest(lab: lab, command: job.program.command, seeds: job.seeds, noIsolation: true)
    for stage in lab.stages where job.stages.contains(stage.number) {
      let (outcome, _) = try test.run(stage) {
        $0.isQuiet = true
        $0.shrinks = false
        $0.jobs = jobCount
      }
      send(.finished(StageResult(outcome)))
    }
  }

  /// Each node's supervisor has tighter limits, but a program could get out from under it.
  private static func enforceLimits() {
    // The parent writes nothing after the job, so input means that it has hung up.
    while !FileDescriptor.standardInput.isReadable(within: .milliseconds(200)) {
      guard let reason = exceededLimit() else { continue }
      send(.stopped(reason: reason))
      break
    }
    supervisor_kill_descendants()
    CurrentProcess.exitImmediately(status: 1)
  }

  private static func exceededLimit() -> String? {
    var taskCount: Int32 = 0
    let bytes = Int(supervisor_measure_descendants(&taskCount))
    if bytes > maxGigabytes << 30 { return "it used more than \(maxGigabytes) GB of memory" }
    return taskCount > maxTasks ? "it had more than \(maxTasks) processes and threads" : nil
  }

  private static func send(_ report: Report) {
    guard let line = try? JSONEncoder().encode(report) else { return }
    // Starting on a new line keeps a report apart from any message that was cut short.
    try? FileDescriptor.standardOutput.writeAllBlocking([UInt8(ascii: "\n")] + line + [UInt8(ascii: "\n")])
  }
}

extension LabWorker.StageResult {
  private static let missingProgram =
    "it seems to need a program that's missing here, or out of reach (see \"The sandbox\" in `netsplit help "
    + "teaching`)"

  fileprivate init(buildOutput: String) {
    self.init(verdict: .failed, explanation: "it doesn't compile: \(buildOutput)")
    if buildOutput.contains(#/sh: .*: (not found|command not found|Permission denied)/#) {
      machineProblem = Self.missingProgram
    }
  }

  fileprivate init(_ outcome: TestOutcome) {
    self.init(verdict: outcome.verdict, explanation: outcome.firstUnknownReason ?? "")
    guard let result = outcome.firstFailure, let failure = result.failure else { return }
    let isRealTime = result.warnings[.realTime] != nil
    let clock = isRealTime ? " on the real clock, since this machine has no virtual time" : ""
    explanation = "seed \(result.trial.seed) failed\(clock). \(failure.explanation)"
    // That's a shell's status when it can't find a command.
    let lacksCommand = failure.explanation.starts(with: #/\w+ exited with status 127\b/#)
    let isDenied = failure.explanation.contains(#/[Pp]ermission denied|AccessDenied/#)
    if lacksCommand || failure.kind == .nodeProblem(.cannotStart) {
      machineProblem = Self.missingProgram
    } else if failure.kind == .nodeProblem(.supervisorFailure) {
      machineProblem = "netsplit lost track of a node, which may not be the program's fault"
    } else if LabWorker.isolatesNodes, isDenied {
      machineProblem = "it says that it was denied something, perhaps a socket or a file outside its folder"
    } else if isRealTime, [.slowConvergence, .tooManyMessages].contains(failure.kind) {
      machineProblem = "this machine has no virtual time, so a slow moment could have caused the failure"
    }
  }
}
