import Engine
import Lessons
import Sessions
import Stage

/// A snapshot that the learner has drawn across the diagram, together with the state it captures.
struct DrawnSnapshot: Sendable {
  let snapshot: GlobalSnapshot
  let content: GlobalSnapshot.Content

  /// Each node's last event that the snapshot includes. These are used to detect a rewind or a different run.
  fileprivate let events: [TraceEvent]

  /// Whether a lesson drew it, as opposed to the learner.
  var isExample = false
}

/// An exercise in which the learner draws a snapshot as a line across the space-time diagram.
struct SnapshotExercise: Sendable {
  private var drawnSnapshot: DrawnSnapshot?

  /// Returns whether the page is about snapshots, in which case the diagram highlights the snapshot's
  /// contents.
  static func isPageAboutSnapshots(in context: ViewContext) -> Bool {
    let allowed = context.lesson?.page.activity?.permissions ?? []
    return allowed.contains(.view(.snapshot)) && !allowed.contains(.view(.label))
  }

  /// Returns whether the page is still waiting for a snapshot, in which case Enter draws the line.
  static func isActive(in context: ViewContext) -> Bool {
    isPageAboutSnapshots(in: context) && context.lesson?.taskState == .open
  }

  /// Returns the cut that the lesson draws as an example, if the run has reached its events.
  static func example(in context: ViewContext) -> DrawnSnapshot? {
    guard context.audience == .everyone, let cut = context.lesson?.layout.cut else { return nil }
    return cut.content(in: context.world).map {
      DrawnSnapshot(snapshot: cut, content: $0, events: [], isExample: true)
    }
  }

  /// Returns the snapshot that's been drawn, unless its events have been undone or rewound.
  func validSnapshot(in world: any WorldView) -> DrawnSnapshot? {
    drawnSnapshot?.events.allSatisfy { world.eventIfStillInTrace($0) != nil } == true ? drawnSnapshot : nil
  }

  /// Draws a snapshot, and reports whether it's consistent.
  mutating func draw(_ snapshot: GlobalSnapshot, in context: ViewContext) -> [Intent] {
    guard let content = snapshot.content(in: context.world) else {
      return [.showMessage(StatusText(Self.errorMessage(snapshot, in: context.world)))]
    }
    let events = snapshot.events.compactMap(context.world.event)
    drawnSnapshot = DrawnSnapshot(snapshot: snapshot, content: content, events: events)
    return [
      .pause, .record(.snapshot(snapshot)), .showMessage(StatusText(Self.feedback(content, in: context))),
    ]
  }

  /// Moves the line to just after an event on that event's node. A new line starts out straight.
  mutating func move(to event: TraceEvent, in context: ViewContext) -> [Intent] {
    let world = context.world
    guard let name = world.name(of: event), world.roster.nodes.contains(name.node),
      var snapshot = validSnapshot(in: world)?.snapshot ?? GlobalSnapshot(at: event.time, in: world)
    else { return [.showMessage("A snapshot only covers nodes, and this event belongs to a client.")] }
    snapshot.move(to: name)
    return draw(snapshot, in: context)
  }

  /// Explains why a snapshot doesn't fit the run.
  private static func errorMessage(_ snapshot: GlobalSnapshot, in world: any WorldView) -> String {
    let nodes = world.roster.nodes
    let names = snapshot.events.map(\.node)
    if let unknown = names.first(where: { !nodes.contains($0) }) {
      return unknownNameMessage("No node is called", unknown, among: nodes)
    }
    if let missing = nodes.first(where: { name in !names.contains(name) }) {
      return "A snapshot needs one event per node: \(missing) is missing."
    }
    guard let futureEvent = snapshot.events.first(where: { world.event($0) == nil }) else {
      return "A snapshot can list each node only once."
    }
    return "\(futureEvent.node) has no event \(futureEvent.number) yet."
  }

  /// Describes whether a snapshot is consistent. If the system conserves a quantity, such as money, the
  /// message also gives the total that the snapshot contains.
  private static func feedback(_ content: GlobalSnapshot.Content, in context: ViewContext) -> String {
    var verdict =
      content.span == .zero
      ? "This state really occurred." : "This state never occurred, but it could have."
    if let message = content.orphanMessage {
      let from = context.roster.name(message.from)
      let to = context.roster.name(message.to)
      verdict = "Inconsistent: \(to) has received a message that \(from) hasn't sent yet."
    }
    return content.sumText(in: context.world).map { "\(verdict) \($0)." } ?? verdict
  }
}

/// Returns an amount of a conserved quantity, whose name is in the plural: `70 coins`, `1 coin`.
func amountText(_ amount: String, of quantity: String) -> String {
  "\(amount) \(quantity.dropLast(amount == "1" && quantity.hasSuffix("s") ? 1 : 0))"
}

extension GlobalSnapshot.Content {
  /// Adds up the quantity that the system conserves, such as money. Returns nil if there is none.
  func sumText(in world: any WorldView) -> String? {
    world.schema.description.conservedQuantity.map {
      "\(amountOnNodes) on the nodes + \(amountInFlight) in transit = \(amountText(String(total), of: $0))"
    }
  }
}
