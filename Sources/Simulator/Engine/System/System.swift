/// A model of a distributed system, such as Raft or a web service behind a load balancer.
///
/// A system is a struct whose stored properties are its settings. It must provide `description`, `init()`,
/// `boot` and `reconfigure`. Every other requirement has a default. `TokenRing` is a small, complete
/// example.
///
/// This system runs two of the nodes from the example in `Node`:
///
/// ```swift
/// struct PingPong: System {
///   var interval = Duration.seconds(1)
///
///   static let description = SystemDescription(
///     name: "ping-pong", version: 1, title: "Ping-pong", summary: "Two nodes ping each other.",
///     sources: ["RFC 792"], omissions: "timeouts", nodes: ["n1", "n2"])
///
///   static let parameters: [Parameter<Self>] = [
///     .time("interval", \.interval, .milliseconds(10) ... .seconds(5), "the time between pings")
///   ]
///
///   func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Pinger {
///     Pinger(peers: nodes.filter { $0 != id }, interval: interval)
///   }
///
///   func reconfigure(_ node: inout Pinger) { node.interval = interval }
/// }
/// ```
public protocol System: Sendable {
  /// The type of the system's nodes. If they play different roles, this one type covers all of them.
  associatedtype Process: Node

  /// The system's name, sources, default nodes and clients, and how to draw it.
  static var description: SystemDescription { get }

  /// Creates the system with its default settings.
  init()

  /// The settings that users can change. Each one refers to a stored property by key path.
  static var parameters: [Parameter<Self>] { get }

  /// Run-wide values that conditions can read, in addition to the built-in ones.
  static var metrics: [Metric<Self>] { get }

  /// Tables that conditions and views can read, in addition to the built-in ones.
  static var tables: [Table<Self>] { get }

  /// What the screen calls the choices, fields, messages and timers whose names aren't plain enough.
  static var labels: Labels { get }

  /// The initial one-way delay of the links between nodes. The default is 10 ms.
  static var latency: Duration { get }

  /// How long a node takes to handle one event. Events that arrive in the meantime are queued. The default
  /// is zero.
  var timePerEvent: Duration { get }

  /// Tells the system the names and regions of the run's nodes, once, before any of them boots.
  ///
  /// Implement this if a node's role depends on its name. By default, it does nothing.
  mutating func adopt(_ roster: Roster)

