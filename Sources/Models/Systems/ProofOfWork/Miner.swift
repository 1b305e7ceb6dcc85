import Engine

/// A node that collects payments into blocks, and follows the longest chain (Nakamoto, section 5).
struct Miner: Node {
  typealias Payment = Blockchain.Payment

  enum Message: NamedKinds {
    case payment(Payment)
    /// Announces a new block, which is the last of this chain.
    case block(Blockchain)
    /// Lets a peer notice that the sender has missed some blocks.
    case heartbeat(height: Int)
    /// Brings a peer up to date, or publishes a secret branch.
    case chain(Blockchain)
  }

  enum Timer: String, CaseIterable, NamedKinds { case mine, heartbeat }

  struct Disk: Sendable {
    var chain = Blockchain()
    /// The payments that are waiting for a block. None conflicts with another, or with the chain.
    var pending: [Payment] = []
    var refusals = RefusalLog()
    /// The coin that it picked for each call, so that a duplicate doesn't spend another.
    var pickedCoins = CallTable<Int, String>()
  }

  /// An attempt to replace a payment with one to the attacker.
  struct Attack: Sendable {
    let coin: String
    let forkHeight: Int
    var chain: Blockchain
  }

  private static let heartbeatInterval = Duration.milliseconds(500)

  let id: NodeID
  let peers: [NodeID]
  var settings: ProofOfWork { didSet { if !settings.isAttacker(id) { attack = nil } } }
  private(set) var disk: Disk
  private(set) var attack: Attack?
  /// Where the chain spends each coin.
  private(set) var spends: [String: (payee: String, height: Int)] = [:]
  /// The pace that the mining timer was set for. A new one takes effect at the next heartbeat or request.
  private var pace: ProofOfWork.Pace?

  init(id: NodeID, peers: [NodeID], settings: ProofOfWork, disk: Disk) {
    self.id = id
    self.peers = peers
    self.settings = settings
    self.disk = disk
    indexSpends(above: 0)
  }

  var chain: Blockchain { disk.chain }

  /// How many blocks the secret branch is behind the public chain, or nil if there's no attack.
  var deficit: Int? { attack.map { chain.height - $0.chain.height } }

  // MARK: Handlers

  mutating func start(_ io: inout Effects<Self>) {
    setMiningTimer(&io)
    // The delay lets this heartbeat pick up any settings that change at the very start of the run.
    io.setTimer(.heartbeat, after: .microseconds(1))
  }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    switch timer {
    case .mine:
      if let attack { mineInSecret(attack, &io) } else { mine(&io) }
      setMiningTimer(&io)
    case .heartbeat:
      io.broadcast(.heartbeat(height: chain.height), to: peers)
      io.setTimer(.heartbeat, after: Self.heartbeatInterval)
      if pace != settings.pace(of: id) { setMiningTimer(&io) }
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    switch message {
    case .payment(let payment): enqueue(payment)
    case .heartbeat(let height):
      if height < chain.height { io.send(.chain(chain), to: sender) }
    case .block(let other), .chain(let other):
      // In a tie, the chain that came first stays.
      guard other.height > chain.height else { return }
      let discarded = chain.height - chain.sharedHeight(other)
      if discarded > 0 { io.report(ProofOfWorkDecision.reorganize(from: sender, discarded: discarded)) }
      follow(other, &io)
      reviewAttack(&io)
    }
  }

  mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
    guard disk.refusals.admit(call, unless: objection(to: request).map(Value.text), &io) else { return }
    switch request {
    case .pay(let payment): submit(payment, &io)
    case .spend(let payee):
      let coin = disk.pickedCoins[call.number] ?? firstUnspentCoin
      disk.pickedCoins[call.number] = coin
      submit(Payment(coin: coin, payee: payee), &io)
    case .attack(let coin):
      let forkHeight = spends[coin].map { $0.height - 1 } ?? chain.height
      attack = Attack(coin: coin, forkHeight: forkHeight, chain: chain.truncated(to: forkHeight))
    }
    if pace != settings.pace(of: id) { setMiningTimer(&io) }
    io.reply(disk.pickedCoins[call.number].map(Value.text) ?? Value.none, to: call)
  }

  /// Returns why the miner would refuse a request, or nil if it wouldn't.
  func objection(to request: Request) -> String? {
    switch request {
    case .pay(let payment):
      return [nil, payment.payee].contains(payee(of: payment.coin)) ? nil : "already spent"
    case .spend: return nil
    case .attack(let coin):
      guard settings.isAttacker(id) else { return "not an attacker" }
      guard attack == nil else { return "already attacking" }
      return [nil, settings.attackerName].contains(payee(of: coin)) ? "nothing to take back" : nil
    }
  }

  func hasConfirmed(_ coin: String) -> Bool {
    spends[coin].map { $0.height <= settings.confirmedHeight(of: chain) } ?? false
  }

  /// Returns who gets a coin, according to the chain or a pending payment.
  func payee(of coin: String) -> String? {
    spends[coin]?.payee ?? disk.pending.first { $0.coin == coin }?.payee
  }

  private var firstUnspentCoin: String {
    var number = 1
    while payee(of: "c\(number)") != nil { number += 1 }
    return "c\(number)"
  }

  // MARK: Mining

  /// Every hash is a fresh try, so the wait is exponential, and moving to another chain needn't restart it.
  private mutating func setMiningTimer(_ io: inout Effects<Self>) {
    let pace = settings.pace(of: id)
    self.pace = pace
    guard let first = pace.first else {
      return io.setTimer(.mine, after: io.random.exponential(mean: pace.mean) * io.slowdown)
    }
    let period = pace.mean.inMicroseconds * Int64(io.slowdown)
    let elapsed = (io.monotonic.microseconds + period - first.inMicroseconds) % period
    io.setTimer(.mine, after: .microseconds(period - elapsed))
  }

  private mutating func mine(_ io: inout Effects<Self>) {
    io.note("finds block \(chain.height + 1)")
    follow(chain.adding(disk.pending, minedBy: id, hash: io.random.next()), &io)
    io.broadcast(.block(chain), to: peers)
  }

  private mutating func submit(_ payment: Payment, _ io: inout Effects<Self>) {
    enqueue(payment)
    io.broadcast(.payment(payment), to: peers)
  }

  private mutating func enqueue(_ payment: Payment) {
    if payee(of: payment.coin) == nil { disk.pending.append(payment) }
  }

  /// Moves to a longer chain. A discarded payment waits for another block, unless its coin is now spent.
  private mutating func follow(_ longer: Blockchain, _ io: inout Effects<Self>) {
    let shared = chain.sharedHeight(longer)
    let discarded = chain.blocks[shared...].flatMap(\.payments)
    let settled = min(shared, settings.confirmedHeight(of: chain))
    for payment in discarded { spends[payment.coin] = nil }
    disk.chain = longer
    indexSpends(above: shared)
    disk.pending = (discarded + disk.pending).filter { spends[$0.coin] == nil }
    for payment in chain.blocks[settled..<settings.confirmedHeight(of: chain)].flatMap(\.payments) {
      io.note("confirms the payment of \(payment.description)")
    }
  }

  private mutating func indexSpends(above height: Int) {
    for block in chain.blocks[height...] {
      for payment in block.payments { spends[payment.coin] = (payment.payee, block.height) }
    }
  }

  // MARK: Attacking

  private mutating func mineInSecret(_ attack: Attack, _ io: inout Effects<Self>) {
    let refund = Payment(coin: attack.coin, payee: settings.attackerName)
    let payments = attack.chain.height == attack.forkHeight ? [refund] : []
    io.note("finds block \(attack.chain.height + 1), and keeps it secret")
    self.attack?.chain = attack.chain.adding(payments, minedBy: id, hash: io.random.next())
    reviewAttack(&io)
  }

  /// Ends an attack that has won or lost. Publishing before the seller has delivered would gain nothing.
  private mutating func reviewAttack(_ io: inout Effects<Self>) {
    guard let attack, let deficit else { return }
    if deficit < 0, hasConfirmed(attack.coin) {
      io.report(ProofOfWorkDecision.publish(lead: -deficit))
      self.attack = nil
      follow(attack.chain, &io)
      io.broadcast(.chain(chain), to: peers)
    } else if deficit >= settings.giveUpDeficit {
      io.report(ProofOfWorkDecision.giveUp(deficit: deficit))
      self.attack = nil
    }
  }

  // MARK: Requests

  enum Request: ClientRequest {
    case pay(Payment)
    /// Pays with a coin that the miner picks, and responds with its name. Miners that haven't heard from
    /// each other pick the same one, so random requests can double-spend at any point in a run.
    case spend(payee: String)
    case attack(coin: String)

    static let usages = [
      Usage("pay", ["KEY", "VALUE"], "submits a payment of the coin KEY to VALUE", mayBeRefused: true),
      Usage("spend", ["VALUE"], "pays VALUE the first coin (c1, c2, ...) that the miner hasn't seen spent"),
      Usage("attack", ["KEY"], "has the attacker mine in secret to take a coin back", mayBeRefused: true),
    ]

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("pay", 3): self = .pay(Payment(coin: words[1].text, payee: words[2].text))
      case ("spend", 2): self = .spend(payee: words[1].text)
      case ("attack", 2): self = .attack(coin: words[1].text)
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var input: Value? { nil }
    var key: String? {
      switch self {
      case .pay(let payment): payment.coin
      case .spend: nil
      case .attack(let coin): coin
      }
    }
  }
}
