/// The type of a field, a parameter or a condition.
public indirect enum ValueType: Hashable, Sendable {
  case bool, int, time, percent, number, text, node, clock, any
  /// One of these words, as in `role == primary`.
  case symbol([String])
  case list(ValueType)
}

/// A field that a condition can read, with its type and a sentence for `netsplit inspect`.
public struct FieldSchema: Equatable, Sendable {
  public let name: String
  public let type: ValueType
  public let sentence: String
  /// Whether only an observer who sees all nodes can know the field. Goals can use it, but the view of a
  /// single node never shows it.
  public let needsGlobalView: Bool
  /// What the field claims about other nodes; nil if it claims nothing.
  public let belief: Belief?
  public init(
    _ name: String, _ type: ValueType, _ sentence: String, god: Bool = false, believes belief: Belief? = nil
  ) {
    self.name = name
    self.type = type
    self.sentence = sentence
    needsGlobalView = god
    self.belief = belief
  }
}

/// A claim of a node about the world outside the node. It can be compared with the truth.
public enum Belief: Equatable, Sendable {
  /// The node that the field names is up, and has this word in its field `role`.
  case role(String)
  /// No node has a later value in its field of the same name.
  case latest
}

/// A table that a condition can read. `World.rows(of:)` returns the values of a row in the order of `fields`.
public struct TableSchema: Equatable, Sendable {
  public let name: String
  public let sentence: String
  public let fields: [FieldSchema]
  public init(_ name: String, _ sentence: String, _ fields: [FieldSchema]) {
    self.name = name
    self.sentence = sentence
    self.fields = fields
  }
  public func index(of field: String) -> Int? { fields.firstIndex { $0.name == field } }
}

/// The syntax of a request for the command `op`, such as `write KEY VALUE`.
public struct Usage: Equatable, Sendable {
  public let kind: String
  public let arguments: [String]
  public let sentence: String
  /// Whether a healthy system may refuse every such request, as a bank refuses to pay from an empty account.
  public let mayBeRefused: Bool
  public init(_ kind: String, _ arguments: [String] = [], _ sentence: String, mayBeRefused: Bool = false) {
    self.mayBeRefused = mayBeRefused
    self.kind = kind
    self.arguments = arguments
    self.sentence = sentence
  }
  public var text: String { ([kind] + arguments).joined(separator: " ") }
}

/// A parameter of a system, as the settings and the command `set` show it.
public struct ParameterSchema: Equatable, Sendable {
  public let name: String
  public let type: ValueType
  public let sentence: String
  /// The values that `set` accepts, in words: `100ms to 10s`.
  public let range: String
  public let value: Value
  /// The range of an integer, or of a time in microseconds; nil if the type sets the only limit.
  let limits: ClosedRange<Int64>?
  /// Whether it is the number of nodes, which stays the same for a whole run.
  public let isNodeCount: Bool
  public init(
    name: String, type: ValueType, sentence: String, range: String, value: Value,
    limits: ClosedRange<Int64>? = nil, isNodeCount: Bool = false
  ) {
    self.name = name
    self.type = type
    self.sentence = sentence
    self.range = range
    self.value = value
    self.limits = limits
    self.isNodeCount = isNodeCount
  }
  package func isInRange(_ value: Value) -> Bool {
    switch value {
    case .int(let number): limits?.contains(Int64(number)) ?? true
    case .time(let time): limits?.contains(time.inMicroseconds) ?? true
    default: true
    }
  }
}

