import Engine
import Figures
import TUI

/// Places a few replicas side by side, with their values inside them and their clients below.
///
///     title
///         ┌───────────────────────┐         an arch: a link between replicas that aren't neighbors
///         │                       │         the arch gap, which also holds the quorums' labels
///     ┌ n1 ───┐   ┌ n2 ───┐   ┌ n3 ───┐
///     │ x: 1  │───│ x: 1  │───│ x: 0  │     the replicas
///     └───────┘   └───────┘   └───────┘
///         ▲                       ▲         the clients' arrows
///       alice                    bob        the clients, each in the slot below one replica
///     remark
///
/// The data is the figure's first table, with a row for each replica and a cell for each value. A `Party` is
/// a client. Its nearest replica is the one that it contacts first, and its target is the one it uses now.
struct ReplicaBoxesLayout {
  /// A replica or a client, and its area.
  struct Box {
    let card: Card
    let area: Rect

    var node: NodeID { card.node }
    var centerX: Int { area.middle.x }
  }

  /// The number of rows that each part gets.
  private struct Heights {
    var title = 0

    /// The space between the replicas and the link that arches over them.
    var archGap = 1

    /// The lines inside a replica's card.
    var lines: Int

    /// The space between the replicas and the clients.
    var arrows = 1
    var clients: Int
    var remark = 0

    /// A replica's lines and its two borders.
    var replica: Int { lines + 2 }

    /// All the parts, and one row for the arch.
    var total: Int { title + 1 + archGap + replica + arrows + clients + remark }

    /// Starts each part at its minimum, and then grows the parts in order of priority, up to `height` rows.
    /// The remark gets its rows even while there is none, so that the boxes hold still as it comes and goes.
    init(replicaCount: Int, cellCount: Int, hasClientCards: Bool, height: Int) {
      clients = hasClientCards ? 3 : 2
      lines = max(2, cellCount)
      // With more than three boxes, the title's row is the only place to name a lost message.
      let labelRows = replicaCount > 3 ? 1 : 0
      let priorities: [(part: WritableKeyPath<Heights, Int>, targetRows: Int)] = [
        (\.arrows, 2), (\.remark, 1), (\.title, labelRows), (\.lines, 3), (\.title, 1),
        (\.lines, cellCount + 1), (\.arrows, 3), (\.clients, 3), (\.remark, 2), (\.title, 2), (\.archGap, 2),
        (\.clients, 4), (\.arrows, 5), (\.archGap, 3), (\.remark, 3), (\.archGap, 4), (\.arrows, 7),
      ]
      for (part, targetRows) in priorities {
        let missingRows = targetRows - self[keyPath: part]
        let spareRows = height - total
        self[keyPath: part] += max(0, min(missingRows, spareRows))
      }
    }
  }

  let figure: ReplicaRows
  let table: ReplicaTable
  let area: Rect
  let hasTitle: Bool
  let remarkY: Int?

  /// The row of the links between replicas that aren't neighbors.
  let archY: Int

  /// The row for each replica's arches, if sharing `archY` would join the sides of a partition. With
  /// n1 and n3 cut off from n2 and n4, for example, the two arches would merge into one wire.
  private(set) var separateArchRows: [NodeID: Int] = [:]

  /// From left to right.
  private(set) var replicas: [Box] = []
  private(set) var clients: [Box] = []

  /// Whether the clients are drawn as cards, as opposed to chips with a caption.
  let hasClientCards: Bool

  // Widths, in columns.
  private static let maxWidthPerReplica = 62
  private static let minBoxWidth = 8
  private static let minClientCardWidth = 14

  /// A border and a space on each side of a box's text.
  private static let boxPadding = 4

