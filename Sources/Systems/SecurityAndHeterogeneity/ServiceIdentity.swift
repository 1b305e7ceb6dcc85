import Engine

/// A service must know who calls it, for whom and for what, or one broken service gives away all data.
///
/// For a user's home page, the gateway asks recs, and recs asks profile which movies the user has seen. For
/// the account page, the gateway asks profile, and profile asks billing for the user's card. An intruder in
/// recs can send any question, and adds the latest token of that user which has passed through recs.
/// Each level of `check` adds one test. With `nothing`, a service answers everybody. With `caller`, it
/// answers only the services that need it, but profile still fetches a card for recs (the confused deputy).
/// With `token`, a question needs a token for its user that has not expired. With `scoped`, a token is good
/// only for the data of the page that the user has opened.
///
/// A token's subject, scope and expiry follow RFC 9068.
struct ServiceIdentity: System {
  enum Check: String, CaseIterable, Sendable { case nothing, caller, token, scoped }
  var check = Check.scoped
  var lifetime = Duration.seconds(3)

  init() {}
  static let description = SystemDescription(
    name: "service-identity", version: 3, title: "Service identity and authorization",
    summary: "billing stores card numbers. An intruder in recs tries to get them from the other services.",
    sources: [
      "Hardy, The Confused Deputy, ACM Operating Systems Review 22(4), 1988",
      "Saltzer & Schroeder, The Protection of Information in Computer Systems, Proc. IEEE 63(9), 1975",
      "Bertocci, JWT Profile for OAuth 2.0 Access Tokens, RFC 9068, 2021",
    ],
    leftOut: "login, audiences, revocation, and cryptography (names and tokens can't be forged here)",
    shape: .row, nodes: Role.allCases.map(\.rawValue),
    examples: [
      "home ana", "account ana", "ask profile card ana", "ask billing card ana", "ask profile movies ana",
    ])
  static let latency = Duration.milliseconds(100)
  static let parameters: [Parameter<Self>] = [
    .choice("check", \.check, "what a service checks; each level includes those before it"),
    .time("lifetime", \.lifetime, .seconds(1)...(.seconds(3_600)), "how long a token is valid"),
  ]
  static let invariants: [Invariant<Service>] = [
    Invariant("recs never learns a card number") { $0.allSatisfy(\.cards.isEmpty) }
  ]
  /// A service whose clock is ahead by more than `lifetime` denies every honest question.
  static let survives = FaultKind.usual.filter { $0 != .clock }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Service {
    Service(Role(id), nodes: nodes, settings: self)
  }
  func adjust(_ node: inout Service) { node.settings = self }
}

extension ServiceIdentity {
  /// The services in the order of their nodes. Further nodes have nothing to do.
  enum Role: String, CaseIterable, Sendable {
    case gateway, recs, profile, billing

    init?(_ id: NodeID) {
      guard id.index < Self.allCases.count else { return nil }
      self = Self.allCases[id.index]
    }
    /// The services that need this one for a page.
    var callers: [Role] {
      switch self {
      case .gateway: []
      case .recs: [.gateway]
      case .profile: [.gateway, .recs]
      case .billing: [.profile]
      }
    }
  }
  enum User: String, Sendable { case ana, ben }
  enum Topic: String, Sendable { case movies, card }
  /// What was wrong with a question.
  enum Denial: String, Sendable { case caller, token, time, scope, topic }

  /// The gateway's word that a user has asked for something.
  struct Token: Sendable {
    let subject: User
    /// Nil if it is good for everything.
    let scope: Topic?
    let expiry: Instant
  }
  struct Question: Sendable, CustomStringConvertible {
    let topic: Topic
    let user: User
    let token: Token?
    /// The way back for the answer. It stands for the open connections, so no check may look at it.
    let call: CallID
    var waiting: [NodeID] = []
    var description: String { "\(user.rawValue)'s \(topic.rawValue)" }
  }

