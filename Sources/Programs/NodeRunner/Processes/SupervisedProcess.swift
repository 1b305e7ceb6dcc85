import Platform
import Synchronization

/// One running copy of a program, driven through its supervisor's line protocol (see `CSupervisor`).
///
/// It isn't thread-safe. The pool's lock protects the processes in the pool, and no others are shared.
final class SupervisedProcess: @unchecked Sendable {
  /// The codes of the warnings that say that the program runs in real time, and that a replay differed.
  static let realTimeCode = "real-time"
  static let divergenceCode = "divergence"
  /// The code of the warning that quotes a program's own error, which isolation may or may not have caused.
  static let permissionErrorCode: String = "permission-error"

  /// The code of the warning that says what isolation kept the program from doing.
  static let refusalCode: String = "refused"

  /// Keeps one thread from starting a process while another is copying a program. The new process would
  /// briefly hold the copy open for writing, and running the copy would then fail with "Text file busy".
  private static let startLock = Mutex(())
  private static let home: String = ProcessInfo.processInfo.environment["HOME"] ?? ""

  /// Deadlines are rounded up to a multiple of this many microseconds. Go's runtime, for one, sets timers
  /// that are only 20 µs apart, and each one would be an event.
  private static let timerResolution: Int64 = 1_000
  /// How many lines of standard error to keep from each end of one reaction. A stack trace ends with the
  /// error in Python, and starts with it in Go.
  private static let keptLogLines = 20
  /// The supervisor has stricter limits of its own, so these two only matter if it misbehaves.
  private static let maxResponseBytes = 64 << 20
  private static let responseTimeout = Duration.seconds(120)

  /// The history that the process has been through, or nil if it hasn't started.
  private(set) var key: HistoryKey?
  private let program: NodeProgram
  private let boot: Boot
  private let startingDisk: DiskImage
  private let lastLine: Int?
  /// The path of the process's private folder, once it has one.
  private var folder: String?
  private var connection: LineConnection?
  /// The time of the last input, in microseconds.
  private var time: Int64 = 0
  /// How the program ended, if it has.
  private var ending: Reaction.Event?
  private var wasRefused: Bool = false

  /// Prepares a process, which starts with its first input.
  ///
  /// - Parameter lastLine: How many lines of output it gets to write before it's killed, or nil for no limit.
  init(_ program: NodeProgram, boot: Boot, disk: DiskImage, lastLine: Int? = nil) {
    self.lastLine = lastLine
    self.program = program
    self.boot = boot
    startingDisk = disk
  }

  /// Returns what the process would leave behind if it crashed now.
  func readDisk() -> DiskImage {
    folder.map { DiskImage(reading: $0, madeFrom: startingDisk) } ?? startingDisk
  }

  /// Ends the supervisors, which take their programs with them.
  static func end(_ processes: [SupervisedProcess]) {
    Coprocess.end(processes.compactMap { $0.connection.take()?.process }, gracePeriod: .milliseconds(300))
    // A supervisor removes its folder, unless it never started or had to be killed.
    for folder in processes.compactMap({ $0.folder.take() }) {
      try? FileManager.default.removeItem(atPath: folder)
    }
  }

  /// Takes the process through more of a known history, and returns the first way in which it departs.
  func replay(_ steps: some Sequence<HistoryStep>, token: Interruptions.Token) throws(Halt) -> Divergence? {
    var divergence: Divergence?
    for step in steps {
      let reaction = try react(to: step.input, becoming: step.key, token: token)
      guard divergence == nil else { continue }
      divergence = Divergence(node: boot.node, input: step.input, original: step.reaction, replayed: reaction)
    }
    return divergence
  }

  /// Gives the process an input, and waits until it has nothing left to do.
  ///
  /// - Throws: `interrupted`, after which the process can only be ended.
  func react(to input: Input, becoming newKey: HistoryKey, token: Interruptions.Token) throws(Halt)
    -> Reaction
  {
    defer {
      key = newKey
      time = input.time
    }
    if let ending { return Reaction(events: [ending]) }
    if startingDisk.isOverfull {
      return Reaction(events: [.failure(code: "disk-full", detail: "its disk was too full when it restarted")]
      )
    }
    try token.check()
    var reaction = Reaction()
    do {
      // In real time, the supervisor also has to wait for the clock to catch up.
      let deadline = ContinuousClock.now + Self.responseTimeout + .microseconds(input.time - time)
      if key == nil { try start(&reaction) } else { try send(input, deadline: deadline, token: token) }
      try readResponse(to: input, into: &reaction, deadline: deadline, token: token)
    } catch let halt as Halt {
      throw halt
    } catch {
      let code = connection == nil ? "cannot-start" : "internal"
      reaction.events.append(.failure(code: code, detail: printableExcerpt(of: "\(error)")))
    }
    if reaction.hasEnded { ending = reaction.events.last }
    return reaction
  }

