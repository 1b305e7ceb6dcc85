/// The part of a simulation that does not depend on its system: time and the event queue, the network and its
/// faults, the state of the nodes, the clocks, the clients and their operations, and the trace.
///
/// It is compiled only once, not for each system. When a node has something to handle, the core returns a
/// `HandlerCall`. `Simulation` then runs the node's handler, and gives the effects of the handler back to the
/// core. A copy is a snapshot.
struct Core: Sendable {
  let setup: Setup
  let schema: Schema
  let nodeCount: Int
  let endpointCount: Int
  /// All kinds of message: those that nodes send, one for each kind of request, and `reply`.
  let kinds: [String]
  let messageKindCount: Int
  /// The number of kinds that can be sent. Requests and replies are only sent if there are clients.
  let sentKinds: Int

  var now = Instant.zero
  var eventCount = 0
  var eventsAtNow = 0
  var queue = EventQueue()
  var memory: MemoryUse
  /// The last order number that was given out. Order numbers decide which event of an instant comes first.
  var order: UInt64 = 0

  var nodes: UniqueBuffer<NodeSlot>
  var clients: [ClientSlot]
  /// For each endpoint, the last context that it was given for each key.
  var contexts: [[String: [Word]]]
  var clocks: LocalClocks
  var stamps: LogicalClocks
  /// Work that belongs to the current event and is not done yet. The next item is the last element.
  var pendingWork: [WorkItem] = []
  /// Whether the current handler was called from the waiting events of its node, so that the node has to
  /// begin with the next one afterwards.
  var isServing = false
  /// How long the last delivered message had waited because its node was frozen, in microseconds.
  var waited: Int64 = 0
  /// The node that handled the last event; -1 if no node did.
  var actor: Int32 = -1

  var network: Network
  /// The number of messages of each kind that were sent on each link, at the index
  /// `(from * endpointCount + to) * sentKinds + kind`.
  var sentCounts: Counters
  var flights = UniqueBuffer<InFlightMessage>(capacity: 16)
  /// The first free slot of `flights`; `UInt32.max` if there is none. The `message` of a free slot is the
  /// next free slot.
  var freeFlight = UInt32.max
  /// How long messages under way were held or clogged.
  var holds: [Hold] = []
  /// Faults for messages that are not sent yet.
  var deferredFaults: [DeferredFault] = []
  /// The number of copies of each message that was duplicated.
  var copies: [SentMessage.Name: UInt16] = [:]

  var trace = Trace()
  var operations = ChunkedArray<Operation>()
  var index = OperationIndex()
  /// For each invariant of the system, whether it was violated.
  var broken: [Bool]

  /// Whether messages wait at their receiver's end until a command delivers them.
  var isManual = false
  /// For each delivery by a command, how many messages had been sent before it.
  var deliveries: [UInt32] = []
  /// The service time: how long a node takes for each event, in microseconds.
  var service: Int64 = 0
  /// Whether receivers detect damaged messages and drop them.
  var detectsCorruption = false

  /// Never read. Storing an existential makes the compiler pass the core by address, instead of copying all
  /// 1.9 KB of it for each nonmutating call. Without it, benchmarks W1 to W4 run at half the speed.
  private let forcesPassingByAddress: any Sendable = ()

  /// - Parameter latency: the delay of the links between nodes until a command changes it.
  init(setup: Setup, schema: Schema, latency: Duration) {
    self.setup = setup
    self.schema = schema
    let roster = setup.roster
    nodeCount = roster.nodes.count
    endpointCount = roster.count
    messageKindCount = schema.messageKinds.count
    kinds = schema.allMessageKinds
    memory = MemoryUse(nodeCount: nodeCount)
    sentKinds = roster.clients.isEmpty ? messageKindCount : kinds.count
    nodes = UniqueBuffer(
      roster.nodes.map { NodeSlot(random: Random(seed: setup.seed, stream: "node \($0)")) })
    clients = roster.clients.map { _ in ClientSlot() }
    contexts = Array(repeating: [:], count: roster.count)
    clocks = LocalClocks(count: roster.count)
    stamps = LogicalClocks(count: roster.count)
    network = Network(setup: setup, latency: latency, kinds: kinds)
    sentCounts = Counters(count: roster.count * roster.count * sentKinds)
    broken = Array(repeating: false, count: schema.guarantees.invariants.count)
    for node in 0..<nodeCount { schedule(.start, index: node, at: 0) }
  }

  /// Begins or ends a batch of writes to every `UniqueBuffer` that events change.
  @inline(never)
  mutating func setExclusive(_ isExclusive: Bool) {
    queue.setExclusive(isExclusive)
    nodes.setExclusive(isExclusive)
    flights.setExclusive(isExclusive)
    sentCounts.setExclusive(isExclusive)
    stamps.setExclusive(isExclusive)
    trace.setExclusive(isExclusive)
  }

  func condition(of index: Int) -> Condition {
    index < nodeCount ? nodes[index].condition : clients[index - nodeCount].condition
  }
}

/// One thing that a node has to handle. The core returns it, and `Simulation` calls the node's handler.
struct HandlerCall: Sendable {
  enum Event: UInt8, Sendable {
    case none
    /// The node is created anew from its disk. `start` follows in the same event.
    case boot
    case start
    /// `content` is the index of the message in `Simulation.messages`.
    case receive
    /// `content` is the index of the timer among the timers of the node.
    case wake
    /// `content` is the index of the request in `Trace.calls`.
    case serve
    /// `content` is the index of the damaged message in `Trace.messages`.
    case receiveCorrupt
    /// For no node: the size of the run has to be measured.
    case measure
    /// For no node: all events that were asked for have happened.
    case end
  }
  let event: Event
  /// The index of the node, and of the endpoint that sent the message; -1 if there is none.
  let node: Int
  let sender: Int
  let content: Int

  @inline(__always)
  init(_ event: Event, node: Int = -1, sender: Int = -1, content: Int = 0) {
    self.event = event
    self.node = node
    self.sender = sender
    self.content = content
  }
  static let none = HandlerCall(.none)
}

/// Work that has to be done before the current event is over.
enum WorkItem: Sendable {
  case start(Int)
  case take(NodeSlot.Waiting, by: Int)
  case takeByClient(ClientSlot.Waiting)
}
