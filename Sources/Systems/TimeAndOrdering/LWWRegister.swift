import Engine

/// Replicas that all take writes and end with equal values, because the write with the larger stamp wins.
///
/// Each replica takes writes on its own, and copies them to the others later. With `stamp clock`, the stamp
/// is the time of the replica's own clock, so a clock that is ahead wins over later writes (the classic bug).
/// With `stamp version`, it is one more than the version that the replica holds, so a write wins over all
/// that its replica already had. With `stamp hybrid`, it is the time of the clock, or the largest stamp that
/// the replica has seen and one microsecond if that is later. Of two concurrent writes, one is still lost.
///
/// Clock timestamps follow RFC 677, where the site's name breaks ties, and versions follow Lamport's rule
/// IR2. Hybrid timestamps follow Kulkarni et al., "Logical Physical Clocks", OPODIS 2014, with both parts
/// packed into one number.
struct LWWRegister: System {
  enum Stamping: String, CaseIterable, Sendable { case clock, version, hybrid }
  var stamp = Stamping.clock
  var retry = Duration.milliseconds(500)

  init() {}
  static let description = SystemDescription(
    name: "lww-register", version: 4, title: "Last write wins",
    summary: "A and B both accept writes. When two writes conflict, the higher timestamp wins.",
    sources: [
      "Johnson & Thomas, The Maintenance of Duplicate Databases, RFC 677 (1975)",
      "Lamport, Time, Clocks, and the Ordering of Events, CACM 21(7), 1978",
    ],
    leftOut: "deletes, and restoring a replica that lost its disk",
    shape: .row, nodes: ["A", "B"],
    clients: [Client(name: "ann", near: "A"), Client(name: "ben", near: "B")],
    examples: ["write title draft", "write title final", "read title"])
  static let latency = Duration.milliseconds(75)
  static let parameters: [Parameter<LWWRegister>] = [
    .choice("stamp", \.stamp, "how writes are ordered: by clock, version number, or both"),
    .time(
      "retry", \.retry, .milliseconds(10)...(.seconds(10)), "how long a replica waits before resending"
    ),
  ]
  static let invariants = [
    Invariant<Register>("no write loses to a value its replica already had") { registers in
      registers.allSatisfy { $0.overruled == 0 }
    }
  ]
  static let eventualInvariants = [
    Invariant<Register>("all replicas hold the same values") { registers in
      registers.allSatisfy { $0.disk.versions == registers.first?.disk.versions }
    }
  ]
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Disk>) -> Register {
    var disk = Disk()
    if case .restart(let kept) = power { disk = kept }
    return Register(id: id, peers: nodes.filter { $0 != id }, settings: self, disk: disk)
  }
  func adjust(_ node: inout Register) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Register>]) -> SurvivingWrites {
    // Copies are sent until all replicas have them, so the largest stamp on any replica will win.
    var winners: [Version] = []
    for replica in replicas { for version in replica.disk?.versions ?? [] { winners.merge(version) } }
    return .numbers(winners.map(\.call))
  }

  /// A value as a replica stores it, ordered by stamp and then by the replica that took the write.
  struct Version: Hashable, Comparable, Sendable, Readable, CustomStringConvertible {
    /// Microseconds of a clock, or how many writes came before it and one.
    var stamp: Int64
    var node: NodeID
    var key: String
    var value: String
    /// The number of the operation that wrote it, which decides if stamp and replica are equal.
    var call: Int
    static func < (a: Version, b: Version) -> Bool {
      (a.stamp, a.node, a.call) < (b.stamp, b.node, b.call)
    }
    var description: String { "\(key)=\(value)" }
    var fields: [Field] { [Field(name: key, value: .text(value))] }
  }

  struct Disk: Sendable {
    /// One version for each key, ordered by key.
    fileprivate(set) var versions: [Version] = []
    /// The numbers of the writes that were taken. One that arrives again would get a new stamp, and could win
    /// over a later write.
    fileprivate var taken: Set<Int> = []
  }

  struct Register: Node {
    typealias Request = KeyValueRequest
    enum Message: NamedKinds {
      case replicate(Version)
      /// The sender holds this version of the key, or a larger one.
      case ack(Version)
    }
    enum Timer: String, CaseIterable, NamedKinds { case retry }

    let id: NodeID
    let peers: [NodeID]
    fileprivate(set) var settings: LWWRegister
    private(set) var disk: Disk
    /// The versions that each peer may not have yet.
    private var owed: [[Version]]
    fileprivate private(set) var overruled = 0

    init(id: NodeID, peers: [NodeID], settings: LWWRegister, disk: Disk) {
      self.id = id
      self.peers = peers
      self.settings = settings
      self.disk = disk
      owed = peers.map { _ in disk.versions }
    }
    private func version(of key: String) -> Version? { disk.versions.first { $0.key == key } }

    static let fields: [NodeField<Register>] = [
      NodeField("title", .text, "this replica's value for the key title") { node in
        node.title.map { .text($0.value) } ?? .none
      },
      NodeField("stamp", .text, "that value's timestamp or version, and who wrote it") {
        $0.title.map($0.stampValue) ?? .none
      },
      NodeField("held", .list(.text), "all values that it holds") { node in
        .list(node.disk.versions.map { .text($0.description) })
      },
      NodeField("overruled", .int, "writes it accepted but discarded in favor of a value it already had") {
        .int($0.overruled)
      },
    ]
    private var title: Version? { version(of: "title") }
    private func stampValue(_ version: Version) -> Value {
      .list([.text(settings.text(version.stamp)), .node(version.node)])
    }
    mutating func start(_ io: inout Effects<Self>) { copyAgain(&io) }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { copyAgain(&io) }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read(let key): io.reply(version(of: key).map { .text($0.value) } ?? .none, to: call)
      case .write(let key, let value):
        if disk.taken.insert(call.number).inserted {
          let stamp = self.stamp(for: key, at: io.clock)
          write(Version(stamp: stamp, node: id, key: key, value: value, call: call.number), &io)
        }
        io.reply(.none, to: call)
      }
    }
    private func stamp(for key: String, at clock: Instant) -> Int64 {
      switch settings.stamp {
      case .clock: clock.microseconds
      case .version: (version(of: key)?.stamp ?? 0) + 1
      case .hybrid: max(clock.microseconds, (disk.versions.map(\.stamp).max() ?? 0) + 1)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .replicate(let version):
        let isTie = version.stamp == self.version(of: version.key)?.stamp
        if disk.versions.merge(version) {
          io.note("applies \(version): \(isTie ? "it wins the tiebreak" : "its timestamp is higher")")
        }
        io.send(.ack(version), to: sender)
      case .ack(let version):
        guard let peer = peers.firstIndex(of: sender) else { return }
        owed[peer].removeAll { $0.key == version.key && $0 <= version }
      }
    }

    private mutating func write(_ version: Version, _ io: inout Effects<Self>) {
      let before = self.version(of: version.key)
      guard before == version || disk.versions.merge(version) else {
        overruled += 1
        let times = before.map { "\(settings.text($0.stamp)) > \(settings.text(version.stamp))" } ?? ""
        return io.note("acks the write but keeps \(before?.description ?? "its old value"): \(times)")
      }
      for peer in peers.indices {
        owed[peer].merge(version)
        io.send(.replicate(version), to: peers[peer])
      }
      io.setTimer(.retry, after: settings.retry)
    }
    /// Sends copies again, because the network may have lost a copy or its answer.
    private func copyAgain(_ io: inout Effects<Self>) {
      for (peer, versions) in zip(peers, owed) {
        for version in versions { io.send(.replicate(version), to: peer) }
      }
      if owed.contains(where: { !$0.isEmpty }) { io.setTimer(.retry, after: settings.retry) }
    }
  }
  /// Returns a stamp as text, such as `2.201s` or `v2`.
  fileprivate func text(_ stamp: Int64) -> String {
    if self.stamp == .version { return "v\(stamp)" }
    let thousandths = String(abs(stamp) / 1_000 % 1_000 + 1_000).dropFirst()
    return "\(stamp < 0 ? "-" : "")\(abs(stamp) / 1_000_000).\(thousandths)s"
  }
}

extension [LWWRegister.Version] {
  /// Adds a version or replaces a smaller one of its key. Returns false if the present one is not smaller.
  @discardableResult
  fileprivate mutating func merge(_ version: LWWRegister.Version) -> Bool {
    let place = firstIndex { $0.key >= version.key } ?? count
    guard place < count, self[place].key == version.key else {
      insert(version, at: place)
      return true
    }
    guard self[place] < version else { return false }  // last writer wins
    self[place] = version
    return true
  }
}

extension LWWRegister.Disk: Readable {
  /// For each key its value and who took that.
  var fields: [Field] {
    versions.map { Field(name: $0.key, value: .list([.text($0.value), .text("by"), .node($0.node)])) }
  }
}
