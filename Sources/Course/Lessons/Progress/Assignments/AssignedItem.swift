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
  }

  /// The first word of its line, such as `challenge`.
  let kind: String
  package let id: String
  package let points: Int
  package let work: Work

  package var name: String { "\(kind) \(id)" }
  package var labFile: String? { if case .lab(let file) = work { file } else { nil } }

  /// Tells a student what earns the points.
  package var rule: String {
    switch work {
    case .lesson(let lesson) where lesson.challenge != nil: "Win it. You don't have to match par."
    case .lesson(let lesson):
      "It has \(counted(lesson.gradedGoals.count, "graded goal")). Each one that you reach yourself earns an "
        + "equal share. Questions aren't graded."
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
