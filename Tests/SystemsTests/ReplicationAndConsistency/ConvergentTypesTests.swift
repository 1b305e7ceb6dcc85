import Engine
import Testing

@testable import Systems

/// The law of Shapiro et al. 2011: states that are merged in any order, and any number of times, are equal.
@Suite struct ConvergentTypesTests {
  private static let replicas = (0..<3).map(NodeID.init)

  /// Copies of one state that were changed apart, and now and then merged.
  private func copies<State: Convergent>(
    of start: State, seed: UInt64, _ change: (inout State, NodeID, inout Random) -> Void
  ) -> [State] {
    var random = Random(seed: seed, stream: "changes")
    var copies = Self.replicas.map { _ in start }
    for _ in 0..<12 {
      let place = Int(random.below(3))
      change(&copies[place], Self.replicas[place], &random)
      if Int(random.below(3)) == 0 { copies[Int(random.below(3))].merge(copies[place]) }
    }
    return copies
  }
  private func merged<State: Convergent>(_ states: State...) -> State {
    var whole = states[0]
    for state in states.dropFirst() { whole.merge(state) }
    return whole
  }
  private func checkLaws<State: Convergent>(
    of start: State, _ change: (inout State, NodeID, inout Random) -> Void
  ) {
    for seed in UInt64(0)..<200 {
      let all = copies(of: start, seed: seed, change)
      let (a, b, c) = (all[0], all[1], all[2])
      #expect(merged(a, b) == merged(b, a), "commutative, seed \(seed)")
      #expect(merged(merged(a, b), c) == merged(a, merged(b, c)), "associative, seed \(seed)")
      #expect(merged(a, a) == a, "idempotent, seed \(seed)")
      // Any order, with repetitions.
      #expect(merged(c, a, c, b, a) == merged(b, c, a), "seed \(seed)")
    }
  }

  @Test func `merging is commutative, associative and idempotent for all types`() {
    checkLaws(of: GCounter(replicas: 3)) { counter, replica, _ in counter.increment(at: replica) }
    checkLaws(of: PNCounter(replicas: 3)) { counter, replica, random in
      if Int(random.below(2)) == 0 { counter.increment(at: replica) } else { counter.decrement(at: replica) }
    }
    checkLaws(of: LWWSet()) { set, replica, random in
      // Few times and few items, so that there are ties.
      let time = Instant(microseconds: Int64(Int(random.below(4))))
      let item = ["milk", "bread"][Int(random.below(2))]
      set.apply(.init(item: item, time: time, node: replica, isThere: Int(random.below(2)) == 0))
    }
    checkLaws(of: ORSet()) { set, replica, random in
      let item = ["milk", "bread"][Int(random.below(2))]
      if Int(random.below(3)) > 0 { set.add(item, at: replica) } else { set.remove(item) }
    }
  }

  @Test func `an or-set keeps an item that is added while another replica removes it`() {
    var one = ORSet()
    one.add("milk", at: NodeID(0))
    var other = one
    one.remove("milk")
    other.add("milk", at: NodeID(1))
    #expect(merged(one, other).items == ["milk"])
    // A removal that has seen both additions takes the item away.
    var both = merged(one, other)
    both.remove("milk")
    #expect(merged(other, both).items.isEmpty)
  }

  @Test func `in an lww-set the larger time wins, and of equal times the later replica`() {
    func change(_ time: Int64, _ node: Int, _ isThere: Bool) -> LWWSet.Change {
      .init(item: "milk", time: Instant(microseconds: time), node: NodeID(node), isThere: isThere)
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

  @Test func `a pn-counter is what was added less what was taken away, and can fall below zero`() {
    var one = PNCounter(replicas: 3)
    one.increment(at: NodeID(0))
    var other = one
    one.decrement(at: NodeID(0))
    other.decrement(at: NodeID(1))
    #expect(merged(one, other).value == -1)
  }
}
