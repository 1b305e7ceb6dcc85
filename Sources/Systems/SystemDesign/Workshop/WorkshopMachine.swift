import Engine

// The nodes of a workshop, and what they say to each other.

extension Workshop {
  /// Orders the writes to one key. The number of the request decides between equal counters.
  struct Version: Comparable, Sendable {
    let counter: Int
    let request: Int
    static let zero = Version(counter: 0, request: 0)
    static func < (a: Version, b: Version) -> Bool { (a.counter, a.request) < (b.counter, b.request) }
  }
  /// The write that a writer had read before: the post to which it replies.
  struct Cause: Sendable { let key: Int, version: Version }
  /// What a key holds. The version stands for the value, because no two writes have the same one.
  struct Entry: Sendable, CustomStringConvertible {
    let key: Int
    var version = Version.zero
    var cause: Cause?
    var description: String { "k\(key):v\(version.counter)" }

    func overwritten(by request: UserRequest) -> Entry {
      Entry(
        key: key, version: Version(counter: version.counter + 1, request: request.id), cause: request.cause)
    }
  }
  struct UserRequest: Sendable, CustomStringConvertible {
    /// Even in the west, odd in the east.
    let id: Int
    let key: Int
    let isWrite: Bool
    let isForged: Bool
    let cause: Cause?
    /// The newest version of the key to which the user has seen a reply.
    let expected: Version
    var region: Int { id % 2 }
    var description: String { "\(isWrite ? "write" : "read") k\(key)" }
  }
  /// Where an answer came from, or why there was none.
  enum Outcome: CaseIterable, Sendable {
    case quorum, replica, cached, queued
    case noServer, serverFull, serverSilent, noStore, storeFull, denied

    var isAnswer: Bool { self == .quorum || self == .replica || self == .cached || self == .queued }
    var words: String {
      switch self {
      case .quorum: "waited for stores"
      case .replica: "used one replica"
      case .cached: "served from cache"
      case .queued: "write was queued"
      case .noServer: "server unreachable"
      case .serverFull: "server overloaded"
      case .serverSilent: "server timed out"
      case .noStore: "stores unreachable"
      case .storeFull: "stores overloaded"
      case .denied: "access denied"
      }
    }
  }

  /// One node. It runs only the part that its role names.
  struct Machine: Node {
    typealias Request = Never
    /// A number is that of a user's request.
    enum Message: NamedKinds {
      case request(UserRequest), accept(Int), response(Int, Outcome, Entry)
      /// With `async`, the store carries out a write at once. With `quorum`, it only says what it holds.
      case lookup(UserRequest), found(Int, Entry), busy(Int)
      case put(Int, Entry), putAck(Int, Entry)
      /// A piece of a log from an index on, and how much of that log has arrived.
      case replicate(from: Int, [Entry]), ack(Int)
    }
    enum Timer: Hashable, NamedKinds {
      case arrive, timeout(Int), done, flush, strike
    }
    struct Disk: Sendable, Readable {
      let asked: Int
      let entries: [Int: Entry]
      let outbox: Outbox
      var fields: [Field] {
        [Field(name: "keys", value: .int(entries.count)), Field(name: "log", value: .int(outbox.log.count))]
      }
    }

    let role: Role?
    var design: Workshop
    private(set) var users = Users()
    private(set) var store = Store()
    private var server = WebServer()
    private var outbox = Outbox()
    /// The machines that the monkey has not crashed yet.
    private var spared: [NodeID] = []

    init(role: Role?, design: Workshop) {
      self.role = role
      self.design = design
    }
    var disk: Disk { Disk(asked: users.asked, entries: store.entries, outbox: outbox) }
    mutating func restore(_ disk: Disk) {
      users.asked = disk.asked
      store.entries = disk.entries
      outbox = disk.outbox
    }
    mutating func keepMeasures(of last: Machine) { users.keepMeasures(of: last.users) }

    static let fields: [NodeField<Machine>] = [
      NodeField("served", .int, "requests served") { $0.served },
      NodeField("failed", .int, "on users: requests that got no response") {
        if case .users = $0.role { .int($0.users.failed) } else { .none }
      },
      NodeField("load", .int, "requests in progress, plus writes still in a queue") { $0.load },
    ]
    var badge: Badge {
      let text =
        switch role {
        case .users where users.isFailing: "FAIL"
        case .store where store.waiting >= Store.capacity - 1: "BUSY"
        default: ""
        }
      return Badge(text, tone: text.isEmpty ? .plain : .bad, isSpare: role.map { !design.uses($0) } ?? false)
    }
    private var served: Value {
      switch role {
      case .users: .int(users.served)
      case .server: .int(server.served)
      case .store: .int(store.served)
      case .monkey, nil: .none
      }
    }
    private var load: Value {
      switch role {
      case .server: .int(server.waiting + outbox.backlog(design))
      case .store: .int(store.waiting)
      case .users, .monkey, nil: .none
      }
    }

    mutating func start(_ io: inout Effects<Self>) {
      switch role {
      case .users: users.expectNext(&io)
      case .server, .store: outbox.restart(&io)
      case .monkey:
        awaitStrike(&io)
        io.setTimer(.done, after: .microseconds(Workshop.end - io.monotonic.microseconds))
      case nil: io.note("stays idle: the workshop needs all \(Role.all.count) of its default nodes")
      }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch (role, timer) {
      case (.users(let region), .arrive): users.arrive(in: region, design, &io)
      case (.users, .timeout(let id)): users.timeOut(id, &io)
      case (.server, .timeout(let id)): server.timeOut(id, design, &io)
      case (.server, .flush): outbox.flush(to: design.allStores, &io)
      case (.store, .done): store.finish(design, &outbox, &io)
      case (.store(let shard, _), .flush):
        let me = io.id
        outbox.flush(to: design.stores(of: shard).filter { $0 != me }, &io)
      case (.monkey, .strike) where design.crashes: strike(&io)
      case (.monkey, .done): io.note("ends the test")
      default: break
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch (role, message) {
      case (_, .ack(let count)): outbox.confirm(count, by: sender)
      case (.users, _): users.receive(message, &io)
      case (.server(let index), .request(let request)):
        server.accept(request, from: sender, in: index % 2, design, &outbox, &io)
      case (.server, _): server.receive(message, from: sender, design, &io)
      case (.store(let shard, _), _): store.receive(message, from: sender, shard: shard, design, &io)
      default: break
      }
    }

    /// Each machine has its turn before any has a second one, so that no design passes by luck.
    private mutating func strike(_ io: inout Effects<Self>) {
      if spared.isEmpty { spared = design.webServers(near: 0) + design.allStores }
      io.crash(spared.remove(at: Int(io.random.below(Int64(spared.count)))), for: .seconds(3))
      awaitStrike(&io)
    }
    private func awaitStrike(_ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      // With a clock that drifts, a timer can go off some microseconds early.
      guard let next = Workshop.strikes.first(where: { $0 * 1_000_000 > now + 1_000 }) else { return }
      io.setTimer(.strike, after: .microseconds(next * 1_000_000 - now))
    }
  }

  var allStores: [NodeID] { (0..<shards).flatMap { stores(of: $0) } }
}
