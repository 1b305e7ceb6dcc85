import Stage
import TUI

/// Finds a row for the clocks in a lesson's finished layout. It only rearranges what's below the stage, so no
/// box can move, and if nothing there can spare a row, the clocks are left out.
struct ClockSpace {
  /// Whether the timeline has to stay, because it's being dragged.
  let keepsTimeline: Bool

  let isStatusEmpty: Bool

  /// Returns what the lesson's page would lose with one row fewer.
  let pageLoss: (Rect) -> LessonPane.Loss

  /// Returns the layout's panels, with the clocks if there's room.
  func panels(in layout: ScreenLayout) -> [PanelID: Rect] {
    var panels = layout.panels
    guard let picture = layout[.diagram] else { return panels }
    if let block = layout.block {
      panels[.clocks] = block.clocks
      return panels
    }
    guard let lender = lender(in: layout), let lent = layout[lender] else { return panels }
    let between = layout.visiblePanels.filter { panel, rect in
      (!panel.isOnStage || rect == layout.settingsBar) && rect.y >= picture.maxY && rect.y < lent.y
    }
    for (panel, rect) in between { panels[panel] = rect.lowered }
    panels[lender] = lent.height > 1 ? lent.inset(top: 1) : nil
    let row = Rect(x: lent.x, y: between.map { $0.1.y }.min() ?? lent.y, width: lent.width, height: 1)
    panels[.clocks] = row
    if lender == .timeline, let column = layout[.lesson], column.x > 0 {
      panels[.clocks] = row.inset(right: column.width)
      panels[.timeline] = row.inset(left: column.x)
    }
    return panels
  }

  /// Returns whatever would miss a row the least.
  private func lender(in layout: ScreenLayout) -> PanelID? {
    // A column has no row under the picture to lend, but the timeline can make do with the room below it.
    let hasColumn = (layout[.lesson]?.x ?? 0) > 0
    if hasColumn, layout[.timeline] != nil { return .timeline }
    let loss = hasColumn ? nil : layout[.lesson].map(pageLoss)
    if loss == .nothing { return .lesson }
    if layout.hasSpareActionRow { return .actions }
    if layout[.timeline] != nil, !keepsTimeline { return .timeline }
    if layout[.status] != nil, isStatusEmpty { return .status }
    return loss == .prose ? .lesson : nil
  }
}
