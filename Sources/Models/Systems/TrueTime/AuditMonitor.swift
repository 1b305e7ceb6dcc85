import Engine

extension TrueTime {
  /// Checks that each audit sees the transfers that came before it.
  ///
  /// It goes by the requests that the app took and answered, since a crash can roll back the app's records.
  struct AuditMonitor: Monitor {
    /// What was wrong with an audit.
    enum Staleness: Sendable {
      /// The transfer had returned before the audit began, but its timestamp is later by `gap`.
      case missed(Transaction, gap: Duration)
      /// The transfers up to the audit's timestamp can't have left this in x.
      case balance(Int)
    }

    private(set) var latestStaleness: Staleness?
    /// The transfers that may or may not have happened. One that the app forgot stays here.
    private var openTransfers: [(call: Int, payment: Int)] = []
    private var returnedTransfers: PersistentArray<App.Receipt> = PersistentArray()
    private var highestTransfer: App.Receipt?
    /// The sum of `returnedTransfers`.
    private var totalPaid: Int = 0
    /// For each open audit of the present, by its call, the last transfer that it has to see.
    private var predecessors: [Int: App.Receipt] = [:]

    mutating func accepts(_ step: Step<SpannerServer>) -> Bool {
      guard step.node == TrueTime.app else { return true }
      switch (step.trigger, step.answeredCalls.first) {
      case (.request(.transfer(let payment), let call), .none):
        openTransfers.append((call: call.number, payment: payment))
      case (.request(.audit(_, .none), let call), .none):
        if predecessors[call.number] == nil { predecessors[call.number] = highestTransfer }
      case (.message(.done(let transaction, let stamp), _), .some(let call)):
        settle(App.Receipt(transaction: transaction, stamp: stamp, at: step.monotonic), of: call)
      case (.message(.snapshot(_, let stamp, let x, let y), _), .some(let call)):
        if let transfer = predecessors.removeValue(forKey: call.number), transfer.stamp > stamp {
          latestStaleness = .missed(transfer.transaction, gap: transfer.stamp - stamp)
          return false
        }
        // An audit that doesn't add up is wrong in a way that has its own guarantee.
        if x + y == 2 * TrueTime.openingBalance, !possibleBalances(at: stamp).contains(x) {
          latestStaleness = .balance(x)
          return false
        }
      default: break
      }
      return true
    }

    private mutating func settle(_ receipt: App.Receipt, of call: CallID) {
      guard let index = openTransfers.firstIndex(where: { $0.call == call.number }) else { return }
      if let highest = highestTransfer, receipt.stamp <= highest.stamp {
        // An app that has lost its records can report one commit twice. `lostCommitCount` covers that.
        let isRepeat = returnedTransfers.contains {
          $0.transaction == receipt.transaction && $0.stamp == receipt.stamp
        }
        if isRepeat { return }
      } else {
        highestTransfer = receipt
      }
      totalPaid += openTransfers.remove(at: index).payment
      returnedTransfers.append(receipt)
    }

    /// Returns what x can hold at a timestamp.
    private func possibleBalances(at stamp: Instant) -> ClosedRange<Int> {
      var balance = TrueTime.openingBalance - totalPaid
      if let highestTransfer, highestTransfer.stamp > stamp {
        for receipt in returnedTransfers where receipt.stamp > stamp {
          balance += receipt.transaction.payment ?? 0
        }
      }
      let lowest: Int = openTransfers.reduce(balance) { $0 - max(0, $1.payment) }
      let highest: Int = openTransfers.reduce(balance) { $0 - min(0, $1.payment) }
      return lowest...highest
    }
  }
}
