/// A decision that a node reports with `Effects.report`. It's usually an enum, which keeps the wording out of
/// the handlers:
///
/// ```swift
/// enum FailoverDecision: Reportable {
///   case takeOver(from: NodeID)
///
///   var note: Note? {
///     switch self { case .takeOver(let primary): "takes over from \(primary)" }
///   }
///
///   var telling: Telling? {
///     switch self {
///     case .takeOver(let primary):
///       Telling("heard nothing from \(primary), and took over", repeated: "took over {} times")
///     }
///   }
/// }
/// ```
public protocol Reportable {
  /// What the trace says, in the present tense and without a subject. By default, it says nothing.
  var note: Note? { get }

  /// What the story says, if anything. It's only worked out while a story is being told.
  var telling: Telling? { get }
}

extension Reportable {
  public var note: Note? { nil }
}

/// How the story of a run words a decision.
public struct Telling: Equatable, Sendable {
  /// In the past tense, without a subject or a period. It says only what the node knows.
  public let sentence: Note

  /// What to say if the node does this again before the next move, with `{}` for the number of times, which
  /// is at least 2. Decisions with the same text here count as the same.
  public let repeated: String?

  public let scope: TurningPoint.Scope

  /// Whether an episode makes sense without it, so that it's folded away until the reader asks.
  public let isDetail: Bool

  /// The name of the setting whose safeguard would have stopped the node from doing this, if there is one.
  public private(set) var skippedSafeguard: String?

  /// Whether the sentence says something that the node can't know, so that the node's own view leaves it out.
  public private(set) var isHindsight = false

  public init(
    _ sentence: Note, repeated: String? = nil, scope: TurningPoint.Scope = .always, isDetail: Bool = false
  ) {
    self.sentence = sentence
    self.repeated = repeated
    self.scope = scope
    self.isDetail = isDetail
  }

  /// Marks a decision that a safeguard would have prevented. If a guarantee then breaks, and that safeguard
  /// is among its remedies, this is the reason.
  ///
  /// - Parameter setting: The name of the setting that turns the safeguard on.
  public func skipping(_ setting: String) -> Telling {
    var telling = self
    telling.skippedSafeguard = setting
    return telling
  }

  /// The same words, for everyone but the node itself.
  public var inHindsight: Telling {
    var telling = self
    telling.isHindsight = true
    return telling
  }
}
