import Engine
import Sessions
import TUI

/// Draws charts of the run over time: the system's own series, built-in ones such as throughput and latency,
/// and each node's load.
package struct ChartsPane: Pane {
  var series: RunSeries
  var roster: Roster
  /// The series that the system defines. They're drawn first.
  var systemSeries: [SystemSeries] = []
  /// Whether any client has sent a request yet.
  var hasRequests: Bool
  /// The number of messages in flight right now.
  package var inFlightCount = 0
  /// The number of operations pending right now.
  package var pendingCount = 0
  var now: Instant
  var markers: [TimelinePane.Marker]
  /// The instant whose values are printed next to the charts, or nil for the latest values.
  var cursor: Instant?
  var theme: Theme
  var isFocused: Bool

  package init(
    series: RunSeries, roster: Roster, systemSeries: [SystemSeries] = [], hasRequests: Bool, now: Instant,
    markers: [TimelinePane.Marker], cursor: Instant? = nil, theme: Theme, isFocused: Bool
  ) {
    self.series = series
    self.roster = roster
    self.systemSeries = systemSeries
    self.hasRequests = hasRequests
    self.now = now
    self.markers = markers
    self.cursor = cursor
    self.theme = theme
    self.isFocused = isFocused
  }

  /// The number of rows that a chart needs to be legible.
  private static let legibleHeight = 5

  /// Returns the width of the y axis and its labels, to the left of a plot.
  private static func labelWidth(of width: Int) -> Int { width >= 40 ? 12 : 7 }

  /// The width reserved for the value to the right of a plot.
  private static let valueWidth = 7

  private static func plot(in rect: Rect) -> Rect {
    let label = labelWidth(of: rect.width)
    return Rect(
      x: rect.x + label, y: rect.y, width: max(0, rect.width - label - valueWidth), height: rect.height)
  }

  /// Returns the number of time columns that fit in a pane of this size.
  package static func timeColumnCount(in rect: Rect) -> Int { max(1, plot(in: areas(inside(rect))[0]).width) }

  private static func inside(_ rect: Rect) -> Rect {
    Rect(x: rect.x + 2, y: rect.y + 1, width: max(0, rect.width - 4), height: max(0, rect.height - 2))
  }

  /// Returns two side-by-side areas for a wide pane, or a single area otherwise.
  private static func areas(_ content: Rect) -> [Rect] {
    guard content.width >= 90 else { return [content] }
    let width = (content.width - 3) / 2
    return [
      Rect(x: content.x, y: content.y, width: width, height: content.height),
      Rect(x: content.maxX - width, y: content.y, width: width, height: content.height),
    ]
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty else { return }
    let columns = ChartColumns(series, maxColumns: Self.timeColumnCount(in: rect))
    canvas.withClip(to: rect) { canvas in
      let unit = "\(abbreviated(Duration.microseconds(columns.columnDuration))) per column"
      let title = rect.width >= 12 ? "Charts" : ""
      let frame = theme.frame(
        title, right: rect.width >= 40 ? unit : "", note: note(columns),
        isFocused: isFocused)
      let inside = frame.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      let content = Rect(
        x: inside.x + 1, y: inside.y, width: max(0, inside.width - 2), height: inside.height)
      canvas.withClip(to: content) { canvas in
        if !content.isEmpty {
          drawContent(columns, on: &canvas, in: content)
        }
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Describes the interval that the displayed values cover.
  private func note(_ columns: ChartColumns) -> String {
    let column = Int64(selectedColumn(columns))
    let width = columns.columnDuration
    let bounds = [column, column + 1].map { timestampText(Instant(microseconds: $0 * width)) }
    return (cursor == nil ? "counts are live, others for " : "values for ") + "\(bounds[0]) to \(bounds[1]) s"
  }

  private func drawContent(_ columns: ChartColumns, on canvas: inout Canvas, in content: Rect) {
    let systemCharts = columns.charts(of: systemSeries)
    var charts = columns.charts(hasClients: hasRequests)
    for index in charts.indices where cursor == nil {
      charts[index].currentValue = charts[index].gauge.map(currentValue(of:))
    }
    let areas = Self.areas(content)
    if areas.count == 1 {
      let (chartArea, axis) = content.split(bottom: content.height >= 6 ? 1 : 0)
      // The system's own charts take priority over the built-in ones.
      let isTight =
        !systemCharts.isEmpty && chartArea.height < systemCharts.count * Self.legibleHeight + charts.count
      if isTight { charts = [] }
      let remaining = max(0, chartArea.height - systemCharts.count * Self.legibleHeight)
      let preferredLoadHeight = max(roster.nodes.count + 1, chartArea.height / 4)
      let loadHeight = isTight ? 0 : min(preferredLoadHeight, max(0, remaining - charts.count))
      let builtInHeight =
        systemCharts.isEmpty
        ? chartArea.height - loadHeight : min(charts.count * 2, max(0, remaining - loadHeight))
      let (systemArea, lower) = chartArea.split(bottom: builtInHeight + loadHeight)
      let (builtInArea, loadArea) = lower.split(bottom: loadHeight)
      draw(systemCharts, columns, on: &canvas, in: systemArea)
      draw(charts, columns, on: &canvas, in: builtInArea)
      drawLoad(columns, on: &canvas, in: loadArea)
      drawTimeAxis(columns, on: &canvas, in: axis)
      return
    }
    let left = areas[0]
    let right = areas[1]
    let leftCount = systemCharts.isEmpty ? (charts.count + 1) / 2 : 0
    for (area, group) in [
      (left, systemCharts + charts.prefix(leftCount)), (right, Array(charts.dropFirst(leftCount))),
    ] {
      let (body, axis) = area.split(bottom: area.height >= 4 ? 1 : 0)
      var upper = body
      if area == right {
        let evenHeight = upper.height / (group.count + 1)
        let maxLoadHeight = group.isEmpty ? upper.height : max(evenHeight, upper.height - group.count * 2)
        let (above, below) = upper.split(
          bottom: group.isEmpty ? maxLoadHeight : min(max(roster.nodes.count + 1, evenHeight), maxLoadHeight))
        drawLoad(columns, on: &canvas, in: below)
        upper = above
      }
      draw(group, columns, on: &canvas, in: upper)
      drawTimeAxis(columns, on: &canvas, in: axis)
    }
  }

  private func selectedColumn(_ columns: ChartColumns) -> Int {
    cursor.map { max(0, min(columns.buckets.count - 1, columns.column(of: $0))) }
      ?? columns.lastCompleteColumn
  }

  private func currentValue(of gauge: Chart.Gauge) -> Int {
    switch gauge {
    case .messagesInFlight: inFlightCount
    case .pendingOperations: pendingCount
    }
  }

  /// Returns the column whose values are printed next to a chart.
  private func reportedColumn(_ chart: Chart, _ columns: ChartColumns) -> Int {
    let column = selectedColumn(columns)
    return cursor == nil ? chart.lastColumnWithData(through: column) : column
  }

  /// Returns each chart's height. The charts share the height evenly, unless it's too small for all of them
  /// to be legible. In that case, stacked charts get priority over the others.
  private func heights(_ charts: [Chart], in height: Int) -> [Int] {
    let stackedCount = charts.count { !$0.layers.isEmpty }
    let plainCount = charts.count - stackedCount
    if stackedCount == 0 || plainCount == 0 || height >= charts.count * Self.legibleHeight {
      let evenHeight = height / charts.count
      let spare = height % charts.count
      return charts.indices.map { max(1, evenHeight + ($0 < spare && evenHeight > 0 ? 1 : 0)) }
    }
    let plainHeight = max(1, (height - stackedCount * Self.legibleHeight) / plainCount)
    let stackedHeight = max(1, (height - plainHeight * plainCount) / stackedCount)
    return charts.map { $0.layers.isEmpty ? plainHeight : stackedHeight }
  }

  /// Draws charts from top to bottom, shrinking each to a single row if necessary.
  private func draw(_ charts: [Chart], _ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect) {
    guard !charts.isEmpty, !rect.isEmpty else { return }
    var y = rect.y
    for (chart, height) in zip(charts, heights(charts, in: rect.height)) {
      let area = Rect(x: rect.x, y: y, width: rect.width, height: height).intersection(rect)
      y += height
      if area.isEmpty { continue }
      if height < 2 {
        let row = Rect(x: area.x, y: area.y, width: area.width, height: 1)
        drawRow(chart, chart.shortTitle, top: chart.axisMax, columns, on: &canvas, in: row)
      } else {
        drawPlot(chart, columns, on: &canvas, in: area)
      }
    }
  }

  private func drawPlot(_ chart: Chart, _ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect) {
    guard chart.layers.isEmpty else {
      drawStack(chart, columns, on: &canvas, in: rect)
      return
    }
    let value = valueText(chart, columns)
    var title = chart.title
    if let line = chart.line {
      let swatch =
        switch theme.glyphs {
        case .braille: "⣿"
        case .plain: "█"
        case .ascii: "#"
        }
      title += "  \(swatch) \(line.fillName)  ─ \(line.name)"
    }
    let titleWidth = max(0, rect.width - value.columns - 2)
    canvas.write(title.truncated(to: titleWidth), at: Point(rect.x, rect.y), style: theme.style(.muted))
    canvas.write(
      value, at: Point(rect.maxX - value.columns, rect.y), style: Style(attributes: .bold))
    /// Draws a chart's bars, on a scale where the value `top` fills the plot's height.
    drawBars(chart, top: chart.axisMax, columns, on: &canvas, in: drawScale(chart, on: &canvas, in: rect))
  }

  /// Returns the value that's printed next to a chart.
  private func valueText(_ chart: Chart, _ columns: ChartColumns) -> String {
    if let value = chart.currentValue { return chart.text(value) }
    return chart.text(at: reportedColumn(chart, columns))
  }

  /// Draws the y axis below the title, and returns the area that's left for the plot.
  private func drawScale(_ chart: Chart, on canvas: inout Canvas, in rect: Rect) -> Rect {
    let plot = Self.plot(in: rect.split(top: 1).1)
    drawYAxis(beside: plot, topLabel: chart.text(chart.axisMax), on: &canvas)
    return plot
  }

  /// Draws a y axis, with a label such as `100/s┤` at the top and `0┤` at the bottom.
  private func drawYAxis(beside plot: Rect, topLabel: String, on canvas: inout Canvas) {
    let muted = theme.style(.muted)
    for y in plot.y..<plot.maxY {
      let label = if y == plot.y { topLabel } else if y == plot.maxY - 1 { "0" } else { "" }
      canvas[Point(plot.x - 1, y)] = Cell(label.isEmpty ? "│" : "┤", theme.style(.frame))
      canvas.write(label, at: Point(plot.x - 1 - label.columns, y), style: muted)
    }
  }

  // MARK: Stacked charts

  /// Draws a stacked chart under a legend such as `Work, per second  █ goodput 12  ▒ wasted 88`.
  private func drawStack(_ chart: Chart, _ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect) {
    let column = reportedColumn(chart, columns)
    let legend = chart.layers.enumerated().flatMap { index, layer -> [Span] in
      let style = layerStyle(index)
      return [
        Span(index == 0 ? "" : "  "), Span(Chart.layerSwatch(index), style),
        Span(" \(layer.name) ", theme.style(.muted)),
        Span(chart.legendValue(layer, at: column), Style(attributes: .bold)),
      ]
    }
    let length = legend.reduce(0) { $0 + $1.text.columns }
    let title = chart.title + chart.unitSuffix
    let titles = [title, chart.title].filter { $0.columns + 2 + length <= rect.width }
    let heading = titles.first.map { [Span($0 + "  ", theme.style(.muted))] } ?? []
    canvas.write(heading + legend, at: Point(rect.x, rect.y), width: rect.width)
    let plot = drawScale(chart, on: &canvas, in: rect)
    let cursorColumn = cursor.map { _ in column }
    for column in 0..<min(max(0, plot.width), chart.values.count) {
      let rows = chart.layerByRow(at: column, height: plot.height)
      for row in 0..<plot.height {
        let layer = row < rows.count ? rows[row] : nil
        var cell = layer.map { Cell(Chart.layerSymbol($0), layerStyle($0)) } ?? Cell(" ")
        if column == cursorColumn {
          cell = layer == nil ? Cell("┊", cursorStyle) : Cell(cell.scalar, cursorStyle)
        }
        canvas[Point(plot.x + column, plot.maxY - 1 - row)] = cell
      }
    }
  }

  /// The style of the cursor's column. The bar keeps its height, and a dotted line fills the space above it.
  private var cursorStyle: Style { theme.style(.accent).adding(.bold) }

  private func layerStyle(_ index: Int) -> Style { theme.palette.identityColor(index) }

  private func drawBars(
    _ chart: Chart, top: Int, _ columns: ChartColumns, on canvas: inout Canvas, in plot: Rect
  ) {
    let cursorColumn = cursor.map { _ in selectedColumn(columns) }
    for column in 0..<min(max(0, plot.width), chart.values.count) {
      for row in 0..<plot.height {
        let point = Point(plot.x + column, plot.maxY - 1 - row)
        var cell = Cell(
          Chart.barSymbol(chart.values[column], axisMax: top, row: row, rows: plot.height, theme.glyphs),
          theme.style(.good))
        if let value = chart.line?.values[column], cell.scalar == " ", plot.height > 1,
          min(plot.height - 1, value * plot.height / max(1, top)) == row
        {
          cell = Cell("─", theme.style(.waiting))
        }
        // Distinguish a column in which every request failed from one with no requests.
        if row == 0, chart.unit == .fraction, chart.values[column] == 0 {
          cell = Cell("×", theme.style(.bad))
        }
        if column == cursorColumn { cell = Cell(cell.scalar == " " ? "┊" : cell.scalar, cursorStyle) }
        canvas[point] = cell
      }
    }
  }

  /// Draws a chart in a single row: `name  12/s┤▁▂▃▄   3/s`.
  private func drawRow(
    _ chart: Chart, _ name: String, top: Int, _ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect
  ) {
    var primary = chart
    // There's only space for one value, so drop the second series.
    primary.line = nil
    let value = valueText(primary, columns)
    let labelWidth = Self.labelWidth(of: rect.width)
    guard rect.width >= labelWidth + Self.valueWidth + 8 else {
      let nameWidth = max(0, rect.width - value.columns - 1)
      canvas.write(
        "\(name.truncated(to: nameWidth)) \(value)".truncated(to: rect.width), at: Point(rect.x, rect.y))
      return
    }
    let plot = Self.plot(in: rect)
    let topLabel = labelWidth >= 12 ? chart.text(top) : ""
    drawYAxis(beside: plot, topLabel: topLabel, on: &canvas)
    canvas.write(
      name.truncated(to: labelWidth - 2 - topLabel.columns), at: Point(rect.x, rect.y),
      style: theme.style(.muted))
    drawBars(chart, top: top, columns, on: &canvas, in: plot)
    canvas.write(
      value, at: Point(max(plot.maxX + 1, rect.maxX - value.columns), rect.y),
      style: Style(attributes: .bold))
  }

  /// Draws each node's load, all on the same scale so that they can be compared.
  private func drawLoad(_ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect) {
    guard rect.height >= 2 else { return }
    let loads = roster.nodes.indices.map { columns.loadChart(of: NodeID($0)) }
    let top = max(1, loads.flatMap(\.values).compactMap { $0 }.max() ?? 1)
    let title = "Load: events per node, full height is \(top)/s"
    canvas.write(title.truncated(to: rect.width), at: Point(rect.x, rect.y), style: theme.style(.muted))
    var remaining = rect.split(top: 1).1
    let isTruncated = loads.count > remaining.height
    let visibleCount = isTruncated ? remaining.height - 1 : loads.count
    if isTruncated {
      let message = "and \(loads.count - visibleCount) more nodes" + (isFocused ? ": Z zooms" : "")
      canvas.write(
        message.truncated(to: remaining.width), at: Point(remaining.x, remaining.maxY - 1),
        style: theme.style(.muted))
    }
    for (index, chart) in loads.prefix(visibleCount).enumerated() {
      let rows = isTruncated ? 1 : remaining.height / (visibleCount - index)
      let (area, below) = remaining.split(top: rows)
      remaining = below
      drawLoad(chart, of: NodeID(index), top: top, columns, on: &canvas, in: area)
    }
  }

  private func drawLoad(
    _ chart: Chart, of node: NodeID, top: Int, _ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect
  ) {
    let labelWidth = Self.labelWidth(of: rect.width)
    let value = valueText(chart, columns)
    guard rect.width >= labelWidth + Self.valueWidth + 8 else {
      drawRow(chart, roster.name(node), top: top, columns, on: &canvas, in: rect)
      return
    }
    let plot = Self.plot(in: rect)
    drawYAxis(beside: plot, topLabel: "", on: &canvas)
    canvas.write(
      roster.name(node).truncated(to: labelWidth - 2), at: Point(rect.x, rect.y), style: theme.style(.muted))
    drawBars(chart, top: top, columns, on: &canvas, in: plot)
    canvas.write(
      value, at: Point(max(plot.maxX + 1, rect.maxX - value.columns), rect.y),
      style: Style(attributes: .bold))
  }

  /// Draws the time axis, with labels at round times, the run's markers, the playhead and the cursor.
  private func drawTimeAxis(_ columns: ChartColumns, on canvas: inout Canvas, in rect: Rect) {
    let plot = Self.plot(in: rect)
    let x = plot.x
    let width = plot.width
    guard !plot.isEmpty else { return }
    var markerKinds: [Int: TimelinePane.MarkerKind] = [:]
    for marker in markers where marker.time <= now && !marker.kind.isOperation {
      let column = columns.column(of: marker.time)
      markerKinds[column] = max(markerKinds[column] ?? marker.kind, marker.kind)
    }
    let playhead = columns.column(of: now)
    let occupiedColumns = Set(markerKinds.keys).union([playhead]).union(
      cursor.map { [columns.column(of: $0)] } ?? [])
    let steps: [Int64] = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600].map { $0 * 1_000_000 }
    let step = steps.first { $0 / columns.columnDuration >= 10 } ?? 3_600_000_000
    for time in stride(from: Int64(0), to: Int64(width) * columns.columnDuration, by: Int64.Stride(step)) {
      let label = "\(time / 1_000_000)s"
      let column = Int(time / columns.columnDuration)
      guard column + label.columns <= width,
        !(column - 1...column + label.columns).contains(where: occupiedColumns.contains)
      else { continue }
      canvas.write(label, at: Point(x + column, rect.y), style: theme.style(.muted))
    }
    for (column, kind) in markerKinds where column < width {
      canvas[Point(x + column, rect.y)] = Cell(kind.symbol, kind.style(theme))
    }
    let accent = theme.style(.accent).adding(.bold)
    if playhead < width { canvas[Point(x + playhead, rect.y)] = Cell("▲", accent) }
    if let cursor, columns.column(of: cursor) < width {
      canvas[Point(x + columns.column(of: cursor), rect.y)] = Cell("◆", accent)
    }
  }
}
