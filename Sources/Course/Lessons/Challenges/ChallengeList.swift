/// Finds challenges, and the learner's progress in them. To load one, pass its id to `lesson(_:)`.
extension LessonLibrary {
  package func challenge(_ id: String) -> Challenge? { challenges.first { $0.id == id } }

  /// Returns the challenges that put a lesson to use, easiest first.
  package func challenges(ofLesson id: String) -> [Challenge] { challenges.filter { $0.lesson == id } }

  package func challenges(ofSystem name: String) -> [Challenge] { challenges.filter { $0.system == name } }

  /// Returns the next challenge that the learner hasn't won, wrapping around to the start. It's of the same
  /// kind for as long as there are any.
  package func nextChallenge(after id: String, progress: CourseProgress) -> Challenge? {
    let start = challenges.firstIndex { $0.id == id }.map { $0 + 1 } ?? 0
    let unwon: [Challenge] = (challenges[start...] + challenges[..<start]).filter {
      $0.id != id && progress.win(of: $0.id) == nil
    }
    return unwon.first { $0.isDesign == challenge(id)?.isDesign } ?? unwon.first
  }
}
