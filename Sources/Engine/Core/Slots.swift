/// What the core keeps for a node. The process itself is in `Simulation`.
struct NodeSlot: Sendable {
  /// A timer of a node. It has one valid entry in the event queue at most. If the timer is set again to a
  /// later time, its entry stays where it is. When that entry comes up, the timer is queued again.
  struct Timer: Sendable {
    enum State: UInt8, Sendable { case idle, running, fired }
    /// An index of the system's kinds of timer.
    let kind: Int
    var state: State = .idle
    var set: Int64 = 0
    var due: Int64 = 0
    /// The order of the timer among the events of its instant.
    var order: UInt64 = 0
    /// The timer's entry in the event queue; `queuedOrder` is 0 if there is none.
    var queuedTime: Int64 = 0
    var queuedOrder: UInt64 = 0

    /// Whether another timer can use this slot: the timer is idle and has no entry in the queue.
    var isFree: Bool { state == .idle && queuedOrder == 0 }

    /// Notes that the timer's queue entry has come up, and returns the timer's order.
    mutating func fire() -> UInt64 {
      queuedOrder = 0
      state = .fired
      return order
    }

    /// Sets the timer. Returns true if it needs a new queue entry, because it has none that comes up in time.
    mutating func arm(at now: Int64, due: Int64, order: UInt64) -> Bool {
      state = .running
      set = now
      self.due = due
      self.order = order
      if queuedOrder != 0, queuedTime <= due { return false }
      queuedTime = due
      queuedOrder = order
      return true
    }
  }
  /// Something that has arrived at a node and waits until the node has time for it.
  enum Waiting: Sendable {
    case flight(Int)
    /// A timer that has fired, by its index among the timers of the node.
    case timer(Int, order: UInt64)
    /// A request that was given at the node itself: its index in `Trace.calls`, and its operation.
    case request(UInt32, operation: Int)
  }

  var condition: Condition = .up
  var since: Int64 = 0
  var hasStarted = false
  /// The kind of the node's last crash.
  var crash = CrashKind.plain
  /// Whether any crash has wiped the node's disk.
  var isWiped = false
  var timers: [Timer] = []
  var random: Random
  var slowness = 1
  var waiting: [Waiting] = []
  /// The order of the queue entry that ends the service of the current event; 0 if the node is idle.
  var freeOrder: UInt64 = 0
  var thawOrder: UInt64 = 0
  /// The order of the queue entry that restarts the node; 0 if only a command will do that.
  var restartOrder: UInt64 = 0

  init(random: Random) { self.random = random }
}

/// What the core keeps for a client.
struct ClientSlot: Sendable {
  enum Waiting: Sendable {
    case flight(Int)
    case giveUp(Int)
  }
  struct Call: Sendable {
    let operation: Int
    /// The words of the request with those of its context.
    let words: [Word]
    /// The order of the queue entry for the timeout of the current attempt.
    var order: UInt64
  }
  var condition: Condition = .up
  var since: Int64 = 0
  /// The operations that wait for a reply.
  var calls: [Call] = []
  /// The messages and timeouts that came while the client was frozen.
  var waiting: [Waiting] = []
  var thawOrder: UInt64 = 0
}

/// A message that is under way.
struct InFlightMessage: Sendable {
  /// A `clogged` message waits at the sending end of its link. A `ready` message waits at the receiving end
  /// until a command delivers it. A `waiting` message has arrived, and the receiver has not handled it yet.
  enum State: UInt8, Sendable { case free, flying, held, clogged, waiting, ready }
  /// The index of the message in `Trace.messages`. A message that was sent earlier has a lower index.
  var message: UInt32
  /// Where the content of the message is, as in `SentMessage.content`.
  var content: UInt32
  var lamport: UInt32
  var from: Int32
  var to: Int32
  var sent: Int64
  /// When the message arrives, in microseconds. While it is held or clogged: how much of its delay is left.
  var due: Int64
  /// The order of the message's entry in the event queue.
  var order: UInt64 = 0
  /// Whether the message is a request or a reply.
  var isCall: Bool
  var state: State = .flying
  /// Whether the message has left the sending end of its link.
  var hasLeft = true
  /// Whether a command has delivered the message, although scheduling is by hand.
  var isHandedOver = false
  /// The index of the message's damaged form in `Trace.messages`; 0 if the message is not damaged.
  var damage: UInt32 = 0
  var isCorrupt: Bool { damage != 0 }
  var isUnderWay: Bool { state != .free && state != .waiting }
  /// The index in `Trace.messages` of the message as its receiver will get it.
  var shown: UInt32 { isCorrupt ? damage : message }
}

/// How long a message was held or clogged. This time does not count as progress on its way.
struct Hold: Sendable {
  let message: UInt32
  /// When the message was last held, and for how long it had been held before, in microseconds.
  var since: Int64
  var before: Int64
}
