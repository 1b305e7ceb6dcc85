import Engine
import Figures
import Sessions
import Stage
import TextLayout

/// Puts a run's past messages into the words that its picture uses for the ones in flight.
struct MessageWording {
  private static let maxValueWidth = 24

  private let world: any World
  private let source: (any MessageSource)?
  private let captions: MessageCaptions

  init(_ world: any World, captions: MessageCaptions) {
    self.world = world
    source = world as? any MessageSource
    self.captions = captions
  }

  /// Returns whether the system says that a message isn't worth a look, like a heartbeat. If it says that
  /// about all of them, they're still all that there is to show.
  func isRoutine(_ transit: Transit) -> Bool {
    !captions.areAllRoutine && caption(of: transit).state == .muted
  }

  func caption(of transit: Transit) -> Caption {
    let kind = world.labels[.message(transit.name.kind)]
    guard let message = source?.message(ofRecord: transit.sendIndex) else { return Caption(kind) }
    // The engine sees only one kind of message between programs, so the type is in the payload.
    if world.hasPrograms { return Caption(message.payload.name) }
    let declared = captions.areAllRoutine ? nil : captions.caption(message)
    if let declared, !declared.text.isEmpty { return declared }
    let tag = source?.callTag(ofRecord: transit.sendIndex)
    let parts = message.labeledPayload.parts.prefix { $0.label == nil && $0.value != tag.map { .int($0.id) } }
    let values = parts.map(\.roundedText).joined(separator: " ")
    let state: State = declared?.state == .muted || transit.name.kind == "heartbeat" ? .muted : .normal
    guard (1...Self.maxValueWidth).contains(values.columns) else { return Caption(kind, state: state) }
    // What an answer says matters more than that it's an answer.
    return Caption("\(kind) \(values)", or: tag?.isAnswer == true ? values : kind, state: state)
  }

  /// Returns what became of a message, or nil if it was delivered.
  func fate(of transit: Transit) -> Caption? {
    if let ending = transit.ending {
      return world.traceView(ending.index).lossReason.map { Caption(Self.text(of: $0), state: .bad) }
    }
    guard let message = transit.inFlight, !message.isAwaitingDelivery else {
      return Caption("waiting to be handled", state: .waiting)
    }
    if message.due != nil { return Caption("on its way", state: .muted) }
    return Caption(message.isClogged ? "stuck on a clogged link" : "held", state: .waiting)
  }

  private static func text(of reason: LossReason) -> String {
    switch reason {
    case .random: "lost by the network"
    case .cut, .messageKindCut: "lost on a cut link"
    case .partition: "lost in the partition"
    case .receiverDown: "lost: the receiver was down"
    case .receiverCrashed: "lost when the receiver crashed"
    case .dropped: "dropped"
    case .corrupted: "discarded as corrupt"
    }
  }
}
