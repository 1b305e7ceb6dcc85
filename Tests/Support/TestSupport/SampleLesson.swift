import Platform

/// A short lesson in `Tests/Fixtures/SampleLessons`.
///
/// A test of how lessons work uses one of these, so that rewriting the course can't break it.
package enum SampleLesson: String, CaseIterable, Sendable {
  /// A watched run, a goal with hints, and a replay.
  case failover
  /// A first page that plays by itself, live values in the prose, and a goal that needs a node's view.
  case greeting
  /// Faults that affect single messages.
  case numbers
  /// A prediction that the learner's own run tests, and a goal that a replay has already met.
  case retry

  private static let url = GoldenFile.folder.deletingLastPathComponent().appending(path: "SampleLessons")
  package static var folder: String { url.path }

  package var id: String { rawValue }

  package func text() throws -> String {
    try String(contentsOf: Self.url.appending(path: "\(id).lesson.md"), encoding: .utf8)
  }
}

/// The small course in `Tests/Fixtures/SampleCourse`, for tests that need more than a `SampleLesson`.
///
/// It has frozen copies of three whole lessons, and the first steps of lessons that have an
/// unusual kind of exercise. They don't follow changes to the real course.
package enum SampleCourse {
  package static let folder =
    GoldenFile.folder.deletingLastPathComponent().appending(path: "SampleCourse").path

  /// Returns the path of the lesson with this id.
  ///
  /// - Parameter folder: Another course to look in.
  package static func path(of id: String, in folder: String = folder) -> String {
    let paths = (try? FileManager.default.subpathsOfDirectory(atPath: folder)) ?? []
    let name = "\(id).lesson.md"
    let path = paths.first { $0.split(separator: "/").last?.drop { !$0.isLetter } == name[...] }
    return "\(folder)/\(path ?? name)"
  }

  package static func text(_ id: String) throws -> String {
    try String(contentsOfFile: path(of: id), encoding: .utf8)
  }
}
