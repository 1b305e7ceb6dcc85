/// The complete state of a running system. It's a value, so any copy is a snapshot.
///
/// A simulation holds the parts whose types depend on the system (nodes, disks, messages and timers) and
/// leaves the rest to `Core`. The compiler specializes this type for every system, so it does as little as
/// possible: it calls handlers and forwards their effects to the core.
public struct Simulation<S: System>: Sendable {
  public typealias N = S.Process

  var core: Core
  /// The system with its current settings.
  public internal(set) var system: S
  /// The nodes' in-memory state. A crashed node's last state stays here until it restarts.
  var processes: UniqueBuffer<N>
  /// What crashed nodes had in memory, for those whose `processes` have been reconfigured since.
  private(set) var inspectionsAtCrash: [NodeID: Inspection] = [:]
  var disks: UniqueBuffer<SavedDisk<N>>
  /// The contents of the messages between nodes, indexed by `SentMessage.content`.
  var messages = ChunkedArray<N.Message>()
  /// Each node's timer values. `timers[node][i]` corresponds to `core.nodes[node].timers[i]`.
  var timers: UniqueBuffer<[N.Timer]>
  /// The `io` argument for all handlers. Reusing it avoids allocating for each event.
  private var io: Effects<N>
  private var invariants: InvariantChecker<N>
  private(set) var witness = S.witness
  private let hasMonitors: Bool
  private var latestEpoch = Int.min
  /// Calls `runEventLoop`. The closure is created where the system's concrete type is known, so callers that
  /// only have a `World` still get specialized code, which is 5 to 20 times faster.
  private let eventLoop: @Sendable (inout Simulation, Instant, Int) -> Void

  /// Creates a simulation at time zero, with every node booted and scheduled to start.
  public init(_ system: S, setup: Setup) {
    self.init(system, setup: setup) { simulation, end, maxEvents in
      simulation.runEventLoop(until: end, maxEvents: maxEvents)
    }
  }

  @_semantics("optimize.sil.specialize.generic.never")
  private init(
    _ system: S, setup: Setup, eventLoop: @escaping @Sendable (inout Simulation, Instant, Int) -> Void
  ) {
    let nodes = Self.nodes(of: setup)
    var system = system
    for parameter in S.parameters {
      guard let uncountedNodes = parameter.sizing?.uncountedNodes else { continue }
      _ = parameter.write(&system, .int(nodes.count - uncountedNodes))
    }
    system.adopt(setup.roster)
    self.system = system
    core = Core(setup: setup, schema: system.runSchema, networkModel: system.networkModel)
    invariants = InvariantChecker(S.invariants, nodeCount: nodes.count)
    hasMonitors = S.witness != nil || invariants.hasMonitors
    io = Effects(random: Random(seed: setup.seed, stream: ""), nodeNames: setup.roster.nodes)
    self.eventLoop = eventLoop
    processes = UniqueBuffer(nodes.map { system.boot($0, nodes: nodes, .first) })
    disks = UniqueBuffer(repeating: SavedDisk(), count: nodes.count)
    timers = UniqueBuffer(nodes.map { _ in [] })
    updateCoreSettings()
    for id in nodes { recordEpoch(of: id.index) }
  }

  private static func nodes(of setup: Setup) -> [NodeID] { setup.roster.nodes.indices.map(NodeID.init) }

  public mutating func collectTurningPoints() { io.collectsTurningPoints = true }

  // MARK: Events

  public mutating func run(until end: Instant, maxEvents: Int) -> Bool {
    let loop = eventLoop
    loop(&self, end, maxEvents)
    core.discardObsoleteEvents()
    return core.hasFinished(through: end)
  }

  private mutating func runEventLoop(until end: Instant, maxEvents: Int) {
    setExclusive(true)
    defer { setExclusive(false) }
    let hasInvariants = !invariants.isEmpty
    while true {
      let handlerCall = core.advance(until: end.microseconds, maxEvents: maxEvents)
      if handlerCall.event == .end { break }
      run(handlerCall)
      guard hasInvariants else { continue }
      invariants.noteChange(at: handlerCall.node)
      // One event can run several handlers, so wait for the last of them before checking invariants.
      if core.pendingWork.isEmpty { invariants.check(&processes, in: &core) }
    }
  }

