import Engine

/// What became of a message, and which move was responsible. A `FaultHistory` works it out.
public struct MessageFate: Equatable, Sendable {
  /// If several apply, it's the first of them.
  public enum Kind: Hashable, Sendable {
    case lost(LossReason)
    /// It hasn't been received, and something is keeping it.
    case waiting(Holdup)
    case inTransit
    case altered
    case duplicated
    /// It was received, but something kept it for a while.
    case delayed(Holdup)
    case delivered
  }

  /// What can keep a message without losing it.
  public enum Holdup: Hashable, Sendable {
    case frozenReceiver, busyReceiver, hold, clog, slowLink, manualDelivery
  }

  public let kind: Kind

  /// The record of the fault that did this. It's nil if none did, as on a link that has always been lossy.
  public let move: TraceEntry?

  init(_ kind: Kind, by move: TraceEntry? = nil) {
    self.kind = kind
    self.move = move
  }
}

/// The faults of a run so far, for finding out what they did to its messages.
///
/// The trace says how a message ended, and this finds the move that set that up. It names a move only if the
/// message ran into it, and never one that was merely in force.
public struct FaultHistory {
  private let world: any WorldView
  /// The faults and repairs that were accepted, oldest first.
  private let moves: [TraceEntry]
  private let outages: [FaultPeriod]

  /// - Complexity: O(n), where n is the number of commands, not counting a background workload's requests.
  public init(_ world: any WorldView) {
    self.world = world
    let log: FaultLog = RunMemo.consult("faults", blank: FaultLog()) { log in
      log.update(to: world)
      return log
    }
    moves = log.moves
    outages = log.outages
  }

  /// Returns what has become of a message so far.
  ///
  /// - Precondition: If the message has ended, `transit` has that ending.
  public func fate(of transit: Transit) -> MessageFate {
    guard let ending = transit.ending else { return fate(ofUndelivered: transit) }
    let name = transit.name
    if let reason = ending.lossReason {
      return MessageFate(.lost(reason), by: cause(of: reason, for: name, before: ending.index))
    }
    if let move = lastMove(before: ending.index, where: { $0 == .corrupt(name) }) {
      return MessageFate(.altered, by: move)
    }
    if name.copy != nil {
      return MessageFate(.duplicated, by: duplication(of: transit, before: ending.index))
    }
    return delay(of: transit, receivedAt: ending) ?? MessageFate(.delivered)
  }

  /// Returns whether the move behind a fate would do the same to a message that was sent now.
  func isStillInForce(_ fate: MessageFate, for name: MessageName) -> Bool {
    let link = world.link(from: name.from, to: name.to)
    let now = world.traceCount
    return switch fate.kind {
    case .lost(.receiverDown), .lost(.receiverCrashed):
      outages(of: name.to, during: now...now).contains { $0.kind == .down && $0.cause == fate.move }
    case .lost(.dropped), .lost(.corrupted): false
    case .lost(let reason): cause(of: reason, for: name, before: now) == fate.move
    case .waiting(.slowLink), .delayed(.slowLink): setting(\.delay, for: name, before: now)?.move == fate.move
    case .waiting(.busyReceiver), .delayed(.busyReceiver): slowdown(of: name.to, before: now) == fate.move
    case .waiting(.clog): link.cloggedUntil != nil
    case .waiting(.frozenReceiver): true
    default: false
    }
  }

  /// Returns the crashes and freezes of a node that were in force at any point between two records.
  package func outages(of node: NodeID, during records: ClosedRange<Int>) -> [FaultPeriod] {
    outages.filter {
      $0.node == node && $0.cause.index <= records.upperBound && $0.endIndex ?? .max > records.lowerBound
    }
  }

  // MARK: Losses

  private func cause(of reason: LossReason, for name: MessageName, before record: Int) -> TraceEntry? {
    switch reason {
    case .partition: return partition(separating: name, before: record)
    case .cut: return cut(blocking: name, kind: nil, before: record)
    case .messageKindCut: return cut(blocking: name, kind: name.kind, before: record)
    case .dropped: return lastMove(before: record) { $0 == .drop(name) }
    case .corrupted: return lastMove(before: record) { $0 == .corrupt(name) || $0 == .corrupt(name.original) }
    case .receiverDown, .receiverCrashed:
      return lastMove(before: record) { if case .crash(name.to, _) = $0 { true } else { false } }
    case .random:
      let usualLoss = world.link(from: name.from, to: name.to).defaultLossPPM
      guard let (move, loss) = setting(\.lossPPM, for: name, before: record) else { return nil }
      return loss > usualLoss ? move : nil
    }
  }

