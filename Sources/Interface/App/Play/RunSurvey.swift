import Engine
import Lessons
import Panels
import Sessions

/// Looks through a page's run as the learner starts to watch it, so that one layout can serve for all of it.
enum RunSurvey {
  /// How many moments to look at, apart from the start and the pauses.
  private static let sampleCount = 4

  /// The most events to simulate. A busier run is judged by its beginning, so that it starts promptly.
  private static let maxEvents = 5_000

  /// Decides whether the text makes way for the picture, if that matters and hasn't been decided yet.
  static func refresh(_ play: inout PlayScreen) {
    guard play.workspace.runNeedsTallPicture == nil, !play.workspace.isReading, play.hasScreen,
      ScreenLayout.isCompact(play.size), !play.controller.isReplay, !play.takesMoves,
      let lesson = play.lesson, let end = lesson.runEnd
    else { return }
    play.workspace.runNeedsTallPicture = needsTallPicture(from: lesson.page.runStart, to: end, in: play)
  }

  private static func needsTallPicture(from start: Instant, to end: Instant, in original: PlayScreen) -> Bool
  {
    var play = original
    play.controller.playback.pause()
    if play.session.now > start { play.controller.session.seek(to: start) }
    let interval = max(.milliseconds(1), (end - start) / sampleCount)
    let lastEvent = play.world.eventCount + maxEvents

    while !play.context.needsTallPicture {
      let (now, eventCount) = (play.session.now, play.world.eventCount)
      guard now < end, eventCount < lastEvent else { return false }
      _ = play.controller.advance(by: interval, maxEvents: lastEvent - eventCount)
      // The run may have been canceled, or have hit the lesson's limit.
      guard play.session.now > now || play.world.eventCount > eventCount else { return false }
    }
    return true
  }
}
