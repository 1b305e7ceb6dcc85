import Engine

extension ServiceIdentity {
  /// One service, whose role determines its behavior.
  ///
  /// To build a user's home page, the gateway calls recs (the recommendation service), which asks profile for
  /// the movies that the user has watched. For the account page, the gateway calls profile, which asks
  /// billing for the user's credit card number. An intruder in recs can send any query about any user, and
  /// attaches the latest token that recs has seen for that user (or, failing that, for anyone).
  ///
  /// A token's subject, scope and expiry follow RFC 9068.
  struct Service: Node {
    typealias Request = ServiceIdentity.Request

    enum Message: NamedKinds {
      case get(Query), data(Query, String), denied(Query, bad: DenialReason)
    }

    enum Timer: Hashable, NamedKinds {
      case timeout(CallID)
    }

    let role: Role?
    private let nodes: [NodeID]
    var settings: ServiceIdentity
    /// Each user's latest token, ordered from least to most recently seen.
    private var tokens: [Token] = []
    private(set) var stolenCards: [User] = []
    private(set) var stolenMovies: [User] = []
    private(set) var lastTheft: Theft?
    private(set) var lastDenial: DenialReason?
    /// The latest query that this service checked.
    private(set) var lastQuery: Query?
    private(set) var pageStatus: PageStatus?

    init(_ role: Role?, nodes: [NodeID], settings: ServiceIdentity) {
      self.role = role
      self.nodes = nodes
      self.settings = settings
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      io.setTimer(.timeout(call), after: .seconds(1))
      switch (role, request) {
      case (.gateway, .page(let topic, let user)):
        let scope = settings.checkLevel == .scoped ? topic : nil
        let expiry = io.clock + settings.tokenLifetime
        let token = settings.usesTokens ? Token(subject: user, scope: scope, expiry: expiry) : nil
        remember(token)
        pageStatus = .loading
        let query = Query(topic: topic, user: user, token: token, call: call)
        send(topic == .movies ? .recs : .profile, query, &io)
      case (.recs, .ask(let service, let topic, let user)):
        let token = tokens.last { $0.subject == user } ?? tokens.last
        send(service, Query(topic: topic, user: user, token: token, call: call), &io)
      default:
        io.cancel(.timeout(call))
        io.reply(.none, to: call, .refused)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      if case .timeout(let call) = timer { finish(call, .none, .timeout, &io) }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .get(var query):
        query.returnPath.append(sender)
        if let role, let caller = Role(sender) { handle(query, from: caller, as: role, &io) }
      case .data(let query, let data):
        if role == .recs { steal(query, from: sender, &io) }
        respond(query, with: data, &io)
      case .denied(let query, let reason): deny(query, reason, &io)
      }
    }

    private mutating func handle(
      _ query: Query, from caller: Role, as role: Role, _ io: inout Effects<Self>
    ) {
      remember(query.token)
      lastQuery = query
      lastDenial = settings.denialReason(for: query, from: caller, to: role, at: io.clock)
      if lastDenial == nil {
        switch (role, query.topic) {
        case (.recs, .movies): send(.profile, query, &io)
        case (.profile, .card): send(.billing, query, &io)
        case (.profile, .movies): respond(query, with: query.user == .ana ? "Alien" : "Up", &io)
        case (.billing, .card): respond(query, with: query.user == .ana ? "4111-07" : "5500-42", &io)
        default: lastDenial = .topic
        }
      }
      guard let reason = lastDenial else { return }
      io.report(ServiceIdentityDecision.deny(query, from: caller, reason))
      deny(query, reason, &io)
    }

    private mutating func remember(_ token: Token?) {
      guard let token else { return }
      tokens.removeAll { $0.subject == token.subject }
      tokens.append(token)
    }

    /// Records the data that the intruder gains from a response. Movies only count as stolen if the intruder
    /// asked for them, because recs also fetches movies legitimately.
    private mutating func steal(_ query: Query, from sender: NodeID, _ io: inout Effects<Self>) {
      guard query.topic == .card || query.returnPath.isEmpty else { return }
      io.note("gives \(query) to the intruder")
      if query.topic == .card {
        let neededToken = settings.usesTokens && query.token?.subject == query.user
        lastTheft =
          if Role(sender) == .billing {
            .directCall
          } else if neededToken {
            .reusedToken
          } else {
            .confusedDeputy
          }
      }
      if query.topic == .card, !stolenCards.contains(query.user) { stolenCards.append(query.user) }
      if query.topic == .movies, !stolenMovies.contains(query.user) { stolenMovies.append(query.user) }
    }

