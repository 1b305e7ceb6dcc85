import Engine
import Figures

/// A lost message, with the time and the reason.
package struct Loss: Equatable, Sendable {
  /// How far back to look for a message's send, so that a long outage can't slow down a frame.
  private static let maxRecords = 2_000

  /// Names that can only mean a message. Any other is quoted, or `log lost` would report a loss of data.
  private static let messageNouns: Set<Substring> = [
    "ack", "heartbeat", "message", "ping", "reply", "request",
  ]

  package var message: MessageName
  package var time: Instant
  package var reason: LossReason

  package init(message: MessageName, time: Instant, reason: LossReason) {
    self.message = message
    self.time = time
    self.reason = reason
  }

  var link: Direction { Direction(of: message) }

  /// Where messages are lost. The losses at one site share a label.
  enum Site: Hashable, Comparable {
    case crashedNode(NodeID)
    case wall(sender: NodeID)
    case link(from: NodeID, to: NodeID)
  }

  var site: Site {
    switch reason {
    case .receiverDown, .receiverCrashed: .crashedNode(message.to)
    case .partition: .wall(sender: message.from)
    case .random, .cut, .messageKindCut, .dropped, .corrupted: .link(from: message.from, to: message.to)
    }
  }

  var isAtCrashedNode: Bool { site == .crashedNode(message.to) }

  /// Returns whether a fault accounts for this loss.
  func isCaused(by fault: Fault) -> Bool {
    switch (fault, reason) {
    case (.crash(let node, _), _): site == .crashedNode(node)
    case (.partition, .partition), (.isolate, .partition): true
    case (.cut, .cut), (.cut, .messageKindCut), (.link, .random): fault.affects(Direction(of: message))
    case (.drop(let name), .dropped), (.corrupt(let name), .corrupted): name == message
    default: false
    }
  }

  /// Returns false if showing it would suggest that a crashed node is sending, or that a repaired fault
  /// remains.
  func isCurrent(in scene: Scene) -> Bool {
    guard !scene.isDown(message.from) else { return false }
    let faults = scene.links[link]
    return switch reason {
    case .receiverDown, .receiverCrashed: scene.isDown(message.to)
    case .partition: faults?.isPartitioned == true
    case .cut: faults?.isCut == true
    case .messageKindCut: faults?.cutKinds.contains(message.kind) == true
    case .random, .dropped, .corrupted: true
    }
  }

  /// Returns a label such as `heartbeat lost` or `"get" lost`.
  func caption(in scene: Scene, captions: MessageCaptions) -> Caption {
    let verb = reason == .corrupted ? "corrupted" : "lost"
    return name(in: scene, captions: captions).with(.bad).map { words in
      let isNoun = words.split(separator: " ").last.map(Self.messageNouns.contains) == true
      let phrase = isNoun || words.contains("\"") ? words : "\"\(words)\""
      return "\(phrase) \(verb)"
    }
  }

  /// Returns what the picture called the message while it was in flight.
  private func name(in scene: Scene, captions: MessageCaptions) -> Caption {
    let kind = scene.labels[.message(message.kind)]
    guard let trace = scene.trace else { return Caption(kind) }
    let original = message.original
    let send = (0..<trace.traceCount).suffix(Self.maxRecords).last {
      trace.traceKind($0) == .send && trace.traceEvent($0).message == original
    }
    let sent = send.flatMap { (trace as? any MessageSource)?.message(ofRecord: $0) }
    if let cargo = sent.flatMap({ captions.cargo?($0) }) { return Caption("\"\(cargo.chip.word)\"") }
    // The label's place says where it was going.
    let destination = "to \(scene.roster.name(message.to))"
    let wordings = (sent.flatMap(captions.caption)?.wordings ?? []).filter {
      !$0.isEmpty && $0 != destination
    }
    .map { $0.replacing(" \(destination)", with: "") }
    // A longer wording is a remark, such as "write on its way".
    let name = wordings.first { $0.split(separator: " ").count <= 3 } ?? kind
    return Caption(name, or: wordings.last ?? kind)
  }
}

extension Fault {
  /// Returns whether the fault cuts, clogs or degrades a link.
  func affects(_ link: Direction) -> Bool {
    switch self {
    case .cut(let links, _), .clog(let links, _), .link(let links, _):
      [.all, .one(from: link.from, to: link.to), .both(link.from, link.to), .both(link.to, link.from)]
        .contains(links)
    default: false
    }
  }
}
