import Engine
import Figures
import TUI

/// Draws the table beside a ring: a row for each member, followed by a legend and the remark.
///
///     title
///     n1  role ▇▇▇▇░░ 120  captions     the listed members: a name, a bar of stored keys and the card's text
///     n2  role ▇▇▇     60
///     Not on the ring: n3 n4            the idle servers, which have nothing to show
///     • = 5 keys                        the legend for the marks on the ring
///     version tree
///     remark
///
/// A member is a server or a client. It's listed if it's on the ring, has a `share` (a count of stored keys)
/// or has text on its card. If the figure follows one key (`namedKey`), the version tree shows how that key's
/// versions descend from each other. The remark says what's happening.
///
/// The parts below the members get their rows first. In the rest, the members are double-spaced,
/// single-spaced or wrapped into several columns, whichever fits first.
struct RingTable {
  /// How the table uses its height.
  private struct Spacing {
    let idleRows: Int
    let treeRows: Int

    /// The screen rows from one member to the next.
    let pitch: Int
    let membersPerColumn: Int
    let topMargin: Int

    /// Whether a blank row fits between the servers and the clients.
    let hasSpareRow: Bool

    init(in rect: Rect, listedCount: Int, idleCount: Int, wantsTree: Bool, hasLegend: Bool) {
      // Estimate the width of the list of idle servers.
      let labelWidth = 15
      let widthPerName = 4
      let idleWidth = labelWidth + idleCount * widthPerName
      idleRows = idleCount == 0 ? 0 : idleWidth / rect.width + 1
      let titleAndBlankRow = 2
      let rowsForTree: Int = rect.height - listedCount - titleAndBlankRow - RingTable.remarkHeight
      treeRows = wantsTree && rowsForTree >= 0 ? RingTable.versionTreeHeight : 0
      // If the tree is short of room, it takes the blank row above the remark and one of the remark's rows.
      let borrowedRows = treeRows > 0 && rowsForTree < treeRows ? 2 : 0
      let legendRows = hasLegend ? 1 : 0
      let rowsBelowMembers: Int = idleRows + legendRows + treeRows + RingTable.remarkHeight
      let rowsForMembers: Int = rect.height - titleAndBlankRow - rowsBelowMembers + borrowedRows
      // Double-space the members only if that still leaves a few blank rows.
      let minBlankRows = 3
      let doubleSpacedHeight = 2 * listedCount + minBlankRows
      pitch = rowsForMembers >= doubleSpacedHeight ? 2 : 1
      // Before wrapping into another column, the members also take the blank row above the remark.
      membersPerColumn = min(listedCount, max(1, rowsForMembers + 1))
      let gapBelowTitle = pitch - 1
      let unusedRows: Int = rowsForMembers - pitch * membersPerColumn - gapBelowTitle
      topMargin = max(0, unusedRows / 2)
      hasSpareRow = rowsForMembers > pitch * listedCount
    }
  }

  let figure: RingFigure
  let title: Caption
  let remark: Caption?

  /// The rows that are kept for the remark, so that the table doesn't jump when it changes.
  private static let remarkHeight = 2

  /// The rows that are kept for the tree of the named key's versions.
  private static let versionTreeHeight = 3

