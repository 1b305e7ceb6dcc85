import Engine
import Labs
import Lessons

/// Somewhere to go on to, after a finish line or a track's test.
enum NextStep: Equatable, Sendable {
  case track(CourseOutline.Track)
  case lesson(id: String, title: String)
  case challenges, labs, freePlay, recordings

  /// Lists the later tracks, and then whichever kinds of practice the course has.
  static func all(after track: CourseOutline.Track, in library: LessonLibrary) -> [NextStep] {
    var steps = library.outline.tracks.drop { $0 != track }.dropFirst().map(NextStep.track)
    if !library.challenges.isEmpty { steps.append(.challenges) }
    if !Lab.offered(by: library).isEmpty { steps.append(.labs) }
    return steps + [.freePlay]
  }

  var track: CourseOutline.Track? { if case .track(let track) = self { track } else { nil } }

  var label: String {
    switch self {
    case .track(let track) where track.isWholeCourse: "Browse the whole course"
    case .track(let track): "Start the \(track.name) track"
    case .lesson(_, let title): "Go on to the next lesson: \(title)"
    case .recordings: "Watch a replay of anything that you've played"
    case .challenges: "Take on a challenge: break a system in as few moves as you can"
    case .labs: "Build these systems yourself, in the labs"
    case .freePlay: "Play with any system, with no goal and no rules"
    }
  }

  var menuItem: Menu.Item {
    switch self {
    case .track(let track): .track(track)
    case .lesson(let id, _): .lesson(id: id)
    case .recordings: .page(.recordings, title: "")
    case .challenges: .page(.practice, title: MenuPage.challengesTitle)
    case .labs: .page(.practice, title: MenuPage.labsTitle)
    case .freePlay: .page(.freePlay, title: "")
    }
  }

  /// What to run instead in plain mode, which has no menu.
  var command: String {
    switch self {
    case .track(let track): "netsplit learn --list --track \(shellQuoted(track.name))"
    case .lesson(let id, _): "netsplit learn \(id)"
    case .recordings: "netsplit replay --list"
    case .challenges: "netsplit challenges"
    case .labs: "netsplit lab"
    case .freePlay: "netsplit systems"
    }
  }
}
