import Diagrams
import Engine

extension ServiceIdentity: Illustrated {
  static func diagram(of run: Simulation<ServiceIdentity>, topics: [String]) -> Diagram {
    let picture = Picture(run: run, topics: topics)
    var diagram = Diagram(headlines: picture.headlines, picture.flow)
    diagram.messages = MessageCaptions(areShownWhilePlaying: true) { message in
      let kind = message.name.kind
      let query = message.payload.parts.first?.value.description ?? ""
      if kind == "denied" { return Caption("denied", state: .waiting) }
      return kind == "get" ? Caption("get \(query)", or: "get") : Caption(query, or: "data")
    }
    return diagram
  }

  /// Describes one moment of a run.
  private struct Picture {
    let run: Simulation<ServiceIdentity>
    let topics: [String]

    private func id(_ role: Role) -> NodeID { NodeID(Role.allCases.firstIndex(of: role) ?? 0) }
    private func service(_ role: Role) -> Service? {
      id(role).index < run.roster.nodes.count ? run.latestProcess(at: id(role)) : nil
    }

    private var stolenCards: [User] { service(.recs)?.stolenCards ?? [] }

    /// Whether the intruder has called billing itself, which no honest service but profile does.
    private var callsBillingDirectly: Bool {
      run.latestOperations.contains { $0.words.prefix(2).map(\.text) == ["ask", Role.billing.rawValue] }
    }

    var headlines: [Headline] {
      let checks = ["caller", "token", "scope"]
      let level = CheckLevel.allCases.firstIndex(of: run.system.checkLevel) ?? 0
      let count = stolenCards.count
      return [
        Headline(
          "\(count)", count == 1 ? "credit card stolen" : "credit cards stolen",
          state: count > 0 ? .bad : .normal),
        Headline(
          "\(level)", unit: "of 3", "checks on each call",
          detail: checks.prefix(level).joined(separator: ", "),
          state: level < 3 ? .waiting : .normal),
      ]
    }

    var flow: Flow {
      let tiers = Role.allCases.compactMap { role in
        service(role).map { Flow.Tier([Flow.Station(card(of: role, $0))], textWidth: 12) }
      }
      var links = Role.allCases.flatMap { role in role.callers.map { Flow.Link(id($0), id(role)) } }
      if callsBillingDirectly {
        links.append(
          Flow.Link(
            id(.recs), id(.billing), label: Caption("attacker's direct call", or: "attack", state: .bad),
            state: .bad))
      }
      return Flow(tiers: tiers, links: links, remarks: remarks)
    }

    private func card(of role: Role, _ service: Service) -> Card {
      let status: Card.Line =
        switch role {
        case .gateway: pageLine(service)
        case .recs: lootLine(service)
        case .profile, .billing:
          service.lastDenial.map {
            Card.Line(Caption("denied: \($0.noun)", or: "bad \($0.noun)", "denied", state: .waiting))
          } ?? ""
        }
      let job: Card.Line =
        switch role {
        case .gateway: Card.Line("user login", or: "login", state: .muted)
        case .recs: Card.Line("compromised", or: "hacked", state: .bad)
        case .profile: Card.Line("user data", or: "", state: .muted)
        case .billing: Card.Line("credit cards", or: "cards", state: .muted)
        }
      return Card(id(role), [job, status] + tokenLines(service), state: role == .recs ? .bad : .normal)
    }

    private func pageLine(_ gateway: Service) -> Card.Line {
      guard case .text(let status) = gateway.pageStatus else { return "" }
      return Card.Line("page \(status)", or: status, state: status == "failed" ? .bad : .normal)
    }

    private func lootLine(_ recs: Service) -> Card.Line {
      let loot =
        recs.stolenCards.map { "\($0.rawValue)'s card" } + recs.stolenMovies.map { "\($0.rawValue)'s movies" }
      guard let first = loot.first else { return "" }
      let all = loot.count == 1 ? first : "\(loot.count) records"
      return Card.Line(
        Caption(
          "stole \(all)", or: "got \(all)", "stole \(recs.stolenCards.isEmpty ? "movies" : "a card")",
          "stole", state: .bad))
    }

    private func tokenLines(_ service: Service) -> [Card.Line] {
      guard run.system.usesTokens else { return [] }
      guard let token = service.displayedToken else { return ["", ""] }
      let expiry = (token.expiry - .zero).captionText
      let limit =
        if topics.contains("expires") || token.scope == nil {
          Card.Line("expires \(expiry)", or: expiry, state: .muted)
        } else {
          Card.Line("scope \(token.scope?.rawValue ?? "")", or: token.scope?.rawValue, state: .muted)
        }
      return [Card.Line("\(token.subject.rawValue)'s token", or: token.subject.rawValue), limit]
    }

    private var remarks: [Flow.Remark] {
      let denials = [Role.profile, .billing].compactMap { role in
        service(role)?.lastDenial.map { reason in
          Flow.Remark(
            at: id(role),
            Caption("\(role.rawValue) refuses: \(reason.explanation)", or: "Access denied", state: .waiting))
        }
      }
      guard !stolenCards.isEmpty else { return denials }
      let reason =
        switch run.system.checkLevel {
        case .nothing: "billing answers anyone inside the network"
        case .caller: "Confused deputy: profile fetched the card for recs"
        case .token, .scoped: "recs reused a user's token to get the card"
        }
      return [Flow.Remark(at: id(.recs), Caption(reason, or: "A card was stolen", state: .bad))] + denials
    }
  }
}

extension ServiceIdentity.DenialReason {
  fileprivate var noun: String { self == .time ? "expiry" : rawValue }

  fileprivate var explanation: String {
    switch self {
    case .caller: "the caller isn't on its allowlist"
    case .token: "there's no token for that user"
    case .time: "by its clock, the token has expired"
    case .scope: "the token's scope doesn't cover that"
    case .topic: "it doesn't have that data"
    }
  }
}
