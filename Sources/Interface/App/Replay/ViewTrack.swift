import Engine
import Sessions

/// The views that a run was seen in. Which one is open depends only on the playhead, except that playback
/// opens those of a single instant one by one.
struct ViewTrack: Sendable {
  /// Playback lingers on only this many of the last changes, since more would make it drag.
  private static let maxStops = 40

  /// In order. It's empty once the viewer has chosen a view of their own.
  let views: [OpenedView]
  /// The indices of the views that differ from the one before in more than their arrangement.
  private let changes: [Int]
  private var index: Int?

  init(_ views: [OpenedView] = []) {
    self.views = views
    changes = views.indices.dropFirst().filter { !views[$0].looksLike(views[$0 - 1]) }.suffix(Self.maxStops)
  }

  var current: OpenedView? { index.map { views[$0] } }
  var stops: [Instant] { changes.map { views[$0].time } }
  /// How many views have been opened.
  var openCount: Int { index.map { $0 + 1 } ?? 0 }

  /// Returns whether a view of this instant has yet to be opened.
  func isDue(at time: Instant) -> Bool { views[ifPresent: openCount].map { $0.time <= time } ?? false }

  /// Goes to the last view that had been opened by the end of an instant.
  mutating func move(to time: Instant) { index = views.lastIndex { $0.time <= time } ?? views.indices.first }

  /// Goes to just before an instant's first change of view.
  mutating func move(toStartOf time: Instant) {
    move(to: time)
    if let change = changes.first(where: { views[$0].time == time }) { index = change - 1 }
  }

  /// Goes past the next of an instant's changes.
  mutating func advance(within time: Instant) {
    let following = changes.first { $0 > openCount && views[$0].time <= time }
    move(to: time)
    if let following { index = following - 1 }
  }
}
