import Engine

/// A playback speed: the ratio of simulated time to real time. Only the ratios in `all` exist.
package struct Speed: Hashable, Sendable {
  private let numerator: Int
  private let denominator: Int

  /// Every speed, slowest first.
  package static let all = [
    Speed(1, 1000), Speed(1, 500), Speed(1, 200), Speed(1, 100), Speed(1, 50), Speed(1, 20), Speed(1, 10),
    Speed(1, 4), Speed(1, 2), Speed(1, 1), Speed(2, 1), Speed(5, 1), Speed(10, 1), Speed(60, 1),
  ]
  package static let realTime = Speed(1, 1)

  private init(_ numerator: Int, _ denominator: Int) {
    self.numerator = numerator
    self.denominator = denominator
  }

  /// Looks up a speed by its text, such as `1/4` or `2`.
  package init?(_ text: String) {
    guard let speed = Speed.all.first(where: { $0.text == text }) else { return nil }
    self = speed
  }

  init(_ reader: inout TokenReader) throws(Diagnostic) {
    let expected = "a speed such as 1/4 or 2"
    reader.offer(words: Speed.all.map(\.text))
    let token = try reader.unquotedToken(expected)
    guard let speed = Speed(token.text) else {
      throw reader.unexpected(expected, at: token, suggesting: Speed.all.map(\.text))
    }
    self = speed
  }

  package var text: String { denominator == 1 ? "\(numerator)" : "\(numerator)/\(denominator)" }

  /// The next faster speed, or this one if it's the fastest.
  package var faster: Speed { Speed.all.drop { $0 != self }.dropFirst().first ?? self }
  /// The next slower speed, or this one if it's the slowest.
  package var slower: Speed { Speed.all.prefix { $0 != self }.last ?? self }

  /// The real time that one simulated second takes, in whole milliseconds.
  var realTimePerSecond: Duration { .milliseconds(1000 * denominator / numerator) }

  /// Returns how much simulated time passes in a span of real time.
  package func simulatedTime(in realTime: Duration) -> Duration { realTime * numerator / denominator }

  /// Returns a speed that's slow enough to follow a message, up to real time. If `end` is given, the speed is
  /// then raised, even past real time, to reach it within a minute if possible.
  static func comfortable(for world: any World, until end: Instant?) -> Speed {
    let nodes = world.roster.nodes.indices.map { NodeID($0) }
    // A single node only exchanges messages with its clients.
    let isSingleNode = nodes.count == 1
    let endpoints = isSingleNode ? Array(world.roster.ids) : nodes
    let delays = endpoints.flatMap { from in
      endpoints.filter { $0 != from }.map {
        Duration.microseconds(world.link(from: from, to: $0).delay.typical)
      }
    }
    let millisecond = Duration.milliseconds(1)
    var speed = Speed.realTime
    // Models in which every message takes under 1 ms simulate hours or months. Nobody follows individual
    // messages there, so don't slow them down.
    if delays.max() ?? millisecond >= millisecond {
      let shortestDelay = max(millisecond, delays.min() ?? millisecond)
      let timeOnScreen = Duration.milliseconds(isSingleNode ? 500 : 200)
      while speed.simulatedTime(in: timeOnScreen) > shortestDelay, speed != speed.slower {
        speed = speed.slower
      }
    }
    if let end {
      while speed.simulatedTime(in: .seconds(60)) < end - .zero, speed != speed.faster {
        speed = speed.faster
      }
    }
    return speed
  }
}
