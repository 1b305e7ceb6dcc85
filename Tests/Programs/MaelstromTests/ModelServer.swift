import Engine
import Maelstrom

/// A single server that implements every workload correctly.
struct ModelServer {
  let workload: Workload
  private var elements: [JSON] = []
  private var counter = 0
  private var values: [JSON: JSON] = [:]
  private var logs: [String: [JSON]] = [:]
  private var commits: [String: JSON] = [:]
  private var store = Service(named: "lin-kv")
  private var random = Random(seed: 0, stream: "unused")

  init(_ workload: Workload) { self.workload = workload }

  mutating func serve(_ request: JSON) -> JSON? {
    if workload == .linKV { return store?.handle(request, from: "n0", random: &random) }
    var reply = workload == .kafka ? serveLog(request) : fields(for: request)
    reply["type"] = .string((request["type"]?.string ?? "") + "_ok")
    return reply
  }

  private mutating func fields(for request: JSON) -> JSON {
    switch request["type"]?.string {
    case "echo": return ["echo": request["echo"] ?? .null]
    case "generate":
      counter += 1
      return ["id": .int(counter)]
    case "read" where workload == .broadcast: return ["messages": .array(elements)]
    case "read": return ["value": workload == .gSet ? .array(elements) : .int(counter)]
    case "txn": return ["txn": .array((request["txn"]?.array ?? []).map { run($0) })]
    default:
      counter += request["delta"]?.int ?? 0
      elements += [request["message"], request["element"]].compactMap { $0 }
      return [:]
    }
  }

  private mutating func run(_ step: JSON) -> JSON {
    guard let key = step[1], let value = step[2] else { return step }
    if step[0] == "r" { return ["r", key, values[key] ?? .null] }
    values[key] = step[0] == "w" ? value : .array((values[key]?.array ?? []) + [value])
    return step
  }

  /// Serves kafka with gaps between the offsets and short polls, both of which are allowed.
  private mutating func serveLog(_ request: JSON) -> JSON {
    let offsets = request["offsets"]?.object ?? [:]
    switch request["type"]?.string {
    case "send":
      counter += 2
      logs[request["key"]?.string ?? "", default: []].append([.int(counter), request["msg"] ?? .null])
      return ["offset": .int(counter)]
    case "poll":
      var messages: JSON = [:]
      for (key, start) in offsets {
        messages[key] = logs[key].map { log in
          .array(Array(log.filter { $0[0]?.int ?? 0 >= start.int ?? 0 }.prefix(3)))
        }
      }
      return ["msgs": messages]
    case "commit_offsets":
      commits.merge(offsets) { _, new in new }
      return [:]
    default: return ["offsets": .object(commits)]
    }
  }
}

/// Runs generated requests against model servers, with overlapping operations and occasional timeouts.
struct GeneratedRun {
  /// Where a client's operation is: on its way to the server, or on its way back.
  private enum Progress {
    case sent(Int)
    case served(Int, reply: JSON?)
  }

  private(set) var run: ScriptedRun
  private var servers: [ModelServer]
  private var generator: RequestGenerator
  private var random: Random
  private var clients: [Progress?] = [nil, nil, nil]

  /// - Parameter isReplicated: Whether the nodes share one state, as they should.
  init(_ workload: Workload, seed: UInt64, isReplicated: Bool = true, options: WorkloadOptions = .init()) {
    run = ScriptedRun(workload)
    servers = Array(repeating: ModelServer(workload), count: isReplicated ? 1 : clients.count)
    generator = RequestGenerator(workload, options: options, clientCount: clients.count, seed: seed)
    random = Random(seed: seed, stream: "schedule")
    while run.history.count < 200 { advance(Int(random.below(Int64(clients.count)))) }
    for client in clients.indices {
      while clients[client] != nil { advance(client) }
    }
    run.startFinalPhase()
    for client in clients.indices {
      while let words = generator.nextFinal(for: client) {
        let number = run.invoke(words, at: client)
        finish(number, with: serve(number, for: client), for: client)
      }
    }
  }

  private mutating func advance(_ client: Int) {
    switch clients[client] {
    case nil: clients[client] = .sent(run.invoke(generator.next(for: client), at: client))
    case .sent(let number):
      let isRequestLost = random.below(20) == 0
      clients[client] = .served(number, reply: isRequestLost ? nil : serve(number, for: client))
    case .served(let number, let reply):
      let isReplyLost = random.below(20) == 0
      finish(number, with: isReplyLost ? nil : reply, for: client)
      clients[client] = nil
    }
  }

  private mutating func serve(_ number: Int, for client: Int) -> JSON? {
    run.workload.request(from: run.history[number].words).flatMap {
      servers[client % servers.count].serve($0)
    }
  }

  private mutating func finish(_ number: Int, with reply: JSON?, for client: Int) {
    run.finish(number, with: reply)
    generator.observe(run.history[number], by: client)
  }
}
