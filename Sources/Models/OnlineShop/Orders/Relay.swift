import Engine

extension Shop {
  /// Tails each shard's log and publishes the outbox's events, in order (change data capture).
  ///
  /// It saves its cursor only after the queue has the events, so a crash can repeat some but never skip one.
  /// Relays don't coordinate: if a run has two, each publishes everything.
  struct Relay: Component {
    struct Storage: Sendable, Inspectable {
      /// One for each shard.
      var cursors: [OutboxCursor] = []

      var fields: [Field] { [Field(name: "log positions", value: .list(cursors.map { .int($0.position) }))] }
    }

    static let role: Role? = .relay

    var host: Host
    private(set) var storage = Storage()
    /// There's a thread for each shard, and that shard is its task's context.
    private var threads = Threads<Int>()

    init(_ host: Host, _ power: PowerOn<Disk>) {
      self.host = host
      storage.cursors = host.shop.topology.shards.map { _ in OutboxCursor() }
      if case .restart(.relay(let saved)) = power { storage = saved }
    }

    var disk: Disk { .relay(storage) }

    static let parameters: [Parameter<Shop>] = [
      .flag("outbox", \.orders.hasOutbox, "whether events go through the outbox and its relay")
    ]

    static let fields = [
      field("tailed", .int, "on a relay: how many entries of the databases' logs it's done with") {
        .int($0.storage.cursors.reduce(0) { $0 + $1.position })
      }
    ]

    mutating func start(_ io: inout IO) {
      for shard in storage.cursors.indices { tail(shard) }
      saveProgress(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout IO) {
      threads.wake(timer, &host, &io)
      saveProgress(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout IO) {
      if case .response(let answer) = message.body { threads.receive(answer, message.header, &host, &io) }
      saveProgress(&io)
    }

    private mutating func tail(_ shard: Int) {
      let procedure = Forwarding(shard: shard, cursor: storage.cursors[shard])
      _ = threads.submit(Threads.Task(procedure: procedure, header: Header(), context: shard), capacity: 0)
    }

    private mutating func saveProgress(_ io: inout IO) {
      while let (task, answer) = threads.nextFinished(threadCount: storage.cursors.count, &host, &io) {
        if case .outbox(_, let next) = answer { storage.cursors[task.context] = next }
        tail(task.context)
      }
    }
  }

  /// Reads a batch of events and publishes each one, however many tries it takes. Finishes with the cursor.
  private struct Forwarding: Procedure {
    private enum Stage: Sendable {
      case reading, resting
      case publishing(since: Instant)
    }

    private static let restTime = Duration.milliseconds(250)
    private static let timeout = Duration.seconds(1)

    private let shard: Int
    private var cursor: OutboxCursor
    private var events: ArraySlice<Event> = []
    private var stage = Stage.reading

    init(shard: Int, cursor: OutboxCursor) {
      self.shard = shard
      self.cursor = cursor
    }

    func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      .call(.tail(shard: shard, cursor), timeout: Self.timeout)
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      switch stage {
      case .reading:
        if case .outbox(let batch, let next) = answer {
          events = batch[...]
          cursor = next
        } else if let failure = answer.failure {
          host.log("can't read the log of shard \(shard + 1): \(failure.rawValue)", &io)
        }
        if events.isEmpty { return rest() }
      case .publishing(let start):
        host.telemetry.record(answer, latency: io.monotonic - start)
        if let failure = answer.failure {
          host.log("can't publish an event: \(failure.rawValue)", &io)
          return rest()
        }
        events.removeFirst()
      case .resting: break
      }
      guard let event = events.first else { return .finish(.outbox([], next: cursor)) }
      stage = .publishing(since: io.monotonic)
      return .call(.publish(event), timeout: Self.timeout)
    }

    private mutating func rest() -> Instruction {
      stage = .resting
      return .work(Self.restTime)
    }
  }
}
