/// A model of a distributed system. Its stored properties are its parameters, and `boot` creates its nodes.
public protocol System: Sendable {
  associatedtype Process: Node
  static var description: SystemDescription { get }
  /// Creates the system with the default values of all parameters.
  init()
  /// The parameters that people can change.
  static var parameters: [Parameter<Self>] { get }
  /// Numbers, tables and series for conditions and charts, in addition to those of the engine.
  static var metrics: [Metric<Self>] { get }
  static var tables: [Table<Self>] { get }
  static var series: [Series<Self>] { get }
  /// The delay of the links between nodes until a command changes it.
  static var latency: Duration { get }
  /// How long a node takes for each event. A node handles one event at a time.
  var service: Duration { get }
  /// Creates the node `id` of `nodes` when it is switched on.
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Process.Disk>) -> Process
  /// Applies changed parameters to a node that has started.
  func adjust(_ node: inout Process)
  /// The latest epoch that a node knows; nil if `description` names no field for epochs. It is called after
  /// every handler, so it must be cheap.
  func epoch(of node: Process) -> Int?
  /// Properties of the nodes' state or behavior that must hold after every event.
  static var invariants: [Invariant<Process>] { get }
  /// Guarantees about the clients' operations. They must hold at every moment of a run.
  static var historyGuarantees: [HistoryGuarantee] { get }
  /// Conditions on the nodes that are not down. They must hold when everything is healed and `settling` has
  /// passed, and may be false at other times.
  static var eventualInvariants: [Invariant<Process>] { get }
  /// Events that must keep happening from then on, even without requests and faults.
  static var progressProperties: [ProgressProperty<Process>] { get }
  /// How long the system needs to recover completely after the last fault, with the usual parameters.
  static var settling: Duration { get }
  /// The same with the present parameters: longer where one of them says how long something takes.
  var recovery: Duration { get }
  /// Why the guarantees cannot hold under faults with the present numbers and times; nil if they can.
  var unmetAssumption: String? { get }
  /// The kinds of fault under which the guarantees hold, in the order of `FaultKind`.
  static var survives: [FaultKind] { get }
  /// The clients' writes that the system would serve from now on. The disks of crashed nodes count as well.
  func survivingWrites(in replicas: [Replica<Process>]) -> SurvivingWrites
  /// What a read of the key returns before the first write to it.
  static func initial(of key: String) -> Value
  /// Whether a later write to a key replaces the earlier one, so that the earlier one is not lost if it is
  /// missing. False if every write is kept, as in a log.
  static var keepsOnlyLastWrite: Bool { get }
  /// Whether a read returns the value of one register, so that an order of the operations can explain it.
  /// False if a read may return several values side by side.
  static var hasOrderedReads: Bool { get }
  /// Damages a message for the command `corrupt`; nil if the model has no damaged messages.
  static var damage: Damage<Process>? { get }
  /// Whether receivers detect damaged messages and drop them.
  var detectsCorruption: Bool { get }
  /// Damages a disk for the command `crash ... torn`; nil if the model has no torn writes.
  static var tornWrite: TornWrite<Process>? { get }
}

/// The content of a message, as `Damage` gets and returns it.
public enum Content<N: Node>: Sendable {
  case message(N.Message)
  /// The words of a client's request. After the damage, they must still be a request of the system.
  case request([Word])
  case reply(Value)
}

/// Returns the damaged form of a message.
public typealias Damage<N: Node> = @Sendable (Content<N>, inout Random) -> Content<N>

/// Returns what a crash in the middle of the last write leaves of a disk.
///
/// `before` is the disk before the last handler; nil if it was empty. If that handler wrote nothing, the disk
/// must stay as it is.
public typealias TornWrite<N: Node> = @Sendable (_ disk: N.Disk, _ before: N.Disk?) -> N.Disk

/// What a node finds on its disk when it is switched on.
public enum PowerOn<Disk: Sendable>: Sendable {
  /// The node is switched on for the first time.
  case first
  /// The node has crashed, and its disk is still there.
  case restart(Disk)
  /// The node has crashed, and its disk is empty.
  case wiped
}

extension System {
  public static var parameters: [Parameter<Self>] { [] }
  public static var metrics: [Metric<Self>] { [] }
  public static var tables: [Table<Self>] { [] }
  public static var series: [Series<Self>] { [] }
  public static var invariants: [Invariant<Process>] { [] }
  public static var historyGuarantees: [HistoryGuarantee] { [] }
  public static var eventualInvariants: [Invariant<Process>] { [] }
  public static var progressProperties: [ProgressProperty<Process>] { [] }
  public static var settling: Duration { .seconds(10) }
  public var recovery: Duration { Self.settling }
  public var unmetAssumption: String? { nil }
  public static var survives: [FaultKind] { FaultKind.usual }
  public static var latency: Duration { .milliseconds(10) }
  public var service: Duration { .zero }
  public func epoch(of node: Process) -> Int? { nil }
  public static var keepsOnlyLastWrite: Bool { true }
  public static var hasOrderedReads: Bool { true }
  public static var damage: Damage<Process>? { nil }
  public var detectsCorruption: Bool { false }
  public static var tornWrite: TornWrite<Process>? { nil }
  public func survivingWrites(in replicas: [Replica<Process>]) -> SurvivingWrites { .writes { _ in true } }
  public static func initial(of key: String) -> Value { .none }
}

