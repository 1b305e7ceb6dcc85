import Engine

/// Sample words on their way through a batch job: mapped to pairs, shuffled by key, and reduced to totals.
public struct WordFlow: Figure {
  /// A word and a count that was emitted for it.
  public struct Pair: Sendable {
    public let key: String
    public let value: Int

    public init(_ key: String, _ value: Int) {
      self.key = key
      self.value = value
    }
  }

  /// One worker's map task.
  public struct Mapper: Sendable {
    public let card: Card
    public var task = ""

    /// A few consecutive words of the task's input. Empty if the worker has no task to show.
    public var excerpt: [String] = []

    /// The pairs for the words of `excerpt`, most important first.
    public var pairs: [Pair] = []

    public var state = State.muted

    public init(_ card: Card) { self.card = card }
  }

  /// The values of one key, and their total.
  public struct Group: Sendable {
    public let key: String

    /// The values that have been emitted so far, or nil if they're unknown.
    public let values: [Int]?

    /// The name of the task that reduces the key.
    public let task: String

    /// The result or, until there is one, what it's waiting for.
    public let result: Caption

    public init(key: String, values: [Int]?, task: String, result: Caption) {
      self.key = key
      self.values = values
      self.task = task
      self.result = result
    }
  }

  public var mappers: [Mapper]
  public var groups: [Group]

  /// The nodes that neither map nor reduce.
  public var others: [Card]

  /// The heading of the shuffle, which says how keys are partitioned.
  public let shuffleTitle: Caption

  public init(mappers: [Mapper], groups: [Group], others: [Card], shuffleTitle: Caption) {
    self.mappers = mappers
    self.groups = groups
    self.others = others
    self.shuffleTitle = shuffleTitle
  }

  public func seen(by viewpoint: NodeID) -> WordFlow {
    var flow = self
    flow.mappers = mappers.map { $0.card.node == viewpoint ? $0 : Mapper($0.card.seen(by: viewpoint)) }
    flow.groups = groups.map {
      Group(key: $0.key, values: nil, task: $0.task, result: Caption("?", state: .muted))
    }
    flow.others = others.map { $0.seen(by: viewpoint) }
    return flow
  }

  public func sentences(in roster: Roster) -> [String] {
    let maps = mappers.filter { !$0.excerpt.isEmpty }.prefix(2).map { mapper in
      let pairs = mapper.pairs.prefix(2).map { "(\($0.key), \($0.value))" }.joined(separator: ", ")
      return "\(mapper.task) maps \"\(mapper.excerpt.joined(separator: " "))\" to \(pairs) and so on."
    }
    return maps
      + groups.map {
        let values = $0.values?.description ?? "unknown"
        return "The values of \"\($0.key)\" are \(values); \($0.task): \($0.result.text)."
      }
  }
}
