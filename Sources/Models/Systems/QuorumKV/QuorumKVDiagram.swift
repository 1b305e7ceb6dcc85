import Engine
import Figures

extension QuorumKV: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Omits the timestamps, and leaves it to the learner to find R + W > N.
    case valuesOnly = "values-only"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let system = run.system
    let replicas = run.replicas
    let recent = RecentRequests(run)
    let values = StampedValueRows(run, recent: recent)
    let n = min(system.n, replicas.count)
    let w = min(system.w, n)
    let r = system.readMode == .quorum ? min(system.r, n) : 1
    let title = Caption("Quorum replication: N=\(n), W=\(w), R=\(r)", or: "N=" + counted(n, "copy"), "N=\(n)")
    var table = values.table(title) { node in
      system.card(of: node)
    } stampText: {
      options.contains(.valuesOnly) ? "" : " t=\($0.number / 1_000) ms"
    }
    // No quorum includes an extra copy, so it isn't flagged for being behind.
    for index in replicas.indices.dropFirst(n) { table.rows[index].remark = nil }
    let quorums = LatestQuorums(merging: replicas.compactMap { $0.process?.quorums })
    table.quorums = quorums.columns(w: w, r: r)
    let statesRule = !options.contains(.valuesOnly)
    let sizes = Caption(
      "Writes wait for \(w) of \(counted(n, "replica")), and reads for \(r)", or: "", state: .muted)
    table.remark =
      quorums.shortfall(w: w, r: r) ?? (run.isWorkloadOn ? nil : concurrencyRemark(about: recent))
      ?? (statesRule ? system.guarantee(overlaps: r + w > n) : sizes)
    if let read = recent.latestReadIfStale {
      // The coordinator forgets the read's quorum if it crashes or starts on another read.
      let members = quorums.read?.callNumber == read.number ? quorums.read?.members ?? [] : []
      if !members.isEmpty { table.quorums[1].title.state = .bad }
      let cause = cause(ofStale: read, answeredBy: members, overlaps: members.count + w > n, in: run)
      table.remark =
        quorums.shortfall(w: w, r: r) ?? (statesRule ? cause : nil)
        ?? Caption("Stale read: \(recent.outcomeText(of: read))", or: "Stale read", state: .bad)
    }
    let captions = MessageCaptions.namingReceivers(in: run.roster) { view in
      guard case .store(let value) = message(in: view) else { return nil }
      // A node that restarts sends what's on its disk to the others, although nobody is writing.
      return value.stamp.node == view.name.from ? "write" : "copy"
    }
    let clients = recent.clients(stale: recent.staleReads, chips: values.chips)
    return Diagram(
      headlines: [recent.staleReadsHeadline, values.headline(replicaCount: n)],
      ReplicaRows([table], clients: clients, prefersBoxes: true), messages: values.addingChips(to: captions))
  }

  /// Says why a read that missed the write before it doesn't count as stale.
  private static func concurrencyRemark(about recent: RecentRequests) -> Caption? {
    guard let read = recent.operations.last, read.effect == .read, read.isAcknowledged,
      let write = recent.operations.last(where: { $0.effect == .write && $0.key == read.key }),
      write.isAcknowledged, write.input != read.output, let end = write.returned, read.invoked <= end
    else { return nil }
    return Caption(
      "Not a stale read: it began before the write was acknowledged", or: "The read overlapped the write",
      state: .waiting)
  }

  private func card(of node: NodeID) -> Card {
    if node.index >= n {
      return Card(
        node, [Card.Line(Caption("extra copy, not in N", or: "extra copy", "extra", state: .muted))])
    }
    let isLeader = readMode != .quorum && node.index == 0
    return isLeader
      ? Card(node, [Card.Line(Chip.leader("LEADER").caption)], state: .strong) : Card(node, ["replica"])
  }

  /// Says whether reads and writes have to overlap.
  private func guarantee(overlaps: Bool) -> Caption {
    switch readMode {
    case .leader:
      Caption("The leader stores every write and serves every read", or: "Leader reads", state: .muted)
    case .any:
      Caption("Any node serves a read from its own copy, however old", or: "Local reads", state: .muted)
    case .quorum where overlaps:
      Caption("R + W > N: every read quorum overlaps every write quorum", or: "R + W > N", state: .muted)
    case .quorum:
      Caption(
        "R + W isn't above N, so the read quorum can miss the latest write", or: "Quorums needn't overlap",
        state: .muted)
    }
  }

  /// Says why a read was stale, or returns nil if the evidence doesn't single out a cause.
  ///
  /// - Parameter overlaps: Whether `members` are enough to overlap every write quorum.
  private static func cause(
    ofStale read: Operation, answeredBy members: [NodeID], overlaps: Bool, in run: Simulation<QuorumKV>
  ) -> Caption? {
    let history = run.witness(ReplicaHistory.self)
    let writes = history.writes.filter { $0.key == read.key }.compactMap { value in
      value.callNumber.map { (stamp: value.stamp, operation: run.operation($0)) }
    }
    let completed = writes.filter {
      $0.operation.isAcknowledged && $0.operation.returned ?? run.now <= read.invoked
    }
    guard let missed = completed.max(by: { $0.operation.number < $1.operation.number }) else { return nil }
    let sources = writes.filter { $0.operation.input == read.output && $0.operation.number < read.number }
    if sources.contains(where: { $0.stamp > missed.stamp }) {
      return Caption(
        "Stale read: clock skew gave the older write the higher timestamp",
        or: "Clock skew: the older write has the higher timestamp", "Clock skew", state: .bad)
    }
    let mode = run.system.readMode
    if overlaps || mode == .leader {
      let wiped = members.first { history.losses.latest[$0] ?? .zero > missed.operation.invoked }
      return wiped.map(run.roster.name).map {
        Caption("Stale read: \($0) answered after losing its disk", or: "\($0) lost its disk", state: .bad)
      }
    }
    guard mode == .quorum, !members.isEmpty, run.system.unmetAssumption != nil else { return nil }
    return Caption(
      "R + W isn't above N, so the read quorum missed the latest write", or: "Quorums needn't overlap",
      state: .bad)
  }

  /// Remembers what it takes to explain a stale read, which the replicas have overwritten or lost by then.
  struct ReplicaHistory: Witness {
    /// Watches only whether a disk is empty.
    private(set) var losses = DataLosses<Bool>()

    private var recentWrites: [StampedValue] = []
    private var winners: [StampedValue] = []

    /// The latest writes, and the write with the highest timestamp for each key.
    var writes: [StampedValue] { recentWrites + winners }

    mutating func observe(_ step: Step<Server>) {
      losses.observe(step, data: step.process.disk.values.isEmpty)
      guard case .request = step.trigger, case .store(let value)? = step.sentMessages.first?.message else {
        return
      }
      recentWrites = recentWrites.suffix(RecentRequests.capacity) + [value]
      winners.merge(value)
    }
  }
}
