/// A simulation as the rest of the program sees it. It has names and values, but no types of a system. A copy
/// is a snapshot.
public protocol World: Sendable {
  var schema: Schema { get }
  var setup: Setup { get }
  var now: Instant { get }
  /// The number of events since the start of the run, and the number of those that happened at `now`.
  var eventCount: Int { get }
  var eventsAtNow: Int { get }
  /// When the next event is due; nil if there is none.
  var nextEventTime: Instant? { get }
  var parameters: [ParameterSchema] { get }
  /// Whether messages wait at their receiver's end until a command delivers them.
  var isManual: Bool { get }
  /// Why nothing happens any more, although time goes on: the run has grown too large. Nil if it has not.
  var stopReason: CommandError? { get }
  /// The estimated bytes of which a copy of this world has its own. Copies share the trace.
  var stateBytes: Int { get }
  /// How long the system needs with its present parameters to recover completely after the last fault.
  var recovery: Duration { get }
  /// Why the guarantees cannot hold under faults with the present numbers and times; nil if they can.
  var unmetAssumption: String? { get }
  /// The same system from its start, with the present values of its parameters and without any command.
  var restarted: any World { get }
  /// All nodes and then all clients, in the order of their ids.
  var nodes: [NodeView] { get }
  func node(_ id: NodeID) -> NodeView
  /// Single properties of a node's view. They are cheap enough to be read after every event.
  func condition(of id: NodeID) -> Condition
  func lamport(of id: NodeID) -> Int
  func timers(of id: NodeID) -> [TimerView]
  /// The memory of a node, for a later comparison; nil for a client. `isUnchanged` returns true if the memory
  /// is certainly unchanged; false means that it may have changed.
  func memory(of id: NodeID) -> NodeMemory?
  func isUnchanged(_ memory: NodeMemory, _ id: NodeID) -> Bool
  /// The fields of a node's disk.
  func disk(of id: NodeID) -> [Field]
  /// The messages that are under way, also those that are held, in the order in which they were sent.
  var flights: [MessageView] { get }
  /// Whether any message is under way.
  var hasFlights: Bool { get }
  /// The current state of a directed link.
  func link(from: NodeID, to: NodeID) -> LinkView
  /// Whether every link is as in the scenario, without cuts, partitions and clogs.
  var areLinksUsual: Bool { get }
  /// The sides of the current partition; empty if there is none.
  var sides: [[NodeID]] { get }
  var traceCount: Int { get }
  /// The record of the trace at an index, with its content. The oldest record has the index 0.
  func traceLine(_ index: Int) -> TraceView
  func traceKind(_ index: Int) -> TraceView.Kind
  /// The record without its content, which is far cheaper.
  func traceEvent(_ index: Int) -> TraceEvent
  /// The indexes of the lost messages since `oldest` among the last `most` records, the latest first.
  func losses(since oldest: Instant, among most: Int) -> [Int]
  /// The records of commands and violated invariants, oldest first. `landmark` returns the index of a record.
  var landmarkCount: Int { get }
  func landmark(_ index: Int) -> Int
  /// The commands that have had no effect so far, oldest first.
  var ignoredCommands: [IgnoredCommand] { get }
  /// The moments at which a node first knew a later epoch than all nodes before. There are none if the system
  /// has no epochs.
  var epochCount: Int { get }
  func epochChange(_ index: Int) -> EpochChange
  /// The changes of a node's own clock, oldest first.
  func clockChanges(of id: NodeID) -> [ClockChange]
  var history: [Operation] { get }
  /// The operations of `history`, one by one.
  var operationCount: Int { get }
  func operation(_ number: Int) -> Operation
  /// What a read of the key returns before the first write to it.
  func initial(of key: String) -> Value
  /// The invariants that were violated so far, one sentence each.
  var violations: [String] { get }
  /// The demands of the system that do not hold now, one sentence each. They only have to hold when
  /// everything is healed and the system has settled.
  var unmetEventualInvariants: [String] { get }
  /// How often each recurrence of the system has happened, in the order of `Guarantees.progressProperties`.
  var progressProperties: [Int] { get }
  /// The size of the trace in bytes, without the objects that its elements refer to.
  var traceBytes: Int { get }
  /// The rows of a table of the schema, with the values in the order of its fields; nil for an unknown table.
  /// Only the values in `columns` have to be right.
  func rows(of table: String, columns: Columns) -> [[Value]]?
  /// The value of a global of the schema; nil for an unknown one.
  func global(_ name: String) -> Value?
  /// The values of a series of the schema, one for each second that is over.
  func series(_ name: String) -> [Int]
  /// A 64-bit hash of everything that has happened, and of the current state of every node.
  var digest: UInt64 { get }
  /// A faster hash for long runs. It covers the time of every trace record and the state of every node, but
  /// the content of only one record in every `stride`. With a stride of 1 it equals `digest`.
  func digest(stride: Int) -> UInt64
  /// Executes the next event. Returns false if there is none.
  mutating func step() -> Bool
  /// Executes all events up to and including `end`, and moves the time to `end`.
  mutating func run(until end: Instant)
  /// Executes the events up to and including `end`, but stops when `mostEvents` events have happened since
  /// the start of the run. The time stays at the last event. Returns false if it stopped early.
  mutating func run(until end: Instant, mostEvents: Int) -> Bool
  /// Carries out a command now. If the command is refused, the world stays as it was.
  mutating func apply(_ command: Command, by origin: Origin) throws(CommandError)
  /// Carries out a command of a script or an earlier run. If it is refused, the trace records the reason.
  mutating func replay(_ command: Command, by origin: Origin)
}

