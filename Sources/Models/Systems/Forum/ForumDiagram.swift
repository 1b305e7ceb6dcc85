import Checkers
import Engine
import Figures

extension Forum: Illustrated {
  static func diagram(of run: Simulation<Forum>) -> Diagram {
    let scene = Scene(run)
    let captions = MessageCaptions { view in
      if case .ack = message(in: view) { .unlabeled } else { nil }
    }
    return Diagram(
      headlines: [scene.guaranteesHeadline, scene.replicasHeadline],
      ReplicaRows([scene.table], clients: scene.clients, prefersBoxes: true),
      messages: scene.adding(to: captions))
  }

  /// A key, and the write that a replica needs in order to be up to date.
  private struct Column {
    let key: String
    /// The value of the newest write.
    let value: String
    /// The newest write, or nil if it was acknowledged but is no longer on any disk.
    let write: Write?
  }

  /// What the replicas have, and what their clients have made of it.
  private struct Scene {
    @Boxed private var run: Simulation<Forum>
    private let recent: RecentRequests
    private let lostWrites: [Operation]
    /// Sorted by key.
    private let columns: [Column]
    private let anomalies: [SessionCheck.Anomaly]?
    private let chips: WriteChips

    init(_ run: Simulation<Forum>) {
      self.run = run
      recent = RecentRequests(run)
      lostWrites = run.lostWrites
      // A write that overlapped a surviving one doesn't count as lost, but may still be the newest.
      columns = Self.columns(stored: Forum.newestWrites(in: run), requests: lostWrites + recent.operations)
      anomalies = SessionCheck(run).anomalies
      let keys = Set(columns.map(\.key) + recent.operations.compactMap(\.key)).sorted()
      chips = WriteChips(
        run, holdings: run.replicas.map { $0.disk?.values.map(\.copy) ?? [] }, keys: keys)
    }

    /// Returns captions in which a batch is the chip of its last write.
    func adding(to captions: MessageCaptions) -> MessageCaptions {
      let applied = run.replicas.map { $0.disk?.applied ?? VersionVector() }
      return chips.adding(
        to: captions,
        cargo: { [chips] view in
          guard case .batch(let writes)? = Forum.message(in: view), let write = writes.last else {
            return nil
          }
          let isAwaited = applied[view.name.to.index][write.id.node] < write.id.number
          return Cargo(chips.chip(for: write.copy), operation: write.timestamp, isAwaited: isAwaited)
        })
    }

    private static func columns(stored: [Write], requests: [Operation]) -> [Column] {
      let acknowledged = requests.filter { $0.effect == .write && $0.isAcknowledged }
      return Set(stored.map(\.key) + acknowledged.compactMap(\.key)).sorted().map { key in
        let latest = acknowledged.filter { $0.key == key }.max { $0.number < $1.number }
        if let write = stored.first(where: { $0.key == key }), write.timestamp >= latest?.number ?? 0 {
          return Column(key: key, value: write.value, write: write)
        }
        return Column(key: key, value: latest?.input?.unquotedText ?? "", write: nil)
      }
    }

    var guaranteesHeadline: Headline {
      let broken = SessionCheck.guarantees.filter { anomalies?.map(\.guarantee).contains($0) == true }
      let isPartial = run.operationCount > SessionCheck.windowSize
      let headline = Headline(
        .part(broken.count, of: SessionCheck.guarantees.count), "session guarantees broken",
        detail: isPartial ? "in the last \(SessionCheck.windowSize) requests" : "",
        state: broken.isEmpty ? .normal : .bad)
      return anomalies == nil ? headline.unknown("too many repeated values") : headline
    }

    var replicasHeadline: Headline {
      let count = run.replicas.count { replica in columns.allSatisfy { isCurrent(replica, in: $0) } }
      var headline = Headline(count, ofReplicas: run.replicas.count, "replicas up to date", in: run)
      if !lostWrites.isEmpty {
        headline.detail = "\(counted(lostWrites.count, "acknowledged write")) lost"
        headline.state = .bad
      }
      return headline
    }

    var table: ReplicaTable {
      let title =
        run.system.delivery == .causal
        ? Caption("Causal delivery", or: "Causal") : Caption("Asynchronous replication", or: "Async")
      let names = columns.isEmpty ? ["value"] : columns.map { Caption($0.key) }
      let focus = columns.firstIndex { $0.key == recent.operations.last?.key } ?? 0
      var table = ReplicaTable(title, columns: .named(names, focus: focus), rows: run.replicas.map(row))
      table.namesLinks = false
      table.remark = latestAnomalyRemark ?? run.replicas.lazy.compactMap(waitingRemark).first ?? reuseRemark
      return table
    }

    var clients: [ReplicaRows.Party] {
      recent.clients(stale: recent.staleReads, lost: lostWrites, chips: chips).map { party in
        guard let operation = recent.operations.last(where: { $0.client == party.card.node }) else {
          return party
        }
        var party = party
        let dots = run.system.tokenScope == .off ? [] : token(sentWith: operation)?.dots ?? []
        if !dots.isEmpty {
          let text = dots.map(name).joined(separator: " ")
          party.card.lines.insert(Card.Line(Caption("sent token \(text)", or: "token \(text)", "")), at: 1)
        }
        return party
      }
    }

