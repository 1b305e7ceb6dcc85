import ArgumentParser
import Engine
import Sessions
import Systems

/// Simulates five minutes of the shop, with the snapshots that rewinding needs.
struct ShopBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "shop", abstract: "Measure five simulated minutes of the shop.")

  @Option(help: "Requests per second.") var rate = 200
  @OptionGroup var runs: RunsOption

  func validate() throws {
    guard (1...2_000).contains(rate) else { throw ValidationError("--rate must be between 1 and 2000.") }
  }

  func run() throws {
    let shop = try Catalog.netsplit.entry(named: "shop")
    let scenario = Scenario(
      system: shop, seed: 1, roster: shop.schema.roster(),
      script: [Timed(Position.start, .set(parameter: "rate", to: .int(rate)))])
    var outcome = ""
    let times = (0..<runs.count).map { _ in
      var session = Session(scenario)
      let time = ContinuousClock().measure { session.advance(by: .seconds(300)) }
      let world = session.world
      outcome = "events=\(world.eventCount) failed_requests=\(world.global("failed") ?? .none)"
      return seconds(time)
    }
    print("seconds=\(formatDecimals(2, of: median(times))) peak_mb=\(peakResidentMegabytes()) \(outcome)")
  }
}
