/// The event loop. It executes the events in their total order: by time, then by the order of scheduling.
///
/// `@inline(never)` keeps rare work out of the frequent path, and the core out of the code of each system.
/// Together with the short paths for arrivals and buffers, it makes benchmark W1 about a third faster.
extension Core {
  /// Nothing happens any more in a run that has grown too large.
  var nextEventTime: Instant? {
    memory.stop == nil ? queue.first.map { Instant(microseconds: $0.time) } : nil
  }

  /// Executes events until a node has something to handle.
  ///
  /// - Returns: the next thing that a node has to handle. `end` if all events up to and including `end` are
  ///   over, or if `mostEvents` events have happened since the start of the run.
  @inline(never)
  mutating func advance(until end: Int64, mostEvents: Int) -> HandlerCall {
    if _slowPath(!pendingWork.isEmpty) { return nextHandlerCall() }
    if memory.stop != nil { return HandlerCall(.end) }
    while let next = queue.first, next.time <= end {
      if isObsolete(next) {
        discard(next)
        continue
      }
      if eventCount >= mostEvents { break }
      // The run is measured before the same events, however its time is cut into pieces.
      if eventCount >= memory.nextCheck { return HandlerCall(.measure) }
      queue.take(next)
      if next.time != now.microseconds {
        now = Instant(microseconds: next.time)
        eventsAtNow = 0
      }
      eventCount &+= 1
      eventsAtNow &+= 1
      actor = -1
      let handlerCall =
        switch next.kind {
        case .arrive: arrive(Int(next.index))
        case .timer: timerDue(node: Int(next.index >> 16), timer: Int(next.index & 0xFFFF))
        default: executeRarely(next)
        }
      if handlerCall.event != .none { return handlerCall }
    }
    return HandlerCall(.end)
  }

  /// Returns what a node has to handle next as a part of the current event; `none` if the event is over.
  @inline(never)
  private mutating func nextHandlerCall() -> HandlerCall {
    while let task = pendingWork.popLast() {
      var handlerCall = HandlerCall(.none)
      switch task {
      case .start(let node): handlerCall = start(node)
      case .take(let waiting, let node): handlerCall = take(waiting, by: node)
      case .takeByClient(.flight(let flight)): handlerCall = deliver(flight)
      case .takeByClient(.giveUp(let number)): if clientCall(number) != nil { giveUp(number) }
      }
      if handlerCall.event != .none { return handlerCall }
    }
    return .none
  }

  @inline(never)
  private mutating func executeRarely(_ next: Scheduled) -> HandlerCall {
    switch next.kind {
    case .arrive, .timer: break
    case .start: return start(Int(next.index))
    case .free: return becomeFree(Int(next.index))
    case .thaw:
      thaw(Int(next.index))
      return nextHandlerCall()
    case .giveUp: giveUp(Int(next.index))
    case .crash:
      record(.fault(.crash(NodeID(Int(next.index)), .plain)), by: .faultInjector)
      crash(Int(next.index), .plain)
      nodes[Int(next.index)].restartOrder = next.order + 1
    case .restart:
      record(.fault(.restart(NodeID(Int(next.index)))), by: .faultInjector)
      restart(Int(next.index))
      return HandlerCall(.boot, node: Int(next.index))
    case .unclog: unclog(Int(next.index))
    }
    return .none
  }

  /// Whether all events up to and including `end` have happened.
  func isOver(until end: Instant) -> Bool { nextEventTime.map { $0 > end } ?? true }

  /// Moves the time to `end` without executing events.
  mutating func wait(until end: Instant) {
    guard end > now else { return }
    now = end
    eventsAtNow = 0
  }

  // MARK: The queue

  /// Removes obsolete entries from the front of the queue. The engine does this after every event and
  /// command, so that the first entry is always an event that will happen.
  mutating func skipOvertaken() {
    while let next = queue.first, isObsolete(next) { discard(next) }
  }
  @inline(never)
  private mutating func discard(_ next: Scheduled) {
    queue.discardFirst()
    if next.kind == .timer { requeue(node: Int(next.index >> 16), timer: Int(next.index & 0xFFFF), next) }
  }

