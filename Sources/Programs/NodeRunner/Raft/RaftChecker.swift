import Engine
import TextLayout

/// Checks the nodes' state reports against Raft's safety properties, and explains a violation in its terms.
///
/// Source: Ongaro and Ousterhout 2014, figure 3.
package struct RaftChecker {
  /// A message that one server received from another.
  package struct Delivery {
    let from: NodeID
    let to: NodeID
    let sent: Instant
    let received: Instant

    package init(from: NodeID, to: NodeID, sent: Instant, received: Instant) {
      self.from = from
      self.to = to
      self.sent = sent
      self.received = received
    }
  }

  /// A log entry, and the first report that called it committed.
  private struct CommittedEntry {
    let index: Int
    let term: Int
    let report: StateReport

    var name: String { "entry \(index) (term \(term))" }
  }

  /// The first violation, if there is one.
  package private(set) var failure: TestFailure?
  /// The first report of each term's leader, oldest first.
  private var leaders: [StateReport] = []
  private var highestTerm = 0
  /// The committed entries, in order of their index.
  private var committed: [CommittedEntry] = []
  /// For each term, the first report that showed where its entries begin.
  private var termStarts: [Int: StateReport] = [:]
  private let reportsByNode: [[StateReport]]
  private let deliveries: [Delivery]
  private let roster: Roster

  /// - Parameter reports: Every report of a run, oldest first.
  package init(_ reports: [StateReport], deliveries: [Delivery], serverCount: Int, roster: Roster) {
    let reports = reports.filter { $0.role != nil && $0.term != nil }
    reportsByNode = (0..<serverCount).map { index in reports.filter { $0.node.index == index } }
    self.deliveries = deliveries
    self.roster = roster
    var previous: [NodeID: StateReport] = [:]
    for report in reports {
      let before = previous.updateValue(report, forKey: report.node)
      // Leaders come first and are never skipped, so that the list of them is complete.
      let violation =
        checkElection(of: report) ?? (failure == nil ? checkLog(of: report, after: before) : nil)
      failure =
        failure ?? checkTerm(of: report, after: before) ?? checkCandidacy(of: report, after: before)
        ?? violation
      highestTerm = max(highestTerm, report.term ?? 0)
    }
  }

  init(_ world: any World, serverCount: Int) {
    var sendTimes: [MessageName: Instant] = [:]
    var deliveries: [Delivery] = []
    for event in (0..<world.traceCount).lazy.map(world.traceEvent) {
      guard let name = event.message, max(name.from.index, name.to.index) < serverCount else { continue }
      if event.kind == .send { sendTimes[name.original] = event.time }
      guard event.kind == .receive, let sent = sendTimes[name.original] else { continue }
      deliveries.append(Delivery(from: name.from, to: name.to, sent: sent, received: event.time))
    }
    self.init(world.stateReports, deliveries: deliveries, serverCount: serverCount, roster: world.roster)
  }

  /// Returns a sentence that lists the latest leaders before some moment, or nil if there were none.
  package func leaderChanges(until time: Instant) -> String? {
    let changes = leaders.filter { $0.time < time }
    guard !changes.isEmpty else { return nil }
    let recent = changes.suffix(6).map { "\(name($0)) in term \($0.term ?? 0) from \(clock($0))" }
    let subject =
      recent.count < changes.count ? "The latest leaders" : inflected("The leader", for: recent.count)
    return "\(subject) before that: \(listed(recent))."
  }

  private var majority: Int { reportsByNode.count / 2 + 1 }

  private func name(_ report: StateReport) -> String { roster.name(report.node) }

  private func clock(_ report: StateReport) -> String { preciseText(report.time - .zero) }

  private func violation(_ kind: String, _ report: StateReport, _ paragraphs: String...) -> TestFailure {
    TestFailure(.anomaly(kind), at: report.time, paragraphs.joined(separator: "\n"))
  }

  // MARK: Elections

  private func checkTerm(of report: StateReport, after before: StateReport?) -> TestFailure? {
    guard before?.restartCount == report.restartCount, let old = before?.term, let new = report.term,
      new < old
    else { return nil }
    return violation(
      "term-went-back", report,
      "At \(clock(report)), \(name(report)) went back from term \(old) to term \(new), where it could vote a "
        + "second time. Adopt a message's term only if it's higher than yours, and reject a lower one.")
  }

  /// Nodes that skip to terms of their own are never rivals, so they could pass without ever voting.
  private func checkCandidacy(of report: StateReport, after before: StateReport?) -> TestFailure? {
    guard report.isCandidate, before != nil, let term = report.term, term > 0, term - 1 > highestTerm else {
      return nil
    }
    return violation(
      "skipped-term", report,
      "\(name(report)) became a candidate in term \(term) at \(clock(report)), when no node had reported a "
        + "term above \(highestTerm). In Raft, a candidate adds one to its term, and votes decide between "
        + "candidates in the same term. Send a report every time that your term changes.")
  }

  private mutating func checkElection(of report: StateReport) -> TestFailure? {
    guard report.isLeader, let term = report.term else { return nil }
    guard let first = leaders.last(where: { $0.term == term }) else {
      leaders.append(report)
      return checkVotes(for: report, in: term) ?? checkCompleteness(of: report, in: term)
    }
    guard first.node != report.node else { return nil }
    return violation(
      "two-leaders", report,
      "Term \(term) had two leaders: \(name(first)) from \(clock(first)), and \(name(report)) from "
        + "\(clock(report)). Any two majorities overlap, so either a node voted twice in that term, or a "
        + "candidate counted something that wasn't a vote for it."
        + (hasRestart(before: report) ? " Save your term and your vote before you answer a candidate." : ""))
  }

  /// We can't tell a vote from any other message, but a leader needs at least some message from a majority.
  private func checkVotes(for leader: StateReport, in term: Int) -> TestFailure? {
    let own = reportsByNode[leader.node.index].prefix { $0 != leader }
    let candidacy = own.reversed().prefix { $0.term == term }.last
    let start = (candidacy ?? own.last)?.time ?? .zero
    let heard = deliveries.filter {
      $0.to == leader.node && $0.received <= leader.time && $0.received >= start
    }
    let voters = Set(heard.filter { $0.sent >= start }.map(\.from)).subtracting([leader.node]).sorted()
    guard voters.count + 1 < majority else { return nil }
    let arrived = voters.isEmpty ? "none" : "only those from \(roster.list(voters))"
    let hadOldMessages = heard.contains { !voters.contains($0.from) }
    return violation(
      "elected-without-majority", leader,
      "\(name(leader)) became the leader of term \(term) at \(clock(leader)), without a majority of that "
        + "term's votes. It needed \(majority), counting its own. Of the messages sent to it since "
        + "\(preciseText(start - .zero)), \(arrived) had arrived.",
      hadOldMessages
        ? "Older messages did arrive in that time. Count a vote only if it's for your current term."
        : "Each election takes new votes from more than half of all the nodes, and each voter counts once.")
  }

  private func checkCompleteness(of leader: StateReport, in term: Int) -> TestFailure? {
    guard let log = leader.log else { return nil }
    // A slow candidate can still win an old term, after a later one has committed more.
    let missing = committed.first {
      $0.report.term ?? 0 < term && !log.contains(index: $0.index, term: $0.term)
    }
    guard let missing else { return nil }
    return violation(
      "leader-lacks-committed-entry", leader,
      "\(name(leader)) became the leader of term \(term) at \(clock(leader)) without \(missing.name), which "
        + "\(name(missing.report)) had committed at \(clock(missing.report)).",
      logs(of: missing.report, leader), cause(ofLosing: missing, by: leader))
  }

  // MARK: Logs

  private mutating func checkLog(of report: StateReport, after before: StateReport?) -> TestFailure? {
    guard let log = report.log else { return nil }
    return checkMatching(log, of: report, after: before) ?? checkRetention(log, of: report, after: before)
      ?? checkCommits(log, of: report)
  }

  /// One leader creates all of a term's entries, so they begin at the same place in every log.
  private mutating func checkMatching(_ log: ReportedLog, of report: StateReport, after before: StateReport?)
    -> TestFailure?
  {
    for span in log.spans.dropFirst(log.firstIndex > 1 ? 1 : 0) {
      let first = termStarts[span.term] ?? report
      termStarts[span.term] = first
      let index = span.indices.lowerBound
      guard let other = first.log,
        other.term(at: index) != span.term || other.term(at: index - 1) != log.term(at: index - 1)
      else { continue }
      return violation(
        "logs-dont-match", report,
        "At \(clock(report)), \(name(report)) had entries from term \(span.term), but what came before them "
          + "wasn't what came before them in \(name(first))'s log at \(clock(first)).",
        logs(of: first, report),
        before?.restartCount != report.restartCount && report.restartCount > 0
          ? "That's the log that \(name(report)) loaded when it restarted. When you drop entries that "
            + "conflict with the leader's, drop them on disk as well."
          : "Accept new entries only if you have the entry just before them, with the same term. When an "
            + "entry conflicts, drop it and everything after it.")
    }
    return nil
  }

  private func checkRetention(_ log: ReportedLog, of report: StateReport, after before: StateReport?)
    -> TestFailure?
  {
    // A crash may take entries that the node never told anyone it had.
    guard let before, before.restartCount == report.restartCount, let old = before.log,
      log.lastIndex < old.lastIndex || log.term(at: old.lastIndex) != old.spans.last?.term,
      let lost = committed.first(where: {
        // A node that hasn't heard of the term that committed an entry may still obey an earlier leader.
        $0.report.term ?? 0 <= max(before.term ?? 0, report.term ?? 0) && old.term(at: $0.index) == $0.term
          && !log.contains(index: $0.index, term: $0.term)
      })
    else { return nil }
    let hasConflict = log.term(at: lost.index) != nil
    return violation(
      "committed-entry-erased", report,
      "At \(clock(report)), \(name(report)) erased \(lost.name), which \(name(lost.report)) had committed at "
        + "\(clock(lost.report)).", logs(of: before, report),
      hasConflict
        ? "Reject entries from a leader whose term is lower than yours."
        : "An old message can arrive after a newer one, so truncate the log only at an entry whose term "
          + "conflicts with the leader's.")
  }

  private mutating func checkCommits(_ log: ReportedLog, of report: StateReport) -> TestFailure? {
    guard let commitIndex = report.commitIndex else { return nil }
    let conflict = committed.first {
      $0.index <= commitIndex && !log.contains(index: $0.index, term: $0.term)
    }
    if let conflict {
      return violation(
        "conflicting-commits", report,
        "\(name(conflict.report)) committed \(conflict.name) at \(clock(conflict.report)), and "
          + "\(name(report)) committed a different entry \(conflict.index) at \(clock(report)).",
        logs(of: conflict.report, report),
        "A follower may commit only entries that it knows to match the leader's. Check the previous entry's "
          + "term even on a heartbeat, and never raise the commit index past the last entry in the message.")
    }
    let start = (committed.last?.index ?? 0) + 1
    let entries = stride(from: max(start, log.firstIndex), through: commitIndex, by: 1).map {
      CommittedEntry(index: $0, term: log.term(at: $0) ?? 0, report: report)
    }
    committed += entries
    return entries.last.flatMap(checkReplication)
  }

  private func checkReplication(of entry: CommittedEntry) -> TestFailure? {
    let holders = reportsByNode.compactMap { reports in
      reports.last {
        $0.time <= entry.report.time && $0.log?.contains(index: entry.index, term: entry.term) == true
      }
    }
    guard holders.count < majority else { return nil }
    let earlierTerm = leaders.filter { $0.node == entry.report.node }.dropLast().last?.term
    let reminder = earlierTerm.map {
      " \(name(entry.report)) also led term \($0), and an acknowledgment from back then may be for entries "
        + "that have been replaced. Forget those when you're elected, and ignore any that arrive late."
    }
    return violation(
      "committed-without-majority", entry.report,
      "\(name(entry.report)) committed \(entry.name) at \(clock(entry.report)), when only "
        + "\(roster.list(holders.map(\.node))) had reported storing it. That takes \(majority) nodes.",
      entry.report.isLeader
        ? "Wait for a majority. A follower counts only up to the last entry in a message that it has "
          + "acknowledged in your current term, and only if it really stored those entries."
          + (reminder ?? "")
        : "A follower may commit only entries that it knows to match the leader's.")
  }

  // MARK: Explanations

  private func hasRestart(before report: StateReport) -> Bool {
    reportsByNode.joined().contains { $0.restartCount > 0 && $0.time <= report.time }
  }

  /// Returns two reports' logs as indented lines.
  private func logs(of reports: StateReport...) -> String {
    let rows = TextTable(reports.map { ["  \(name($0)) at \(clock($0)):", $0.log?.text ?? ""] }, gap: 1).lines
    let legend = rows.contains { $0.contains(" x") } ? ", where x6 would mean six in a row" : ""
    return (["These were the terms of the entries\(legend):"] + rows).joined(separator: "\n")
  }

  /// Names the rule that was most likely broken, when a new leader lacks a committed entry.
  private func cause(ofLosing entry: CommittedEntry, by leader: StateReport) -> String {
    let hasEntry = { (report: StateReport) in
      report.log?.contains(index: entry.index, term: entry.term) == true
    }
    for reports in reportsByNode {
      let past = reports.filter { $0.time <= leader.time }
      guard let index = past.lastIndex(where: hasEntry), let next = past[(index + 1)...].first,
        next.restartCount > past[index].restartCount
      else { continue }
      return
        "\(name(next)) had that entry before it crashed, but not after it restarted. Save the log to disk "
        + "before you acknowledge entries, or count your own copy of them."
    }
    if let before = reportsByNode[leader.node.index].prefix(while: { $0 != leader }).last, hasEntry(before) {
      return "\(name(leader)) still listed that entry in its previous report, at \(clock(before)), so it "
        + "either dropped the entry as it took office, or dropped it earlier without reporting that. "
        + "Truncate only at an entry whose term conflicts with the leader's, and report the log as it is."
    }
    let committer = entry.report
    if committer.isLeader, let index = committer.commitIndex, committer.log?.term(at: index) != committer.term
    {
      return "\(name(committer)) was leading term \(committer.term ?? 0) when it committed that older entry. "
        + "Such an entry can be overwritten even after it reaches a majority (figure 8 in the paper), so "
        + "count replicas only for an entry from your own term."
    }
    return "Vote only for a candidate whose log is at least as up to date as yours. Compare the terms of the "
      + "last entries first, and the lengths only if those are equal."
  }
}
