/// A panel that shares the screen with the diagram.
struct Companion {
  /// What happens when there isn't room for both the panel and a full-size diagram.
  enum Priority {
    /// The panel stays away.
    case low
    /// The diagram shrinks, and the panel stays away only if that isn't enough.
    case normal
    /// The diagram shrinks, and the panel replaces it if that isn't enough.
    case required
  }

  let id: PanelID
  let space: PreferredSize
  var priority = Priority.normal
}
