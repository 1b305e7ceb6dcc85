import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Routes input to an overlay, a panel or a command, and applies the intents (requested changes) that come
/// back.
extension PlayScreen {
  // MARK: Keys and text

  package mutating func update(_ key: Key, on size: Size) -> [Request] {
    takeInput { play in
      switch key {
      case .mouse(let mouse): return play.update(mouse, on: play.pointer.target, loss: play.pointer.loss)
      case .paste(let text): play.paste(text)
      default: return play.update(key)
      }
      return []
    }
  }

  /// Lets `handle` respond to the learner's input, and then records how far the run has come.
  mutating func takeInput(_ handle: (inout PlayScreen) -> [Request]) -> [Request] {
    let previousEnd = session.end
    if controller.source.detour?.isDeliberate(in: session) == true {
      controller.source.detour?.wasDeliberate = true
    }
    let requests = handle(&self)
    openNextPastedLine()
    // Only playback records the position periodically, so a step or a seek has to record it here.
    if session.end > previousEnd { controller.recordPosition() }
    return requests
  }

  mutating func update(_ key: Key) -> [Request] {
    if let request = Request(terminalKey: key) { return [request] }
    controller.mode.lesson?.record(idleTime: .zero)
    if var overlay {
      let intents = overlay.handle(key, in: self)
      self.overlay = overlay
      return apply(intents)
    }
    if key.digit == nil { endKeySequence() }
    if let time = controller.playback.timeSinceMove, controller.isPlaying, demonstration == nil {
      // Someone who follows a request with Space means to run the clock, and hasn't seen it start yet.
      if key == .character(" "), time < .milliseconds(500) {
        controller.playback.cancelMoveTimer()
        return perform(PlayPauseCommand())
      }
      if isMeantForNextTurn(key) {
        skipToNextStop()
        // The key would take back a loss that nobody has seen yet.
        if controller.hasSetback { return [] }
      }
    }
    let keys = RunKeys(self)
    let keymap = keys.keymap
    let binding = keymap[key]
    // A loss takes the moves off the bar, which would leave j and k to scroll.
    let mayBeMove = binding == nil || MoveCommand.vimBindings.contains { $0.key == key }
    if mayBeMove, let retry = RetryCommand(for: key, in: self) {
      return perform(retry)
    }
    let capsLockAdvice = Refusal.capsLockAdvice(for: key, in: keymap)
    guard let binding else {
      if let detour = DetourCommand(for: key, in: self) { return perform(detour) }
      let explanation = capsLockAdvice == nil ? MoveBindings(self, keys: keys).explanation(of: key) : nil
      show(.invalid(explanation ?? Refusal.message(forUnbound: key, in: keymap)))
      return []
    }
    if let refusal = binding.refusal {
      show(.unavailable(refusal, key: binding.key))
      return []
    }
    // The colon shares the help's binding, but what follows it is a command, and never a key.
    if key == .character(":") { return perform(OpenPromptCommand(text: "")) }
    let requests = binding.action.map { perform($0, on: size) } ?? []
    // Most capitals only open something, but these change the run or the page, and the bar doesn't list them.
    let isCostly = key == Key(SkipCommand.key) || binding.isRare && binding.action?.moves != nil
    if let capsLockAdvice, isCostly, hasScreen, case .status(let line) = lastOutcome {
      show(.status(line.reworded { "\($0) \(capsLockAdvice)" }))
    }
    return requests
  }

  package mutating func perform(_ action: RunAction, on size: Size) -> [Request] {
    action.command(self).map { perform($0) } ?? []
  }

  /// Returns whether a key makes or prepares a move, which a puzzle takes only at a turn.
  private func isMeantForNextTurn(_ key: Key) -> Bool {
    guard controller.openPuzzle != nil else { return false }
    return key.digit ?? 0 > 0 || key == .character("m") || keymap[key]?.action?.moves != nil
      || MoveKey.faults.contains { Key($0) == key }
  }

