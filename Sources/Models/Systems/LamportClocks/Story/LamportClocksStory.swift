import Engine
import Figures

extension LamportClocks: Narrated {
  /// In free play, a message takes up to 400 ms.
  private static let normalDelay = Duration.milliseconds(450)

  static let indicators: [Indicator<Self>] = [
    .counter(
      "lost", totals: { $0.lossTotals() },
      sentence: { cost, _ in
        "\(counted(cost.count, "message was", plural: "messages were")) lost, and never resent."
      }
    )
    .otherwise("No message between nodes was lost."),
    .peak(
      "worst delay", normal: normalDelay, duration: longestWait,
      sentence: { cost, _ in "A message was held up for at least \(abbreviated(cost.duration))." }),
  ]

  @Sendable private static func longestWait(in run: Simulation<Self>) -> Duration? {
    let starts =
      run.inFlightMessages.map(\.sentAt) + run.replicas.flatMap { run.arrivalTimes(queuedAt: $0.id) }
    return starts.min().map { run.now - $0 }
  }

  static let concerns: [Concern<Self>] = [
    .condition(
      "a clock starts over", .broken,
      remedy: Remedy(limit: "A Lamport clock has to survive a crash.", lesson: "lamport-clocks"),
      report: { run in
        let ids = run.replicas.filter { $0.process?.hasStartedOver == true }.map(\.id)
        guard let id = ids.last else { return nil }
        return Symptom(
          fact:
            "\(run.name(id)) had lost its clock with its disk, so it started over and could reuse "
            + "timestamps. An event could now have a lower timestamp than one that happened before it.",
          about: [id])
      }),
    .condition(
      "events are concurrent", .notable,
      report: { run in
        guard let ids = separatedPair(in: run) else { return nil }
        let pair = run.names(ids)
        return Symptom(
          fact:
            "The network was dropping all messages between \(pair), so any new events on them were "
            + "concurrent. Timestamps still put such events in an order, but it says nothing "
            + "about cause and effect.",
          now: "New events on \(pair) are concurrent.", about: ids)
      },
      recovery: { run, _ in
        run.canAllTalk(run.replicas.map(\.id))
          ? "The nodes were connected again. One message is enough to move a clock past its sender's." : nil
      }
    ).explaining("lost"),
    .condition("messages are lost", .notable, report: loss).explaining("lost"),
    .condition("messages are late", .notable, report: delay).explaining("worst delay"),
    .condition("a wall clock is wrong", .notable) { run in
      guard run.replicas.contains(where: { run.addedClockError(of: $0.id) != .zero }) else { return nil }
      return Symptom(fact: "A Lamport clock counts events, so the time of day plays no part in their order.")
    },
  ]

  @Sendable private static func loss(in run: Simulation<Self>) -> Symptom? {
    guard let cause = run.obstacle(losing: .among(run.replicas.map(\.id))), separatedPair(in: run) == nil
    else { return nil }
    return Symptom(
      "A message was lost while \(cause.clause). No node waits for one, since each stamps its events with "
        + "its own counter.",
      witness: cause.witness
    ).citing(cause)
  }

  @Sendable private static func delay(in run: Simulation<Self>) -> Symptom? {
    func isLate(_ start: Instant) -> Bool { run.now - start > normalDelay }
    let link = run.inFlightMessages.first { isLate($0.sentAt) }.map { [$0.name.from, $0.name.to] }
    let queue = run.replicas.first { run.arrivalTimes(queuedAt: $0.id).contains(where: isLate) }
    let cause =
      if let queue { run.obstacle(toWorkOf: [queue.id]) } else { run.obstacle(to: .along(link ?? [])) }
    guard let cause, !cause.losesMessages else { return nil }
    return Symptom(
      fact: "A message was running late while \(cause.clause). However late it is, its receiver's clock "
        + "moves past its timestamp."
    ).citing(cause)
  }

  /// Returns two running nodes with no path between them in either direction, even through other nodes.
  private static func separatedPair(in run: Simulation<Self>) -> [NodeID]? {
    let ids = run.replicas.map(\.id)
    let running = ids.filter { run.condition(of: $0) == .up }
    guard let first = running.first else { return nil }
    var connected = [first]
    func isLinked(_ id: NodeID) -> Bool {
      connected.contains { !run.link(from: $0, to: id).isBlocked || !run.link(from: id, to: $0).isBlocked }
    }
    while let next = ids.first(where: { !connected.contains($0) && isLinked($0) }) { connected.append(next) }
    return running.first { !connected.contains($0) }.map { [first, $0] }
  }

  static func summary(of run: Simulation<Self>) -> String? {
    let readings = run.replicas.map { "\(($0.process?.disk ?? $0.disk)?.time ?? 0) on \(run.name($0.id))" }
    let clocks = "The clocks read \(listed(readings))."
    let stamps = run.namedEvents.map { "\($0.name) = \($0.time) \(VectorLabeler.text(of: $0.vector))" }
    return stamps.isEmpty ? clocks : "\(clocks) The Lamport and vector timestamps are \(listed(stamps))."
  }

  static func phrase(for request: Operation) -> String? {
    guard case .tell(let peer, _) = Request(words: request.words) else { return "record a local event" }
    return "send a message to \(peer)"
  }

  static func response(to request: Operation, in run: Simulation<Self>) -> String? {
    // By the time that a client has its reply, the node's clock may have moved on.
    guard request.isAcknowledged, request.client == request.node,
      let clock = run.latestProcess(at: request.node)?.disk.time, let end = request.endTraceIndex
    else { return nil }
    // Moves that are made at one instant are told together, after the later ones have changed the clock.
    let later = (end + 1..<run.traceCount).filter { run.traceEvent($0).node == request.node }
    guard !later.contains(where: { [.receive, .boot].contains(run.traceKind($0)) }) else { return nil }
    let time = clock - later.count { run.traceKind($0) == .serve }
    let event =
      switch Request(words: request.words) {
      case .tell(_, let names): names.send.map { "event \(quoted([$0]))" } ?? "the message"
      case .local(let name?): "event \(quoted([name]))"
      default: "the event"
      }
    return "\(run.name(request.node)) gave \(event) timestamp \(time)."
  }
}
