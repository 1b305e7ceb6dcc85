import Drawing
import Engine
import Sessions
import TUI
import Wording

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
    if let (holder, rect) = layout.inOrder.first(where: { panels[$0.0]?.holdsMouse == true }) {
      if mouse.what == .release { panels[holder]?.holdsMouse = false }
      if mouse.what == .drag {
        return change(holder) { $0.press(Click(point: mouse.point), in: rect, in: &$1) } ?? []
      }
    }
    if overlay != nil { return updateOverlay(mouse, in: layout) }
    guard let (panel, rect) = panel else { return [] }
    // Where two runs are compared there is no panel of the one that was played.
    if comparing != nil, mouse.what == .press || mouse.what == .drag, panel != .footer { return [] }
    switch mouse.what {
    case .press:
      return press(panel, in: rect, Click(point: mouse.point, target: target, loss: loss))
    case .wheelUp, .wheelDown: return turnWheel(mouse.what == .wheelDown ? 1 : -1, on: panel)
    case .drag, .release: return []
    }
  }

  private mutating func press(_ panel: PanelID, in rect: Rect, _ click: Click) -> [Request] {
    switch panel {
    case .footer: return press(footerBar.key(at: click.point, in: rect))
    case .title, .status: return []
    default: break
    }
    var click = click
    if panel != .timeline, focus != panel, panelsInOrder.contains(panel) {
      focus = panel
      click.givesKeys = true
    }
    return change(panel) { $0.press(click, in: rect, in: &$1) } ?? []
  }

  private mutating func press(_ key: Key?) -> [Request] {
    guard let key else { return [] }
    return update(key)
  }

  mutating func select(_ target: Selection) -> [Request] {
    switch target {
    case .node(let id): return perform(ViewCommand.select(roster.name(id)))
    case .link(let link):
      return perform(ViewCommand.select("\(roster.name(link.from))>\(roster.name(link.to))"))
    case .message(let name):
      isPlaying = false
      selection = .message(name)
      tellSelectedMessage()
      return []
    }
  }

  /// Says what became of a message that was lost: Enter goes there, and `y` asks why. False: it is long ago.
  mutating func tell(_ loss: Loss) -> Bool {
    let found = world.losses(since: loss.time, among: 2_000).first { index in
      world.traceEvent(index).message == loss.message
    }
    guard let found else { return false }
    isPlaying = false
    selection = .link(Direction(loss.message.from, loss.message.to))
    let line = world.traceLine(found)
    inquiry = Inquiry(answer: WhyAnswer(sentence: "", place: .record(found)), record: found)
    say("\(clock(line.time)) s, \(line.sentence) Press y for the cause.", hint: StatusHint.goesThere)
    return true
  }

  mutating func scrub(to column: Int, in rect: Rect) -> [Request] {
    let time = TimelinePanel.pane(self, Theme(), in: rect, isFocused: false).time(at: column, in: rect)
    // The tape ends at the live edge: the mouse never makes more of the run.
    return perform(ViewCommand.seek(.instant(min(time, session.end) - .zero)))
  }

  /// Moves by one where the wheel is turned: in time, unless the panel has more than it can show.
  private mutating func turnWheel(_ step: Int, on panel: PanelID) -> [Request] {
    if change(panel, { $0.turnWheel(step, in: $1) }) == true { return [] }
    guard Panels.type(of: panel)?.isList != false else {
      return perform(step > 0 ? ViewCommand.step : .stepBack)
    }
    focus = panelsInOrder.contains(panel) ? panel : focus
    return perform(.move(step > 0 ? .down : .up))
  }

  private mutating func updateOverlay(_ mouse: Mouse, in layout: Layout) -> [Request] {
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
