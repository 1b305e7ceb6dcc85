import Engine
import Figures

extension Shop {
  /// The users' bad seconds and the pages that they caused, with the alert's windows.
  struct AlertDiagram {
    private static let length = Duration.seconds(56)

    @Boxed private var run: Simulation<Shop>
    private let pager: Pager
    private let monitoring: Monitoring

    static func diagram(of run: Simulation<Shop>, showsObjective: Bool) -> Diagram {
      let users = run.topology.nodes(.users)[0]
      let onCall = run.roster.ids.filter(run.roster.isClient)[0]
      let picture = AlertDiagram(run: run, pager: run.ledger.pager, monitoring: run.system.monitoring)
      var ruler = picture.ruler(users: users, onCall: onCall)
      guard showsObjective else {
        return Diagram(headlines: picture.headlines, ruler, messages: .unlabeled)
      }
      ruler.guides = []
      ruler.lanes.removeAll { $0.node == onCall }
      return Diagram(headlines: [picture.badShare], ruler, messages: .unlabeled)
    }

    /// The time of the latest report, at which the windows end.
    private var end: Instant { pager.history.lastTime ?? .zero }

    private func burnRate(over window: Duration) -> Double? {
      monitoring.objective.burnRate(of: pager.history.tally(over: window, endingAt: end))
    }

    private func state(of rate: Double) -> State { rate > Double(monitoring.alert.burnRate) ? .bad : .normal }

    private var headlines: [Headline] {
      let rate = burnRate(over: monitoring.alert.window)
      let burn = Headline(
        .factor(Int(rate ?? 0)), "burn rate", detail: "pages above \(monitoring.alert.burnRate)×",
        state: state(of: rate ?? 0))
      return [
        rate == nil ? burn.unsampled(since: nil) : burn.sampled(at: end, now: run.now),
        Headline(count: pager.pages.count, "page", "sent to you", state: pager.isFiring ? .bad : .normal),
      ]
    }

    private var badShare: Headline {
      let tally = pager.history.tally(over: monitoring.alert.window, endingAt: end)
      let budget = 1_000_000 / monitoring.objective.requestsPerMiss
      let target = percentText(ppm: 1_000_000 - budget)
      let headline = Headline(
        .share(Percentage(tally.bad, of: tally.total)), "of requests are bad",
        detail: "a \(target) SLO leaves a budget of \(percentText(ppm: budget))",
        state: tally.bad * monitoring.objective.requestsPerMiss > tally.total ? .bad : .normal)
      return tally.total == 0 ? headline.unsampled(since: nil) : headline.sampled(at: end, now: run.now)
    }

    private func ruler(users: NodeID, onCall: NodeID) -> TimeRuler {
      let axis = TimeRuler.window(endingAt: run.now + .seconds(2), length: Self.length...Self.length)
      var traffic = TimeRuler.Lane(Card(users, [Card.Line("bad requests")]))
      traffic.periods = badPeriods(in: axis)
      let status =
        pager.isFiring ? Card.Line("being paged", state: .bad) : Card.Line("on call", state: .muted)
      var pages = TimeRuler.Lane(Card(onCall, [status]))
      let first = pager.pages.partitioningIndex { ($0.end ?? run.now) >= axis.lowerBound }
      pages.periods = pager.pages[first...].map {
        TimeRuler.Period(from: $0.start, to: $0.end ?? run.now, "paged", state: .bad)
      }
      var ruler = TimeRuler(of: run, in: .seconds, window: axis, lanes: [traffic, pages])
      ruler.lanes.removeAll { $0.isMinor && run.condition(of: $0.node) == .up }
      ruler.hasInstantMessages = true
      ruler.guides = monitoring.alert.windows.compactMap { window -> TimeRuler.Guide? in
        guard let rate = burnRate(over: window) else { return nil }
        let span = "\(Int(rate))× in \(abbreviated(window))"
        let label = Caption("burning \(span)", or: span, "\(Int(rate))×", state: state(of: rate))
        return TimeRuler.Guide(at: max(axis.lowerBound, end - window), label, knownTo: [])
      }
      return ruler
    }

    /// Returns a period for each unbroken run of seconds with a bad request.
    private func badPeriods(in axis: ClosedRange<Instant>) -> [TimeRuler.Period] {
      let second = Duration.seconds(1)
      let count = max(0, Int((end - axis.lowerBound).inMicroseconds / 1_000_000))
      let ends: [Instant] = (0..<count).reversed().map { end - second * $0 }
      let stretches = ends.split { pager.history.tally(over: second, endingAt: $0).bad == 0 }
      return stretches.map { stretch -> TimeRuler.Period in
        let (length, last) = (second * stretch.count, stretch[stretch.endIndex - 1])
        let tally = pager.history.tally(over: length, endingAt: last)
        let label = Caption("\(Percentage(tally.bad, of: tally.total)) bad")
        return TimeRuler.Period(from: last - length, to: last, label, texture: .hatched, state: .waiting)
      }
    }
  }
}