  /// Starts or ends a batch of writes, during which the `UniqueBuffer`s skip their copy-on-write checks.
  /// Don't take a snapshot during a batch.
  private mutating func setExclusive(_ isExclusive: Bool) {
    core.setExclusive(isExclusive)
    processes.setExclusive(isExclusive)
    disks.setExclusive(isExclusive)
    messages.setExclusive(isExclusive)
    timers.setExclusive(isExclusive)
  }

  // MARK: Handlers

  @inline(__always)
  private mutating func run(_ handlerCall: HandlerCall) {
    let node = handlerCall.node
    guard handlerCall.event == .receive || handlerCall.event == .wake else {
      runRareCall(handlerCall, by: node)
      return
    }
    prepare(node)
    if handlerCall.event == .receive {
      io.waitedMicroseconds = core.waitedMicroseconds
      processes[node].receive(messages[handlerCall.content], from: NodeID(handlerCall.sender), &io)
    } else {
      processes[node].wake(timers[node][handlerCall.content], &io)
    }
    finish(handlerCall)
  }

  /// Runs any `HandlerCall` other than an ordinary message or timer.
  ///
  /// The `@_semantics` attribute makes the compiler emit this method once instead of specializing it for
  /// every system. Using the attribute here and on `init` cuts the time to compile a system's `Simulation` by
  /// a quarter.
  @inline(never)
  @_semantics("optimize.sil.specialize.generic.never")
  private mutating func runRareCall(_ handlerCall: HandlerCall, by node: Int) {
    switch handlerCall.event {
    case .boot:
      boot(NodeID(node))
      return
    case .start:
      prepare(node)
      processes[node].start(&io)
    case .wakeQuietly:
      prepare(node)
      processes[node].wake(timers[node][handlerCall.content], &io)
      if io.hasVisibleEffects { core.recordTimer(handlerCall.content, of: node) }
    case .serve:
      guard case .request(let words, let call) = core.trace.clientMessages[handlerCall.content] else {
        return
      }
      serve(words, call, by: node)
    case .receiveCorrupt:
      switch messageStore.corruptedContent(handlerCall.content) {
      case .message(let message):
        prepare(node)
        processes[node].receive(message, from: NodeID(handlerCall.sender), &io)
      case .request(let words, let call): serve(words, call, by: node)
      case .reply(let reply, let call):
        core.completeCall(call, with: reply)
        return
      }
    case .measure:
      core.checkMemory(
        nodes: processes.indices.map { (processes[$0], disks[$0]) }, messageBytes: messages.estimatedBytes)
      return
    case .none, .end, .receive, .wake: return
    }
    finish(handlerCall)
  }

  private mutating func serve(_ words: [Word], _ call: CallID, by node: Int) {
    guard let request = system.parseRequest(words) else {
      preconditionFailure("a corrupted request must still be a valid request")
    }
    prepare(node)
    processes[node].serve(request, call: call, &io)
  }

  /// Sets up `io` for one of the node's handlers.
  @inline(__always)
  private mutating func prepare(_ node: Int) {
    io.id = NodeID(node)
    let reading = core.readClock(of: node)
    io.clock = reading.clock
    io.monotonic = reading.monotonic
    io.random = core.nodes[node].random
    io.slowdown = core.nodes[node].slowdown
    io.receipt = Receipt(record: core.trace.records.count &- 1)
    core.activeNode = Int32(truncatingIfNeeded: node)
    if S.isExternal {
      io.calls = CallDirectory(operations: core.operations, numbers: core.operationNumbers)
      io.trueTime = core.now
    }
  }

