import Incidents
import Sampling
import Testing

@Suite struct ProofTests {
  @Test(.long, arguments: incidentIDs) func `an incident's claims hold`(id: String) throws {
    for finding in IncidentProof(try incidents.incident(id: id, seed: 1)).findings() {
      #expect(finding.holds, "\(finding.text): \(command(id))")
    }
  }

  @Test(.enabled(if: isSweep)) func `no routine solves more than a third of the incidents`() throws {
    let proofs = try incidentIDs.map { ($0, IncidentProof(try incidents.incident(id: $0, seed: 1))) }
    for routine in [IncidentProof.Routine.restart, .rollBack, .scaleUp] {
      let solved = proofs.filter { $0.1.isSolved(by: routine) }.map(\.0)
      #expect(solved.count * 3 <= proofs.count, "\(routine.rawValue): \(solved.map(command))")
    }
  }

  @Test(.long, arguments: [["admit 25"], ["drain web1", "drain web2", "drain web3"]])
  func `turning traffic away isn't a recovery`(actions: [String]) throws {
    let moves = actions.enumerated().map { TimedAction(second: 5 * $0, action: $1) }
    let proof = IncidentProof(try incidents.incident(id: "bad-config", seed: 1))
    #expect(!proof.isSolved(by: moves))
  }

  @Test(.long) func `the right fix doesn't count while requests are still being shed`() throws {
    let proof = IncidentProof(try incidents.incident(id: "bad-config", seed: 1))
    #expect(
      !proof.isSolved(by: [
        TimedAction(second: 0, action: "admit 75"), TimedAction(second: 1, action: "rollback"),
      ]))
  }

  @Test(.long) func `restarting servers in turn doesn't hide a memory leak`() throws {
    let variants = try (1...20).map { try incidents.incident(id: "bad-config", seed: $0) }
    let leak = try #require(variants.first { $0.chain.contains { $0.text.contains("memory") } })
    let restarts = (0..<135).map { TimedAction(second: 2 * $0, action: "restart web\($0 % 6 + 1)") }
    let preparations = ["servers 6", "health check shallow"].map { TimedAction(second: 0, action: $0) }
    #expect(!IncidentProof(leak).isSolved(by: preparations + restarts))
  }

  @Test(.long, arguments: [("stale-server-list", "restart lb1"), ("deep-health-check", "fail open on")])
  func `a fix that the author didn't list is accepted`(id: String, action: String) throws {
    let proof = IncidentProof(try incidents.incident(id: id, seed: 1))
    #expect(proof.isSolved(by: [TimedAction(second: 30, action: action)]))
  }
}
