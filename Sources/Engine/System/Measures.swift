/// A number of the whole run that a system adds to those of the engine. Conditions read it by its name alone.
///
/// It may be computed after every event, so it must be cheap: it should look at each node only once.
public struct Metric<S: System>: Sendable {
  let schema: FieldSchema
  let value: @Sendable (Simulation<S>) -> Value
  /// - Parameter god: whether only an observer who sees all nodes can know the number.
  public init(
    _ name: String, _ type: ValueType, _ sentence: String, god: Bool = false,
    _ value: @escaping @Sendable (Simulation<S>) -> Value
  ) {
    schema = FieldSchema(name, type, sentence, god: god)
    self.value = value
  }
}

/// A table that a system adds to those of the engine. Its rows are computed when a condition reads them.
public struct Table<S: System>: Sendable {
  let schema: TableSchema
  let rows: @Sendable (Simulation<S>) -> [[Value]]
  /// - Parameter rows: computes the rows. Each has a value for each of `fields`, in their order.
  public init(
    _ name: String, _ sentence: String, _ fields: [FieldSchema],
    _ rows: @escaping @Sendable (Simulation<S>) -> [[Value]]
  ) {
    schema = TableSchema(name, sentence, fields)
    self.rows = rows
  }
}

/// A quantity over time that the nodes of a system measure, with a value for each second of the run.
public struct Series<S: System>: Sendable {
  let schema: SeriesSchema
  let values: @Sendable (Simulation<S>) -> [Int]
  /// - Parameters:
  ///   - chart: the title of the chart. Series with the same title are stacked in one chart, the first at the
  ///     bottom.
  ///   - values: returns a value for each second that is over, from the start of the run. More values may
  ///     follow.
  public init(
    _ name: String, _ sentence: String, unit: SeriesSchema.Unit, chart: String,
    _ values: @escaping @Sendable (Simulation<S>) -> [Int]
  ) {
    schema = SeriesSchema(name: name, sentence: sentence, unit: unit, chart: chart)
    self.values = values
  }
}

/// The description of a series, which is known without a run.
public struct SeriesSchema: Equatable, Sendable {
  public enum Unit: Hashable, Sendable { case perSecond, count, milliseconds }
  public let name: String
  public let sentence: String
  public let unit: Unit
  public let chart: String
  public init(name: String, sentence: String, unit: Unit, chart: String) {
    self.name = name
    self.sentence = sentence
    self.unit = unit
    self.chart = chart
  }
}
