import Engine

/// Concurrent transactions side by side, with arrows for their dependencies, above the versions of the rows.
public struct Interleaving: Figure {
  public struct Statement: Sendable {
    public enum Progress: Sendable {
      /// `turn` is its position among the statements of all the transactions.
      case sent(turn: Int, result: Caption)
      case next, later
    }

    public let text: String
    public let progress: Progress

    public init(_ text: String, _ progress: Progress) {
      self.text = text
      self.progress = progress
    }
  }

  public struct Transaction: Sendable {
    public let name: String

    /// What it does, such as `transfer`.
    public let title: String

    /// Its isolation level.
    public let level: String
    public let status: Caption
    public let statements: [Statement]

    public init(_ name: String, title: String, level: String, status: Caption, statements: [Statement]) {
      self.name = name
      self.title = title
      self.level = level
      self.status = status
      self.statements = statements
    }

    fileprivate var sentence: String {
      let steps = statements.map { statement in
        switch statement.progress {
        case .sent(_, let result): "\(statement.text) (\(result.text))"
        case .next: "next is \(statement.text)"
        case .later: "then \(statement.text)"
        }
      }
      return "\(name), \(title), is \(status.text) at \(level): \(steps.joined(separator: "; "))."
    }
  }

  /// An arrow from a transaction that has to come first to one that has to come after it.
  public struct Dependency: Sendable {
    /// Indices into `transactions`.
    public let from: Int
    public let to: Int
    public let label: Caption

    /// Whether it no longer counts, because one of its ends has aborted.
    public let isAverted: Bool

    public init(from: Int, to: Int, _ label: Caption, isAverted: Bool) {
      self.from = from
      self.to = to
      self.label = label
      self.isAverted = isAverted
    }
  }

  public struct Row: Sendable {
    public let key: String

    /// Oldest first. Each one's note says whether it's current.
    public let versions: [ReplicaTable.Cell]

    /// Who has locked the row, or sees an older version.
    public let remark: Caption?

    public init(_ key: String, versions: [ReplicaTable.Cell], remark: Caption?) {
      self.key = key
      self.versions = versions
      self.remark = remark
    }

    fileprivate var sentence: String {
      let list = versions.map { "\($0.caption.text) (\($0.note))" }.joined(separator: ", ")
      return "\(key): \(list.isEmpty ? "no such row" : list)\(remark.map { "; \($0.text)" } ?? "")."
    }
  }

  public let database: Card
  public let client: Card?

  /// Up to three, from left to right.
  public var transactions: [Transaction] = []
  public var dependencies: [Dependency] = []
  public var rows: [Row] = []

  /// What the dependencies add up to.
  public var remark: Caption?

  public init(database: Card, client: Card?) {
    self.database = database
    self.client = client
  }

  public func seen(by viewpoint: NodeID) -> Interleaving {
    var figure = Interleaving(database: database.seen(by: viewpoint), client: client?.seen(by: viewpoint))
    guard viewpoint == database.node else { return figure }
    figure.transactions = transactions
    figure.dependencies = dependencies
    figure.rows = rows
    return figure
  }

  public func sentences(in world: any NodeSource) -> [String] {
    [database.sentence(in: world)].compactMap(\.self) + transactions.map(\.sentence) + rows.map(\.sentence)
      + (dependencies.map(\.label) + [remark].compactMap(\.self)).map { "\($0.text)." }
  }
}
