import Engine

/// A multiple-choice question about the candidate's own design. Its answer comes from an experiment.
package struct FollowUp: Sendable {
  package let question: String
  package let options: [String]
  /// An index into `options`.
  package let answer: Int
  /// What the experiment found.
  package let explanation: String

  /// Runs all the experiments on a design.
  package static func questions(about design: Design, round: Round, seed: UInt64) -> [FollowUp] {
    var study = FollowUpStudy(design, round: round, seed: seed)
    while !study.isFinished { study.advance() }
    return study.questions
  }
}

/// Up to four short experiments on a design, run a second at a time.
package struct FollowUpStudy: Sendable {
  /// The questions whose experiments have finished.
  package private(set) var questions: [FollowUp] = []
  private var experiments: [Experiment] = []

  package init(_ design: Design, round: Round, seed: UInt64) {
    guard let write = round.endpoints.firstIndex(where: { $0.kind != .read }),
      let read = round.endpoints.firstIndex(where: { $0.kind == .read })
    else { return }
    let probe = Probe(design: design, round: round, seed: seed, write: write, read: read)
    experiments = [probe.farRead, probe.primaryCrash, probe.lostResponse, probe.regionLoss].compactMap { $0 }
  }

  package var isFinished: Bool { experiments.isEmpty }
  package var progress: Double {
    isFinished ? 1 : Double(questions.count) / Double(questions.count + experiments.count)
  }

  package mutating func advance() {
    guard !isFinished else { return }
    experiments[0].run.advance(by: .seconds(1))
    guard experiments[0].run.isFinished else { return }
    let experiment = experiments.removeFirst()
    if let question = experiment.conclude(Evidence(experiment.run), experiment.run.episodes) {
      questions.append(question)
    }
  }
}

private struct Experiment: Sendable {
  /// Turns the outcome into a question, or nil if it shows nothing.
  typealias Conclusion = @Sendable (Evidence, [Episode]) -> FollowUp?

  var run: TestRun
  let conclude: Conclusion
}

/// Experiments on one read and one write of a design.
private struct Probe {
  let design: Design
  let round: Round
  let seed: UInt64
  let write: Int
  let read: Int

  private var name: String { round.endpoints[write].name }
  private var home: Region { Blueprint(design, for: round).home }

  /// Unless an experiment is at the peak, its traffic is so light that every request is simulated.
  private func experiment(
    _ disruptions: [Mishap], onlookers: Region? = nil, atPeak: Bool = false,
    conclude: @escaping Experiment.Conclusion
  ) -> Experiment {
    var round = round
    round.disruptions = disruptions
    for index in round.endpoints.indices where !atPeak {
      round.endpoints[index].rate = index == write ? 300 : 20
    }
    if let onlookers { round.users = [onlookers: 1] }
    return Experiment(
      run: TestRun(design, round: round, seed: seed, onlookers: onlookers), conclude: conclude)
  }

  /// Returns whether most of the requests in the middle of a disruption were served.
  private func survives(_ visits: [Visit], _ episode: Episode, share: Double) -> Bool {
    let start = episode.period.lowerBound + .seconds(2)
    let during = visits.filter {
      (start..<start + .seconds(2)).contains($0.start) && $0.answer != .waitingRoom
    }
    return Double(during.count { $0.answer != nil }) > Double(during.count) * share
  }

  var farRead: Experiment? {
    let home = home
    let inhabited = round.regions.filter { round.share(of: $0) > 0 }
    guard let reader = round.endpoints[write].readBack, let index = round.endpointIndex(reader),
      let far = inhabited.max(by: { home.delay(to: $0) < home.delay(to: $1) })
    else { return nil }
    return experiment([], onlookers: far) { evidence, _ in
      let reads = evidence.visits(to: index).filter {
        $0.query.expectedVersion > 0 && $0.answer != nil
      }
      guard !reads.isEmpty else { return nil }
      let missed = reads.count(where: \.missedWrite)
      return FollowUp(
        question:
          "A user in \(far.rawValue) finishes `\(name)`. Someone next to them tries `\(reader)` 50 ms later. "
          + "Do they see the write?",
        options: ["Yes, every time", "Not always"], answer: missed == 0 ? 0 : 1,
        explanation:
          "In \(counted(reads.count, "try", plural: "tries")) on your design, \(missed) missed the write.")
    }
  }

  var primaryCrash: Experiment {
    experiment([.primaryCrash]) { evidence, episodes in
      let visits = evidence.visits(to: write)
      guard visits.contains(where: { $0.answer == .written }) else { return nil }
      let lost = visits.count(where: evidence.isLost)
      let resumes = survives(visits, episodes[0], share: 0.995)
      return FollowUp(
        question:
          "A primary crashes just after `\(name)` is acknowledged, and is down for 7 seconds. What happens?",
        options: [
          "Nothing is lost, and new writes are accepted within seconds",
          "Nothing is lost, but the shard accepts no writes until it's back",
          "Acknowledged writes can be lost",
        ], answer: lost > 0 ? 2 : resumes ? 0 : 1,
        explanation: "Your design lost \(counted(lost, "acknowledged write")), and "
          + (resumes ? "accepted new ones during the outage." : "new ones failed during the outage."))
    }
  }

  var lostResponse: Experiment {
    experiment([.packetLoss]) { evidence, _ in
      let retried = evidence.visits(to: write).filter { $0.attemptCount > 1 }
      guard retried.contains(where: { $0.answer != nil }) else { return nil }
      let duplicated = retried.count(where: evidence.isDuplicated)
      return FollowUp(
        question:
          "`\(name)` succeeds, but the response is lost and the client retries. How often is it applied?",
        options: ["Once", "It can be applied twice"], answer: duplicated == 0 ? 0 : 1,
        explanation:
          "Of \(counted(retried.count, "retried write")), your design applied \(duplicated) more than once.")
    }
  }

  var regionLoss: Experiment {
    let lost = Blueprint(design, for: round).weakestRegion
    // What survives depends on how warm the caches are, and on how much capacity is left.
    return experiment([.regionLoss], atPeak: true) { evidence, episodes in
      let reads = survives(evidence.visits(to: read), episodes[0], share: 0.9)
      let writes = survives(evidence.visits(to: write), episodes[0], share: 0.9)
      let reader = round.endpoints[read].name
      return FollowUp(
        question:
          "All of \(lost.rawValue) goes dark at the peak. "
          + "Seconds later, what still works for nearly everyone?",
        options: ["Both `\(reader)` and `\(name)`", "Only one of them", "Neither"],
        answer: [reads, writes].count { !$0 },
        explanation: "In your design, `\(reader)` \(reads ? "kept working" : "failed") and "
          + "`\(name)` \(writes ? "kept working" : "failed").")
    }
  }
}
