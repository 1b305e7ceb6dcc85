import Engine

/// A condition after name resolution and type checking. It can be evaluated in every world of its system.
package struct CheckedCondition: Hashable, Sendable {
  /// The condition as text, in the printer's canonical form.
  package let text: String
  package let place: SourceLocation
  package let type: ValueType
  let root: Term
  /// The parts whose value depends on earlier events. Inner parts come before outer ones, because an outer
  /// part reads the state of its inner parts.
  let traced: [Traced]
  /// The names of the tables that it reads.
  package let tables: [String]
  /// The columns that it reads, for each of `tables`.
  let columns: [Columns]
  /// The names of the runs that it reads with `in_run`.
  package let runs: [String]
  /// Whether it reads other runs, either with `in_run` or through the table `runs`.
  package let asksRuns: Bool
  /// Whether it compares all events with each other, which takes the square of their number.
  package let comparesEvents: Bool
  /// Whether its evaluator must observe the world after every event.
  package var needsTrace: Bool { !traced.isEmpty }
  /// Whether it reads what the learner did. Such a value can change without an event of the run.
  package let readsEvidence: Bool
}

/// A resolved expression.
indirect enum Term: Hashable, Sendable {
  case constant(Value)
  /// A field of the row at `level` of the stack of rows.
  case field(level: Int, index: Int)
  /// A field of the node that the first term names. `name` is the index of the column of names.
  case nodeField(Term, table: Int, name: Int, field: Int)
  /// A field of the link from the first node to the second.
  case linkField(Term, Term, table: Int, field: Int)
  case global(String)
  case parameter(String)
  case now, seed
  case did(String), answered(String), answer(String), goal(String), tries, idle
  case list([Term])
  case either([Term]), all([Term]), not(Term), negative(Term), magnitude(Term)
  case isNil(Term)
  case binary(Operator, Term, Term)
  /// The causal order of two vector clock stamps.
  case happenedBefore(Term, Term), concurrent(Term, Term)
  case query(Quantifier, Rows)
  /// `zero` is the result of a sum over no rows.
  case aggregate(Aggregate, Term, Rows, zero: Value)
  /// Queries over the bookmarked runs. The inner conditions are evaluated in each run.
  case queryRuns(Quantifier, filter: CheckedCondition?)
  case aggregateRuns(Aggregate, CheckedCondition, filter: CheckedCondition?, zero: Value)
  /// The value of a traced part, by its index in `CheckedCondition.traced`.
  case traced(Int)
  case inRun(String, CheckedCondition)
}

/// The rows that a query ranges over.
struct Rows: Hashable, Sendable {
  /// The index in `CheckedCondition.tables`.
  let table: Int
  let isPair: Bool
  /// The level of the first bound row in the stack of rows. A pair takes two levels.
  let level: Int
  let filter: Term?
  /// The index of the field that is `pending` in rows of unfinished operations; nil if the table has none.
  let status: Int?
}

/// A part of a condition whose value depends on earlier events, so it is updated after every event.
struct Traced: Hashable, Sendable {
  enum Kind: Hashable, Sendable {
    case ever, always, never, first, held(Duration), before(Term)
    /// The value of the inner condition at that time of the run.
    case at(Duration)
    /// A query over the table of events. The table only grows, so an update examines only the new rows.
    case events(Quantifier, Rows)
    /// Whether the operations on the key are linearizable so far.
    case linearizable(key: String)
  }
  let kind: Kind
  let inner: Term
}
