import Engine

extension Position {
  /// Returns true if this position is strictly before `other`.
  ///
  /// Unlike `<`, this treats two positions at the same instant as unordered unless both have an event count.
  /// Commands at such positions run in the order they were issued.
  package func isPast(of other: Position) -> Bool {
    guard instant == other.instant else { return instant < other.instant }
    guard let events, let otherEvents = other.events else { return false }
    return events < otherEvents
  }
}

/// The current branch of a run, plus the undo and redo history that leads to its other branches.
///
/// Issuing a command in the past replaces everything after it and starts a new branch. A single undo removes
/// that command and restores everything it replaced.
package struct Branches: Equatable, Sendable {
  /// A version of the run that undo or redo can restore.
  private struct Course: Equatable, Sendable {
    /// The number of leading commands that it shares with the version it replaces.
    var prefix: Int
    /// The commands that follow the shared ones.
    var commands: [Timed<Command>]
    var end: Position
    /// The position of the command that undo removes or redo restores.
    var action: Position
    /// Whether that command was issued in the past, which makes the two versions separate branches.
    var isFork: Bool
  }

  /// The current branch's commands, in execution order.
  package private(set) var commands: [Timed<Command>]
  /// How far the current branch has been simulated.
  package private(set) var end: Position
  private var undone: [Course] = []
  private var redone: [Course] = []

  package init(commands: [Timed<Command>] = [], end: Position = .start) {
    self.commands = commands
    self.end = end
  }

  /// The current branch's number, starting at 1.
  package var number: Int { undone.count(where: \.isFork) + 1 }
  /// The number of branches that undo and redo can reach, including this one.
  package var count: Int { number + redone.count(where: \.isFork) }

  /// The other branches that undo and redo can reach, each with the time at which it forks (`start`) and how
  /// far it was simulated (`end`).
  package var others: [(number: Int, start: Instant, end: Instant)] {
    let earlierBranches = undone.filter(\.isFork).enumerated().map { offset, branch in
      (offset + 1, branch.action.instant, branch.end.instant)
    }
    let laterBranches = redone.filter(\.isFork).reversed().enumerated().map { offset, branch in
      (number + offset + 1, branch.action.instant, branch.end.instant)
    }
    return earlierBranches + laterBranches
  }

  /// Where this branch forked from the previous one, or nil if it's the first.
  package var fork: Position? { undone.last(where: \.isFork)?.action }

  /// The number of undos needed to reach the end of the previous branch, or 0 if there isn't one.
  package var undosToBranch: Int {
    guard let forkIndex = undone.lastIndex(where: \.isFork) else { return 0 }
    return undone.count - forkIndex
  }

  /// The number of redos needed to reach the end of the next branch, or 0 if there isn't one.
  package var redosToBranch: Int {
    guard let nextFork = redone.lastIndex(where: \.isFork) else { return 0 }
    guard let followingFork = redone[..<nextFork].lastIndex(where: \.isFork) else { return redone.count }
    return redone.count - (followingFork + 1)
  }

  /// The command that the next redo would restore.
  package var nextRedone: Timed<Command>? { redone.last?.commands.first }

  package var canUndo: Bool { !undone.isEmpty }
  package var canRedo: Bool { !redone.isEmpty }

  /// Returns true if a command at `position` would be in the past, and so would start a new branch.
  package func wouldCut(at position: Position) -> Bool {
    if position.isPast(of: end) { return true }
    guard let lastCommand = commands.last else { return false }
    return position.isPast(of: lastCommand.position)
  }

  /// Adds a command, replacing everything after `position`, and clears the redo history.
  package mutating func submit(_ command: Command, at position: Position) {
    var sharedCount = commands.count
    while sharedCount > 0, position.isPast(of: commands[sharedCount - 1].position) { sharedCount -= 1 }
    undone.append(
      Course(
        prefix: sharedCount, commands: Array(commands[sharedCount...]), end: end, action: position,
        isFork: wouldCut(at: position)))
    redone = []
    commands.removeSubrange(sharedCount...)
    commands.append(Timed(position, command))
    end = position
  }

  /// Records that the run has been simulated up to `position`. Does nothing if that's in the past.
  package mutating func reach(_ position: Position) {
    // An end without an event count already covers every event at its instant.
    let isCovered = end.instant == position.instant && end.events == nil
    guard !position.isPast(of: end), !isCovered else { return }
    end = position
  }

  /// Removes the last command and restores whatever it replaced. Returns the command's position, or nil if
  /// there's nothing to undo.
  package mutating func undo() -> Position? {
    guard let alternative = undone.popLast() else { return nil }
    redone.append(swap(alternative))
    return alternative.action
  }

  /// Restores the last undone command and everything that followed it. Returns the command's position, or nil
  /// if there's nothing to redo.
  package mutating func redo() -> Position? {
    guard let alternative = redone.popLast() else { return nil }
    undone.append(swap(alternative))
    return alternative.action
  }

  /// Makes `alternative` the current version and returns the one it replaces.
  private mutating func swap(_ alternative: Course) -> Course {
    let previous = Course(
      prefix: alternative.prefix, commands: Array(commands[alternative.prefix...]), end: end,
      action: alternative.action, isFork: alternative.isFork)
    commands.replaceSubrange(alternative.prefix..., with: alternative.commands)
    end = alternative.end
    return previous
  }
}
