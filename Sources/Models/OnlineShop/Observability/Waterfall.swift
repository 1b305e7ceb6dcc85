import Engine

extension Dashboard {
  /// The trace of one sampled request.
  package struct Waterfall: Sendable {
    package enum Kind: String, CaseIterable, Sendable { case failed, slow, normal }

    /// One call, as its caller saw it.
    package struct Bar: Sendable {
      /// Who was called, and for what, such as `cache1 get`.
      package let label: String
      package let depth: Int
      package let offset: Duration
      package let duration: Duration
      /// Such as `miss` or `timeout`. It's empty after an ordinary success.
      package let outcome: String
      package let isFailed: Bool
    }

    package let kind: Kind
    /// Such as `view lamp, customer #12`.
    package let request: String
    package let start: Instant
    /// The user's own call comes first.
    package let bars: [Bar]
  }
}

extension Dashboard.Waterfall {
  private static let slowTime = Duration.milliseconds(250)

  /// Returns the latest few traces of each kind.
  static func selection(from collector: Shop.Collector, roster: Roster) -> [Self] {
    let roots = collector.latestRoots(100).reversed()
    return Kind.allCases.flatMap { kind in
      roots.filter { Self.kind(of: $0.span) == kind }.prefix(4).map { Self(collector.trace(of: $0), roster) }
    }
  }

  private init(_ trace: Shop.RequestTrace, _ roster: Roster) {
    kind = Self.kind(of: trace.root)
    start = trace.root.start
    if case .request(let sent) = trace.root.body {
      request = "\(sent.action), customer #\(sent.customer)"
    } else {
      request = Self.verb(for: trace.root.body)
    }
    bars = trace.hops.map { hop in
      Bar(
        label: "\(roster.name(hop.span.target)) \(Self.verb(for: hop.span.body))", depth: hop.depth,
        offset: hop.offset, duration: hop.span.duration, outcome: Self.outcome(of: hop.span),
        isFailed: hop.span.answer.failure != nil)
    }
  }

  private static func kind(of root: Shop.Span) -> Kind {
    root.answer.failure != nil ? .failed : root.duration > slowTime ? .slow : .normal
  }

  private static func verb(for body: Shop.Body) -> String {
    switch body {
    case .request: "request"
    case .get, .recheck: "get"
    default: String(String(describing: body).prefix { $0.isLetter })
    }
  }

  private static func outcome(of span: Shop.Span) -> String {
    switch (span.body, span.answer) {
    case (_, .failed(let failure)): failure.rawValue
    case (.get, .price), (.recheck, .price): "hit"
    case (.get, _), (.recheck, _): "miss"
    default: ""
    }
  }
}
