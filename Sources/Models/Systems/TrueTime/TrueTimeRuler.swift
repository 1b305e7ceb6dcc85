import Engine
import Figures

/// Each leader's uncertainty interval against true time, and the last two transactions.
struct TrueTimeRuler {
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
    /// The commit wait, in true time. It's empty if there was none.
    let wait: ClosedRange<Instant>
    let isWaiting: Bool
  }

  @Boxed private var run: Simulation<TrueTime>
  private let app = TrueTime.app

  /// The node whose knowledge the picture is limited to, if any.
  private let viewpoint: NodeID?

  private let history: TrueTime.App
  private let sites: [Site]

  /// The two most recent transactions or, if one is out of order, the pair that shows it. Oldest first.
  private let transactions: [Transaction]

  private let unit = TimeRuler.Unit.milliseconds

  /// Whether to do without ε, and to say nothing of whether commit wait is on.
  var usesPlainWords = false

  init(_ run: Simulation<TrueTime>, seenBy viewpoint: NodeID? = nil) {
    self.run = run
    self.viewpoint = viewpoint
    history = run.app ?? TrueTime.App(regions: [])
    sites = run.regions.map { id, region in
      Site(node: run.node(id), region: region, epsilon: region.epsilon(at: run.node(id).clock))
    }
    let visibleSites = sites.filter { viewpoint == nil || $0.node.id == viewpoint }
    let all =
      viewpoint == app
      ? Self.transactions(returnedIn: history, to: app, in: run)
      : visibleSites.flatMap { Self.transactions(on: $0, in: run) }
    let sorted = all.sorted { ($0.wait.lowerBound, $0.number) < ($1.wait.lowerBound, $1.number) }
    let latest = Array(sorted.suffix(2))
    let violation = viewpoint == nil ? history.violations.last : nil
    let numbers = [violation?.first, violation?.second].map { $0?.transaction.number }
    let pair = sorted.filter { numbers.contains($0.number) }
    transactions = pair.count == 2 && latest.contains { $0.number == numbers[1] } ? pair : latest
  }

  /// All that the app knows of a transaction is its timestamp, and when it was acknowledged.
  private static func transactions(
    returnedIn history: TrueTime.App, to app: NodeID, in run: Simulation<TrueTime>
  ) -> [Transaction] {
    let clock = MonotonicClock(of: app, in: run)
    return history.receipts.suffix(2).map { reply in
      let time = clock.trueTime(of: reply.at)
      return Transaction(
        number: reply.transaction.number, node: app, stamp: reply.stamp, wait: time...time, isWaiting: false)
    }
  }

  private static func transactions(on site: Site, in run: Simulation<TrueTime>) -> [Transaction] {
    let clock = MonotonicClock(of: site.node.id, in: run)
    let waits = site.region.finishedWaits.suffix(2) + (site.node.condition == .down ? [] : site.region.waits)
    return waits.map { wait in
      let start = clock.trueTime(of: wait.start)
      let expectedEnd = max(run.now, wait.stamp + site.epsilon - site.node.clockError)
      return Transaction(
        number: wait.transaction.number, node: site.node.id, stamp: wait.stamp,
        wait: start...max(start, wait.end.map(clock.trueTime) ?? expectedEnd), isWaiting: wait.end == nil)
    }
  }

  /// The violation that one of the visible transactions caused.
  private var violation: TrueTime.App.OrderViolation? {
    guard viewpoint == nil, let last = history.violations.last else { return nil }
    return transactions.contains { $0.number == last.second.transaction.number } ? last : nil
  }

  var headlines: [Headline] {
    let epsilon = sites.filter { $0.node.condition != .down }.map(\.epsilon).max()
    var uncertainty = Headline(
      .duration(epsilon ?? .zero), "clock uncertainty", detail: usesPlainWords ? "" : "epsilon")
    if epsilon == nil { uncertainty = uncertainty.unknown("no region is up") }
    // A frozen leader's wait has no end in sight, and a slow one can overshoot the end.
    let waits = transactions.filter { $0.isWaiting && $0.wait.upperBound > run.now }
    if let waiting = waits.last(where: { run.condition(of: $0.node) == .up }) {
      uncertainty.detail = "\(abbreviated(waiting.wait.upperBound - run.now)) of commit wait left"
      uncertainty.state = .waiting
    }
    let count = run.witness(TrueTime.Anomalies.self).misorderedCount
    let order = Headline(
      count: count, "commit", "out of order",
      detail: usesPlainWords ? "" : "commit wait is \(run.system.usesCommitWait ? "on" : "off")",
      state: count > 0 ? .bad : .normal,
      knownTo: app)
    return [order, uncertainty]
  }

  /// The highest that ε has been set to in this run.
  private var widestEpsilon: Duration {
    (0..<run.landmarkCount).reduce(run.system.epsilon) { widest, number in
      let record = run.traceView(run.traceIndex(ofLandmark: number))
      guard case .command(.set("epsilon", .time(let epsilon))) = record.content, !run.isRefused(record) else {
        return widest
      }
      return max(widest, epsilon)
    }
  }

  /// How far from the present an interval can extend. Lowering ε narrows the intervals, and not the axis.
  private var reach: Duration {
    let widest = widestEpsilon
    guard let viewpoint else {
      return sites.map { max(widest, $0.epsilon) + $0.node.clockError.magnitude }.max() ?? .zero
    }
    return max(widest, sites.first { $0.node.id == viewpoint }?.epsilon ?? .zero) * 2
  }

  var ruler: TimeRuler {
    let reach = max(.milliseconds(2), self.reach)
    // A node's view moves the windows by its clock's error, but leaves timestamps where they are.
    let shift = viewpoint.map { run.clockError(of: $0) } ?? .zero
    let waitEnd = transactions.last?.wait.upperBound ?? run.now
    let window = run.now - reach * 3 / 2...max(run.now + reach * 3 / 2, waitEnd + reach / 4)
    // An older transaction stays in view only if it's close enough to compare with the last one.
    let cutoff = (transactions.last?.wait.lowerBound ?? .zero) - reach * 4
    let times = transactions.filter { $0.wait.upperBound >= cutoff }.flatMap {
      [$0.stamp - shift, $0.wait.lowerBound, $0.wait.upperBound]
    }
    var ruler = TimeRuler(
      of: run, in: unit, window: window, keeping: ClosedRange(covering: times, margin: reach / 2),
      lanes: sites.compactMap(lane) + [appLane])
    ruler.guides = transactions.reversed().filter { $0.wait.length > .zero || $0.node == app }.map(guide)
    ruler.legend = [usesPlainWords ? .bounds("margin") : .bounds("clock ± ε")]
    if ruler.guides.count < transactions.count {
      ruler.legend = [.mark(.reply, "commit"), .mark(.write, "timestamp")] + ruler.legend
    }
    return ruler
  }

  private func guide(for transaction: Transaction) -> TimeRuler.Guide {
    let name = "T\(transaction.number)"
    let stamp = unit.text(transaction.stamp)
    let isReturned = history.receipts.suffix(4).contains { $0.transaction.number == transaction.number }
    let state: State =
      violation?.second.transaction.number == transaction.number
      ? .bad : transaction.isWaiting ? .waiting : .good
    return TimeRuler.Guide(
      at: transaction.stamp,
      Caption("\(name) timestamp \(stamp)", or: "\(name) at \(stamp)", name, state: state),
      knownTo: [transaction.node] + (isReturned ? [app] : []))
  }

  /// Without a commit wait, what matters is how far a timestamp is from the moment of the commit.
  private func mark(for transaction: Transaction) -> TimeRuler.Mark {
    let name = "T\(transaction.number)"
    let stamp = unit.text(transaction.stamp)
    let state: State = violation?.second.transaction.number == transaction.number ? .bad : .normal
    let label = Caption("\(name) stamped \(stamp)", or: "\(name) at \(stamp)", name, state: state)
    var mark = TimeRuler.Mark(.write, at: transaction.stamp, label, state: state)
    mark.isTimestamp = true
    mark.origin = transaction.wait.lowerBound
    return mark
  }

  private func commitWait(of transaction: Transaction) -> TimeRuler.Period {
    let wait = transaction.wait
    return TimeRuler.Period(
      from: wait.lowerBound, to: wait.upperBound,
      Caption("T\(transaction.number) commit wait, \(abbreviated(wait.length))", or: "commit wait"),
      state: transaction.isWaiting ? .waiting : .muted)
  }

  /// Returns a region's lane, or nil if its clock doesn't matter because it leads no shard.
  private func lane(of site: Site) -> TimeRuler.Lane? {
    let id = site.node.id
    let led = TrueTime.Shard.allCases.filter(site.region.leads).map(\.description)
    guard viewpoint == nil ? !led.isEmpty : viewpoint == id else { return nil }
    let waiting = transactions.last { $0.node == id && $0.isWaiting }
    let queued = site.region.jobs.count
    let status =
      waiting.map { Card.Line("T\($0.number) in commit wait", or: "T\($0.number) waits", state: .waiting) }
      ?? Card.Line(led.isEmpty ? "follows" : "leads \(listed(led))")
    let detail =
      queued > 0
      ? Card.Line("\(queued) wait for a lock", or: "\(queued) queued", state: .waiting)
      : Card.Line("\(usesPlainWords ? "margin" : "ε =") \(abbreviated(site.epsilon))", state: .muted)
    var lane = TimeRuler.Lane(Card(id, [status, detail]))
    lane.marks = transactions.filter { $0.node == id && $0.wait.length == .zero }.map(mark)
    lane.periods = transactions.filter { $0.node == id && $0.wait.length > .zero }.map(commitWait)
    guard site.node.condition != .down else { return lane }
    lane.clock = TimeRuler.Clock(uncertainty: site.epsilon, state: waiting == nil ? .normal : .waiting)
    lane.clock?.awaitedStamp = waiting?.stamp
    lane.clock?.labelsBounds = lane.marks.isEmpty
    if site.node.clockError.magnitude > site.epsilon {
      // The remark can end up nearer to another lane's interval than to this one.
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
    var lane = TimeRuler.Lane(Card(app, [pending ?? acknowledged, pending == nil ? "" : acknowledged]))
    let clock = MonotonicClock(of: app, in: run)
    let replies = history.receipts.suffix(8).filter { reply in
      transactions.contains { $0.number == reply.transaction.number }
    }
    lane.marks = replies.map { reply in
      let label = Caption("\(reply.transaction) acked", or: "\(reply.transaction)")
      return TimeRuler.Mark(.beat, at: clock.trueTime(of: reply.at), label)
    }
    lane.remark = violation.map(TrueTime.caption)
    return lane
  }
}
