import Engine
import Figures
import Sessions
import Stage
import Stories
import TUI

/// The space-time panel's view of the story: how far it's zoomed and scrolled, and the diagram that results.
struct StoryBrowser: Sendable {
  /// The logical clocks to show.
  struct Clocks {
    let kind: TimestampKind
    let log: TimestampLog

    /// Returns the sender's and the receiver's timestamps. Vectors are wide, so they show only the later one.
    func label(of transit: Transit) -> String {
      let ends = [transit.send, transit.outcome == .received ? transit.ending : nil].compactMap(\.self)
      return ends.suffix(kind == .vector ? 1 : 2).compactMap { log.label(of: $0, as: kind) }.joined(
        separator: " → ")
    }
  }

  /// Everything that a diagram depends on, apart from how far the trace has come.
  private struct Inputs: Equatable, Sendable {
    let framing: StoryFraming
    let anchor: SampleAnchor?
    let request: RequestChoice?
    let timestampKind: TimestampKind
    let generation: Int
    let landmarkCount: Int
  }

  private var zoom: StoryFraming.Zoom?
  private var firstRow: Int?
  private var cache: (inputs: Inputs, traceCount: Int, diagram: StoryDiagram)?

  // MARK: The diagram

  mutating func refresh(_ clocks: Clocks, in context: ViewContext) {
    let inputs = inputs(clocks, in: context)
    guard cached(for: inputs, in: context) == nil, let diagram = diagram(clocks, in: context) else { return }
    if inputs.framing != cache?.inputs.framing || inputs.request != cache?.inputs.request { firstRow = nil }
    cache = (inputs, context.world.traceCount, diagram)
  }

  /// Returns nil unless the audience may see the whole run.
  func diagram(_ clocks: Clocks, in context: ViewContext) -> StoryDiagram? {
    let inputs = inputs(clocks, in: context)
    if let diagram = cached(for: inputs, in: context) { return diagram }
    guard let session = context.run.session else { return nil }
    let world = session.world
    let captions = context.run.declaredDiagram(picture: context.picture)?.messages ?? MessageCaptions()
    let followed = inputs.request.flatMap { RequestPath($0, in: world) }
    let framing = followed.map { StoryFraming(following: $0, in: context.run.storyLines ?? [], world) }
    return StoryDiagram(
      framing ?? inputs.framing, request: followed ?? inputs.anchor?.path(in: world), in: world,
      captions: captions, circumstances: followed.map { Circumstances(of: $0, in: session) },
      stamps: clocks.kind == .none ? nil : { clocks.label(of: $0) })
  }

  func pane(_ clocks: Clocks, in context: ViewContext, _ theme: Theme) -> StoryDiagramPane? {
    diagram(clocks, in: context).map {
      StoryDiagramPane(
        diagram: $0, roster: context.roster, theme: theme, clock: context.now, firstRow: firstRow,
        clockName: clocks.kind.name,
        arrowsScroll: context.followedRequest != nil)
    }
  }

  private func cached(for inputs: Inputs, in context: ViewContext) -> StoryDiagram? {
    guard let cache, cache.inputs == inputs else { return nil }
    let horizon = cache.diagram.horizon
    return min(cache.traceCount, horizon) == min(context.world.traceCount, horizon) ? cache.diagram : nil
  }

  private func inputs(_ clocks: Clocks, in context: ViewContext) -> Inputs {
    let world = context.world
    let framing = framing(in: context)
    let request = requests(in: context)?.choice
    let showsExample = context.isUnderLoad && request == nil && framing.zoom != .story
    return Inputs(
      framing: framing, anchor: showsExample ? SampleAnchor(framing, in: world) : nil, request: request,
      timestampKind: clocks.kind, generation: context.generation, landmarkCount: world.landmarkCount)
  }

  /// Returns nil unless the diagram is of one request.
  func requests(in context: ViewContext) -> RequestBrowser? {
    let isFramedAsUsual = Self.selectedLine(in: context) == nil && zoom == nil && context.testEvidence == nil
    return RequestBrowser(in: context, isShowingLastMove: isFramedAsUsual)
  }

  private func framing(in context: ViewContext) -> StoryFraming {
    let lines = context.run.storyLines ?? []
    let selected = context.storyCursor.flatMap(lines.index)
    if selected == nil, zoom ?? .move == .move,
      let evidence = context.testEvidence?.prefix(upTo: context.world.traceCount)
    {
      return StoryFraming(evidence, in: lines)
    }
    return StoryFraming(lines, selected: selected, zoom: zoom)
  }

  // MARK: Input

  /// Returns the selected line, unless it's been undone or is ahead of the playhead.
  static func selectedLine(in context: ViewContext) -> Story.Line? {
    let lines = context.run.storyLines ?? []
    return context.storyCursor.flatMap(lines.index).map { lines[$0] }
  }

