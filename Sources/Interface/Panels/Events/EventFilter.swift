import Engine
import Sessions

/// Criteria that select the events to list. An event has to match every criterion that isn't nil.
package struct EventFilter: Hashable, Sendable {
  package var node: String?
  package var kind: TraceEntry.Kind?
  package var text: String?

  package static let all = EventFilter()

  /// The kinds that can be filtered on, with what to call them, in the order that a key cycles through them.
  package static let kinds: [(kind: TraceEntry.Kind, name: String)] = [
    (.note, "notes"), (.lost, "lost messages"), (.send, "sent messages"), (.receive, "received messages"),
    (.timer, "timers"), (.command, "commands"), (.outcome, "results of requests"), (.serve, "local requests"),
    (.violation, "broken guarantees"), (.boot, "startups"),
  ]

  /// The filter as command arguments, such as `node n2 kind receive text vote`, or `off` if it's empty.
  package var arguments: String {
    let parts = [node.map { "node \($0)" }, kind.map { "kind \($0.rawValue)" }, text.map { "text \($0)" }]
    return self == .all ? "off" : parts.compactMap(\.self).joined(separator: " ")
  }

  /// What the filter lets through, such as `lost messages at n2 that contain "vote"`.
  var summary: String {
    let noun = Self.kinds.first { $0.kind == kind }?.name ?? "events"
    return noun + (node.map { " at \($0)" } ?? "")
      + (text.map { " that contain \(quotedForMessage($0))" } ?? "")
  }

  /// Returns a function that tests the event at a trace index, leaving the slow criteria for last.
  func predicate(in world: any WorldView, _ wording: EventWording) -> (Int) -> Bool {
    let id = node.flatMap(world.roster.id(named:))
    let needle = text?.lowercased()
    return { index in
      if let kind, world.traceKind(index) != kind { return false }
      if let id, !Self.isAbout(id, world.traceEvent(index), in: world) { return false }
      return needle.map { wording.searchableText(of: world.traceView(index)).contains($0) } ?? true
    }
  }

  private static func isAbout(_ id: NodeID, _ event: TraceEvent, in world: any WorldView) -> Bool {
    // A lost message belongs to neither end in particular.
    guard event.kind == .command else { return event.node == id || event.kind == .lost && event.peer == id }
    return switch world.traceView(event.index).command {
    case .call(let sender, _): sender == id
    case .fault(let fault): fault.endpoints.contains(id)
    default: false
    }
  }
}
