import Foundation
import Sampling
import Testing

@testable import App

/// However a learner gets around, their work is saved, their bookmark holds, and solutions stay withheld.
@Suite(.long) struct WanderingTests {
  @Test func `a hosted student loses nothing, and is given nothing away`() throws { try wander(.hosted) }

  @Test(arguments: [WanderingTerminal.Setting.alone] + Sample.depth([], full: [.assigned]))
  func `the same holds on the learner's own machine`(_ setting: WanderingTerminal.Setting) throws {
    try wander(setting)
  }

  private func wander(_ setting: WanderingTerminal.Setting) throws {
    let seeds = Sample.of(Array(UInt64(1)...30), examples: ["1", "2", "3", "4"])
    var feats: Set<Wanderer.Feat> = []
    for seed in seeds {
      var wanderer = try Wanderer(setting, seed: seed)
      do {
        for _ in 0..<2 { try wanderer.wander() }
      } catch {
        let variables = "NETSPLIT_LONG=1 NETSPLIT_CASE=\(seed)"
        Issue.record(
          """
          Problem: \(error). To repeat it: \(variables) swift test --filter WanderingTests
          \(wanderer.terminal.trail)
          \(wanderer.terminal.app.screenText)
          """)
      }
      feats.formUnion(wanderer.feats)
    }
    guard seeds.starts(with: 1...4) else { return }
    var expected = Wanderer.Route.allCases.map(Wanderer.Feat.route) + [.answer, .win]
    if setting == .alone { expected.append(.solution) }
    if setting == .hosted { expected.append(.creditOffer) }
    let missed = expected.filter { !feats.contains($0) }
    #expect(missed.isEmpty, "No walk got as far as \(missed).")
  }
}
