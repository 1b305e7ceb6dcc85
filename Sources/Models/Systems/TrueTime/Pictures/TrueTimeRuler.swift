import Engine
import Figures

/// A timeline of the shard leaders' clocks and the last two transactions, against true time.
///
///                      T1 timestamp      now
///     leader   ███ commit ┊ wait ███   ├──┼────┤   ← the clock's reading ± ε
///     app                 ┊          • T1 acked
///
/// ε (epsilon) is the bound that a region claims for its clock's error. In a *commit wait*, a leader delays
/// its reply until the timestamp is certain to be in the past. Each row is a *lane*, and the vertical line at
/// a timestamp is a *guide*. A transaction with no commit wait gets a *mark* in its leader's lane instead. A
/// *violation* is a pair of transactions whose timestamps contradict the order in which they happened.
///
/// There are three views, depending on `viewpoint`. The full view (nil) has every leader's lane, and is the
/// only one to point out a violation. A region's view has only its own clock and transactions. The app's view
/// has no clocks, and only the transactions for which it has a *receipt* (an acknowledgment).
struct TrueTimeRuler {
  private static let shownTransactionCount = 2

  /// How many of the app's latest receipts to search for a transaction, for its guide and for the app's lane.
  private static let receiptLookback = (guide: 4, lane: 8)

  /// Keeps the axis from shrinking to nothing when ε is zero.
  private static let minReach = Duration.milliseconds(2)

  /// A region, with its current ε.
  private struct Site {
    let node: NodeSnapshot
    let region: TrueTime.Region
    let epsilon: Duration
  }

  /// A transaction that has its timestamp.
  private struct Transaction {
    let number: Int
    let node: NodeID
    let stamp: Instant
    /// The commit wait, in true time. Its length is zero if there was none.
    let wait: ClosedRange<Instant>
    let isWaiting: Bool

    var waitStart: Instant { wait.lowerBound }
    var waitEnd: Instant { wait.upperBound }
    var hasCommitWait: Bool { wait.length > .zero }
  }

  @Boxed private var run: Simulation<TrueTime>
  private let app = TrueTime.app

  /// The node whose knowledge the picture is limited to, if any.
  private let viewpoint: NodeID?

  /// The app's record of its pending transactions, its receipts and any violations.
  private let history: TrueTime.App
  private let sites: [Site]

  /// The transactions to draw, oldest first.
  private let transactions: [Transaction]

  private let unit = TimeRuler.Unit.milliseconds

  /// Whether to avoid jargon, by calling ε a "margin" and not saying whether commit wait is on.
  var usesPlainWords = false

  init(_ run: Simulation<TrueTime>, seenBy viewpoint: NodeID? = nil) {
    self.run = run
    self.viewpoint = viewpoint
    history = run.app ?? TrueTime.App(regions: [])
    sites = run.regions.map { id, region in
      Site(node: run.node(id), region: region, epsilon: region.epsilon(at: run.node(id).clock))
    }
    let visibleSites = sites.filter { viewpoint == nil || $0.node.id == viewpoint }
    let known =
      viewpoint == app
      ? Self.transactions(acknowledgedIn: history, to: app, in: run)
      : visibleSites.flatMap { Self.transactions(on: $0, in: run) }
    transactions = Self.choose(from: known, violation: viewpoint == nil ? history.violations.last : nil)
  }

  // MARK: Choosing the transactions

  /// Returns the latest two transactions or, if one of those caused `violation`, the violation's pair.
  private static func choose(from known: [Transaction], violation: TrueTime.App.OrderViolation?)
    -> [Transaction]
  {
    let sorted = known.sorted { ($0.waitStart, $0.number) < ($1.waitStart, $1.number) }
    let latest = Array(sorted.suffix(shownTransactionCount))
    guard let violation else { return latest }
    let first = violation.first.transaction.number
    let second = violation.second.transaction.number
    let pair = sorted.filter { $0.number == first || $0.number == second }
    let isRecent = latest.contains { $0.number == second }
    return isRecent && pair.count == 2 ? pair : latest
  }

