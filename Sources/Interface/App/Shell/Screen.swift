import Engine
import Lessons
import Panels
import Stage
import TUI

/// The screen that currently fills the terminal.
enum Screen {
  case menu
  /// A run. If it's a challenge that a review has set, the review continues when the learner leaves it.
  case play(PlayScreen, during: Review?)
  case review(Review)
  case drill(DrillScreen)

  var play: PlayScreen? { if case .play(let play, _) = self { play } else { nil } }
  var review: Review? { if case .review(let review) = self { review } else { nil } }
  var drill: (any Drill)? { if case .drill(let screen) = self { screen.drill } else { nil } }
  var isAnimating: Bool { play?.isAnimating == true || drill?.isAnimating == true }
  var hasPendingWork: Bool {
    play?.hasLongTask == true || play?.isLoadingPanels == true || drill?.hasPendingWork == true
  }
  /// The menu's row for the lesson or the drill that's open, which may not have been opened from there.
  var menuItem: Menu.Item? {
    play?.lesson.map { Menu.Item($0.lesson) } ?? drill.map { .drill(DrillID(of: $0.record)) }
  }
  var hasPausedReview: Bool { if case .play(_, during: .some) = self { true } else { false } }

  /// Whether typed letters are entered as text instead of acting as shortcuts.
  var isEditingText: Bool { if case .prompt? = play?.overlay { true } else { false } }

  /// Shows a message in the status line of the run, the review or the drill.
  mutating func report(_ message: String) {
    updatePlay { $0.status = message }
    updateReview { $0.status = message }
    updateDrill { $0.drill.status = message }
  }

  mutating func resize(to size: Size) {
    updatePlay { $0.size = size }
    updateReview { $0.size = size }
  }

  func draw(on canvas: inout Canvas, menu: Menu, theme: Theme, cache: DiagramCache) {
    let rect = Rect(canvas.size)
    switch self {
    case .menu: menu.draw(on: &canvas, in: rect, theme: theme)
    case .play(let play, _): PlayView(play, theme: theme, cache: cache).draw(on: &canvas)
    case .drill(let screen): screen.drill.drawScreen(on: &canvas, theme: theme)
    case .review(let review): ReviewPane(review, theme: theme).draw(on: &canvas, in: rect)
    }
  }

  /// Switches to a run, and pauses the review if the run is its challenge.
  mutating func show(_ play: PlayScreen) {
    var play = play
    let pausedReview = review?.challenge == nil ? nil : review
    if let pausedReview { play.nextLesson = (.openMenu, pausedReview.title) }
    self = .play(play, during: pausedReview)
  }

  /// Returns from a challenge to the review that set it, if any, and returns the review's requests.
  mutating func resumeReview() -> [Request] {
    guard case .play(let play, var review?) = self else { return [] }
    review.size = play.size
    defer { self = .review(review) }
    return review.advance()
  }

  /// Changes the run in place. Returns nil on any other screen.
  @discardableResult
  mutating func updatePlay<Result>(_ change: (inout PlayScreen) -> Result) -> Result? {
    guard case .play(var play, var review) = self else { return nil }
    // Drop the enum's reference, or the change would copy the whole simulation.
    self = .menu
    defer {
      review?.observe(play.lesson)
      self = .play(play, during: review)
    }
    return change(&play)
  }

  /// Follows up on a change to the run, whose latest moment used to be `previousEnd`.
  mutating func finishUpdate(previousEnd: Instant) {
    updatePlay { play in
      play.openNextPastedLine()
      // Only playback records the position periodically, so a step or a seek has to record it here.
      if play.session.end > previousEnd { play.controller.recordPosition() }
    }
  }

  /// Follows up on a slice of the run's long task.
  mutating func finishSlice() {
    updatePlay { play in
      play.openNextPastedLine()
      if !play.hasLongTask { play.controller.recordPosition() }
    }
  }

  /// Changes the drill in place. Returns nil on any other screen.
  @discardableResult
  mutating func updateDrill<Result>(_ change: (inout DrillScreen) -> Result) -> Result? {
    guard case .drill(var drill) = self else { return nil }
    self = .menu
    defer { self = .drill(drill) }
    return change(&drill)
  }

  /// Changes the review. Returns nil on any other screen.
  @discardableResult
  mutating func updateReview<Result>(_ change: (inout Review) -> Result) -> Result? {
    guard case .review(var review) = self else { return nil }
    defer { self = .review(review) }
    return change(&review)
  }
}
