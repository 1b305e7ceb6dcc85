import Engine
import Lessons
import Panels
import Sessions
import TUI

/// Lets the learner sort nodes and clients into two sides, and then partitions the network between them.
struct PartitionEditor: Sendable {
  static let footer: [KeyHint] = [("enter", "partition"), ("esc", "cancel")]

  /// The side of each node, and of each client that has been picked. The other clients follow their servers.
  private var pinnedSides: [NodeID: Int] = [:]
  /// The index of the first node that the action bar lists.
  private(set) var firstVisible = 0
  private let roster: Roster
  /// The nodes and clients that can be picked.
  private let choices: [NodeID]
  /// The node that Enter cuts off if none has been picked. Picking it in advance would make the same keys
  /// mean different partitions, depending on the selection.
  private let selected: NodeID?
  /// Whether a key on a lesson's page opened it. That may have been the last letter of "help", so Enter alone
  /// does nothing, and canceling returns to the page.
  private let isFromPage: Bool
  private var hasPicked = false

  /// Starts with whatever the current partition cuts off, if there is one.
  init(in play: PlayScreen, isFromPage: Bool = false) {
    self.isFromPage = isFromPage
    roster = play.roster
    choices = play.visibleNodes
    let across = play.visibleWorld.partitionSides.dropLast().joined()
    let usesSelection = !isFromPage && !play.selectionState.isDefault
    selected = usesSelection ? choices.first { play.selection == .node($0) } : nil
    for id in roster.ids where roster.nearestNode(to: id).map(across.contains) != across.contains(id) {
      pinnedSides[id] = across.contains(id) ? 1 : 0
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

  private var picked: [NodeID] { choices.filter { [sides] in sides[$0] == 1 } }
  private var hasTwoSides: Bool { !picked.isEmpty && picked != choices }

  /// What Enter would do, or what it still needs.
  var summary: String {
    if isFromPage, !hasPicked { return "Pick the nodes to cut off, or press Esc to go back to the page." }
    let picked = picked
    if picked.isEmpty, let selected {
      var editor = self
      editor.pinnedSides[selected] = 1
      return "Pick the nodes to cut off. If you pick none, Enter cuts off \(roster.list(editor.picked))."
    }
    guard hasTwoSides else {
      return picked.isEmpty
        ? "Pick the nodes to cut off from the rest, and then press Enter."
        : "Leave at least one node on the other side."
    }
    let effect = "Enter cuts off \(roster.list(picked))"
    let clients = choices.filter { roster.nearestNode(to: $0).map(picked.contains) == true }
    let stranded = clients.filter { !picked.contains($0) }
    guard stranded.isEmpty else { return "\(effect), and leaves \(roster.list(stranded)) on the other side." }
    if let client = clients.last(where: { pinnedSides[$0] != nil }) {
      return "\(effect). To leave \(roster.name(client)) behind, pick it again."
    }
    return clients.first.map { "\(effect). To leave \(roster.name($0)) behind, pick it twice." }
      ?? "\(effect) from the rest."
  }

  func pages(in play: PlayScreen) -> BarPages {
    let (numbers, sides) = (play.nodeNumbers, sides)
    let buttons = choices.map { id in
      (numbers[id].flatMap { Key("\($0)") }, "\(sides[id] == 1 ? "■" : "□") \(roster.name(id))")
    }
    return BarPages("Cut off", buttons, in: play)
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    switch key {
    case .escape, .character("q"), .character("p"):
      return [
        .close, isFromPage ? .run(LeaveCommand(closesLayer: false)) : .show(.message("Partition canceled.")),
      ]
    case .enter where isFromPage && !hasPicked: return [.show(.message(summary))]
    case .enter:
      if picked.isEmpty, let selected { _ = switchSide(of: selected) }
      return confirm(replacing: play.visibleWorld.partitionSides)
    case BarPages.more.key, .right, .down:
      firstVisible = pages(in: play).startOfPage(after: firstVisible)
      return []
    default:
      let listed = pages(in: play).index(of: key, near: firstVisible).map { choices[$0] }
      let node = listed ?? play.nodeNumbers.first { $0.value == key.digit }?.key
      return node.map { switchSide(of: $0) } ?? [.show(.message(summary))]
    }
  }

  /// Moves a node or client to the other side. A client's first pick always cuts it off, even if it has
  /// already followed its server there, so that picking both means the same in either order.
  mutating func switchSide(of node: NodeID) -> [OverlayIntent] {
    hasPicked = true
    pinnedSides[node] = 1 - pinnedSides[node, default: 0]
    return [.show(.message(summary))]
  }

  private func confirm(replacing partition: [[NodeID]]) -> [OverlayIntent] {
    let groups = [1, 0].map { [sides] side in roster.ids.filter { sides[$0] == side } }
    if Set(groups.map { Set($0) }) == Set(partition.map { Set($0) }) {
      return [.close, .show(.message("The partition is unchanged."))]
    }
    guard hasTwoSides else { return [.show(.message(summary))] }
    return [.close, .run(SubmitCommand(.fault(.partition(groups))))]
  }
}
