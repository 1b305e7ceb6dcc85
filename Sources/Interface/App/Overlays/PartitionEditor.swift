import Engine
import Panels
import Stage
import TUI

/// Lets the learner sort nodes and clients into two sides, and then partitions the network between them.
struct PartitionEditor: Sendable {
  /// The side of each node and client, 0 or 1. Side 1 is "across".
  private(set) var sides: [NodeID: Int]
  /// The panel that the cluster diagram replaced when the editor opened. Closing the editor restores it.
  var replacedPanel: PanelID?
  private let roster: Roster
  private var numberEntry = NodeNumberEntry()

  /// - Parameter partition: The sides of the current partition, whose smallest one starts across.
  init(_ roster: Roster, partition: [[NodeID]]) {
    self.roster = roster
    let across = partition.count > 1 ? partition.min { $0.count < $1.count } ?? [] : []
    sides = Dictionary(uniqueKeysWithValues: roster.ids.map { ($0, across.contains($0) ? 1 : 0) })
  }

  var instructions: String {
    let numbers = roster.count > 9 ? "numbers (comma-separated)" : "a number"
    return "Press \(numbers) to move a node across, Enter to partition."
  }

  var footer: [Footer.Item] {
    let numbers = NodeNumberEntry.keyRangeText(in: roster)
    return [(numbers, "other side"), ("space", "selected"), ("enter", "partition"), ("esc", "cancel")]
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    if let digit = key.digit, let number = numberEntry.number(appending: digit, in: roster) {
      return handleNumber(number, among: play.world.idsInUse)
    }
    if key.digit == nil { numberEntry = NodeNumberEntry() }
    func select(_ move: ArrowKey) -> [OverlayIntent] {
      play.selection?.node == nil ? [] : [.highlight(MoveCommand(move: move).destination(in: play))]
    }
    switch key {
    case .escape, .character("q"), .character("p"): return [.close, .show(.message("Partition canceled."))]
    case .enter: return confirm(replacing: play.visibleWorld.partitionSides)
    // A comma only ends a number.
    case .character(","): return []
    case .character(" "): return play.selection?.node.map { switchSide(of: $0) } ?? []
    case .up: return select(.up)
    case .down: return select(.down)
    case .left, .backTab: return select(.left)
    case .right, .tab: return select(.right)
    default: return [.show(.message(instructions))]
    }
  }

  /// Moves a node or client to the other side and selects it. The clients near a node move with it.
  mutating func switchSide(of node: NodeID) -> [OverlayIntent] {
    guard let oldSide = sides[node] else { return [] }
    let name = roster.name(node)
    let clients = roster.ids.filter { roster.client($0)?.nearestNode == name }
    for id in [node] + clients { sides[id] = 1 - oldSide }
    // Mention the clients. Otherwise the learner would press their numbers too, and move them back.
    let clientsText = clients.isEmpty ? "" : " along with " + clients.map(roster.name).joined(separator: ", ")
    let message = "Moved \(name) \(oldSide == 0 ? "across" : "back")\(clientsText). Press Enter to partition."
    return [.highlight(node), .show(.message(message))]
  }

  private mutating func handleNumber(_ number: Int, among ids: [NodeID]) -> [OverlayIntent] {
    guard number <= roster.count else { return [] }
    // The previous digit turned out to start a longer number, so move that node back.
    if let previous = numberEntry.number, number >= 10, ids.contains(NodeID(previous - 1)) {
      _ = switchSide(of: NodeID(previous - 1))
    }
    numberEntry.number = number
    return ids.contains(NodeID(number - 1)) ? switchSide(of: NodeID(number - 1)) : []
  }

  private func confirm(replacing partition: [[NodeID]]) -> [OverlayIntent] {
    let groups = [1, 0].map { side in roster.ids.filter { sides[$0] == side } }
    if Set(groups.map { Set($0) }) == Set(partition.map { Set($0) }) {
      return [.close, .show(.message("The partition is unchanged."))]
    }
    guard !groups.contains(where: \.isEmpty) else {
      if !partition.isEmpty { return [.close, .run(SubmitCommand(.fault(.heal)))] }
      return [.show(.message("Each side needs at least one node. Press a number to move one across."))]
    }
    return [.close, .run(SubmitCommand(.fault(.partition(groups))))]
  }
}
