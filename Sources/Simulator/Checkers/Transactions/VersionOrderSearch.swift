/// Searches for an order of each key's writes that closes no forbidden cycle.
///
/// It keeps the nodes of a `Polygraph` in one topological order, and only decides between two chains of
/// versions if they overlap in it. When no two do, that order explains the history. It guesses only once
/// nothing more is forced, and if a guess turns out to be wrong, it keeps all that doesn't depend on it.
///
/// Source: Ginsberg, Dynamic Backtracking, JAIR 1993.
struct VersionOrderSearch {
  /// How a search ended.
  enum Outcome { case found, impossible, gaveUp }

  /// One chain goes before another. Both are indices into `chains`.
  private struct Choice: Hashable {
    let earlier: Int
    let later: Int

    var reversed: Choice { Choice(earlier: later, later: earlier) }
  }

  /// A choice that has been made. Its index in `decisions` is the tag of its edges.
  private struct Decision {
    let choice: Choice
    /// The guesses that force it, as indices into `decisions`. A guess has only itself.
    let support: Set<Int>
    /// For a guess, the decisions that it supports.
    var dependents: [Int] = []
    var isActive: Bool = true
  }

  private let polygraph: Polygraph
  private let bounds: Bounds
  private let chains: [Polygraph.Chain]
  /// Each key's chains, in their order as of the last pass.
  private var orders: [[Int]] = []
  private var graph: OrderedGraph
  private var decisions: [Decision] = []
  private var activeChoices: Set<Choice> = []
  /// The work that `graph` doesn't count.
  private var ownSteps: Int = 0
  private var nextClockCheck: Int = 0
  private var byteCount: Int = 0
  private var outcome: Outcome?

  /// Searches, and returns the outcome with the number of steps that it took.
  static func run(on polygraph: Polygraph, within bounds: Bounds) -> (outcome: Outcome, steps: Int) {
    guard !polygraph.hasFork, let graph = OrderedGraph(times: polygraph.times, edges: polygraph.edges) else {
      return (.impossible, polygraph.edges.count)
    }
    var search = VersionOrderSearch(polygraph, graph, bounds)
    while true {
      if let outcome = search.outcome { return (outcome, search.steps) }
      search.advance()
    }
  }

  private init(_ polygraph: Polygraph, _ graph: OrderedGraph, _ bounds: Bounds) {
    self.polygraph = polygraph
    self.graph = graph
    self.bounds = bounds
    chains = polygraph.chainsByKey.flatMap(\.self)
    var count = 0
    for keyChains in polygraph.chainsByKey {
      orders.append(Array(count..<count + keyChains.count))
      count += keyChains.count
    }
  }

  private var steps: Int { graph.steps + ownSteps }

  /// Whether anti-dependencies stay out of the graph, because a cycle is allowed to have several.
  private var hasLooseEdges: Bool { polygraph.rules.cycles == .withOneRW }

  private mutating func advance() {
    let count = decisions.count
    decideOverlaps(guessing: false)
    if decisions.count == count { decideOverlaps(guessing: true) }
    if decisions.count == count, hasLooseEdges { checkLooseEdges() }
    if decisions.count == count, outcome == nil { outcome = .found }
  }

  /// Returns whether the search is still going, after ending it if it has reached a bound.
  private mutating func takeStep() -> Bool {
    ownSteps += 1
    if outcome == nil, steps >= min(nextClockCheck, bounds.steps) {
      nextClockCheck = steps + 8_192
      if steps >= bounds.steps || byteCount > bounds.memory || bounds.hasTimedOut() { outcome = .gaveUp }
    }
    return outcome == nil
  }

  // MARK: Deciding

  /// Goes through the chains that are neighbors in the current order, and separates those that overlap.
  private mutating func decideOverlaps(guessing: Bool) {
    for key in orders.indices {
      let order = orders[key].sorted {
        graph.positions[chains[$0].firstCommit] < graph.positions[chains[$1].firstCommit]
      }
      orders[key] = order
      for (earlier, later) in zip(order, order.dropFirst()) {
        guard takeStep() else { return }
        let choice = Choice(earlier: earlier, later: later)
        if !holds(choice), !holds(choice.reversed) { decide(choice, guessing: guessing) }
      }
    }
  }

