import Engine

/// Servers that divide data between them and keep it in shared storage, with their clients above them.
public struct ServerPool: Figure {
  /// One part of the data, such as a range of rows.
  public struct Shard: Equatable, Sendable {
    /// The part's name and who serves it, in the color of how that's going.
    public let status: Caption

    /// The heading of its log in the storage.
    public let logTitle: Caption

    /// The log's entries, oldest first.
    public let log: [Caption]

    public init(status: Caption, logTitle: Caption, log: [Caption]) {
      self.status = status
      self.logTitle = logTitle
      self.log = log
    }
  }

  /// What the servers are, such as `tablet servers`.
  public let title: String

  public var clients: [Card]

  /// The servers, with a line for each part of the data that they serve.
  public var servers: [Card]

  /// The storage. Where there's room, the shards' logs take the place of its lines.
  public var storage: Card

  /// The parts of the data, in order.
  public var shards: [Shard] = []

  /// What the parts add up to, such as `one table, sorted by row key`.
  public var dataTitle = ""

  /// The node that tells the servers what to serve.
  public var master: Card

  /// The node that the servers renew their locks with. It reports to the master.
  public var lockService: Card

  /// What's happening or going wrong.
  public var remark: Caption?

  public init(
    _ title: String, clients: [Card], servers: [Card], storage: Card, master: Card, lockService: Card
  ) {
    self.title = title
    self.clients = clients
    self.servers = servers
    self.storage = storage
    self.master = master
    self.lockService = lockService
  }

  public func seen(by viewpoint: NodeID) -> ServerPool {
    // A node doesn't know that what it has is stale, so it sees only the bare facts.
    func own(_ card: Card) -> Card {
      Card(card.node, card.seen(by: viewpoint).lines.map { Card.Line($0.caption.shortText) })
    }
    return ServerPool(
      title, clients: clients.map(own), servers: servers.map(own), storage: storage.seen(by: viewpoint),
      master: master.seen(by: viewpoint), lockService: lockService.seen(by: viewpoint))
  }

  public func sentences(in world: any NodeSource) -> [String] {
    (clients + servers + [storage, master, lockService]).compactMap { $0.sentence(in: world) }
      + (remark.map { ["\($0.text)."] } ?? [])
  }
}
