import Engine

extension Shop {
  /// How many requests each customer may make, and who counts them.
  struct RateLimit: Equatable, Sendable {
    enum Algorithm: String, CaseIterable, Sendable {
      case unlimited
      /// Counts requests, and starts over at each multiple of the window's length.
      case fixed
      /// Keeps the time of each request, and counts those in the last window.
      case sliding
      case bucket
    }

    enum Counting: String, CaseIterable, Sendable {
      /// Each balancer allows the whole limit.
      case local
      /// Each balancer allows an equal share of it.
      case split
      /// The balancers ask a `LimitStore`. In a run that has none, this is the same as `split`.
      case shared
    }

    var algorithm = Algorithm.unlimited
    var count = 10
    var window = Duration.seconds(1)
    var bucketSize = 10
    var counting = Counting.shared

    /// The most requests that a customer who has been idle can make at once.
    var burst: Int { algorithm == .bucket ? bucketSize : count }
  }

  /// What each customer has used of a rate limit, or of one share of it. Times are on a monotonic clock.
  struct Allowances: Sendable {
    private struct Usage: Sendable {
      /// When the customer will have their whole allowance again. That's all the state that a token bucket
      /// needs, because it says how many tokens are missing (the generic cell rate algorithm).
      var restoredAt = Instant.zero
      /// For a window: when each of the requests that it has counted stops counting, in order.
      var expiries: [Instant] = []
    }

    let limit: RateLimit
    let shareCount: Int
    /// The most requests that can be allowed at once. A share of less than one would never allow any.
    let capacity: Int
    /// How long the bucket takes to gain a token, in microseconds.
    private let refillTime: Int64
    private var usages: [Int: Usage] = [:]

    init(_ limit: RateLimit, shareCount: Int = 1) {
      self.limit = limit
      self.shareCount = shareCount
      capacity = max(1, limit.burst / shareCount)
      let count = Int64(limit.count)
      refillTime = (limit.window.inMicroseconds * Int64(shareCount) + count - 1) / count
    }

    /// Returns how many requests a customer could make right now.
    func remaining(for customer: Int, at now: Instant) -> Int {
      guard let usage = usages[customer], usage.restoredAt > now else { return capacity }
      guard limit.algorithm == .bucket else {
        return capacity - (usage.expiries.count - usage.expiries.partitioningIndex { $0 > now })
      }
      let debt = usage.restoredAt.microseconds - now.microseconds
      return capacity - Int((debt + refillTime - 1) / refillTime)
    }

    /// Counts a request, or returns false if it's over the limit. One that's refused costs nothing.
    mutating func take(for customer: Int, at now: Instant) -> Bool {
      guard remaining(for: customer, at: now) > 0 else { return false }
      var usage = usages.removeValue(forKey: customer) ?? Usage()
      if limit.algorithm == .bucket {
        usage.restoredAt = max(usage.restoredAt, now) + .microseconds(refillTime)
      } else {
        let length = limit.window.inMicroseconds
        let start = limit.algorithm == .fixed ? now.microseconds / length * length : now.microseconds
        usage.restoredAt = Instant(microseconds: start + length)
        usage.expiries.removeFirst(usage.expiries.partitioningIndex { $0 > now })
        usage.expiries.append(usage.restoredAt)
      }
      usages[customer] = usage
      return true
    }

    /// Returns these counts if they're for the same limit, and otherwise starts over.
    func adopting(_ limit: RateLimit, shareCount: Int = 1) -> Allowances {
      limit == self.limit && shareCount == self.shareCount ? self : Allowances(limit, shareCount: shareCount)
    }

    /// Forgets the customers who have their whole allowance, as a key's expiry does in Redis.
    mutating func evictIdleCustomers(at now: Instant) { usages = usages.filter { $0.value.restoredAt > now } }
  }
}
