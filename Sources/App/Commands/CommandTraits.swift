import Conditions
import Lessons

/// What the screen has to know of a command by its name alone.
extension ViewVerb {
  /// Whether it does something while two runs are compared: it moves both in time, or leaves them.
  var worksWhileComparing: Bool {
    switch self {
    case .play, .pause, .speed, .step, .stepBack, .seek, .mark, .compare, .lessons, .help, .quit, .set: true
    default: false
    }
  }
  /// Whether it makes another run of the present one, which a recording is spared.
  var changesRun: Bool {
    switch self {
    case .undo, .redo, .reset, .bookmark, .replay, .note: true
    default: false
    }
  }
  /// Whether it changes only what a screen shows, so that there is nothing to say of it without one.
  var isForScreens: Bool {
    switch self {
    case .speed, .focus, .zoom, .view, .scale, .find, .filter, .set: true
    default: false
    }
  }
}

/// What a command for the world is done to. Where none is named, that is the selected one.
enum CommandTarget {
  case node, link, message

  init?(of verb: String) {
    switch verb {
    case "crash", "restart", "freeze", "thaw", "isolate", "slow", "clock", "fire": self = .node
    case "cut", "restore", "clog", "link": self = .link
    case "drop", "duplicate", "hold", "release", "deliver", "corrupt": self = .message
    default: return nil
    }
  }
}
