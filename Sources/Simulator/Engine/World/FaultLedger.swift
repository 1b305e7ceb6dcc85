/// Pairs each lasting fault with the moves that repair it. Puzzles, the timeline and stories all go by this.
///
/// One heal can repair several faults, and a fault on several links can take several repairs.
package struct FaultLedger: Equatable, Sendable {
  /// A fault that lasts, unlike a dropped message. Moves go by the numbers that were passed to `record`.
  package struct Entry: Equatable, Sendable {
    package let move: Int

    /// The moves that undid some or all of it. If another fault replaced it, they share their repairs.
    package fileprivate(set) var repairs: [Int] = []

    /// When it ends, or nil if nothing ends it. A timed fault can end after the run does.
    package fileprivate(set) var end: Instant?

    /// The repair that ended it, or the fault that replaced it. It's nil if the fault ran its course.
    package fileprivate(set) var endingMove: Int?

    fileprivate var active: Set<Effect>

    /// The active effects, and those that another fault has taken over.
    fileprivate var unrepaired: Set<Effect>
  }

  /// One thing that a fault does to a node, a message, or one direction of a link.
  fileprivate enum Effect: Hashable {
    enum Quality { case delay, loss, duplication, reordering }

    case down(NodeID), frozen(NodeID), slow(NodeID), drifting(NodeID), offset(NodeID)
    case held(MessageName)
    case partitioned
    case cut(NodeID, NodeID, kind: String?), clogged(NodeID, NodeID), degraded(NodeID, NodeID, Quality)

    var isOfNetwork: Bool {
      switch self {
      case .partitioned, .cut, .clogged, .degraded: true
      case .down, .frozen, .slow, .drifting, .offset, .held: false
      }
    }
  }

  /// The faults, oldest first.
  package private(set) var entries: ChunkedArray<Entry> = ChunkedArray()

  /// The indices of the entries that have something left to repair.
  private var open: [Int] = []

  private var lastMove: Int?

  package init() {}

  /// How many of the first entries no later move can change.
  var settledCount: Int { open.first ?? entries.count }

  /// Compares two ledgers of the same run, without going through their entries.
  package static func == (a: FaultLedger, b: FaultLedger) -> Bool { a.lastMove == b.lastMove }

  /// Records the next move, and returns whether it's a repair, as opposed to a fault.
  ///
  /// - Parameter network: Any moment of the run. It says what's normal for each link.
  @discardableResult
  package mutating func record(_ fault: Fault, as move: Int, at time: Instant, in network: any NetworkSource)
    -> Bool
  {
    lastMove = move
    open = open.filter { entries[$0].isOpen(at: time) }
    let change = Change(fault, in: network)
    var isRepair = fault.kind.isRepair
    for index in open where entries[index].unrepaired.contains(where: change.ends) {
      var entry = entries[index]
      entry.active = entry.active.filter { !change.ends($0) }
      entry.unrepaired = entry.unrepaired.filter { !change.ends($0) || change.effects.contains($0) }
      if change.effects.isEmpty {
        entry.repairs.append(move)
        isRepair = true
      }
      if entry.active.isEmpty, entry.endingMove == nil {
        entry.end = time
        entry.endingMove = move
      }
      entries[index] = entry
    }
    guard !change.effects.isEmpty else { return isRepair }
    open.append(entries.count)
    let end = change.length.map { time + $0 }
    entries.append(Entry(move: move, end: end, active: change.effects, unrepaired: change.effects))
    return false
  }
}

extension FaultLedger.Entry {
  fileprivate func isOpen(at time: Instant) -> Bool {
    let hasExpired = endingMove == nil && (end ?? time) < time
    return !unrepaired.isEmpty && !hasExpired
  }
}

extension FaultLedger {
  /// What a move begins, and what it ends or replaces.
  private struct Change {
    var effects: Set<Effect> = []
    var length: Duration?
    private var replaced: Set<Effect> = []
    private var isHeal = false

    init(_ fault: Fault, in network: any NetworkSource) {
      switch fault {
      case .crash(let node, _): (effects, replaced) = ([.down(node)], [.frozen(node)])
      case .restart(let node): replaced = [.down(node)]
      case .freeze(let node, let length): (effects, self.length) = ([.frozen(node)], length)
      case .thaw(let node): replaced = [.frozen(node)]
      case .slow(let node, let factor): set(.slow(node), to: factor, normally: 1)
      case .clock(let node, let jump, let drift):
        // To the node, a jump back to the right time is another jump.
        if jump ?? .zero != .zero { effects = [.offset(node)] }
        set(.drifting(node), to: drift, normally: 0)
      case .hold(let message): effects = [.held(message)]
      case .release(let message): replaced = [.held(message)]
      case .partition: (effects, replaced) = ([.partitioned], [.partitioned])
      case .isolate: effects = [.partitioned]
      case .cut(let links, let kind):
        effects = Set(links.directions(in: network.roster).map { .cut($0, $1, kind: kind) })
      case .restore(let links, let kind):
        replaced = Set(links.directions(in: network.roster).map { .cut($0, $1, kind: kind) })
      case .clog(let links, let length):
        replaced = Set(links.directions(in: network.roster).map { .clogged($0, $1) })
        if length > .zero {
          effects = replaced
          self.length = length
        }
      case .link(let links, let change):
        for (from, to) in links.directions(in: network.roster) {
          let link = network.link(from: from, to: to)
          set(.degraded(from, to, .delay), to: change.delay?.typical, normally: link.defaultDelay.typical)
          set(.degraded(from, to, .loss), to: change.lossPPM, normally: link.defaultLossPPM)
          set(.degraded(from, to, .duplication), to: change.duplicatePPM, normally: 0)
          set(.degraded(from, to, .reordering), to: change.reorderPPM, normally: 0)
        }
      case .heal: isHeal = true
      case .fire, .drop, .duplicate, .deliver, .corrupt: break
      }
    }

    private mutating func set<Level: Equatable>(_ effect: Effect, to level: Level?, normally normal: Level) {
      guard let level else { return }
      replaced.insert(effect)
      if level != normal { effects.insert(effect) }
    }

    func ends(_ effect: Effect) -> Bool {
      // Restoring a link without naming a kind of message unblocks every kind.
      if case .cut(let from, let to, _) = effect, replaced.contains(.cut(from, to, kind: nil)) { return true }
      return replaced.contains(effect) || isHeal && effect.isOfNetwork
    }
  }
}
