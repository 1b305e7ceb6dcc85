import Lessons

/// A run that's in a recording although the learner only watched it.
struct WatchedRun: Equatable, Sendable {
  /// These words are part of the recording's format, so they can't change.
  private static let recordedOrigins: KeyValuePairs<RunOrigin, String> = [
    .learner: "your run", .solution: "our solution", .example: "an example run",
  ]
  private static let separator: String = ", with "

  var origin: RunOrigin
  /// What was different about it, such as `Mode set to majority`.
  var change: String?
  /// Whether the viewer is the learner who watched it.
  var isOwn: Bool = true

  /// What its attempt's summary has in a recording.
  var recordedDetail: String { detail(calling: Self.recordedOrigins.first { $0.key == origin }?.value ?? "") }

  /// A phrase such as `your run, with Mode set to majority`.
  var phrase: String { phrase(callingOwnRun: origin.rawValue) }

  func phrase(callingOwnRun name: String) -> String {
    detail(calling: origin != .learner ? origin.rawValue : isOwn ? name : "their run")
  }

  private func detail(calling name: String) -> String { name + (change.map { Self.separator + $0 } ?? "") }
}

extension WatchedRun {
  /// Reads `recordedDetail`. An origin that we don't know counts as an example.
  init(recordedDetail detail: String, isOwn: Bool) {
    let parts = detail.split(separator: Self.separator, maxSplits: 1).map(String.init)
    let origin = Self.recordedOrigins.first { $0.value == parts.first }?.key
    self.init(origin: origin ?? .example, change: parts.dropFirst().first, isOwn: isOwn)
  }
}
