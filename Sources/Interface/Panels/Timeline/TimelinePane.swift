import Engine
import Sessions
import Stage
import TUI

/// The timeline of a whole run, in one row.
/// ```
///  0 ────── n1 crashed ×━━━━━━━ partition ╳━━━━●──────────────── 2 s
/// ```
/// The track is gray, and thick while a fault is active. Only the markers have color, and the most important
/// ones get a label.
package struct TimelinePane: Pane {
  /// What a marker stands for. When two markers share a column, the later case wins.
  package enum MarkerKind: Comparable, Sendable {
    /// A client request.
    case operation
    /// Any other command, such as a change of setting.
    case action
    /// A note or a caption.
    case caption
    /// Links were restored, or a node restarted or resumed.
    case heal, restart
    case newEpoch, freeze, partition, crash
    /// The system got stuck or overloaded.
    case problem
    case violation
    /// The point where two compared runs diverge.
    case divergence

    var symbol: Unicode.Scalar {
      switch self {
      case .operation: "○"
      case .action: "◆"
      case .caption: "\""
      case .heal: "="
      case .restart: "+"
      case .newEpoch: "▲"
      case .freeze: "▒"
      case .partition: "╳"
      case .crash: "×"
      case .problem, .violation: "!"
      case .divergence: "≠"
      }
    }

    func style(_ theme: Theme) -> Style {
      switch self {
      case .operation, .newEpoch: theme.style(.muted)
      case .action, .freeze: theme.style(.waiting)
      case .caption: theme.style(.accent).adding(.bold)
      case .problem: theme.style(.waiting).adding(.bold)
      case .heal, .restart: theme.style(.good).adding(.bold)
      case .divergence: theme.style(.waiting).adding([.bold, .reverse])
      case .partition, .crash, .violation: theme.style(.bad).adding(.bold)
      }
    }

    var isOperation: Bool { self == .operation }
  }

  /// Every marker symbol and its meaning, for `netsplit help keys`.
  package static let markerHelp: [(symbol: String, meaning: String)] = [
    (symbolText(for: .operation), "a client request"),
    (symbolText(for: .crash), "a node crashed"), (symbolText(for: .freeze), "a node was frozen"),
    (symbolText(for: .restart), "a node restarted or resumed"),
    (symbolText(for: .partition), "links were cut"),
    (symbolText(for: .heal), "links were restored"), (symbolText(for: .newEpoch), "a new epoch began"),
    (symbolText(for: .violation), "a guarantee broke, or the system got stuck or overloaded"),
    (symbolText(for: .divergence), "the compared runs diverge here"),
    (symbolText(for: .caption), "a note or a caption"),
    ("┬", "this branch forked from its parent here"),
    (symbolText(for: .action), "any other action, such as changing a setting or dropping a message"),
  ]

  private static func symbolText(for kind: MarkerKind) -> String { String(Character(kind.symbol)) }

  /// An event to mark on the timeline.
  package struct Marker: Equatable, Sendable {
    package var time: Instant
    package var kind: MarkerKind
    /// What happened, such as `n2 crashed`, or an empty string if the symbol is enough.
    package var label: String

    package init(_ time: Instant, _ kind: MarkerKind, label: String = "") {
      self.time = time
      self.kind = kind
      self.label = label
    }
  }

  /// The interval during which a fault was active. `end` is nil if it still is.
  package struct FaultSpan: Equatable, Sendable {
    package var kind: FaultPeriod.Kind
    package var start: Instant
    package var end: Instant?

    package init(_ kind: FaultPeriod.Kind, _ start: Instant, _ end: Instant?) {
      self.kind = kind
      self.start = start
      self.end = end
    }
  }

  /// With more requests than this, their markers would be noise, so they're left out.
  private static let maxOperationMarkers = 8

  /// The columns that have to follow an epoch's marker before the next epoch gets one too.
  private static let minEpochGap: Int = 6

  package var markers: [Marker]
  package var faultSpans: [FaultSpan] = []
  package var now: Instant

  /// The latest moment that the run has reached, or will reach if it's scripted.
  package var latest: Instant

  /// The timeline extends at least this far, so that two timelines can share a scale.
  package var minEnd = Instant.zero

  /// The name to show on the left when several timelines are stacked, and the width to reserve for it.
  package var heading: (name: String, columns: Int)?

  /// When this branch forked from its parent, or nil if it has no parent.
  package var fork: Instant?

  package var theme: Theme
  package var isFocused = false

  package init(markers: [Marker], now: Instant, latest: Instant, theme: Theme) {
    self.markers = markers
    self.now = now
    self.latest = latest
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let track = trackRect(in: rect)
    guard !track.isEmpty else { return }
    let endStyle = isFocused ? theme.style(.accent).adding(.bold) : theme.style(.muted)
    canvas.withClip(to: rect) { canvas in
      if isFocused { canvas[Point(rect.x, rect.y)] = Cell(theme.glyph(.selection), endStyle) }
      if let heading {
        let name = heading.name.truncated(to: heading.columns)
        canvas.write(name, at: Point(rect.x + 1, rect.y), style: isFocused ? endStyle : .plain)
      }
      canvas.write("0", at: Point(track.x - 2, rect.y), style: endStyle)
      canvas.write(endText, at: Point(track.maxX + 1, rect.y), style: endStyle)
      drawTrack(on: &canvas, in: track)
      drawMarkers(on: &canvas, in: track)
      canvas[Point(column(at: now, in: track), rect.y)] = Cell("●", theme.style(.accent))
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  package mutating func markCaptions(at times: [Instant]) {
    markers += times.filter { $0 <= latest }.map { Marker($0, .caption) }
  }

  // MARK: The scale

  /// Returns the time at a screen column, clamped to the ends of the track.
  package func time(at column: Int, in rect: Rect) -> Instant {
    let track = trackRect(in: rect)
    let offset = min(max(0, column - track.x), max(0, track.width - 1))
    return Instant(microseconds: endMicroseconds * Int64(offset) / Int64(max(1, track.width - 1)))
  }

  /// Returns the area for the track itself, without the text at its ends.
  private func trackRect(in rect: Rect) -> Rect {
    let start = rect.x + 3 + (heading.map { $0.columns + 2 } ?? 0)
    let end = rect.maxX - endText.columns - 2
    return Rect(x: start, y: rect.y, width: end - start, height: min(1, rect.height))
  }

  /// The time at the right end of the track, which is at least 10 ms. Before the run starts, it's one second.
  private var endMicroseconds: Int64 {
    let runEnd = max(latest, now, minEnd).microseconds
    return runEnd == 0 ? 1_000_000 : max(10_000, runEnd)
  }

  private var endText: String {
    abbreviated(.microseconds(endMicroseconds)).replacing(".0 ", with: " ")
  }

  private func column(at time: Instant, in track: Rect) -> Int {
    let last = max(0, track.width - 1)
    return track.x + Int(min(endMicroseconds, max(0, time.microseconds)) * Int64(last) / endMicroseconds)
  }

  // MARK: Drawing

  private func drawTrack(on canvas: inout Canvas, in track: Rect) {
    func fill(from start: Instant, to end: Instant, with cell: Cell) {
      let x = column(at: start, in: track)
      canvas.fill(Rect(x: x, y: track.y, width: column(at: end, in: track) - x + 1, height: 1), with: cell)
    }
    canvas.fill(track, with: Cell("╌", theme.style(.faint)))
    fill(from: .zero, to: latest, with: Cell("─", theme.style(.faint)))
    fill(from: .zero, to: now, with: Cell("─", theme.style(.frame)))
    for fault in faultSpans where fault.start <= now {
      fill(from: fault.start, to: min(now, fault.end ?? now), with: Cell("━", theme.style(.frame)))
    }
  }

  /// Returns the most important marker in each column that has any.
  private func visibleMarkers(in track: Rect) -> [(x: Int, marker: Marker)] {
    let showsOperations = markers.count(where: \.kind.isOperation) <= Self.maxOperationMarkers
    var winners = [Marker?](repeating: nil, count: track.width)
    for marker in markers where showsOperations || !marker.kind.isOperation {
      let index = column(at: marker.time, in: track) - track.x
      if winners[index].map({ $0.kind <= marker.kind }) ?? true { winners[index] = marker }
    }
    // One election after another would be a row of symbols, so the last stands for those just before it.
    for index in winners.indices where winners[index]?.kind == .newEpoch {
      let next = winners[(index + 1)...].prefix(Self.minEpochGap).lazy.compactMap(\.self).first
      if next?.kind == .newEpoch { winners[index] = nil }
    }
    return winners.enumerated().compactMap { index, marker in marker.map { (track.x + index, $0) } }
  }

  private func drawMarkers(on canvas: inout Canvas, in track: Rect) {
    let visible = visibleMarkers(in: track)
    for (x, marker) in visible where marker.kind.isOperation {
      canvas[Point(x, track.y)] = Cell(marker.kind.symbol, style(of: marker))
    }
    let landmarks = visible.filter { !$0.marker.kind.isOperation }
    var obstacles = Set(landmarks.map(\.x) + [column(at: now, in: track)])
    if let fork {
      canvas[Point(column(at: fork, in: track), track.y)] = Cell("┬", theme.style(.waiting))
      obstacles.insert(column(at: fork, in: track))
    }
    for (x, marker) in landmarks { canvas[Point(x, track.y)] = Cell(marker.kind.symbol, style(of: marker)) }
    drawLabels(for: visible, avoiding: obstacles, on: &canvas, in: track)
  }

  /// Labels the most important markers, on the left of the symbol if there's room, or else on the right.
  private func drawLabels(
    for markers: [(x: Int, marker: Marker)], avoiding obstacles: Set<Int>, on canvas: inout Canvas,
    in track: Rect
  ) {
    var obstacles = obstacles
    var covered: Set<Int> = []
    var remainingCount = max(1, track.width / 22)
    for (x, marker) in markers.sorted(by: { ($0.marker.kind, $0.x) > ($1.marker.kind, $1.x) })
    where remainingCount > 0 && !marker.label.isEmpty {
      let text = " \(marker.label) "
      let spans = [x - text.columns..<x, x + 1..<x + 1 + text.columns]
      // A request's label mustn't cover any marker. Other labels may cover those of requests.
      let avoided = marker.kind.isOperation ? obstacles.union(markers.map(\.x)) : obstacles
      let free = spans.first { span in
        span.lowerBound >= track.x && span.upperBound <= track.maxX && avoided.isDisjoint(with: span)
      }
      guard let free, !marker.kind.isOperation || !covered.contains(x) else { continue }
      canvas.write(text, at: Point(free.lowerBound, track.y), style: theme.style(.muted))
      obstacles.formUnion(free)
      covered.formUnion(free)
      remainingCount -= 1
    }
  }

  /// Returns a marker's style, which is muted until the playhead gets there.
  private func style(of marker: Marker) -> Style {
    marker.time > now && marker.kind != .divergence ? theme.style(.muted) : marker.kind.style(theme)
  }
}
