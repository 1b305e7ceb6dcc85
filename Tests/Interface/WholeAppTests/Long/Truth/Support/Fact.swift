import Engine

/// Something that a diagram can say, with an independent way to tell whether it's true.
struct Fact {
  /// How a headline's number behaves over time.
  enum Kind {
    /// It describes the present, so a rate, share or duration can't look healthy during a total outage.
    case live
    /// It counts from the start of the run, so it never goes down.
    case total
    /// It's a setting or a fact about the past, which stays true during an outage.
    case lasting
  }

  let wording: WordPattern
  let kind: Kind
  let holds: (WordPattern.Match, Evidence) -> Bool

  /// - Parameters:
  ///   - pattern: The words to look for. See `WordPattern`.
  ///   - holds: Whether those words are true. It must not repeat the diagram's own calculation.
  init(_ pattern: String, _ kind: Kind = .live, holds: @escaping (WordPattern.Match, Evidence) -> Bool) {
    wording = WordPattern(pattern)
    self.kind = kind
    self.holds = holds
  }

  /// Creates a fact that holds if its first number is the one that `count` returns.
  init(_ pattern: String, _ kind: Kind = .live, equals count: @escaping (Evidence) -> Int) {
    self.init(pattern, kind) { $0.counts[0] == count($1) }
  }

  /// The facts that mean the same in every system.
  static var universal: [Fact] {
    [
      Fact("{node} is down") { $1.condition(of: $0.nodes[0]) == .down },
      Fact("{node} is frozen") { $1.condition(of: $0.nodes[0]) == .frozen },
      Fact("{n} acknowledged write|writes lost", equals: { $0.rows("lost_acked").count }),
      Fact("{n} stale read|reads", equals: { $0.rows("stale_reads").count }),
    ]
  }
}

/// A system whose diagram's statements can be checked. Every system in the catalog has to conform.
protocol Audited: System {
  /// A fact for each headline, and for each detail, card line and remark that could be false.
  static var facts: [Fact] { get }

  /// Scripts that lead to the states that the standard disturbances miss. See `Disturbance`.
  static var scripts: [[String]] { get }
}

extension Audited {
  static var scripts: [[String]] { [] }
}

/// A world whose system is `Audited`.
protocol AuditedWorld {
  var facts: [Fact] { get }
  var scripts: [[String]] { get }
}

extension Simulation: AuditedWorld where S: Audited {
  var facts: [Fact] { S.facts }
  var scripts: [[String]] { S.scripts }
}
