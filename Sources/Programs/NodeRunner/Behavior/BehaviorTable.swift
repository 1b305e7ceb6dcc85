import Engine
import Synchronization

/// A hash of everything that has happened to a process: its `Boot`, and every `Input` since.
typealias HistoryKey = UInt64

/// The last input in a process's history, and its reaction.
struct HistoryStep: Sendable {
  let key: HistoryKey
  /// The history before this step, or nil if this step started the process.
  let parent: HistoryKey?
  /// The number of steps before this one.
  let depth: Int
  /// Orders all of a table's steps by when they were first taken.
  let serialNumber: Int
  /// The simulated time at which it was first taken.
  let time: Instant
  let boot: Boot
  let input: Input
  let reaction: Reaction

  /// Roughly how much memory the step takes, including the table's spare capacity.
  var byteCount: Int { 2 * MemoryLayout<Self>.stride + reaction.byteCount }
}

/// Why there's no telling what a process does next. The description completes "nothing happens, because".
enum Halt: Error, CustomStringConvertible {
  case notRecorded, outOfMemory, interrupted, messageStorm

  var description: String {
    switch self {
    case .notRecorded:
      "the recording has no output beyond that, and opening one never starts a program: to keep going, use "
        + "netsplit play with your node's command"
    case .outOfMemory:
      "the nodes have produced more output than netsplit can keep: send and log less, or end the run earlier"
    case .interrupted: "the nodes' processes were stopped"
    case .messageStorm: "the nodes keep sending each other messages without letting any time pass"
    }
  }
}

/// Maps each history of inputs to what the program did next.
///
/// A process can't be copied or rewound, but a key can. So a simulated node holds only its history's key,
/// and every copy of a world shares this table. A process is only needed for a history that's new.
final class BehaviorTable: Sendable {
  private struct Contents {
    var steps: [HistoryKey: HistoryStep] = [:]
    /// The reactions that came from a recording, which doesn't say what led to them.
    var recorded: [HistoryKey: Reaction] = [:]
    /// The newest history of each process.
    var latestKeys: [Boot: HistoryKey] = [:]
    /// The disk at the end of each history that ended in an exit, or that a restart has followed.
    var disks: [Boot.Disk: DiskImage] = [:]
    var stepCount = 0
    var byteCount = 0
    var isRepeatable: Bool
  }

  /// Whether there's a program to ask, as opposed to only a recording.
  let hasProgram: Bool
  private let maxBytes: Int
  // There are two locks so that replaying the past never waits for a slow process.
  private let contents: Mutex<Contents>
  private let pool: Mutex<ProcessPool?>
  private let interruptions = Interruptions()

  init(program: NodeProgram?, maxBytes: Int = 300_000_000) {
    hasProgram = program != nil
    self.maxBytes = maxBytes
    contents = Mutex(Contents(isRepeatable: program?.isRealTime != true))
    pool = Mutex(program.map(ProcessPool.init))
  }

  deinit { stop() }

  var isRepeatable: Bool { contents.withLock { $0.isRepeatable } }

  /// The number of processes that have been started, and the number that are still running.
  var processCounts: (started: Int, running: Int) {
    pool.withLock { ($0?.startCount ?? 0, $0?.runningCount ?? 0) }
  }

  var changedSharedFile: String? { pool.withLock { $0?.spareCopies?.changedOriginal } }

  func addRecorded(_ reaction: Reaction, for key: HistoryKey) {
    contents.withLock { $0.recorded[key] = reaction }
  }

  func interrupt() { interruptions.interrupt() }

  func stop() {
    interruptions.stop()
    pool.withLock { $0?.endAll() }
  }

  /// Returns the step that `input` adds to a history. A nil `parent` starts the process.
  func step(_ input: Input, after parent: HistoryKey?, of boot: Boot, at time: Instant) throws(Halt)
    -> HistoryStep
  {
    let key = Self.key(of: input, after: parent ?? boot.key)
    if let step = contents.withLock({ $0.steps[key] }) { return step }
    let token = interruptions.token
    return try pool.withLock { pool throws(Halt) in
      // Another thread may have taken the same step while this one waited for the lock.
      if let step = contents.withLock({ $0.steps[key] }) { return step }
      guard let depth = reserveDepth(after: parent, runSeed: boot.runSeed) else { throw .outOfMemory }
      var reaction = contents.withLock { $0.recorded[key] }
      if let disk = try startingDisk(of: boot, pool: &pool, token: token) {
        let result = try pool?.react(
          to: input, after: parent, becoming: key, of: boot, disk: disk, token: token
        ) {
          history(through: $0)
        }
        reaction = result?.reaction
        if let finalDisk = result?.finalDisk { keep(finalDisk, as: .left(by: key)) }
      }
      guard let reaction else { throw .notRecorded }
      return contents.withLock { contents in
        let step = HistoryStep(
          key: key, parent: parent, depth: depth, serialNumber: contents.stepCount, time: time,
          boot: boot, input: input, reaction: reaction)
        contents.steps[key] = step
        contents.latestKeys[boot] = key
        contents.stepCount += 1
        contents.byteCount += step.byteCount
        for case .warning(SupervisedProcess.realTimeCode, _) in reaction.events {
          contents.isRepeatable = false
        }
        return step
      }
    }
  }

