import Engine
import Figures
import Lessons
import Sessions
import Stage
import TUI

extension PanelID { package static let diagram = PanelID("diagram") }

/// The system's diagram. `view cluster nodes` swaps it for the node diagram, which lists every node's fields.
struct DiagramPanel: Panel {
  static let info = PanelInfo(
    id: .diagram, title: "The cluster", aliases: ["messages"], traits: [.showsInNodeView],
    view: ViewInfo(
      name: "cluster", help: "the system's picture", parseArgument: parseArgument))

  private static let nodesArgument = "nodes"

  private var showsNodes = false

  /// The captions that the page's run started with, or nil unless a prediction is waiting for that run. They
  /// describe what's going to happen, so they stay hidden until the prediction is scored.
  private var openingCaptions: [Caption]?

  /// The headlines' past, or nil if it isn't shown.
  private(set) var history: HeadlineHistory?

  /// The narrowest screen that has room for sparklines.
  private static let minWidthForHistory = 100

  static func availability(in context: ViewContext) -> Availability { .all }

  private static func parseArgument(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(words: [nodesArgument])
    return reader.isAtEnd ? "" : try reader.choice(of: [nodesArgument])
  }

  private func diagram(in context: ViewContext) -> Diagram {
    if showsNodes { return context.run.nodeDiagram }
    return declaredDiagram(in: context) ?? context.run.nodeDiagram
  }

  /// Returns the system's own diagram, without the captions that would give a prediction or a goal away.
  private func declaredDiagram(in context: ViewContext) -> Diagram? {
    let isGoalOpen = context.lesson.map { $0.goal != nil && $0.taskState == .open } ?? false
    let diagram = context.run.declaredDiagram(picture: context.picture)?.markingCandidates {
      let offers = isGoalOpen ? context.run.legalMoves(in: context.lesson).offeredRequests : nil
      return (offers ?? []).compactMap { if case .call(_, let words) = $0.command { words } else { nil } }
    }
    // Under free play's picture, the story gives the reason for any harm.
    if context.lesson == nil, context.hasScreen, !context.isReplay,
      !ScreenLayout.fitsOnlyOnePanel(context.size),
      context.episodes.last?.ongoingProblem != nil
    {
      return diagram?.removingCaptions { $1 == nil && [.waiting, .bad].contains($0.state) }
    }
    guard context.isPredictionOpen || openingCaptions != nil || isGoalOpen else { return diagram }
    return diagram?.removingCaptions { caption, node in
      // A muted caption explains how the system works, and often how it fails.
      let isExplanation = node == nil && caption.state == .muted
      return context.isPredictionOpen || openingCaptions?.contains(caption) == true
        || isGoalOpen && isExplanation
    }
  }

  func isLoading(in context: ViewContext) -> Bool { history?.isBehind(context.now) == true }

  mutating func refresh(in context: ViewContext) {
    // A node's view gets no history, because its time axis would be the true time, which a node can't know.
    if let session = context.run.session, context.size.width >= Self.minWidthForHistory {
      if history == nil { history = HeadlineHistory() }
      history?.update(
        from: session, until: TimelinePanel.end(of: session, in: context), picture: context.picture)
    } else {
      history = nil
    }
    if context.lesson?.unscoredPredictions.isEmpty != false {
      openingCaptions = nil
    } else if openingCaptions == nil || context.now == .zero {
      openingCaptions = context.run.declaredDiagram(picture: context.picture)?.captions
    }
  }

  private func pane(in context: ViewContext, scene: Scene, theme: Theme) -> StagePane {
    var pane = StagePane(diagram(in: context), scene: scene, theme: theme, options: context.stageOptions)
    pane.history = history
    pane.coveredRows = context.coveredDiagramRows
    if context.lesson != nil, !context.isStageFixed {
      pane.steadyHeight = ScreenLayout.steadyDiagramHeight(on: context.size)
    }
    return pane
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let pane = pane(in: context, scene: frame.scene, theme: frame.theme)
    frame.cache.backdrop(of: pane, in: rect).draw(frame.scene.inFlightMessages, on: &canvas)
  }

  func map(in rect: Rect, _ context: ViewContext) -> StageMap? {
    pane(in: context, scene: context.scene, theme: Theme()).backdrop(in: rect).board.map
  }

  /// Returns whether the picture at the playhead has a use for the rows that a page's text takes at 80x24.
  func needsRowsOfText(in context: ViewContext) -> Bool {
    let tall = ScreenLayout.watchedDiagram
    let short = Size(tall.width, ScreenLayout.fullDiagram.height)
    var pane = pane(in: context, scene: context.scene, theme: Theme())
    pane.steadyHeight = short.height
    return pane.showsMore(in: tall, than: short)
  }

  func describe(in context: ViewContext) -> [String] {
    // Plain mode already lists every node's fields.
    guard var diagram = declaredDiagram(in: context) else { return [] }
    if context.isPredictionOpen { diagram.headlines = [] }
    let sentences = diagram.sentences(in: context.world)
    guard context.world.audience == .everyone else { return sentences }
    // The stage adds wrong clocks to any figure that doesn't already show them.
    let clocks = context.world.nodes.filter(\.hasWrongClock).compactMap { node -> String? in
      let error = node.clockError.clockErrorText
      let isStated = sentences.contains { $0.contains(node.name) && $0.contains(error) }
      return isStated ? nil : "\(node.name)'s clock is \(error)."
    }
    return sentences + clocks
  }

  func status(in context: ViewContext) -> PanelStatus {
    showsNodes ? PanelStatus(title: "Each node's state") : PanelStatus()
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .show(let argument): showsNodes = argument == Self.nodesArgument
    case .close: showsNodes = false
    case .pageChanged:
      showsNodes = false
      openingCaptions = nil
    case .click(let click): return handle(click, in: context)
    default: break
    }
    return nil
  }

  private func handle(_ click: Click, in context: ViewContext) -> [Intent] {
    if context.partitionSides != nil { return click.target?.node.map { [.switchSide($0)] } ?? [] }
    if let loss = click.loss, let intents = inspect(loss, in: context.world) { return intents }
    let backdrop = context.rect.map {
      pane(in: context, scene: context.scene, theme: Theme()).backdrop(in: $0)
    }
    if let request = backdrop?.request(at: click.point) { return [.submit(request)] }
    if let intents = click.target?.node.flatMap({ choose($0, in: context) }) { return intents }
    return click.target.map { [.select($0)] } ?? []
  }

  /// Makes a node the value of the setting that a puzzle is about. Returns nil if no setting can name it.
  private func choose(_ node: NodeID, in context: ViewContext) -> [Intent]? {
    guard context.lesson?.page.activity?.isAboutSettings == true, !context.isReplay else { return nil }
    let legalMoves = context.run.legalMoves(in: context.lesson)
    let value = Value.text(context.roster.name(node))
    let setting = context.world.parameters.first { setting in
      legalMoves.moves(on: setting).contains { $0.command == .set(parameter: setting.name, to: value) }
    }
    return setting.map { [.set(parameter: $0.name, to: value), .focus(.settings)] }
  }

  /// Describes a lost message. Returns nil if it was lost too long ago to find in the trace.
  private func inspect(_ loss: Loss, in world: any WorldView) -> [Intent]? {
    let losses = world.losses(since: loss.time, inLast: 2_000)
    guard let index = losses.first(where: { world.traceEvent($0).message == loss.message }) else {
      return nil
    }
    let record = world.traceView(index)
    return [
      .pause, .highlight(.link(Direction(of: loss.message))),
      .showMessage("\(timestampText(record.time)) s, \(record.sentence)"),
    ]
  }
}
