import Engine
import Lessons
import Sessions
import TUI

@testable import App
@testable import Drills
@testable import Panels
@testable import Stage

/// What each label promises, judged from the app's state before and after its key.
struct KeyPromise {
  let old: App
  let new: App
  let key: Key

  /// The labels that promise only to change the view, which the audit has already seen.
  private static let looking: Set = [
    "select", "scroll", "move", "more", "view", "complete", "clear", "next tab", "other run", "Other run",
    "move the selection", "move the selection, or scroll", "Choose a setting", "Select an operation",
    "recap", "summary", "brief", "try it", "Prevent it", "zoom in", "zoom out", "Show details",
    "Hide details", "setting", "views",
    "show every message, or only the story's",
    "show Lamport clocks, vector clocks or neither", "scroll up", "scroll down",
    "show each node's events in turn", "show each kind of event in turn",
    "show only the events that contain some text", "show all events again",
  ]

  /// Returns nil for a label that it doesn't know.
  func isKept(_ label: String) -> Bool? {
    if Self.looking.contains(label) { return moveCount(new) == moveCount(old) && !hasLeft }
    switch label {
    case "back" where key == .escape: return new.play?.dialog == nil
    case "back" where key == .backspace: return new.play?.pageID != old.play?.pageID
    case "close" where key == .character("q") && old.play != nil, "close or leave":
      guard let layer = old.play.flatMap(RunLayer.init(topOf:)) else { return new.isInMenu }
      return new.play.map { RunLayer(topOf: $0) != layer } ?? false
    case "leave", "back", "give up": return new.isInMenu
    case "search", "search the story, events or page", "list what you can do", "Rename":
      return new.screen.isEditingText || new.screens.hasDialog
    case "export", "Export": return new.screen.dialogs.top is ExportDialog
    case "left out", "see what the model leaves out":
      var app = new
      return app.frame(Size(80, 24)).rows.contains { $0.contains("leaves out") }
        && moveCount(new) == moveCount(old)
    case "play from here": return new.screen.isAnimating && new.play?.session.now == old.play?.session.now
    case "play from the beginning", "play from the first caption":
      return new.play?.shownCaption != nil && new.play?.controller.hasEarlierCaptions == false
    case "watch a replay": return new.screen is ReplayScreen
    case "pause", "pause to read": return !new.screen.isAnimating
    case "Follow it", "Follow the first", "Follow a request",
      "follow a request, or the next that failed":
      return new.play?.workspace.stage == .spaceTime && new.play?.context.followedRequest != nil
    default: break
    }
    if let before = old.play { return new.play.map { inRun(label, before, $0) } ?? (key == .enter) }
    if let before = old.screen as? ReplayScreen { return inPlayer(label, before) }
    if let before = old.review { return inReview(label, before) }
    return old.isInMenu ? inMenu(label) : inDrill(label)
  }

  private var hasLeft: Bool { type(of: new.screen) != type(of: old.screen) }

  private func moveCount(_ app: App) -> Int {
    app.play?.session.movesSoFar.count ?? app.drill?.record.lines.count ?? 0
  }

  private func inStory(_ label: String, _ before: PlayScreen, _ after: PlayScreen) -> Bool? {
    switch label {
    case "Why?", "explain what happened, and why": return after.isExplaining
    case "What happened?": return after.layout[.story] != nil
    case "Back to the lesson": return !after.isExplaining && after.showsPicture
    case "Watch a what-if…", "Replay with a fix…": return after.dialog != nil
    case "All events": return after.workspace.focus == .events
    case "Go to this moment": return after.session.now == after.workspace.storyCursor?.time
    case "Break or sweep…", "Sweep…": return after.isCoveredByDialog
    case "Sweep it", "sweep the selected setting", "draw a curve":
      return after.dialogs.latest(SweepDialog.self) != nil
    case "Step by step":
      return after.session.now == before.session.now
        && after.renderScreen().rows != before.renderScreen().rows
    case "Go back": return after.session.now == before.storyController.state.bookmark?.time
    case "Replay with the fix", "Watch the what-if": return after.controller.mode.isComparing
    case _ where label.hasPrefix("Lesson") || label == "Open the lesson": return after.lesson != nil
    default: return nil
    }
  }

