import Engine

@testable import Systems

// Checks that the streaming service's diagram tells the truth.
//
// Each `Fact` has a pattern of words to look for on screen, ignoring punctuation. Its closure compares what
// the diagram `said` (the values of placeholders like `{n}`) with the `evidence` of what really happened.
// The `scripts` drive the model into the states where the rarer statements appear.
//
// These are the main calls between the services. The `monkey` runs chaos experiments, each of which makes
// one service fail for a share of the viewers, called the blast radius.
//
//     viewers ─► api ─┬─► playback ─► edges
//                     ├─► recs ─► profile, ml
//                     └─► auth (for signing keys, which api caches)
//
// `api` is the gateway, and the edges serve the video. `recs` recommends movies: it gets a viewer's history
// from `profile`, and has `ml` rank it.

/// How far back to look for the cause of something that the diagram reports.
private let recentPast = Duration.seconds(3)

/// How long the services wait for each other.
private enum CallTimeout {
  static let playback = Duration.milliseconds(120)
  static let recs = Duration.milliseconds(80)
  static let shortest = Duration.milliseconds(30)
  static let longest = playback
}

extension StreamingService: Audited {
  static var facts: [Fact] { measurements + diagnoses }

  private static var measurements: [Fact] {
    let isSuccessRate: (WordPattern.Match, Evidence) -> Bool = { said, evidence in
      let plays = evidence.plays
      return plays.isShare(said.counts[0], count: plays.successes.count)
    }
    return [
      Fact("{n} % of movies start", holds: isSuccessRate),
      Fact("{n} % of recent requests succeeded", holds: isSuccessRate),
      Fact("{n} % get personal picks") { said, evidence in
        let plays = evidence.plays
        return plays.isShare(said.count, count: plays.successes.count { $0.description.contains("personal") })
      },
      Fact("{node} {n} streams/s") { said, evidence in
        said.count == evidence.count(.send, "response", from: said.node)
      },
      Fact("sign-in works") { _, evidence in
        evidence.count(.receive, "token", from: api, inLast: recentPast) > 0
      },
      Fact("sign-in fails") { _, evidence in evidence.hasFailedSignIn },
      Fact("{node} drops {n} %") { said, evidence in
        let start: Instant = evidence.experimentStart ?? .zero
        let end: Instant = start + (evidence.global("outage").time ?? .zero)
        let gracePeriod = Duration.seconds(1)
        return evidence.experimentTarget == evidence.world.roster.name(said.node)
          && evidence.global("blast_radius") == .int(said.count) && evidence.now < end + gracePeriod
      },
      Fact("hypothesis refuted") { _, evidence in (evidence.global("failed").int ?? 0) > 0 },
    ]
  }

  private static var diagnoses: [Fact] {
    [
      Fact("no answer from the gateway") { _, evidence in evidence.plays.replies.contains(nil) },
      Fact("had no keys") { _, evidence in
        evidence.count(.receive, "keys", from: auth) == 0 || evidence.hasRestarted(api)
      },
      Fact("cached keys expired") { _, evidence in
        let keyTTL = Duration.seconds(6)
        let refreshInterval = Duration.seconds(1)
        let refreshCount = evidence.count(.receive, "keys", from: auth, inLast: keyTTL)
        // A healthy api gets six refreshes in a key's lifetime, so this means fewer than three.
        let missedMostRefreshes = refreshInterval * refreshCount < keyTTL / 2
        if missedMostRefreshes { return true }
        // The viewers in an experiment on auth use a separate copy of the keys, which isn't refreshed. It may
        // already be one interval old when the experiment starts.
        guard let start = evidence.experimentStart, evidence.experimentTarget == "auth" else { return false }
        return evidence.now - start >= keyTTL - refreshInterval
      },
      Fact("hidden dependency in the fallback") { _, evidence in
        evidence.hasUnansweredCall(from: api, to: profile)
      },
      Fact("fallback when recs fails") { _, evidence in evidence.hasUnansweredCall(from: api, to: recs) },
      Fact("{node} calls time out") { said, evidence in
        let callee = said.node
        if callee == auth { return evidence.hasFailedSignIn }
        let caller = usualCaller(of: callee)
        // A caller that was frozen times out even if the response was sent promptly.
        return evidence.hasUnansweredCall(from: caller, to: callee, within: timeout(forCallsTo: callee))
          || evidence.hasTimedOutAfterResuming(caller)
      },
      Fact("no movie starts without playback") { _, evidence in
        evidence.hasUnansweredCall(from: api, to: playback)
      },
      Fact("every retry went to the same edge") { _, evidence in
        evidence.global("address") == .text("cached")
          && edges.contains { evidence.hasUnansweredCall(from: playback, to: $0) }
      },
      Fact("none of the edges answered") { _, evidence in
        edges.allSatisfy { evidence.hasUnansweredCall(from: playback, to: $0) }
      },
      Fact("viewers get popular movies") { _, evidence in evidence.hasUnansweredCall(from: api, to: recs) },
      Fact("viewers get their history unranked") { _, evidence in
        evidence.hasUnansweredCall(from: recs, to: ml)
      },
      Fact("only signed-in viewers can watch") { _, evidence in evidence.hasFailedSignIn },
      Fact("viewers fail over from {node}") { said, evidence in
        let reach = evidence.reach(of: playback)
        return !reach.contains(said.node) && edges.contains(where: reach.contains)
      },
    ]
  }

