import Testing

@testable import Engine

@Suite struct CountersTests {
  @Test func `a counter can exceed one byte without affecting its neighbors or earlier copies`() {
    var counters = Counters(count: 3)
    _ = counters.increment(0)
    for expected in 1...600 {
      let snapshot = counters
      let value = Int(counters.increment(1))
      #expect(value == expected)
      #expect(snapshot[1] == expected - 1)
    }
    #expect([counters[0], counters[1], counters[2]] == [1, 600, 0])
  }
}
