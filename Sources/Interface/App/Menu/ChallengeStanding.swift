import Lessons

/// A challenge, and how well the learner has done in it.
package struct ChallengeStanding: Sendable {
  package let challenge: Challenge
  /// The learner's best result, or nil if they haven't won yet.
  package let best: CourseProgress.Win?

  package static func all(in library: LessonLibrary, progress: CourseProgress) -> [ChallengeStanding] {
    library.challenges.map { ChallengeStanding(challenge: $0, best: progress.win(of: $0.id)) }
  }

  /// Returns the challenges that a run offers: its lesson's, or in free play, its system's.
  static func all(for play: PlayScreen, in library: LessonLibrary, progress: CourseProgress)
    -> [ChallengeStanding]
  {
    let challenges =
      play.lesson.map { library.challenges(ofLesson: $0.lesson.header.id) }
      ?? library.challenges(ofSystem: play.session.scenario.system.name)
    return all(in: library, progress: progress).filter { challenges.contains($0.challenge) }
  }

  /// Returns a line such as `Challenges: 5 of 48 won, 3 in par`, or nil if the learner hasn't won any.
  package static func summary(of library: LessonLibrary, progress: CourseProgress) -> String? {
    let standings = all(in: library, progress: progress)
    let wonCount = standings.count { $0.best != nil }
    guard wonCount > 0 else { return nil }
    return "Challenges: \(wonCount) of \(standings.count) won, \(standings.count(where: \.isInPar)) in par"
  }

  private var isInPar: Bool { !challenge.isDesign && best.map { $0.moveCount <= challenge.par } ?? false }

  /// The learner's result, such as `best 4`, or nil if they haven't won yet.
  package var result: String? { best.map { challenge.isDesign ? "won" : "best \($0.moveCount)" } }

  /// The par and the learner's result, such as `par 3, best 4`.
  var note: String { [challenge.note, result].compactMap(\.self).joined(separator: ", ") }

  var marker: MenuView.Marker { best == nil ? .notStarted : .done }
}
