import Engine

extension Position {
  /// Returns true if this position is strictly before `other`.
  ///
  /// Unlike `<`, this treats two positions at the same instant as unordered unless both have an event count.
  /// Commands at such positions run in the order they were issued.
  package func precedes(_ other: Position) -> Bool {
    guard instant == other.instant else { return instant < other.instant }
    guard let events = eventCount, let otherEvents = other.eventCount else { return false }
    return events < otherEvents
  }
}

/// The current branch of a run, plus the undo and redo history that leads to its other branches.
///
/// Issuing a command in the past replaces the rest of the run and starts a new branch. A single undo removes
/// that command and restores everything it replaced.
package struct Branches: Equatable, Sendable {
  /// A version of the run that undo or redo can restore.
  private struct Alternative: Equatable, Sendable {
    /// The length of the command prefix that this version shares with the one it would replace.
    var sharedCount: Int
    /// The commands that follow the shared ones.
    var commands: [Timed<Command>]
    var end: Position
    /// The position of the command that undo removes or redo restores.
    var commandPosition: Position
    /// Whether the command at `commandPosition` was issued in the past, which makes the two versions separate
    /// branches.
    var isFork: Bool
  }

  /// The current branch's commands, in execution order.
  package private(set) var commands: [Timed<Command>]
  /// How far the current branch has been simulated.
  package private(set) var end: Position
  private var undoStack: [Alternative] = []
  private var redoStack: [Alternative] = []

  package init(commands: [Timed<Command>] = [], end: Position = .start) {
    self.commands = commands
    self.end = end
  }

  /// The current branch's number, starting at 1.
  package var number: Int { undoStack.count(where: \.isFork) + 1 }
  /// The number of branches that undo and redo can reach, including this one.
  package var count: Int { number + redoStack.count(where: \.isFork) }

  /// Where this branch forked from the previous one, or nil if it's the first.
  package var forkPosition: Position? { undoStack.last(where: \.isFork)?.commandPosition }

  /// The command that the next redo would restore.
  package var nextRedoCommand: Timed<Command>? { redoStack.last?.commands.first }

  package var canUndo: Bool { !undoStack.isEmpty }
  package var canRedo: Bool { !redoStack.isEmpty }

  var withoutRedo: Branches {
    var copy = self
    copy.redoStack = []
    return copy
  }

  /// Every move that it has or that undo and redo can bring back, each with its index in its own branch. The
  /// current branch's come first.
  package var everyMove: [(index: Int, move: Timed<Command>)] {
    zip(0..., commands).map { ($0, $1) }
      + (undoStack + redoStack.reversed()).flatMap { zip($0.sharedCount..., $0.commands).map { ($0, $1) } }
  }

  /// The lines that give a recording's reader the same branches, so that a later undo means the same to both.
  var history: [RecordingLine] {
    var earlier: Branches = self
    while earlier.redo() != nil {}
    var reversed: [RecordingLine] = []
    while earlier.canUndo, let move = earlier.commands.last {
      reversed += [.reached(earlier.end), .command(move)]
      _ = earlier.undo()
    }
    let settled: [RecordingLine] =
      earlier.commands.isEmpty ? [] : earlier.commands.map { .command($0) } + [.settled]
    return settled + [.reached(earlier.end)] + reversed.reversed() + redoStack.map { _ in .undo }
  }

  /// Returns true if a command at `position` would be in the past, and so would start a new branch.
  package func wouldFork(at position: Position) -> Bool {
    if position.precedes(end) { return true }
    guard let lastCommand = commands.last else { return false }
    return position.precedes(lastCommand.position)
  }

  /// Adds a command, replacing everything after `position`, and clears the redo history.
  package mutating func submit(_ command: Command, at position: Position) {
    // A run has come as far as its next move, even if nobody said so, and that's where undo returns to.
    if end.precedes(position) { end = position }
    var sharedCount = commands.count
    while sharedCount > 0, position.precedes(commands[sharedCount - 1].position) { sharedCount -= 1 }
    undoStack.append(
      Alternative(
        sharedCount: sharedCount, commands: Array(commands[sharedCount...]), end: end,
        commandPosition: position,
        isFork: wouldFork(at: position)))
    redoStack = []
    commands.removeSubrange(sharedCount...)
    assert(commands.last.map { !position.precedes($0.position) } != false, "Commands replay in order.")
    commands.append(Timed(position, command))
    end = position
  }

  /// Records that the run has been simulated up to `position`. Does nothing if that's in the past.
  package mutating func extend(to position: Position) {
    // An end without an event count already covers every event at its instant.
    let isCovered = end.instant == position.instant && end.eventCount == nil
    guard !position.precedes(end), !isCovered else { return }
    end = position
  }

  /// Forgets that the run had been simulated past a position, unless it has commands after that.
  mutating func shorten(to position: Position) {
    if commands.last.map({ position.precedes($0.position) }) != true { end = position }
  }

  /// Removes the last command and restores whatever it replaced. Returns the command's position, or nil if
  /// there's nothing to undo.
  package mutating func undo() -> Position? {
    guard let alternative = undoStack.popLast() else { return nil }
    redoStack.append(exchange(with: alternative))
    return alternative.commandPosition
  }

  /// Restores the last undone command and everything that followed it. Returns the command's position, or nil
  /// if there's nothing to redo.
  package mutating func redo() -> Position? {
    guard let alternative = redoStack.popLast() else { return nil }
    undoStack.append(exchange(with: alternative))
    return alternative.commandPosition
  }

  /// Makes `alternative` the current version and returns the one it replaces.
  private mutating func exchange(with alternative: Alternative) -> Alternative {
    assert(alternative.sharedCount <= commands.count, "Undo and redo have to retrace their steps.")
    let previous = Alternative(
      sharedCount: alternative.sharedCount, commands: Array(commands[alternative.sharedCount...]), end: end,
      commandPosition: alternative.commandPosition, isFork: alternative.isFork)
    commands.replaceSubrange(alternative.sharedCount..., with: alternative.commands)
    end = alternative.end
    return previous
  }
}
