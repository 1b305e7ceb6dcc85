import TUI

extension Key {
  /// Down for `j` and Up for `k`, as in less and vim. Any other key stands for itself.
  var resolvingVimKeys: Key {
    switch self {
    case .character("j"): .down
    case .character("k"): .up
    default: self
    }
  }
}
