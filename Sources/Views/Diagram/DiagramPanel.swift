import Diagrams
import Engine
import TUI
import Wording

extension PanelID { package static let diagram = PanelID("diagram") }

/// The cluster: its nodes, its links and the messages in flight.
struct DiagramPanel: Panel {
  static let info = PanelInfo(
    id: .diagram, title: "The cluster", aliases: ["messages"],
    traits: [.supportsViewpoint, .primary], view: ViewInfo(name: "cluster"))

  static func availability(in context: ViewContext) -> Availability { .all }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    if let diagram = context.diagram {
      let pane = StagePane(diagram, scene: frame.scene, theme: frame.theme, options: context.stageOptions)
      let backdrop = pane.backdrop(in: rect)
      backdrop.draw(frame.scene.inFlightMessages, on: &canvas)
      frame.cache.stage = backdrop
      return
    }
    // While the lesson asks the learner to predict the next run, label what's on screen as the previous one.
    let isPreviousRun = context.lesson?.awaitsPrediction == true && context.session.now > .zero
    DiagramPane(
      frame.scene, theme: frame.theme, fields: context.lesson?.layout.fields ?? [],
      selection: context.selection,
      partitionSides: context.partitionSides, viewpoint: context.viewpoint, isFocused: isFocused(in: context),
      title: isPreviousRun ? "Cluster · previous run" : "Cluster", cache: frame.cache
    ).draw(on: &canvas, in: rect)
  }

  func describe(in context: ViewContext) -> [String] {
    guard let diagram = context.diagram else { return [] }
    return (context.viewpoint.map(diagram.seen(by:)) ?? diagram).sentences(in: context.roster)
  }

  func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    guard case .click(let click) = event else { return nil }
    if context.partitionSides != nil { return click.target?.node.map { [.switchSide($0)] } ?? [] }
    if let loss = click.loss, let intents = inspect(loss, in: context.world) { return intents }
    return click.target.map { [.select($0)] } ?? []
  }

  /// Describes a lost message. Returns nil if it was lost too long ago to find in the trace.
  private func inspect(_ loss: Loss, in world: any World) -> [Intent]? {
    let losses = world.losses(since: loss.time, inLast: 2_000)
    guard let index = losses.first(where: { world.traceEvent($0).message == loss.message }) else {
      return nil
    }
    let record = world.traceView(index)
    return [
      .pause, .highlight(.link(Direction(loss.message.from, loss.message.to))),
      .setEventOfInterest(event: index),
      .showMessage(
        "\(timestampText(record.time)) s, \(record.sentence) Press y for the cause.",
        hint: StatusHint.jumpToCause),
    ]
  }
}
