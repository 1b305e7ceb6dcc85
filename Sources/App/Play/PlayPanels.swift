import Engine
import Lessons
import Sessions
import TUI
import Views

/// Connects the run to its panels, which read a context and return intents.
extension Play {
  /// What the panels may read. Don't keep it in a variable across a change to the session.
  var context: ViewContext {
    var context = ViewContext(
      session: session, lesson: lesson, workspace: workspace, size: size, progress: progress)
    context.selection = selection
    context.viewpoint = viewpoint
    context.isPlaying = isPlaying
    context.isReplay = isReplay
    context.isBeforeRun = isBeforeRun
    context.isAtPlayEnd = isAtPlayEnd
    context.searchText = searchText
    context.status = overlay == nil ? statusLine : nil
    context.partitionSides = painting?.sides
    context.nextLessonTitle = following?.title
    context.authoringProblems = authoring?.problems
    return context
  }

  var layout: ScreenLayout { workspace.layout(in: context) }

  /// Plain mode has no screen, and narrates every event, so its summaries are brief.
  var playhead: PlayheadSummary { PlayheadSummary(context, isBrief: size == Size(0, 0)) }

  mutating func refreshPanels() { workspace.refresh(in: context) }

  /// Sends an event to a panel and applies its intents. Returns them, or nil if the event wasn't handled.
  @discardableResult
  mutating func send(_ event: PanelEvent, to panel: PanelID) -> [Intent]? {
    let intents = workspace.send(event, to: panel, in: context)
    for intent in intents ?? [] { apply(intent) }
    refreshPanels()
    return intents
  }

  mutating func apply(_ intent: Intent) {
    switch intent {
    case .status(let line): statusLine = line
    case .focus(let panel): workspace.focus = panel
    case .closeView:
      show(.cluster)
      workspace.isSpaceTimeDismissed = false
    case .prompt(let text): overlay = .prompt(Prompt(text))
    case .run(let command): _ = perform(ViewCommand.panel(command))
    case .select(let target): select(target)
    case .highlight(let target): selection = target
    case .explain(let explanation):
      inquiry.origin = explanation.origin
      say(explanation.sentence, hint: explanation.origin == nil ? nil : StatusHint.goesThere)
    case .inquire(let index): inquiry = Inquiry(origin: .event(index), event: index)
    case .pause: isPlaying = false
    case .step(let isForward): _ = perform(isForward ? ViewCommand.step : .stepBack)
    case .seek(let time): _ = perform(ViewCommand.seek(.instant(time - .zero)))
    case .jump(let index):
      jump(to: .event(index))
      say(playhead.lastEvent, hint: StatusHint.goesBack)
    case .switchBranch(let isNext): switchBranch(toNext: isNext)
    case .compare(let left, let right): _ = perform(ViewCommand.compare(left, right))
    case .set(let parameter, let value, let confirmation):
      submit(.set(parameter: parameter, to: value))
      if world.global(parameter) == value { say(confirmation) }
    case .deliver(let messages): deliver(messages)
    case .switchSide(let node): paint(at: node)
    case .note(let claim): note(claim)
    case .pick(let option): lesson?.pick(option)
    case .rate(let confidence): lesson?.rate(confidence)
    }
  }

  /// Hands a command to its panel. Returns false if it should have made a claim about the run but didn't.
  mutating func send(_ command: PanelCommand) -> Bool {
    guard let panel = command.panel, let intents = send(.command(command), to: panel) else { return false }
    guard Claim.verbs.contains(command.verb.name) else { return true }
    return intents.contains { if case .note = $0 { true } else { false } }
  }

  /// Returns the command that one of a panel's keys would run right now, if it runs one.
  func command(for key: Key, in panel: PanelID) -> ViewCommand? {
    switch workspace.preview(.key(key), to: panel, in: context)?.first {
    case .run(let command): .panel(command)
    case .seek(let time): .seek(.instant(time - .zero))
    default: nil
    }
  }

  // MARK: The stage

  mutating func show(_ view: StagedView) {
    workspace.show(view, in: context)
    painting?.coveredStage = nil
    if send(.show(argument: view.argument), to: view.panel) == nil {
      status = "\(workspace.title(of: view.panel, in: context))."
    }
  }

  /// Puts the panel that the lesson asks for on the stage.
  mutating func restoreLessonStage() {
    workspace.stage = workspace.lessonStage(for: size, in: context)
    workspace.isSpaceTimeDismissed = false
    painting?.coveredStage = nil
  }

  /// Moves the lesson's panel on or off the stage, depending on whether it now fits next to the cluster.
  mutating func resize(from oldSize: Size) {
    let old = workspace.lessonStage(for: oldSize, in: context)
    if workspace.stage == old, workspace.lessonStage(for: size, in: context) != old {
      restoreLessonStage()
      if workspace.focus == old { workspace.focus = workspace.stage }
    }
    refreshPanels()
  }

  /// Lets the focused panel handle Esc, or takes it off the stage. Returns false if nothing was closed.
  mutating func closeInPanel() -> Bool {
    let panel = workspace.focus
    if send(.close, to: panel) != nil { return true }
    guard panel == workspace.stage, panel != .diagram, !workspace.status(of: panel, in: context).isPinned
    else { return false }
    apply(.closeView)
    return true
  }

  /// The command that toggles the space-time diagram.
  var spaceTimeSwitch: ViewCommand { .view(context.home == .spaceTime ? .cluster : .spaceTime) }

  // MARK: Focus

  mutating func cyclePanel(_ step: Int) {
    if let state = comparing {
      comparing?.shown = 1 - state.shown
      let name = (state.shown == 0 ? state.runs.right : state.runs.left).name
      status = "The run \(name) is highlighted."
      return
    }
    let order = workspace.tabOrder(in: context)
    let current = order.firstIndex(of: workspace.focus) ?? 0
    if let next = order.indices.cycle(from: current, by: step) { workspace.focus = order[next] }
    refreshPanels()
    announceFocus()
  }

  mutating func announceFocus() {
    status =
      "\(workspace.title(of: workspace.focus, in: context)) has focus. Use the arrows to move, Z to zoom."
    if workspace.focus != .lesson, let missing = lesson?.missing {
      status += " Question pending: \(missing.key) \(missing.label)."
    }
  }

  mutating func focus(on name: String) {
    let known = workspace.tabOrder(in: context)
    guard let panel = PanelID(named: name), known.contains(panel) else {
      status = unknownName("No panel", name, among: known.map(\.rawValue))
      return
    }
    workspace.focus = panel
  }

  /// Whether Enter advances the lesson, because the focused panel has no use for it.
  var isEnterOfLesson: Bool {
    lesson != nil && !workspace.status(of: workspace.focus, in: context).handlesEnter
  }
}

extension TaskProgress: ProgressReporting {}