  /// Saves the node's disk after a handler returns, then performs the handler's effects.
  @inline(__always)
  private mutating func finish(_ handlerCall: HandlerCall) {
    let node = handlerCall.node
    if _slowPath(hasMonitors) { notifyMonitors(handlerCall) }
    // Holding on to the directory would make the core copy its operations on the next write.
    if S.isExternal { io.calls = nil }
    core.nodes[node].random = io.random
    disks[node].save(processes[node].disk)
    recordEpoch(of: node)
    var next = 0
    while next < io.count {
      perform(io.buffer[next], by: node)
      next &+= 1
    }
    io.clear()
    if core.isServingBacklog { core.resumeService(node) }
  }

  @inline(__always)
  private mutating func perform(_ effect: Effect<N>, by node: Int) {
    switch effect {
    case .send(let message, let target):
      precondition(
        UInt(bitPattern: target.index) < UInt(bitPattern: core.nodeCount), "the target isn't a node")
      let content = UInt32(truncatingIfNeeded: messages.count)
      messages.append(message)
      core.send(content: content, kind: message.kind, from: node, to: target.index)
    case .setTimer(let timer, let delay):
      core.setTimer(timerSlot(for: timer, at: node), of: node, delay: delay)
    case .cancel(let timer):
      if let index = timers[node].firstIndex(of: timer) { core.nodes[node].timers[index].state = .idle }
    case .rare(let index): core.perform(io.rareEffects[index], by: node)
    }
  }

  /// Returns the index of a timer's slot, allocating one if necessary.
  @inline(__always)
  private mutating func timerSlot(for timer: N.Timer, at node: Int) -> Int {
    for index in timers[node].indices where timers[node][index] == timer { return index }
    return addTimer(timer, at: node)
  }

  @inline(never)
  private mutating func addTimer(_ timer: N.Timer, at node: Int) -> Int {
    let index = core.addTimer(kind: timer.kind, of: node)
    if index < timers[node].count { timers[node][index] = timer } else { timers[node].append(timer) }
    return index
  }

  /// Records the node's epoch in the trace if it's the highest so far.
  @inline(__always)
  private mutating func recordEpoch(of node: Int) {
    guard let epoch = system.epoch(of: processes[node]), epoch > latestEpoch else { return }
    latestEpoch = epoch
    core.trace.epochs.append(EpochChange(instant: core.now, epoch: epoch))
  }

  // MARK: Invariants

  /// The nodes that aren't down, including frozen ones.
  public var runningProcesses: [N] {
    var result: [N] = []
    result.reserveCapacity(core.nodeCount)
    for node in 0..<core.nodeCount where core.nodes[node].condition != .down {
      result.append(processes[node])
    }
    return result
  }

  /// Reports what a handler did to the monitors and the witness. Call this before the handler's effects are
  /// cleared.
  @inline(never)
  private mutating func notifyMonitors(_ handlerCall: HandlerCall) {
    let node = handlerCall.node
    var sentMessages: [(message: N.Message, to: NodeID)] = []
    for index in 0..<io.count {
      if case .send(let message, let target) = io.buffer[index] { sentMessages.append((message, target)) }
    }
    var answeredCalls: [CallID] = []
    for case .reply(_, let call) in io.rareEffects { answeredCalls.append(call) }
    let step = Step(
      node: NodeID(node), trigger: trigger(of: handlerCall), sentMessages: sentMessages,
      answeredCalls: answeredCalls, time: core.now, monotonic: io.monotonic, process: processes[node],
      nodeCount: core.nodeCount, operations: core.operations)
    witness?.observe(step)
    invariants.observe(step)
  }

  /// This changes nothing. It's `mutating` so that the optimizer doesn't copy the simulation for each call.
  private mutating func trigger(of handlerCall: HandlerCall) -> Step<N>.Trigger {
    switch handlerCall.event {
    case .start: return .start
    case .receive: return .message(messages[handlerCall.content], from: NodeID(handlerCall.sender))
    case .wake, .wakeQuietly: return .timer(timers[handlerCall.node][handlerCall.content])
    case .serve:
      guard case .request(let words, let call) = core.trace.clientMessages[handlerCall.content],
        let request = system.parseRequest(words)
      else { return .corrupted }
      return .request(request, call)
    default: return .corrupted
    }
  }

