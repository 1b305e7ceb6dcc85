import Engine
import Figures

/// Builds a table that compares the logs of Raft servers, with a row for each server.
///
///                       committed │ not committed
///     n1 LEADER    T1 x=1  T2 x=2 │ T2 x=3
///     n2 follower  T1 x=1  T2 x=2 │
///     n3 follower  T1 x=1  T1 x=9 │          ◄ conflict
///
/// A cell shows an entry's term and command. The vertical line is the *boundary*, and the text after a row is
/// its *remark*. A log *index* counts from 1, as in the Raft paper, while an *offset* counts from 0.
struct RaftLogRows<S: RaftSystem> {
  private let replicas: [Replica<S.Process>]
  private let logs: [RaftLog<S.Request>]

  /// The offsets of the entries that get a column.
  private let visibleOffsets: Range<Int>

  /// The leader with the highest term.
  private let leader: NodeID?

  /// The leaders that have been replaced.
  private let staleLeaders: [NodeID]

  /// The log that the others will be made to match: the current leader's, or else the most up-to-date one.
  private let reference: RaftLog<S.Request>

  /// The latest membership in `reference`.
  private let membership: RaftMembership

  /// How many entries of each log are committed, whether or not its server knows.
  private let committedCounts: [Int]

  /// The index of the last committed entry that any log has.
  private let commitIndex: Int

  /// Whether a cell may show "x=1" instead of just "1". Without keys, there's more room for remarks.
  private let showsKeys: Bool

  init(_ run: Simulation<S>, showsKeys: Bool = true) {
    self.showsKeys = showsKeys
    replicas = run.replicas
    logs = replicas.map { $0.disk?.log ?? RaftLog() }

    let leaders = replicas.compactMap(\.process?.raft).filter { $0.role == .leader }
    let leader = leaders.max { $0.disk.currentTerm < $1.disk.currentTerm }
    self.leader = leader?.id
    staleLeaders = leaders.filter(run.isStale).map(\.id)
    if let leader, !run.isStale(leader) {
      reference = leader.disk.log
    } else {
      reference = replicas.compactMap(\.disk?.log).max { $0.lastPosition < $1.lastPosition } ?? RaftLog()
    }
    membership =
      reference.membership(at: reference.count) ?? run.system.initialMembership(of: replicas.map(\.id))
    let commits = run.commits
    committedCounts = replicas.map { replica in
      guard let disk = replica.disk else { return 0 }
      return commits.count(in: disk.log)
    }
    commitIndex = committedCounts.max() ?? 0
    visibleOffsets = ReplicaTable.window(ofLogLength: logs.map(\.count).max() ?? 0, committed: commitIndex)
  }

  /// The leader with the highest term, unless it too has been replaced.
  private var currentLeader: NodeID? {
    guard let leader, !staleLeaders.contains(leader) else { return nil }
    return leader
  }

  // MARK: Figures

  /// Returns the logs alone, with their values as chips, to go with a figure that shows the rest.
  func inset(showing values: RaftValues<S>) -> ReplicaRows {
    var table = makeTable { entry, isCommitted in
      guard let brief = values.caption(for: entry, isCommitted: isCommitted) else {
        let full = caption(for: entry)
        return Caption(wordings: Array(full.wordings.dropFirst())).spoken(as: full.text)
      }
      let words: String? = showsKeys ? entry.content : entry.command?.input?.unquotedText
      return brief.spoken(as: "T\(entry.term) \(words ?? "no-op")")
    }
    table.links = .hidden
    table.endingTitle = "term"
    for (index, log) in logs.enumerated() {
      table.rows[index].cells += values.erasedCells(of: NodeID(index), length: log.count, in: visibleOffsets)
      table.rows[index].ending = log.count == 0 ? nil : Caption("T\(log.lastPosition.term)", state: .muted)
      // The cards say the rest. This is for a log that has scrolled out of sight.
      let missing = commitIndex - committedCounts[index]
      let remark = table.rows[index].remark
      guard membership.isMember(NodeID(index)), missing > 0 || remark != nil else { continue }
      table.rows[index].remark = Caption(missing > 0 ? "\(missing) behind" : "", state: .waiting)
        .spoken(as: remark?.spokenText ?? "\(counted(missing, "entry")) behind")
    }
    return ReplicaRows([table])
  }

  /// Returns the logs with their clients and links, and marks the latest of the `lost` writes.
  func mainFigure(with recent: RecentRequests, lost: [Operation]) -> ReplicaRows {
    var table = table
    table.remark = conflictRemark(in: recent.roster)
    if let write = lost.last { markLoss(of: write, in: &table) }
    return ReplicaRows([table], clients: recent.clients(lost: lost))
  }

