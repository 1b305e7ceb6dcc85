import Engine

extension SeatBooking {
  /// A node that serves passengers, keeps a sales record, or both.
  ///
  /// The first node keeps the sales record. A server asks that node whether a seat is free, waits 20 ms for
  /// the passenger to press the button, and then sends a claim, which asks that node to record the sale.
  struct Server: Node {
    typealias Request = SeatBooking.Request

    enum Message: NamedKinds {
      /// Asks whether the seat is free.
      case check(Claim)
      /// Asks to record a sale, or to cancel one.
      case claim(Claim), refund(Claim)
      /// The responses. `granted` also confirms a refund.
      case free(Claim), taken(Claim), granted(Claim)
      /// The sender's entire sales record. `cancelled` holds call numbers, as in `Disk.canceled`.
      case list(sales: PersistentArray<Claim>, cancelled: [Int])
    }

    enum Timer: Hashable, NamedKinds {
      /// The passenger presses the button.
      case press(Claim)
      /// A response is overdue.
      case retry(Claim)
      case exchange
    }

    /// A node's sales record.
    struct Disk: Sendable, Inspectable {
      /// Every claim that was granted, including those canceled since.
      private(set) var sales = PersistentArray<Claim>()
      /// The call numbers of the `sales`.
      private(set) var granted = CallSet()
      /// The call numbers of canceled claims, and of the cancellations themselves.
      private(set) var canceled = CallSet()
      /// The call numbers of the claims that this node has turned down.
      fileprivate(set) var rejected = CallSet()
      /// The granted claims that haven't been canceled.
      private(set) var activeSales: [Claim] = []
      var fields: [Field] { [Field(name: "sold", value: .list(activeSales.map { .text($0.seat) }))] }

      fileprivate mutating func add(_ sale: Claim) {
        guard granted.insert(sale.callNumber) else { return }
        sales.append(sale)
        if !canceled.contains(sale.callNumber) { activeSales.append(sale) }
      }

      fileprivate mutating func cancel(_ numbers: [Int]) {
        for number in numbers { canceled.insert(number) }
        activeSales = activeSales.filter { !canceled.contains($0.callNumber) }
      }
    }

    /// A passenger's request that is still in progress.
    struct PendingRequest: Sendable {
      let call: CallID
      let claim: Claim
      var step: Step
      /// The nodes that have been asked. A change of mode can make it more than one.
      var authorities: Set<NodeID> = []
    }

    /// The next message that the server sends on a passenger's behalf.
    enum Step { case check, claim, cancel }

    let id: NodeID
    let nodes: [NodeID]
    var settings: SeatBooking
    private(set) var disk: Disk
    private(set) var pending: [PendingRequest] = []
    /// The last seat status that this server saw, for display, such as `12A free`.
    private(set) var lastSeenStatus: String?

    init(id: NodeID, nodes: [NodeID], settings: SeatBooking, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
    }

    /// The node whose sales record determines whether this server's claims are granted.
    private var authority: NodeID { settings.mode == .perRegion ? id : nodes[0] }

