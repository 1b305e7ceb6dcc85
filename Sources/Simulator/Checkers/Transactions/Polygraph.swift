/// What a history says about the order of its transactions, and the choices that it leaves open.
///
/// Reads fix some edges. The rest depend on the order in which each key's writes were installed. A history
/// satisfies an isolation level if there's a way to order every key's chains that closes no cycle.
///
/// Under snapshot isolation, a transaction's start and its commit are separate nodes. An anti-dependency
/// leads from a start to a commit, and every other edge from a commit to a start, so a cycle can't have two
/// anti-dependencies in a row.
///
/// Sources: Papadimitriou, The Serializability of Concurrent Database Updates, JACM 1979; Tan et al., Cobra,
/// OSDI 2020; Huang et al., Efficient Black-box Checking of Snapshot Isolation in Databases, VLDB 2023.
struct Polygraph {
  /// One node has to come before another.
  struct Edge {
    let from: Int
    let to: Int
  }

  /// Versions of a key that are known to be consecutive. Its fields are nodes.
  struct Chain {
    /// The start of the first version's writer.
    let firstStart: Int
    let firstCommit: Int
    let lastCommit: Int
    /// A node that follows the last version's writer, and everyone who read that version.
    let end: Int
  }

  /// A key's value after a transaction has committed.
  private struct Version: Hashable {
    let key: Int
    /// Nil for the initial value.
    let writer: Int?
  }

  let rules: OrderRules
  /// For each node, a guess at when it happened. This only affects how soon the search finds an order.
  private(set) var times: [Int] = []
  private(set) var edges: [Edge] = []
  /// The known anti-dependencies, if the rules allow a cycle that has several. They aren't in `edges`.
  private(set) var looseEdges: [Edge] = []
  /// The chains of each key, except for the one that starts with its initial value, which is always first.
  private(set) var chainsByKey: [[Chain]] = []
  /// Whether two transactions both have to be the next to write a key, so that no order can work.
  private(set) var hasFork: Bool = false

  private var starts: [Int]
  private var commits: [Int]
  private var readers: [Version: [Int]] = [:]
  private var nextWriters: [Version: Int] = [:]

  /// - Parameters:
  ///   - members: The committed transactions to include, in ascending order. Reads of any others are ignored,
  ///     so leaving one out never turns a valid history into an invalid one.
  ///   - lists: The known order of appends, or nil for a history of registers.
  init(_ history: TransactionHistory, members: [Int], lists: ListVersions?, rules: OrderRules) {
    self.rules = rules
    starts = [Int](repeating: -1, count: history.transactions.count)
    commits = starts
    for member in members {
      let call = history.call(of: member)
      commits[member] = addNode(at: 2 * (call.returned ?? call.invoked))
      starts[member] = rules.cycles == .withoutAdjacentRW ? addNode(at: 2 * call.invoked) : commits[member]
      if starts[member] != commits[member] { link(starts[member], commits[member]) }
    }
    var writersByKey = [[Int]](repeating: [], count: history.keys.count)
    for member in members {
      for step in history.transactions[member].steps
      where step.isWrite && writersByKey[step.key].last != member {
        writersByKey[step.key].append(member)
      }
      if history.call(of: member).outcome == .ok { addReads(of: member, in: history) }
    }
    if let lists { addKnownOrders(lists, of: history) }
    guard !hasFork else { return }
    for (key, writers) in writersByKey.enumerated() { addChains(of: key, writers: writers) }
    switch rules.timing {
    case .none: break
    case .realTime: addTimeOrder(of: members, in: history)
    case .session:
      var sessions = [[Int]](repeating: [], count: history.base.processes.count)
      for member in members { sessions[history.call(of: member).process].append(member) }
      for session in sessions where session.count > 1 { addTimeOrder(of: session, in: history) }
    }
  }

  private mutating func addNode(at time: Int) -> Int {
    times.append(time)
    return times.count - 1
  }

  private mutating func link(_ from: Int, _ to: Int) { edges.append(Edge(from: from, to: to)) }

  private mutating func addAntiDependency(_ from: Int, _ to: Int) {
    if rules.cycles == .withOneRW { looseEdges.append(Edge(from: from, to: to)) } else { link(from, to) }
  }

  private mutating func setNextWriter(after version: Version, to writer: Int) {
    if nextWriters.updateValue(writer, forKey: version) ?? writer != writer { hasFork = true }
  }

