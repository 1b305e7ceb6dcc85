import Engine

extension Advice {
  /// The advice as the subject of a clause: `h heals it` on the screen, and `type heal, which heals it` in
  /// plain mode.
  package var asSubject: Advice { Advice(key, command: "\(command ?? key.lowercased()), which") }
}
