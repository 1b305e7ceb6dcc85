import Engine

/// A database in which a transaction that begins after another has returned always has the larger stamp.
///
/// Its two shards have clocks that know their own maximum error ε. `TT.now()` of a shard is the interval
/// [clock - ε, clock + ε], and a transaction's stamp is the latest end of this interval. With `wait on`, its
/// key stays locked, and its user unanswered, until the earliest end is past the stamp (commit wait). With
/// `wait off` it is answered at once: the classic bug. ε is `epsilon` after each sync, and grows by `drift`
/// microseconds a second until the next one.
///
/// The model assumes that a clock is never wrong by more than ε, and that a sync corrects it to within
/// `epsilon`. It neither ensures nor checks this.
///
/// The model follows §3 and §4.1.2 of the Spanner paper.
struct TrueTime: System {
  var wait = true
  var epsilon = Duration.milliseconds(1)
  var drift = 200
  var sync = Duration.seconds(30)

  init() {}
  static let description = SystemDescription(
    name: "truetime", version: 2, title: "TrueTime and commit wait",
    summary: "An app commits transactions on shards X and Y, which timestamp them with TT.now().latest.",
    sources: ["Corbett et al., Spanner: Google's Globally-Distributed Database, OSDI 2012"],
    leftOut: "Paxos groups, cross-shard transactions, reads, and time masters",
    shape: .row, nodes: ["app", "X", "Y"], examples: ["commit x", "chain x y", "burst x 20"])
  static let latency = Duration.milliseconds(1)
  static let parameters: [Parameter<TrueTime>] = [
    .flag("wait", \.wait, "whether a commit waits until its timestamp is definitely in the past"),
    .time("epsilon", \.epsilon, .zero...(.seconds(1)), "half the width of TT.now() after a sync"),
    .count("drift", \.drift, 0...100_000, "how fast epsilon grows, in microseconds per second"),
    .time("sync", \.sync, .milliseconds(10)...(.seconds(3_600)), "the time between clock syncs"),
  ]
  static let invariants = [
    Invariant<SpannerServer>("commit timestamps respect real-time order") { stations in
      stations.allSatisfy { $0.disk.notebook.broken.isEmpty }
    },
    Invariant<SpannerServer>("each shard's timestamps increase") { stations in
      stations.allSatisfy { station in
        let stamps = station.disk.log.suffix(2).map(\.stamp)
        return stamps.count < 2 || stamps[0] < stamps[1]
      }
    },
  ]
  static let eventualInvariants = [
    Invariant<SpannerServer>("every transaction finishes") { stations in
      stations.allSatisfy { $0.disk.notebook.open.isEmpty && $0.jobs.isEmpty }
    }
  ]
  /// Clock faults are excluded, because a clock that is wrong by more than its ε breaks the promise.
  static let survives = FaultKind.usual.filter { $0 != .clock }
  static let tables: [Table<TrueTime>] = [
    Table(
      "txns", "every committed transaction, in start order",
      [
        FieldSchema("number", .int, "its position in start order"),
        FieldSchema("key", .text, "the key it writes"), FieldSchema("node", .node, "its shard"),
        FieldSchema("stamp", .time, "its timestamp"),
        FieldSchema(
          "commit_wait", .time, "the time from its timestamp to its response, by its shard's clock"),
        FieldSchema("epsilon", .time, "half the width of TT.now() when it was timestamped"),
        FieldSchema("returned", .bool, "whether the app has received the response"),
      ]
    ) { run in
      let open = run.replicas.first?.disk?.notebook.open.map(\.number) ?? []
      let all = run.replicas.flatMap { replica in
        (replica.disk?.log ?? []).map { (number: $0.number, node: replica.id, entry: $0) }
      }
      return all.sorted { $0.number < $1.number }.map { row in
        [
          .int(row.number), .text(row.entry.key), .node(row.node), .time(row.entry.stamp - .zero),
          .time(row.entry.wait), .time(row.entry.epsilon), .bool(!open.contains(row.number)),
        ]
      }
    },
    Table(
      "external_order_violations",
      "transactions that started after another returned but aren't ordered after it",
      [
        FieldSchema("first", .int, "the one that returned first"),
        FieldSchema("first_stamp", .time, "its timestamp"),
        FieldSchema("second", .int, "the one that started afterward"),
        FieldSchema("second_stamp", .time, "its timestamp, which is no higher than the first's"),
      ]
    ) { run in
      (run.replicas.first?.disk?.notebook.broken ?? []).map {
        [
          .int($0.first), .time($0.firstStamp - .zero), .int($0.second), .time($0.secondStamp - .zero),
        ]
      }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<SpannerServer.Disk>) -> SpannerServer {
    if case .restart(let disk) = power {
      return SpannerServer(id: id, nodes: nodes, settings: self, disk: disk)
    }
    return SpannerServer(id: id, nodes: nodes, settings: self, disk: SpannerServer.Disk())
  }
  func adjust(_ node: inout SpannerServer) { node.settings = self }
}

extension TrueTime {
  enum Request: ClientRequest {
    case commit(keys: [String])
    case burst(key: String, count: Int)

