import Engine

/// Deliveries by hand: which of the messages that wait is the next one.
extension Play {
  /// Delivers the selected message, and selects the next that waits.
  mutating func deliverSelected() -> [Request] {
    guard case .message(let name) = selection, deliver([name]) else { return [] }
    if let next = world.flights.first(where: \.isReady) { selection = .message(next.name) }
    workspace.focus = context.home
    return []
  }

  /// Delivers messages one after the other, and lets their receivers answer. One undo takes all of them back.
  ///
  /// - Returns: false if a delivery was refused; then `status` says why.
  @discardableResult
  mutating func deliver(_ names: [MessageName]) -> Bool {
    for name in names {
      let count = session.branches.commands.count
      submit(.fault(.deliver(name)))
      guard session.branches.commands.count != count else { return false }
    }
    isPlaying = false
    let alert = session.advance(by: .zero) ? nil : lesson?.takeAlert(in: &session)
    refresh()
    if !statusLine.repeatsPage { status = alert ?? playhead.lastEvent }
    return true
  }

  /// The messages that a line delivers by hand, several if it names a group; nil for any other command.
  func deliveries(in line: String) throws(Diagnostic) -> [MessageName]? {
    guard world.isManual, line.hasPrefix("deliver ") else { return nil }
    return try text.parseAll(line).compactMap { command in
      if case .fault(.deliver(let name)) = command { name } else { nil }
    }
  }

  /// Undoes the last action. What was delivered at once is taken back at once.
  mutating func undoAction() -> Bool {
    let last = session.branches.commands.last
    guard session.undo() else { return false }
    while let last, last.isDelivery, let other = session.branches.commands.last, other.isDelivery,
      other.position == last.position, session.undo()
    {}
    return true
  }
  mutating func redoAction() -> Bool {
    guard session.redo() else { return false }
    guard let first = session.branches.commands.last, first.isDelivery else { return true }
    while let next = session.branches.nextRedone, next.isDelivery, next.position == first.position,
      session.redo()
    {}
    // The receivers answer again.
    session.advance(by: .zero)
    return true
  }
}

extension Timed<Command> {
  fileprivate var isDelivery: Bool { if case .fault(.deliver) = content { true } else { false } }
}