/// Who gave a command. `faultInjector` is the random fault injection.
public enum Origin: UInt8, Sendable, CaseIterable { case learner, script, faultInjector }

extension World {
  public var operationCount: Int { history.count }
  public func traceEvent(_ index: Int) -> TraceEvent { traceLine(index).event }
  public func operation(_ number: Int) -> Operation { history[number] }
  public func series(_ name: String) -> [Int] { [] }
  public var progressProperties: [Int] { [] }
  public func clockChanges(of id: NodeID) -> [ClockChange] { [] }
  public var ignoredCommands: [IgnoredCommand] { [] }
  public var roster: Roster { setup.roster }
  public var isManual: Bool { false }
  public var stopReason: CommandError? { nil }
  public var stateBytes: Int { 0 }
  public func digest(stride: Int) -> UInt64 { digest }
  public var recovery: Duration { schema.guarantees.settling }
  public var unmetAssumption: String? { nil }
  public var restarted: any World { self }
  /// The latest epoch that any node has known; nil if there is none.
  public var epoch: Int? { epochCount == 0 ? nil : epochChange(epochCount - 1).epoch }
}

/// Whether a node or client runs. While it is frozen, it keeps its memory but handles nothing.
public enum Condition: String, Sendable { case up, frozen, down }

/// The current state of a node or client.
public struct NodeView: Sendable {
  public let id: NodeID
  public let name: String
  public let isClient: Bool
  public let condition: Condition
  /// When the current condition began.
  public let since: Instant
  /// How many times slower than usual the node is; 1 if it is not slowed down.
  public let slowness: Int
  /// The time on its own clock, how far this is ahead of true time, and how fast its crystal drifts.
  public let clock: Instant
  public let clockError: Duration
  public let driftPPM: Int
  /// How many microseconds its node adds to the clock in each second, in addition to the drift.
  public let slewRatePPM: Int
  /// What the system shows of the node; nil for a client. If the node is down, this is its state before the
  /// crash.
  public let inspection: Inspection?
  public let timers: [TimerView]
  public let lamport: Int
  public let vector: [Int]
  /// The number of messages, timers and requests that wait until the node has time for them.
  public let waiting: Int
  /// How the node crashed; nil if it is not down.
  public let crash: CrashKind?
  public init(
    id: NodeID, name: String, isClient: Bool, condition: Condition, since: Instant, slowness: Int,
    clock: Instant, clockError: Duration, driftPPM: Int, inspection: Inspection?, timers: [TimerView],
    lamport: Int, vector: [Int], waiting: Int, crash: CrashKind? = nil, slewRatePPM: Int = 0
  ) {
    self.id = id
    self.name = name
    self.isClient = isClient
    self.condition = condition
    self.since = since
    self.slowness = slowness
    self.clock = clock
    self.clockError = clockError
    self.driftPPM = driftPPM
    self.inspection = inspection
    self.timers = timers
    self.lamport = lamport
    self.vector = vector
    self.waiting = waiting
    self.crash = crash
    self.slewRatePPM = slewRatePPM
  }
}

