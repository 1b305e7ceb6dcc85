import Engine

/// A `do` fence: the moves that the learner may make, when it's their turn, and how their run is set up.
package struct Activity: Equatable, Sendable {
  /// A ready-made move, such as a request, a clock's jump or one value of a setting.
  package struct Offer: Equatable, Sendable {
    package var command: Command
    /// What the action bar calls the move, or nil for its usual name.
    package var label: String?
    /// A request's key, or nil to take one from its label.
    package var key: Character?
  }

  /// What `allow:` lists. An empty list allows everything.
  package var permissions: [Permission] = []
  /// The inverses that don't come with their moves, such as `restart` if crashed nodes stay down.
  package var forbiddenRepairs: [Command.Kind] = []
  /// The names of the settings that `set` may change. An empty list allows all of them.
  package var allowedSettings: [String] = []
  package var offers: [Offer] = []
  /// The moments at which the run waits for a move, or nil for those that suit the allowed commands.
  var turnRules: [TurnRule]?
  /// How long an attempt may go on after its last move, or nil for twice as long as the solution takes.
  var patience: Duration?
  /// The name of a fresh run from the start of the scenario, or nil to continue the current run.
  package var newRunName: String?
  /// The `set` commands to apply at the start of the fresh run.
  package var settings: [Command] = []
  /// Scripted commands added to the fresh run only, such as a steady stream of client requests.
  package var workload: [Timed<Command>] = []
  /// What the page says instead of listing `settings` and the script.
  var given: String?
  /// Whether the task is to find a fault, which the story of a run would give away.
  var hidesStory = false
  /// Whether the clock is already running when the page opens.
  package var startsPlaying = false
  /// The moment at which the fresh run opens. The learner can look at what came before, but not change it.
  package var start = Instant.zero
  /// How many moves the learner may make, not counting their inverses, or nil if there's no limit.
  package var maxMoves: Int?
  /// The seed of the fresh run, if an assignment has replaced the scenario's.
  var seed: UInt64?

  /// Whether the learner can change the run, as opposed to only looking at it or answering questions.
  package var hasMoves: Bool { Command.Kind.allCases.contains(where: permits) }

  /// Whether the learner changes settings and has nothing to select, which leaves the arrow keys free.
  package var isAboutSettings: Bool {
    permits(.set) && permittedKinds.allSatisfy([Command.Kind.set, .request].contains)
  }

  /// Whether `settings:` names few enough settings for all of them to stay in view.
  package var hasChosenSettings: Bool { permits(.set) && (1...6).contains(allowedSettings.count) }

  /// Returns the values that a setting's control offers, in order.
  package func choices(of setting: ParameterSchema, including values: [Value] = []) -> [Value] {
    let presets = offers.compactMap {
      if case .set(setting.name, let value) = $0.command { value } else { nil }
    }
    return SettingScale.stops(of: setting, presets: presets, including: values)
  }

  /// The kinds of command that `allow:` covers.
  package var permittedKinds: [Command.Kind] { Command.Kind.allCases.filter(permits) }

  /// The kinds of command that `allow:` spells out, in its order.
  package var listedKinds: [Command.Kind] {
    permissions.compactMap { if case .command(let kind) = $0 { kind } else { nil } }
  }

  /// Whether `allow:` lists a way of looking at the run, which the goal may depend on.
  var asksToLook: Bool { permissions.contains { if case .view = $0 { true } else { false } } }

  /// Whether a move can leave its inverse to be made, which keeps the turn going even with no moves left.
  var hasReversibleMoves: Bool {
    let pairs: [(move: Command.Kind, inverse: Command.Kind)] = [
      (.crash, .restart), (.freeze, .thaw), (.isolate, .heal), (.cut, .restore), (.clog, .heal),
      (.link, .heal),
      (.hold, .release), (.slow, .slow),
    ]
    return pairs.contains { permits($0.move) && !forbiddenRepairs.contains($0.inverse) }
  }

  /// Whether there are moves for which a node has to be selected.
  package var hasNodeFaults: Bool {
    [MoveKey.crash, .freeze, .slow, .clock, .links].flatMap(\.kinds).contains(where: permits)
  }

  package func permits(_ permission: Permission) -> Bool {
    permissions.isEmpty || permissions.contains(permission)
  }

  /// Whether `allow:` covers a command. Allowing `partition` also allows `isolate`, which creates one.
  package func permits(_ kind: Command.Kind) -> Bool {
    permits(.command(kind)) || kind == .isolate && permits(.command(.partition))
  }

  package func permitsSetting(_ name: String) -> Bool {
    permits(.set) && (allowedSettings.isEmpty || allowedSettings.contains(name))
  }

  /// Returns the author's words for a move, if there are any.
  package func label(of command: Command) -> String? { offers.first { $0.command == command }?.label }

  /// Returns why the rules forbid a move after the learner's earlier ones, or nil if they allow it.
  ///
  /// - Parameter script: The run's own commands.
  package func refusal(
    of move: Timed<Command>, after earlierMoves: [Timed<Command>], script: [Timed<Command>],
    in network: any NetworkSource
  ) -> MoveRefusal? {
    if move.position.instant < start { return .tooEarly(start: start) }
    let cost = MoveCost(of: earlierMoves + [move], in: network)
    let undoesCut = cost.lastRepaired.contains { $0.kind == .cut }
    let undoesLink = cost.lastRepaired.contains { $0.kind == .link }
    if forbiddenRepairs.contains(move.content.kind) || undoesCut && forbiddenRepairs.contains(.restore)
      || undoesLink && forbiddenRepairs.contains(.heal)
    {
      return .permanent
    }
    guard cost.lastRepaired.isEmpty else {
      if permits(move.content.kind) { return nil }
      return move.repairsNetwork(brokenBy: script, after: earlierMoves, in: network) ? .repairsPuzzle : nil
    }
    if let refusal = refusal(ofFirst: move.content) { return refusal }
    return maxMoves.flatMap { cost.total > $0 ? .outOfMoves(limit: $0) : nil }
  }

  /// Returns why the rules forbid a command as the learner's first move, or nil if they allow it.
  package func refusal(ofFirst command: Command) -> MoveRefusal? {
    if forbiddenRepairs.contains(command.kind) { return .permanent }
    guard permits(command.kind) else {
      return .notAllowed(allowed: listedKinds)
    }
    var offLimits: MoveRefusal {
      .offLimits(offered: offers.filter { $0.command.kind == command.kind }.compactMap(\.label))
    }
    if case .fault(let fault) = command, isOffLimits(fault) { return offLimits }
    switch command {
    case .call(let sender, _) where !offeredSenders.isEmpty && !offeredSenders.contains(sender):
      if !permissions.isEmpty { return offLimits }
    case .set(let name, _) where !permitsSetting(name): return .fixedSetting(allowed: allowedSettings)
    case .fault(.crash(_, .wipe)) where !permits(.wipe): return .diskDamage
    // Losing the last write can undo any acknowledgment, which would make most goals trivial.
    case .fault(.crash(_, .unsynced)), .fault(.crash(_, .torn)):
      if !permissions.isEmpty { return .diskDamage }
    case .fault(.freeze(_, for: _?)) where forbiddenRepairs.contains(.thaw): return .permanent
    default: break
    }
    return nil
  }

  /// The nodes and clients whose requests the step offers. The learner can't act for anyone else.
  private var offeredSenders: [NodeID] {
    offers.compactMap { if case .call(let sender, _) = $0.command { sender } else { nil } }
  }

  /// Returns whether the step offers this kind of fault, but only for other nodes or links.
  private func isOffLimits(_ fault: Fault) -> Bool {
    let targets = offeredFaults(of: fault.kind)?.map { Set($0.endpoints) }
    return targets?.contains(Set(fault.endpoints)) == false
  }

  /// Returns the step's offers of one kind of fault, or nil if it has none, so that the usual ones apply.
  func offeredFaults(of kind: Command.Kind) -> [Fault]? {
    let faults = offers.compactMap { offer in
      if case .fault(let fault) = offer.command, fault.kind == kind { fault } else { nil }
    }
    return faults.isEmpty ? nil : faults
  }
}

