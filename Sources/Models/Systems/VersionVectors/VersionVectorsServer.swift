import Engine

extension VersionVectors {
  /// A replica, which serves reads and writes at any time, and replicates a write after acknowledging it.
  ///
  /// Each response carries a context: the set of writes the client has now seen. The client includes that
  /// context in its next write, whichever replica the write goes to. With `rule vectors`, the write replaces
  /// the values in its context, and any others remain as siblings until a client reads and overwrites them.
  ///
  /// Each version has a dot, which identifies its write, and a context, which holds the writes that its
  /// client had seen. A version supersedes those whose dots are in its context, whichever arrives first.
  ///
  /// The `merge` request reads all of a replica's values for a key and overwrites them.
  ///
  /// Contexts, siblings and client-side merges follow §4.4 of the Dynamo paper.
  struct Server: Node {
    typealias Request = VersionVectors.Request

    enum Message: NamedKinds {
      /// All versions of a key that the sender holds.
      case replicate(key: String, versions: [Version])
      /// Reports which writes the sender has seen.
      case ack(key: String, vector: CausalContext)
    }

    enum Timer: String, CaseIterable, NamedKinds { case sync }

    /// The state of one key on a replica.
    struct KeyState: Sendable {
      let key: String
      var versions: [Version] = []
      /// Every write that has reached this replica, plus the writes in their contexts.
      var seenWrites: CausalContext
    }

    /// A write that this replica accepted. It's used for tables and checks, and to recognize duplicate
    /// requests.
    struct WriteRecord: CallRecord {
      let key: String
      let version: Version
      /// The call numbers of the versions on this replica that the write superseded.
      let replaced: [Int]
      var loggedCall: Int? { version.callNumber }
    }

    struct Disk: Sendable, Inspectable {
      fileprivate(set) var epoch = DiskEpoch.original
      var keyStates: [KeyState] = []
      /// The key whose versions changed last.
      var lastChangedKey = ""
      /// The replica's Lamport clock.
      var lamportTime = 0
      var acceptedWrites = CallLog<WriteRecord>()

      func versions(of key: String) -> [Version] { keyStates.first { $0.key == key }?.versions ?? [] }
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: VersionVectors
    private(set) var disk: Disk
    /// The writes that each node has acknowledged, by node index and then by key.
    private var acknowledgedWrites: [[String: CausalContext]]
    private var isSyncScheduled = false
    /// Whether this process booted after losing its disk.
    private let isWiped: Bool

    init(id: NodeID, nodes: [NodeID], settings: VersionVectors, disk: Disk, isWiped: Bool = false) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      self.isWiped = isWiped
      acknowledgedWrites = nodes.map { _ in [:] }
    }

    private var peers: [NodeID] { nodes.filter { $0 != id } }