    private func token(sentWith operation: Operation) -> VersionVector? {
      for index in (operation.startTraceIndex..<run.traceCount).prefix(2) {
        if case .request(let request, _)? = run.content(ofRecord: index) { return request.token }
      }
      return nil
    }

    /// Names a write by its replica and number: `us:1`.
    private func name(of dot: Dot) -> String {
      "\(run.replicas.indices.contains(dot.node.index) ? run.roster.name(dot.node) : "?"):\(dot.number)"
    }

    private func isCurrent(_ replica: Replica<Server>, in column: Column) -> Bool {
      guard let write = column.write else { return false }
      return replica.disk?.write(to: column.key)?.timestamp == write.timestamp
    }

    /// Returns the ID of a column's newest write if the replica has applied a different write with that ID.
    private func reusedID(in column: Column, at replica: Replica<Server>) -> Dot? {
      guard let id = column.write?.id, let disk = replica.disk else { return nil }
      return disk.applied[id.node] >= id.number && !isCurrent(replica, in: column) ? id : nil
    }

    private func row(of replica: Replica<Server>) -> ReplicaTable.Row {
      let cells = columns.map { column -> ReplicaTable.Cell? in
        guard let write = replica.disk?.write(to: column.key) else { return nil }
        let chip = chips.chip(for: write.copy)
        let id = name(of: write.id)
        let caption = Caption(shortening: [[chip]], state: .muted).preferring("\(chip.text) \(id)")
        return ReplicaTable.Cell(
          caption.spoken(as: "\(write.value) (\(id))"), isSettled: isCurrent(replica, in: column))
      }
      let victim = run.witness(Overwrites.self).erasures.recent(on: replica.id, in: run)
      let erased = victim.map { Caption(erased: chips.chip(for: $0.copy), wasStored: $0.wasStored) }
      let lag = lagRemark(of: replica)
      return ReplicaTable.Row(
        Card(replica.id, ["replica"]), cells: cells,
        remark: heldBackRemark(of: replica) ?? erased?.followed(byLag: lag) ?? lag)
    }

    private func heldBackRemark(of replica: Replica<Server>) -> Caption? {
      guard let server = replica.process, let write = server.heldBack.first,
        let missing = server.missingWrite(before: write).map(name)
      else { return nil }
      return Caption(
        "◄ holds back \(write.key) until \(missing)", or: "◄ holds back \(write.key)", "◄ holds back",
        "holds",
        state: .waiting)
    }

    private func lagRemark(of replica: Replica<Server>) -> Caption? {
      let missing = columns.filter { !isCurrent(replica, in: $0) }
      guard let column = missing.first else { return nil }
      // An ID only identifies a write that still exists, and whose number hasn't been used twice.
      let id = reusedID(in: column, at: replica) == nil ? column.write?.id : nil
      let text =
        missing.count > 1 ? "behind on \(missing.count) keys" : "doesn't have \(id.map(name) ?? column.value)"
      // On its own, the word would seem to be about whichever value is next to it.
      let brief = missing.count == 1 && columns.count > 1 ? "\(column.key) stale" : "stale"
      return Caption("◄ \(brief)", or: brief, "stale", state: .waiting).spoken(as: text)
    }

    /// Explains why two different writes have the same ID.
    private var reuseRemark: Caption? {
      let ids = run.replicas.flatMap { replica in columns.compactMap { reusedID(in: $0, at: replica) } }
      guard let id = ids.first else { return nil }
      return Caption(
        "\(run.roster.name(id.node)) lost its disk, and reused \(name(of: id)) for a different write",
        or: "\(name(of: id)) names two writes", "ID reused", state: .bad)
    }

    /// Says who is waiting for a replica to catch up with their token.
    private func waitingRemark(of replica: Replica<Server>) -> Caption? {
      guard let server = replica.process else { return nil }
      for (request, call) in server.waiting {
        let operation = run.operation(call.number)
        guard operation.status == .pending, operation.node == server.id,
          let missing = server.missingWrite(for: request).map(name)
        else { continue }
        let node = run.roster.name(server.id)
        return Caption(
          "\(node) can't answer \(run.roster.name(operation.client)) until it has \(missing)",
          or: "\(node) waits for \(missing)", "Waiting", state: .waiting)
      }
      return nil
    }

    /// Explains the latest anomaly, until its client sends another request.
    private var latestAnomalyRemark: Caption? {
      guard let anomaly = anomalies?.max(by: { $0.read.number < $1.read.number }),
        recent.operations.last(where: { $0.client == anomaly.read.client })?.number == anomaly.read.number
      else { return nil }
      let reader = run.roster.name(anomaly.read.client)
      let reason = anomaly.circumstance(in: run.roster)
      let value = anomaly.missedWrite.input?.unquotedText ?? ""
      let miss = "\(reader) missed \(value)"
      let rule = anomaly.guarantee.name
      return Caption(
        "\(miss) \(reason), which breaks \(rule)", or: "\(miss) \(reason)", miss, "Anomaly", state: .bad)
    }
  }
}
