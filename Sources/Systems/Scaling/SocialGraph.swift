import Engine

/// Users read what the people whom they follow have posted. Where these posts lie decides how many servers
/// have to be asked.
///
/// Each of the eight towns has a server and fifty users. Each user follows twenty people, and nearly all of
/// them live in the same town. With `placement hash`, chance decides which server has the posts of a user.
/// With `placement town`, it is the server of their town.
///
/// A user's timeline is opened at the server of the town. With `fanout read`, this server asks all those
/// that have posts of the twenty. With `fanout write`, each post is copied into the timelines of all
/// followers when it is written, and a timeline lies as a whole where the posts of its reader lie. Copies are
/// sent until they are confirmed. With `retry off` they are sent once, so that a lost message leaves a gap
/// for ever (the classic mistake). With `celebrity on`, everybody follows one user in the first town.
///
/// `fanout hybrid` pushes ordinary posts to every follower's timeline, but not the celebrity's. Each server
/// caches one copy of a celebrity post instead, and merges it in when a timeline is read. Without that cache,
/// every read would go to the celebrity's server, which would be a hot spot again.
struct SocialGraph: System {
  enum Placement: String, CaseIterable, Sendable { case hash, town }
  enum Fanout: String, CaseIterable, Sendable { case read, write, hybrid }
  var placement = Placement.hash
  var fanout = Fanout.read
  var celebrity = false
  var retry = true
  var rate = 8
  var posts = 2

  init() {}
  static let description = SystemDescription(
    name: "social-graph", version: 2, title: "Social network timelines",
    summary: "Eight servers store posts from 400 users, and each timeline needs posts from twenty of them.",
    sources: [
      "Silberstein et al., Feeding Frenzy: Selectively Materializing Users' Event Feeds, SIGMOD 2010",
      "Pujol et al., The Little Engine(s) That Could: Scaling Online Social Networks, SIGCOMM 2010",
    ],
    leftOut: "queuing at busy servers, post ordering, and migrating posts when placement changes",
    shape: .ring, nodes: ["oslo", "rome", "bonn", "kyiv", "lima", "reno", "quito", "miami"])
  static let latency = Duration.milliseconds(1)
  static let parameters: [Parameter<SocialGraph>] = [
    .choice("placement", \.placement, "how users' posts are sharded: by hash or by town"),
    .choice("fanout", \.fanout, "build timelines on read, on write, or hybrid (pull celebrity posts)"),
    .flag("celebrity", \.celebrity, "whether everyone follows one user in the first town"),
    .flag("retry", \.retry, "whether a fanned-out post is resent until it's acknowledged"),
    .count("rate", \.rate, 1...1_000, "timeline reads per second"),
    .count("posts", \.posts, 1...1_000, "new posts per second"),
  ]
  static let metrics: [Metric<SocialGraph>] = [
    Metric("shards_read", .number, "the average number of servers contacted per recent timeline") { run in
      let asked = run.timelines.map(\.servers)
      let tenths = asked.reduce(0, +) * 10 / max(1, asked.count)
      return asked.isEmpty ? .none : .number(Double(tenths) / 10)
    },
    Metric("wait", .time, "median timeline latency") { $0.wait(of: 5) },
    Metric("latency_p90", .time, "p90 timeline latency") {
      $0.wait(of: 9)
    },
    Metric("max_load", .int, "operations in the last second on the busiest running server") { run in
      .int(run.replicas.compactMap { $0.process?.load }.max() ?? 0)
    },
  ]
  static let tables: [Table<SocialGraph>] = [
    Table(
      "timelines", "the most recent timelines opened in each town",
      [
        FieldSchema("town", .node, "the server where it was opened"),
        FieldSchema("user", .int, "the user's number"),
        FieldSchema("servers", .int, "how many servers contributed to it"),
        FieldSchema("wait", .time, "how long it took"),
      ]
    ) { run in
      run.servers.flatMap { server in
        server.timelines.map {
          [.node(server.id), .int($0.user), .int($0.servers), .time(.microseconds($0.wait))]
        }
      }
    }
  ]
  static let invariants = [
    Invariant<Server>("every pending timeline is waiting on a server") { servers in
      servers.allSatisfy { $0.open.allSatisfy { !$0.missing.isEmpty } }
    }
  ]
  static let eventualInvariants = [
    Invariant<Server>("every user's latest post reaches all followers") { servers in
      servers.allSatisfy { server in
        server.targets.allSatisfy { target, author in
          let reader = servers.first { $0.id == target }
          return server.isNew(author) || server.disk.written[author] <= reader?.disk.copied[author] ?? .max
        }
      }
    }
  ]
  static let settling = Duration.seconds(5)
  static let progressProperties = [
    ProgressProperty<Server>("a timeline loads", atLeastEvery: .seconds(5)) { servers in
      servers.reduce(0) { $0 + $1.shown }
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk()
    if case .restart(let kept) = power { disk = kept }
    return Server(id: id, nodes: nodes, settings: self, disk: disk)
  }
  func adjust(_ node: inout Server) { node.settings = self }
}

/// Who follows whom. It is the same in every run.
struct Following: Sendable {
  static let users = 400
  static let towns = 8
  static let each = 20
  /// The user whom everybody follows if there is a celebrity.
  static let celebrity = 0
  static let usual = Following(hasCelebrity: false)
  static let withCelebrity = Following(hasCelebrity: true)

