import Engine

/// What a system has to say about a problem that it has right now.
///
/// A narrator can state a *fact* about the state, such as "Only 2 of 5 servers were connected." It can't
/// predict what that will do. A *consequence*, such as "n1 couldn't commit a write", names its `Evidence`,
/// and isn't told until the run has a witness. Either way, the state decides when the problem begins and
/// ends.
public struct Symptom: Sendable {
  /// One way of putting it.
  package struct Claim: Sendable {
    package let sentence: String
    package let now: String?

    /// Nil for a fact.
    package let evidence: Evidence?

    /// What bears out the faults that it names.
    package var citations: [Citation] = []
  }

  /// What might be said, best first. The story tells the first that's a fact or has a witness.
  package private(set) var claims: [Claim]

  /// The nodes that it's about.
  public let nodes: [NodeID]

  /// How far the problem has gone. It's told again whenever this reaches a new high.
  public let stage: Int

  package private(set) var isCoping = false

  /// Whether to tell it at once, even if its concern usually has to last for a while.
  var isFinal = false

  /// For lost writes, the number of the one that it names.
  package internal(set) var lostWrite: Int?

  /// States what can be read from the run as it is.
  ///
  /// - Parameters:
  ///   - fact: What happened, in the past tense, with the real names and values.
  ///   - now: How it stands, in the present tense, for the end of the story. Nil if there's nothing to add.
  public init(fact: String, now: String? = nil, about nodes: [NodeID] = [], stage: Int = 0) {
    claims = [Claim(sentence: fact, now: now, evidence: nil)]
    self.nodes = nodes
    self.stage = stage
  }

  /// Tells of a consequence, once there's a witness. Until then, `now` is withheld too.
  public init(
    _ consequence: String, now: String? = nil, witness evidence: Evidence, about nodes: [NodeID] = [],
    stage: Int = 0
  ) {
    claims = [Claim(sentence: consequence, now: now, evidence: evidence)]
    self.nodes = nodes
    self.stage = stage
  }

  /// A problem that has begun, but that no message has run into yet. It tells nothing, and keeps the start.
  public static var unwitnessed: Symptom { Symptom("", witness: .record(nil)) }

  /// Tells the first of some symptoms that's a fact or has a witness. Returns nil if there are none.
  /// Only their sentences are kept, and not their nodes or stages.
  public init?(anyOf symptoms: [Symptom], about nodes: [NodeID] = []) {
    guard !symptoms.isEmpty else { return nil }
    claims = symptoms.flatMap(\.claims)
    self.nodes = nodes
    stage = 0
  }

  /// Adds a fact to state while there's no witness. A later witness gets a line of its own.
  public func otherwise(fact: String, now: String? = nil) -> Symptom {
    adding(Claim(sentence: fact, now: now, evidence: nil))
  }

  /// Adds another consequence to tell while those before it have no witness.
  public func otherwise(
    _ consequence: String, now: String? = nil, witness evidence: Evidence
  ) -> Symptom {
    adding(Claim(sentence: consequence, now: now, evidence: evidence))
  }

  /// Records which obstacles the sentence that was added last names.
  public func citing(_ obstacles: Obstacle?...) -> Symptom {
    var symptom = self
    symptom.claims[claims.count - 1].citations += obstacles.flatMap { $0?.citations ?? [] }
    return symptom
  }

  /// The symptom as a sign that the system is coping. It explains no harm, even if its concern can.
  public var asCoping: Symptom {
    var symptom = self
    symptom.isCoping = true
    return symptom
  }

  private func adding(_ claim: Claim) -> Symptom {
    var symptom = self
    symptom.claims.append(claim)
    return symptom
  }
}
