/// A handler's interface to the outside world, passed to it as `io`.
///
/// Use it to read the clock, draw random numbers, send messages, set timers and reply to clients. Effects are
/// buffered, and the engine performs them in order after the handler returns.
///
/// No time passes during a handler. Durations are rounded toward zero to whole microseconds.
public struct Effects<N: Node>: Sendable {
  /// The node whose handler is running.
  public internal(set) var id: NodeID
  /// The time on this node's wall clock, which can be wrong and can jump in either direction.
  public internal(set) var clock: Instant
  /// The time on this node's monotonic clock. Use it to measure durations: it can drift, but it never goes
  /// backward and isn't affected by clock jumps or corrections.
  public internal(set) var monotonic: Instant

  /// In `receive`, how long the message waited for this node to thaw, or zero if the node wasn't frozen.
  ///
  /// This is for statistics only and must never affect the node's behavior.
  public var timeWaited: Duration { .microseconds(waitedMicroseconds) }

  /// How many times slower the `slow` command has made this node, or 1. The engine slows its handlers down,
  /// so use this to stretch any work that a timer stands for.
  public internal(set) var slowdown = 1

  /// In `receive`, identifies the message, for a later reply that counts it toward a quorum.
  public internal(set) var receipt = Receipt(record: 0)

  var waitedMicroseconds: Int64 = 0
  /// Whether anyone is telling the story of the run.
  var collectsTurningPoints = false
  /// This node's own stream of random numbers, derived from the run's seed. An extra draw shifts all of the
  /// node's later ones, so it calls for a new `SystemDescription.version`.
  public var random: Random
  /// The clients' calls so far. Nil unless `System.isExternal` is true.
  public internal(set) var calls: CallDirectory?
  /// The true time, for reports that never affect the node's behavior. Zero unless the system is external.
  public internal(set) var trueTime = Instant.zero
  /// Storage for the pending effects, which are the first `count` elements. The rest are left over from
  /// earlier handlers, and overwriting them avoids allocating.
  private(set) var buffer: [Effect<N>] = []
  private(set) var count = 0
  /// The pending effects that `Effect.rare` refers to.
  private(set) var rareEffects: [RareEffect] = []
  private let nodeNames: [String]

  init(random: Random, nodeNames: [String]) {
    id = NodeID(0)
    clock = .zero
    monotonic = .zero
    self.random = random
    self.nodeNames = nodeNames
  }

  /// Returns the node with the given name, or nil if the run has none. Use it to resolve names in requests.
  public func node(named name: String) -> NodeID? { nodeNames.firstIndex(of: name).map(NodeID.init) }

  /// Sends a message to a node. It leaves once the handler has returned and the disk has been saved. The
  /// sender isn't told if it's lost.
  ///
  /// - Precondition: `target` is a node. To respond to a client, use `reply`.
  @inline(__always)
  public mutating func send(_ message: N.Message, to target: NodeID) { enqueue(.send(message, target)) }

  /// Sends the same message to each of the targets, in order. It doesn't skip this node if it's among them,
  /// and each copy can be lost or delayed separately.
  ///
  /// - Precondition: Every target is a node.
  public mutating func broadcast(_ message: N.Message, to targets: [NodeID]) {
    for target in targets { enqueue(.send(message, target)) }
  }

  /// Schedules a call to `wake` after `delay`, as measured by this node's monotonic clock.
  ///
  /// Setting a timer that's already running restarts it. A negative delay counts as zero, and a crash cancels
  /// all of the node's timers.
  @inline(__always)
  public mutating func setTimer(_ timer: N.Timer, after delay: Duration) {
    enqueue(.setTimer(timer, delay.inMicroseconds))
  }

  /// Stops a timer. Does nothing if it isn't running.
  public mutating func cancel(_ timer: N.Timer) { enqueue(.cancel(timer)) }

  /// Responds to a client's request. The operation completes when the reply reaches the client.
  ///
  /// Any node that has the `call` may reply, and a reply to an operation that has already ended is ignored. A
  /// request that was issued directly at a node completes at once, without a message.
  ///
  /// - Parameters:
  ///   - value: The result, or `.none` if there isn't one.
  ///   - call: The ID that was passed to `serve`.
  ///   - status: The outcome. Use `.refused` only if this attempt definitely had no effect, and no duplicate
  ///     of it ever will. Use `.unknown` if it might have one.
  ///   - context: Data for the client to attach to its later requests.
  ///   - answers: The other nodes' answers that made up its quorum, so that the request is drawn with them.
  public mutating func reply(
    _ value: Value, to call: CallID, _ status: Operation.Status = .ok, context: ClientContext? = nil,
    counting answers: [Receipt]? = nil
  ) {
    if let answers { enqueue(.count(answers, call)) }
    enqueue(.reply(Reply(value: value, status: status, context: context), call))
  }

