import Engine

/// The hash that a recording stores at the end of a run, so that a replay can tell whether it's in sync.
///
/// It's written while the user plays or waits to quit, so long runs are sampled; see
/// `World.digest(of:stride:)`.
package struct RunDigest: Equatable, Sendable {
  /// The raw value is the name of its field in a recording.
  package enum Kind: String, CaseIterable, Sendable {
    /// See `DigestScope.events`.
    case events
    /// The kind that release 1.0 wrote. See `Release1`.
    case release1 = "digest"
  }

  package let kind: Kind
  package let bits: UInt64
  /// The sampling interval: one in every `stride` trace records is hashed in full.
  package let stride: Int

  /// Roughly how many records of a long run are hashed in full.
  static let sampleSize = 10_000

  package init(_ kind: Kind = .events, bits: UInt64, stride: Int = 1) {
    self.kind = kind
    self.bits = bits
    self.stride = stride
  }

  package init(of world: any World, sampleSize: Int? = nil) {
    // Use an odd stride. In a trace that alternates between sends and receives, an even one would sample only
    // one of the two.
    let stride = (world.traceCount / (sampleSize ?? Self.sampleSize)) | 1
    self.init(bits: world.digest(of: .events, stride: stride), stride: stride)
  }

  /// Returns nil if a line has no digest.
  init?(in fields: RecordingFields) throws(Diagnostic) {
    guard let kind = Kind.allCases.first(where: { fields[$0.rawValue] != nil }) else { return nil }
    self.init(kind, bits: try fields.hash(kind.rawValue), stride: try fields.positiveNumber("stride") ?? 1)
  }

  /// The digest in recording syntax, such as `events=9f3c61d2a07be845 stride=65`.
  package var text: String {
    "\(kind.rawValue)=\(RecordingText.digestText(bits))" + (stride == 1 ? "" : " stride=\(stride)")
  }
}

extension Run {
  /// Returns whether a replay that ended in `world` matches the run's digest, or nil if it has none.
  package func isInSync(with world: any World) -> Bool? {
    guard let digest else { return nil }
    let scope = digest.kind == .events ? .events : Release1.digestScope(of: scenario.system)
    return world.digest(of: scope, stride: digest.stride) == digest.bits
  }
}
