import Engine

/// The searches behind every kind of shrinking. The caller runs each candidate, and keeps it if it still
/// fails. To stop early, it rejects all further candidates without running them.
///
/// Source: Zeller & Hildebrandt, Simplifying and Isolating Failure-Inducing Input, IEEE TSE 2002.
package enum DeltaDebugging {
  /// Removes ever smaller chunks of a list, from back to front, until no single item can be removed.
  ///
  /// - Parameters:
  ///   - firstSize: The size of the first chunks. It's half of the list by default.
  ///   - nextSize: Returns the chunk size for the next pass.
  ///   - adopt: Runs a candidate, and returns whether it replaces the list.
  package static func removeChunks<Item>(
    from items: [Item], firstSize: Int? = nil, nextSize: (Int) -> Int = { $0 / 2 }, adopt: ([Item]) -> Bool
  ) {
    var items = items
    var size = max(1, firstSize ?? items.count / 2)
    while true {
      let countBefore = items.count
      for end in stride(from: countBefore, to: 0, by: -size) {
        var candidate = items
        candidate.removeSubrange(max(0, end - size)..<end)
        if adopt(candidate) { items = candidate }
      }
      if size == 1, items.count == countBefore { return }
      size = max(1, nextSize(size))
    }
  }

  /// Moves a time earlier by bisection, from `late`, which fails, toward `early`, which doesn't.
  ///
  /// - Parameters:
  ///   - middle: Returns the time to try between two others, or nil if they're close enough.
  ///   - adopt: Runs a candidate, and returns whether it still fails.
  package static func bisect(
    from late: Instant, toward early: Instant, middle: (Instant, Instant) -> Instant?,
    adopt: (Instant) -> Bool
  ) {
    var early = early
    var late = late
    while let candidate = middle(early, late) {
      if adopt(candidate) { late = candidate } else { early = candidate }
    }
  }
}
