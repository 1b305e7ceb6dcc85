import Engine
import Sessions

/// Something that a finished sweep's own runs show about its curve, and what would tell more.
package struct SweepFinding: Sendable {
  package enum Step: Equatable, Sendable {
    /// A hunt at each value of the sweep's variable.
    case compare
    case hunt
    /// The same sweep, with this value of the load.
    case moreLoad(SweepVariable, Value)
    case measure(Int)
  }

  package let sentence: String
  package var step: Step?
}

extension Sweep {
  private static let loadFactor: Int64 = 4

  /// Returns what keeps a curve from saying more. It never guesses at why a system behaves as it does.
  package func findings(on measure: Int) -> [SweepFinding] {
    guard isFinished, !wasStopped else { return [] }
    if variable == .seed {
      return [luck(by: measure), limitOfSeeds, headroom(by: measure)].compactMap(\.self)
    }
    if hasIdenticalPoints {
      let subject: String = variable == .scenario ? "scenario" : "value"
      let sentence: String = "On each seed, every \(subject) gave exactly the same measurements."
      return [SweepFinding(sentence: sentence, step: stepUnderFaults)]
    }
    return [flatness(of: measure), headroom(by: measure)].compactMap(\.self)
  }

  /// Returns the words that follow a key or a command, such as `to add more load`.
  func purpose(of step: SweepFinding.Step) -> String {
    switch step {
    case .compare: "to compare the values under faults, in a hunt"
    case .hunt: "to have a hunt choose the faults and their timing"
    case .moreLoad: "to add more load"
    case .measure(let index): "to see \(measures[index].label), which does change"
    }
  }

  /// Scenarios differ in their moves, which a hunt would leave out.
  private var stepUnderFaults: SweepFinding.Step? {
    guard variable != .scenario else { return nil }
    return HuntComparison.variables(in: original.scenario).contains(variable) ? .compare : .hunt
  }

  private var hasIdenticalPoints: Bool {
    points.count > 1 && !measuredRuns.isEmpty
      && points.allSatisfy { point in
        point.runs.elementsEqual(points[0].runs) {
          $0.gap == nil && $0.readings == $1.readings && $0.brokenGuarantee == $1.brokenGuarantee
        }
      }
  }

  // MARK: Seeds

  private func luck(by measure: Int) -> SweepFinding? {
    let runs: [SweepRun] = points.flatMap(\.runs)
    guard runs.count > 2, measures[measure].unit != .flag,
      let all = Spread(runs, measure: measure, of: measures)
    else { return nil }
    let texts: [String] = [all.median, all.lowest, all.highest].map(measures[measure].text)
    let seeds: String = all.runs.count == runs.count ? "Every seed" : "Every seed that wasn't skipped"
    let spread: String = "The median is \(texts[0]), and the seeds range from \(texts[1]) to \(texts[2])."
    return SweepFinding(sentence: texts[1] == texts[2] ? "\(seeds) gave \(texts[0])." : spread)
  }

  private var limitOfSeeds: SweepFinding {
    let limit: String =
      faults.first.map { fault in
        let time: Duration = fault.position.instant - .zero
        return "A seed doesn't change the timing of your moves. Every run has its first fault at "
          + (time == .zero ? "the start" : abbreviated(time))
      } ?? "A seed doesn't make any moves for you"
    let warning: String =
      measuredRuns.contains(where: \.isHarmed) ? "" : ", so lucky seeds don't show that it's safe"
    return SweepFinding(sentence: "\(limit)\(warning).", step: .hunt)
  }

  // MARK: Flat curves

  private func flatness(of measure: Int) -> SweepFinding? {
    let medians: [Reading] = points.indices.compactMap { spread(ofPoint: $0, by: measure)?.median }
    let amounts: [Double] = medians.compactMap(\.amount)
    guard points.count > 1, amounts.count == points.count, let high = amounts.max(), let low = amounts.min()
    else { return nil }
    let text: String = measures[measure].text(of: medians.max() ?? medians[0])
    let constant: String =
      "The median is \(measures[measure].unit == .flag ? "\"\(text)\"" : text) at every point"
    if high == 0, low == 0, !hasFaults, variable != .scenario,
      measures[measure].harm != nil || measures[measure].isIndicator
    {
      return SweepFinding(sentence: "\(constant), but you haven't caused a fault.", step: stepUnderFaults)
    }
    let sentence: String
    if high == low {
      sentence = constant + "."
    } else if high - low <= Self.flatness * max(abs(high), abs(low)) {
      sentence = "The medians are all within \(Percentage(fraction: Self.flatness)) of the highest."
    } else if !hasSeparateEnds(measure) {
      sentence = "The ranges of the highest and the lowest point overlap, so the difference may be luck."
    } else if !isClear(measure) {
      sentence = "The medians differ by too little to matter."
    } else {
      return nil
    }
    let clear: [Int] = rankedMeasures.filter(isClear)
    let other: Int? = liveliest(among: clear.filter { !measures[$0].countsMessages }) ?? clear.first
    return SweepFinding(sentence: sentence, step: other.map { .measure($0) } ?? stepUnderFaults)
  }

  // MARK: Load

  /// Says so if the top of a curve of throughput is only the load that was offered.
  private func headroom(by measure: Int) -> SweepFinding? {
    guard measures[measure].isThroughput else { return nil }
    let spreads: [Spread] = points.indices.compactMap { spread(ofPoint: $0, by: measure) }
    let unsaturated: [Spread] = spreads.filter { $0.runs[$0.medianIndex].run.keepsUp }
    if variesLoad {
      guard unsaturated.count == points.count else { return nil }
      return SweepFinding(
        sentence: "Every point keeps up, so any limit is further out, or isn't in this model.")
    }
    // A network that gets in the way is no load, and the curve is about its fall.
    if case .network = variable, unsaturated.count < points.count { return nil }
    guard let top = spreads.map(\.median).max(), unsaturated.contains(where: { $0.median == top }) else {
      return nil
    }
    return SweepFinding(
      sentence: "The highest throughput is just the offered load, so it isn't a ceiling.", step: moreLoad)
  }

  /// The step to a heavier load, unless the load is what's varied, is switched off, or can't go higher.
  package var moreLoad: SweepFinding.Step? {
    guard let (load, value) = steadyLoad, let amount = value.quantity else { return nil }
    let limit: Int64 = if case .setting(let setting) = load { setting.limits?.upperBound ?? 0 } else { 1_000 }
    let raised: Int64 = min(limit, amount * Self.loadFactor)
    return raised > amount ? .moreLoad(load, value.withQuantity(raised)) : nil
  }
}
