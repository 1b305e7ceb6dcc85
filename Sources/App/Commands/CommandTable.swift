import TUI
import Views

/// One row of the table that keys, footer, help and palette are made from.
package struct TableRow: Sendable {
  package let action: Action
  /// None where only the command line has it.
  package let keys: [Key]
  /// What it does, for help.
  package let title: String
  /// The same in a word, for the footer; nil where the footer never shows it.
  package let label: String?
  /// An example of the command that it gives.
  package let command: String
  /// Where it works; nil is everywhere.
  package let panel: PanelID?
  /// The first of its keys as text; empty where it has none.
  package let key: String
  /// The name of its command where that changes the run; nil for a command that only looks.
  package let worldVerb: String?

  /// - Parameter keys: their names, with blanks between them.
  @inline(never)  // Inlined into the long lists below, it takes ten seconds to compile.
  init(
    _ action: Action, _ keys: String, _ title: String, _ label: String?, _ command: String,
    in panel: PanelID? = nil
  ) {
    self.action = action
    self.title = title
    self.label = label
    self.command = command
    self.panel = panel
    self.keys = keys.split(separator: " ").compactMap { Key(String($0)) }
    key = self.keys.first?.description ?? ""
    worldVerb = ViewCommand.worldVerb(of: command)
  }
  /// One that only the command line has.
  init(line: String, title: String, command: String) { self.init(.line(line), "", title, nil, command) }
}