  // MARK: Commands

  public mutating func apply(_ command: Command, by origin: Origin) throws(CommandError) {
    try validate(command)
    let command = core.resolved(command)
    core.record(command, by: origin)
    // Random fault plans overlap their faults on purpose, so don't report the redundant ones.
    if origin != .faultInjector, core.isRedundant(command, setting: { global($0) }) {
      core.trace.redundantCommands.append(core.trace.records.count - 1)
    }
    core.activeNode = -1
    try execute(command)
    // A restart, a thaw or a request issued directly at a node triggers handlers right away. Run them
    // without executing any queued events.
    _ = run(until: now, maxEvents: 0)
    if !invariants.isEmpty { invariants.check(&processes, in: &core) }
    if case .call = command, core.needsMemoryCheckAfterRequest { runRareCall(HandlerCall(.measure), by: 0) }
  }

  public mutating func replay(_ command: Command, by origin: Origin) {
    do {
      try apply(command, by: origin)
    } catch {
      core.record(command, by: origin)
      core.recordRefusal(error)
    }
  }

  public func validate(_ command: Command) throws(CommandError) {
    if let stopReason { throw stopReason }
    switch command {
    case .set(ParameterSchema.workload.name, .bool): break
    case .set(let name, let value) where name != core.schedulingParameter.name:
      guard let parameter = S.parameters.first(where: { $0.name == name }) else {
        throw .noSuchParameter(name, known: S.parameters.map(\.name))
      }
      var copy = system
      guard parameter.write(&copy, value) else {
        throw .badValue(parameter: name, value, range: parameter.rangeText)
      }
      if parameter.isFixedAfterStart, now > .zero { throw .fixedAfterStart(parameter: name) }
      if case .atLeast = parameter.sizing, case .int(let count) = value, count > core.nodeCount {
        let range = "at most \(core.nodeCount) with these nodes, so start a new run with more"
        throw .badValue(parameter: name, value, range: range)
      }
      if case .exactly = parameter.sizing, value != parameter.read(system) {
        throw .fixedNodeCount(parameter: name, parameter.read(system))
      }
    case .call(_, let words) where system.parseRequest(words) == nil:
      // If only the arguments are wrong, the summary says what they can be.
      let meant = schema.requests.filter { $0.kind == words.first?.text }.map { "\($0.text) (\($0.summary))" }
      throw .badRequest(
        words.map(\.text).joined(separator: " "), usages: meant.isEmpty ? schema.requests.map(\.text) : meant)
    default: try core.validate(command)
    }
  }

  private mutating func execute(_ command: Command) throws(CommandError) {
    switch command {
    case .set(ParameterSchema.workload.name, .bool(let isOn)): core.setWorkload(isOn: isOn)
    case .set(let name, let value):
      if name == core.schedulingParameter.name {
        core.setManual(core.isManual(whenSetTo: value) ?? isManualScheduling)
      } else {
        set(name, value)
      }
    case .call(let id, let words):
      if let request = system.parseRequest(words) { core.invoke(id, words, request) }
    case .fault(let fault):
      try core.execute(fault)
      switch fault {
      case .crash(let id, let kind) where id.index < core.nodeCount:
        disks[id.index].crash(kind, S.tornWrite)
        if S.losesRequests(in: kind) { core.abandonOperations(issuedAt: id) }
      case .restart(let id) where id.index < core.nodeCount: boot(id)
      default: break
      }
    }
  }

  private mutating func set(_ name: String, _ value: Value) {
    guard let parameter = S.parameters.first(where: { $0.name == name }) else { return }
    _ = parameter.write(&system, value)
    updateCoreSettings()
    invariants.noteChangeAtEveryNode()
    let nodes = Self.nodes(of: setup)
    for id in nodes {
      if core.nodes[id.index].hasStarted {
        if condition(of: id) == .down { inspectionsAtCrash[id] = node(id).inspection }
        system.reconfigure(&processes[id.index])
      } else {
        processes[id.index] = system.boot(id, nodes: nodes, .first)
      }
    }
  }