  /// Begins a request from a user outside the simulation, so that it can be followed. It changes nothing.
  ///
  /// Call this before sending anything for the request. Its messages have to be `CallTagged`.
  ///
  /// - Parameters:
  ///   - traceID: What its calls' tags have in common. No other open request at this node may have it.
  ///   - name: What it is, such as `a sign-in`.
  public mutating func beginSample(_ traceID: Int, _ name: String) {
    enqueue(.sample(.begin(name: name), traceID: traceID))
  }

  /// Says how a request that began with `beginSample` has ended.
  public mutating func endSample(_ traceID: Int, _ outcome: SampleOutcome) {
    enqueue(.sample(.end(outcome), traceID: traceID))
  }

  /// Adds a note to the trace that explains what the handler did and why.
  ///
  /// Write a sentence without a subject, because the node's name is put in front of it:
  /// `io.note("suspects \(node), silent for \(silence)")`.
  ///
  /// - Parameter milestone: The same news as a value, for a diagram to match on.
  public mutating func note(_ note: Note, marking milestone: N.Milestone? = nil) {
    enqueue(.note(note, milestone: milestone))
  }

  /// Reports a decision that a teacher would point out, to the trace and to the run's story.
  ///
  /// - Parameter milestone: The same news as a value for a diagram to match on, if the decision has a note.
  @inline(__always)
  public mutating func report(_ decision: some Reportable, marking milestone: N.Milestone? = nil) {
    if let text = decision.note { note(text, marking: milestone) }
    guard _slowPath(collectsTurningPoints), let telling = decision.telling else { return }
    enqueue(.tell(TurningPoint(node: id, telling: telling)))
  }

  /// Crashes a node, like a chaos monkey. Does nothing if the node is already down.
  ///
  /// The node restarts from its disk after `downtime`, unless a command restarts it first. The `faults` table
  /// attributes the crash to `monkey`.
  ///
  /// - Precondition: `node` isn't a client.
  public mutating func crash(_ node: NodeID, for downtime: Duration) { enqueue(.crash(node, for: downtime)) }

  /// Takes this node down, as if its process had ended. It stays down until a command restarts it, but may
  /// still get the inputs that are already due at this instant.
  public mutating func exit() { enqueue(.exit) }

  /// Stops the whole run, because there's no way to tell what this node does next.
  ///
  /// - Parameter reason: A clause for `World.stopReason`, such as "the recording ends there".
  public mutating func halt(because reason: String) { enqueue(.halt(reason)) }

  /// Steps this node's wall clock forward, or backward if `step` is negative. `clock` changes immediately.
  ///
  /// This abandons any slew in progress. It doesn't affect `monotonic` or the timers.
  public mutating func adjustClock(by step: Duration) {
    clock = clock + step
    enqueue(.correct(.step(step)))
  }

  /// Gradually adjusts this node's wall clock by `total`, at a rate of `ppm` microseconds per second.
  ///
  /// This replaces any slew that's still in progress.
  ///
  /// - Precondition: `ppm` is in `1...100_000`.
  public mutating func slewClock(by total: Duration, ppm: Int) {
    precondition((1...100_000).contains(ppm), "a clock is slewed by 1 to 100,000 ppm")
    enqueue(.correct(.slew(total, ppm: ppm)))
  }

  private mutating func enqueue(_ effect: Effect<N>) {
    if count < buffer.count { buffer[count] = effect } else { buffer.append(effect) }
    count &+= 1
  }

  @inline(never)
  private mutating func enqueue(_ effect: RareEffect) {
    rareEffects.append(effect)
    enqueue(.rare(rareEffects.count - 1))
  }

  /// Whether any pending effect does more than set or cancel a timer, or mark a sample.
  var hasVisibleEffects: Bool {
    buffer.prefix(count).contains { effect in
      switch effect {
      case .send: true
      case .rare(let index): if case .sample = rareEffects[index] { false } else { true }
      case .setTimer, .cancel: false
      }
    }
  }

  /// Discards the pending effects in preparation for the next handler.
  @inline(__always)
  mutating func clear() {
    count = 0
    if !rareEffects.isEmpty { rareEffects.removeAll(keepingCapacity: true) }
  }
}

/// An action that a handler has asked the engine to perform.
enum Effect<N: Node>: Sendable {
  case send(N.Message, NodeID)
  /// The delay is in microseconds.
  case setTimer(N.Timer, Int64)
  case cancel(N.Timer)
  /// An index into `Effects.rareEffects`.
  case rare(Int)
}

/// A less common effect, stored separately because its size would bloat every `Effect`.
enum RareEffect: Sendable {
  case reply(Reply, CallID)
  /// The quorum of the reply that comes next.
  case count([Receipt], CallID)
  case sample(SampleLog.Event, traceID: Int)
  case note(Note, milestone: (any Sendable)?)
  indirect case tell(TurningPoint)
  case crash(NodeID, for: Duration)
  case exit
  case halt(String)
  case correct(ClockCorrection)
}
