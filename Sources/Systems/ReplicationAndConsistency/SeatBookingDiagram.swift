import Diagrams
import Engine

extension SeatBooking: Illustrated {
  static func diagram(of run: Simulation<Self>, topics: [String]) -> Diagram {
    let operations = run.latestOperations
    func clients(of replica: Replica<Server>) -> [SequenceFigure.Lifeline] {
      run.roster.clients(attachedTo: replica.id).map { id in
        SequenceFigure.Lifeline(client: id, latest: operations.last { $0.client == id }) { operation in
          let seat = operation.key ?? ""
          return operation.effect == .write ? Caption("has \(seat)", or: seat, state: .good) : "canceled"
        }
      }
    }
    // The database goes between the web servers, and each passenger on the outside.
    let replicas = run.replicas
    let left = replicas.dropFirst().prefix(1).flatMap { clients(of: $0) + [lifeline(of: $0, in: run)] }
    let right = (replicas.prefix(1) + replicas.dropFirst(2)).flatMap {
      [lifeline(of: $0, in: run)] + clients(of: $0)
    }
    let canceled = replicas.reduce(into: Set<Int>()) { $0.formUnion($1.disk?.canceled ?? []) }
    let tickets = Set(replicas.flatMap { $0.disk?.sales ?? [] }.filter { !canceled.contains($0.callNumber) })
    let seats = tickets.map(\.seat).sorted()
    let oversold = repeats(in: seats)
    let headlines = [
      Headline(
        "\(oversold.count)", oversold.count == 1 ? "seat sold twice" : "seats sold twice",
        state: oversold.isEmpty ? .normal : .bad),
      Headline("\(seats.count)", seats.count == 1 ? "ticket issued" : "tickets issued"),
    ]
    let teller = BookingStoryteller(mode: run.system.mode)
    let figure = SequenceFigure(
      left + right, story: SequenceStory(of: run, toldBy: teller), remark: remark(oversold: oversold, in: run)
    )
    return Diagram(headlines: headlines, figure)
  }

  /// Returns the seats that occur more than once.
  private static func repeats(in seats: [String]) -> [String] {
    let sorted = seats.sorted()
    return Set(zip(sorted, sorted.dropFirst()).filter { $0 == $1 }.map(\.0)).sorted()
  }

  private static func lifeline(of replica: Replica<Server>, in run: Simulation<Self>)
    -> SequenceFigure.Lifeline
  {
    let isRegional = run.system.mode == .perRegion
    guard isRegional || replica.id.index == 0 else {
      let status = replica.process?.lastSeenStatus.map { Caption("saw \($0)", or: $0) }
      return SequenceFigure.Lifeline(Card(replica.id, [Card.Line("web server", or: "web")]), status: status)
    }
    let seats = (replica.disk?.activeSales ?? []).map(\.seat)
    let list = seats.suffix(3).joined(separator: " ")
    let status =
      if let seat = repeats(in: seats).first {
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

  private static func remark(oversold: [String], in run: Simulation<Self>) -> Caption {
    switch (run.system.mode, oversold.first) {
    case (.perRegion, let seat?):
      Caption("Two replicas each found \(seat) free, and each sold it", or: "\(seat) sold twice", state: .bad)
    case (_, let seat?):
      Caption(
        "Race condition: both checks found \(seat) free before either claim arrived",
        or: "\(seat) sold twice", state: .bad)
    case (.checkThenWrite, nil):
      Caption(
        "Check, then write: the seat can be sold between the two steps", or: "Check, then write",
        state: .muted)
    case (.compareAndSet, nil):
      Caption(
        "Compare-and-set: a claim succeeds only if the seat is still free", or: "Compare-and-set",
        state: .muted)
    case (.perRegion, nil):
      Caption(
        "Each region sells from its own replica, and syncs later", or: "A replica per region", state: .muted)
    }
  }
}

private struct BookingStoryteller: Storyteller {
  let mode: SeatBooking.Mode

  func label(of payload: Payload, in record: TraceView) -> Caption {
    let seat = payload.word(0)
    return switch payload.name {
    case "reply" where seat == "ok": Caption("confirmed", or: "ok", state: .good)
    case "reply": Caption("rejected", or: "no", state: .bad)
    case "free": Caption("\(seat) is free", or: "free")
    case "taken": Caption("\(seat) is taken", or: "taken", state: .bad)
    case "granted": Caption("granted", or: "ok", state: .good)
    case "list": Caption("replicate", or: "sync", state: .muted)
    default: Caption("\(payload.name) \(seat)", or: payload.name)
    }
  }

  func cues(for record: TraceView) -> [LifelineCue] {
    switch (record.kind, record.payload?.name) {
    case (.receive, "free") where mode == .checkThenWrite:
      return [.beginSpan(Caption("race window", or: "race", state: .waiting))]
    case (.receive, "granted"), (.receive, "taken"), (.boot, _): return [.endSpan]
    default:
      let words = record.noteWords
      guard words.first == "sells" || words.last == "double-booked" else { return [] }
      return [.mark(Caption("sold twice", or: "twice", state: .bad))]
    }
  }
}
