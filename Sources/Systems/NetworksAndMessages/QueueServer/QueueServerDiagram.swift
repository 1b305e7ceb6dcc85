import Diagrams
import Engine

extension QueueServer: Illustrated {
  static func diagram(of run: Simulation<QueueServer>, topics: [String]) -> Diagram {
    guard let clients = run.measuredClients, let server = run.measuredServer else {
      let stations = run.replicas.map { Flow.Station(Card($0.id)) }
      return Diagram(Flow(tiers: [Flow.Tier(stations)], links: []))
    }
    let picture = Picture(run: run, clients: clients, server: server)
    var diagram = Diagram(headlines: picture.headlines, picture.flow)
    diagram.messages = .routine
    return diagram
  }

  /// Describes one moment of a run. Rates count the last second.
  private struct Picture {
    let run: Simulation<QueueServer>
    let clients: Clients
    let server: Server

    private let clientsID = NodeID(0)
    private var settings: QueueServer { run.system }

    private func clock(of node: NodeID) -> Int64 { (run.now + run.clockError(of: node)).microseconds }
    private func rate(_ counter: SlidingWindowCounter) -> Int { counter.count(at: clock(of: clientsID)) }

    private var goodput: Int { rate(clients.recentOnTimeResponses) }
    private var retries: Int { rate(clients.recentRetries) }
    private var offered: Int { rate(clients.recentCalls) + retries }
    private var isStarved: Bool { rate(clients.recentCalls) >= 10 && goodput * 2 < rate(clients.recentCalls) }
    private var isOverloaded: Bool { offered * 10 > settings.capacity * 12 }

    var headlines: [Headline] {
      [
        Headline(
          "\(goodput)", unit: "req/s", "goodput", detail: "answered in time",
          state: isStarved ? .bad : .normal, knownTo: clientsID),
        Headline(
          "\(offered)", unit: "req/s", "offered load", detail: "capacity is \(settings.capacity)",
          state: isOverloaded ? .waiting : .normal,
          knownTo: clientsID),
      ]
    }

    var flow: Flow {
      let load = Caption("\(offered) req/s", or: "\(offered)/s", state: isOverloaded ? .waiting : .muted)
      let links = [
        Flow.Link(
          clientsID, run.serverID, rate: offered, label: load, state: isOverloaded ? .waiting : .normal),
        responses,
      ]
      let tiers = [
        Flow.Tier([Flow.Station(clientsCard)], textWidth: 15),
        Flow.Tier([Flow.Station(serverCard, queue: queue)], textWidth: 12, labelWidth: 7),
      ]
      return Flow(tiers: tiers, links: links, remarks: remarks)
    }

    private var clientsCard: Card {
      let calls = run.now.microseconds < 1_000_000 ? settings.rate : rate(clients.recentCalls)
      let retryState: State = retries == 0 ? .muted : .waiting
      var lines = [
        Card.Line("\(calls) new req/s", or: "\(calls) new"),
        Card.Line(
          Caption("+ \(retries) retries/s", or: "\(retries) retries", "+\(retries)", state: retryState)),
        Card.Line("timeout \(settings.timeout.captionText)", or: "", state: .muted),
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
      let served = server.recentResponses.count(at: clock(of: run.serverID))
      var lines = [
        isFrozen ? Card.Line("stalled", state: .waiting) : Card.Line(server.isBusy ? "busy" : "idle"),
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

    /// The queue, including the requests that are waiting for a frozen server to accept them.
    private var queue: Flow.Queue {
      let backlog = run.arrivalTimes(queuedAt: run.serverID)
      let length = (run.server?.queue.count ?? 0) + backlog.count
      let expired =
        (run.server?.expiredCount(at: clock(of: run.serverID)) ?? 0)
        + backlog.count { run.now - $0 >= settings.timeout }
      let label =
        expired == 0
        ? Caption("\(length) queued", or: "\(length)", state: length == 0 ? .muted : .normal)
        : Caption(
          "\(length) queued, \(expired) already timed out ×", or: "\(length) queued, \(expired) timed out",
          "\(length) queued", "\(length)", state: .bad)
      let runs = [(Mark.failed, expired), (Mark(expired == 0 ? .normal : .waiting), length - expired)]
      let capacity = (1...200).contains(settings.queueCap) ? settings.queueCap : nil
      return Flow.Queue(
        runs: settings.order == .fifo ? runs : runs.reversed(), label: label, scale: 100, capacity: capacity)
    }

    private var responses: Flow.Link {
      let late = rate(clients.recentLateResponses)
      let rejected = rate(clients.recentRejections)
      let counts = [(goodput, "in time"), (late, "too late"), (rejected, "rejected")].filter { $0.0 > 0 }
      let parts = counts.map { "\($0)/s \($1)" }
      let state: State = late > goodput ? .bad : late + rejected > 0 ? .waiting : .normal
      let label = Caption(
        parts.isEmpty ? "no responses" : "responses: \(parts.joined(separator: ", "))",
        or: parts.last ?? "none", state: state == .normal ? .muted : state)
      return Flow.Link(
        run.serverID, clientsID, rate: goodput + late + rejected, label: label, state: state,
        knownTo: clientsID)
    }

    private var remarks: [Flow.Remark] {
      let condition = run.condition(of: run.serverID)
      if condition == .frozen {
        return [Flow.Remark(at: run.serverID, Caption("Requests pile up during the stall", state: .waiting))]
      }
      if isStarved, isOverloaded, retries > settings.rate / 2 {
        let caption = Caption(
          "Retry storm: timeouts cause retries, and retries lengthen the queue", or: "Retry storm",
          state: .bad)
        return [Flow.Remark(at: clientsID, caption)]
      }
      if condition == .up, rate(clients.recentRejections) > 0 {
        let caption = Caption(
          "Load shedding: a full queue rejects requests", or: "Load shedding", state: .waiting)
        return [Flow.Remark(at: run.serverID, caption)]
      }
      guard condition == .up, rate(clients.recentLateResponses) > goodput else { return [] }
      let caption = Caption("Busy with requests that have timed out", or: "Wasted work", state: .waiting)
      return [Flow.Remark(at: run.serverID, caption)]
    }
  }
}
