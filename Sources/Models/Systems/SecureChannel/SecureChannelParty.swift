import Engine

extension SecureChannel {
  /// The customer, an attacker or the bank.
  ///
  /// The first node sends payment orders to the last one, the bank. The nodes in between are attackers, which
  /// don't have the keys. They forward each order and keep a copy of the latest one, which they can modify
  /// and resend on request.
  struct Party: Node {
    typealias Request = SecureChannel.Request
    enum Role { case customer, attacker, bank }

    /// What the bank concluded about an order.
    enum Verdict: String { case ok, forged, replayed }

    enum Message: NamedKinds {
      case order(Order)
    }

    enum Timer: Hashable, NamedKinds {}

    /// A party's durable state.
    struct Disk: Sendable, Inspectable {
      /// The highest sequence number that the customer has used or the bank has paid.
      var number = 0
      /// The bank's last eight payments.
      var payments: [Payment] = []

      var paid: [Value] { payments.map { .int(Int($0.amount)) } }

      var fields: [Field] {
        [Field(name: "seq", value: .int(number)), Field(name: "paid", value: .list(paid))]
      }
    }

    let role: Role
    var settings: SecureChannel
    private(set) var disk: Disk
    /// The attacker's copy of the latest order.
    private(set) var capturedOrder: Order?
    /// The highest sequence number that the customer has used or the bank has paid. With `persist off`, the
    /// bank doesn't copy it to `Disk.number`.
    private(set) var highestSequenceNumber: Int
    /// The latest amount that the customer ordered or the bank paid.
    private(set) var lastAmount: UInt8?
    private(set) var verdict: Verdict?
    /// The latest order that the customer sent or the bank received, with the MAC that this party computed.
    private(set) var lastOrder: Order?
    private(set) var ledger = Ledger()
    /// How many orders the customer has sent in the whole run.
    private(set) var sentCount = 0

    init(_ role: Role, _ settings: SecureChannel, _ disk: Disk) {
      self.role = role
      self.settings = settings
      self.disk = disk
      highestSequenceNumber = disk.number
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch (role, request) {
      case (.customer, .pay(let amount)):
        self.lastAmount = amount
        sentCount += 1
        highestSequenceNumber += 1
        disk.number = highestSequenceNumber
        let order = settings.seal(
          amount, number: highestSequenceNumber, nonce: io.random.next(), call: call.number)
        lastOrder = order
        forward(order, &io)
      case (.attacker, .flip(let bit)): capturedOrder?.bits ^= bit
      case (.attacker, .renumber): capturedOrder?.sequenceNumber += 1
      case (.attacker, .send): if let order = capturedOrder { forward(order, &io) }
      default:
        io.reply(.none, to: call, .refused)
        return
      }
      io.reply(role == .attacker && capturedOrder == nil ? .text("no copy yet") : .none, to: call)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      guard case .order(let order) = message else { return }
      if role == .bank {
        verifyAndPay(order, &io)
        return
      }
      capturedOrder = order
      forward(order, &io)
    }

    private func forward(_ order: Order, _ io: inout Effects<Self>) {
      io.send(.order(order), to: NodeID(io.id.index + 1))
    }

    private mutating func verifyAndPay(_ order: Order, _ io: inout Effects<Self>) {
      lastOrder = order
      lastOrder?.mac = settings.hasMAC ? settings.mac(of: order) : nil
      guard let amount = settings.open(order) else {
        verdict = .forged
        io.report(SecureChannelDecision.rejectForgery(hasMAC: order.mac != nil), marking: .rejected(.forged))
        return
      }
      if settings.protection == .numbered, order.sequenceNumber <= highestSequenceNumber {
        verdict = .replayed
        io.report(
          SecureChannelDecision.rejectReplay(number: order.sequenceNumber, highest: highestSequenceNumber),
          marking: .rejected(.replayed))
        return
      }
      self.lastAmount = amount
      verdict = .ok
      // Only advance the sequence number after verifying the MAC. Otherwise, a forged high number could lock
      // the customer out.
      highestSequenceNumber = max(highestSequenceNumber, order.sequenceNumber)  // RFC 4303, §3.4.3
      disk.number = settings.persistsNumber ? highestSequenceNumber : 0
      let payment = ledger.record(amount, for: order)
      disk.payments = Array(disk.payments.suffix(7)) + [payment]
      io.report(SecureChannelDecision.pay(payment, call: order.intent.call), marking: .paid(amount))
    }

    // MARK: For the checkers and the picture

