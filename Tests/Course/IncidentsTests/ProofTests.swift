import Incidents
import Sampling
import Testing

@Suite struct ProofTests {
  @Test(.long, arguments: Sample.of(incidentIDs, every: 6)) func `an incident's claims hold`(id: String)
    throws
  {
    for finding in IncidentProof(try incidents.incident(id: id, seed: 1)).findings() {
      #expect(finding.holds, "\(finding.text): \(command(id))")
    }
  }

  @Test(
    .long,
    arguments: [["admit 25"], ["drain web1", "drain web2", "drain web3"]])
  func `turning traffic away isn't a recovery`(actions: [String]) throws {
    let moves = actions.enumerated().map { TimedAction(second: 5 * $0, action: $1) }
    let proof = IncidentProof(try incidents.incident(id: "bad-config", seed: 1))
    #expect(!proof.isSolved(by: moves))
  }

  @Test(.long)
  func `the right fix doesn't count while requests are still being shed`() throws {
    let proof = IncidentProof(try incidents.incident(id: "bad-config", seed: 1))
    #expect(
      !proof.isSolved(by: [
        TimedAction(second: 0, action: "admit 75"), TimedAction(second: 1, action: "rollback"),
      ]))
  }

  @Test(.long)
  func `restarting servers in turn doesn't hide a memory leak`() throws {
    let variants = try (1...20).map { try incidents.incident(id: "bad-config", seed: $0) }
    let leak = try #require(variants.first { $0.chain.contains { $0.text.contains("memory") } })
    let restarts = (0..<135).map { TimedAction(second: 2 * $0, action: "restart web\($0 % 6 + 1)") }
    let preparations = ["servers 6", "health check shallow"].map { TimedAction(second: 0, action: $0) }
    #expect(!IncidentProof(leak).isSolved(by: preparations + restarts))
  }

  @Test(.long)
  func `a move that does nothing, or a false claim about a follow-up, fails`() throws {
    let incident = try starter([
      ("0s escalate", "0s escalate\n0s refund duplicates"), ("follow-up solves", "follow-up fails"),
    ])
    let failures = IncidentProof(incident).findings().filter { !$0.holds }.map(\.message)
    try #require(failures.count == 2, "\(failures)")
    #expect(failures[0].contains("refund duplicates") && failures[1].contains("follow-up"))
  }

  @Test(.long)
  func `a surge that stops the simulation ends the shift, and says why`() throws {
    let incident = try starter([("0s set payment_time 8s", "0s set rate 2000")])
    let shift = IncidentProof(incident).shift(after: [])
    #expect(shift.isOver && shift.second < Shift.timeLimit && shift.ending == shift.breakdown)
  }
}

extension IncidentProof {
  fileprivate func isSolved(by moves: [TimedAction]) -> Bool { shift(after: moves).restoredSecond != nil }
}
