import App
import ArgumentParser
import Engine
import Lessons
import Panels
import Platform
import TUI

/// Times every key in every panel, and the commands that scan the whole run.
struct KeyBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keys", abstract: "List the slowest key presses at the end of a run.")

  @Option(name: .customLong("seconds"), help: "The length of the run, in simulated seconds.") var length = 10

  /// The cost of one key press or command line.
  private struct Timing {
    /// The key or the command line, such as `enter` or `:seek end`.
    let input: String
    /// The panel that had focus, or nil for a command line.
    let panel: PanelID?
    /// The CPU time to handle the key, which the app spends in the background.
    let handlingTime: Duration
    /// The CPU time to draw the next frame.
    let frameTime: Duration

    var name: String { panel.map { "\($0.rawValue) \(input)" } ?? input }
  }

  private static let size = Size(120, 36)

  private static let commandLines = [
    "find no such text", "bookmark a", "replay a as b with set rule majority", "compare a b",
    "seek start",
    "seek end", "seek 30m",
  ]

  func run() throws {
    var app = App(size: Self.size)
    try app.open(system: "heartbeat-failover")
    app.enter("seek \(length)s")
    app.finishPendingWork()
    var timings: [Timing] = []
    for panel in PanelID.allCases where !PanelID.bars.contains(panel) {
      var focusedApp = app
      focusedApp.enter("view \(panel.rawValue)")
      focusedApp.enter("focus \(panel.rawValue)")
      for key in Self.keys(in: panel) {
        var copy = focusedApp
        timings.append(Self.measure("\(key)", in: panel, &copy) { _ = $0.update(key) })
      }
    }
    var commandApp = app
    for line in Self.commandLines {
      timings.append(Self.measure(":\(line)", &commandApp) { $0.enter(line) })
    }
    func milliseconds(_ time: Duration) -> String { formatDecimals(1, of: seconds(time) * 1_000) }
    print("keys=\(timings.count) slowest, in ms of background CPU time:")
    for timing in Self.slowest(timings, by: \.handlingTime).prefix(12) {
      print("  \(milliseconds(timing.handlingTime))  \(timing.name)")
    }
    print("slowest frames, in ms:")
    for timing in Self.slowest(timings, by: \.frameTime).prefix(4) {
      print("  \(milliseconds(timing.frameTime))  \(timing.name)")
    }
  }

  /// A letter that works everywhere does the same in every panel, so it's only timed in the picture.
  private static func keys(in panel: PanelID) -> [Key] {
    let own = CommandTable.bindings.filter { $0.panel == panel }.compactMap(\.keys.first)
    let shared = CommandTable.bindings.filter { $0.panel == nil }.compactMap(\.keys.first)
    if panel == .diagram { return own + shared + MoveKey.faults.compactMap { Key(String($0.rawValue)) } }
    return own + shared.filter { if case .character = $0 { false } else { true } }
  }

  /// Sorts slowest first, keeping only the slowest timing for each input.
  private static func slowest(_ timings: [Timing], by time: KeyPath<Timing, Duration>) -> [Timing] {
    var seenInputs: Set<String> = []
    return timings.sorted { $0[keyPath: time] > $1[keyPath: time] }.filter {
      seenInputs.insert($0.input).inserted
    }
  }

  private static func measure(
    _ input: String, in panel: PanelID? = nil, _ app: inout App, _ action: (inout App) -> Void
  ) -> Timing {
    let start = CurrentProcess.cpuTime
    action(&app)
    let workEnd = CurrentProcess.cpuTime
    _ = app.frame(size)
    return Timing(
      input: input, panel: panel, handlingTime: workEnd - start, frameTime: CurrentProcess.cpuTime - workEnd)
  }
}