/// Everything in a system that a text can name. Lessons are checked against it, so it is known without a run.
///
/// It never changes. It is a class because nearly every value of the program holds one, and each copy of such
/// a value would otherwise count some thirty references.
public final class Schema: Sendable {
  public let description: SystemDescription
  /// The parameters with their default values. `World.parameters` has the values of a run.
  public let parameters: [ParameterSchema]
  public let requests: [Usage]
  /// The kinds of message that nodes send to each other. Requests and replies are not included.
  public let messageKinds: [String]
  public let timers: [String]
  /// The fields of the nodes' inspections.
  public let nodeFields: [FieldSchema]
  /// Numbers of the whole run, which conditions read by their name alone.
  public let globals: [FieldSchema]
  public let tables: [TableSchema]
  public let series: [SeriesSchema]
  /// Whether the system defines damaged messages, and torn writes.
  public let hasDamage: Bool
  public let hasTornWrite: Bool
  public let guarantees: Guarantees
  /// Whether a key holds only its last write. If not, it holds the list of all its writes.
  public let keepsOnlyLastWrite: Bool
  /// Whether a read returns the value of one register.
  public let hasOrderedReads: Bool
  public init(
    description: SystemDescription, parameters: [ParameterSchema], requests: [Usage], messageKinds: [String],
    timers: [String],
    nodeFields: [FieldSchema], globals: [FieldSchema], tables: [TableSchema],
    series: [SeriesSchema] = [], hasDamage: Bool = false, hasTornWrite: Bool = false,
    guarantees: Guarantees = Guarantees(), keepsOnlyLastWrite: Bool = true, hasOrderedReads: Bool = true
  ) {
    self.description = description
    self.parameters = parameters
    self.requests = requests
    self.messageKinds = messageKinds
    self.timers = timers
    self.nodeFields = nodeFields
    self.globals = globals
    self.tables = tables
    self.series = series
    self.hasDamage = hasDamage
    self.hasTornWrite = hasTornWrite
    self.guarantees = guarantees
    self.keepsOnlyLastWrite = keepsOnlyLastWrite
    self.hasOrderedReads = hasOrderedReads
  }
  /// All kinds of message in a run: those between nodes, one for each kind of request, and `reply`.
  public var allMessageKinds: [String] { messageKinds + requests.map(\.kind) + ["reply"] }
}

/// How the screen arranges the nodes of a system.
public enum Shape: String, Sendable { case ring, row, tiers, regions, tree }

/// The description of a system: its name, its sources, and what the screen needs to show it.
public struct SystemDescription: Equatable, Sendable {
  /// Lower-case words with dashes, such as `heartbeat-failover`.
  public let name: String
  /// The version of the system's behaviour. It is raised when the same commands no longer give the same run.
  public let version: Int
  public let title: String
  public let summary: String
  public let sources: [String]
  /// One sentence on what the model leaves out.
  public let leftOut: String
  public let shape: Shape
  public let nodes: [String]
  public let clients: [Client]
  /// Operations that a newcomer would try, in the words of the system's requests.
  public let examples: [String]
  /// The field of a node that has its epoch or term. It decides the colour of the node.
  public let epoch: String?
  /// The value of the field `role` on a node that leads, such as `primary`; nil if no node leads.
  public let leader: String?
  /// The field that is drawn as a strip of marks, such as a log in one line.
  public let strip: String?
  /// What only messages move from node to node, such as `coins`: a field of the nodes, and a kind of message
  /// whose first value is the amount. So it can be counted at any snapshot of the system.
  public let conserved: String?
  /// The first of the nodes that decide by majority: they are this one and all after it. Nil if nobody votes.
  public let firstVoter: Int?
  /// How many nodes, counting from the first, store replicas of the data. Nil if they all do.
  public let replicaCount: Int?
  public init(
    name: String, version: Int, title: String, summary: String, sources: [String], leftOut: String,
    shape: Shape, nodes: [String], clients: [Client] = [], examples: [String] = [], epoch: String? = nil,
    leader: String? = nil, strip: String? = nil, conserved: String? = nil, firstVoter: Int? = nil,
    replicaCount: Int? = nil
  ) {
    self.name = name
    self.version = version
    self.title = title
    self.summary = summary
    self.sources = sources
    self.leftOut = leftOut
    self.shape = shape
    self.examples = examples
    self.nodes = nodes
    self.clients = clients
    self.epoch = epoch
    self.leader = leader
    self.strip = strip
    self.conserved = conserved
    self.firstVoter = firstVoter
    self.replicaCount = replicaCount
  }
}
