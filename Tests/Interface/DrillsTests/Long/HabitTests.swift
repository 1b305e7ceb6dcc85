import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Drills
@testable import Panels
@testable import Stage

/// People press what works in less, vim and a slide show before they read a footer. None of it makes a move.
@Suite(.long) struct HabitTests {
  /// What the command line opens.
  enum Opening: Sendable {
    case menu, recapCard, firstLesson, freePlay, example, player, review, test, onCall, interview
    case lab, passage, design
    /// A step of the lesson on split brain.
    case step(String)
  }

  /// What a screen promises, beyond what they all do.
  enum Trait: Sendable {
    /// The arrows and typing "help" make no move either.
    case reading
    /// `j` and `k` are Down and Up.
    case scrolls
    /// Right and PgDn lead to the next page, and Left and PgUp come back.
    case turns
    /// `q` asks before it leaves.
    case confirms
    /// It's a picker, a menu or a dialog, in which every key has to act or answer.
    case picks
    /// Enter writes a file.
    case writes
  }

  struct Place: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let opening: Opening
    let keys: String
    /// The keys that then open one layer, if any. Esc and `q` have to close just that.
    let layer: String?
    let traits: [Trait]

    init(_ name: String, _ opening: Opening, _ keys: String = "", layer: String? = nil, is traits: Trait...) {
      testDescription = name
      self.opening = opening
      self.keys = keys
      self.layer = layer
      self.traits = traits
    }
  }

  static let places: [Place] = [
    Place("the menu", .menu, is: .scrolls, .picks),
    Place("a recap in the menu", .recapCard, layer: "", is: .scrolls, .picks),
    Place("the very first page", .firstLesson, is: .reading, .scrolls, .turns),
    Place("a page with a node selected", .step("carts"), "2", is: .reading),
    Place("the story of a page", .step("carts"), layer: "W", is: .scrolls),
    Place("a partition from a page", .step("carts"), layer: "p", is: .picks, .scrolls),
    Place("the table of contents", .step("carts"), layer: "J", is: .scrolls, .picks),
    Place("a question", .step("see"), is: .reading, .scrolls, .picks),
    Place("a question with an option selected", .step("see"), "down"),
    Place("a puzzle", .step("hook")),
    Place("a puzzle under way", .step("hook"), "c"),
    Place("a puzzle about settings", .step("rule")),
    Place("a recap", .step("recap"), is: .reading, .scrolls),
    Place("the rest of a recap", .step("recap"), layer: "r", is: .reading, .scrolls),
    Place("a design", .design),
    Place("free play", .freePlay),
    Place("the story", .freePlay, "c", layer: "tab", is: .scrolls),
    Place("an explanation", .freePlay, "c", layer: "W", is: .reading, .scrolls),
    Place("a request", .freePlay, "c tab tab", layer: "F"),
    Place("a node's view", .freePlay, layer: "v"),
    Place("the settings", .freePlay, layer: "a", is: .picks),
    Place("the experiments", .freePlay, layer: "E", is: .scrolls, .picks),
    Place("a partition", .freePlay, "2", layer: "p", is: .picks, .scrolls),
    Place("a menu of moves", .freePlay, layer: "k", is: .scrolls, .picks),
    Place("a submenu", .freePlay, "x right", layer: "enter", is: .scrolls, .picks),
    Place("a link's directions", .freePlay, "x enter", layer: "enter", is: .scrolls, .picks),
    Place("a request's values", .freePlay, layer: "w", is: .scrolls, .picks),
    Place("a partition in a puzzle", .step("break"), layer: "p", is: .scrolls, .picks),
    Place("what the model leaves out", .freePlay, layer: "M", is: .scrolls, .picks),
    Place("the export dialog", .freePlay, layer: "X", is: .picks, .writes),
    Place("the player", .player),
    Place("the player's story", .player, "right", layer: "tab", is: .scrolls),
    Place("the player's picker", .player, "right R", layer: "enter", is: .scrolls, .picks),
    Place("the player's settings", .player, "right", layer: "R", is: .scrolls, .picks),
    Place("a review", .review, is: .reading, .scrolls, .confirms, .picks),
    Place("a review's feedback", .review, "1", is: .reading, .scrolls, .confirms),
    Place("a test", .test, "enter", is: .reading, .scrolls, .confirms, .picks),
    Place("on call", .onCall, is: .scrolls, .picks),
    Place("a submenu on call", .onCall, layer: "a", is: .picks),
    Place("a confirmation", .onCall, layer: "g", is: .picks),
    Place("a diagnosis", .onCall, "g enter", is: .scrolls, .picks),
    Place("a postmortem", .onCall, "g enter 1 1 1 enter", is: .scrolls),
    Place("an interview's questions", .interview, is: .scrolls, .picks),
    Place("an interview's estimate", .interview, "n enter"),
    Place("an interview's design", .interview, "n enter s enter enter", is: .scrolls, .picks),
  ]

  /// The pickers in which only silence is checked, because they take text, or close like one above.
  static let otherPickers: [Place] = [
    Place("the palette", .freePlay, "?"), Place("a page's terms", .step("carts"), "D"),
    Place("the menu's palette", .menu, "?"), Place("the menu's search", .menu, "/ paste-raft"),
    Place("the systems", .menu, "tab tab"), Place("the recordings", .menu, "shift-tab"),
    Place("the end of a picker", .freePlay, "E end"), Place("the end of a checklist", .freePlay, "p end"),
    Place("a checklist with everything checked", .freePlay, "p 1 2 3 4 5"),
    Place("a scenario's notes", .example), Place("the pictures", .example, "esc V"),
    Place("a lab", .lab), Place("a passage", .passage),
    Place("the player's search results", .player, "/ paste-n1 enter"),
    Place("a question from the app", .test, "enter : q enter"),
  ]

  private static let whilePicking =
    "left right up down tab shift-tab space enter pgup pgdn home end backspace 9 y"
  private static let quitting = [": q enter", ": paste-exit enter"]
  private static let asking = ["f1", "?", ": paste-help enter"]
  private static let everywhere = ["pgup", "pgdn", "pgdn pgdn pgdn pgdn", "esc", "q"] + quitting + asking
  private static let whileReading = ["left", "right", "up", "down", "j", "k", "h e l p enter"]

  private let home = DrillHome()

  @Test(arguments: places) func `the habitual keys do the usual thing, and never make a move`(_ place: Place)
    throws
  {
    let underneath = try Outcome(of: place.keys, in: try open(place.opening))
    var start = try Outcome(of: place.layer ?? "", in: underneath.app)
    if case .recapCard = place.opening { _ = start.app.perform([.openRecap("split-brain")]) }
    // Copies would share the recording's open file, and one that leaves would close it for all.
    start.app.autosaver.recorder = Recorder(files: home.files, storageProblem: nil)
    func after(_ keys: String) throws -> Outcome { try Outcome(of: keys, in: start.app) }

    for keys in Self.everywhere + (place.traits.contains(.reading) ? Self.whileReading : []) {
      let result = try after(keys)
      #expect(result.moves(since: start) == [], "\(keys)")
      if Self.asking.contains(keys) { #expect(result.showsHelp, "\(keys)") }
      if Self.quitting.contains(keys) {
        #expect(result.didQuit != place.traits.contains(.confirms), "\(keys)")
      }
    }
    if place.layer == nil {
      #expect(try after("q").didQuit != place.traits.contains(.confirms))
      #expect(try after("q enter").didQuit)
    } else {
      try #require(start.layers != underneath.layers)
      for keys in ["esc", "q", "f1 esc esc"] {
        #expect(try after(keys).layers == underneath.layers, "\(keys)")
      }
    }
    if place.traits.contains(.picks) { #expect(try silentKeys(in: place, from: start) == []) }
    if place.traits.contains(.scrolls) {
      for (letters, arrows) in [("j", "down"), ("j j k", "down down up")] {
        let isSame = try after(letters).frame == after(arrows).frame
        #expect(isSame, "\(letters)")
      }
    }
    for (forward, back) in [("right", "left"), ("pgdn", "pgup")] where place.traits.contains(.turns) {
      #expect(try after(forward).page != start.page && after("\(forward) \(back)").page == start.page)
    }
  }

  @Test(arguments: otherPickers) func `no key is silent`(_ place: Place) throws {
    var start = try Outcome(of: place.keys, in: try open(place.opening))
    start.app.autosaver.recorder = Recorder(files: home.files, storageProblem: nil)
    #expect(try silentKeys(in: place, from: start) == [])
  }

  /// Returns the keys that change nothing on the screen, or only erase the status.
  private func silentKeys(in place: Place, from start: Outcome) throws -> [String] {
    var erased = start
    erased.app.report("")
    let unchanged = [start.frame, erased.frame]
    return try Self.whilePicking.split(separator: " ").map(String.init).filter { key in
      if key == "enter", place.traits.contains(.writes) { return false }
      let result = try Outcome(of: key, in: start.app, waits: false)
      return !result.didQuit && unchanged.contains(result.frame)
    }
  }

  @Test func `a drill that's getting ready says that keys have to wait`() throws {
    var app = try open(.menu)
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    try #require(app.hasPendingWork)
    #expect(try silentKeys(in: Place("the wait", .onCall), from: Outcome(of: "", in: app)) == [])
  }

  @Test func `once the menu has been seen, leaving returns to it`() throws {
    for (opening, keys) in [(Opening.menu, "enter q"), (.freePlay, ": l e s s o n s enter enter q")] {
      let result = try Outcome(of: keys, in: try open(opening))
      #expect(result.app.isInMenu && !result.didQuit, "\(keys)")
    }
  }

  private func open(_ opening: Opening) throws -> App {
    let library = home.library()
    var app = home.app(DrillCatalog([OnCallSeries(library: library), InterviewSeries(library: library)]))
    switch opening {
    case .menu, .recapCard: break
    case .firstLesson: try app.open(lesson: library.course[0].id)
    case .step(let step): try app.open(lesson: "split-brain", step: step)
    case .freePlay:
      try app.open(system: "heartbeat-failover")
      for line in ["pause", "seek 1s"] { _ = app.updatePlay { $0.run(line: line) } }
    case .example: _ = app.perform([.openExample(try #require(library.example("raft-figure-8")))])
    case .lab:
      _ = app.perform([.openLab("echo", withHint: false)])
      try #require(app.menu.lab != nil)
    case .passage:
      try app.press("/ paste-mosh enter")
      try #require(app.screens.hasDialog)
    case .design: try app.open(lesson: "the-payments-log")
    case .player: try app.press("shift-tab enter")
    case .review:
      _ = app.openReview(.final)
      try app.press("enter")
      try #require(app.review?.question != nil)
    case .test: _ = app.openReview(.chapterTest(lesson: library.course[0].id))
    case .onCall: try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    case .interview:
      let path = home.folder + "/notes.brief.md"
      try InterviewTests.text.write(toFile: path, atomically: true, encoding: .utf8)
      try app.open(.new(DrillRecord(.interview, subject: path, seed: 1)))
    }
    app.catchUp()
    app.didOpenFromShell()
    return app
  }
}

/// A copy of the app after some keys.
private struct Outcome {
  var app: App
  private(set) var didQuit = false

  init(of keys: String, in original: App, waits: Bool = true) throws {
    app = original
    for name in keys.split(separator: " ") where !didQuit {
      app.resize(to: Size(80, 24))
      didQuit = app.update(try #require(Key(String(name)))) == .quit
      // In the palette, the pending work is indexing the whole course.
      if waits, !app.screens.isEditingText { app.catchUp() }
    }
  }

  var frame: Canvas {
    var canvas = Canvas(Size(80, 24))
    app.screens.draw(with: app.screen.shownKeys, on: &canvas, theme: app.theme, cache: .init())
    return canvas
  }

  var showsHelp: Bool { frame.rows.contains { $0.contains("What you can do") } }
  var page: [Int]? { app.play?.lesson.map { [$0.stepIndex, $0.pageIndex] } }

  /// What's open, as far as the keys that are drawn and the run's view can tell.
  var layers: [String] {
    guard !didQuit else { return [] }
    let view = app.play.map { "\($0.workspace.stage) \($0.workspace.focus) \($0.controller.audience)" }
    let picker = ((app.screen as? ReplayScreen)?.dialogs.top as? Picker)?.rows.count
    let keys = Set(frame.buttons.filter { $0.rect.y >= 22 }.map(\.key.description)).sorted()
    let choices: [String] =
      if let menu = app.play?.dialog as? MoveMenu { menu.choices.map(\.label) } else { [] }
    let request = app.play?.context.followedRequest == nil ? [] : ["a request"]
    return ["\(type(of: app.screen)) \(page ?? []) \(picker ?? 0)", view ?? ""] + request + keys + choices
  }

  /// Returns the moves, the answers and the skipped tasks since an earlier moment.
  func moves(since start: Outcome) -> [String] {
    var moves = (app.drill?.record.lines ?? []).dropFirst(start.app.drill?.record.lines.count ?? 0).map { $0 }
    moves += app.autosaver.progress.answers.dropFirst(start.app.autosaver.progress.answers.count).map(
      \.question)
    guard let play = app.play else { return moves }
    guard let before = start.app.play else { return moves + ["opened a run"] }
    // Another page has a run of its own.
    if page == nil || page == start.page {
      let earlier = before.session.branches.commands
      moves += play.session.branches.commands.filter { !earlier.contains($0) }.map(\.content.name)
    }
    guard let old = before.lesson, let new = play.lesson else { return moves }
    if new.answers.count != old.answers.count { moves.append("answered") }
    if old.taskState == .open, (new.stepIndex, new.pageIndex) > (old.stepIndex, old.pageIndex) {
      moves.append("skipped")
    }
    return moves
  }
}
