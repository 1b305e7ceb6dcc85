import Engine
import Figures
import Sampling
import Sessions
import StoryRuns
import Testing

@testable import Systems

/// A run skips the checks that can find nothing new. These make them anyway, after every event.
@Suite(.long) struct QuietRunTests {
  private func walk(_ finished: Session, inspect: (any World) -> String?) {
    var session = finished
    session.seek(to: Instant.zero)
    while session.world.traceCount < finished.world.traceCount, session.step() {
      guard let problem = inspect(session.world) else { continue }
      Issue.record("At \(session.world.now), \(problem) in this run:\n\(finished.run.scenarioFileText)")
      return
    }
  }

  private func lateViolation(in world: any World) -> String? {
    let name = (world as? any FullyChecked)?.unreportedViolation
    return name.map { "a violation of \"\($0)\" wasn't reported" }
  }

  private func hiddenTrouble(in world: any World) -> String? {
    guard let run = world.narrated, run.isCalm else { return nil }
    let condition = run.concerns.indices.first {
      run.concerns[$0].kind == .condition && run.report(onConcern: $0) != nil
    }
    let indicator = run.indicators.indices.first {
      run.indicators[$0].kind == .time && !run.subjects(ofIndicator: $0).isEmpty
    }
    let name = condition.map { run.concerns[$0].name } ?? indicator.map { run.indicators[$0].label }
    return name.map { "being calm hid \"\($0)\"" }
  }

  @Test(arguments: ["raft", "raft-membership"])
  func `random faults and settings show nothing that was skipped`(_ name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    for seed in 0..<Sample.count(UInt64(3), full: 60) {
      walk(try RandomPlay(settingAndTwoFaultsIn: system, seed: seed).session) {
        lateViolation(in: $0) ?? hiddenTrouble(in: $0)
      }
    }
  }

  @Test(arguments: Catalog.netsplit.all.filter { !$0.schema.guarantees.invariants.isEmpty }.map(\.name))
  func `no system reports a violation late, or misses one`(_ name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    for seed in 0..<Sample.count(UInt64(1), full: 20) {
      walk(try RandomPlay(settingAndTwoFaultsIn: system, seed: seed).session, inspect: lateViolation)
    }
  }

  @Test(arguments: [
    "0s set check off; 1s isolate n2; 1s op n2 write x 1; 2s op east write x 2; 3s heal; until 4s",
    "0s set restriction off; 1s isolate n5; 1s op west write x 1; 2s heal; 2s fire n5 election; until 3s",
    "0s set sessions off; 1s cut n2>west; 1s op west write x 1; 1800ms heal; until 3s",
    "1s op west write x 1; 2s crash n1 wipe; 2s crash n2 wipe; 2s crash n3 wipe; "
      + "2s isolate n4; 2s isolate n5; 2s restart n1; 2s restart n2; 2s restart n3; until 3s",
  ])
  func `a violation is reported at the very event that causes it`(_ script: String) throws {
    let session = try Session("raft", playing: script.replacing("; ", with: "\n"), hasTraffic: false)
    try #require(!session.world.violations.isEmpty)
    walk(session, inspect: lateViolation)
  }
}

private protocol FullyChecked {
  var unreportedViolation: String? { get }
}

extension Simulation: FullyChecked {
  fileprivate var unreportedViolation: String? {
    let running = runningProcesses
    return S.invariants.first { !$0.holds(running) && !violations.contains($0.name) }?.name
  }
}
