import Views
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension Play {
  /// Draws the run and what lies over it.
  package func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache = DiagramCache()) {
    cache.begin(session.generation)
    let context = context
    let layout = workspace.layout(for: canvas.size, in: context)
    let screen = Rect(canvas.size)
    if let complaint = layout.complaint {
      canvas.write(complaint, at: Point(0, 0))
      return
    }
    let frame = PanelFrame(scene: context.scene, theme: theme, cache: cache)
    if let pane = comparePane(theme), let title = layout[.title], let status = layout[.status] {
      pane.draw(
        on: &canvas,
        in: Rect(x: 0, y: title.maxY, width: canvas.size.width, height: status.y - title.maxY))
    }
    for (panel, rect) in layout.inOrder where comparing == nil || PanelID.bars.contains(panel) {
      draw(panel, on: &canvas, in: rect, context, frame)
    }
    if let overlay, let status = layout[.status] {
      draw(overlay, on: &canvas, in: screen, status: status, theme: theme)
    }
  }

  /// Draws the cluster, and space-time where it stands with it, again on a frame that this has drawn before.
  func drawCluster(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    let context = context
    let layout = workspace.layout(for: canvas.size, in: context)
    guard layout[.diagram] != nil else { return }
    cache.begin(session.generation)
    let frame = PanelFrame(scene: context.scene, theme: theme, cache: cache)
    for panel in [PanelID.diagram, .spaceTime] {
      if let rect = layout[panel] { draw(panel, on: &canvas, in: rect, context, frame) }
    }
  }

  func draw(
    _ panel: PanelID, on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame
  ) {
    switch panel {
    case .title: titleBar(frame.scene, frame.theme).draw(on: &canvas, in: rect)
    case .status: StatusBar(shownStatus, theme: frame.theme).draw(on: &canvas, in: rect)
    case .footer: footerBar(frame.theme).draw(on: &canvas, in: rect)
    default: workspace.draw(panel, on: &canvas, in: rect, context, frame)
    }
  }

  // MARK: Bars

  private func titleBar(_ scene: Scene, _ theme: Theme) -> TitleBar {
    let run = comparing.map { "\($0.runs.left.name) | \($0.runs.right.name)" } ?? "run \(session.name)"
    let facts = ["seed \(world.setup.seed)"] + (comparing == nil ? leaders(in: scene) : []) + [run]
    let subject = lesson.map { "\($0.lesson.header.title)" } ?? world.schema.description.title
    let crumb = lesson.map(\.step.title) ?? (isReplay ? replayCrumb : "free play")
    return TitleBar(
      crumbs: [subject, crumb], isPlaying: isPlaying, now: comparing?.runs.now ?? context.now,
      speed: speed.text
        + (isPlaying && comparing == nil && viewpoint == nil && quietUntil != nil ? " >>" : ""),
      facts: facts, theme: theme)
  }

  private var replayCrumb: String {
    guard let mismatch else { return "recording" }
    return mismatch.versions == nil ? "recording (out of sync)" : "recording (model changed)"
  }

  /// `primary n2`, `epoch 2`: who leads now, where the system has epochs; in fog nobody knows.
  private func leaders(in scene: Scene) -> [String] {
    let card = world.schema.description
    guard viewpoint == nil, let name = card.epoch, let epoch = world.epoch else { return [] }
    guard let role = card.leader else { return ["\(name) \(epoch)"] }
    let leading = scene.nodes.filter { $0.condition != .down && $0.inspection?["role"] == .text(role) }
    let names = leading.map(\.name).joined(separator: ", ")
    return [leading.isEmpty ? "no leader" : "\(role) \(names)", "\(name) \(epoch)"]
  }

  private func footerBar(_ theme: Theme) -> FooterBar { FooterBar(items: footer, pinned: 2, theme: theme) }
  var footerBar: FooterBar { footerBar(Theme()) }

  /// The keys that matter now, from the one table.
  var footer: [(key: String, label: String)] {
    switch overlay {
    case .prompt(let prompt) where prompt.isHint:
      return [("enter", "run this line, then H for the next"), ("esc", "cancel")]
    case .prompt:
      return [("enter", "run"), ("tab", "complete"), ("up", "history"), ("esc", "cancel")]
    case .choice: return [("enter", "choose"), ("up down", "move"), ("esc", "cancel")]
    case .work: return [("esc", "stop")]
    case .help(let help):
      let isCommand = help.filter.isEmpty && help.page != .palette
      let other = help.page == .machine ? "the keys" : "the machine"
      return help.page == .machine
        ? [("m", other), ("esc", "close")]
        : [("enter", "run it"), ("up down", "move"), ("pgup pgdn", "page"), ("a-z", "find")]
          + (isCommand ? [("m", other)] : []) + [("esc", "close")]
    case nil: break
    }
    if painting != nil {
      return [(numbers, "other side"), ("space", "selected"), ("enter", "partition"), ("esc", "cancel")]
    }
    if let own = workspace.status(of: workspace.focus, in: context).footer { return own }
    let hidden = comparing == nil ? workspace.pathToOffscreenPanel(in: context) : nil
    let hasOwnEnter = CommandTable.row(for: .panelKey(workspace.focus, .enter)) != nil
    return wanted(hidden).compactMap { action in
      guard let row = CommandTable.row(for: action), let label = row.label else { return nil }
      if let panel = row.panel, panel != workspace.focus { return nil }
      if hasOwnEnter, action == (isEnterOfLesson ? .panelKey(workspace.focus, .enter) : .confirm) {
        return nil
      }
      if lesson == nil, action == .view(.hint) || action == .confirm { return nil }
      if reason(against: action) != nil, action != .confirm { return nil }
      if let missing = lesson?.missing {
        // Enter would only say what is missing.
        if action == .confirm { return nil }
        if action == .digit(1) { return missing }
      }
      // An option is given already.
      if action == .digit(1), lesson?.isQuestionOpen == true { return nil }
      let key = action == .digit(1) ? (lesson?.isQuestionOpen == true ? "1-9" : numbers) : row.key
      return (key, action == .nextPanel ? hidden ?? label : labelNow(of: action) ?? label)
    }
  }
  /// The keys that select a node: among many, digits make a number together.
  private var numbers: String { roster.count > 9 ? "1-\(roster.count)" : "1-9" }
  /// What the footer would offer, the most wanted first.
  private func wanted(_ hidden: String?) -> [Action] {
    let own = workspace.focus.info
    let keys = own?.keys.filter { $0.label != nil }.map { Action.panelKey(workspace.focus, $0.key) } ?? []
    let (first, later): ([Action], [Action]) =
      own?.traits.contains(.secondaryKeys) == true ? ([], keys) : (keys, [])
    var wanted: [Action] =
      lesson?.isQuestionOpen == true && workspace.focus == .lesson
      ? [
        lesson?.missing == nil ? .confirm : .digit(1), .view(.hint), .back, .nextPanel, .view(.help), .leave,
      ]
      : first + [
        .playOrPause, .view(.stepBack), .view(.step), .view(.mark(isNext: false)), .digit(1), .crashOrRestart,
      ] + later + [
        .paint, .heal, .nextMessage, .drop, .duplicate, .holdOrRelease, .operation, .dial, .why, .spaceTime,
        .find, .fog, .view(.undo), .view(.hint), .confirm, .nextPanel, .prompt, .view(.help), .leave,
      ]
    if case .message = selection {
      let acts: [Action] = [.drop, .duplicate, .holdOrRelease]
      wanted.removeAll(where: acts.contains)
      wanted.insert(contentsOf: acts, at: wanted.firstIndex(of: .view(.mark(isNext: false))) ?? 0)
    }
    if isWithoutRun { wanted.removeAll { [.playOrPause, .view(.step), .view(.stepBack)].contains($0) } }
    if lesson?.isQuestionOpen == true {
      promote(lesson?.missing == nil ? .confirm : .digit(1), in: &wanted)
    } else if lesson?.awaitsReplay == true {
      promote(.replay, in: &wanted)
    } else if isWithoutRun || lesson?.isFinished == true {
      promote(.confirm, in: &wanted)
    }
    // A panel that the lesson speaks of and that has no room is said early.
    if hidden != nil, let place = wanted.firstIndex(of: .nextPanel) {
      wanted.remove(at: place)
      let early = wanted.firstIndex(of: .view(.mark(isNext: false))) ?? place
      wanted.insert(.nextPanel, at: early)
    }
    return wanted
  }
  private func promote(_ action: Action, in wanted: inout [Action]) {
    wanted.removeAll { $0 == action }
    wanted.insert(action, at: 0)
  }
  private func labelNow(of action: Action) -> String? {
    switch action {
    case .playOrPause: isPlaying ? "pause" : nil
    case .confirm where lesson?.isFinished == true: following == nil ? "lessons" : "next lesson"
    case .confirm where beginsRun: "play"
    case .confirm where testCommand != nil: "run test"
    case .confirm: lesson?.isQuestionOpen == true ? "submit" : nil
    // In fog nobody else's state is told.
    case .crashOrRestart where viewpoint != nil: nil
    case .crashOrRestart, .holdOrRelease: line(for: action)?.split(separator: " ").first.map(String.init)
    default: nil
    }
  }
}
