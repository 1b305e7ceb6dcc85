import Engine
import Figures

extension Bigtable: Narrated {
  // MARK: Impact

  static let indicators: [Indicator<Self>] = [
    .time("down for") { run -> [String] in
      let assignments = TabletAssignments(run)
      let offline = assignments.offline
      let unreachable = assignments.unreachable
      return (assignments.unwritable + unreachable).map { tablet in
        if offline.contains(tablet) { return "offline" }
        return unreachable.contains(tablet) ? "out of the clients' reach" : "read-only"
      }.uniqued()
    } sentence: { cost, _ in
      "Tablets were \(alternatives(cost.subjects)) \(cost.forHowLong)."
    },
    .failedRequests { writes, run in
      let stored = run.replicas.storedTablets
      return writes.count { write in stored.contains { $0.timestamps[write.number] != nil } }
    },
    .staleReads,
    .delayedRequests(over: .milliseconds(100)),
  ]

  static func role(of node: NodeID, in run: Simulation<Self>) -> String? {
    if node == chubby { return "kept the tablet servers' locks" }
    if node == gfs { return "stored every tablet's log" }
    guard tabletServers.contains(node), let served = run.replicas[node.index].process?.serving else {
      return nil
    }
    return served.isEmpty ? "had no tablets" : "served \(rowList(served.map(\.index)))"
  }

  private static func rowList(_ indices: [Int]) -> String {
    indices.count == tablets.count ? "all the rows" : "rows \(listed(indices.sorted().map { tablets[$0] }))"
  }

  // MARK: What if

  /// A server and Chubby have to agree on how long a lease that has already begun will last.
  static let startupSettings = ["lease"]

  static let safeguards = [
    Safeguard(
      "A 1 s lease", set: "lease 1s",
      tradeoff: "A dead server's tablets move sooner, but a brief pause costs a healthy server its lock.",
      lesson: "bigtable"),
    Safeguard(
      "A 10 s lease", set: "lease 10s",
      tradeoff: "Servers ride out a longer gap in renewals, but a dead one's tablets are offline for longer.",
      lesson: "bigtable"),
  ]

  static let defenses = [
    Defense(
      "Servers didn't check their locks", set: "check off",
      measuredBy: [
        "stale reads", HistoryGuarantee.staleReads.summary, HistoryGuarantee.lostAcked.summary,
        HistoryGuarantee.linearizable.summary,
      ],
      credit: "A server that had lost its lock stopped serving, so no tablet had two servers.",
      lesson: "bigtable")
  ]

  private static let freshness = Remedy(
    Safeguard(
      "Checking the lock", set: "check on",
      tradeoff:
        "A server stops serving as soon as its lease runs out, so the table is only as available as Chubby.",
      lesson: "bigtable"),
    Safeguard(
      "Keeping tombstones", set: "tombstones on",
      tradeoff:
        "A tombstone goes on hiding the older SSTables' values, but takes space until a major compaction.",
      lesson: "bigtable"),
    lesson: "bigtable")

  private static let storage = Remedy(
    limit: "Tablet servers keep nothing on their own disks, so everything depends on GFS.", lesson: "gfs")

  private static let dependencies = Remedy(
    limit: "The real Chubby and GFS are replicated, so they outlast the loss of a machine.",
    lesson: "bigtable")

  // MARK: How

  static let concerns: [Concern<Self>] = [
    .invariant("every write in a memtable is also in the commit log or has been flushed", remedy: storage) {
      _ in
      Symptom("A memtable held writes that were missing from the log in GFS, so a crash would lose them.")
    },
    .lostWrites(remedy: storage, holders: holders),
    .staleReads(remedy: freshness),
    .linearizability(remedy: freshness),
    .condition(
      "tablets are offline", .stuck, lasting: .milliseconds(100),
      remedy: Remedy(
        limit: "A tablet has one server at a time, so it's offline until another has replayed its log.",
        lesson: "bigtable"), report: outage,
      recovery: { _, _ in "Every tablet was being served again." }),
    .condition("a server has a stale tablet", .notable) { run in
      let ids = TabletAssignments(run).staleOwners.filter { run.condition(of: $0) == .up }
      guard !ids.isEmpty else { return nil }
      return Symptom(
        "\(run.names(ids)) still claimed rows that had been given to another server.",
        now: "Rows that have moved are still claimed by \(run.names(ids)).", about: ids)
    },
    .condition("the master isn't needed", .notable, lasting: .milliseconds(100)) { run in
      let isAway =
        run.condition(of: master) != .up || run.node(master).slowdown > 1
        || run.condition(of: chubby) == .up && !tabletServers.contains { run.canTalk(master, $0) }
      guard isAway, TabletAssignments(run).offline.isEmpty else { return nil }
      return Symptom("The master only assigns tablets, so reads and writes didn't need it.", about: [master])
    },
    .condition(
      "servers can't reach a service", .degraded, lasting: .milliseconds(100), remedy: dependencies,
      report: missingServices),
    .harmlessClockJump("Leases here use a monotonic clock, so the time of day makes no difference."),
    .condition("a request's path is impaired", .notable, lasting: .milliseconds(100), report: impairedPath),
  ]

