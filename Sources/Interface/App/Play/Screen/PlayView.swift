import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Draws a run: its panels or a comparison, its bars, and any dialog.
struct PlayView {
  private let play: PlayScreen
  private let facts: PlayFacts
  private let context: ViewContext
  private let frame: PanelFrame
  private var theme: Theme { frame.theme }

  init(_ play: PlayScreen, theme: Theme, cache: DiagramCache = DiagramCache()) {
    cache.startFrame()
    self.play = play
    facts = PlayFacts(play)
    context = facts.context
    frame = PanelFrame(scene: context.scene, theme: theme, cache: cache)
  }

  /// - Parameter keys: What the bars show, if that's already known.
  func draw(on canvas: inout Canvas, keys: Keymap<Void>? = nil) {
    if play.presentation != nil, play.dialog == nil {
      return SlideView(play, theme: theme).draw(on: &canvas)
    }
    let layout =
      canvas.size == play.size ? facts.layout : play.workspace.layout(for: canvas.size, in: context)
    if let message = layout.tooSmallMessage {
      canvas.write(message, at: Point(0, 0))
      return
    }
    let comparison = play.controller.mode.comparison
    if let comparison, let title = layout[.title], let status = layout[.status] ?? layout[.footer] {
      let rect = Rect(x: 0, y: title.maxY, width: canvas.size.width, height: status.y - title.maxY)
      comparison.pane(lesson: play.lesson, picture: context.picture, theme: theme).draw(on: &canvas, in: rect)
    }
    for (panel, rect) in layout.visiblePanels where comparison == nil || PanelID.bars.contains(panel) {
      draw(panel, on: &canvas, in: rect, isBesideStory: layout.isStatusBesideStory)
    }
    if let block = layout.block { LessonPane.drawRule(on: &canvas, beside: block.column, theme: theme) }
    if let rect = layout[.tabs], comparison == nil {
      layout.tabs.draw(
        on: &canvas, in: rect, theme: theme, offersKeys: !play.abilities.ownsBars && play.lesson == nil)
    }
    if let rect = layout.headlines, comparison == nil { draw(.diagram, on: &canvas, in: rect) }
    // A dialog takes every key, so the ones behind it would no longer do what they say.
    if play.dialog != nil { canvas.removeButtons(in: Rect(canvas.size)) }
    // The player has keys of its own.
    if play.abilities.ownsBars { drawKeys(keys ?? RunKeys(facts).bars.map { _ in }, on: &canvas, in: layout) }
    guard play.dialog != nil, let bottom = layout.barsBottom else { return }
    // The status line stays bright, since a dialog can put its own words there.
    let (area, timeline) = Rect(canvas.size).inset(bottom: 1).split(top: bottom)
    play.dialogs.draw(on: &canvas, in: area, dimming: [area.inset(bottom: 1), timeline], play, theme: theme)
  }

  private func drawKeys(_ keymap: Keymap<Void>, on canvas: inout Canvas, in layout: ScreenLayout) {
    var movesBottom = layout.settingsBar?.maxY
    if let rect = layout[.actions] {
      var bar = play.dialog?.actionBar(in: play, theme: theme) ?? keymap.actionBar(theme: theme)
      bar.offersMore = play.lesson != nil
      if play.lesson == nil, play.dialog == nil, !play.isExplaining { bar.cornerKeys = RunKeys.cornerKeys }
      bar.fillsKeys = play.lesson != nil && !play.isExplaining
      bar.draw(on: &canvas, in: rect)
      if layout.block != nil { movesBottom = bar.bottom(in: rect) ?? movesBottom }
    }
    if play.dialog == nil {
      play.workspace.drawPageKeys(on: &canvas, in: layout, below: movesBottom, context, theme: theme)
    }
    if let rect = layout[.footer] { keymap.footerBar(theme: theme).draw(on: &canvas, in: rect) }
  }

  /// Redraws only the cluster diagram, and any space-time diagram next to it, on top of an earlier frame.
  /// A picture may show the time, so the title and the clocks keep up with it.
  func redrawDiagrams(on canvas: inout Canvas) {
    let layout = play.workspace.layout(for: canvas.size, in: context)
    guard layout[.diagram] != nil else { return }
    if let title = layout[.title] {
      canvas.fill(title)
      canvas.removeButtons(in: title)
    }
    for panel in [PanelID.title, .diagram, .spaceTime, .clocks] {
      if let rect = layout[panel] { draw(panel, on: &canvas, in: rect) }
    }
  }

  /// - Parameter isBesideStory: Whether the status leaves out what the story's last lines say.
  func draw(_ panel: PanelID, on canvas: inout Canvas, in rect: Rect, isBesideStory: Bool = false) {
    switch panel {
    case .title:
      var bar = RunTitle(controller: play.controller).bar(now: context.now, theme: theme)
      bar.isPlaying = play.isAnimating
      if !context.isComparing { bar.harm = context.ongoingHarm }
      if play.abilities.takesLesson, ContentsCommand.refusal(in: play) == nil {
        bar.stepKey = Key(ContentsCommand.key)
      }
      if let preload = play.activePreload { bar.notices.append(preparationNotice(preload.fraction)) }
      if ClockAccess(play).isWaitingForRoom { bar.notices.append("No room for clocks") }
      bar.isSolved = play.controller.isSolved && !play.isAnimating
      bar.draw(on: &canvas, in: rect)
    case .status:
      let line = statusLine(in: rect).prefixed(with: play.statusState.warning)
      StatusBar(isBesideStory ? line.besideStory : line, theme: theme).draw(on: &canvas, in: rect)
    case .liveSpaceTime: LiveSpaceTime(context, theme: theme).draw(on: &canvas, in: rect)
    case .latestLines: LatestLines(context, on: canvas.size, theme: theme).draw(on: &canvas, in: rect)
    case .clocks, .clockKey:
      ClockStrip(
        panel == .clocks ? context.clocks ?? .off : .off, of: play.selectableNodes, in: context, theme: theme
      )
      .draw(on: &canvas, in: rect)
    case .actions, .tabs, .footer: break
    default: play.workspace.draw(panel, on: &canvas, in: rect, context, frame)
    }
  }

  /// Room that the status doesn't need says what a puzzle's clock is waiting for.
  private func statusLine(in rect: Rect) -> StatusLine {
    var line = play.dialog?.statusText.map { StatusLine(text: $0) } ?? play.visibleStatusLine
    guard play.dialog == nil, line.hint == nil, let prompt = play.controller.turnPrompt else { return line }
    if line.text.isEmpty {
      let isMessageSelected = if case .message = play.selection { true } else { false }
      let text = prompt.text(isMessageSelected: isMessageSelected)
      let bar = StatusBar(text: play.statusState.warning + text, theme: theme)
      if bar.fullRows(width: rect.width) <= rect.height { line.text = text }
    } else if case .turn(let turn) = play.lastOutcome, turn.message != nil {
      line.hint = prompt.hint
    } else if case .status = play.lastOutcome,
      play.session.movesSoFar.last?.position.instant == play.session.now
    {
      line.hint = play.controller.undecidedPuzzle?.promptAfterMove(in: play.session)
    }
    return line
  }
}

extension PlayScreen {
  /// Returns the whole screen, drawn from scratch.
  func renderScreen(_ theme: Theme = Theme()) -> Canvas {
    var canvas = Canvas(size)
    PlayView(self, theme: theme).draw(on: &canvas)
    return canvas
  }
}