  /// Fails if the figure doesn't fit in this arrangement.
  init?(_ figure: ReplicaRows, in rect: Rect, scene: Scene) {
    guard let table = figure.tables.first, table.rows.count > 1,
      figure.clients.count <= table.rows.count
    else { return nil }
    let count = table.rows.count
    let cellCount = table.rows.map { $0.cells.count { $0 != nil } }.max() ?? 0
    // Leave a column on each side for the quorums' outlines.
    let rowWidth = min(rect.width - 2, Self.maxWidthPerReplica * count)
    let width = Self.boxWidth(count: count, rowWidth: rowWidth)
    hasClientCards = width >= Self.minClientCardWidth
    let heights = Heights(
      replicaCount: count, cellCount: max(1, cellCount), hasClientCards: hasClientCards, height: rect.height)
    let nodes = table.rows.map(\.card.node) + figure.clients.map(\.card.node)
    let textWidth = width - Self.boxPadding
    // Up to four boxes may be narrow. More than that must be wide enough for their clients to have cards.
    let isWideEnough = width >= (count <= 4 ? Self.minBoxWidth : Self.minClientCardWidth)
    guard heights.total <= rect.height, isWideEnough,
      nodes.allSatisfy({ scene.roster.name($0).columns <= textWidth }),
      let cards = ReplicaBoxText(table: table, width: textWidth, lineCount: heights.lines).cards
    else { return nil }

    let pitch = (rowWidth - width) / (count - 1)
    let x = rect.x + (rect.width - rowWidth) / 2
    self.figure = figure
    self.table = table
    area = Rect(
      x: x - 1, y: rect.y + (rect.height - heights.total) / 2, width: rowWidth + 2, height: heights.total)
    hasTitle = heights.title > 0
    remarkY = heights.remark > 0 ? area.maxY - 1 : nil
    archY = area.y + heights.title
    let y = archY + 1 + heights.archGap
    replicas = cards.sorted { $0.node < $1.node }.enumerated().map { index, card in
      Box(card: card, area: Rect(x: x + index * pitch, y: y, width: width, height: heights.replica))
    }
    placeClients(y: y + heights.replica + heights.arrows, height: heights.clients, roster: scene.roster)
    guard separateArches(in: scene) else { return nil }
  }

  private static func boxWidth(count: Int, rowWidth: Int) -> Int {
    let preferredWidth = max(30, rowWidth / 5)
    // A third of each replica's share of the row is for the link to its neighbor.
    let gap = max(4, rowWidth / (3 * count))
    let widthForBoxes = rowWidth - (count - 1) * gap
    return min(preferredWidth, widthForBoxes / count)
  }

  /// The space below the last replica that has no client, for the table's tree of versions.
  var versionTreeArea: Rect? {
    func hasNoClient(_ replica: Box) -> Bool { !clients.contains { $0.area.x == replica.area.x } }
    guard let bottom = clients.first?.area.maxY, let above = replicas.last(where: hasNoClient)?.area
    else { return nil }
    let maxHeight = 3
    let height = min(maxHeight, bottom - above.maxY)
    return Rect(x: above.x, y: bottom - height, width: above.width + 1, height: height)
  }

  /// Returns the index of the replica that a client sends its requests to.
  func targetIndex(of party: ReplicaRows.Party, in roster: Roster) -> Int? {
    let target = party.target ?? roster.nearestNode(to: party.card.node)
    return replicas.firstIndex { $0.node == target }
  }

  /// Returns the start, the first bend and the end of the wire from a client to a replica. A wire to another
  /// slot attaches off-center, so that it doesn't merge with the straight wire of the client in that slot.
  func corners(from client: Box, to replica: Box) -> [Point] {
    let direction = (replica.centerX - client.centerX).signum()
    let cornerMargin = 2
    let offset = direction * (client.area.width / 2 - cornerMargin)
    let start = Point(client.centerX + (hasClientCards ? offset : 0), client.area.y - 1)
    let end = Point(replica.centerX - offset, replica.area.maxY)
    // Each client's wire runs sideways in a different row, as long as there are enough rows.
    let clientIndex = clients.firstIndex { $0.node == client.node } ?? 0
    let rowCount = max(1, start.y - end.y)
    return [start, Point(start.x, start.y - clientIndex % rowCount), end]
  }

