import Engine
import Figures

extension CRDT: Illustrated {
  static func diagram(of run: Simulation<CRDT>) -> Diagram {
    let type = run.system.type
    let replicas = run.replicas
    // A replica that was down when the type changed still has the old type on its disk.
    let disks = replicas.map { $0.process?.disk ?? $0.disk }
      .map { $0?.generation == run.system.generation ? $0 : nil }
    let empty = State(type, replicas: replicas.count)
    let states = disks.map { $0?.visibleState ?? empty }
    let accepted = acceptedLikes(in: run)
    let likes = accepted.reduce(0, +)
    let merged = type == .counter ? .counter(likes) : states.reduce(into: empty) { $0.merge($1) }
    let parts = merged.parts(in: run.roster).suffix(type.isSet ? 3 : .max)
    // Merging can't bring back a like that no disk has, so totals are compared with what was accepted.
    let isCurrent = { (state: State) in type.isSet ? state == merged : state.value == .int(likes) }
    let rows = zip(replicas, states).map { replica, state in
      let own = state.parts(in: run.roster)
      let cells = parts.map { part in own.first { $0.name == part.name }?.cell(comparedWith: part) }
      let remark = state.remark(comparedWith: merged)
      let isRight = state == merged && isCurrent(state)
      let text = state.value == .list([]) ? "empty" : state.value.unquotedText
      var brief = text
      if case .list(let items) = state.value, items.count > 1 { brief = counted(items.count, "item") }
      var total = ReplicaTable.Cell(
        Caption(text, or: text, brief, state: isRight ? .good : remark?.state ?? .bad), isSettled: isRight
      )
      if case .counter(let count) = state { total.bar = State.Part.bar(count, of: likes) }
      return ReplicaTable.Row(
        Card(replica.id, [Card.Line(type.title.shortText)]), cells: [total] + cells, remark: remark)
    }
    let names = [Caption(type.isSet ? "cart" : "total")] + parts.map(\.name)
    var table = ReplicaTable(type.title, columns: .named(names, focus: 0), rows: rows)
    if type == .counter { table.linkRemarks = repetitions(of: accepted, in: run) }
    let count = states.count(where: isCurrent)
    table.remark = remark(about: rows, merged: merged, likes: likes, in: run)
    let label = type.isSet ? "replicas are fully merged" : "replicas have the right total"
    let convergence = Headline(count, ofReplicas: states.count, label, in: run)
    let ending = type == .pnCounter ? ", net of unlikes" : " accepted"
    let truth = Headline(count: likes, "like" + ending, plural: "likes" + ending)
    var clients = RecentRequests(run).clients(omitting: { isLeftOver($0, in: run) })
    // A replica always answers at once, so the latency says nothing.
    for index in clients.indices { clients[index].card.lines = Array(clients[index].card.lines.prefix(1)) }
    let captions = MessageCaptions { view in
      guard case .update(let update) = message(in: view) else { return nil }
      return type.isSet ? "update" : Caption("update \(update)", or: update.description)
    }
    return Diagram(
      headlines: type.isSet ? [convergence] : [convergence, truth],
      ReplicaRows([table], clients: clients, prefersBoxes: true), ruler(of: run), messages: captions)
  }

  /// Returns whether a finished request was about the counter while the cart is shown, or the reverse.
  private static func isLeftOver(_ operation: Operation, in run: Simulation<CRDT>) -> Bool {
    guard operation.isAcknowledged, let request = Request(words: operation.words) else { return false }
    guard case .read = request else { return !offers(request, from: operation.client, in: run) }
    if case .int? = operation.output { return run.system.type.isSet }
    return !run.system.type.isSet
  }

  /// Returns a space-time diagram of the recent requests, and of the updates that spread them or were lost.
  private static func ruler(of run: Simulation<CRDT>) -> TimeRuler {
    let changes = run.latestOperations.filter { $0.effect != .read && $0.isAcknowledged }
    let lanes = run.replicas.map { replica in
      var lane = TimeRuler.Lane(Card(replica.id))
      lane.marks = changes.filter { $0.node == replica.id }.map { change in
        let label = Caption(change.words.map(\.text).joined(separator: " "), or: change.kind)
        return TimeRuler.Mark(.write, at: change.invoked, label)
      }
      return lane
    }
    var ruler = TimeRuler(accompanying: run, length: .seconds(5), lanes: lanes)
    ruler.arrows = run.transits(since: ruler.windows[0].lowerBound, inLast: 240).filter { transit in
      guard case .update = run.content(of: transit)?.message, let ending = transit.ending else {
        return false
      }
      // Most updates change nothing, and would bury the rest. A replica takes a note when its value changes.
      return transit.outcome == .lost
        || ending.index + 1 < run.traceCount && run.traceKind(ending.index + 1) == .note
    }.map { TimeRuler.Arrow($0) }
    return ruler
  }

  private static func remark(
    about rows: [ReplicaTable.Row], merged: State, likes: Int, in run: Simulation<CRDT>
  )
    -> Caption
  {
    if let wrong = rows.first(where: { $0.remark?.state == .bad }) {
      let name = run.roster.name(wrong.card.node)
      return Caption(
        "\(name) got the same update twice and added it twice: adding isn't idempotent",
        or: "\(name) counted an update twice", state: .bad)
    }
    if case .int(let total) = merged.value, total != likes {
      return Caption(
        "A replica lost data, so merging gives \(total) instead of \(likes)", or: "A replica lost data",
        state: .bad)
    }
    // A replica takes an item whatever the type, and keeps it in a cart that a counter's picture lacks.
    if !run.system.type.isSet,
      let cart = run.replicas.compactMap(\.process?.disk.set.value).first(where: { $0 != .list([]) })
    {
      return Caption(
        "The cart has \(cart.unquotedText), but a counter shows only likes",
        or: "A counter doesn't show the cart", state: .waiting)
    }
    guard run.system.type != .counter, rows.contains(where: { $0.remark != nil }) else {
      return run.system.type.mergeRule
    }
    return Caption(
      "The replicas differ until they've merged each other's states", or: "Not merged yet",
      state: .waiting)
  }

