import Engine
import Panels
import Sessions
import Stories

/// Keeps the reader's place in a run's story, and the explanation that they've asked for.
struct StoryController: Sendable {
  /// How long the reruns go before their table is shown unfinished. Quick ones would only make it flicker.
  private static let publishDelay = Duration.seconds(1)

  private(set) var state = StoryTabState()
  /// Whether the learner has asked for the story of a lesson's page.
  var isRequested = false
  /// The breaches that have already paused the run.
  var announcedBreaches: [StoryEntry] = []
  /// What was on the screen when the explanation opened.
  var coveredView: Workspace.OpenPanels?

  /// The reruns.
  private var job: Job<Explanation>?
  private(set) var askedAt = Instant.zero
  private var generation = 0
  private var audience = Audience.everyone

  var isWorking: Bool { job != nil }

  /// Brings a screen's story to its playhead, and lets go of whatever the reader has left behind.
  static func refresh(_ play: inout PlayScreen) {
    play.controller.updateStory(isWanted: StoryAccess(play).isWanted)
    let controller = play.controller
    let hadExplanation = play.storyController.state.explanation != nil
    let hasChanged = play.storyController.follow(
      controller.session, for: controller.audience, toldBy: controller.storyTracker)
    let state = play.storyController.state
    if hasChanged || controller.isPlaying && state.bookmark == nil && state.explanation == nil {
      play.workspace.storyCursor = nil
    }
    if hasChanged { play.workspace.chosenRequest = nil }
    if hadExplanation, state.explanation == nil { uncoverView(in: &play) }
    if let tracker = controller.storyTracker, play.showsEpisodes {
      play.storyController.state.cache.update(
        with: controller.session, toldBy: tracker, isPlaying: controller.isPlaying)
    } else {
      play.storyController.state.cache = EpisodeCache()
    }
  }

  /// Starts telling the story, even in a lesson.
  static func request(in play: inout PlayScreen) {
    play.storyController.isRequested = true
    refresh(&play)
  }

  /// Brings back the view and the controls that an explanation covered.
  static func uncoverView(in play: inout PlayScreen) {
    guard let view = play.storyController.coveredView.take(), play.workspace.stage == .story else { return }
    play.workspace.openPanels = view
  }

  /// Gives a moment to the most urgent of what the story is waiting for, so that keys still get their turn.
  static func awaitJobs(in play: inout PlayScreen) {
    let wait = Duration.milliseconds(25)
    if play.storyController.isWorking {
      play.storyController.collectExplanation(within: wait)
    } else if play.controller.isStoryBehind {
      let deadline = ContinuousClock.now + wait
      while play.controller.isStoryBehind, .now < deadline { play.controller.updateStory(isWanted: true) }
    } else if LinearizabilityCheck.isDue(in: play) {
      LinearizabilityCheck.poll(&play, after: nil, waiting: wait)
    } else if !play.isLoadingPanels {
      play.activePreload?.rest(for: play.controller.isPlaying ? wait / 5 : wait)
    }
  }

  /// Forgets whatever the run has left behind. Returns whether it's another run now, or has another audience.
  mutating func follow(_ session: Session, for audience: Audience, toldBy tracker: StoryTracker?) -> Bool {
    let hasChanged = generation != session.generation || self.audience != audience || tracker == nil
    if generation != session.generation {
      announcedBreaches.removeAll { tracker?.entries.contains($0) != true }
    }
    generation = session.generation
    self.audience = audience
    if hasChanged || session.now > askedAt { closeExplanation() }
    if hasChanged || state.bookmark?.isReached(in: session.world) == true { state.bookmark = nil }
    collectExplanation(within: .zero)
    return hasChanged
  }

  mutating func addBookmark(_ run: VisibleRun, at world: any World) { state.addBookmark(run, at: world) }

  /// Opens the part of an explanation that takes no reruns, and so names no safeguard.
  mutating func open(_ explanation: Explanation, askedAt time: Instant, offering request: RequestChoice?) {
    state.explanation = explanation
    state.failedRequest = request
    state.progress = .withheld
    askedAt = time
  }

  /// Completes the open explanation in the background. That goes on for as long as it stays open.
  mutating func startReruns() {
    guard let explanation = state.explanation else { return }
    state.progress = .working
    job = Job(publishing: { _, publish in
      let start = ContinuousClock.now
      return explanation.completed {
        if $0.awaitsDistantReruns || .now - start >= Self.publishDelay { publish($0) }
      }
    })
  }

  mutating func collectExplanation(within timeout: Duration) {
    let output = job?.output(within: timeout)
    if let latest = output ?? job?.partialOutput { state.explanation = latest }
    guard output != nil else { return }
    job = nil
    state.progress = .finished
  }

  mutating func closeExplanation() {
    job = nil
    if state.explanation != nil { state.explanation = nil }
  }
}
