import Views
import Engine
import Sessions
import TUI

extension Play {
  /// Handles the mouse: a click selects what it is on, the wheel and a drag move in time on the tape and
  /// scroll elsewhere, and a label of the footer is its key.
  ///
  /// - Parameters:
  ///   - target: what of the cluster is drawn at that place.
  ///   - loss: the message that was lost there.
  mutating func update(_ mouse: Mouse, on target: Selection?, _ loss: Loss? = nil) -> [Request] {
    if mouse.what == .press { forgetWhy(for: nil) }
    let layout = layout
    let panel = layout.inOrder.first { $0.1.contains(mouse.point) }
    if let dragged = workspace.draggedPanel, layout[dragged] != nil {
      if mouse.what == .release { workspace.draggedPanel = nil }
      if mouse.what == .drag {
        send(.click(Click(at: mouse.point)), to: dragged)
        return []
      }
    }
    if overlay != nil { return updateOverlay(mouse, in: layout) }
    guard let (panel, rect) = panel else { return [] }
    // Where two runs are compared there is no panel of the one that was played.
    if comparing != nil, mouse.what == .press || mouse.what == .drag, panel != .footer { return [] }
    switch mouse.what {
    case .press:
      if panel == .footer { return press(footerBar.key(at: mouse.point, in: rect)) }
      click(Click(at: mouse.point, target: target, loss: loss), on: panel)
      return []
    case .wheelUp, .wheelDown: return turnWheel(mouse.what == .wheelDown ? 1 : -1, on: panel)
    case .drag, .release: return []
    }
  }

  private mutating func click(_ click: Click, on panel: PanelID) {
    guard let info = panel.info else { return }
    let isDraggable = info.traits.contains(.draggable)
    let gainsFocus =
      !isDraggable && workspace.focus != panel && workspace.tabOrder(in: context).contains(panel)
    if isDraggable { workspace.draggedPanel = panel }
    if gainsFocus { workspace.focus = panel }
    if send(.click(click), to: panel) == nil, gainsFocus { announceFocus() }
  }

  private mutating func press(_ key: Key?) -> [Request] {
    guard let key else { return [] }
    return update(key)
  }

  mutating func select(_ target: Selection) {
    switch target {
    case .node(let id): _ = perform(ViewCommand.select(roster.name(id)))
    case .link(let link): _ = perform(ViewCommand.select(name(of: link)))
    case .message:
      isPlaying = false
      selection = target
      tellSelectedMessage()
    }
  }

  /// Moves by one where the wheel is turned: in time, unless the panel has more than it can show.
  private mutating func turnWheel(_ step: Int, on panel: PanelID) -> [Request] {
    if send(.scroll(step), to: panel) != nil { return [] }
    guard panel.info?.traits.contains(.scrollable) != false else {
      return perform(step > 0 ? ViewCommand.step : .stepBack)
    }
    workspace.focus = workspace.tabOrder(in: context).contains(panel) ? panel : workspace.focus
    return perform(.move(step > 0 ? .down : .up))
  }

  private mutating func updateOverlay(_ mouse: Mouse, in layout: ScreenLayout) -> [Request] {
    switch (mouse.what, overlay) {
    case (.wheelUp, .choice), (.wheelUp, .help): return update(.up)
    case (.wheelDown, .choice), (.wheelDown, .help): return update(.down)
    case (.press, _):
      if let footer = layout[.footer], footer.contains(mouse.point) {
        return press(footerBar.key(at: mouse.point, in: footer))
      }
      guard case .choice(var choice) = overlay,
        let row = choicePane(choice, Theme()).row(at: mouse.point, in: Rect(size))
      else { return [] }
      choice.selected = row
      return update(choice, .enter)
    default: return []
    }
  }
}
