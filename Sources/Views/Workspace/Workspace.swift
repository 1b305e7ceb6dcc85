import Engine
import Lessons
import Sessions
import TUI

/// The panels of a run and how they're arranged, including which one has focus and which one is on the stage.
///
/// The stage is the large area that normally shows the cluster diagram. In "a node's view", the screen shows
/// only what one node, the viewpoint, could know.
package struct Workspace: Sendable {
  package var focus = PanelID.diagram

  /// Whether the focused panel fills the screen.
  package var isZoomed = false

  /// The panel on the stage.
  package var stage = PanelID.diagram

  /// Whether the learner closed the space-time diagram on a screen where it opens automatically.
  package var isSpaceTimeDismissed = false

  /// The panel in which the mouse button is being held down.
  package var draggedPanel: PanelID?

  /// One instance of each of `panelTypes`, in the same order.
  var panels: [any Panel] = panelTypes.map { $0.init() }

  package init() {}

  // MARK: Panels

  /// Updates every panel after a change to the run or the screen.
  package mutating func refresh(in context: ViewContext) {
    for index in panels.indices { panels[index].refresh(in: context) }
  }

  /// Returns whether any panel needs another `refresh` to catch up with the run.
  package func isLoading(in context: ViewContext) -> Bool { panels.contains { $0.isLoading(in: context) } }

  /// Sends an event to a panel. Returns the actions that the panel requests, or nil if it didn't handle the
  /// event.
  package mutating func send(_ event: PanelEvent, to id: PanelID, in context: ViewContext) -> [Intent]? {
    guard let index = index(of: id, receiving: event, in: context) else { return nil }
    var context = context
    context.rect = layout(in: context)[id]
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
      status.footer = nil
      status.handlesEnter = false
    }
    return status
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

  /// Returns whether a placeholder replaces the panel, because it shows more than the viewpoint knows.
  private func isConcealed(_ id: PanelID, in context: ViewContext) -> Bool {
    context.viewpoint != nil && id.info?.traits.contains(.supportsViewpoint) == false
  }

  /// Returns the panel's index in `panels`, or nil if it can't receive the event.
  private func index(of id: PanelID, receiving event: PanelEvent, in context: ViewContext) -> Int? {
    event.needsContent && isConcealed(id, in: context) ? nil : id.index
  }

  // MARK: Layout

  /// Returns where each panel goes, on the context's screen unless another size is given.
  package func layout(for size: Size? = nil, in context: ViewContext) -> ScreenLayout {
    let size = size ?? context.size
    let lessonPane = LessonPane(in: context)
    var isTextPage = false
    var isOpenGoal = false
    switch context.lesson?.page.task {
    case .question: isTextPage = true
    case .read: isTextPage = context.lesson?.isFinished == false
    case .goal: isOpenGoal = context.lesson?.taskState == .open
    default: break
    }
    let isAuthoring = context.authoringProblems != nil
    let world = context.world
    // The timeline has an extra row for epochs, and one for each of the first three other branches.
    let timelineRows =
      (world.schema.description.epochField == nil ? 4 : 5) + min(3, context.session.branches.count - 1)
    return ScreenLayout(
      size, open: Set(ids(.open, in: context)), focus: focus, isZoomed: isZoomed,
      lessonRows: { lessonPane?.minHeight(width: $0) ?? 5 },
      lessonMayWiden: isTextPage && !isAuthoring,
      lessonMayFill: (isTextPage || isOpenGoal) && !isAuthoring,
      stage: stage == .spaceTime ? .diagram : stage, lessonPanels: context.lessonPanels,
      preferredSizes: context.lessonPanels.reduce(into: [:]) { sizes, id in
        sizes[id] = id.index.flatMap { panels[$0].preferredSize }
      },
      statusRows: context.status.map { StatusBar($0, theme: Theme()).preferredRows(width: size.width) } ?? 1,
      timelineRows: timelineRows,
      cardSize: { Arrangement(Topology(world), in: $0.inset(by: 1)).size })
  }

  private func ids(_ availability: Availability, in context: ViewContext) -> [PanelID] {
    panelTypes.filter { $0.availability(in: context).contains(availability) }.map { $0.id }
  }

  // MARK: The stage

  /// Puts a view on the stage and focuses it, unless the learner is in the middle of answering a question.
  package mutating func show(_ view: StagedView, in context: ViewContext) {
    stage = view.panel
    isSpaceTimeDismissed = view == .cluster && context.showsSpaceTime && context.fitsBothDiagrams
    if focus != .lesson || context.lesson?.isQuestionOpen != true { focus = stage }
  }

  /// Returns the panel that the lesson wants on the stage, on a screen of the given size.
  package func lessonStage(for size: Size, in context: ViewContext) -> PanelID {
    let layout = context.lesson?.layout
    // Ordering a history by hand needs the whole stage.
    if layout?.judge == .learner, context.lessonPanels.contains(.history) { return .history }
    let panel = context.lessonPanels.first { id in
      guard let view = id.info?.view else { return false }
      return layout?.showsCluster == false || view.placement.takesStage(on: size)
    }
    return panel ?? .diagram
  }

  /// Returns the view that `v` switches to.
  package func nextView(in context: ViewContext) -> StagedView {
    var views = PanelInfo.all.flatMap { info in
      (info.view?.cycle(context) ?? []).map { StagedView(panel: info.id, argument: $0) }
    }
    let lessonView = StagedView(panel: lessonStage(for: context.size, in: context))
    if !views.contains(lessonView) { views.insert(lessonView, at: 1) }
    let current = StagedView(panel: stage, argument: status(of: stage, in: context).viewArgument)
    return views.cycle(from: current, by: 1) ?? .cluster
  }

  // MARK: Focus

  /// Returns the panel that gets focus when it's the learner's turn to act.
  package func actionPanel(in context: ViewContext) -> PanelID {
    context.lessonPanels.first { status(of: $0, in: context).actionPrompt != nil } ?? context.homePanel
  }

  /// Returns the panels that Tab visits: the one on the stage and those with the `primary` trait, then the
  /// lesson's, then the rest.
  package func tabOrder(in context: ViewContext) -> [PanelID] {
    let focusable = ids(.focusable, in: context).filter { $0 != .diagram || showsCluster(in: context) }
    let primary = focusable.filter { $0 == stage || $0.info?.traits.contains(.primary) == true }
    return (primary + context.lessonPanels.filter(focusable.contains) + focusable).uniqued()
  }

  private func showsCluster(in context: ViewContext) -> Bool {
    switch stage {
    case .diagram: true
    case .spaceTime: context.fitsBothDiagrams
    default: layout(in: context)[.diagram] != nil
    }
  }

  /// Describes how to reach a panel that the lesson opened but that doesn't fit on the screen. The result
  /// lists the panels that Tab visits on the way, ending with that one. Returns nil if no such panel is
  /// within two presses of Tab.
  package func tabStopsToOffscreenPanel(in context: ViewContext) -> String? {
    guard let lesson = context.lesson, !context.lessonPanels.isEmpty else { return nil }
    let order = tabOrder(in: context)
    let layout = layout(in: context)
    let start = order.firstIndex(of: focus) ?? 0
    let nextStops = (1...2).compactMap { order.indices.cycle(from: start, by: $0) }.map { order[$0] }
    guard let end = nextStops.firstIndex(where: { context.lessonPanels.contains($0) && layout[$0] == nil })
    else {
      return nil
    }
    let names = nextStops[...end].map { id in
      lesson.layout.panels.first { PanelID(named: $0) == id && id != .diagram } ?? id.rawValue
    }
    return names.joined(separator: ", ")
  }
}
