import Figures
import TUI

/// Chooses which of a table's columns are visible, how wide they are and how their cells are worded.
///
/// A table has either named columns, such as keys, or the positions of a log. Either way, the text gets
/// shorter until enough columns fit. A long log also scrolls:
///
///     4   5   6     7   8
///     d   e   f   ┃ g           ┃ is the commit line
///     d ┃ x   y                 this log forks (diverges from the committed entries) at 5
///
/// A slot is the room for one entry. The slots on the right may stay empty, to leave room for remarks.
///
/// A cell has several wordings, from long to short, and a format is a choice of wording and padding. A cell
/// is unsettled if it's uncommitted or out of date. An index counts a row's cells from 0, while a position
/// counts from the start of the whole log: above, if index 0 is position 4, the fork is at index 1.
struct TableColumns {
  /// A visible column.
  struct Column {
    /// The index into a row's cells. A log also shows the empty positions after its end.
    let index: Int
    let x: Int
    let width: Int
    let heading: String

    var maxX: Int { x + width }

    /// Returns the part of a row that's in this column.
    func rect(in row: Rect) -> Rect { Rect(x: x, y: row.y, width: width, height: row.height) }
  }

  private(set) var visible: [Column] = []

  /// Which of a cell's wordings to use, counting from the longest.
  private(set) var wordingIndex = 0

  /// The blank columns on each side of a cell's text.
  private(set) var padding = 1

  /// Where the commit line is, or nil if there is none.
  private(set) var boundaryX: Int?

  /// The index of the first cell that's left out to make room for remarks.
  private(set) var cellLimit = Int.max

  /// The number of named columns that didn't fit.
  private(set) var hiddenCount = 0

  /// The combinations of wording and padding to try, best first.
  private static let formats: [(wordingIndex: Int, padding: Int)] = [
    (0, 1), shortPaddedFormat, (1, 0), (2, 1), (2, 0), (3, 0),
  ]
  private static let chipFormats: [(wordingIndex: Int, padding: Int)] = [(0, 0), (1, 0)]
  private static let shortPaddedFormat = (wordingIndex: 1, padding: 1)

  /// The columns after the end of a long log that are kept free for remarks, if there's plenty of room.
  private static let logRemarkWidth = 18

  /// The commit line and the space after it.
  static let commitLineWidth = 2

  // The limits on how many entries a log tries to fit by shortening their text.
  private static let minWantedEntries = 3
  private static let maxWantedEntries = 8

  /// The width that a log's chips may always have.
  private static let minChipWidth: Int = 8

  /// How many of a log's latest entries are measured to choose the cells' width.
  private static let measuredEntryCount = 24

  /// Lays out the columns from `x`, in at most `width` screen columns.
  ///
  /// - Parameter peers: All of the figure's tables. Logs share a cell width.
  init(_ table: ReplicaTable, among peers: [ReplicaTable], x: Int, width: Int, showsNotes: Bool) {
    switch table.columns {
    case .log(_, let firstPosition):
      layOutLog(table, among: peers, firstPosition: firstPosition, x: x, width: width, showsNotes: showsNotes)
    case .named(let names, let focus):
      layOutNamed(table, names: names, focus: focus, x: x, width: width, showsNotes: showsNotes)
    }
  }

  /// Returns what a row shows in a column.
  func cell(of row: ReplicaTable.Row, in column: Column) -> ReplicaTable.Cell? {
    column.index < cellLimit ? row[column.index] : nil
  }

  func text(of cell: ReplicaTable.Cell, in width: Int) -> String {
    let wordings = cell.caption.wordings
    let candidates = wordings[min(wordingIndex, wordings.count - 1)...]
    return candidates.first { $0.columns <= width - 2 * padding } ?? ""
  }

  private func width(of column: Int, in table: ReplicaTable, showsNotes: Bool) -> Int {
    var width = 0
    for row in table.rows {
      guard let cell = row[column] else { continue }
      let wordings = cell.caption.wordings
      let noteWidth = showsNotes && wordingIndex == 0 ? cell.note.columns : 0
      width = max(width, wordings[min(wordingIndex, wordings.count - 1)].columns, noteWidth)
    }
    return width + 2 * padding
  }

  // MARK: Logs

