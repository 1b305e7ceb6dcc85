import Engine
import Lessons
import Panels
import Stage
import TUI

/// The moves that share a key, such as a clock's presets. They take the place of the action bar's buttons.
struct MoveMenu: Sendable {
  /// One button of the menu. It opens a submenu if it has several moves.
  struct Choice: Sendable {
    let name: String
    let moves: [Move]

    var label: String { moves.count == 1 ? moves[0].label : "\(name)…" }
  }

  let title: String
  let moves: [Move]
  /// The index of the choice that Enter picks.
  var cursor = 0
  /// The index of the choice that opened each submenu, outermost first.
  private var path: [Int] = []

  init(title: String, moves: [Move]) {
    precondition(!moves.isEmpty, "a menu needs something to choose")
    self.title = title
    self.moves = moves
  }

  /// The choices in the submenu that's open.
  var choices: [Choice] { Self.choices(among: openSubmenus.last?.moves ?? moves) }

  private var openSubmenus: [Choice] {
    path.reduce(into: []) { $0.append(Self.choices(among: $0.last?.moves ?? moves)[$1]) }
  }

  /// Groups moves by the first submenu that they don't all share.
  private static func choices(among moves: [Move]) -> [Choice] {
    let shared = moves[0].submenus.enumerated().prefix { depth, name in
      moves.allSatisfy { $0.submenus[ifPresent: depth] == name }
    }
    var submenus = Dictionary(grouping: moves) { $0.submenus[ifPresent: shared.count] }
    return moves.compactMap { move in
      guard let name = move.submenus[ifPresent: shared.count] else {
        return Choice(name: move.label, moves: [move])
      }
      return submenus.removeValue(forKey: name).map { Choice(name: name, moves: $0) }
    }
  }

  func footer(in play: PlayScreen) -> [KeyHint] {
    [("left right", "select"), ("enter", "confirm")]
      + (canSendPaused(in: play) ? [(".", "send, and go step by step")] : []) + [("esc", "back")]
  }

  private func canSendPaused(in play: PlayScreen) -> Bool {
    play.lesson == nil && moves[0].sender != nil && choices[cursor].moves.count == 1
  }

  func pages(in play: PlayScreen) -> BarPages {
    let subject = openSubmenus.first.map { "\(title) / \($0.name)" } ?? title
    return BarPages(subject, choices.map { (nil, $0.label) }, in: play)
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    let pages = pages(in: play)
    switch key.resolvingVimKeys {
    case .escape where !path.isEmpty, .character("q") where !path.isEmpty: cursor = path.removeLast()
    case .escape, .character("q"): return [.close]
    case .left, .up: cursor = max(0, cursor - 1)
    case .right, .down: cursor = min(choices.count - 1, cursor + 1)
    case .character(".") where canSendPaused(in: play):
      return [.close, .run(SendPausedCommand(request: choices[cursor].moves[0].command))]
    case BarPages.more.key: cursor = pages.startOfPage(after: cursor)
    default:
      guard let index = key == .enter ? cursor : pages.index(of: key, near: cursor) else { break }
      let moves = choices[index].moves
      if moves.count == 1 { return [.close, .run(SubmitCommand(moves[0].command, startsClock: true))] }
      path.append(index)
      cursor = 0
    }
    return []
  }
}

/// A list of choices, split into pages that each fit in the action bar.
struct BarPages {
  static let more = ActionBar.Button(.pageDown, "More")
  private static let letters = Array("abcdefghilmnorstuvwxy")

  private let title: String
  private var buttons: [ActionBar.Button] = []
  /// The index of each page's first choice.
  private var starts = [0]

  /// - Parameter choices: Those that have no key of their own get a letter.
  init(_ title: String, _ choices: [(key: Key?, label: String)], in play: PlayScreen) {
    self.title = title
    let rect = play.layout[.actions] ?? Rect(play.size)
    for (index, choice) in choices.enumerated() {
      var page = Array(buttons[starts[starts.count - 1]...])
      let ending = index == choices.count - 1 && starts.count == 1 ? [] : [Self.more]
      let longer = ActionBar.Group(title, page + [.init(.character("a"), choice.label)] + ending)
      if page.count == Self.letters.count
        || !page.isEmpty && !ActionBar([longer], theme: Theme()).fits(in: rect)
      {
        starts.append(index)
        page = []
      }
      buttons.append(.init(choice.key ?? Key(letter: Self.letters[page.count]), choice.label))
    }
  }

  private func page(containing index: Int) -> Range<Int> {
    (starts.last { $0 <= index } ?? 0)..<(starts.first { $0 > index } ?? buttons.count)
  }

  func startOfPage(after index: Int) -> Int { starts.first { $0 > index } ?? 0 }

  /// Returns the choice that a key picks on the same page as another one.
  func index(of key: Key, near index: Int) -> Int? {
    page(containing: index).first { buttons[$0].key == key }
  }

  func bar(showing index: Int, hasCursor: Bool, theme: Theme) -> ActionBar {
    let shown = Array(buttons[page(containing: index)]) + (starts.count > 1 ? [Self.more] : [])
    var bar = ActionBar([ActionBar.Group(title, shown, isSelected: true)], theme: theme)
    bar.cursor = hasCursor ? buttons[index].key : nil
    return bar
  }
}
