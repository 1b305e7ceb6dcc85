import Engine
import Figures

/// How the automatic speed divides the viewer's time. A rate is simulated time divided by wall-clock time.
package struct Tempo: Sendable {
  /// How much time there is for things that the viewer has seen before.
  struct Allowance {
    /// Whether something that a command has made interesting again can be treated as news.
    let allowsRenewal: Bool
    /// The wall-clock time that repeated messages may take, for each unit of simulated time.
    let spareTime: Double
  }

  /// How long a notable message is on the screen.
  static let messageTime = Duration.milliseconds(700)
  /// How long a caption stays, at least.
  static let captionTime = Duration.seconds(2)

  /// How many times faster than its usual speed a system plays while it's idle, up to real time.
  private static let idleSpeedup = 3.0
  /// The rate that idle time works up to when there has been no news for a while.
  private static let boredRate = 0.5
  /// How many times faster again it plays while the network is empty and the next event is far off.
  private static let lullSpeedup = 6.0
  /// How much longer repeated messages may take than the idle time between them.
  private static let repeatShare = 1.5

  // These are the wall-clock times for a run whose length is known.
  private static let maxIdleTime = Duration.seconds(18)
  private static let targetTime = Duration.seconds(24)
  /// How far behind its target a run may fall, for repeats and for news that a command has renewed.
  private static let maxDelay = (repeats: Duration.seconds(4), renewals: Duration.seconds(10))

  /// The rate while there's nothing to follow.
  package let idleRate: Double

  /// Whether the traffic itself is the picture, so that routine messages don't mean that the system is idle.
  private let isTrafficShown: Bool
  private let length: Duration?

  /// - Parameter length: How long the run is expected to be, in simulated time, or nil if it's open-ended.
  package init(of world: any World, length: Duration?) {
    let usualRate = 1 / Double(world.playground.slowdown)
    self.length = length == .zero ? nil : length
    isTrafficShown = world.declaredDiagram()?.messages.areAllRoutine == true
    idleRate = max(
      min(1, usualRate * (isTrafficShown ? 1 : Self.idleSpeedup)), (length ?? .zero) / Self.maxIdleTime)
  }

  /// Returns the rate that suits a run when the speed has to be constant.
  package static func steadyRate(of world: any World, length: Duration?) -> Double {
    max(1 / Double(world.playground.slowdown), (length ?? .zero) / (targetTime * 2))
  }

  /// Returns the most simulated time that can pass in some wall-clock time, right after news.
  func idleSpan(in time: Duration) -> Duration { time * idleRate }

  /// Returns the rate while there's nothing to follow. It only picks up once the latest news has sunk in.
  ///
  /// - Parameter lull: The simulated time until the next event, if the network is empty until then.
  func idleRate(sinceNews: Duration, lull: Duration?) -> Double {
    let boredom = (sinceNews - Self.captionTime) / .seconds(1)
    guard boredom > 0 else { return idleRate }
    let rate = isTrafficShown ? idleRate : max(idleRate, min(idleRate * (1 + boredom), Self.boredRate))
    // Slow down again as the event gets closer.
    return max(rate, min(rate * Self.lullSpeedup, (lull ?? .zero) / .milliseconds(500)))
  }

  /// Returns what's affordable once `span` of the run has been played in `time` on the wall clock.
  func allowance(afterPlaying span: Duration, in time: Duration, sinceNews: Duration) -> Allowance {
    guard let length, span <= length else {
      let idleRate = idleRate(sinceNews: sinceNews, lull: nil)
      return Allowance(allowsRenewal: true, spareTime: Self.repeatShare / idleRate)
    }
    let delay = time - Self.targetTime * (span / length)
    let spareTime = (Self.targetTime - length / idleRate) / length
    return Allowance(
      allowsRenewal: delay < Self.maxDelay.renewals, spareTime: delay < Self.maxDelay.repeats ? spareTime : 0)
  }
}
