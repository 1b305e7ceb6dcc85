import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Lets the learner sort nodes and clients into two sides, and then partitions the network between them.
struct PartitionEditor: Dialog {
  private static let howToCheck: StatusText =
    "Move with the arrows, and \(press: .key("Space")) to check a node."

  /// The side of each node, and of each client that has been picked. The other clients follow their servers.
  private var pinnedSides: [NodeID: Int] = [:]
  /// The index of the choice that Space checks. It starts on the selection.
  private(set) var cursor = 0
  private let roster: Roster
  /// The nodes and clients that can be picked.
  private let choices: [NodeID]
  /// Whether a key on a lesson's page opened it. That may have been the last letter of "help", so Enter alone
  /// does nothing, and canceling returns to the page.
  private let isFromPage: Bool
  private var hasPicked = false

  /// Starts with whatever the current partition cuts off, if there is one. If the last key selected a node,
  /// that's checked too, since `2 p` reads as "partition n2". An older selection may have been forgotten.
  init(in play: PlayScreen, isFromPage: Bool = false) {
    self.isFromPage = isFromPage
    roster = play.roster
    choices = play.visibleNodes
    let across = play.visibleWorld.partitionSides.dropLast().joined()
    cursor = play.selectionState.lastNode.flatMap(choices.firstIndex) ?? 0
    for id in roster.ids where roster.nearestNode(to: id).map(across.contains) != across.contains(id) {
      pinnedSides[id] = across.contains(id) ? 1 : 0
    }
    if let node = play.selectionState.justPickedNode, choices.contains(node) {
      pinnedSides[node] = 1
      hasPicked = true
    }
  }

  /// The side of each node and client, 0 or 1. Side 1 is the one that's cut off.
  var sides: [NodeID: Int] {
    var sides = pinnedSides
    for id in roster.ids where sides[id] == nil {
      sides[id] = roster.nearestNode(to: id).flatMap { pinnedSides[$0] } ?? 0
    }
    // If every server is picked, there's nobody to cut them off from but their clients.
    if choices.allSatisfy({ sides[$0] == 1 }) {
      for id in choices where pinnedSides[id] == nil { sides[id] = 0 }
    }
    return sides
  }

  /// The node or client under the cursor, which the picture marks too.
  var current: NodeID? { choices[ifPresent: cursor] }

  private var picked: [NodeID] { choices.filter { [sides] in sides[$0] == 1 } }
  private var hasTwoSides: Bool { !picked.isEmpty && picked != choices }

  /// What Enter would do, or what it still needs.
  var summary: StatusText {
    if isFromPage, !hasPicked {
      return "\(press: .key("Space")) to check a node to cut off, or \(key: .escape) to go back to the page."
    }
    let picked = picked
    guard hasTwoSides else {
      return picked.isEmpty
        ? "\(press: .key("Space")) to check each node that you want to cut off, and then \(press: .enter)."
        : "Leave at least one node on the other side."
    }
    let effect = "Enter cuts off \(roster.list(picked))"
    let clients = choices.filter { roster.nearestNode(to: $0).map(picked.contains) == true }
    let stranded = clients.filter { !picked.contains($0) }
    guard stranded.isEmpty else { return "\(effect), and leaves \(roster.list(stranded)) on the other side." }
    if let client = clients.last(where: { pinnedSides[$0] != nil }) {
      return "\(effect). To leave \(roster.name(client)) behind, pick it again."
    }
    return clients.first.map { "\(effect). To leave \(roster.name($0)) behind, uncheck it." }
      ?? "\(effect) from the rest."
  }

  func checklist(in play: PlayScreen) -> Checklist {
    let (numbers, sides) = (play.nodeNumbers, sides)
    let items = choices.map {
      Checklist.Item(number: numbers[$0], name: roster.name($0), isChecked: sides[$0] == 1)
    }
    return Checklist("Cut off", items, in: play)
  }

  var style: DialogStyle { .bar }
  var statusText: StatusText? { nil }

  func footer(in context: some DialogContext) -> [KeyHint] { Checklist.footer(verb: "partition") }
  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {}
  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm { .status(MoveList.advice) }

  func actionBar(in play: PlayScreen, theme: Theme) -> ActionBar? {
    checklist(in: play).pages.bar(cursor: cursor, theme: theme)
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    guard let play = context.shownRun else { return [.close] }
    let list = checklist(in: play)
    // The key that opened the editor closes it, too.
    switch list.handle(key == Key(MoveKey.partition) ? .escape : key, cursor: &cursor) {
    case .canceled:
      return [
        .close, isFromPage ? .run(LeaveCommand(closesLayer: false)) : .show(.message("Partition canceled.")),
      ]
    case .confirmed: return confirm(replacing: play.visibleWorld.partitionSides)
    case .toggled: return current.map { put($0, onSide: 1 - sides[$0, default: 0]) } ?? []
    case .picked: return current.map { switchSide(of: $0) } ?? []
    case .moved: return [.show(.message(summary))]
    case .unused(let advice): return [.show(.message(StatusText(advice)))]
    }
  }

  /// Moves a node or client to the other side. A client's first pick always cuts it off, even if it has
  /// already followed its server there, so that picking both means the same in either order.
  mutating func switchSide(of node: NodeID) -> [DialogIntent] {
    put(node, onSide: 1 - pinnedSides[node, default: 0])
  }

  private mutating func put(_ node: NodeID, onSide side: Int) -> [DialogIntent] {
    hasPicked = true
    cursor = choices.firstIndex(of: node) ?? cursor
    pinnedSides[node] = side
    return [.show(.message(summary))]
  }

  private func confirm(replacing partition: [[NodeID]]) -> [DialogIntent] {
    if picked.isEmpty { return [.show(.message("Nothing is checked. \(Self.howToCheck)"))] }
    if isFromPage, !hasPicked { return [.show(.message("Nothing has changed. \(Self.howToCheck)"))] }
    let groups = [1, 0].map { [sides] side in roster.ids.filter { sides[$0] == side } }
    if Set(groups.map { Set($0) }) == Set(partition.map { Set($0) }) {
      return [.close, .show(.message("The partition is unchanged."))]
    }
    guard hasTwoSides else {
      return [.show(.message("Everything is checked. \(press: .key("Space")) to uncheck a node."))]
    }
    return [.close, .run(SubmitCommand(.fault(.partition(groups))))]
  }
}