  /// Creates a node, either at the start of the run or when it restarts after a crash.
  ///
  /// A node that has yet to start is booted again if a setting changes. Messages and timers have to wait for
  /// `Node.start`.
  ///
  /// - Parameters:
  ///   - id: The node to create.
  ///   - nodes: All nodes in the run, including this one.
  ///   - power: Whether this is the node's first boot and, if not, what survived on its disk.
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Process.Disk>) -> Process

  /// Updates a node that has already started, after a setting has changed.
  ///
  /// It's also called on the last state of a node that's down. There's no `io`, so running timers keep their
  /// deadlines.
  func reconfigure(_ node: inout Process)

  /// Returns the latest epoch (or term) that a node knows of, or nil if the system has no epochs.
  ///
  /// Implement this if `description` has an `epochField`. It's called after every handler, so keep it cheap.
  func epoch(of node: Process) -> Int?

  /// Properties of the nodes' state or behavior that must hold after every event.
  ///
  /// They're checked after every command too. Only an invariant's first violation is recorded, and it doesn't
  /// stop the simulation. Add new ones at the end, so that existing recordings still match.
  static var invariants: [Invariant<Process>] { get }

  /// What keeps track of the facts that the diagram needs and a crash could erase. The default is nil.
  static var witness: (any Witness<Process>)? { get }

  /// Properties of the clients' operations that must hold throughout a run.
  static var historyGuarantees: [HistoryGuarantee] { get }

  /// Properties of the running nodes that must hold once all faults have healed and `recoveryTime` has
  /// passed. They may be false at other times.
  static var eventualInvariants: [Invariant<Process>] { get }

  /// Things that must keep happening once the system has recovered, even without any requests.
  static var progressProperties: [ProgressProperty<Process>] { get }

  /// How long the system may take to recover from the last fault with its default settings. Unless you
  /// override it, this is 10 s.
  static var defaultRecoveryTime: Duration { get }

  /// How long the system may take to recover from the last fault with its current settings.
  ///
  /// Override this if a setting, such as a timeout, can make recovery exceed `defaultRecoveryTime`.
  var recoveryTime: Duration { get }

  /// Explains why the guarantees may not hold under faults with the current settings. Nil if the settings
  /// meet the system's assumptions.
  var unmetAssumption: String? { get }

  /// The rules between settings that the current values break, such as "W can't be more than N".
  ///
  /// List one wherever the model would use another value than the one that's set. A learner can't make such
  /// a change. A script can, since it may pass through a conflict on its way to a valid combination.
  var settingConflicts: [String] { get }

  /// The kinds of fault under which the guarantees hold, listed in `FaultKind` order. The default is
  /// `FaultKind.defaultKinds`.
  static var survives: [FaultKind] { get }

  /// Returns the client writes that the system would still serve, counting the disks of crashed nodes.
  ///
  /// The engine uses this to detect lost writes. By default, every write survives.
  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites

  /// Returns whether a node that crashes this way leaves nobody to answer the requests that it was serving.
  ///
  /// A request that's issued directly at a node has no timeout, so the engine then ends it as `unknown`. The
  /// default is false, because a request that was forwarded or saved to disk may still be answered.
  static func losesRequests(in crash: CrashKind) -> Bool

  /// Returns what reading a key yields before it's first written. The default is `Value.none`.
  static func initialValue(of key: String) -> Value

  /// Whether a write replaces the key's previous value, as in a register. The default is true.
  ///
  /// Return false if writes accumulate, as in a log. Then any acknowledged write that's missing counts as
  /// lost, even if a later write survives.
  static var keepsOnlyLastWrite: Bool { get }

  /// Whether a read returns a single register's value, so that the history can be checked against a
  /// sequential order. The default is true.
  ///
  /// Return false if a read can return several concurrent values.
  static var hasOrderedReads: Bool { get }

  /// How the `corrupt` command alters a message, or nil if the system doesn't model corruption.
  static var messageCorruption: MessageCorruption<Process>? { get }

  /// Whether receivers detect corrupted messages and drop them, as with a checksum. The default is false.
  var detectsCorruption: Bool { get }

  /// How `crash ... torn` damages a disk, or nil if the system doesn't model torn writes.
  static var tornWrite: TornWrite<Process>? { get }

  // MARK: External systems

  /// Whether the nodes are real programs instead of models. The default is false, and a model can ignore
  /// the requirements that follow.
  ///
  /// If true, handlers can use `io.calls`, and a timer only shows up in the trace if its handler does more
  /// than set timers. A language's runtime can wake up hundreds of times a second with nothing to do.
  static var isExternal: Bool { get }

  /// The schema of a run with these settings. By default, it depends only on the system's type.
  var runSchema: Schema { get }

  /// The initial state of the network. By default, every link between nodes has a delay of `latency`.
  var networkModel: NetworkModel { get }

  /// Parses a client's request. The default calls `ClientRequest.init(words:)`.
  func parseRequest(_ words: [Word]) -> Process.Request?

  /// Describes a message for display. The default, nil, describes it by reflection.
  static func customPayload(of message: Process.Message) -> Payload?
}

/// The content of any kind of message, as the input and output of a `MessageCorruption`.
public enum MessageContent<N: Node>: Sendable {
  /// A message between nodes.
  case message(N.Message)
  /// The words of a client's request. They must still parse as a request after they're corrupted.
  case request([Word])
  /// The value in a node's reply to a client.
  case reply(Value)
}

/// A function that returns a corrupted version of a message. The result must be the same `MessageContent`
/// case as the input, or it's ignored.
public typealias MessageCorruption<N: Node> = @Sendable (MessageContent<N>, inout Random) -> MessageContent<N>

/// A function that returns what's left on a disk after a crash in the middle of its last write.
///
/// `disk` is the disk after the last handler ran. `before` is the disk before that handler ran, or nil if the
/// disk was empty. If the handler wrote nothing, return `disk` unchanged.
public typealias TornWrite<N: Node> = @Sendable (_ disk: N.Disk, _ before: N.Disk?) -> N.Disk

/// What a node finds on its disk when it boots.
public enum PowerOn<Disk: Sendable>: Sendable {
  /// The node is booting for the first time.
  case first
  /// The node crashed, and its disk survived.
  case restart(Disk)
  /// The node crashed and lost its disk.
  case wiped
}