  @inline(__always)
  private func isObsolete(_ entry: Scheduled) -> Bool {
    let index = Int(entry.index)
    switch entry.kind {
    case .arrive: return flights[index].order != entry.order || flights[index].state != .flying
    case .timer: return isObsolete(timer: index & 0xFFFF, of: index >> 16, entry)
    default: return isRareOvertaken(entry)
    }
  }
  // Not inlined, like `executeRarely`: the code for rare events would take registers from the frequent ones.
  @inline(never)
  private func isRareOvertaken(_ entry: Scheduled) -> Bool {
    let index = Int(entry.index)
    switch entry.kind {
    case .arrive, .timer, .start: return false
    case .free: return nodes[index].freeOrder != entry.order
    case .crash: return nodes[index].condition == .down
    case .restart: return nodes[index].restartOrder != entry.order
    case .thaw:
      return (index < nodeCount ? nodes[index].thawOrder : clients[index - nodeCount].thawOrder)
        != entry.order
    case .giveUp: return clientCall(index)?.order != entry.order
    case .unclog: return !network.clogs.contains { $0.order == entry.order }
    }
  }
  private func isObsolete(timer: Int, of index: Int, _ entry: Scheduled) -> Bool {
    guard timer < nodes[index].timers.count else { return true }
    return nodes[index].timers[timer].state != .running || nodes[index].timers[timer].order != entry.order
  }

  /// Handles an obsolete entry of a timer. If the timer now has a later time, it gets a new entry for it.
  private mutating func requeue(node: Int, timer place: Int, _ entry: Scheduled) {
    guard place < nodes[node].timers.count, nodes[node].timers[place].queuedOrder == entry.order else {
      return
    }
    let timer = nodes[node].timers[place]
    if timer.state == .running {
      nodes[node].timers[place].queuedTime = timer.due
      nodes[node].timers[place].queuedOrder = timer.order
      push(.timer, index: node << 16 | place, at: timer.due, order: timer.order)
    } else {
      nodes[node].timers[place].queuedOrder = 0
    }
  }

  mutating func nextOrder() -> UInt64 {
    order &+= 1
    return order
  }
  @discardableResult
  mutating func schedule(_ kind: Scheduled.Kind, index: Int, at time: Int64) -> UInt64 {
    let order = nextOrder()
    push(kind, index: index, at: time, order: order)
    return order
  }
  mutating func push(_ kind: Scheduled.Kind, index: Int, at time: Int64, order: UInt64) {
    queue.push(Scheduled(time: time, order: order, index: UInt32(index), kind: kind))
  }

  // MARK: Nodes

  /// Starts a node, unless it has started already, is frozen or is down.
  mutating func start(_ index: Int) -> HandlerCall {
    guard nodes[index].condition == .up, !nodes[index].hasStarted else { return .none }
    nodes[index].hasStarted = true
    stamps.tick(index)
    record(.boot, content: UInt32(index), lamport: stamps.lamport[index])
    return HandlerCall(.start, node: index)
  }

  /// Gives a node something that has reached it. The node handles it at once, or as soon as it has started
  /// and has time for it.
  @inline(__always)
  mutating func take(_ waiting: NodeSlot.Waiting, by index: Int) -> HandlerCall {
    if canHandle(index) { return handle(waiting, by: index) }
    queueUp(waiting, at: index)
    return .none
  }

  /// Whether a node handles everything at once: it runs, needs no service time, and nothing waits there.
  @inline(__always)
  func canHandle(_ index: Int) -> Bool {
    nodes[index].condition == .up && nodes[index].hasStarted && service == 0 && nodes[index].slowness == 1
      && nodes[index].waiting.isEmpty
  }

  @inline(never)
  mutating func queueUp(_ waiting: NodeSlot.Waiting, at index: Int) {
    if case .flight(let flight) = waiting { flights[flight].state = .waiting }
    nodes[index].waiting.append(waiting)
    beginService(index)
  }

  /// How long a node takes for each event, in microseconds. If the system has no service time, a slow node
  /// takes 1 ms times its slowness.
  private func serviceTime(of index: Int) -> Int64 {
    let slowness = Int64(nodes[index].slowness)
    return slowness == 1 ? service : (service == 0 ? 1_000 : service) * slowness
  }

