import App
import ArgumentParser
import Engine
import ManyRuns
import Platform
import Sessions
import Stories
import Systems

/// Times a sweep of eight points on five seeds in each system, or watches the memory of a long one.
struct SweepBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "sweep", abstract: "Measure the time and the memory that sweeps take.")

  @Option(help: "The only system to use.") var system: String?
  @Option(help: "How many seeds each point gets.") var seeds: UInt64 = 5

  // Every system has a network, and these delays leave each one about as busy as usual.
  @Option(help: "What to vary.") var vary: String = "delay"
  @Option(help: "Its values.") var values: String = "1...8ms by 1ms"

  func run() throws {
    var times: [Duration] = []
    var firstBars: [Duration] = []
    for entry in Catalog.netsplit.all where system ?? entry.name == entry.name {
      let start = ContinuousClock.now
      let startCPU = CurrentProcess.cpuTime
      let run = Run(name: "run", scenario: Scenario(playground: entry, seed: 1))
      var sweep = try Sweep(
        run, at: run.scenario.initialWorld, varying: vary, over: values, seeds: Array(1...seeds))
      sweep.advance()
      firstBars.append(ContinuousClock.now - start)
      while !sweep.isFinished { sweep.advance() }
      times.append(CurrentProcess.cpuTime - startCPU)
      print(
        "system=\(entry.name) cpu_s=\(Self.text(times.last)) first_bar_s=\(Self.text(firstBars.last)) "
          + "measures=\(sweep.availableMeasures.count)")
    }
    print(
      "systems=\(times.count) median_cpu_s=\(Self.text(median(times))) max_cpu_s=\(Self.text(times.max())) "
        + "max_first_bar_s=\(Self.text(firstBars.max())) peak_MB=\(peakResidentMegabytes())")
  }

  private static func text(_ time: Duration?) -> String { formatDecimals(2, of: seconds(time ?? .zero)) }
}
