import Engine
import TUI
import Wording

/// Draws one node or client in the cluster diagram, at any size.
///
/// A full card has the node's name and role badge on its border. Inside are a header with the epoch and the
/// next timer, a strip that summarizes a list such as the log, and the node's fields. A one-line card without
/// a border is called a chip.
struct NodeCard {
  let node: NodeView
  let scene: Scene
  let theme: Theme

  /// Whether the lesson chose which fields to show.
  var hasRequestedFields = false

  /// The fields to show, if they fit.
  let rows: CardRows

  var isSelected = false
  var side: Side?

  /// Whether the card is seen from another node's viewpoint, which hides its state.
  var isHidden = false

  /// Whether the diagram shows only what one node, the viewpoint, knows. If so, the card omits the fields
  /// that only the engine knows: logical clocks and clock error.
  var hasViewpoint = false

  func draw(on canvas: inout Canvas, in rect: Rect) {
    if rect.height < 3 {
      drawChip(on: &canvas, in: rect)
      return
    }
    // If a long name doesn't fit next to the badge, drop the selection marker first, and then move the badge
    // to the bottom border if that's free.
    let isTight = !badge.isEmpty && title.columns + badge.columns + 9 > rect.width
    let name = isTight ? node.name : title
    let isTooLong = !badge.isEmpty && name.columns + badge.columns + 9 > rect.width
    let isBadgeAtBottom = isTooLong && note(width: rect.width).isEmpty
    // A frozen or crashed node doesn't need its badge, because the bottom border says the same thing.
    let badge = isBadgeAtBottom || (isTooLong && node.condition != .up) ? "" : badge
    let titleWidth = max(3, rect.width - 6 - (badge.isEmpty ? 0 : badge.columns + 3))
    let title = name.truncatedKeepingNumber(to: titleWidth)
    let inner = rect.inset(by: 1)
    let width = inner.width - 2
    let (lines, hiddenCount) = isHidden ? ([], 0) : lines(width: width, count: inner.height)
    var frame = frame(title, badge, hiddenCount: hiddenCount, width: rect.width)
    if isBadgeAtBottom { frame.note = self.badge }
    let inside = frame.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    let titleStyle = isSelected ? theme.style(.selection) : frame.titleStyle.adding(.bold)
    for x in rect.x + 3..<min(rect.maxX - 3, rect.x + 3 + title.columns) {
      canvas[Point(x, rect.y)].style = titleStyle
    }
    let origin = Point(inside.x + 1, inside.y)
    if isHidden {
      drawLastHeard(on: &canvas, in: inside)
      return
    }
    for (row, spans) in lines.enumerated() {
      canvas.write(spans.map(\.span), at: Point(origin.x, origin.y + row), width: width)
    }
  }

  // MARK: - The border

  private var mutedStyle: Style { theme.style(.muted) }

  private var color: Style {
    if isHidden { return mutedStyle }
    switch node.condition {
    case .down: return theme.style(.bad)
    case .frozen: return theme.style(.waiting)
    case .up:
      return tone == .bad ? theme.style(.bad) : theme.palette.identityColor(scene.colorIndex(of: node.id))
    }
  }

  private var tone: Tone { node.inspection?.tone ?? .plain }

  private var borderKind: BorderKind {
    if isHidden { return .rounded }
    if node.condition != .up { return .dashed }
    return tone == .strong || tone == .waiting ? .heavy : .rounded
  }

  private var badge: String { isHidden ? "" : node.badge }

  private var title: String {
    (isSelected ? String(Character(Glyph.selection.scalar(for: theme.glyphs))) : "") + node.name
  }

  /// Returns the card's border. `hiddenCount` is the number of requested fields that didn't fit.
  private func frame(_ title: String, _ badge: String, hiddenCount: Int, width: Int) -> Frame {
    let isStrong = tone == .strong && node.condition == .up && !isHidden
    let style = isStrong ? color.adding(.bold) : color
    let overflowNote = hiddenCount > 0 ? "\(hiddenCount) more" : ""
    return Frame(
      title, right: badge, note: note(width: width), rightNote: overflowNote, kind: borderKind, style: style,
      noteStyle: style)
  }

  /// Returns the text for the bottom border: the node's most important fault, or its side of a partition.
  private func note(width: Int) -> String {
    if let side, side.size == nil { return side.label }
    if isHidden { return "" }
    let note = faultText(width: width)
    return note.isEmpty ? side?.label ?? "" : note
  }

