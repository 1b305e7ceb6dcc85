import Engine
import Lessons

/// Explains which event made each part of a goal true or false.
package struct GoalExplainer {
  private let explainer: Explainer

  package init(_ context: ViewContext) { explainer = Explainer(context) }

  package func explain(_ part: GoalPartHistory) -> Explanation {
    Explanation(
      text: "\"\(part.label)\" \(details(part))",
      origin: part.lastChange.map { Explanation.Origin(event: $0.traceIndex, at: $0.instant) })
  }

  /// Returns a shorter explanation than `explain(_:)`, for use in a list of all the goal's parts.
  package func summary(of part: GoalPartHistory) -> String {
    if let run = part.queriedRun { return "checks the run \(run)" }
    guard let last = part.lastChange else { return part.holds ? "since the start" : "not yet" }
    return "\(last.holds ? "since" : "false since") \(timestampText(last.instant)) s, \(cause(last))"
  }

  private func details(_ part: GoalPartHistory) -> String {
    if let run = part.queriedRun {
      return "\(part.holds ? "holds" : "does not hold"): it checks the run \(run), not this one."
    }
    guard let last = part.lastChange, let first = part.firstChange else {
      return part.holds ? "has held since the start." : "has not held so far."
    }
    let time = "\(timestampText(last.instant)) s, \(cause(last))."
    let earlier =
      first == last ? "" : " It first changed at \(timestampText(first.instant)) s, \(cause(first))."
    return (last.holds ? "has held since \(time)" : "stopped holding at \(time)") + earlier
  }

  private func cause(_ change: GoalPartChange) -> String {
    change.traceIndex.map(explainer.cause(at:)) ?? "as time passed"
  }
}
