import Engine
import Foundation
import Lessons
import ManyRuns
import Panels
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

/// The curves that a textbook would draw have to have its shape.
@Suite struct TextbookCurveTests {
  private func curve(ofLesson id: String) throws -> Sweep {
    let paths = LessonSearchPaths.current(folder: projectRoot.path + "/lessons")
    let library = LessonLibrary(paths, systems: .netsplit, panels: PanelInfo.lessonNames)
    return try Sweep(curveOf: try library.lesson(id)).finished()
  }

  private func rises(_ values: [Double]) -> Bool { zip(values, values.dropFirst()).allSatisfy { $0 < $1 } }

  @Test(.long) func `throughput grows with the web servers, until the database is the bottleneck`() throws {
    let sweep = try curve(ofLesson: "scaling-bottlenecks")
    let served = try sweep.medians("throughput")
    #expect(sweep.measures[sweep.shownMeasure].id == "throughput")
    #expect(sweep.availableMeasures.contains(try sweep.measure(named: "latency_p99")))
    for servers in 1...4 { #expect(abs(served[servers - 1] / Double(servers) - 50) < 4, "\(served)") }
    #expect(served[4...].allSatisfy { (225...245).contains($0) }, "\(served)")
  }

  @Test(.long) func `latency is flat under a light load, and soars near capacity`() throws {
    let sweep = try Sweep(try busyRun("web-tiers"), "rate", "20,60,120,180,240", seeds: 1...3).finished()
    let latencies = try sweep.medians("median_latency")
    #expect(
      rises(latencies) && latencies[1] < 2 * latencies[0] && latencies[4] > 20 * latencies[0], "\(latencies)")
  }

  /// Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, 2014, Figure 16.
  @Test(.long) func `Raft's downtime is long without randomness, and grows again with too much`() throws {
    let sweep = try curve(ofLesson: "raft-leader-election")
    let downtimes = try sweep.medians("no_leader")
    #expect(sweep.measures[sweep.shownMeasure].id == "no_leader")
    #expect(rises(downtimes.prefix(5).reversed()) && downtimes[5] > downtimes[4], "\(downtimes)")
    #expect(downtimes[1] > 1_000_000 && downtimes[4] < 250_000, "\(downtimes)")
  }

  @Test(.long) func `Raft's messages grow in step with its followers`() throws {
    let sweep = try Sweep(try busyRun("raft"), "servers", "3,5,9,15", until: 5).finished()
    let each = zip(try sweep.medians("messages_a_second"), [2.0, 4, 8, 14]).map(/)
    #expect(each.allSatisfy { (45...60).contains($0) }, "\(each)")
  }

  @Test(.long) func `stale reads fall as W grows, and end once the quorums overlap`() throws {
    let sweep = try curve(ofLesson: "quorums")
    let stale = try sweep.medians("stale_reads")
    #expect(sweep.measures[sweep.shownMeasure].id == "stale_reads")
    #expect(
      rises(stale.reversed()) && sweep.spread(ofPoint: 2, by: sweep.shownMeasure)?.highest.amount == 0)
  }

  @Test(.long) func `news of a crash spreads in about logarithmic time`() throws {
    let run = try busyRun("swim", ["set suspicion 0s", "at 1s crash n2"])
    let times = try Sweep(run, "members", "6,20,64", seeds: 1...3).finished().medians("spread_time")
    #expect(rises(times) && times[2] < 5 * times[0], "\(times)")
  }

  /// In an M/M/1 queue, the time in the system is exponential, with a mean of 1 / (capacity - load).
  @Test(.long) func `a single queue's latency follows the formula for M M 1`() throws {
    let run = try busyRun("queue-server", ["set queue_cap 0", "set timeout 60s"])
    let medians = try Sweep(run, "rate", "20,50,80", seeds: 1...3, until: 100).finished().medians(
      "median_latency")
    for (load, median) in zip([20.0, 50, 80], medians) {
      let (roundTrip, logOfTwo) = (2_000.0, 0.693)
      #expect(abs((median - roundTrip) / (1_000_000 * logOfTwo / (100 - load)) - 1) < 0.15, "\(medians)")
    }
  }
}
