import Engine
import Interviews

/// One test of a design, run a second at a time, with what the screen needs to remember about it.
struct LoadTest: Sendable {
  private(set) var run: TestRun
  /// For each second so far, the fraction of requests that didn't fail, or nil if there were none.
  private(set) var successRates: [Double?] = []
  private(set) var report: DesignReport?
  /// What a design that works, but is over budget, could do without.
  private(set) var savings: [DesignReport.Saving] = []
  /// The cheaper designs that have yet to be tried, and the test of the first one.
  private var economies: [(saving: DesignReport.Saving, design: Design)] = []
  private var economyRun: TestRun?

  init(_ design: Design, round: Round, seed: UInt64) { run = TestRun(design, round: round, seed: seed) }

  var isFinished: Bool { report != nil && economies.isEmpty }
  var secondCount: Int { Int(run.end.microseconds / 1_000_000) }
  var progress: Double { min(1, Double(successRates.count) / Double(secondCount)) }

  mutating func advance() {
    guard report == nil else { return tryEconomy() }
    run.advance(by: .seconds(1))
    let traffic = run.traffic
    let total = traffic.reduce(0) { $0 + $1.answered + $1.turnedAway + $1.failed }
    let failed = traffic.reduce(0) { $0 + $1.failed }
    successRates.append(total > 0 ? 1 - Double(failed) / Double(total) : nil)
    guard run.isFinished else { return }
    let report = run.finish()
    self.report = report
    if !report.passes { economies = report.economies }
  }

  private mutating func tryEconomy() {
    guard let economy = economies.first else { return }
    var test = economyRun.take() ?? TestRun(economy.design, round: run.blueprint.round, seed: run.seed)
    test.advance(by: .seconds(1))
    guard test.isFinished else {
      economyRun = test
      return
    }
    if test.finish().meetsRequirements { savings.append(economy.saving) }
    economies.removeFirst()
  }
}
