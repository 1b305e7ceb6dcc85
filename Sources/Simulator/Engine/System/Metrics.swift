/// A run-wide value that a system exposes. Conditions refer to it by name.
///
/// It may be evaluated after every event, so keep it cheap: ideally one pass over the nodes.
public struct Metric<S: System>: Sendable {
  let schema: FieldSchema
  let value: @Sendable (Simulation<S>) -> Value

  /// Creates a metric. Set `needsGlobalView` if no single node could know its value.
  public init(
    _ name: String, _ type: ValueType, _ summary: String, needsGlobalView: Bool = false,
    _ value: @escaping @Sendable (Simulation<S>) -> Value
  ) {
    schema = FieldSchema(name, type, summary, needsGlobalView: needsGlobalView)
    self.value = value
  }
}

/// A table that a system exposes to conditions and views. Its rows are computed on demand.
public struct Table<S: System>: Sendable {
  let schema: TableSchema
  let rows: @Sendable (Simulation<S>) -> [[Value]]

  /// Creates a table. Each row that `rows` returns must have one value per field, in the same order.
  public init(
    _ name: String, _ summary: String, _ fields: [FieldSchema],
    _ rows: @escaping @Sendable (Simulation<S>) -> [[Value]]
  ) {
    schema = TableSchema(name, summary, fields)
    self.rows = rows
  }
}
