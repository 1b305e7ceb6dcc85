import Diagrams
import Engine

extension TwoGenerals: Illustrated {
  static func diagram(of run: Simulation<TwoGenerals>, topics: [String]) -> Diagram {
    let generals = run.replicas.compactMap { run.latestProcess(at: $0.id) }
    var lifelines = zip(run.replicas, generals).map { lifeline(of: $1, id: $0.id) }
    if generals.contains(where: { $0.disk.decision == false }),
      let attacker = generals.firstIndex(where: { $0.disk.decision == true })
    {
      lifelines[attacker].hindsight = Caption("ATTACKS ALONE", or: "ALONE", state: .bad)
    }
    var story = SequenceStory(of: run, toldBy: MessengerStoryteller())
    markLoneAttacks(in: &story)
    let figure = SequenceFigure(lifelines, story: story, remark: remark(generals, story, in: run))
    return Diagram(headlines: headlines(generals, in: run), figure)
  }

  private static func markLoneAttacks(in story: inout SequenceStory) {
    let nights = story.marks.map { mark in story.dividers.count { $0.moment.index < mark.moment.index } }
    let retreats = Set(zip(story.marks, nights).filter { $0.0.caption == MessengerStoryteller.stay }.map(\.1))
    for index in story.marks.indices
    where story.marks[index].caption == MessengerStoryteller.attack && retreats.contains(nights[index]) {
      story.marks[index].hindsight = Caption("attacks alone", or: "alone", state: .bad)
    }
  }

  private static func headlines(_ generals: [General], in run: Simulation<TwoGenerals>) -> [Headline] {
    let dawn = (generals.first?.disk.dusk ?? .zero) + run.system.dawn
    let attackers = generals.count { $0.disk.decision == true }
    let tonight =
      generals.allSatisfy { $0.disk.decision != nil }
      ? Headline(
        "\(attackers)", unit: "of 2", "generals attacked", detail: "it takes both to win",
        state: attackers == 1 ? .bad : attackers == 0 ? .normal : .good)
      : Headline(max(.zero, dawn - run.now), "until dawn", detail: "both must attack, or neither")
    guard run.system.nights > 1 else {
      let delivered = generals.map(\.disk.lastReceived).max() ?? 0
      return [tonight, Headline("\(delivered)", unit: "of \(run.system.k + 1)", "messages delivered")]
    }
    let dawns = run.dawns
    let defeats = Headline(
      "\(dawns.loneAttacks)", dawns.loneAttacks == 1 ? "lone attack" : "lone attacks",
      detail: "in \(dawns.count) nights", state: dawns.loneAttacks > 0 ? .bad : .normal)
    return [tonight, defeats]
  }

  private static func lifeline(of general: General, id: NodeID) -> SequenceFigure.Lifeline {
    let depth = general.knowledgeDepth
    let rule = general.isFirst ? general.settings.g1Rule : general.settings.g2Rule
    let condition = rule.messageNumber(acknowledgments: general.settings.k).map { number in
      let verb = general.isFirst == (number % 2 == 1) ? "sends" : "gets"
      return "attacks if it \(verb) \(number == 1 ? "plan" : "ack \(number - 1)")"
    }
    let knowledge =
      switch depth {
      case 0: "doesn't know the plan"
      case 1: "knows the plan"
      case 2: "knows that both know"
      default: "knows \(depth) levels deep"
      }
    let lines = [
      Card.Line(knowledge, or: "level \(depth)"),
      Card.Line(condition ?? "never attacks", or: "", state: .muted),
    ]
    let status =
      switch general.disk.decision {
      case true: Caption("ATTACKS", state: .strong)
      case false: Caption("stays in camp", or: "stays", state: .waiting)
      case nil: Caption("undecided", state: .muted)
      }
    return SequenceFigure.Lifeline(Card(id, tag: Caption("general", state: .muted), lines), status: status)
  }

  private static func remark(_ generals: [General], _ story: SequenceStory, in run: Simulation<TwoGenerals>)
    -> Caption
  {
    let attackers = generals.indices.filter { generals[$0].disk.decision == true }
    if generals.allSatisfy({ $0.disk.decision != nil }) {
      guard attackers.count == 1 else {
        return attackers.isEmpty
          ? Caption("Neither general attacks", state: .muted)
          : Caption(
            "Both attack, but only because the last messenger got through", or: "Both attack", state: .good)
      }
      let name = run.roster.name(NodeID(attackers[0]))
      return Caption("\(name) attacks alone and is defeated", state: .bad)
    }
    guard let last = story.messages.last else {
      return Caption(
        "Two generals must agree to attack, but any messenger can be captured", or: "", state: .muted)
    }
    let sender = run.roster.name(last.name.from)
    guard last.fate.isLost else {
      if let mark = story.marks.last(where: {
        $0.caption == MessengerStoryteller.attack || $0.hindsight != nil
      }),
        mark.hindsight != nil
      {
        return Caption(
          "\(run.roster.name(mark.node)) attacked alone: it couldn't know whether its message got through",
          or: "\(run.roster.name(mark.node)) attacked alone", state: .bad)
      }
      return Caption(
        "\(sender) can't know whether its last message got through", or: "\(sender) can't be sure",
        state: .waiting)
    }
    return Caption(
      "The messenger was captured, and \(sender) can't tell", or: "Messenger captured", state: .bad)
  }
}

private struct MessengerStoryteller: Storyteller {
  static let attack = Caption("attacks at dawn", or: "attacks", state: .strong)
  static let stay = Caption("stays in camp", or: "stays", state: .waiting)

  func label(of payload: Payload, in record: TraceView) -> Caption {
    guard payload.name == "ack" else { return Caption("plan: attack at dawn", or: "plan") }
    let number = (Int(payload.word(0)) ?? 2) - 1
    let meaning = number == 1 ? "got your plan" : "got your ack \(number - 1)"
    return Caption("ack \(number): \(meaning)", or: "ack \(number)")
  }

  func cues(for record: TraceView) -> [LifelineCue] {
    if record.content == .timer("dusk"), record.node == NodeID(0) {
      return [.divider(Caption("next night", state: .muted))]
    }
    let words = record.noteWords
    return switch words.first {
    case "attacks": [.mark(Self.attack)]
    case "waits": [.mark(Self.stay)]
    case "receives" where words.last == "late": [.mark(Caption("too late", state: .bad))]
    default: []
    }
  }
}
