import Engine
import OrderedCollections

/// Tries to decide a register's linearizability without a search, using the values that were written only
/// once.
///
/// A value's cluster consists of its write and all the reads that returned it. Once such a value is
/// overwritten it never comes back, so its cluster forms a contiguous block in any valid order. If an
/// operation in one cluster completed before an operation in another was invoked, the first cluster's block
/// must come first. Two clusters that must each precede the other therefore prove a violation.
///
/// If all written values are unique, only two other violations are possible: a read of a value that was never
/// written, and a read that precedes its write. A history with none of the three is linearizable.
/// Compare-and-set allows more kinds of violations, so for a history that uses it, this check can find a
/// violation but can't prove that there is none.
///
/// Source: Gibbons & Korach, Testing Shared Memories, SIAM Journal on Computing 1997, section 4.
struct ValueClusters: Sendable {
  /// A verdict reached without a search.
  enum Proof {
    case linearizable
    case violation(DirectViolation)
  }

  /// An operation reduced to its timing and the values it read and wrote.
  private struct Access {
    let call: Int
    let process: Int
    let invoked: Int
    let returned: Int?
    var readValue: Value?
    var writtenValue: Value?
  }

  /// A summary of the accesses to one value. Accesses are identified by their index in `accesses`.
  private struct Cluster {
    var writer: Int?

    /// The access that completed first. It's nil for the initial value, which predates every access.
    var firstCompleted: Int?

    /// The access that was invoked last.
    var lastInvoked: Int?

    /// The position at which `firstCompleted` returned.
    var earliestResponse = Int.max

    /// The position at which `lastInvoked` was invoked.
    var latestInvocation = Int.min

    var wasRead = false

    mutating func include(_ access: Access, _ index: Int) {
      if let response = access.returned, response < earliestResponse {
        firstCompleted = index
        earliestResponse = response
      }
      if access.invoked > latestInvocation {
        lastInvoked = index
        latestInvocation = access.invoked
      }
    }
  }

  private let initial: Value
  private var accesses: [Access] = []
  private var hasOnlyWritesAndReads = true

  /// - Parameter calls: The operations on one register, as indices into `History.calls`.
  init(_ calls: [Int], of history: History, _ register: Register) {
    initial = register.initial
    for call in calls {
      append(history.calls[call], index: call, try? register.action(of: history.calls[call]))
    }
  }

  private mutating func append(_ call: Call, index: Int, _ action: Register.Action?) {
    var access = Access(call: index, process: call.process, invoked: call.invoked, returned: call.returned)
    switch action {
    case nil, .append, .include: return
    case .read(let value): access.readValue = value
    case .write(let value): access.writtenValue = value
    case .cas(let old, let new, let succeeded):
      hasOnlyWritesAndReads = false
      if succeeded == false { return }
      access.writtenValue = new
      if succeeded == true { access.readValue = old }
    }
    accesses.append(access)
  }

  /// Returns the verdict, or nil if it takes a search to decide.
  func proof() -> Proof? {
    // Values are numbered in order of their first write, and number 0 is the initial value.
    var values = OrderedSet([initial])
    var clusters = [Cluster()]
    var writeCounts = [0]
    for (index, access) in accesses.enumerated() {
      guard let value = access.writtenValue else { continue }
      let number = values.append(value).index
      if number == clusters.count {
        clusters.append(Cluster())
        writeCounts.append(0)
      }
      writeCounts[number] += 1
      clusters[number].writer = index
      clusters[number].include(access, index)
    }
    for (index, access) in accesses.enumerated() {
      guard let value = access.readValue else { continue }
      guard let number = values.firstIndex(of: value) else {
        return .violation(.thinAirRead(read: access.call))
      }
      if writeCounts[number] == 1, number > 0, let writer = clusters[number].writer,
        let response = access.returned,
        response < accesses[writer].invoked
      {
        return .violation(.futureRead(read: access.call, write: accesses[writer].call))
      }
      clusters[number].wasRead = true
      clusters[number].include(access, index)
    }
    // The initial value predates every operation.
    if writeCounts[0] == 0 {
      clusters[0].firstCompleted = nil
      clusters[0].earliestResponse = .min
    }
    // Only a value that was written exactly once, by a write known to have taken effect, forms a block.
    let usableClusters = clusters.indices.filter { number in
      if number == 0 { return writeCounts[0] == 0 }
      return writeCounts[number] == 1
        && (clusters[number].wasRead || clusters[number].earliestResponse < .max)
    }
    if let (one, other) = Self.findContradiction(usableClusters.map { clusters[$0] }) {
      return .violation(staleReadViolation(one, other))
    }
    let areValuesUnique = writeCounts[0] == 0 && writeCounts.allSatisfy { $0 <= 1 }
    return hasOnlyWritesAndReads && areValuesUnique ? .linearizable : nil
  }

