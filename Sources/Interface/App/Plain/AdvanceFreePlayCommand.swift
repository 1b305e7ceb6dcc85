import Engine
import Figures
import Sessions

/// Runs free play's clock in plain mode, until the learner's request ends or something notable happens.
///
/// Under background traffic, a response is no news, as it is in a lesson. What counts is a scripted fault, a
/// violation, a new epoch, or a headline that turns bad or recovers.
struct AdvanceFreePlayCommand: UserCommand {
  /// The time between two looks at the run, in wall-clock time at the system's usual speed. Events that are
  /// closer than this are reported together.
  private static let sliceTime = Duration.milliseconds(200)

  /// What has to change for the clock to stop.
  private struct Milestones: Equatable {
    let markerCount: Int
    let badHeadlines: [Headline.ID]

    /// Fails in a node's view, where stopping would reveal that something happened elsewhere.
    init?(_ play: PlayScreen) {
      guard play.controller.audience == .everyone else { return nil }
      let now = play.session.now
      markerCount = play.session.markers.all.count { marker in
        if case .operation = marker.kind { false } else { marker.instant <= now }
      }
      badHeadlines = play.world.declaredDiagram()?.headlines.filter { $0.state == .bad }.map(\.id) ?? []
    }
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let isWaiting = play.awaitedRequest != nil
    let span = isWaiting ? PlayUntilNotableEventCommand.maxWait : PlayUntilNotableEventCommand.maxSpan
    let end = play.session.now + span
    let slice = play.world.playground.simulatedTime(in: Self.sliceTime)
    let eventLimit = play.world.eventCount + play.controller.maxEventsPerLine
    let milestones = Milestones(play)
    // Plain mode never replaces a run by itself, so the clock mustn't wait for that.
    play.controller.isTouched = true
    while play.controller.isPlaying {
      play.advance(by: min(slice, end - play.session.now), maxEvents: play.controller.eventBudget)
      guard play.controller.isPlaying else { break }
      let isNotable = play.lastOutcome != nil || !isWaiting && Milestones(play) != milestones
      if isNotable || play.session.now >= end || play.world.eventCount >= eventLimit {
        return play.controller.pause(with: play.lastOutcome ?? .stoppedInPlainMode(at: play.visibleWorld.now))
      }
    }
    // An experiment that has run its course would only repeat its prediction.
    guard case .status = play.lastOutcome, play.session.nextTime == nil, !isWaiting else { return nil }
    return .stalled("Nothing else is scheduled, so the clock waits for a move.")
  }
}

extension RunController {
  /// The most events that one line of free play simulates, since plain mode has no key to interrupt it.
  var maxEventsPerLine: Int { 10 * eventBudget }
}
