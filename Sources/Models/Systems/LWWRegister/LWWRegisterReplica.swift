import Engine

extension LWWRegister {
  /// One replica, which holds a register for each key.
  ///
  /// A replica accepts a write locally and replicates it afterward. With `stamp clock`, the timestamp comes
  /// from the replica's own clock, so a write stamped by a fast clock can beat later ones (the classic bug).
  /// With `stamp version`, the timestamp is one more than the version the replica holds, so a write beats
  /// every value that its replica has seen for the key. With `stamp hybrid`, it's the clock reading, raised
  /// if necessary to one microsecond past the highest timestamp seen. Under every scheme, one of two
  /// concurrent writes is lost.
  struct Register: Node {
    typealias Request = KeyValueRequest

    enum Message: NamedKinds {
      case replicate(Version)
      /// Confirms that the sender holds this version of the key, or a newer one.
      case ack(Version)
    }

    enum Timer: String, CaseIterable, NamedKinds { case retry }

    let id: NodeID
    let peers: [NodeID]
    var settings: LWWRegister
    private(set) var disk: Disk
    /// For each peer, the versions it hasn't acknowledged yet.
    private var unacknowledged: [[Version]]
    /// How many writes were accepted but immediately lost to a value this replica already had.
    private(set) var discardedWriteCount = 0
    /// The last few writes that this replica accepted, oldest first.
    private(set) var recentWrites: [AcceptedWrite] = []

    init(id: NodeID, peers: [NodeID], settings: LWWRegister, disk: Disk) {
      self.id = id
      self.peers = peers
      self.settings = settings
      self.disk = disk
      unacknowledged = peers.map { _ in disk.versions }
    }

    mutating func start(_ io: inout Effects<Self>) { resendUnacknowledged(&io) }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read(let key): io.reply(version(of: key).map { .text($0.value) } ?? .none, to: call)
      case .write(let key, let value):
        if disk.acceptedCalls.insert(call.number) {
          let stamp = self.nextStamp(for: key, at: io.clock)
          if settings.timestampKind == .hybrid, !disk.versions.isEmpty, stamp > io.clock.microseconds {
            io.report(LWWRegisterDecision.stampAheadOfClock(value: value))
          }
          write(Version(stamp: stamp, node: id, key: key, value: value, callNumber: call.number), &io)
        }
        io.reply(.none, to: call)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .replicate(let version):
        let current = self.version(of: version.key)
        if disk.versions.merge(version) {
          if let current, current.node == id { recordDefeat(of: current, by: version) }
          io.report(LWWRegisterDecision.apply(version, replacing: current, from: sender, settings: settings))
        }
        io.send(.ack(version), to: sender)
      case .ack(let version):
        guard let peerIndex = peers.firstIndex(of: sender) else { return }
        unacknowledged[peerIndex].removeAll { $0.key == version.key && $0 <= version }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { resendUnacknowledged(&io) }

    func version(of key: String) -> Version? { disk.versions.first { $0.key == key } }

    private func nextStamp(for key: String, at clock: Instant) -> Int64 {
      switch settings.timestampKind {
      case .clock: clock.microseconds
      case .version: (version(of: key)?.stamp ?? 0) + 1
      case .hybrid: max(clock.microseconds, (disk.versions.map(\.stamp).max() ?? 0) + 1)
      }
    }

    private mutating func write(_ version: Version, _ io: inout Effects<Self>) {
      recentWrites = recentWrites.suffix(5) + [AcceptedWrite(version: version)]
      if let current = self.version(of: version.key), version < current {
        recordDefeat(of: version, by: current)
        discardedWriteCount += 1
        io.report(LWWRegisterDecision.discard(version, keeping: current, settings: settings))
        return
      }
      disk.versions.merge(version)
      for peerIndex in peers.indices {
        unacknowledged[peerIndex].merge(version)
        io.send(.replicate(version), to: peers[peerIndex])
      }
      io.setTimer(.retry, after: settings.retryInterval)
    }

    /// Resends unacknowledged versions, in case a message or its ack was lost.
    private func resendUnacknowledged(_ io: inout Effects<Self>) {
      for (peer, versions) in zip(peers, unacknowledged) {
        for version in versions { io.send(.replicate(version), to: peer) }
      }
      if unacknowledged.contains(where: { !$0.isEmpty }) {
        io.setTimer(.retry, after: settings.retryInterval)
      }
    }

    /// Marks one of this replica's writes as lost, unless the winner really was written later.
    private mutating func recordDefeat(of loser: Version, by winner: Version) {
      guard winner.callNumber < loser.callNumber else { return }
      if let index = recentWrites.lastIndex(where: { $0.version == loser }) {
        recentWrites[index].winner = winner
      }
    }

    mutating func inheritStatistics(from previous: Register) { recentWrites = previous.recentWrites }
  }

  /// A stored value. Versions are ordered by timestamp, then by the replica that accepted the write.
  struct Version: Hashable, Comparable, Sendable, Inspectable, CustomStringConvertible {
    /// A time in microseconds or, with `stamp version`, a version number starting from 1.
    var stamp: Int64
    var node: NodeID
    var key: String
    var value: String
    /// The call number of the request that wrote this version, which is the final tiebreaker.
    var callNumber: Int

    static func < (a: Version, b: Version) -> Bool {
      (a.stamp, a.node, a.callNumber) < (b.stamp, b.node, b.callNumber)
    }

    var description: String { "\(key)=\(value)" }
    var fields: [Field] { [Field(name: key, value: .text(value))] }
  }

  /// A replica's durable state.
  struct Disk: Sendable {
    /// One version for each key, ordered by key.
    fileprivate(set) var versions: [Version] = []
    /// The call numbers of accepted writes. Without them, a duplicate would get a fresh timestamp and could
    /// overwrite a later write.
    fileprivate(set) var acceptedCalls = CallSet()
  }

  /// A write that a replica accepted, for the diagram.
  struct AcceptedWrite: Sendable {
    let version: Version
    /// The earlier write that it lost to, if any.
    fileprivate(set) var winner: Version?
  }
}

extension [LWWRegister.Version] {
  /// Inserts a version, replacing any older one for the same key. Returns false if the stored one is at least
  /// as new.
  @discardableResult
  mutating func merge(_ version: LWWRegister.Version) -> Bool {
    let index = firstIndex { $0.key >= version.key } ?? count
    guard index < count, self[index].key == version.key else {
      insert(version, at: index)
      return true
    }
    guard self[index] < version else { return false }  // last writer wins
    self[index] = version
    return true
  }
}
