import Engine
import Interviews
import Panels
import Stage
import TUI

/// Lays out and draws an interview. A wide screen has the whiteboard beside the text, and a narrow one has
/// a tab for each.
struct InterviewScreen {
  /// What the candidate is looking at and typing, none of which is saved.
  struct Focus: Sendable {
    /// The index of the selected question or choice.
    var selection = 0
    /// The index of the selected failure, or of the answer to a follow-up, which has none at first.
    var answer: Int?
    /// Whether the last follow-up's reasons are shown, in place of the next question.
    var showsReasons = false
    var tab = 0
    var scroll = 0
    var typed = ""
  }

  /// The rows that a wide screen keeps for the requirements, under the design.
  private static let requirementRows = 5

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
  private var tab: Int { focus.tab < tabs.count ? focus.tab : 0 }
  private var isFlipped: Bool { tab == 1 }
  private var showsRules: Bool { stage != .verdict && tab == tabs.count - 1 }
  private var isTalking: Bool { stage == .requirements || stage == .estimate }
  private var body: Rect { bounds.inset(top: 2, left: 1, bottom: 3, right: 1) }
  private var pictureArea: Rect { isWide ? columns.left : body }
  private var tabRow: Rect { bounds.inset(top: 1, left: 1).split(top: 1).0 }
  private var tabBar: TabBar { TabBar(tabs, selectedIndex: tab, theme: theme) }