  private func holds(_ choice: Choice) -> Bool {
    if hasLooseEdges { return activeChoices.contains(choice) }
    let (overwrite, antiDependency) = edges(of: choice)
    return graph.positions[overwrite.from] < graph.positions[overwrite.to]
      && graph.positions[antiDependency.from] < graph.positions[antiDependency.to]
  }

  private func edges(of choice: Choice) -> (overwrite: Polygraph.Edge, antiDependency: Polygraph.Edge) {
    let (earlier, later) = (chains[choice.earlier], chains[choice.later])
    return (
      Polygraph.Edge(from: earlier.lastCommit, to: later.firstStart),
      Polygraph.Edge(from: earlier.end, to: later.firstCommit)
    )
  }

  private mutating func decide(_ choice: Choice, guessing: Bool) {
    switch (obstacle(to: choice), obstacle(to: choice.reversed)) {
    case (let first?, let second?): backtrack(from: first.union(second))
    case (let support?, nil): make(choice.reversed, because: support)
    case (nil, let support?): make(choice, because: support)
    case (nil, nil):
      guard guessing else { return }
      let times = [choice.earlier, choice.later].map { polygraph.times[chains[$0].firstCommit] }
      make(times[0] <= times[1] ? choice : choice.reversed, because: [decisions.count])
    }
  }

  /// Returns the guesses that rule out a choice, which may be none at all, or nil if it's possible.
  private mutating func obstacle(to choice: Choice) -> Set<Int>? {
    let (overwrite, antiDependency) = edges(of: choice)
    if let support = obstacle(to: antiDependency) { return support }
    // Unless a start is a node of its own, that search has covered the other edge too.
    return overwrite.to == antiDependency.to ? nil : obstacle(to: overwrite)
  }

  private mutating func obstacle(to edge: Polygraph.Edge) -> Set<Int>? {
    guard let tags = graph.tags(onPathFrom: edge.to, to: edge.from) else { return nil }
    var support: Set<Int> = []
    for tag in tags {
      support.formUnion(decisions[tag].support)
      ownSteps += decisions[tag].support.count
    }
    return support
  }

  private mutating func make(_ choice: Choice, because support: Set<Int>) {
    let tag = decisions.count
    decisions.append(Decision(choice: choice, support: support))
    byteCount += 200 + 32 * support.count
    for guess in support { decisions[guess].dependents.append(tag) }
    activeChoices.insert(choice)
    let (overwrite, antiDependency) = edges(of: choice)
    graph.insert(overwrite, tag: tag)
    if !hasLooseEdges { graph.insert(antiDependency, tag: tag) }
  }

  /// Reverses the latest of some guesses that can't all be right.
  private mutating func backtrack(from conflict: Set<Int>) {
    var support = conflict
    while let guess = support.max() {
      support.remove(guess)
      for tag in decisions[guess].dependents where decisions[tag].isActive {
        decisions[tag].isActive = false
        activeChoices.remove(decisions[tag].choice)
        let (overwrite, antiDependency) = edges(of: decisions[tag].choice)
        graph.remove(overwrite, tag: tag)
        graph.remove(antiDependency, tag: tag)
      }
      let alternative = decisions[guess].choice.reversed
      guard let obstacle = obstacle(to: alternative) else { return make(alternative, because: support) }
      support.formUnion(obstacle)
    }
    outcome = .impossible
  }

  /// Looks for a cycle that an anti-dependency would close, since later decisions can create one.
  private mutating func checkLooseEdges() {
    for edge in polygraph.looseEdges {
      guard takeStep() else { return }
      if let support = obstacle(to: edge) { backtrack(from: support) }
    }
    for tag in decisions.indices where decisions[tag].isActive {
      guard takeStep() else { return }
      if let support = obstacle(to: edges(of: decisions[tag].choice).antiDependency) {
        backtrack(from: support.union(decisions[tag].support))
      }
    }
  }
}
