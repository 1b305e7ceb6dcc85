import Engine
import Stories

extension TimelinePane.Marker {
  /// Returns a marker for the moment at which the story first tells of each problem. A problem that keeps
  /// happening gets another only after a move or a recovery.
  package static func problems(toldBy tracker: StoryTracker, until end: Instant) -> [Self] {
    var markers: [Self] = []
    var marked: Set<Int> = []
    for entry in tracker.landmarks where entry.timeTold <= end {
      switch entry.kind {
      case .move: marked.subtract(marked.filter { tracker.concerns[$0].severity == .broken })
      case .recovery(let index): marked.remove(index)
      case .problem(let index):
        let severity = tracker.concerns[index].severity
        guard let word = severity.word, marked.insert(index).inserted else { continue }
        let label: String = tracker.concerns[index].isUnpromisedHarm ? "harm" : word
        markers.append(Self(entry.timeTold, severity == .broken ? .violation : .problem, label: label))
      case .response, .thaw, .turningPoint, .traffic: break
      }
    }
    return markers
  }
}

extension TimelinePane {
  /// Shows the story's problems, instead of only the violations that the trace records.
  package mutating func markProblems(toldBy tracker: StoryTracker) {
    markers.removeAll { $0.kind == .violation }
    markers += Marker.problems(toldBy: tracker, until: latest)
  }
}
