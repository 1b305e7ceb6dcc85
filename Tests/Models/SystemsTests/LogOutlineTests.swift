import Engine
import Testing

@testable import CoreSystems

@Suite struct LogOutlineTests {
  private typealias Log = [(term: Int, command: Int)]

  /// The terms can fall as well as rise, as they do without the consistency check.
  private func randomLog(_ random: inout Random) -> Log {
    (0..<random.integer(below: 7)).map { _ in (random.integer(below: 3), random.integer(below: 8) / 7) }
  }

  private func outline(of log: Log) -> LogOutline {
    log.reduce(into: LogOutline()) { $0.append("\($1)", term: $1.term) }
  }

  @Test func `skipping whole terms gives the same answer as comparing every entry`() {
    var random = Random(seed: 1, stream: "logs")
    var verdicts: Set<Bool> = []
    for _ in 0..<2000 {
      let a = randomLog(&random)
      let b = randomLog(&random)
      let shared = (0..<min(a.count, b.count)).last { a[$0].term == b[$0].term } ?? -1
      let expected = (0..<shared + 1).allSatisfy { a[$0] == b[$0] }
      #expect(outline(of: a).matches(outline(of: b)) == expected, "\(a) and \(b)")
      verdicts.insert(expected)
    }
    #expect(verdicts.count == 2)
  }
}
