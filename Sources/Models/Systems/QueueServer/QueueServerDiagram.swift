import Engine
import Figures

extension QueueServer: Illustrated {
  static func diagram(of run: Simulation<QueueServer>) -> Diagram {
    guard let clients = run.measuredClients, run.measuredServer != nil else {
      return Diagram(Flow(listing: run.roster))
    }
    let moment = Moment(run: run, clients: clients)
    return Diagram(headlines: moment.headlines, moment.flow, messages: .routine)
  }

  /// Describes one moment of a run. Rates count the last second.
  private struct Moment {
    @Boxed var run: Simulation<QueueServer>
    let clients: Clients

    private let clientsID = NodeID(0)
    private var settings: QueueServer { run.system }

    private var traffic: Traffic { run.witness(Traffic.self) }
    private func rate(_ counter: SlidingWindowCounter) -> Int { counter.count(at: run.now.microseconds) }
    private func isRunning(_ node: NodeID) -> Bool { run.condition(of: node) == .up }

    private var goodput: Int { rate(traffic.onTimeResponses) }
    private var retries: Int { rate(traffic.retries) }
    private var offered: Int { rate(traffic.calls) + retries }
    private var isStarved: Bool { rate(traffic.calls) >= 10 && goodput * 2 < rate(traffic.calls) }
    private var isOverloaded: Bool { offered * 10 > settings.capacity * 12 }

    var headlines: [Headline] {
      [
        Headline(
          .rate(goodput, unit: "req/s"), "goodput", detail: "answered in time",
          state: isStarved ? .bad : .normal, knownTo: clientsID),
        Headline(
          .rate(offered, unit: "req/s"), "offered load", detail: "capacity is \(settings.capacity)",
          state: isOverloaded ? .waiting : .normal, knownTo: clientsID),
      ]
    }

    var flow: Flow {
      let load = Caption("\(offered) req/s", or: "\(offered)/s", state: isOverloaded ? .waiting : .muted)
      let links = [
        Flow.Link(
          clientsID, run.serverID, rate: isRunning(clientsID) ? offered : 0, label: load,
          state: isOverloaded ? .waiting : .normal),
        responses,
      ]
      let tiers = [
        Flow.Tier([Flow.Station(clientsCard)], textWidth: 15),
        Flow.Tier([Flow.Station(serverCard, queue: queue)], textWidth: 12, labelWidth: 7),
      ]
      return Flow(tiers: tiers, links: links, remarks: remarks)
    }

    private var callsLine: Card.Line {
      // A lesson opens with the clock stopped, when there's only the setting to show.
      let calls = run.now == .zero ? settings.rate : rate(traffic.calls)
      // The count takes a second to catch up with a new setting, and never does while the run is paused.
      let noise = 3 * Double(max(calls, settings.rate)).squareRoot()
      if run.isWorkloadOn, isRunning(clientsID), Double(abs(calls - settings.rate)) > noise {
        return Card.Line("set to \(settings.rate)/s", or: "→ \(settings.rate)/s")
      }
      return Card.Line("\(calls) new req/s", or: "\(calls) new")
    }

    private var clientsCard: Card {
      let retryState: State = retries == 0 ? .muted : .waiting
      var lines = [
        callsLine,
        Card.Line(
          Caption(
            "+ \(counted(retries, "retry"))/s", or: counted(retries, "retry"), "+\(retries)",
            state: retryState)),
        Card.Line("timeout \(abbreviated(settings.timeout))", or: "", state: .muted),
      ]
      if settings.usesRetryBudget {
        let tokens = clients.retryBudget.tokens
        let budget = Gauge.slots(used: tokens, of: 10, .normal)
        lines.append(Card.Line("budget", or: "", state: tokens == 0 ? .waiting : .muted, gauge: budget))
      }
      if settings.backoff == .exponential {
        lines.append(Card.Line("with backoff", or: "backoff", state: .muted))
      }
      return Card(clientsID, lines)
    }