  func draw(on board: inout Board, in rect: Rect) {
    guard !rect.isEmpty else { return }
    let roster = board.scene.roster
    let placed = figure.placement.nodes
    func hasRow(_ member: RingFigure.Member) -> Bool {
      // A named key's clients have rows before their first requests, which would otherwise move the others.
      // A chart of the keys on each server has nothing to say about them.
      if figure.namedKey != nil, figure.keys.isEmpty, roster.isClient(member.card.node) { return true }
      return placed.contains(member.card.node) || member.share != nil || !member.card.lines.isEmpty
    }
    let listed = figure.members.filter(hasRow)
    let idle = figure.members.filter { !hasRow($0) && !roster.isClient($0.card.node) }
    let servers = listed.filter { !roster.isClient($0.card.node) }
    let scale = figure.keysPerMark(in: rect)
    let legend = RingFigure.Key.Status.legend(
      of: figure.keys.map(\.status), scale: scale ?? 1, theme: board.theme)
    let hasKeyMarks = scale != nil && !figure.keys.isEmpty
    let hasLegend = hasKeyMarks && legend.columns <= rect.width
    let spacing = Spacing(
      in: rect, listedCount: listed.count, idleCount: idle.count, wantsTree: figure.namedKey != nil,
      hasLegend: hasKeyMarks)
    let pitch = spacing.pitch

    var y = rect.y + spacing.topMargin
    board.label(title.with(.strong), at: [Spot(rect.x, y, width: rect.width)])
    y += pitch
    let top = y
    var footprints: [Footprint] = []
    // Clients are set apart if there's room, because the title isn't about them.
    let clients = listed.filter { roster.isClient($0.card.node) }
    let groups = !clients.isEmpty && spacing.hasSpareRow ? [servers, clients] : [listed]
    for group in groups {
      if y > top { y += 1 }
      let height = min(spacing.membersPerColumn, group.count)
      footprints += drawRows(
        group, pitch: pitch, on: &board, in: Rect(x: rect.x, y: y, width: rect.width, height: height))
      y += pitch * height
    }
    drawIdle(idle, on: &board, in: Rect(x: rect.x, y: y, width: rect.width, height: spacing.idleRows))
    y += spacing.idleRows
    if hasLegend, y < rect.maxY { y = board.write(legend, at: Point(rect.x, y)).maxY }
    board.draw(lit: true) { board in
      for (index, row) in figure.versionTree.prefix(spacing.treeRows).enumerated() {
        board.label(row, at: [Spot(rect.x + 1, y + index, width: rect.width - 1)], within: rect)
      }
    }
    y += spacing.treeRows
    if y + Self.remarkHeight < rect.maxY { y += 1 }
    drawRemark(on: &board, in: Rect(x: rect.x, y: y, width: rect.width, height: rect.maxY - y))
    board.markPartition(in: rect, footprints: footprints + board.cardFootprints, allowsWalls: false)
    // Keep the ring's labels out of the table, where they'd seem to describe a row.
    board.reserve(Rect(x: rect.x, y: top, width: rect.width, height: y - top))
  }

  /// Draws the members in columns of `rect.height` each, skipping any whose name doesn't fit. Returns the
  /// areas to tint if a partition cuts them off.
  private func drawRows(_ members: [RingFigure.Member], pitch: Int, on board: inout Board, in rect: Rect)
    -> [Footprint]
  {
    guard !rect.isEmpty else { return [] }
    var footprints: [Footprint] = []
    let columnCount = (members.count + rect.height - 1) / rect.height
    let width = rect.width / columnCount
    let columnGap = columnCount > 1 ? 1 : 0
    let roster = board.scene.roster
    for (index, member) in members.enumerated() {
      let view = CardView(member.card, on: board)
      guard view.chipWidth <= width else { continue }
      let (column, line) = index.quotientAndRemainder(dividingBy: rect.height)
      let point = Point(rect.x + column * width, rect.y + line * pitch)
      // The text lines up among the servers, and separately among the clients.
      let peers = members.map(\.card.node).filter { roster.isClient($0) == roster.isClient(member.card.node) }
      let paddingAndGap = 3
      let indent = (peers.map { roster.name($0).columns }.max() ?? 0) + paddingAndGap
      view.drawChip(on: &board, at: point)
      let spans = spans(of: member, width: width - indent - columnGap, on: board)
      let row = Rect(x: point.x + indent, y: point.y, width: spans.columns, height: 1)
      board.draw(partOf: member.card.node) { $0.write(spans, at: row.origin) }
      if member.share != nil { board.offer(.part, labeled: ["keys"], of: member.card.node, at: row) }
      let band = Rect(Size(width, 1), at: point)
      let freeWidth = band.maxX - row.maxX
      let spots = freeWidth >= Partition.tagWidth ? [Spot(row.maxX + 1, row.y, width: freeWidth - 1)] : []
      footprints.append(Footprint(member.card.node, band, tagSpots: spots))
    }
    return footprints
  }