  private func inRun(_ label: String, _ before: PlayScreen, _ after: PlayScreen) -> Bool? {
    if let moves = before.keymap[key]?.action?.moves { return isMade(label, moves, before, after) }
    // Some keys depend on more than the mode, and then they have to say what's in the way.
    let saysWhy =
      after.status != before.status && !after.status.isEmpty && after.session.now == before.session.now
    let turnedPage = after.pageID != before.pageID
    switch label {
    case "run", "play", "run or pause", "Run the clock":
      return after.isAnimating != before.isAnimating || after.session.now > before.session.now || saysWhy
    case "step":
      let (start, end) = (
        (before.session.now, before.world.eventCount), (after.session.now, after.world.eventCount)
      )
      return start == end ? saysWhy : (end > start) == (key == .character("."))
    case "send, and go step by step":
      return after.world.operationCount > before.world.operationCount && !after.isAnimating
    case "undo":
      return moveCount(new) < moveCount(old) || after.session.now < before.session.now
        || before.isShowingSolution
    case "start over": return after.session.movesSoFar.allSatisfy { $0.content.kind == .set }
    case "hint": return !after.isShowingSolution || before.lesson?.offersSolution == true
    case "show me": return after.isShowingSolution
    case "stop": return after.demonstration == nil
    case "next", "finish", "answer", "give up and skip this task": return turnedPage
    case "break it": return after.lesson == nil && after.session.now <= before.session.now
    case "jump", "jump to any step of this lesson": return after.isCoveredByDialog && !turnedPage
    case "try earlier", "try later": return isFaultMoved(label, before, after)
    case "return": return isWaitingVisit(after)
    case "lesson": return after.lesson != nil
    case "continue", "skip ahead":
      return turnedPage || after.isAnimating || after.session.now > before.session.now
    case "pick a numbered node or answer", "Select a node", "Nodes":
      return turnedPage || after.selection?.node.flatMap { after.nodeNumbers[$0] } == key.digit
    case "Messages", "Next message", "next message in flight":
      return if case .message = after.selection { true } else { false }
    case "experiments", "try an experiment or a challenge":
      return after.isCoveredByDialog || after.lesson?.challenge != nil
    case "define":
      guard let prompt = after.dialog as? Prompt else { return saysWhy }
      return !prompt.definedTerms.isEmpty && !turnedPage && moveCount(new) == moveCount(old)
    case "go deeper":
      return after.lesson?.lesson.header.id == before.course.deeperLessons[(key.digit ?? 0) - 1].id
    case "open that lesson": return after.lesson?.lesson.header.id != before.lesson?.lesson.header.id
    case "turn the background traffic off or on": return after.world.isWorkloadOn != before.world.isWorkloadOn
    case "Change it", "change": return isSettingChanged(before, after) || saysWhy
    case "Close", "Done": return after.workspace.focus != .settings
    case "close", "cancel": return after.dialog == nil && !after.controller.mode.isComparing
    case "check": return after.partitionEditor?.sides != before.partitionEditor?.sides
    case "choose", "confirm", "partition": return isChoiceMade(before, after)
    case "faster", "slower": return isSpeedChanged(label, before, after)
    case "show every node's wall, Lamport or vector clock":
      return after.workspace.clocks.own != before.workspace.clocks.own || saysWhy
    case "Show everything": return after.controller.audience == .everyone
    case _ where label.hasPrefix("View as "):
      return after.controller.audience.node.map { "View as \(after.roster.name($0))" } == label
    default:
      return key == Key(ViewTabs.pictureKey)
        ? moveCount(new) == moveCount(old) : inStory(label, before, after)
    }
  }

  private func isChoiceMade(_ before: PlayScreen, _ after: PlayScreen) -> Bool {
    if after.dialog is HuntDialog { return before.dialogs.latest(HuntDialog.self) == nil }
    if after.dialog is SweepDialog { return before.dialogs.latest(SweepDialog.self) == nil }
    if let next = after.dialog as? Picker, let first = before.dialog as? Picker {
      return next.title != first.title
    }
    if after.dialog is OwnValueDialog { return true }
    return after.isCoveredByDialog == false
  }

  private func isSettingChanged(_ before: PlayScreen, _ after: PlayScreen) -> Bool {
    after.world.parameters != before.world.parameters
      || NetworkState(of: after.world) != NetworkState(of: before.world)
  }

  private func isSpeedChanged(_ label: String, _ before: PlayScreen, _ after: PlayScreen) -> Bool {
    let (from, to) = (before.controller.speed.chosenSpeed, after.controller.speed.chosenSpeed)
    // The automatic speed is a range, so there's nothing to compare it with.
    guard let from, let to else { return from != to }
    return label == "faster" ? to.rate > from.rate : to.rate < from.rate
  }

  private func isFaultMoved(_ label: String, _ before: PlayScreen, _ after: PlayScreen) -> Bool {
    guard let from = before.session.branches.commands.last, let to = after.session.branches.commands.last
    else { return false }
    return from.content == to.content && from != to
      && (to.position < from.position) == (label == "try earlier")
  }

  private func isWaitingVisit(_ after: PlayScreen) -> Bool {
    guard let waiting = old.waitingLessons.launches.last?.play else { return false }
    return after.lesson?.stepReference == waiting.lesson?.stepReference
      && after.lesson?.pageIndex == waiting.lesson?.pageIndex
      && after.session.movesSoFar == waiting.session.movesSoFar
      && new.waitingLessons.launches.count == old.waitingLessons.launches.count - 1
  }