extension Timed<Command> {
  /// Returns whether this move would undo any of what a script has done to the network by then.
  fileprivate func repairsNetwork(brokenBy script: [Self], after moves: [Self], in network: any NetworkSource)
    -> Bool
  {
    guard case .fault(let repair) = content, [.heal, .restore].contains(repair.kind) else { return false }
    var ledger = FaultLedger()
    let history = (script + moves).enumerated().sorted { $0.element.position < $1.element.position }
    for (index, line) in history where line.position.instant <= position.instant {
      // The links that a run starts with are what a heal goes back to.
      guard case .fault(let fault) = line.content, fault.kind != .link || line.position.instant > .zero else {
        continue
      }
      ledger.record(fault, as: index, at: line.position.instant, in: network)
    }
    let own = history.count
    ledger.record(repair, as: own, at: position.instant, in: network)
    // A partition that the learner has replaced with their own is already over.
    return ledger.entries.contains {
      $0.move < script.count && $0.repairs.contains(own) && [nil, own].contains($0.endingMove)
    }
  }
}

/// What some moves count for against a step's limit, where ending your own fault is free.
struct MoveCost {
  private(set) var total: Int

  /// The faults that the last move ended, if it's a repair.
  private(set) var lastRepaired: [Command] = []

  init(of moves: [Timed<Command>], in network: any NetworkSource) {
    total = moves.moveCount
    var ledger = FaultLedger()
    for (index, move) in moves.enumerated() {
      lastRepaired = []
      guard case .fault(let fault) = move.content else { continue }
      // A timed freeze counts as two moves, and the second is its thaw.
      if case .freeze(_, for: _?) = fault { total -= 1 }
      guard ledger.record(fault, as: index, at: move.position.instant, in: network) else { continue }
      // If repairing part of a fault were free, cutting every link would buy any network for one move.
      lastRepaired = ledger.entries.filter { $0.endingMove == index }.map { moves[$0.move].content }
      if !lastRepaired.isEmpty { total -= 1 }
    }
  }
}
