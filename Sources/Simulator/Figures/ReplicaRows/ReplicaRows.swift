import Engine

/// Copies of the same data as aligned rows, with the nodes that write and read them at the sides.
public struct ReplicaRows: Figure, Equatable {
  /// A node or client that holds no copy of the data.
  public struct Party: Equatable, Sendable {
    public var card: Card

    /// The replica that a client sends its requests to, or nil for its nearest one.
    public var target: NodeID?

    /// Something wrong that the node itself can't know, such as `stale`. It replaces the card's tag.
    public var verdict: Caption?

    public init(_ card: Card, target: NodeID? = nil, verdict: Caption? = nil) {
      self.card = card
      self.target = target
      self.verdict = verdict
    }

    /// The card, with the verdict as its tag and its state.
    public var cardWithVerdict: Card {
      var card = card
      card.tag = verdict ?? card.tag
      card.state = verdict?.state ?? card.state
      return card
    }

    fileprivate func seen(by viewpoint: NodeID) -> Party {
      Party(card.seen(by: viewpoint), target: card.node == viewpoint ? target : nil)
    }
  }

  /// One table for each thing that's replicated separately, such as a partition.
  public var tables: [ReplicaTable]

  public var clients: [Party]

  /// The nodes that read the logs through a cursor.
  public var readers: [Party] = []

  /// The node that the readers pass their records on to.
  public var sink: Party?

  /// The node that monitors the replicas and the readers.
  public var controller: Party?

  /// A sentence about several tables together.
  public var remark: Caption?

  /// Whether to draw the replicas side by side with their values inside them, if they fit. It suits a single
  /// table with a few named columns.
  public let prefersBoxes: Bool

  public init(_ tables: [ReplicaTable], clients: [Party] = [], prefersBoxes: Bool = false) {
    self.prefersBoxes = prefersBoxes
    self.tables = tables
    self.clients = clients
  }

  /// The nodes and clients that aren't replicas.
  public var parties: [Party] { clients + readers + [sink, controller].compactMap { $0 } }

  public func seen(by viewpoint: NodeID) -> ReplicaRows {
    var figure = ReplicaRows(
      tables.map { $0.seen(by: viewpoint) }, clients: clients.map { $0.seen(by: viewpoint) },
      prefersBoxes: prefersBoxes)
    figure.readers = readers.map { $0.seen(by: viewpoint) }
    figure.sink = sink?.seen(by: viewpoint)
    figure.controller = controller?.seen(by: viewpoint)
    return figure
  }

  public func sentences(in world: any NodeSource) -> [String] {
    tables.flatMap { $0.sentences(in: world) }
      + parties.compactMap { $0.cardWithVerdict.sentence(in: world) }
      + (remark.map { ["\($0.spokenText)."] } ?? [])
  }
}