    mutating func start(_ io: inout Effects<Self>) {
      if settings.mode == .perRegion, !disk.sales.isEmpty {
        io.setTimer(.exchange, after: settings.exchangeInterval)
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      let (seat, step): (String, Step) =
        switch request {
        case .book(let seat): (seat, .check)
        case .cancel(let seat): (seat, .cancel)
        }
      let claim = Claim(seat: seat, callNumber: call.number)
      if pending.contains(where: { $0.claim == claim }) { return }
      pending.append(PendingRequest(call: call, claim: claim, step: step))
      sendNextStep(claim, &io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .check, .claim, .refund: io.send(process(message, &io), to: sender)
      case .free, .taken, .granted: handleResponse(message, &io)
      case .list(let sales, let canceledNumbers):
        let alreadyOversold = SeatBooking.oversoldSeats([disk])
        disk.cancel(canceledNumbers)
        for sale in sales { disk.add(sale) }
        for seat in SeatBooking.oversoldSeats([disk]) where !alreadyOversold.contains(seat) {
          io.report(SeatBookingDecision.learnOfDoubleBooking(seat: seat, from: sender), marking: .soldTwice)
        }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .press(let claim): sendNextStep(claim, &io)
      case .retry(let claim):
        io.report(SeatBookingDecision.retry)
        sendNextStep(claim, &io)
      case .exchange:
        guard settings.mode == .perRegion else { return }
        let list = Message.list(sales: disk.sales, cancelled: disk.canceled.numbers)
        io.broadcast(list, to: nodes.filter { $0 != id })
        io.setTimer(.exchange, after: settings.exchangeInterval)
      }
    }

    // MARK: Serving passengers

    /// Sends the request's next step to the authority, or handles it locally if this node is the authority.
    private mutating func sendNextStep(_ claim: Claim, _ io: inout Effects<Self>) {
      guard let index = pending.firstIndex(where: { $0.claim == claim }) else { return }
      pending[index].authorities.insert(authority)
      io.setTimer(.retry(claim), after: settings.retryInterval)
      let message: Message =
        switch pending[index].step {
        case .check: .check(claim)
        case .claim: .claim(claim)
        case .cancel: .refund(claim)
        }
      if authority == id {
        handleResponse(process(message, &io), &io)
      } else {
        io.send(message, to: authority)
      }
    }

    private mutating func handleResponse(_ response: Message, _ io: inout Effects<Self>) {
      switch response {
      case .free(let claim):
        guard let index = pending.firstIndex(where: { $0.claim == claim && $0.step == .check }) else {
          return
        }
        pending[index].step = .claim
        lastSeenStatus = "\(claim) free"
        io.report(SeatBookingDecision.offer(claim))
        io.cancel(.retry(claim))
        io.setTimer(.press(claim), after: settings.thinkTime)
      case .granted(let claim): finish(claim, .ok, &io)
      case .taken(let claim): finish(claim, .refused, &io)
      default: break
      }
    }

    private mutating func finish(_ claim: Claim, _ status: Operation.Status, _ io: inout Effects<Self>) {
      guard let index = pending.firstIndex(where: { $0.claim == claim }) else { return }
      let request = pending.remove(at: index)
      lastSeenStatus = "\(claim) \(request.step == .cancel ? "free" : "sold")"
      io.cancel(.press(claim))
      io.cancel(.retry(claim))
      let isInDoubt = status == .refused && request.authorities.count > 1
      io.reply(.none, to: request.call, isInDoubt ? .unknown : status)
    }

    // MARK: Recording sales

    /// Applies a `check`, `claim` or `refund` to this node's sales record, and returns the response.
    private mutating func process(_ message: Message, _ io: inout Effects<Self>) -> Message {
      switch message {
      case .check(let claim):
        if disk.granted.contains(claim.callNumber) { return .granted(claim) }
        return admit(claim, if: isFree(claim.seat)) ? .free(claim) : .taken(claim)
      case .claim(let claim):
        if disk.granted.contains(claim.callNumber) { return .granted(claim) }
        let maySell = isFree(claim.seat) || settings.mode == .checkThenWrite
        if !maySell { io.report(SeatBookingDecision.turnDown(claim)) }
        guard admit(claim, if: maySell) else { return .taken(claim) }
        if !isFree(claim.seat) { io.report(SeatBookingDecision.sellAgain(claim), marking: .soldTwice) }
        disk.add(claim)
        if settings.mode == .perRegion { io.setTimer(.exchange, after: settings.exchangeInterval) }
        return .granted(claim)
      case .refund(let claim):
        // A duplicate cancellation must not take the seat away from its next passenger.
        if !disk.canceled.contains(claim.callNumber) {
          let refundedNumbers = disk.activeSales.filter { $0.seat == claim.seat }.map(\.callNumber)
          disk.cancel(refundedNumbers + [claim.callNumber])
        }
        return .granted(claim)
      default: return message
      }
    }

    /// Returns whether a claim may go ahead. A rejection is final, or else a late copy of the claim could buy
    /// the seat for a passenger who was told that it's taken.
    private mutating func admit(_ claim: Claim, if isAcceptable: Bool) -> Bool {
      if !isAcceptable { disk.rejected.insert(claim.callNumber) }
      return !disk.rejected.contains(claim.callNumber)
    }

    private func isFree(_ seat: String) -> Bool { !disk.activeSales.contains { $0.seat == seat } }

    // MARK: For the checkers and the picture

    enum Milestone: Sendable { case soldTwice }
  }

  /// A passenger's claim to a seat. Once granted, it's added to the sales record. A cancellation also uses a
  /// `Claim` to identify its seat and request.
  struct Claim: Hashable, Sendable, CustomStringConvertible {
    let seat: String
    /// The call number of the passenger's request. Retries reuse it, which makes claims idempotent.
    let callNumber: Int
    var description: String { seat }
  }
}
