import Engine
import Sessions
import Stage
import TUI

/// Draws the client history, with a bar for each operation from its invocation to its response.
///
/// If the history isn't linearizable, the operation that fits no valid order is called the culprit.
package struct HistoryPane: Pane {
  /// The operations, in invocation order.
  private var operations: [Operation]
  private let roster: Roster
  package var now: Instant
  /// The checker's verdict, or an empty string if there is none.
  package var verdict: String
  /// Whether the verdict reports a violation.
  package var isViolated = false
  /// Why the history isn't linearizable, or nil if no violation was found.
  var counterexample: HistoryChecks.Counterexample?
  /// The number of the operation under the cursor.
  var cursor: Int?
  /// The hint that's shown while there are no operations. It may be empty.
  package var emptyHint = ""
  /// The labels of the requests that the action bar has other words for.
  var requestLabels: [[Word]: String] = [:]

  /// The learner's ordering, or nil outside the ordering exercise. Setting it drops the operations that can't
  /// be ordered.
  package var order: OrderAnnotations? {
    didSet {
      guard let order else { return }
      operations.removeAll { order.byOperation[$0.number] == nil }
      measure()
    }
  }

  /// Whether the ordering exercise is active, so that Enter gives the selected operation the next position.
  package var isOrdering = false
  /// Whether Enter follows the selected request. Otherwise, it moves the playhead there.
  var followsRequests = false
  package var theme: Theme
  package var isFocused: Bool

  // These take a pass over the operations, and every bar needs them, so `measure()` works them out once.
  private var clients: [NodeID] = []
  private var nameWidth = 0
  /// The time of the earliest invocation, in microseconds.
  private var startMicroseconds: Int64 = 0

  /// The number of recent operations to show. With more, the bars are too dense to read.
  static let maxOperations = 400
  /// The maximum number of rows for one client.
  private static let maxLanes = 8

  package init(
    _ operations: [Operation], roster: Roster, now: Instant, verdict: String = "",
    counterexample: HistoryChecks.Counterexample? = nil, cursor: Int? = nil, theme: Theme,
    isFocused: Bool = false
  ) {
    self.counterexample = counterexample
    self.cursor = cursor
    self.roster = roster
    self.now = now
    self.verdict = verdict
    self.theme = theme
    self.isFocused = isFocused
    self.operations = Array(operations.suffix(Self.maxOperations))
    // Always include the operations in the counterexample, however old they are.
    let involved = counterexample.map { [$0.culprit] + $0.conflicts } ?? []
    if operations.count > Self.maxOperations {
      let firstNumber = operations[operations.count - Self.maxOperations].number
      let old = operations.filter { involved.contains($0.number) && $0.number < firstNumber }
      self.operations.insert(contentsOf: old, at: 0)
    }
    measure()
  }

  private mutating func measure() {
    clients = Set(operations.map { $0.client }).sorted()
    nameWidth = min(10, clients.map { roster.name($0).columns }.max() ?? 0) + 2
    startMicroseconds = operations.first?.invoked.microseconds ?? 0
  }

  /// What the keys do while the pane has the focus.
  private var keyHint: KeyHint {
    if isOrdering { return ("enter", "add or remove a number") }
    if cursor == nil { return ("up down", "choose") }
    return ("enter", followsRequests ? "follow the request" : "jump there")
  }

  private func summary(of operation: Operation) -> String {
    operation.requestSummary(label: requestLabels[operation.words])
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let title = "Client history".columns + verdict.columns + 8 > rect.width ? "History" : "Client history"
      var frame = theme.frame(title, right: verdict, isFocused: isFocused)
      if hasViolation { frame.rightTitleStyle = theme.style(.bad).adding(.bold) }
      frame.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      if isFocused, !operations.isEmpty {
        KeyCaps.draw([keyHint], on: &canvas, atBottomOf: rect, theme: theme)
      }
      let content = Self.contentRect(in: rect)
      if operations.isEmpty {
        let message = "The history is empty. \(emptyHint)".truncated(to: content.width)
        canvas.write(message, at: Point(content.x, content.y), style: theme.style(.muted))
      } else {
        canvas.withClip(to: rect.inset(by: 1)) { canvas in
          drawContent(on: &canvas, in: Layout(self, in: content))
        }
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  private static func contentRect(in rect: Rect) -> Rect {
    let inside = rect.inset(by: 1)
    return Rect(x: inside.x + 1, y: inside.y, width: max(0, inside.width - 2), height: inside.height)
  }

  private var hasViolation: Bool { counterexample != nil || isViolated }

  /// Returns the number of the operation that's listed at a point.
  package func operation(at point: Point, in rect: Rect) -> Int? {
    let layout = Layout(self, in: Self.contentRect(in: rect))
    if layout.culprit.contains(point) { return counterexample?.culprit }
    let row = point.y - layout.list.y
    let visible = listedOperations(in: layout.list.height)
    return layout.list.contains(point) && visible.indices.contains(row) ? visible[row].number : nil
  }

  // MARK: Layout

  /// The areas of the pane, from top to bottom: the bars, the time axis, the operation that can't be
  /// linearized, the explanation, and the list of operations. An area that doesn't fit is empty.
  private struct Layout {
    var bars: Rect
    var axis: Rect
    var culprit: Rect
    var reason: Rect
    var list: Rect
    /// The explanation, wrapped into lines.
    var reasonLines: [String] = []
    /// The operations in each row of bars, from the top.
    var lanes: [[Operation]] = []

    init(_ pane: HistoryPane, in area: Rect) {
      let empty = Rect(x: area.x, y: area.y, width: area.width, height: 0)
      bars = empty
      axis = empty
      culprit = empty
      reason = empty
      list = area
      if area.width >= 30 {
        lanes = pane.lanes(maxCount: max(1, area.height / 2))
        bars = takeRows(lanes.count)
        axis = takeRows(1)
        if list.height < 2 { list = empty }
      }
      guard let counterexample = pane.counterexample, !list.isEmpty else { return }
      culprit = takeRows(1)
      let lines = TextFlow(counterexample.explanation, width: area.width).lines.map(\.text)
      // Drop the explanation if it would push the cursor's operation out of view.
      let isCursorInList = pane.isFocused && pane.cursor != nil && pane.cursor != counterexample.culprit
      guard lines.count + (isCursorInList ? 1 : 0) <= list.height else { return }
      reasonLines = lines
      reason = takeRows(lines.count)
    }

    /// Removes rows from the top of the list's area, and returns them.
    private mutating func takeRows(_ count: Int) -> Rect {
      let (top, rest) = list.split(top: count)
      list = rest
      return top
    }
  }

  /// Assigns the operations to rows. Each client gets one row, plus more for overlapping operations as long
  /// as the total stays within `maxCount`.
  private func lanes(maxCount: Int) -> [[Operation]] {
    var lanes: [[[Operation]]] = clients.map { _ in [] }
    for operation in operations {
      guard let client = clients.firstIndex(of: operation.client) else { continue }
      let freeLane = lanes[client].firstIndex { lane in
        guard let previousEnd = lane.last.flatMap(end) else { return false }
        return previousEnd <= operation.invoked
      }
      if let freeLane {
        lanes[client][freeLane].append(operation)
      } else if lanes[client].count < Self.maxLanes {
        lanes[client].append([operation])
      } else {
        lanes[client][Self.maxLanes - 1].append(operation)
      }
    }
    // While there are too many rows, merge the last two of the client that has the most.
    while lanes.map(\.count).reduce(0, +) > max(maxCount, clients.count),
      let client = lanes.indices.max(by: { lanes[$0].count < lanes[$1].count }), lanes[client].count > 1
    {
      let last = lanes[client].removeLast()
      lanes[client][lanes[client].count - 1] += last
    }
    return lanes.flatMap { $0 }
  }

  private func drawContent(on canvas: inout Canvas, in layout: Layout) {
    var previousClient: NodeID?
    for (row, lane) in layout.lanes.enumerated() where row < layout.bars.height {
      let laneRect = Rect(x: layout.bars.x, y: layout.bars.y + row, width: layout.bars.width, height: 1)
      let client = lane.first?.client
      if let client, client != previousClient {
        canvas.write(
          roster.name(client).truncated(to: nameWidth - 1), at: Point(laneRect.x, laneRect.y),
          style: Style(attributes: .bold))
      }
      previousClient = client
      // Draw the culprit and then the cursor's operation last, so they end up on top.
      for level in 0...2 {
        for operation in lane where stackingOrder(operation) == level {
          drawBar(of: operation, on: &canvas, in: laneRect)
        }
      }
      if order != nil {
        for operation in lane { drawOutsideLabel(of: operation, on: &canvas, in: laneRect) }
      }
    }
    if !layout.axis.isEmpty { drawAxis(on: &canvas, in: layout.axis) }
    if !layout.culprit.isEmpty,
      let culprit = operations.first(where: { $0.number == counterexample?.culprit })
    {
      drawLine(culprit, on: &canvas, in: layout.culprit)
    }
    for (row, line) in layout.reasonLines.enumerated() {
      canvas.write(line, at: Point(layout.reason.x, layout.reason.y + row), style: theme.style(.bad))
    }
    for (row, operation) in listedOperations(in: layout.list.height).enumerated() {
      drawLine(
        operation, on: &canvas,
        in: Rect(x: layout.list.x, y: layout.list.y + row, width: layout.list.width, height: 1))
    }
  }

  /// Returns a bar's stacking order: 2 under the cursor, 1 for the culprit, and 0 otherwise.
  private func stackingOrder(_ operation: Operation) -> Int {
    if isFocused, operation.number == cursor { return 2 }
    return operation.number == counterexample?.culprit ? 1 : 0
  }

  // MARK: Bars

  private func column(_ time: Instant, in rect: Rect) -> Int {
    let duration = max(1_000, now.microseconds - startMicroseconds)
    let width = max(1, rect.width - nameWidth - 1)
    return rect.x + nameWidth + Int(max(0, time.microseconds - startMicroseconds) * Int64(width) / duration)
  }

  private func statusStyle(_ operation: Operation) -> Style {
    if operation.number == counterexample?.culprit { return theme.style(.bad) }
    if let annotation = order?.byOperation[operation.number] {
      if annotation.isMistake { return theme.style(.bad) }
      return theme.style(annotation.position == nil ? .accent : .good)
    }
    return switch operation.status {
    case .ok: theme.style(.good)
    case .pending: theme.style(.waiting)
    case .unknown: theme.style(.waiting)
    default: theme.style(.bad)
    }
  }

  /// Returns when an operation's bar ends, or nil if it's open-ended. In the ordering exercise, an operation
  /// that timed out stays open, because it can still take effect after its client has given up.
  private func end(of operation: Operation) -> Instant? {
    guard order != nil else { return operation.returned }
    return operation.status == .ok || operation.status == .refused ? operation.returned : nil
  }

  /// Draws a bar such as `├write book──ok┤`, or `├write book──────?` if the operation is open-ended.
  private func drawBar(of operation: Operation, on canvas: inout Canvas, in rect: Rect) {
    var style = statusStyle(operation)
    if stackingOrder(operation) == 2 { style = style.adding(.reverse) }
    let first = column(operation.invoked, in: rect)
    let returned = end(of: operation)
    let last = max(first + 1, min(rect.maxX - 1, column(returned ?? now, in: rect)))
    for x in first...last { canvas[Point(x, rect.y)] = Cell("─", style) }
    canvas[Point(first, rect.y)] = Cell("├", style)
    canvas[Point(last, rect.y)] = Cell(returned == nil ? "?" : "┤", style)
    let labelWidth = last - first - 1
    guard labelWidth > 0 else { return }
    let annotation = order?.byOperation[operation.number]
    // Positions in the order appear only in the list. On a bar, they'd look like points in time.
    let status = order == nil && operation.status != .pending ? operation.status.text : ""
    let initial = String(operation.kind.prefix(1))
    let letter = annotation?.letter ?? initial
    let value = operation.effect == .read ? operation.output : operation.input
    let shortLabel =
      (annotation == nil ? "" : "\(letter) ") + initial + " " + (value.map { abbreviated($0) } ?? "")
    let mediumLabel =
      annotation == nil ? shortLabel : "\(letter) \(operation.kind) \(value.map { abbreviated($0) } ?? "")"
    let fullLabel = annotation == nil ? summary(of: operation) : "\(letter) \(summary(of: operation))"
    let candidates: [(text: String, status: String)] = [
      (fullLabel, status), (mediumLabel, status), (shortLabel, status), (shortLabel, ""), (letter, status),
      (letter, ""),
    ]
    let label = candidates.first { $0.text.columns + $0.status.columns + 1 <= labelWidth }
    if let label {
      canvas.write(label.text, at: Point(first + 1, rect.y), style: style)
      canvas.write(label.status, at: Point(last - label.status.columns, rect.y), style: style)
    } else {
      canvas.write(letter, at: Point(first + 1, rect.y), style: style)
    }
  }

  /// Says what an operation did next to its bar, if the bar has room for only its letter.
  private func drawOutsideLabel(of operation: Operation, on canvas: inout Canvas, in rect: Rect) {
    guard let value = operation.effect == .read ? operation.output : operation.input else { return }
    let first = column(operation.invoked, in: rect)
    let last = max(first + 1, column(end(of: operation) ?? now, in: rect))
    guard last - first - 2 < "a w \(abbreviated(value))".columns else { return }
    let label = "\(operation.kind) \(abbreviated(value))"
    let start = [last + 1, first - label.columns].first { x in
      x >= rect.x + nameWidth && x + label.columns <= rect.maxX
        && (x..<x + label.columns).allSatisfy { canvas[Point($0, rect.y)].scalar == " " }
    }
    if let start { canvas.write(label, at: Point(start, rect.y), style: statusStyle(operation)) }
  }

  private func drawAxis(on canvas: inout Canvas, in rect: Rect) {
    let muted = theme.style(.muted)
    let startLabel = "\(timestampText(Instant(microseconds: startMicroseconds))) s"
    canvas.write(startLabel, at: Point(rect.x + nameWidth, rect.y), style: muted)
    let endLabel = "now \(timestampText(now)) s"
    canvas.write(endLabel, at: Point(rect.maxX - endLabel.columns, rect.y), style: muted)
    let legend = "─? no answer yet"
    let legendX = rect.x + (rect.width - legend.columns) / 2
    let hasPending = operations.contains { end(of: $0) == nil }
    if rect.width >= 60, hasPending { canvas.write(legend, at: Point(legendX, rect.y), style: muted) }
  }

  // MARK: The list

  /// Returns the operations to list, without the culprit, which has its own row. The list ends at the newest
  /// one, or at the last one that conflicts with the culprit, and scrolls to keep the cursor in view.
  private func listedOperations(in height: Int) -> [Operation] {
    let others = operations.filter { $0.number != counterexample?.culprit }
    guard height > 0, !others.isEmpty else { return [] }
    let lastNumber = counterexample?.conflicts.max() ?? others.last?.number
    let lastIndex = others.lastIndex { $0.number == lastNumber } ?? others.count - 1
    var last = max(height - 1, lastIndex)
    if let cursor, let index = others.firstIndex(where: { $0.number == cursor }) {
      last = max(min(last, index + height - 1), index)
    }
    last = min(last, others.count - 1)
    return Array(others[max(0, last - height + 1)...last])
  }

  /// Draws one line of the list, such as `c1 write x=2 → n1 ok 14ms`.
  private func drawLine(_ operation: Operation, on canvas: inout Canvas, in rect: Rect) {
    let time = operation.returned ?? now
    let status = operation.status == .pending ? "WAITS" : operation.status.text
    var outcome = "\(status) \(abbreviated(time - operation.invoked))"
    var request = "\(summary(of: operation)) → \(roster.name(operation.node))"
    if let annotation = order?.byOperation[operation.number] {
      // The exercise is about what clients observed, so it doesn't show which node responded.
      outcome = annotation.effect ?? (operation.status == .ok ? "" : "no answer")
      if operation.status == .refused { outcome = "refused" }
      request = summary(of: operation)
    }
    let prefix = orderPrefix(operation)
    let requestWidth = rect.width - nameWidth - outcome.columns - prefix.columns - 2
    let isCulprit = operation.number == counterexample?.culprit
    var spans = [
      Span(prefix, isCulprit ? theme.style(.bad).adding(.bold) : theme.style(.muted)),
      Span(roster.name(operation.client).padded(to: nameWidth), Style(attributes: .bold)),
      Span(
        (request.columns <= requestWidth ? request : summary(of: operation).truncated(to: requestWidth))
          + "  "),
      Span(outcome, statusStyle(operation)),
    ]
    if isFocused, operation.number == cursor {
      let fill = theme.style(.selection)
      for index in spans.indices { spans[index].style = fill }
      canvas.fill(rect, with: Cell(" ", fill))
      canvas[Point(rect.x - 1, rect.y)] = Cell(theme.glyph(.selection), fill)
      canvas.moveCursor(to: Point(rect.x, rect.y))
    }
    canvas.write(spans, at: Point(rect.x, rect.y), width: rect.width)
  }

  /// Returns the prefix of a line: the operation's position in the learner's order or in the longest valid
  /// order, or `!!` if it's the one that can't be linearized.
  private func orderPrefix(_ operation: Operation) -> String {
    if let annotation = order?.byOperation[operation.number] {
      let position =
        annotation.position.map { "\($0)." } ?? (operation.number == counterexample?.culprit ? "!!" : "·")
      return " \(position)".padded(to: 5) + "\(annotation.letter) "
    }
    guard let counterexample else { return "" }
    if operation.number == counterexample.culprit { return " !! " }
    let position = counterexample.order.firstIndex(of: operation.number).map { "\($0 + 1)." } ?? ""
    return position.rightAligned(to: 3) + " "
  }
}

extension Operation {
  /// The request, followed by the result if it's a read, such as `read cart=1`.
  package func requestSummary(label: String? = nil) -> String {
    var text = label ?? words.map(\.text).joined(separator: " ")
    if effect == .read, let output { text += "=\(abbreviated(output))" }
    return text
  }
}
