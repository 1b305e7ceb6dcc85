/// A shorter course of fourteen lessons, which takes less than three hours.
package enum FastTrack {
  /// The ids of the lessons, in the order of the course.
  package static let ids = [
    "misbehaving-network", "four-silences", "charge-twice", "no-global-now", "happened-before",
    "zombie-holder", "last-seat", "eventual-vs-strong", "cap-during-a-partition", "split-brain",
    "raft-election", "scale-out-bottleneck", "search-scatter-gather", "circuit-breaker",
  ]
}

extension LessonShelf {
  /// The lessons of the fast track that are on this shelf, in the order of the course.
  package var fastTrack: [Entry] {
    let ids = entries.map { $0.header?.id }
    return FastTrack.ids.compactMap { ids.firstIndex(of: $0) }.map { entries[$0] }
  }
}
