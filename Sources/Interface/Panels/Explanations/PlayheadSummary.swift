import Engine
import Sessions
import Stories

/// Describes the last event at or before the playhead. In a single node's view, it describes the last event
/// that the node knows about.
package struct PlayheadSummary {
  private let context: ViewContext
  private let isBrief: Bool

  private var world: any WorldView { context.world }

  /// - Parameter isBrief: Whether to leave out an event's effects, as when every event is being reported.
  package init(_ context: ViewContext, isBrief: Bool) {
    self.context = context
    self.isBrief = isBrief
  }

  /// A description of the last event and its effects.
  package var lastEvent: String {
    if let node = context.audience.node { return lastEvent(knownTo: node) }
    guard let step = LastStep(in: world) else { return "Nothing has happened yet." }
    if isBrief { return world.traceView(world.traceCount - 1).sentence }
    return step.summary(previousState: step.time == world.now ? state(before: step) : nil, in: world)
  }

  /// Why the simulation has stopped for good, or nil if it hasn't.
  package var stopReason: String? {
    context.run.stopReason.map { $0.message(in: world.roster).capitalizedFirst + "." }
  }

  /// The message to show after a seek: the new time, or else the reason that the simulation stopped.
  package var seekMessage: String { stopReason ?? "At \(stopwatchText(context.now))." }

  private func lastEvent(knownTo node: NodeID) -> String {
    let name = world.roster.name(node)
    guard world.traceCount > 0 else { return "\(name) hasn't seen any events yet." }
    let record = world.traceView(world.traceCount - 1)
    return "The last event \(name) saw, at \(eventTimeText(record.time)) s: \(record.sentence)"
  }

  /// Returns the state of the step's node just before the step, by rewinding a copy of the run.
  private func state(before step: LastStep) -> Inspection? {
    guard let node = step.records[0].node, !world.roster.isClient(node), var past = context.run.session else {
      return nil
    }
    // Detach the lesson's observer, because evaluating its goals would cost more than replaying the events.
    past.removeObserver()
    guard past.stepBack() else { return nil }
    return past.world.node(node).inspection
  }
}
