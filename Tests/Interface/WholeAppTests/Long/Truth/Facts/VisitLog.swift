import Engine

/// The outcomes of the latest requests from a node that simulates users, according to the trace.
struct VisitLog {
  /// The reply to each of the last 20 requests that ended, oldest first, or nil for one that timed out.
  private(set) var replies: [Payload?] = []

  /// - Parameter timeout: How long the node waits for a reply.
  init(of name: String, timeout: Duration, _ evidence: Evidence) {
    let world = evidence.world
    let node = evidence.nodes(named: name)[0]
    // Go back far enough to see each of those requests start, even if the node was frozen in between.
    let events = (0..<world.traceCount).reversed().lazy.map(world.traceEvent).filter { $0.node == node }
    let first = events.filter { $0.kind == .send && $0.message?.kind == "request" }.dropFirst(40).first
    var waiting: [(number: Value, time: Instant)] = []
    var lastEnd = Instant.zero
    for event in Array(events.prefix { $0.index != first?.index }).reversed() {
      var reply: Payload?
      switch (event.kind, event.message?.kind) {
      case (.boot, _):
        waiting = []
        continue
      case (.send, "request"):
        waiting += world.traceView(event.index).payload.map { [($0.parts[0].value, event.time)] } ?? []
        continue
      case (.receive, "response"), (.receive, "failure"):
        reply = world.traceView(event.index).payload
        guard let index = waiting.firstIndex(where: { $0.number == reply?.parts[0].value }) else { continue }
        waiting.remove(at: index)
      case (.timer, _) where world.traceView(event.index).content == .timer("timeout"):
        if let oldest = waiting.first, event.time - oldest.time >= timeout { waiting.removeFirst() }
      default: continue
      }
      if event.time - lastEnd > .seconds(2) { replies = [] }
      lastEnd = event.time
      replies = (replies + [reply]).suffix(20)
    }
    if evidence.now - lastEnd > .seconds(2) || evidence.condition(of: node) != .up { replies = [] }
  }

  var successes: [Payload] { replies.compactMap(\.self).filter { $0.name == "response" } }

  /// Returns whether there are recent requests, and `count` of them make up this percentage.
  func isShare(_ percent: Int, count: Int) -> Bool {
    !replies.isEmpty && percent == count * 100 / replies.count
  }
}
