import ArgumentParser
import Engine
import ModelChecking
import Systems

/// Runs a system's default search, as `netsplit model-check` does.
struct SearchBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "search", abstract: "Measure how many states a second the model checker explores.")

  @Argument(help: "A system that supports searching.") var system = "paxos"
  @OptionGroup var runs: RunsOption

  func run() throws {
    guard let problem = SearchProblem(try Catalog.netsplit.entry(named: system)) else {
      throw ValidationError("Choose \(alternatives(Catalog.netsplit.searchableNames)).")
    }
    var stateCount = 0
    let times = (0..<runs.count).map { _ in
      var search = Search(problem)
      let time = ContinuousClock().measure { _ = search.run() }
      stateCount = search.stateCount
      return seconds(time)
    }
    let rate = Int(Double(stateCount) / median(times))
    print("states=\(stateCount) states_per_s=\(rate) peak_mb=\(peakResidentMegabytes())")
  }
}