  /// Returns the logs, each with its server's commit index and the value that it has applied so far.
  func commitIndexFigure(with recent: RecentRequests, lost: [Operation]) -> ReplicaRows {
    var table = table
    for store in replicas.compactMap(\.process) {
      let row = store.raft.id.index
      let index = store.raft.commitIndex
      let firstPair = store.state.values.min { $0.key < $1.key }
      let value = firstPair.map { "\($0.key)=\($0.value)" } ?? "no data"
      let isUnawareOfCommits = index < committedCounts[row]
      let state: State = isUnawareOfCommits ? .waiting : .normal
      table.rows[row].remark = Caption(
        "commit index \(index), \(value)", or: "commit \(index), \(value)", "commit \(index)", state: state)
    }
    return ReplicaRows([table], clients: recent.clients(stale: recent.staleReads, lost: lost))
  }

  /// Points out an acknowledged write that was lost, the logs in which it was overwritten, and the leader
  /// that was elected without it.
  private func markLoss(of write: Operation, in table: inout ReplicaTable) {
    let value = write.input?.unquotedText ?? ""
    table.remark = Caption(
      "\(value) was committed and acknowledged, but the cluster has lost it",
      or: "Committed \(value) is lost", "\(value) is lost", state: .bad)
    for replica in replicas {
      // An entry's `serial` is the number of the request that created it.
      guard let entry = replica.disk?.log.discarded.first(where: { $0.serial == write.number }) else {
        continue
      }
      table.rows[replica.id.index].overwritten = ReplicaTable.Cell(
        Caption("T\(entry.term) \(value)", state: .bad), note: "overwritten", isSettled: false)
      table.remark = Caption(
        "\(value) was committed and acknowledged, then overwritten by a new leader",
        or: "Committed \(value) was overwritten", "\(value) was overwritten", state: .bad)
    }
    if let leader = currentLeader {
      table.rows[leader.index].remark = Caption(
        "◄ elected without \(value)", or: "◄ lacks \(value)", state: .bad)
    }
  }

  /// Says whose entries the leader is going to overwrite, if anyone's.
  private func conflictRemark(in roster: Roster) -> Caption? {
    let conflicting = replicas.filter { isCompared($0.id) && firstConflictIndex(of: $0.id) != nil }
    let names = conflicting.map { roster.name($0.id) }
    guard let leader = currentLeader, !names.isEmpty else { return nil }
    let holders = names.joined(separator: ", ")
    let conflict = inflected(
      "log of \(holders) conflicts", plural: "logs of \(holders) conflict", for: names.count)
    return Caption(
      "The \(conflict) with that of \(roster.name(leader)), the newest leader",
      or: "The logs conflict", state: .bad)
  }

  // MARK: The table

  private var table: ReplicaTable { makeTable { entry, _ in caption(for: entry) } }

  /// - Parameter caption: Words an entry, given whether it's committed.
  private func makeTable(caption: (RaftEntry<S.Request>, Bool) -> Caption) -> ReplicaTable {
    let cells = self.cells(caption: caption)
    var table = ReplicaTable(
      Caption("Raft logs", or: "Logs"), columns: .log(unit: "index", first: visibleOffsets.lowerBound + 1),
      rows: replicas.map { row(of: $0, cells: cells[$0.id.index]) })
    table.subtitle = Caption("T2 means term 2", or: "T is the term", state: .muted)
    table.links = .leader(leader)
    table.boundary = Self.boundary(
      after: commitIndex, hasUncommitted: visibleOffsets.upperBound > commitIndex)
    return table
  }

  private static func boundary(after index: Int, hasUncommitted: Bool) -> ReplicaTable.Boundary {
    ReplicaTable.Boundary(
      before: index + 1, Caption("committed", state: .good),
      tailLabel: hasUncommitted ? Caption("not committed", or: "not yet", state: .waiting) : nil)
  }

  private func row(of replica: Replica<S.Process>, cells: [ReplicaTable.Cell?]) -> ReplicaTable.Row {
    let log = logs[replica.id.index]
    let server = replica.process?.raft
    // A server's own commit index can trail the table's boundary.
    let knownBoundary = server.map { server in
      Self.boundary(after: server.commitIndex, hasUncommitted: log.count > server.commitIndex)
    }
    var row = ReplicaTable.Row(
      card(of: replica), cells: cells, remark: remark(about: replica),
      knownBoundary: knownBoundary)
    row.leader = leaderFollowed(by: replica)
    return row
  }

  /// A crashed server is shown as a follower, which is how it will restart.
  private func isFollower(_ replica: Replica<S.Process>) -> Bool {
    guard let server = replica.process?.raft else { return true }
    return server.role == .follower
  }

  /// Returns the leader of a follower's own term, which may not be the newest leader.
  private func leaderFollowed(by replica: Replica<S.Process>) -> NodeID? {
    guard isFollower(replica), membership.isMember(replica.id) else { return nil }
    let term = replica.disk?.currentTerm ?? 0
    return replicas.first { $0.process?.raft.role == .leader && $0.disk?.currentTerm == term }?.id
  }

