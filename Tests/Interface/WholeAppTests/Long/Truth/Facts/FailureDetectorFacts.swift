import Engine

@testable import Systems

extension FailureDetector: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} false positive|positives", .total) { said, evidence in
        said.counts[0] == evidence.suspicions.count { !evidence.wasDown($0.node, at: $0.time) }
      },
      Fact("only {node}") { said, evidence in
        let wrong = evidence.suspicions.filter { !evidence.wasDown($0.node, at: $0.time) }
        return Set(wrong.map(\.node)) == [said.nodes[0]]
      },
      Fact("{time} timeout", .lasting) { $0.times[0].isRounded(from: $1.global("timeout").time ?? .zero) },
      Fact("{n} is the phi threshold", .lasting, equals: { $0.global("threshold").int ?? 0 }),
      Fact("{time} detection time", .lasting) { said, evidence in
        let crash = evidence.crashes.last { $0.node != NodeID(0) }
        return crash.map { evidence.wasDetected($0, after: said.times[0]) } ?? false
      },
      Fact("{node} crash detected in {time}") { said, evidence in
        let crash = evidence.crashes.last { $0.node == said.nodes[0] }
        return crash.map { evidence.wasDetected($0, after: said.times[0]) } ?? false
      },
      Fact("{node} alive") { $1.condition(of: $0.nodes[0]) != .down },
      Fact("{node} suspected but it's alive") { said, evidence in
        evidence.condition(of: said.nodes[0]) != .down
          && evidence.field("suspects", of: NodeID(0)).list.contains(
            .text(evidence.world.roster.name(said.nodes[0])))
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["freeze n2 for 2s", "wait 3s", "crash monitor wipe", "restart monitor", "wait 1s"],
      ["clock monitor -5s", "wait 2s", "crash n1", "wait 2s"],
      ["clock monitor +5s", "freeze n1", "wait 2s", "crash n1", "wait 2s"],
      [
        "wait 1s", "crash n1", "wait 2s", "crash n2", "wait 100ms", "wait 2s", "crash monitor",
        "restart monitor", "wait 2s",
      ],
    ]
  }
}

extension Evidence {
  fileprivate typealias Event = (node: NodeID, time: Instant)

  /// Each time that the monitor noted a suspicion.
  fileprivate var suspicions: [Event] {
    trace(.note).compactMap { record in
      guard case .note(let note) = record.content, note.parts.first == .text("suspects "),
        case .value(let suspect) = note.parts[1]
      else { return nil }
      let node = nodes.first { suspect == .node($0) || suspect == .text(world.roster.name($0)) }
      return node.map { ($0, record.time) }
    }
  }

  fileprivate var crashes: [Event] {
    trace(.command).compactMap { if case .crash(let node, _) = $0.fault { (node, $0.time) } else { nil } }
  }

  fileprivate func wasDown(_ node: NodeID, at time: Instant) -> Bool {
    guard let crash = crashes.last(where: { $0.node == node && $0.time < time }) else { return false }
    return !trace(.boot).contains { $0.node == node && (crash.time..<time).contains($0.time) }
  }

  fileprivate func wasDetected(_ crash: Event, after delay: Duration) -> Bool {
    let suspicion = suspicions.first { $0.node == crash.node && $0.time > crash.time }
    return suspicion.map { delay.isRounded(from: $0.time - crash.time) } ?? false
  }
}
