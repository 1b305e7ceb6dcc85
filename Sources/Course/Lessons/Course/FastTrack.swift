/// The lessons that matter most in a system design interview.
package enum FastTrack {
  /// The lesson ids, in course order.
  package static let ids = [
    "timeouts", "idempotency", "retry-storms", "scaling-bottlenecks", "load-balancing", "consistent-hashing",
    "primary-backup", "quorums", "session-guarantees", "cap-theorem", "raft-leader-election",
    "isolation-levels", "outbox-and-sagas", "cdns", "caching", "rate-limiting", "backpressure", "resharding",
    "region-failover", FinalReview.lastLesson,
  ]
}

extension LessonLibrary {
  /// The fast-track lessons that are in this library, in course order.
  package var fastTrack: [Entry] {
    let ids = entries.map { $0.header?.id }
    return FastTrack.ids.compactMap { ids.firstIndex(of: $0) }.map { entries[$0] }
  }
}
