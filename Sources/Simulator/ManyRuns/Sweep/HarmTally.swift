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

  private let judge: HarmJudge
  /// The system's own report of lost writes, which knows whether one still has a copy.
  private let lossConcern: Int?
  private let interval: Duration
  private var nextLook: Instant?
  /// The numbers of the writes that were gone for good at some time.
  private var lostWrites: Set<Int> = []

  init(_ judge: HarmJudge, in world: any World, until end: Instant) {
    self.judge = judge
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
    nextLook = world.now + interval
    guard let lossConcern else { return lostWrites.formUnion(world.lostWrites.map(\.number)) }
    // A write that's only unreadable for now is still at the first stage.
    guard let report = world.narrated?.report(onConcern: lossConcern), report.stage > 0,
      let write = report.lostWrite
    else { return }
    lostWrites.insert(write)
  }

  /// Returns a count, or 1 for any amount of a harm that isn't counted. It's nil if nothing could be checked.
  func amount(of harm: ClientHarm, atEndOf world: any World) -> Int? {
    guard Self.isCounted(harm, in: world) else { return judge.violation(harm, in: world) == nil ? 0 : 1 }
    guard harm == .lost else { return world.checkedStaleReadCount }
    return world.checkedLostWriteCount.map { max($0, lostWrites.union(world.lostWrites.map(\.number)).count) }
  }
}
