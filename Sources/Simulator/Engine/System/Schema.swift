/// The type of a field, a parameter or a condition.
public indirect enum ValueType: Hashable, Sendable {
  case bool, int, time, percent, number, text, node, clock, any
  /// One of a fixed set of words, as in `role == primary`.
  case symbol([String])
  case list(ValueType)
}

/// Describes a value that conditions can read: a node's field, a table's column or a run-wide metric.
public struct FieldSchema: Equatable, Sendable {
  public let name: String
  public let type: ValueType
  /// A short description, shown by `netsplit inspect`.
  public let summary: String
  /// Whether only an omniscient observer could know the value. A lesson's goals can use such a field, but
  /// it's hidden when the screen shows a single node's view.
  public let needsGlobalView: Bool
  /// The belief about other nodes that this field represents, if any.
  public let belief: Belief?

  public init(
    _ name: String, _ type: ValueType, _ summary: String, needsGlobalView: Bool = false,
    believes belief: Belief? = nil
  ) {
    self.name = name
    self.type = type
    self.summary = summary
    self.needsGlobalView = needsGlobalView
    self.belief = belief
  }
}

/// What a node believes about the rest of the system, as recorded in one of its fields. The inspector
/// checks the belief against the actual state of the other nodes.
public enum Belief: Equatable, Sendable {
  /// The node believes that the node named in this field is up and has the given `role`.
  case role(String)
  /// The node believes that its value is the latest: no other node has a later one in the same field.
  case latest
}

/// Describes a table that conditions can read. The values in each row are in the order of `fields`.
public struct TableSchema: Equatable, Sendable {
  public let name: String
  public let summary: String
  public let fields: [FieldSchema]

  public init(_ name: String, _ summary: String, _ fields: [FieldSchema]) {
    self.name = name
    self.summary = summary
    self.fields = fields
  }

  /// Returns the index of the named column, or nil if there's no such column.
  public func index(of field: String) -> Int? { fields.firstIndex { $0.name == field } }
}

/// The syntax of one kind of client request, such as `write KEY VALUE`.
public struct Usage: Equatable, Sendable {
  /// The request's first word, such as `write`.
  public let kind: String
  /// Placeholders for the remaining words, such as `KEY` and `VALUE`.
  public let arguments: [String]
  public let summary: String
  /// Whether a healthy system might refuse every request of this kind, such as payments from an empty
  /// account.
  public let mayBeRefused: Bool
  /// For a request that may only be refused while another one holds its key, the kind that frees the key.
  public let releasedBy: String?

  public init(
    _ kind: String, _ arguments: [String] = [], _ summary: String, mayBeRefused: Bool = false,
    releasedBy: String? = nil
  ) {
    self.kind = kind
    self.arguments = arguments
    self.summary = summary
    self.mayBeRefused = mayBeRefused
    self.releasedBy = releasedBy
  }

  public var text: String { ([kind] + arguments).joined(separator: " ") }
}

/// A system's parameter and its value, as shown by the settings panel and the `set` command.
public struct ParameterSchema: Equatable, Sendable {
  public let name: String
  public let type: ValueType
  public let summary: String
  /// The allowed values in words, such as `100ms to 10s`.
  public let rangeText: String
  public let value: Value
  /// The allowed range of an integer, or of a duration in microseconds. Nil for other types.
  package let limits: ClosedRange<Int64>?
  /// How the parameter determines the number of nodes, if it does.
  public let sizing: Sizing?
  /// The heading that a large system lists the parameter under.
  public let group: String?
  let customLabel: String?

  /// Whether the value follows from the number of nodes, which is fixed for the whole run.
  public var isNodeCount: Bool { sizing?.uncountedNodes != nil }

  /// The name in plain words, such as `Write quorum`.
  public var label: String { customLabel ?? spelledOut(name).capitalizedFirst }

  public init(
    name: String, type: ValueType, summary: String, rangeText: String, value: Value,
    limits: ClosedRange<Int64>? = nil, sizing: Sizing? = nil, label: String? = nil, group: String? = nil
  ) {
    self.name = name
    self.type = type
    self.summary = summary
    self.rangeText = rangeText
    self.value = value
    self.limits = limits
    self.sizing = sizing
    self.group = group
    customLabel = label
  }

  /// Returns false if the value is an integer or duration outside `limits`. Doesn't check its type.
  package func isInRange(_ value: Value) -> Bool {
    guard let limits else { return true }
    return switch value {
    case .int(let number): limits.contains(Int64(number))
    case .time(let time): limits.contains(time.inMicroseconds)
    default: true
    }
  }
}

