import Stage
import TUI

/// A picture that hasn't changed since playback began, and how long the viewer has been waiting for it to.
struct Stillness: Sendable {
  /// Long enough to take in the picture, but not to wonder whether the player is stuck.
  private static let patience = Duration.milliseconds(1_200)
  /// The stage of the smallest window, since a larger one never shows less.
  private static let stage = Size(80, 15)

  /// Nil until the first tick, by which time the player has set up its views.
  private var picture: [Substring]?
  private var wait = Duration.zero

  var hasLastedTooLong: Bool { wait >= Self.patience }

  mutating func watch(_ replayed: any ReplayedAttempt, for elapsed: Duration) {
    picture = picture ?? Self.picture(of: replayed)
    wait += elapsed
  }

  func isBroken(by replayed: any ReplayedAttempt) -> Bool { Self.picture(of: replayed) != picture }

  /// Returns what's drawn, apart from numbers, because a clock ticks even when nothing is happening.
  private static func picture(of replayed: any ReplayedAttempt) -> [Substring] {
    var canvas = Canvas(stage)
    let fitted: any ReplayedAttempt = (replayed as? ReplayedRun)?.arranged(as: nil) ?? replayed
    fitted.draw(on: &canvas, in: Rect(stage), theme: Theme(), isPlaying: true)
    return canvas.rows.flatMap { $0.split { " .0123456789".contains($0) } + ["\n"] }
  }
}
