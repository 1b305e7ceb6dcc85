import Engine
import Interviews
import Stage
import TUI

/// Lays out and draws an interview. A wide screen has the whiteboard beside the text, and a narrow one flips
/// between them.
struct InterviewScreen {
  /// What the candidate is looking at and typing, none of which is saved.
  struct Focus: Sendable {
    /// The index of the selected question or choice.
    var selection = 0
    /// How many times Tab has been pressed in this stage.
    var page = 0
    var scroll = 0
    var typed = ""
    /// How far the help page is scrolled, or nil if it's closed.
    var helpScroll: Int?
  }

  private let interview: Interview
  private let notes: InterviewNotes
  private let focus: Focus
  private let theme: Theme
  private let bounds: Rect

  init(_ interview: Interview, focus: Focus, size: Size, theme: Theme) {
    self.interview = interview
    self.focus = focus
    self.theme = theme
    notes = InterviewNotes(interview: interview)
    bounds = Rect(size)
  }

  // MARK: Layout

  private var stage: Interview.Stage { interview.stage }
  private var isWide: Bool { bounds.width >= 118 && bounds.height >= 30 }
  private var isFlipped: Bool { focus.page % 2 == 1 }
  private var isRunning: Bool { stage == .test && interview.trial?.report == nil }
  private var isTalking: Bool { stage == .requirements || stage == .estimate }
  private var body: Rect { bounds.inset(top: isWide ? 2 : 1, left: 1, bottom: 2, right: 1) }

  /// The two columns of a wide screen.
  private var columns: (left: Rect, right: Rect) {
    let (left, right) = body.split(left: isTalking ? body.width / 2 : max(78, body.width * 3 / 5))
    return (left, right.inset(left: 3))
  }

  /// The designs that the verdict compares.
  private var boards: [(title: String, blueprint: Blueprint)] {
    [("Your design", interview.blueprint)] + notes.models
  }

  /// The text that scrolls, or nil if there's none.
  var text: ScrollingText? {
    if let offset = focus.helpScroll {
      let area = body.split(left: 100).0
      var help = TextRows(InterviewHelp.stages, width: area.width, theme: theme)
      help.addBlankRow()
      help.add(keys: InterviewHelp.keys, theme: theme)
      return ScrollingText(help, in: area, offset: offset)
    }
    let area = (isWide ? columns.right : body.inset(top: 1)).split(left: 90).0
    var content = notes.conversation
    switch stage {
    case .requirements, .estimate:
      guard isWide || isFlipped else { return nil }
      content = notes.notebook
    case .design:
      guard isFlipped else { return nil }
      content = notes.notebook
    case .test where isWide, .curveball where isWide, .followUps where isWide:
      if isFlipped { content = notes.notebook }
    case .test: guard !isRunning && !isFlipped else { return nil }
    case .curveball, .followUps: guard !isFlipped else { return nil }
    case .verdict: guard isWide || focus.page % (boards.count + 1) == 0 else { return nil }
    }
    return ScrollingText(TextRows(content, width: area.width, theme: theme), in: area, offset: focus.scroll)
  }

