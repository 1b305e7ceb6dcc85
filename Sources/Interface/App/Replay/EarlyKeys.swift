import Engine
import TUI

/// The keys that were pressed while a replay was being prepared, and are waiting their turn.
struct EarlyKeys: Sendable {
  /// These only move the playhead or open something, so they can't confirm what the viewer hasn't seen.
  private static let allowed = Key.list("space left right home end g G 0 , . [ ] + = - l L tab R pgdn pgup")

  private var keys: [Key] = []

  var isEmpty: Bool { keys.isEmpty }

  /// What the status line says while any are waiting.
  var notice: StatusText? {
    guard !keys.isEmpty else { return nil }
    let names = keys.map(\.description).uniqued().map { $0.count > 1 ? $0.capitalizedFirst : $0 }
    return "\(listed(names)) will take effect once the replay is ready."
  }

  /// Keeps a key for later, or returns why it can't wait.
  mutating func add(_ key: Key) -> StatusText? {
    // Anything after R would go to its list of settings.
    guard Self.allowed.contains(key), keys.last != .character("R") else {
      return "The replay isn't ready for that yet. Wait a moment, or \(press: .leave) to go back."
    }
    keys.append(key)
    return nil
  }

  mutating func next() -> Key? { keys.isEmpty ? nil : keys.removeFirst() }
}