  /// Marks the links that have repeated some of a plain counter's likes.
  ///
  /// - Parameter likes: The likes that each replica accepted from its clients.
  private static func repetitions(of likes: [Int], in run: Simulation<CRDT>) -> [LinkRemark] {
    let note = Caption("+1 arrived twice", or: "+1 twice", "twice", state: .bad)
    return run.replicas.flatMap { replica in
      likes.indices.filter { replica.process?.reportedLikes[NodeID($0)] ?? 0 > likes[$0] }
        .map { LinkRemark(note, from: NodeID($0), to: replica.id) }
    }
  }
}

extension CRDT.DataType {
  fileprivate var title: Caption {
    switch self {
    case .counter: Caption("Plain counter (not a CRDT)", or: "Counter")
    case .gCounter: Caption("G-Counter CRDT", or: "G-Counter")
    case .pnCounter: Caption("PN-Counter CRDT", or: "PN-Counter")
    case .lwwSet: Caption("Last-write-wins set CRDT", or: "LWW-Set")
    case .orSet: Caption("Observed-remove set CRDT", or: "OR-Set")
    }
  }

  fileprivate var mergeRule: Caption {
    switch self {
    case .counter:
      Caption("Each replica adds every update it receives to its total", or: "Merge: add", state: .muted)
    case .gCounter, .pnCounter:
      Caption("CRDT merge: keep the maximum of each replica's count", or: "Merge: maximum", state: .muted)
    case .lwwSet:
      Caption("CRDT merge: keep each item's latest change", or: "Merge: latest wins", state: .muted)
    case .orSet:
      Caption("CRDT merge: the union of the tags and of the tombstones", or: "Merge: union", state: .muted)
    }
  }
}

extension CRDT.State {
  /// A piece of the state that's merged on its own: one replica's count, one item or one tag.
  fileprivate struct Part: Equatable {
    let name: Caption
    let content: Caption

    /// How many increments and decrements a count stands for.
    var increments = 0
    var decrements = 0

    /// Returns a mark for each of `count` likes, followed by those that it has too few or too many.
    static func bar(_ count: Int, of expected: Int, symbol: Character = "■") -> [ReplicaTable.Segment] {
      [
        ReplicaTable.Segment(min(count, expected), Mark(.normal, symbol: symbol)),
        ReplicaTable.Segment(expected - count, Mark(.waiting, symbol: "□")),
        ReplicaTable.Segment(count - expected, Mark(.bad, symbol: symbol)),
      ]
    }

    /// - Parameter merged: The same part of the state that every replica should end up with.
    func cell(comparedWith merged: Part) -> ReplicaTable.Cell {
      let isCurrent = self == merged
      var cell = ReplicaTable.Cell(content.with(isCurrent ? content.state : .waiting), isSettled: isCurrent)
      if merged.increments + merged.decrements > 0 {
        cell.bar =
          Self.bar(increments, of: merged.increments)
          + Self.bar(decrements, of: merged.decrements, symbol: "×")
      }
      return cell
    }
  }

  fileprivate func parts(in roster: Roster) -> [Part] {
    func count(at index: Int, _ text: String, increments: Int, decrements: Int = 0) -> Part {
      let node = roster.nodes[index]
      return Part(
        name: Caption("via \(node)", or: node), content: Caption(text), increments: increments,
        decrements: decrements)
    }
    switch self {
    case .counter: return []
    case .gCounter(let counter):
      return counter.counts.enumerated().map { count(at: $0, "\($1)", increments: $1) }
    case .pnCounter(let counter):
      return zip(counter.increments.counts, counter.decrements.counts).enumerated().map { index, counts in
        let (up, down) = counts
        return count(at: index, down == 0 ? "+\(up)" : "+\(up) -\(down)", increments: up, decrements: down)
      }
    case .lwwSet(let set):
      return set.changes.map { change in
        let verb = change.isPresent ? "added" : "removed"
        return Part(
          name: Caption(change.item),
          content: Caption("\(verb) @\(abbreviated(change.time - .zero))", or: verb))
      }
    case .orSet(let set):
      return set.additions.sorted { ($0.tag.number, $0.tag.node) < ($1.tag.number, $1.tag.node) }.map {
        addition in
        let tag = "\(roster.name(addition.tag.node))#\(addition.tag.number)"
        return Part(
          name: Caption("\(addition.item) \(tag)"),
          content: addition.isRemoved
            ? Caption("× tombstone", or: "× tombstone", "×", state: .muted)
            : Caption("■ added", or: "■ added", "■"))
      }
    }
  }

  /// Says how this state differs from the one that every replica should end up with.
  fileprivate func remark(comparedWith merged: CRDT.State) -> Caption? {
    guard self != merged else { return nil }
    guard case .counter(let count) = self, case .counter(let likes) = merged else {
      return Caption("hasn't merged yet", or: "not merged yet", "behind", state: .waiting)
    }
    return count > likes
      ? Caption("\(count - likes) too many: counted twice", or: "\(count - likes) too many", state: .bad)
      : Caption("missing \(likes - count)", state: .waiting)
  }
}
