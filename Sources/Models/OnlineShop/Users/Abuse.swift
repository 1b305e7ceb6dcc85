import Engine

extension Shop {
  /// One customer who keeps listing their orders. Those aren't cached, and they're all on one shard.
  struct HeavyCustomer: Sendable {
    /// In requests per second, on top of everyone else's.
    var rate = 0
    var id = 4_242
    /// How many times longer than usual it takes to list their orders, because they have so many.
    var queryCost = 1

    func matches(_ customer: Int) -> Bool { rate > 0 && customer == id }

    /// Returns how many typical queries a database call is worth.
    func cost(of body: Body) -> Int {
      if case .select(.orders(let customer)) = body, customer == id { queryCost } else { 1 }
    }

    /// Sets the timer for the next request.
    func schedule(_ io: inout IO) {
      guard rate > 0 else { return }
      let delay = io.random.exponential(mean: .seconds(1) / rate)
      io.setTimer(.heavy, after: delay)
    }
  }

  /// The learner's `burst` operations that are under way. Each is many page views, and gets one reply.
  struct Bursts: Sendable {
    private struct Burst: Sendable {
      let size: Int
      let balancer: NodeID?
      var servedCount = 0
      var limitedCount = 0
      var failedCount = 0
    }

    static let maxSize = 100

    private var bursts: [CallID: Burst] = [:]

    /// Starts a burst through the balancer with this number, or refuses the call and returns false.
    mutating func begin(size: Int, balancer number: Int, call: CallID, _ io: inout IO) -> Bool {
      let balancer = io.node(named: "lb\(number)")
      guard number == 0 || balancer != nil else {
        io.reply(.text("there's no lb\(number)"), to: call, .refused)
        return false
      }
      bursts[call] = Burst(size: size, balancer: balancer)
      return true
    }

    /// Returns the balancer that the learner chose for an operation, if any.
    func balancer(for call: CallID?) -> NodeID? { call.flatMap { bursts[$0]?.balancer } }

    /// Counts an answer, and replies if it was a burst's last. Returns false if the call isn't a burst.
    mutating func absorb(_ answer: Answer, of call: CallID, _ io: inout IO) -> Bool {
      guard var burst = bursts.removeValue(forKey: call) else { return false }
      switch answer.failure {
      case nil: burst.servedCount += 1
      case .rateLimited?: burst.limitedCount += 1
      default: burst.failedCount += 1
      }
      guard burst.servedCount + burst.limitedCount + burst.failedCount == burst.size else {
        bursts[call] = burst
        return true
      }
      var parts = ["\(burst.servedCount) served"]
      if burst.limitedCount > 0 { parts.append("\(burst.limitedCount) got 429") }
      if burst.failedCount > 0 { parts.append("\(burst.failedCount) failed") }
      io.reply(.text(parts.joined(separator: ", ")), to: call)
      return true
    }
  }
}

extension Shop.Request {
  /// Parses `burst COUNT`, optionally followed by a balancer such as `lb2`.
  init?(burst words: [Word]) {
    guard (2...3).contains(words.count), let size = Int(words[1].text),
      (1...Shop.Bursts.maxSize).contains(size)
    else { return nil }
    var number = 0
    if words.count == 3 {
      let name = words[2].text
      guard name.hasPrefix("lb"), let parsed = Int(name.dropFirst(2)), parsed > 0 else { return nil }
      number = parsed
    }
    self = .burst(size: size, balancer: number)
  }
}