    static let mostAtOnce = 1_000
    static var usages: [Usage] {
      [
        Usage("commit", ["KEY"], "runs one transaction on the key's shard"),
        Usage("chain", ["KEY", "KEY"], "runs one transaction, then another once it returns"),
        Usage("burst", ["KEY", "COUNT"], "runs that many transactions at once; returns the rate per second"),
      ]
    }
    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("commit", 2), ("chain", 3): self = .commit(keys: words.dropFirst().map(\.text))
      case ("burst", 3):
        guard let count = Int(words[2].text), (1...Self.mostAtOnce).contains(count) else { return nil }
        self = .burst(key: words[1].text, count: count)
      default: return nil
      }
    }
    var effect: Operation.Effect { .none }
    var key: String? {
      switch self {
      case .commit(let keys): keys.first
      case .burst(let key, _): key
      }
    }
    var input: Value? { nil }
  }

  /// A transaction that its shard has committed.
  struct Committed: Equatable, Sendable {
    let number: Int
    let key: String
    let stamp: Instant
    let epsilon: Duration
    let wait: Duration
  }
  /// Two transactions whose stamps contradict the order in which they happened.
  struct Contradiction: Equatable, Sendable {
    let first: Int
    let firstStamp: Instant
    let second: Int
    let secondStamp: Instant
  }
  /// The user's transactions and answers, in the order in which the user saw them, which needs no clock.
  struct Notebook: Sendable {
    /// A transaction that is not answered yet.
    struct Open: Sendable {
      let number: Int
      let key: String
      /// The transaction with the largest stamp among those that had returned when this one began.
      fileprivate let floor: (number: Int, stamp: Instant)?
      fileprivate let call: Int
    }
    fileprivate struct Call: Sendable {
      let id: CallID
      let began: Instant
      let count: Int
      /// The keys of the transactions that begin later, each when the one before it has returned.
      var rest: [String]
      var left: Int
    }
    fileprivate(set) var open: [Open] = []
    fileprivate(set) var broken: [Contradiction] = []
    fileprivate(set) var returned: [(number: Int, stamp: Instant)] = []
    fileprivate var calls: [Call] = []
    fileprivate var begun = 0
    fileprivate var latest: (number: Int, stamp: Instant)?

    fileprivate var fields: [Field] {
      let stamps = returned.suffix(8).map {
        [Value.text("T\($0.number)"), .text("\(milliseconds($0.stamp)) ms")]
      }
      let contradictions = broken.suffix(8).map {
        [Value.text("T\($0.second)"), .text("not after T\($0.first)")]
      }
      return [
        Field(name: "asked", value: .int(begun)),
        Field(name: "open", value: .list(open.map { .text("T\($0.number) \($0.key)") })),
        Field(name: "returned", value: .table(stamps)),
        Field(name: "broken", value: .table(contradictions)),
      ]
    }
  }
}

extension TrueTime {
  /// The user, which is the first node, or a shard.
  struct SpannerServer: Node {
    typealias Request = TrueTime.Request
    enum Message: NamedKinds {
      case txn(number: Int, key: String)
      case done(number: Int, stamp: Instant)
    }
    enum Timer: String, CaseIterable, NamedKinds { case wait, sync, retry }
    struct Disk: Sendable, Readable {
      var notebook = Notebook()
      var log: [Committed] = []
      /// The last stamp that was given, even if its transaction was not committed.
      var last = Instant.zero

      /// The newest entries of the notebook or, without one, of the log.
      var fields: [Field] { notebook.begun > 0 ? notebook.fields : logFields }
      private var logFields: [Field] {
        let rows = log.suffix(8).map { entry -> [Value] in
          [.text("T\(entry.number)"), .text(entry.key), .text("\(milliseconds(entry.stamp)) ms")]
        }
        let last = last == .zero ? Value.none : .text("\(milliseconds(last)) ms")
        return [
          Field(name: "committed", value: .int(log.count)), Field(name: "log", value: .table(rows)),
          Field(name: "last stamp", value: last),
        ]
      }
    }
    /// A transaction at its shard. It has no stamp while another one has locked its key.
    struct Job: Sendable {
      let number: Int
      let key: String
      let user: NodeID
      var stamp: Instant?
      var began = Instant.zero
      var epsilon = Duration.zero
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var settings: TrueTime
    private(set) var disk: Disk
    private(set) var jobs: [Job] = []
    /// The reading of the clock at the last sync, and `TT.now()` when it was last used for a stamp.
    private var synced = Instant.zero
    private var interval: (earliest: Instant, latest: Instant)?
    private var epsilonNow: Duration