extension System {
  public static var parameters: [Parameter<Self>] { [] }
  public static var metrics: [Metric<Self>] { [] }
  public static var labels: Labels { Labels() }
  public static var tables: [Table<Self>] { [] }
  public static var invariants: [Invariant<Process>] { [] }
  public static var witness: (any Witness<Process>)? { nil }
  public static var historyGuarantees: [HistoryGuarantee] { [] }
  public static var eventualInvariants: [Invariant<Process>] { [] }
  public static var progressProperties: [ProgressProperty<Process>] { [] }
  public static var defaultRecoveryTime: Duration { .seconds(10) }
  public var recoveryTime: Duration { Self.defaultRecoveryTime }
  public var unmetAssumption: String? { nil }
  public var settingConflicts: [String] { [] }
  public static var survives: [FaultKind] { FaultKind.defaultKinds }
  public static var latency: Duration { .milliseconds(10) }
  public var timePerEvent: Duration { .zero }
  public mutating func adopt(_ roster: Roster) {}
  public func epoch(of node: Process) -> Int? { nil }
  public static var keepsOnlyLastWrite: Bool { true }
  public static var hasOrderedReads: Bool { true }
  public static var messageCorruption: MessageCorruption<Process>? { nil }
  public var detectsCorruption: Bool { false }
  public static var tornWrite: TornWrite<Process>? { nil }
  public func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites { .writes { _ in true } }
  public static func losesRequests(in crash: CrashKind) -> Bool { false }
  public static func initialValue(of key: String) -> Value { .none }
  public static var isExternal: Bool { false }
  public var runSchema: Schema { Schema.of(Self.self) }
  public var networkModel: NetworkModel { NetworkModel(delay: .constant(Self.latency.inMicroseconds)) }
  public func parseRequest(_ words: [Word]) -> Process.Request? { Process.Request(words: words) }
  public static func customPayload(of message: Process.Message) -> Payload? { nil }
}

/// The client writes that a system would still serve, identified by number or by content.
public enum SurvivingWrites {
  /// The writes' operation numbers (`CallID.number`). This distinguishes writes with equal content.
  case numbers([Int])
  /// The same, for a system that can look a number up faster than it can list them all.
  case numbered((Int) -> Bool)
  /// A predicate that decides from a write's content whether it survives.
  case writes((Operation) -> Bool)
}

/// A node's memory and disk, as seen by an observer outside the system.
public struct Replica<N: Node> {
  public let id: NodeID
  /// The node's in-memory state, or nil while it's down.
  public let process: N?
  /// The node's saved disk, or nil if nothing has been saved yet or a crash has wiped it.
  public let disk: N.Disk?
}

/// A liveness property of the form "the token arrives somewhere at least every 5 s."
///
/// An invariant sees only one instant, so it can't notice that a system has stalled. A progress property is
/// checked by running a copy of the simulation for `maxGap` and requiring that a counter increase.
public struct ProgressProperty<N: Node>: Sendable {
  let schema: ProgressPropertySchema
  let count: @Sendable ([N]) -> Int

  /// Creates a progress property.
  ///
  /// - Parameters:
  ///   - name: What must keep happening, such as "the token arrives somewhere".
  ///   - maxGap: The longest acceptable time between two occurrences.
  ///   - count: Returns how often it has happened so far, given the nodes that aren't down.
  public init(_ name: String, atLeastEvery maxGap: Duration, _ count: @escaping @Sendable ([N]) -> Int) {
    schema = ProgressPropertySchema(name: name, maxGap: maxGap)
    self.count = count
  }
}

/// A setting that users can change, backed by a stored property of the system.
///
/// Create one with `time`, `count`, `nodes`, `flag` or `choice`. Each takes the name that users type, a key
/// path to the property, the allowed range if there is one, and a short description:
///
///     .count("replicas", \.replicas, 1...5, "how many nodes store each key")
///
/// The default is the property's value after `System.init()`. Ranges include both ends. Applying a `set`
/// command throws `CommandError.badValue` for a value of the wrong type or out of range, and changes nothing.
/// Recordings contain the name, so use `label` to reword it.
public struct Parameter<S: System>: Sendable {
  public let name: String
  /// What the screen calls the parameter, or nil if its name is plain enough.
  let label: String?
  public let type: ValueType
  /// A short description for the settings panel and help.
  public let summary: String
  /// The allowed values in words, such as `100ms to 10s`.
  public let rangeText: String
  package let read: @Sendable (S) -> Value
  /// Sets the parameter. Returns false if the value has the wrong type or is out of range.
  package let write: @Sendable (inout S, Value) -> Bool
  /// The allowed range of an integer, or of a duration in microseconds, for the command parser.
  var limits: ClosedRange<Int64>?
  var sizing: Sizing?
  var isFixedAfterStart = false
  /// For a count of the nodes in one role, how many of a run's nodes have other roles.
  var otherNodeCount: Int?
  var group: String?

  /// Returns a copy of this count that allows no more than a run's nodes, less those with other roles.
  ///
  /// A higher value is reported like one of `System.settingConflicts`, so a script can still set it.
  public func countingNodes(except otherNodeCount: Int = 0) -> Parameter {
    var copy = self
    copy.otherNodeCount = otherNodeCount
    return copy
  }

