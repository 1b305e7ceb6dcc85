/// The system-independent part of a simulation: the event queue, network, faults, clocks, clients and trace.
///
/// Unlike `Simulation`, it isn't generic, so it's compiled only once. It never calls a node directly.
/// Instead, `advance` returns a `HandlerCall`, and `Simulation` runs the handler and passes its effects back.
///
/// Nodes and clients are both *endpoints*, identified by `NodeID.index`, with the nodes first. Times that are
/// stored as integers are in microseconds. `Core` is a value, so any copy is a snapshot.
struct Core: Sendable {
  let setup: Setup
  let schema: Schema
  let nodeCount: Int
  let endpointCount: Int
  /// The name of every kind of message: those between nodes, then the kinds of request, then `reply`.
  let kinds: [String]
  /// How many of `kinds` are messages between nodes.
  let nodeMessageKindCount: Int
  /// How many of `kinds` can be sent in this run. Requests and replies are included only if there are
  /// clients.
  let sendableKindCount: Int
  /// See `System.isExternal`.
  let isExternal: Bool

  var now = Instant.zero
  var eventCount = 0
  /// How many events have happened at the current instant.
  var eventsAtNow = 0
  var queue = EventQueue()
  var memoryUse: MemoryUse
  /// The last sequence number assigned. Sequence numbers break ties between events at the same instant.
  var lastSequence: UInt64 = 0

  var nodes: UniqueBuffer<NodeSlot>
  var clients: [ClientSlot]
  /// For each endpoint, the latest `ClientContext` that it has received for each key.
  var contexts: [[String: [Word]]]
  var clocks: LocalClocks
  var logicalClocks: LogicalClocks
  /// A stack of work that must be done before the current event is complete.
  var pendingWork: [WorkItem] = []
  /// Whether the running handler's input came from the node's backlog of queued inputs. If so, the node
  /// starts on its next queued input once the handler's effects have been performed.
  var isServingBacklog = false
  /// How long the last delivered message waited for its receiver to thaw, in microseconds.
  var waitedMicroseconds: Int64 = 0
  /// The node that handled the latest event, or -1 if none did.
  var activeNode: Int32 = -1

  var network: Network
  /// The number of messages sent per link and kind, indexed by
  /// `(from * endpointCount + to) * sendableKindCount + kind`.
  var sentCounts: Counters
  /// A pool of slots for the messages in flight.
  var inFlight = UniqueBuffer<InFlightMessage>(capacity: 16)
  /// The head of the free list in `inFlight`, or `UInt32.max` if it's empty. Free slots are linked through
  /// their `messageIndex`.
  var firstFreeSlot = UInt32.max
  /// How long each message has been stalled by a `hold` command or a clogged link.
  var stalls: [Stall] = []
  /// Faults aimed at messages that haven't been sent yet.
  var deferredFaults: [DeferredFault] = []
  /// How many times each duplicated message has been copied.
  var copyCounts: [SentMessage.Name: UInt16] = [:]

  var trace = Trace()
  /// The turning points that nobody has taken yet.
  var turningPoints: [TurningPoint] = []
  var operations = ChunkedArray<Operation>()
  var operationIndex = OperationIndex()
  /// The numbers of each endpoint's operations, for `CallDirectory`. Empty unless the system is external.
  var operationNumbers: [[Int]]
  /// Whether each of the system's invariants has ever been violated.
  var violationFlags: [Bool]

  /// Whether scheduling is manual, so that messages are only delivered by command.
  var isManual = false
  /// False after `set workload off`.
  var isWorkloadOn = true
  /// For each manual delivery, the number of messages that had been sent by then.
  var manualDeliveries: [UInt32] = []
  /// How long a node takes to handle one event, in microseconds.
  var timePerEvent: Int64 = 0
  /// Whether receivers detect corrupted messages and drop them.
  var detectsCorruption = false

  /// Never read. Storing an existential makes the compiler pass the core by address, instead of copying all
  /// 1.9 KB of it for each nonmutating call. Without this property, the `netsplit-bench events` benchmarks
  /// run at half the speed.
  private let forcesPassingByAddress: any Sendable = ()

  /// Creates a core with every node scheduled to start.
  init(setup: Setup, schema: Schema, networkModel: NetworkModel) {
    self.setup = setup
    self.schema = schema
    let roster = setup.roster
    nodeCount = roster.nodes.count
    endpointCount = roster.count
    nodeMessageKindCount = schema.messageKinds.count
    kinds = schema.allMessageKinds
    memoryUse = MemoryUse(nodeCount: nodeCount)
    sendableKindCount = roster.clients.isEmpty ? nodeMessageKindCount : kinds.count
    nodes = UniqueBuffer(
      roster.nodes.map { NodeSlot(random: Random(seed: setup.seed, stream: "node \($0)")) })
    clients = roster.clients.map { _ in ClientSlot() }
    contexts = Array(repeating: [:], count: roster.count)
    clocks = LocalClocks(setup)
    logicalClocks = LogicalClocks(count: roster.count)
    network = Network(setup: setup, model: networkModel, kinds: kinds)
    isExternal = schema.isExternal
    operationNumbers = Array(repeating: [], count: isExternal ? roster.count : 0)
    sentCounts = Counters(count: roster.count * roster.count * sendableKindCount)
    violationFlags = Array(repeating: false, count: schema.guarantees.invariants.count)
    for node in 0..<nodeCount { schedule(.start, index: node, at: 0) }
  }

  /// Starts or ends a batch of writes, during which the busiest `UniqueBuffer`s skip their copy-on-write
  /// checks.
  @inline(never)
  mutating func setExclusive(_ isExclusive: Bool) {
    queue.setExclusive(isExclusive)
    nodes.setExclusive(isExclusive)
    inFlight.setExclusive(isExclusive)
    sentCounts.setExclusive(isExclusive)
    logicalClocks.setExclusive(isExclusive)
    trace.setExclusive(isExclusive)
  }

  func condition(of index: Int) -> NodeCondition {
    index < nodeCount ? nodes[index].condition : clients[index - nodeCount].condition
  }
}

/// The core's instruction to `Simulation`, usually to run one of a node's handlers.
struct HandlerCall: Sendable {
  enum Event: UInt8, Sendable {
    /// The event didn't trigger a handler.
    case none
    /// Recreate the node from its disk. `start` follows as part of the same event.
    case boot
    case start
    /// `content` is an index into `Simulation.messages`.
    case receive
    /// `content` is an index into the node's timers.
    case wake
    /// Like `wake`, but the timer hasn't been recorded in the trace yet.
    case wakeQuietly
    /// `content` is an index into `Trace.clientMessages`.
    case serve
    /// `content` is the index of the corrupted message in `Trace.messages`.
    case receiveCorrupt
    /// Measure the run's memory use. No node is involved.
    case measure
    /// The time limit or event limit has been reached. No node is involved.
    case end
  }

  let event: Event
  /// The node whose handler should run, or -1 if there is none.
  let node: Int
  /// The endpoint that sent the message, or -1 if there is none.
  let sender: Int
  /// Identifies the handler's input. Its meaning depends on `event`.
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

/// Work that must be done before the current event is complete.
enum WorkItem: Sendable {
  /// Start the node with this index.
  case start(Int)
  /// Pass an input to the node with this index.
  case dispatch(NodeSlot.Input, by: Int)
  /// Handle an input that arrived while its client was frozen.
  case dispatchToClient(ClientSlot.Input)
}
