import Engine

/// An expression in the lessons' query language, such as `count(nodes where up) >= 2`, that has passed name
/// resolution and type checking. It can be evaluated in any run of its system.
///
/// Most conditions are Boolean, but those in prose and table columns can have any type.
package struct CheckedCondition: Hashable, Sendable {
  /// The source text, in canonical form.
  package let text: String
  package let location: SourceLocation
  package let type: ValueType
  let root: Term
  /// The terms whose values depend on earlier events. Inner terms come first, because outer ones read their
  /// state.
  let temporalTerms: [TemporalTerm]
  /// The names of the metrics that it reads from its own run, each once, in the order written.
  package let metrics: [String]
  /// The names of the tables that it reads.
  package let tables: [String]
  /// The columns that it reads from each table, parallel to `tables`.
  let columns: [ColumnSet]
  /// The names of the runs that it reads with `in_run`.
  package let runs: [String]
  package var readsOtherRuns: Bool { !runs.isEmpty }

  /// Whether it depends on the run's history, so that its evaluator must observe every event.
  package var needsTrace: Bool { !temporalTerms.isEmpty }

  /// Whether finding its value is unlikely to build a table. What depends on the run's history is already
  /// known by then. Checking such conditions first can save checking the others.
  package var isQuickToCheck: Bool { tables.isEmpty || needsTrace }

  /// The keys whose linearizability it asks about.
  var linearizedKeys: [String] {
    temporalTerms.compactMap { if case .linearizable(let key) = $0.kind { key } else { nil } }
  }

  /// Whether it reads the named column of a table.
  func reads(_ column: String, of table: TableSchema) -> Bool {
    guard let tableIndex = tables.firstIndex(of: table.name), let index = table.index(of: column) else {
      return false
    }
    return columns[tableIndex].contains(index)
  }

  /// Whether it reads `LearnerState`. If so, its value can change even when no event occurs.
  package let readsLearnerState: Bool
}

/// An expression with its names resolved, ready to evaluate.
indirect enum Term: Hashable, Sendable {
  case constant(Value)
  /// A field of the row at `level` in the stack of bound rows.
  case field(level: Int, index: Int)
  /// A field of the node that the term evaluates to, as in `n1.epoch`. `table` is an index into
  /// `CheckedCondition.tables`, `name` is the column with the node names, and `field` is the column to read.
  case nodeField(Term, table: Int, name: Int, field: Int)
  /// A field of the link from the first node to the second.
  case linkField(Term, Term, table: Int, field: Int)
  case global(String)
  case parameter(String)
  case now, seed
  /// Queries about the learner, which read `LearnerState`.
  case did(String), goal(String), tries, idle
  case list([Term])
  case or([Term]), and([Term]), not(Term), negative(Term), magnitude(Term)
  case isNil(Term)
  case binary(Operator, Term, Term)
  /// Causal comparisons of two vector timestamps.
  case happenedBefore(Term, Term), concurrent(Term, Term)
  case query(Quantifier, RowSelection)
  /// `zero` is the result of a sum over no rows.
  case aggregate(Aggregate, Term, RowSelection, zero: Value)
  /// The value of a temporal term, by its index in `CheckedCondition.temporalTerms`.
  case temporal(Int)
  case inRun(String, CheckedCondition)
}

/// The rows that a query ranges over; the resolved form of `QuerySource`.
struct RowSelection: Hashable, Sendable {
  /// An index into `CheckedCondition.tables`.
  let table: Int
  /// Whether the query ranges over pairs of rows rather than single rows.
  let isPair: Bool
  /// The stack level of the first bound row. A pair takes two levels.
  let level: Int
  let filter: Term?
}

/// A term whose value depends on earlier events, so it has to be updated after every event.
struct TemporalTerm: Hashable, Sendable {
  enum Kind: Hashable, Sendable {
    case ever, always, never, first, held(Duration), before(Term)
    /// The value that the inner condition had at the given simulated time.
    case at(Duration)
    /// A query over the `events` table. That table is append-only, so each update examines only the new rows.
    case events(Quantifier, RowSelection)
    /// Whether the operations on the key are linearizable so far.
    case linearizable(key: String)
  }

  let kind: Kind
  let inner: Term
}
