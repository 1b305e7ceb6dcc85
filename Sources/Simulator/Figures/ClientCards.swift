import Engine

extension HistorySource {
  /// Returns the last `count` operations, oldest first.
  public func lastOperations(_ count: Int) -> [Operation] {
    (0..<operationCount).suffix(count).map(operation)
  }

  /// The last few dozen operations, oldest first. Unlike `history`, its cost doesn't grow with the run.
  public var latestOperations: [Operation] { lastOperations(48) }

  /// A card for each client.
  public var clientCards: [Card] {
    let operations = latestOperations
    return roster.ids.filter(roster.isClient).map { id in
      Card(client: id, latest: operations.last { $0.client == id })
    }
  }
}

extension Card {
  /// Creates a client's card, which says how its latest request went and what it was about.
  ///
  /// - Parameter chip: The value that the request wrote or read, to draw that as a chip.
  public init(client: NodeID, latest operation: Operation?, chip: Chip? = nil) {
    guard let operation else {
      self.init(client, [Line("idle client", or: "client", state: .muted)])
      return
    }
    let arguments = operation.words.dropFirst().map(\.text)
    let subject = arguments.joined(separator: operation.effect == .write ? "=" : " ")
    var outcome = operation.outcomeCaption
    var details = Caption(subject, or: arguments.last ?? "", "", state: .muted)
    if let chip, operation.effect == .write {
      details = Caption(key: operation.key ?? "", value: chip)
    } else if let chip {
      outcome = Caption("read got \(chip.text)", or: "got \(chip.text)", chip.text, "ok", state: .good)
        .showing(chip).spoken(as: outcome.text)
    }
    self.init(client, [Line(outcome)] + (subject.isEmpty ? [] : [Line(details)]))
  }
}

extension Operation {
  fileprivate var outcomeCaption: Caption {
    let kind = spelledOut(kind)
    switch status {
    case .pending:
      return attempts > 1
        ? Caption("retrying \(kind)", or: "retrying", state: .waiting)
        : Caption("\(kind) pending", or: "waiting", state: .waiting)
    case .ok:
      if output == .list([]) { return Caption("\(kind) ok", or: "ok", state: .good) }
      guard let output, output != .none else {
        return effect == .read
          ? Caption("read found nothing", or: "read ok", state: .good)
          : Caption("\(kind) acknowledged", or: "\(kind) acked", "\(kind) ok", "ok", state: .good)
      }
      return Caption("\(kind) got \(output)", or: "got \(output)", "\(kind) ok", "ok", state: .good)
    case .timeout: return Caption("\(kind) timed out", or: "timed out", state: .bad)
    case .refused, .unknown, .other: return Caption("\(kind) \(status.text)", or: status.text, state: .bad)
    }
  }
}