  private var tabs: [String] {
    switch stage {
    case .requirements, .estimate: isWide ? ["Interview", "Rules"] : ["Interview", "Notes", "Rules"]
    case .design: ["Design", "Notes", "Rules"]
    case .test: ["Report", isWide ? "Notes" : "Design", "Rules"]
    case .curveball, .followUps: ["Interview", isWide ? "Notes" : "Design", "Rules"]
    case .verdict: (isWide ? [] : ["Scorecard"]) + boards.map(\.title)
    }
  }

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
    let area = (isWide ? columns.right : body.inset(top: 1)).split(left: 90).0
    var content = focus.showsReasons ? notes.reasons.last ?? [] : notes.conversation
    switch stage {
    case _ where showsRules: content = InterviewNotes.rules
    case .requirements, .estimate:
      guard isWide || isFlipped else { return nil }
      content = notes.notebook
    case .design:
      guard isFlipped else { return nil }
      content = notes.notebook
    case .test where isWide, .curveball where isWide, .followUps where isWide:
      if isFlipped { content = notes.notebook }
    case .test, .curveball, .followUps: guard !isFlipped else { return nil }
    case .verdict: guard isWide || tab == 0 else { return nil }
    }
    let rows = TextRows(
      content, selectedMark: focus.answer.map { "\($0 + 1)" }, width: area.width, theme: theme)
    let selectionEnd = rows.rows.firstIndex(where: \.isSelected).map { $0 + 5 } ?? 0
    return ScrollingText(rows, in: area, offset: max(focus.scroll, selectionEnd - area.height))
  }

  /// Where the parts of the design stage go.
  private var editorAreas: (board: Rect, list: Rect, advice: Rect) {
    let board = Whiteboard(Sketch(interview.blueprint), theme: theme)
    let demandHeight = DemandTable(demands: interview.blueprint.demands, theme: theme).height
    guard isWide else {
      let (top, rest) = body.split(top: board.height(within: body.height - 7 - demandHeight))
      let gap = rest.height - demandHeight >= 6 ? demandHeight : 0
      let (left, right) = rest.inset(top: gap + (rest.height - gap > 7 ? 1 : 0)).split(left: 38)
      return (top, left, right.inset(left: 2))
    }
    let table = OperationsTable(blueprint: interview.blueprint, theme: theme)
    let height = board.height(within: body.height - table.height - demandHeight - Self.requirementRows)
    let (upper, lower) = columns.right.split(top: min(interview.round.choices.count, body.height - 9))
    return (columns.left.split(top: height).0, upper, lower.inset(top: 1))
  }

  private var choiceList: ChoiceList {
    let choices = interview.round.choices
    return ChoiceList(
      choices: choices, design: interview.design, selection: min(focus.selection, choices.count - 1),
      theme: theme)
  }

  // MARK: Input

  /// Whether the arrow keys move the selection, as opposed to scrolling.
  var isChoosing: Bool {
    tab == 0 && ([.requirements, .design, .test].contains(stage) || interview.openFollowUp != nil)
  }

  /// Returns the tab that a key or a click switches to, if any.
  func tab(after key: Key) -> Int? { tabBar.index(after: key, in: tabRow) }

  /// Returns the key that a click on one of the selected choice's arrows stands for.
  func arrow(at point: Point) -> Key? {
    isChoosing && stage == .design ? choiceList.arrow(at: point, in: editorAreas.list) : nil
  }

  /// Returns the index of the choice whose row or card is at a point.
  func choiceIndex(at point: Point) -> Int? {
    guard stage == .design, isChoosing else { return nil }
    let areas = editorAreas
    let card = Whiteboard(Sketch(interview.blueprint), theme: theme).card(at: point, in: areas.board)
    return choiceList.index(at: point, in: areas.list)
      ?? interview.round.choices.firstIndex { $0.id == card?.choice }
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, status: StatusText, guidance: String) {
    drawTitle(on: &canvas)
    tabBar.draw(on: &canvas, in: tabRow)
    let text = text
    if isWide {
      let rule = Rect(x: columns.right.x - 2, y: body.y, width: 1, height: body.height)
      canvas.fill(rule, with: Cell("│", theme.style(Role.faint)))
    }
    if isWide || text == nil { drawPicture(on: &canvas, in: pictureArea) }
    text?.draw(on: &canvas)
    canvas.drawStatus(status, or: StatusText(guidance), below: body, text: text, theme: theme)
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
      case .design, .test, .curveball:
        if interview.roundIndex > 0 { 4 } else if stage == .design { 2 } else { 3 }
      case .followUps: 5
      case .verdict: 6
      }
    let accent = theme.style(Role.accent).adding(.bold)
    let trail = names.enumerated().flatMap { [Span(" · ", muted), Span($1, $0 == current ? accent : muted)] }
    let step = Span(current < names.count ? "\(names[current]) \(current + 1)/6" : "Scorecard", accent)
    let title = [Span(interview.brief.title + "   ", Style(attributes: .bold))]
    let hasRoom = (title + trail + money).reduce(0) { $0 + $1.text.columns } < bounds.width
    canvas.drawTitle(
      title + (hasRoom ? Array(trail.dropFirst()) : [step]), right: isTalking ? [] : money,
      in: bounds.inset(left: 1, right: 1))
  }

  private func drawPicture(on canvas: inout Canvas, in rect: Rect) {
    switch stage {
    case .requirements, .estimate: drawConversation(on: &canvas)
    case .design: drawEditor(on: &canvas, in: rect)
    case .test, .curveball: drawDesign(interview.blueprint, on: &canvas, in: rect)
    case .followUps:
      let rest = drawDesign(interview.blueprint, on: &canvas, in: rect)
      if isWide { drawRequirements(on: &canvas, in: rest) }
    case .verdict: drawComparison(on: &canvas, in: rect)
    }
  }

  /// The questions to choose from or the estimate to make, scrolled so that the cursor shows.
  private var conversation: ScrollingText {
    let rect = pictureArea.inset(top: 1)
    var content = notes.conversation
    if stage == .requirements, !isWide, let latest = notes.exchanges.last {
      content = latest + notes.questions
    } else if stage == .estimate, interview.openEstimate != nil {
      content = (notes.workings.last ?? []) + notes.figures + notes.estimatePrompt.prefix(isWide ? 2 : 1)
    }
    var text = TextRows(content, selectedMark: "\(focus.selection + 1)", width: rect.width, theme: theme)
    if let estimate = interview.openEstimate {
      let value = estimate.guess(from: focus.typed).map { " = \(quantityText($0)) " } ?? " "
      text.addRow([
        Span("► ", theme.style(Role.accent)),
        Span(focus.typed.padded(to: 16), Style(attributes: .underline)),
        Span(value + estimate.unit, theme.style(Role.muted)),
      ])
    }
    let lastRow = text.rows.firstIndex(where: \.isSelected).map { $0 + 2 } ?? text.rows.count
    return ScrollingText(text, in: rect, offset: lastRow - rect.height)
  }

  private func drawConversation(on canvas: inout Canvas) {
    let page = conversation
    page.text.drawMarkingOverflow(on: &canvas, in: page.area, offset: page.offset, theme: theme)
    guard interview.openEstimate != nil else { return }
    let row = page.text.rows.count - 1 - page.offset
    canvas.moveCursor(to: Point(page.area.x + 2 + focus.typed.columns, page.area.y + row))
  }

  /// Draws a design and its tables, leaving `reserved` rows if it can. Returns the area that's left.
  @discardableResult
  private func drawDesign(
    _ blueprint: Blueprint, selection: DesignChoice? = nil, on canvas: inout Canvas, in rect: Rect,
    reserved: Int = 0
  ) -> Rect {
    let board = Whiteboard(Sketch(blueprint, selection: selection), theme: theme)
    let table = OperationsTable(blueprint: blueprint, selection: selection, theme: theme)
    let demand = DemandTable(demands: blueprint.demands, theme: theme)
    let needed = table.height + demand.height + reserved
    let (top, rest) = rect.split(top: board.height(within: rect.height - needed))
    let gap = rest.height >= needed + 2 ? 1 : 0
    board.draw(on: &canvas, in: top)
    table.draw(on: &canvas, in: rest.inset(top: gap))
    let lower = rest.inset(top: table.height + 2 * gap)
    demand.draw(on: &canvas, in: lower)
    return lower.inset(top: demand.height)
  }

  private func drawEditor(on canvas: inout Canvas, in rect: Rect) {
    let (blueprint, list, areas) = (interview.blueprint, choiceList, editorAreas)
    let choice = list.choices[list.selection]
    let title = choice.title + (choice.price.isEmpty ? "" : ": \(choice.price)")
    var advice: [InterviewNote] = [.heading(title), .text(choice.meaning, .muted)]
    advice += blueprint.warnings.map { InterviewNote.item($0, mark: "!", .waiting) }
    if isWide {
      let rest = drawDesign(
        blueprint, selection: choice, on: &canvas, in: rect, reserved: Self.requirementRows)
      drawRequirements(on: &canvas, in: rest)
      guard isChoosing else { return }
    } else {
      Whiteboard(Sketch(blueprint, selection: choice), theme: theme).draw(on: &canvas, in: areas.board)
      DemandTable(demands: blueprint.demands, theme: theme)
        .draw(on: &canvas, in: body.inset(top: areas.board.height, bottom: areas.list.height))
    }
    list.draw(on: &canvas, in: areas.list)
    TextRows(advice, width: areas.advice.width, theme: theme).drawMarkingOverflow(
      on: &canvas, in: areas.advice, theme: theme)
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
    TextRows([.detail("The Notes tab has them all.")], width: rect.width, theme: theme).draw(
      on: &canvas, in: last)
  }

  /// Draws one of the designs, or on a tall screen, the candidate's above one of the models.
  private func drawComparison(on canvas: inout Canvas, in rect: Rect) {
    let boards = boards
    var shown = [(boards[isWide ? tab : tab - 1], rect)]
    if isWide, rect.height >= 48, boards.count > 1 {
      let (top, bottom) = rect.split(top: rect.height / 2)
      shown = [(boards[0], top), (boards[tab == 0 ? boards.count - 1 : tab], bottom)]
    }
    for (board, area) in shown {
      let cost = Span("  \(dollarText(board.blueprint.totalCost)) a month", theme.style(Role.muted))
      canvas.write(
        [Span(board.title, theme.style(Role.accent).adding(.bold)), cost], at: area.origin, width: area.width)
      drawDesign(board.blueprint, on: &canvas, in: area.inset(top: 1))
    }
  }
}
