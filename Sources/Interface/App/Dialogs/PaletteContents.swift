import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Lists what can be done in a run right now. The palette opens on the action bar's moves and the most useful
/// commands, and a search finds the rest. In free play, it leads with the keys that aren't on the screen.
struct PaletteContents {
  private typealias Entry = Prompt.Entry

  /// The keys of the commands that follow the moves, in order.
  private static let suggestedKeys = Key.list("m v space z 0 H D J E T ! y / X . , + - backspace q")
  /// The keys that lead free play's list, in order. Any other move that the bar leaves out comes next.
  private static let leadingKeys = Key.list("x m k s n F , . C v V M N I Z pgdn pgup T 0 + -")
  /// The keys for notes and presenting, which free play lists whenever they work.
  private static let noteKeys: [Key] = Key.list("N I Z pgdn pgup")
  /// How many entries the palette shows at 80x24.
  private static let firstScreenCount = 8

  let play: PlayScreen

  var entries: [Prompt.Entry] {
    var entries = offeredMoves + otherMoves + commands
    if play.lesson == nil { return (entries + nextNode).map(ranked) }
    // A puzzle's footer has no room for this key, so it mustn't take scrolling to find it here.
    let rest = entries.indices.filter { entries[$0].isSuggested }.dropFirst(Self.firstScreenCount - 1)
    if let lastRow = rest.first, let index = rest.last(where: { entries[$0].key == ContentsCommand.key }) {
      entries.insert(entries.remove(at: index), at: lastRow)
    }
    return entries
  }

  private func ranked(_ original: Entry) -> Entry {
    var entry = original
    entry.rank = Key(entry.key).flatMap(Self.leadingKeys.firstIndex) ?? entry.rank
    return entry
  }

  /// The arrows, which free play's footer leaves out.
  private var nextNode: [Entry] {
    guard play.takesMoves, play.workspace.focus == .diagram,
      let next = play.selectableNodes.cycle(from: play.selection?.node, by: 1)
    else { return [] }
    let command = SelectTargetCommand(target: .node(next))
    var entry = Entry(key: "left up down right", "Select another node", action: .run(command))
    entry.rank = 1
    return [entry]
  }

  /// Returns why the mode or the puzzle rules out a command, or nil if neither does.
  func refusal(of command: any UserCommand) -> Refusal? {
    let moves = (command as? SubmitCommand)?.commands ?? []
    return play.controller.refusal(traits: command.traits)
      ?? moves.compactMap { play.controller.legalMoves.refusal(of: $0) }.first.map(Refusal.move)
  }

  // MARK: Moves

  /// The action bar's buttons, including those that it has no room for.
  private var offeredMoves: [Entry] {
    let keymap = play.keymap
    return RunKeys(play).groups.flatMap { group in
      group.bindings.compactMap { binding -> Entry? in
        guard let moves = binding.action?.moves, let command = binding.action?.command(play) else {
          return nil
        }
        let subject = moves.allSatisfy { $0.subject == .network } ? "" : "\(group.subject): "
        // A list or an explanation may have taken the move's key.
        let key = binding.keys.first { keymap[$0]?.action?.moves != nil && keymap[$0]?.refusal == nil }
        let isLinks = play.lesson == nil && binding.key == Key(MoveKey.links)
        var entry = Entry(
          key: key?.description ?? "",
          subject + (isLinks ? "Cut links, or make them slow or lossy…" : binding.label),
          detail: command.line(in: play).map { ":" + $0 } ?? "", action: .run(command))
        if command is OpenMoveMenuCommand { entry.aliases = moves.map(\.command.kind.rawValue).uniqued() }
        if command is EditPartitionCommand { entry.aliases = Self.names(of: [.partition]) }
        if isLinks { entry.aliases += Self.names(of: [.link]) }
        if binding.isRare { entry.rank = Self.leadingKeys.count }
        return entry
      }
    }
  }

  /// The moves on what isn't selected, which would reveal too much in a node's view, and the settings.
  private var otherMoves: [Entry] {
    guard play.takesMoves, play.controller.audience == .everyone else { return [] }
    let legalMoves = play.controller.legalMoves
    let offered = play.offeredMoves
    let moves = play.visibleNodes.flatMap { legalMoves.moves(on: $0) }
      .filter { $0.menu == nil && !offered.contains($0) }
    let requests = legalMoves.requests.filter { !offered.contains($0) }
    let settings = play.world.parameters.filter { !legalMoves.moves(on: $0).isEmpty }.map {
      Entry(
        "Set \($0.label)…", detail: ":set \($0.name) …", isSuggested: false, action: .type("set \($0.name) "))
    }
    return (offered.filter { $0.menu != nil } + moves + requests).map(entry) + settings
  }

  private func entry(for move: Move) -> Entry {
    let line = play.commandText.print(move.command)
    let subject =
      switch move.subject {
      case .node(let id), .request(let id): "\(play.roster.name(id)): "
      case .message, .network, .setting: ""
      }
    return Entry(subject + move.label, detail: ":" + line, isSuggested: false, action: .submit(line))
  }

  // MARK: Commands

  private var commands: [Entry] {
    let bindings = CommandTable.bindings.filter { binding in
      // A lesson's moves are listed one by one, since it may refuse any other arguments.
      let isOpenEnded = binding.keys.isEmpty && binding.isSimulationCommand
      let isListed = !binding.command.isEmpty || binding.key == .character("q") || isForNotes(binding)
      return isListed && [nil, play.workspace.focus].contains(binding.panel)
        && !(isOpenEnded && play.lesson != nil) && binding.resolved(in: play).refusal == nil
    }
    return bindings.sorted { rank(of: $0) ?? .max < rank(of: $1) ?? .max }.compactMap { binding in
      guard let command = binding.action?.command(play), !(command is HelpCommand || command is DigitCommand)
      else {
        return nil
      }
      let line = (command as? OpenPromptCommand).map { $0.text + "…" } ?? command.line(in: play)
      let isMessages = play.lesson == nil && (command as? SelectCommand) == .nextMessage
      var entry = Entry(
        key: binding.keys.first?.description ?? "",
        isMessages ? "Select a message to drop, hold or duplicate" : binding.label.capitalizedFirst,
        detail: line.map { ":" + $0 } ?? "", isSuggested: rank(of: binding) != nil || isForNotes(binding),
        action: .run(command))
      if binding.key == .character(",") { entry.aliases = ["rewind"] }
      if isMessages { entry.aliases = Self.names(of: [.drop, .hold, .release, .duplicate]) }
      return entry
    }
  }

  private func isForNotes(_ binding: RunBinding) -> Bool {
    guard play.lesson == nil, binding.panel == nil, let key = binding.key else { return false }
    return Self.noteKeys.contains(key)
  }

  private static func names(of kinds: [Command.Kind]) -> [String] { kinds.map(\.rawValue) }

  /// Returns a binding's place in the opening list, or nil if it takes a search to find it.
  private func rank(of binding: RunBinding) -> Int? {
    if binding.panel != nil { return -1 }
    if binding.key == Key(ViewTabs.pictureKey), !play.controller.otherPictures.isEmpty { return 0 }
    let isForFreePlay: Bool = [ViewTabs.modelKey, FollowCommand.key].contains { binding.key == Key($0) }
    if isForFreePlay, play.lesson == nil { return Self.suggestedKeys.count }
    if binding.action?.isSuggested == true { return Self.suggestedKeys.count }
    return binding.keys.first.flatMap(Self.suggestedKeys.firstIndex)
  }
}