    enum Milestone: Sendable { case paid(UInt8), rejected(Verdict) }

    mutating func inheritStatistics(from previous: Party) {
      ledger = previous.ledger
      sentCount = previous.sentCount
    }
  }

  // MARK: Cryptography

  /// A payment order as it appears on the wire.
  struct Order: Sendable, Inspectable {
    /// The amount, encrypted unless `nonce` is nil.
    var bits: UInt8
    var sequenceNumber: Int
    /// Gives each order a different key stream. Nil if the amount isn't encrypted.
    var nonce: UInt64?
    var mac: UInt64?
    /// The customer's request, and the sequence number and amount that she actually sent. Only the invariants
    /// and metrics depend on it, never the protocol.
    let intent: (call: Int, number: Int, amount: UInt8)

    var isEncrypted: Bool { nonce != nil }

    /// The first few hexadecimal digits of the MAC.
    var macText: String? { mac.map { String($0 >> 48, radix: 16) } }

    var fields: [Field] {
      let basicFields = [
        Field(name: "bits", value: binaryValue(bits)), Field(name: "seq", value: .int(sequenceNumber)),
      ]
      guard let macText else { return basicFields }
      return basicFields + [Field(name: "mac", value: .text(macText))]
    }
  }

  private static let cipherKey: UInt64 = 0x5EC2_E701
  private static let macKey: UInt64 = 0x5EC2_E702

  private static func hash(_ words: [UInt64], key: UInt64) -> UInt64 {
    words.reduce(key) { state, word in
      var mixer = SplitMix64(state: state ^ word)
      return mixer.next()
    }
  }

  var hasMAC: Bool { protection == .mac || protection == .numbered }

  private func keyStream(for order: Order) -> UInt8 {
    order.nonce.map { UInt8(truncatingIfNeeded: Self.hash([$0], key: Self.cipherKey)) } ?? 0
  }

  func mac(of order: Order) -> UInt64 {
    let number = protection == .numbered && macCoversNumber ? UInt64(order.sequenceNumber) : 0
    return Self.hash([order.nonce ?? 0, UInt64(order.bits), number], key: Self.macKey)
  }

  /// Builds an order with the configured protection.
  func seal(_ amount: UInt8, number: Int, nonce: UInt64, call: Int) -> Order {
    var order = Order(bits: amount, sequenceNumber: number, intent: (call, number, amount))
    if protection != .plain { order.nonce = nonce }
    order.bits ^= keyStream(for: order)
    if hasMAC { order.mac = mac(of: order) }  // Encrypt-then-MAC
    return order
  }

  /// Verifies and decrypts an order. Returns its amount, or nil if the MAC is invalid.
  func open(_ order: Order) -> UInt8? {
    if hasMAC, order.mac != mac(of: order) { return nil }
    return order.bits ^ keyStream(for: order)
  }

  // MARK: For the checkers and the picture

  /// Formats a byte as eight binary digits.
  static func binaryValue(_ bits: UInt8) -> Value {
    .text(String(String(Int(bits) + 256, radix: 2).dropFirst()))
  }

  /// Returns a mask of the bits of an order's amount that have changed since it was sealed.
  func flippedBits(in order: Order) -> UInt8 { order.bits ^ keyStream(for: order) ^ order.intent.amount }

  /// An amount that the bank paid, with what only a global view can tell about it.
  struct Payment: Sendable {
    let amount: UInt8
    let isAltered: Bool
    let isReplay: Bool

    var isFraudulent: Bool { isAltered || isReplay }
  }

  /// What the bank's payments really were. The bank never reads it, and losing its disk doesn't undo a fraud.
  struct Ledger: Sendable {
    private(set) var paidCalls: Set<Int> = []
    var paymentCount: Int { paidCalls.count + replayedCount }
    private(set) var alteredCount = 0
    private(set) var replayedCount = 0
    /// The number of payments that were altered, replayed or both.
    private(set) var fraudCount = 0
    private(set) var totalAmount = 0

    fileprivate mutating func record(_ amount: UInt8, for order: Order) -> Payment {
      let isReplay = !paidCalls.insert(order.intent.call).inserted
      let payment = Payment(amount: amount, isAltered: amount != order.intent.amount, isReplay: isReplay)
      if payment.isAltered { alteredCount += 1 }
      if payment.isReplay { replayedCount += 1 }
      if payment.isFraudulent { fraudCount += 1 }
      totalAmount += Int(amount)
      return payment
    }
  }
}
