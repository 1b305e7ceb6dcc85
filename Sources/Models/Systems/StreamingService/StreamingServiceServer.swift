import Engine

extension StreamingService {
  /// A service, the viewers or the monkey.
  ///
  /// Twenty `viewers` per second ask the gateway, `api`, for a movie. It checks each one's token with the
  /// keys that it fetches from `auth` every second, gets recommendations from `recs`, and has `playback`
  /// start the stream on one of three edge servers. `recs` reads the viewer's history from `profile`, and has
  /// `ml` rank it. Two more people per second sign in, which takes a call to `auth`.
  ///
  /// The services and the viewers are in `StreamingServiceRoles.swift`, and the monkey is in
  /// `ChaosExperiment.swift`.
  struct Server: Sampler {
    typealias Request = Never

    /// Unless noted otherwise, an `Int` is a viewer's number.
    enum Message: NamedKinds, CallTagged {
      case request(Int, tag: Tag?), response(Int, picks: Picks?), failure(Int, Failure)
      case signIn(Int, tag: Tag?), token(Int)
      case fetchKeys, keys
      /// Requests a report, and tells the viewers which fault to inject from now on. The number identifies
      /// the experiment, and is 0 between experiments.
      case probe(Int, without: NodeID?, percent: Int)
      /// The outcomes for the experiment's viewers since the previous report.
      case report(Int, started: Int, failed: Int)

      /// Sign-ins are numbered apart from viewers, so their IDs are negative.
      var callTag: CallTag? {
        switch self {
        case .request(let viewer, _): .call(viewer)
        case .response(let viewer, _): .answer(viewer)
        case .failure(let viewer, let failure): .answer(viewer, failure: failure.summary)
        case .signIn(let number, _): .call(-number)
        case .token(let number): .answer(-number)
        case .fetchKeys, .keys, .probe, .report: nil
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case viewer, timeout(Int), signInTimeout(Int), refresh, probe
    }

    var settings: StreamingService
    var service: Service?
    var audience: Audience?
    var monkey: Monkey?

    var disk: Schedule { monkey?.schedule ?? Schedule() }

    mutating func start(_ io: inout Effects<Self>) {
      if io.id == api {
        if service == nil { io.note("stays idle: the service needs all of its default nodes") }
        service?.fetchKeys(&io)
      }
      audience?.start(&io)
      monkey?.start(settings, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .viewer: audience?.admitViewer(&io)
      case .timeout(let number):
        service?.handleTimeout(number, settings, &io)
        audience?.receive(.failure(number, .gatewaySilent), &io)
      case .signInTimeout(let number): audience?.finishSignIn(number, succeeded: false, &io)
      case .refresh: service?.fetchKeys(&io)
      case .probe: monkey?.tick(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      service?.receive(message, from: sender, settings, &io)
      audience?.receive(message, &io)
      if case .report(let number, let started, let failed) = message {
        monkey?.evaluateReport(number, started: started, failed: failed, settings, &io)
      }
    }

    // MARK: For the statistics

    var sampleCount: Int { audience?.plays.outcomes.count ?? 0 }

    mutating func inheritStatistics(from previous: Server) {
      if let previousAudience = previous.audience { audience?.inheritStatistics(from: previousAudience) }
      if let previousMonkey = previous.monkey { monkey?.inheritStatistics(from: previousMonkey) }
    }
  }

  /// The recommendations that a viewer gets, from best to worst.
  enum Picks: Sendable { case personal, unranked, popular }

  /// Why a movie didn't start.
  enum Failure: Sendable {
    case gatewaySilent, noKeys, expiredKeys, fallbackSilent, playbackSilent, edgeSilent, allEdgesSilent

    fileprivate var summary: String {
      switch self {
      case .noKeys: "no keys to check the token with"
      case .expiredKeys: "the keys from auth have expired"
      case .gatewaySilent, .fallbackSilent, .playbackSilent, .edgeSilent, .allEdgesSilent: "a call timed out"
      }
    }
  }

  /// The tag on a request in the experimental group, which makes `victim` ignore it.
  struct Tag: Equatable, Sendable {
    let experiment: Int
    let victim: NodeID
  }
}
