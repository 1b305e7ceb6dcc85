import App
import Drawing
import Engine
import Lessons
import Systems
import TUI

/// Measures how long each key takes at the end of a long run: every key of the table, in every panel that has
/// keys of its own or a cursor, and the lines that look through the whole run.
struct KeyBench {
  private struct Measured {
    let name: String
    /// How long the key takes, which goes on beside the screen, and the frame after it.
    let work: Duration
    let frame: Duration
  }
  private static let size = Size(120, 36)
  /// These leave or stop the program.
  private static let endings: [Action] = [.leaveAtOnce, .suspend, .repaint]
  private static let lines = [
    "find no such text", "why", "bookmark a", "replay a as b with set rule majority", "compare a b",
    "seek start",
    "seek end", "seek 30m", "view runs", "view charts", "filter text vote",
  ]

  func run(length: String, most: Int = 12) throws {
    var app = App(
      files: PersonalFiles(environment: [:]), shelf: LessonShelf(.current(folder: nil), systems: .netsplit),
      theme: Theme())
    app.see(Self.size)
    try app.open(system: "heartbeat-failover")
    Self.type("seek \(length)", into: &app)
    while app.isWorking { app.work() }
    var all: [Measured] = []
    for panel in PanelID.allCases where !PanelID.bars.contains(panel) {
      var here = app
      Self.type("view \(panel.rawValue)", into: &here)
      Self.type("focus \(panel.rawValue)", into: &here)
      for row in CommandTable.rows where row.panel == nil || row.panel == panel {
        guard let key = row.keys.first, !Self.endings.contains(row.action) else { continue }
        all.append(Self.measure("\(panel.rawValue) \(key)", here) { _ = $0.update(key) })
      }
    }
    var lined = app
    for line in Self.lines {
      all.append(Self.measure(":\(line)", lined) { Self.type(line, into: &$0) })
      Self.type(line, into: &lined)
    }
    func text(_ time: Duration) -> String { decimals(1, of: seconds(time) * 1_000) }
    print("keys=\(all.count) slowest, in ms of processor time beside the screen:")
    for key in Self.slowest(all, by: \.work).prefix(most) { print("  \(text(key.work))  \(key.name)") }
    print("slowest frames, in ms:")
    for key in Self.slowest(all, by: \.frame).prefix(4) { print("  \(text(key.frame))  \(key.name)") }
  }
  /// Each key once, with the panel in which it took longest.
  private static func slowest(_ all: [Measured], by time: KeyPath<Measured, Duration>) -> [Measured] {
    var seen: Set<Substring> = []
    return all.sorted { $0[keyPath: time] > $1[keyPath: time] }.filter { measured in
      let key = measured.name.hasPrefix(":") ? measured.name[...] : measured.name.split(separator: " ")[1]
      return seen.insert(key).inserted
    }
  }

  private static func type(_ line: String, into app: inout App) {
    for key in [.character(":")] + line.unicodeScalars.map(Key.character) + [.enter] { _ = app.update(key) }
  }

  private static func measure(_ name: String, _ app: App, _ act: (inout App) -> Void) -> Measured {
    var app = app
    let start = processTime()
    act(&app)
    let worked = processTime()
    _ = app.frame(size)
    return Measured(name: name, work: worked - start, frame: processTime() - worked)
  }
}
