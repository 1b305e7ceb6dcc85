import Engine
import Figures
import Sessions

/// The few versions of an episode that teach something, with what each one cost.
///
/// Costs don't add up: two faults can be harmless apart and ruinous together. So it shows the runs, and
/// doesn't apportion blame.
package struct WhatIfTable: Equatable, Sendable {
  private static let maxSafeguards = 2
  private static let maxUnfilteredMoves = 3

  package let indicators: [IndicatorSchema]

  /// What every run was measured over.
  package let span: ClosedRange<Instant>
  package let actual: WhatIf

  /// The run without any of the episode's moves, whether or not it's among the `rows`.
  package let control: WhatIf?
  private var variations: [WhatIf] = []

  /// The costs in the episode's impact.
  private let impactCosts: [Cost]
  private let qualifiedTitle: String
  private let playhead: Instant

  init(_ plan: WhatIfPlan, actual: WhatIf, control: WhatIf? = nil, variations: [WhatIf] = []) {
    indicators = plan.episode.impact.indicators
    impactCosts = plan.episode.impact.costs
    qualifiedTitle = plan.qualifiedTitle
    playhead = plan.world.now
    span = plan.span
    self.actual = actual
    self.control = control
    self.variations = variations
  }

  /// The actual run, followed by the others. It's empty if there's nothing to compare.
  package var rows: [WhatIf] {
    if actual.repeatsBreach { return variations.isEmpty ? [] : [actual] + variations }
    var omissions = variations.filter { $0.kind == .withoutMove }
    // Among many moves, those that made no difference would bury the ones that did.
    if omissions.count > Self.maxUnfilteredMoves { omissions.removeAll { !differ($0, actual) } }
    if let control, !omissions.contains(where: { !differ($0, control) }) { omissions.append(control) }
    if !omissions.contains(where: { differ($0, actual) }) {
      omissions = harmed.isEmpty ? [] : [control].compactMap(\.self)
    }
    let others = (omissions + variations.filter { $0.kind != .withoutMove }).filter { row in
      // Putting a setting back can repeat the row of a safeguard or a defense, which has more to tell.
      !variations.contains { $0.changes(row.setting) && !differ($0, row) }
    }
    return others.isEmpty ? [] : [actual] + others
  }

  /// The what-ifs, starting with those that teach the most: the move that's best left out, a safeguard, and
  /// a defense.
  package var rankedRows: [WhatIf] {
    let others = rows.dropFirst()
    let harmed = harmed
    func badness(_ row: WhatIf) -> [Int] { [row.breach == nil ? 0 : 1] + harmed.map { row.costs[$0].count } }
    let omissions = others.filter {
      [.withoutMove, .withoutEarlierMove].contains($0.kind) && differ($0, actual)
    }
    .sorted { badness($0).lexicographicallyPrecedes(badness($1)) }
    let safeguards = others.filter { $0.safeguard != nil }
    let defenses = others.filter { if case .withoutDefense = $0.kind { true } else { false } }
    let groups: [ArraySlice<WhatIf>] = [
      omissions.prefix(1), safeguards.prefix(1), defenses[...], omissions.dropFirst(), safeguards.dropFirst(),
    ]
    let best = groups.flatMap(\.self)
    return best + others.filter { !best.map(\.title).contains($0.title) }
  }

  /// The indices of the indicators that are worth a column.
  package var columns: [Int] {
    let rows = rows
    let columns = indicators.indices.filter { index in
      rows.contains { $0.costs[index].count > indicators[index].noise }
    }
    return columns.isEmpty && !hasBreaches ? Array(indicators.indices.prefix(1)) : columns
  }

  /// The `rows` as they're shown. The first agrees with the episode's impact, or its title says why not.
  package var shownRows: [WhatIf] {
    if let rowsSoFar { return rowsSoFar }
    var rows = rows
    if !rows.isEmpty, !matchesImpact(actual) { rows[0].title = qualifiedTitle }
    return rows
  }

  /// The rows with their costs so far, or nil if those would give a different impression from the full ones.
  private var rowsSoFar: [WhatIf]? {
    let rows = rows
    let early = rows.compactMap { row in
      row.costsSoFar.map { costs in
        var row = row
        for index in costs.indices {
          let willGrow = row.costs[index].isOngoing || row.costs[index].count > costs[index].count
          // A state that has ended isn't still growing, even if it comes back after the playhead.
          row.costs[index].isOngoing = willGrow && (costs[index].isOngoing || indicators[index].kind != .time)
          row.costs[index].count = costs[index].count
        }
        return row
      }
    }
    guard early.count == rows.count, let first = early.first, matchesImpact(first), !matchesImpact(actual)
    else { return nil }
    let isFair = zip(early, rows).allSatisfy { soFar, full in
      harms(of: soFar) == harms(of: full) && excess(of: soFar, over: first) == excess(of: full, over: actual)
        && excess(of: first, over: soFar) == excess(of: actual, over: full)
    }
    return isFair ? early : nil
  }

  private func matchesImpact(_ row: WhatIf) -> Bool {
    row.breach?.first.time ?? playhead <= playhead
      && columns.allSatisfy { row.costs[$0].count == impactCosts[$0].count }
  }

  /// Says how the rows were measured, if that's not how the impact was.
  package var measurementNote: String? {
    guard !rows.isEmpty, rowsSoFar == nil else { return nil }
    guard span.upperBound > playhead && !columns.isEmpty || !matchesImpact(actual) else { return nil }
    let followsRequests = columns.contains { indicators[$0].readsRequests }
    return "Measured up to \(storyTimeText(span.upperBound))"
      + (followsRequests ? ", with open requests followed to their end." : ".")
  }

  /// Whether it needs a column that says where a guarantee breaks.
  package var hasBreaches: Bool { rows.contains { $0.breach != nil } }

  /// Returns what goes in that column.
  package func guaranteeText(of row: WhatIf) -> String {
    if row.laterBreachTime != nil, row.breach == nil || row.breach?.index == actual.breach?.index {
      return "breaks later"
    }
    return row.breach == nil
      ? "holds" : row.repeatsBreach == actual.repeatsBreach ? "breaks" : "another breaks"
  }

  /// The indices of the indicators that the moves made no difference to.
  var unaffected: [Int] {
    guard let control else { return [] }
    let affected = excess(of: actual, over: control) + excess(of: control, over: actual) + undecided
    return indicators.indices.filter {
      !affected.contains($0) && control.costs[$0].count > indicators[$0].noise
    }
  }

  /// Whether the run is no worse for its moves.
  package var isHarmless: Bool {
    control.map { (excess(of: actual, over: $0) + undecided).isEmpty && !breaksMore(actual, than: $0) }
      ?? false
  }

  package var safeguards: [Safeguard] {
    variations.compactMap(\.safeguard)
  }

  package var defenses: [Defense] {
    variations.compactMap { if case .withoutDefense(let defense) = $0.kind { defense } else { nil } }
  }

  /// What saved the system, what each safeguard costs, and which versions break a guarantee.
  var comments: [String] {
    rows.dropFirst().compactMap { row in
      let breach = breaksMore(row, than: actual) ? row.breach?.first.text : nil
      switch row.kind {
      case .withoutDefense(let defense):
        return [defense.credit, breach.map { "Without that, a guarantee breaks: \($0)" } ?? row.price]
          .compactMap(\.self).joined(separator: " ")
      case .withSafeguard(let safeguard):
        return "\(safeguard.title): \(safeguard.tradeoff)" + (row.cure.map { " \($0)" } ?? "")
          + (breach.map { " Here, it breaks a guarantee: \($0)" } ?? "")
      default: return breach.map { "\(row.title): that breaks a guarantee. \($0)" } ?? paradox(in: row)
      }
    }
  }

  /// Comments on the version that suffers most for lacking a fault, which would look like a mistake.
  private func paradox(in row: WhatIf) -> String? {
    guard row.kind == .withoutMove, row.run.faultCount < actual.run.faultCount, row.run.faultCount > 0,
      let loss = harmed.first, excess(of: row, over: actual).contains(loss),
      row
        == variations.filter({ $0.kind == .withoutMove }).max(by: {
          $0.costs[loss].count < $1.costs[loss].count
        })
    else { return nil }
    return "\(row.title): \(quoted([indicators[loss].label])) goes up. One fault can mask another."
      + (row.sideEffect.map { " In that run, \($0)" } ?? "")
  }

  /// A warning for each version that can't make all of the moves.
  var caveats: [String] {
    rows.compactMap { $0.skippedMoves?.sentence(about: "\($0.title): that rerun") }
  }

  // MARK: Choosing rows

  /// Returns whether a version could earn a row, before it has been played.
  func hasUse(for whatIf: WhatIf) -> Bool {
    switch whatIf.kind {
    case .withSafeguard:
      !(targets.isEmpty && whatIf.problems.isEmpty) && safeguards.count - cureCount < Self.maxSafeguards
    // Doing without a defense against one harm can be the safeguard against another.
    case .withoutDefense:
      defenses.isEmpty && !variations.contains { $0.safeguard != nil && $0.run == whatIf.run }
    default: true
    }
  }

  /// Adds a version that has been played, if it teaches something.
  ///
  /// - Parameter control: Plays the run without a defense, and without the moves.
  mutating func consider(_ whatIf: WhatIf, control: (Defense) -> WhatIf?) {
    guard !whatIf.hasNewConflict else { return }
    var whatIf = whatIf
    switch whatIf.kind {
    case .withoutEarlierMove: guard differ(whatIf, actual) else { return }
    case .withSafeguard:
      // A cost that's still growing may only have been postponed.
      let gains = excess(of: actual, over: whatIf).filter {
        actual.costs[$0].isOngoing || !whatIf.costs[$0].isOngoing
      }
      guard let gain = gains.first(where: targets.contains) else {
        guard whatIf.cure != nil, cureCount == 0, !breaksMore(whatIf, than: actual) else { return }
        break
      }
      // The costs make its case.
      whatIf.cure = nil
      // The indicators are in order of importance, so this would be a bad trade.
      if excess(of: whatIf, over: actual).contains(where: { $0 < gain && harmed.contains($0) }) { return }
    case .withoutDefense(let defense):
      let losses = excess(of: whatIf, over: actual).filter { defense.measures.contains(indicators[$0].label) }
      let gains = excess(of: actual, over: whatIf)
      // A defense didn't save a run that's better off without it.
      if let gain = gains.first, gain < losses.first ?? 0 { return }
      // In an outage that never ends, one that doesn't change the main cost is beside the point.
      if isFailing, gains.isEmpty, !losses.contains(0) { return }
      let breaks =
        breaksMore(whatIf, than: actual) && whatIf.brokenGuarantees.contains(where: defense.measures.contains)
      guard breaks || !losses.isEmpty else { return }
      // With no fault to leave out, it's the requests that the defense stood up to.
      if self.control == nil { break }
      guard let calm = control(defense),
        breaks && breaksMore(whatIf, than: calm)
          || excess(of: whatIf, over: calm).contains(where: losses.contains)
      else { return }
      whatIf.price = standingCost(of: calm)
    case .actual, .withoutMove, .withoutAnyMove: break
    }
    variations.append(whatIf)
  }

  /// Says what doing without a defense costs even without the moves, so that they aren't blamed for it.
  private func standingCost(of calm: WhatIf) -> String? {
    let labels = (control.map { excess(of: calm, over: $0) } ?? []).map { indicators[$0].label }
    return labels.isEmpty ? nil : "Doing without that adds to \(quoted(labels)) even with no moves."
  }

  /// How many safeguards have a row only because they cure a problem.
  private var cureCount: Int { variations.count { $0.cure != nil } }

  /// The indicators of work that hasn't finished, which can't be called as good as another run's.
  private var undecided: [Int] {
    indicators.indices.filter { indicators[$0].kind == .outcome && actual.costs[$0].isOngoing }
  }

  /// Whether the count that matters most is still going up at the end.
  private var isFailing: Bool {
    indicators[0].kind == .counter && indicators[0].isStillGrowing(actual.costs[0])
  }

  private var harmed: [Int] { harms(of: actual) }

  private func harms(of row: WhatIf) -> [Int] {
    indicators.indices.filter { row.costs[$0].count > indicators[$0].noise }
  }

  /// The indicators that a safeguard should improve: those that the moves made worse, if there are any.
  private var targets: [Int] { isHarmless ? harmed : control.map { excess(of: actual, over: $0) } ?? harmed }

  private func excess(of first: WhatIf, over second: WhatIf) -> [Int] {
    indicators.indices.filter { indicators[$0].isWorse(first.costs[$0], than: second.costs[$0]) }
  }

  private func breaksMore(_ first: WhatIf, than second: WhatIf) -> Bool {
    first.breach != nil && second.breach == nil
  }

  private func differ(_ first: WhatIf, _ second: WhatIf) -> Bool {
    !(excess(of: first, over: second) + excess(of: second, over: first)).isEmpty
      || (first.breach == nil) != (second.breach == nil)
  }
}
