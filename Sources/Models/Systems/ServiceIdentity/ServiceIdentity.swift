import Engine

/// Authorization between services. One compromised service exposes all the data, unless every service checks
/// who is calling, on which user's behalf, and for what purpose.
///
/// The algorithm is in `ServiceIdentityService.swift`.
///
/// Each level of `check` adds one test:
/// - `nothing`: a service responds to anyone.
/// - `caller`: a service only responds to the services that depend on it. However, recs can still get profile
///   to fetch a card on its behalf (the confused deputy problem).
/// - `token`: a query needs an unexpired token for its user.
/// - `scoped`: a token is only valid for the data on the page that the user opened.
///
/// With `endpoints on`, a service also lets each caller ask only for the kind of data that it needs. That
/// keeps cards away from recs without any tokens, but not other users' movies.
struct ServiceIdentity: System {
  /// How strictly a service authorizes queries. Each level includes the ones before it.
  enum CheckLevel: String, CaseIterable, Sendable { case nothing, caller, token, scoped }

  var checkLevel = CheckLevel.scoped
  var checksEndpoints = false
  var tokenLifetime = Duration.seconds(3)

  init() {}

  static let description = SystemDescription(
    name: "service-identity", version: 4, title: "Service identity and authorization",
    summary: "billing stores card numbers. An intruder in recs tries to get them from the other services.",
    sources: [
      "Hardy, The Confused Deputy, ACM Operating Systems Review 22(4), 1988",
      "Saltzer & Schroeder, The Protection of Information in Computer Systems, Proc. IEEE 63(9), 1975",
      "Bertocci, JWT Profile for OAuth 2.0 Access Tokens, RFC 9068, 2021",
    ],
    omissions: "login, audiences, revocation, and cryptography (names and tokens can't be forged here)",
    algorithmFile: "Systems/ServiceIdentity/ServiceIdentityService.swift",
    nodes: Role.allCases.map(\.rawValue), accepts: .defaultNames,
    examples: [
      "home ana", "account ana", "ask profile card ana", "ask billing card ana", "ask profile movies ana",
    ])

  static let latency = Duration.milliseconds(100)

  static let parameters: [Parameter<Self>] = [
    .choice("check", \.checkLevel, "what a service checks; each level includes those before it"),
    .flag(
      "endpoints", label: "Limit endpoints", \.checksEndpoints,
      "whether each caller may use only the endpoints that it needs"),
    .time(
      "lifetime", label: "Token lifetime", \.tokenLifetime, .seconds(1)...(.seconds(3_600)),
      "how long a token is valid"),
  ]

  static let invariants: [Invariant<Service>] = [
    .atEachNode("recs never learns a card number") { $0.stolenCards.isEmpty }
  ]

  /// Excludes clock faults, because a service whose clock is ahead by more than `lifetime` denies every
  /// legitimate query.
  static let survives = FaultKind.defaultKinds.filter { $0 != .clock }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Service {
    Service(Role(id), nodes: nodes, settings: self)
  }

  func reconfigure(_ node: inout Service) { node.settings = self }

  /// A page view by a user, or a query by the intruder.
  enum Request: ClientRequest {
    case page(Topic, User)
    case ask(Role, Topic, User)

    static var usages: [Usage] {
      [
        Usage("home", ["USER"], "at the gateway: ana or ben opens the recommendations page"),
        Usage("account", ["USER"], "at the gateway: ana or ben opens the page that shows their card"),
        Usage("ask", ["SERVICE", "TOPIC", "USER"], "at recs: the intruder asks for a user's card or movies"),
      ]
    }

    init?(words: [Word]) {
      guard let last = words.last, let user = User(rawValue: last.text) else { return nil }
      switch (words[0].text, words.count) {
      case ("home", 2): self = .page(.movies, user)
      case ("account", 2): self = .page(.card, user)
      case ("ask", 4):
        guard let role = Role(rawValue: words[1].text), role != .recs else { return nil }
        guard let topic = Topic(rawValue: words[2].text) else { return nil }
        self = .ask(role, topic, user)
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var isReadOnly: Bool { true }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension ServiceIdentity.Service {
  static let fields: [NodeField<Self>] = [
    NodeField("page", .text, "on the gateway: whether the latest page could be shown") {
      textValue($0.pageStatus?.rawValue)
    },
    NodeField("cards", .list(.text), "on recs: the users whose card numbers the intruder has") {
      listValue($0.stolenCards)
    },
    NodeField("movies", .list(.text), "on recs: the users whose movies the intruder has obtained") {
      listValue($0.stolenMovies)
    },
    NodeField(
      "denial", .text, "why it denied the last request: caller, endpoint, token, time, scope or topic"
    ) {
      textValue($0.lastDenial?.rawValue)
    },
    NodeField("token", .text, "the user named in the latest request's token, if it's valid") {
      textValue($0.displayedToken?.subject.rawValue)
    },
    NodeField("scope", .text, "that token's scope") { node in
      node.displayedToken.map { .text($0.scope?.rawValue ?? "all") } ?? .none
    },
    NodeField("expires", .time, "when that token expires") { node in
      node.displayedToken.map { .time($0.expiry - Instant.zero) } ?? .none
    },
  ]

  var badge: Badge { Badge(role == .recs ? "YOU" : "", tone: stolenCards.isEmpty ? .plain : .bad) }

  private static func listValue(_ users: [ServiceIdentity.User]) -> Value {
    users.isEmpty ? .none : .list(users.map { .text($0.rawValue) })
  }

  private static func textValue(_ string: String?) -> Value { string.map(Value.text) ?? .none }
}
