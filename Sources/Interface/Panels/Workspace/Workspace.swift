import Engine
import Figures
import Lessons
import Sessions
import Stage
import Stories
import TUI

/// The panels of a run and how they're arranged, including which one has focus and which view is open.
package struct Workspace: Sendable {
  package var focus = PanelID.diagram {
    didSet { if !Self.permanentPanels.contains(focus) { detail = focus == stage ? nil : focus } }
  }

  /// The last panel that appeared because it got focus. It stays when focus moves to the diagram, so that the
  /// learner can select one node after another with the inspector open.
  package var detail: PanelID?

  /// Whether the lesson's text comes first, on a screen that's too small for it and a large diagram.
  package var isReading = true

  /// Whether the page's run needs the text's rows at some point. It's nil until the learner watches one.
  package var runNeedsTallPicture: Bool?

  /// The open view. It shares the stage with the diagram, or replaces the diagram if there's no room.
  package var stage = PanelID.diagram

  /// The entry that starts the selected line of the story, if any.
  package var storyCursor: StoryEntry?

  /// The request for Space-time to draw, instead of the story.
  package var chosenRequest: RequestChoice?

  /// What was on the screen before Space-time opened on that request.
  private var viewUnderRequest: OpenPanels?

  /// The panel in which the mouse button is being held down.
  package var draggedPanel: PanelID?

  /// In the player, the part of the screen that the tabs and the stage get. The player draws the rest.
  package var replayArea: Rect?

  /// In the player, how the stage was arranged when the run was played, if it can be shown that way.
  package var recordedStage: RecordedStage?

  /// In the player, whether there's a row to spare for the clocks.
  package var replayHasClockRow = false

  package var clocks = ClockChoice()

  /// In the player, the messages that explain why a test failed.
  package var testEvidence: TestEvidence?

  /// One instance of each of `panelTypes`, in the same order.
  var panels: [any Panel] = panelTypes.map { $0.init() }

  /// Whether any panel needs another `refresh` to catch up with the run.
  package private(set) var isLoading: Bool = false

  /// In a large window, the kind of picture as of the last refresh. Only a move or a choice can change it.
  private var figure: (picture: PictureChoice?, generation: Int, isSequence: Bool)?
  /// Who was looking at the last refresh.
  private var audience = Audience.everyone

  package typealias OpenPanels = (stage: PanelID, detail: PanelID?, focus: PanelID)

  package var openPanels: OpenPanels {
    get { (stage, detail, focus) }
    set {
      stage = newValue.stage
      focus = newValue.focus
      detail = newValue.detail
    }
  }

  /// The panels that have a place of their own in the layout.
  private static let permanentPanels: [PanelID] = [.diagram, .lesson, .timeline]

  package init() {}

  // MARK: Panels

  /// Updates every panel after a change to the run or the screen.
  package mutating func refresh(in context: ViewContext) {
    if audience != context.audience {
      audience = context.audience
      for index in panels.indices { _ = panels[index].handle(.audienceChanged, in: context) }
    }
    let isKnown: Bool = figure?.generation == context.generation && figure?.picture == context.picture
    if !isKnown, LiveSpaceTime.columns(on: context.size) > 0 {
      let main: (any Figure)? = context.run.declaredDiagram(picture: context.picture)?.figures.first
      figure = (context.picture, context.generation, main is SequenceFigure)
    }
    let indices = unconcealedIndices(in: context)
    for index in indices { panels[index].refresh(in: context) }
    isLoading = indices.contains { panels[$0].isLoading(in: context) }
  }

  /// Sends an event to a panel. Returns the actions that the panel requests, or nil if it didn't handle the
  /// event.
  package mutating func send(_ event: PanelEvent, to id: PanelID, in context: ViewContext) -> [Intent]? {
    guard let index = index(of: id, receiving: event, in: context) else { return nil }
    var context = context
    let layout = layout(in: context)
    context.rect = layout[id]
    context.coveredDiagramRows = layout.coveredDiagramRows
    return panels[index].handle(event, in: context)
  }

  /// Returns the intents that an event would produce, without changing the panel.
  package func preview(_ event: PanelEvent, to id: PanelID, in context: ViewContext) -> [Intent]? {
    guard let index = index(of: id, receiving: event, in: context) else { return nil }
    var panel = panels[index]
    return panel.handle(event, in: context)
  }

  /// Tells every panel that the lesson turned to another page.
  package mutating func pageDidChange(in context: ViewContext) {
    for index in panels.indices { _ = panels[index].handle(.pageChanged, in: context) }
  }

  /// Returns a panel's status. If a placeholder conceals the panel, the status offers no keys.
  package func status(of id: PanelID, in context: ViewContext) -> PanelStatus {
    guard let index = id.index else { return PanelStatus() }
    var status = panels[index].status(in: context)
    if isConcealed(id, in: context) {
      status.buttons = []
      status.handlesEnter = false
    }
    return status
  }

  /// Returns a panel's buttons, which can depend on how much room it has.
  package func buttons(of id: PanelID, in context: ViewContext) -> [ActionBar.Button] {
    var context = context
    context.rect = layout(in: context)[id]
    return status(of: id, in: context).buttons
  }

  /// Returns a panel's name, capitalized for the start of a sentence.
  package func title(of id: PanelID, in context: ViewContext) -> String {
    status(of: id, in: context).title ?? id.info?.title ?? ""
  }

  /// Returns the content of the given panels as lines of text, for plain mode.
  package func describe(_ ids: [PanelID] = PanelID.allCases, in context: ViewContext) -> [String] {
    ids.filter { !isConcealed($0, in: context) }.compactMap(\.index).flatMap {
      panels[$0].describe(in: context)
    }
  }

  /// Draws a panel. In a node's view, a panel that would reveal more than the node knows is drawn as a
  /// placeholder.
  package func draw(
    _ id: PanelID, on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame
  ) {
    guard let index = id.index else { return }
    if isConcealed(id, in: context) {
      drawPlaceholder(for: id, on: &canvas, in: rect, frame.theme)
      return
    }
    var context = context
    context.isEnterTaken = id == .lesson && status(of: focus, in: context).handlesEnter
    if id == .diagram { context.coveredDiagramRows = coveredRows(below: rect, in: context) }
    panels[index].draw(on: &canvas, in: rect, context, frame)
    if !context.searchText.isEmpty, id == focus, id.info?.traits.contains(.searchable) == true {
      canvas.highlight(context.searchText, in: rect.inset(by: 1))
    }
  }

  private func drawPlaceholder(for id: PanelID, on canvas: inout Canvas, in rect: Rect, _ theme: Theme) {
    guard !rect.isEmpty else { return }
    let border = theme.frame((id.info?.view?.name ?? id.rawValue).capitalizedFirst, isFocused: id == focus)
    let inside = border.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    if inside.height > 0 {
      let message = Span("A node can't see this.", theme.style(.muted))
      canvas.write([message], at: Point(inside.x + 1, inside.y), width: inside.width - 2)
    }
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  /// Returns whether a placeholder replaces the panel, because the audience knows nothing that it shows.
  private func isConcealed(_ id: PanelID, in context: ViewContext) -> Bool {
    context.audience != .everyone && id.info?.traits.contains(.showsInNodeView) == false
  }

  private func unconcealedIndices(in context: ViewContext) -> [Int] {
    guard context.audience != .everyone else { return Array(panels.indices) }
    return panels.indices.filter { !isConcealed(panelTypes[$0].id, in: context) }
  }

  /// Returns the panel's index in `panels`, or nil if it can't receive the event.
  private func index(of id: PanelID, receiving event: PanelEvent, in context: ViewContext) -> Int? {
    event.needsContent && isConcealed(id, in: context) ? nil : id.index
  }

  // MARK: Layout

  /// Returns where each panel goes, on the context's screen unless another size is given.
  package func layout(for size: Size? = nil, in context: ViewContext) -> ScreenLayout {
    if let replayArea {
      if let recordedStage {
        return ScreenLayout(stage: replayArea, as: recordedStage, tabs: tabs(in: context))
      }
      let companions = companions(in: context)
      var layout = ScreenLayout(stage: replayArea, companions: companions, tabs: tabs(in: context))
      if companions.isEmpty, context.run.hasStory, figure?.isSequence != true {
        layout.placeLiveSpaceTime(on: context.size)
      }
      return layout
    }
    let size = size ?? context.size
    let activity = context.lesson?.page.activity
    let settings = context.hasSettingsBar ? SettingsBar(activity, schema: context.world.schema) : nil
    var actions =
      context.hasActionBar ? ActionSpace(activity, roster: context.roster, settings: settings) : nil
    actions?.isFreePlay = context.lesson == nil
    actions?.isMenuOpen = context.isMenuOpen
    actions?.isSingleRow =
      focus == .story && context.storyTab.explanation != nil && !context.isMenuOpen && size.width >= 80
    let companions = companions(in: context)
    if let actions, actions.isFreePlay, !ScreenLayout.fitsOnlyOnePanel(size) {
      return ScreenLayout(
        size, freePlay: freePlayNeeds(on: size, in: context), views: companions, actions: actions,
        tabs: tabs(in: context))
    }
    var layout = ScreenLayout(
      size, lesson: lessonSpace(for: size, beside: companions, in: context), companions: companions,
      zoomed: onlyPanel(on: size, in: context), statusRows: rows(for: context.status, width: size.width),
      actions: actions, tabs: tabs(in: context))
    if clocks.kind != nil, (context.clocks ?? .off) != .off { layout.place(clockSpace(in: context)) }
    return layout
  }

  private func clockSpace(in context: ViewContext) -> ClockSpace {
    ClockSpace(
      keepsTimeline: draggedPanel == .timeline,
      isStatusEmpty: context.status?.fullText.isEmpty == true && !context.isMenuOpen,
      pageLoss: { lessonPane(in: context)?.loss(ofRowFrom: $0) ?? .task })
  }

  private func freePlayNeeds(on size: Size, in context: ViewContext) -> FreePlayLayout.Needs {
    let lines: LatestLines = LatestLines(context, on: size, theme: Theme())
    return FreePlayLayout.Needs(
      hasStory: context.run.hasStory, storyCoversStatus: lines.coversStatus,
      statusRows: { rows(for: $1 ? context.status?.besideStory : context.status, width: $0) },
      keptStoryRows: lines.keptRows(width:), clocks: context.clocks, hasChosenClocks: clocks.kind != nil,
      isRewound: context.isRewound, isDraggingTimeline: draggedPanel == .timeline,
      prefersCharts: context.isUnderLoad, showsSequence: figure?.isSequence == true)
  }

  private func rows(for status: StatusLine?, width: Int) -> Int {
    guard let status else { return 1 }
    return status.fullText.isEmpty ? 0 : StatusBar(status, theme: Theme()).preferredRows(width: width)
  }

  /// Returns how many of the diagram's rows the status covers, if `rect` is its place on the screen.
  private func coveredRows(below rect: Rect, in context: ViewContext) -> Int {
    // In free play, one row is enough to cover the picture if the story's newest line needs the others.
    let spareRows: Int = context.lesson == nil ? 0 : 1
    guard rows(for: context.status, width: context.size.width) > spareRows else { return 0 }
    let layout = layout(in: context)
    return layout[.diagram] == rect ? layout.coveredDiagramRows : 0
  }

  /// Returns the panel that has the screen to itself, if any.
  private func onlyPanel(on size: Size, in context: ViewContext) -> PanelID? {
    let isTiny = ScreenLayout.fitsOnlyOnePanel(size)
    if isReading, let lesson = context.lesson, isTiny || lesson.step.isRecap {
      return .lesson
    }
    guard isTiny else { return nil }
    return focus == .lesson ? stage : focus
  }

  /// Returns where the panels go in an export, which gives them all of `stage` and leaves out the lesson.
  package func layout(ofStage stage: Rect, in context: ViewContext) -> ScreenLayout {
    if let recordedStage { return ScreenLayout(stage: stage, as: recordedStage) }
    return ScreenLayout(stage: stage, companions: companions(in: context))
  }

  /// Returns whether a recorded stage has every panel that's been asked for.
  package func fits(_ recorded: RecordedStage) -> Bool {
    [focus, stage, detail ?? stage].allSatisfy {
      Self.permanentPanels.contains($0) || recorded.panels[$0] != nil
    }
  }

  private func lessonSpace(
    for size: Size, beside companions: [Companion], in context: ViewContext
  ) -> LessonSpace? {
    guard context.lesson != nil else { return nil }
    let panel = PanelID.lesson.index.map { panels[$0] }
    return LessonSpace(
      isReading: isReading,
      needsTallStage: runNeedsTallPicture == true || companions.contains { $0.priority != .low },
      keepsTimeline: draggedPanel == .timeline, isComparing: context.isComparing,
      block: blockNeeds(on: size, in: context),
      fits: { LessonPanel().pane(in: context)?.fits(inStrip: $0) ?? true },
      fitsWithoutPause: { LessonPanel().pane(in: context)?.withoutPause.fits(inStrip: $0) ?? true },
      spacedRows: { LessonPanel().pane(in: context)?.spacedRows(width: size.width) ?? 0 },
      noteRows: { LessonPanel().pane(in: context)?.noteRows(within: Size(size.width, $0)) ?? 0 },
      puzzleRows: { LessonPanel().pane(in: context)?.puzzleRows(width: size.width) ?? 0 },
      rowsWithNews: { panel?.rowsWithNews(as: $0, width: $1, in: context) ?? 0 })
  }

  private func blockNeeds(on size: Size, in context: ViewContext) -> LessonBlock.Needs {
    guard LessonBlock.fits(size), let lesson = context.lesson, var pane = lessonPane(in: context) else {
      return LessonBlock.Needs()
    }
    pane.showsKeys = false
    // The context has neither a dialog's status, nor the prompt that says what a puzzle is waiting for.
    let hasUnknownStatus = context.status == nil || lesson.goal != nil && !context.run.hasSetback(in: lesson)
    let status = context.status.map { StatusBar($0, theme: Theme()) }
    return LessonBlock.Needs(
      pageRows: pane.columnRows(within:), puzzleRows: pane.puzzleColumnRows(width:),
      statusRows: { width in
        let rows = status?.fullRows(width: width) ?? 0
        return hasUnknownStatus ? max(3, rows + 1) : rows
      })
  }

  /// Draws the keys that continue from the lesson's page, in a block's column.
  ///
  /// - Parameter movesBottom: The first row below the moves, or nil if there are none.
  package func drawPageKeys(
    on canvas: inout Canvas, in layout: ScreenLayout, below movesBottom: Int?, _ context: ViewContext,
    theme: Theme
  ) {
    guard let controls = layout.block?.controls, var pane = lessonPane(in: context) else { return }
    pane.offersEnter = !status(of: focus, in: context).handlesEnter
    let row = Rect(
      x: controls.x + 1, y: movesBottom.map { $0 + 1 } ?? controls.y, width: controls.width - 2, height: 1)
    KeyCaps(pane.keys(in: layout[.lesson]), width: row.width).draw(on: &canvas, at: row.origin, theme: theme)
    theme.applyASCIIFallback(&canvas, in: row)
  }

  /// Returns the keys that continue from the lesson's page, unless the page shows them itself.
  package func pageKeys(in layout: ScreenLayout, _ context: ViewContext) -> [(key: String, label: String)] {
    guard let index = PanelID.lesson.index else { return [] }
    var context = context
    context.isEnterTaken = status(of: focus, in: context).handlesEnter
    context.rect = layout[.lesson]
    return panels[index].pageKeys(in: context)
  }

  /// Returns the panels to show with the diagram, most important first.
  private func companions(in context: ViewContext) -> [Companion] {
    let open = ids(.open, in: context)
    let required = [focus, stage] + open.filter { $0 == .conditions }
    let candidates = required + [detail].compactMap { $0 } + context.lessonPanels.filter(open.contains)
    return candidates.uniqued().compactMap { id in
      guard !Self.permanentPanels.contains(id), let panel = id.index.map({ panels[$0] }),
        id == focus || !isEmpty(id, in: context)
      else { return nil }
      let isNeeded = id == detail || isSubjectOfPage(id, in: context)
      if id == .settings, context.hasSettingsBar || !isNeeded && !required.contains(id) { return nil }
      let optionalPriority: Companion.Priority = isNeeded ? .normal : .low
      // A concealed panel's size would give away how much it holds.
      let space = isConcealed(id, in: context) ? nil : panel.preferredSize
      return Companion(
        id: id, space: space ?? .standard,
        priority: required.contains(id) ? .required : optionalPriority)
    }
  }

  /// Returns whether the page can't do without one of the lesson's panels, because the learner is in control
  /// or is reading about it. On any other page, the picture matters more.
  private func isSubjectOfPage(_ id: PanelID, in context: ViewContext) -> Bool {
    guard let lesson = context.lesson else { return false }
    // Neither a puzzle's film nor its debrief needs a panel for what was in the action bar.
    if id == .settings, lesson.pages.contains(where: { $0.activity?.hasChosenSettings == true }) {
      return false
    }
    switch lesson.page.task {
    case .read, .question: return lesson.step.layout?.panels.contains { PanelID(named: $0) == id } == true
    case .experiment, .goal: return true
    case .run, .replay: return false
    }
  }

  private func ids(_ availability: Availability, in context: ViewContext) -> [PanelID] {
    panelTypes.filter { $0.availability(in: context).contains(availability) }.map { $0.id }
  }

  // MARK: The stage

  /// Returns where the picture has its nodes, or nil if it isn't on the screen.
  ///
  /// - Parameter size: The size to draw it at, if not its own.
  package func stageMap(at size: Size? = nil, in context: ViewContext) -> StageMap? {
    guard let rect = size.map({ Rect($0) }) ?? layout(in: context)[.diagram],
      let index = PanelID.diagram.index
    else { return nil }
    var context = context
    context.coveredDiagramRows = coveredRows(below: rect, in: context)
    return panels[index].map(in: rect, context)
  }

  /// Puts a view on the stage and focuses it, unless the learner is in the middle of answering a question.
  package mutating func show(_ view: StagedView, in context: ViewContext) {
    stage = view.panel
    detail = nil
    viewUnderRequest = nil
    if focus != .lesson || context.lesson?.isQuestionOpen != true { focus = stage }
  }

  /// Opens Space-time on a request.
  package mutating func follow(_ request: RequestChoice, in context: ViewContext) {
    if stage != .spaceTime { viewUnderRequest = openPanels }
    openPanels = (.spaceTime, nil, .spaceTime)
    chosenRequest = request
    _ = send(.requestChosen, to: .spaceTime, in: context)
  }

  /// Goes back to the view in which the request was chosen, or else to the story's diagram.
  package mutating func stopFollowing() {
    chosenRequest = nil
    if let view = viewUnderRequest.take() { openPanels = view }
  }

  /// Returns the view that the lesson opens, even if it has to replace the diagram.
  package func lessonStage(in context: ViewContext) -> PanelID {
    if context.lesson?.layout.judge == .learner, context.lessonPanels.contains(.history) { return .history }
    return context.lessonPanels.contains(.spaceTime) ? .spaceTime : .diagram
  }

  /// Returns the views that Tab visits. The layout adds the lesson's text if it hides any.
  private func tabs(in context: ViewContext) -> ViewTabs {
    let console: [PanelID] = context.world is any Monitored ? [.console] : []
    let history: [PanelID] = context.world.schema.requests.isEmpty ? [] : [.history]
    var usual = context.lessonPanels.filter { !isEmpty($0, in: context) }
    // The raw events are one key deeper than the story, and have a tab only while they're open.
    let events: [PanelID] = !context.run.hasStory || [detail, stage].contains(.events) ? [.events] : []
    if context.lesson == nil || context.isReplay {
      usual =
        (context.run.hasStory ? events : []) + usual + console + [.spaceTime] + events + [.inspector]
        + history
    }
    if context.run.hasStory { usual.insert(.story, at: 0) }
    // The settings are moves, so the action bar opens them.
    let open = [detail, stage].compactMap(\.self).filter { $0 != .settings }
    return ViewTabs(
      panels: ([.diagram] + usual.filter { $0 != .settings } + open).uniqued(),
      current: open.first ?? .diagram, otherPictures: context.otherPictures)
  }

  // MARK: Focus

  /// Returns the panel that gets focus when it's the learner's turn to act.
  package func actionPanel(in context: ViewContext) -> PanelID {
    context.lessonPanels.first { status(of: $0, in: context).actionPrompt != nil } ?? context.homePanel
  }

  /// Returns the panels that can get focus.
  package func focusablePanels(in context: ViewContext) -> [PanelID] {
    let absent: [PanelID] = context.isReplay ? [.lesson, .timeline] : []
    return ids(.focusable, in: context).filter { !absent.contains($0) }.filter {
      $0 != .diagram || stage == .diagram || layout(in: context)[.diagram] != nil
    }
  }

  /// Returns whether a panel has nothing to show. A concealed one counts as empty, whatever it holds.
  private func isEmpty(_ id: PanelID, in context: ViewContext) -> Bool {
    isConcealed(id, in: context) || id.index.map { panels[$0].isEmpty(in: context) } ?? true
  }
}