  /// Returns the partition since which the message's ends have been apart, though later ones may have moved
  /// other nodes.
  private func partition(separating name: MessageName, before record: Int) -> TraceEntry? {
    var cause: TraceEntry?
    for move in networkMoves(before: record).reversed() {
      guard case .partition(let sides) = move.fault else { continue }
      if sides.contains(where: { $0.contains(name.from) && $0.contains(name.to) }) { break }
      cause = move
    }
    return cause
  }

  /// Returns the first cut since the link was last restored. Cutting it again changes nothing.
  private func cut(blocking name: MessageName, kind: String?, before record: Int) -> TraceEntry? {
    var cause: TraceEntry?
    for move in networkMoves(before: record).reversed() {
      switch move.fault {
      case .restore(let links, nil) where contains(links, name): return cause
      case .restore(let links, kind) where contains(links, name): return cause
      case .cut(let links, kind) where contains(links, name): cause = move
      default: continue
      }
    }
    return cause
  }

  // MARK: Delays and duplicates

  private func fate(ofUndelivered transit: Transit) -> MessageFate {
    let now = world.traceCount
    guard let message = transit.inFlight else {
      let freeze = outages(of: transit.name.to, during: now...now).last
      if let freeze { return MessageFate(.waiting(.frozenReceiver), by: freeze.cause) }
      return MessageFate(.waiting(.busyReceiver), by: slowdown(of: transit.name.to, before: now))
    }
    if message.isAwaitingDelivery { return MessageFate(.waiting(.manualDelivery)) }
    if message.isClogged { return MessageFate(.waiting(.clog), by: clog(stalling: transit)) }
    if message.isHeld {
      return MessageFate(.waiting(.hold), by: lastMove(before: now) { $0 == .hold(transit.name) })
    }
    return slowLink(for: transit).map { MessageFate(.waiting(.slowLink), by: $0.move) }
      ?? MessageFate(.inTransit)
  }

  /// Returns the last thing that kept a message, if anything did.
  private func delay(of transit: Transit, receivedAt arrival: TraceEvent) -> MessageFate? {
    let name = transit.name
    let slowLink = slowLink(for: transit)
    let hold = lastMove(before: arrival.index) { $0 == .hold(name) }
    let clog = clog(stalling: transit)
    // The trace doesn't say when a message joined a frozen node's queue, only when it was taken from there.
    let latestArrival = transit.start + (slowLink?.delay ?? usualDelay(of: name)).longest
    let freeze = outages(of: name.to, during: transit.sendIndex...arrival.index).last { outage in
      guard outage.kind == .frozen, let thaw = outage.end, thaw > outage.start else { return false }
      return thaw > latestArrival && (thaw == arrival.time || hold == nil && clog == nil)
    }
    if let freeze { return MessageFate(.delayed(.frozenReceiver), by: freeze.cause) }
    if let hold { return MessageFate(.delayed(.hold), by: hold) }
    if let clog { return MessageFate(.delayed(.clog), by: clog) }
    if let slowLink { return MessageFate(.delayed(.slowLink), by: slowLink.move) }
    return slowdown(of: name.to, before: arrival.index).map { MessageFate(.delayed(.busyReceiver), by: $0) }
  }

  /// Returns the move that slowed a message's link, if the message takes longer than it would have.
  private func slowLink(for transit: Transit) -> (move: TraceEntry, delay: Delay)? {
    let usual = usualDelay(of: transit.name)
    guard let (move, delay) = setting(\.delay, for: transit.name, before: transit.sendIndex),
      delay.typical > usual.typical, let end = transit.end, end - transit.start > usual.longest
    else { return nil }
    return (move, delay)
  }

  private func clog(stalling transit: Transit) -> TraceEntry? {
    for move in networkMoves(before: transit.sendIndex).reversed() {
      guard case .clog(let links, let length) = move.fault, contains(links, transit.name) else { continue }
      return move.time + length > transit.start ? move : nil
    }
    return nil
  }

