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
  ///
  /// Each region knows its clock's maximum error, ε. TrueTime's `TT.now()` returns the interval from ε before
  /// the clock's reading to ε after it. A shard's leader locks a transaction's row, timestamps it with that
  /// interval's upper bound, and replicates it with Paxos. With `wait on`, it commits only once the lower
  /// bound has passed the timestamp (commit wait), so a transaction that starts later gets a higher one. ε
  /// resets to `epsilon` at each sync, and grows by `drift` microseconds per second until the next one.
  ///
  /// A transfer between rows x and y uses two-phase commit, with shard X as the coordinator. Y's vote and X's
  /// decision are both records in their shards' logs, so a new leader carries on where the old one stopped.
  ///
  /// An audit reads x and y from one region's replicas at one timestamp, without locks. With `safe_time on`,
  /// it first waits until nothing more can commit at or below that timestamp.
  ///
  /// The model assumes that a clock is never off by more than ε, and that a sync corrects it to within
  /// `epsilon`. It neither enforces nor checks these assumptions. It follows §3 and §4 of the Spanner paper,
  /// except that leaders have no leases: whatever a successor has to respect goes through the log.
  ///
  /// Read `SpannerRegion.swift` next, for the locks, timestamps and commit wait. A shard's log is in
  /// `PaxosGroup.swift`, its rows are in `Tablet.swift`, and the app is in `SpannerApp.swift`.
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

    mutating func inheritStatistics(from previous: SpannerServer) {
      region?.finishedWaits = previous.region?.finishedWaits ?? []
    }
  }
}
