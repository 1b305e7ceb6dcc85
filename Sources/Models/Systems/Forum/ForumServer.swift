import Engine

extension Forum {
  /// One region's replica.
  ///
  /// A client that times out tries the next replica, which may be behind the one it was using. A session
  /// token prevents that from showing: it names the writes that the client has seen, and a replica answers
  /// only once it has them all. With `token writes`, only the client's own writes go into it, which is enough
  /// to read your writes. With `token all`, so do the writes that it reads, which makes its reads monotonic.
  ///
  /// With `delivery fifo`, a replica applies each sender's writes in order, but an answer from one sender can
  /// overtake its question from another. With `delivery causal`, it holds a write back until it has
  /// everything that the sender had. That and `token all` together give all four session guarantees.
  ///
  /// Writes to a key are ordered by when they were invoked, as if clients stamped them with perfect clocks.
  /// So a write that's retried at a second replica can't overwrite a later one.
  struct Server: Node {
    typealias Request = Forum.Request

    enum Message: NamedKinds {
      /// The sender's own writes that the receiver hasn't confirmed, oldest first.
      case batch([Write])
      /// Says how many of the receiver's writes the sender has applied.
      case ack(count: Int)
    }

    enum Timer: Hashable, NamedKinds {
      /// Forgets the waiting request with this number.
      case expire(Int)
      case replicate
    }

    struct Disk: Sendable, Inspectable {
      /// The writes that this replica accepted from clients.
      var log = CallLog<Write>()
      /// The newest write to each key, sorted by key.
      private(set) var values: [Write] = []
      private(set) var applied = VersionVector()

      func write(to key: String) -> Write? { values.first { $0.key == key } }

      mutating func apply(_ write: Write) {
        applied.include(write.id)
        guard write.timestamp > self.write(to: write.key)?.timestamp ?? -1 else { return }
        values.removeAll { $0.key == write.key }
        values.insert(write, at: values.firstIndex { $0.key > write.key } ?? values.count)
      }

      var fields: [Field] { values.map { Field(name: $0.key, value: .text($0.value)) } }
    }

    private static let maxBatchSize = 32
    /// How long a request may wait for the writes in its token. Its client has moved on by then.
    private static let maxWait = Duration.seconds(1)

    let id: NodeID
    let nodes: [NodeID]
    var settings: Forum
    private(set) var disk: Disk
    /// The writes that have arrived, but can't be applied yet.
    private(set) var heldBack: [Write] = []
    /// The requests whose tokens name a write that hasn't been applied yet.
    private(set) var waiting: [(request: Request, call: CallID)] = []
    /// How many of this replica's writes each node has confirmed, indexed by node.
    private var confirmedCounts: [Int]
    private var isBatchScheduled = false

    init(id: NodeID, nodes: [NodeID], settings: Forum, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      confirmedCounts = nodes.map { _ in 0 }
    }

    mutating func start(_ io: inout Effects<Self>) { scheduleBatch(&io) }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard let missing = missingWrite(for: request) else {
        answer(request, call: call, &io)
        return catchUp(&io)
      }
      io.report(ForumDecision.wait(for: missing))
      waiting.append((request, call))
      io.setTimer(.expire(call.number), after: Self.maxWait)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .batch(let writes):
        let known = heldBack.map(\.id)
        heldBack += writes.filter { $0.id.number > disk.applied[sender] && !known.contains($0.id) }
        catchUp(&io)
        io.send(.ack(count: disk.applied[sender]), to: sender)
      case .ack(let count):
        // A count goes down if the sender has lost its disk. A late one only causes a resend.
        confirmedCounts[sender.index] = count
        scheduleBatch(&io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .expire(let number): waiting.removeAll { $0.call.number == number }
      case .replicate:
        isBatchScheduled = false
        for peer in laggingPeers {
          let writes = disk.log.dropFirst(confirmedCounts[peer.index]).prefix(Self.maxBatchSize)
          io.send(.batch(Array(writes)), to: peer)
        }
        scheduleBatch(&io)
      }
    }

    // MARK: Sessions

    /// Returns a write that has to be applied before the request can be answered, if there is one.
    func missingWrite(for request: Request) -> Dot? {
      settings.tokenScope == .off ? nil : disk.applied.firstMissing(from: request.token)
    }

    private mutating func answer(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request.action {
      case .read(let key):
        let write = disk.write(to: key)
        let context = settings.tokenScope == .all ? write.flatMap(request.context) : nil
        io.reply(write.map { .text($0.value) } ?? .none, to: call, context: context)
      case .write(let key, let value):
        let write = disk.log.last(ofCall: call.number) ?? accept(key, value, call: call, &io)
        io.reply(
          .none, to: call, context: settings.tokenScope == .off ? nil : request.context(including: write))
      }
    }

    private mutating func accept(_ key: String, _ value: String, call: CallID, _ io: inout Effects<Self>)
      -> Write
    {
      let write = Write(
        id: Dot(node: id, number: disk.log.count + 1), key: key, value: value, timestamp: call.number,
        dependencies: disk.applied)
      disk.log.append(write)
      disk.apply(write)
      scheduleBatch(&io)
      return write
    }

    // MARK: Replication

    /// Returns a write that has to be applied before this one, if there is one.
    func missingWrite(before write: Write) -> Dot? {
      let next = Dot(node: write.id.node, number: disk.applied[write.id.node] + 1)
      guard write.id == next else { return next }
      return settings.delivery == .causal ? disk.applied.firstMissing(from: write.dependencies) : nil
    }

    /// Applies the writes that no longer have to wait, and then answers the requests that don't.
    private mutating func catchUp(_ io: inout Effects<Self>) {
      while let index = heldBack.firstIndex(where: { missingWrite(before: $0) == nil }) {
        disk.apply(heldBack.remove(at: index))
      }
      while let index = waiting.firstIndex(where: { missingWrite(for: $0.request) == nil }) {
        let (request, call) = waiting.remove(at: index)
        io.cancel(.expire(call.number))
        answer(request, call: call, &io)
      }
    }

    private var laggingPeers: [NodeID] {
      nodes.filter { $0 != id && confirmedCounts[$0.index] < disk.log.count }
    }

    private mutating func scheduleBatch(_ io: inout Effects<Self>) {
      guard !isBatchScheduled, !laggingPeers.isEmpty else { return }
      isBatchScheduled = true
      io.setTimer(.replicate, after: settings.interval)
    }
  }
}
