import Testing

@testable import Sessions

@Suite struct SeedsTests {
  @Test func `seeds can be a range or a single number`() throws {
    #expect(try Range(seeds: "0..<1000") == 0..<1000)
    #expect(try Range(seeds: "5...9") == 5..<10)
    #expect(try Range(seeds: "34") == 34..<35)
  }

  @Test(arguments: [
    ("5..<5", "is empty: 5 is excluded"), ("9...3", "are reversed"), ("9..<3", "are reversed"),
    ("", "expected seeds"), ("x", "expected seeds"), ("0..", "with the quotes"), ("1..9", "with the quotes"),
    ("-1...4", "expected seeds"), ("0...99999999999999999999", "expected seeds"),
    ("1...2...3", "expected seeds"),
    ("18446744073709551615", "expected seeds"),
  ])
  func `invalid seed ranges are rejected`(_ text: String, _ expectedText: String) {
    let error = #expect(throws: SeedError.self) { try Range(seeds: text) }
    #expect(error?.description.contains(expectedText) == true, "\(error?.description ?? "")")
  }

  @Test(arguments: [1, 2, 3, 8, 40] as [UInt64]) func `the shards cover every seed exactly once`(
    _ count: UInt64
  ) throws {
    let seeds: Range<UInt64> = 7..<44
    var coveredSeeds: [UInt64] = []
    for number in 1...count {
      let shard = try Shard(parsing: "\(number)/\(count)")
      coveredSeeds += (0..<shard.seedCount(outOf: UInt64(seeds.count))).map { shard.seed($0, of: seeds) }
    }
    #expect(coveredSeeds.sorted() == Array(seeds))
  }

  @Test(arguments: ["0/8", "9/8", "1/0", "-1/8", "1", "a/8", "1/8/2", "", "auto/", "auto/0", "auto/8/1"])
  func `invalid shards are rejected`(_ text: String) {
    #expect(throws: SeedError.self) { try Shard(parsing: text, environment: ["JOB_COMPLETION_INDEX": "0"]) }
  }

  private func slurm(_ task: Int, _ first: Int, _ last: Int, _ count: Int) -> [String: String] {
    [
      "SLURM_ARRAY_TASK_ID": "\(task)", "SLURM_ARRAY_TASK_MIN": "\(first)", "SLURM_ARRAY_TASK_MAX": "\(last)",
      "SLURM_ARRAY_TASK_COUNT": "\(count)",
    ]
  }

  @Test func `auto takes the shard from a Slurm array`() throws {
    func shard(_ environment: [String: String], _ text: String = "auto") throws -> String {
      try Shard(parsing: text, environment: environment).text
    }
    #expect(try (1...8).map { try shard(slurm($0, 1, 8, 8)) } == (1...8).map { "\($0)/8" })
    #expect(try (0...3).map { try shard(slurm($0, 0, 3, 4)) } == (1...4).map { "\($0)/4" })
    #expect(try [1, 3, 5, 7].map { try shard(slurm($0, 1, 7, 4)) } == (1...4).map { "\($0)/4" })
    #expect(try shard(slurm(5, 5, 5, 1)) == "1/1")
    #expect(try shard(slurm(2, 1, 8, 8), "auto/8") == "2/8")
    for environment in [
      slurm(2, 1, 9, 4), slurm(9, 1, 8, 8), slurm(1, 3, 2, 2), ["SLURM_ARRAY_TASK_ID": "3"],
    ] {
      #expect(throws: SeedError.self) { try shard(environment) }
    }
    // A task that's rerun on its own looks like an array of one, so its shard can't be inferred.
    #expect(throws: SeedError.self) { try shard(slurm(3, 3, 3, 1), "auto/8") }
  }