/// A running timer of a node. Its times are true times, not those of the node's clock.
public struct TimerView: Sendable {
  public let name: String
  /// What tells it apart from other timers with the same name; empty if there can be only one.
  public let about: String
  public let set: Instant
  public let due: Instant
  public init(name: String, about: String = "", set: Instant, due: Instant) {
    self.name = name
    self.about = about
    self.set = set
    self.due = due
  }
}

/// Returns the content of a message, by its index among all messages of the run.
typealias MessagePayloads = @Sendable (_ place: UInt32) -> Payload

/// A message that is under way.
public struct MessageView: Sendable {
  public let name: MessageName
  /// The index of the message among all messages of its run. A damaged message has an index of its own.
  public let place: UInt32
  /// The content of the message. It is computed only when somebody reads it, because most contents are never
  /// shown.
  public var payload: Payload { payloads(place) }
  private let payloads: MessagePayloads
  public let sent: Instant
  /// When the message arrives; nil while it does not move.
  public let due: Instant?
  /// How much of its way the message has done, from 0 to 1. Use it only for drawing.
  public let progress: Double
  public let isRequest: Bool
  public let isReply: Bool
  /// Whether a cut or a partition stops messages on the link now, so that this one will be lost on arrival.
  public let willBeBlocked: Bool
  /// Whether the message waits at the sending end of its link because of a clog.
  public let isClogged: Bool
  public let isCorrupt: Bool
  /// Whether the message waits at the receiving end until a command delivers it.
  public let isReady: Bool
  /// How many other messages were delivered by commands since this one was sent.
  public let passedOver: Int
  /// Whether a command holds the message.
  public var isHeld: Bool { due == nil && !isClogged && !isReady }
  public init(
    name: MessageName, place: UInt32 = 0, payloads: @escaping @Sendable (UInt32) -> Payload, sent: Instant,
    due: Instant?, progress: Double, isRequest: Bool, isReply: Bool, willBeBlocked: Bool,
    isClogged: Bool = false, isCorrupt: Bool = false, isReady: Bool = false,
    passedOver: Int = 0
  ) {
    self.name = name
    self.place = place
    self.payloads = payloads
    self.sent = sent
    self.due = due
    self.progress = progress
    self.isRequest = isRequest
    self.isReply = isReply
    self.willBeBlocked = willBeBlocked
    self.isClogged = isClogged
    self.isCorrupt = isCorrupt
    self.isReady = isReady
    self.passedOver = passedOver
  }
}

/// The current state of a directed link.
public struct LinkView: Sendable {
  public let delay: Delay
  /// The delay of the link in the scenario.
  public let usual: Delay
  public let lossPPM: Int
  public let duplicatePPM: Int
  public let reorderPPM: Int
  /// Whether a `cut` command has cut the link, and whether a partition stops it.
  public let isCut: Bool
  public let isParted: Bool
  /// The kinds of message that a `cut` command stops on the link.
  public let cutKinds: [String]
  /// When the clog of the link ends; nil if there is none.
  public let cloggedUntil: Instant?
  /// Whether a `link` command of the run has changed the link, so that it differs from the scenario.
  public let isChanged: Bool
  public init(
    delay: Delay, usual: Delay? = nil, lossPPM: Int, duplicatePPM: Int, reorderPPM: Int, isCut: Bool,
    cutKinds: [String] = [], cloggedUntil: Instant? = nil, isParted: Bool, isChanged: Bool
  ) {
    self.delay = delay
    self.usual = usual ?? delay
    self.lossPPM = lossPPM
    self.duplicatePPM = duplicatePPM
    self.reorderPPM = reorderPPM
    self.isCut = isCut
    self.isParted = isParted
    self.isChanged = isChanged
    self.cutKinds = cutKinds
    self.cloggedUntil = cloggedUntil
  }
}

