import Engine

/// A few words about one node, which go near it if there's room.
public struct Remark: Equatable, Sendable {
  public let node: NodeID
  public let caption: Caption

  public init(_ caption: Caption, about node: NodeID) {
    self.node = node
    self.caption = caption
  }
}

/// A few words about what one node has sent, or has to send, to another.
public struct LinkRemark: Equatable, Sendable {
  public let from: NodeID
  public let to: NodeID
  public let caption: Caption

  public init(_ caption: Caption, from: NodeID, to: NodeID) {
    self.from = from
    self.to = to
    self.caption = caption
  }
}