  /// Gives each side of a partition its own row for arches, above the replicas or else below them. Returns
  /// false if there aren't enough rows.
  private mutating func separateArches(in scene: Scene) -> Bool {
    // Each side is a list of indices into `replicas`, in ascending order.
    let sides = scene.sides.map { side in replicas.indices.filter { side.contains(replicas[$0].node) } }
    func needsArch(_ side: [Int]) -> Bool {
      guard let leftmost = side.first, let rightmost = side.last else { return false }
      return rightmost - leftmost > 1
    }
    let arched = sides.filter(needsArch).sorted { $0[0] < $1[0] }
    guard arched.count > 1 else { return true }
    // In order of preference: the arch gap except its last row, the title's rows going up, and then below.
    let archRows = Array(archY..<replicas[0].area.y - 1)
    let titleRows = Array((area.y..<archY).reversed())
    let rows: [Int] = archRows + titleRows + freeRowsBelowReplicas(in: scene.roster)
    for (side, y) in zip(arched, rows) {
      for index in side { separateArchRows[replicas[index].node] = y }
    }
    return arched.count <= rows.count
  }

  /// Returns the rows between the replicas' arrowheads and the clients that no client's wire runs along.
  private func freeRowsBelowReplicas(in roster: Roster) -> [Int] {
    let wireRows = figure.clients.compactMap { party -> Int? in
      guard let client = clients.first(where: { $0.node == party.card.node }),
        let target = targetIndex(of: party, in: roster), replicas[target].centerX != client.centerX
      else { return nil }
      let bend = corners(from: client, to: replicas[target])[1]
      return bend.y
    }
    let bottom = clients.first?.area.y ?? remarkY ?? area.maxY
    return (replicas[0].area.maxY..<bottom).dropFirst().filter { !wireRows.contains($0) }
  }

  /// Puts each client below its nearest replica, or as close to it as the others allow. A client doesn't move
  /// when it sends a request to a different replica.
  private mutating func placeClients(y: Int, height: Int, roster: Roster) {
    let preferences = figure.clients.map { party in
      let home = replicas.firstIndex { $0.node == roster.nearestNode(to: party.card.node) }
      return (card: party.cardWithVerdict, slot: home ?? replicas.count / 2)
    }
    .sorted { ($0.slot, $0.card.node) < ($1.slot, $1.card.node) }
    var nextSlot = 0
    for (index, preference) in preferences.enumerated() {
      // Leave a slot for each later client. If two prefer the last of three slots, the first gets the middle.
      let unplacedCount = preferences.count - index
      let lastPossibleSlot = replicas.count - unplacedCount
      let slot = max(nextSlot, min(preference.slot, lastPossibleSlot))
      let above = replicas[slot].area
      clients.append(
        Box(card: preference.card, area: Rect(x: above.x, y: y, width: above.width, height: height)))
      nextSlot = slot + 1
    }
  }
}

/// Turns a table's cells into lines for the replicas' cards, in the fullest format that fits every replica.
private struct ReplicaBoxText {
  /// One way to word a cell. In `x: 1 v2`, the name is `x`, the caption is `1` and the note is `v2`.
  private struct Format {
    var hasName = true
    var hasNote = false

    /// Which of a caption's wordings to use, counting from the longest.
    var wordingIndex = 0
  }

  let table: ReplicaTable
  let width: Int
  let lineCount: Int

  private static let maxBarWidth = 20

  /// In a scaled bar narrower than this, people would count the marks and get the wrong number.
  private static let minScaledBarWidth = 4

  private var names: [Caption] { if case .named(let names, _) = table.columns { names } else { [] } }

  /// The replicas' cards, or nil if their cells don't fit.
  var cards: [Card]? {
    var formats = [
      Format(hasNote: true), Format(hasName: false, hasNote: true), Format(), Format(hasName: false),
      Format(wordingIndex: 1), Format(wordingIndex: 2), Format(hasName: false, wordingIndex: 2),
    ]
    // If all the columns have the same name, it can be dropped or become a heading. Notes appear only when
    // there are several columns.
    let needsNames = names.contains { $0 != names[0] }
    if needsNames { formats.removeAll { !$0.hasName } }
    if names.count < 2 { formats.removeAll(where: \.hasNote) }
    let format = formats.first { format in
      table.rows.allSatisfy { values(of: $0, format).allSatisfy { $0.text.columns <= width } }
    }
    return format.map { format in table.rows.map { card(for: $0, format) } }
  }