/// The one table of keys: those that work everywhere, those of each panel, and what has no key.
package enum CommandTable {
  package static let rows = everywhere + PanelInfo.all.flatMap(panelRows) + lines

  private static let everywhere: [TableRow] = [
    row(.playOrPause, "space", "play / pause", "play", "play"),
    row(.view(.step), ".", "next event", "step", "step"),
    row(.view(.stepBack), ",", "previous event", "back", "step back"),
    row(.view(.seek(.by(.seconds(1), isBack: false))), ">", "one second forward", nil, "seek +1s"),
    row(.view(.seek(.by(.seconds(1), isBack: true))), "<", "one second back", nil, "seek -1s"),
    row(.view(.mark(isNext: true)), "] pgdn", "next marker (fault, epoch, violation)", nil, "mark next"),
    row(.view(.mark(isNext: false)), "[ pgup", "previous marker", "marker", "mark previous"),
    row(.faster, "+ =", "faster", "speed", "speed 1/4"),
    row(.slower, "-", "slower", nil, "speed 1/10"),
    row(.view(.seek(.start)), "g home", "jump to the start", nil, "seek start"),
    row(.view(.seek(.end)), "G end", "jump to the latest moment", nil, "seek end"),
    row(.view(.reset(.step)), "0", "restart the step, same seed", nil, "reset step"),
    row(.view(.undo), "z", "undo the last action", "undo", "undo"),
    row(.view(.redo), "ctrl-r", "redo", nil, "redo"),
    row(.digit(1), "1", "select a node (n12: 1, then 2); answer a question", "node", "select n1"),
    row(.move(.left), "left h", "move the selection", nil, "select n1"),
    row(.move(.right), "right l", "move the selection", nil, "select n2"),
    row(.move(.up), "up k", "move the selection, or scroll", nil, "select n1"),
    row(.move(.down), "down j", "move the selection, or scroll", nil, "select n2"),
    row(.nextPanel, "tab", "next panel", "panel", "focus lesson"),
    row(.previousPanel, "shift-tab", "previous panel", nil, "focus diagram"),
    row(.view(.zoom), "Z", "toggle zoom on the focused panel", nil, "zoom"),
    row(.nextMessage, "m", "next message in flight", "message", "select message"),
    row(.previousMessage, "M", "previous message in flight", nil, "select message"),
    row(.nextLink, "K", "next link, one direction at a time", nil, "select n1>n2"),
    row(.crashOrRestart, "c", "crash or restart the node", "crash", "crash n2"),
    row(.wipe, "C", "crash the node and wipe its disk", nil, "crash n2 wipe"),
    row(.freezeOrThaw, "f", "freeze or thaw the node (alive, but not running)", "freeze", "freeze n2"),
    row(.slowNode, "w", "slow the node down 10x, or restore it", nil, "slow n2 10"),
    row(.clock, "J", "jump the node's clock, or change its rate", nil, "clock n2 +400ms drift 50ppm"),
    row(.paint, "p", "partition the network: pick sides, then Enter", "partition", "partition n1 n2 | n3"),
    row(.heal, "P", "heal everything", "heal", "heal"),
    row(.cutOrMend, "x", "cut or restore one direction of the selected link", nil, "cut n1>n2"),
    row(.slowLink, "s", "slow down or restore the selected link", nil, "link n1-n2 200ms"),
    row(.drop, "d", "drop the selected message", "drop", "drop n1>n2 replicate#1"),
    row(.duplicate, "u", "duplicate the selected message", "dup", "duplicate n1>n2 replicate#1"),
    row(.holdOrRelease, "o", "hold or release the selected message", "hold", "hold n1>n2 replicate#1"),
    row(.operation, "i", "send a client request; Enter repeats the last", "request", "op user write x 2"),
    row(.dial, "a", "change one of the system's settings", "settings", "set rule majority"),
    row(.spaceTime, "t", "toggle the space-time diagram", "space-time", "view space-time"),
    row(
      .nextView, "v", "next view: cluster, space-time, space-time turned, charts, runs, tape, gantt, bars",
      nil, "view cluster"),
    row(.view(.panel(.scale(.finer))), ")", "space-time: zoom in", nil, "scale finer"),
    row(.view(.panel(.scale(.coarser))), "(", "space-time: zoom out", nil, "scale coarser"),
    row(.allEvents, "e", "all events", "events", "focus events"),
    row(.find, "/", "search the events, or the lesson if it has focus", "find", "find vote"),
    row(
      .view(.findNext(isForward: true)), "n", "next match, further back in the events", nil, "find next"),
    row(.view(.findNext(isForward: false)), "N", "previous match", nil, "find previous"),
    row(.why, "y", "why? find the event that caused the selection; Enter jumps to it", "why", "why"),
    row(.fog, "V", "node's view: show only what the selected node knows", "node's view", "node-view n3"),
    row(.bookmark, "b", "bookmark this run under a name", nil, "bookmark alone"),
    row(
      .replay, "R", "replay your faults with one setting changed", "replay",
      "replay alone as majority with set rule majority"),
    row(
      .confirm, "enter", "continue, submit an answer, or deliver a message", "next", "next"),
    row(.back, "backspace", "previous step of the lesson", nil, "previous"),
    row(.view(.hint), "H", "hint", "hint", "hint"),
    row(.view(.lessons), "L", "lessons", nil, "lessons"),
    row(.prompt, ":", "command line with completion and history", "command", ""),
    row(.palette, "ctrl-p", "search all commands", nil, ""),
    row(.view(.help), "? f1", "this help; Enter runs the selected row", "help", "help"),
    row(.copy, "Y", "copy the focused panel as text", nil, "copy"),
    row(.toggleMouse, "f12", "mouse on / off (off: the terminal selects text)", nil, "set mouse off"),
    row(.close, "esc", "close or cancel; never quits", nil, ""),
    row(.leave, "q", "close whatever is open, or quit", "quit", "quit"),
    row(.repaint, "ctrl-l", "repaint the screen", nil, ""),
    row(.suspend, "ctrl-z", "suspend", nil, ""),
    row(.leaveAtOnce, "ctrl-c", "quit immediately", nil, "quit"),
  ]

  /// What has no key is a line of the prompt, found here and by its name.
  private static let lines: [TableRow] = [
    row("restart ", "boot the node from its disk", "restart n2"),
    row("thaw ", "let a frozen node run again", "thaw n2"),
    row("restore ", "restore a cut link", "restore n1>n2"),
    row("release ", "release a held message", "release n1>n2 replicate#1"),
    row("isolate ", "cut the selected node off from all others", "isolate n3"),
    row("cut ", "block one kind of message on a link", "cut n1-n2 kind vote"),
    row("clog ", "hold up traffic on the selected link", "clog n1>n2 for 3s"),
    row("link ", "change a link's delay, loss or ordering", "link n1>n2 pareto 1ms alpha 2.5 loss 1%"),
    row("corrupt ", "corrupt the selected message", "corrupt n1>n2 replicate#1"),
    row("deliver ", "deliver the selected message now", "deliver n1>n2 replicate#1"),
    row("set scheduling ", "message delivery: automatic or manual", "set scheduling manual"),
    row("fire ", "fire one of the node's timers now", "fire n2 election"),
    row("crash ", "crash the node before its last write is synced", "crash n2 unsynced"),
    row("label ", "say how two events are ordered: n1's third and n2's fifth", "label n1 3 n2 5 before"),
    row("scale usual", "space-time: reset the zoom", "scale usual"),
    row("pause", "stop playing", "pause"),
    row("why ", "which events made a goal's parts true or false", "why g1"),
    row("save-scenario ", "save this run as lesson blocks in a new file", "save-scenario my.md"),
    row("save-run ", "save this run as a recording you can share", "save-run my.netsplit"),
    row("note ", "add a note to this run's recording", "note n2 is stale here"),
    row("answer ", "answer this page's question directly", "answer 2 sure 3"),
    row("seek ", "jump to a time in the run", "seek 4s"),
    row("speed ", "play at a specific speed", "speed 1/4"),
    row("compare ", "compare two runs side by side", "compare alone majority"),
    row("reset lesson", "restart the lesson", "reset lesson"),
    row("reset all", "erase all progress (asks to confirm)", "reset all"),
    row("chaos", "inject random faults to find a minimal violation", "chaos 100"),
    row("set theme ", "colors: dark, light or none", "set theme light"),
    row("set glyphs ", "characters: braille, plain or ascii", "set glyphs ascii"),
    row("set lang ", "the lesson language, if a translation exists", "set lang de"),
    row("set stamps ", "space-time timestamps: none, lamport or vector", "set stamps vector"),
    row("set motion ", "turn message animation on or off", "set motion off"),
    row("set speed ", "default playback speed", "set speed 1/4"),
  ]

  /// Returns the rows for a panel's keys and for its `view` command.
  private static func panelRows(_ panel: PanelInfo) -> [TableRow] {
    let keys = panel.keys.map {
      TableRow(.panelKey(panel.id, $0.key), $0.key.description, $0.help, $0.label, $0.example, in: panel.id)
    }
    guard let view = panel.view, let help = view.help else { return keys }
    let line = "view \(view.name)"
    let example = view.exampleArgument.isEmpty ? line : "\(line) \(view.exampleArgument)"
    return keys + [row(view.parseArgument == nil ? line : line + " ", help, example)]
  }

  private static func row(_ line: String, _ title: String, _ command: String) -> TableRow {
    TableRow(line: line, title: title, command: command)
  }
  private static func row(
    _ action: Action, _ keys: String, _ title: String, _ label: String?, _ command: String
  ) -> TableRow { TableRow(action, keys, title, label, command) }

  /// The action of a key for the focused panel.
  package static func action(for key: Key, in panel: PanelID) -> Action? {
    if case .character(let scalar) = key, ("1"..."9").contains(scalar) {
      return .digit(Int(scalar.value) - 48)
    }
    let matching = rows.filter { $0.keys.contains(key) }
    return (matching.first { $0.panel == panel } ?? matching.first { $0.panel == nil })?.action
  }
  /// What the keys from a row on are about, up to the next of these.
  private static let headings: [(Action, String)] = [
    (.playOrPause, "Time"), (.digit(1), "Selecting and moving"), (.crashOrRestart, "Breaking things"),
    (.operation, "Requests and settings"), (.spaceTime, "Views"), (.bookmark, "Runs"), (.confirm, "Lesson"),
    (.prompt, "General"),
  ]
  package static func heading(of action: Action) -> String { headingsByAction[action] ?? "" }
  private static let headingsByAction: [Action: String] = {
    var heading = ""
    var all: [Action: String] = [:]
    for row in rows where row.panel == nil {
      heading = headings.first { $0.0 == row.action }?.1 ?? heading
      all[row.action] = heading
    }
    return all
  }()

  package static func row(for action: Action) -> TableRow? { rowsByAction[action] }
  private static let rowsByAction = Dictionary(rows.map { ($0.action, $0) }) { first, _ in first }
}
