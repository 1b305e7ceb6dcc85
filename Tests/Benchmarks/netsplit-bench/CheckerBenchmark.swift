import ArgumentParser
import Checkers
import Console
import Platform
import Sessions

/// Times the linearizability search alone, without parsing or explanations.
struct CheckerBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "checker", abstract: "Measure the linearizability checker on etcd histories.")

  @Argument(help: "The histories to check.") var files: [String]
  @Option(help: "A program to compare with. It's given the same files and must print total_us=N.")
  var peer: String?
  @OptionGroup var runs: RunsOption

  func run() throws {
    let histories = try files.map(read)
    var ownTimes: [Int] = []
    var peerTimes: [Int] = []
    // Warm up.
    _ = try measure(histories)
    for _ in 0..<runs.count {
      ownTimes.append(try measure(histories).microseconds)
      if let peer { peerTimes.append(try runPeer(peer)) }
    }
    let steps = try measure(histories).steps
    print("total_us=\(median(ownTimes)) steps=\(steps)", terminator: peerTimes.isEmpty ? "\n" : " ")
    guard !peerTimes.isEmpty else { return }
    let ratios = zip(peerTimes, ownTimes).map { Double($0) / Double(max(1, $1)) }
    print("peer_us=\(median(peerTimes)) times_as_fast=\(formatDecimals(1, of: median(ratios)))")
  }

  private func read(_ path: String) throws -> History {
    let text = try readTextFile(path).text
    do {
      return try HistoryText.read(text)
    } catch {
      throw ExitStatus.badInput.error(withLocation: locatedMessage(path, error))
    }
  }

  private func measure(_ histories: [History]) throws -> (microseconds: Int, steps: Int) {
    var steps = 0
    let time = try ContinuousClock().measure {
      for history in histories {
        steps += try Linearizability.check(history, model: .etcdRegister, explaining: false).steps
      }
    }
    return (Int(seconds(time) * 1e6), steps)
  }

  /// Runs the peer program on the same files, and returns the time it reports in microseconds.
  private func runPeer(_ peer: String) throws -> Int {
    let quotedArguments = ([peer] + files).map { "'" + $0.replacing("'", with: #"'\''"#) + "'" }
    let command = (peer.contains("/") ? "" : "./") + quotedArguments.joined(separator: " ")
    guard FileManager.default.isExecutableFile(atPath: peer), let text = try? output(ofShellCommand: command)
    else {
      throw ExitStatus.cannotOpen.error("--peer \(printablePath(peer)): can't be run")
    }
    let field = text.split(whereSeparator: \.isWhitespace).first { $0.hasPrefix("total_us=") }
    guard let microseconds = field.flatMap({ Int($0.dropFirst("total_us=".count)) }) else {
      throw ExitStatus.badInput.error("--peer \(printablePath(peer)): expected total_us=N in its output")
    }
    return microseconds
  }
}
