import Engine

/// The keys of the moves that every system has. A fault shares its key with its repair.
package enum MoveKey: Character, CaseIterable, Sendable {
  case crash = "c"
  case wipe = "C"
  case freeze = "f"
  case slow = "s"
  case clock = "k"
  case links = "x"
  case partition = "p"
  case heal = "h"
  case drop = "d"
  case duplicate = "u"
  case hold = "o"
  case deliver = "g"
  case settings = "a"

  /// Every key but the one for the settings.
  package static let faults = allCases.filter { $0 != .settings }

  /// Fails for the rare faults that can only be typed.
  init?(_ fault: Fault) {
    guard let key = Self.faults.first(where: { $0.kinds.contains(fault.kind) }) else { return nil }
    self = if case .crash(_, .wipe) = fault { .wipe } else { key }
  }

  /// The kinds of command behind the key, starting with the one that it's known for.
  package var kinds: [Command.Kind] {
    switch self {
    case .crash: [.crash, .restart]
    case .wipe: [.crash]
    case .freeze: [.freeze, .thaw]
    case .slow: [.slow]
    case .clock: [.clock]
    case .links: [.cut, .restore, .link, .clog]
    case .partition: [.partition, .isolate]
    case .heal: [.heal]
    case .drop: [.drop]
    case .duplicate: [.duplicate]
    case .hold: [.hold, .release]
    case .deliver: [.deliver]
    case .settings: [.set]
    }
  }

  /// The title of the menu that the key opens, or nil if it usually has only one move.
  var menu: String? {
    switch self {
    case .clock: "Clock"
    case .links: "Links"
    case .partition: "Partition"
    case .settings: "Settings"
    default: nil
    }
  }
}

/// The letters that screens keep for themselves, so that no move may take them.
package enum ReservedKey: Character, Sendable {
  case messages = "m"
  /// Only where the requests are the system's, since a step's own offers each have one sender.
  case nextSender = "n"
  case quit = "q"
  case nodeView = "v"
  case undo = "z"
  case scrollDown = "j"
  case scrollUp = "k"

  /// The letters that mean the same in every run, whichever moves its rules allow.
  static let inRuns = letters([.crash, .partition, .heal], [.messages, .quit, .nodeView, .undo])

  /// The letters that every drill uses, and those that people press to scroll.
  static let inDrills = letters([.crash, .partition], [.quit, .undo, .scrollDown, .scrollUp])

  private static func letters(_ moves: [MoveKey], _ others: [ReservedKey]) -> [Character] {
    moves.map(\.rawValue) + others.map(\.rawValue)
  }
}
