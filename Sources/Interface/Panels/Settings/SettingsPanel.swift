import Engine
import Lessons
import Sessions
import Stage
import TUI

extension PanelID { package static let settings = PanelID("settings") }

/// The system's settings as controls, one per row, above the description of the selected one. A puzzle's
/// settings go in a `SettingsBar` instead, with that description on the status line.
struct SettingsPanel: Panel {
  static let info = PanelInfo(
    id: .settings, title: "The settings", traits: [.showsInNodeView, .scrollable, .draggable],
    view: ViewInfo(name: "settings", help: "the settings"),
    keys: [
      PanelKey(key: .enter, help: "switch the selected setting, or type an exact value"),
      PanelKey(
        key: sweepKey, help: "sweep the selected setting", requirement: "needs free play"),
    ])

  private static let sweepKey: Key = .character("S")
  private static let width = 36

  /// The index of the setting under the cursor.
  private var selected = 0
  private var firstVisible = 0
  /// Whether the mouse button went down on the selected setting's slider.
  private var isDraggingSlider = false
  /// The rows that the longest description needs, so that the list holds still as the selection moves.
  private var descriptionRows = 0
  private var measuredSchema: Schema?
  private(set) var preferredSize: PreferredSize?

  static func availability(in context: ViewContext) -> Availability {
    context.isRequested(id) || context.focus == id ? .all : []
  }

  // MARK: Content

  /// Returns the names of the settings and metrics that the lesson's layout asks this panel to show.
  private static func requestedNames(in context: ViewContext) -> [String] {
    context.lessonArgument(for: Self.id)?.split(separator: " ").map(String.init) ?? []
  }

  /// Returns every setting that the lesson allows, starting with those that it names. On a page that
  /// allows none, the ones that it asks for are there to be read.
  private func settings(in context: ViewContext) -> [ParameterSchema] {
    let world = context.world
    // Once scheduling is manual, it's already among the parameters.
    var all = world.parameters + (world.isManualScheduling ? [] : [.scheduling(isManual: false)])
    if context.lesson == nil {
      let network = NetworkState(of: world)
      all.insert(contentsOf: NetworkSetting.allCases.map { $0.schema(with: network[$0]) }, at: all.count - 1)
    }
    // A debrief keeps its puzzle's settings, and any other page shows only those that it names.
    let activity = context.lesson.flatMap { $0.pages[...$0.pageIndex].compactMap(\.activity).last }
    let requested = Self.requestedNames(in: context)
    let allowed = ((activity?.allowedSettings ?? []) + requested + all.map(\.name)).uniqued()
      .filter { activity?.permitsSetting($0) ?? requested.isEmpty }
      .filter { activity != nil || context.lesson?.hidesSetting($0) != true }
    return (allowed.isEmpty ? requested : allowed).compactMap { name in all.first { $0.name == name } }
  }

  private enum Row: Equatable {
    case heading(String)
    case setting(index: Int)
  }

  /// Returns the rows of the list, which has headings if it's long and the system groups its settings.
  private static func rows(for settings: [ParameterSchema]) -> [Row] {
    let isLong = settings.count { NetworkSetting(name: $0.name) == nil } > 12
    return settings.indices.flatMap { index -> [Row] in
      let group = settings[index].group
      let startsGroup = isLong && group != settings[ifPresent: index - 1]?.group
      return (startsGroup ? [.heading(group ?? "Simulator")] : []) + [.setting(index: index)]
    }
  }

  private static func bar(in context: ViewContext) -> SettingsBar? {
    context.hasSettingsBar ? SettingsBar(context.lesson?.page.activity, schema: context.world.schema) : nil
  }

  /// Returns what the status line says about the selected setting, if there's no panel to say it.
  private func help(in context: ViewContext) -> String? {
    context.hasSettingsBar ? settings(in: context)[ifPresent: selected]?.summary.capitalizedFirst : nil
  }

  private func showHelp(in context: ViewContext) -> [Intent] {
    help(in: context).map { [.showMessage(StatusText($0))] } ?? []
  }

  private static func control(for setting: ParameterSchema, in context: ViewContext) -> SettingControl {
    if let network = NetworkSetting(name: setting.name) {
      let isTypical = NetworkState(of: context.world).uneven.contains(network)
      return SettingControl(
        setting: setting, stops: network.stops(including: setting.value), isTypical: isTypical)
    }
    let moves = context.run.legalMoves(in: context.lesson)
    return SettingControl(
      setting: setting, stops: moves.values(of: setting), conflicts: moves.conflictingValues(of: setting),
      labels: context.world.labels)
  }

  private static func description(
    of setting: ParameterSchema, in context: ViewContext, width: Int, theme: Theme
  ) -> TextRows {
    var text = TextRows(width: width, theme: theme)
    text.add(setting.summary.capitalizedFirst, style: theme.style(.muted))
    // A lesson never needs a typed command.
    if context.lesson == nil { text.add("`:\(Self.command(for: setting))`", style: theme.style(.muted)) }
    return text
  }