  private func values(of row: ReplicaTable.Row, _ format: Format) -> [Caption] {
    zip(names, row.cells).compactMap { name, cell in
      guard let cell else { return nil }
      let wordings = cell.caption.wordings
      let nameText = format.wordingIndex == 0 ? name.text : name.shortText
      let separator = cell.caption.chip == nil ? ": " : " "
      let prefix = format.hasName ? nameText + separator : ""
      let suffix = format.hasNote && !cell.note.isEmpty ? " \(cell.note)" : ""
      let state = cell.caption.state == .normal ? .strong : cell.caption.state
      return Caption(prefix + wordings[min(format.wordingIndex, wordings.count - 1)] + suffix, state: state)
        .showing(all: cell.caption.chips)
    }
  }

  /// Returns a line for each of a row's cells. A cell may have a bar, which shows its content as runs of
  /// marks (segments). The table's bars start in one column, and shrink by the same factor to fit.
  private func valueLines(of row: ReplicaTable.Row, _ format: Format) -> [Card.Line] {
    func entries(of row: ReplicaTable.Row) -> [(caption: Caption, cell: ReplicaTable.Cell)] {
      zip(values(of: row, format), row.cells.compactMap(\.self)).map { (caption: $0, cell: $1) }
    }
    let entriesWithBars = table.rows.flatMap(entries).filter { !$0.cell.bar.isEmpty }
    let textWidth = entriesWithBars.map(\.caption.text.columns).max() ?? 0
    let longestBar = entriesWithBars.map { $0.cell.bar.map(\.count).reduce(0, +) }.max() ?? 0
    let room = min(Self.maxBarWidth, width - textWidth - 1)
    let needsScaling = longestBar > room
    if needsScaling, room < Self.minScaledBarWidth { return values(of: row, format).map { Card.Line($0) } }
    return entries(of: row).map { caption, cell in
      let segments = cell.bar.filter { $0.count > 0 }
      guard !segments.isEmpty, room >= segments.count else { return Card.Line(caption) }
      // Every segment keeps at least one mark, since the shortest is usually the one that shows a problem.
      let counts: [Int] = segments.map { needsScaling ? max(1, $0.count * room / longestBar) : $0.count }
      let marks = zip(segments, counts).flatMap { segment, count in
        Array(repeating: segment.mark, count: count)
      }
      return Card.Line(
        caption.map { $0.padded(to: textWidth) }, gauge: .marks(Array(marks.suffix(room)), text: ""))
    }
  }

  private func card(for row: ReplicaTable.Row, _ format: Format) -> Card {
    var lines = valueLines(of: row, format)
    if lines.isEmpty { lines = [Card.Line("no data yet", or: "empty", state: .muted)] }
    if let remark = row.remark {
      // Drop the leading arrow, which only makes sense in a table, where it points at the row's last cell.
      let wordings = remark.wordings.map { wording in wording.drop { "◄ ".contains($0) } }
      if let text = wordings.first(where: { $0.count <= width }), !text.isEmpty {
        lines.append(Card.Line(Caption(String(text), state: remark.state).showing(all: remark.chips)))
      }
    }
    let maxCellCount = table.length
    let headingAndSpareLine = 2
    let hasRoomForHeading = maxCellCount + headingAndSpareLine <= lineCount
    if !format.hasName, hasRoomForHeading, let name = names.first {
      lines.insert(Card.Line(name.text, state: .muted), at: 0)
    }
    // The first line of the row's own card is the replica's role, such as "leader".
    var role = row.card.lines.first?.caption
    if role?.state == .normal {
      role?.state = .muted
    } else if let unusualRole = role {
      // A role is normally the tag in the card's border, which is omitted if it doesn't fit. An unusual role
      // must be seen, so it gets a line after the values.
      let preferredIndex = max(row.cells.count, lineCount - 1)
      lines.insert(Card.Line(unusualRole), at: min(lines.count, preferredIndex))
      role = nil
    }
    return Card(
      row.card.node, tag: role, lines.filter { $0.caption.wording(fitting: width) != nil },
      state: row.card.state)
  }
}
