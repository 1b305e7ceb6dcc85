import Views

extension Play {
  /// Finds a text in the panel that has the keys, else in the events.
  mutating func find(_ text: String) {
    searchText = text
    findNext(1, isFirst: true)
  }
  mutating func findNext(_ step: Int, isFirst: Bool = false) {
    guard !searchText.isEmpty else {
      status = "No search yet. Press / to search."
      return
    }
    if workspace.focus.info?.traits.contains(.searchable) != true { workspace.focus = .events }
    send(.find(step: step, isNewSearch: isFirst), to: workspace.focus)
  }
}