  private func faultText(width: Int) -> String {
    let elapsed = secondsText(scene.now - node.since)
    if node.condition == .frozen { return width < 16 ? "frozen" : "frozen \(elapsed)" }
    if node.condition == .down { return width < 14 ? "for \(elapsed)" : "down \(elapsed)" }
    if node.slowdown > 1 { return "slow ×\(node.slowdown)" }
    let error = node.clockError.inMicroseconds
    if error != 0 {
      let magnitude = abbreviated(Duration.microseconds(abs(error)))
      // Use + or - if there's no space for "ahead" or "behind".
      if magnitude.columns > width - 13 { return (error > 0 ? "+" : "-") + magnitude }
      return "\(error > 0 ? "ahead" : "behind") \(magnitude)"
    }
    if node.driftPPM != 0 { return "drift \(node.driftPPM > 0 ? "+" : "")\(node.driftPPM)ppm" }
    return node.queueLength > 0 ? "\(node.queueLength) waiting" : ""
  }

  // MARK: - The content

  /// Returns up to `count` rows of content, and the number of requested fields that didn't fit.
  private func lines(width: Int, count: Int) -> (lines: [[CardSpan]], hiddenCount: Int) {
    if node.isClient { return ([[CardSpan(lastOperationText(width: width), operationStyle)]], 0) }
    if count == 1 { return singleLine(width: width) }
    var lines: [[CardSpan]] = []
    let header = header(width: width)
    let strip = strip(width: width)
    let allFields = nodeFields
    let nonEmptyFields = allFields.filter { !$0.isEmpty }
    // Fields that the lesson asks for take priority over the header and the strip.
    let requestedRows = hasRequestedFields ? packed(nonEmptyFields, width: width).count : 0
    let neededRows = requestedRows + (header.isEmpty ? 0 : 1) + (strip == nil ? 0 : 1)
    let dropsHeader = requestedRows > 0 && neededRows > count && !isRequested(scene.epochField)
    let dropsStrip =
      requestedRows > 0 && neededRows - (dropsHeader ? 1 : 0) > count && !isRequested(scene.stripField)
    if !header.isEmpty, !dropsHeader { lines.append(header) }
    if let strip, !dropsStrip { lines.append([strip]) }
    // A crashed node has lost its in-memory state, so it has no fields to show.
    if node.condition == .down {
      if let damage = node.diskDamageText { lines.append([CardSpan(damage, mutedStyle)]) }
      return (Array(lines.prefix(count)), 0)
    }
    let freeRows = max(0, count - lines.count)
    guard allFields.count <= freeRows else {
      guard hasRequestedFields else {
        return (lines + packed(nonEmptyFields, width: width).prefix(freeRows), 0)
      }
      let fields = CardFields(nonEmptyFields, width: width, rows: freeRows, labelStyle: mutedStyle)
      return (lines + fields.lines, fields.hiddenCount)
    }
    var spareRows = freeRows - allFields.count
    for field in allFields {
      let rows = field.isEmpty ? [[]] : packed([field], width: width, spareRows: spareRows)
      spareRows -= rows.count - 1
      lines += rows
    }
    return (Array((lines + timerRows(width: width, count: count - lines.count)).prefix(count)), 0)
  }

  private func packed(_ fields: [Field], width: Int, spareRows: Int = 0) -> [[CardSpan]] {
    CardFields.packed(fields, width: width, spareRows: spareRows, labelStyle: mutedStyle)
  }

  /// Returns a blank row followed by a labeled bar for each timer, if the card is large enough.
  private func timerRows(width: Int, count: Int) -> [[CardSpan]] {
    guard !hasRequestedFields, width >= 28, count > node.timers.count, node.timers.count > 1 else {
      return []
    }
    let nameWidth = node.timers.map(\.name.columns).max() ?? 0
    return [[]]
      + node.timers.sorted { ($0.due, $0.name) < ($1.due, $1.name) }.map { timer in
        let label = timer.name.padded(to: nameWidth) + " "
        return [
          CardSpan(label, mutedStyle),
          CardSpan(progressBar(remainingFraction(of: timer), width: max(0, width - label.columns)), color),
        ]
      }
  }

  /// Returns the header row, which has the epoch and the time left on the next timer: `T3 ██████░░░`.
  private func header(width: Int) -> [CardSpan] {
    var spans: [CardSpan] = []
    if let label = scene.epochLabel(node) { spans.append(CardSpan(label, color.adding(.bold))) }
    let usedWidth = spans.isEmpty ? 0 : (spans[0].text.columns + 1)
    let freeWidth = width - usedWidth
    guard freeWidth >= 3 else { return spans }
    if node.condition == .down {
      spans.append(
        CardSpan((spans.isEmpty ? "" : " ") + String(repeating: "·", count: freeWidth), mutedStyle))
    } else if let timer = nextTimer, !hasRequestedFields || isRequested(scene.epochField) {
      // If the lesson chooses the fields, show the timer bar only when the epoch is one of them. Other
      // lessons don't explain what the bar means.
      let showsName = spans.isEmpty && timer.name.columns + 5 <= freeWidth
      if showsName { spans.append(CardSpan(timer.name, mutedStyle)) }
      let length = showsName ? freeWidth - timer.name.columns - 1 : freeWidth
      spans.append(
        CardSpan((spans.isEmpty ? "" : " ") + progressBar(remainingFraction(of: timer), width: length), color)
      )
    }
    return spans
  }