/// Everything about a system that commands, conditions and lessons can refer to by name.
///
/// A schema is available without running the system, so lessons can be validated against it. It's an
/// immutable class because schemas are passed around a lot, and each copy of a struct would retain about
/// thirty references.
public final class Schema: Sendable {
  public let description: SystemDescription
  /// The parameters with their default values. For a run's current values, see `World.parameters`.
  public let parameters: [ParameterSchema]
  public let requests: [Usage]
  /// The kinds of message that nodes send to each other, excluding client requests and replies.
  public let messageKinds: [String]
  public let timers: [String]
  /// The fields that each node exposes.
  public let nodeFields: [FieldSchema]
  /// The run-wide values that conditions can read: the built-in ones, the system's metrics, then its
  /// parameters.
  public let globals: [FieldSchema]
  /// The built-in tables, followed by the system's own.
  public let tables: [TableSchema]
  /// Whether the system supports the `corrupt` command.
  public let modelsCorruption: Bool
  /// Whether the system supports `crash ... torn`, which leaves the last disk write incomplete.
  public let modelsTornWrites: Bool
  public let guarantees: Guarantees
  /// Whether a write replaces the key's previous value. If not, a key holds a list of all its writes.
  public let keepsOnlyLastWrite: Bool
  /// Whether a read returns a single register's value, as opposed to several concurrent values.
  public let hasOrderedReads: Bool
  /// Whether the nodes are real programs instead of models.
  public let isExternal: Bool
  public let labels: Labels

  public init(
    description: SystemDescription, parameters: [ParameterSchema], requests: [Usage], messageKinds: [String],
    timers: [String], nodeFields: [FieldSchema], globals: [FieldSchema], tables: [TableSchema],
    modelsCorruption: Bool = false, modelsTornWrites: Bool = false,
    guarantees: Guarantees = Guarantees(), keepsOnlyLastWrite: Bool = true, hasOrderedReads: Bool = true,
    isExternal: Bool = false, labels: Labels = Labels()
  ) {
    self.description = description
    self.parameters = parameters
    self.requests = requests
    self.messageKinds = messageKinds
    self.timers = timers
    self.nodeFields = nodeFields
    self.globals = globals
    self.tables = tables
    self.modelsCorruption = modelsCorruption
    self.modelsTornWrites = modelsTornWrites
    self.guarantees = guarantees
    self.keepsOnlyLastWrite = keepsOnlyLastWrite
    self.hasOrderedReads = hasOrderedReads
    self.isExternal = isExternal
    self.labels = (isExternal ? .verbatim : labels).including(parameters)
  }

  /// Every kind of message in a run: those between nodes, then the kinds of request, then `reply`.
  public var allMessageKinds: [String] { messageKinds + requests.map(\.kind) + ["reply"] }
}

/// A system's metadata: its name, its sources, its default participants, and hints for drawing it.
public struct SystemDescription: Equatable, Sendable {
  /// The identifier that users type, in kebab case: `heartbeat-failover`.
  public let name: String
  /// The version of the system's behavior. Increment it whenever the same seed and commands would produce a
  /// different run.
  public let version: Int
  public let title: String
  public let summary: String
  /// The papers or documentation that the model is based on.
  public let sources: [String]
  /// What the model leaves out, in one sentence.
  public let omissions: String
  /// The file to read first, relative to `Sources/Models`. It's nil if the nodes aren't one of our models.
  public let algorithmFile: String?
  /// The names of the default nodes.
  public let nodes: [String]
  /// Names for the nodes of a larger run, if the default ones follow no pattern.
  public let spareNames: [String]
  /// The other lists of nodes that a scenario may give.
  public let accepts: AcceptedNodes
  /// The default clients.
  public let clients: [Client]
  /// Sample requests, such as `read greeting`. They're suggested to users and used to generate workloads.
  public let examples: [String]
  /// The node field that holds the epoch or term, if any. It determines the node's color.
  public let epochField: String?
  /// The value of a leader's `role` field, such as `primary`, or nil if the system has no leader.
  public let leaderRole: String?
  /// The node field, such as a log, to draw as a single row on each node's card in the cluster diagram.
  public let stripField: String?

  /// The name of a quantity whose total is the same in every consistent snapshot, such as `coins`.
  ///
  /// It must name both a node field and a kind of message whose first value is the amount in transit.
  public let conservedQuantity: String?

  /// The index of the first node that takes part in majority votes, or nil if the system doesn't vote.
  /// Every node with a higher index votes too.
  public let firstVoter: Int?
  /// How many nodes, counting from the first, store replicas of the data. Nil if they all do.
  public let replicaCount: Int?

  public init(
    name: String, version: Int, title: String, summary: String, sources: [String], omissions: String,
    algorithmFile: String? = nil, nodes: [String], spareNames: [String] = [],
    accepts: AcceptedNodes = .anyNames, clients: [Client] = [],
    examples: [String] = [], epochField: String? = nil, leaderRole: String? = nil, stripField: String? = nil,
    conservedQuantity: String? = nil, firstVoter: Int? = nil, replicaCount: Int? = nil
  ) {
    self.name = name
    self.version = version
    self.title = title
    self.summary = summary
    self.sources = sources
    self.omissions = omissions
    self.algorithmFile = algorithmFile
    self.examples = examples
    self.nodes = nodes
    self.spareNames = spareNames
    self.accepts = accepts
    self.clients = clients
    self.epochField = epochField
    self.leaderRole = leaderRole
    self.stripField = stripField
    self.conservedQuantity = conservedQuantity
    self.firstVoter = firstVoter
    self.replicaCount = replicaCount
  }
}