  /// Parses and runs a command line.
  ///
  /// - Parameter isTyped: Whether a person typed the line. If so, a request starts the clock.
  mutating func run(line: String, isTyped: Bool = false) -> [Request] {
    do {
      return perform(try CommandParser(self, isTyped: isTyped).parse(line))
    } catch {
      let needsExample = error.message.hasPrefix("expected") && !error.message.contains(/such as|as in|\?/)
      let advice = needsExample ? example(like: line).map { ". For example: \($0)" } : nil
      let startsWithName = roster.names.contains { error.message.hasPrefix($0 + " ") }
      show(.invalid((startsWithName ? error.message : error.message.capitalizedFirst) + (advice ?? "")))
      return []
    }
  }

  /// Returns a valid use of the fault that a line starts with, in terms of this run's nodes.
  private func example(like line: String) -> String? {
    let name = line.split(separator: " ").first
    let examples = CommandTable.bindings.filter(\.isSimulationCommand).map(\.command)
      .filter { $0.split(separator: " ").first == name }
    return examples.map { example in
      example.replacing(/n(\d)/) { roster.names[((Int($0.1) ?? 1) - 1).clamped(toLast: roster.count - 1)] }
    }
    .first { (try? commandText.parse($0)) != nil }
  }

  /// Puts the first line of pasted text in the prompt, and queues the others to follow one by one.
  mutating func paste(_ text: String) {
    let play = self
    switch overlay {
    case nil: show(promptHistory.paste(text, into: Prompt(in: play), in: play))
    case .prompt(let prompt): show(promptHistory.paste(text, into: prompt, in: play))
    default: status = "Close this first, then paste at the prompt."
    }
  }

  /// Opens the prompt with the next pasted line, unless an overlay is open.
  mutating func openNextPastedLine() {
    if overlay == nil, let prompt = promptHistory.takeNextPasted(in: self) { overlay = .prompt(prompt) }
  }

  // MARK: The mouse

  /// Handles a mouse event that isn't on a key.
  ///
  /// - Parameters:
  ///   - target: The node, link or message under the pointer in the cluster diagram.
  ///   - loss: The lost message that's drawn there.
  mutating func update(_ mouse: Mouse, on target: Selection?, loss: Loss? = nil) -> [Request] {
    let layout = layout
    if let draggedPanel = workspace.draggedPanel, layout[draggedPanel] != nil {
      if mouse.action == .release { workspace.draggedPanel = nil }
      if mouse.action == .drag {
        send(.click(Click(at: mouse.point, isDrag: true)), to: draggedPanel)
        return []
      }
    }
    if var overlay, overlay.isDialog {
      let intents = overlay.handle(mouse, in: self)
      self.overlay = overlay
      return apply(intents)
    }
    guard let (panel, _) = layout.visiblePanels.first(where: { $0.1.contains(mouse.point) }) else {
      return []
    }
    switch mouse.action {
    // A comparison covers the panels.
    case .press where !controller.mode.isComparing:
      return click(Click(at: mouse.point, target: target, loss: loss), on: panel)
    case .wheelUp where overlay == nil: scroll(.up, over: panel)
    case .wheelDown where overlay == nil: scroll(.down, over: panel)
    default: break
    }
    return []
  }

  private mutating func click(_ click: Click, on panel: PanelID) -> [Request] {
    guard let rect = layout[panel], panel != .actions, panel != .footer else { return [] }
    if overlay?.partitionEditor == nil || panel != .diagram { closeOverlay() }
    if panel == .tabs {
      return layout.tabs.panel(atColumn: click.point.x, in: rect).map { perform(OpenTabCommand(panel: $0)) }
        ?? []
    }
    if let tab = panel.fullView { return perform(OpenTabCommand(panel: tab)) }
    if panel == .lesson, let prompt = TermsInView(play: self).definition(at: click.point) {
      overlay = .prompt(prompt)
      return []
    }
    guard let info = panel.info else { return [] }
    if info.traits.contains(.draggable) {
      workspace.draggedPanel = panel
    } else if panel != .lesson || !takesMoves {
      workspace.focus = panel
    }
    send(.click(click), to: panel)
    return []
  }

