import Engine
import Figures
import Stories

/// A run's story in the output of `--json`. What doesn't apply is left out.
struct StoryJSON: Encodable {
  struct Line: Encodable {
    let timeMicroseconds: Int64
    let text: String
    /// The `index` of each event in `--trace` that supports it, or of the first few if there are many.
    let records: [Int]
  }

  /// What one indicator came to.
  struct Measurement: Encodable {
    enum Unit: String, Encodable { case count, microseconds }

    let name: String
    let value: Int
    let unit: Unit
    /// The most that a healthy run comes to.
    let noise: Int
    let ongoing: Bool
  }

  struct Episode: Encodable {
    let startMicroseconds: Int64
    let endMicroseconds: Int64
    let over: Bool
    let impact: String?
    let indicators: [Measurement]
    let broken: String?
    let reason: Line?
    let reasons: [Line]?
    let how: [Line]
    let whatIfs: WhatIfs?
  }

  /// The reruns of an episode, which may be measured past its end.
  struct WhatIfs: Encodable {
    let startMicroseconds: Int64
    let endMicroseconds: Int64
    let runs: [Version]
    let comments: [String]
  }

  struct Version: Encodable {
    let kind: String
    let title: String
    let indicators: [Measurement]
    let broken: String?
  }

  /// What the reruns found out about some of the moves that broke a guarantee.
  struct Verdict: Encodable {
    let text: String
    let moves: [Line]
  }

  let lines: [Line]
  let episodes: [Episode]
  let ending: [String]
  let problem: String?
  let verdicts: [Verdict]?
  let prevention: [String]?

  init(_ run: RunStory) {
    let (tracker, explanation) = run.told()
    let breach = explanation?.breach
    lines = tracker.story.lines.withTalliesAtTheirEnds.map(Line.init)
    episodes = tracker.passages(in: run.world, explainedBy: explanation).map {
      Episode($0, explainedBy: explanation?.episode.span == $0.episode.span ? explanation : nil)
    }
    ending = tracker.story.ending(in: run.world)
    let failure = explanation?.episode.problems.last { $0.concern.severity != .notable }
    problem = (breach?.problem ?? failure)?.worst.text
    verdicts = breach?.verdicts.map { verdict in
      Verdict(
        text: verdict.text,
        moves: verdict.moves.map {
          Line(timeMicroseconds: $0.time.microseconds, text: $0.text, records: [$0.record])
        })
    }
    prevention = breach == nil ? nil : explanation?.comments
  }
}

extension StoryJSON.Line {
  fileprivate init(_ line: Story.Line) {
    // A condition can hold before the first event.
    self.init(
      timeMicroseconds: line.time.microseconds, text: line.text, records: line.records.filter { $0 >= 0 })
  }
}

extension StoryJSON.Measurement {
  fileprivate init(_ indicator: IndicatorSchema, _ cost: Cost) {
    self.init(
      name: indicator.label, value: cost.count, unit: indicator.isDuration ? .microseconds : .count,
      noise: indicator.noise, ongoing: cost.isOngoing)
  }
}

extension StoryJSON.Episode {
  fileprivate init(_ passage: Story.Passage, explainedBy explanation: Explanation?) {
    let episode = passage.episode
    startMicroseconds = episode.span.lowerBound.microseconds
    endMicroseconds = episode.span.upperBound.microseconds
    over = episode.isOver
    impact = passage.impact
    indicators = zip(episode.impact.indicators, episode.impact.costs).map(StoryJSON.Measurement.init)
    broken = episode.breach?.worst.text
    reasons = explanation?.reasons.map(StoryJSON.Line.init)
    reason = reasons?.first
    how = passage.lines.map(StoryJSON.Line.init)
    whatIfs = explanation.flatMap(StoryJSON.WhatIfs.init)
  }
}

extension StoryJSON.WhatIfs {
  fileprivate init?(_ explanation: Explanation) {
    guard let table = explanation.whatIfs else { return nil }
    startMicroseconds = table.span.lowerBound.microseconds
    endMicroseconds = table.span.upperBound.microseconds
    runs = table.rows.map { row in
      StoryJSON.Version(
        kind: row.kind.name, title: row.title,
        indicators: zip(table.indicators, row.costs).map(StoryJSON.Measurement.init),
        broken: row.breach?.first.text)
    }
    comments = explanation.comments
  }
}

extension WhatIf.Kind {
  fileprivate var name: String {
    switch self {
    case .actual: "actual"
    case .withoutMove: "without_move"
    case .withoutAnyMove: "without_any_move"
    case .withoutEarlierMove: "without_earlier_move"
    case .withSafeguard: "with_safeguard"
    case .withoutDefense: "without_defense"
    }
  }
}