  func slowdown(of node: NodeID, before record: Int) -> TraceEntry? {
    let move = lastMove(before: record) { if case .slow(node, _) = $0 { true } else { false } }
    return move?.fault == .slow(node, times: 1) ? nil : move
  }

  private func duplication(of transit: Transit, before record: Int) -> TraceEntry? {
    let original = transit.name.original
    let byHand = lastMove(before: record) {
      if case .duplicate(let name) = $0 { name.original == original } else { false }
    }
    return byHand ?? setting(\.duplicatePPM, for: original, before: transit.sendIndex)?.move
  }

  // MARK: Searching the moves

  private func lastMove(before record: Int, where matches: (Fault) -> Bool) -> TraceEntry? {
    moves.last { $0.index < record && $0.fault.map(matches) == true }
  }

  /// Returns the moves between the last heal and a record.
  private func networkMoves(before record: Int) -> ArraySlice<TraceEntry> {
    let earlier = moves[..<moves.partitioningIndex { $0.index >= record }]
    return earlier[(earlier.lastIndex { $0.fault == .heal }.map { $0 + 1 } ?? 0)...]
  }

  /// Returns the last move that set one of the qualities of a message's link, and what it set it to.
  private func setting<Level>(
    _ quality: KeyPath<LinkChange, Level?>, for name: MessageName, before record: Int
  )
    -> (move: TraceEntry, level: Level)?
  {
    let roster = world.roster
    let isLocal = roster.nearestNode(to: name.from) == name.to || roster.nearestNode(to: name.to) == name.from
    for move in networkMoves(before: record).reversed() {
      guard case .link(let links, let change) = move.fault, let level = change[keyPath: quality] else {
        continue
      }
      // Unlike a cut, a change to all links also applies between clients and the nodes that they aren't near.
      if links == .all ? !isLocal : contains(links, name) { return (move, level) }
    }
    return nil
  }

  private func contains(_ links: LinkSet, _ name: MessageName) -> Bool {
    switch links {
    case .one(let from, let to): (from, to) == (name.from, name.to)
    case .both(let first, let second): Set([first, second]) == [name.from, name.to]
    case .all: !world.roster.isClient(name.from) && !world.roster.isClient(name.to)
    }
  }

  private func usualDelay(of name: MessageName) -> Delay {
    world.link(from: name.from, to: name.to).defaultDelay
  }
}

/// The faults among a run's landmarks, each of which is read only once.
private struct FaultLog: Sendable {
  private(set) var moves: [TraceEntry] = []
  private(set) var outages: [FaultPeriod] = []
  private var landmarkCount: Int = 0
  /// The outages that began before this record are final.
  private var settledIndex: Int = 0
  private var tracker: FaultPeriodTracker = FaultPeriodTracker()

  mutating func update(to world: any WorldView) {
    if world.landmarkCount < landmarkCount {
      settledIndex = 0
      moves.removeAll { $0.index >= world.traceCount }
      landmarkCount = world.landmarkCount
      tracker = FaultPeriodTracker()
      for move in moves { tracker.record(move, of: world) }
    }
    let newMoves = (landmarkCount..<world.landmarkCount).map {
      world.traceView(world.traceIndex(ofLandmark: $0))
    }
    .filter { $0.fault != nil && !world.isRefused($0) }
    moves += newMoves
    for move in newMoves { tracker.record(move, of: world) }
    landmarkCount = world.landmarkCount
    // A timed freeze ends without a move, so the recent outages can change even if there's none.
    outages.removeSubrange(outages.partitioningIndex { $0.cause.index >= settledIndex }...)
    outages += world.outages(among: tracker.periods(since: settledIndex))
    settledIndex = tracker.settledIndex
  }
}

extension Delay {
  /// The longest that a message takes, or for a distribution with a tail, the longest that's unremarkable.
  fileprivate var longest: Duration {
    switch self {
    case .constant(let delay), .uniform(_, let delay): .microseconds(delay)
    case .jitter(let base, let spread): .microseconds(base + spread)
    case .exponential, .logNormal, .pareto: .microseconds(typical * 5)
    }
  }
}
