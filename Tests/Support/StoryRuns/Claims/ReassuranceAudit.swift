import Engine
import Figures
import Stories

/// Tests "nothing is lost", "in transit" and "available" on a copy of the run.
struct ReassuranceAudit {
  let told: ToldRun
  let past: PastMoments

  /// Checks the end of the run, and the headlines just before the first repair, when things look worst.
  var findings: [ClaimAudit.Finding] {
    let world = told.world
    // A message storm cuts a run short, and would never settle.
    guard world.now == told.run.end.instant, world.stopReason == nil else { return [] }
    let remarks = EpisodeList(told.tracker, in: world).latest.impact.remarks
    var end = Moment(world)
    var findings = end.checkHeadlines() + end.check(remarks + told.tracker.story.ending(in: world))
    if let repair = told.changes.first(where: { $0.command?.kind.isRepair == true && $0.time > .zero }) {
      var worst = Moment(past.world(at: repair.time - .microseconds(1)))
      findings += worst.checkHeadlines()
    }
    return findings
  }
}

/// One moment of a run, and what would become of it.
private struct Moment {
  private static let safety: [Prose.Phrase] = ["no|none|nothing * is|was|are|were lost", "not lost"]
  private static let transit: [Prose.Phrase] = ["in transit", "on its|their|the way"]

  private let world: any World
  private let headlines: [Headline]
  private lazy var settled = world.repairedAndSettled
  private lazy var settledHeadlines = settled.allHeadlines

  init(_ world: any World) {
    self.world = world
    headlines = world.allHeadlines
  }

  mutating func checkHeadlines() -> [ClaimAudit.Finding] {
    headlines.compactMap { headline in
      objection(to: headline).map { .init(.reassurance, $0, to: headline.sentence, at: world.now) }
    }
  }

  mutating func check(_ sentences: [String]) -> [ClaimAudit.Finding] {
    sentences.compactMap { text in
      objection(to: text).map { .init(.reassurance, $0, to: text, at: world.now) }
    }
  }

  private func says(_ phrases: [Prose.Phrase], _ text: String) -> Bool {
    phrases.contains(where: Prose(text).contains)
  }

  private mutating func objection(to headline: Headline) -> String? {
    // A headline that warns of a loss to come doesn't reassure anyone.
    if says(["at risk"], headline.detail) { return nil }
    if headline.number == 0, says(["lost"], headline.label) { return loss(countedBy: headline) }
    if says(Self.transit, headline.detail), let later = settledVersion(of: headline),
      says(Self.transit + ["missing|lost"], later.detail)
    {
      return "it never arrives"
    }
    return unavailability(despite: headline.detail)
  }

  private mutating func objection(to text: String) -> String? {
    if says(Self.safety, text) {
      if says(["acknowledged write"], text) { return lostWrite() }
      if let index = world.narrated?.indicators.firstIndex(where: { $0.reassurance == text }) {
        let totals = [world, settled].map { $0.narrated?.values(ofIndicator: index).reduce(0, +) ?? 0 }
        return totals[1] > totals[0] ? "once it settles, the count rises by \(totals[1] - totals[0])" : nil
      }
      return headlines.filter { says(["lost"], $0.label) }.compactMap { loss(countedBy: $0) }.first
    }
    if says(Self.transit, text), settled.narrated?.summary == text { return "it never arrives" }
    return unavailability(despite: text)
  }

  private mutating func settledVersion(of headline: Headline) -> Headline? {
    settledHeadlines.first { $0.id == headline.id }
  }

  // MARK: Losses

  private mutating func loss(countedBy headline: Headline) -> String? {
    if world.schema.description.name == "kafka" { return lostWrite() ?? unpostedPayment() }
    // A count of acknowledged writes promises nothing about one that's still to be made.
    let countsWrites = says(["acknowledged", "update|updates"], headline.label)
    if countsWrites, world.schema.guarantees.historyGuarantees.contains(.lostAcked) { return lostWrite() }
    guard let later = settledVersion(of: headline), later.number ?? 0 > headline.number ?? 0 else {
      return nil
    }
    return "it settles at \(later.valueText)"
  }

  private mutating func lostWrite() -> String? {
    let write = settled.lostWrites.first { [world] in world.operation($0.number).isAcknowledged }
    return write.map { "once it settles, the write from \(storyTimeText($0.invoked)) is gone" }
  }

  /// A payment can be safe in Kafka's log and still never reach the bank, so this asks the bank.
  private mutating func unpostedPayment() -> String? {
    guard let column = world.schema.tables.first(where: { $0.name == "records" })?.index(of: "times"),
      let rows = settled.rows(of: "records", columns: .all)
    else { return "there's no table that says what the bank has posted" }
    let count = rows.count { $0[column] == .int(0) }
    return count == 0 ? nil : "once it settles, the bank lacks \(counted(count, "payment"))"
  }

  // MARK: Availability

  /// Has each client read the latest acknowledged write, with the faults left in place.
  private func unavailability(despite text: String) -> String? {
    guard says(["is|are|still|remains|remain available"], text), !says(["no|none|not"], text) else {
      return nil
    }
    let key = world.history.last { $0.effect == .write && $0.isAcknowledged }?.key ?? "x"
    var copy = world
    try? copy.apply(.workload(isOn: false), by: .script)
    for client in world.roster.ids.filter(world.roster.isClient) {
      try? copy.apply(.call(client, [Word("read"), Word(key)]), by: .script)
    }
    let patience = world.roster.clients.map { $0.timeout * $0.maxAttempts }.max() ?? .zero
    copy.run(until: copy.now + patience)
    let reads = copy.history.dropFirst(world.operationCount)
    let isServed = reads.contains { $0.isAcknowledged && !copy.isStaleRead($0.number) }
    return isServed ? nil : "no client can read the latest value of \(key)"
  }
}

extension World {
  /// The headlines of every picture that's on offer.
  fileprivate var allHeadlines: [Headline] {
    pictures.entries.filter(\.isInMenu).flatMap {
      declaredDiagram(picture: PictureChoice($0.name))?.headlines ?? []
    }
  }

  fileprivate var repairedAndSettled: any World {
    var world = self
    try? world.apply(.workload(isOn: false), by: .script)
    let repairs: [Fault] =
      [.heal] + inFlightMessages.filter(\.isHeld).map { .release($0.name) }
      + roster.ids.flatMap { [Fault.restart($0), .thaw($0), .slow($0, times: 1)] }
    for repair in repairs { try? world.apply(.fault(repair), by: .script) }
    world.run(until: now + recoveryTime)
    return world
  }
}
