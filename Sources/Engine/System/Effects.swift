/// The argument `io` of a handler: what the handler can read and request besides its node.
///
/// Requests are carried out in order, after the handler has ended.
public struct Effects<N: Node>: Sendable {
  public internal(set) var id: NodeID
  /// The time on this node's own clock, which may be wrong.
  public internal(set) var clock: Instant
  /// The time that the crystal of the node's clock has counted since the run began. It never goes back, and
  /// no jump or correction of the clock changes it. Use it to measure durations.
  public internal(set) var monotonic: Instant
  /// How long the current message has waited because the node was frozen until now. It is for measurements
  /// only: the node must not act on it.
  public var waited: Duration { .microseconds(waitedMicroseconds) }
  var waitedMicroseconds: Int64 = 0
  /// The random numbers of this node.
  public var random: Random
  /// The requested effects, in order: the first `count` elements. The others are left over from earlier
  /// handlers and are overwritten, so that a request allocates no memory.
  private(set) var requested: [Effect<N>] = []
  private(set) var count = 0
  private(set) var rare: [RareEffect] = []
  private let nodeNames: [String]

  init(random: Random, nodeNames: [String]) {
    id = NodeID(0)
    clock = .zero
    monotonic = .zero
    self.random = random
    self.nodeNames = nodeNames
  }

  /// The node that has this name in the current run; nil if there is none. Use it for names in requests.
  public func node(named name: String) -> NodeID? { nodeNames.firstIndex(of: name).map(NodeID.init) }

  /// Sends a message. It leaves after the handler has ended and the node's disk is saved.
  @inline(__always)
  public mutating func send(_ message: N.Message, to target: NodeID) { request(.send(message, target)) }
  public mutating func broadcast(_ message: N.Message, to targets: [NodeID]) {
    for target in targets { request(.send(message, target)) }
  }
  /// Calls `wake` after `delay` on the node's own clock. If the timer is running already, it is set again.
  @inline(__always)
  public mutating func setTimer(_ timer: N.Timer, after delay: Duration) {
    request(.setTimer(timer, delay.inMicroseconds))
  }
  public mutating func cancel(_ timer: N.Timer) { request(.cancel(timer)) }
  /// Answers a request. The client's operation ends when the reply reaches the client.
  public mutating func reply(
    _ value: Value, to call: CallID, _ status: Operation.Status = .ok, context: Context? = nil
  ) {
    request(.reply(Reply(value: value, status: status, context: context), call))
  }
  /// Records in the trace what the handler did and why. The note is a sentence without its subject, because
  /// the trace adds the node: `io.note("suspects \(node), silent for \(silence)")`.
  public mutating func note(_ note: Note) { request(.note(note)) }
  /// Crashes a node, as a chaos monkey does. The node restarts from its disk after `time`, unless a command
  /// has restarted it before. Nothing happens to a node that is down. The table `faults` says `by monkey`.
  public mutating func crash(_ node: NodeID, for time: Duration) { request(.crash(node, for: time)) }
  /// Sets this node's clock forward by `step`, or back if `step` is negative. `clock` changes at once.
  public mutating func adjustClock(by step: Duration) {
    clock = clock + step
    request(.correct(.step(step)))
  }
  /// Corrects this node's clock by `whole` in total, at a rate of `ppm` microseconds a second. A new
  /// correction replaces one that is still running.
  ///
  /// - Precondition: `ppm` is from 1 to 100,000.
  public mutating func slewClock(by whole: Duration, ppm: Int) {
    precondition((1...100_000).contains(ppm), "a clock is slewed by 1 to 100,000 ppm")
    request(.correct(.slew(whole, ppm: ppm)))
  }

  private mutating func request(_ effect: Effect<N>) {
    if count < requested.count { requested[count] = effect } else { requested.append(effect) }
    count &+= 1
  }
  @inline(never)
  private mutating func request(_ effect: RareEffect) {
    rare.append(effect)
    request(.rare(rare.count - 1))
  }
  /// Prepares this value for the next handler.
  @inline(__always)
  mutating func clear() {
    count = 0
    if !rare.isEmpty { rare.removeAll(keepingCapacity: true) }
  }
}

/// One request of a handler.
enum Effect<N: Node>: Sendable {
  case send(N.Message, NodeID)
  case setTimer(N.Timer, Int64)
  case cancel(N.Timer)
  /// An index of `Effects.rare`.
  case rare(Int)
}

/// The requests that handlers make less often. They are kept apart because they are large, and would make
/// every `Effect` as large.
enum RareEffect: Sendable {
  case reply(Reply, CallID)
  case note(Note)
  case crash(NodeID, for: Duration)
  case correct(ClockCorrection)
}
