import Foundation
import Sampling
import TestSupport
import Testing

@Suite struct HuntCommandTests {
  private let flawed = ["hunt", "rpc", "--set", "dedupe=off"]

  @Test(.long) func `a saved break fails in a run, and never replaces a file unasked`() throws {
    let program = try Program()
    let folder = try TemporaryFolder()
    let path = folder.path + "/break.scenario"
    #expect(try program.run(flawed + ["--save", path]).exitCode == 1)
    let run = try program.run("run", path)
    #expect(run.exitCode == 1 && run.output.contains("no request is charged twice"), "\(run.output)")
    try folder.write("break.scenario", "mine")
    #expect(try program.run(flawed + ["--save", path]).exitCode == 66)
    #expect(try String(contentsOfFile: path, encoding: .utf8) == "mine")
  }

  @Test func `a scenario gives its last settings, and a value can't be both set and varied`() throws {
    let program = try Program()
    let folder = try TemporaryFolder()
    try folder.write("mine.scenario", "system token-ring\nat 1s set check off\nuntil 2s\n")
    let result = try program.run("hunt", folder.path + "/mine.scenario", "--budget", "20000", "--json")
    struct Row: Decodable { let harm: String, breaks: [Break] }
    struct Break: Decodable { let faults: Int }
    struct Hunt: Decodable { let harms: [Row] }
    let rows = try JSONDecoder().decode(Hunt.self, from: Data(result.output.utf8)).harms
    #expect(
      result.exitCode == 1
        && rows.filter { !$0.breaks.isEmpty }.map(\.harm) == ["down", "rules", "two_tokens"])
    #expect(try program.run("hunt", "quorum-kv", "--vary", "w=1,2", "--set", "w=3").exitCode == 64)
  }

  @Test(.long) func `the status and the JSON are about the first set of faults`() throws {
    struct Row: Decodable {
      let found: Bool
      let faults: Int?
      let runs: Int
      let events: Int
    }
    struct Extra: Decodable { let beyond: Row? }
    let program = try Program()
    let broken = try program.run(flawed + ["--json"])
    let row = try JSONDecoder().decode(Row.self, from: Data(broken.output.utf8))
    #expect(broken.exitCode == 1 && row.found && row.faults == 1 && row.runs > 0 && row.events > row.runs)
    let sound = try program.run("hunt", "forum", "--budget", "10000", "--json")
    let data = Data(sound.output.utf8)
    #expect(try sound.exitCode == 0 && !JSONDecoder().decode(Row.self, from: data).found)
    #expect(try JSONDecoder().decode(Extra.self, from: data).beyond?.found == true)
    #expect(try program.run("hunt", "lamport-clocks").exitCode == 2)
  }

  @Test func `the JSON has a row for each harm, and a column for each value that's compared`() throws {
    struct Break: Decodable { let faults: Int, disks: Int, tolerated: Bool, scenario: [String] }
    struct Row: Decodable {
      let harm: String, title: String, unsure: String?, checked: Bool, promised: Bool, breaks: [Break]
    }
    struct Hunt: Decodable { let harms: [Row] }
    struct Column: Decodable { let value: String, hunt: Hunt }
    struct Comparison: Decodable { let columns: [Column] }
    let result = try Program().run("hunt", "rpc", "--vary", "dedupe=off,atomic", "--budget", "5000", "--json")
    let columns = try JSONDecoder().decode(Comparison.self, from: Data(result.output.utf8)).columns
    #expect(result.exitCode == 1 && columns.map(\.value) == ["off", "atomic"])
    let rows = columns[0].hunt.harms
    #expect(rows.map(\.harm) == ["lost", "overwritten", "stale", "twice", "down", "rules", "untold"])
    #expect(rows[3].title == "A payment is charged twice" && rows[3].unsure == nil && rows[0].unsure != nil)
    #expect(!rows[1].checked && rows[3].promised && rows[4].checked && !rows[4].promised)
    #expect(rows[3].breaks.map { [$0.faults, $0.disks] } == [[1, 0]] && rows[3].breaks[0].tolerated)
    #expect(columns[1].hunt.harms[3].breaks.isEmpty)
  }
}
