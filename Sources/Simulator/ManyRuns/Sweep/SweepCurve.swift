import Engine
import Sessions

/// What a point's runs came to by one measure.
package struct Spread: Sendable {
  /// The runs that aren't gaps, from the lowest reading to the highest.
  package let runs: [(run: SweepRun, reading: Reading)]
  /// With an even number of runs, the median is the worse of the middle two, so that it's one to watch.
  package let medianIndex: Int

  package var median: Reading { reading(at: medianIndex) }
  package var lowest: Reading { reading(at: 0) }
  package var highest: Reading { reading(at: runs.count - 1) }

  /// A lower reading that hadn't ended could have overtaken this one, which is then only a lower bound too.
  private func reading(at index: Int) -> Reading {
    Reading(
      amount: runs[index].reading.amount, isOngoing: runs[...index].contains(where: \.reading.isOngoing))
  }

  /// Fails if there are no runs, or if half of them are gaps, since the rest would be the lucky ones.
  init?(_ all: [SweepRun], measure index: Int, of measures: [Measure]) {
    runs = all.filter { $0.gap == nil }.map { ($0, $0.readings[index]) }.sorted { $0.reading < $1.reading }
    guard runs.count * 2 > all.count else { return nil }
    medianIndex = (measures[index].source == .throughput ? runs.count - 1 : runs.count) / 2
  }
}

extension Sweep {
  /// A curve whose medians are all within this share of the highest is flat.
  static let flatness: Double = 0.1

  package func spread(ofPoint index: Int, by measure: Int) -> Spread? {
    Spread(points[index].runs, measure: measure, of: measures)
  }

  /// The indices of the measures that some run has a reading for.
  package var availableMeasures: [Int] {
    measures.indices.filter { index in
      points.contains { $0.runs.contains { $0.gap == nil && $0.readings[index].amount != nil } }
    }
  }

  /// The index of the measure that goes beside any other, if there are requests to fail.
  package var failureMeasure: Int? { availableMeasures.first { measures[$0].source == .failureRate } }

  var hasFaults: Bool {
    original.allMoves.contains { $0.position != .start && original.scenario.roster.isFault($0.content) }
  }

  /// Finds a measure by its name, or by how the name begins.
  package func measure(named name: String) throws(SweepError) -> Int {
    let typed = name.lowercased().replacing(" ", with: "_").replacing("-", with: "_")
    let ids = measures.map(\.id)
    let partial = ids.indices.filter { ids[$0].hasPrefix(typed) }
    if let index = ids.firstIndex(of: typed) ?? (partial.count == 1 ? partial[0] : nil) { return index }
    throw SweepError(
      "there's no measure called \(quotedForMessage(name))\(didYouMean(typed, among: ids)) "
        + "(there's \(ids.joined(separator: ", ")))")
  }

  /// Returns how far the medians of a measure are apart, as a share of the highest.
  func variation(of measure: Int) -> Double {
    let medians = points.indices.compactMap { spread(ofPoint: $0, by: measure)?.median }
    let amounts = medians.compactMap(\.amount)
    guard let high = amounts.max(), let low = amounts.min() else { return 0 }
    // It only happened at some of the points.
    if amounts.count < medians.count { return 1 }
    return high - low <= measures[measure].noise ? 0 : (high - low) / max(abs(high), abs(low))
  }

  /// A count that's zero anywhere varies as much as anything can, so a measure that matters more is chosen
  /// if it comes close. After a fault, that's what the system says its users get.
  func findLiveliestMeasure() -> Int? {
    let available = availableMeasures
    let harms =
      !hasFaults
      ? []
      : available.filter { index in
        measures[index].isIndicator
          && points.indices.contains {
            spread(ofPoint: $0, by: index)?.median.amount ?? 0 > measures[index].noise
          }
      }
    // Whoever asks about luck wants to see the harm, even if it's always the same.
    if variable == .seed, let harm = harms.first { return harm }
    let most = available.map(variation).max() ?? 0
    let enough = most > Self.flatness ? max(Self.flatness, most * (hasFaults ? 0.25 : 0.5)) : 0
    return (harms + available).first { variation(of: $0) >= enough }
  }
}
