import Views
import Engine
import Wording

extension Play {
  /// The latest events of one node as it counts them, for labels.
  func numberedEvents(of name: String) -> [String] {
    guard let node = roster.id(named: name) else {
      return [unknownName("No node or client named", name, among: roster.names)]
    }
    if let viewpoint, viewpoint != node { return ["\(name) is hidden in this node's view."] }
    let events = (0..<world.traceCount).lazy.map(world.traceEvent).filter { $0.isCounted && $0.node == node }
    let numbered = Array(events.enumerated()).suffix(40)
    guard !numbered.isEmpty else { return ["Nothing has happened on \(name) yet."] }
    return numbered.map { offset, event in
      let line = world.traceLine(event.index)
      return "\(name) \(offset + 1), at \(clock(event.time))s: \(line.sentence)"
    }
  }
}