/// The clients' writes that a state holds.
public enum SurvivingWrites {
  /// The numbers of the writes, if the state can tell equal writes apart.
  case numbers([Int])
  /// A function that says whether the state holds a write, judged by its content.
  case writes((Operation) -> Bool)
}

/// A node as `System.held` sees it. `process` is nil while the node is down.
public struct Replica<N: Node> {
  public let id: NodeID
  public let process: N?
  public let disk: N.Disk?
}

/// Something that must happen again and again: the token arrives somewhere at least every 5 s.
///
/// An invariant sees the nodes at one instant, so it cannot notice that a system has stopped. To check a
/// recurrence, a copy of the run is played on for the gap, and the count must have grown.
public struct ProgressProperty<N: Node>: Sendable {
  let schema: ProgressPropertySchema
  /// How often it has happened until now, counted from the nodes that are not down.
  let count: @Sendable ([N]) -> Int
  public init(_ name: String, atLeastEvery gap: Duration, _ count: @escaping @Sendable ([N]) -> Int) {
    schema = ProgressPropertySchema(name: name, gap: gap)
    self.count = count
  }
}

/// A parameter of a system that people can change.
public struct Parameter<S: System>: Sendable {
  public let name: String
  public let type: ValueType
  public let sentence: String
  public let range: String
  package let read: @Sendable (S) -> Value
  /// Sets the parameter. Returns false if the value has the wrong type or is out of range.
  package let write: @Sendable (inout S, Value) -> Bool
  /// The range as numbers, for the parser of commands: integers, or times in microseconds.
  var limits: ClosedRange<Int64>?
  /// Whether it is the number of nodes. Then it belongs to the scenario, and no command changes it in a run.
  var isNodeCount = false
  var isFixedAfterStart = false

  /// The same parameter, which can only be set while no time has passed in the run.
  public var beforeStart: Parameter {
    var copy = self
    copy.isFixedAfterStart = true
    return copy
  }
}

// MARK: Kinds of parameter

extension Parameter {
  public static func time(
    _ name: String, _ path: WritableKeyPath<S, Duration> & Sendable, _ range: ClosedRange<Duration>,
    _ sentence: String
  ) -> Parameter {
    Parameter(
      name: name, type: .time, sentence: sentence,
      range: "\(range.lowerBound.text) to \(range.upperBound.text)",
      read: { .time($0[keyPath: path]) },
      write: {
        guard case .time(let value) = $1, range.contains(value) else { return false }
        $0[keyPath: path] = value
        return true
      }, limits: range.lowerBound.inMicroseconds...range.upperBound.inMicroseconds)
  }
  public static func count(
    _ name: String, _ path: WritableKeyPath<S, Int> & Sendable, _ range: ClosedRange<Int>, _ sentence: String
  ) -> Parameter {
    Parameter(
      name: name, type: .int, sentence: sentence, range: "\(range.lowerBound) to \(range.upperBound)",
      read: { .int($0[keyPath: path]) },
      write: {
        guard case .int(let value) = $1, range.contains(value) else { return false }
        $0[keyPath: path] = value
        return true
      }, limits: Int64(range.lowerBound)...Int64(range.upperBound))
  }
  /// The number of nodes. `SystemDescription.nodes` has the usual ones. With another number, the first of
  /// them take part, or more with names such as `n13`. The engine sets the property before it boots a node.
  public static func nodes(
    _ name: String, _ path: WritableKeyPath<S, Int> & Sendable, _ range: ClosedRange<Int>, _ sentence: String
  ) -> Parameter {
    var parameter = count(name, path, range, sentence)
    parameter.isNodeCount = true
    return parameter
  }
  public static func flag(
    _ name: String, _ path: WritableKeyPath<S, Bool> & Sendable, _ sentence: String
  ) -> Parameter {
    Parameter(
      name: name, type: .bool, sentence: sentence, range: "on or off",
      read: { .bool($0[keyPath: path]) },
      write: {
        guard case .bool(let value) = $1 else { return false }
        $0[keyPath: path] = value
        return true
      })
  }
  /// A parameter whose values are the cases of an enum.
  public static func choice<Choice>(
    _ name: String, _ path: WritableKeyPath<S, Choice> & Sendable, _ sentence: String
  ) -> Parameter where Choice: RawRepresentable<String> & CaseIterable & Sendable {
    let names = Choice.allCases.map(\.rawValue)
    return Parameter(
      name: name, type: .symbol(names), sentence: sentence, range: names.joined(separator: " or "),
      read: { .text($0[keyPath: path].rawValue) },
      write: {
        guard case .text(let word) = $1, let value = Choice(rawValue: word) else { return false }
        $0[keyPath: path] = value
        return true
      })
  }
}
