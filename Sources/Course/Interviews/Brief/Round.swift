import Engine

/// Everything that a design is tested against: the traffic, the failures, the requirements and the budget.
package struct Round: Sendable {
  /// The regions that a design can use.
  package var regions: [Region] = []
  /// Each region's users, relative to the other regions'.
  package var users: [Region: Double] = [:]
  package var datasets: [Dataset] = []
  package var endpoints: [Endpoint] = []
  package var disruptions: [Mishap] = []
  package var requirements: [Requirement] = []
  /// In dollars a month.
  package var budget = 0

  /// The fraction of all users who are in a region.
  package func share(of region: Region) -> Double {
    users[region, default: 0] / regions.reduce(0) { $0 + users[$1, default: 0] }
  }

  func endpointIndex(_ name: String) -> Int? { endpoints.firstIndex { $0.name == name } }
}

package enum Region: String, CaseIterable, Sendable {
  case usEast = "us-east"
  case usWest = "us-west"
  case europe, asia

  /// The one-way delay to a region, in microseconds.
  package func delay(to other: Region) -> Int64 {
    switch (self, other) {
    case (.usEast, .usWest): 32_000
    case (.usEast, .europe): 40_000
    case (.usEast, .asia): 90_000
    case (.usWest, .europe): 70_000
    case (.usWest, .asia): 55_000
    case (.europe, .asia): 110_000
    default: self == other ? 1_000 : other.delay(to: self)
    }
  }
}

/// A database table.
package struct Dataset: Sendable {
  /// A column that the table could be sharded by.
  package struct Key: Sendable {
    package let name: String
    /// The fraction of the traffic that has this column's most common value.
    package let skew: Double
  }

  package let name: String
  package let rows: Double
  package let rowBytes: Double
  /// How many rows are in use during a test.
  package let activeRows: Double
  package let keys: [Key]
}

/// One of the operations that users perform.
package struct Endpoint: Sendable {
  package enum Kind: String, CaseIterable, Sendable {
    case read, write
    /// A write that should succeed only if nobody has taken the row yet.
    case claim
  }

  package let name: String
  package let kind: Kind
  /// An index into `Round.datasets`.
  package let dataset: Int
  /// Requests per second, at the daily peak.
  package var rate: Double
  /// The columns that identify what the operation is looking for.
  package var keys: [String] = []
  /// Whether some rows are far more popular than others.
  package var isSkewed = false
  /// How many rows a read has to gather, or how many readers' lists a write belongs in.
  package var fan = 1.0
  /// The read with which a quarter of the users check their write, 50 ms later.
  package var readBack: String?
  /// Whether a place in the waiting room counts as an answer.
  package var mayWait = false
}

/// Something that goes wrong during a test, without warning.
package enum Mishap: Equatable, Sendable {
  case webCrash, cacheCrash, primaryCrash
  /// Every cache restarts empty.
  case cacheFlush
  /// Some responses never reach the users.
  case packetLoss
  /// The primaries' region is cut off from the other regions.
  case partition
  /// The region that the design depends on most is gone for good.
  case regionLoss
  /// An operation's rate is multiplied. If `isHotKey`, all of the extra requests are for one row.
  case surge(endpoint: String, factor: Double, isHotKey: Bool)

  /// A noun phrase, such as "a network partition".
  package var name: String {
    switch self {
    case .webCrash: "a web server crash"
    case .cacheCrash: "a cache crash"
    case .primaryCrash: "a primary's crash"
    case .cacheFlush: "a cache flush"
    case .packetLoss: "packet loss"
    case .partition: "a network partition"
    case .regionLoss: "the loss of a region"
    case .surge(let endpoint, let factor, let isHotKey):
      "a \(roundedText(factor))x surge in \(endpoint)" + (isHotKey ? " on one hot key" : "")
    }
  }

  /// Whether something is broken, as opposed to busy.
  package var isFault: Bool { if case .surge = self { false } else { true } }
}

/// A promise about one operation, which can be checked from what its users saw.
package struct Requirement: Equatable, Sendable {
  package enum Kind: String, CaseIterable, Sendable {
    case latency, availability, staleness, throughput, durability
    case readYourWrites = "read-your-writes"
    case neverSoldTwice = "never-sold-twice"
    case neverAppliedTwice = "never-applied-twice"
  }

  package let kind: Kind
  package let endpoint: String
  /// Milliseconds for latency, a percentage for availability, seconds for staleness, and requests per second
  /// for throughput. The other kinds have no limit.
  package let limit: Double

  /// A name such as `latency redirect`.
  package var id: String { "\(kind.rawValue) \(endpoint)" }

  package var text: String {
    let limit = quantityText(limit)
    let promise =
      switch kind {
      case .latency: "p95 under \(limit) ms in every region"
      case .availability: "\(limit)% answered"
      case .staleness: "at most \(limit) s out of date"
      case .throughput: "\(limit) served per second"
      case .durability: "no acknowledged write is lost"
      case .readYourWrites: "users see their own writes"
      case .neverSoldTwice: "nothing is sold twice"
      case .neverAppliedTwice: "never applied twice"
      }
    return "\(endpoint): \(promise)"
  }
}
