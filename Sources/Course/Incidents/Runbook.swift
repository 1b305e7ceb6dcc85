import Engine

/// What an operator can do to each service. Apart from an author's additions, it's the same in every
/// incident, and never touches a fault.
///
/// Times are compressed: a change of configuration takes seconds, and new hardware takes most of a minute.
struct Runbook {
  /// What an alert or an incident adds.
  struct Additions: Sendable {
    var actions: [(service: String, action: Action)] = []
    /// What a rollback does, besides undoing the deployer's latest release.
    var rollback = Timeline()
  }

  /// A setting's alternatives share a summary, which says what it does when it's on. The keys are action ids.
  static let consequencesOfTurningOff = [
    "admit 100": "No requests are shed.",
    "block nobody": "No customer is blocked.",
    "coalesce off": "Every miss sends its own query, even for the same key.",
    "dead letters off": "An order that always fails is delivered again forever.",
    "drain none": "No server is drained.",
    "fail open off": "If no server passes its health check, every request fails.",
    "idempotency keys off": "A charge that's retried can bill the customer twice.",
    "ordered off": "Events are delivered in parallel, and can finish in any order.",
    "rate limit off": "One customer can send any number of requests.",
    "replication async": "A failover can lose writes that were already confirmed.",
    "retry budget off": "Retries can multiply the load on a struggling database.",
    "skip expired off": "The databases run even the queries whose callers have given up.",
    "warm off": "The cache loads a product only after a miss.",
  ]

  private let world: any World
  private let additions: Additions
  private let parser: CommandText

  init(_ world: any World, adding additions: Additions) {
    self.world = world
    self.additions = additions
    parser = CommandText(roster: world.roster, schema: world.schema)
  }

  /// Every action, once each.
  var all: [Action] {
    var seen: Set<String> = []
    var roles: Set<Substring> = []
    return world.roster.nodes.flatMap { actions(for: $0, isFirstOfRole: roles.insert(role(of: $0)).inserted) }
      .filter { seen.insert($0.id).inserted }
  }

  /// Returns the ids that are never on offer.
  func unknown(among ids: [String]) -> [String] {
    let known = all.map(\.id)
    return ids.filter { !Self.isOffered($0, among: known) }
  }

