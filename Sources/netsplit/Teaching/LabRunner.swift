import Console
import Labs
import Platform
import Sessions

/// Runs students' programs, each in a `LabWorker` of its own.
struct LabRunner: Sendable {
  private let runtimes: [Starter.Language: Runtime]
  private let sandbox: Sandbox?
  private let searchPath: [FilePath]

  /// Checks that a worker can start.
  ///
  /// - Parameters:
  ///   - shared: The other folders that programs may read in the sandbox.
  ///   - secret: The folders that they mustn't.
  /// - Throws: An exit code, after saying why there can be no sandbox, and what the teacher can do.
  init(isSandboxed: Bool, shared: [FilePath], secret: [FilePath]) throws {
    let found = Starter.Language.allCases.compactMap { language in Runtime(language).map { (language, $0) } }
    runtimes = Dictionary(uniqueKeysWithValues: found)
    // /usr/bin is in PATH already. Moving it forward would hide the teacher's choice for another language.
    let folders = found.map { $1.executable.removingLastComponent() }.filter { $0 != "/usr/bin" }
    searchPath = shared.map { $0.appending("bin") } + folders
    sandbox = isSandboxed ? Sandbox(runtimes: found.map(\.1), shared: shared, secret: secret) : nil
    for mask in sandbox?.masks ?? [] {
      printError(
        "Students' programs can't read \(printablePath(mask.string)), but they can read what's beside it.")
    }
    let alternative =
      "If each student already has a container of their own, as on Gradescope, add --no-sandbox. "
      + "`netsplit help grading-labs` says what you'd risk."
    guard sandbox != nil || !isSandboxed else {
      throw ExitStatus.cannotOpen.error(
        "students' programs run in a sandbox, which needs Linux and bubblewrap, but there's no bwrap in "
          + "PATH. Install it with `sudo apt install bubblewrap`. \(alternative)")
    }
    do {
      try LabWorkerProcess(in: sandbox, searchPath: searchPath, number: 0).end()
    } catch {
      guard isSandboxed else {
        throw ExitStatus.cannotOpen.error("students' programs can't be run: \(error.reason)")
      }
      throw ExitStatus.cannotOpen.error(
        "the sandbox can't start: \(error.reason)\nIt needs bubblewrap 0.7 or later, and permission to "
          + "create namespaces, which Docker withholds by default.\n\(Sandbox.appArmorAdvice)\n\(alternative)"
      )
    }
  }

  /// Returns a result for each of the job's stages. A stage that stops its worker doesn't spoil the next.
  ///
  /// - Parameter number: Tells apart the jobs that run at the same time.
  func run(_ job: LabWorker.Job, number: Int) -> [LabWorker.StageResult] {
    if let language = job.program.language, runtimes[language] == nil {
      let problem = "\(language.toolName) isn't installed here"
      return job.stages.map { _ in .init(explanation: problem, machineProblem: problem) }
    }
    var results: [LabWorker.StageResult] = []
    while results.count < job.stages.count {
      var rest = job
      rest.stages.removeFirst(results.count)
      results += runWorker(on: rest, number: number)
    }
    return results
  }

  /// Returns the results of at least the first stage.
  private func runWorker(on job: LabWorker.Job, number: Int) -> [LabWorker.StageResult] {
    var worker: LabWorkerProcess
    do {
      worker = try LabWorkerProcess(in: sandbox, searchPath: searchPath, number: number)
    } catch {
      return [.init(explanation: error.reason, machineProblem: "the test couldn't be started")]
    }
    defer { worker.end() }
    worker.send(job)
    var results: [LabWorker.StageResult] = []
    var isBuilt = false
    while results.count < job.stages.count {
      switch worker.nextReport() ?? .stopped(reason: "the test was cut short") {
      case .ready, .built: isBuilt = true
      case .finished(let result): results.append(result)
      case .buildFailed(let result): return job.stages.map { _ in result }
      case .stopped(let reason):
        // There's no point in trying the same build again.
        return results + repeatElement(.init(explanation: reason), count: isBuilt ? 1 : job.stages.count)
      }
    }
    return results
  }
}
