extension Film.Frame {
  /// A high estimate of the frame's bytes in a page (see `PlayerData`). Budgets use this unit.
  package var weight: Int {
    let frameOverhead = 20
    let runOverhead = 5
    let bytesPerCell = 2
    return changes.reduce(frameOverhead) { $0 + runOverhead + bytesPerCell * $1.text.columns }
  }
}
