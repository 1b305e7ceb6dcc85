import Engine
import Lessons
import Sessions
import TUI

/// The course as a list: chapters with their lessons, systems for free play, recordings.
package struct Menu: Sendable {
  package enum Item: Equatable, Sendable {
    case resume(path: String)
    case review, finalReview
    case lesson(id: String)
    /// A word of the glossary, and the lesson that teaches it.
    case word(String, lesson: String)
    /// A lesson that cannot be read, and why.
    case broken(String)
    case system(String)
    case recording(path: String)
  }
  package struct Row: Equatable, Sendable {
    package var item: Item
    package var view: MenuView.Row
    /// What people find it by, besides its title.
    var names: [String] = []
    var isOnTrack = false
  }
  package struct Section: Equatable, Sendable {
    package var title: String
    package var rows: [Row]
    /// What a folded chapter is about.
    package var topics = ""
  }

  package internal(set) var sections: [Section]
  /// The index of the selected row among all rows.
  package private(set) var selected = 0
  package var status: String
  /// Whether only the lessons of the fast track are listed.
  package internal(set) var isTrackOnly = false
  /// What is looked for; nil while nothing is.
  package internal(set) var needle: String?
  /// The card that lies over the list.
  var card: OpenCard?

  package init(sections: [Section], status: String) {
    self.sections = sections
    self.status = status
  }

  /// What the start view says above the list to somebody new.
  package internal(set) var welcome: String?
  /// How far one is in the course.
  package internal(set) var tally = ""
  /// How many questions are due for review.
  package internal(set) var due = 0
  package var rows: [Row] { shown.flatMap(\.rows) }
  var selectedItem: Item? { rows[ifPresent: selected]?.item }
  package var view: MenuView {
    let sections = shown.map { MenuView.Section($0.title, $0.rows.map(\.view), topics: $0.topics) }
    var view = MenuView(
      sections, selected: selected, welcome: welcome, tally: tally, status: status, keys: keys)
    view.folds = !isTrackOnly && needle == nil
    return view
  }
  private var keys: [MenuView.Key] {
    if needle != nil { return [MenuView.Key("Enter", "open"), MenuView.Key("Esc", "show everything")] }
    return [MenuView.Key("↑↓", "choose"), MenuView.Key("Enter", "open"), MenuView.Key("Tab", "chapter")]
      + [MenuView.Key("/", "search")] + (due > 0 ? [MenuView.Key("v", "review")] : [])
      + [
        MenuView.Key("f", "interview prep"), MenuView.Key("r", "card"), MenuView.Key("o", "test out"),
        MenuView.Key("q", "quit"),
      ]
  }

  /// The keys of the course, as `netsplit help keys` tells them.
  package static let keyTable: [(keys: String, sentence: String)] = [
    ("up down", "choose a lesson, a system or a recording"),
    ("tab", "go to the next chapter"),
    ("/", "search lessons, systems and terms: linearizable, Lamport clock, quorum"),
    ("enter", "open the selection"),
    ("f", "show only the \(FastTrack.ids.count) lessons that prepare you for a system design interview"),
    ("r", "show the reference card for a finished lesson"),
    (
      "o",
      "test out of a chapter by solving its last lesson's stretch goal without a hint"
    ),
    ("v", "review the questions that are due"),
    ("n", "don't resume the last run (it stays under Recordings)"),
    ("q", "quit"),
  ]

  package mutating func select(_ index: Int) {
    selected = index.clamped(toLast: rows.count - 1)
    guard let item = selectedItem else { return }
    status =
      switch item {
      case .resume: "Press Enter to pick up where you left off, or n to dismiss."
      case .review: "Press Enter to review the questions that are due."
      case .finalReview: "Press Enter for twelve questions from across the course."
      case .lesson: "Press Enter to open the lesson."
      case .word: "Press Enter to open the lesson that teaches this term."
      case .system: "Press Enter to open this system in free play."
      case .recording: "Press Enter to continue from the end of this recording."
      case .broken(let problem): problem
      }
  }

  package mutating func update(_ key: Key) -> [Request] {
    if card != nil { return updateCard(key) }
    if needle != nil { return updateFind(key) }
    switch key {
    case .up, .character("k"): select(selected - 1)
    case .down, .character("j"): select(selected + 1)
    case .pageUp: select(selected - 8)
    case .pageDown: select(selected + 8)
    case .home, .character("g"): select(0)
    case .end, .character("G"): select(rows.count - 1)
    case .tab: select(firstRow(ofSectionAfter: selected))
    case .enter, .right, .character("l"), .character(" "): return open()
    case .character("n"):
      if case .resume = rows.first?.item {
        sections.removeFirst()
        select(selected - 1)
        status = "Dismissed. You can still find that run under Recordings."
      }
    case .character("/"): find("")
    case .character("f"): showTrack(!isTrackOnly)
    case .character("r"): return askForCard()
    case .character("o"): return askForTestOut()
    case .character("v"): return [.review]
    case .character("q"), .control("c"): return [.quit]
    case .control("l"): return [.repaint]
    case .control("z"): return [.suspend]
    case .f(12): return [.toggleMouse]
    case .escape: status = "Press q to quit."
    default: status = "Use the arrow keys to choose, Enter to open, and q to quit."
    }
    return []
  }

  /// A click selects a row, and on the selected one opens it; the wheel moves.
  ///
  /// - Parameter row: the one at the mouse's place.
  mutating func update(_ mouse: Mouse, row: Int?) -> [Request] {
    if card != nil {
      return mouse.what == .wheelUp ? updateCard(.up) : mouse.what == .wheelDown ? updateCard(.down) : []
    }
    switch mouse.what {
    case .wheelUp: select(selected - 1)
    case .wheelDown: select(selected + 1)
    case .press:
      guard let row else { return [] }
      if row == selected { return open() }
      select(row)
    case .drag, .release: break
    }
    return []
  }

  private func firstRow(ofSectionAfter index: Int) -> Int {
    var start = 0
    for section in shown {
      if start > index { return start }
      start += section.rows.count
    }
    return 0
  }

  mutating func open() -> [Request] {
    guard let item = selectedItem else { return [] }
    switch item {
    case .resume(let path), .recording(let path): return [.openRecording(path)]
    case .review: return [.review]
    case .finalReview: return [.finalReview]
    case .lesson(let id), .word(_, lesson: let id): return [.openLesson(id, step: nil)]
    case .system(let name): return [.openSystem(name)]
    case .broken(let problem):
      status = problem
      return []
    }
  }
}
