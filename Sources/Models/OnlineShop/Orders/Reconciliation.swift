import Engine
import Figures

extension Shop {
  /// Compares the customers' receipts, the database, the events and the provider's statement, as an auditor
  /// would. It reads every order of the run, so it's no good for a metric.
  struct Reconciliation {
    /// Everything that's on record about one order.
    struct Entry {
      let order: Order
      /// Whether the customer was told that the order went through.
      var isAcknowledged = false
      /// Nil if the database doesn't have the order.
      var status: Order.Status?
      /// Its events that are in the outbox or the queue. One that's parked as a dead letter still counts.
      var eventCount = 0
      var chargeCount = 0
      var refundCount = 0
      /// Whether the order is saved, and a worker has yet to finish with it.
      var isOpen = false

      /// How many charges the customer should get back.
      var owedCount: Int {
        max(0, chargeCount - refundCount - (status == nil || status == .canceled ? 0 : 1))
      }

      /// Whether the order has vanished, or is open with no event left to move it along.
      var isLost: Bool { isAcknowledged && status == nil || isOpen && eventCount == 0 }

      var isRefundLost: Bool { status == .canceled && owedCount > 0 && eventCount == 0 }
    }

    private var entriesByID: [Int: Entry] = [:]

    /// Oldest first.
    var entries: [Entry] { entriesByID.values.sorted { $0.order.id < $1.order.id } }

    /// A node that's down counts with what's on its disk.
    init(_ run: Simulation<Shop>) {
      self.init(
        run.roster.ids.filter { !run.roster.isClient($0) && !run.isWiped($0) }.compactMap(run.latestProcess))
    }

    init(_ machines: [Machine]) {
      guard let topology = machines.first?.component.host.shop.topology else { return }
      for machine in machines {
        for order in machine[Users.self]?.receipts ?? ChunkedArray<Order>() {
          self[order].isAcknowledged = true
        }
        for event in machine[Broker.self]?.heldEvents ?? [] { self[event.order].eventCount += 1 }
        guard let statement = machine[PaymentProvider.self]?.storage else { continue }
        for order in statement.charges { self[order].chargeCount += 1 }
        for order in statement.refunds { self[order].refundCount += 1 }
      }
      let databases = machines.compactMap { $0[Database.self] }
      let relays = machines.compactMap { $0[Relay.self] }
      for (shard, nodes) in topology.shards.enumerated() {
        let replicas = databases.filter { nodes.contains($0.host.id) }
        guard let log = replicas.max(by: { $0.storage.log.progress < $1.storage.log.progress })?.storage.log
        else {
          continue
        }
        read(log, publishedCount: relays.map { $0.storage.cursors[shard].position(in: log) }.max() ?? 0)
      }
      guard topology.has(.queue), topology.has(.worker) else { return }
      for entry in entriesByID.values where entry.status == .placed {
        self[entry.order].isOpen =
          topology.has(.warehouse) || topology.has(.payments) && entry.chargeCount == 0
      }
    }

    private mutating func read(_ log: some Sequence<Change>, publishedCount: Int) {
      for (position, change) in log.enumerated() {
        guard case .order(let order) = change else { continue }
        if (self[order].status ?? .placed) == .placed { self[order].status = order.status }
        if order.writesOutbox, position >= publishedCount { self[order].eventCount += 1 }
      }
    }

    private subscript(order: Order) -> Entry {
      get { entriesByID[order.id] ?? Entry(order: order) }
      set { entriesByID[order.id] = newValue }
    }

    static let invariants = [
      Invariant<Machine>("no order is lost") { !Reconciliation($0).entries.contains(where: \.isLost) },
      Invariant<Machine>("a canceled order is refunded") {
        !Reconciliation($0).entries.contains(where: \.isRefundLost)
      },
    ]

    static let table = Table<Shop>(
      "purchases", "every order, according to the customer, the database, the queue and the payment provider",
      [
        FieldSchema("id", .int, "the order's ID"),
        FieldSchema("product", .text, "what was ordered"),
        FieldSchema("acked", .bool, "whether the customer was told that it went through"),
        FieldSchema(
          "status", .symbol(Order.Status.allCases.map(\.rawValue)), "its status, or nil if it isn't saved"),
        FieldSchema("pending_events", .int, "how many of its events are in the outbox or the queue"),
        FieldSchema("charged", .int, "how many times it was charged"),
        FieldSchema("refunded", .int, "how many times it was refunded"),
        FieldSchema("stranded", .bool, "whether it's missing, or unfinished with no pending events"),
      ]
    ) { run in
      Reconciliation(run).entries.map { entry -> [Value] in
        let status: Value = entry.status.map { Value.text($0.rawValue) } ?? Value.none
        return [
          .int(entry.order.id), .text(entry.order.product.description), .bool(entry.isAcknowledged), status,
          .int(entry.eventCount), .int(entry.chargeCount), .int(entry.refundCount), .bool(entry.isLost),
        ]
      }
    }
  }
}
