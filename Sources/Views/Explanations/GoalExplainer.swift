import Engine
import Lessons
import Wording

/// Explains which event made each part of a goal true or false.
package struct GoalExplainer {
  private let explainer: Explainer

  package init(_ context: ViewContext) { explainer = Explainer(context) }

  package func explain(_ part: PartChanges) -> Explanation {
    Explanation(
      sentence: "\"\(part.label)\" \(sentence(part))",
      origin: part.last.map { Explanation.Origin(event: $0.record, at: $0.instant) })
  }

  /// Returns a shorter explanation, for a list of all parts.
  package func summary(of part: PartChanges) -> String {
    if let runs = part.asked { return "checks \(words(runs))" }
    guard let last = part.last else { return part.holds ? "since the start" : "not yet" }
    return "\(last.holds ? "since" : "false since") \(clock(last.instant)) s, \(cause(last))"
  }

  private func sentence(_ part: PartChanges) -> String {
    if let runs = part.asked {
      return "\(part.holds ? "holds" : "does not hold"): it checks \(words(runs)), not this one."
    }
    guard let last = part.last, let first = part.first else {
      return part.holds ? "has held since the start." : "has not held so far."
    }
    let time = "\(clock(last.instant)) s, \(cause(last))."
    let earlier = first == last ? "" : " It first changed at \(clock(first.instant)) s, \(cause(first))."
    return (last.holds ? "has held since \(time)" : "stopped holding at \(time)") + earlier
  }

  private func words(_ runs: PartChanges.AskedRuns) -> String {
    switch runs {
    case .run(let name): "the run \(name)"
    case .bookmarks: "the bookmarked runs"
    }
  }

  private func cause(_ change: PartChange) -> String {
    change.record.map(explainer.cause(at:)) ?? "as time passed"
  }
}