  @Test func `auto takes the shard from a Kubernetes indexed Job, given the total`() throws {
    let pod = ["JOB_COMPLETION_INDEX": "0"]
    #expect(try Shard(parsing: "auto/8", environment: pod).text == "1/8")
    #expect(try Shard(parsing: "auto/8", environment: ["JOB_COMPLETION_INDEX": "7"]).text == "8/8")
    for (text, index) in [("auto", "0"), ("auto/8", "8"), ("auto/8", "x"), ("auto/8", "")] {
      #expect(throws: SeedError.self) {
        try Shard(parsing: text, environment: ["JOB_COMPLETION_INDEX": index])
      }
    }
    #expect(throws: SeedError.self) { try Shard(parsing: "auto/8") }
  }
}

@Suite struct MergedChaosReportTests {
  private let job = "system x version 1, until 60s, set a=\"; seeds 1\""

  private func output(_ shard: String, failingSeeds: [UInt64] = [], completedCount: UInt64? = nil) throws
    -> [String]
  {
    let seeds: Range<UInt64> = 0..<20
    let shard = try Shard(parsing: shard)
    let total = shard.seedCount(outOf: 20)
    return [ChaosLine.header(job: job, seeds: seeds, shard: shard).text]
      + failingSeeds.flatMap {
        [
          ChaosLine.violation($0, message: "at 2s: guarantee violated: p").text,
          ChaosLine.reproduce("netsplit run x --seed \($0)").text, "shrunk to 1 of 7 commands in 3 runs:",
          "4s crash n1", "END",
        ]
      } + [ChaosLine.summary(completedCount ?? total, of: total, violationCount: failingSeeds.count).text]
  }

  @Test func `report lines round-trip through text`() throws {
    let lines: [ChaosLine] = [
      .header(job: job, seeds: 3..<9, shard: .unsharded),
      .header(job: job, seeds: 0..<1000, shard: try Shard(parsing: "2/8")),
      .violation(34, message: "at 5.2s: guarantee violated: one: two"),
      .reproduce("netsplit run x --seed 34"),
      .show("netsplit play x --seed 34"),
      .summary(5, of: 9, violationCount: 2), .summary(9, of: 9, violationCount: 0),
    ]
    for line in lines { #expect(ChaosLine(parsing: line.text) == line) }
    for text in ["4s crash n1", "END", "", "shrunk to 1 of 2 commands in 3 runs:"] {
      #expect(ChaosLine(parsing: text) == nil)
    }
  }

  @Test func `merging every shard gives a complete report`() throws {
    var report = MergedChaosReport()
    try report.add(output("2/3", failingSeeds: [4, 1]))
    try report.add(output("1/3") + output("3/3", failingSeeds: [2]))
    #expect(report.job == job && report.sortedFailures.map(\.seed) == [1, 2, 4])
    #expect(report.sortedFailures.last?.reproduceCommand == "netsplit run x --seed 4")
    #expect(report.sortedFailures.first?.message == "at 2s: guarantee violated: p")
    let coverage = report.coverage
    #expect(
      coverage.completedCount == 20 && coverage.totalCount == 20 && coverage.missing == []
        && coverage.repeated == [])
  }

  @Test func `missing and repeated seeds are reported`() throws {
    var report = MergedChaosReport()
    try report.add(output("1/2", failingSeeds: [2], completedCount: 3))
    try report.add(output("1/2", failingSeeds: [2], completedCount: 2))
    try report.add(Array(output("2/2").dropLast()))
    #expect(report.coverage.repeated == [0..<1, 2..<3] && report.coverage.completedCount == 3)
    #expect(report.coverage.missing == [1..<2, 3..<4, 5..<20])
    #expect(report.failures.count == 1)
  }

  @Test func `malformed output and output from another job are rejected`() throws {
    var report = MergedChaosReport()
    #expect(throws: (any Error).self) { try report.add(["hello"]) }
    #expect(throws: (any Error).self) { try report.add(["seed 3: something"]) }
    try report.add(output("1/2"))
    let otherJob = try ["", output("2/2")[0].replacing("60s", with: "61s")]
    #expect(throws: (any Error).self) { try report.add(otherJob) }
    let wrongCounts = try output("2/2").map { $0.replacing("10 of 10", with: "11 of 11") }
    #expect(throws: (any Error).self) { try report.add(wrongCounts) }
  }
}