  @Sendable private static func impairedPath(in run: Simulation<Self>) -> Symptom? {
    let entries = run.roster.ids.filter(run.roster.isClient).map { ($0, run.server(of: $0)) }
    let active = tabletServers.filter { run.canSend("renew", from: $0, to: chubby, reply: "renewed") }
    let hops = active.flatMap { id in active.map { (id, $0) } }
    let cut = hops.first { !run.canTalk($0, $1) }.map { "\(run.name($0)) couldn't talk to \(run.name($1))" }
    if let fault = run.impairment(on: entries + hops) ?? cut {
      return Symptom("A request has to get to the one server that has its row, and \(fault).")
    }
    if let fault = run.impairment(on: active.map { ($0, gfs) }) {
      return Symptom("Every write waits for the log in GFS, and \(fault).")
    }
    return run.impairment(on: active.map { ($0, chubby) }).map {
      Symptom("Requests don't go through Chubby, but lock renewals do, and \($0).")
    }
  }

  @Sendable private static func missingServices(in run: Simulation<Self>) -> Symptom? {
    let needs = [
      (service: gfs, goal: "complete a write", kind: "log", reply: "logged"),
      (service: chubby, goal: "renew a lock", kind: "renew", reply: "renewed"),
    ]
    let running = tabletServers.filter { run.condition(of: $0) == .up }
    for server in running {
      let unmet = needs.filter { !run.canSend($0.kind, from: server, to: $0.service, reply: $0.reply) }
      guard !unmet.isEmpty else { continue }
      let ids = running.filter { id in
        unmet.allSatisfy { !run.canSend($0.kind, from: id, to: $0.service, reply: $0.reply) }
      }
      let services = alternatives(unmet.map { run.name($0.service) })
      return Symptom(
        "\(run.names(ids)) couldn't talk to \(services), and so couldn't \(alternatives(unmet.map(\.goal))).",
        now: "\(run.names(ids)) can't talk to \(services).", about: ids, stage: unmet.count)
    }
    return nil
  }

  @Sendable private static func outage(in run: Simulation<Self>) -> Symptom? {
    let assignments = TabletAssignments(run)
    let offline = assignments.offline
    guard !offline.isEmpty else { return nil }
    let rows = rowList(offline)
    let now = "\(rows.capitalizedFirst) are offline."
    if let stopped = run.stoppedClause(for: [chubby]) {
      return Symptom("No server may serve a tablet without a lock, and \(stopped).", now: now, stage: 1)
    }
    let locks = run.replicas.disk(of: chubby).locks
    let absent = offline.map { assignments.owners[$0].server }.uniqued().filter {
      run.condition(of: $0) != .up && locks[$0.index].isHeld
    }
    // Until an absent owner's lock expires, it makes no difference whether another server is ready.
    let callers = absent.isEmpty ? tabletServers : []
    if let obstacle = run.callObstacles(from: callers, to: [chubby, master, gfs])
      ?? run.callObstacles(from: chubby, to: [master])
    {
      return Symptom("Nobody could take over \(rows), because \(obstacle).", now: now, stage: 1)
    }
    let wait =
      absent.isEmpty
      ? "had to wait for a server with a lock to load them"
      : "couldn't move while \(run.names(absent)) still held a lock"
    return Symptom("\(rows.capitalizedFirst) \(wait).", now: now)
  }

  @Sendable private static func holders(of write: Operation, in run: Simulation<Self>) -> [NodeID] {
    guard case .write(let cell, let value) = Request(words: write.words) else { return [] }
    return run.replicas.filter { replica in
      let versions = replica.process?.serving.flatMap { $0.memtable + $0.files.sstables.joined() } ?? []
      return versions.contains { $0.cell == cell && $0.value == value }
    }.map(\.id)
  }

  static func summary(of run: Simulation<Self>) -> String? {
    let assignments = TabletAssignments(run)
    guard assignments.offline.isEmpty else { return nil }
    let owners = tabletServers.filter { assignments.owners.map(\.server).contains($0) }
    return "The \(tablets.count) tablets are assigned to \(run.names(owners))."
  }

  static func phrase(for request: Operation) -> String? {
    switch Request(words: request.words) {
    case .read(let cell, let timestamp):
      "read \"\(cell)\"" + (timestamp.map { " as of timestamp \($0)" } ?? "")
    case .scan(let row): "scan the row \"\(row)\""
    case .write(let cell, let value): value.map { "set \"\(cell)\" to \($0)" } ?? "delete \"\(cell)\""
    case .compact(.minor, let row): "flush the memtable for \"\(row)\""
    case .compact(.merging, let row): "merge the newest SSTables for \"\(row)\""
    case .compact(.major, let row): "merge all the SSTables for \"\(row)\""
    case nil: nil
    }
  }
}