  /// Begins with the first event that waits at a node, if there is one and the node is idle.
  mutating func beginService(_ index: Int) {
    guard nodes[index].condition == .up, nodes[index].freeOrder == 0, !nodes[index].waiting.isEmpty else {
      return
    }
    nodes[index].freeOrder = schedule(.free, index: index, at: now.microseconds + serviceTime(of: index))
  }

  /// Lets a node go on with its waiting events after a handler.
  @inline(never)
  mutating func goOnServing(_ index: Int) {
    isServing = false
    beginService(index)
  }

  private mutating func becomeFree(_ index: Int) -> HandlerCall {
    nodes[index].freeOrder = 0
    guard nodes[index].condition == .up, !nodes[index].waiting.isEmpty else { return .none }
    let handlerCall = handle(nodes[index].waiting.removeFirst(), by: index)
    // After a handler, the next event begins only when the effects of the handler are carried out.
    if handlerCall.event == .none { beginService(index) } else { isServing = true }
    return handlerCall
  }

  @inline(__always)
  private mutating func handle(_ waiting: NodeSlot.Waiting, by index: Int) -> HandlerCall {
    switch waiting {
    case .flight(let flight): return deliver(flight)
    case .timer(let place, let order):
      guard nodes[index].timers[place].state == .fired, nodes[index].timers[place].order == order else {
        return .none
      }
      nodes[index].timers[place].state = .idle
      stamps.tick(index)
      let content = index &* schema.timers.count &+ nodes[index].timers[place].kind
      record(.timer, content: UInt32(truncatingIfNeeded: content), lamport: stamps.lamport[index])
      return HandlerCall(.wake, node: index, content: place)
    case .request(let call, let operation):
      stamps.tick(index)
      record(.serve, content: UInt32(operation), lamport: stamps.lamport[index])
      return HandlerCall(.serve, node: index, content: Int(call))
    }
  }

  // MARK: Timers

  /// Sets a timer of a node.
  ///
  /// - Parameter delay: in microseconds of the node's own clock. A negative delay counts as 0.
  @inline(never)
  mutating func setTimer(_ place: Int, of index: Int, delay: Int64) {
    let local = max(0, delay)
    let due = now.microseconds &+ (clocks.showTrueTime ? local : clocks[index].trueDelay(of: local))
    let order = nextOrder()
    if nodes[index].timers[place].arm(at: now.microseconds, due: due, order: order) {
      push(.timer, index: index << 16 | place, at: due, order: order)
    }
  }

  private mutating func timerDue(node index: Int, timer place: Int) -> HandlerCall {
    take(.timer(place, order: nodes[index].timers[place].fire()), by: index)
  }

  // MARK: Trace

  @inline(__always)
  mutating func record(
    _ kind: TraceRecord.Kind, detail: UInt8 = 0, content: UInt32, lamport: UInt32
  ) {
    trace.records.append(
      TraceRecord(time: now.microseconds, kind: kind, detail: detail, content: content, lamport: lamport))
  }

  mutating func record(_ note: Note, by index: Int) {
    trace.notes.append(NodeNote(node: Int32(index), note: note))
    record(
      .note, content: UInt32(truncatingIfNeeded: trace.notes.count - 1), lamport: stamps.lamport[index])
  }

  mutating func record(_ command: Command, by origin: Origin) {
    trace.commands.append(command)
    trace.landmarks.append(UInt32(truncatingIfNeeded: trace.records.count))
    record(
      .command, detail: origin.rawValue, content: UInt32(truncatingIfNeeded: trace.commands.count - 1),
      lamport: 0)
  }

  /// Records that the last recorded command was refused.
  mutating func recordRefusal(_ error: CommandError) {
    trace.refusals.append(error)
    record(.refusal, content: UInt32(truncatingIfNeeded: trace.refusals.count - 1), lamport: 0)
  }

  mutating func recordViolation(of invariant: Int) {
    broken[invariant] = true
    trace.landmarks.append(UInt32(trace.records.count))
    trace.violations.append(BrokenInvariant(invariant: invariant, node: actor))
    record(.violation, content: UInt32(trace.violations.count - 1), lamport: 0)
  }
}