  /// Scrolls the panel under the pointer, or steps through time if that panel doesn't scroll.
  private mutating func scroll(_ move: ArrowKey, over panel: PanelID) {
    if send(.scroll(move.step), to: panel) != nil { return }
    if let tab = panel.fullView {
      perform(OpenTabCommand(panel: tab))
      return
    }
    if panel.info?.traits.contains(.scrollable) == false {
      perform(StepCommand(isForward: move == .down))
      return
    }
    if workspace.focusablePanels(in: context).contains(panel) { workspace.focus = panel }
    perform(MoveCommand(move: move))
  }

  // MARK: Intents

  /// Sends an event to a panel and applies its intents. Returns them, or nil if the event wasn't handled.
  @discardableResult
  mutating func send(_ event: PanelEvent, to panel: PanelID) -> [Intent]? {
    let intents = workspace.send(event, to: panel, in: context)
    // A page that fills the screen makes way for a panel that the learner is using.
    if intents != nil, event.needsContent, workspace.isReading, lesson != nil, layout[panel] == nil,
      panel != .lesson
    {
      workspace.isReading = false
    }
    for intent in intents ?? [] { apply(intent) }
    refreshPanels()
    return intents
  }

  mutating func apply(_ intent: Intent) {
    switch intent {
    case .status(let line): show(.status(line))
    case .focus(let panel): workspace.focus = panel
    case .open(let panel): perform(OpenTabCommand(panel: panel))
    case .closeView where RunLayer(topOf: self) == .view: show(RunLayer.view.close(in: &self))
    case .closeView: putOnStage(.cluster)
    case .prompt(let text): overlay = .prompt(Prompt(text, in: self))
    case .run(let command): perform(ForwardToPanelCommand(payload: command))
    case .select(let target): perform(SelectTargetCommand(target: target))
    case .highlight(let target): selection = target
    case .pause: controller.playback.pause()
    case .seek(let time): perform(SeekCommand(target: .time(min(time, session.end) - .zero)))
    case .jump(let index): perform(JumpCommand(index: index))
    case .selectStoryLine(let entry):
      workspace.storyCursor = entry
      workspace.chosenRequest = nil
    case .chooseRequest(let request): workspace.chosenRequest = request
    case .follow(let request): perform(request.map(FollowCommand.request) ?? .suggested)
    case .jumpInStory(let line): perform(JumpInStoryCommand(line: line))
    case .searchStory: _ = FindCommand.searchStory(in: &self, isNewSearch: true)
    case .closeExplanation:
      storyController.closeExplanation()
      StoryController.uncoverView(in: &self)
    case .set(let parameter, let value): perform(SubmitCommand(.set(parameter: parameter, to: value)))
    case .submit(let command): perform(SubmitCommand(command, startsClock: true))
    case .deliver(let messages): perform(DeliverCommand(messages: messages))
    case .switchSide(let node): _ = apply(overlay?.partitionEditor?.switchSide(of: node) ?? [])
    case .record(let claim): controller.record(claim)
    case .showText: showText()
    case .pick(let option): controller.mode.lesson?.selectOption(option)
    }
  }

  mutating func apply(_ intents: [OverlayIntent]) -> [Request] {
    var requests: [Request] = []
    for intent in intents {
      switch intent {
      case .close: closeOverlay()
      case .show(let outcome): show(outcome)
      case .run(let command): requests += perform(command)
      case .press(let binding): requests += binding.key.map { update($0) } ?? []
      case .addToHistory(let line): promptHistory.add(line)
      case .discardPastedLines: promptHistory.discardPastedLines()
      }
    }
    return requests
  }

  mutating func closeOverlay() {
    let hadLongTask = hasLongTask
    overlay = nil
    if hadLongTask { refresh() }
  }
}