/// One record of the trace with its content.
public struct TraceView: Equatable, Sendable {
  public enum Kind: String, Sendable {
    case command, boot, send, receive, lost, timer, serve, reply, note, violation, outcome
  }
  public let event: TraceEvent
  public let content: TraceContent
  /// The nodes and clients of the run, for their names.
  public let roster: Roster
  public init(_ event: TraceEvent, _ content: TraceContent, roster: Roster) {
    self.event = event
    self.content = content
    self.roster = roster
  }
  public var index: Int { event.index }
  public var time: Instant { event.time }
  public var kind: Kind { event.kind }
  public var node: NodeID? { event.node }
  public var other: NodeID? { event.other }
  public var message: MessageName? { event.message }
  public var lamport: Int { event.lamport }

  /// The command that the record is about; nil for other records.
  public var command: Command? { if case .command(let command) = content { command } else { nil } }
  public var fault: Fault? { if case .command(.fault(let fault)) = content { fault } else { nil } }
  /// The content of the message that was sent, received or lost.
  public var payload: Payload? {
    switch content {
    case .message(let payload), .loss(let payload, _): payload
    default: nil
    }
  }
  public var loss: LossReason? { if case .loss(_, let reason) = content { reason } else { nil } }
  /// Why the command right before this record was refused.
  public var refusal: CommandError? { if case .refusal(let error, _) = content { error } else { nil } }
}

/// One record of the trace without its content. It is far cheaper, and enough for pictures of many records.
public struct TraceEvent: Equatable, Sendable {
  public let index: Int
  public let time: Instant
  public let kind: TraceView.Kind
  /// The node or client of the event, and the other end if the event is about a message.
  public let node: NodeID?
  public let other: NodeID?
  public let message: MessageName?
  public let lamport: Int
  public init(
    index: Int, time: Instant, kind: TraceView.Kind, node: NodeID?, other: NodeID?, message: MessageName?,
    lamport: Int
  ) {
    self.index = index
    self.time = time
    self.kind = kind
    self.node = node
    self.other = other
    self.message = message
    self.lamport = lamport
  }
  /// A node knows of its own events, but not of what never reached it.
  package func isKnown(to id: NodeID) -> Bool {
    switch kind {
    case .command, .lost, .violation: false
    default: node == id
    }
  }
  /// Whether logical clocks count the record as an event of a node. They do not count commands, crashes,
  /// losses, notes, violations and outcomes.
  public var isCounted: Bool {
    switch kind {
    case .boot, .send, .receive, .timer, .serve: node != nil
    case .command, .lost, .reply, .note, .violation, .outcome: false
    }
  }
}

/// One operation of a client, with its request and its answer.
public struct Operation: Equatable, Sendable {
  /// `pending`: there is no answer yet. `unknown`: the answer says that the operation may have taken effect,
  /// or the client has crashed.
  public enum Status: Equatable, Sendable {
    case pending, ok, refused, timeout, unknown
    case other(String)
    public var text: String {
      switch self {
      case .pending: "pending"
      case .ok: "ok"
      case .refused: "refused"
      case .timeout: "timeout"
      case .unknown: "unknown"
      case .other(let word): word
      }
    }
  }
  public enum Effect: Sendable { case read, write, none }
  public let number: Int
  public let client: NodeID
  public let words: [Word]
  public let kind: String
  public let effect: Effect
  public let key: String?
  public let input: Value?
  public let invoked: Instant
  /// The length of the trace when the operation began and when it ended. It orders what happened at the same
  /// instant.
  public let begun: Int
  public internal(set) var ended: Int?
  public internal(set) var node: NodeID
  public internal(set) var returned: Instant?
  public internal(set) var status: Status
  public internal(set) var output: Value?
  public internal(set) var attempts: Int
  public var isAcknowledged: Bool { status == .ok }
  public init(
    number: Int, client: NodeID, words: [Word], kind: String, effect: Effect, key: String?, input: Value?,
    invoked: Instant, node: NodeID, returned: Instant? = nil, status: Status = .pending,
    output: Value? = nil, attempts: Int = 1, begun: Int = 0, ended: Int? = nil
  ) {
    self.number = number
    self.client = client
    self.words = words
    self.kind = kind
    self.effect = effect
    self.key = key
    self.input = input
    self.invoked = invoked
    self.node = node
    self.returned = returned
    self.status = status
    self.output = output
    self.attempts = attempts
    self.begun = begun
    self.ended = ended
  }
}
