import Engine

/// Decides without a search whether a register is linearizable, as far as each value was written only once.
///
/// The operations that write and read one value are its cluster. A value that was overwritten does not come
/// back, so a valid order has each cluster as a block. If an operation of one cluster ended before one of
/// another began, the first block comes first. So two clusters that must each come first have no order. If
/// there are no such two, no read of a value that nobody wrote and none from before the write, the blocks
/// have an order. With cas there may be other violations, so then only a violation is certain.
/// Source: Gibbons & Korach, Testing Shared Memories, SIAM Journal on Computing 1997, section 4.
struct ValueClusters: Sendable {
  enum Proof { case linearizable, violation(RegisterViolation) }

  private struct Access {
    let call: Int
    let process: Int
    let invoked: Int
    let returned: Int?
    /// nil when the operation reads, or writes, nothing.
    var read: Value?
    var written: Value?
  }
  private struct Cluster {
    var writer: Int?
    /// The access that ended first, and the one that began last; nil where it is the start of the history.
    var first: Int?
    var last: Int?
    var firstEnd = Int.max
    var lastBegin = Int.min
    var isRead = false

    mutating func include(_ access: Access, _ index: Int) {
      if let end = access.returned, end < firstEnd {
        first = index
        firstEnd = end
      }
      if access.invoked > lastBegin {
        last = index
        lastBegin = access.invoked
      }
    }
  }

  private let initial: Value
  private var accesses: [Access] = []
  private var hasOnlyWritesAndReads = true

  /// - Parameter calls: the operations on one register, as indices of `History.calls`.
  init(_ calls: [Int], of history: History, _ register: Register) {
    initial = register.initial
    for call in calls {
      append(history.calls[call], index: call, try? register.action(of: history.calls[call]))
    }
  }

  /// Takes a text with `put` and `append` as a register, as far as the chains tell what each write did.
  init(_ calls: [Int], of history: History, _ chains: AppendChains, initial: Value) {
    self.initial = initial
    hasOnlyWritesAndReads = false
    for index in calls {
      let call = history.calls[index]
      var access = Access(call: index, process: call.process, invoked: call.invoked, returned: call.returned)
      if call.function == "get", chains.isUnique(call.output.text) { access.read = .text(call.output.text) }
      if let link = chains.links[index] {
        access.read = link.before.map(Value.text)
        access.written = .text(link.after)
      }
      if access.read != nil || access.written != nil { accesses.append(access) }
    }
  }

  private mutating func append(_ call: Call, index: Int, _ action: Register.Action?) {
    var access = Access(call: index, process: call.process, invoked: call.invoked, returned: call.returned)
    switch action {
    case nil, .append: return
    case .read(let value): access.read = value
    case .write(let value): access.written = value
    case .cas(let old, let new, let succeeded):
      hasOnlyWritesAndReads = false
      if succeeded == false { return }
      access.written = new
      if succeeded == true { access.read = old }
    }
    accesses.append(access)
  }

  /// Returns nil when nothing is certain without a search.
  func proof() -> Proof? {
    var values = Interner([initial])
    var clusters = [Cluster()]
    var writes = [0]
    for (index, access) in accesses.enumerated() {
      guard let value = access.written else { continue }
      let number = values.number(of: value)
      if number == clusters.count {
        clusters.append(Cluster())
        writes.append(0)
      }
      writes[number] += 1
      clusters[number].writer = index
      clusters[number].include(access, index)
    }
    for (index, access) in accesses.enumerated() {
      guard let value = access.read else { continue }
      guard let number = values.find(value) else { return .violation(.thinAir(read: access.call)) }
      if writes[number] == 1, number > 0, let writer = clusters[number].writer, let end = access.returned,
        end < accesses[writer].invoked
      {
        return .violation(.future(read: access.call, write: accesses[writer].call))
      }
      clusters[number].isRead = true
      clusters[number].include(access, index)
    }
    // The initial value was there before everything.
    if writes[0] == 0 {
      clusters[0].first = nil
      clusters[0].firstEnd = .min
    }
    let sure = clusters.indices.filter { number in
      if number == 0 { return writes[0] == 0 }
      return writes[number] == 1 && (clusters[number].isRead || clusters[number].firstEnd < .max)
    }
    if let (one, other) = Self.contradiction(sure.map { clusters[$0] }) {
      return .violation(stale(one, other))
    }
    let isUnique = writes[0] == 0 && writes.allSatisfy { $0 <= 1 }
    return hasOnlyWritesAndReads && isUnique ? .linearizable : nil
  }

  /// Two clusters that must each come before the other.
  ///
  /// - Complexity: O(n log n) for n clusters.
  private static func contradiction(_ clusters: [Cluster]) -> (Cluster, Cluster)? {
    let sorted = clusters.sorted { $0.firstEnd < $1.firstEnd }
    // For each beginning of the sorted list: the two clusters in it whose last access began last.
    var latest: [(Int, Int?)] = []
    for (index, cluster) in sorted.enumerated() {
      guard let (best, second) = latest.last else {
        latest.append((index, nil))
        continue
      }
      if cluster.lastBegin > sorted[best].lastBegin {
        latest.append((index, best))
      } else if second.map({ cluster.lastBegin > sorted[$0].lastBegin }) ?? true {
        latest.append((best, index))
      } else {
        latest.append((best, second))
      }
    }
    for (index, cluster) in sorted.enumerated() {
      // All clusters before `count` must come before this one.
      let count = sorted.partitioningIndex { $0.firstEnd >= cluster.lastBegin }
      guard count > 0 else { continue }
      let (best, second) = latest[count - 1]
      guard let other = best == index ? second : best else { continue }
      if sorted[other].lastBegin > cluster.firstEnd { return (sorted[other], cluster) }
    }
    return nil
  }

