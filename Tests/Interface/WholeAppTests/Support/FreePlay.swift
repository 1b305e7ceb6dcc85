import Engine
import Lessons
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

extension PlayScreen {
  /// Starts free play of a system with its default nodes and clients.
  static func free(_ system: String, seed: UInt64 = 1, _ size: Size = Size(80, 24)) throws -> PlayScreen {
    free(try Catalog.netsplit.entry(named: system), seed: seed, size)
  }

  static func free(_ system: SystemEntry, seed: UInt64 = 1, _ size: Size = Size(80, 24)) -> PlayScreen {
    let description = system.schema.description
    let scenario = Scenario(
      system: system, seed: seed, roster: Roster(nodes: description.nodes, clients: description.clients))
    var play = PlayScreen(Session(scenario))
    play.size = size
    return play
  }

  /// Returns whether the screen shows a key cap with the given label.
  func showsKey(_ key: String, _ label: String) -> Bool {
    renderScreen().rows.contains { $0.contains(" \(key)  \(label)") }
  }

  /// Returns whether the lesson's part of the screen shows a text, however it's wrapped or styled.
  func showsInLesson(_ text: String) -> Bool {
    func letters(_ text: String) -> String { text.filter { $0.isLetter || $0.isNumber } }
    let rows = layout[.lesson].map { renderScreen().cropped(to: $0).rows } ?? []
    return letters(rows.joined()).contains(letters(text.replacing(#/</?kbd>/#, with: "")))
  }

  var footer: [KeyHint] { keymap.footerBar(theme: Theme()).items }

  /// Clicks a point, as the app would: a key that's drawn there is pressed.
  mutating func click(_ point: Point) {
    _ = update(renderScreen().key(at: point) ?? .mouse(Mouse(.press, point)), on: size)
  }

  /// Returns the command line that a picker's row runs, or the text that it puts in the prompt.
  func line(of row: Picker.Row) -> String {
    (row.command as? OpenPromptCommand)?.text ?? row.command?.line(in: self) ?? ""
  }
}

extension Key {
  /// The keys of the faults and the settings, which belong to the action bar and so have no binding.
  static let moveKeys = MoveKey.allCases.map { Key(letter: $0.rawValue) }
}

extension NamedCommand {
  /// Returns whether parsing the command's text gives the same command.
  func roundTrips() throws -> Bool { try CommandParser.parseNamed(text) as? Self == self }
}

extension App {
  /// Opens a system paused and without its workload, like `netsplit play --idle`.
  mutating func openIdle(system name: String, seed: UInt64 = 1) throws {
    let system = try library.systems.entry(named: name)
    open(ScenarioFile(Scenario(system: system, seed: seed, roster: system.schema.roster())), named: name)
  }
}
