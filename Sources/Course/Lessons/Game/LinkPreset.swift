import Engine
import Sessions

/// A ready-made change to a link's delay or loss, which free play offers in the Links menu.
enum LinkPreset {
  case delay(Duration)
  case loss(ppm: Int)
  /// Goes back to the scenario's delay and loss.
  case restore

  /// Systems work on very different time scales, so a link is offered the first few that would slow it.
  private static let delays = [20, 100, 500, 2_000, 10_000].map { Duration.milliseconds($0) }

  /// Returns the presets that suit the directions of a link.
  static func all(for links: [LinkSnapshot]) -> [LinkPreset] {
    let usual = Duration.microseconds(links.map(\.defaultDelay.typical).max() ?? 0)
    return delays.filter { $0 > usual * 2 }.prefix(3).map(delay)
      + [.loss(ppm: 100_000), .loss(ppm: 500_000), .restore]
  }

  /// Returns what the preset does to one direction, or nil if that would change nothing.
  func change(to link: LinkSnapshot) -> LinkChange? {
    switch self {
    case .delay(let time):
      let delay = Delay.constant(time.inMicroseconds)
      return link.delay == delay ? nil : LinkChange(delay: delay)
    case .loss(let ppm): return link.lossPPM == ppm ? nil : LinkChange(lossPPM: ppm)
    case .restore:
      let isUsual = link.delay == link.defaultDelay && link.lossPPM == link.defaultLossPPM
      return isUsual ? nil : LinkChange(delay: link.defaultDelay, lossPPM: link.defaultLossPPM)
    }
  }

  var submenu: String {
    switch self {
    case .delay(let time): "Delay \(abbreviated(time))"
    case .loss(let ppm): "Lose \(percentText(ppm: ppm))"
    case .restore: "Restore"
    }
  }

  func label(link name: String) -> String {
    if case .restore = self { "\(submenu) \(name)" } else { "\(submenu) on \(name)" }
  }
}
