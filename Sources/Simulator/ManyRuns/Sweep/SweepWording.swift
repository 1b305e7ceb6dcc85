import Engine
import Figures
import Sessions
import Stories

/// One point of a curve, in words.
package struct SweepRow: Sendable {
  package let label: String
  /// Nil until there's one, and for a gap.
  package let median: Reading?
  package let medianText: String
  /// The lowest and the highest reading, if they differ.
  package let range: String
  /// The median share of requests that failed.
  package let failures: String
  /// What the numbers don't show, in a few words. For a gap, it's the reason.
  package let note: String
  package let breaksGuarantee: Bool
}

extension Sweep {
  private static let notableBacklog: Double = 0.05

  package func title(for measure: Int) -> String {
    let system = original.scenario.system.schema.description.title
    return "\(system): \(measures[measure].label), by \(variable.label.inMidSentence)"
  }

  /// How many runs are behind each point, such as `5 seeds each`.
  package var extent: String {
    let counts = points.map(\.runs.count)
    if wasStopped { return "stopped after \(counted(counts.reduce(0, +), "run"))" }
    return variable == .seed ? counted(points.count, "seed") : "\(counted(seedCount, "seed")) each"
  }

  package func rows(for measure: Int) -> [SweepRow] {
    let failureMeasure = failureMeasure.flatMap { $0 == measure ? nil : $0 }
    return points.enumerated().map { index, point in
      let spread = spread(ofPoint: index, by: measure)
      let ends = spread.map { [$0.lowest, $0.highest].map(measures[measure].text).uniqued() } ?? []
      let failures = failureMeasure.flatMap { other in
        self.spread(ofPoint: index, by: other).map { measures[other].text(of: $0.median) }
      }
      return SweepRow(
        label: point.label, median: spread?.median,
        medianText: spread.map { measures[measure].text(of: $0.median) } ?? "",
        range: ends.count > 1 ? ends.joined(separator: " to ") : "", failures: failures ?? "",
        note: spread == nil ? point.runs.compactMap(\.gap).first ?? "" : note(on: point),
        breaksGuarantee: spread != nil && point.runs.contains { $0.brokenGuarantee != nil })
    }
  }

  private func note(on point: Point) -> String {
    func share(_ count: Int, _ verb: String) -> String? {
      count == 0 ? nil : point.runs.count == 1 ? verb : "\(count) \(verb)"
    }
    let broken = share(point.runs.count { $0.brokenGuarantee != nil }, "broke")
    let skipped = share(point.runs.count { $0.gap != nil }, "skipped")
    // A growing queue fails nobody until it's full, so the failures alone would flatter an overloaded system.
    let backlog = point.runs.map(\.backlog).sorted()[point.runs.count / 2]
    let waiting = backlog < Self.notableBacklog ? nil : "\(Percentage(fraction: backlog)) waiting"
    return [broken, skipped, waiting].compactMap(\.self).joined(separator: ", ")
  }

  /// Describes one run, such as `Seed 3: The cluster had no leader for 163 ms.`
  package func description(of run: SweepRun, by measure: Int) -> String {
    if let gap = run.gap { return "Seed \(run.seed) is left out. \(gap)" }
    let reading = run.readings[measure]
    let figure = reading.sentence ?? "\(measures[measure].label) \(measures[measure].text(of: reading))."
    let breach = run.brokenGuarantee.map { " It broke the guarantee that \($0)." } ?? ""
    return "Seed \(run.seed): \(figure)\(breach)"
  }

  /// Says why runs were left out, and which guarantees broke, for a page where no run can be selected.
  package var gapReasons: [String] {
    let runs = points.flatMap(\.runs)
    let gaps = runs.compactMap(\.gap).uniqued().prefix(2).map { "A run was skipped. \($0)" }
    return gaps + runs.compactMap(\.brokenGuarantee).uniqued().map { "A run broke the guarantee that \($0)." }
  }

  /// What it takes to read the curve fairly, and then how it was made.
  package func remarks(on measure: Int) -> [String] {
    let readings = points.flatMap(\.runs).filter { $0.gap == nil }.map { $0.readings[measure] }
    let meaning: [String?] = [
      variable == .seed ? luck(by: measure) : nil, isFinished ? flatness(of: measure) : nil,
      measures[measure].summary.isEmpty ? nil : measures[measure].summary,
      points.contains { $0.runs.contains(where: \.hasHangingRequests) } && measure != failureMeasure
        ? "The failure rate includes requests that were left hanging." : nil,
      rows(for: measure).contains { $0.note.hasSuffix("waiting") }
        ? "Requests that were still waiting at the end count as neither served nor failed." : nil,
      readings.contains(where: \.isOngoing) ? "A + marks what hadn't ended when its run did." : nil,
      readings.contains { $0.amount == nil } ? "\"None\" means that there was nothing to measure." : nil,
    ]
    return [meaning, method].map { $0.compactMap(\.self).joined(separator: " ") }.filter { !$0.isEmpty }
  }

