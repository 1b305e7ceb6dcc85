import Engine
import Lessons
import Panels
import Stage
import TUI

/// The moves that share a key, such as a clock's presets. They take the place of the action bar's buttons.
struct MoveMenu: Dialog {
  /// One button of the menu. It opens a submenu if it has several moves.
  struct Choice: Sendable {
    let name: String
    let moves: [Move]
    /// Its place among all the choices that the menu can have, which decides its letter.
    var place = 0

    var label: String { moves.count == 1 ? moves[0].label : "\(name)…" }
  }

  let title: String
  let moves: [Move]
  /// The index of the choice that Enter picks.
  var cursor = 0
  /// The index of the choice that opened each submenu, outermost first.
  private var path: [Int] = []
  /// Each move's place in each of its menus, by its label.
  private var places: [String: [Int]] = [:]

  /// The request that the last button fills in with a value of the learner's own, if there is such a button.
  var ownValue: OwnValueDialog.Form?

  /// Plain mode doesn't read out a menu with more moves than this.
  private static let maxPlainLength: Int = 16
  /// If a long menu has used this letter already, the button starts a new page.
  private static let ownValueKey: Key = .character("y")

  init(title: String, moves: [Move]) {
    precondition(!moves.isEmpty, "a menu needs something to choose")
    self.title = title
    self.moves = moves
  }

  /// Gives each choice the letter that it always has. That's too slow for a menu that isn't open yet.
  mutating func fixLetters(by source: MenuPlaces) {
    for move in moves { places[move.label] = source.path(to: move) }
  }

  /// The choices in the submenu that's open.
  var choices: [Choice] { grouped(openMoves) }

  /// What the choices answer. It's empty unless they're a link's, which take several steps.
  var question: String {
    guard openMoves.contains(where: { !$0.submenus.isEmpty }) else { return "" }
    return switch Self.sharedDepth(of: openMoves) {
    case 0: "Which link? Choose the node at its other end."
    case 1: "What should happen to this link?"
    default: "In both directions, or only in one?"
    }
  }

  private var openMoves: [Move] { openSubmenus.last?.moves ?? moves }

  private var openSubmenus: [Choice] {
    path.reduce(into: []) { $0.append(grouped($0.last?.moves ?? moves)[$1]) }
  }

  /// Returns how many submenus lead to all of the moves.
  private static func sharedDepth(of moves: [Move]) -> Int {
    let shared = moves[0].submenus.enumerated().prefix { depth, name in
      moves.allSatisfy { $0.submenus[ifPresent: depth] == name }
    }
    return shared.count
  }

  /// Groups moves by the first submenu that they don't all share.
  private func grouped(_ moves: [Move]) -> [Choice] {
    let depth = Self.sharedDepth(of: moves)
    var submenus = Dictionary(grouping: moves) { $0.submenus[ifPresent: depth] }
    var choices = moves.compactMap { move -> Choice? in
      let place = places[move.label]?[ifPresent: depth] ?? 0
      guard let name = move.submenus[ifPresent: depth] else {
        return Choice(name: move.label, moves: [move], place: place)
      }
      return submenus.removeValue(forKey: name).map { Choice(name: name, moves: $0, place: place) }
    }
    choices.sort { $0.place < $1.place }
    for index in choices.indices.dropFirst() {
      choices[index].place = max(choices[index].place, choices[index - 1].place + 1)
    }
    return choices
  }

  var style: DialogStyle { .bar }
  var statusText: StatusText? { nil }

  func actionBar(in play: PlayScreen, theme: Theme) -> ActionBar? {
    pages(in: play).bar(cursor: cursor, theme: theme)
  }
  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {}

  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm {
    guard play.isFreePlay, moves.count <= Self.maxPlainLength else { return .status(MoveList.advice) }
    let rows: [Picker.Row] = moves.map {
      Picker.Row(
        title: $0.label, detail: play.commandText.print($0.command),
        command: SubmitCommand($0.command, startsClock: true))
    }
    return .choice(Picker(title: title, rows: rows))
  }

  func footer(in context: some DialogContext) -> [KeyHint] {
    [("left right", "select"), ("enter", "confirm")]
      + (context.shownRun.map(canSendPaused) == true ? [(".", "send, and go step by step")] : []) + [
        ("esc", "back")
      ]
  }

  private func canSendPaused(in play: PlayScreen) -> Bool {
    play.lesson == nil && moves[0].sender != nil && choices[ifPresent: cursor]?.moves.count == 1
  }

  func pages(in play: PlayScreen) -> BarPages {
    let subject = openSubmenus.first.map { "\(title) / \($0.name)" } ?? title
    let buttons = choices.map { ActionBar.Button(BarPages.letter(at: $0.place), $0.label) }
    let own = ownValue == nil ? [] : [ActionBar.Button(Self.ownValueKey, "Your own…")]
    return BarPages(subject, buttons + own, in: play)
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    guard let play = context.shownRun else { return [.close] }
    let pages = pages(in: play)
    switch key {
    case .escape where !path.isEmpty, .character("q") where !path.isEmpty: cursor = path.removeLast()
    case .escape, .character("q"): return [.close, .show(.message(""))]
    case .character(".") where canSendPaused(in: play):
      return [.close, .run(SendPausedCommand(request: choices[cursor].moves[0].command))]
    default:
      guard let index = key == .enter ? cursor : pages.index(of: key, near: cursor) else {
        let hints = footer(in: play).filter { $0.key != "." }
        let advice = pages.move(&cursor, with: key, offering: hints)
        return [.show(.message(StatusText(advice ?? question)))]
      }
      if let ownValue, index == choices.count {
        cursor = index
        return [.open(OwnValueDialog(ownValue, under: title))]
      }
      let moves = choices[index].moves
      if moves.count == 1 { return [.close, .run(SubmitCommand(moves[0].command, startsClock: true))] }
      path.append(index)
      cursor = 0
    }
    return [.show(.message(StatusText(question)))]
  }
}