  /// Returns a copy of this count that adds nodes to a new run if there are too few. See `Sizing.atLeast`.
  ///
  /// Declare the possible totals with `AcceptedNodes.count`.
  public func addingNodes(trailing: Int = 0) -> Parameter {
    var copy = self
    copy.sizing = .atLeast(trailing: trailing)
    return copy
  }

  /// A copy of this parameter that can only be changed before any time has passed in the run. After that,
  /// setting it throws `CommandError.fixedAfterStart`.
  ///
  /// Nodes may already have started at time zero, so `System.reconfigure` still has to handle it.
  public var fixedAfterStart: Parameter {
    var copy = self
    copy.isFixedAfterStart = true
    return copy
  }
}

// MARK: Creating parameters

extension Parameter {
  /// Returns the parameters of a large system, which the settings panel lists under these headings.
  public static func groups(_ groups: KeyValuePairs<String, [Parameter]>) -> [Parameter] {
    groups.flatMap { heading, parameters in
      parameters.map { parameter in
        var copy = parameter
        copy.group = heading
        return copy
      }
    }
  }

  /// Returns a parameter whose value is a duration in the given range.
  public static func time(
    _ name: String, label: String? = nil, _ keyPath: WritableKeyPath<S, Duration> & Sendable,
    _ range: ClosedRange<Duration>,
    _ summary: String
  ) -> Parameter {
    Parameter(
      name: name, label: label, type: .time, summary: summary,
      rangeText: "\(range.lowerBound.text) to \(range.upperBound.text)",
      read: { .time($0[keyPath: keyPath]) },
      write: { system, newValue in
        guard case .time(let value) = newValue, range.contains(value) else { return false }
        system[keyPath: keyPath] = value
        return true
      }, limits: range.lowerBound.inMicroseconds...range.upperBound.inMicroseconds)
  }

  /// Returns a parameter whose value is an integer in the given range.
  public static func count(
    _ name: String, label: String? = nil, _ keyPath: WritableKeyPath<S, Int> & Sendable,
    _ range: ClosedRange<Int>,
    _ summary: String
  ) -> Parameter {
    Parameter(
      name: name, label: label, type: .int, summary: summary,
      rangeText: "\(range.lowerBound) to \(range.upperBound)",
      read: { .int($0[keyPath: keyPath]) },
      write: { system, newValue in
        guard case .int(let value) = newValue, range.contains(value) else { return false }
        system[keyPath: keyPath] = value
        return true
      }, limits: Int64(range.lowerBound)...Int64(range.upperBound))
  }

  /// Returns a parameter for the number of nodes, which the engine sets before it boots any of them.
  ///
  /// It counts all but the first `leading` and the last `trailing` nodes, which have other roles. A smaller
  /// run drops the last of the counted nodes, and a larger one continues their names: `a4` follows `a3`, and
  /// `s` follows `r`. A system can have one such parameter.
  ///
  /// Changing it within a run throws `CommandError.fixedNodeCount`.
  public static func nodes(
    _ name: String, label: String? = nil, _ keyPath: WritableKeyPath<S, Int> & Sendable,
    _ range: ClosedRange<Int>, _ summary: String, leading: Int = 0, trailing: Int = 0
  ) -> Parameter {
    var parameter = count(name, label: label, keyPath, range, summary)
    parameter.sizing = .exactly(leading: leading, trailing: trailing)
    return parameter
  }

  /// Returns a parameter that's either `on` or `off`.
  public static func flag(
    _ name: String, label: String? = nil, _ keyPath: WritableKeyPath<S, Bool> & Sendable, _ summary: String
  ) -> Parameter {
    Parameter(
      name: name, label: label, type: .bool, summary: summary, rangeText: "on or off",
      read: { .bool($0[keyPath: keyPath]) },
      write: { system, newValue in
        guard case .bool(let value) = newValue else { return false }
        system[keyPath: keyPath] = value
        return true
      })
  }

  /// Returns a parameter whose values are the raw values of an enum's cases.
  public static func choice<Choice>(
    _ name: String, label: String? = nil, _ keyPath: WritableKeyPath<S, Choice> & Sendable, _ summary: String
  ) -> Parameter where Choice: RawRepresentable<String> & CaseIterable & Sendable {
    let names = Choice.allCases.map(\.rawValue)
    return Parameter(
      name: name, label: label, type: .symbol(names), summary: summary, rangeText: alternatives(names),
      read: { .text($0[keyPath: keyPath].rawValue) },
      write: { system, newValue in
        guard case .text(let word) = newValue, let value = Choice(rawValue: word) else { return false }
        system[keyPath: keyPath] = value
        return true
      })
  }
}
