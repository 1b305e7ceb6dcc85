import Engine
import Maelstrom

/// The system whose nodes are the learner's program and Maelstrom's services.
package struct ProgramSystem: System {
  package typealias Process = ProgramNode

  let context: ClusterContext

  /// Creates a system with no nodes. The engine only uses it to look up default settings, and we have none.
  package init() {
    let setup = Setup(seed: 0, roster: Roster(nodes: []))
    self.init(ClusterOptions(workload: .echo), setup: setup, table: BehaviorTable(program: nil))
  }

  init(_ options: ClusterOptions, setup: Setup, table: BehaviorTable) {
    context = ClusterContext(options: options, setup: setup, table: table)
  }

  package var options: ClusterOptions { context.options }
  /// See `ProgramCluster.isRepeatable`.
  package var isRepeatable: Bool { context.table.isRepeatable }
  /// Whether there's a program to run, as opposed to only its recorded output.
  package var hasProgram: Bool { context.table.hasProgram }
  /// See `ProgramCluster.interrupt`.
  package func interrupt() { context.table.interrupt() }

  package static let description: SystemDescription = makeDescription(of: ClusterOptions(workload: .echo))
  package static let isExternal = true
  /// A node could have died at any time since its last message, and no other node would know the difference.
  package static let tornWrite: TornWrite<ProgramNode>? = { disk, _ in
    disk.origin.history.map { ProgramNode.Disk(origin: .torn(from: $0)) } ?? disk
  }

  private static func makeDescription(of options: ClusterOptions) -> SystemDescription {
    let workload = options.workload
    let roster = options.roster
    return SystemDescription(
      name: workload.systemName, version: 1, title: "Your \(workload.rawValue) node",
      summary: workload.summary,
      sources: ["Kingsbury, Maelstrom, github.com/jepsen-io/maelstrom"],
      omissions:
        "the time that computing and disks take, half-finished writes, fsync, and jumps of the wall clock",
      nodes: roster.nodes,
      clients: roster.clients, examples: workload.sampleRequests.map { $0.replacing("$n", with: "1") },
      replicaCount: options.nodeCount)
  }

  static func schema(of options: ClusterOptions) -> Schema {
    Schema.of(Self.self, description: makeDescription(of: options), requests: options.workload.usages)
  }

  package var runSchema: Schema { Self.schema(of: options) }

  package var networkModel: NetworkModel {
    NetworkModel(delay: options.delay, hasDirectClients: true, services: context.services)
  }

  package func parseRequest(_ words: [Word]) -> ProgramNode.Request? {
    options.workload.request(from: words).map(ProgramNode.Request.init(body:))
  }

  package static func customPayload(of message: ProgramNode.Message) -> Payload? {
    Payload(body: message.body)
  }

  package func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<ProgramNode.Disk>) -> ProgramNode {
    switch power {
    case .first: ProgramNode(id, context: context, disk: .new)
    case .restart(let disk): ProgramNode(id, context: context, disk: disk.origin)
    case .wiped: ProgramNode(id, context: context, disk: .wiped)
    }
  }

  package func reconfigure(_ node: inout ProgramNode) {}
}

/// What all the nodes of one run share.
final class ClusterContext: Sendable, CustomReflectable {
  let options: ClusterOptions
  let setup: Setup
  let table: BehaviorTable
  let services: [NodeID]
  /// The names of the nodes that run the program.
  let nodeNames: [String]
  /// The nodes, services and clients by name.
  let ids: [String: NodeID]

  init(options: ClusterOptions, setup: Setup, table: BehaviorTable) {
    self.options = options
    self.setup = setup
    self.table = table
    let roster = setup.roster
    services = Service.names.compactMap { roster.nodes.firstIndex(of: $0).map(NodeID.init) }
    nodeNames = roster.nodes.filter { !Service.names.contains($0) }
    ids = Dictionary(zip(roster.names, roster.ids)) { first, _ in first }
  }

  /// The engine measures a node by reflection, which mustn't wander into the shared table.
  var customMirror: Mirror { Mirror(self, children: []) }
}

extension SystemEntry {
  init(_ options: ClusterOptions, table: BehaviorTable) {
    let outputLog = ClusterOutputLog(settings: options.words, table: table)
    self.init(schema: ProgramSystem.schema(of: options), outputLog: outputLog) { setup in
      Simulation(ProgramSystem(options, setup: setup, table: table), setup: setup)
    }
  }
}

extension Workload {
  /// The name of the workload's system. It needs a prefix because `kafka` is also a built-in system.
  package var systemName: String { "own-\(rawValue)" }
}

extension Payload {
  /// Describes a message by its type and fields. The message IDs say the least, so they go last.
  init(body: JSON) {
    let idKeys = ["msg_id", "in_reply_to"]
    let type = body["type"]?.string
    let fields = body.members.filter { !idKeys.contains($0.key) && ($0.key != "type" || type == nil) }
    let ids = idKeys.compactMap { key in body[key].map { (key: key, value: $0) } }
    let parts = (fields.prefix(30) + ids).map {
      Part(printableExcerpt(of: $0.key, limit: 40), Value($0.value))
    }
    self.init(printableExcerpt(of: type ?? "message", limit: 40), parts)
  }
}

extension Value {
  /// Converts JSON for display. Anything but a scalar becomes an excerpt of its text.
  init(_ json: JSON) {
    switch json {
    case .bool(let flag): self = .bool(flag)
    case .int(let number): self = .int(number)
    case .string(let text): self = .text(printableExcerpt(of: text))
    case .null, .number, .array, .object: self = .text(printableExcerpt(of: json.text))
    }
  }
}
