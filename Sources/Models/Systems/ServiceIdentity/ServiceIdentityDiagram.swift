import Engine
import Figures

extension ServiceIdentity: MultiPicture {
  enum Picture: String, NamedPicture {
    case tokenScope = "token-scope"
    case tokenExpiry = "token-expiry"

    var title: String {
      switch self {
      case .tokenScope: "Token scope"
      case .tokenExpiry: "Token expiry"
      }
    }
  }

  /// A token without a scope always shows its expiry, so then the pictures are the same.
  static func isInMenu(_ picture: Picture, of run: Simulation<Self>) -> Bool {
    picture == .tokenScope || run.system.checkLevel == .scoped
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [NoOption]) -> Diagram {
    let moment = Moment(run: run, showsExpiry: picture == .tokenExpiry)
    let captions = MessageCaptions(caption: caption)
    return Diagram(headlines: moment.headlines, moment.flow, messages: captions)
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .get(let query): Caption("get \(query)", or: "get \(query.topic.rawValue)", "get")
    case .data(let query, _): Caption(query.description, or: "data")
    case .denied: Caption("denied", state: .waiting)
    case nil: nil
    }
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<ServiceIdentity>
    let showsExpiry: Bool

    private func service(_ role: Role) -> Service? {
      role.id.index < run.roster.nodes.count ? run.latestProcess(at: role.id) : nil
    }

    /// Whether the intruder has called billing itself, which no honest service but profile does.
    private var callsBillingDirectly: Bool {
      run.latestOperations.contains { operation in
        if case .ask(.billing, _, _) = Request(words: operation.words) { true } else { false }
      }
    }

    /// The checks that every service makes, in order.
    private var checks: [String] {
      let settings = run.system
      return [
        settings.checkLevel != .nothing ? "caller" : nil, settings.checksEndpoints ? "endpoint" : nil,
        settings.usesTokens ? "token" : nil, settings.checkLevel == .scoped ? "scope" : nil,
      ].compactMap(\.self)
    }

    var headlines: [Headline] {
      let count = service(.recs).map { $0.stolenCards.count + $0.stolenMovies.count } ?? 0
      return [
        Headline(count: count, "private record", "stolen", state: count > 0 ? .bad : .normal),
        Headline(
          count: checks.count, "check", "on each call", detail: checks.joined(separator: ", "),
          state: run.system.checkLevel == .scoped ? .normal : .waiting),
      ]
    }

    var flow: Flow {
      let tiers = Role.allCases.compactMap { role in
        let title = role == .gateway ? Caption("public") : nil
        return service(role).map {
          Flow.Tier([Flow.Station(card(of: role, $0))], title: title, textWidth: 12)
        }
      }
      var links = Role.allCases.flatMap { role in role.callers.map { link(from: $0, to: role) } }
      if callsBillingDirectly {
        links.append(
          Flow.Link(
            Role.recs.id, Role.billing.id,
            label: Caption("attacker's direct call", or: "attack", state: .bad),
            state: .bad))
      }
      let network = checks.isEmpty ? "behind the firewall" : "internal network"
      return Flow(
        tiers: tiers, links: links, remarks: remarks, zone: Flow.Zone(Caption(network), firstTier: 1))
    }

    private func link(from caller: Role, to role: Role) -> Flow.Link {
      if service(role)?.lastDenial != nil, service(role)?.lastQuery?.returnPath.last == caller.id {
        let label = Caption("denied", state: .waiting)
        return Flow.Link(caller.id, role.id, label: label, state: .waiting, knownTo: role.id)
      }
      guard caller == .gateway else { return Flow.Link(caller.id, role.id) }
      let page = role == .recs ? "home" : "account"
      return Flow.Link(caller.id, role.id, label: Caption("\(page) page", state: .muted))
    }

