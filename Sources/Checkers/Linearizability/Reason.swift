import Engine

/// Explains a violation by a small set of operations that has no valid order.
///
/// It relaxes one operation after another, as long as there is still no valid order. It removes an
/// operation that changes nothing, and lets any other take effect at any time or never. What it cannot
/// relax is the reason. It blames an operation only if relaxing it was shown to allow a valid order.
struct Reason {
  private let part: Part
  /// The transitions that the first search computed, and new ones.
  private var steps: Steps
  /// The operation whose response makes the history impossible.
  let stuck: Int
  /// The other operations that were shown to play a part, in the order of their invocations.
  private(set) var others: [Int] = []
  /// Whether every operation that plays a part is in `others`. If not, the searches hit their bounds.
  private(set) var isMinimal = false
  /// Whether the violation depends on the time at which the stuck operation began.
  private(set) var beginningMatters = true

  private enum Role { case kept, free, removed }
  /// The role of each operation of the part.
  private var roles: [Role]
  /// The position at which the stuck operation returned.
  private let end: Int
  /// The bounds of each search.
  private var bounds: Bounds
  /// The steps left for all searches.
  private var budget: Int

  /// - Parameter count: the steps that the first search took.
  init(_ part: Part, _ steps: Steps, stuck: Int, after count: Int, within bounds: Bounds) {
    self.part = part
    self.steps = steps
    self.stuck = stuck
    self.bounds = bounds
    self.bounds.steps = 4 * count + 10_000
    budget = 20 * self.bounds.steps
    let end = part.items[stuck].returned ?? .max
    self.end = end
    // Operations that began later play no part.
    roles = part.items.map { $0.invoked <= end ? .kept : .removed }
    minimize()
  }

  private var canSearch: Bool { budget > 0 && !bounds.isTimeOver() }

  /// Relaxes the oldest operations first, because people look for the latest ones. It tries several at once
  /// while there are many.
  private mutating func minimize() {
    var kept = roles.indices.filter { roles[$0] == .kept && $0 != stuck }
    var size = max(1, kept.count / 4)
    while true {
      for start in stride(from: 0, to: kept.count, by: size) {
        guard canSearch else { break }
        let run = kept[start..<min(kept.count, start + size)]
        for call in run { roles[call] = part.model.isReadOnly(part.items[call].action) ? .removed : .free }
        let result = search()
        if case .noOrder = result { continue }
        for call in run { roles[call] = .kept }
        if case .order = result, size == 1 { others += run }
      }
      kept.removeAll { roles[$0] != .kept }
      if size == 1 { break }
      size = max(1, size / 4)
    }
    isMinimal = others.count == kept.count
    if canSearch, case .noOrder = search(stuckBeginsFirst: true) { beginningMatters = false }
  }

  /// Searches for an order of the operations in their current roles.
  private mutating func search(stuckBeginsFirst: Bool = false) -> Search.Result {
    var items: [Item] = []
    for (call, role) in roles.enumerated() where role != .removed {
      var item = part.items[call]
      // An operation that ended after the stuck one may as well never end.
      if item.returned ?? .max > end { item.returned = nil }
      if role == .free {
        item.invoked = -1
        item.returned = nil
      }
      if stuckBeginsFirst, call == stuck { item.invoked = -1 }
      items.append(item)
    }
    var search = Search(items)
    let result = search.run(on: &steps, within: bounds)
    budget -= search.steps + items.count
    // Relaxing more only widens the search, so a few searches that hit their bounds use up the budget.
    if case .unknown = result { budget -= 4 * bounds.steps }
    return result
  }

  // MARK: In words

  /// The reason as a sentence: `read x -> 1 by c2 started after write x 2 by c1 was acknowledged; no order of
  /// the operations lets it see 1`
  ///
  /// If operations had ended before the stuck one began, the sentence names at most the last two of them.
  ///
  /// - Parameter lastState: the state after the longest valid order, for when no operation can be blamed.
  func sentence(_ history: History, lastState: String?) -> String {
    let calls = part.calls
    let call = history.calls[calls[stuck]]
    let name = history.words(of: calls[stuck])
    let aim = "no order of the operations lets it \(call.aim)"
    guard isMinimal else {
      let state = lastState.map { "; after the longest valid order, the state is \(Value.shortened($0))" }
      return "\(name): \(aim)\(state ?? "")"
    }
    func precedes(_ a: Int, _ b: Int) -> Bool { history.calls[calls[a]].precedes(history.calls[calls[b]]) }
    let before = others.filter { precedes($0, stuck) }
    let last = before.filter { earlier in !before.contains { precedes(earlier, $0) } }
    if !last.isEmpty {
      let named = last.suffix(2).map { history.words(of: calls[$0]) + " " + history.calls[calls[$0]].ended }
      return "\(name) started after \(named.joined(separator: " and ")); \(aim)"
    }
    if let beside = others.last {
      return "\(name) ended while \(history.words(of: calls[beside])) was open; \(aim)"
    }
    return beginningMatters
      ? "\(name): \(aim) at the time it was invoked"
      : "\(name): no operation invoked before it returned lets it \(call.aim)"
  }
}

extension Call {
  /// What the operation would have had to do, such as `see 1`.
  fileprivate var aim: String {
    let value = output.inHistory
    switch function {
    case "read", "get", "contains": return function == "contains" ? "answer \(value)" : "see \(value)"
    case "dequeue": return output == .none ? "find it empty" : "take \(value)"
    case "cas": return outcome == .fail ? "fail" : "succeed"
    case "acquire": return output == .none ? "get the lock" : "get the lock with \(value)"
    case "release": return "release the lock"
    default: return "take effect"
    }
  }
  /// How a completed operation ended, as a clause: a write was acknowledged, a read had returned.
  fileprivate var ended: String {
    switch function {
    case "read", "get", "contains", "dequeue": "had returned"
    default: outcome == .fail ? "had returned" : "was acknowledged"
    }
  }
}
