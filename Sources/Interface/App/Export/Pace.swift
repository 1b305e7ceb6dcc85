import Engine
import Panels
import Sessions

/// How a stretch of a run is cut into frames: which moment each one shows, and how long it stays up.
struct Pace {
  struct FrameRate {
    /// From 20 frames a second, at which a message moves about one cell per frame, down to 10.
    static let smooth = FrameRate(shortestFrame: .milliseconds(50), longestFrame: .milliseconds(100))
    /// About 7 frames a second, for when there are hundreds of films to draw.
    static let thrifty = FrameRate(shortestFrame: .milliseconds(140), longestFrame: .milliseconds(140))

    let shortestFrame: Duration
    /// The longest that a frame may get before the film plays faster instead.
    let longestFrame: Duration
  }

  private enum Timing {
    /// A constant speed, which may be raised unless it was demanded.
    case constant(Speed, isDemanded: Bool)
    /// The moments that the automatic speed shows, `shortestFrame` apart, and how many times faster to go.
    case automatic([Instant], haste: Double)
  }

  /// How long a film may be if we get to choose the speed.
  private static let maxPlayingTime = Duration.seconds(60)
  /// This bounds the time that filming takes, even if every frame is nearly empty.
  private static let maxFrameCount = 2_400
  /// A run that takes more frames than this to watch could last for years, so it gets an even speed.
  private static let maxMomentCount = 12_000

  private(set) var frameLength: Duration
  private let rate: FrameRate
  private let range: ClosedRange<Instant>
  private var timing: Timing

  /// Plays at exactly the given speed.
  init(_ range: ClosedRange<Instant>, speed: Speed) {
    self.init(range, timing: .constant(speed, isDemanded: true), rate: .smooth)
  }

  /// Plays as `controller` would, or faster if that's what it takes to keep the film short.
  init(_ range: ClosedRange<Instant>, of controller: RunController, rate: FrameRate) {
    if let speed = controller.constantSpeed {
      self.init(range, timing: .constant(speed, isDemanded: false), rate: rate)
      return
    }
    var session = controller.session
    session.seek(to: range.lowerBound)
    var plan = controller.plan
    plan.length = range.upperBound - range.lowerBound
    plan.end = range.upperBound
    var pacer = Pacer(session, plan: plan)
    var instants = [session.now]
    while session.now < min(range.upperBound, session.end), !Cancellation.isRequested {
      guard instants.count < Self.maxMomentCount else {
        let step = (range.upperBound - range.lowerBound) / Self.maxMomentCount
        instants = (0..<Self.maxMomentCount).map { range.lowerBound + step * $0 } + [range.upperBound]
        break
      }
      let span = pacer.simulatedTime(for: rate.shortestFrame, in: session)
      session.seek(to: min(session.now + span, range.upperBound))
      instants.append(session.now)
    }
    self.init(range, timing: .automatic(instants, haste: 1), rate: rate)
  }

  private init(_ range: ClosedRange<Instant>, timing: Timing, rate: FrameRate) {
    frameLength = rate.shortestFrame
    self.rate = rate
    self.range = range
    self.timing = timing
    while frameLength * (frameCount - 1) > Self.maxPlayingTime, speedUp() {}
    limit(toFrames: Self.maxFrameCount)
  }

  /// The speed, or nil if it varies.
  var speed: Speed? { if case .constant(let speed, _) = timing { speed } else { nil } }

  /// The number of frames, including one for each end of the range.
  var frameCount: Int {
    switch timing {
    case .constant(let speed, _):
      let step = speed.simulatedTime(in: frameLength).inMicroseconds
      return Int((span.inMicroseconds + step - 1) / step) + 1
    case .automatic(let instants, let haste):
      return Int((Double(instants.count - 1) / stride(at: haste)).rounded(.up)) + 1
    }
  }

  func instant(ofFrame index: Int) -> Instant {
    switch timing {
    case .constant(let speed, _):
      return range.lowerBound + min(speed.simulatedTime(in: frameLength) * index, span)
    case .automatic(let instants, let haste):
      let position = Double(index) * stride(at: haste)
      guard index < frameCount - 1, let next = instants[ifPresent: Int(position) + 1] else {
        return range.upperBound
      }
      let previous = instants[Int(position)]
      return previous + (next - previous) * (position - position.rounded(.down))
    }
  }

  /// Cuts the film down to `count` frames, or to two if `count` is smaller. It gives up some smoothness
  /// first, then plays faster, and only turns into a slide show as a last resort.
  mutating func limit(toFrames count: Int) {
    while frameCount > max(2, count) {
      if frameLength >= rate.longestFrame, speedUp() {
        frameLength = rate.shortestFrame
      } else {
        frameLength += .milliseconds(max(10, frameLength.inMicroseconds / 100_000 * 10))
      }
    }
  }

  private var span: Duration { range.upperBound - range.lowerBound }

  /// Returns how many of the automatic speed's moments go by in one frame.
  private func stride(at haste: Double) -> Double { haste * (frameLength / rate.shortestFrame) }

  /// Plays one notch faster. Returns false if it can't.
  private mutating func speedUp() -> Bool {
    switch timing {
    case .constant(let speed, let isDemanded):
      guard !isDemanded, speed != speed.faster else { return false }
      timing = .constant(speed.faster, isDemanded: false)
    case .automatic(let instants, let haste): timing = .automatic(instants, haste: haste * 1.2)
    }
    return true
  }
}
