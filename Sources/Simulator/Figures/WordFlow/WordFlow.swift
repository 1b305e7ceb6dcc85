import Engine

/// Sample words on their way through a batch job: mapped to pairs, shuffled by key, and reduced to totals.
public struct WordFlow: Figure {
  /// A map task whose input has a sampled word.
  public struct Source: Sendable {
    public let task: String

    /// A few consecutive words of the task's input.
    public let excerpt: [String]

    /// The worker that runs the task, or nil if none does.
    public var worker: NodeID?

    /// The value that the task has emitted for the word, or nil if it hasn't yet.
    public var value: Int?

    /// What to say while there's no value.
    public var status = Caption("queued", state: .muted)

    public init(task: String, excerpt: [String]) {
      self.task = task
      self.excerpt = excerpt
    }
  }

  /// One key, with every task that emits it, and its total.
  public struct Group: Sendable {
    public let key: String
    public var sources: [Source]

    /// The name of the task that reduces the key.
    public let task: String

    /// The result or, until there is one, what it's waiting for.
    public var result: Caption

    public init(key: String, sources: [Source], task: String, result: Caption) {
      self.key = key
      self.sources = sources
      self.task = task
      self.result = result
    }

    /// The values that have been emitted so far.
    public var values: [Int] { sources.compactMap(\.value) }
  }

  public var groups: [Group]

  /// Every node, for when no other figure gives it a place.
  public var cards: [Card]

  /// The heading of the shuffle, which says how keys are partitioned.
  public let shuffleTitle: Caption

  public init(groups: [Group], cards: [Card], shuffleTitle: Caption) {
    self.groups = groups
    self.cards = cards
    self.shuffleTitle = shuffleTitle
  }

  public func seen(by viewpoint: NodeID) -> WordFlow {
    let unknown = Caption("?", state: .muted)
    let visibleGroups = groups.map { group in
      let sources = group.sources.map { source in
        var hidden = Source(task: source.task, excerpt: source.excerpt)
        hidden.status = unknown
        return source.worker == viewpoint ? source : hidden
      }
      return Group(key: group.key, sources: sources, task: group.task, result: unknown)
    }
    return WordFlow(
      groups: visibleGroups, cards: cards.map { $0.seen(by: viewpoint) }, shuffleTitle: shuffleTitle)
  }

  public func sentences(in world: any NodeSource) -> [String] {
    groups.map { group in
      let tasks = group.sources.map(\.task).joined(separator: ", ")
      let result = "\(group.task): \(group.result.text)"
      return "The values of \"\(group.key)\", from \(tasks), are \(group.values); \(result)."
    }
  }
}
