import Engine
import Lessons
import Panels
import Stage
import Stories
import TUI

/// Builds a run's keymap from its legal moves and the bindings of its commands.
struct RunKeys {
  /// The keys in free play's action bar that are about the whole run.
  static let cornerKeys: [Key] = Key.list("\(LatestLines.whyKey) !") + [Key(MoveKey.settings)]

  let facts: PlayFacts
  private let play: PlayScreen
  /// The commands' bindings, in order of precedence. Finding out why one is refused can wait until it's used.
  private let commands: [RunBinding]

  init(_ play: PlayScreen) { self.init(PlayFacts(play)) }

  init(_ facts: PlayFacts) {
    let play: PlayScreen = facts.play
    self.facts = facts
    self.play = play
    // Enter advances a lesson, unless the focused panel has a use for it.
    let table = CommandTable.keyedBindings(in: play.workspace.focus).filter {
      $0.panel == nil || $0.key != .enter || play.lesson == nil || facts.focusedPanel.handlesEnter
    }
    // A zero starts the run over, unless it completes a node's number.
    let zero = play.node(completing: 0) == nil ? [] : [DigitCommand.binding(for: 0)]
    let pageKeys = SolutionCommand.bindings(in: play) + ClosingKeys.bindings(in: play)
    commands = zero + pageKeys + RetimeCommand.bindings(in: play) + table
  }

  var keymap: Keymap<RunAction> {
    var keymap = bars
    guard play.dialog == nil else { return keymap }
    if play.abilities.hasPanels, play.isInList || play.isOnPage || !play.takesMoves {
      keymap.addUnlessShown(MoveCommand.vimBindings.map { $0.resolved(in: play) })
    }
    keymap.others += commands.map { $0.resolved(in: play) }
    return keymap
  }

  /// The keymap without the commands that neither bar shows.
  var bars: Keymap<RunAction> {
    if let dialog = play.dialog {
      let footer = RunBinding.input(dialog.footer(in: play)).map { $0.pinned($0.key == .escape) }
      var keymap = Keymap(footer: footer)
      keymap.offersHelp = false
      return keymap
    }
    var keymap = Keymap(footer: footer.flatMap(bindings))
    keymap.groups = groups
    if play.lesson == nil, isFooterCrowded, let last = keymap.groups.indices.last {
      keymap.groups[last].bindings += experimentsHint.flatMap(bindings).map { $0.pinned() }
    }
    if play.workspace.focus == .story, play.lesson == nil || play.isExplaining, play.takesMoves {
      // The selection's moves make way. Their keys still work in the story, which shows what they do.
      let reason: StatusText? = play.isExplaining ? "To make a move, close this explanation with Esc." : nil
      keymap.others = keymap.moves.map { $0.action?.moves == nil ? $0 : $0.disabled(reason) }
      keymap.groups = [storyGroup] + (play.isExplaining ? [] : keymap.groups.dropFirst())
    } else if play.lesson != nil, play.takesMoves, play.workspace.focus != .story, play.mayExplain {
      let why = bindings(for: (LatestLines.whyKey, "What happened?")).map { $0.pinned() }
      keymap.groups.append(.init(subject: "", bindings: why))
    } else if play.lesson == nil, play.takesMoves, let hint = explanationHint {
      // A view's own buttons come first.
      let hasRow: Bool = facts.focusedPanel.buttons.isEmpty
      keymap.groups[0].bindings += bindings(for: hint).map { $0.pinned(hasRow) }
    }
    return keymap
  }

  /// The key that says more about free play's latest episode, if there's anything to say.
  private var explanationHint: KeyHint? {
    let episode: Story.Episode? = facts.context.episodes.last
    if episode?.breach == nil, play.controller.audience == .everyone, !play.world.programProblems.isEmpty {
      return ("!", "Read more")
    }
    return episode?.needsExplaining == true ? (LatestLines.whyKey, "Why?") : nil
  }

  /// The action bar's buttons, as they are while no dialog is open.
  var groups: [Keymap<RunAction>.Group] { MoveBindings(play, keys: self).groups }

  private var storyGroup: Keymap<RunAction>.Group {
    let buttons = play.workspace.buttons(of: .story, in: facts.context)
    var followUps = play.isExplaining ? WhyCommand.followUps(in: play) : []
    if play.isExplaining, play.lesson != nil { followUps += bindings(for: ("esc", "Back to the lesson")) }
    return .init(subject: "", bindings: buttons.flatMap { bindings(for: ($0.keys, $0.label)) } + followUps)
  }

