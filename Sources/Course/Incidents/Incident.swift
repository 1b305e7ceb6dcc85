import Conditions
import Documents
import Engine
import Lessons
import Sessions

/// What the pager says, and the service that it's about. Several incidents share one, and everything that the
/// learner is told before the postmortem comes from here, so none of it can give their cause away.
package struct Alert: Sendable {
  package let id: String
  package let title: String
  /// The text of the page.
  package let page: String
  /// What the learner has to achieve, in a sentence.
  package let goal: String
  /// The service on a normal day.
  let scenario: Scenario
  /// Pages the learner when it first holds.
  let firing: CheckedCondition
  /// Ends the incident once it has held for `Shift.holdTime`.
  let recovered: CheckedCondition
  /// What a colleague suggests, in order. It's advice on how to look, and suits every cause.
  package let advice: [String]
  /// The options of the diagnosis, which cover every cause and some that never happen.
  package internal(set) var triggers: [DiagnosisOption]
  package internal(set) var sustainers: [DiagnosisOption]
  /// The ids of the incidents that a seed picks from.
  package let causes: [String]
  /// The red herrings that a seed picks from.
  let innocentChanges: [Timeline]
  let additions: Runbook.Additions
  /// The text of its file, or nil if it's part of an incident's.
  var source: String?
}

/// One option of a diagnosis.
package struct DiagnosisOption: Equatable, Sendable {
  package let id: String
  package let text: String
}

/// An answer to the three questions that follow an incident.
package struct Diagnosis: Equatable, Sendable {
  /// The name of the service where it started.
  package var origin: String
  /// The ids of the alert's explanations.
  package var trigger: String
  package var sustainer: String

  package init(origin: String, trigger: String, sustainer: String) {
    self.origin = origin
    self.trigger = trigger
    self.sustainer = sustainer
  }
}

/// An entry in the list of recent changes, most of which are innocent.
package struct Change: Equatable, Sendable {
  package let time: Instant
  package let text: String
  /// What was changed. Each line starts with `+`, `-` or a space.
  package let diff: [String]
}

/// A line that an incident's author adds to a service's log.
package struct IncidentLogLine: Equatable, Sendable {
  package let time: Instant
  package let service: String
  package let text: String
}

/// A way to respond to an incident, written by its author and checked by `prove`.
package struct Response: Sendable {
  package let title: String
  package let moves: [TimedAction]
  /// For each action that's marked `then`, the one that has to finish before it takes effect.
  let prerequisites: [String: String]
  /// The ids of the destructive actions and the levels of load shedding that the evidence justifies, or nil
  /// if the author doesn't say.
  let reasonableActions: [String]?
  /// Why it works, or why it doesn't.
  package let explanation: String
  /// The line of its heading.
  let line: Int

  /// Returns its moves, shifted so that the first comes this many seconds after the page.
  package func moves(from start: Int) -> [TimedAction] {
    moves.map { TimedAction(second: start + $0.second - moves[0].second, action: $0.action) }
  }
}

/// Something that the team could do after an incident, to keep it from happening again.
package struct FollowUp: Sendable {
  /// What happens when the trigger comes again, and nobody responds.
  package enum Effect: String, CaseIterable, Sendable {
    /// There's no page, or the service recovers by itself.
    case solves
    /// It prevents over a third of the harm.
    case limits
    case fails
  }

  package let title: String
  package let explanation: String
  /// Only `prove` reads this. The learner sees what a replay measures.
  let claim: Effect
  let timeline: Timeline
  /// The line of its heading.
  let line: Int
}

/// One cause of an alert, with the details that a seed has chosen.
package struct Incident: Sendable {
  /// The file that it was read from.
  package let path: String
  /// The text of that file, and then of its alert's if that's another one.
  package let documents: [String]
  /// The line of the heading of the `fault` section.
  let faultLine: Int
  package let alert: Alert
  package let seed: UInt64
  package let id: String
  /// Names the cause, so it's only for the postmortem.
  package let title: String
  /// The alert's scenario, with the trigger and the innocent changes in its script.
  var scenario: Scenario
  package let triggerTime: Instant
  /// Oldest first. Some come after the page.
  let changes: [Change]
  let logLines: [IncidentLogLine]
  let additions: Runbook.Additions
  package let truth: Diagnosis
  /// Every defensible answer to each question, starting with the one in `truth`.
  package let accepted: (origins: [String], triggers: [String], sustainers: [String])
  /// How the outage unfolded, step by step, each with the service where that step took place.
  package let chain: [(service: String, text: String)]
  package let best: Response
  package let tempting: [Response]
  let looseEnds: [LooseEnd]
  /// In an order that the seed picks.
  package let followUps: [FollowUp]
  /// The real outage that it's based on, and what our version leaves out.
  package let story: (title: String, lines: [ProseLine])?
  /// The ids of the lessons to review.
  package let lessons: [String]

  /// Returns whether the evidence calls for a destructive action. If the author doesn't say, that's any
  /// whose casualty is the origin.
  func justifies(_ action: Action, destroying casualty: String) -> Bool {
    best.reasonableActions?.contains(action.id) ?? (casualty == truth.origin)
  }

  /// Throws an error if one of the lessons to review isn't in the library.
  package func checkLessons(in library: LessonLibrary) throws(LessonFileError) {
    let known = library.entries.compactMap(\.header?.id)
    guard let id = lessons.first(where: { !known.contains($0) }) else { return }
    let problem = "there's no lesson \(quotedForMessage(id))\(didYouMean(id, among: known))"
    throw .invalidField("lessons", at: path, "\(problem) (`netsplit lessons` lists them)")
  }

  func withFollowUp(_ index: Int) -> Incident {
    var incident = self
    let commands = followUps[index].timeline.script(from: triggerTime)
    incident.scenario.script = sortedByPosition(scenario.script + commands)
    return incident
  }

  /// Returns when the console's charts begin. That's after the service has warmed up, which includes the
  /// alert's own script, and early enough for a baseline of this many seconds to end before the trigger.
  package func chartStart(baselineSeconds: Int) -> Instant {
    let script = alert.scenario.script.map(\.position.instant).filter { $0 < triggerTime }
    let warm = max(Instant.zero + .seconds(10), (script.max() ?? .zero) + .seconds(2))
    return min(warm, triggerTime - .seconds(baselineSeconds))
  }
}
