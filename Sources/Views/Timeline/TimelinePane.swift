import Engine
import Sessions
import TUI
import Wording

/// The timeline of a whole run.
///
/// The top row shows epochs (such as election terms) as colored bands. If the system has no epochs, it shows
/// fault intervals instead. The row below it has markers for commands and client requests. Given more height,
/// epochs and faults each get a row, and so does each other branch.
package struct TimelinePane: Pane {
  /// What a marker stands for. When two markers share a column, the later case wins.
  package enum MarkerKind: Comparable, Sendable {
    /// A client request, shown as its first letter.
    case operation(Unicode.Scalar)
    /// Any other command, shown as its keyboard shortcut or a symbol.
    case action(Unicode.Scalar)
    /// Links were restored, or a node restarted or resumed.
    case heal, restart
    case newEpoch, freeze, partition, crash, violation
    /// The point where two compared runs diverge.
    case divergence

    var symbol: Unicode.Scalar {
      switch self {
      case .operation(let letter), .action(let letter): letter
      case .heal: "="
      case .restart: "+"
      case .newEpoch: "E"
      case .freeze: "f"
      case .partition: "╳"
      case .crash: "×"
      case .violation: "!"
      case .divergence: "≠"
      }
    }

    func style(_ theme: Theme) -> Style {
      switch self {
      case .operation: .plain
      case .action, .freeze: theme.style(.waiting)
      case .heal, .restart: theme.style(.good).adding(.bold)
      case .newEpoch: theme.style(.waiting).adding(.bold)
      case .divergence: theme.style(.waiting).adding([.bold, .reverse])
      case .partition, .crash, .violation: theme.style(.bad).adding(.bold)
      }
    }

    var isOperation: Bool { if case .operation = self { true } else { false } }

    /// A short legend for the most common fault markers.
    static let legend = "× crash · f freeze · + back up · ╳ cut · = healed"
  }

  /// Every marker symbol and its meaning, for `netsplit help keys`.
  package static let markerHelp: [(symbol: String, meaning: String)] = [
    ("w r", "a client request, by its first letter (write, read)"),
    (symbolText(for: .crash), "a node crashed"), (symbolText(for: .freeze), "a node was frozen"),
    (symbolText(for: .restart), "a node restarted or resumed"),
    (symbolText(for: .partition), "links were cut"),
    (symbolText(for: .heal), "links were restored"), (symbolText(for: .newEpoch), "a new epoch began"),
    (symbolText(for: .violation), "a guarantee was violated"),
    (symbolText(for: .divergence), "the compared runs diverge here"),
    ("┬", "this branch forked from its parent here"),
    ("d u o a J", "the action for that key happened here"),
    ("~ ▒ ·", "a node or link was slowed; a link was clogged; any other action"),
  ]

  private static func symbolText(for kind: MarkerKind) -> String { String(Character(kind.symbol)) }

  /// An event to mark on the timeline.
  package struct Marker: Equatable, Sendable {
    package var time: Instant
    package var kind: MarkerKind

    package init(_ time: Instant, _ kind: MarkerKind) {
      self.time = time
      self.kind = kind
    }
  }

  /// An epoch, drawn as a band in the same color as its nodes. It lasts until the next band starts.
  package struct Band: Equatable, Sendable {
    package var start: Instant
    package var label: String
    package var colorIndex: Int

    package init(_ start: Instant, _ label: String, colorIndex: Int) {
      self.start = start
      self.label = label
      self.colorIndex = colorIndex
    }
  }

  /// The interval during which a fault was active. `end` is nil if it still is.
  package struct FaultSpan: Equatable, Sendable {
    package var kind: FaultInterval.Kind
    package var start: Instant
    package var end: Instant?
    package var label: String

    package init(_ kind: FaultInterval.Kind, _ start: Instant, _ end: Instant?, _ label: String) {
      self.kind = kind
      self.start = start
      self.end = end
      self.label = label
    }
  }

  /// Another branch of the run, from its fork point to its latest moment.
  package struct OtherBranch: Equatable, Sendable {
    package var name: String
    package var start: Instant
    package var end: Instant

    package init(_ name: String, _ start: Instant, _ end: Instant) {
      self.name = name
      self.start = start
      self.end = end
    }
  }

  package var bands: [Band]
  package var markers: [Marker]
  package var faultSpans: [FaultSpan] = []
  package var otherBranches: [OtherBranch] = []
  package var now: Instant

  /// The latest moment that the run has reached.
  package var latest: Instant

  /// The timeline extends at least this far, so that two timelines can share a scale.
  package var minEnd = Instant.zero

  /// The name of the current branch.
  package var branch: String

  /// The name to show on the left when several timelines are stacked, and the width to reserve for it.
  /// Setting a heading hides the border and the branch details.
  package var heading: (name: String, columns: Int)?

  /// Whether the status bar covers the bottom border, which then lies just outside the pane's rectangle.
  package var isBottomBorderCovered = false

  /// When this branch forked from its parent, or nil if it has no parent.
  package var fork: Instant?

  package var otherBranchCount: Int
  package var theme: Theme
  package var isFocused: Bool

  package init(
    bands: [Band], markers: [Marker], now: Instant, latest: Instant, branch: String = "main",
    fork: Instant? = nil, otherBranchCount: Int = 0, theme: Theme,
    isFocused: Bool = false
  ) {
    self.bands = bands
    self.markers = markers
    self.now = now
    self.latest = latest
    self.branch = branch
    self.fork = fork
    self.otherBranchCount = otherBranchCount
    self.theme = theme
    self.isFocused = isFocused
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty else { return }
    canvas.withClip(to: rect) { canvas in
      let positionText = isAtLatest ? "live" : "latest \(secondsText(latest - .zero))"
      let track = trackRect(in: rect)
      if let heading {
        let style = isFocused ? theme.style(.accent).adding(.bold) : Style(attributes: .bold)
        canvas.write(heading.name.truncated(to: heading.columns), at: Point(rect.x + 1, rect.y), style: style)
      } else if hasBorder(rect) {
        theme.frame(
          "Timeline", right: "\(branch)\(branchDetails) · \(positionText)",
          note: isFocused ? MarkerKind.legend : "",
          isFocused: isFocused
        ).draw(on: &canvas, in: borderRect(for: rect), glyphs: theme.glyphs)
      } else {
        let (_, right) = rect.split(right: rect.width >= 60 ? 16 : 0)
        let column = right.x + 1
        if !right.isEmpty {
          canvas.write(
            shortBranchText.truncated(to: 15), at: Point(column, rect.y), style: theme.style(.muted))
          canvas.write(
            positionText.truncated(to: 15), at: Point(column, rect.y + 1), style: theme.style(.muted))
        }
      }
      canvas.withClip(to: track) { canvas in
        let rows = rows(track.height)
        drawBaseline(rows.line, on: &canvas, in: track)
        if rows.hasBands { drawBands(on: &canvas, in: track) }
        if let row = rows.faults { drawFaultSpans(row, on: &canvas, in: track) }
        drawPlayhead(rows.line, on: &canvas, in: track)
        drawMarkers(rows.markers, on: &canvas, in: track)
        drawOtherBranches(from: rows.markers + 1, on: &canvas, in: track)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  private var shortBranchText: String { otherBranchCount == 0 ? branch : "\(branch) +\(otherBranchCount)" }

  /// The text after the branch name, such as ` from 2.0s, 1 other`.
  private var branchDetails: String {
    let start = fork.map { " from \(secondsText($0 - .zero))" } ?? ""
    switch otherBranchCount {
    case 0: return start
    case 1: return start + ", 1 other"
    default: return start + ", \(otherBranchCount) others"
    }
  }

  private func hasBorder(_ rect: Rect) -> Bool { borderRect(for: rect).height >= 4 }

  /// Returns the rectangle for the border, including a bottom edge that the status bar covers.
  private func borderRect(for rect: Rect) -> Rect {
    Rect(x: rect.x, y: rect.y, width: rect.width, height: rect.height + (isBottomBorderCovered ? 1 : 0))
  }

  /// Returns the area for the track itself, without the border, margins and text around it.
  private func trackRect(in rect: Rect) -> Rect {
    if let heading {
      let (_, afterHeading) = rect.split(left: min(heading.columns + 3, rect.width / 2))
      return afterHeading.split(right: 1).0
    }
    if hasBorder(rect) {
      let inside = borderRect(for: rect).inset(by: 1)
      return Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    }
    let (left, _) = rect.split(right: rect.width >= 60 ? 16 : 0)
    return Rect(x: left.x + 1, y: left.y, width: left.width - 2, height: left.height)
  }

  /// Returns the time at a screen column, clamped to the ends of the track.
  package func time(at column: Int, in rect: Rect) -> Instant {
    let track = trackRect(in: rect)
    let offset = min(max(0, column - track.x), max(0, track.width - 1))
    return Instant(microseconds: endMicroseconds * Int64(offset) / Int64(max(1, track.width - 1)))
  }

  private var isAtLatest: Bool { now >= latest }

  /// The time at the right end of the track, which is the end of the run so far but at least 10 ms. Before
  /// the run starts, it's one second.
  private var endMicroseconds: Int64 {
    let runEnd = max(latest, now, minEnd).microseconds
    return runEnd == 0 ? 1_000_000 : max(10_000, runEnd)
  }

  private func column(at time: Instant, in rect: Rect) -> Int {
    let last = max(0, rect.width - 1)
    return rect.x + Int(min(endMicroseconds, max(0, time.microseconds)) * Int64(last) / endMicroseconds)
  }

  /// Assigns the rows of the track. Faults take the top row if there are no epochs. Otherwise they get their
  /// own row if there's space, and are left out if not.
  private func rows(_ height: Int) -> (line: Int, hasBands: Bool, faults: Int?, markers: Int) {
    if bands.isEmpty { return (line: 0, hasBands: false, faults: 0, markers: 1) }
    if height < 3 { return (line: 0, hasBands: true, faults: nil, markers: 1) }
    return (line: 0, hasBands: true, faults: 1, markers: 2)
  }

  private func drawBaseline(_ row: Int, on canvas: inout Canvas, in rect: Rect) {
    let playhead = column(at: now, in: rect)
    let latestColumn = column(at: max(latest, now), in: rect)
    for x in rect.x..<rect.maxX where x <= latestColumn {
      canvas[Point(x, rect.y + row)] = Cell(x <= playhead ? "─" : "░", theme.style(.wire))
    }
  }

  private func drawBands(on canvas: inout Canvas, in rect: Rect) {
    let playhead = column(at: now, in: rect)
    let latestColumn = column(at: max(latest, now), in: rect)
    for (index, band) in bands.enumerated() {
      let start = column(at: band.start, in: rect)
      let nextStart =
        index + 1 < bands.count ? column(at: bands[index + 1].start, in: rect) : latestColumn + 1
      guard start < nextStart else { continue }
      let color = theme.palette.identityColor(band.colorIndex)
      let block = Cell(index % 2 == 0 ? "█" : "▓", color)
      for x in start..<nextStart {
        canvas[Point(x, rect.y)] = x > playhead ? Cell("░", theme.style(.muted)) : block
      }
      drawLabel(
        band.label, from: start, to: nextStart, row: rect.y, color.adding(.bold), on: &canvas, in: rect)
    }
  }

  /// Draws a label at the start of a band if it fits. Where possible, the label shifts right to avoid the
  /// playhead and the fork symbol, which are drawn on top.
  private func drawLabel(
    _ label: String, from start: Int, to nextStart: Int, row: Int, _ style: Style, on canvas: inout Canvas,
    in rect: Rect
  ) {
    let label = " \(label) "
    let playhead = column(at: now, in: rect)
    guard label.columns + 1 <= nextStart - start else { return }
    let isCovered = (start..<start + label.columns).contains(playhead)
    var x = start
    for obstacle in [playhead, fork.map { column(at: $0, in: rect) } ?? playhead].sorted()
    where (x..<x + label.columns).contains(obstacle) && obstacle + label.columns < nextStart {
      x = obstacle + 1
    }
    let isInFuture = x > playhead && !isCovered
    canvas.write(label, at: Point(x, row), style: isInFuture ? theme.style(.muted) : style)
  }

  /// Draws the intervals in which nodes were down, frozen or slow, or links were cut. Where they overlap, the
  /// most severe one wins.
  private func drawFaultSpans(_ row: Int, on canvas: inout Canvas, in rect: Rect) {
    let playhead = column(at: now, in: rect)
    let y = rect.y + row
    let latestColumn = column(at: max(latest, now), in: rect)
    let faultsBySeverity = faultSpans.sorted { ($0.kind, $0.start) < ($1.kind, $1.start) }
    var faultIndexByColumn: [Int: Int] = [:]
    for (index, fault) in faultsBySeverity.enumerated() {
      let first = column(at: fault.start, in: rect)
      let last = min(latestColumn, fault.end.map { max(first, column(at: $0, in: rect) - 1) } ?? latestColumn)
      for x in first...max(first, last) { faultIndexByColumn[x] = index }
    }
    for x in rect.x...max(rect.x, latestColumn) {
      guard let fault = faultIndexByColumn[x].map({ faultsBySeverity[$0] }) else { continue }
      let style = theme.style(fault.kind == .down || fault.kind == .partition ? .bad : .waiting)
      let block = Cell(fault.kind == .down ? "█" : "▓", style)
      canvas[Point(x, y)] = x > playhead ? Cell("░", theme.style(.muted)) : block
    }
    var start = rect.x
    while start <= latestColumn {
      var next = start + 1
      while next <= latestColumn, faultIndexByColumn[next] == faultIndexByColumn[start] { next += 1 }
      if let fault = faultIndexByColumn[start].map({ faultsBySeverity[$0] }) {
        let style = theme.style(fault.kind == .down || fault.kind == .partition ? .bad : .waiting).adding(
          .bold)
        drawLabel(fault.label, from: start, to: next, row: y, style, on: &canvas, in: rect)
      }
      start = next
    }
  }

  /// Draws the playhead and the point where this branch forked.
  private func drawPlayhead(_ row: Int, on canvas: inout Canvas, in rect: Rect) {
    if let fork {
      // Everything before this point is shared with the parent branch.
      canvas[Point(column(at: fork, in: rect), rect.y + row)] = Cell("┬", theme.style(.waiting).adding(.bold))
    }
    canvas[Point(column(at: now, in: rect), rect.y + row)] = Cell("│", theme.style(.accent).adding(.bold))
  }

  private func drawMarkers(_ row: Int, on canvas: inout Canvas, in rect: Rect) {
    let row = rect.y + row
    var kindByColumn: [Int: MarkerKind] = [:]
    for marker in markers {
      let x = column(at: marker.time, in: rect)
      kindByColumn[x] = max(kindByColumn[x] ?? marker.kind, marker.kind)
    }
    let playhead = column(at: now, in: rect)
    drawTimeLabels(row, on: &canvas, in: rect, occupiedColumns: Set(kindByColumn.keys).union([playhead]))
    for (x, kind) in kindByColumn { canvas[Point(x, row)] = Cell(kind.symbol, kind.style(theme)) }
    canvas[Point(playhead, row)] = Cell("▲", theme.style(.accent).adding(.bold))
  }

  /// Draws as many of the other branches as fit, one per row.
  private func drawOtherBranches(from row: Int, on canvas: inout Canvas, in rect: Rect) {
    for (index, sibling) in otherBranches.enumerated() where rect.y + row + index < rect.maxY {
      let y = rect.y + row + index
      let style = theme.style(.muted)
      let start = column(at: sibling.start, in: rect)
      let end = column(at: sibling.end, in: rect)
      for x in start...max(start, end) { canvas[Point(x, y)] = Cell("─", style) }
      canvas[Point(start, y)] = Cell("└", style)
      let name = " \(sibling.name) "
      let fitsOnLine = end - start >= name.columns + 2
      let preferredX = fitsOnLine ? start + 2 : max(end, start) + 1
      let x = preferredX + name.columns <= rect.maxX ? preferredX : max(rect.x, start - name.columns)
      canvas.write(name, at: Point(x, y), style: style)
    }
  }

  /// Draws time labels at round intervals, skipping any that would touch a marker.
  private func drawTimeLabels(_ row: Int, on canvas: inout Canvas, in rect: Rect, occupiedColumns: Set<Int>) {
    // Candidate steps, in milliseconds.
    let subsecondSteps: [Int64] = [1, 2, 5, 10, 20, 50, 100, 200, 500]
    let wholeSecondSteps: [Int64] = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600].map { $0 * 1_000 }
    // Use steps of less than a second only for short runs.
    var steps = wholeSecondSteps
    if endMicroseconds < 1_000_000 {
      steps = subsecondSteps + wholeSecondSteps
    } else if endMicroseconds < 3_000_000 {
      steps = subsecondSteps.suffix(3) + wholeSecondSteps
    }
    let step = steps.map { $0 * 1_000 }.first { step in
      rect.width * Int(step) / Int(endMicroseconds) >= (step < 1_000_000 ? 12 : 8)
    }
    for time in stride(from: Int64(0), through: endMicroseconds, by: Int64.Stride(step ?? endMicroseconds)) {
      let label = Self.timeLabel(time, step: step ?? endMicroseconds)
      let x = min(column(at: Instant(microseconds: time), in: rect), rect.maxX - label.columns)
      guard !(x - 1...x + label.columns).contains(where: occupiedColumns.contains) else { continue }
      canvas.write(label, at: Point(x, row), style: theme.style(.muted))
    }
  }

  /// Formats a time in microseconds with no more precision than the step needs: `20ms`, `0.4s`, `3s` or `2m`.
  private static func timeLabel(_ time: Int64, step: Int64) -> String {
    if time == 0 { return "0s" }
    if step >= 1_000_000 {
      return time % 60_000_000 == 0 ? "\(time / 60_000_000)m" : "\(time / 1_000_000)s"
    }
    return step < 100_000
      ? "\(time / 1_000)ms" : "\(time / 1_000_000).\(time / 100_000 % 10)s"
  }
}