  private func isRequested(_ field: String?) -> Bool {
    guard let field else { return false }
    return rows.requestedNames.contains(field)
  }

  private var nextTimer: TimerView? { node.timers.min { $0.due < $1.due } }

  /// Returns the fraction of a timer's duration that's still left, from 0 to 1.
  private func remainingFraction(of timer: TimerView) -> Double {
    let total = Double((timer.due - timer.setAt).inMicroseconds)
    return total > 0 ? Double((timer.due - scene.now).inMicroseconds) / total : 0
  }

  /// Fits the content into one row, with the header on the left and the strip or the first field on the
  /// right. Requested fields take priority over the timer bar.
  private func singleLine(width: Int) -> (lines: [[CardSpan]], hiddenCount: Int) {
    var header = self.header(width: max(6, width / 2))
    let nonEmptyFields = nodeFields.filter { !$0.isEmpty }
    var freeWidth: Int { width - header.reduce(0) { $0 + $1.text.columns } - (header.isEmpty ? 0 : 1) }
    func isTruncated(_ lines: [[CardSpan]]) -> Bool {
      lines.count > 1 || lines.joined().contains(where: \.isTruncated)
    }
    if hasRequestedFields, !nonEmptyFields.isEmpty, isTruncated(packed(nonEmptyFields, width: freeWidth)) {
      header = isRequested(scene.epochField) && scene.epochLabel(node) != nil ? Array(header.prefix(1)) : []
      let fields = CardFields(nonEmptyFields, width: freeWidth, rows: 1, labelStyle: mutedStyle)
      return (
        [header + (header.isEmpty ? [] : [CardSpan(" ")]) + (fields.lines.first ?? [])], fields.hiddenCount
      )
    }
    if isRequested(scene.stripField), nonEmptyFields.isEmpty, hasPercentageStrip {
      guard let strip = strip(width: width) else { return ([], 0) }
      return ([[strip]], 0)
    }
    func makeDetail() -> [CardSpan]? {
      let strip = strip(width: freeWidth).map { [$0] }
      let first = packed(nonEmptyFields, width: freeWidth).first
      return hasRequestedFields ? first ?? strip : strip ?? first
    }
    var detail = makeDetail()
    if detail?.last?.isTruncated == true, header.count > 1 {
      // Drop the timer bar rather than truncate the text next to it.
      header.removeLast()
      detail = makeDetail()
    }
    guard let detail else { return ([self.header(width: width)], 0) }
    return ([header + (header.isEmpty ? [] : [CardSpan(" ")]) + detail], 0)
  }

  private var hasPercentageStrip: Bool {
    guard let name = scene.stripField, case .list(let items)? = node.inspection?[name] else { return false }
    return Strip(items).isPercentages
  }

  private func strip(width: Int) -> CardSpan? {
    guard let name = scene.stripField, let value = node.inspection?[name], value != .none else { return nil }
    // After a crash, show the strip only if it's stored on disk and the disk is intact.
    let isDown = node.condition == .down
    if isDown, node.diskDamageText != nil || !scene.nodesWithDurableStrip.contains(node.id) { return nil }
    guard case .list(let items) = value else { return CardSpan(abbreviated(value), width: width) }
    // Label an empty list, because a lone dot would be cryptic.
    if items.isEmpty { return CardSpan("\(name) ·".columns <= width ? "\(name) ·" : "·", mutedStyle) }
    return Strip(items).span(width: width, style: isDown ? mutedStyle : color)
  }

  /// This node's values for the fields that the cards show.
  private var nodeFields: [Field] {
    var fields: [Field] = []
    for name in rows.names {
      if let field = field(name) { fields.append(field) }
    }
    return fields
  }

  private func field(_ name: String) -> Field? {
    guard let inspection = node.inspection else { return nil }
    return inspection.fields.first { $0.name == name } ?? builtInField(name)
  }

  /// Returns a field that the engine provides for every node, regardless of its system.
  private func builtInField(_ name: String) -> Field? {
    switch name {
    case "clock": return Field(name: name, value: .text(timestampText(node.clock)))
    case "lamport" where !hasViewpoint: return Field(name: name, value: .int(node.lamport))
    case "vector" where !hasViewpoint && !node.vector.isEmpty:
      return Field(name: name, value: .clock(node.vector))
    case "error" where !hasViewpoint:
      let error = node.clockError
      return Field(name: name, value: .text((error > .zero ? "+" : "") + abbreviated(error)))
    default: return nil
    }
  }

  // MARK: - In a node's view

