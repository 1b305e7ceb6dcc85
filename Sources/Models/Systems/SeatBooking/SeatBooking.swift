import Engine

/// Several servers sell seats on the same flight, and no seat may be sold twice.
///
/// The algorithm is in `SeatBookingServer.swift`.
///
/// - With `mode compare_and_set`, a claim is granted only if the seat is still free.
/// - With `mode check_then_write`, every claim is granted, because the server has already checked that the
///   seat is free. This is the classic bug: someone else may have claimed the seat in the meantime.
/// - With `mode per_region`, each server does a compare-and-set on its own record, and sends that record to
///   the others every `exchange`.
struct SeatBooking: System {
  /// The rule for granting a claim, and which node applies it.
  enum Mode: String, CaseIterable, Sendable {
    case checkThenWrite = "check_then_write"
    case compareAndSet = "compare_and_set"
    case perRegion = "per_region"
  }

  var mode = Mode.compareAndSet
  let thinkTime = Duration.milliseconds(20)
  let retryInterval = Duration.milliseconds(300)
  var exchangeInterval = Duration.seconds(1)

  init() {}

  static let description = SystemDescription(
    name: "seat-booking", version: 3, title: "Seat booking across regions",
    summary: "paris and boston sell seats on the same flight, and dublin records which ones are sold.",
    sources: [
      "Herlihy, Wait-Free Synchronization, ACM TOPLAS 13(1), 1991",
      "Bailis et al., Coordination Avoidance in Database Systems, PVLDB 8(3), 2014",
    ],
    omissions: "payments, and replicating the sales record with consensus",
    algorithmFile: "Systems/SeatBooking/SeatBookingServer.swift",
    nodes: ["dublin", "paris", "boston"], accepts: .count(2...5),
    clients: [Client(name: "ana", near: "paris"), Client(name: "ben", near: "boston")],
    examples: ["book 12A", "book 12B", "book 12C", "cancel 12A"])

  static let latency = Duration.milliseconds(20)

  static let labels = Labels([
    .field("open"): "open requests", .choice("compare_and_set"): "compare-and-set",
  ])

  static let parameters: [Parameter<Self>] = [
    .choice(
      "mode", label: "Booking rule", \.mode, "when a claim is granted, and which node's records decide"),
    .time(
      "exchange", label: "Sync interval", \.exchangeInterval, .milliseconds(10)...(.seconds(60)),
      "with the per region rule: how often a server sends its sales to the others"),
  ]

  static let metrics = [
    Metric<Self>("oversold", .int, "seats sold to more than one passenger", needsGlobalView: true) { run in
      .int(run.witness(Tickets.self).active(in: run).oversoldSeats.count)
    }
  ]

  static let invariants = [
    Invariant<Server>("no seat is sold to two passengers") { servers in
      oversoldSeats(servers.map(\.disk)).isEmpty
    }
  ]

  static let witness: (any Witness<Server>)? = Tickets()

  static let historyGuarantees = [HistoryGuarantee.lostAcked]

  static let eventualInvariants = [
    Invariant<Server>("every passenger gets a response") { servers in servers.allSatisfy(\.pending.isEmpty) }
  ]

  static let keepsOnlyLastWrite = false
  static let hasOrderedReads = false

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let recorded = run.replicas.flatMap { $0.disk?.sales.map(\.callNumber) ?? [] }
    // A booking that has been canceled can't be lost anymore.
    return .numbers(recorded + run.witness(Tickets.self).canceledAndForgotten(in: run))
  }

  /// Returns the seats that are sold to more than one passenger once these records are merged.
  static func oversoldSeats(_ records: [Server.Disk]) -> [String] {
    let sales = records.flatMap(\.activeSales).uniqued().filter { sale in
      !records.contains { $0.canceled.contains(sale.callNumber) }
    }
    var seats: Set<String> = []
    var duplicates: [String] = []
    for seat in sales.map(\.seat) {
      let isDuplicate = !seats.insert(seat).inserted
      if isDuplicate, !duplicates.contains(seat) { duplicates.append(seat) }
    }
    return duplicates
  }

  /// A passenger's request.
  enum Request: ClientRequest {
    case book(seat: String)
    case cancel(seat: String)

    static var usages: [Usage] {
      [
        Usage("book", ["KEY"], "books the seat if it's free", mayBeRefused: true, releasedBy: "cancel"),
        Usage("cancel", ["KEY"], "cancels the booking"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("book", 2): self = .book(seat: words[1].text)
      case ("cancel", 2): self = .cancel(seat: words[1].text)
      default: return nil
      }
    }

    var effect: Operation.Effect { if case .book = self { .write } else { .none } }

    var key: String? {
      switch self {
      case .book(let seat), .cancel(let seat): seat
      }
    }

    var input: Value? { nil }
  }
}

extension SeatBooking.Server {
  static let fields: [NodeField<Self>] = [
    NodeField(
      "sold", .list(.text), "the seats it has recorded as sold, once per passenger"
    ) { node in .list(node.disk.activeSales.map { .text($0.seat) }) },
    NodeField("saw", .text, "the last seat status it saw; nil if it hasn't checked one") {
      $0.lastSeenStatus.map(Value.text) ?? .none
    },
    NodeField("open", .int, "passengers still waiting for a reply") { .int($0.pending.count) },
  ]

  var badge: Badge {
    guard SeatBooking.oversoldSeats([disk]).isEmpty else { return Badge(tone: .bad) }
    return Badge(tone: pending.isEmpty ? .plain : .waiting)
  }
}
