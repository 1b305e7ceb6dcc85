import Engine

/// A way in which an incident hurts customers. The raw value is what one instance is called.
package enum Harm: String, CaseIterable, Sendable {
  case failed = "failed request"
  /// A request that succeeded, but took over a second.
  case slow = "slow request"
  case late = "late order"
  /// A page with wrong data, or a duplicate charge, even if it has been refunded.
  case wrong = "wrong result"
  /// A missing order or an overcharge that hasn't been repaired.
  case damaged = "damaged record"

  func count(in world: any World) -> Int {
    switch self {
    // Refusing a customer who floods the shop is no harm to the others.
    case .failed: world.count("shoppers_failed")
    case .slow: world.count("shoppers_delayed")
    case .late: world.count("late_orders")
    case .wrong: world.count("wrong_pages") + world.count("double_charges")
    case .damaged: world.count("overcharges") + world.count("missing_orders")
    }
  }

  /// The largest difference that chance explains, however small the counts are.
  fileprivate var noise: Int {
    switch self {
    case .failed, .slow: 20
    case .late, .wrong: 5
    case .damaged: 0
    }
  }
}

/// How a response to an incident turned out.
package struct Outcome: Equatable, Sendable {
  /// How many seconds after the page service was restored, or nil if the time ran out first.
  package var restoredSecond: Int?
  /// Whether the alert stayed quiet and the service healthy, which takes a follow-up.
  package let isPrevented: Bool
  /// These two include the ones that were repaired.
  fileprivate let lostWriteCount: Int
  fileprivate let duplicateChargeCount: Int
  /// The titles of the parts of the cause that are still there.
  fileprivate let looseEnds: [String]
  private var counts: [Harm: Int] = [:]

  /// The outcome so far.
  init(_ shift: Shift) {
    restoredSecond = shift.restoredSecond
    isPrevented = shift.phase == .quiet && shift.isHealthy
    lostWriteCount = shift.lostWrites.total
    duplicateChargeCount = shift.world.count("double_charges")
    looseEnds = shift.looseEnds.map(\.title)
    for harm in Harm.allCases { counts[harm] = harm.count(in: shift.world) }
  }

  package subscript(harm: Harm) -> Int { counts[harm] ?? 0 }

  fileprivate var damageCount: Int { lostWriteCount + duplicateChargeCount }

  /// The size of the outage. It leaves out slow requests, since serving people slowly does make it smaller.
  var total: Int { Harm.allCases.reduce(0) { $0 + self[$1] } - self[.slow] }

  /// Returns whether it has clearly fewer wrong results or damaged records, which are graver than failures.
  func protectsData(comparedWith other: Outcome) -> Bool {
    [Harm.wrong, .damaged].contains { other[$0] - self[$0] > max($0.noise, other[$0] / 20) }
  }

  /// The harm in words, such as `90 failed requests and 4 late orders`.
  package var impact: String {
    let amounts = Harm.allCases.filter { self[$0] > 0 }.map { counted(self[$0], $0.rawValue) }
    return amounts.isEmpty ? "no harm to customers" : listed(amounts)
  }
}

