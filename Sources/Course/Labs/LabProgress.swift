import Lessons

/// How far a learner has gotten in one lab.
///
/// Passed stages and revealed hints are saved in `CourseProgress`, as the goals of a record such as
/// `lab-echo`. That needs no new file format, and merging two files keeps everything from both.
package struct LabProgress: Equatable, Sendable {
  package let lab: Lab
  private let goals: Set<String>

  package init(of lab: Lab, in progress: CourseProgress) {
    self.lab = lab
    goals = Set(progress.reachedGoals(in: lab.recordID))
  }

  /// Returns the progress in every built-in lab, in course order.
  package static func all(in progress: CourseProgress) -> [LabProgress] {
    Lab.all.map { LabProgress(of: $0, in: progress) }
  }

  package var isStarted: Bool { !goals.isEmpty }
  package var isDone: Bool { currentStage == nil }
  package var passedCount: Int { lab.stages.count(where: hasPassed) }
  /// The first stage that hasn't been passed, or nil if the lab is done.
  package var currentStage: Lab.Stage? { lab.stages.first { !hasPassed($0) } }
  /// The progress in a few words, such as `2 of 4 stages passed`.
  package var summary: String { "\(passedCount) of \(lab.stages.count) stages passed" }

  package func hasPassed(_ stage: Lab.Stage) -> Bool { goals.contains(stage.id) }

  /// Returns how many of a stage's hints the learner has asked for.
  package func hintCount(in stage: Lab.Stage) -> Int {
    stage.hints.indices.prefix { goals.contains(Self.goal(forHint: $0, of: stage)) }.count
  }

  /// Returns the change that records a stage as passed.
  package func passing(_ stage: Lab.Stage) -> CourseProgress.Change { .goal(stage.id, lesson: lab.recordID) }

  /// Returns the change that reveals a stage's next hint, or nil if there are no more.
  package func revealingHint(in stage: Lab.Stage) -> CourseProgress.Change? {
    let index = hintCount(in: stage)
    guard index < stage.hints.count else { return nil }
    return .goal(Self.goal(forHint: index, of: stage), lesson: lab.recordID)
  }

  private static func goal(forHint index: Int, of stage: Lab.Stage) -> String {
    "\(stage.id)-hint-\(index + 1)"
  }
}

extension Lab {
  /// The ID of the lab's record in `CourseProgress`.
  package var recordID: String { "lab-\(id)" }
}