  /// Adds the first read of each key. `ReadChecker` has already compared the later ones with it.
  private mutating func addReads(of reader: Int, in history: TransactionHistory) {
    var touchedKeys: Set<Int> = []
    for step in history.transactions[reader].steps
    where touchedKeys.insert(step.key).inserted && !step.isWrite {
      let writer = step.elements.last.flatMap(history.committedWriter)
      if !step.elements.isEmpty {
        guard let writer, commits[writer] >= 0 else { continue }
        link(commits[writer], starts[reader])
      }
      let version = Version(key: step.key, writer: writer)
      if history.lastWrite(of: reader, to: step.key) == nil {
        readers[version, default: []].append(reader)
      } else {
        setNextWriter(after: version, to: reader)
      }
    }
  }

  private mutating func addKnownOrders(_ lists: ListVersions, of history: TransactionHistory) {
    for key in history.keys.indices {
      var previous: Int?
      for element in lists.orders[key] {
        guard let writer = history.committedWriter(of: element), commits[writer] >= 0, writer != previous
        else { continue }
        setNextWriter(after: Version(key: key, writer: previous), to: writer)
        previous = writer
      }
    }
  }

  private mutating func addChains(of key: Int, writers: [Int]) {
    var followers: Set<Int> = []
    for writer in [nil] + writers.map(Optional.some) {
      let version = Version(key: key, writer: writer)
      guard let next = nextWriters[version] else { continue }
      if !followers.insert(next).inserted { hasFork = true }
      if let writer { link(commits[writer], starts[next]) }
      for reader in readers[version] ?? [] { addAntiDependency(starts[reader], commits[next]) }
    }
    guard !hasFork else { return }
    let initial = endOfChain(from: Version(key: key, writer: nil))
    var chains: [Chain] = []
    for first in writers where !followers.contains(first) {
      let (last, end) = endOfChain(from: Version(key: key, writer: first))
      chains.append(
        Chain(
          firstStart: starts[first], firstCommit: commits[first], lastCommit: commits[last ?? first], end: end
        ))
      if let writer = initial.writer { link(commits[writer], starts[first]) }
      addAntiDependency(initial.end, commits[first])
    }
    if chains.count > 1 { chainsByKey.append(chains) }
  }

  /// Returns the last writer in a chain, and a new node for its `end`.
  private mutating func endOfChain(from first: Version) -> (writer: Int?, end: Int) {
    var last = first
    while let next = nextWriters[last] { last = Version(key: last.key, writer: next) }
    let sources = (readers[last] ?? []).map { starts[$0] } + (last.writer.map { [commits[$0]] } ?? [])
    let end = addNode(at: (sources.map { times[$0] }.max() ?? -1) + 1)
    for source in sources { link(source, end) }
    return (last.writer, end)
  }

  /// Puts each transaction after those that had completed when it was invoked. A row of nodes, one for each
  /// completion, keeps the number of edges linear.
  private mutating func addTimeOrder(of members: [Int], in history: TransactionHistory) {
    let completions = members.compactMap { member -> (position: Int, member: Int)? in
      let call = history.call(of: member)
      return call.outcome == .ok ? call.returned.map { ($0, member) } : nil
    }.sorted { $0 < $1 }
    let firstMoment = times.count
    for (position, member) in completions {
      let moment = addNode(at: 2 * position + 1)
      link(commits[member], moment)
      if moment > firstMoment { link(moment - 1, moment) }
    }
    for member in members {
      let invoked = history.call(of: member).invoked
      let count = completions.partitioningIndex { $0.position >= invoked }
      if count > 0 { link(firstMoment + count - 1, starts[member]) }
    }
  }
}

/// What an isolation level requires of the order of transactions.
struct OrderRules {
  /// The cycles that are forbidden, by their read-write (rw) anti-dependencies.
  enum Cycles { case all, withoutAdjacentRW, withOneRW }
  /// Whose earlier transactions have to come first: everyone's, the same client's or nobody's.
  enum Timing: CaseIterable { case realTime, session, none }

  let cycles: Cycles
  let timing: Timing

  /// Rules whose every order also satisfies these, starting with the strictest.
  var stricter: [OrderRules] {
    let timings = Timing.allCases.prefix { $0 != timing }
    guard cycles == .withOneRW else { return timings.map { OrderRules(cycles: cycles, timing: $0) } }
    return (timings + [timing]).map { OrderRules(cycles: .withoutAdjacentRW, timing: $0) }
  }
}