  /// All that the app knows of a transaction is its timestamp, and when it was acknowledged.
  private static func transactions(
    acknowledgedIn history: TrueTime.App, to app: NodeID, in run: Simulation<TrueTime>
  ) -> [Transaction] {
    let clock = MonotonicClock(of: app, in: run)
    return history.receipts.suffix(shownTransactionCount).map { receipt in
      let time = clock.trueTime(of: receipt.at)
      return Transaction(
        number: receipt.transaction.number, node: app, stamp: receipt.stamp, wait: time...time,
        isWaiting: false)
    }
  }

  private static func transactions(on site: Site, in run: Simulation<TrueTime>) -> [Transaction] {
    let clock = MonotonicClock(of: site.node.id, in: run)
    let ongoingWaits = site.node.condition == .down ? [] : site.region.waits
    let waits = site.region.finishedWaits.suffix(shownTransactionCount) + ongoingWaits
    return waits.map { wait in
      let start = clock.trueTime(of: wait.start)
      // A wait ends when the local clock passes the timestamp plus ε. With a timestamp of 100 ms and an ε of
      // 7, that's at 107, which a clock that's 2 ms fast reaches at a true time of 105.
      let expectedEnd: Instant = max(run.now, wait.stamp + site.epsilon - site.node.clockError)
      let end: Instant = wait.end.map(clock.trueTime) ?? expectedEnd
      return Transaction(
        number: wait.transaction.number, node: site.node.id, stamp: wait.stamp,
        wait: start...max(start, end), isWaiting: wait.end == nil)
    }
  }

  /// The violation that one of the visible transactions caused.
  private var violation: TrueTime.App.OrderViolation? {
    guard viewpoint == nil, let last = history.violations.last else { return nil }
    return transactions.contains { $0.number == last.second.transaction.number } ? last : nil
  }

  private func isOutOfOrder(_ transaction: Transaction) -> Bool {
    violation?.second.transaction.number == transaction.number
  }

  // MARK: Headlines

  var headlines: [Headline] { [orderHeadline, uncertaintyHeadline] }

  private var uncertaintyHeadline: Headline {
    let epsilon = sites.filter { $0.node.condition != .down }.map(\.epsilon).max()
    var uncertainty = Headline(
      .duration(epsilon ?? .zero), "clock uncertainty", detail: usesPlainWords ? "" : "epsilon")
    if epsilon == nil { uncertainty = uncertainty.unknown("no region is up") }
    // Count down only if the end is predictable: the leader is running, and the wait isn't already overdue.
    let waits = transactions.filter { $0.isWaiting && $0.waitEnd > run.now }
    if let waiting = waits.last(where: { run.condition(of: $0.node) == .up }) {
      uncertainty.detail = "\(abbreviated(waiting.waitEnd - run.now)) of commit wait left"
      uncertainty.state = .waiting
    }
    return uncertainty
  }

  private var orderHeadline: Headline {
    let count = run.witness(TrueTime.Anomalies.self).misorderedCount
    let setting = run.system.usesCommitWait ? "commit wait is on" : "commit wait is off"
    return Headline(
      count: count, "commit", "out of order", detail: usesPlainWords ? "" : setting,
      state: count > 0 ? .bad : .normal, knownTo: app)
  }

  // MARK: The time axis

  /// The largest of the current ε and every value that a `set epsilon` command has given it in this run.
  private var widestEpsilon: Duration {
    // Landmarks are the trace's records of commands and invariant violations, so this skips all messages.
    (0..<run.landmarkCount).reduce(run.system.epsilon) { widest, number in
      let record = run.traceView(run.traceIndex(ofLandmark: number))
      guard case .command(.set("epsilon", .time(let epsilon))) = record.content, !run.isRefused(record) else {
        return widest
      }
      return max(widest, epsilon)
    }
  }

