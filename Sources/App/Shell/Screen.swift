/// The screen that currently fills the terminal.
enum Screen {
  case menu
  case play(Play)
  case review(Review)

  var play: Play? { if case .play(let play) = self { play } else { nil } }
  var review: Review? { if case .review(let review) = self { review } else { nil } }

  /// Whether typed letters are entered as text instead of acting as shortcuts.
  var isEditingText: Bool { if case .prompt? = play?.overlay { true } else { false } }

  /// Changes the run in place. Returns nil on any other screen.
  @discardableResult
  mutating func updatePlay<Result>(_ change: (inout Play) -> Result) -> Result? {
    guard case .play(var play) = self else { return nil }
    // Drop the enum's reference, or the change would copy the whole simulation.
    self = .menu
    defer { self = .play(play) }
    return change(&play)
  }

  /// Changes the review. Returns nil on any other screen.
  @discardableResult
  mutating func updateReview<Result>(_ change: (inout Review) -> Result) -> Result? {
    guard case .review(var review) = self else { return nil }
    defer { self = .review(review) }
    return change(&review)
  }
}
