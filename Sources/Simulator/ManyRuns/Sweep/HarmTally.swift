import Engine
import Figures
import Sessions
import Stories

/// How much of each harm one run of a sweep has had, by the hunt's judge.
///
/// A hunt never writes over what it's watching, but free play's traffic does, which hides a loss from the
/// judge. So this also looks for lost writes as the run goes.
struct HarmTally {
  /// Looking at every sample would make a long run's cost grow with the square of its length.
  private static let maxLooks: Int = 100
  /// Until its first fault, a system that promises to keep writes gets only one in this many looks, which
  /// saves up to 8% of a sweep.
  private static let calmFactor: Int = 10

  private let judge: HarmJudge
  /// The system's own report of lost writes, which knows whether one still has a copy.
  private let lossConcern: Int?
  private let interval: Duration
  private let firstFault: Instant?
  private var nextLook: Instant?
  private var eventCount: Int = 0
  /// The numbers of the writes that were missing at a time when one was gone for good.
  private var lostWrites: Set<Int> = []

  init(_ judge: HarmJudge, in world: any World, firstFault: Instant?, until end: Instant) {
    self.judge = judge
    self.firstFault = firstFault
    lossConcern = world.narrated?.concerns.firstIndex { $0.kind == .history(.lostAcked) }
    interval = (end - .zero) / Self.maxLooks
    let canBeHidden: Bool = world.schema.keepsOnlyLastWrite && Self.isCounted(.lost, in: world)
    nextLook = canBeHidden && judge.canJudge(.lost) ? .zero : nil
  }

  /// Returns whether the engine counts a harm. A system's own check only says whether a run has had it.
  static func isCounted(_ harm: ClientHarm, in world: any World) -> Bool {
    harm.historyGuarantee != nil && world.check(for: harm)?.hasReport != true
  }

  mutating func look(at world: any World) {
    guard let time = nextLook, world.now >= time else { return }
    let calmLook: Instant = world.now + interval * (lossConcern == nil ? 1 : Self.calmFactor)
    nextLook = max(world.now + interval, min(calmLook, firstFault ?? calmLook))
    // A fault can lose a write without any event.
    guard world.eventCount > eventCount || firstFault != nil else { return }
    eventCount = world.eventCount
    // While every missing write still has a copy, which may come back, the report stays at its first stage.
    if let lossConcern, world.narrated?.report(onConcern: lossConcern)?.stage ?? 0 == 0 { return }
    lostWrites.formUnion(world.lostWrites.map(\.number))
  }

  /// Returns a count, or 1 for any amount of a harm that isn't counted. It's nil if nothing could be checked.
  func amount(of harm: ClientHarm, atEndOf world: any World) -> Int? {
    guard Self.isCounted(harm, in: world) else { return judge.violation(harm, in: world) == nil ? 0 : 1 }
    guard harm == .lost else { return world.checkedStaleReadCount }
    return world.checkedLostWriteCount.map { max($0, lostWrites.union(world.lostWrites.map(\.number)).count) }
  }
}
