import Engine

/// Checks linearizability incrementally by tracking every configuration the object could currently be in.
///
/// Operations are linearized as late as possible, only when a response requires it. For a read-only
/// operation, it's enough to remember the states seen since its invocation. The history is linearizable as
/// long as at least one configuration remains.
///
/// Source: just-in-time linearization, in Lowe, Testing for Linearizability, CCPE 2017, section 4.
struct Frontier<M: Model>: Sendable {
  /// A possible state of the object, and the pending operations that were linearized to reach it.
  private struct Configuration: Hashable {
    var state: Value

    /// The operations that have been linearized but are still awaiting a response, sorted by call number.
    var happened: [Happened] = []

    /// The timed-out operations that have been linearized, sorted by call number.
    var lost: [Int] = []

    var seen: [Seen] = []

    mutating func enter(_ state: Value) {
      self.state = state
      for index in seen.indices { seen[index].states.insert(state) }
    }

    mutating func lose(_ call: Int) { lost.insert(call, at: lost.partitioningIndex { $0 > call }) }

    /// Returns whether every continuation of `other` is also possible from this configuration.
    func covers(_ other: Configuration) -> Bool {
      state == other.state && happened == other.happened && lost.count <= other.lost.count
        && lost.allSatisfy(other.lost.contains)
        && zip(seen, other.seen).allSatisfy { $0.states.isSuperset(of: $1.states) }
    }
  }

  /// An update that has taken effect but has no response yet.
  private struct Happened: Hashable {
    var call: Int

    /// The state just before the operation, or nil if its response doesn't depend on that state.
    var found: Value?
  }

  /// A pending read-only operation, and every state the object has been in since its invocation.
  private struct Seen: Hashable {
    var call: Int
    var states: Set<Value>
  }

  /// An operation that modifies the state and has no response yet.
  private struct Open: Hashable {
    var call: Int
    var action: M.Action

    /// Whether the result is known in advance, so the response will add no information.
    var isKnown: Bool

    var isLost = false
  }

  private(set) var verdict = Verdict.ok
  let model: M
  private var configurations: [Configuration]
  private var open: [Open] = []

  /// The maximum number of configurations to track. Beyond this, the verdict is `unknown`.
  private static var mostConfigurations: Int { 2_048 }

  /// The maximum number of configurations to check for subsumption, which takes quadratic time.
  private static var maxPrunedConfigurations: Int { 256 }

  init(_ model: M) {
    self.model = model
    configurations = [Configuration(state: model.initial)]
  }

  /// Records an operation's invocation.
  ///
  /// - Parameters:
  ///   - action: The operation's effect, as far as it's known before the response, or nil if it's read-only.
  ///   - isResultKnown: Whether the response is certain to match `action`.
  mutating func begin(_ call: Int, _ action: M.Action?, isKnown: Bool = false) {
    guard verdict == .ok else { return }
    if let action {
      open.append(Open(call: call, action: action, isKnown: isKnown))
    } else {
      for index in configurations.indices {
        configurations[index].seen.append(Seen(call: call, states: [configurations[index].state]))
      }
    }
  }

  /// Records a response, which means that the operation took effect as `action`. Pass nil if the response
  /// doesn't constrain the order.
  mutating func end(_ call: Int, _ action: M.Action?) {
    guard verdict == .ok else { return }
    open.removeAll { $0.call == call }
    guard let action else {
      settle(on: configurations.map { without(call, $0) })
      return
    }
    var successors: [Configuration] = []
    for configuration in configurations {
      if let index = configuration.happened.firstIndex(where: { $0.call == call }) {
        if let state = configuration.happened[index].found, model.step(state, action) == nil { continue }
        successors.append(without(call, configuration))
      } else if let read = configuration.seen.first(where: { $0.call == call }) {
        if read.states.contains(where: { model.step($0, action) != nil }) {
          successors.append(without(call, configuration))
        } else if !explore(without(call, configuration), action, endsThere: true, &successors) {
          verdict = .unknown
        }
      } else if !explore(configuration, action, endsThere: false, &successors) {
        verdict = .unknown
      }
      if successors.count > Self.mostConfigurations { verdict = .unknown }
      if verdict == .unknown { return }
    }
    settle(on: successors)
  }

