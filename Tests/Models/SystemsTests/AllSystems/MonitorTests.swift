import Engine
import Systems
import Testing

/// Tests the invariants that observe a node's messages. Each pair of runs differs in one setting.
@Suite struct MonitorTests {
  /// A misconfiguration, and the faults that expose it.
  struct Mistake: Sendable, CustomTestStringConvertible {
    let system: String
    let setting: String
    let faults: String
    let end: String
    var testDescription: String { "\(system): set \(setting)" }
  }

  static let mistakes = [
    Mistake(system: "microservices", setting: "retry off", faults: "100ms crash db1", end: "1s"),
    Mistake(system: "microservices", setting: "fallback off", faults: "crash recs1\ncrash recs2", end: "1s"),
    Mistake(system: "service-registry", setting: "retries 0", faults: "1s crash recs2", end: "2s"),
    Mistake(
      system: "service-registry", setting: "preserve off",
      faults: "1s cut recs1-registry\n1s cut recs2-registry\n1s cut recs3-registry", end: "13s"),
    Mistake(system: "streaming-service", setting: "address cached", faults: "1s crash edge1", end: "2s"),
    Mistake(system: "streaming-service", setting: "fallback remote", faults: "1s crash profile", end: "2s"),
    Mistake(system: "streaming-service", setting: "stale_keys expire", faults: "500ms crash auth", end: "7s"),
    Mistake(
      system: "api-gateway", setting: "bulkhead off",
      faults: "set breaker off\nset timeout 0s\n1s crash recs", end: "4s"),
  ]

  @Test(arguments: mistakes)
  func `a monitor catches the mistake, and accepts the same faults without it`(_ mistake: Mistake) throws {
    let correct = try play(mistake.system, mistake.faults, until: mistake.end)
    let broken = try play(mistake.system, "set \(mistake.setting)\n\(mistake.faults)", until: mistake.end)
    #expect(correct.violations == [])
    #expect(broken.violations.count == 1)
  }

  @Test(arguments: [
    ("microservices", "1s crash db1\n1s crash db2"),
    ("service-registry", "1s crash recs1\n1s crash recs2\n1s crash recs3"),
    ("streaming-service", "1s crash edge1\n1s crash edge2\n1s crash edge3"),
  ])
  func `errors that nothing could prevent aren't violations`(_ system: String, _ faults: String) throws {
    #expect(try play(system, faults, until: "3s").violations == [])
  }
}
