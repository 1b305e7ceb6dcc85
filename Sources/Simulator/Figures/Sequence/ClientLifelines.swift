import Engine

extension SequenceFigure.Lifeline {
  /// Creates a client's lifeline, whose status is that of its latest operation.
  ///
  /// - Parameter success: Describes an operation that was acknowledged.
  public init(client: NodeID, latest: Operation?, success: (Operation) -> Caption) {
    let status: Caption? = latest.map { operation in
      switch operation.status {
      case .pending: Caption("waiting", or: "wait", state: .waiting)
      case .ok: success(operation)
      case .refused: Caption("rejected", or: "no", state: .bad)
      case .timeout: Caption("outcome unknown", or: "timed out", "timeout", "?", state: .bad)
      case .aborted: Caption("aborted", or: "no", state: .bad)
      case .unknown, .other: Caption(operation.status.text, or: "?", state: .waiting)
      }
    }
    let request = latest?.words.map(\.text).joined(separator: " ") ?? "idle"
    let lines = [
      Card.Line("client", or: "", state: .muted),
      Card.Line(Caption(request, or: latest?.kind ?? "", "", state: .muted)),
    ]
    self.init(Card(client, lines), status: status)
  }
}

extension Roster {
  /// Returns the clients that try a node first.
  public func clients(attachedTo node: NodeID) -> [NodeID] {
    ids.filter { client($0)?.nearestNode == name(node) }
  }
}
