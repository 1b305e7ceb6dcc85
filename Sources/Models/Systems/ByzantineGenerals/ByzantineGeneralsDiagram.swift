import Engine
import Figures

extension ByzantineGenerals: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Leaves the 3f+1 bound for the learner to find.
    case noBound = "no-bound"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let roster = run.roster
    // A general that's down or frozen still has the state of some earlier battle.
    let latest = run.replicas.filter { run.condition(of: $0.id) == .up }.compactMap(\.process)
      .max { $0.battle < $1.battle }
    let generals = roster.ids.compactMap(run.latestProcess).filter { $0.battle == latest?.battle }
    let settings = latest?.activeSettings ?? run.system
    let loyalCount = run.replicas.count { settings.isLoyal($0.id) }
    let members = run.replicas.map { replica in
      replica.process.map { member(for: $0, in: roster) } ?? Cluster.Member(Card(replica.id))
    }
    let remarks = generals.lazy.flatMap { members[$0.id.index].beliefs }.prefix(1)
    var threat = traitors(members.count - loyalCount, among: members.count, isSigned: settings.isSigned)
    if options.contains(.noBound) { threat.detail = "" }
    return Diagram(
      headlines: [outcome(among: generals, loyalCount: loyalCount), threat],
      Cluster(members, lineCount: 3, links: links(in: run), remarks: Array(remarks), in: run),
      messages: MessageCaptions(caption: caption))
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .order(let claim), .report(let claim): Caption(claim.order.rawValue, state: claim.order.color)
    case nil: nil
    }
  }

  /// Returns an arrow to each lieutenant from every other general. In a small army, it says what it carried.
  private static func links(in run: Simulation<Self>) -> [Cluster.Link] {
    let replicas = run.replicas
    return replicas.dropFirst().flatMap { receiver in
      replicas.filter { $0.id != receiver.id }.map { sender in
        guard replicas.count <= 3, let vote = receiver.process?.vote(from: sender.id), vote != .missing else {
          return Cluster.Link(sender.id, receiver.id)
        }
        let verb = sender.id == replicas[0].id ? "orders" : "relays"
        let label = Caption("\(verb) \(vote.word)", or: vote.word, state: vote.color)
        return Cluster.Link(sender.id, receiver.id, label: label)
      }
    }
  }

  /// - Parameter generals: The generals that are taking part in the current battle.
  private static func outcome(among generals: [General], loyalCount: Int) -> Headline {
    let attackers = generals.count { $0.decision == .attack }
    let retreaters = generals.count { $0.decision == .retreat }
    let undecided = loyalCount - attackers - retreaters
    var headline = Headline(.part(attackers, of: loyalCount), "loyal generals attack")
    if attackers > 0, retreaters > 0 {
      headline.detail = "no agreement"
      headline.state = .bad
    } else if attackers + retreaters > 0 {
      headline.detail =
        undecided > 0 ? "\(undecided) undecided" : "they agree\(attackers > 0 ? "" : " to retreat")"
      headline.state = undecided > 0 ? .waiting : .good
    } else {
      return headline.unknown(generals.isEmpty ? "no general is running" : "awaiting their decisions")
    }
    return headline
  }

  private static func traitors(_ count: Int, among size: Int, isSigned: Bool) -> Headline {
    let needed = isSigned ? size : 3 * count + 1
    let detail = isSigned ? "orders are signed" : count == 0 ? "" : "3f+1 needs \(needed)"
    return Headline(
      count: count, "traitor", "among \(size)", detail: detail,
      state: needed > size ? .waiting : .normal)
  }

  private static func member(for general: General, in roster: Roster) -> Cluster.Member {
    let told = general.sentOrders.map { (roster.name($0.to), $0.order.map(Vote.order) ?? .withheld) }
    guard general.isLoyal else {
      let lines = [Card.Line("TRAITOR", state: .bad)] + lines(for: told, verb: "to")
      return Cluster.Member(Card(general.id, lines, state: .bad))
    }
    let order = general.decision ?? (general.isCommander ? general.sentOrders.first?.order : nil)
    let hasConflict = general.exposedTraitor == general.nodes.first
    let verb = general.isCommander ? "orders" : hasConflict ? "conflict, so" : "decides to"
    let status = order.map {
      let word = $0.rawValue.uppercased()
      return Card.Line("\(verb) \(word)", or: word, state: $0.color)
    }
    let rank = general.isCommander ? "general" : "lieutenant"
    let heard = general.nodes.filter { $0 != general.id }
      .map { (roster.name($0), general.vote(from: $0)) }
    let details = general.isCommander ? lines(for: told, verb: "to") : lines(for: heard, verb: "from")
    let card = Card(
      general.id, tag: Caption("loyal \(rank)", or: "loyal", state: .muted),
      [status ?? Card.Line("undecided", state: .muted)] + details)
    let beliefs = general.exposedTraitor.map {
      [Remark(Caption("Exposed by signatures", or: "Exposed", state: .bad), about: $0)]
    }
    return Cluster.Member(card, beliefs: beliefs ?? [])
  }

  /// Lists what was said to or by each general, on at most two lines.
  private static func lines(for votes: [(name: String, vote: Vote)], verb: String) -> [Card.Line] {
    [votes.prefix(1), votes.dropFirst()].filter { !$0.isEmpty }.map { group in
      let full = group.map { "\($0.name): \($0.vote.word)" }.joined(separator: " ")
      let short = group.map { "\($0.name): \($0.vote.letter)" }.joined(separator: " ")
      let votes = group.map(\.vote)
      // Several votes mean nothing without their generals' names.
      let brief = votes.count == 1 ? votes[0].word : short
      let letters = votes.map(\.letter).joined(separator: " ")
      let isUnanimous = votes.allSatisfy { $0 == votes[0] }
      let state = votes.contains(.forged) ? .bad : isUnanimous ? votes[0].color : .normal
      return Card.Line(Caption("\(verb) \(full)", or: full, short, brief, letters, state: state))
    }
  }
}

extension ByzantineGenerals.Order {
  fileprivate var color: State { .identity(self == .attack ? 3 : 0) }
}

extension ByzantineGenerals.Vote {
  fileprivate var color: State {
    if case .order(let order) = self { order.color } else { self == .forged ? .bad : .normal }
  }
}
