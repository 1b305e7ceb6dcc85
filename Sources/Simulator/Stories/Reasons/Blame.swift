import Engine
import Figures

/// What the reruns say about the moves behind one harm. Moves go by the indices of their trace records.
struct Blame: Sendable {
  /// The moves without which there's clearly less harm.
  private(set) var culprits: Set<Int> = []

  /// The moves that made no difference. A move that wasn't tried is in neither set.
  private(set) var cleared: Set<Int> = []

  /// The moves without which most of the harm remains, while there's another that matters more.
  private(set) var lesser: Set<Int> = []

  /// If the harm took a move, but most of it remains without any one of them, how many moves there were.
  private(set) var redundantCount: Int?

  /// The moves that the table would contradict as a reason.
  var spared: Set<Int> { cleared.union(lesser) }

  /// The moves that the table bears out as a reason.
  var mainCulprits: Set<Int> { culprits.subtracting(lesser) }

  /// Knows nothing, as before the reruns.
  init() {}

  init(_ analysis: MoveAnalysis) {
    culprits = Set(analysis.relevant.map(\.entry.record))
    cleared = Set(analysis.needless.map(\.entry.record))
  }

  /// - Parameter omissions: The versions that each lack one move.
  init(for indicator: Int, in table: WhatIfTable, omissions: [WhatIf]) {
    func helps(_ version: WhatIf) -> Bool {
      table.indicators[indicator].isWorse(table.actual.costs[indicator], than: version.costs[indicator])
    }
    culprits = Set(omissions.filter(helps).flatMap(\.omittedRecords))
    cleared = Set(omissions.flatMap(\.omittedRecords)).subtracting(culprits)
    weigh(omissions, by: indicator, in: table, helps: helps)
    guard let control = table.control, culprits.isDisjoint(with: control.omittedRecords) else { return }
    if helps(control) {
      // Each fault is enough by itself, so leaving out just one of them proves nothing.
      cleared.subtract(control.omittedRecords)
      if control.omittedRecords.count > 1 { lesser.subtract(control.omittedRecords) }
      if control.omittedRecords.count == 1 { culprits.formUnion(control.omittedRecords) }
    } else if table.unaffected.contains(indicator) {
      cleared.formUnion(control.omittedRecords)
    } else if culprits.isEmpty {
      cleared = []
    }
  }

  /// Sorts the moves by how much they add to the least harm that any version has.
  private mutating func weigh(
    _ omissions: [WhatIf], by indicator: Int, in table: WhatIfTable, helps: (WhatIf) -> Bool
  ) {
    let control = [table.control].compactMap(\.self)
    guard let least = (omissions + control).map(\.costs[indicator].count).min() else { return }
    func removesHalf(_ version: WhatIf) -> Bool {
      helps(version) && version.costs[indicator].count * 2 <= table.actual.costs[indicator].count + least
    }
    let singles = omissions + control.filter { $0.omittedRecords.count == 1 }
    let tried = Set(singles.flatMap(\.omittedRecords))
    let greater = Set(singles.filter(removesHalf).flatMap(\.omittedRecords))
    if !greater.isEmpty {
      lesser = tried.subtracting(greater)
    } else if let all = control.first, removesHalf(all), tried.isSuperset(of: all.omittedRecords) {
      // Work that's unfinished in every version only seems to cost the same.
      let schema = table.indicators[indicator]
      if schema.kind == .outcome, table.actual.costs[indicator].isOngoing { return }
      // Two faults that merely add up each leave about half, so it takes three quarters.
      let excess = table.actual.costs[indicator].count - least
      let slight: [WhatIf] = singles.filter { ($0.costs[indicator].count - least) * 4 >= excess * 3 }
      if slight.count == singles.count {
        redundantCount = all.omittedRecords.count
      } else {
        lesser = Set(slight.flatMap(\.omittedRecords))
      }
      // With more than two moves, no rerun has shown that one of them is enough alone.
      guard tried.count > 2 else { return }
      let outdone = singles.filter { version in
        singles.contains { schema.isWorse(version.costs[indicator], than: $0.costs[indicator]) }
      }
      lesser.formUnion(outdone.flatMap(\.omittedRecords))
    }
  }
}
