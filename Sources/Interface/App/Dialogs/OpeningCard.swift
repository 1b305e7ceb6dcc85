import Engine
import Figures
import Lessons
import Panels
import Stage
import TUI

/// A scenario's notes. They describe the picture, so they go below it, in place of the story and the moves.
struct OpeningCard: Dialog {
  /// Says that the file's own run doesn't meet its expectations.
  var warning: String?
  private let paragraphs: [(text: String?, role: Role?)]
  private let offersCaptions: Bool
  /// Its advice takes the place of the heading.
  private var scroller: Scroller = Scroller()

  init(of scenario: OpenScenario, in controller: RunController) {
    let file = scenario.file
    offersCaptions = controller.hasEarlierCaptions
    paragraphs = [
      (scenario.isChanged(in: controller.session) ? OpenScenario.changeNotice : nil, .waiting),
      (scenario.opensWithNotes ? file.description : "This scenario opens partway through its run.", nil),
      (file.suggestion.map { "Try this: \($0)" }, .waiting),
      (file.source.map { "Source: \($0)" }, .muted),
    ]
  }

  var style: DialogStyle { .floating }

  func footer(in context: some DialogContext) -> [KeyHint] {
    guard let play = context.shownRun else { return [] }
    let captions: [KeyHint] = offersCaptions ? [("enter", "play from the beginning")] : []
    let scroll: [KeyHint] = maxOffset(in: Self.area(in: play.layout)) > 0 ? [("up down", "scroll")] : []
    return captions + [("space", "play from here")] + scroll + [("esc", "close")]
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    switch key {
    case .enter where offersCaptions: return [.close, .run(CaptionsCommand())]
    case .character(" "): return [.close, .run(PlayPauseCommand())]
    case _ where key == Key(AboutCommand.key): return [.close, .run(AboutCommand())]
    case .escape, .enter, .character("q"): return [.close]
    default:
      guard let area = context.shownRun.map({ Self.area(in: $0.layout) }) else { return [] }
      let (maxOffset, hints) = (maxOffset(in: area), footer(in: context))
      scroller.handle(key, pageHeight: area.height - 1, maxOffset: maxOffset, offering: hints)
      return []
    }
  }

  func draw(on canvas: inout Canvas, in _: Rect, _ context: some DialogContext, theme: Theme) {
    guard let play = context.shownRun else { return }
    let layout = play.workspace.layout(for: canvas.size, in: play.context)
    let (area, offset, advice) = (Self.area(in: layout), scroller.offset, scroller.advice)
    for bar in [PanelID.latestLines, .status, .actions, .timeline, .clocks, .clockKey] {
      if let rect = layout[bar] { canvas.fill(rect) }
    }
    let (heading, body) = area.split(top: 1)
    let hiddenCount = maxOffset(in: area) - offset
    canvas.drawHeading(
      [Span(advice.isEmpty ? "About this scenario" : advice, Style(attributes: .bold))],
      note: hiddenCount > 0 ? " ▼ \(hiddenCount) more" : "", in: heading, theme: theme)
    text(in: area, theme: theme).draw(on: &canvas, in: body, offset: min(offset, maxOffset(in: area)))
    theme.applyASCIIFallback(&canvas, in: area)
  }

  /// Returns the space between the picture and the footer.
  private static func area(in layout: ScreenLayout) -> Rect {
    let screen = Rect(layout.size)
    let top = layout.storyArea ?? layout[.status] ?? screen
    return Rect(x: 1, y: top.y, width: max(1, top.width - 2), height: max(1, screen.maxY - 1 - top.y))
  }

  private func maxOffset(in area: Rect) -> Int {
    max(0, text(in: area, theme: Theme()).rows.count - (area.height - 1))
  }

  private func text(in area: Rect, theme: Theme) -> TextRows {
    var rows = TextRows(width: area.width, theme: theme)
    for case (let text?, let role) in [(text: warning, role: Role?.some(.bad))] + paragraphs {
      let style = role.map { theme.style($0) } ?? .plain
      for line in wrapped(text, width: area.width, splitsWords: true) { rows.addRow([Span(line, style)]) }
    }
    return rows
  }
}
