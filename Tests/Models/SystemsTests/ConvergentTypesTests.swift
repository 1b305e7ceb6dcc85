import Engine
import Testing

@testable import Systems

/// Checks the convergence property of Shapiro et al. 2011: merging states in any order, any number of times,
/// gives the same result.
@Suite struct ConvergentTypesTests {
  private static let replicas = (0..<3).map(NodeID.init)

  /// Returns three replicas of a state after random independent changes and occasional merges.
  private func copies<State: Convergent>(
    of start: State, seed: UInt64, _ change: (inout State, NodeID, inout Random) -> Void
  ) -> [State] {
    var random = Random(seed: seed, stream: "changes")
    var copies = Self.replicas.map { _ in start }
    for _ in 0..<12 {
      let index = Int(random.below(3))
      change(&copies[index], Self.replicas[index], &random)
      if Int(random.below(3)) == 0 { copies[Int(random.below(3))].merge(copies[index]) }
    }
    return copies
  }

  private func merged<State: Convergent>(_ states: State...) -> State {
    var result = states[0]
    for state in states.dropFirst() { result.merge(state) }
    return result
  }

  private func checkLaws<State: Convergent>(
    of start: State, _ change: (inout State, NodeID, inout Random) -> Void
  ) {
    for seed in UInt64(0)..<200 {
      let states = copies(of: start, seed: seed, change)
      let a = states[0]
      let b = states[1]
      let c = states[2]
      #expect(merged(a, b) == merged(b, a), "commutative, seed \(seed)")
      #expect(merged(merged(a, b), c) == merged(a, merged(b, c)), "associative, seed \(seed)")
      #expect(merged(a, a) == a, "idempotent, seed \(seed)")
      // Neither order nor repetition matters.
      #expect(merged(c, a, c, b, a) == merged(b, c, a), "seed \(seed)")
    }
  }

  @Test func `merging is commutative, associative and idempotent for all types`() {
    checkLaws(of: GCounter(replicas: 3)) { counter, replica, _ in counter.increment(at: replica) }
    checkLaws(of: PNCounter(replicas: 3)) { counter, replica, random in
      if Int(random.below(2)) == 0 { counter.increment(at: replica) } else { counter.decrement(at: replica) }
    }
    checkLaws(of: LWWSet()) { set, replica, random in
      // Use few distinct times and items, to provoke ties.
      let time = Instant(microseconds: Int64(Int(random.below(4))))
      let item = ["milk", "bread"][Int(random.below(2))]
      set.apply(.init(item: item, time: time, node: replica, isPresent: Int(random.below(2)) == 0))
    }
    checkLaws(of: ORSet()) { set, replica, random in
      let item = ["milk", "bread"][Int(random.below(2))]
      if Int(random.below(3)) > 0 { set.add(item, at: replica) } else { set.remove(item) }
    }
  }

  @Test func `an or-set keeps an item that is added while another replica removes it`() {
    var first = ORSet()
    first.add("milk", at: NodeID(0))
    var second = first
    first.remove("milk")
    second.add("milk", at: NodeID(1))
    #expect(merged(first, second).items == ["milk"])
    // A removal that has observed both additions removes the item.
    var both = merged(first, second)
    both.remove("milk")
    #expect(merged(second, both).items.isEmpty)
  }

  @Test func `in an lww-set, the later timestamp wins and the node ID breaks ties`() {
    func change(_ time: Int64, _ node: Int, _ isPresent: Bool) -> LWWSet.Change {
      .init(item: "milk", time: Instant(microseconds: time), node: NodeID(node), isPresent: isPresent)
    }
    for (first, second, items) in [
      (change(5, 0, true), change(4, 1, false), ["milk"]), (change(5, 0, true), change(5, 1, false), []),
    ] {
      var set = LWWSet()
      set.apply(first)
      set.apply(second)
      #expect(set.items == items)
    }
  }

  @Test func `a pn-counter equals increments minus decrements, and can go negative`() {
    var first = PNCounter(replicas: 3)
    first.increment(at: NodeID(0))
    var second = first
    first.decrement(at: NodeID(0))
    second.decrement(at: NodeID(1))
    #expect(merged(first, second).value == -1)
  }
}
