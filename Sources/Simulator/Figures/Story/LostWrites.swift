import Engine

/// Words the loss of acknowledged writes. One that still has a copy may come back, so it isn't gone.
struct LostWrites {
  /// How many writes to look for copies of. A longer list would only be counted anyway.
  private static let searchLimit = 20

  private let lostCount: Int
  /// The latest write that's gone, or else the latest that can't be read.
  private let example: String
  private let exampleNumber: Int
  private let promise: String
  private let client: NodeID
  private let isGone: Bool
  private let holders: [String]

  /// Returns nil if no write is lost.
  init?(in world: any World, noun: (Operation) -> String, holders: (Operation) -> [NodeID]) {
    let lost = world.lostWrites
    guard let latest = lost.last else { return nil }
    let gone = lost.suffix(Self.searchLimit).last { holders($0).isEmpty && !world.mayBeCarrying($0) }
    let write = gone ?? latest
    let name = world.name(write.client)
    lostCount = lost.count
    example = noun(write)
    exampleNumber = write.number
    promise = "\(name == "you" ? "You were" : "\(name) was") told that \(example) was saved"
    client = write.client
    isGone = gone != nil
    self.holders = holders(write).map(world.name)
  }

  /// - Parameter absence: What to say of a write that still has a copy.
  func report(absence: String) -> Symptom {
    let copies = holders.isEmpty ? "" : " A copy remains on \(listedBriefly(holders))."
    let fate = isGone ? "and now it's gone." : "but it \(absence).\(copies)"
    let others = counted(
      lostCount - 1, "other acknowledged write is", plural: "other acknowledged writes are")
    let rest = lostCount > 1 ? " \(others) missing too." : ""
    let state = isGone ? "is gone" : absence
    let total = "\(lostCount) acknowledged writes are missing."
    // Tell it again when the first write is gone, and then whenever the count doubles.
    let stage = isGone ? Int.bitWidth - lostCount.leadingZeroBitCount : 0
    var report = Symptom(
      fact: "\(promise), \(fate)\(rest)",
      now: lostCount > 1 ? total : "\(example.capitalizedFirst) was acknowledged, but \(state).",
      about: [client], stage: stage)
    report.isFinal = isGone
    report.lostWrite = exampleNumber
    return report
  }
}

extension World {
  /// Returns whether a copy of a write could still be on its way to a node, or waiting at one.
  fileprivate func mayBeCarrying(_ write: Operation) -> Bool {
    if nodes.contains(where: { !$0.isClient && $0.queuedMessageCount > 0 }) { return true }
    guard let value = write.input?.description ?? write.key else { return hasInFlightMessages }
    return inFlightMessages.contains { !$0.isReply && $0.payload.description.contains(value) }
  }
}