  /// Whether the arrow keys move the selection, as opposed to scrolling.
  var isChoosing: Bool { stage == .design ? !isFlipped : stage == .requirements && (isWide || !isFlipped) }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, status: String, keys: [(key: String, label: String)]) {
    drawTitle(on: &canvas)
    let (text, showsHelp) = (text, focus.helpScroll != nil)
    if isWide, !showsHelp {
      let rule = Rect(x: columns.right.x - 2, y: body.y, width: 1, height: body.height)
      canvas.fill(rule, with: Cell("│", theme.style(Role.faint)))
      drawPicture(on: &canvas, in: columns.left)
    } else if text == nil {
      drawPicture(on: &canvas, in: body)
    }
    text?.draw(on: &canvas)
    let helpKeys = [(key: "up down", label: "scroll"), (key: "esc", label: "back")]
    DrillFooter(
      status: showsHelp ? "" : status, remainingCount: text?.remainingCount ?? 0,
      keys: showsHelp ? helpKeys : keys + [("esc", "menu"), ("?", "help")], pinnedCount: 1, theme: theme
    ).draw(on: &canvas, in: bounds)
  }

  private func drawTitle(on canvas: inout Canvas) {
    let muted = theme.style(Role.muted)
    let (cost, budget) = (interview.blueprint.totalCost, interview.round.budget)
    let money = [
      Span(dollarText(cost), theme.style(cost > budget ? Role.bad : .text).adding(.bold)),
      Span(" of \(dollarText(budget))", muted),
    ]
    let names = ["Requirements", "Estimate", "Design", "Test", "Curveball", "Follow-ups"]
    let current =
      switch stage {
      case .requirements: 0
      case .estimate: 1
      case .design, .test, .curveball: interview.roundIndex > 0 ? 4 : stage == .design ? 2 : 3
      case .followUps: 5
      case .verdict: 6
      }
    let accent = theme.style(Role.accent).adding(.bold)
    let trail = names.enumerated().flatMap { [Span(" · ", muted), Span($1, $0 == current ? accent : muted)] }
    let step = Span(current < names.count ? "\(names[current]) \(current + 1)/6" : "Verdict", accent)
    let title = [Span(interview.brief.title + "   ", Style(attributes: .bold))]
    let hasRoom = (title + trail + money).reduce(0) { $0 + $1.text.columns } < bounds.width
    canvas.drawTitle(
      title + (hasRoom ? Array(trail.dropFirst()) : [step]), right: isTalking ? [] : money,
      in: bounds.inset(left: 1, right: 1))
  }

  private func drawPicture(on canvas: inout Canvas, in rect: Rect) {
    switch stage {
    case .requirements, .estimate: drawConversation(on: &canvas, in: rect.inset(top: isWide ? 0 : 1))
    case .design: drawEditor(on: &canvas, in: rect)
    case .test: if let trial = interview.trial { draw(trial, on: &canvas, in: rect) }
    case .curveball: drawDesign(interview.blueprint, on: &canvas, in: rect)
    case .followUps:
      let rest = drawDesign(interview.blueprint, on: &canvas, in: rect)
      if isWide { drawRequirements(on: &canvas, in: rest) }
    case .verdict: drawComparison(on: &canvas, in: rect)
    }
  }

  /// Draws the questions to choose from or the estimate to make, scrolled so that the cursor shows.
  private func drawConversation(on canvas: inout Canvas, in rect: Rect) {
    var content = notes.conversation
    if stage == .requirements, !isWide, let latest = notes.exchanges.last {
      content = latest + notes.questions
    } else if stage == .estimate, !isWide {
      content = notes.answers + content
    }
    var text = TextRows(content, selectedMark: "\(focus.selection + 1)", width: rect.width, theme: theme)
    if let estimate = interview.openEstimate {
      text.addBlankRow()
      text.addRow([
        Span("► ", theme.style(Role.accent)),
        Span(focus.typed.padded(to: 16), Style(attributes: .underline)),
        Span(" " + estimate.unit, theme.style(Role.muted)),
      ])
    }
    let lastRow = text.rows.firstIndex(where: \.isSelected).map { $0 + 2 } ?? text.rows.count
    let offset = max(0, min(lastRow, text.rows.count) - rect.height)
    text.drawMarkingOverflow(on: &canvas, in: rect, offset: offset, theme: theme)
    guard interview.openEstimate != nil else { return }
    canvas.moveCursor(to: Point(rect.x + 2 + focus.typed.columns, rect.y + text.rows.count - 1 - offset))
  }

  /// Draws a design and its operations, leaving `reserved` rows if it can. Returns the area that's left.
  @discardableResult
  private func drawDesign(
    _ blueprint: Blueprint, selection: DesignChoice? = nil, on canvas: inout Canvas, in rect: Rect,
    reserved: Int = 0
  ) -> Rect {
    let board = Whiteboard(Sketch(blueprint, selection: selection), theme: theme)
    let table = OperationsTable(blueprint: blueprint, selection: selection, theme: theme)
    let (top, rest) = rect.split(top: board.height(within: rect.height - table.height - reserved))
    board.draw(on: &canvas, in: top)
    let (middle, bottom) = rest.inset(top: rest.height > table.height + reserved ? 1 : 0).split(
      top: table.height)
    table.draw(on: &canvas, in: middle)
    return bottom
  }

  private func drawEditor(on canvas: inout Canvas, in rect: Rect) {
    let (blueprint, choices) = (interview.blueprint, interview.round.choices)
    let index = min(focus.selection, choices.count - 1)
    let choice = choices[index]
    let title = choice.id.capitalizedFirst + (choice.price.isEmpty ? "" : ": \(choice.price)")
    var advice: [InterviewNote] = [.heading(title), .text(choice.meaning, .muted)]
    advice += blueprint.warnings.map { InterviewNote.item($0, mark: "!", .waiting) }
    var listArea = rect
    var adviceArea = rect
    if isWide {
      let rest = drawDesign(blueprint, selection: choice, on: &canvas, in: rect, reserved: 5)
      drawRequirements(on: &canvas, in: rest)
      guard !isFlipped else { return }
      let (upper, lower) = columns.right.split(top: min(choices.count, columns.right.height - 9))
      listArea = upper
      adviceArea = lower
      adviceArea = adviceArea.inset(top: 1)
    } else {
      let board = Whiteboard(Sketch(blueprint, selection: choice), theme: theme)
      let (top, rest) = rect.split(top: board.height(within: rect.height - 8))
      board.draw(on: &canvas, in: top)
      let (left, right) = rest.inset(top: rest.height > 7 ? 1 : 0).split(left: 38)
      listArea = left
      adviceArea = right
      adviceArea = adviceArea.inset(left: 2)
    }
    ChoiceList(choices: choices, design: interview.design, selection: index, theme: theme)
      .draw(on: &canvas, in: listArea)
    TextRows(advice, width: adviceArea.width, theme: theme).drawMarkingOverflow(
      on: &canvas, in: adviceArea, theme: theme)
  }

  /// Lists the requirements, and then as many of the other notes as there's room for.
  private func drawRequirements(on canvas: inout Canvas, in rect: Rect) {
    var content = notes.requirements
    var text = TextRows(content, width: rect.width, theme: theme)
    for section in [notes.estimates, notes.bill] {
      let longer = TextRows(content + section, width: rect.width, theme: theme)
      if longer.rows.count < rect.height {
        content += section
        text = longer
      }
    }
    guard text.rows.count > rect.height, stage == .design else {
      return text.drawMarkingOverflow(
        on: &canvas, in: rect.inset(top: text.rows.count < rect.height ? 1 : 0), theme: theme)
    }
    let (list, last) = rect.split(bottom: 1)
    text.draw(on: &canvas, in: list)
    TextRows([.detail("Tab shows them all.")], width: rect.width, theme: theme).draw(on: &canvas, in: last)
  }

  private func draw(_ trial: LoadTest, on canvas: inout Canvas, in rect: Rect) {
    let run = trial.run
    let board = Whiteboard(Sketch(run.blueprint, run: isRunning ? run : nil), theme: theme)
    let table = OperationsTable(
      blueprint: run.blueprint, traffic: isRunning ? run.traffic : nil, theme: theme)
    var (top, rest) = rect.split(top: board.height(within: rect.height - 4 - (isWide ? table.height : 0)))
    board.draw(on: &canvas, in: top)
    if rest.height >= table.height + 4 {
      let (upper, lower) = rest.split(top: table.height + (rest.height > table.height + 5 ? 1 : 0))
      top = upper
      rest = lower
      table.draw(on: &canvas, in: top)
    }
    TrialChart(trial: trial, theme: theme).draw(
      on: &canvas, in: rest.split(top: max(8, rest.height * 2 / 3)).0)
  }

  /// Draws one of the designs, or on a tall screen, the candidate's above one of the models.
  private func drawComparison(on canvas: inout Canvas, in rect: Rect) {
    let boards = boards
    var shown = [(boards[isWide ? focus.page % boards.count : focus.page % (boards.count + 1) - 1], rect)]
    if isWide, rect.height >= 48 {
      let (top, bottom) = rect.split(top: rect.height / 2)
      shown = [(boards[0], top), (boards[boards.count - 1 - focus.page % (boards.count - 1)], bottom)]
    }
    for (board, area) in shown {
      let cost = Span("  \(dollarText(board.blueprint.totalCost)) a month", theme.style(Role.muted))
      canvas.write(
        [Span(board.title, theme.style(Role.accent).adding(.bold)), cost], at: area.origin, width: area.width)
      drawDesign(board.blueprint, on: &canvas, in: area.inset(top: 1))
    }
  }
}
