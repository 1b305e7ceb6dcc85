import Engine
import Figures
import Maelstrom

/// Compares the Raft logs that the nodes report, in the same rows as the built-in Raft's.
struct ProgramLogs {
  private let nodes: [ProgramNode]
  /// The report with the highest commit index so far. Its node may have restarted since, and forgotten.
  private let committer: StateReport?
  /// The leader of the latest term that has had one, if it's still in office.
  private let leader: StateReport?
  /// The leaders that have been replaced.
  private let staleLeaders: [NodeID]

  /// Fails if no node has reported a log.
  init?(_ run: Simulation<ProgramSystem>) {
    nodes = run.programNodes.filter { !$0.isService }
    let lastWords = nodes.flatMap { Self.lastReportOfEachProcess(in: $0.record.stateReports) }
    guard lastWords.contains(where: { $0.log != nil }) else { return nil }
    committer = lastWords.filter { $0.commitIndex != nil }.max { $0.commitIndex ?? 0 < $1.commitIndex ?? 0 }
    // A successor may have crashed since, and left only entries.
    let ledTerm = lastWords.compactMap { $0.isLeader ? $0.term : $0.log?.spans.last?.term }.max() ?? 0
    let leaders = nodes.compactMap(\.state).filter { $0.isLeader && run.condition(of: $0.node) != .down }
    leader = leaders.first { $0.term ?? ledTerm >= ledTerm }
    staleLeaders = leaders.filter { $0.term ?? ledTerm < ledTerm }.map(\.node)
  }

  private static func lastReportOfEachProcess(in reports: [StateReport]) -> [StateReport] {
    guard let last = reports.last else { return [] }
    guard last.restartCount > 0 else { return [last] }
    let ends = reports.indices.dropLast().filter { reports[$0].restartCount != reports[$0 + 1].restartCount }
    return ends.map { reports[$0] } + [last]
  }

  var figure: ReplicaRows {
    let logs = nodes.compactMap(\.state?.log)
    let length = logs.map(\.lastIndex).max() ?? 0
    let commitIndex = logs.map(committedCount).max() ?? 0
    let window = ReplicaTable.window(ofLogLength: length, committed: commitIndex)
    var table = ReplicaTable(
      Caption("Raft logs", or: "Logs"), columns: .log(unit: "index", first: window.lowerBound + 1),
      rows: nodes.indices.map { row(of: NodeID($0), in: window, commitIndex: commitIndex) })
    table.subtitle = Caption("T2 means term 2", or: "T is the term", state: .muted)
    table.links = .hidden
    table.boundary = committer == nil ? nil : Self.boundary(after: commitIndex, length: length)
    return ReplicaRows([table])
  }

  /// Returns how many entries of a log are committed, whether or not its node knows. If no node reports a
  /// commit index, that's all of them, so that none is marked as pending.
  private func committedCount(in log: ReportedLog) -> Int {
    guard let commitIndex = committer?.commitIndex, let committed = committer?.log else {
      return log.lastIndex
    }
    return min(commitIndex, log.lastIndex, (log.firstConflict(with: committed) ?? .max) - 1)
  }

  private static func boundary(after index: Int, length: Int) -> ReplicaTable.Boundary {
    ReplicaTable.Boundary(
      before: index + 1, Caption("committed", state: .good),
      tailLabel: length > index ? Caption("not committed", or: "not yet", state: .waiting) : nil)
  }

  private func row(of id: NodeID, in window: Range<Int>, commitIndex: Int) -> ReplicaTable.Row {
    let node = nodes[id.index]
    var card = node.state.map(ProgramCards.roleCard) ?? Card(id)
    if card.lines.isEmpty { card.lines = [Card.Line("no role reported", or: "?", state: .muted)] }
    guard let report = node.state, let log = report.log else {
      return ReplicaTable.Row(card, cells: [], remark: Caption("no log reported", or: "?", state: .muted))
    }
    let committedCount = committedCount(in: log)
    let cells = window.prefix { $0 < log.lastIndex }.map { offset in
      log.term(at: offset + 1).map { term in
        // Counting from the end skips any placeholder at the start.
        let entry = node.reportedLog.dropLast(log.lastIndex - offset - 1).last
        return ReplicaTable.Cell(Self.caption(of: entry, term: term), isSettled: offset < committedCount)
      }
    }
    return ReplicaTable.Row(
      card, cells: cells, remark: remark(about: log, of: id, commitIndex: commitIndex),
      knownBoundary: report.commitIndex.map { Self.boundary(after: $0, length: log.lastIndex) })
  }

  /// Returns an entry's term, and the client's request if the entry holds one.
  private static func caption(of entry: JSON?, term: Int) -> Caption {
    let candidates = entry.map { [$0] + $0.members.map(\.value) } ?? []
    guard let request = candidates.first(where: { $0["type"]?.string != nil }) else {
      return Caption("T\(term)", state: .identity(max(0, term)))
    }
    let words = ["type", "key", "value", "from", "to"].compactMap { request[$0] }.map { $0.string ?? $0.text }
    let text = printableExcerpt(of: words.joined(separator: " "), limit: 24)
    return Caption("T\(term) \(text)", or: "T\(term)", state: .identity(max(0, term)))
  }

  private func remark(about log: ReportedLog, of id: NodeID, commitIndex: Int) -> Caption? {
    if let reference = leader?.log ?? mostRecentLog, let index = log.firstConflict(with: reference) {
      return Caption("◄ conflicts at index \(index)", or: "◄ conflict", "≠", state: .bad)
    }
    if staleLeaders.contains(id) { return Caption("◄ stale leader", or: "◄ stale", state: .waiting) }
    let missing = committer == nil ? 0 : commitIndex - log.lastIndex
    return missing > 1 ? Caption("\(missing) entries behind", or: "\(missing) behind", state: .waiting) : nil
  }

  private var mostRecentLog: ReportedLog? {
    nodes.compactMap(\.state?.log).max {
      ($0.spans.last?.term ?? 0, $0.lastIndex) < ($1.spans.last?.term ?? 0, $1.lastIndex)
    }
  }
}

extension ReportedLog {
  /// Returns the first index at which both logs list an entry, but from different terms.
  fileprivate func firstConflict(with other: ReportedLog) -> Int? {
    (spans + other.spans).map(\.indices.lowerBound).sorted().first { index in
      guard let own = term(at: index), let theirs = other.term(at: index) else { return false }
      return own != theirs
    }
  }
}
