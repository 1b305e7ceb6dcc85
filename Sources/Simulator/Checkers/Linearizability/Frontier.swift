import Engine
import OrderedCollections

/// Checks linearizability incrementally by tracking every configuration the object could currently be in.
///
/// A configuration is a possible state of the object, plus the pending operations that took effect to produce
/// that state. Operations are linearized as late as possible, only when a response requires it. For a
/// read-only operation, it's enough to remember the states seen since its invocation. The history is
/// linearizable as long as at least one configuration remains.
///
/// Source: just-in-time linearization, in Lowe, Testing for Linearizability, CCPE 2017, section 4.
struct Frontier: Equatable, Sendable {
  /// A possible state of the object, and the pending operations that were linearized to reach it.
  private struct Configuration: Hashable {
    var state: Value

    /// The operations that have been linearized but are still awaiting a response, sorted by call number.
    var linearizedCalls: [LinearizedCall] = []

    /// The timed-out operations that have been linearized, sorted by call number.
    var linearizedTimeouts: [Int] = []

    var pendingReads: [PendingRead] = []

    mutating func transition(to state: Value) {
      self.state = state
      for index in pendingReads.indices { pendingReads[index].states.insert(state) }
    }

    mutating func addLinearizedTimeout(_ call: Int) {
      linearizedTimeouts.insert(call, at: linearizedTimeouts.partitioningIndex { $0 > call })
    }

    /// Returns whether every continuation of `other` is also possible from this configuration.
    func subsumes(_ other: Configuration) -> Bool {
      state == other.state && linearizedCalls == other.linearizedCalls
        && linearizedTimeouts.count <= other.linearizedTimeouts.count
        && linearizedTimeouts.allSatisfy(other.linearizedTimeouts.contains)
        && zip(pendingReads, other.pendingReads).allSatisfy { $0.states.isSuperset(of: $1.states) }
    }
  }

  /// A state-changing operation that has taken effect but has no response yet.
  private struct LinearizedCall: Hashable {
    var call: Int

    /// The state just before the update, which its response is later checked against. Nil if the result was
    /// known in advance.
    var priorState: Value?
  }

  /// A pending read-only operation, and every state the object has been in since its invocation.
  private struct PendingRead: Hashable {
    var call: Int
    var states: Set<Value>
  }

  /// An update (an operation that can modify the state) that has no response yet.
  private struct PendingUpdate: Hashable {
    var call: Int
    var action: Register.Action

    /// Whether the result is known in advance, so the response will add no information.
    var isResultKnown: Bool

    var hasTimedOut = false
  }

  private(set) var verdict = Verdict.ok
  let model: Register
  private var configurations: [Configuration]
  private var pendingUpdates: [PendingUpdate] = []

  /// The maximum number of configurations to track. Beyond this, the verdict is `unknown`.
  private static var maxConfigurations: Int { 2_048 }

  /// With more configurations than this, the subsumption check is skipped, because it takes quadratic time.
  private static var maxConfigurationsToPrune: Int { 256 }

  init(_ model: Register) {
    self.model = model
    configurations = [Configuration(state: model.initial)]
  }

  /// Records an operation's invocation.
  ///
  /// - Parameters:
  ///   - action: The operation's effect, as far as it's known before the response, or nil if it's read-only.
  ///   - isResultKnown: Whether the response is certain to match `action`.
  mutating func recordInvocation(_ call: Int, _ action: Register.Action?, isResultKnown: Bool = false) {
    guard verdict == .ok else { return }
    if let action {
      pendingUpdates.append(PendingUpdate(call: call, action: action, isResultKnown: isResultKnown))
    } else {
      for index in configurations.indices {
        configurations[index].pendingReads.append(
          PendingRead(call: call, states: [configurations[index].state]))
      }
    }
  }

  /// Records an operation's response. `action` is the operation together with its result, or nil if the
  /// response doesn't constrain the order.
  mutating func recordResponse(_ call: Int, _ action: Register.Action?) {
    guard verdict == .ok else { return }
    pendingUpdates.removeAll { $0.call == call }
    guard let action else {
      advance(to: configurations.map { removing(call, from: $0) })
      return
    }
    var successors: [Configuration] = []
    for configuration in configurations {
      if let index = configuration.linearizedCalls.firstIndex(where: { $0.call == call }) {
        if let state = configuration.linearizedCalls[index].priorState, model.step(state, action) == nil {
          continue
        }
        successors.append(removing(call, from: configuration))
      } else if let read = configuration.pendingReads.first(where: { $0.call == call }) {
        if read.states.contains(where: { model.step($0, action) != nil }) {
          successors.append(removing(call, from: configuration))
        } else if !explore(
          from: removing(call, from: configuration), action, isReadOnly: true, into: &successors)
        {
          verdict = .unknown
        }
      } else if !explore(from: configuration, action, isReadOnly: false, into: &successors) {
        verdict = .unknown
      }
      if successors.count > Self.maxConfigurations { verdict = .unknown }
      if verdict == .unknown { return }
    }
    advance(to: successors)
  }

