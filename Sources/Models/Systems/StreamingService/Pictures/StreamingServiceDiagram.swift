import Engine
import Figures

extension StreamingService: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// For a page on which the learner has to find the fault.
    case investigation
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    guard let audience = run.audience else { return Diagram(Flow(listing: run.roster)) }
    let moment = Moment(
      run: run, audience: audience, traffic: RecentTraffic(run),
      isInvestigation: options.contains(.investigation))
    return Diagram(headlines: moment.headlines, moment.flow, messages: .unlabeled)
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<StreamingService>
    let audience: Audience
    let traffic: RecentTraffic

    /// Whether the causes of failures are for the monkey's experiments to discover.
    let isInvestigation: Bool

    private var experiment: Experiment? { run.experiments.last }
    private var isSampling: Bool { run.isSampling(viewers) }

    /// Whether the last sign-in worked, or nil if nobody has tried lately.
    private var canSignIn: Bool? {
      isSampling ? audience.signIns.outcomes.lastOutcome(at: run.monotonicTime(at: viewers)) : nil
    }

    /// Each service with the one that normally calls it.
    private static let calls =
      [(api, recs), (api, auth), (api, playback), (recs, profile), (recs, ml)] + edges.map { (playback, $0) }

    var headlines: [Headline] {
      let share = audience.personalized.recentSuccess
      let picks = Headline(
        .share(share), "get personal picks", state: share.whole < 100 ? .waiting : .normal, knownTo: viewers)
      return [audience.plays.outcomes.successHeadline("of movies start", knownTo: viewers), picks]
        .map { run.current($0, measuredBy: [viewers]) }
    }

    var flow: Flow {
      // `recs` and `playback` take the outer places, next to the nodes that they call.
      let services = [
        station(recs, Caption("recommendations", or: "recommends", "picks")),
        station(auth, Caption("authentication", or: "sign-in")),
        station(playback, Caption("starts streams", or: "streams")),
      ]
      let backends = [
        station(profile, Caption("user profiles", or: "history")),
        station(ml, Caption("ranking models", or: "ranking")),
      ]
      let tiers = [
        Flow.Tier([viewersStation, monkeyStation], textWidth: 12),
        Flow.Tier([Flow.Station(Card(api, ["gateway", keysLine]))], textWidth: 9),
        Flow.Tier(services, textWidth: 10),
        Flow.Tier(backends + edges.map(edgeStation), textWidth: 12),
      ]
      var links = ([(viewers, api)] + Self.calls).map { caller, callee in
        Flow.Link(
          caller, callee, rate: traffic.rate(from: caller, to: callee),
          state: state(ofCalls: run.callOutcomes(from: caller, to: callee)))
      }
      if run.system.fallback == .remote {
        let outcomes = run.callOutcomes(from: api, to: profile)
        let state: State =
          if outcomes.isEmpty { .muted } else if outcomes.contains(true) { .waiting } else { .bad }
        let label =
          outcomes.isEmpty
          ? Caption("fallback", state: state)
          : Caption("fallback when recs fails", or: "fallback", state: state)
        links.append(
          Flow.Link(api, profile, rate: traffic.rate(from: api, to: profile), label: label, state: state))
      }
      return Flow(tiers: tiers, links: links, remarks: remark.map { [$0] } ?? [])
    }

    private func state(ofCalls outcomes: [Bool]) -> State {
      let latest = outcomes.suffix(10)
      if !latest.contains(false) { return .normal }
      return latest.contains(true) ? .waiting : .bad
    }

    /// Shows how long the gateway's cached keys will last, unless that's still to be discovered.
    private var keysLine: Card.Line {
      guard run.system.staleKeyPolicy == .expire, !isInvestigation,
        let time = run.latestProcess(at: api)?.service?.keyTime
      else { return "" }
      let share = max(0, 1 - (run.monotonicTime(at: api) - time) / Service.keyTTL)
      // The keys are refreshed every second, so they only run low in an outage.
      let state: State = if share == 0 { .bad } else if share < 0.8 { .waiting } else { .muted }
      return Card.Line("keys", state: state, gauge: .bar(share, state))
    }

    private var viewersStation: Flow.Station {
      let outcomes = audience.plays.outcomes
      let signIn: Card.Line =
        switch canSignIn {
        case true?: Card.Line(Caption("sign-in works", or: "can sign in", "", state: .muted))
        case false?: Card.Line(Caption("sign-in fails", or: "no sign-in", "", state: .bad))
        case nil: ""
        }
      let state: State = isSampling && outcomes.recent.contains(false) ? .bad : .normal
      return Flow.Station(Card(viewers, [outcomes.recentLine(isCurrent: isSampling), signIn], state: state))
    }

    private func edgeStation(_ edge: NodeID) -> Flow.Station {
      let rate = traffic.rate(from: edge, to: playback)
      return station(edge, Caption("\(rate) streams/s", or: "\(rate)/s"))
    }

    /// Returns a service with its job, or the monkey's latest word on it, and how its recent calls went.
    private func station(_ node: NodeID, _ job: Caption) -> Flow.Station {
      let caller = Self.calls.first { $0.1 == node }?.0 ?? api
      // Only sign-ins go to `auth`, and the gateway passes them on without waiting.
      let signIns = isSampling ? Array(audience.signIns.outcomes.recent.suffix(2)) : []
      let outcomes =
        node == auth && run.canSend("signIn", from: viewers, to: api, reply: "token")
        ? signIns : run.callOutcomes(from: caller, to: node)
      let marks = outcomes.suffix(10).map { $0 ? Mark(.muted) : Mark.failed }
      let text = marks.contains(.failed) ? "recent calls timed out" : ""
      var state = state(ofCalls: outcomes)
      var title = Card.Line(job)
      if let experiment, experiment.victim == node, experiment.isActive, !experiment.isCrash,
        run.canSend(from: monkey, to: viewers)
      {
        title = Card.Line("drops \(experiment.percent)%", or: "drops", state: .waiting)
        state = .waiting
      } else if state != .normal {
        title = Card.Line(state == .bad ? "calls time out" : "some timeouts", or: "timeouts", state: state)
      } else if run.experiments.last(where: { $0.victim == node })?.verdict == .passed {
        title = Card.Line("test passed", or: "passed", state: .good)
      }
      let card = Card(node, [title, Card.Line("", gauge: .marks(marks, text: text))], state: state)
      return Flow.Station(card, ownCard: Card(node, [Card.Line(job)]))
    }

    private var monkeyStation: Flow.Station {
      guard let experiment else {
        return Flow.Station(Card(monkey, [Card.Line("no experiment", or: "idle", state: .muted), "", ""]))
      }
      let victim = run.roster.name(experiment.victim)
      let state: State =
        switch experiment.verdict {
        case .running, .unclear: .waiting
        case .passed: .good
        case .refuted: .bad
        }
      let scope = "\(experiment.percent)%"
      let subject = experiment.verdict == .refuted ? "hypothesis" : "experiment"
      let group = Gauge.bar(Double(experiment.percent) / 100, experiment.isActive ? .waiting : .muted)
      let lines = [
        Card.Line(Caption("\(victim), \(scope) of viewers", or: "\(victim) \(scope)", victim, "")),
        Card.Line("\(subject) \(experiment.verdict.rawValue)", or: experiment.verdict.rawValue, state: state),
        Card.Line(Caption("blast radius", or: "blast", "", state: .muted), gauge: group),
      ]
      return Flow.Station(Card(monkey, lines, state: state))
    }

    private var remark: Remark? {
      guard isSampling else { return nil }
      if audience.plays.outcomes.recent.contains(false) {
        return !isInvestigation || experiment?.verdict == .refuted ? audience.lastFailure.map(explain) : nil
      }
      guard run.canSend("request", from: viewers, to: api, reply: "response"),
        run.canSend("request", from: api, to: playback, reply: "response")
      else { return nil }
      func workaround(_ node: NodeID, _ text: String, or brief: String) -> Remark {
        Remark(Caption(text, or: brief, state: .waiting), about: node)
      }
      switch audience.lastPicks {
      case .popular: return workaround(recs, "Viewers get popular movies instead", or: "Popular list")
      case .unranked: return workaround(ml, "Viewers get their history, unranked", or: "Unranked picks")
      case .personal: break
      }
      if canSignIn == false { return workaround(auth, "Only signed-in viewers can watch", or: "No sign-ins") }
      let silentEdges = edges.filter { !run.canSend("request", from: playback, to: $0, reply: "response") }
      guard let edge = silentEdges.first, silentEdges != edges, run.system.addressPolicy == .failover else {
        return nil
      }
      return workaround(edge, "Viewers fail over from \(run.roster.name(edge))", or: "Failing over")
    }

    /// Explains the last error that a viewer got.
    private func explain(_ failure: Failure) -> Remark {
      let (node, text, brief) =
        switch failure {
        case .gatewaySilent: (api, "Viewers got no answer from the gateway", "No answer")
        case .noKeys: (api, "The gateway had no keys to check tokens", "No keys")
        case .expiredKeys: (api, "The gateway's cached keys expired", "Keys expired")
        case .fallbackSilent: (profile, "Hidden dependency in the fallback", "Hidden dependency")
        case .playbackSilent: (playback, "No movie starts without playback", "Needs playback")
        case .edgeSilent: (playback, "Every retry went to the same edge", "No failover")
        case .allEdgesSilent: (playback, "None of the edges answered", "No edge answered")
        }
      return Remark(Caption(text, or: brief, state: .bad), about: node)
    }
  }
}

/// What both the diagram and the story need to know.
extension Simulation<StreamingService> {
  /// Returns whether each call in the last second was answered, oldest first.
  func callOutcomes(from caller: NodeID, to callee: NodeID) -> [Bool] {
    guard condition(of: caller) == .up, let service = latestProcess(at: caller)?.service else {
      return []
    }
    let now = monotonicTime(at: caller)
    return service.recentCalls.filter { $0.callee == callee && now - $0.end <= .seconds(1) }.map(
      \.isAnswered)
  }
}
