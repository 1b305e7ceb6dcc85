import Conditions
import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The command table is consistent, and agrees with the manual, the help and the lessons.
@Suite struct KeyTableTests {
  @Test func `no two rows share a key for the same panel`() {
    let panels: [PanelID?] = [nil] + PanelID.allCases
    for panel in panels {
      let keys = CommandTable.bindings.filter { $0.panel == panel }.flatMap(\.keys)
      #expect(keys.count == Set(keys).count, "\(panel.map(\.rawValue) ?? "everywhere")")
    }
    for row in CommandTable.bindings {
      for key in row.keys {
        let found = CommandTable.binding(for: key, in: row.panel ?? .diagram)
        #expect(found?.keys == row.keys && found?.panel == row.panel && found?.label == row.label, "\(key)")
      }
    }
  }

  @Test func `every row has a title and a key or command, and its key names round-trip`() {
    for row in CommandTable.bindings {
      #expect(!row.label.isEmpty && !(row.keys.isEmpty && row.command.isEmpty), "\(row.keys)")
      for key in row.keys { #expect(Key(key.description) == key) }
    }
  }

  @Test func `every command has a row with help`() {
    let documentedNames = Set(
      CommandTable.bindings.compactMap { $0.command.split(separator: " ").first.map(String.init) })
    for name in CommandText.commandNames + CommandTable.names {
      #expect(documentedNames.contains(name), ":\(name) has no row in the table")
    }
    let words = CommandTable.bindings.map { $0.command.split(separator: " ").map(String.init) }
    let settings = Set(words.filter { $0.first == "set" }.map { $0[1] })
    for name in Setting.names { #expect(settings.contains(name), ":set \(name) has no row in the table") }
  }

  @Test func `the help explains every command symbol on the timeline`() throws {
    let documentedSymbols = TimelinePane.markerHelp.map(\.symbol).joined(separator: " ").split(separator: " ")
    let examples = CommandTable.bindings.compactMap { try? Self.exampleParser.parse($0.command) }
    let commands = examples + [.set(parameter: "scheduling", to: .text("manual"))]
    for name in CommandText.commandNames where name != "op" {
      let command = try #require(commands.first { $0.name == name }, "\(name) has no example")
      let symbol = TimelinePanel.markerKind(of: .command(command)).symbol
      #expect(
        documentedSymbols.contains(Substring(String(Character(symbol)))), "\(name) is drawn as \(symbol)")
    }
  }

  /// A parser whose roster has the nodes that the table's examples mention.
  private static let exampleParser = CommandText(
    roster: Roster(nodes: ["n1", "n2", "n3"], clients: [Client(name: "user", near: "n1")]))

  @Test(arguments: CommandTable.bindings.map(\.command).filter { !$0.isEmpty })
  func `every row's example command parses`(_ line: String) throws {
    if let command = try CommandParser.parseNamed(line) {
      #expect(try command.roundTrips())
    } else {
      let command = try Self.exampleParser.parse(line)
      #expect(try Self.exampleParser.parse(Self.exampleParser.print(command)) == command)
    }
  }

  @Test(arguments: [
    "play", "pause", "speed 1/1000", "speed 60", "speed auto", "step", "step back", "seek start", "seek end",
    "seek 4s",
    "seek 1500ms", "seek +1s", "seek -20ms", "mark next", "mark previous", "undo", "redo", "reset step",
    "reset lesson", "select n1", "select n1>n2", "select message", "focus lesson",
    "node-view n3", "node-view off", "bookmark my-run", "next", "skip", "previous", "answer 2", "hint",
    "replay alone as majority with set rule majority", "lessons", "help", "quit", "set glyphs ascii",
    "set theme mono", "view cluster", "view space-time", "view space-time turned", "view history",
    "set stamps vector", "label before",
    "label concurrent", "label n1 3 n2 5 before", "answer 2", "filter off", "filter node n2",
    "filter node n2 kind receive text vote for 3", "filter text x=1 | y",
  ])
  func `view commands round-trip through their text`(_ line: String) throws {
    let command = try #require(try CommandParser.parseNamed(line))
    #expect(command.text == line)
    #expect(try command.roundTrips())
  }

  @Test(arguments: [
    "speed 3", "seek", "seek sideways", "mark", "answer", "answer 0", "answer 2 4",
    "replay a as b with", "reset", "set glyphs round", "set theme pink", "play now", "bookmark", "view",
    "view round", "set stamps round", "view cluster turned", "label", "label beside",
    "label n1 3 n2 5 beside", "label n1 before", "label n1 0 n2 5 before", "filter", "filter node",
    "filter kind vote",
  ])
  func `an invalid view command is rejected with a column`(_ line: String) throws {
    let problem = #expect(throws: Diagnostic.self) { try CommandParser.parseNamed(line) }
    #expect((1...line.count + 2).contains(problem?.column ?? 0))
  }

  private static func isInUse(_ key: Key) -> Bool {
    PanelID.allCases.contains { CommandTable.binding(for: key, in: $0) != nil } || Key.moveKeys.contains(key)
  }

  @Test func `the manual's tables have every key of a run, and no others`() throws {
    let text = try String(contentsOf: projectRoot.appending(path: "lessons/manual/keys.md"), encoding: .utf8)
    let keys = try text.split(separator: "\n").filter { $0.hasPrefix("| `") }.flatMap { row in
      try row.split(separator: "|")[0].matches(of: #/`([^`]+)`/#).map {
        try #require(Key(String($0.output.1)), "keys.md names the key \($0.output.1)")
      }
    }
    #expect(keys.filter { !Self.isInUse($0) } == [])
    let bound = CommandTable.bindings.filter { $0.panel == nil }.compactMap(\.keys.first)
    #expect((bound + Array(Key.moveKeys)).filter { $0.digit == nil && !keys.contains($0) } == [])
  }

  @Test func `every core key is bound, and no panel gives it or a move's letter a second meaning`() {
    let coreKeys = CoreKeys.table.flatMap { Key.list($0.keys) }
    for key in coreKeys { #expect(CommandTable.binding(for: key, in: nil) != nil, "\(key)") }
    let letters = "abcdefghijklmnopqrstuvwxyz".unicodeScalars.map(Key.character)
    // Enter confirms whatever the panel has selected.
    for key in coreKeys + letters where key != .enter {
      for panel in PanelInfo.all { #expect(!panel.keys.contains { $0.key == key }, "\(key) in \(panel.id)") }
    }
  }

  @Test func `no command takes a letter that a request may have`() {
    for key in Key.list("b e i j l n r t w") {
      #expect(CommandTable.binding(for: key, in: nil) == nil, "\(key)")
    }
  }

  @Test func `every command that a lesson can name is defined`() {
    for command in ViewCommandName.allCases {
      let name = String(command.rawValue.prefix { $0 != " " })
      #expect(CommandTable.namedCommands[name] != nil, "\(command)")
    }
  }

  @Test func `every key that a lesson mentions is in the table`() throws {
    let lessons = try #require(
      FileManager.default.enumerator(
        at: projectRoot.appending(path: "lessons"), includingPropertiesForKeys: nil))
    let mention = #/(?:[Pp]ress `?|<kbd>)([!-_a-~]|[Ee]nter|[Tt]ab|[Ee]sc|[Ss]pace)(?!\w)/#
    var keyNames: [String] = []
    for case let file as URL in lessons where file.pathExtension == "md" {
      // The manuals also describe the player and the drills, which have keys of their own.
      guard file.deletingLastPathComponent().lastPathComponent != "manual" else { continue }
      let text = try String(contentsOf: file, encoding: .utf8)
      keyNames += text.matches(of: mention).map { String($0.output.1) }
    }
    #expect(!keyNames.isEmpty)
    for name in keyNames {
      let key = try #require(Key(name), "the key \(name)")
      #expect(Self.isInUse(key), "\(name) isn't bound in any panel")
    }
  }
}

/// Presses every key on every page of the sample lessons.
@Suite(.long)
struct KeysOnPagesTests {
  static let size = Size(140, 40)
  static let otherKeys: [Key] = [.home, .end, .delete, .f(5), .f(12), .control("x"), .character("E")]

  static var keys: [Key] {
    CommandTable.bindings.flatMap(\.keys)
      + (1...9).map { Key.character(Unicode.Scalar(UInt8(ascii: "0") + $0)) }
      + Key.moveKeys + otherKeys
  }

  /// Returns the state at each page of a lesson, as reached by answering its questions and pressing Enter.
  private static func pages(_ sample: SampleLesson) throws -> [PlayScreen] {
    let lesson = try Lesson.sample(sample)
    var play = PlayScreen(lesson)
    var pages = [play]
    for step in lesson.steps.dropFirst() {
      play = PlayScreen(lesson, step: step.id)
      pages.append(play)
      var position = (play.lesson?.stepIndex, play.lesson?.pageIndex)
      for _ in 0..<12 {
        if play.lesson?.isQuestionOpen == true {
          for key in ["1", "2"] { _ = play.update(.character(Unicode.Scalar(key)!)) }
        }
        _ = play.update(.enter)
        guard play.lesson?.step.id == step.id else { break }
        let newPosition = (play.lesson?.stepIndex, play.lesson?.pageIndex)
        if newPosition != position { pages.append(play) }
        position = newPosition
      }
    }
    return pages
  }

  @Test(arguments: Sample.of(SampleLesson.allCases, every: 3))
  func `every key has an effect or explains why not, and none crashes`(_ sample: SampleLesson) throws {
    let pages = try Self.pages(sample)
    #expect(pages.count >= 7)
    for index in stride(from: 0, to: pages.count, by: Sample.depth(3, full: 1)) {
      let page = pages[index]
      let originalScreen = Self.screenWithoutStatus(page)
      for key in Self.keys {
        var play = page
        play.status = ""
        play.size = Self.size
        let requests = play.update(key)
        let hasEffect =
          !play.status.isEmpty || !requests.isEmpty || Self.screenWithoutStatus(play) != originalScreen
        #expect(hasEffect, "\(key) on \(page.lesson?.step.id ?? "") \(page.lesson?.pageIndex ?? 0)")
        for next in [Key.enter, .character("1"), .escape, .character("z")] { _ = play.update(next) }
      }
    }
  }

  /// Draws the screen with an empty status line.
  private static func screenWithoutStatus(_ play: PlayScreen) -> Canvas {
    var play = play
    play.status = ""
    var canvas = Canvas(size)
    PlayView(play, theme: Theme()).draw(on: &canvas)
    return canvas
  }

  @Test(arguments: SampleLesson.allCases)
  func `the footer shows no key that would be refused`(_ sample: SampleLesson) throws {
    for screen in try Self.pages(sample) {
      // One cap can stand for several keys, like "up down".
      for name in screen.footer.flatMap({ $0.key.split(separator: " ") }) where !name.hasPrefix("1-") {
        let key = try #require(Key(String(name)))
        #expect(CommandTable.binding(for: key, in: screen.workspace.focus) != nil, "\(key)")
        var play = screen
        play.status = ""
        _ = play.update(key)
        // Undo is listed from the start, so that the footer holds still.
        #expect(play.lastRefusal == nil || play.lastRefusal == .nothingToUndo, "\(key)")
      }
    }
  }
}
