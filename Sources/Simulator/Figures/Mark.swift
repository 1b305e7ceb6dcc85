/// One character that stands for one thing, such as a request in a queue or a thread in a pool.
public struct Mark: Equatable, Sendable {
  public let symbol: Character
  public let state: State

  /// A place that nothing occupies.
  public static let free = Mark(.muted, symbol: "□")

  /// Something that failed.
  public static let failed = Mark(.bad, symbol: "×")

  public init(_ state: State, symbol: Character = "■") {
    self.symbol = symbol
    self.state = state
  }
}
