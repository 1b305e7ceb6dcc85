import Engine
import Figures

extension Shop {
  /// A waterfall of the slowest recent trace, or of the latest one if the learner is the only customer.
  struct TraceDiagram {
    /// After this long without a bad request, older traces are left out, so that a fix shows.
    private static let recoveryTime = Duration.seconds(5)

    static func diagram(of run: Simulation<Shop>) -> Diagram {
      let collector = Collector(run)
      let dashboard = LatencyDiagram(run, showsPercentiles: true)
      let isBusy = run.system.users.rate > 0
      let window = run.ledger.pager.goodDuration >= recoveryTime ? recoveryTime : Collector.window
      let root = isBusy ? collector.slowestRoot(inLast: window) : collector.latestRoots(1).last
      let duration = root?.span.duration ?? .zero
      var headline = Headline(
        .duration(duration), isBusy ? "in the slowest recent trace" : "in the latest trace",
        state: duration > run.system.monitoring.objective.latency ? .bad : .normal)
      let others = isBusy ? [dashboard.tail] : []
      guard let root else {
        let flow = isBusy ? dashboard.flow : Tiers(run).flow()
        let reason = isBusy ? "no recent trace" : "nothing traced"
        return Diagram(headlines: [headline.unknown(reason)] + others, flow, messages: .unlabeled)
      }
      let interval = run.system.monitoring.traceInterval
      if !isBusy {
        headline.detail = "every span has request ID \(root.span.traceID)"
      } else if interval > 1 {
        headline.detail = "tracing 1 in \(interval)"
      }
      let ruler = waterfall(of: collector.trace(of: root), during: collector.period(of: root), in: run)
      return Diagram(headlines: [headline] + others, ruler, messages: .unlabeled)
    }

    /// Returns a ruler on which each span is a bar, in the lane of the server that it called.
    static func waterfall(
      of trace: RequestTrace, during period: ClosedRange<Instant>, in run: Simulation<Shop>
    )
      -> TimeRuler
    {
      var lanes: [TimeRuler.Lane] = []
      for hop in trace.hops {
        let span = hop.span
        if !lanes.contains(where: { $0.node == span.target }) {
          let total = trace.hops.filter { $0.span.target == span.target }.reduce(Duration.zero) {
            $0 + $1.span.duration
          }
          lanes.append(
            TimeRuler.Lane(Card(span.target, [Card.Line("took \(abbreviated(total))").asHindsight])))
        }
        guard let index = lanes.firstIndex(where: { $0.node == span.target }) else { continue }
        let start = period.lowerBound + hop.offset
        let isBad = run.system.monitoring.objective.isMissed(by: span.answer, after: span.duration)
        let ending = span.answer.failure.map { ", \($0.rawValue)" } ?? ""
        let label = Caption("\(name(of: span.body)) \(abbreviated(span.duration))\(ending)")
        lanes[index].periods.append(
          TimeRuler.Period(
            from: start, to: start + span.duration, label, state: isBad ? .waiting : .good,
            knownTo: hop.caller))
      }
      // Once the trace is in the past, the axis breaks so that its bars keep their width.
      let margin = max(period.length / 8, .microseconds(100))
      let shown = period.lowerBound - margin...period.upperBound + margin
      let present = run.now - period.length - margin...run.now + margin
      var ruler = TimeRuler(of: run, in: .seconds, window: present, keeping: shown, lanes: lanes)
      ruler.lanes.removeAll(where: \.isMinor)
      ruler.hasInstantMessages = true
      return ruler
    }

    private static func name(of body: Body) -> String {
      switch body {
      case .request: "request"
      case .get, .recheck: "get"
      case .fill: "fill"
      case .select, .commit: "query"
      default: "call"
      }
    }
  }
}
