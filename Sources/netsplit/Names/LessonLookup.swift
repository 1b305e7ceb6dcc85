import App
import Console
import Engine
import Lessons

extension LessonLibrary {
  /// Returns the ID of the lesson or challenge that a name stands for, or nil if that would be a guess.
  ///
  /// - Parameter track: The track in which a number is a position.
  /// - Throws: A usage error if the track has no such position.
  func lessonID(named name: String, on track: @autoclosure () -> CourseOutline.Track) throws -> String? {
    if path(of: name) != nil || successors[name] != nil { return name }
    guard let position = Int(name.lowercased().trimmingPrefix("lesson").drop(while: " -".contains)) else {
      return NameKind.lesson.resolve(name, in: self)?.id
    }
    let track = track()
    let ids = entries(in: track).compactMap(\.header?.id)
    if position >= 1, position <= ids.count { return ids[position - 1] }
    var suggestions = [Suggestion("learn --list", "List your track's lessons")]
    if let all = outline.tracks.first(where: \.isWholeCourse), !track.isWholeCourse {
      suggestions.append(Suggestion("learn --list --track \(shellQuoted(all.name))", "List the whole course"))
    }
    throw ExitStatus.usage.error(
      "no lesson \(position); the \(track.name) track has \(counted(ids.count, "lesson"))",
      suggesting: suggestions)
  }
}

extension CourseOutline {
  /// Returns the track that the learner last chose, or else the default one.
  func track(followedIn progress: CourseProgress) -> Track {
    tracks.first { $0.name == progress.track } ?? defaultTrack
  }
}
