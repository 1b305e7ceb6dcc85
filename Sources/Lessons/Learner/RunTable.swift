import Conditions
import Engine
import Sessions

/// The table of runs, with the values of each bookmarked run and of the present one.
///
/// The columns of a bookmarked run are evaluated once. This replays the run, unless it is the present one.
package struct RunTable: Sendable {
  package struct Row: Equatable, Sendable {
    package var name: String
    /// One value for each column.
    package var values: [Value]
    package var isPresent: Bool

    package init(name: String, values: [Value], isPresent: Bool) {
      self.name = name
      self.values = values
      self.isPresent = isPresent
    }
  }
  package private(set) var columns: [RunColumn] = []
  private var known: [(run: Run, values: [Value])] = []

  package init() {}

  /// Evaluates the columns for runs that were bookmarked since the last call.
  package mutating func follow(_ session: Session, columns: [RunColumn]) {
    if columns != self.columns {
      self.columns = columns
      known = []
    }
    known = session.bookmarks.map { run in
      if let same = known.first(where: { $0.run == run }) { return same }
      let isPresent = session.kept(as: run.name) == run
      return (run, isPresent ? present(in: session) : Self.values(of: run, columns))
    }
  }

  /// Returns the bookmarked runs, oldest first, and the present run. The present run replaces the bookmarked
  /// run that has its name or is equal to it. If there is none, it comes last.
  package func rows(of session: Session) -> [Row] {
    let place =
      known.lastIndex { $0.run.name == session.name }
      ?? known.lastIndex { $0.run == session.kept(as: $0.run.name) }
    let name = place.map { known[$0].run.name } ?? session.name
    let present = Row(name: name, values: present(in: session), isPresent: true)
    var rows = known.map { Row(name: $0.run.name, values: $0.values, isPresent: false) }
    if let place { rows[place] = present } else { rows.append(present) }
    return rows
  }

  /// Returns the present values of the present run.
  private func present(in session: Session) -> [Value] {
    let followed = (session.observer as? LessonObserver)?.columns ?? []
    let isFollowed = followed.map(\.condition) == columns.map(\.condition)
    let evaluators = isFollowed ? followed : columns.map { Evaluator($0.condition) }
    let evidence = session.run.evidence(for: columns.map(\.condition))
    return evaluators.map { $0.value(in: session.world, evidence: evidence) }
  }

  private static func values(of run: Run, _ columns: [RunColumn]) -> [Value] {
    run.finalValues(of: columns.map(\.condition), mostEvents: LessonLimits.events)
  }
}

extension RunColumn {
  /// A column with what a condition such as `count(ops where acked)` says of each run; nil if this world does
  /// not know it.
  package init?(_ name: String, asking text: String, of world: any World) {
    let scope = ConditionScope(world.schema, roster: world.roster)
    guard let expression = try? ConditionText.parse(text, at: SourceLocation(1, 1)),
      let condition = try? ConditionCheck.column(expression, in: scope)
    else { return nil }
    self.init(name: name, condition: condition)
  }

  /// Returns the default columns outside a lesson: the system's figures, or else counts of operations.
  package static func usual(of world: any World) -> [RunColumn] {
    let metrics = world.schema.metrics.map { ($0.name, $0.name) }
    let general =
      world.schema.requests.isEmpty
      ? [("events", "count(events)")]
      : [
        ("ok", "count(ops where acked)"), ("not ok", "count(ops where not acked)"),
        ("lost", "count(lost_acked)"),
      ]
    return (metrics.isEmpty ? general : metrics).prefix(LessonLimits.columns).compactMap { name, text in
      RunColumn(name, asking: text, of: world)
    }
  }
}
