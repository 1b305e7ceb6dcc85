import Engine
import Figures
import Sessions
import Stage
import Stories
import TextLayout

/// Puts a run's past messages into the words that its picture uses for the ones in flight.
struct MessageWording {
  private static let maxValueWidth = 24

  private let world: any World
  private let source: (any MessageSource)?
  private let captions: MessageCaptions
  private let faults: FaultHistory

  init(_ world: any World, captions: MessageCaptions) {
    self.world = world
    source = world as? any MessageSource
    self.captions = captions
    faults = FaultHistory(world)
  }

  /// Returns whether the system says that a message isn't worth a look, like a heartbeat. If it says that
  /// about all of them, they're still all that there is to show.
  func isRoutine(_ transit: Transit) -> Bool {
    !captions.areAllRoutine && caption(of: transit).state == .muted
  }

  /// Returns just the name of a message's kind.
  func kind(of transit: Transit) -> Caption { Caption(world.labels[.message(transit.name.kind)]) }

  func caption(of transit: Transit) -> Caption {
    let kind = world.labels[.message(transit.name.kind)]
    guard let message = source?.message(ofRecord: transit.sendIndex) else { return Caption(kind) }
    // The engine sees only one kind of message between programs, so the type is in the payload.
    if world.hasPrograms { return Caption(message.payload.name) }
    let declared = captions.areAllRoutine ? nil : captions.caption(message)
    if let declared, !declared.text.isEmpty {
      // A dot may have to say where it's going, but an arrow shows that.
      let destination = " to \(world.name(transit.name.to))"
      guard declared.text.hasSuffix(destination) else { return declared }
      return Caption(declared.wordings.first { !$0.hasSuffix(destination) } ?? kind, state: declared.state)
    }
    let tag = source?.callTag(ofRecord: transit.sendIndex)
    let parts = message.labeledPayload.parts.prefix {
      $0.label == nil && $0.value != tag.map { .int(abs($0.id)) }
    }
    let values = parts.map(\.roundedText).joined(separator: " ")
    let state: State = declared?.state == .muted || transit.name.kind == "heartbeat" ? .muted : .normal
    guard (1...Self.maxValueWidth).contains(values.columns) else { return Caption(kind, state: state) }
    // What an answer says matters more than that it's an answer.
    return Caption("\(kind) \(values)", or: tag?.isAnswer == true ? values : kind, state: state)
  }

  /// Returns what became of a message, or nil if it was simply delivered.
  func fate(of transit: Transit) -> Caption? {
    let fate = faults.fate(of: transit)
    let state: State =
      switch fate.kind {
      case .lost, .altered: .bad
      case .waiting, .delayed: .waiting
      case .inTransit, .duplicated, .delivered: .muted
      }
    return fate.label.map { Caption($0, state: state) }
  }
}