  /// - Parameter firstPosition: The log position of the cell at index 0.
  private mutating func layOutLog(
    _ table: ReplicaTable, among peers: [ReplicaTable], firstPosition: Int, x: Int, width: Int,
    showsNotes: Bool
  ) {
    let length = table.length
    let committedCount: Int? = table.boundary.map { $0.position - firstPosition }
    let forks = Self.forks(in: table, before: committedCount ?? 0)
    // A forked log draws the commit line at its fork, so the line needs room there too.
    let commitLineCount = committedCount == nil ? 0 : 1 + forks.count
    // `slotsWidth` is for all the slots, and `entriesWidth` is the part of it that entries may fill.
    let slotsWidth = width - Self.commitLineWidth * commitLineCount
    let hasRoomForRemarks = width >= 3 * Self.logRemarkWidth
    let remarkWidth = hasRoomForRemarks ? Self.logRemarkWidth : 0
    var entriesWidth = slotsWidth - remarkWidth

    // Choose the best format in which enough entries fit.
    let longestLog = peers.map(\.length).max() ?? 0
    let wantedCount = max(Self.minWantedEntries, min(longestLog, Self.maxWantedEntries))
    let headingWidth = max(2, "\(firstPosition + length)".columns)
    var cellWidth = 0
    // A chip has margins of its own. It's never given up to fit more entries, since older ones can scroll.
    let hasChips = peers.contains { $0.rows.contains { $0.cells.contains { $0?.caption.chip != nil } } }
    for format in hasChips ? Self.chipFormats : Self.formats {
      wordingIndex = format.wordingIndex
      padding = format.padding
      cellWidth = max(headingWidth, widestRecentEntry(in: peers, showsNotes: showsNotes))
      let neededWidth = wantedCount * (cellWidth + 1) - 1
      // Give up the room for remarks before giving up the padding.
      if format == Self.shortPaddedFormat, neededWidth <= slotsWidth {
        entriesWidth = max(entriesWidth, neededWidth)
      }
      if neededWidth <= entriesWidth { break }
    }
    // One long value mustn't push every column out of the table.
    if hasChips { cellWidth = min(cellWidth, max(Self.minChipWidth, entriesWidth / 2)) }

    // Show forked logs in full, for comparison, if that leaves two thirds of the room for remarks.
    let pitch = cellWidth + 1
    let wholeLogWidth = length * pitch - 1
    if !forks.isEmpty, wholeLogWidth <= slotsWidth - Self.logRemarkWidth * 2 / 3 {
      entriesWidth = max(entriesWidth, wholeLogWidth)
    }

    // The last slot needs no gap after it, hence the extra column.
    let slotCount = max(0, (slotsWidth + 1) / pitch)
    // A log that has to scroll anyway keeps an empty slot at its end.
    let fillableSlots = length > slotCount ? slotCount - 1 : slotCount
    var shownCount: Int = max(1, min((entriesWidth + 1) / pitch, fillableSlots))
    // A backlog runs off the right edge, where its newest value needs a slot of its own.
    let hasBacklog: Bool = length - (committedCount ?? length) > shownCount / 2 && length > shownCount
    if hasChips, hasBacklog, !hasRoomForRemarks, shownCount > Self.minWantedEntries + 1 { shownCount -= 1 }
    let start = Self.firstShownIndex(length: length, shownCount: shownCount, committedCount: committedCount)
    cellLimit = start + shownCount
    placeSlots(
      start..<start + slotCount, x: x, cellWidth: cellWidth, firstPosition: firstPosition,
      committedCount: committedCount,
      forks: forks)
  }

  /// Returns the indices at which the replicas' logs diverge from the committed entries.
  private static func forks(in table: ReplicaTable, before committedCount: Int) -> Set<Int> {
    func isUnsettled(_ cell: ReplicaTable.Cell?) -> Bool {
      guard let cell else { return false }
      return !cell.isSettled
    }
    let firstUnsettled = table.rows.compactMap { $0.cells.firstIndex(where: isUnsettled) }
    return Set(firstUnsettled.filter { $0 < committedCount })
  }

  private func widestRecentEntry(in tables: [ReplicaTable], showsNotes: Bool) -> Int {
    let widths: [Int] = tables.flatMap { table in
      (0..<table.length).suffix(Self.measuredEntryCount).map {
        width(of: $0, in: table, showsNotes: showsNotes)
      }
    }
    let emptyLogWidth = 4
    return widths.max() ?? emptyLogWidth
  }

  /// Scrolls toward the end of the log, but stops once the commit line reaches the middle of the view.
  /// With 20 entries and 6 shown, that's index 14, or 7 if only 10 are committed.
  private static func firstShownIndex(length: Int, shownCount: Int, committedCount: Int?) -> Int {
    var start = length - shownCount
    if let committedCount { start = min(start, committedCount - (shownCount + 1) / 2) }
    return max(0, start)
  }

  /// Adds a column for each index, leaving gaps for the commit line and the forks. If one of those has
  /// scrolled out of view, its gap comes before the first column.
  private mutating func placeSlots(
    _ indices: Range<Int>, x: Int, cellWidth: Int, firstPosition: Int, committedCount: Int?, forks: Set<Int>
  ) {
    guard let start = indices.first else { return }
    let boundaryIndex = committedCount.map { max(start, $0) }
    let forkIndices = forks.map { max(start, $0) }
    var x = x
    for index in indices {
      if index == boundaryIndex {
        boundaryX = x
        x += Self.commitLineWidth
      }
      if forkIndices.contains(index) { x += Self.commitLineWidth }
      visible.append(Column(index: index, x: x, width: cellWidth, heading: "\(firstPosition + index)"))
      x += cellWidth + 1
    }
    if boundaryIndex == indices.upperBound { boundaryX = x }
  }

  // MARK: Named columns

  private mutating func layOutNamed(
    _ table: ReplicaTable, names: [Caption], focus: Int, x: Int, width: Int, showsNotes: Bool
  ) {
    var widths: [Int] = []
    // Try up to three wordings, from the longest, until all the columns fit.
    for index in 0..<3 {
      wordingIndex = index
      let isLongest = index == 0
      // A minimum width keeps the picture still while the values change.
      let minWidth = isLongest ? 9 : 5
      widths = names.enumerated().map { column, name in
        let heading = isLongest ? name.text : name.shortText
        let needed = max(heading.columns, self.width(of: column, in: table, showsNotes: showsNotes))
        return min(max(0, width), max(needed, minWidth))
      }
      if widths.total(gap: 1) <= width { break }
    }
    // If they still don't fit, drop the last column, or the first if the last is the one to keep (`focus`).
    var shown = Array(names.indices)
    while shown.map({ widths[$0] }).total(gap: 1) > width, let last = shown.last {
      shown.remove(at: last == focus ? 0 : shown.count - 1)
    }
    hiddenCount = names.count - shown.count
    let gap = shown.map { widths[$0] }.total(gap: 2) <= width ? 2 : 1
    var x = x
    for index in shown where widths[index] > 0 {
      let heading = names[index].wording(fitting: widths[index]) ?? ""
      visible.append(Column(index: index, x: x, width: widths[index], heading: heading))
      x += widths[index] + gap
    }
  }
}
