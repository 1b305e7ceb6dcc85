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

/// A time series for a chart, with one value for each second of the run.
public struct Series<S: System>: Sendable {
  let schema: SeriesSchema
  let values: @Sendable (Simulation<S>) -> [Int]

  /// Creates a series.
  ///
  /// - Parameters:
  ///   - name: The name that identifies the series.
  ///   - summary: A short description of what it measures.
  ///   - unit: The unit of its values.
  ///   - chart: The chart's title. Series with the same title are stacked, with the first at the bottom.
  ///   - values: Returns a value for each completed second since the start of the run. The array may be
  ///     longer than that.
  public init(
    _ name: String, _ summary: String, unit: SeriesSchema.Unit, chart: String,
    _ values: @escaping @Sendable (Simulation<S>) -> [Int]
  ) {
    schema = SeriesSchema(name: name, summary: summary, unit: unit, chart: chart)
    self.values = values
  }
}

/// Describes a `Series`, without its values.
public struct SeriesSchema: Equatable, Sendable {
  public enum Unit: Hashable, Sendable { case perSecond, count, milliseconds }
  public let name: String
  public let summary: String
  public let unit: Unit
  /// The title of the chart that the series appears in.
  public let chart: String

  public init(name: String, summary: String, unit: Unit, chart: String) {
    self.name = name
    self.summary = summary
    self.unit = unit
    self.chart = chart
  }
}