  /// Draws the last message that the viewpoint received from this node, or `?` if there was none.
  private func drawLastHeard(on canvas: inout Canvas, in inside: Rect) {
    let width = inside.width - 2
    guard let message = scene.lastHeard[node.id], width > 0 else {
      canvas.write(
        "?", at: Point(inside.x + inside.width / 2, inside.y + inside.height / 2), style: mutedStyle)
      return
    }
    let elapsed = age(of: message)
    let rows =
      inside.height == 1
      ? [Span("\(message.text) \(elapsed)", mutedStyle)]
      : [Span(width < 16 ? "\(elapsed) ago" : "heard \(elapsed) ago", mutedStyle), Span(message.text)]
    for (row, span) in rows.enumerated() where row < inside.height {
      canvas.write([span], at: Point(inside.x + 1, inside.y + row), width: width)
    }
  }

  private func age(of message: HeardMessage) -> String { secondsText(scene.now - message.time) }

  // MARK: - Clients and chips

  private var operation: Operation? { scene.history.last { $0.client == node.id } }

  private var operationStyle: Style {
    switch operation?.status {
    case .ok: theme.style(.good)
    case .pending: theme.style(.waiting)
    case nil: mutedStyle
    default: theme.style(.bad)
    }
  }

  /// Returns the most detailed description of the client's last operation that fits.
  private func lastOperationText(width: Int) -> String {
    guard let operation else { return "idle".truncated(to: width) }
    let request = operation.words.map(\.text).joined(separator: " ")
    let end = operation.returned ?? scene.now
    let duration =
      operation.returned == nil ? secondsText(end - operation.invoked) : abbreviated(end - operation.invoked)
    let status = operation.status == .pending ? "waits" : operation.status.text
    let result =
      operation.effect == .read && operation.status == .ok ? operation.output.map(abbreviated) : nil
    let candidates = [
      result.map { "\(request): \($0) \(duration)" }, result.map { "\(operation.kind): \($0) \(duration)" },
      result.map { "\($0) \(duration)" }, result, "\(request) \(status) \(duration)", "\(request) \(status)",
      "\(operation.kind) \(status) \(duration)",
      "\(operation.kind) \(status)", status,
    ]
    let bestFit = candidates.compactMap { $0 }.first { $0.columns <= width }
    return bestFit ?? (operation.status == .ok ? "ok" : "not ok").truncated(to: width)
  }

  private func drawChip(on canvas: inout Canvas, in rect: Rect) {
    let nameStyle = isSelected ? theme.style(.selection) : color.adding(.bold)
    let title = title.truncated(to: max(3, rect.width - (badge.isEmpty ? 0 : badge.columns + 1)))
    var spans = [Span(title, nameStyle)]
    let restWidth = rect.width - title.columns - 1
    if isHidden {
      let lastMessage = scene.lastHeard[node.id].map { "\($0.text) \(age(of: $0))" }
      spans.append(Span(" \((lastMessage ?? "?").truncated(to: max(1, restWidth)))", mutedStyle))
    } else if let side, side.size == nil {
      spans.append(Span(" " + (side.label.columns <= restWidth ? side.label : side.name), .plain))
    } else if node.isClient {
      spans.append(Span(" " + lastOperationText(width: max(0, restWidth)), operationStyle))
    } else {
      if let side { spans.append(Span(" " + side.name, .plain)) }
      if !badge.isEmpty { spans.append(Span(" " + badge, color)) }
      let usedWidth = spans.reduce(0) { $0 + $1.text.columns }
      let freeWidth = max(0, rect.width - usedWidth - 1)
      let percentageStrip = hasPercentageStrip ? strip(width: freeWidth) : nil
      let content = percentageStrip.map { [$0] } ?? singleLine(width: freeWidth).lines.first ?? []
      // Never show a truncated number, since `10…` could be 10 or 100.
      let isTruncatedNumber = content.last?.isTruncatedAfterDigit == true
      if !content.isEmpty, node.condition == .up, !isTruncatedNumber {
        spans += [Span(" ")] + content.map(\.span)
      }
    }
    canvas.fill(rect)
    // Center a client's text, so that links end equally close to it on both sides.
    let length = min(rect.width, spans.reduce(0) { $0 + $1.text.columns })
    let start = node.isClient ? rect.x + (rect.width - length) / 2 : rect.x
    canvas.write(spans, at: Point(start, rect.y), width: rect.width)
  }
}

extension String {
  /// Truncates a node's name but keeps its trailing number, so that `consumer1` and `consumer2` still differ.
  fileprivate func truncatedKeepingNumber(to width: Int) -> String {
    let number = String(reversed().prefix(while: \.isNumber).reversed())
    let stemWidth = width - number.count
    guard stemWidth >= 2 else { return truncated(to: width) }
    return String(dropLast(number.count)).truncated(to: stemWidth) + number
  }
}