  private func start(_ reaction: inout Reaction) throws {
    let folder = try Self.startLock.withLock { _ in try startingDisk.makeFolder() }
    self.folder = folder
    let environment = ProcessInfo.processInfo.environment.merging(program.isolation.variables(in: folder)) {
      $1
    }
    let arguments = program.supervisorArguments(for: boot, folder: folder, lastLine: lastLine)
    let directory = DiskImage.path(of: program.workingDirectory, in: folder)
    let supervisor = try Self.startLock.withLock { _ in
      try Coprocess(arguments, environment: environment, directory: directory)
    }
    connection = LineConnection(supervisor)
    if program.isRealTime {
      reaction.events.append(.warning(code: Self.realTimeCode, detail: "--real-time was given"))
    }
  }

  private func send(_ input: Input, deadline: ContinuousClock.Instant, token: Interruptions.Token) throws {
    let command = input.line.map { "deliver \(input.time) \($0)" } ?? "advance \(input.time)"
    try connection?.write(command, deadline: deadline, token: token)
  }

  private func readResponse(
    to input: Input, into reaction: inout Reaction, deadline: ContinuousClock.Instant,
    token: Interruptions.Token
  ) throws {
    var byteCount = 0
    defer { Self.shortenLog(of: &reaction) }
    while !reaction.hasEnded {
      let maxBytes = Self.maxResponseBytes - byteCount
      guard let line = try connection?.readLine(maxBytes: maxBytes, deadline: deadline, token: token) else {
        throw LineConnection.Failure.closed
      }
      byteCount += line.utf8.count + MemoryLayout<Reaction.Event>.stride
      let (keyword, rest) = line[...].splitAtFirstSpace()
      let text = rest.splitAtFirstSpace().rest
      if keyword == "idle", let next = Int64(text) {
        reaction.sleep = Self.sleep(from: input.time, until: next)
        return
      }
      let content = keyword == "err" || keyword == "warn" ? withRelativePaths(text) : text
      guard let event = Reaction.Event(keyword: keyword, text: content) else {
        throw LineConnection.Failure.unexpected(line)
      }
      reaction.events.append(event)
      noteRefusal(in: event, of: &reaction)
    }
  }

  /// The supervisor doesn't see every refusal, and sees none in real time, so the program's errors count too.
  private func noteRefusal(in event: Reaction.Event, of reaction: inout Reaction) {
    guard program.isolation == .enforced, !wasRefused else { return }
    if case .warning(Self.refusalCode, _) = event { wasRefused = true }
    guard case .log(let line) = event, ["ermission denied", "AccessDenied"].contains(where: line.contains)
    else {
      return
    }
    wasRefused = true
    reaction.events.append(.warning(code: Self.permissionErrorCode, detail: line))
  }

  /// Shortens the paths in a stack trace. They lead into a temporary folder, by way of the learner's own
  /// path, which doesn't belong in a recording that they might share.
  private func withRelativePaths(_ text: Substring) -> Substring {
    guard let folder, text.utf8.contains(UInt8(ascii: "/")) else { return text }
    let abbreviations = [
      (DiskImage.path(of: program.workingDirectory, in: folder) + "/", ""),
      (DiskImage.path(of: "/", in: folder), "/"),
      (folder + DiskImage.temporaryPath, "$TMPDIR"), (program.workingDirectory + "/", ""),
      (Self.home + "/", "~/"),
    ]
    // The root, or a missing home, would match every slash.
    return abbreviations.filter { $0.0.utf8.count > 2 }.reduce(text) { $0.replacing($1.0, with: $1.1) }
  }

  /// Returns the microseconds until a rounded deadline, or nil if there is none.
  private static func sleep(from now: Int64, until deadline: Int64) -> Int64? {
    guard deadline >= 0, deadline - now < Reaction.maxSleep - timerResolution else { return nil }
    let ticks = (max(deadline, now + 1) + timerResolution - 1) / timerResolution
    return ticks * timerResolution - now
  }

  /// Replaces the middle of a long stretch of standard error with a line that says how much is missing.
  private static func shortenLog(of reaction: inout Reaction) {
    let logCount = reaction.events.count { if case .log = $0 { true } else { false } }
    guard logCount > 2 * keptLogLines + 1 else { return }
    let omitted = keptLogLines..<logCount - keptLogLines
    var index = -1
    reaction.events = reaction.events.compactMap { event in
      guard case .log = event else { return event }
      index += 1
      if index == omitted.lowerBound { return .log("(\(omitted.count) lines left out)") }
      return omitted.contains(index) ? nil : event
    }
  }
}