  private func luck(by measure: Int) -> String? {
    let runs = points.flatMap(\.runs)
    guard runs.count > 2, let all = Spread(runs, measure: measure, of: measures) else { return nil }
    let texts = [all.median, all.lowest, all.highest].map(measures[measure].text)
    guard texts[1] != texts[2] else { return "Every seed gave \(texts[0])." }
    return "The median is \(texts[0]), and the seeds range from \(texts[1]) to \(texts[2])."
  }

  private func flatness(of measure: Int) -> String? {
    guard variable != .seed, points.count > 1, let median = spread(ofPoint: 0, by: measure)?.median,
      points.indices.allSatisfy(keepsUp)
    else { return nil }
    let isFlat = variation(of: measure) <= Self.flatness
    if isFlat, measures[measure].isIndicator, !hasFaults, median.amount == 0 {
      return "You haven't caused any fault. Make a move first, and every run will repeat it."
    }
    guard measures[measure].source == .throughput, !original.stopsTraffic else { return nil }
    // A bad network is no load, and may not even be on the requests' way.
    if case .network = variable { return nil }
    let load = SweepVariable.load(in: original.scenario)
    if variable == load {
      return "Every point keeps up, so any limit is further out, or isn't in this model."
    }
    let advice = load.map { " To add some, vary the \($0.label.inMidSentence)." } ?? ""
    return isFlat ? "The curve is flat because nothing is under load.\(advice)" : nil
  }

  /// Returns whether a point's median run has neither failures nor a backlog.
  private func keepsUp(_ point: Int) -> Bool {
    let failures = failureMeasure.map { spread(ofPoint: point, by: $0)?.median.amount } ?? 0
    return failures == 0
      && points[point].runs.allSatisfy { $0.gap == nil && $0.backlog < Self.notableBacklog }
  }

  private var method: [String?] {
    guard let routine = points[0].routine else { return [] }
    let span = points[0].span
    let (start, end) = (abbreviated(span.lowerBound - .zero), abbreviated(span.upperBound - .zero))
    let allMoves =
      variable == .scenario
      ? [] : routine.moves.filter { !routine.originalRoster.isSetting($0.timed.content) }
    let moves: [Routine.Move] = allMoves.filter { $0.timed.position.instant <= span.upperBound }
    let lateCount: Int = allMoves.count - moves.count
    let world = original.scenario.initialWorld
    var network: [String?] = []
    if case .network(let setting) = variable {
      let flattens = setting != .loss && NetworkState(of: world).uneven.contains(.delay)
      let sparesClients = world.roster.nodes.count > 1 && !world.roster.clients.isEmpty
      network = [
        flattens ? "Every link gets the same delay, in place of its own." : nil,
        sparesClients ? "A client's link to its nearest server is unchanged." : nil,
      ]
    }
    let sampling: String? =
      switch (world as? any MessageSource)?.sampling {
      case .only(let requests): "Failures and latencies count only \(requests)."
      case .everyAttempt: "A retry counts as a request of its own."
      case .everyRequest, nil: nil
      }
    let all = points.flatMap { $0.routine?.moves ?? [] }
    let roles: String? =
      if all.contains(where: \.targetsLeader) {
        "A move on the leader hits each run's own leader."
      } else if all.contains(where: { $0.roles.contains { $0.role == "leader" } }) {
        "It avoids each run's leader, as the original did."
      } else { nil }
    return [
      moves.isEmpty
        ? nil : "Each run repeats the same \(moves.count == 1 ? "move" : "\(moves.count) moves").",
      lateCount == 0 ? nil : "The runs end too soon for \(counted(lateCount, "later move")).",
      roles,
      span.lowerBound == .zero ? "Each run lasts \(end)." : "It's measured from \(start) to \(end).",
      original.stopsTraffic ? "The background traffic is off for some of that time." : nil, sampling,
    ] + network
  }

  /// The whole result without a picture, for plain mode.
  package func paragraphs(for measure: Int) -> [String] {
    let lines = rows(for: measure).enumerated().map { index, row in
      let parts = [
        row.medianText, row.range.isEmpty ? "" : "from \(row.range)",
        row.failures.isEmpty ? "" : "with \(row.failures) failed",
        row.note.replacing("broke", with: "broke a guarantee"),
      ]
      return "\(index + 1). At \(row.label): " + parts.filter { !$0.isEmpty }.joined(separator: ", ")
        + (row.median == nil ? "" : ".")
    }
    return ["\(title(for: measure)) (\(extent))."] + lines + gapReasons + remarks(on: measure)
  }
}

extension String {
  /// A label without its first capital, unless it's a name such as `PreVote` or `W`.
  fileprivate var inMidSentence: String {
    let word = prefix { $0 != " " }
    return word.count > 1 && !word.dropFirst().contains(where: \.isUppercase)
      ? word.lowercased() + dropFirst(word.count) : self
  }
}