    init(id: NodeID, nodes: [NodeID], settings: TrueTime, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      epsilonNow = settings.epsilon
    }
    private var isUser: Bool { id == nodes.first }

    static let fields: [NodeField<SpannerServer>] = [
      NodeField("interval", .text, "a shard's TT.now() when it last assigned a timestamp, in ms") { node in
        node.interval.map { .text("\(tenths($0.earliest))..\(tenths($0.latest))") } ?? .none
      },
      NodeField("epsilon", .time, "half the width of TT.now() at the last event") {
        $0.isUser ? .none : .time($0.epsilonNow)
      },
      NodeField("waiting", .int, "transactions in commit wait or waiting for a lock") {
        .int($0.isUser ? $0.disk.notebook.open.count : $0.jobs.count)
      },
      NodeField("done", .int, "transactions committed or acknowledged") {
        .int($0.isUser ? $0.disk.notebook.returned.count : $0.disk.log.count)
      },
      NodeField(
        "stamps", .list(.text),
        "on the app: the timestamps it received, in order; on a shard: its latest (in ms)"
      ) { node in .list(node.lastStamps.map { .text(tenths($0)) }) },
    ]
    var badge: Badge {
      let isBusy = !jobs.isEmpty
      return Badge(isUser ? "USER" : isBusy ? "WAIT" : "SHARD", tone: isBusy ? .waiting : .plain)
    }
    private var lastStamps: [Instant] {
      if isUser { return disk.notebook.returned.suffix(4).map(\.stamp) }
      let given: [Instant] = disk.log.suffix(4).map(\.stamp) + jobs.compactMap(\.stamp)
      return Array(given.suffix(4))
    }

    mutating func start(_ io: inout Effects<Self>) {
      if isUser {
        ask(again: true, &io)
      } else {
        synced = io.clock
        io.setTimer(.sync, after: settings.sync)
      }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .retry: ask(again: true, &io)
      case .wait: settle(&io)
      case .sync:
        synced = io.clock
        io.setTimer(.sync, after: settings.sync)
        settle(&io)
      }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard isUser, nodes.count > 1 else { return io.reply(.none, to: call, .refused) }
      switch request {
      case .commit(let keys):
        disk.notebook.calls.append(
          Notebook.Call(
            id: call, began: io.clock, count: keys.count, rest: Array(keys.dropFirst()), left: keys.count))
        begin(keys[0], for: disk.notebook.calls.count - 1, &io)
      case .burst(let key, let count):
        disk.notebook.calls.append(
          Notebook.Call(id: call, began: io.clock, count: count, rest: [], left: count))
        for _ in 0..<count { begin(key, for: disk.notebook.calls.count - 1, &io) }
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .txn(let number, let key): take(number, key, from: sender, &io)
      case .done(let number, let stamp): close(number, stamp, &io)
      }
    }
  }
}

// MARK: - The user

extension TrueTime.SpannerServer {
  /// Returns the shard of a key, by the first letter of the key. With two shards, x is on X and y on Y.
  private func shard(of key: String) -> NodeID {
    let letter = Int(key.unicodeScalars.first?.value ?? 0)
    return nodes[1 + letter % (nodes.count - 1)]
  }
  private mutating func begin(_ key: String, for call: Int, _ io: inout Effects<Self>) {
    disk.notebook.begun += 1
    let open = TrueTime.Notebook.Open(
      number: disk.notebook.begun, key: key, floor: disk.notebook.latest, call: call)
    disk.notebook.open.append(open)
    io.send(.txn(number: open.number, key: key), to: shard(of: key))
    ask(again: false, &io)
  }
  /// Sets the timer for a retry. `again` also repeats all open transactions, because messages can be lost.
  private func ask(again: Bool, _ io: inout Effects<Self>) {
    guard !disk.notebook.open.isEmpty else { return }
    if again {
      for open in disk.notebook.open {
        io.send(.txn(number: open.number, key: open.key), to: shard(of: open.key))
      }
    }
    if again || disk.notebook.open.count == 1 { io.setTimer(.retry, after: .seconds(1)) }
  }
  private mutating func close(_ number: Int, _ stamp: Instant, _ io: inout Effects<Self>) {
    guard let place = disk.notebook.open.firstIndex(where: { $0.number == number }) else { return }
    let open = disk.notebook.open.remove(at: place)
    disk.notebook.returned.append((number, stamp))
    if let floor = open.floor, stamp <= floor.stamp {
      disk.notebook.broken.append(
        TrueTime.Contradiction(
          first: floor.number, firstStamp: floor.stamp, second: number, secondStamp: stamp))
      io.note("T\(number) started after T\(floor.number) returned, but its timestamp isn't higher")
    }
    if disk.notebook.latest.map({ $0.stamp < stamp }) ?? true { disk.notebook.latest = (number, stamp) }
    if disk.notebook.open.isEmpty { io.cancel(.retry) }
    disk.notebook.calls[open.call].left -= 1
    let call = disk.notebook.calls[open.call]
    if let next = call.rest.first {
      disk.notebook.calls[open.call].rest.removeFirst()
      begin(next, for: open.call, &io)
    } else if call.left == 0 {
      let time = max((io.clock - call.began).inMicroseconds, 1)
      io.reply(.text("\(Int64(call.count) * 1_000_000 / time) a second"), to: call.id)
    }
  }
}