    private mutating func send(_ service: Role, _ query: Query, _ io: inout Effects<Self>) {
      guard let node = nodes.first(where: { Role($0) == service }) else {
        deny(query, .topic, &io)
        return
      }
      io.send(.get(query), to: node)
    }

    private mutating func respond(_ query: Query, with data: String, _ io: inout Effects<Self>) {
      var query = query
      if let caller = query.returnPath.popLast() {
        io.send(.data(query, data), to: caller)
        return
      }
      finish(query.call, .text(data), .ok, &io)
    }

    private mutating func deny(_ query: Query, _ reason: DenialReason, _ io: inout Effects<Self>) {
      var query = query
      if let caller = query.returnPath.popLast() {
        io.send(.denied(query, bad: reason), to: caller)
        return
      }
      // The intruder isn't entitled to service, so a denial counts as a successful response.
      finish(query.call, .text(denialPrefix + reason.rawValue), role == .recs ? .ok : .refused, &io)
    }

    private mutating func finish(
      _ call: CallID, _ value: Value, _ status: Operation.Status, _ io: inout Effects<Self>
    ) {
      if role == .gateway { pageStatus = status == .ok ? .shown : .failed }
      io.cancel(.timeout(call))
      io.reply(value, to: call, status)
    }

    // MARK: For the statistics and the picture

    /// Restarting a service doesn't take back what the intruder has stolen from it.
    mutating func inheritStatistics(from previous: Service) {
      stolenCards = previous.stolenCards
      stolenMovies = previous.stolenMovies
      lastTheft = previous.lastTheft
    }

    /// The most recently seen token, or nil if the latest query was denied for a reason other than expiry.
    var displayedToken: Token? { lastDenial == nil || lastDenial == .time ? tokens.last : nil }
  }

  var usesTokens: Bool { checkLevel == .token || checkLevel == .scoped }

  /// Returns why `service` denies the query, or nil if it's authorized. `now` is on the service's own clock.
  private func denialReason(for query: Query, from caller: Role, to service: Role, at now: Instant)
    -> DenialReason?
  {
    if checkLevel != .nothing, !service.callers.contains(caller) { return .caller }
    if checksEndpoints, service.endpoint(for: caller) != query.topic { return .endpoint }
    guard usesTokens else { return nil }
    guard let token = query.token, token.subject == query.user else { return .token }
    if now >= token.expiry { return .time }  // RFC 9068, §4
    return checkLevel == .scoped && token.scope != query.topic ? .scope : nil
  }

  /// An access token, which the gateway issues when a user opens a page.
  struct Token: Sendable {
    let subject: User
    /// The data that the token grants access to, or nil if it's unrestricted.
    let scope: Topic?
    let expiry: Instant
  }

  /// A request from one service to another for a user's data.
  struct Query: Sendable, CustomStringConvertible {
    let topic: Topic
    let user: User
    let token: Token?
    /// The client call that led to this query. `call` and `returnPath` stand in for the open connections that
    /// a response travels back on, so authorization must not use them.
    let call: CallID
    /// The chain of callers waiting for the response, most recent last.
    var returnPath: [NodeID] = []
    var description: String { "\(user.rawValue)'s \(topic.rawValue)" }
  }

  /// The services, in node order. Any additional nodes stay idle.
  enum Role: String, CaseIterable, Sendable {
    case gateway, recs, profile, billing

    init?(_ id: NodeID) {
      guard id.index < Self.allCases.count else { return nil }
      self = Self.allCases[id.index]
    }

    var id: NodeID { NodeID(Self.allCases.firstIndex(of: self) ?? 0) }

    /// The services that legitimately call this one.
    var callers: [Role] { Self.allCases.filter { endpoint(for: $0) != nil } }

    /// Returns the data that `caller` legitimately asks this service for, if any.
    func endpoint(for caller: Role) -> Topic? {
      switch (caller, self) {
      case (.gateway, .recs), (.recs, .profile): .movies
      case (.gateway, .profile), (.profile, .billing): .card
      default: nil
      }
    }
  }

  enum User: String, Sendable { case ana, ben }

  /// The kinds of user data that a query can ask for.
  enum Topic: String, Sendable { case movies, card }

  /// Why a query was denied: an unexpected `caller`, an `endpoint` that the caller may not use, a `token`
  /// that's missing or for another user, an expired token (`time`), the wrong `scope`, or a `topic` that the
  /// service can't provide.
  enum DenialReason: String, Sendable { case caller, endpoint, token, time, scope, topic }

  /// How the response to a denied request begins.
  static let denialPrefix = "denied: bad "

  /// How the intruder got a card.
  enum Theft: Sendable { case directCall, confusedDeputy, reusedToken }

  enum PageStatus: String, Sendable { case loading, shown, failed }
}
