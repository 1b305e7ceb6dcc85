import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `MapReduce`'s header, and the figures of the course's plan.
@Suite struct MapReduceTests {
  private static let system = "mapreduce"
  private func run(_ script: String = "", until end: String = "30s") throws -> any World {
    try play(Self.system, script, until: end)
  }
  /// The seconds until the index was complete; nil if it is not.
  private func jobTime(_ world: any World) -> Double? {
    if case .time(let time)? = world.global("job_time") { Double(time.inMicroseconds) / 1e6 } else { nil }
  }
  private struct Row { let worker: String, task: String, state: String, isAgain: Bool }
  private func tasks(_ world: any World) -> [Row] {
    (world.rows(of: "tasks") ?? []).map { row in
      Row(
        worker: row[0].description, task: row[1].description, state: row[4].description,
        isAgain: row[6] == .bool(true))
    }
  }

  @Test func `the index has the counts that one computer alone would find`() throws {
    var counts: [String: Int] = [:]
    for page in CoursePages.all {
      for word in page.text.lowercased().split(whereSeparator: { !$0.isLetter }) {
        counts[String(word), default: 0] += 1
      }
    }
    let world = try run()
    #expect(world.global("right") == .bool(true), "\(tasks(world))")
    #expect(world.global("counted") == .int(counts.values.reduce(0, +)))
    for row in world.rows(of: "words") ?? [] { #expect(row[1] == .int(counts[row[0].description] ?? 0)) }
    #expect(world.column("count", of: "words").first == .int(counts.values.max() ?? 0))
  }

  @Test func `six equal workers need five rounds of two seconds`() throws {
    let world = try run()
    let time = try #require(jobTime(world))
    #expect(abs(time - 10) < 0.5, "\(time) s")
    #expect(tasks(world).count == 30, "no task runs twice")
  }

  /// The plan says 40 s and 14 s, without messages.
  @Test func `one slow worker makes the job four times as long, unless there are backup tasks`() throws {
    let alone = try run("set backup off\nslow w3 10", until: "60s")
    let helped = try run("slow w3 10", until: "60s")
    let times = (without: try #require(jobTime(alone)), with: try #require(jobTime(helped)))
    #expect(abs(times.without - 40) < 2 && abs(times.with - 14) < 0.7, "\(times)")
    #expect(alone.global("right") == .bool(true) && helped.global("right") == .bool(true))
    #expect(tasks(helped).contains { $0.task == "m3" && $0.state == "copy" })
    #expect(!tasks(alone).contains { $0.state == "copy" })
  }

  @Test func `map tasks that a lost worker has finished run again, because their counts are lost`() throws {
    let world = try run("7s crash w5", until: "40s")
    let lost = tasks(world).filter { $0.worker == "w5" }
    let again = tasks(world).filter(\.isAgain)
    #expect(lost.count == 4 && lost.allSatisfy { $0.state == "lost" }, "\(lost)")
    #expect(Set(again.map(\.task)) == Set(lost.dropLast().map(\.task)), "\(again)")
    #expect(world.global("right") == .bool(true))
  }

  @Test func `reduce tasks that a lost worker has finished do not run again`() throws {
    // w3 is slow, so that the job is not over when w5 has finished its part.
    let world = try run("set backup off\n9s slow w3 10\n11s crash w5", until: "40s")
    let reduce = try #require(tasks(world).last { $0.worker == "w5" })
    #expect(reduce.task.hasPrefix("r") && reduce.state == "done", "\(reduce)")
    #expect(tasks(world).count { $0.task == reduce.task } == 1)
    #expect(world.global("right") == .bool(true))
  }

  @Test func `a reduce task that waits for lost counts gives way to the map tasks that make them again`()
    throws
  {
    // Nobody can fetch from w5 when it crashes.
    let world = try run("7900ms cut all kind fetch\n9s crash w5\n9s restore all kind fetch", until: "40s")
    let stopped = tasks(world).filter { $0.worker != "w5" && $0.state == "lost" }
    #expect(!stopped.isEmpty && stopped.allSatisfy { $0.task.hasPrefix("r") }, "\(stopped)")
    #expect(world.global("right") == .bool(true), "\(tasks(world))")
  }

  @Test func `a new master learns from the workers what is done`() throws {
    let world = try run("5s crash master\n6s restart master", until: "40s")
    #expect(world.global("right") == .bool(true))
    #expect(!tasks(world).contains { $0.isAgain }, "\(tasks(world))")
  }

  @Test func `when parts are added instead of renamed, a copy of a reduce task counts words twice`() throws {
    // w3 finishes its part when the index has the one of the copy already.
    #expect(try run("set output append\n9s slow w3 10", until: "15s").global("right") == .bool(true))
    let world = try run("set output append\n9s slow w3 10")
    #expect(world.violations == ["the finished index has the correct counts"])
    #expect(world.global("counted") != world.global("expected"))
  }

  @Test func `when the time decides where a word goes, a map task that runs again makes a wrong index`()
    throws
  {
    #expect(try run("set partitioner clock").global("right") == .bool(true))
    let world = try run("set partitioner clock\n9s crash w5", until: "40s")
    #expect(world.violations == ["the finished index has the correct counts"], "\(tasks(world))")
  }

  @Test(.long) func `chaos finds both mistakes, and nothing without them`() throws {
    func failures(_ settings: [(String, String)], _ seeds: Range<UInt64>) throws -> [UInt64] {
      let chaos = Chaos(
        try Catalog.netsplit.entry(named: Self.system), until: Instant(microseconds: 60_000_000),
        settings: settings.map { .set(parameter: $0.0, to: .text($0.1)) })
      return try seeds.filter { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return !RunVerdict(of: world, demandsProgress: true).violations.isEmpty
      }
    }
    #expect(try failures([], 0..<6) == [], "netsplit chaos mapreduce --seeds 0...5")
    #expect(try !failures([("output", "append")], 0..<6).isEmpty)
    #expect(try !failures([("partitioner", "clock")], 0..<6).isEmpty)
  }
}
