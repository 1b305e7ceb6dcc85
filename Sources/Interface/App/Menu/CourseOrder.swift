import Lessons

/// The order and titles of the course's lessons.
extension LessonLibrary {
  /// The lessons that loaded successfully, in course order.
  var course: [(id: String, title: String)] {
    entries.compactMap { entry in entry.header.map { ($0.id, $0.title) } }
  }

  /// Returns the title of the lesson or challenge with this ID, if there is one.
  func title(of id: String) -> String? {
    header(of: id)?.title ?? challenge(id)?.title
  }

  /// Returns what to offer after a lesson. After the course's last lesson, that's the final review. Otherwise
  /// it's the track's next unfinished lesson, wrapping around to the start, or nil if there is none. A lesson
  /// that isn't on the track continues in course order. A challenge leads to another challenge.
  /// A track's test, or a part's finish line, follows its last lesson, or the last one to be finished.
  func nextOffer(after id: String, progress: CourseProgress, on track: CourseOutline.Track) -> (
    request: Request, title: String
  )? {
    if challenge(id) != nil {
      return nextChallenge(after: id, progress: progress).map { (.openLesson($0.id, step: nil), $0.title) }
    }
    if id == FinalReview.lastLesson, !track.lessons.dropLast().contains(id) {
      return (.review(.final), Review.finalTitle)
    }
    let headers = entries(in: track.lessons.contains(id) ? track : .wholeCourse).compactMap(\.header)
    var start = headers.firstIndex { $0.id == id }.map { $0 + 1 } ?? 0
    func isTaken(_ id: String) -> Bool { progress.state(of: id) == .done || progress.isOnlyRead(id) }
    // Whoever has started on a part is brought back to it, since the later lessons rely on all of it.
    if track.lessons.contains(id),
      let part = track.parts.first(where: { !$0.lessons.contains(id) && $0.lessons.contains(where: isTaken) }
      ),
      let missed = headers.firstIndex(where: { part.lessons.contains($0.id) && !isTaken($0.id) })
    {
      start = min(start, missed)
    }
    let next = (headers[start...] + headers[..<start]).first {
      $0.id != id && progress.state(of: $0.id) != .done
    }
    if next != nil || !track.hasTest, let part = track.parts.first(where: { $0.lessons.contains(id) }),
      part.lessons.allSatisfy({ $0 == id || isTaken($0) }), id == part.lessons.last || !isTaken(id)
    {
      return (.review(.finishLine(part, next: next?.id)), "\(part.heading): the finish line")
    }
    if track.hasTest, track.lessons.contains(id), next == nil || id == track.lessons.last {
      return (.review(.trackTest(track)), track.testTitle)
    }
    return next.map { (.openLesson($0.id, step: nil), $0.title) }
  }
}
