import Engine
import Sessions

// Authors reuse ids such as `q1` and `g1` when they rewrite a lesson. Progress is therefore saved under keys,
// which add a hash of what the id stood for.

extension Digest {
  /// Returns a hash of up to six hexadecimal digits.
  static func short(of lines: [String]) -> String { String(Digest(lines: lines).value >> 40, radix: 16) }
}

/// Joins an id and a hash, staying within the length that the progress file allows for an id.
func savedKey(_ id: String, _ hash: String) -> String {
  "\(id.prefix(TextLimits.maxIdentifierLength - hash.count - 1))-\(hash)"
}

extension Question {
  /// Identifies the question in its current wording.
  package var key: String { savedKey(id, fingerprint) }
}

extension Page {
  /// The key under which the page's goal or replay is saved as completed.
  var taskKey: String? {
    guard let goal else { return taskID }
    return savedKey(goal.id, goal.fingerprint)
  }
}

extension Goal {
  fileprivate var fingerprint: String {
    Digest.short(of: asReleased.parts.map { Self.releasedConditions[$0.condition.text] ?? $0.condition.text })
  }

  /// The goal without the parts and `lost:` lines that would take a released win away.
  var asReleased: Goal {
    var goal = self
    goal.parts.removeAll { Self.addedConditions.contains($0.condition.text) }
    goal.failures.removeAll { Self.addedConditions.contains($0.condition.text) }
    return goal
  }

  /// The course's conditions that refuse an answer that a release accepted.
  private static let addedConditions: Set<String> = [
    #"count(hits) >= 5 and any(hits where page == "Two-phase commit")"#,
    #"any(ops where kind == write and value == "800" and acked and latency < 10ms)"#,
    "now >= 5s and held(reads == v2 and (s2.version == 1 or s3.version == 1) "
      + "or reads == v1 and (s2.version == 2 or s3.version == 2), 3s)",
  ]

  /// How a release worded each of the course's conditions that now accepts more answers. Whoever met the
  /// stricter one keeps the goal.
  private static let releasedConditions: [String: String] = [
    "any(lost_acked) and A.title == B.title "
      + #"and (any(ops where client == ben and value == A.title) or A.title == "final") "#
      + "and no(messages where kind == replicate)":
      #"any(lost_acked) and A.title == "final" and B.title == "final" "#
      + "and no(messages where kind == replicate)"
  ]
}

extension CourseProgress {
  /// Returns the ids of a lesson's goals and replays that were saved as completed. A renamed goal is
  /// recognized by its conditions, unless another goal has the same ones.
  func completedTaskIDs(in lesson: Lesson) -> [String] {
    let keys = reachedGoals(in: lesson.header.id)
    let pages = lesson.steps.flatMap(Page.pages)
    let fingerprints = pages.compactMap(\.goal?.fingerprint)
    let completed = pages.filter { page in
      guard let hash = page.goal?.fingerprint, fingerprints.count(where: { $0 == hash }) == 1 else {
        return page.taskKey.map(keys.contains) == true
      }
      return keys.contains { $0.hasSuffix("-\(hash)") }
    }
    return completed.compactMap(\.taskID)
  }

  /// Returns what to tell a learner who resumes a lesson that no longer has their step, or the answer and
  /// goal that they saved last. Otherwise, returns nil.
  package func revisionNotice(resuming lesson: Lesson) -> StatusText? {
    let id = lesson.header.id
    guard let step = currentStep(in: id) else { return nil }
    guard lesson.step(step) != nil else { return "This lesson has been rewritten, so it starts over." }
    let currentKeys = lesson.steps.flatMap(Page.pages).compactMap(\.taskKey) + lesson.questions.map(\.key)
    let lastAnswer = answers.last { $0.lesson == id && $0.isFromLesson }
    let lastKeys = [lastAnswer?.key, reachedGoals(in: id).last].compactMap(\.self)
    guard !lastKeys.isEmpty, !lastKeys.contains(where: currentKeys.contains) else { return nil }
    return "This lesson has been updated. You're at the same step; \(key: .previousPage.asSubject) goes back."
  }
}