  private mutating func updateCoreSettings() {
    core.timePerEvent = system.timePerEvent.inMicroseconds
    core.detectsCorruption = system.detectsCorruption
  }

  /// Recreates a crashed node from its disk. The core has already scheduled its `start` handler to run
  /// next.
  private mutating func boot(_ id: NodeID) {
    let powerOn: PowerOn<N.Disk>
    if let disk = disks[id.index].content {
      powerOn = .restart(disk)
    } else {
      // A node that crashed before it ever started has no disk yet, so this counts as its first boot.
      powerOn = core.nodes[id.index].hasBeenWiped ? .wiped : .first
    }
    var node = system.boot(id, nodes: Self.nodes(of: setup), powerOn)
    node.inheritStatistics(from: processes[id.index])
    processes[id.index] = node
    invariants.noteChange(at: id.index)
    inspectionsAtCrash[id] = nil
  }
}

/// The engine's saved copy of a node's disk, which outlives a crash.
struct SavedDisk<N: Node>: Sendable {
  /// Nil until the node's first handler returns, and after a crash wipes the disk.
  private(set) var content: N.Disk?
  /// The content before the last handler ran, which is what survives if its writes weren't synced.
  private var previousContent: N.Disk?

  @inline(__always)
  mutating func save(_ disk: N.Disk) {
    previousContent = content
    content = disk
  }

  /// Applies the data loss that this kind of crash causes.
  mutating func crash(_ kind: CrashKind, _ tornWrite: TornWrite<N>?) {
    switch kind {
    case .plain: break
    case .wipe: content = nil
    case .unsynced: content = previousContent
    case .torn: if let tornWrite, let content { self.content = tornWrite(content, previousContent) }
    }
  }
}

extension Core {
  /// Returns the time on a node's wall clock and on its monotonic clock.
  @inline(__always)
  func readClock(of node: Int) -> (clock: Instant, monotonic: Instant) {
    clocks.allShowTrueTime ? (now, now) : readSkewedClock(of: node)
  }

  @inline(never)
  private func readSkewedClock(of node: Int) -> (clock: Instant, monotonic: Instant) {
    (clocks[node].reading(at: now), clocks[node].monotonicTime(at: now))
  }

  /// Allocates a slot for a timer, reusing a free one if possible, and returns its index.
  @inline(never)
  mutating func addTimer(kind: Int, of node: Int) -> Int {
    let timer = NodeSlot.Timer(kind: kind)
    guard let freeSlot = nodes[node].timers.firstIndex(where: \.isFree) else {
      nodes[node].timers.append(timer)
      return nodes[node].timers.count - 1
    }
    nodes[node].timers[freeSlot] = timer
    return freeSlot
  }

  @inline(never)
  mutating func perform(_ effect: RareEffect, by node: Int) {
    switch effect {
    case .reply(let reply, let call): send(reply, to: call, from: node)
    case .count(let receipts, let call):
      trace.countedAnswers.append(
        CountedAnswers(record: trace.records.count, operation: call.number, receipts: receipts))
    case .sample(let event, let traceID):
      trace.samples.append(event, traceID: traceID, at: NodeID(node), time: now, record: trace.records.count)
    case .note(let note, let milestone): record(note, marking: milestone, by: node)
    case .tell(var turningPoint):
      turningPoint.time = now
      turningPoint.record = trace.records.count - 1
      turningPoints.append(turningPoint)
    case .crash(let target, let downtime):
      precondition((0..<nodeCount).contains(target.index), "the target isn't a node")
      schedule(.crash, index: target.index, at: now.microseconds)
      schedule(.restart, index: target.index, at: now.microseconds + max(0, downtime.inMicroseconds))
    case .exit: schedule(.crash, index: node, at: now.microseconds)
    case .halt(let reason): memoryUse.halt(at: now, because: reason)
    case .correct(let correction):
      clocks[node].correct(correction, at: now)
      recordClockChange(of: node, isCorrection: true)
    }
  }
}