  /// Returns two clusters that must each precede the other, or nil if there are none.
  ///
  /// - Complexity: O(n log n) for n clusters.
  private static func findContradiction(_ clusters: [Cluster]) -> (Cluster, Cluster)? {
    let sortedClusters = clusters.sorted { $0.earliestResponse < $1.earliestResponse }
    // For each prefix of the sorted clusters, find the two with the latest invocations.
    var topTwo: [(Int, Int?)] = []
    for (index, cluster) in sortedClusters.enumerated() {
      guard let (best, second) = topTwo.last else {
        topTwo.append((index, nil))
        continue
      }
      if cluster.latestInvocation > sortedClusters[best].latestInvocation {
        topTwo.append((index, best))
      } else if let second, cluster.latestInvocation <= sortedClusters[second].latestInvocation {
        topTwo.append((best, second))
      } else {
        topTwo.append((best, index))
      }
    }
    for (index, cluster) in sortedClusters.enumerated() {
      // The first `count` clusters must all precede this one.
      let count = sortedClusters.partitioningIndex { $0.earliestResponse >= cluster.latestInvocation }
      guard count > 0 else { continue }
      let (best, second) = topTwo[count - 1]
      guard let other = best == index ? second : best else { continue }
      if sortedClusters[other].latestInvocation > cluster.earliestResponse {
        return (sortedClusters[other], cluster)
      }
    }
    return nil
  }

  /// Describes a pair of contradictory clusters as a stale read.
  private func staleReadViolation(_ first: Cluster, _ second: Cluster) -> DirectViolation {
    func isWritten(_ cluster: Cluster, after other: Cluster) -> Bool {
      cluster.writer.map { accesses[$0].invoked > other.earliestResponse } ?? false
    }
    // A value is the newer one if its write began after the other was known to exist, as the initial value
    // always is. If the writes overlap, either can be, so blame the access that began last.
    let isFirstOlder =
      second.firstCompleted != nil
      && (first.firstCompleted == nil || isWritten(second, after: first)
        || !isWritten(first, after: second) && first.latestInvocation > second.latestInvocation)
    let oldCluster = isFirstOlder ? first : second
    let newCluster = isFirstOlder ? second : first
    // The fallbacks to 0 are never used, because the contradiction implies that these accesses exist.
    let staleRead = accesses[oldCluster.lastInvoked ?? 0]
    var predecessor = accesses[newCluster.firstCompleted ?? 0]
    var newerAccess = accesses[newCluster.lastInvoked ?? 0]
    if let writer = newCluster.writer, oldCluster.firstCompleted != nil,
      isWritten(newCluster, after: oldCluster)
    {
      newerAccess = accesses[writer]
    }
    // Prefer a client that misses its own write, since that's the easiest case to understand.
    let ownWrite = accesses.first { write in
      guard write.process == staleRead.process, let response = write.returned, response < staleRead.invoked
      else {
        return false
      }
      return write.writtenValue != nil && write.writtenValue != staleRead.readValue
        && write.invoked > oldCluster.earliestResponse
    }
    if let ownWrite {
      predecessor = ownWrite
      newerAccess = ownWrite
    }
    return .staleRead(
      read: staleRead.call, predecessor: predecessor.call, newer: newerAccess.call,
      older: oldCluster.firstCompleted.map { accesses[$0].call },
      isSameProcess: predecessor.process == staleRead.process)
  }
}

/// A linearizability violation found without a search. Operations are indices into `History.calls`.
enum DirectViolation {
  /// A read returned a value that was never written.
  case thinAirRead(read: Int)

  /// A read completed before the write of its value was invoked.
  case futureRead(read: Int, write: Int)

