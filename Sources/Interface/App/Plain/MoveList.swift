import Engine
import Figures
import Lessons
import Sessions
import Stage

/// The legal moves as lines to type, which take the place of the action bar in plain mode.
struct MoveList {
  static let advice: StatusText = "Type the whole command. To list them, type moves."

  let play: PlayScreen
  /// How many moves of one kind to spell out.
  var limit = 6

  /// A line for each request, each kind of fault and each setting.
  var lines: [String] { lines(for: moves) + partition }

  /// An example of each request and each kind of fault, since free play has hundreds of moves.
  var overview: [String] {
    let moves = movesWithLinkChanges.filter { $0.command.kind != .set }
    let requests = groups(of: moves.filter { $0.sender != nil }) { String($0.key) }
    let featured = play.world.playground.featuredMoves
    let faults = moves.filter { $0.sender == nil }
    let featuredFirst = featured.flatMap { kind in faults.filter { $0.command.kind == kind } } + faults
    let reports = [PlainCommand.story, .why]
      .filter { play.controller.audience == .everyone || !$0.isHiddenInNodeView }
      .compactMap { $0.help(node: play.roster.names[0], isFreePlay: true) }
    let advice =
      play.controller.audience == .everyone
      ? "For more, name a node, a kind of move or both, as in moves \(play.roster.names[0]) cut. "
        + "You can also type settings or experiments."
      : "Type node-view off to see the other moves."
    return (requests.isEmpty ? [] : ["Requests (moves op lists them all):"] + requests.map(example))
      + ["Faults and repairs (help moves explains them):"] + lines(for: featuredFirst, limit: 1) + partition
      + ["Looking back:"] + reports.map { "- " + $0 } + [advice]
  }

  /// Returns the moves that match every word, each of which names a node, a client or a command.
  func lines(matching words: [String]) -> [String] {
    let names = play.roster.names + CommandText.commandNames
    if let word = words.first(where: { !names.contains($0) }) {
      return [unknownNameMessage("No node, client or kind of move named", word, among: names)]
    }
    let matches = movesWithLinkChanges.filter { Set(keywords(of: $0)).isSuperset(of: words) }
    let isOneKind = words.contains(where: CommandText.commandNames.contains)
    let limit: Int = if words.count > 1 { .max } else if isOneKind { 3 * limit } else { limit }
    let output = lines(for: matches, limit: limit) + (words.contains("partition") ? partition : [])
    guard !output.isEmpty else { return ["No such move is on offer now. Type help moves for more to type."] }
    guard groups(of: matches, by: kind).contains(where: { commands(of: $0).count > limit }), words != ["set"]
    else {
      return output
    }
    return output + [
      "For the rest, type moves \(words[0]) and then \(isOneKind ? "a node" : "a kind of move")."
    ]
  }

  private var moves: [Move] {
    guard play.takesMoves else { return [] }
    // The other nodes' moves would reveal which of them are down.
    return play.controller.audience == .everyone ? play.controller.legalMoves.all : play.offeredMoves
  }

  private var movesWithLinkChanges: [Move] {
    let moves = moves
    return moves + moves.flatMap(play.controller.legalMoves.linkChanges)
  }

  /// Returns a line for the requests that share a key, with the one that their menu would open on.
  private func example(among requests: [Move]) -> String {
    let move = play.controller.legalMoves.suggestion(among: requests) ?? requests[0]
    let rest = requests.count > 1 ? ", and \(requests.count - 1) more like it" : ""
    return "- \(move.label): \(play.commandText.print(move.command))\(rest)"
  }

  private var partition: [String] {
    guard play.takesMoves, play.controller.legalMoves.canPartition else { return [] }
    return ["- partition \(play.roster.names[0]) | rest, or any other split"]
  }

  private func keywords(of move: Move) -> [String] {
    let nodes: [NodeID] =
      switch move.subject {
      case .node(let id), .request(let id): [id]
      case .message(let name): [name.from, name.to]
      case .network, .setting: []
      }
    return nodes.map(play.roster.name) + [move.command.name]
  }

  private func lines(for moves: [Move], limit: Int? = nil) -> [String] {
    groups(of: moves, by: kind).map {
      "- " + describe($0, limit: limit ?? self.limit, isWholeList: limit == nil)
    }
  }

  private func groups(of moves: [Move], by kind: (Move) -> String) -> [[Move]] {
    let movesByKind = Dictionary(grouping: moves, by: kind)
    return moves.map(kind).uniqued().compactMap { movesByKind[$0] }
  }

  private func commands(of moves: [Move]) -> [String] {
    let printer = play.commandText
    return moves.map { printer.print($0.command) }.uniqued()
  }

  /// Returns what the moves on one line have in common.
  private func kind(of move: Move) -> String {
    switch move.subject {
    case .setting(let name): "set \(name)"
    case .request: move.label
    case .node, .message, .network: move.command.name
    }
  }

  private func describe(_ moves: [Move], limit: Int, isWholeList: Bool) -> String {
    let commands = commands(of: moves)
    if case .setting(let name) = moves[0].subject {
      let values = commands.map { String($0.trimmingPrefix("set \(name) ")) }
      let range = "from \(values[0]) to \(values[values.count - 1])"
      return "set \(name) VALUE: \(values.count > limit ? range : values.joined(separator: ", "))"
    }
    let advice = isWholeList ? " (type moves)" : ""
    let text = commands.limited(to: limit) { "and \($0) more\(advice)" }.joined(separator: ", ")
    guard case .request = moves[0].subject, !text.contains(moves[0].label.lowercased()) else { return text }
    return "\(text) (\(moves[0].label))"
  }
}