  /// For each user the people whom they follow, and those who follow them.
  private(set) var followed: [[Int]] = []
  private(set) var followers: [[Int]]

  static func town(of user: Int) -> Int { user % towns }
  /// A number that has nothing to do with the town.
  static let hashes = (0..<users).map { user in
    var chance = Random(seed: UInt64(user), stream: "place")
    return Int(chance.below(1_000_000))
  }

  private init(hasCelebrity: Bool) {
    followers = Array(repeating: [], count: Self.users)
    for user in 0..<Self.users {
      var chance = Random(seed: UInt64(user), stream: "follows")
      var people: [Int] = []
      while people.count < Self.each {
        let isNear = chance.below(30) > 0
        let anybody = Int(chance.below(Int64(Self.users)))
        let person = isNear ? anybody / Self.towns * Self.towns + Self.town(of: user) : anybody
        if person != user, !people.contains(person) { people.append(person) }
      }
      if hasCelebrity, user != Self.celebrity, !people.contains(Self.celebrity) {
        people[Self.each - 1] = Self.celebrity
      }
      followed.append(people)
      for person in people { followers[person].append(user) }
    }
  }
}

extension SocialGraph {
  var following: Following { celebrity ? .withCelebrity : .usual }
  /// The server that has the posts of a user.
  func home(of user: Int, among nodes: [NodeID]) -> NodeID {
    nodes[(placement == .hash ? Following.hashes[user] : Following.town(of: user)) % nodes.count]
  }
  /// Whether an author's posts are cached once per server and merged into timelines at read time.
  func isPulled(_ author: Int) -> Bool { fanout == .hybrid && celebrity && author == Following.celebrity }
  /// The servers that have a part of a user's timeline, each once.
  func sources(of user: Int, among nodes: [NodeID]) -> [NodeID] {
    if fanout != .read { return [home(of: user, among: nodes)] }
    let homes = following.followed[user].map { home(of: $0, among: nodes) }
    return nodes.filter(homes.contains)
  }

