import Engine

/// A seat is sold to one passenger only, though several servers sell it.
///
/// The first node keeps the list of sales. A server asks it whether the seat is free, shows this to the
/// passenger, who takes `think` to press the button, and then claims the seat.
/// With `mode compare_and_set`, a claim is granted only if the seat is free at that moment.
/// With `mode check_then_write`, every claim is granted, because the server has asked before. This is the
/// classic bug: somebody else may have claimed the seat in the meantime.
/// With `mode per_region`, each server keeps a list of its own. It grants a claim as with `compare_and_set`,
/// but by its own list, and sends that list to the others every `exchange`.
struct SeatBooking: System {
  enum Mode: String, CaseIterable, Sendable {
    case checkThenWrite = "check_then_write"
    case compareAndSet = "compare_and_set"
    case perRegion = "per_region"
  }
  var mode = Mode.compareAndSet
  var think = Duration.milliseconds(20)
  var retry = Duration.milliseconds(300)
  var exchange = Duration.seconds(1)

  init() {}
  static let description = SystemDescription(
    name: "seat-booking", version: 2, title: "Seat booking across regions",
    summary: "paris and boston sell seats on the same flight, and dublin records which ones are sold.",
    sources: [
      "Herlihy, Wait-Free Synchronization, ACM TOPLAS 13(1), 1991",
      "Bailis et al., Coordination Avoidance in Database Systems, PVLDB 8(3), 2014",
    ],
    leftOut: "payments, and replicating the sales record with consensus",
    shape: .tree, nodes: ["dublin", "paris", "boston"],
    clients: [Client(name: "ana", near: "paris"), Client(name: "ben", near: "boston")],
    examples: ["book 12A", "book 12B", "book 12C", "cancel 12A"])
  static let latency = Duration.milliseconds(20)
  static let parameters: [Parameter<Self>] = [
    .choice("mode", \.mode, "when a claim is granted, and which node's records decide"),
    .time(
      "think", \.think, .zero...(.seconds(10)),
      "how long a passenger looks at a free seat before the server claims it"),
    .time(
      "retry", \.retry, .milliseconds(10)...(.seconds(10)),
      "how long a server waits for a reply before retrying"),
    .time(
      "exchange", \.exchange, .milliseconds(10)...(.seconds(60)),
      "in per_region mode: how often a server sends its sales to the others"),
  ]
  static let metrics = [
    Metric<Self>("oversold", .int, "seats sold to more than one passenger", god: true) { run in
      .int(oversold(run.replicas.compactMap(\.disk)).count)
    }
  ]
  static let invariants = [
    Invariant<Server>("no seat is sold to two passengers") { servers in
      oversold(servers.map(\.disk)).isEmpty
    }
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked]
  static let eventualInvariants = [
    Invariant<Server>("every passenger gets a response") { servers in servers.allSatisfy(\.open.isEmpty) }
  ]
  static let keepsOnlyLastWrite = false
  static let hasOrderedReads = false

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    .numbers(replicas.flatMap { $0.disk?.sales.map(\.number) ?? [] })
  }

  /// A passenger's request for a seat. In a list of sales, it has been granted.
  struct Claim: Hashable, Sendable, CustomStringConvertible {
    let seat: String
    /// The number of the passenger's operation. All attempts share it, so asking again is no second claim.
    let number: Int
    var description: String { seat }
  }
  /// The seats that belong to more than one passenger by all these lists together.
  private static func oversold(_ lists: [Server.Disk]) -> [String] {
    var all = Server.Disk()
    for list in lists { all.merge(list) }
    var seats: Set<String> = []
    var oversold: [String] = []
    for seat in all.sold.map(\.seat) where !seats.insert(seat).inserted && !oversold.contains(seat) {
      oversold.append(seat)
    }
    return oversold
  }

  enum Request: ClientRequest {
    case book(seat: String)
    case cancel(seat: String)
    static var usages: [Usage] {
      [
        Usage("book", ["KEY"], "books the seat if it's free"),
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

  struct Server: Node {
    typealias Request = SeatBooking.Request
    enum Message: NamedKinds {
      /// Asks whether the seat is free.
      case check(Claim)
      case claim(Claim), refund(Claim)
      case free(Claim), taken(Claim), granted(Claim)
      /// The whole list of the sender.
      case list(sales: [Claim], cancelled: [Int])
    }
    enum Timer: Hashable, NamedKinds {
      /// The passenger presses the button.
      case press(Claim)
      /// An answer is missing.
      case retry(Claim)
      case exchange
    }
    struct Disk: Sendable, Readable {
      /// Every claim that was granted.
      fileprivate(set) var sales: [Claim] = []
      /// The numbers of the claims that were given back, and of the requests to do so.
      fileprivate(set) var cancelled: Set<Int> = []
      var sold: [Claim] { sales.filter { !cancelled.contains($0.number) } }
      var fields: [Field] { [Field(name: "sold", value: .list(sold.map { .text($0.seat) }))] }

      fileprivate mutating func merge(_ other: Disk) {
        sales += other.sales.filter { !sales.contains($0) }
        cancelled.formUnion(other.cancelled)
      }
    }
    /// A request that has no answer yet.
    fileprivate struct Open: Sendable {
      let call: CallID
      let claim: Claim
      var step: Step
    }
    /// What the server asks next for a passenger.
    fileprivate enum Step { case check, claim, cancel }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var settings: SeatBooking
    private(set) var disk: Disk
    fileprivate private(set) var open: [Open] = []
    private var saw: String?

    init(id: NodeID, nodes: [NodeID], settings: SeatBooking, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
    }
    /// The node whose list decides.
    private var keeper: NodeID { settings.mode == .perRegion ? id : nodes[0] }

    static let fields: [NodeField<Server>] = [
      NodeField(
        "sold", .list(.text), "the seats it has recorded as sold, once per passenger"
      ) { node in .list(node.disk.sold.map { .text($0.seat) }) },
      NodeField("saw", .text, "the last seat status it saw; nil if it hasn't checked one") {
        $0.saw.map(Value.text) ?? .none
      },
      NodeField("open", .int, "passengers still waiting for a reply") { .int($0.open.count) },
    ]
    var badge: Badge {
      let isOversold = !SeatBooking.oversold([disk]).isEmpty
      return Badge(tone: isOversold ? .bad : open.isEmpty ? .plain : .waiting)
    }
    mutating func start(_ io: inout Effects<Self>) {
      if settings.mode == .perRegion, !disk.sales.isEmpty { io.setTimer(.exchange, after: settings.exchange) }
    }

    // MARK: For a passenger

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      let (seat, step): (String, Step) =
        switch request {
        case .book(let seat): (seat, .check)
        case .cancel(let seat): (seat, .cancel)
        }
      let claim = Claim(seat: seat, number: call.number)
      if open.contains(where: { $0.claim == claim }) { return }
      open.append(Open(call: call, claim: claim, step: step))
      ask(claim, &io)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .press(let claim), .retry(let claim): ask(claim, &io)
      case .exchange:
        guard settings.mode == .perRegion else { return }
        let list = Message.list(sales: disk.sales, cancelled: disk.cancelled.sorted())
        io.broadcast(list, to: nodes.filter { $0 != id })
        io.setTimer(.exchange, after: settings.exchange)
      }
    }
    /// Asks the keeper of the list, or this node itself if it is the keeper.
    private mutating func ask(_ claim: Claim, _ io: inout Effects<Self>) {
      guard let request = open.first(where: { $0.claim == claim }) else { return }
      io.setTimer(.retry(claim), after: settings.retry)
      let question: Message =
        switch request.step {
        case .check: .check(claim)
        case .claim: .claim(claim)
        case .cancel: .refund(claim)
        }
      if keeper == id { hear(answer(question, &io), &io) } else { io.send(question, to: keeper) }
    }
    private mutating func hear(_ answer: Message, _ io: inout Effects<Self>) {
      switch answer {
      case .free(let claim):
        guard let place = open.firstIndex(where: { $0.claim == claim && $0.step == .check }) else { return }
        open[place].step = .claim
        saw = "\(claim) free"
        io.cancel(.retry(claim))
        io.setTimer(.press(claim), after: settings.think)
      case .granted(let claim): end(claim, .ok, &io)
      case .taken(let claim): end(claim, .refused, &io)
      default: break
      }
    }
    private mutating func end(_ claim: Claim, _ status: Operation.Status, _ io: inout Effects<Self>) {
      guard let place = open.firstIndex(where: { $0.claim == claim }) else { return }
      let request = open.remove(at: place)
      saw = "\(claim) \(request.step == .cancel ? "free" : "sold")"
      io.cancel(.press(claim))
      io.cancel(.retry(claim))
      io.reply(.none, to: request.call, status)
    }

    // MARK: With the list

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .check, .claim, .refund: io.send(answer(message, &io), to: sender)
      case .free, .taken, .granted: hear(message, &io)
      case .list(let sales, let cancelled):
        let before = SeatBooking.oversold([disk])
        disk.merge(Disk(sales: sales, cancelled: Set(cancelled)))
        for seat in SeatBooking.oversold([disk]) where !before.contains(seat) {
          io.note("learns from \(sender) that \(seat) is double-booked")
        }
      }
    }
    /// The answer to `check`, `claim` or `refund`, by the list of this node.
    private mutating func answer(_ question: Message, _ io: inout Effects<Self>) -> Message {
      switch question {
      case .check(let claim):
        if disk.sales.contains(claim) { return .granted(claim) }
        return isFree(claim.seat) ? .free(claim) : .taken(claim)
      case .claim(let claim):
        if disk.sales.contains(claim) { return .granted(claim) }
        guard isFree(claim.seat) || settings.mode == .checkThenWrite else { return .taken(claim) }
        if !isFree(claim.seat) { io.note("sells \(claim) a second time") }
        disk.sales.append(claim)
        if settings.mode == .perRegion { io.setTimer(.exchange, after: settings.exchange) }
        return .granted(claim)
      case .refund(let claim):
        // A copy of the request must not take the seat from its next passenger.
        if !disk.cancelled.contains(claim.number) {
          let given = disk.sold.filter { $0.seat == claim.seat }.map(\.number)
          disk.cancelled.formUnion(given + [claim.number])
        }
        return .granted(claim)
      default: return question
      }
    }
    private func isFree(_ seat: String) -> Bool { !disk.sold.contains { $0.seat == seat } }
  }
}