  private static func usualCaller(of service: NodeID) -> NodeID {
    if edges.contains(service) { return playback }
    return service == profile || service == ml ? recs : api
  }

  private static func timeout(forCallsTo service: NodeID) -> Duration {
    switch service {
    case playback: CallTimeout.playback
    case recs: CallTimeout.recs
    default: CallTimeout.shortest
    }
  }

  static var scripts: [[String]] {
    [
      ["crash api", "wait 20s"],
      ["wait 1s", "crash auth", "crash api", "restart api", "wait 2s"],
      ["set stale_keys expire", "wait 1s", "crash auth", "wait 4s", "wait 4s", "restart auth", "wait 3s"],
      ["set address cached", "wait 1s", "crash edge2", "wait 1s", "crash recs", "wait 1s"],
      ["wait 1s", "crash edge1", "crash edge2", "wait 1s", "crash edge3", "wait 1s"],
      ["set blast_radius 50", "set target ml", "wait 2s", "wait 4s"],
      ["set fallback remote", "set blast_radius 20", "set target profile", "wait 1500ms", "wait 3s"],
      ["wait 1s", "crash viewers", "crash api", "wait 5s", "restart viewers", "wait 100ms", "wait 400ms"],
    ]
  }
}

extension Evidence {
  /// The viewers' recent attempts to start a movie. A reply is nil if the attempt timed out.
  fileprivate var plays: VisitLog { VisitLog(of: "viewers", timeout: .milliseconds(300), self) }

  /// The name of the service that the monkey is testing.
  fileprivate var experimentTarget: String { field("tests", of: StreamingService.monkey).description }

  fileprivate var experimentStart: Instant? {
    guard let elapsed = rows("experiments").last?["begin"]?.time else { return nil }
    return Instant.zero + elapsed
  }

  /// Counts the recent sends or receives of one kind of message.
  fileprivate func count(
    _ event: TraceEntry.Kind, _ kind: String, from sender: NodeID, inLast span: Duration = .seconds(1)
  ) -> Int {
    traceEvents(inLast: span).count {
      $0.kind == event && $0.message?.kind == kind && $0.message?.from == sender
    }
  }

  fileprivate func hasRestarted(_ node: NodeID) -> Bool {
    traceEvents(inLast: recentPast).contains { $0.kind == .boot && $0.node == node }
  }

  fileprivate func hasTimedOutAfterResuming(_ node: NodeID) -> Bool {
    let window = Duration.seconds(2)
    // `since` is when the node entered its current condition, such as running again after a freeze.
    let hasJustResumed = now - world.node(node).since <= window
    return hasJustResumed && hasFired("timeout", on: node, inLast: window)
  }

  fileprivate var hasFailedSignIn: Bool {
    hasFired("signInTimeout", on: StreamingService.viewers, inLast: recentPast)
  }

  private func hasFired(_ timer: String, on node: NodeID, inLast span: Duration) -> Bool {
    traceEvents(inLast: span).contains { event in
      event.kind == .timer && event.node == node && world.traceView(event.index).content == .timer(timer)
    }
  }

  /// Returns whether a recent call has had no reply within `limit`.
  fileprivate func hasUnansweredCall(
    from caller: NodeID, to callee: NodeID, within limit: Duration = CallTimeout.longest
  ) -> Bool {
    var unanswered: [(id: Value?, sent: Instant)] = []
    for event in traceEvents(inLast: recentPast) where event.node == caller && event.peer == callee {
      // A call and its reply have the same first field.
      let id = world.traceView(event.index).payload?.parts.first?.value
      if event.kind == .send { unanswered.append((id, event.time)) }
      if event.kind == .receive {
        unanswered.removeAll { call in call.id == id && event.time - call.sent < limit }
      }
    }
    // Ignore the calls that are too new to have timed out.
    return unanswered.contains { call in now - call.sent >= CallTimeout.shortest }
  }
}