  struct Server: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      case request(timeline: Int, user: Int)
      case response(timeline: Int)
      /// The newest post of an author, for the timelines of all followers who have theirs at the receiver.
      case push(author: Int, post: Int)
      case ack(author: Int, post: Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case open, post, check }
    struct Disk: Sendable {
      /// For each author, how many posts are written here, and the newest one in the timelines here.
      fileprivate(set) var written = Array(repeating: 0, count: Following.users)
      fileprivate(set) var copied = Array(repeating: 0, count: Following.users)
      /// When each author has written the newest post, in microseconds.
      fileprivate var times = Array(repeating: Int64(0), count: Following.users)
      /// The copies that nobody has confirmed.
      fileprivate var unconfirmed: [Copy] = []
      /// How many timelines were opened here. No number comes twice, because an old answer may be late.
      fileprivate var opened = 0
    }
    fileprivate struct Copy: Sendable { let target: NodeID, author: Int, post: Int, since: Int64 }
    /// A timeline that was shown. Times are in microseconds.
    struct Timeline: Sendable { let user: Int, servers: Int, wait: Int64 }
    struct OpenTimeline: Sendable {
      let number: Int
      let user: Int
      let servers: Int
      let since: Int64
      /// The servers that have not answered.
      fileprivate(set) var missing: [NodeID]
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate var settings: SocialGraph { didSet { findUsers() } }
    /// The users who have their posts here.
    private(set) var users: [Int] = []
    private(set) var disk: Disk
    private(set) var open: [OpenTimeline] = []
    private(set) var shown = 0
    /// The last timelines, oldest first.
    private(set) var timelines: [Timeline] = []
    /// Operations in the last second.
    private(set) var load = 0
    private var work = SlidingWindowCounter()
    private var checked: Int64 = 0

    fileprivate init(id: NodeID, nodes: [NodeID], settings: SocialGraph, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      findUsers()
    }
    mutating func keepMeasures(of last: Server) {
      shown = last.shown
      timelines = last.timelines
    }
    private mutating func findUsers() {
      users = (0..<Following.users).filter { settings.home(of: $0, among: nodes) == id }
    }
    static let fields: [NodeField<Server>] = [
      NodeField("users", .int, "how many users have their posts here") { .int($0.users.count) },
      NodeField("load", .int, "timeline reads served and copies stored in the last second") {
        .int($0.load)
      },
    ]