  /// Returns what follows a member's name: its role, its bar and its captions, as far as they fit.
  private func spans(of member: RingFigure.Member, width: Int, on board: borrowing Board) -> [Span] {
    let theme = board.theme
    var spans: [Span] = []
    if let role = member.role {
      let roleWidth = figure.members.compactMap(\.role?.shortText.columns).max() ?? 0
      let text = role.shortText.padded(to: roleWidth + 1)
      if width >= 2 * roleWidth { spans.append(Span(text, theme.style(role.state))) }
    }
    let minWidthForShare = 4
    let minWidthForCaptions = 24
    if let share = member.share, width >= minWidthForShare {
      let reservedForCaptions = width >= minWidthForCaptions ? 9 : 0
      spans += bar(of: share, node: member.card.node, width: width - reservedForCaptions, theme: theme)
    }
    let captions = CardView(member.card, on: board).rows.map(\.caption)
    return spans + fit(captions, in: width - spans.columns, theme: theme)
  }

  /// Takes as many captions as fit in their shortest wordings, and then lengthens them with any room left.
  private func fit(_ captions: [Caption], in width: Int, theme: Theme) -> [Span] {
    let separator = "  "
    var spare = width
    var shown: [Caption] = []
    for caption in captions {
      let needed = caption.shortText.columns + (shown.isEmpty ? 0 : separator.columns)
      guard needed <= spare else { break }
      spare -= needed
      shown.append(caption)
    }
    var spans: [Span] = []
    for (index, caption) in shown.enumerated() {
      let text = caption.wording(fitting: caption.shortText.columns + spare) ?? caption.shortText
      spare -= text.columns - caption.shortText.columns
      spans += theme.spans(of: (index > 0 ? separator : "") + text, from: caption)
    }
    return spans
  }

  /// Returns a bar and the number of keys, in `width` columns. The keys that have to move away are shaded.
  private func bar(of share: RingFigure.Share, node: NodeID, width: Int, theme: Theme) -> [Span] {
    let largestShare = figure.members.compactMap(\.share?.total).max() ?? 0
    // A full bar stands for twice what each node would store if one more joined: 60 for 120 keys on 3 nodes.
    // If some node has more than that, its bar is the full one.
    let twiceFairShare: Int = 2 * figure.keys.count / max(2, figure.placement.nodes.count + 1)
    let fullScale = max(1, largestShare, twiceFairShare)
    let numberWidth = 5
    let barWidth = max(0, width - numberWidth)
    // Round up, so that even one key shows.
    func cells(_ count: Int) -> Int { (count * barWidth + fullScale - 1) / fullScale }
    let owned = cells(share.total - share.leaving)
    let stored = cells(share.total)
    let number = String(share.total)
    let padding = max(0, width - stored - number.count - 1)
    return [
      Span(String(repeating: "▇", count: owned), theme.style(.identity(node.index))),
      Span(String(repeating: "░", count: stored - owned), theme.style(Role.waiting)),
      Span(String(repeating: " ", count: padding) + number + (number.count < width ? " " : "")),
    ]
  }

  /// Lists the nodes that have no place on the ring and store nothing.
  private func drawIdle(_ members: [RingFigure.Member], on board: inout Board, in rect: Rect) {
    guard !members.isEmpty else { return }
    let label = Caption("Not on the ring:", or: "Idle:", "", state: .muted)
    var point = Point(board.write(label, at: Point(rect.x, rect.y), width: rect.width - 4).maxX + 1, rect.y)
    for member in members {
      let view = CardView(Card(member.card.node, state: .muted), on: board)
      if point.x + view.chipWidth > rect.maxX { point = Point(rect.x, point.y + 1) }
      point.x = view.drawChip(on: &board, at: point).maxX + 1
    }
    // Keep other marks out of the list, where it would be unclear which name they belong to.
    board.reserve(rect)
  }

  private func drawRemark(on board: inout Board, in rect: Rect) {
    guard let remark else { return }
    let rows = remark.wordings.map { TextFlow($0, width: rect.width).lines }.first { $0.count <= rect.height }
    for (index, row) in (rows ?? []).enumerated() {
      board.write(row.text, remark.state, at: Point(rect.x, rect.y + index))
    }
  }
}
