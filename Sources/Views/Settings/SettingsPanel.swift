import Engine
import TUI
import Wording

extension PanelID { package static let settings = PanelID("settings") }

/// The system's settings, one per line. Up and down select one, and left and right change it.
struct SettingsPanel: Panel {
  static let info = PanelInfo(
    id: .settings, title: "The settings", traits: [.supportsViewpoint, .scrollable],
    view: ViewInfo(name: "settings", help: "all settings; arrows change them", cycle: { _ in [] }))

  /// The index of the setting under the cursor.
  private var selected = 0
  private(set) var preferredSize: PreferredSize?

  /// Returns the names of the settings and metrics that the lesson's layout asks this panel to show.
  private static func names(in context: ViewContext) -> [String] {
    context.lessonArgument(for: Self.id)?.split(separator: " ").map(String.init) ?? []
  }

  private static func settings(in context: ViewContext) -> [ParameterSchema] {
    let all = context.world.parameters
    let requested = names(in: context).flatMap { name in all.filter { $0.name == name } }
    return requested.isEmpty ? all : requested
  }

  private static func metrics(in context: ViewContext) -> [String] {
    let metricNames = context.world.schema.metrics.map(\.name)
    return names(in: context).filter(metricNames.contains).map {
      "\($0) \(abbreviated(context.world.global($0) ?? .none))"
    }
  }

  private static func summary(of setting: ParameterSchema) -> String {
    "\(setting.name): \(setting.summary)."
  }

  mutating func refresh(in context: ViewContext) {
    guard isOpen(in: context) else { return }
    let count = Self.settings(in: context).count
    selected = selected.clamped(toLast: count - 1)
    preferredSize = .column(rows: count + 2)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let theme = frame.theme
    let isFocused = self.isFocused(in: context)
    let settings = Self.settings(in: context)
    let grid = Grid(settings, selected: selected, in: rect.inset(by: 1))
    let hiddenCount = settings.indices.count { grid.cell(of: $0) == nil }
    canvas.withClip(to: rect) { canvas in
      theme.frame(
        "Settings", right: hiddenCount > 0 ? "\(hiddenCount) more" : "",
        note: Self.metrics(in: context).joined(separator: ", "), isFocused: isFocused
      ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      for (index, setting) in settings.enumerated() {
        guard let cell = grid.cell(of: index) else { continue }
        let isSelected = isFocused && index == selected
        let start = Point(cell.x, cell.y)
        let value = isSelected ? "< \(setting.value) >" : "  \(setting.value)"
        let text = " \(setting.name.padded(to: grid.nameWidth)) \(value)".truncated(to: cell.width)
        let style = setting.value == .bool(false) ? theme.style(.muted) : .plain
        canvas.write(
          text.padded(to: cell.width), at: start, style: isSelected ? theme.style(.selection) : style)
        if isSelected { canvas.moveCursor(to: start) }
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  func describe(in context: ViewContext) -> [String] {
    guard isOpen(in: context) else { return [] }
    let settings = Self.settings(in: context).map {
      "- \($0.name) \($0.value) (\($0.rangeText)): \($0.summary)"
    }
    return ["Settings (change one with set NAME VALUE):"] + settings + Self.metrics(in: context)
  }

  func status(in context: ViewContext) -> PanelStatus {
    var footer = [("up down", "choose"), ("left right", "change")]
    if !context.isAtPlayEnd { footer += [("space", "play"), (">", "+1 s")] }
    if context.lesson != nil { footer.append(("enter", "next")) }
    footer += [("?", "help"), ("q", "quit")]
    return PanelStatus(footer: footer, actionPrompt: Self.settings(in: context).first.map(Self.summary))
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let direction): return move(direction, in: context)
    case .click(let click): return select(at: click.point, in: context)
    case .pageChanged:
      selected = 0
      return []
    default: return nil
    }
  }

  private mutating func move(_ move: Move, in context: ViewContext) -> [Intent] {
    let settings = Self.settings(in: context)
    guard let index = settings.indices.cycle(from: selected, by: move.isVertical ? move.step : 0) else {
      return [.showMessage("This system has no settings.")]
    }
    selected = index
    let setting = settings[index]
    if move.isVertical { return [.showMessage(Self.summary(of: setting))] }
    guard let value = setting.stepped(by: move.step) else {
      return [.showMessage("\(setting.name) takes \(setting.rangeText).")]
    }
    return [.set(parameter: setting.name, to: value, confirmation: Self.summary(of: setting))]
  }

  private mutating func select(at point: Point, in context: ViewContext) -> [Intent] {
    guard let rect = context.rect else { return [] }
    let settings = Self.settings(in: context)
    let grid = Grid(settings, selected: selected, in: rect.inset(by: 1))
    guard let index = settings.indices.first(where: { grid.cell(of: $0)?.contains(point) == true }) else {
      return []
    }
    selected = index
    return [.showMessage(Self.summary(of: settings[index]))]
  }

  /// Lays out the settings in as many columns as fit, scrolled so that the selected one is in view.
  private struct Grid {
    let nameWidth: Int
    private let area: Rect
    private let columnWidth: Int
    private let capacity: Int
    private let firstVisible: Int

    init(_ settings: [ParameterSchema], selected: Int, in area: Rect) {
      self.area = area
      nameWidth = settings.map(\.name.columns).max() ?? 0
      columnWidth = max(1, min(area.width, nameWidth + 18))
      capacity = max(0, area.width / columnWidth * area.height)
      firstVisible = max(0, selected - capacity + 1)
    }

    /// Returns the area of the setting at an index, or nil if it's scrolled out of view.
    func cell(of index: Int) -> Rect? {
      guard (0..<capacity).contains(index - firstVisible) else { return nil }
      let (column, row) = (index - firstVisible).quotientAndRemainder(dividingBy: area.height)
      return Rect(x: area.x + column * columnWidth, y: area.y + row, width: columnWidth, height: 1)
    }
  }
}

extension ParameterSchema {
  /// Returns the next value up or down, or nil at the end of the range. Booleans and choices wrap around. A
  /// number changes by one in its leading digit, so 200 steps up to 300.
  fileprivate func stepped(by step: Int) -> Value? {
    func next(_ number: Int) -> Int {
      var unit = 1
      while unit * 10 <= number + min(0, step) { unit *= 10 }
      return number + step * unit
    }
    let stepped: Value
    switch (value, type) {
    case (.bool(let isOn), _): stepped = .bool(!isOn)
    case (.int(let number), _): stepped = .int(next(number))
    case (.time(let time), _): stepped = .time(.milliseconds(next(Int(time.inMicroseconds / 1_000))))
    case (.text(let choice), .symbol(let choices)):
      stepped = .text(choices.cycle(from: choice, by: step) ?? choice)
    default: return nil
    }
    return isInRange(stepped) ? stepped : nil
  }
}