  private var hasTokens: Bool { check == .token || check == .scoped }
  /// Why a service denies a question at this time of its own clock; nil if it does not.
  private func denial(of question: Question, from caller: Role, to service: Role, at now: Instant) -> Denial?
  {
    if check != .nothing, !service.callers.contains(caller) { return .caller }
    guard hasTokens else { return nil }
    guard let token = question.token, token.subject == question.user else { return .token }
    if now >= token.expiry { return .time }  // RFC 9068, 4
    return check == .scoped && token.scope != question.topic ? .scope : nil
  }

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
    var key: String? { nil }
    var input: Value? { nil }
  }

  struct Service: Node {
    typealias Request = ServiceIdentity.Request
    enum Message: NamedKinds {
      case get(Question), data(Question, String), denied(Question, bad: Denial)
    }
    enum Timer: Hashable, NamedKinds {
      case timeout(CallID)
    }

    private let role: Role?
    private let nodes: [NodeID]
    fileprivate var settings: ServiceIdentity
    /// The latest token of each user, in the order in which it saw them.
    private var tokens: [Token] = []
    fileprivate private(set) var cards: [User] = []
    private var movies: [User] = []
    private var denial: Denial?
    private var page = Value.none

    init(_ role: Role?, nodes: [NodeID], settings: ServiceIdentity) {
      self.role = role
      self.nodes = nodes
      self.settings = settings
    }
    static let fields: [NodeField<Service>] = [
      NodeField("page", .text, "on the gateway: whether the latest page could be shown") { $0.page },
      NodeField("cards", .list(.text), "on recs: the users whose card numbers the intruder has") {
        list($0.cards)
      },
      NodeField("movies", .list(.text), "on recs: the users whose movies the intruder has obtained") {
        list($0.movies)
      },
      NodeField("denial", .text, "why it denied the latest request: caller, token, time, scope or topic") {
        text($0.denial?.rawValue)
      },
      NodeField("token", .text, "the user named in the latest request's token, if it's valid") {
        text($0.shownToken?.subject.rawValue)
      },
      NodeField("scope", .text, "that token's scope") { node in
        node.shownToken.map { .text($0.scope?.rawValue ?? "all") } ?? .none
      },
      NodeField("expires", .time, "when that token expires") { node in
        node.shownToken.map { .time($0.expiry - Instant.zero) } ?? .none
      },
    ]
    var badge: Badge { Badge(role == .recs ? "YOU" : "", tone: cards.isEmpty ? .plain : .bad) }
    private var shownToken: Token? { denial == nil || denial == .time ? tokens.last : nil }
    private static func list(_ users: [User]) -> Value {
      users.isEmpty ? .none : .list(users.map { .text($0.rawValue) })
    }
    private static func text(_ word: String?) -> Value { word.map(Value.text) ?? .none }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      io.setTimer(.timeout(call), after: .seconds(1))
      switch (role, request) {
      case (.gateway, .page(let topic, let user)):
        let scope = settings.check == .scoped ? topic : nil
        let expiry = io.clock + settings.lifetime
        let token = settings.hasTokens ? Token(subject: user, scope: scope, expiry: expiry) : nil
        keep(token)
        page = .text("loading")
        let question = Question(topic: topic, user: user, token: token, call: call)
        ask(topic == .movies ? .recs : .profile, question, &io)
      case (.recs, .ask(let service, let topic, let user)):
        let token = tokens.last { $0.subject == user } ?? tokens.last
        ask(service, Question(topic: topic, user: user, token: token, call: call), &io)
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
      case .get(var question):
        question.waiting.append(sender)
        if let role, let caller = Role(sender) { consider(question, from: caller, as: role, &io) }
      case .data(let question, let data):
        if role == .recs { steal(question, &io) }
        answer(question, with: data, &io)
      case .denied(let question, let denial): deny(question, denial, &io)
      }
    }

    private mutating func consider(
      _ question: Question, from caller: Role, as role: Role, _ io: inout Effects<Self>
    ) {
      keep(question.token)
      denial = settings.denial(of: question, from: caller, to: role, at: io.clock)
      if denial == nil {
        switch (role, question.topic) {
        case (.recs, .movies): ask(.profile, question, &io)
        case (.profile, .card): ask(.billing, question, &io)
        case (.profile, .movies): answer(question, with: question.user == .ana ? "Alien" : "Up", &io)
        case (.billing, .card): answer(question, with: question.user == .ana ? "4111-07" : "5500-42", &io)
        default: denial = .topic
        }
      }
      guard let denial else { return }
      io.note("denies \(question): bad \(denial.rawValue)")
      deny(question, denial, &io)
    }
    private mutating func keep(_ token: Token?) {
      if let token { tokens = tokens.filter { $0.subject != token.subject } + [token] }
    }
    private mutating func steal(_ question: Question, _ io: inout Effects<Self>) {
      guard question.topic == .card || question.waiting.isEmpty else { return }
      io.note("gives \(question) to the intruder")
      if question.topic == .card, !cards.contains(question.user) { cards.append(question.user) }
      if question.topic == .movies, !movies.contains(question.user) { movies.append(question.user) }
    }
    private mutating func ask(_ service: Role, _ question: Question, _ io: inout Effects<Self>) {
      guard let node = nodes.first(where: { Role($0) == service }) else { return deny(question, .topic, &io) }
      io.send(.get(question), to: node)
    }
    private mutating func answer(_ question: Question, with data: String, _ io: inout Effects<Self>) {
      var question = question
      if let caller = question.waiting.popLast() { return io.send(.data(question, data), to: caller) }
      finish(question.call, .text(data), .ok, &io)
    }
    private mutating func deny(_ question: Question, _ denial: Denial, _ io: inout Effects<Self>) {
      var question = question
      if let caller = question.waiting.popLast() {
        return io.send(.denied(question, bad: denial), to: caller)
      }
      // The system owes the intruder no service, so a denial is a proper answer there.
      finish(question.call, .text("denied: bad \(denial.rawValue)"), role == .recs ? .ok : .refused, &io)
    }
    private mutating func finish(
      _ call: CallID, _ value: Value, _ status: Operation.Status, _ io: inout Effects<Self>
    ) {
      if role == .gateway { page = .text(status == .ok ? "shown" : "failed") }
      io.cancel(.timeout(call))
      io.reply(value, to: call, status)
    }
  }
}