  private func isMade(_ label: String, _ moves: [Move], _ before: PlayScreen, _ after: PlayScreen) -> Bool {
    if label.hasSuffix("…") { return after.dialog != nil && moveCount(new) == moveCount(old) }
    if label == "Settings" { return after.layout[.settings] != nil }
    guard let move = moves.first else { return after.selection != before.selection }
    guard after.session.movesSoFar.contains(where: { $0.content == move.command }) else { return false }
    let condition = before.selectionState.lastNode.map(after.world.condition)
    switch label {
    case "Crash", "Crash and wipe disk": return condition == .down
    case "Freeze": return condition == .frozen
    case "Restart", "Thaw": return condition == .up
    case "Heal", "Heal the network": return after.world.hasDefaultLinks
    default: return move.label == label
    }
  }

  private func inPlayer(_ label: String, _ before: ReplayScreen) -> Bool? {
    guard let after = new.screen as? ReplayScreen else {
      return label == "Take over from here" && !new.isInMenu
    }
    let (then, now) = (before.replayed?.now ?? .zero, after.replayed?.now ?? .zero)
    let isBackward = Key.list(", [ left").contains(key)
    switch label {
    case "play": return after.isAnimating
    case "step", "step back", "scrub", "jump":
      // At the start, there's nowhere to go back to, and a step can make a move without any time passing.
      if now == then { return then == .zero || label.hasPrefix("step") }
      return (now < then) == isBackward
    case "clocks":
      let clocks = [before, after].map { ($0.replayed as? ReplayedRun)?.play.workspace.clocks.own }
      return clocks[0] != clocks[1] && now == then
    case "node's view": return (after.replayed as? ReplayedRun)?.play.controller.audience != .everyone
    case _ where key == Key(ViewTabs.pictureKey): return now == then
    case "loop", "stop looping": return after.isLooping == (label == "loop")
    case "faster": return after.speed.rate > before.speed.rate
    case "slower": return after.speed.rate < before.speed.rate
    case "attempt":
      return after.attemptIndex == before.attemptIndex + (isBackward ? -1 : 1) || !after.status.isEmpty
    case "Note": return after.dialogs.top is NoteEditor
    case "present": return after.presentation != nil
    case "start over": return now == .zero
    case "Replay with a change": return after.dialogs.top is Picker
    case "Back to the recording": return after.keymap[.enter]?.label == "Take over from here"
    default: return nil
    }
  }

  private func inReview(_ label: String, _ before: Review) -> Bool? {
    guard let after = new.review, new.play == nil else { return before.stage == .results || label == "start" }
    switch label {
    case "answer": return after.isScored || after.stage != before.stage
    case "continue", "skip": return after.stage != before.stage || after.sheet > before.sheet
    default: return nil
    }
  }

  private func inMenu(_ label: String) -> Bool? {
    let (before, after) = (old.menu, new.menu)
    switch label {
    case "choose": return after.selectedIndex == before.selectedIndex + (key == .up ? -1 : 1)
    case "next chapter": return after.selectedIndex > before.selectedIndex
    case "track", "kind": return after.tab == before.tab && after.page.title != before.page.title
    case "section": return after.tab != before.tab
    case "open", "open the lesson": return hasLeft || after.lab != nil || after.card != nil
    case "Watch": return new.screen is ReplayScreen
    case "List them": return after.recordings?.entries.contains(where: \.isFold) == false
    case "chapter test", "review": return new.review != nil
    case "close": return after.query == nil && after.lab == nil && after.card == nil
    case "hint": return after.lab != nil && after.status != before.status
    default: return nil
    }
  }

  private func inDrill(_ label: String) -> Bool? {
    let (before, after) = (old.drill as? OnCallDrill, new.drill as? OnCallDrill)
    let didMove = new.drill?.record != old.drill?.record
    switch label {
    case "run": return new.screen.isAnimating
    case "faster", "slower": return new.screen.status.contains(label == "faster" ? "2×" : "1×")
    case "go live": return new.screen.isLive
    case "hint": return after?.duty.console.tab == .advice
    case "start over": return after.map(\.duty.shift.moves.isEmpty) ?? (moveCount(new) == 0)
    case "cancel", "close", "done": return !didMove && !new.screen.isEditingText
    case "Give up": return after?.debrief != nil
    case "-1 s", "+1 s", "seek":
      let seconds = (after?.debrief?.playhead.second ?? 0) - (before?.debrief?.playhead.second ?? 0)
      return label == "seek" ? (seconds > 0) == (key == .right) : seconds == Int(label.dropLast(2))
    case "ask": return didMove || !new.screen.status.isEmpty
    case "continue": return didMove || new.screen.pageID != old.screen.pageID
    case _ where label == "Try it out" || label.hasPrefix("Watch"): return new.play != nil
    case _ where label.hasPrefix("Try something else"): return after?.debrief == nil
    case _ where label.hasSuffix("…"): return after?.duty.console.openGroup == String(label.dropLast())
    // The rest are moves, whose labels come from the incident or the brief.
    default: return didMove
    }
  }
}
