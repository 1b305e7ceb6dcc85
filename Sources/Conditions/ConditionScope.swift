import Engine
import Sessions

/// The names that the conditions of a lesson may use.
package struct ConditionScope: Sendable {
  package let schema: Schema
  /// The nodes and clients of the lesson's scenario.
  package let roster: Roster
  /// The ids of the goals, questions and runs that are in scope at the condition.
  package var goals: [String]
  package var questions: [String]
  package var runs: [String]
  /// The tables of the system, and those of what the learner says. Text with a known vocabulary has a symbol
  /// type.
  let tables: [TableSchema]

  package init(
    _ schema: Schema, roster: Roster, goals: [String] = [], questions: [String] = [], runs: [String] = []
  ) {
    self.schema = schema
    self.roster = roster
    self.goals = goals
    self.questions = questions
    self.runs = runs
    tables = schema.tables.map { Self.withWords($0, schema) } + Self.claims
  }

  /// The tables of what the learner says of a run, with one row for each claim. `JudgedClaim` has the rows.
  private static let claims = [
    TableSchema(
      "labels", "The labels that the learner gave to pairs of events.",
      [
        FieldSchema("correct", .bool, "Whether the label is right."),
        FieldSchema("said", .symbol(CausalOrder.words), "How the learner related the two events."),
        FieldSchema("pair", .text, "The two events, sorted by node and number: n1 3 n2 5."),
      ]),
    TableSchema(
      "orders", "The orders that the learner gave to the clients' operations.",
      [
        FieldSchema("correct", .bool, "Whether the learner's answer is right."),
        FieldSchema("said", .symbol(["possible", "impossible"]), "Whether a valid order is claimed."),
        FieldSchema("steps", .text, "The operations as they were given: b a c, or impossible c."),
      ]),
    TableSchema(
      "snapshots", "The snapshots that the learner drew on the space-time diagram.",
      [
        FieldSchema("consistent", .bool, "Whether every message received in it was also sent in it."),
        FieldSchema("total", .int, "The total on nodes and in flight, such as coins."),
        FieldSchema("held", .int, "The amount held by nodes."),
        FieldSchema("moving", .int, "The amount in messages that are still in flight."),
        FieldSchema("span", .time, "The shortest time that it can span: 0 for a single instant."),
      ]),
    TableSchema(
      "notes", "What the learner last wrote about the run.",
      [FieldSchema("words", .int, "How many words it has.")]),
  ]
  /// Whether a table has the learner's claims, and not rows of the run.
  static func isAboutLearner(_ table: String) -> Bool { claims.contains { $0.name == table } }
  /// The name of the table of bookmarked runs. Every condition about a run can be a field of it.
  static let runsName = "runs"

  package func table(named name: String) -> TableSchema? { tables.first { $0.name == name } }
  var tableNames: [String] { tables.map(\.name) + [Self.runsName] }

  /// Gives text fields with a known vocabulary a symbol type, so that the checker finds misspelled words.
  private static func withWords(_ table: TableSchema, _ schema: Schema) -> TableSchema {
    let words: (field: String, words: [String])
    switch table.name {
    case "ops", "lost_acked", "stale_reads": words = ("kind", schema.requests.map(\.kind))
    case "messages": words = ("kind", schema.allMessageKinds)
    case "faults": words = ("verb", Verbs.world)
    default: return table
    }
    let fields = table.fields.map { field in
      guard field.name == words.field, field.type == .text, !words.words.isEmpty else { return field }
      return FieldSchema(field.name, .symbol(words.words), field.sentence, god: field.needsGlobalView)
    }
    return TableSchema(table.name, table.sentence, fields)
  }
}

/// What the learner has done in this lesson so far. Conditions can read it.
package struct LearnerState: Equatable, Sendable {
  /// The names of the commands that the learner gave in this step.
  package var verbs: [String]
  /// The answers by question id. A value is the number of the chosen option, or the typed text.
  package var answers: [(id: String, value: Value)] {
    get { zip(answerIDs, answerValues).map { (id: $0, value: $1) } }
    set { (answerIDs, answerValues) = (newValue.map(\.id), newValue.map(\.value)) }
  }
  private var answerIDs: [String]
  private var answerValues: [Value]
  /// What the learner said of the run in this step.
  package var claims: [JudgedClaim]
  /// Goals reached so far.
  package var goals: [String]
  /// How often the learner restarted this step without having reached its goal.
  package var tries: Int
  /// How long the learner has not pressed a key, in real time.
  package var idle: Duration

  package init(
    verbs: [String] = [], answers: [(id: String, value: Value)] = [], claims: [JudgedClaim] = [],
    goals: [String] = [], tries: Int = 0, idle: Duration = .zero
  ) {
    self.verbs = verbs
    answerIDs = answers.map(\.id)
    answerValues = answers.map(\.value)
    self.claims = claims
    self.goals = goals
    self.tries = tries
    self.idle = idle
  }
  func answer(_ id: String) -> Value? {
    answerIDs.firstIndex(of: id).map { answerValues[$0] }
  }
}