/// How much better one outcome is than another, leaving out differences that chance could explain.
package struct Improvement: Equatable, Sendable {
  package enum Verdict: Equatable, Sendable {
    /// Service was restored, and otherwise wouldn't have been.
    case needed
    /// Service wasn't restored, and otherwise would have been.
    case preventedRecovery
    case helped, hurt
    /// Better by one measure, and worse by another.
    case mixed
    case noDifference
  }

  /// The largest difference between two times of recovery that chance explains, in seconds.
  private static let timeNoise = 5

  package let verdict: Verdict
  /// How much sooner service was restored, which is negative if it was later. It's 0 unless both restored it.
  package private(set) var secondsSaved = 0
  /// The titles of the loose ends that only the other outcome leaves for the next person.
  package let removedLooseEnds: [String]
  /// Amounts in words, such as `12 late orders`.
  private let savings: [String]
  private let costs: [String]
  /// How many more records it lost or duplicated, even if they were repaired.
  private let damageCount: Int
  /// Each kind of damage that it added, such as `lost 3 confirmed writes`.
  private var damage: [String] = []
  /// How many more times customers were harmed, which is negative if it did less harm in all.
  let addedHarm: Int

  /// Any change reorders the events that follow it, so a difference has to exceed both a fixed amount and a
  /// share of the harm done since the runs parted at `fork`. It takes twice as much to be blamed.
  init(of outcome: Outcome, comparedWith other: Outcome, since fork: Outcome) {
    func noise(_ harm: Harm) -> Int { max(harm.noise, (max(outcome[harm], other[harm]) - fork[harm]) / 20) }
    let addedFailures = outcome[.failed] - other[.failed]
    let turnedAway = addedFailures > noise(.failed) ? addedFailures : 0
    let differences = Harm.allCases.map { harm in
      var change = other[harm] - outcome[harm]
      // A slow request is no cost if it would otherwise have failed.
      if harm == .slow, change < 0, addedFailures < 0 { change = min(0, change - addedFailures) }
      // A customer who was turned away couldn't get a late order or a wrong page, but that's no saving.
      let saving = change > 0 && harm != .damaged ? max(0, change - turnedAway) : change
      return (saving: saving, noise: noise(harm), text: counted(abs(saving), harm.rawValue))
    }.filter { abs($0.saving) > $0.noise }
    removedLooseEnds = other.looseEnds.filter { !outcome.looseEnds.contains($0) }
    savings = differences.filter { $0.saving > 0 }.map(\.text)
    costs = differences.filter { $0.saving < 0 }.map(\.text)
    addedHarm = -differences.reduce(0) { $0 + $1.saving }
    // Chance plays a part only if the fault damages data too.
    let extraDamage = outcome.damageCount - other.damageCount
    damageCount = other.damageCount == 0 || extraDamage > max(5, other.damageCount / 4) ? extraDamage : 0
    let lostWrites = outcome.lostWriteCount - other.lostWriteCount
    let duplicates = outcome.duplicateChargeCount - other.duplicateChargeCount
    if lostWrites > 0 { damage.append("lost \(counted(lostWrites, "confirmed write"))") }
    if duplicates > 0 { damage.append("made \(counted(duplicates, "duplicate charge"))") }
    if (outcome.restoredSecond == nil) != (other.restoredSecond == nil) {
      verdict = other.restoredSecond == nil ? .needed : .preventedRecovery
    } else if savings.isEmpty {
      verdict = differences.contains { -$0.saving > 2 * $0.noise } ? .hurt : .noDifference
    } else {
      verdict = costs.isEmpty ? .helped : .mixed
    }
    if let end = outcome.restoredSecond, let otherEnd = other.restoredSecond,
      abs(otherEnd - end) > Self.timeNoise
    {
      secondsSaved = otherEnd - end
    }
  }

  /// What it cost, such as `12 late orders`, or nil if it cost nothing that chance couldn't explain.
  package var cost: String? { costs.isEmpty ? nil : listed(costs) }
  var damagesData: Bool { damageCount > 0 }
  var isBeneficial: Bool { verdict == .needed || verdict == .helped || verdict == .mixed && addedHarm < 0 }

  /// What a change did, such as `saved 900 failed requests, but cost 12 late orders`.
  package var predicate: String {
    if damagesData { return listed(damage) }
    return switch verdict {
    case .needed: "let service recover"
    case .preventedRecovery: "kept service from recovering"
    case .helped: "saved \(listed(savings))"
    case .hurt: "cost \(listed(costs))"
    case .mixed: "saved \(listed(savings)), but cost \(listed(costs))"
    case .noDifference: "made too small a difference to tell from chance"
    }
  }
}

extension World {
  /// Returns a metric or a parameter that's a whole number, or 0 if there's no such thing.
  func count(_ name: String) -> Int { if case .int(let count)? = global(name) { count } else { 0 } }
}
