import Engine

/// Something that can happen to a system's clients, whether or not it promises otherwise.
public enum ClientHarm: String, CaseIterable, Sendable {
  /// An acknowledged write is gone.
  case lost
  /// A write is replaced by one that hadn't seen it.
  case overwritten
  /// A read misses a write that was acknowledged before it began.
  case stale
  /// A request takes effect more than once.
  case twice
  /// After one crash, with time to fail over, a client still can't be served.
  case down
  /// Any other guarantee is broken.
  case rules
}

/// A harm check without its code.
public struct HarmSchema: Equatable, Sendable {
  public let harm: ClientHarm
  /// The harm in the system's own terms, such as `A payment is posted twice`, if the usual words won't do.
  public let title: String?
  /// The name of the concern that already tells of it. If that's an invariant, it's a promise against it.
  public let concern: String?
  /// What would prevent it, if there's no `concern` to say.
  public let remedy: Remedy
  /// Whether the system looks for it with code of its own.
  public let hasReport: Bool
}

/// Tells a hunt how to recognize a harm in one system.
///
/// The engine can judge lost writes and stale reads of a key, so a system that promises against those needs
/// no check for them.
public struct HarmCheck<S: System>: Sendable {
  let schema: HarmSchema
  let report: (@Sendable (Simulation<S>) -> Symptom?)?

  /// - Parameter report: Returns a fact if the run has had the harm. Without one, the judge is the invariant
  ///   that `concern` names, or else the engine.
  public init(
    _ harm: ClientHarm, _ title: String? = nil, concern: String? = nil, remedy: Remedy = Remedy(),
    report: (@Sendable (Simulation<S>) -> Symptom?)? = nil
  ) {
    schema = HarmSchema(harm: harm, title: title, concern: concern, remedy: remedy, hasReport: report != nil)
    self.report = report
  }
}