  /// How far from the present a clock's interval can extend, which sets the scale of the axis. It uses the
  /// widest ε so far, so that lowering ε visibly shrinks the intervals instead of zooming in on them.
  private var reach: Duration {
    let widest = widestEpsilon
    guard let viewpoint else {
      return sites.map { max(widest, $0.epsilon) + $0.node.clockError.magnitude }.max() ?? .zero
    }
    // A node doesn't know its clock's error, so allow another ε for that.
    let ownEpsilon = sites.first { $0.node.id == viewpoint }?.epsilon ?? .zero
    return max(widest, ownEpsilon) * 2
  }

  /// Returns the span around the present, extended if necessary to the end of the last commit wait.
  private func presentSpan(reach: Duration) -> ClosedRange<Instant> {
    let halfWidth: Duration = reach * 3 / 2
    let marginAfterWait: Duration = reach / 4
    let waitEnd = transactions.last?.waitEnd ?? run.now
    let end: Instant = max(run.now + halfWidth, waitEnd + marginAfterWait)
    return (run.now - halfWidth)...end
  }

  /// Returns the span that keeps the transactions in view as the present moves on.
  private func transactionSpan(reach: Duration) -> ClosedRange<Instant>? {
    // An older transaction stays in view only if it's close enough to compare with the last one.
    let maxGap: Duration = reach * 4
    let cutoff: Instant = (transactions.last?.waitStart ?? .zero) - maxGap
    // A node's view shows its local time, so the ruler adds the node's clock error to this span. Timestamps
    // are already clock readings, and don't move. If the clock is 5 ms fast, the span must cover 95 ms here
    // in order to cover a timestamp of 100 ms on screen.
    let clockError = viewpoint.map { run.clockError(of: $0) } ?? .zero
    let times: [Instant] = transactions.filter { $0.waitEnd >= cutoff }.flatMap { transaction in
      [transaction.stamp - clockError, transaction.waitStart, transaction.waitEnd]
    }
    return ClosedRange(covering: times, margin: reach / 2)
  }

  // MARK: The figure

  var ruler: TimeRuler {
    let reach = max(Self.minReach, self.reach)
    var ruler = TimeRuler(
      of: run, in: unit, window: presentSpan(reach: reach), keeping: transactionSpan(reach: reach),
      lanes: sites.compactMap(lane) + [appLane])
    // The app's view has no leaders' lanes to put marks in, so it gives every transaction a guide.
    ruler.guides = transactions.reversed().filter { $0.hasCommitWait || $0.node == app }.map(guide)
    ruler.legend = [usesPlainWords ? .bounds("margin") : .bounds("clock ± ε")]
    // Each transaction has either a guide or a mark. A mark has two ends, so it needs two legend entries.
    let hasMarks = ruler.guides.count < transactions.count
    if hasMarks {
      ruler.legend = [.mark(.reply, "commit"), .mark(.write, "timestamp")] + ruler.legend
    }
    return ruler
  }

  private func guide(for transaction: Transaction) -> TimeRuler.Guide {
    let name = "T\(transaction.number)"
    let stamp = unit.text(transaction.stamp)
    let recentReceipts = history.receipts.suffix(Self.receiptLookback.guide)
    let hasReceipt = recentReceipts.contains { $0.transaction.number == transaction.number }
    let state: State =
      if isOutOfOrder(transaction) { .bad } else if transaction.isWaiting { .waiting } else { .good }
    return TimeRuler.Guide(
      at: transaction.stamp,
      Caption("\(name) timestamp \(stamp)", or: "\(name) at \(stamp)", name, state: state),
      knownTo: [transaction.node] + (hasReceipt ? [app] : []))
  }

  /// Returns a mark at a transaction's timestamp, connected to the moment at which it really committed.
  private func mark(for transaction: Transaction) -> TimeRuler.Mark {
    let name = "T\(transaction.number)"
    let stamp = unit.text(transaction.stamp)
    let state: State = isOutOfOrder(transaction) ? .bad : .normal
    let label = Caption("\(name) stamped \(stamp)", or: "\(name) at \(stamp)", name, state: state)
    var mark = TimeRuler.Mark(.write, at: transaction.stamp, label, state: state)
    mark.isTimestamp = true
    mark.origin = transaction.waitStart
    return mark
  }

