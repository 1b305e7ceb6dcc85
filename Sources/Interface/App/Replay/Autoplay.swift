import Engine
import Lessons
import Sessions
import TUI

/// Plays one attempt at a pace for watching: it lingers on each move and failure, and hurries when nothing's
/// happening.
///
/// ```text
/// rewinding the attempt before ──▶ its page ──▶ the attempt ──▶ the answer, and its debrief
/// ```
///
/// Only an export stops for the page. The player shows it beside the picture, or when the viewer pauses.
package struct Autoplay: Sendable {
  /// Who it's playing for.
  package enum Venue: Sendable {
    /// The viewer can pause to read, so the picture moves at once.
    case player
    /// Nobody can pause it, so it waits for everything to be read.
    case export
  }

  private enum Scene {
    /// The attempt before this one runs backward from its end, to where the two differ.
    case rewind(any ReplayedAttempt)
    /// The backdrop is the picture that the card is about, if that isn't the attempt.
    case card(ReferenceCard, CardKind, backdrop: (any ReplayedAttempt)? = nil)
    case attempt
  }

  enum CardKind {
    /// It's from the lesson's page. In an export, it has that page's picture.
    case premise
    /// It was asked about another scene, so it may not be true of the start of this run.
    case question
    /// It's about the end of this run.
    case conclusion
    /// It's about a run that wasn't recorded.
    case unrelated
  }

  // These are all wall-clock times.
  private static let openingHold = Duration.milliseconds(500)
  private static let moveHold = Duration.milliseconds(900)
  private static let failureHold = Duration.milliseconds(1_500)
  private static let viewHold = Duration.seconds(2)
  private static let explanationHold = Duration.seconds(10)
  private static let finalHold = Duration.seconds(3)
  private static let rewindTime = Duration.seconds(1)
  /// The stretches between one stop and the next share this much time, within the limits below.
  private static let playingTime = Duration.seconds(10)
  private static let gapLimits = Duration.milliseconds(600)...Duration.seconds(3)
  /// The most instants to draw in one tick, in search of one that changes the picture.
  private static let maxSkippedInstants = 24

  package private(set) var replayed: any ReplayedAttempt
  private let end: Instant
  private let start: Instant
  private var stops: [Instant] = []
  /// The page's cards, which the player keeps for a pause until the viewer has closed the last one.
  private var pageCards: [Scene] = []
  private var closingCards: [Scene] = []
  /// What's left to show, starting with what's on the screen.
  private var scenes: [Scene] = [.attempt]
  /// How long the scene has been on the screen or, during the attempt, how long ago the last stop was.
  private var sceneTime = Duration.zero
  private var hold = Self.moveHold
  /// Nil in an export, and once the picture has moved.
  private var stillness: Stillness?
  package private(set) var isFinished = false

  /// - Parameters:
  ///   - range: The part to play. The default is everything from the attempt's playhead on.
  ///   - isRetry: Whether the viewer has just seen another attempt with the same premise.
  package init(
    _ replayed: any ReplayedAttempt, in venue: Venue, during range: ClosedRange<Instant>? = nil,
    isRetry: Bool = false
  ) {
    let start = range?.lowerBound ?? replayed.now
    let end = min(range?.upperBound ?? replayed.end, replayed.end)
    self.replayed = replayed
    self.end = end
    self.start = start
    if end == replayed.end { closingCards = replayed.conclusions.map { .card($0, .conclusion) } }
    findStops()
    self.replayed.arrive(at: start)
    self.replayed.rewindInstant()
    scenes += closingCards
    switch venue {
    case .player:
      pageCards = replayed.introCards().map { .card($0.card, .premise) }
      hold = Self.openingHold
      stillness = Stillness()
    case .export:
      let tellsPremise = replayed.premise != nil && !isRetry && start <= replayed.opening
      scenes = replayed.introCards(withPremise: tellsPremise).map(scene) + scenes
      // The premise ends with the goal.
      if !tellsPremise, let goal = replayed.goal { hold = max(hold, readingTime(of: goal)) }
    }
  }

  private func scene(for intro: IntroCard) -> Scene {
    let backdrop = intro.page?.scene.flatMap { (replayed as? ReplayedRun)?.showing($0) }
    let hasPicture = backdrop != nil || intro.page?.showsRun == true
    return .card(intro.card, hasPicture ? .premise : .question, backdrop: backdrop)
  }

  /// Plays one of a sitting's attempts, and any predictions around it whose runs weren't recorded.
  ///
  /// - Parameter earlier: The attempt that has just been played, if this one should carry on from there.
  init(
    _ replayed: any ReplayedAttempt, at index: Int, of recording: LoadedRecording, in venue: Venue,
    after earlier: (any ReplayedAttempt)? = nil
  ) {
    let fork = earlier.flatMap(replayed.forkTime)
    let isRetry = earlier?.premise?.paragraphs == replayed.premise?.paragraphs
    self.init(replayed, in: venue, during: fork.map { $0...replayed.end }, isRetry: isRetry)
    func loneCards(after count: Int) -> [Scene] {
      recording.lonePredictionCards(afterAttempts: count).map { .card($0, .unrelated) }
    }
    let preceding = index == 0 ? loneCards(after: 0) : []
    let following = (venue == .player ? preceding : []) + loneCards(after: index + 1)
    closingCards += following
    scenes = (venue == .export ? preceding : []) + scenes + following
    guard let earlier, fork != nil else { return }
    scenes.insert(.rewind(earlier), at: 0)
    hold = min(hold, Self.moveHold)
  }

  /// Carries on with a longer preview of the same run, or with all of it.
  mutating func extend(to longer: ReplayedRun) {
    let earlier = replayed.conclusions
    updateRun { $0.extend(to: longer) }
    findStops()
    // Only the whole run has a debrief, and if it turns out to be a rerun, it doesn't test a prediction.
    guard longer.conclusions != earlier else { return }
    let opening = scenes.dropLast(closingCards.count)
    closingCards = longer.conclusions.map { .card($0, .conclusion) } + closingCards.dropFirst(earlier.count)
    scenes = opening + closingCards
  }

  private mutating func findStops() {
    stops = replayed.stops.filter { $0 > start && $0 < end }.uniqued() + [end]
  }

  /// The longest that it may take to get from one stop to the next.
  private var maxGap: Duration {
    min(max(Self.playingTime / stops.count, Self.gapLimits.lowerBound), Self.gapLimits.upperBound)
  }

  // MARK: What's on the screen

  /// The attempt before this one, while it's being rewound.
  var rewinding: (any ReplayedAttempt)? { if case .rewind(let earlier) = scenes[0] { earlier } else { nil } }
  var card: ReferenceCard? { if case .card(let card, _, _) = scenes[0] { card } else { nil } }
  var cardKind: CardKind? { if case .card(_, let kind, _) = scenes[0] { kind } else { nil } }
  var backdrop: (any ReplayedAttempt)? { if case .card(_, _, let run) = scenes[0] { run } else { nil } }
  /// Whether a card has the screen to itself, because the picture could contradict it.
  var isCardAlone: Bool { cardKind == .question || cardKind == .unrelated }
  /// Whether there's a page that the viewer hasn't closed, and a pause could show it now.
  var canShowPage: Bool { !pageCards.isEmpty && card == nil && rewinding == nil }
  /// Whether another of the page's cards follows the one on the screen.
  var hasMoreOfPage: Bool {
    if case .card(_, .premise, _)? = scenes[ifPresent: 1] { cardKind == .premise } else { false }
  }
  /// Whether the picture is in motion, as opposed to being held for a look.
  var isMoving: Bool { rewinding != nil || card == nil && hold <= .zero && replayed.now < end }
  /// Whether playback has stopped the clock by itself, for a card, a move, a view or the rest of the run.
  var isHolding: Bool {
    guard rewinding == nil else { return false }
    let ready = (replayed as? ReplayedRun)?.preview?.ready ?? end
    return !isMoving || replayed.isBetweenMoves || isViewDue || replayed.now >= ready
  }
  /// The time of the note that's on the screen, if playback has come to one.
  var noteTime: Instant? {
    guard case .attempt = scenes[0] else { return nil }
    return (replayed as? ReplayedRun)?.currentNote?.time
  }
  /// Whether the last thing to show is on the screen.
  var isAtEnd: Bool { scenes.count == 1 && (card != nil || hasPlayedAttempt) }
  /// Roughly how much of the attempt has been played, from 0 to 1.
  var completedFraction: Double { Double(stops.count { $0 <= replayed.now }) / Double(stops.count) }
  /// Changes whenever the screen does, except for the time.
  var shot: [Int] {
    [
      scenes.count, viewTrack.openCount, replayed.narrationSoFar.count, replayed.movesMade,
      (replayed as? ReplayedRun)?.dueCount ?? 0,
    ]
  }

  private var viewTrack: ViewTrack { (replayed as? ReplayedRun)?.viewTrack ?? ViewTrack() }
  private var isViewDue: Bool { viewTrack.isDue(at: replayed.now) }
  private var hasPlayedAttempt: Bool { replayed.now >= end && !replayed.isBetweenMoves && !isViewDue }

  // MARK: The viewer's input

  /// Moves the playhead, and leaves behind any rewind or card.
  mutating func move(_ change: (inout any ReplayedAttempt) -> Void) {
    change(&replayed)
    scenes = [.attempt] + closingCards
    sceneTime = .zero
    hold = .zero
    isFinished = false
  }

  /// Puts the page's cards beside the picture, for a viewer who has paused.
  mutating func showPage() {
    if canShowPage { scenes = pageCards + scenes }
  }

  /// Carries on after a pause, during which the viewer has had time to read whatever was on the screen.
  mutating func resume() {
    if cardKind == .premise { closeCoveringCards() } else { closeCard() }
    guard case .attempt = scenes[0] else { return }
    hold = .zero
    stillness = Stillness()
    if hasPlayedAttempt { sceneTime = Self.finalHold }
  }

  /// Goes on to the cards that follow the attempt, if it's at its end.
  mutating func showClosingCards() {
    if hasPlayedAttempt, !closingCards.isEmpty { scenes = closingCards }
  }

  /// Takes away the card that's on the screen.
  mutating func closeCard() {
    guard card != nil else { return }
    if cardKind == .premise, !hasMoreOfPage { pageCards = [] }
    // The attempt's end has already had its time on the screen.
    sceneTime = scenes.count > 1 ? .zero : Self.finalHold
    scenes = scenes.count > 1 ? Array(scenes.dropFirst()) : [.attempt]
  }

  /// Takes away any cards that would hide what the viewer has asked to see.
  mutating func closeCoveringCards() {
    while cardKind == .premise { scenes.removeFirst() }
    while isCardAlone { closeCard() }
  }

  /// Changes how a run is shown. Unlike moving the playhead, that doesn't affect the pace.
  mutating func look<Result>(_ change: (inout PlayScreen) -> Result) -> Result? {
    let notes = (replayed as? ReplayedRun)?.play.controller.notebook.notes
    defer { if (replayed as? ReplayedRun)?.play.controller.notebook.notes != notes { findStops() } }
    return updateRun { $0.look(change) }
  }

  /// Lets the viewer look around in a drill. Returns false if there's none, or it has no use for the key.
  mutating func navigateDrill(_ key: Key, in rect: Rect) -> Bool {
    guard var drill = replayed as? ReplayedDrill, drill.navigate(key, in: rect) else { return false }
    replayed = drill
    return true
  }

  /// Waits for whatever the open view is still working out.
  mutating func finishLoading() { updateRun { $0.finishLoading() } }

  @discardableResult
  private mutating func updateRun<Result>(_ change: (inout ReplayedRun) -> Result) -> Result? {
    guard var run = replayed as? ReplayedRun else { return nil }
    defer { replayed = run }
    return change(&run)
  }

  // MARK: Time

  package mutating func tick(_ elapsed: Duration) {
    if case .attempt = scenes[0] { stillness?.watch(replayed, for: elapsed) }
    switch scenes[0] {
    case .rewind(var earlier):
      let timeLeft = max(elapsed, Self.rewindTime - sceneTime)
      earlier.seek(to: earlier.now - (earlier.now - replayed.now) * (elapsed / timeLeft))
      scenes[0] = .rewind(earlier)
      endScene(after: Self.rewindTime, elapsed: elapsed)
    case .card(let card, _, _):
      endScene(after: readingTime(of: card.paragraphs.joined(separator: " ")), elapsed: elapsed)
    case .attempt where stillness?.hasLastedTooLong == true: skipToChange()
    case .attempt where hold > .zero: hold -= elapsed
    case .attempt where hasPlayedAttempt: endScene(after: Self.finalHold, elapsed: elapsed)
    case .attempt:
      play(for: elapsed)
      if stillness?.isBroken(by: replayed) == true { stillness = nil }
    }
  }

  /// Goes to the next instant at which the picture changes, but not past a stop.
  private mutating func skipToChange() {
    guard let stillness else { return }
    hold = .zero
    if replayed.isBetweenMoves || isViewDue {
      play(for: .zero)
    } else if replayed.now < end {
      let stop = nextStop
      for count in 1...Self.maxSkippedInstants {
        let event = count < Self.maxSkippedInstants ? replayed.nextEventTime : nil
        replayed.arrive(at: min(stop, event ?? stop))
        if replayed.now >= stop || stillness.isBroken(by: replayed) { break }
      }
      if replayed.now >= stop { linger(at: stop) }
    }
    if hasPlayedAttempt || stillness.isBroken(by: replayed) { self.stillness = nil }
  }

  private var nextStop: Instant { stops.first { $0 > replayed.now } ?? end }

  private mutating func endScene(after length: Duration, elapsed: Duration) {
    sceneTime += elapsed
    guard sceneTime >= length else { return }
    isFinished = scenes.count == 1
    guard !isFinished else { return }
    scenes.removeFirst()
    sceneTime = .zero
  }

  private mutating func play(for elapsed: Duration) {
    if replayed.isBetweenMoves {
      replayed.step(isForward: true)
      hold = Self.moveHold
      return
    }
    if isViewDue {
      updateRun { $0.openNextView() }
      hold = viewTrack.current?.name == OpenedView.explanationName ? Self.explanationHold : Self.viewHold
      return
    }
    sceneTime += elapsed
    let now = replayed.now
    let stop = nextStop
    var span = replayed.simulatedTime(for: elapsed)
    // What follows a stop is the most worth seeing, so the first half of a gap plays at its own pace.
    if sceneTime > maxGap / 2 {
      span = max(span, (stop - now) * (elapsed / max(elapsed, maxGap - sceneTime)))
    }
    let next = min(stop, now + span)
    if next > now { replayed.arrive(at: next) }
    if replayed.now >= stop { linger(at: stop) }
  }

  private mutating func linger(at stop: Instant) {
    sceneTime = .zero
    let moveCount = replayed.moveCount(at: stop)
    if moveCount > 1 { replayed.rewindInstant() }
    guard !replayed.isBetweenMoves else { return }
    if moveCount > 0 { hold = Self.moveHold }
    // What follows a failure can push it off the screen within milliseconds.
    let showsFailure = replayed.narrationSoFar.contains { $0.time == stop && $0.kind == .failure }
    if showsFailure, stop < end || isViewDue { hold = Self.failureHold }
    if (replayed as? ReplayedRun)?.verdictMark?.position.instant == stop, let verdict = replayed.verdict {
      hold = readingTime(of: verdict.text)
    }
    if let cue = (replayed as? ReplayedRun)?.play.controller.cue { hold = readingTime(of: cue.message) }
  }
}

/// Returns how long to show some text, at 300 words a minute.
func readingTime(of text: String) -> Duration {
  .seconds(1) + .milliseconds(200) * text.split(separator: " ").count
}

extension ReplayedAttempt {
  fileprivate var movesMade: Int { (self as? ReplayedRun)?.play.session.branches.commands.count ?? 0 }
}
