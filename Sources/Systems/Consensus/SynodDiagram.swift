import Diagrams
import Engine

extension Synod: Illustrated {
  static func diagram(of run: Simulation<Synod>, topics: [String]) -> Diagram {
    let servers = run.replicas.compactMap { run.latestProcess(at: $0.id) }
    let proposers = servers.prefix(proposerCount)
    let acceptors = servers.dropFirst(proposerCount)
    let histories = run.replicas.dropFirst(proposerCount).map { $0.disk?.acceptedHistory ?? [] }
    let chosen = decidedProposals(in: histories, majority: histories.count / 2 + 1)
    // With a proposer on each side of the acceptors, their arrows never cross.
    var lifelines = proposers.prefix(1).map(lifeline(ofProposer:))
    lifelines += acceptors.map(lifeline(ofAcceptor:)) + proposers.dropFirst().map(lifeline(ofProposer:))
    lifelines += run.roster.ids.filter(run.roster.isClient).map { id in
      SequenceFigure.Lifeline(client: id, latest: run.latestOperations.last { $0.client == id }) { _ in "ok" }
    }
    let figure = SequenceFigure(
      lifelines, story: SequenceStory(of: run, toldBy: BallotStoryteller()), detail: .arrivalOrder,
      remark: remark(servers, chosen: chosen, in: run))
    let values = Set(chosen.map(\.value)).sorted()
    let headlines = [
      Headline(
        "\(values.count)", values.count == 1 ? "value chosen" : "values chosen",
        detail: values.joined(separator: " and "),
        state: values.count > 1 ? .bad : values.isEmpty ? .normal : .good),
      Headline(
        "\(servers.map(\.disk.ballot).max() ?? 0)", "highest ballot",
        detail: "a majority is \(histories.count / 2 + 1) of \(histories.count)"),
    ]
    return Diagram(headlines: headlines, figure)
  }

  private static func lifeline(ofProposer server: Server) -> SequenceFigure.Lifeline {
    let ballot = server.disk.ballot
    let lines = [
      Card.Line("proposer"),
      Card.Line(server.requestedValue.map { "wants \($0)" } ?? "idle", or: "", state: .muted),
    ]
    var status: Caption?
    if let decision = server.decision {
      status = Caption("learned \(decision)", or: "knows \(decision)", decision, state: .good)
    } else if server.isWaiting {
      status = Caption("ballot \(ballot)", or: "#\(ballot)", state: .identity(ballot))
    }
    return SequenceFigure.Lifeline(Card(server.id, lines), status: status)
  }

  private static func lifeline(ofAcceptor server: Server) -> SequenceFigure.Lifeline {
    let ballot = server.disk.ballot
    let promise =
      ballot == 0 ? nil : Caption("promised \(ballot)", or: "#\(ballot)", state: .identity(ballot))
    let vote = server.disk.accepted.map {
      Caption("accepted \($0)", or: "\($0)", state: .identity($0.ballot))
    }
    let lines = [Card.Line("acceptor"), Card.Line(promise ?? Caption("no promise", or: "", state: .muted))]
    return SequenceFigure.Lifeline(
      Card(server.id, lines), status: vote ?? promise, talksToPrevious: server.id == server.acceptors.first)
  }

  private static func remark(_ servers: [Server], chosen: [Proposal], in run: Simulation<Synod>) -> Caption {
    if let first = chosen.first {
      if let rival = chosen.first(where: { $0.value != first.value }) {
        return Caption(
          "Agreement violated: ballot \(first.ballot) chose \(first.value), "
            + "and ballot \(rival.ballot) chose \(rival.value)",
          or: "Agreement violated: two values were chosen", "Two values chosen", state: .bad)
      }
      return Caption(
        "\(first.value) is chosen: a majority accepted it in ballot \(first.ballot)",
        or: "\(first.value) is chosen",
        state: .good)
    }
    let proposers = servers.filter { $0.isWaiting && run.condition(of: $0.id) == .up }
    if proposers.count > 1, proposers.contains(where: { $0.disk.ballot > proposerCount }) {
      return Caption(
        "Dueling proposers: each new ballot interrupts the last, and nothing is chosen",
        or: "Dueling proposers: nothing is chosen", state: .bad)
    }
    if servers.contains(where: { $0.disk.accepted != nil }) {
      return Caption(
        "Accepted isn't chosen: no single ballot has a majority yet",
        or: "No single ballot has a majority yet", "No majority yet", state: .waiting)
    }
    return Caption(
      "Paxos: prepare and promise, then accept and accepted", or: "Nothing is chosen yet", state: .muted)
  }
}

private struct BallotStoryteller: Storyteller {
  /// The value in the request that's being handled. It's only worth a mark if it starts a ballot.
  var requestedValue: String?

  func label(of payload: Payload, in record: TraceView) -> Caption {
    let first = payload.word(0)
    switch payload.name {
    case "prepare": return Caption("prepare \(first)", or: "prep \(first)", state: .identity(Int(first) ?? 0))
    case "promise":
      let ballot = payload.word(payload.parts.count - 1)
      let state = State.identity(Int(ballot) ?? 0)
      guard payload.parts.count > 1 else {
        return Caption("promise \(ballot)", or: "prom \(ballot)", state: state)
      }
      return Caption(
        "promise \(ballot), has \(first)", or: "promise \(ballot), \(first)", "promise, \(first)",
        "promise \(ballot)", first,
        state: state)
    case "accept", "accepted":
      let ballot = Int(first.prefix { $0 != ":" }) ?? 0
      return Caption(
        "\(payload.name) \(first)", or: "\(payload.name) \(ballot)", first, state: .identity(ballot))
    case "reject": return Caption("reject \(first)", or: "no", state: .bad)
    default: return Caption(payload.description, or: payload.name)
    }
  }

  mutating func cues(for record: TraceView) -> [LifelineCue] {
    let value = requestedValue
    requestedValue = if case .request(let words) = record.content { words.last?.text } else { nil }
    if let value, record.kind == .send {
      return [.mark(Caption("proposes \(value)", or: "wants \(value)", state: .strong))]
    }
    let words = record.noteWords
    return switch words.first {
    case "adopts": [.mark(Caption("adopts \(words[1])", or: "adopts", state: .strong))]
    case "learns": [.mark(Caption("\(words[2]) is chosen", or: "chosen", state: .good))]
    default: []
    }
  }
}