  private func card(of replica: Replica<S.Process>) -> Card {
    let server = replica.process?.raft
    let role = server?.role ?? .follower
    // `or:` gives the form for narrow cards. "follower" is short enough to stay the same.
    let roleTitle: Caption =
      switch role {
      case .leader: Chip.leader("LEADER").caption
      case .follower: Caption(role.rawValue, or: "follower", state: .normal)
      default: Caption(role.rawValue, or: "cand.", state: .waiting)
      }
    var title = roleTitle
    // A follower that can't run for election is labeled "learner" or "not a member".
    if let server, role == .follower, !server.mayCampaign {
      title = server.membership.nonvoterRole(of: server.id)
    }
    let term = replica.disk?.currentTerm ?? 0
    var card = Card(
      replica.id, tag: Caption("term \(term)", or: "T\(term)", state: .identity(term)), [Card.Line(title)],
      state: roleTitle.state)
    // A new server doesn't know that it's a member until it has copied the entry that says so.
    if let server, membership.isMember(replica.id), !server.membership.isMember(replica.id) {
      let status = membership.isVoter(replica.id) ? "joining" : "learner"
      // `asHindsight` hides the line in the server's own view.
      card.lines.insert(Card.Line(status, state: .waiting).asHindsight, at: 0)
    }
    return card
  }

  // MARK: Cells

  private var visibleIndices: Range<Int> { (visibleOffsets.lowerBound + 1)..<(visibleOffsets.upperBound + 1) }

  /// Returns each log's cells. The logs mostly agree, so a cell is shared with the row above where it can be.
  private func cells(caption: (RaftEntry<S.Request>, Bool) -> Caption) -> [[ReplicaTable.Cell?]] {
    var rows: [[ReplicaTable.Cell?]] = []
    for (row, log) in logs.enumerated() {
      let above = logs[max(0, row - 1)]
      let cells = visibleIndices.prefix { $0 <= log.count }.map { index -> ReplicaTable.Cell? in
        if index <= log.compactedCount {
          return ReplicaTable.Cell(Caption("in snapshot", or: "snapshot", "snap", state: .muted))
        }
        let isCommitted = index <= committedCounts[row]
        if row > 0, index > above.compactedCount, above.starts(with: log.prefix(through: index)),
          above[index].serial == log[index].serial, isCommitted == (index <= committedCounts[row - 1])
        {
          return rows[row - 1][index - visibleIndices.lowerBound]
        }
        return ReplicaTable.Cell(caption(log[index], isCommitted), isSettled: isCommitted)
      }
      rows.append(cells)
    }
    return rows
  }

  private func caption(for entry: RaftEntry<S.Request>) -> Caption {
    let term = "T\(entry.term)"
    let color = State.identity(entry.term)
    // A membership change can add a learner, which copies the log but doesn't vote. During a joint
    // configuration, decisions need majorities of both the old voters and the new.
    if let change = entry.membership {
      if !change.learners.isEmpty { return Caption("\(term) learner", or: "learner", term, state: color) }
      if change.isJoint { return Caption("\(term) joint", or: "joint", term, state: color) }
      return Caption(
        "\(term) \(change.votersText)", or: "\(term) \(change.caption.shortText)", term, state: color)
    }
    let value = entry.command?.input?.unquotedText ?? "no-op"
    guard showsKeys else { return Caption("\(term) \(value)", or: term, state: color) }
    return Caption("\(term) \(entry.content ?? value)", or: "\(term) \(value)", term, state: color)
  }

  // MARK: Remarks

  /// A nonmember's log isn't expected to match `reference`, so it only matters if the server still acts as
  /// leader.
  private func isCompared(_ node: NodeID) -> Bool { membership.isMember(node) || staleLeaders.contains(node) }

  /// Returns the first visible index at which a server's log and `reference` have entries from different
  /// terms.
  private func firstConflictIndex(of node: NodeID) -> Int? {
    let log = logs[node.index]
    let lastCompactedIndex = max(log.compactedCount, reference.compactedCount)
    let shorterLength = min(log.count, reference.count)
    return visibleIndices.first { index in
      let isInBothLogs = index > lastCompactedIndex && index <= shorterLength
      return isInBothLogs && log[index].term != reference[index].term
    }
  }

  private func remark(about replica: Replica<S.Process>) -> Caption? {
    guard isCompared(replica.id) else {
      // A removed server's log soon scrolls out of view, and an empty row would look as if it were erased.
      let length = logs[replica.id.index].count
      return length > 0 && length < commitIndex ? Caption("not a member", state: .muted) : nil
    }
    if let index = firstConflictIndex(of: replica.id) {
      let conflict = "conflicts at index \(index)"
      let isCrashed = replica.process == nil
      let isCommitted = index <= committedCounts[replica.id.index]
      // Until a leader is elected without it, nothing threatens a committed entry.
      if isCommitted, currentLeader == nil { return nil }
      if isCrashed || isCommitted { return Caption("◄ \(conflict)", or: "◄ conflict", "≠", state: .bad) }
      return Caption("◄ not committed, \(conflict)", or: "◄ not committed", "◄ conflict", "≠", state: .bad)
    }
    if staleLeaders.contains(replica.id) {
      return Caption("◄ stale leader", or: "◄ stale", state: .waiting)
    }
    let missing = commitIndex - logs[replica.id.index].count
    // It's normal to be one entry behind while that entry is in flight.
    guard missing > 1 else { return nil }
    return Caption("\(counted(missing, "entry")) behind", or: "\(missing) behind", state: .waiting)
  }
}
