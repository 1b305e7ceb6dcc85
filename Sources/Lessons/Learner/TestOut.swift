/// Support for testing out. A learner can skip a chapter by reaching the stretch goal (the optional extra
/// challenge) of its last lesson without a hint.
extension LessonLibrary {
  /// Returns the lessons in the same chapter as the given one, in order. User-written lessons never share a
  /// chapter with the course's lessons.
  package func chapter(of id: String) -> [LessonHeader] {
    guard let entry = entries.first(where: { $0.header?.id == id }), let header = entry.header else {
      return []
    }
    return entries.filter { $0.isUserLesson == entry.isUserLesson }.compactMap(\.header)
      .filter { $0.chapter == header.chapter }
  }
}