    private var serverCard: Card {
      let isFrozen = run.condition(of: run.serverID) == .frozen
      let served = rate(traffic.served)
      var lines = [
        isFrozen
          ? Card.Line("stalled", state: .waiting)
          : Card.Line(run.server.map { $0.isBusy ? "busy" : "idle" } ?? ""),
        Card.Line("serves \(served)/s", or: "\(served)/s"),
        Card.Line(settings.order == .fifo ? "oldest first" : "newest first", or: "", state: .muted),
      ]
      if settings.queueCap > 0 {
        lines.append(
          Card.Line(
            Caption("queue limit \(settings.queueCap)", or: "limit \(settings.queueCap)", "", state: .muted)))
      }
      if settings.dropsLateRequests { lines.append(Card.Line("drops late", or: "", state: .muted)) }
      return Card(run.serverID, lines)
    }

    /// How many requests in the server's own queue have timed out.
    private var expiredCount: Int {
      run.server?.expiredCount(at: run.monotonicTime(at: run.serverID).microseconds) ?? 0
    }

    /// The queue, including the requests that are waiting for a frozen server to accept them.
    private var queue: Flow.Queue {
      let backlog = run.arrivalTimes(queuedAt: run.serverID)
      let length = (run.server?.queue.count ?? 0) + backlog.count
      let traffic = traffic
      let expired = expiredCount + backlog.count { traffic.deadline(ofRequestAt: $0) <= run.now }
      let label =
        expired == 0
        ? Caption("\(length) queued", or: "\(length)", state: length == 0 ? .muted : .normal)
        : Caption(
          "\(length) queued, \(expired) already timed out ×", or: "\(length) queued, \(expired) timed out",
          "\(length) queued", "\(length)", state: .bad)
      let runs = [(Mark.failed, expired), (Mark(expired == 0 ? .normal : .waiting), length - expired)]
      // The limit doesn't apply to the requests that a slowed server hasn't read yet.
      let isLimited = (1...200).contains(settings.queueCap) && run.node(run.serverID).slowdown == 1
      let capacity = isLimited ? settings.queueCap : nil
      return Flow.Queue(
        runs: settings.order == .fifo ? runs : runs.reversed(), label: label, scale: 100, capacity: capacity)
    }

    private var responses: Flow.Link {
      let late = rate(traffic.lateResponses)
      let rejected = rate(traffic.rejections)
      let counts = [(goodput, "in time"), (late, "too late"), (rejected, "rejected")].filter { $0.0 > 0 }
      let parts = counts.map { "\($0)/s \($1)" }
      let state: State = if late > goodput { .bad } else if late + rejected > 0 { .waiting } else { .normal }
      let isFlowing = run.canSend(from: run.serverID, to: clientsID)
      let label = Caption(
        parts.isEmpty ? "no responses" : "responses: \(parts.joined(separator: ", "))",
        or: parts.last ?? "none", state: state == .normal ? .muted : state)
      return Flow.Link(
        run.serverID, clientsID, rate: isFlowing ? goodput + late + rejected : 0, label: label, state: state,
        knownTo: clientsID)
    }

    private var remarks: [Remark] {
      if run.condition(of: run.serverID) == .frozen {
        let isArriving =
          isRunning(clientsID) && offered > 0 && !run.link(from: clientsID, to: run.serverID).isBlocked
        guard isArriving else { return [] }
        return [Remark(Caption("Requests pile up during the stall", state: .waiting), about: run.serverID)]
      }
      guard run.canSend("request", from: clientsID, to: run.serverID, reply: "response") else { return [] }
      // Clients also retry after a rejection or a lost message, but neither of those lengthens the queue.
      let isShedding = rate(traffic.rejections) > 0
      if isStarved, isOverloaded, retries > settings.rate / 2, expiredCount > 0, !isShedding {
        let caption = Caption(
          "Retry storm: timeouts cause retries, and retries lengthen the queue", or: "Retry storm",
          state: .bad)
        return [Remark(caption, about: clientsID)]
      }
      if isShedding {
        let caption = Caption(
          "Load shedding: a full queue rejects requests", or: "Load shedding", state: .waiting)
        return [Remark(caption, about: run.serverID)]
      }
      guard rate(traffic.lateResponses) > goodput, expiredCount > 0 else { return [] }
      let caption = Caption("Busy with requests that have timed out", or: "Wasted work", state: .waiting)
      return [Remark(caption, about: run.serverID)]
    }
  }
}
