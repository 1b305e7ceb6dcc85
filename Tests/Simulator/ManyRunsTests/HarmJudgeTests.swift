import Engine
import Figures
import Sessions
import Stories
import Testing

@testable import ManyRuns

@Suite struct HarmJudgeTests {
  /// Two runs that differ in one line, which is all that it takes for a harm.
  struct Pair: Sendable, CustomTestStringConvertible {
    let harm: ClientHarm
    let system: String
    let shared: [String]
    let harmful: String
    let harmless: String

    init(
      _ harm: ClientHarm, in system: String, _ shared: String..., by harmful: String,
      not harmless: String = ""
    ) {
      self.harm = harm
      self.system = system
      self.shared = shared
      self.harmful = harmful
      self.harmless = harmless
    }

    var testDescription: String { "\(harm) in \(system): \(harmful)" }

    func world(with line: String) throws -> any World {
      try play((["system \(system)"] + shared + [line, "until 6s"]).joined(separator: "\n"))
    }
  }

  private static let pairs = [
    Pair(
      .stale, in: "dynamo", "at 600ms op mia add cart pen", "at 2500ms op tom read cart",
      by: "at 500ms partition A B mia | rest"),
    Pair(.stale, in: "crdt", "at 500ms op ben like", by: "at 600ms op eve read", not: "at 3s op eve read"),
    Pair(
      .stale, in: "crdt", "set type or-set", "at 500ms op ben add tea", by: "at 600ms op eve read",
      not: "at 3s op eve read"),
    Pair(
      .stale, in: "crdt", "at 200ms op ben like", "at 4s op eve read",
      by: "at 3s op ann like\nat 100ms isolate n1",
      not: "at 2s op ann unlike"),
    Pair(
      .stale, in: "forum", "at 600ms op bob write k a", by: "at 700ms op carol read k",
      not: "at 3s op carol read k"),
    Pair(
      .twice, in: "crdt", "at 100ms link all dup 100%", "at 500ms op ben like", by: "set type counter",
      not: "set type g-counter"),
    Pair(
      .twice, in: "rpc", "at 400ms cut server>user", "at 500ms op user pay o7 3", "at 900ms heal",
      by: "set dedupe off"),
    Pair(
      .lost, in: "crdt", "set type counter", "at 500ms op ben like", "at 2s heal", by: "at 600ms isolate n3",
      not: "at 600ms link all dup 100%"),
    Pair(
      .lost, in: "crdt", "at 100ms clock n2 +4s", "at 500ms op ben remove tea", "at 2s op ann add tea",
      by: "set type lww-set", not: "set type or-set"),
    Pair(
      .lost, in: "lww-register", "at 500ms op ben write k a", "at 2s op ann write k b",
      by: "at 100ms clock B +4s"),
    Pair(
      .overwritten, in: "forum", "at 600ms op bob write k a", by: "at 700ms op carol write k b",
      not: "at 3s op carol write k b"),
    Pair(
      .overwritten, in: "lww-register", "at 600ms op ben write k a", by: "at 610ms op ann write k b",
      not: "at 3s op ann write k b"),
    Pair(
      .lost, in: "consistent-hashing", "set confirm off", "at 500ms op admin join E",
      by: "at 400ms cut B>E kind keys"),
  ]

  @Test(arguments: pairs) func `a judge tells a harmful run from a harmless one`(_ pair: Pair) throws {
    let judge = HuntScope(try design(pair.system), allowsWipingAll: false).judge
    #expect(judge.violation(pair.harm, in: try pair.world(with: pair.harmful)) != nil)
    #expect(judge.violation(pair.harm, in: try pair.world(with: pair.harmless)) == nil)
  }
}
