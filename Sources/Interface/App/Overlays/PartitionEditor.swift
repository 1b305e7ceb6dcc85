import Engine
import Lessons
import Panels
import Sessions
import TUI

/// Lets the learner sort nodes and clients into two sides, and then partitions the network between them.
struct PartitionEditor: Sendable {
  static let footer: [KeyHint] = [("enter", "partition"), ("esc", "cancel")]

  /// The side of each node and client, 0 or 1. Side 1 is the one that's cut off.
  private(set) var sides: [NodeID: Int]
  /// The index of the first node that the action bar lists.
  private(set) var firstVisible = 0
  private let roster: Roster
  /// The nodes and clients that can be picked.
  private let choices: [NodeID]
  /// The node that Enter cuts off if none has been picked. Picking it in advance would make the same keys
  /// mean different partitions, depending on the selection.
  private let selected: NodeID?

  /// Starts with the smallest side of the current partition, if there is one.
  init(in play: PlayScreen) {
    roster = play.roster
    choices = play.visibleNodes
    let across = play.visibleWorld.partitionSides.min { $0.count < $1.count } ?? []
    selected = play.selectionState.isDefault ? nil : choices.first { play.selection == .node($0) }
    sides = Dictionary(uniqueKeysWithValues: play.roster.ids.map { ($0, across.contains($0) ? 1 : 0) })
  }

  private var picked: [NodeID] { choices.filter { sides[$0] == 1 } }
  private var hasTwoSides: Bool { !picked.isEmpty && picked != choices }

  /// What Enter would do, or what it still needs.
  var summary: String {
    if picked.isEmpty, let selected {
      return "Pick the nodes to cut off. If you pick none, Enter cuts off \(roster.name(selected))."
    }
    guard hasTwoSides else {
      return picked.isEmpty
        ? "Pick the nodes to cut off from the rest, and then press Enter."
        : "Leave at least one node on the other side."
    }
    let stranded = choices.filter {
      sides[$0] == 0 && roster.nearestNode(to: $0).map(picked.contains) == true
    }
    let note = stranded.isEmpty ? "" : ", and leaves \(roster.list(stranded)) on the other side"
    return "Enter cuts off \(roster.list(picked)) from the rest\(note)."
  }

  func pages(in play: PlayScreen) -> BarPages {
    let numbers = play.nodeNumbers
    let buttons = choices.map { id in
      (numbers[id].flatMap { Key("\($0)") }, "\(sides[id] == 1 ? "■" : "□") \(roster.name(id))")
    }
    return BarPages("Cut off", buttons, in: play)
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    switch key {
    case .escape, .character("q"), .character("p"): return [.close, .show(.message("Partition canceled."))]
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

  /// Moves a node or client to the other side. Only clients that can't be picked go along with their node.
  mutating func switchSide(of node: NodeID) -> [OverlayIntent] {
    guard let oldSide = sides[node] else { return [] }
    let clients = roster.ids.filter { roster.nearestNode(to: $0) == node && !choices.contains($0) }
    for id in [node] + clients { sides[id] = 1 - oldSide }
    return [.show(.message(summary))]
  }

  private func confirm(replacing partition: [[NodeID]]) -> [OverlayIntent] {
    let groups = [1, 0].map { side in roster.ids.filter { sides[$0] == side } }
    if Set(groups.map { Set($0) }) == Set(partition.map { Set($0) }) {
      return [.close, .show(.message("The partition is unchanged."))]
    }
    guard hasTwoSides else { return [.show(.message(summary))] }
    return [.close, .run(SubmitCommand(.fault(.partition(groups))))]
  }
}
