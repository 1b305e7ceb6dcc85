import Engine

extension ChandyLamport {
  /// A branch of the bank, which transfers coins and takes part in audits.
  ///
  /// Each branch records its balance, sends a marker on every link before sending anything else, and counts
  /// the coins that arrive on each link until a marker arrives on that link.
  ///
  /// The branches record their balances at different moments. On each link, the marker separates the coins
  /// sent before the sender recorded its balance from those sent afterward. Coins that overtook a marker
  /// would be counted twice, and coins that fell behind one would be missed.
  struct Branch: Node {
    enum Message: NamedKinds {
      case coins(Int)
      /// Announces that the sender has recorded its balance. `by` is the branch that started the audit.
      case marker(audit: Int, by: NodeID)
      /// Asks for the receiver's balance, in a naive audit.
      case request(audit: Int)
      /// `held` is the sender's balance, and `moving` is the number of coins that it counted as in flight.
      case report(audit: Int, held: Int, moving: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case pay }

    /// A branch's durable state. The inspector displays these property names.
    struct Disk: Sendable {
      fileprivate(set) var coins: Int
      /// The opening balance that `coins` has been counted from.
      fileprivate(set) var opening: Int
      /// The audits that this branch started.
      fileprivate(set) var audits = CallLog<Audit>()
      /// The call numbers of completed client payments, for detecting duplicates.
      fileprivate(set) var paid: [Int] = []
      fileprivate(set) var refusals = RefusalLog()
    }

    /// An audit's running totals, kept by the branch that started the audit.
    struct Audit: CallRecord, CustomStringConvertible {
      let call: CallID
      let rule: Rule
      /// The sum of the balances reported so far.
      var totalBalance = 0
      var coinsInFlight = 0
      /// The number of branches that have not reported yet.
      var missingReportCount: Int
      var isComplete: Bool { missingReportCount == 0 }
      var description: String { "\(totalBalance) + \(coinsInFlight)\(isComplete ? "" : " so far")" }
      var loggedCall: Int? { call.number }
    }

    /// This branch's part of a snapshot.
    struct LocalSnapshot: Sendable {
      /// The call number of the request that started the audit.
      let auditNumber: Int
      let initiator: NodeID
      let balance: Int
      var transfersBySender: [NodeID: [Int]] = [:]
      /// The peers whose marker hasn't arrived yet. Coins received from them count as in flight.
      var awaitingMarkerFrom: [NodeID]

      var coinsInFlight: Int { transfersBySender.values.joined().reduce(0, +) }

      /// The incoming channels that had coins in flight.
      var channels: [(sender: NodeID, coins: Int, transfers: [Int])] {
        transfersBySender.sorted { $0.key < $1.key }.map { ($0.key, $0.value.reduce(0, +), $0.value) }
      }
    }

    private let id: NodeID
    private let peers: [NodeID]
    var settings: ChandyLamport
    private(set) var disk: Disk
    private(set) var snapshots: [LocalSnapshot] = []
    /// The index in `snapshots` of each audit.
    private var snapshotIndices: [Int: Int] = [:]
    /// How many of the first `snapshots` are known to have all their markers.
    private var finishedSnapshotCount = 0
    /// Whether any completed snapshot on its disk has the wrong total.
    private(set) var hasMiscounted = false
    /// This branch's state when the latest naive audit asked for it. Only the diagram reads it.
    private(set) var lastReport: (audit: Int, balance: Int, netSent: [NodeID: Int])?
    /// The coins sent to each peer, minus those received from it.
    private var netSent: [NodeID: Int] = [:]
    private var isTransferScheduled = false

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: ChandyLamport, _ disk: Disk) {
      self.id = id
      self.settings = settings
      self.disk = disk
      peers = nodes.filter { $0 != id }
      applyOpeningBalance()
      hasMiscounted = disk.audits.contains(where: isMiscounted)
    }

