import TUI

/// Drops the second half of a doubled key press, so that it can't skip a page that has only just appeared, or
/// answer its question.
struct DoublePressFilter {
  /// How long new text is protected. It's longer than a key bounces, and shorter than anyone takes to read.
  static let interval = Duration.milliseconds(250)

  private var page: AnyHashable?
  private var protectedUntil: ContinuousClock.Instant?
  private var lastKey: Key?
  /// Whether the last key that got through was pressed on a lesson's page.
  private var wasOnPage = false

  /// Notes what the screen shows.
  mutating func observe(_ screen: any Screen, at now: ContinuousClock.Instant) {
    let current = screen.pageID
    if current != page { protectedUntil = current == nil ? nil : now + Self.interval }
    page = current
  }

  /// Returns whether a key should be handled.
  mutating func allows(_ key: Key, in screen: any Screen, at now: ContinuousClock.Instant) -> Bool {
    observe(screen, at: now)
    // The button's release comes between the two halves of a double click.
    guard !key.isMouse || key.click != nil else { return true }
    defer { lastKey = key }
    let isOnPage = (screen as? PlayScreen)?.isOnPage == true
    // Only a dialog or a text field withholds help, and then the key isn't meant for the page.
    guard let protectedUntil, now < protectedUntil, screen.keys.offersHelp else {
      wasOnPage = isOnPage
      return true
    }
    // These may flip through pages at any speed, but not on into a puzzle, where they do other things.
    let overshoots = wasOnPage && !isOnPage && [.left, .right, .character(" ")].contains(key)
    let turnsPage = key.digit != nil || key.isMouse || key == Key(SkipCommand.key) || overshoots
    // People who are used to confirming an answer follow its number with Enter.
    let isDoubled = key == .enter ? lastKey == .enter || lastKey?.digit != nil : key == lastKey && turnsPage
    // A key that's held down stays blocked.
    if isDoubled { self.protectedUntil = now + Self.interval } else { wasOnPage = isOnPage }
    return !isDoubled
  }
}