// MARK: - A shard

extension TrueTime.SpannerServer {
  private func epsilon(at clock: Instant) -> Duration {
    let age = max((clock - synced).inMicroseconds, 0)
    return settings.epsilon + .microseconds(age * Int64(settings.drift) / 1_000_000)
  }
  private mutating func take(
    _ number: Int, _ key: String, from user: NodeID, _ io: inout Effects<Self>
  ) {
    if let done = disk.log.last(where: { $0.number == number }) {
      return io.send(.done(number: number, stamp: done.stamp), to: user)
    }
    if jobs.contains(where: { $0.number == number }) { return }
    jobs.append(Job(number: number, key: key, user: user))
    settle(&io)
  }
  /// Stamps transactions that can lock their keys, and commits those that are ready, until none is left.
  private mutating func settle(_ io: inout Effects<Self>) {
    epsilonNow = epsilon(at: io.clock)
    let now = (earliest: io.clock - epsilonNow, latest: io.clock + epsilonNow)
    stampAll(now, &io)
    while let place = jobs.indices.filter({ isReady(jobs[$0], now.earliest) }).min(by: isEarlier) {
      commit(jobs.remove(at: place), &io)
      stampAll(now, &io)
    }
    if let next = jobs.compactMap(\.stamp).min() {
      // A fast clock may pass through its last microseconds in no time, so the timer takes at least 10 us.
      io.setTimer(.wait, after: max(next - now.earliest + .microseconds(1), .microseconds(10)))
    }
  }
  private func isReady(_ job: Job, _ earliest: Instant) -> Bool {
    job.stamp.map { !settings.wait || earliest > $0 } ?? false  // Spanner, 4.1.2: Commit Wait
  }
  private func isEarlier(_ a: Int, _ b: Int) -> Bool { (jobs[a].stamp ?? .zero) < (jobs[b].stamp ?? .zero) }

  /// Stamps the transactions that can lock their keys. Each stamp is larger than all stamps before it.
  private mutating func stampAll(_ now: (earliest: Instant, latest: Instant), _ io: inout Effects<Self>) {
    var locked: Set<String> = []
    for place in jobs.indices where locked.insert(jobs[place].key).inserted && jobs[place].stamp == nil {
      let stamp = max(now.latest, disk.last + .microseconds(1))  // Spanner, 4.1.2: Start
      disk.last = stamp
      interval = now
      jobs[place].stamp = stamp
      jobs[place].began = io.clock
      jobs[place].epsilon = epsilonNow
      io.note("gives T\(jobs[place].number) the timestamp \(milliseconds(stamp)) ms, from TT.now().latest")
    }
  }
  private mutating func commit(_ job: Job, _ io: inout Effects<Self>) {
    guard let stamp = job.stamp else { return }
    disk.log.append(
      TrueTime.Committed(
        number: job.number, key: job.key, stamp: stamp, epsilon: job.epsilon, wait: io.clock - job.began))
    if settings.wait { io.note("commits T\(job.number): its timestamp is definitely in the past") }
    io.send(.done(number: job.number, stamp: stamp), to: job.user)
  }
}

/// Returns milliseconds with at most one decimal, so that the text fits on a card.
private func tenths(_ time: Instant) -> String {
  milliseconds(Instant(microseconds: time.microseconds / 100 * 100))
}

/// Returns milliseconds since the start with as many decimals as needed, such as `1014` or `1014.5`.
private func milliseconds(_ time: Instant) -> String {
  let (whole, rest) = abs(time.microseconds).quotientAndRemainder(dividingBy: 1_000)
  var text = (time.microseconds < 0 ? "-" : "") + String(whole)
  guard rest > 0 else { return text }
  text += "." + String(rest + 1_000).dropFirst()
  while text.hasSuffix("0") { text.removeLast() }
  return text
}
