import Testing

@testable import Systems

/// The rules of Hystrix, with its defaults.
@Suite struct CircuitBreakerTests {
  private func call(_ breaker: inout CircuitBreaker, _ count: Int, ok: Bool, at second: Int64 = 0) {
    let now = second * 1_000_000
    for _ in 0..<count {
      if let permit = breaker.admit(at: now) { breaker.record(permit, succeeded: ok, at: now) }
    }
  }

  @Test(arguments: [(0, 20), (30, 30)])
  func `it opens at twenty calls or more, of which half have failed`(_ good: Int, _ bad: Int) {
    var breaker = CircuitBreaker()
    call(&breaker, good, ok: true)
    call(&breaker, bad - 1, ok: false)
    #expect(breaker.state == .closed)
    call(&breaker, 1, ok: false)
    #expect(breaker.state == .open)
  }
  @Test(arguments: [9, 10]) func `a failure counts for ten seconds`(_ second: Int) {
    var breaker = CircuitBreaker()
    call(&breaker, 19, ok: false)
    call(&breaker, 1, ok: false, at: Int64(second))
    #expect(breaker.state == (second == 9 ? .open : .closed))
  }
  @Test func `after five seconds it admits one trial, and an older call does not decide that`() throws {
    var breaker = CircuitBreaker()
    let older = breaker.admit(at: 0)
    call(&breaker, 20, ok: false)
    let admitted = [4_999_999, 5_000_000, 5_000_001].map { breaker.admit(at: $0) != nil }
    #expect(admitted == [false, true, false])
    breaker.record(try #require(older), succeeded: true, at: 5_000_002)
    #expect(breaker.state == .halfOpen)
  }
  @Test func `a failed trial begins a new sleep, and a good one closes it with an empty window`() {
    var breaker = CircuitBreaker()
    call(&breaker, 20, ok: false)
    call(&breaker, 1, ok: false, at: 5)
    call(&breaker, 1, ok: true, at: 9)
    #expect(breaker.state == .open)
    call(&breaker, 1, ok: true, at: 10)
    #expect(breaker.state == .closed && breaker.calls == 0)
  }
}
