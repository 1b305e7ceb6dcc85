import Sessions

/// What the learner has said of a run. A new claim replaces an earlier one about the same thing.
struct Claims: Equatable, Sendable {
  /// The claims in the order in which their subjects were first spoken of.
  private(set) var all: [JudgedClaim] = []

  mutating func note(_ claim: JudgedClaim) {
    let isSame = { (other: JudgedClaim) in
      other.claim.verb == claim.claim.verb && other.subject == claim.subject
    }
    if let index = all.firstIndex(where: isSame) { all[index] = claim } else { all.append(claim) }
  }
}
