import Engine
import Figures
import Sessions
import Stage

/// Plays a run at the automatic speed: slowly while there's something to follow, and quickly in between.
///
/// It looks ahead on a copy of the run, so that a message that takes a millisecond can't slip between two
/// frames. The speed gives away what's happening anywhere in the system, so it's not for a node's view.
package struct Pacer: Sendable {
  /// What the caller knows about the run that it's playing.
  package struct Plan: Equatable, Sendable {
    /// How long the run is expected to be, in simulated time, or nil if it's open-ended.
    package var length: Duration?
    /// The time at which playback stops, or nil if it doesn't.
    package var end: Instant?
    /// What the lesson's page is about, which can change the diagram.
    var picture: PictureChoice?

    package init(length: Duration?, end: Instant?, picture: PictureChoice?) {
      self.length = length
      self.end = end
      self.picture = picture
    }
  }

  /// A stretch of the run that has to play slowly.
  private struct Cue {
    let period: Range<Instant>
    let rate: Double
    /// The value of `playingTime` at which the cue has done its job, even if its period isn't over.
    var deadline: Duration?
  }

  /// The most instants to examine in a second of playback. Nobody follows single messages in a busier run.
  private static let maxStopsPerSecond = 2_000.0
  /// The most events that one look ahead simulates.
  private static let maxLookaheadEvents = 10_000

  /// How often the screen redraws a playing run's captions, in wall-clock time.
  private static let captionInterval: Duration = .milliseconds(95)

  private let plan: Plan
  private let generation: Int
  private let tempo: Tempo
  private let start: Instant

  /// The simulated time that the last frame covered. The run may have stopped anywhere in it, at a pause.
  private var lastFrame: ClosedRange<Instant>
  /// The fraction of a microsecond that the last frame had left over.
  private var remainder = 0.0
  /// The wall-clock time that has been played, and its value at the latest news.
  private var playingTime = Duration.zero
  private var newsTime = Duration.zero

  /// The `playingTime` and the length of the trace when the diagram was last built.
  private var lastLook: (time: Duration, traceCount: Int)?

  private var cues: [Cue] = []
  private var memory = ViewerMemory()
  private var messageCaptions = MessageCaptions()
  private var landmarkCount: Int
  /// The index of the first message that hasn't been considered yet.
  private var nextMessageIndex: UInt32 = 0
  /// The length of the trace when it was last searched for losses.
  private var seenRecordCount = 0

  package init(_ session: Session, plan: Plan) {
    self.plan = plan
    generation = session.generation
    tempo = Tempo(of: session.world, length: plan.length)
    start = session.now
    lastFrame = start...start
    landmarkCount = session.world.landmarkCount
  }

  /// Returns whether the run is where this pacer left it. After a command or a seek, it takes a new pacer, to
  /// which everything is news again.
  package func canContinue(_ session: Session, plan: Plan) -> Bool {
    plan == self.plan && session.generation == generation && lastFrame.contains(session.now)
  }

  /// Returns the simulated time to play in a frame that lasts `elapsed` on the wall clock.
  package mutating func simulatedTime(for elapsed: Duration, in session: Session) -> Duration {
    var scout = Scout(session, until: plan.end, maxEvents: Self.maxLookaheadEvents)
    let diagram = isLookDue(at: session.world) ? look(at: session.world) : nil
    noticeMessages(in: session.world)
    if let diagram { noticeCaptions(of: diagram, from: scout) }
    var now = session.now
    cues.removeAll { $0.period.upperBound <= now || $0.deadline.map { $0 <= playingTime } == true }

    let frameEnd = playingTime + elapsed
    var stopsLeft = messageCaptions.areAllRoutine ? 0 : Int(elapsed / .seconds(1) * Self.maxStopsPerSecond)
    var lull = session.world.hasInFlightMessages ? nil : scout.nextTime ?? plan.end
    while true {
      let event = stopsLeft > 0 ? scout.nextTime : nil
      let (rate, change) = rate(at: now, lullEnd: lull)
      let reach = Double((frameEnd - playingTime).inMicroseconds) * rate + remainder
      guard let stop = [event, change].compactMap(\.self).min(), Double((stop - now).inMicroseconds) <= reach
      else {
        now = now + .microseconds(Int64(reach))
        remainder = reach - reach.rounded(.down)
        break
      }
      playingTime = min(frameEnd, playingTime + (stop - now) / rate)
      now = stop
      if lull == stop { lull = nil }
      guard stop == event else { continue }
      stopsLeft = scout.advance(to: stop) ? stopsLeft - 1 : 0
      noticeMessages(in: scout.world)
    }
    playingTime = frameEnd
    lastFrame = session.now...now
    return now - session.now
  }

  /// Returns whether this frame needs the diagram, which takes longer to build than a frame does to simulate.
  ///
  /// A run of known length is there to be watched, so it's checked in every frame. An open-ended one is
  /// checked as often as its captions are drawn, and whenever something happens while it's being followed.
  private func isLookDue(at world: any World) -> Bool {
    guard plan.length == nil, let lastLook else { return true }
    let isFollowing = !cues.isEmpty || world.landmarkCount > landmarkCount
    return playingTime - lastLook.time >= Self.captionInterval
      || isFollowing && world.traceCount != lastLook.traceCount
  }

  private mutating func look(at world: any World) -> Diagram? {
    let diagram = world.declaredDiagram(picture: plan.picture)
    messageCaptions = diagram?.messages ?? MessageCaptions()
    lastLook = (playingTime, world.traceCount)
    return diagram
  }

  /// Returns the ratio of simulated time to wall-clock time, and when it changes even if nothing happens.
  ///
  /// - Parameter lullEnd: The time of the next event, if the network is empty until then.
  private func rate(at now: Instant, lullEnd: Instant?) -> (rate: Double, until: Instant?) {
    let idleRate = tempo.idleRate(sinceNews: playingTime - newsTime, lull: lullEnd.map { $0 - now })
    let active = cues.filter { $0.period.contains(now) }
    let ends = active.map(\.period.upperBound) + [lullEnd].compactMap(\.self)
    return (active.map(\.rate).reduce(idleRate, min), ends.filter { $0 > now }.min())
  }

  private func allowance(at now: Instant) -> Tempo.Allowance {
    tempo.allowance(afterPlaying: now - start, in: playingTime, sinceNews: playingTime - newsTime)
  }

  /// Adds a cue for each new message that's worth following.
  private mutating func noticeMessages(in world: any World) {
    if world.landmarkCount > landmarkCount {
      landmarkCount = world.landmarkCount
      newsTime = playingTime
      memory.expectChange()
      // The command may have released or delayed a message that was already in flight.
      nextMessageIndex = 0
    }
    guard !messageCaptions.areAllRoutine else { return }
    noticeBlockedMessages(in: world)
    guard world.hasInFlightMessages else { return }
    let traffic = Traffic(messages: world.inFlightMessages, captions: messageCaptions)
    let now = world.now
    let newMessages = traffic.isDense ? [] : traffic.messages.filter { $0.index >= nextMessageIndex }
    for message in newMessages {
      nextMessageIndex = max(nextMessageIndex, message.index + 1)
      guard let due = message.due, due > now else { continue }
      let state = traffic.caption(for: message).state
      guard state != .muted else { continue }
      follow(.init(name: message.name.kind, state: state), during: now..<due)
    }
  }

  /// Adds a cue for a message that has just set out for a wall. It's never in flight, but it's drawn so.
  private mutating func noticeBlockedMessages(in world: any World) {
    let now = world.now
    defer { seenRecordCount = world.traceCount }
    guard !world.losses(since: now, inLast: world.traceCount - seenRecordCount).isEmpty,
      let arrival = BlockedMessage.all(in: world, captions: messageCaptions).map(\.arrival).max(),
      arrival > now
    else { return }
    follow(.init(name: "blocked", state: .bad), during: now..<arrival)
  }

  private mutating func follow(_ kind: ViewerMemory.MessageKind, during period: Range<Instant>) {
    let interest = memory.notice(kind, inFlight: period, allowance(at: period.lowerBound))
    if interest.isNews { newsTime = playingTime }
    if let rate = interest.rate { cues.append(Cue(period: period, rate: rate)) }
  }

  /// Adds a cue for each new caption that would be gone before it could be read.
  private mutating func noticeCaptions(of diagram: Diagram, from scout: Scout) {
    let now = scout.world.now
    let unread = memory.notice(diagram.captionGists, at: playingTime, allowance(at: now))
    guard !unread.isEmpty else { return }
    newsTime = playingTime
    // Looking ahead would send future inputs to the learner's program, and only a restart can undo that.
    guard !scout.world.hasPrograms else { return }
    let horizon = tempo.idleSpan(in: Tempo.captionTime)
    for end in scout.ends(ofCaptions: unread, within: horizon, picture: plan.picture) where end > now {
      let rate = (end - now) / Tempo.captionTime
      cues.append(Cue(period: now..<end, rate: rate, deadline: playingTime + Tempo.captionTime))
    }
  }
}
