import Engine

/// Checks linearizability while the history grows: it keeps every configuration in which the
/// object may be now.
///
/// An operation takes effect as late as possible, only when a response needs it. For an operation that
/// changes nothing, it is enough to know the states since its invocation. The history is linearizable as long
/// as one configuration is left. The response that leaves none makes it impossible.
/// Source: the just-in-time linearization of Lowe, Testing for Linearizability, CCPE 2017, section 4.
struct Frontier<M: Model>: Sendable {
  /// A configuration: a possible state, and the open operations that have taken effect on the way to it.
  private struct Configuration: Hashable {
    var state: Value
    /// The operations that have taken effect but have no response yet, in the order of their numbers.
    var happened: [Happened] = []
    /// The operations that will never get a response and have taken effect.
    var lost: [Int] = []
    /// The open operations that change nothing, each with the states since its invocation.
    var seen: [Seen] = []

    mutating func enter(_ state: Value) {
      self.state = state
      for index in seen.indices { seen[index].states.insert(state) }
    }
    mutating func lose(_ call: Int) { lost.insert(call, at: lost.partitioningIndex { $0 > call }) }
    /// Whether every continuation of the other configuration is also possible from this one.
    func covers(_ other: Configuration) -> Bool {
      state == other.state && happened == other.happened && lost.count <= other.lost.count
        && lost.allSatisfy(other.lost.contains)
        && zip(seen, other.seen).allSatisfy { $0.states.isSuperset(of: $1.states) }
    }
  }
  private struct Happened: Hashable {
    var call: Int
    /// The state before the operation; nil when the response does not depend on it.
    var found: Value?
  }
  private struct Seen: Hashable {
    var call: Int
    var states: Set<Value>
  }
  private struct Open: Hashable {
    var call: Int
    var action: M.Action
    /// Whether the response will add no information.
    var isKnown: Bool
    var isLost = false
  }

  private(set) var verdict = Verdict.ok
  let model: M
  private var configurations: [Configuration]
  /// The operations that change something and have no response.
  private var open: [Open] = []
  /// The maximum number of configurations that are kept. If there are more, the verdict is `unknown`.
  private static var mostConfigurations: Int { 2_048 }

  init(_ model: M) {
    self.model = model
    configurations = [Configuration(state: model.initial)]
  }

  /// Records the invocation of an operation.
  ///
  /// - Parameters:
  ///   - action: its effect, as far as it is known before the response; nil when the operation
  ///     changes nothing.
  ///   - isKnown: whether the response will certainly match `action`.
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

  /// Records the response of an operation, which has taken effect with this action. nil means that the
  /// response cannot affect the order.
  mutating func end(_ call: Int, _ action: M.Action?) {
    guard verdict == .ok else { return }
    open.removeAll { $0.call == call }
    guard let action else { return settle(on: configurations.map { without(call, $0) }) }
    var next: [Configuration] = []
    for configuration in configurations {
      if let index = configuration.happened.firstIndex(where: { $0.call == call }) {
        let fits = configuration.happened[index].found.map { model.step($0, action) != nil } ?? true
        if fits { next.append(without(call, configuration)) }
      } else if let seen = configuration.seen.first(where: { $0.call == call }) {
        if seen.states.contains(where: { model.step($0, action) != nil }) {
          next.append(without(call, configuration))
        } else if !explore(without(call, configuration), action, endsThere: true, &next) {
          verdict = .unknown
        }
      } else if !explore(configuration, action, endsThere: false, &next) {
        verdict = .unknown
      }
      if next.count > Self.mostConfigurations { verdict = .unknown }
      if verdict == .unknown { return }
    }
    settle(on: next)
  }

  /// Records that an operation certainly did not take effect.
  mutating func fail(_ call: Int) {
    guard verdict == .ok else { return }
    open.removeAll { $0.call == call }
    settle(on: configurations.filter { !$0.happened.contains { $0.call == call } }.map { without(call, $0) })
  }

  /// Records that an operation will never get a response. It may take effect at any later time, or never.
  mutating func lose(_ call: Int) {
    guard verdict == .ok else { return }
    guard let place = open.firstIndex(where: { $0.call == call }) else {
      return settle(on: configurations.map { without(call, $0) })
    }
    open[place].isLost = true
    settle(
      on: configurations.map { configuration in
        guard configuration.happened.contains(where: { $0.call == call }) else { return configuration }
        var rest = without(call, configuration)
        rest.lose(call)
        return rest
      })
  }

  private func without(_ call: Int, _ configuration: Configuration) -> Configuration {
    var rest = configuration
    rest.happened.removeAll { $0.call == call }
    rest.seen.removeAll { $0.call == call }
    return rest
  }

  private mutating func settle(on next: [Configuration]) {
    configurations = Self.needed(next)
    if configurations.isEmpty { verdict = .notOk }
  }

  /// Adds to `next` every configuration in which some open operations take effect, and then this action does.
  /// Returns false when there are too many.
  /// - Parameter endsThere: the action changes nothing, so operations after it need not take effect yet.
  private func explore(
    _ start: Configuration, _ action: M.Action, endsThere: Bool, _ next: inout [Configuration]
  ) -> Bool {
    var frontier = [start]
    var known = Interner([start])
    while !frontier.isEmpty {
      var further: [Configuration] = []
      for configuration in frontier {
        if let state = model.step(configuration.state, action) {
          var after = configuration
          if !endsThere { after.enter(state) }
          next.append(after)
          if endsThere { continue }
        }
        for call in open {
          guard let after = letting(call, happenIn: configuration), known.insert(after) else { continue }
          further.append(after)
        }
      }
      if known.elements.count > Self.mostConfigurations { return false }
      frontier = Self.needed(further)
    }
    return true
  }

  private func letting(_ call: Open, happenIn configuration: Configuration) -> Configuration? {
    guard !configuration.lost.contains(call.call),
      !configuration.happened.contains(where: { $0.call == call.call }),
      let state = model.step(configuration.state, call.action)
    else { return nil }
    var after = configuration
    if call.isLost {
      if state == configuration.state { return nil }
      after.lose(call.call)
    } else {
      let happened = Happened(call: call.call, found: call.isKnown ? nil : configuration.state)
      after.happened.insert(happened, at: configuration.happened.partitioningIndex { $0.call > call.call })
    }
    after.enter(state)
    return after
  }

  /// Removes each configuration that another one covers.
  private static func needed(_ configurations: [Configuration]) -> [Configuration] {
    guard configurations.count > 1 else { return configurations }
    let different = Interner(configurations).elements
    guard different.count <= 256 else { return different }
    return different.filter { configuration in
      !different.contains { $0 != configuration && $0.covers(configuration) }
    }
  }
}

extension Frontier: Equatable where M: Equatable {}
extension Frontier: Hashable where M: Hashable {}