  /// Returns whether an action is ever on offer. Any customer can become a top talker.
  static func isOffered(_ id: String, among known: [String]) -> Bool {
    known.contains(id) || id.wholeMatch(of: #/block \d+/#) != nil
  }

  /// - Parameter isFirstOfRole: False to leave out the long lists that a fleet's servers have in common.
  func actions(for service: String, isFirstOfRole: Bool = true) -> [Action] {
    func shared(_ groups: @autoclosure () -> [[Action]]) -> [[Action]] { isFirstOfRole ? groups() : [] }
    let groups: [[Action]] =
      switch role(of: service) {
      case "lb": [restart(service, "Every request to it fails until it's back.")] + shared(balancerActions)
      case "web": [restart(service, "Its requests fail.", fleet: "web"), drain(service)] + shared(webActions)
      case "deployer": [rollback, flagOff]
      case "cache": [restart(service, "It comes back empty.")] + shared(cacheActions)
      case "db":
        [restart(service, "It drops its queue, and is down meanwhile.", seconds: 10), promote(service)]
          + shared(databaseActions)
      case "queue": [restart(service, "Unfinished events are delivered again.")] + queueActions
      case "worker":
        [restart(service, "Its orders are delivered again.", fleet: "worker")]
          + shared(workerActions + paymentActions)
      // The provider is another company, so only the way that we call it can change.
      case "payments": paymentActions
      case "relay", "redis", "controller": [restart(service, "Its work stops meanwhile.")]
      default: []
      }
    let own = additions.actions.filter { $0.service == service }.map(\.action)
    let actions = own + groups.joined()
    // An author's action is often the fix, so its place in the list mustn't single it out.
    return own.isEmpty ? actions : actions.sorted { $0.group < $1.group }
  }

  // MARK: By role

  private func role(of service: String) -> Substring { service.prefix { !$0.isNumber } }

  private func nodes(_ prefix: String) -> [String] { world.roster.nodes.filter { $0.hasPrefix(prefix) } }

  /// The web servers that are in service. The parameter is a limit, which can exceed the size of the fleet.
  var webServers: [String] { Array(nodes("web").prefix(world.count("in_service"))) }

  private var rollback: [Action] {
    var steps = timeline(nodes("deployer").isEmpty ? [] : [(5, request("rollback"))])
    steps.entries += additions.rollback.entries
    guard !steps.entries.isEmpty else { return [] }
    let summary = "Undoes the latest release or configuration. Code needs a rolling restart."
    return [
      Action("rollback", "Roll back the latest release", summary: summary, risk: .precaution, steps: steps)
    ]
  }

  private var flagOff: [Action] {
    once(
      "flag off", "Turn the feature flag off", [(3, request("flag off"))], risk: .precaution,
      "Disables any code that's behind the flag, without a restart.")
  }

  private var balancerActions: [[Action]] {
    let topTalkers: [String] = (world.rows(of: "top_talkers") ?? []).reduce(into: []) { ids, row in
      if case .int(let id) = row[1], !ids.contains("\(id)") { ids.append("\(id)") }
    }
    return [
      setting(
        "admit", "Admit requests", "admit", ["5", "25", "50", "75", "100"], unit: "%", seconds: 2,
        "Sheds load: the rest of the requests fail at once."),
      safeguard(
        "rate limit", "Rate limit per customer", "limiter", ["off=unlimited", "on=bucket"],
        "Caps each customer's requests per second, whatever they cost."),
      setting(
        "block", "Block a top talker", "blocked", ["nobody=0"] + topTalkers, risks: (.ordinary, .disruptive),
        hasTargets: true,
        "Refuses every request from one customer."
      ).map { $0.setting?.isTargeted == true ? $0.destroying("customer \($0.choice ?? "")") : $0 },
      setting(
        "health check", "Health check", "health_check", ["shallow", "deep"],
        "A shallow check only pings a server. A deep one also runs a query."),
      setting(
        "fail open", "Fail open", "health_fail_open", Self.offOn,
        "Uses every listed server when none passes its health check."),
      once(
        "refresh list", "Refresh the server list", [(5, "set list_refresh 0s")],
        "Has the load balancer ask service discovery for the web servers."),
    ]
  }

  private var webActions: [[Action]] {
    let counts = nodes("web").indices.suffix(4).map { "\($0 + 1)" }
    return [
      rollback,
      setting(
        "servers", "Web servers", "in_service", counts, current: "\(webServers.count)", seconds: 20,
        "Resizes the fleet. New servers get the current release."),
      setting(
        "tries", "Tries per request", "web_tries", ["1", "2", "3"],
        "More tries hide brief failures, but multiply the load in long ones."),
      safeguard(
        "retry budget", "Retry budget", "retry_budget", Self.offOn,
        "Limits retries to a tenth of the requests."),
      setting(
        "backoff", "Backoff", "backoff", ["0s", "20ms", "500ms"],
        "The longest wait before a first retry. It doubles for each later one."),
      setting(
        "timeout", "Database timeout", "timeout", ["200ms", "500ms", "2s"],
        "How long a web server's thread waits for a query."),
    ]
  }

  private var cacheActions: [[Action]] {
    [
      once(
        "flush all", "Flush the cache", [(2, request("flush all"))], risk: .disruptive,
        "Deletes every key. The databases take the reads until it refills."
      ).map { $0.destroying(nodes("cache")[0]) },
      safeguard(
        "cache", "Use the cache", "caching", ["off=bypass", "on=aside"],
        "Without the cache, every product page queries a database."),
      setting(
        "warm", "Preload best sellers", "warm_keys", ["off=0", "on=300"],
        "Has the cache load the top 300 products by itself."),
      safeguard(
        "coalesce", "Coalesce misses", "coalesce", Self.offOn, seconds: 10,
        "Makes requests that miss the same key share one query."),
    ]
  }

  private var databaseActions: [[Action]] {
    let lagging = nodes(whose: "replica_lag") {
      if case .time(let lag) = $0 { lag > .seconds(1) } else { false }
    }
    return [
      setting(
        "db workers", "Database workers", "db_workers", ["4", "6"], seconds: 40,
        "How many queries each database runs at once."),
      safeguard(
        "skip expired", "Skip expired queries", "skip_expired", Self.offOn, seconds: 30,
        "Drops queued work that can't finish before its caller gives up."),
      setting(
        "read from", "Read from", "read_from", ["primary", "replicas=nearest"],
        "Which copies serve reads. Replicas take load off the primary."),
      setting(
        "replication", "Replication", "replication", ["async", "sync"],
        risks: (.unsafe, lagging.isEmpty ? .precaution : .disruptive),
        "Sync writes wait for a replica to store them. A failover can lose async ones."),
      once(
        "reconcile logs", "Reconcile the copies' logs", [(10, "set resubmit on"), (25, "set resubmit off")],
        "Compares the copies, and resubmits any writes that the primary lacks."),
    ]
  }

  private var queueActions: [[Action]] {
    [
      safeguard(
        "dead letters", "Dead-letter queue", "max_deliveries", ["off=0", "on=3"],
        "Sets an order aside after 3 failed deliveries, until a redrive."),
      once(
        "redrive", "Redrive the dead letters", [(3, request("redrive"))],
        "Puts every dead letter back on the queue."),
      setting(
        "ordered", "Deliver in order", "ordered", Self.offOn, seconds: 10,
        "Delivers one event at a time, so a stuck one blocks the rest."),
    ]
  }

  private var workerActions: [[Action]] {
    let restarts = nodes("worker").flatMap { [(43, "crash \($0)"), (45, "restart \($0)")] }
    return [
      setting(
        "worker threads", "Worker threads", "worker_threads", ["2", "4", "8"], seconds: 15,
        "How many orders each worker handles at once."),
      once(
        "hotfix workers", "Hotfix the workers", restarts + [(45, "set parser_fix on")], risk: .disruptive,
        "Ships an emergency patch, and restarts them all at once."
      ).map { $0.destroying("the workers' code") },
    ]
  }

  private var paymentActions: [[Action]] {
    [
      setting(
        "charge in", "Charge cards in", "charge_in", ["checkout", "worker"], seconds: 10,
        risks: (.disruptive, .ordinary), "In checkout, the customer waits for the payment provider."),
      setting(
        "payment timeout", "Payment timeout", "payment_timeout", ["1s", "3s", "10s"],
        "How long a thread waits for the payment provider."),
      safeguard(
        "idempotency keys", "Idempotency keys", "payment_keys", Self.offOn, seconds: 10,
        "Sends each charge with an ID that the provider remembers."),
      once(
        "refund duplicates", "Refund duplicate charges",
        [(10, "set refund_duplicates on"), (15, "set refund_duplicates off")], risk: .precaution,
        "Audits the provider's statement once, and refunds any extra charges."),
    ]
  }

  // MARK: Kinds of action

  private static let offOn = ["off", "on"]

  private func request(_ words: String) -> String { "op \(world.roster.clients[0].name) \(words)" }

  private func timeline(_ steps: [(Int, String)]) -> Timeline {
    Timeline(
      entries: steps.compactMap { second, text in
        (try? parser.parse(text)).map { Timeline.Entry(second: second, event: .command($0)) }
      })
  }

  private func once(
    _ id: String, _ title: String, _ steps: [(Int, String)], risk: Action.Risk = .ordinary, _ summary: String
  ) -> [Action] {
    [Action(id, title, summary: summary, risk: risk, steps: timeline(steps))]
  }

  /// - Parameter fleet: The kind of server that it is, if others like it take over its work.
  private func restart(_ service: String, _ effect: String, seconds: Int = 6, fleet: String? = nil)
    -> [Action]
  {
    var action = Action(
      "restart \(service)", "Restart \(service)", summary: "Kills the process. \(effect)",
      risk: fleet == nil ? .disruptive : .ordinary,
      steps: timeline([(1, "crash \(service)"), (seconds, "restart \(service)")]))
    action.group = "Restart"
    action.fleet = fleet
    if fleet != nil { action.server = service }
    return [fleet == nil ? action.destroying(service) : action]
  }

  /// Returns the nodes whose value for a field passes a test.
  private func nodes(whose field: String, _ matches: (Value) -> Bool) -> [String] {
    guard let column = world.schema.tables.first(where: { $0.name == "nodes" })?.index(of: field) else {
      return []
    }
    var columns = ColumnSet.none
    columns.insert(column)
    let rows = world.rows(of: "nodes", columns: columns) ?? []
    return zip(world.roster.nodes, rows).filter { matches($1[column]) }.map(\.0)
  }

  /// A failover is never free: the old primary has to stop serving before the new one starts.
  private func promote(_ database: String) -> [Action] {
    let shard = String(database.dropLast())
    let primaries = nodes(whose: "role") { $0 == .text("primary") }.filter { $0.hasPrefix(shard) }
    let others = primaries.filter { $0 != database }
    var action = Action(
      "promote \(database)", "Promote \(database)",
      summary: "Fails over. The shard stalls, and any unreplicated writes are lost.", risk: .disruptive,
      steps: timeline(others.map { (6, "freeze \($0) for 2s") } + [(8, request("promote \(database)"))]))
    action.setting = Action.Setting(
      name: shard, oldValue: others.first ?? primaries.first, newValue: database)
    action.casualty = others.first
    return [action]
  }

  private func drain(_ server: String) -> [Action] {
    setting(
      "drain", "Drain", "drain_web", ["none=0"] + zip(nodes("web"), 1...).map { "\($0)=\($1)" }, seconds: 3,
      "Sends a server no new requests. Draining another puts it back."
    ).filter { ["none", server].contains($0.choice) }.map { action in
      var step = action
      step.fleet = "web"
      if action.choice == server { step.server = server }
      return step
    }
  }

  /// Returns the actions for a setting whose first option is unsafe, and whose second is a precaution.
  private func safeguard(
    _ name: String, _ group: String, _ parameter: String, _ options: [String], seconds: Int = 5,
    _ summary: String
  ) -> [Action] {
    setting(name, group, parameter, options, seconds: seconds, risks: (.unsafe, .precaution), summary)
  }

  /// Returns an action for each option, which is a value of the parameter, or else `label=value`.
  ///
  /// - Parameter hasTargets: Whether each option after the first names a customer.
  private func setting(
    _ name: String, _ group: String, _ parameter: String, _ options: [String], unit: String = "",
    current: String? = nil, seconds: Int = 5,
    risks: (first: Action.Risk, rest: Action.Risk) = (.ordinary, .ordinary), hasTargets: Bool = false,
    _ summary: String
  ) -> [Action] {
    guard let value = world.global(parameter) else { return [] }
    let choices = options.map { $0.split(separator: "=") }.map { parts in
      (label: String(parts[0]), steps: timeline([(seconds, "set \(parameter) \(parts[parts.count - 1])")]))
    }
    let chosen = choices.first {
      $0.steps.entries.first?.event == .command(.set(parameter: parameter, to: value))
    }
    let oldValue = (current ?? chosen?.label ?? "\(value)") + unit
    return choices.enumerated().map { index, choice in
      var action = Action(
        "\(name) \(choice.label)", "\(group): \(choice.label)\(unit)", summary: summary,
        risk: index == 0 ? risks.first : risks.rest, steps: choice.steps)
      action.group = group
      action.choice = choice.label + unit
      action.setting = Action.Setting(
        name: parameter, oldValue: oldValue, newValue: choice.label + unit,
        isTargeted: hasTargets && index > 0)
      return action
    }
  }
}
