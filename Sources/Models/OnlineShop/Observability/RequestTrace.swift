import Engine

extension Shop {
  /// The spans of one request, assembled into a tree.
  struct RequestTrace: Sendable {
    /// A span, and its place in the tree.
    struct Hop: Sendable {
      let span: Span
      let caller: NodeID
      /// 0 for the user's own call.
      let depth: Int
      /// How long after the start of the trace it began.
      let offset: Duration
      /// The part of its duration that its children don't account for: the network, queues and its own work.
      let selfTime: Duration
    }

    /// Each span is followed by its descendants, in the order in which they started.
    private(set) var hops: [Hop] = []

    /// Assembles a trace. A server that crashes loses its unfinished spans, and so everything below them.
    ///
    /// - Parameter exported: Returns some of a node's spans, including all that belong to this trace.
    init(root: Span, caller: NodeID, exported: (NodeID) -> [Span]) {
      add(root, caller: caller, depth: 0, offset: .zero, exported)
    }

    var root: Span { hops[0].span }

    /// The span with the most time of its own.
    var slowestHop: Hop { hops.max { $0.selfTime < $1.selfTime } ?? hops[0] }

    private mutating func add(
      _ span: Span, caller: NodeID, depth: Int, offset: Duration, _ exported: (NodeID) -> [Span]
    ) {
      let children = exported(span.target).filter { $0.traceID == span.traceID && $0.parentID == span.id }
        .sorted { $0.id < $1.id }
      let waiting = children.reduce(Duration.zero) { $0 + $1.duration }
      let selfTime = max(.zero, span.duration - waiting)
      hops.append(Hop(span: span, caller: caller, depth: depth, offset: offset, selfTime: selfTime))
      for child in children {
        // The two starts come from different clocks, so skew could put a child outside its parent.
        let delay = max(.zero, min(child.start - span.start, span.duration))
        add(child, caller: span.target, depth: depth + 1, offset: offset + delay, exported)
      }
    }
  }
}
