import Engine

/// One thing to do in an assignment, and what it's worth.
package struct AssignedItem: Sendable {
  package enum Work: Sendable {
    indirect case lesson(Lesson)
    case drill(DrillID)
    /// `file` is the path of a teacher's own lab.
    case lab(file: String?)

    init(kind: String, id: String, labFile: String?, library: LessonLibrary) throws(LessonFileError) {
      if let drillKind = DrillRecord.Kind(rawValue: kind) {
        self = .drill(DrillID(drillKind, id))
      } else {
        self = kind == "lab" ? .lab(file: labFile) : .lesson(try library.lesson(id))
      }
    }

    /// The number of goals that a lesson is graded on, or 1 for anything else.
    var weight: Int { if case .lesson(let lesson) = self { lesson.gradedGoals.count } else { 1 } }
  }

  /// The first word of its line, such as `challenge`.
  let kind: String
  package let id: String
  package let points: Double
  package let work: Work

  package var name: String { "\(kind) \(id)" }
  package var labFile: String? { if case .lab(let file) = work { file } else { nil } }

  /// Returns the items for one line of an assignment. There are several if its lesson has since been split,
  /// and each goal is then worth what it was before.
  static func sharing(_ points: Int, among parts: [(id: String, work: Work)], kind: String) -> [AssignedItem]
  {
    var hundredths = 100 * points
    var weight = parts.map(\.work.weight).reduce(0, +)
    return parts.map { id, work in
      let share = hundredths * work.weight / max(1, weight)
      hundredths -= share
      weight -= work.weight
      return AssignedItem(kind: kind, id: id, points: Double(share) / 100, work: work)
    }
  }

  /// Tells a student what earns the points.
  package var rule: String {
    switch work {
    case .lesson(let lesson) where lesson.design != nil:
      "Choose a design that holds against every attack. It doesn't matter how many tries that takes."
    case .lesson(let lesson) where lesson.challenge != nil: "Win it. You don't have to match par."
    case .lesson(let lesson):
      "It has \(counted(lesson.gradedGoals.count, "graded goal")). Each one that you reach yourself earns an "
        + "equal share. Questions aren't graded."
        + lesson.ungradableGoals.map { " The goal \($0.id) can't be graded, so it earns nothing." }.joined()
    case .drill(let id) where id.kind == .onCall:
      "To pass, restore service with nothing harmful, reckless or left unsafe, and get most of the "
        + "diagnosis right. Only your first attempt counts."
    case .drill:
      "To pass, finish both rounds with a design that passes its test. Only your first interview counts."
    case .lab:
      "Each stage that passes when your teacher runs it earns an equal share. Hand in your program as "
        + "\(id).py, .js, .go or .swift, or add \(id).sh to start it."
    }
  }
}

/// Returns a phrase such as `1 point` or `7.5 points`.
package func pointsText(_ points: Double) -> String {
  "\(Gradebook.text(of: points)) \(inflected("point", for: Int(exactly: points) ?? 0))"
}