  /// Returns the commands' bindings for some keys, under a label that suits a bar.
  func bindings(for hint: KeyHint) -> [RunBinding] {
    Key.list(hint.key).compactMap { key in
      let binding = commands.first { $0.key == key }
      assert(binding != nil, "\(key) is on offer as \"\(hint.label)\", but isn't bound.")
      return binding?.resolved(in: play).modified { $0.label = hint.label }
    }
  }

  /// What leads the footer while the arrows act on the settings in the action bar.
  private var settingsHint: KeyHint? {
    guard facts.context.hasSettingsBar else { return nil }
    // The settings may have left no room for this key's button.
    if play.mayExplain, facts.layout[.actions] == nil { return (LatestLines.whyKey, "Why?") }
    guard play.workspace.focus == .settings else { return nil }
    let hasSeveral = play.lesson?.page.activity?.allowedSettings.count != 1
    return hasSeveral ? ("up down", "setting") : ("left right", "change")
  }

  private var leaveLabel: String {
    if RunLayer(topOf: play) != nil { return "close" }
    if let lesson = play.lesson, lesson.challenge == nil, play.course.nextLesson?.request == .leave {
      return "return"
    }
    return play.isDetour ? "lesson" : play.hasWayBack ? "back" : "leave"
  }

  /// The keys that only a presenter or someone who has come from a lesson has in free play's footer.
  private var waysBack: [KeyHint] {
    [RetimeCommand.Offer(in: play)?.hint, MainLineCommand.hint(in: play)].compactMap(\.self)
  }

  private var experimentsHint: [KeyHint] { play.course.withholdsExperiments ? [] : [("E", "experiments")] }

  /// Whether the experiments have to move up to the action bar.
  private var isFooterCrowded: Bool { play.size.width < 100 && !waysBack.isEmpty }

  /// The core keys, most important first.
  private var footer: [KeyHint] {
    // Both labels have the same width, so that the keys after them hold still.
    let run = ("space", play.controller.isPlaying ? "pause" : "run  ")
    let step = (", .", "step")
    if play.controller.mode.isComparing { return [run, step, ("tab", "other run"), ("esc", "close")] }
    if let demonstration = play.demonstration { return demonstration.footer }
    let select = ("left up down right", "select")
    let leave = ("q", leaveLabel)
    let retry = [("z", "undo"), ("0", "start over")]
    if play.isExplaining {
      return [("up down", "select"), run, ("z", "undo"), ("X", "export"), leave]
    }
    guard let lesson = play.lesson else {
      let experiments: [KeyHint] = isFooterCrowded ? [] : experimentsHint
      return [run] + waysBack + [("z", "undo"), ("tab", "views")] + experiments + [leave]
    }
    let pageItems = play.workspace.pageKeys(in: facts.layout, facts.context)
    let define: [KeyHint] = play.course.glossary.isWithheld ? [] : [(DefineCommand.key, "define")]
    let canJump =
      play.abilities.hasPanels && play.abilities.takesLesson && ContentsCommand.refusal(in: play) == nil
    let jump: [KeyHint] = canJump ? [(ContentsCommand.key, "jump")] : []
    if play.takesMoves, !lesson.isQuestionOpen {
      let controls = [settingsHint ?? select, run] + retry
      let items: [KeyHint] = controls + pageItems.filter { item in !controls.contains { $0.0 == item.key } }
      return items + define + jump
    }
    var items = pageItems
    if play.staging.showsRestOfRecap {
      items.append(("up down", "scroll"))
    } else if !lesson.isQuestionOpen, lesson.sceneStart == nil,
      play.controller.isWatchingRun || play.controller.isPlaying
    {
      items = [run, step] + items.filter { $0.key != "space" }
    }
    if facts.layout.hasTextKey { items.append(("tab", "text")) }
    if lesson.challenge != nil {
      items.append(("0", "start over"))
    } else if lesson.stepIndex > 0 || lesson.pageIndex > 0 {
      items.append(("backspace", "back"))
    }
    let detour: [KeyHint] = DetourCommand.refusal(in: play) == nil ? [(DetourCommand.key, "break it")] : []
    let model: [KeyHint] =
      lesson.isFinished && !play.course.glossary.isWithheld ? [(ViewTabs.modelKey, "left out")] : []
    return items + define + detour + model + jump + [leave]
  }
}