  private func commitWait(of transaction: Transaction) -> TimeRuler.Period {
    let wait = transaction.wait
    return TimeRuler.Period(
      from: wait.lowerBound, to: wait.upperBound,
      Caption("T\(transaction.number) commit wait, \(abbreviated(wait.length))", or: "commit wait"),
      state: transaction.isWaiting ? .waiting : .muted)
  }

  private func card(of site: Site, ledShards: [String], waiting: Transaction?) -> Card {
    let status: Card.Line =
      if let waiting {
        Card.Line("T\(waiting.number) in commit wait", or: "T\(waiting.number) waits", state: .waiting)
      } else {
        Card.Line(ledShards.isEmpty ? "follows" : "leads \(listed(ledShards))")
      }
    let queued = site.region.jobs.count
    let epsilonLabel = usesPlainWords ? "margin" : "ε ="
    let detail =
      queued > 0
      ? Card.Line("\(queued) wait for a lock", or: "\(queued) queued", state: .waiting)
      : Card.Line("\(epsilonLabel) \(abbreviated(site.epsilon))", state: .muted)
    return Card(site.node.id, [status, detail])
  }

  /// Returns nil for a region that isn't shown. A node's view shows only that node, and the full view shows
  /// only the leaders, since theirs are the clocks that assign timestamps.
  private func lane(of site: Site) -> TimeRuler.Lane? {
    let id = site.node.id
    let ledShards = TrueTime.Shard.allCases.filter(site.region.leads).map(\.description)
    let isShown = if let viewpoint { id == viewpoint } else { !ledShards.isEmpty }
    guard isShown else { return nil }
    let ownTransactions = transactions.filter { $0.node == id }
    let waiting = ownTransactions.last(where: \.isWaiting)
    var lane = TimeRuler.Lane(card(of: site, ledShards: ledShards, waiting: waiting))
    lane.marks = ownTransactions.filter { !$0.hasCommitWait }.map(mark)
    lane.periods = ownTransactions.filter(\.hasCommitWait).map(commitWait)
    guard site.node.condition != .down else { return lane }
    lane.clock = TimeRuler.Clock(uncertainty: site.epsilon, state: waiting == nil ? .normal : .waiting)
    lane.clock?.awaitedStamp = waiting?.stamp
    lane.clock?.labelsBounds = lane.marks.isEmpty
    if site.node.clockError.magnitude > site.epsilon {
      // Name the region, because the remark may be drawn closer to another lane's interval.
      let name = run.roster.name(id)
      lane.remark = Caption(
        "in \(name), the interval misses the true time", or: "\(name) misses true time", "\(name) exceeds ε",
        state: .bad)
    }
    return lane
  }

  private var appLane: TimeRuler.Lane {
    let pending = history.pending.first.map { Card.Line("awaits \($0.transaction)", state: .waiting) }
    let acknowledged = Card.Line(
      "\(history.receipts.count) acknowledged", or: "\(history.receipts.count) acked")
    let lines: [Card.Line] = if let pending { [pending, acknowledged] } else { [acknowledged, ""] }
    var lane = TimeRuler.Lane(Card(app, lines))
    let clock = MonotonicClock(of: app, in: run)
    let receipts = history.receipts.suffix(Self.receiptLookback.lane).filter { receipt in
      transactions.contains { $0.number == receipt.transaction.number }
    }
    lane.marks = receipts.map { receipt in
      let label = Caption("\(receipt.transaction) acked", or: "\(receipt.transaction)")
      return TimeRuler.Mark(.beat, at: clock.trueTime(of: receipt.at), label)
    }
    lane.remark = violation.map(TrueTime.caption)
    return lane
  }
}
