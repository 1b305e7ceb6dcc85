import Engine

/// A user's request. Its retries are identical.
struct Query: Sendable {
  /// Unique, and increasing with time, so a write's ID also serves as the version of the row it writes.
  let id: Int
  let endpoint: Int
  let row: Row
  /// Stands for the value of the shard key.
  let placement: Int
  /// For a read that checks on a write, the write's ID. Otherwise 0.
  var expectedVersion = 0
}

struct Row: Hashable, Sendable {
  let dataset: Int
  let number: Int
  /// Whether this is the copy that fan-out keeps in the readers' lists.
  var isCopy = false
}

struct Write: Sendable {
  let id: Int
  let row: Row
  /// In reads.
  let cost: Double
  /// Whether the write is refused if the row has been written before.
  var isConditional = false
}

enum Answer: Equatable, Sendable {
  /// The row's version, or 0 if it has never been written.
  case version(Int)
  case written, taken, waitingRoom
}

/// Which machines are up and which copy of each shard is the primary, according to the monitor.
struct ClusterMap: Equatable, Sendable {
  var isUp: [Bool]
  var primaries: [NodeID]
  /// How many times each shard has failed over.
  var epochs: [Int]

  init(_ deployment: Deployment) {
    isUp = deployment.machines.map { _ in true }
    primaries = deployment.shards.map { $0[0] }
    epochs = deployment.shards.map { _ in 0 }
  }

  /// Returns the nodes that are up, or all of them if none is.
  func preferred(_ nodes: [NodeID]) -> [NodeID] {
    let healthy = nodes.filter { isUp[$0.index] }
    return healthy.isEmpty ? nodes : healthy
  }
}

/// Any node in a design. Exactly one of its roles is set.
struct Machine: Node {
  typealias Request = Never

  /// A `tag` matches a response to its request.
  enum Message: NamedKinds {
    case request(Query)
    case response(tag: Int, Answer)
    case lookUp(tag: Int, Row)
    case miss(tag: Int)
    case fill(Row, version: Int)
    case invalidate(Row)
    case read(tag: Int, Row, cost: Double)
    case write(tag: Int, Write)
    case enqueue(tag: Int, Write, shard: Int)
    case append(epoch: Int, start: Int, [Write])
    case appended(epoch: Int, count: Int)
    case heartbeat(logEpoch: Int, logCount: Int, topologyVersion: Int)
    case topology(ClusterMap, version: Int)
  }

  enum Timer: Hashable, NamedKinds { case tick, line, heartbeat }

  static var fields: [NodeField<Machine>] { [] }

  private var monitor: HealthMonitor?
  private(set) var users: Users?
  private var web: WebServer?
  private var cache: Cache?
  private(set) var database: Database?
  private(set) var queue: JobQueue?
  private(set) var capacity = Capacity()
  private var topologyVersion = 0
  private let deployment: Deployment

  var disk: WriteLog? { database?.log }
  var topology: ClusterMap? { monitor?.topology }

  init(_ id: NodeID, in deployment: Deployment, log: WriteLog?) {
    self.deployment = deployment
    let region = deployment.region(of: id)
    switch deployment.machines[id.index].role {
    case .monitor: monitor = HealthMonitor(deployment)
    case .users: users = Users(id, deployment)
    case .web: web = WebServer(in: region, deployment)
    case .cache: cache = Cache(deployment)
    case .queue: queue = JobQueue(deployment)
    case .database(let shard): database = Database(id, shard: shard, deployment, log: log)
    }
  }

  mutating func start(_ io: inout Effects<Machine>) {
    if database?.isRecovering == true { topologyVersion = -1 }
    wake(.tick, &io)
    if monitor == nil { wake(.heartbeat, &io) }
  }

  mutating func inheritStatistics(from previous: Machine) { capacity.demand = previous.capacity.demand }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Machine>) {
    switch timer {
    case .tick:
      monitor?.tick(&io)
      users?.tick(&io)
      database?.tick(&io)
      queue?.tick(&capacity, &io)
    case .line: if let next = capacity.next(&io) { handle(next.message, from: next.sender, &io) }
    case .heartbeat:
      io.send(
        .heartbeat(logEpoch: disk?.epoch ?? 0, logCount: disk?.count ?? 0, topologyVersion: topologyVersion),
        to: Deployment.monitor)
      io.setTimer(.heartbeat, after: .milliseconds(250))
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    let work: Int64
    switch message {
    case .request(let query):
      // The waiting room is in front of the web servers, so it takes none of their capacity.
      guard web?.admits(query, at: io.monotonic) == true else {
        return io.send(.response(tag: query.id, .waitingRoom), to: sender)
      }
      work = deployment.work(1, at: Hardware.webRate)
    case .lookUp: work = deployment.work(1, at: Hardware.cacheRate)
    case .read(_, _, let cost): work = deployment.work(cost, at: Hardware.databaseRate)
    case .write(_, let write): work = deployment.work(write.cost, at: Hardware.databaseRate)
    default: return handle(message, from: sender, &io)
    }
    if capacity.admit(message, from: sender, work: work, &io) { handle(message, from: sender, &io) }
  }

  private mutating func handle(_ message: Message, from sender: NodeID, _ io: inout Effects<Machine>) {
    if case .topology(let topology, let version) = message {
      topologyVersion = version
      users?.adopt(topology)
      web?.adopt(topology)
      database?.adopt(topology)
      queue?.primaries = topology.primaries
      return
    }
    monitor?.receive(message, from: sender, &io)
    users?.receive(message, &io)
    web?.receive(message, from: sender, &io)
    cache?.receive(message, from: sender, &io)
    database?.receive(message, from: sender, &capacity, &io)
    queue?.receive(message, from: sender, &io)
  }
}

/// A candidate's design as a system that the engine can run.
struct DesignedSystem: System {
  static let description = SystemDescription(
    name: "candidate-design", version: 1, title: "A candidate's design",
    summary: "Web servers, caches, a queue and a sharded database, in several regions.", sources: [],
    omissions: "Transactions across shards, resharding, bandwidth, and failures of the health monitor.",
    nodes: ["monitor"])
  static var latency: Duration { .milliseconds(1) }

  var deployment: Deployment?

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<WriteLog?>) -> Machine {
    guard let deployment else { preconditionFailure("a design needs a deployment before it can run") }
    if case .restart(let log) = power { return Machine(id, in: deployment, log: log) }
    return Machine(id, in: deployment, log: nil)
  }

  func reconfigure(_ node: inout Machine) {}
}