    mutating func start(_ io: inout Effects<Self>) {
      // A wiped replica numbers its writes from 1 again. Without a new epoch, old contexts would cover them.
      if isWiped { disk.epoch = io.beginDiskEpoch() }
      resendUnacknowledged(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { resendUnacknowledged(&io) }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read(let key):
        let versions = disk.versions(of: key)
        io.reply(
          .list(versions.map { .text($0.value) }), to: call,
          context: Request.context(key, knownWrites(in: versions)))
      case .write(let key, let value, let context):
        write(key, value, after: context ?? emptyContext, call, &io)
      case .merge(let key, let value, let context):
        var seenWrites = knownWrites(in: disk.versions(of: key))
        if let context { seenWrites.formUnion(context) }
        write(key, value, after: seenWrites, call, &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .replicate(let key, let versions):
        applyReplicated(versions, of: key, &io)
        io.send(.ack(key: key, vector: writesSeen(for: key)), to: sender)
      case .ack(let key, let vector):
        let previous = acknowledgedWrites[sender.index][key]
        acknowledgedWrites[sender.index][key] = previous?.union(vector) ?? vector
        if isSyncScheduled, !hasUnacknowledgedWrites {
          isSyncScheduled = false
          io.cancel(.sync)
        }
      }
    }

    // MARK: Versions

    private var emptyContext: CausalContext { CausalContext(nodeCount: nodes.count) }

    /// Returns the context that a client gets by reading these versions.
    private func knownWrites(in versions: [Version]) -> CausalContext {
      versions.reduce(into: emptyContext) { $0.formUnion($1.clock.causalHistory) }
    }

    private func writesSeen(for key: String) -> CausalContext {
      disk.keyStates.first { $0.key == key }?.seenWrites ?? emptyContext
    }

    /// Merges versions into a key's stored ones, dropping any that are superseded.
    private mutating func store(_ versions: [Version], of key: String) {
      let index = disk.keyStates.firstIndex { $0.key == key } ?? disk.keyStates.count
      if index == disk.keyStates.count { disk.keyStates.append(KeyState(key: key, seenWrites: emptyContext)) }
      disk.keyStates[index].seenWrites.formUnion(knownWrites(in: versions))
      let survivors = Version.survivors(of: disk.keyStates[index].versions + versions, under: settings.rule)
      if survivors != disk.keyStates[index].versions { disk.lastChangedKey = key }
      disk.keyStates[index].versions = survivors
    }

    private mutating func write(
      _ key: String, _ value: String, after context: CausalContext, _ call: CallID, _ io: inout Effects<Self>
    ) {
      // Acknowledge a duplicate request without applying it again.
      if let original = disk.acceptedWrites.last(ofCall: call.number) {
        io.reply(.none, to: call, context: Request.context(key, original.version.clock.causalHistory))
        return
      }
      disk.lamportTime += 1
      // The context can be ahead if this replica has lost an unsynced write.
      let lastNumber = max(
        writesSeen(for: key).maxNumber(of: id, in: disk.epoch), context.maxNumber(of: id, in: disk.epoch))
      let dot = Dot(node: id, epoch: disk.epoch, number: lastNumber + 1)
      // The context is the client's. Using all that this replica has seen would supersede values that the
      // client never read.
      let clock = DottedVersionVector(dot: dot, context: context)
      let version = Version(
        value: value, clock: clock, lamportTime: disk.lamportTime, callNumber: call.number)
      let replaced = disk.versions(of: key).filter { clock.supersedes($0.clock) }
      let record = WriteRecord(key: key, version: version, replaced: replaced.map(\.callNumber))
      disk.acceptedWrites.append(record)
      let oldVersions = disk.versions(of: key)
      store([version], of: key)
      reportConflict(between: oldVersions, and: [version], of: key, &io)
      noteWrite(record, among: disk.versions(of: key), &io)
      // Leave the siblings out of this context, or the client's next write would erase them unread.
      io.reply(.none, to: call, context: Request.context(key, clock.causalHistory))
      for peer in peers { io.send(.replicate(key: key, versions: disk.versions(of: key)), to: peer) }
      scheduleSync(&io)
    }

    private func noteWrite(_ record: WriteRecord, among versions: [Version], _ io: inout Effects<Self>) {
      if versions.count > 1 {
        let text = record.version.description(under: settings.rule)
        io.note("keeps \(text) as a sibling of values its client hasn't read")
      } else if record.replaced.count > 1 {
        io.report(
          VersionVectorsDecision.replaceSiblings(
            count: record.replaced.count, with: record.version, rule: settings.rule))
      }
    }

    private mutating func applyReplicated(_ versions: [Version], of key: String, _ io: inout Effects<Self>) {
      let oldVersions = disk.versions(of: key)
      let rule = settings.rule
      disk.lamportTime = versions.map(\.lamportTime).reduce(disk.lamportTime, max)
      store(versions, of: key)
      reportConflict(between: oldVersions, and: versions, of: key, &io)
      let newVersions = disk.versions(of: key)
      let lostVersions = (oldVersions + versions).filter { version in
        !newVersions.contains { version.isKnown(to: $0) }
      }
      if let loser = lostVersions.first, let winner = newVersions.first {
        let winnerText = winner.description(under: rule)
        io.note("drops \(loser.description(under: rule)): \(winnerText) has the higher timestamp")
      } else if newVersions != oldVersions, newVersions.count > 1 {
        let siblings = listed(newVersions.map { $0.description(under: rule) })
        io.note("keeps \(siblings): they're concurrent")
      } else if newVersions != oldVersions, let version = newVersions.first {
        let effect = oldVersions.isEmpty ? "" : ", which supersedes the stored value"
        io.note("applies \(version.description(under: rule))\(effect)")
      }
    }

    /// Reports how the rule settled a conflict, if storing the incoming versions has just caused one.
    private func reportConflict(
      between old: [Version], and incoming: [Version], of key: String, _ io: inout Effects<Self>
    ) {
      let kept = disk.versions(of: key)
      if kept.count > 1, kept != old {
        io.report(VersionVectorsDecision.keepSiblings(kept))
      } else if settings.rule == .lamport, let winner = kept.first,
        let loser = (old + incoming).first(where: { !$0.isKnown(to: winner) })
      {
        io.report(VersionVectorsDecision.discard(loser, for: winner))
      }
    }

    // MARK: Replication

    /// Returns whether `peer` has yet to acknowledge a version that this replica wrote. The replica that
    /// wrote a version resends it until every peer has acknowledged it.
    private func needsResend(_ peer: NodeID, _ keyState: KeyState) -> Bool {
      let peerWrites = acknowledgedWrites[peer.index][keyState.key] ?? emptyContext
      return keyState.versions.contains { $0.clock.dot.node == id && !peerWrites.contains($0.clock.dot) }
    }

    private var hasUnacknowledgedWrites: Bool {
      disk.keyStates.contains { keyState in peers.contains { needsResend($0, keyState) } }
    }

    private mutating func resendUnacknowledged(_ io: inout Effects<Self>) {
      isSyncScheduled = false
      for keyState in disk.keyStates {
        for peer in peers where needsResend(peer, keyState) {
          io.send(.replicate(key: keyState.key, versions: keyState.versions), to: peer)
        }
      }
      scheduleSync(&io)
    }

    private mutating func scheduleSync(_ io: inout Effects<Self>) {
      guard !isSyncScheduled, hasUnacknowledgedWrites else { return }
      isSyncScheduled = true
      io.setTimer(.sync, after: settings.syncInterval)
    }
  }

  /// One value of a key.
  struct Version: Versioned, CustomStringConvertible {
    let value: String
    let clock: DottedVersionVector
    /// The Lamport timestamp: one more than the highest timestamp that the accepting replica had seen.
    let lamportTime: Int
    /// The call number of the request that wrote this version.
    let callNumber: Int

    private static func isOlder(_ a: Version, _ b: Version) -> Bool {
      // A wiped replica can repeat a timestamp, and everyone must still pick the same winner.
      (a.lamportTime, a.clock.dot.node, a.callNumber) < (b.lamportTime, b.clock.dot.node, b.callNumber)
    }

    /// Returns the versions that survive under `rule`. The result doesn't depend on the order of `versions`.
    static func survivors(of versions: [Version], under rule: Rule) -> [Version] {
      if rule == .vectors { return versions.withoutSuperseded }
      guard let winner = versions.max(by: isOlder) else { return [] }
      return [winner]
    }

    var description: String { description(under: .vectors) }

    /// Returns the value followed by its version vector or, under the `lamport` rule, its timestamp.
    func description(under rule: Rule) -> String {
      rule == .vectors ? "\(value) \(clock)" : "\(value) L\(lamportTime)"
    }
  }
}
