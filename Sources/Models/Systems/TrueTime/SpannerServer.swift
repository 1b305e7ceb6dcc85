import Engine

extension TrueTime {
  enum Message: NamedKinds {
    // Between the app and a region. An `Int` is the number of an audit.
    case txn(Transaction), done(Transaction, Instant)
    case findLeader, leader(Shard)
    case read(Int, at: Instant?), snapshot(Int, Instant, x: Int, y: Int)

    // Two-phase commit, between the shards' leaders.
    case prepared(Transaction, Instant), committed(Transaction, Instant)

    /// Asks a shard's leader to move the safe time up to a timestamp.
    case advance(Shard, Instant)

    // Paxos. `start` is the position in the log at which the records begin.
    case nextBallot(Shard, ballot: Int, start: Int)
    case promise(Shard, ballot: Int, accepted: Int, records: [Record])
    case accept(Shard, ballot: Int, start: Int, records: [Record], committed: Int)
    case accepted(Shard, ballot: Int, count: Int), rejected(Shard, ballot: Int, count: Int)
  }

  /// Either the app or a region.
  struct SpannerServer: Node {
    typealias Message = TrueTime.Message
    typealias Request = TrueTime.Request

    enum Timer: String, CaseIterable, NamedKinds { case wait, sync, retry, heartbeat }

    struct Disk: Sendable, Inspectable {
      let app: App?
      /// A region's state for each shard.
      let groups: [PaxosGroup.Disk]

      /// The app's latest transactions, or the end of each of a region's logs.
      var fields: [Field] {
        if let app {
          let rows = app.receipts.suffix(8).map {
            [Value.text("\($0.transaction)"), .time($0.stamp - .zero)]
          }
          return [
            Field(name: "open", value: .list(app.pending.map { .text("\($0.transaction)") })),
            Field(name: "returned", value: .table(rows)),
          ]
        }
        return zip(Shard.allCases, groups).flatMap { shard, disk in
          [
            Field(name: "\(shard) ballot", value: .int(disk.promised)),
            Field(name: "\(shard) log", value: .table(disk.log.suffix(6).map { [.text($0.description)] })),
          ]
        }
      }
    }

    var app: App?
    var region: Region?

    var disk: Disk { Disk(app: app, groups: region?.groups.map(\.disk) ?? []) }

    static let fields: [NodeField<SpannerServer>] = [
      NodeField("leads", .list(.text), "the shards that a region believes it leads") { node in
        node.region.map { region in .list(Shard.allCases.filter(region.leads).map { .text("\($0)") }) }
          ?? .none
      },
      NodeField("locked", .list(.text), "the rows that a region knows to be locked") { node in
        node.region.map { .list(Shard.allCases.flatMap($0.lockedKeys).sorted().map(Value.text)) } ?? .none
      },
      balanceField(of: .x), balanceField(of: .y),
      NodeField("safe", .time, "the highest timestamp at which a region can read both shards") { node in
        node.region.map { .time($0.safeTime - .zero) } ?? .none
      },
      NodeField("waiting", .int, "requests that wait for a reply, a lock, commit wait or the safe time") {
        node in
        let counts = [
          node.app?.pending.count, node.app?.audits.count, node.region?.jobs.count, node.region?.waits.count,
          node.region?.reads.count,
        ]
        return .int(counts.compactMap(\.self).reduce(0, +))
      },
    ]

    private static func balanceField(of shard: Shard) -> NodeField<SpannerServer> {
      NodeField(shard.account, .int, "the latest balance of row \(shard.account) in a region") { node in
        node.region.map { .int($0.tablets[shard.rawValue].balance(of: shard.account)) } ?? .none
      }
    }

    var badge: Badge {
      guard let region else { return Badge("USER") }
      if !region.waits.isEmpty { return Badge("WAIT", tone: .waiting) }
      return Shard.allCases.contains(where: region.leads) ? Badge("LEAD", tone: .strong) : Badge()
    }

    mutating func inheritStatistics(from previous: SpannerServer) {
      region?.finishedWaits = previous.region?.finishedWaits ?? []
    }

    mutating func start(_ io: inout Effects<Self>) {
      app?.retry(&io)
      region?.start(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      app?.retry(&io)
      region?.wake(timer, &io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      if app == nil { io.reply(.none, to: call, .refused) }
      app?.serve(request, call: call, &io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      app?.receive(message, from: sender, &io)
      region?.receive(message, from: sender, &io)
    }
  }
}