    private func card(of role: Role, _ service: Service) -> Card {
      let status: [Card.Line] =
        switch role {
        case .gateway: [pageLine(service), ""]
        case .recs: theftLines(service)
        case .profile, .billing: checkLines(service, role)
        }
      let job: Card.Line =
        switch role {
        case .gateway: Card.Line("user login", or: "login", state: .muted)
        case .recs: Card.Line("compromised", or: "hacked", state: .bad)
        case .profile: Card.Line("user data", or: "", state: .muted)
        case .billing: Card.Line("credit cards", or: "cards", state: .muted)
        }
      return Card(role.id, [job] + status + tokenLines(service), state: role == .recs ? .bad : .normal)
    }

    private func pageLine(_ gateway: Service) -> Card.Line {
      guard let status = gateway.pageStatus else { return "" }
      return Card.Line(
        "page \(status == .shown ? "loaded" : status.rawValue)", or: status.rawValue,
        state: status == .failed ? .bad : .normal)
    }

    private func theftLines(_ recs: Service) -> [Card.Line] {
      let stolen =
        recs.stolenCards.map { "\($0.rawValue)'s card" } + recs.stolenMovies.map { "\($0.rawValue)'s movies" }
      guard let first = stolen.first else { return ["", ""] }
      return [
        Card.Line("has stolen", or: "stole", state: .bad),
        Card.Line(stolen.count == 1 ? first : "\(stolen.count) records", or: "data", state: .bad),
      ]
    }

    private func checkLines(_ service: Service, _ role: Role) -> [Card.Line] {
      guard service.lastDenial != nil, let query = service.lastQuery else {
        guard run.system.checkLevel != .nothing else {
          return [checks.isEmpty ? Card.Line("no checks", or: "", state: .waiting) : "", ""]
        }
        let callers = role.callers.map(\.rawValue)
        return [
          Card.Line("allowlist:", or: "", state: .muted),
          Card.Line(Caption(callers.joined(separator: ", "), or: callers.joined(separator: " "), "")),
        ]
      }
      return [
        Card.Line("refuses", state: .waiting),
        Card.Line(query.description, or: query.topic.rawValue, state: .waiting),
      ]
    }

    private func tokenLines(_ service: Service) -> [Card.Line] {
      guard run.system.usesTokens else { return [] }
      guard let token = service.displayedToken else { return ["", ""] }
      let expiry = abbreviated(token.expiry - .zero)
      let limit =
        if showsExpiry || token.scope == nil {
          Card.Line(Caption("expires \(expiry)", or: "until \(expiry)", expiry, state: .muted))
        } else {
          Card.Line("scope \(token.scope?.rawValue ?? "")", or: token.scope?.rawValue, state: .muted)
        }
      return [Card.Line("\(token.subject.rawValue)'s token", or: token.subject.rawValue), limit]
    }

    private var remarks: [Remark] {
      let denials = [Role.profile, .billing].compactMap { role in
        denial(at: role).map { Remark(Caption($0, or: "Access denied", state: .waiting), about: role.id) }
      }
      guard let theft = service(.recs)?.lastTheft else { return denials }
      let (culprit, reason): (Role, String) =
        switch theft {
        case .directCall: (.billing, "billing gave recs a card, no questions asked")
        case .confusedDeputy: (.profile, "Confused deputy: profile fetched the card for recs")
        case .reusedToken: (.recs, "recs reused a user's token to get the card")
        }
      return [Remark(Caption(reason, or: "A card was stolen", state: .bad), about: culprit.id)] + denials
    }

    /// Explains why a service denied its latest query, or returns nil if it didn't.
    private func denial(at role: Role) -> String? {
      guard let service = service(role), run.condition(of: role.id) != .down,
        let reason = service.lastDenial,
        let query = service.lastQuery
      else { return nil }
      let scope = query.token?.scope.map { "A \($0.rawValue)" } ?? "An unscoped"
      return switch reason {
      case .caller: "The caller isn't on \(role.rawValue)'s allowlist"
      case .endpoint: "The caller isn't allowed to use \(role.rawValue)'s \(query.topic.rawValue) endpoint"
      case .token: "The caller has no token for \(query.user.rawValue)"
      case .time: "By \(role.rawValue)'s clock, the token has expired"
      case .scope: "\(scope) token can't get \(query)"
      case .topic: "\(role.rawValue) doesn't have \(query)"
      }
    }
  }
}