  mutating func handle(_ event: PanelEvent, _ clocks: Clocks, in context: ViewContext) -> [Intent]? {
    if let intents = requests(in: context)?.handle(event) { return intents }
    switch event {
    case .move(let arrow) where context.followedRequest != nil:
      return scroll(by: arrow.step, isPaging: false, clocks, in: context)
    case .scroll(let step) where context.followedRequest != nil:
      return scroll(by: step, isPaging: false, clocks, in: context)
    case .key(RequestBrowser.key): return [.follow(requestInView(clocks, in: context))]
    case .key(.enter) where context.followedRequest != nil:
      guard let request = diagram(clocks, in: context)?.request else { return nil }
      let end = request.finish?.record ?? request.hops.compactMap(\.transit.ending?.index).max()
      return [end.map { .jump(toEvent: $0) } ?? .seek(request.start)]
    case .move(let arrow): return arrow.isVertical ? move(by: arrow.step, in: context) : nil
    case .key(StoryDiagramPane.earlierKey): return scroll(by: -1, isPaging: true, clocks, in: context)
    case .key(StoryDiagramPane.laterKey): return scroll(by: 1, isPaging: true, clocks, in: context)
    case .scroll(let step): return move(by: step, in: context)
    case .click(let click):
      let line = context.rect.flatMap { pane(clocks, in: context, Theme())?.line(at: click.point, in: $0) }
      return line.map(Self.select) ?? []
    case .key(.enter):
      guard let line = Self.selectedLine(in: context) else { return move(by: -1, in: context) }
      let isSampled = context.world.traceCount == 0 || context.world.traceEvent(line.record).time != line.time
      return [isSampled ? .seek(line.time) : .jump(toEvent: line.record)]
    case .close:
      guard Self.selectedLine(in: context) != nil else { return [.closeView] }
      return [.selectStoryLine(nil), .showMessage(StatusText(Self.followingMessage))]
    default: return nil
    }
  }

  /// Returns the request that the selected line is about, or that's shown with it under load.
  private func requestInView(_ clocks: Clocks, in context: ViewContext) -> RequestChoice? {
    guard let line = Self.selectedLine(in: context), let world = context.run.session?.world else {
      return nil
    }
    return RequestFinder(world).request(on: line).map { .operation($0.number) }
      ?? diagram(clocks, in: context)?.request?.choice
  }

  private static let followingMessage = "Following the story as it happens."

  private static func select(_ line: Story.Line) -> [Intent] {
    [.pause, .selectStoryLine(line.entry), .showMessage("")]
  }

  private func move(by step: Int, in context: ViewContext) -> [Intent] {
    let lines = context.run.storyLines ?? []
    guard let last = lines.last else { return [.showMessage("The story has no lines yet. Make a move.")] }
    guard let current = context.storyCursor.flatMap(lines.index) else {
      return step < 0 ? Self.select(last) : [.showMessage("This is the end of the story so far.")]
    }
    if let line = lines[ifPresent: current + step] { return Self.select(line) }
    if step < 0 { return [.showMessage("This is where the story starts.")] }
    return [.selectStoryLine(nil), .showMessage(StatusText(Self.followingMessage))]
  }

  private mutating func scroll(by step: Int, isPaging: Bool, _ clocks: Clocks, in context: ViewContext)
    -> [Intent]
  {
    guard let rect = context.rect, let pane = pane(clocks, in: context, Theme()) else { return [] }
    let rows = pane.page(in: rect).rows
    guard step < 0 ? rows.lowerBound > 0 : rows.upperBound < pane.diagram.rows.count else {
      return [.showMessage("There's nothing more \(step < 0 ? "above" : "below").")]
    }
    if isPaging {
      firstRow = step < 0 ? max(0, rows.lowerBound - max(1, rows.count - 2)) : rows.upperBound
    } else {
      // A signpost takes the place of the first row, so hiding just one would show nothing new.
      let next = rows.lowerBound + step.signum()
      firstRow = next == 1 ? next + step.signum() : next
    }
    return [.pause]
  }

  /// - Parameter step: 1 to zoom in, or -1 to zoom out.
  mutating func zoom(by step: Int, in context: ViewContext) -> Intent {
    guard context.followedRequest == nil else {
      return .showMessage("A request is always drawn whole. \(press: .key("A")) to show every message.")
    }
    guard let next = StoryFraming.Zoom(rawValue: framing(in: context).zoom.rawValue + step) else {
      return .showMessage(
        step > 0
          ? "This is as close as it gets. \(press: .key("A")) to show everything."
          : "This is as far out as it goes.")
    }
    zoom = next
    let message =
      switch next {
      case .story: "Showing the story without its messages."
      case .move where framing(in: context).evidence != nil: "Showing the failed test's evidence."
      case .move: "Showing one move and what followed."
      case .line: "Showing one line of the story, and the messages behind it."
      case .detail: "Showing the routine messages around it too."
      }
    return .showMessage(StatusText(message))
  }
}