    mutating func start(_ io: inout Effects<Self>) { scheduleTransfer(&io) }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      scheduleTransfer(&io)
      switch request {
      case .audit: startAudit(call, &io)
      case .pay(let name, let coins):
        guard let peer = io.node(named: name), peers.contains(peer) else {
          io.reply(.text("no other branch is named \(name)"), to: call, .refused)
          return
        }
        // Acknowledge a duplicate payment without making it again.
        guard !disk.paid.contains(call.number) else {
          io.reply(.none, to: call)
          return
        }
        let objection: Value? = coins > disk.coins ? .text("holds only \(disk.coins)") : nil
        guard disk.refusals.admit(call, unless: objection, &io) else { return }
        disk.paid.append(call.number)
        pay(coins, to: peer, &io)
        io.reply(.none, to: call)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      scheduleTransfer(&io)
      switch message {
      case .coins(let coins):
        disk.coins += coins
        netSent[sender, default: 0] -= coins
        finishedSnapshotCount +=
          snapshots[finishedSnapshotCount...].prefix(while: \.awaitingMarkerFrom.isEmpty).count
        // Coins that arrive ahead of the marker left before the sender recorded its balance, and got here
        // after we recorded ours. They're in neither balance, so they count as in flight.
        for index in finishedSnapshotCount..<snapshots.count
        where snapshots[index].awaitingMarkerFrom.contains(sender) {
          snapshots[index].transfersBySender[sender, default: []].append(coins)
        }
      case .marker(let audit, let initiator):
        receiveMarker(for: audit, startedBy: initiator, from: sender, &io)
      case .request(let audit):
        lastReport = (audit, disk.coins, netSent)
        io.report(ChandyLamportDecision.reportBalance(disk.coins, audit: audit))
        io.send(.report(audit: audit, held: disk.coins, moving: 0), to: sender)
      case .report(let audit, let balance, let inFlight):
        addReport(balance: balance, inFlight: inFlight, to: audit, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      isTransferScheduled = false
      guard isSender else { return }
      // Transfer multiples of ten, which are easier to follow on screen.
      let maxTens = min(10, disk.coins / 10)
      let peer = io.random.element(of: peers)
      if maxTens > 0 { pay(10 * (1 + io.random.integer(below: maxTens)), to: peer, &io) }
      scheduleTransfer(&io)
    }

    // MARK: Coins

    private var isSender: Bool { id.index < settings.senderCount && !peers.isEmpty }

    private mutating func scheduleTransfer(_ io: inout Effects<Self>) {
      guard isSender, !isTransferScheduled else { return }
      isTransferScheduled = true
      io.setTimer(
        .pay, after: io.random.duration(settings.transferInterval / 2...settings.transferInterval * 3 / 2))
    }

    private mutating func pay(_ coins: Int, to peer: NodeID, _ io: inout Effects<Self>) {
      disk.coins -= coins
      netSent[peer, default: 0] += coins
      io.send(.coins(coins), to: peer)
    }

    /// Catches up with a balance that was set at time zero, but after this branch had started.
    mutating func applyOpeningBalance() {
      let opening = settings.openingBalances[id.index]
      disk.coins += opening - disk.opening
      disk.opening = opening
    }

    // MARK: Audits

    private mutating func startAudit(_ call: CallID, _ io: inout Effects<Self>) {
      // Ignore a client's retry of an audit that has already started.
      if disk.audits.contains(call: call.number) { return }
      disk.audits.append(Audit(call: call, rule: settings.auditRule, missingReportCount: peers.count + 1))
      switch settings.auditRule {
      case .markers: recordState(for: call.number, startedBy: id, from: nil, &io)
      case .naive:
        lastReport = (call.number, disk.coins, netSent)
        io.report(ChandyLamportDecision.askForBalances(own: disk.coins, audit: call.number))
        io.broadcast(.request(audit: call.number), to: peers)
        addReport(balance: disk.coins, inFlight: 0, to: call.number, &io)
      }
    }

    private mutating func receiveMarker(
      for audit: Int, startedBy initiator: NodeID, from sender: NodeID, _ io: inout Effects<Self>
    ) {
      guard let index = snapshotIndices[audit] else {
        // Record at once. The coins behind this marker are still in the sender's recorded balance, so letting
        // them into ours would count them twice.
        recordState(for: audit, startedBy: initiator, from: sender, &io)
        return
      }
      guard !snapshots[index].awaitingMarkerFrom.isEmpty else { return }
      snapshots[index].awaitingMarkerFrom.removeAll { $0 == sender }
      reportIfComplete(snapshots[index], &io)  // Marker-Receiving Rule, state already recorded
    }

    /// Records this branch's balance and sends its markers. `sender` is the peer whose marker triggered this,
    /// or nil on the initiator. No coins count as in flight on that peer's link.
    private mutating func recordState(
      for audit: Int, startedBy initiator: NodeID, from sender: NodeID?, _ io: inout Effects<Self>
    ) {
      let snapshot = LocalSnapshot(
        auditNumber: audit, initiator: initiator, balance: disk.coins,
        awaitingMarkerFrom: peers.filter { $0 != sender })
      if snapshotIndices[audit] == nil { snapshotIndices[audit] = snapshots.count }
      snapshots.append(snapshot)  // Marker-Receiving Rule, state not yet recorded
      // The markers must leave before any more coins do, or the receivers would count those coins again.
      io.broadcast(.marker(audit: audit, by: initiator), to: peers)  // Marker-Sending Rule
      io.report(ChandyLamportDecision.recordBalance(disk.coins, isInitiator: sender == nil, audit: audit))
      reportIfComplete(snapshot, &io)
    }

    private mutating func reportIfComplete(_ snapshot: LocalSnapshot, _ io: inout Effects<Self>) {
      // Until its marker arrives, a link may still deliver coins that belong in the snapshot.
      guard snapshot.awaitingMarkerFrom.isEmpty else { return }
      for (sender, coins, _) in snapshot.channels {
        io.report(ChandyLamportDecision.countInFlight(coins, from: sender, audit: snapshot.auditNumber))
      }
      if snapshot.initiator == id {
        addReport(balance: snapshot.balance, inFlight: snapshot.coinsInFlight, to: snapshot.auditNumber, &io)
        return
      }
      let report = Message.report(
        audit: snapshot.auditNumber, held: snapshot.balance, moving: snapshot.coinsInFlight)
      io.send(report, to: snapshot.initiator)
    }

    private mutating func addReport(balance: Int, inFlight: Int, to audit: Int, _ io: inout Effects<Self>) {
      guard let index = disk.audits.lastIndex(ofCall: audit),
        !disk.audits[index].isComplete
      else { return }
      disk.audits[index].totalBalance += balance
      disk.audits[index].coinsInFlight += inFlight
      disk.audits[index].missingReportCount -= 1
      guard disk.audits[index].isComplete else { return }
      if isMiscounted(disk.audits[index]) { hasMiscounted = true }
      let total = disk.audits[index].totalBalance + disk.audits[index].coinsInFlight
      io.report(ChandyLamportDecision.finish(total: total))
      io.reply(.int(total), to: disk.audits[index].call)
    }

    private func isMiscounted(_ audit: Audit) -> Bool {
      audit.rule == .markers && audit.isComplete
        && audit.totalBalance + audit.coinsInFlight != settings.totalCoins
    }
  }
}
