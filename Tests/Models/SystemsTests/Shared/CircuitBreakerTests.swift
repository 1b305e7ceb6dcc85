import Testing

@testable import Systems

/// Checks the breaker against Hystrix's rules and defaults.
@Suite struct CircuitBreakerTests {
  private func call(_ breaker: inout CircuitBreaker, _ count: Int, ok: Bool, at second: Int64 = 0) {
    let now = second * 1_000_000
    for _ in 0..<count {
      if let permit = breaker.admit(at: now) { breaker.record(permit, succeeded: ok, at: now) }
    }
  }

  @Test(arguments: [(0, 20), (30, 30)])
  func `the breaker opens once there are at least twenty calls and half have failed`(
    _ successes: Int, _ failures: Int
  ) {
    var breaker = CircuitBreaker()
    call(&breaker, successes, ok: true)
    call(&breaker, failures - 1, ok: false)
    #expect(breaker.state == .closed)
    call(&breaker, 1, ok: false)
    #expect(breaker.state == .open)
  }

  @Test(arguments: [9, 10]) func `a failure leaves the window after ten seconds`(_ second: Int) {
    var breaker = CircuitBreaker()
    call(&breaker, 19, ok: false)
    call(&breaker, 1, ok: false, at: Int64(second))
    #expect(breaker.state == (second == 9 ? .open : .closed))
  }

  @Test func `after five seconds the breaker admits one trial, which an older call can't decide`() throws {
    var breaker = CircuitBreaker()
    let olderPermit = breaker.admit(at: 0)
    call(&breaker, 20, ok: false)
    let admitted = [4_999_999, 5_000_000, 5_000_001].map { breaker.admit(at: $0) != nil }
    #expect(admitted == [false, true, false])
    breaker.record(try #require(olderPermit), succeeded: true, at: 5_000_002)
    #expect(breaker.state == .halfOpen)
  }

  @Test func `a failed trial reopens the breaker, and a successful one closes and resets it`() {
    var breaker = CircuitBreaker()
    call(&breaker, 20, ok: false)
    call(&breaker, 1, ok: false, at: 5)
    call(&breaker, 1, ok: true, at: 9)
    #expect(breaker.state == .open)
    call(&breaker, 1, ok: true, at: 10)
    #expect(breaker.state == .closed && breaker.callCount == 0)
  }
}
