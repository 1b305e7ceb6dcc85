import App
import ArgumentParser
import Engine
import Lessons
import Platform
import Sessions
import Systems
import TUI

/// Times the keys that replay part of a run, and the opening of its replay, in every system.
struct RewindBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rewind",
    abstract: "Find the slowest system's step, crash, undo and replay. Run it in a debug build too.")

  private typealias Timing = (name: String, time: Duration)

  private static let size = Size(80, 24)
  private static let keys: KeyValuePairs<String, Unicode.Scalar> = [
    "back": ",", "forward": ".", "crash": "c", "undo": "z",
  ]
  /// Where to press them, as fractions of the run. These are uneven, so that they fall between snapshots.
  private static let moments = [1, 0.937, 0.613, 0.291, 0.067]

  @Argument(help: "The systems to measure. The default is all of them.") var systems: [String] = []
  @Option(name: .customLong("seconds"), help: "The length of the run, in simulated seconds.") var length = 300
  @OptionGroup var runs: RunsOption

  func run() throws {
    CurrentProcess.limitHeapGrowth()
    var results: [(system: String, timings: [Timing])] = []
    for system in systems.isEmpty ? Catalog.netsplit.names : systems {
      let timings = try timeKeys(in: system) + timeReplay(of: system)
      print(system, timings.map(Self.text).joined(separator: " "), "peak_mb=\(peakResidentMegabytes())")
      results.append((system, timings))
    }
    for column in results[0].timings.indices {
      guard let slowest = results.max(by: { $0.timings[column].time < $1.timings[column].time }) else {
        return
      }
      print("slowest", Self.text(of: slowest.timings[column]), slowest.system)
    }
  }

  private static func text(of timing: Timing) -> String {
    "\(timing.name)_ms=\(timing.time.inMicroseconds / 1_000)"
  }

  /// Returns the CPU time of each key and its frame: the median over the runs, at the key's worst moment.
  private func timeKeys(in system: String) throws -> [Timing] {
    var app = App(size: Self.size)
    try app.open(system: system)
    app.enter("pause")
    var worst: [Timing] = Self.keys.map { ($0.key, .zero) }
    for moment in Self.moments {
      app.enter("seek \(Int(moment * Double(length) * 1_000))ms")
      app.finishPendingWork()
      let samples = (0..<runs.count).map { _ in Self.pressKeys(in: app) }
      for key in worst.indices { worst[key].time = max(worst[key].time, median(samples.map { $0[key] })) }
    }
    return worst
  }

  private static func pressKeys(in original: App) -> [Duration] {
    var app = original
    return keys.map { _, key in
      let start = CurrentProcess.cpuTime
      _ = app.update(.character(key))
      _ = app.frame(size)
      return CurrentProcess.cpuTime - start
    }
  }

  /// Returns the wall-clock times until a replay starts playing, and until all of it is ready.
  private func timeReplay(of system: String) throws -> [Timing] {
    var app = App(size: Self.size)
    let scenario = Scenario(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    var recording = Recording()
    recording.runs = [
      Run(name: "main", scenario: scenario, branches: Branches(end: Position(.zero + .seconds(length))))
    ]
    guard let replay = LoadedRecording(recording, title: system, library: app.library, drills: DrillCatalog())
    else { throw ValidationError("The recording of \(system) has nothing to play.") }
    let start = ContinuousClock.now
    app.watch(replay)
    while !app.isAnimating, app.hasPendingWork { app.doPendingWork() }
    _ = app.frame(Self.size)
    let opening = ContinuousClock.now - start
    app.finishPendingWork()
    return [("replay_open", opening), ("replay_ready", .now - start)]
  }
}