  private static func command(for setting: ParameterSchema) -> String {
    NetworkSetting(name: setting.name).map { "network \($0.rawValue)" } ?? "set \(setting.name)"
  }

  private static func intent(toSet setting: ParameterSchema, to value: Value) -> Intent {
    NetworkSetting(name: setting.name).map { .setNetwork($0, to: value) }
      ?? .set(parameter: setting.name, to: value)
  }

  private func canSweep(in context: ViewContext) -> Bool {
    context.canSweep && settings(in: context)[ifPresent: selected]?.name != "scheduling"
  }

  mutating func refresh(in context: ViewContext) {
    guard !context.isPlaying || context.mayShow(Self.id) else { return }
    let schema = context.world.schema
    if measuredSchema !== schema {
      measuredSchema = schema
      let heights = settings(in: context).map {
        Self.description(of: $0, in: context, width: Self.width - 3, theme: Theme()).rows.count
      }
      // Without any settings, the description says why.
      descriptionRows = heights.max() ?? 3
    }
    let rows = Self.rows(for: settings(in: context)).count
    preferredSize = .column(width: Self.width, rows: rows + descriptionRows + 3)
  }

  // MARK: Drawing

  /// The parts of the panel, which drawing and the mouse share.
  private struct Regions {
    let list: Rect
    let description: Rect
    let nameWidth: Int
    /// The rows that are in view, with their indices in the whole list.
    let visible: ArraySlice<Row>

    /// Returns where a row is, which is outside `list` unless it's in view.
    func rect(of row: Row) -> Rect {
      let offset = (visible.firstIndex(of: row) ?? visible.endIndex) - visible.startIndex
      return Rect(x: list.x, y: list.y + offset, width: list.width, height: 1)
    }

    func controlArea(of index: Int) -> Rect { rect(of: .setting(index: index)).split(left: nameWidth + 2).1 }
  }

  private func regions(for settings: [ParameterSchema], in rect: Rect) -> Regions {
    let inside = rect.inset(by: 1)
    let rows = Self.rows(for: settings)
    let height = min(rows.count, max(min(5, inside.height), inside.height - descriptionRows - 1))
    let (list, rest) = inside.split(left: 50).0.split(top: height)
    let cursor = rows.firstIndex(of: .setting(index: selected)) ?? 0
    // The cursor's neighbors stay in view, even across a heading, so that clicks alone can reach every row.
    let margin = min(2, max(0, height - 1) / 2)
    let first = max(
      0, min(max(firstVisible, cursor + margin - height + 1), cursor - margin, rows.count - height))
    return Regions(
      list: list, description: rest.split(top: rest.height > descriptionRows ? 1 : 0).1.split(left: 1).1,
      nameWidth: settings.map(\.label.columns).max() ?? 0, visible: rows.dropFirst(first).prefix(list.height))
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let theme = frame.theme
    let isFocused = self.isFocused(in: context)
    let settings = settings(in: context)
    if let bar = Self.bar(in: context) {
      let controls = settings.map { Self.control(for: $0, in: context) }
      return bar.draw(controls, selected: isFocused ? selected : nil, on: &canvas, in: rect, theme: theme)
    }
    let regions = regions(for: settings, in: rect)
    let isScrolling = regions.visible.count < Self.rows(for: settings).count
    let position = isScrolling ? "\(selected + 1) of \(settings.count)" : ""
    let canChange = context.lesson?.page.activity?.permits(.set) == true && !context.isReplay
    let keyHint = canChange ? "press \(MoveKey.settings.rawValue)" : ""
    canvas.withClip(to: rect) { canvas in
      theme.frame("Settings", right: isFocused ? position : keyHint, isFocused: isFocused)
        .draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      for case (let y, .heading(let title)) in zip(regions.list.y..., regions.visible) {
        canvas.write(title, at: Point(regions.list.x, y), style: theme.style(.accent).adding(.bold))
      }
      for case .setting(let index) in regions.visible {
        let row = regions.rect(of: .setting(index: index))
        let isSelected = isFocused && index == selected
        let marker = isSelected ? String(theme.glyph(.selection)) : " "
        let style = isSelected ? theme.style(.selection) : .plain
        canvas.write(marker + settings[index].label, at: Point(row.x, row.y), style: style)
        Self.control(for: settings[index], in: context)
          .draw(on: &canvas, in: regions.controlArea(of: index), isSelected: isSelected, theme: theme)
        if isSelected { canvas.moveCursor(to: Point(row.x, row.y)) }
      }
      if let setting = settings[ifPresent: selected] {
        Self.description(of: setting, in: context, width: regions.description.width, theme: theme)
          .draw(on: &canvas, in: regions.description)
      } else if context.lesson?.hidesStory == true {
        var text = TextRows(width: regions.description.width, theme: theme)
        text.add(LessonRun.hiddenSettingsMessage, style: theme.style(.muted))
        text.draw(on: &canvas, in: regions.description)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  func describe(in context: ViewContext) -> [String] {
    guard isOpen(in: context) else { return [] }
    let all = settings(in: context)
    let requested = all.filter { Self.requestedNames(in: context).contains($0.name) }
    let settings = (requested.isEmpty || context.lesson?.page.activity != nil ? all : requested).map {
      "- \($0.label): \(context.world.labels.text(ofSetting: $0.value)). \($0.summary.capitalizedFirst). "
        + "Type \(Self.command(for: $0)), followed by \($0.rangeText)."
    }
    return ["Settings:"] + settings
  }

  func status(in context: ViewContext) -> PanelStatus {
    // On a page that's all about the settings, Enter has to keep moving the lesson along.
    let belongsToLesson = context.hasSettingsBar || context.lessonPanels.contains(Self.id)
    let isMixed = context.lesson?.page.activity?.isAboutSettings == false
    var buttons: [ActionBar.Button] = [
      .init(keys: "up down", "Choose a setting"), .init(keys: "left right", "Change it"),
    ]
    if canSweep(in: context) { buttons.append(.init(Self.sweepKey, "Sweep it")) }
    return PanelStatus(
      buttons: (context.hasSettingsBar ? [] : buttons)
        + (belongsToLesson && !isMixed ? [] : [.init(.escape, belongsToLesson ? "Done" : "Close")]),
      handlesEnter: !belongsToLesson,
      actionPrompt: isMixed ? nil : help(in: context) ?? "")
  }

  // MARK: Input

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let direction): return move(direction, in: context)
    case .key(.enter): return edit(in: context)
    case .key(Self.sweepKey) where canSweep(in: context):
      return settings(in: context)[ifPresent: selected].map { [.sweep($0.name)] }
    case .click(let click): return handle(click, in: context)
    case .show where context.hasSettingsBar: return showHelp(in: context)
    case .pageChanged:
      selected = 0
      measuredSchema = nil
      return []
    case .selectSetting(let name):
      selected = settings(in: context).firstIndex { $0.name == name } ?? selected
      return []
    default: return nil
    }
  }