  /// Records that an operation definitely didn't take effect.
  mutating func recordFailure(_ call: Int) {
    guard verdict == .ok else { return }
    pendingUpdates.removeAll { $0.call == call }
    let survivors = configurations.filter { configuration in
      !configuration.linearizedCalls.contains { $0.call == call }
    }
    advance(to: survivors.map { removing(call, from: $0) })
  }

  /// Records that an operation will never get a response. It may take effect at any later time or not at all.
  mutating func recordTimeout(_ call: Int) {
    guard verdict == .ok else { return }
    guard let index = pendingUpdates.firstIndex(where: { $0.call == call }) else {
      advance(to: configurations.map { removing(call, from: $0) })
      return
    }
    pendingUpdates[index].hasTimedOut = true
    advance(
      to: configurations.map { configuration in
        guard configuration.linearizedCalls.contains(where: { $0.call == call }) else { return configuration }
        var result = removing(call, from: configuration)
        result.addLinearizedTimeout(call)
        return result
      })
  }

  private func removing(_ call: Int, from configuration: Configuration) -> Configuration {
    var result = configuration
    result.linearizedCalls.removeAll { $0.call == call }
    result.pendingReads.removeAll { $0.call == call }
    return result
  }

  private mutating func advance(to successors: [Configuration]) {
    configurations = Self.pruned(successors)
    if configurations.isEmpty { verdict = .notOk }
  }

  /// Appends to `successors` every configuration that results from linearizing some pending updates and then
  /// `action`.
  ///
  /// - Parameter isReadOnly: Whether `action` leaves the state unchanged. If so, a path ends as soon as the
  ///   action succeeds, since the remaining updates can be linearized later.
  /// - Returns: False if there are too many configurations.
  private func explore(
    from start: Configuration, _ action: Register.Action, isReadOnly: Bool,
    into successors: inout [Configuration]
  ) -> Bool {
    // Identical writes can swap places, so the others may as well come later. Trying every subset of them
    // took over 10 s for a burst of 200.
    let areAllAlike = pendingUpdates.allSatisfy { $0.isResultKnown && $0.action == action }
    let updates = areAllAlike ? [] : pendingUpdates
    var level = [start]
    var visited = OrderedSet([start])
    while !level.isEmpty {
      var nextLevel: [Configuration] = []
      for configuration in level {
        if let state = model.step(configuration.state, action) {
          var successor = configuration
          if !isReadOnly { successor.transition(to: state) }
          successors.append(successor)
          if isReadOnly { continue }
        }
        for update in updates {
          guard let successor = linearizing(update, in: configuration), visited.append(successor).inserted
          else {
            continue
          }
          nextLevel.append(successor)
        }
      }
      if visited.count > Self.maxConfigurations { return false }
      level = Self.pruned(nextLevel)
    }
    return true
  }

  /// Returns the configuration after a pending update takes effect, or nil if there's no point in trying it:
  /// it's impossible, it's already linearized, or it has timed out and wouldn't change the state.
  private func linearizing(_ update: PendingUpdate, in configuration: Configuration) -> Configuration? {
    guard !configuration.linearizedTimeouts.contains(update.call),
      !configuration.linearizedCalls.contains(where: { $0.call == update.call }),
      let state = model.step(configuration.state, update.action)
    else { return nil }
    var successor = configuration
    if update.hasTimedOut {
      if state == configuration.state { return nil }
      successor.addLinearizedTimeout(update.call)
    } else {
      let linearizedCall = LinearizedCall(
        call: update.call, priorState: update.isResultKnown ? nil : configuration.state)
      successor.linearizedCalls.insert(
        linearizedCall, at: configuration.linearizedCalls.partitioningIndex { $0.call > update.call })
    }
    successor.transition(to: state)
    return successor
  }

  /// Removes duplicates and, unless there are too many to compare, any configuration that another subsumes.
  private static func pruned(_ configurations: [Configuration]) -> [Configuration] {
    guard configurations.count > 1 else { return configurations }
    let distinctConfigurations = OrderedSet(configurations).elements
    guard distinctConfigurations.count <= maxConfigurationsToPrune else { return distinctConfigurations }
    return distinctConfigurations.filter { configuration in
      !distinctConfigurations.contains { $0 != configuration && $0.subsumes(configuration) }
    }
  }
}
