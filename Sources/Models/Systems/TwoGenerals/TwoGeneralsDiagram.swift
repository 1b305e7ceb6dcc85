import Engine
import Figures

extension TwoGenerals: Illustrated {
  static func diagram(of run: Simulation<TwoGenerals>) -> Diagram {
    let generals = run.replicas.compactMap { run.latestProcess(at: $0.id) }
    var lifelines = zip(run.replicas, generals).map { lifeline(of: $1, id: $0.id) }
    // Stop showing a dawn once one of its generals has started another night.
    let dawn = run.campaign.latestDawn.flatMap { dawn in
      dawn.generals.allSatisfy { generals[$0.index].disk.decision != nil } ? dawn : nil
    }
    if let attacker = dawn?.loneAttacker(at: run.now) {
      lifelines[attacker.index].hindsight = Caption("ATTACKS ALONE", or: "ALONE", state: .bad)
    }
    var events = SequenceEvents(of: run, labeledBy: MessengerLabeler())
    markLoneAttacks(in: &events, at: run.campaign.loneAttacks(at: run.now).suffix(100))
    let remark = dawn.flatMap { self.remark(on: $0, in: run) } ?? remark(on: events, in: run)
    return Diagram(
      headlines: [dawnHeadline(dawn, in: run), progress(in: run)],
      SequenceFigure(lifelines, events: events, remark: remark))
  }

  private static func markLoneAttacks(in events: inout SequenceEvents, at dawns: [Instant]) {
    for (index, mark) in events.marks.enumerated() where mark.caption == MessengerLabeler.attack {
      guard dawns.contains(where: { ($0...$0 + Campaign.battleLength).contains(mark.moment.time) }) else {
        continue
      }
      events.marks[index].hindsight = Caption("attacks alone", or: "alone", state: .bad)
    }
  }

  private static func dawnHeadline(_ dawn: Campaign.Dawn?, in run: Simulation<TwoGenerals>) -> Headline {
    if let dawn {
      let count = dawn.attackers.count
      let state: State =
        if dawn.loneAttacker(at: run.now) != nil { .bad } else if count > 1 { .good } else { .normal }
      return Headline(
        .part(count, of: 2), "generals attack", detail: "it takes both to win", state: state)
    }
    let running = run.roster.ids.filter { run.condition(of: $0) == .up }
    let due = running.compactMap { run.timer(.dawn, of: $0)?.due }.min()
    // The generals haven't set their timers yet when a run opens.
    let left = due.map { max(.zero, $0 - run.now) } ?? run.system.dawn
    let isDawnComing = due != nil || run.now == .zero
    return Headline(.part(0, of: 2), "generals attack")
      .unknown(isDawnComing ? "\(abbreviated(left)) until dawn" : "nobody is waiting for dawn")
  }

  private static func progress(in run: Simulation<TwoGenerals>) -> Headline {
    let campaign = run.campaign
    guard run.system.nights > 1 else {
      let delivered = campaign.exchange.deliveredCount
      return Headline(.part(delivered, of: max(delivered, run.system.k + 1)), "messages delivered")
    }
    let count = campaign.loneAttacks(at: run.now).count
    return Headline(
      count: count, "lone attack",
      detail: "in \(counted(campaign.nightCount, "night"))",
      state: count > 0 ? .bad : .normal)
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

  /// Says how a dawn turned out, or returns nil if it's too early to tell.
  private static func remark(on dawn: Campaign.Dawn, in run: Simulation<TwoGenerals>) -> Caption? {
    if let attacker = dawn.loneAttacker(at: run.now) {
      return Caption("\(run.roster.name(attacker)) attacks alone and is defeated", state: .bad)
    }
    guard dawn.generals.count > 1 else { return nil }
    if dawn.attackers.isEmpty { return Caption("Neither general attacks", state: .muted) }
    // `k` may have changed during the night.
    let wasLastNeeded = run.campaign.exchange.deliveredCount == run.system.k + 1
    // With several copies, the last arrow may be one that was lost.
    guard run.system.g1Rule == .last, run.system.g2Rule == .last, wasLastNeeded, run.system.copies == 1 else {
      return Caption("Both attack", state: .good)
    }
    return Caption(
      "Both attack, but only because the last message got through", or: "Both attack", state: .good)
  }

  private static func remark(on events: SequenceEvents, in run: Simulation<TwoGenerals>) -> Caption {
    guard let last = events.messages.last else {
      return Caption(
        "Two generals must agree to attack, but any messenger can be captured", or: "", state: .muted)
    }
    let sender = run.roster.name(last.name.from)
    guard case .lost(let reason) = last.fate else {
      if let attacker = run.campaign.latestDawn?.loneAttacker(at: run.now).map(run.roster.name) {
        return Caption(
          "\(attacker) attacked alone: it couldn't know that the other wouldn't come",
          or: "\(attacker) attacked alone", state: .bad)
      }
      return Caption(
        "\(sender) can't know whether its last message got through", or: "\(sender) can't be sure",
        state: .waiting)
    }
    if reason == .receiverDown || reason == .receiverCrashed {
      return Caption(
        "Nobody was there to get the message, and \(sender) can't tell", or: "Message lost", state: .bad)
    }
    return Caption(
      "The messenger was captured, and \(sender) can't tell", or: "Messenger captured", state: .bad)
  }
}

private struct MessengerLabeler: SequenceLabeler {
  typealias Process = TwoGenerals.General

  static let attack = Caption("attacks at dawn", or: "attacks", state: .strong)

  func label(of message: Process.Message, named name: MessageName) -> Caption {
    guard case .ack(let id) = message else { return Caption("plan: attack at dawn", or: "plan") }
    let number = id.number - 1
    let meaning = number == 1 ? "got your plan" : "got your ack \(number - 1)"
    return Caption("ack \(number): \(meaning)", or: "ack \(number)")
  }

  func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation] {
    if content?.isFiring(of: .dusk) == true, event.node == NodeID(0) {
      return [.divider(Caption("next night", state: .muted))]
    }
    return switch content {
    case .milestone(.attacked): [.mark(Self.attack)]
    case .milestone(.stayed): [.mark(Caption("stays in camp", or: "stays", state: .waiting))]
    case .milestone(.heardTooLate): [.mark(Caption("too late", state: .bad))]
    default: []
    }
  }
}