  private mutating func move(_ move: ArrowKey, in context: ViewContext) -> [Intent] {
    let settings = settings(in: context)
    guard let setting = settings[ifPresent: selected] else { return [] }
    if move.isVertical {
      selected = settings.indices.cycle(from: selected, by: move.step) ?? selected
      if let rect = context.rect { firstVisible = regions(for: settings, in: rect).visible.startIndex }
      return showHelp(in: context)
    }
    guard let value = Self.control(for: setting, in: context).value(after: move.step) else {
      return [.showMessage("That's the \(move.step > 0 ? "highest" : "lowest") choice for \(setting.label).")]
    }
    return [Self.intent(toSet: setting, to: value)]
  }

  private mutating func edit(in context: ViewContext) -> [Intent] {
    guard let setting = settings(in: context)[ifPresent: selected] else { return [] }
    let isSlider = Self.control(for: setting, in: context).isSlider
    return isSlider ? [.prompt("\(Self.command(for: setting)) ")] : move(.right, in: context)
  }

  private mutating func handle(_ click: Click, in context: ViewContext) -> [Intent] {
    guard let rect = context.rect else { return [] }
    if let bar = Self.bar(in: context) {
      let places = bar.places(selected: isFocused(in: context) ? selected : nil, in: rect)
      guard !click.isDrag, let index = places.firstIndex(where: { $0.contains(click.point) }) else {
        return []
      }
      selected = index
      return [.focus(Self.id)] + showHelp(in: context)
    }
    let settings = settings(in: context)
    let regions = regions(for: settings, in: rect)
    if !click.isDrag {
      isDraggingSlider = false
      guard
        case .setting(let index) = regions.visible.first(where: { regions.rect(of: $0).contains(click.point) }
        )
      else { return [.focus(Self.id)] }
      firstVisible = regions.visible.startIndex
      selected = index
    }
    guard let setting = settings[ifPresent: selected] else { return [] }
    let control = Self.control(for: setting, in: context)
    let area = regions.controlArea(of: selected)
    let x = click.point.x
    if !click.isDrag { isDraggingSlider = control.track(in: area).contains(x) }
    let value =
      isDraggingSlider ? control.value(onTrackAt: x, in: area) : control.value(onStepperAt: x, in: area)
    guard isDraggingSlider || !click.isDrag, let value, value != setting.value
    else { return [.focus(Self.id)] }
    return [.focus(Self.id), Self.intent(toSet: setting, to: value)]
  }
}
