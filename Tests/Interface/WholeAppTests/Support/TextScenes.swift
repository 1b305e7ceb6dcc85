import Engine
import Foundation
import Lessons
import Sessions
import TUI
import TestSupport

@testable import App
@testable import Panels
@testable import Stage

/// Fixtures for the text panes: pages of a lesson, a menu with every kind of row, dialogs and bars.
enum TextScenes {
  /// The path of every lesson, relative to `lessons` and without `.lesson.md`. New lessons are picked up
  /// automatically.
  static var lessonPaths: [String] {
    get throws {
      let files = try FileManager.default.subpathsOfDirectory(
        atPath: projectRoot.appending(path: "lessons").path())
      return files.filter { $0.hasSuffix(".lesson.md") }.map { $0.replacing(".lesson.md", with: "") }.sorted()
    }
  }

  static func lesson(_ path: String) throws -> Lesson {
    let text = try String(
      contentsOf: projectRoot.appending(path: "lessons/\(path).lesson.md"), encoding: .utf8)
    return try Lesson.parse(text)
  }

  /// Returns named snapshots of a sample lesson, taken as a learner works through it.
  static func pages() throws -> [(name: String, view: LessonView)] {
    let lesson = try Lesson.sample(.failover)
    var session = LessonRun.makeSession(for: lesson)
    var run = LessonRun(lesson)
    var pages: [(String, LessonView)] = []
    func capture(_ name: String) { pages.append((name, LessonView(run, session: session))) }
    run.open(step: "hook", in: &session)
    capture("read")
    _ = run.nextPage(in: &session)
    capture("predict")
    run.selectOption(2)
    capture("picked")
    _ = run.submitAnswer(in: &session)
    capture("committed")
    _ = run.nextPage(in: &session)
    capture("run")
    run.finishRun(in: &session)
    capture("scored")
    _ = run.nextPage(in: &session)
    capture("quiz")
    run.selectOption(2)
    _ = run.submitAnswer(in: &session)
    capture("right")
    _ = run.nextPage(in: &session)
    run.revealHint()
    run.revealHint()
    capture("goal")
    for command in ["partition n1 west | n2 n3 east", "op west write cart \"book\""] {
      if let parsed = try? session.commandText.parse(command) { try session.submit(parsed) }
      session.advance(by: .seconds(1))
    }
    run.refresh(&session)
    capture("parts")
    run.open(step: "rule", in: &session)
    _ = run.nextPage(in: &session)
    _ = run.nextPage(in: &session)
    capture("contrast")
    run.open(step: "check", in: &session)
    while !run.isFinished { _ = run.nextPage(in: &session, skipping: true) }
    capture("finished")
    return pages
  }

  static func page(_ name: String) throws -> LessonView {
    try pages().first { $0.name == name }?.view ?? LessonView(lesson: "", title: "", step: 0, of: 0)
  }

  static func menu(selected: Int = 2) -> MenuView {
    MenuView(
      [
        .init("", [.init("Resume split-brain, step 4?", note: "Enter / n")]),
        .init(
          "1  Messages",
          [
            .init(
              "Three machines that pretend to be one", note: "8 min", marker: .done,
              details: [
                "One name, three machines, no shared memory: what does a client notice when one dies?",
                "**What it breaks:**", "- \"Nodes know what I see.\"",
              ]),
            .init(
              "Make the inbox read 1 3 2 2 5", note: "8 min", marker: .notStarted,
              details: [
                "Late, lost, doubled, out of order: you are the network, and see what a receiver can know.",
                "**Good to have done:** Three machines that pretend to be one.", "**What it breaks:**",
                "- \"TCP, or trying again, gives exactly once.\"",
              ]),
          ]),
        .init("5  Agreement", [.init("Two captains", note: "step 4 of 8", marker: .inProgress)]),
        .init(
          "Free play",
          [
            .init("heartbeat-failover", note: "3 nodes"), .init("udp-and-tcp", note: "2 nodes"),
            .init("replicated-kv", note: "3 nodes"),
          ]),
        .init(
          "Recordings",
          [
            .init("alone, Two captains", note: "yesterday, 12 s"),
            .init("half a file", note: "3 weeks ago", marker: .broken),
          ]),
      ], selectedIndex: selected, progressSummary: "1 of 3 lessons done",
      status: "3 lessons, 3 systems, 2 recordings.")
  }

  static var firstLaunchMenu: MenuView {
    var menu = menu(selected: 0)
    menu.sections.removeFirst()
    menu.sections.removeLast()
    let tabs = MenuPage.Tab.allCases.filter { $0 != .classwork }
    menu.tabs = MenuTabs(titles: tabs.map(\.rawValue), selectedIndex: 0)
    menu.pages = MenuTabs(titles: ["All 3", "Interview prep"], selectedIndex: 0)
    menu.sections[0].rows[0].action = "Take it again"
    menu.progressSummary = ""
    return menu
  }

  private struct PalettePane: Pane {
    let palette: CommandPalette<Int>
    var theme: Theme

    func draw(on canvas: inout Canvas, in rect: Rect) { palette.draw(on: &canvas, in: rect, theme: theme) }
  }

  static func palette(_ theme: Theme, selected: Int = 1, text: String = "", error: String? = nil) -> some Pane
  {
    var palette = CommandPalette<Int>(
      (1...20).map { .init(key: "space", "Row \($0)", detail: "detail", action: 0) })
    palette.field = TextField(text)
    palette.error = error.map { Diagnostic(line: 1, column: 7, $0) }
    for _ in 0..<selected { _ = palette.handle(.down, in: Rect(Size(80, 24))) }
    return PalettePane(palette: palette, theme: theme)
  }

  static func choice(_ theme: Theme) -> PickerPane {
    PickerPane(
      "Send a client request",
      [
        .init("west write cart \"book\"", "again"), .init("west read cart", "near n1"),
        .init("east write cart \"lamp\"", "near n2"), .init("east ...", "type your own"),
      ], selectedIndex: 1, theme: theme)
  }

  static func bars(_ theme: Theme) -> [any Pane] {
    var title = TitleBar(title: "Two captains", isPlaying: false, now: Scenes.at(4182), theme: theme)
    title.step = (2, 6)
    title.details = ["seed 21"]
    return [
      title,
      StatusBar(text: "n3 says yes; the answer is still on the way.", theme: theme),
      FooterBar(
        items: [
          ("space", "play"), (".", "step"), ("[", "mark"), ("1-9", "node"), ("c", "crash"), ("p", "cut"),
          ("m", "message"), ("d", "drop"), ("z", "undo"), ("tab", "panel"), (":", "command"), ("?", "help"),
          ("q", "quit"),
        ], pinnedCount: 2, theme: theme),
    ]
  }
}