    mutating func start(_ io: inout Effects<Self>) {
      // In each town at another moment.
      io.setTimer(.open, after: io.random.duration(.zero...pause(settings.rate)))
      io.setTimer(.post, after: io.random.duration(.zero...pause(settings.posts)))
      io.setTimer(.check, after: .milliseconds(100))
    }
    /// How long one server waits if all of them together do something so many times a second.
    private func pause(_ times: Int) -> Duration { .microseconds(Int64(1_000_000 * nodes.count / times)) }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .open:
        openTimeline(&io)
        io.setTimer(.open, after: pause(settings.rate))
      case .post:
        write(&io)
        io.setTimer(.post, after: pause(settings.posts))
      case .check:
        check(&io)
        io.setTimer(.check, after: .milliseconds(100))
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let timeline, _):
        work.note(io.monotonic.microseconds)
        io.send(.response(timeline: timeline), to: sender)
      case .response(let timeline):
        guard let place = open.firstIndex(where: { $0.number == timeline }) else { return }
        open[place].missing.removeAll { $0 == sender }
        if open[place].missing.isEmpty { show(open.remove(at: place), &io) }
      case .push(let author, let post):
        store(author, post, &io)
        io.send(.ack(author: author, post: post), to: sender)
      case .ack(let author, let post):
        disk.unconfirmed.removeAll { $0.target == sender && $0.author == author && $0.post <= post }
      }
    }

    // MARK: Reading

    /// One of the users of this town opens their timeline.
    private mutating func openTimeline(_ io: inout Effects<Self>) {
      let neighbour = Int(io.random.below(Int64(Following.users / Following.towns)))
      let user = neighbour * Following.towns + id.index % Following.towns
      let sources = settings.sources(of: user, among: nodes)
      disk.opened += 1
      if sources.contains(id) { work.note(io.monotonic.microseconds) }
      let timeline = OpenTimeline(
        number: disk.opened, user: user, servers: sources.count, since: io.monotonic.microseconds,
        missing: sources.filter { $0 != id })
      if timeline.missing.isEmpty { return show(timeline, &io) }
      open.append(timeline)
      io.broadcast(.request(timeline: disk.opened, user: user), to: timeline.missing)
    }
    private mutating func show(_ timeline: OpenTimeline, _ io: inout Effects<Self>) {
      shown += 1
      if timelines.count == 20 { timelines.removeFirst() }
      let wait = io.monotonic.microseconds - timeline.since
      timelines.append(Timeline(user: timeline.user, servers: timeline.servers, wait: wait))
    }

    // MARK: Writing

    /// The servers that need copies of the posts that are written here, with their authors.
    fileprivate var targets: [(NodeID, Int)] {
      settings.fanout == .read ? [] : users.flatMap { author in readers(of: author).map { ($0, author) } }
    }
    /// Whether the newest post of an author may still be on its way.
    fileprivate func isNew(_ author: Int) -> Bool { checked - disk.times[author] < 2_000_000 }
    private func readers(of author: Int) -> [NodeID] {
      let homes = settings.following.followers[author].map { settings.home(of: $0, among: nodes) }
      return nodes.filter(homes.contains)
    }
    /// One of the users who have their posts here writes one. In the town of a celebrity, that is she.
    private mutating func write(_ io: inout Effects<Self>) {
      guard !users.isEmpty else { return }
      let chosen = users[Int(io.random.below(Int64(users.count)))]
      let isHers = settings.celebrity && users.contains(Following.celebrity)
      let author = isHers ? Following.celebrity : chosen
      disk.written[author] += 1
      disk.times[author] = io.monotonic.microseconds
      work.note(io.monotonic.microseconds)
      guard settings.fanout != .read else { return }
      for target in readers(of: author) {
        let post = disk.written[author]
        if target == id {
          store(author, post, &io)
        } else {
          let copy = Copy(target: target, author: author, post: post, since: io.monotonic.microseconds)
          if settings.retry { disk.unconfirmed.append(copy) }
          io.send(.push(author: author, post: post), to: target)
        }
      }
    }
    /// Adds a post to each follower's timeline on this server, or caches it once if readers will pull it.
    private mutating func store(_ author: Int, _ post: Int, _ io: inout Effects<Self>) {
      guard post > disk.copied[author] else { return }
      disk.copied[author] = post
      if settings.isPulled(author) { return work.note(io.monotonic.microseconds) }
      for follower in settings.following.followers[author]
      where settings.home(of: follower, among: nodes) == id { work.note(io.monotonic.microseconds) }
    }

    /// Counts the work of the last second. Twice a second it asks and sends again what got no answer.
    private mutating func check(_ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      let isLate = { (since: Int64) in now - since >= 500_000 }
      load = work.count(at: now)
      checked = now
      guard now / 100_000 % 5 == 0 else { return }
      for timeline in open where isLate(timeline.since) {
        io.broadcast(.request(timeline: timeline.number, user: timeline.user), to: timeline.missing)
      }
      for copy in disk.unconfirmed where settings.retry && isLate(copy.since) {
        io.send(.push(author: copy.author, post: copy.post), to: copy.target)
      }
    }
  }
}

extension Simulation<SocialGraph> {
  /// All servers, also those that are down.
  fileprivate var servers: [SocialGraph.Server] {
    setup.roster.nodes.indices.compactMap { process(lastAt: NodeID($0)) }
  }
  fileprivate var timelines: [SocialGraph.Server.Timeline] { servers.flatMap(\.timelines) }
  /// How long so many tenths of the users waited at most.
  fileprivate func wait(of tenths: Int) -> Value {
    let waits = timelines.map(\.wait).sorted()
    return waits.isEmpty ? .none : .time(.microseconds(waits[waits.count * tenths / 10]))
  }
}
