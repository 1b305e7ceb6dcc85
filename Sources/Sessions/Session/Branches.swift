import Engine

extension Position {
  /// Whether this position is before `other`. Two commands at the same instant are in the order of their
  /// lines, so neither is before the other unless both positions count events and this one counts fewer.
  package func isPast(of other: Position) -> Bool {
    guard instant == other.instant else { return instant < other.instant }
    guard let events, let others = other.events else { return false }
    return events < others
  }
}

/// The commands of a run's present branch, how far it has been played, and what undo and redo restore.
///
/// One undo takes back one action. If that action cut off a future, the undo restores all of it.
package struct Branches: Equatable, Sendable {
  /// An alternative course of the run, which undo or redo can restore.
  private struct Course: Equatable, Sendable {
    /// The number of commands before the two courses separate.
    var prefix: Int
    var commands: [Timed<Command>]
    var end: Position
    /// The position of the action that undo removes or redo restores.
    var action: Position
    /// Whether the action cut off a future, so that both courses are branches of the run.
    var isFork: Bool
  }
  /// The commands in the order in which they happen.
  package private(set) var commands: [Timed<Command>]
  /// The live edge: the position up to which the present branch has been played.
  package private(set) var end: Position
  private var undone: [Course] = []
  private var redone: [Course] = []

  package init(commands: [Timed<Command>] = [], end: Position = .start) {
    self.commands = commands
    self.end = end
  }

  /// The number of this branch, from 1. Every action in the past begins a new branch.
  package var number: Int { undone.count(where: \.isFork) + 1 }
  /// The number of branches that undo and redo can reach, including this one.
  package var count: Int { number + redone.count(where: \.isFork) }
  /// The other branches that undo and redo can reach. `start` is the time at which a branch separates, and
  /// `end` the time up to which it was played.
  package var others: [(number: Int, start: Instant, end: Instant)] {
    let before = undone.filter(\.isFork)
    let after = redone.filter(\.isFork).reversed()
    return before.enumerated().map { ($0.offset + 1, $0.element.action.instant, $0.element.end.instant) }
      + after.enumerated().map { (number + $0.offset + 1, $0.element.action.instant, $0.element.end.instant) }
  }
  /// The position at which this branch left the previous one; nil for the first branch.
  package var fork: Position? { undone.last(where: \.isFork)?.action }
  /// The number of undos that lead to the end of the previous branch; 0 if there is none.
  package var undosToBranch: Int {
    undone.lastIndex(where: \.isFork).map { undone.count - $0 } ?? 0
  }
  /// The number of redos that lead to the known end of the next branch; 0 if there is none.
  package var redosToBranch: Int {
    guard let next = redone.lastIndex(where: \.isFork) else { return 0 }
    let following = redone[..<next].lastIndex(where: \.isFork)
    return redone.count - (following.map { $0 + 1 } ?? 0)
  }

  /// The command that the next redo brings back.
  package var nextRedone: Timed<Command>? { redone.last?.commands.first }

  package var canUndo: Bool { !undone.isEmpty }
  package var canRedo: Bool { !redone.isEmpty }

  /// Whether a command at this position would cut off later commands or a later part that was played.
  package func wouldCut(at position: Position) -> Bool {
    position.isPast(of: end) || (commands.last.map { position.isPast(of: $0.position) } ?? false)
  }

  /// Adds a command. A command in the past cuts off everything after it.
  package mutating func submit(_ command: Command, at position: Position) {
    var prefix = commands.count
    while prefix > 0, position.isPast(of: commands[prefix - 1].position) { prefix -= 1 }
    undone.append(
      Course(
        prefix: prefix, commands: Array(commands[prefix...]), end: end, action: position,
        isFork: wouldCut(at: position)))
    redone = []
    commands.removeSubrange(prefix...)
    commands.append(Timed(position, command))
    end = position
  }

  /// Records that the run was played up to this position. A position in the past changes nothing.
  package mutating func reach(_ position: Position) {
    if !position.isPast(of: end), !(end.instant == position.instant && end.events == nil) { end = position }
  }

  /// Undoes the last action and restores the future that it cut off. Returns its position, if there is one.
  package mutating func undo() -> Position? {
    guard let course = undone.popLast() else { return nil }
    redone.append(swap(course))
    return course.action
  }

  /// Redoes the last undone action with everything that followed it. Returns its position, if there is one.
  package mutating func redo() -> Position? {
    guard let course = redone.popLast() else { return nil }
    undone.append(swap(course))
    return course.action
  }

  /// Switches to another course, and returns the previous one.
  private mutating func swap(_ course: Course) -> Course {
    let other = Course(
      prefix: course.prefix, commands: Array(commands[course.prefix...]), end: end, action: course.action,
      isFork: course.isFork)
    commands.replaceSubrange(course.prefix..., with: course.commands)
    end = course.end
    return other
  }
}
