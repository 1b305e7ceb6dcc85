import Platform

/// The live processes of a cluster. It finds or creates one that has been through a given history.
struct ProcessPool {
  /// With only one, a run and a lookahead on a different path would keep restarting each other's process.
  static let maxProcessesPerNode = 2

  let program: NodeProgram
  private(set) var startCount = 0
  /// Each node's processes, with the most recently used one last.
  private var processes: [String: [SupervisedProcess]] = [:]
  /// What the program did, if it got stuck before its first input. That takes many seconds to find out, and
  /// until that input, all the nodes are alike.
  private var stuckStart: Reaction?

  /// What a node starts with at first, and after a wipe.
  private(set) lazy var freshDisk: DiskImage = makeFreshDisk()
  private(set) var spareCopies: SpareCopies?

  init(program: NodeProgram) { self.program = program }

  var runningCount: Int { processes.values.reduce(0) { $0 + $1.count } }

  /// Gives an input to a process whose history is `parent`, after which its history is `key`.
  ///
  /// If no process has that history, one replays it first, and the reaction warns of any divergence.
  ///
  /// - Parameters:
  ///   - disk: What the boot starts with.
  ///   - history: Looks up a history's steps, oldest first.
  /// - Returns: The reaction and, if the program has ended, the disk that it left.
  mutating func react(
    to input: Input, after parent: HistoryKey?, becoming key: HistoryKey, of boot: Boot, disk: DiskImage,
    token: Interruptions.Token, history: (HistoryKey) -> [HistoryStep]
  ) throws(Halt) -> (reaction: Reaction, finalDisk: DiskImage?) {
    try token.check()
    let isFirstStart = parent == nil && boot.disk == .new
    if isFirstStart, let stuckStart { return (stuckStart, disk) }
    let (process, missedSteps) = takeProcess(nearest: parent, of: boot, disk: disk, history: history)
    var isReusable = false
    defer {
      if isReusable {
        processes[boot.node, default: []].append(process)
      } else {
        SupervisedProcess.end([process])
      }
    }
    let divergence = try process.replay(missedSteps, token: token)
    var reaction = try process.react(to: input, becoming: key, token: token)
    if let divergence {
      reaction.events.insert(.warning(code: SupervisedProcess.divergenceCode, detail: "\(divergence)"), at: 0)
    }
    if isFirstStart, case .failure("endless-loop", _)? = reaction.events.last { stuckStart = reaction }
    isReusable = !reaction.hasEnded
    return (reaction, isReusable ? nil : process.readDisk())
  }

  /// Returns the disk at the end of a history, which is replayed if no process has it.
  mutating func readDisk(
    after key: HistoryKey, of boot: Boot, disk: DiskImage, token: Interruptions.Token,
    history: (HistoryKey) -> [HistoryStep]
  ) throws(Halt) -> DiskImage {
    let (process, missedSteps) = takeProcess(nearest: key, of: boot, disk: disk, history: history)
    // The node has crashed, so its process is unlikely to be needed again.
    defer { SupervisedProcess.end([process]) }
    _ = try process.replay(missedSteps, token: token)
    return process.readDisk()
  }

  /// Replays a history on a new process, kills it just as it sends its last message, and returns its disk.
  ///
  /// Returns nil if there's no such message, or if the replay doesn't lead to it.
  func readDiskAtLastMessage(of steps: [HistoryStep], disk: DiskImage, token: Interruptions.Token)
    throws(Halt) -> DiskImage?
  {
    let lines = steps.flatMap(\.reaction.output)
    guard let last = lines.lastIndex(where: { !$0.isStateReport }) else { return nil }
    let process = SupervisedProcess(program, boot: steps[0].boot, disk: disk, lastLine: last + 1)
    defer { SupervisedProcess.end([process]) }
    var replayed: [OutputLine] = []
    for step in steps {
      replayed += try process.react(to: step.input, becoming: step.key, token: token).output
    }
    return replayed.starts(with: lines[...last]) ? process.readDisk() : nil
  }

  mutating func endAll() {
    SupervisedProcess.end(processes.values.flatMap(\.self))
    processes = [:]
    spareCopies?.remove()
  }

  private mutating func makeFreshDisk() -> DiskImage {
    let environment = ProcessInfo.processInfo.environment
    var disk = DiskImage(workingDirectory: program.workingDirectory)
    switch program.isolation {
    case .enforced:
      disk.addCache(linkingTo: Isolation.cacheLinks(for: program.command, environment: environment))
    case .copies:
      let copies = SpareCopies(of: disk.linkTargets, for: program, home: environment["HOME"])
      disk.redirectLinks(to: copies.path)
      spareCopies = copies
    case .off: break
    }
    return disk
  }

  /// Removes the process that's furthest along a history from the pool, or creates one if none is on it.
  private mutating func takeProcess(
    nearest key: HistoryKey?, of boot: Boot, disk: DiskImage, history: (HistoryKey) -> [HistoryStep]
  ) -> (process: SupervisedProcess, missedSteps: ArraySlice<HistoryStep>) {
    var candidates = processes[boot.node] ?? []
    defer { processes[boot.node] = candidates }
    if let index = candidates.firstIndex(where: { $0.key == key }) {
      return (candidates.remove(at: index), [])
    }
    let steps = key.map(history) ?? []
    for step in steps.reversed() {
      guard let index = candidates.firstIndex(where: { $0.key == step.key }) else { continue }
      return (candidates.remove(at: index), steps[(step.depth + 1)...])
    }
    if candidates.count == Self.maxProcessesPerNode { SupervisedProcess.end([candidates.removeFirst()]) }
    startCount += 1
    return (SupervisedProcess(program, boot: boot, disk: disk), steps[...])
  }
}