  /// Returns the boot as this table knows it. In a recording from before nodes had disks, every disk is new.
  func recognizing(_ boot: Boot) -> Boot {
    var diskless = boot
    diskless.disk = .new
    let key = Self.key(of: .start, after: diskless.key)
    return contents.withLock { $0.recorded[key] == nil } ? boot : diskless
  }

  /// Returns a history's steps, oldest first, without those that it shares with the history `other`.
  func history(through key: HistoryKey, excluding other: HistoryKey? = nil) -> [HistoryStep] {
    contents.withLock { contents in
      var steps: [HistoryStep] = []
      var next = contents.steps[key]
      var otherStep = other.flatMap { contents.steps[$0] }
      while let step = next {
        while let later = otherStep, later.depth > step.depth {
          otherStep = later.parent.flatMap { contents.steps[$0] }
        }
        if otherStep?.key == step.key { break }
        steps.append(step)
        next = step.parent.flatMap { contents.steps[$0] }
      }
      return steps.reversed()
    }
  }

  /// See `ProgramCluster.verifyRepeatability`.
  func verifyRepeatability() -> Divergence? {
    guard isRepeatable, let program = pool.withLock({ $0?.program }) else { return nil }
    let token = interruptions.token
    let latestKeys = contents.withLock { $0.latestKeys }
    for (boot, key) in latestKeys.sorted(by: { ($0.key.clock, $0.key.node) < ($1.key.clock, $1.key.node) }) {
      let disk = pool.withLock { try? startingDisk(of: boot, pool: &$0, token: token) }
      guard let disk else { continue }
      let process = SupervisedProcess(program, boot: boot, disk: disk)
      defer { SupervisedProcess.end([process]) }
      if let divergence = try? process.replay(history(through: key), token: token) { return divergence }
    }
    return nil
  }

  /// Returns the files that a process starts with, or nil if there's no program.
  private func startingDisk(of boot: Boot, pool: inout ProcessPool?, token: Interruptions.Token) throws(Halt)
    -> DiskImage?
  {
    guard hasProgram, let key = boot.disk.history else { return pool?.freshDisk }
    if let disk = contents.withLock({ $0.disks[boot.disk] }) { return disk }
    guard let earlierBoot = contents.withLock({ $0.steps[key]?.boot }) else { throw .outOfMemory }
    guard let earlierDisk = try startingDisk(of: earlierBoot, pool: &pool, token: token) else { return nil }
    var disk: DiskImage?
    if case .torn = boot.disk, isRepeatable {
      disk = try pool?.readDiskAtLastMessage(of: history(through: key), disk: earlierDisk, token: token)
    }
    if disk == nil {
      disk = try pool?.readDisk(after: key, of: earlierBoot, disk: earlierDisk, token: token) {
        history(through: $0)
      }
    }
    if let disk { keep(disk, as: boot.disk) }
    return disk
  }

  private func keep(_ disk: DiskImage, as origin: Boot.Disk) {
    contents.withLock { contents in
      contents.disks[origin] = disk
      contents.byteCount += disk.byteCount
    }
  }

  private static func key(of input: Input, after parent: HistoryKey) -> HistoryKey {
    let words = [UInt64(bitPattern: input.time), input.line.map { Digest(lines: [$0]).value } ?? 0]
    return words.reduce(parent) { key, word in
      var mixer = SplitMix64(state: key)
      mixer = SplitMix64(state: mixer.next() ^ word)
      return mixer.next()
    }
  }

  /// Makes room for one more step, and returns its depth. Returns nil if there's no room.
  ///
  /// A full table forgets the runs with other seeds, so that starting a new run always helps.
  private func reserveDepth(after parent: HistoryKey?, runSeed: UInt64) -> Int? {
    contents.withLock { contents in
      if contents.byteCount > maxBytes, contents.latestKeys.keys.contains(where: { $0.runSeed != runSeed }) {
        contents.steps = contents.steps.filter { $0.value.boot.runSeed == runSeed }
        contents.latestKeys = contents.latestKeys.filter { $0.key.runSeed == runSeed }
        let steps = contents.steps
        contents.disks = contents.disks.filter { $0.key.history.flatMap { steps[$0] } != nil }
        contents.byteCount = steps.values.reduce(0) { $0 + $1.byteCount }
        contents.byteCount += contents.disks.values.reduce(0) { $0 + $1.byteCount }
      }
      guard contents.byteCount <= maxBytes else { return nil }
      guard let parent else { return 0 }
      return contents.steps[parent].map { $0.depth + 1 }
    }
  }
}