  /// `read` returned a stale value, even though `predecessor`, which completed earlier, had written or read a
  /// fresher one.
  ///
  /// `older` and `newer` establish the order of the two values: `older` accessed the stale value and
  /// completed before `newer`, an access to the fresh one, was invoked. `older` is nil for the initial value.
  case staleRead(read: Int, predecessor: Int, newer: Int, older: Int?, isSameProcess: Bool)

  /// A log is missing an element that `write` added before the read was invoked.
  case missingElement(Value, read: Int, write: Int)

  /// A log contains an element that was never added.
  case unexpectedElement(Value, read: Int)

  /// Returns whether this violation's own explanation is more useful than one from `ViolationExplainer`.
  /// `operationCount` is the size of the subhistory.
  func isSelfExplanatory(operationCount: Int) -> Bool {
    switch self {
    case .thinAirRead, .unexpectedElement: true
    // In a short list, the missing element is easy to spot.
    case .missingElement: operationCount > 12
    case .futureRead, .staleRead: false
    }
  }

  func finding(in history: History, key: Value?) -> Finding {
    func summary(_ call: Int) -> String { history.summary(of: call) }
    switch self {
    case .thinAirRead(let read):
      let (origin, failedWrites) = history.explainThinAirRead(read)
      return finding(
        Finding.thinAirReadName, key, failedWrites + [read], "\(summary(read)) saw a value that \(origin)")
    case .futureRead(let read, let write):
      return finding(
        "future read", key, [write, read], "\(summary(read)) had ended before \(summary(write)) began")
    case .missingElement(let element, let read, let write):
      return finding(
        "lost write", key, [write, read],
        "\(element.reportText) is missing: \(summary(write)) was acknowledged before \(summary(read)) began")
    case .unexpectedElement(let element, let read):
      return finding(
        "unexpected element", key, [read],
        "\(summary(read)) contains \(element.reportText), which was never added")
    case .staleRead(let read, let predecessor, let newer, let older, let isSameProcess):
      let isWrite = history.calls[predecessor].output == .none && history.calls[predecessor].input != .none
      let sessionGuarantee = isWrite ? "read your writes" : "monotonic reads"
      let name = isSameProcess ? sessionGuarantee : "stale read"
      let evidence =
        switch older {
        case nil: ", and saw the initial value, as if nothing had been written"
        case newer?: ""
        case let older?: ", which is newer: \(summary(newer)) began after \(summary(older)) had ended"
        }
      let witnesses = OrderedSet([older, newer, predecessor].compactMap { $0 }.filter { $0 != read }).elements
      return finding(
        name, key, witnesses + [read],
        "\(summary(read)) began after \(summary(predecessor)) had ended\(evidence)")
    }
  }

  private func finding(_ name: String, _ key: Value?, _ calls: [Int], _ explanation: String) -> Finding {
    let linearization = StuckLinearization(order: [], stuckCall: calls[calls.count - 1])
    return Finding(name, key: key, calls: calls, explanation, linearization: linearization)
  }
}

extension History {
  /// Explains a read that returned a value that no write could have stored.
  ///
  /// - Returns: A clause that completes "saw a value that ...", such as `nobody wrote`, and the failed write
  ///   that would have stored the value, if there is one.
  package func explainThinAirRead(_ read: Int) -> (clause: String, failedWrites: [Int]) {
    let key = calls[read].key
    let value = calls[read].observedValue
    let writes = calls.indices.filter { calls[$0].key == key && calls[$0].writtenValue != nil }
    let failedWrite = writes.first { calls[$0].outcome == .fail && calls[$0].writtenValue == value }
    if let failedWrite {
      return ("only \(summary(of: failedWrite)) would have written", [failedWrite])
    }
    let hasTypeMismatch = writes.contains { calls[$0].writtenValue?.description == value.description }
    let hint = hasTypeMismatch ? "; \(value) was written with a different type (number vs. string)" : ""
    return ("nobody wrote" + hint, [])
  }
}

extension Call {
  /// The value that the operation writes, if it writes one.
  fileprivate var writtenValue: Value? {
    switch (function, input) {
    case ("write", _), ("put", _): input
    case ("cas", .list(let pair)) where pair.count == 2: pair[1]
    default: nil
    }
  }

  /// The value that a successful operation observed: the expected value for a cas, and otherwise the output.
  package var observedValue: Value {
    if function == "cas", case .list(let pair) = input, let old = pair.first { old } else { output }
  }
}
