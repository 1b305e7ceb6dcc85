import Engine
import Figures

extension SeatBooking: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let operations = run.latestOperations
    let replicas = run.replicas
    let tickets = run.witness(Tickets.self).active(in: run)
    let oversold = tickets.oversoldSeats
    func clients(of replica: Replica<Server>) -> [SequenceFigure.Lifeline] {
      run.roster.clients(attachedTo: replica.id).map { id in
        let latest = operations.last { $0.client == id }
        var lifeline = SequenceFigure.Lifeline(client: id, latest: latest) { operation in
          let seat = operation.key ?? ""
          let isHeld = tickets.contains { $0.claim.callNumber == operation.number }
          return isHeld ? Caption("has \(seat)", or: seat, state: .good) : "canceled"
        }
        lifeline.card.lines = [Card.Line("passenger", or: "client", state: .muted)]
        if lifeline.status?.state == .good, oversold.contains(latest?.key ?? "") {
          lifeline.hindsight = lifeline.status
          lifeline.hindsight?.state = .bad
        }
        return lifeline
      }
    }
    // The database goes between the web servers, and each passenger on the outside.
    let left = replicas.dropFirst().prefix(1).flatMap { clients(of: $0) + [lifeline(of: $0, in: run)] }
    let right = (replicas.prefix(1) + replicas.dropFirst(2)).flatMap {
      [lifeline(of: $0, in: run)] + clients(of: $0)
    }
    let headlines = [
      Headline(
        count: oversold.count, "seat", "sold twice",
        state: oversold.isEmpty ? .normal : .bad),
      Headline(count: tickets.count, "active ticket"),
    ]
    let remark = oversold.first.map { cause(ofSellingTwice: $0, tickets, in: run.roster) } ?? run.system.rule
    let figure = SequenceFigure(left + right, events: events(of: run, oversold: oversold), remark: remark)
    return Diagram(headlines: headlines, figure)
  }

  private static func events(of run: Simulation<Self>, oversold: [String]) -> SequenceEvents {
    var events = SequenceEvents(of: run, labeledBy: BookingLabeler(mode: run.system.mode))
    guard run.system.mode != .perRegion else { return events }
    for mark in events.marks {
      // Follow the second sale from the database to the web server, and on to the passenger.
      var sender = mark.node
      var cause = mark.moment.index
      for _ in 0..<2 {
        guard
          let index = events.messages.firstIndex(where: { $0.name.from == sender && $0.sent.index > cause }),
          events.messages[index].label.state == .good
        else { break }
        events.messages[index].hindsight = events.messages[index].label
        events.messages[index].hindsight?.state = .bad
        sender = events.messages[index].name.to
        cause = events.messages[index].ended?.index ?? .max
      }
    }
    return events
  }

  private static func lifeline(of replica: Replica<Server>, in run: Simulation<Self>)
    -> SequenceFigure.Lifeline
  {
    let isRegional = run.system.mode == .perRegion
    guard isRegional || replica.id.index == 0 else {
      return SequenceFigure.Lifeline(Card(replica.id, [Card.Line("web server", or: "web")]))
    }
    let seats = (replica.disk?.activeSales ?? []).map(\.seat)
    let list = seats.suffix(3).joined(separator: " ")
    let status =
      if let seat = oversoldSeats([replica.disk ?? Server.Disk()]).first {
        Caption("\(seat) sold twice", or: "\(seat) twice", "\(seat) ×2", state: .bad)
      } else if seats.isEmpty {
        Caption("none sold", or: "empty", state: .muted)
      } else {
        Caption(
          seats.count > 3 ? "\(seats.count) sold" : "\(list) sold", or: "\(seats.count) sold", state: .strong)
      }
    let card = Card(replica.id, [Card.Line(isRegional ? "replica" : "database", or: "db")])
    return SequenceFigure.Lifeline(card, status: status)
  }

  private static func cause(ofSellingTwice seat: String, _ tickets: [Tickets.Ticket], in roster: Roster)
    -> Caption
  {
    Caption(tickets.cause(ofSellingTwice: seat, in: roster), or: "\(seat) sold twice", state: .bad)
  }

  /// Says how claims are granted.
  private var rule: Caption {
    switch mode {
    case .checkThenWrite:
      Caption("A booking is a check, and then a claim", or: "Check, then claim", state: .muted)
    case .compareAndSet:
      Caption(
        "Compare-and-set: a claim succeeds only if the seat is still free", or: "Compare-and-set",
        state: .muted)
    case .perRegion:
      Caption(
        "Each region sells from its own replica, and syncs later", or: "A replica per region", state: .muted)
    }
  }
}

private struct BookingLabeler: SequenceLabeler {
  typealias Process = SeatBooking.Server

  let mode: SeatBooking.Mode

  /// The messages that are part of a cancellation.
  var refunds: Set<MessageName> = []

  /// Whether the event being handled is part of a cancellation.
  var isRefunding = false

  /// What the event being handled holds.
  var trigger: TypedContent<Process>?

  func label(of message: Process.Message, named name: MessageName) -> Caption {
    switch message {
    case .check(let claim), .claim(let claim):
      trigger?.isFiring(of: .retry(claim)) == true
        ? Caption("retry \(name.kind)", or: "retry") : Caption("\(name.kind) \(claim.seat)", or: name.kind)
    case .refund(let claim): Caption("refund \(claim.seat)", or: "refund", state: .muted)
    case .free(let claim): Caption("\(claim.seat) is free", or: "free")
    case .taken(let claim): Caption("\(claim.seat) is taken", or: "taken", state: .bad)
    case .granted where isRefunding: Caption("refunded", or: "ok", state: .muted)
    case .granted: Caption("granted", or: "ok", state: .good)
    case .list: Caption("list", state: .muted)
    }
  }

  func label(of request: SeatBooking.Request, call: CallID) -> Caption? {
    guard case .cancel(let seat) = request else { return nil }
    return Caption("cancel \(seat)", or: "cancel", state: .muted)
  }

  func label(ofReply value: Value, status: Operation.Status) -> Caption? {
    if status == .unknown { return Caption(status.text, or: "?", state: .waiting) }
    guard status == .ok else { return Caption("rejected", or: "no", state: .bad) }
    return isRefunding
      ? Caption("canceled", or: "ok", state: .muted) : Caption("confirmed", or: "ok", state: .good)
  }

  private mutating func track(_ event: TraceEvent, _ content: TypedContent<Process>?) {
    if event.kind == .send, let name = event.message {
      if isRefunding, case .message(.granted) = content { refunds.insert(name) }
    } else if event.isOnTimeline {
      trigger = content
      isRefunding =
        switch content {
        case .request(.cancel, _), .message(.refund): true
        default: event.message.map { refunds.contains($0.original) } == true
        }
    }
  }

  mutating func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation] {
    track(event, content)
    return switch (event.kind, content) {
    case (.receive, .message(.free)) where mode == .checkThenWrite:
      [.beginSpan(Caption("saw it free", or: "free", state: .waiting))]
    case (.receive, .message(.granted)) where isRefunding: []
    case (.receive, .message(.granted)), (.receive, .message(.taken)), (.boot, _): [.endSpan]
    case (_, .milestone(.soldTwice)): [.mark(Caption("sold twice", or: "twice", state: .bad))]
    default: []
    }
  }
}