  /// Records that an operation definitely didn't take effect.
  mutating func fail(_ call: Int) {
    guard verdict == .ok else { return }
    open.removeAll { $0.call == call }
    settle(on: configurations.filter { !$0.happened.contains { $0.call == call } }.map { without(call, $0) })
  }

  /// Records that an operation will never get a response. It may take effect at any later time or not at all.
  mutating func lose(_ call: Int) {
    guard verdict == .ok else { return }
    guard let index = open.firstIndex(where: { $0.call == call }) else {
      settle(on: configurations.map { without(call, $0) })
      return
    }
    open[index].isLost = true
    settle(
      on: configurations.map { configuration in
        guard configuration.happened.contains(where: { $0.call == call }) else { return configuration }
        var result = without(call, configuration)
        result.lose(call)
        return result
      })
  }

  private func without(_ call: Int, _ configuration: Configuration) -> Configuration {
    var result = configuration
    result.happened.removeAll { $0.call == call }
    result.seen.removeAll { $0.call == call }
    return result
  }

  private mutating func settle(on successors: [Configuration]) {
    configurations = Self.needed(successors)
    if configurations.isEmpty { verdict = .notOk }
  }

  /// Appends to `successors` every configuration that results from linearizing some pending updates and then
  /// `action`.
  ///
  /// - Parameter isReadOnly: Whether `action` leaves the state unchanged. If so, a path ends as soon as the
  ///   action succeeds, since the remaining updates can be linearized later.
  /// - Returns: False if there are too many configurations.
  private func explore(
    _ start: Configuration, _ action: M.Action, endsThere: Bool, _ successors: inout [Configuration]
  ) -> Bool {
    var level = [start]
    var visited = Interner([start])
    while !level.isEmpty {
      var nextLevel: [Configuration] = []
      for configuration in level {
        if let state = model.step(configuration.state, action) {
          var successor = configuration
          if !endsThere { successor.enter(state) }
          successors.append(successor)
          if endsThere { continue }
        }
        for update in open {
          guard let successor = letting(update, happenIn: configuration), visited.insert(successor) else {
            continue
          }
          nextLevel.append(successor)
        }
      }
      if visited.elements.count > Self.mostConfigurations { return false }
      level = Self.needed(nextLevel)
    }
    return true
  }

  /// Returns the configuration after a pending update takes effect, or nil if the update is impossible, is
  /// already linearized, or timed out and would change nothing.
  private func letting(_ update: Open, happenIn configuration: Configuration) -> Configuration? {
    guard !configuration.lost.contains(update.call),
      !configuration.happened.contains(where: { $0.call == update.call }),
      let state = model.step(configuration.state, update.action)
    else { return nil }
    var successor = configuration
    if update.isLost {
      if state == configuration.state { return nil }
      successor.lose(update.call)
    } else {
      let linearizedCall = Happened(call: update.call, found: update.isKnown ? nil : configuration.state)
      successor.happened.insert(
        linearizedCall, at: configuration.happened.partitioningIndex { $0.call > update.call })
    }
    successor.enter(state)
    return successor
  }

  /// Removes duplicates and any configuration that another one subsumes.
  private static func needed(_ configurations: [Configuration]) -> [Configuration] {
    guard configurations.count > 1 else { return configurations }
    let distinctConfigurations = Interner(configurations).elements
    guard distinctConfigurations.count <= maxPrunedConfigurations else { return distinctConfigurations }
    return distinctConfigurations.filter { configuration in
      !distinctConfigurations.contains { $0 != configuration && $0.covers(configuration) }
    }
  }
}

extension Frontier: Equatable where M: Equatable {}
extension Frontier: Hashable where M: Hashable {}
