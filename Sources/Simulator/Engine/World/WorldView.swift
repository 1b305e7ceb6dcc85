/// One moment of a run, read-only, as an audience knows it.
///
/// A `World` is the view that has everything. Code that needs only one part takes that part's protocol.
public protocol WorldView: NodeSource, NetworkSource, TraceSource, HistorySource, MetricSource {
  /// Whose knowledge this is. Whatever the audience can't know reads as absent or normal.
  var audience: Audience { get }

  /// The current time. This and every other instant is read from the audience's own clock.
  var now: Instant { get }
}

/// How a run is set up.
public protocol ConfigurationSource: Sendable {
  var schema: Schema { get }

  var setup: Setup { get }

  /// The system's parameters, with their current values.
  var parameters: [ParameterSchema] { get }

  /// Whether messages wait at their receiver until a command delivers them.
  var isManualScheduling: Bool { get }

  /// Whether the background workload is running, which is true until `set workload off`.
  var isWorkloadOn: Bool { get }
}

extension ConfigurationSource {
  public var roster: Roster { setup.roster }
}

/// The current state of a run's nodes and clients.
public protocol NodeSource: ConfigurationSource {
  func node(_ id: NodeID) -> NodeSnapshot

  /// Returns one property of `node(_:)`, cheaply enough to call after every event.
  func condition(of id: NodeID) -> NodeCondition

  /// Returns how many times slower than usual a node is, just as cheaply.
  func slowdown(of id: NodeID) -> Int

  /// Returns the fields stored on a node's disk.
  func disk(of id: NodeID) -> [Field]
}

extension NodeSource {
  /// All nodes followed by all clients, indexed by `NodeID`.
  public var nodes: [NodeSnapshot] { roster.ids.map(node) }
}

/// The current state of a run's links, and the messages on them.
public protocol NetworkSource: ConfigurationSource {
  /// The messages in flight, including held ones, in the order they were sent.
  var inFlightMessages: [MessageSnapshot] { get }

  /// Whether any message is in flight.
  var hasInFlightMessages: Bool { get }

  /// Returns the current state of a directed link.
  func link(from: NodeID, to: NodeID) -> LinkSnapshot

  /// Whether every link still has the scenario's settings, with no cuts, partitions or clogs.
  var hasDefaultLinks: Bool { get }

  /// The sides of the current partition, or an empty array if there is none.
  var partitionSides: [[NodeID]] { get }
}

/// The record of what has happened in a run.
public protocol TraceSource: ConfigurationSource {
  /// The number of records in the trace.
  var traceCount: Int { get }

  /// Returns a trace record with its content. The oldest record is at index 0.
  func traceView(_ index: Int) -> TraceEntry

  func traceKind(_ index: Int) -> TraceEntry.Kind

  /// Returns a trace record without its content, which is much cheaper.
  func traceEvent(_ index: Int) -> TraceEvent

  /// Returns the index that follows the last record at or before an instant, or 0 if there is none.
  func firstTraceIndex(after time: Instant) -> Int

  /// Returns the trace indices of the messages lost since `startTime`, newest first. Searches only the last
  /// `maxRecords` records.
  func losses(since startTime: Instant, inLast maxRecords: Int) -> [Int]

  /// The number of landmarks, which are the trace records of commands and invariant violations.
  var landmarkCount: Int { get }

  /// Returns a landmark's index in the trace. The oldest landmark is number 0.
  func traceIndex(ofLandmark number: Int) -> Int

  /// How many times the highest epoch (or term) among the nodes has increased. Zero if the system has no
  /// epochs.
  var epochChangeCount: Int { get }

  /// Returns one increase in the highest epoch. The oldest is at index 0.
  func epochChange(_ index: Int) -> EpochChange
}

extension TraceSource {
  /// The highest epoch that any node has reached, or nil if there is none.
  public var epoch: Int? { epochChangeCount == 0 ? nil : epochChange(epochChangeCount - 1).epoch }

  /// - Complexity: Linear in the length of the trace.
  package func traceCount(of kind: TraceEntry.Kind) -> Int {
    (0..<traceCount).count { traceKind($0) == kind }
  }
}

/// The clients' requests and their responses.
public protocol HistorySource: ConfigurationSource {
  /// All operations, in the order they were invoked.
  var history: [Operation] { get }

  /// The number of operations in `history`.
  var operationCount: Int { get }

  /// Returns one operation without building the whole `history` array.
  func operation(_ number: Int) -> Operation

  /// Returns the value that a key has before its first write.
  func initialValue(of key: String) -> Value
}

/// The tables and metrics that a run's schema declares.
public protocol MetricSource: ConfigurationSource {
  /// Returns a table's rows, or nil if there's no such table.
  ///
  /// Each row has one value per field of the table's schema, in order. Values outside `columns` are
  /// unspecified.
  func rows(of table: String, columns: ColumnSet) -> [[Value]]?

  /// Returns a run-wide value, such as a metric or parameter, or nil if the schema has none with this name.
  func global(_ name: String) -> Value?
}