  private func stale(_ one: Cluster, _ other: Cluster) -> RegisterViolation {
    // The initial value is the oldest of all.
    let isOneOld = other.first != nil && (one.first == nil || one.lastBegin > other.lastBegin)
    let (old, new) = isOneOld ? (one, other) : (other, one)
    // Both have an access that began last, because another ended before it.
    let late = accesses[old.last ?? 0]
    var before = accesses[new.first ?? 0]
    var newer = accesses[new.last ?? 0]
    // A client that does not see its own write is the plainest case.
    let own = accesses.first { write in
      guard write.process == late.process, let end = write.returned, end < late.invoked else { return false }
      return write.written != nil && write.written != late.read && write.invoked > old.firstEnd
    }
    if let own {
      before = own
      newer = own
    }
    return .stale(
      read: late.call, before: before.call, newer: newer.call, than: old.first.map { accesses[$0].call },
      isSameProcess: before.process == late.process)
  }
}

/// Why a register is not linearizable. The operations are indices of `History.calls`.
enum RegisterViolation {
  /// A read of a value that nobody wrote.
  case thinAir(read: Int)
  /// A read that ended before the write of its value began.
  case future(read: Int, write: Int)
  /// A read that began after `before` had ended, and returned an older value than that. It is older, because
  /// `newer`, which wrote or read the other value, began after `than` had ended, which wrote or read this
  /// one. `than` is nil for the initial value.
  case stale(read: Int, before: Int, newer: Int, than: Int?, isSameProcess: Bool)
  /// Two reads of texts that no order of the writes gives both.
  case incompatible(read: Int, other: Int)
  /// A read of a text that lacks a write, although that had ended before the read began.
  case lost(read: Int, write: Int)
  /// A read of a set or log that lacks an element, although `write` had added it before the read began.
  case missing(Value, read: Int, write: Int)
  /// A read of a set or log with an element that no operation added.
  case unexpected(Value, read: Int)

  /// Whether the violation's own sentence says more than a `Reason` would, among this many operations.
  func isSelfExplanatory(among operations: Int) -> Bool {
    switch self {
    case .thinAir, .unexpected: true
    // In a short list, people see for themselves which element is missing.
    case .missing: operations > 12
    case .future, .stale, .incompatible, .lost: false
    }
  }

  func finding(in history: History, key: Value?) -> Finding {
    func words(_ call: Int) -> String { history.words(of: call) }
    switch self {
    case .thinAir(let read):
      let (why, failed) = history.originOfUnwritten(read)
      return finding("thin-air read", key, failed + [read], "\(words(read)) saw a value that \(why)")
    case .future(let read, let write):
      return finding(
        "future read", key, [write, read], "\(words(read)) had ended before \(words(write)) began")
    case .incompatible(let read, let other):
      return finding(
        "incompatible reads", key, [other, read],
        "no order of the writes explains both what \(words(other)) and what \(words(read)) saw")
    case .lost(let read, let write):
      return finding(
        "lost write", key, [write, read],
        "\(words(read)) began after \(words(write)) had ended, and "
          + "lacks it")
    case .missing(let element, let read, let write):
      return finding(
        "lost write", key, [write, read],
        "\(element.inHistory) is missing: \(words(write)) was acknowledged before \(words(read)) began")
    case .unexpected(let element, let read):
      return finding(
        "unexpected element", key, [read],
        "\(words(read)) contains \(element.inHistory), which was never added")
    case .stale(let read, let before, let newer, let than, let isSameProcess):
      let isWrite = history.calls[before].output == .none && history.calls[before].input != .none
      let name = !isSameProcess ? "stale read" : isWrite ? "read your writes" : "monotonic reads"
      let age =
        than.map { than in
          than == newer ? "" : ", which is newer: \(words(newer)) began after \(words(than)) had ended"
        } ?? ", and saw the initial value, as if nothing had been written"
      let calls = Interner([than, newer, before].compactMap { $0 }.filter { $0 != read }).elements + [read]
      return finding(name, key, calls, "\(words(read)) began after \(words(before)) had ended\(age)")
    }
  }

  private func finding(_ name: String, _ key: Value?, _ calls: [Int], _ sentence: String) -> Finding {
    let stuck = StuckLinearization(order: [], stuck: calls[calls.count - 1])
    return Finding(name, key: key, calls: calls, sentence, linearization: stuck)
  }
}

extension History {
  /// Where a value that was read does not come from: `nobody wrote`, or only an operation that failed.
  /// Returns that operation too.
  package func originOfUnwritten(_ read: Int) -> (words: String, failed: [Int]) {
    let key = calls[read].key
    let value = calls[read].found
    let writes = calls.indices.filter { calls[$0].key == key && calls[$0].written != nil }
    if let failed = writes.first(where: { calls[$0].outcome == .fail && calls[$0].written == value }) {
      return ("only \(words(of: failed)) would have written", [failed])
    }
    let isOtherType = writes.contains { calls[$0].written?.description == value.description }
    return (
      "nobody wrote"
        + (isOtherType
          ? "; \(value) was written with a different type (number vs. "
            + "string)" : ""),
      []
    )
  }
}

extension Call {
  /// The value that the operation writes, if it writes one.
  fileprivate var written: Value? {
    switch (function, input) {
    case ("write", _), ("put", _): input
    case ("cas", .list(let pair)) where pair.count == 2: pair[1]
    default: nil
    }
  }
  /// The value that a completed operation has found.
  package var found: Value {
    if function == "cas", case .list(let pair) = input, let old = pair.first { old } else { output }
  }
}
