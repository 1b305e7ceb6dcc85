import TUI

extension App {
  /// Real time in which the program was stopped is not played.
  private static let longestTick = Duration.milliseconds(250)
  /// How long a saved file may wait until it is seen.
  private static let filePatience = Duration.milliseconds(250)
  /// How long the outcome of something that was long under way may wait until it is seen.
  private static let taskPatience = Duration.milliseconds(5)

  /// Runs the program on a terminal until it is left. Gives the signal that ended it, if one did.
  ///
  /// Real time exists only here. While nothing moves it waits for a key and does not draw.
  ///
  /// - Parameter longestWait: how long a key may keep the screen waiting. What takes longer goes on beside.
  package mutating func run(
    on terminal: inout some Terminal, frame interval: Duration = .milliseconds(33),
    longestWait: Duration = .milliseconds(50)
  ) -> Int32? {
    let clock = ContinuousClock()
    var last = clock.now
    var lookedAt = last
    var isDirty = true
    var idle = Duration.zero
    self.longestWait = longestWait
    defer { self.longestWait = nil }
    while true {
      if isDirty {
        terminal.setMouse(settings.mouse)
        isDirty = !terminal.show(frame(terminal.size))
      }
      let key = terminal.nextKey(within: wait(interval, since: clock.now - last, isDirty, idle))
      let now = clock.now
      if key == nil, !isMoving, !isDirty, !isWorking, underWay == nil {
        idle += now - last
        note(idle: idle)
        drawAll()
        isDirty = true
      } else if key != nil {
        idle = .zero
      }
      if looksAtFile(now, &lookedAt) { isDirty = true }
      if underWay != nil {
        if follow(for: now - last) { isDirty = true }
        if let outcome = settle(within: .zero) {
          isDirty = true
          if obey(outcome, on: &terminal) { return nil }
        }
      } else if isMoving {
        tick(min(now - last, Self.longestTick))
        isDirty = true
      }
      if isWorking {
        // For one frame's time, so that the bar moves and Esc is seen.
        repeat { work() } while isWorking && clock.now - now < interval
        worked(for: clock.now - now)
        isDirty = true
      }
      switch take(key, on: &terminal) {
      case .nothing: break
      case .keys: isDirty = true
      case .end(let signal): return signal
      }
      last = now
    }
  }

  /// How long to wait for a key; nil: without end.
  private func wait(
    _ interval: Duration, since elapsed: Duration, _ isDirty: Bool, _ idle: Duration
  ) -> Duration? {
    if underWay != nil { return Self.taskPatience }
    if isWorking || !keptKeys.isEmpty { return .zero }
    return isMoving ? max(.zero, interval - elapsed) : isDirty ? interval : patience(idle)
  }

  /// What came of the keys that waited.
  private enum Taken { case nothing, keys, end(Int32?) }

  /// Handles all keys that wait before the next frame, so that a burst of them costs one.
  private mutating func take(_ first: Key?, on terminal: inout some Terminal) -> Taken {
    var taken = Taken.nothing
    while let kept = takeKeptKey() {
      taken = .keys
      if obey(update(kept), on: &terminal) { return .end(nil) }
    }
    var key = first
    while let pressed = key {
      taken = .keys
      see(terminal.size)
      switch pressed {
      case .terminated(let signal):
        close()
        return .end(signal)
      case .resize: drawAll()
      default: if obey(update(pressed), on: &terminal) { return .end(nil) }
      }
      key = terminal.nextKey(within: .zero)
    }
    return taken
  }

  /// Does with the terminal what a key asks for. Returns true when the program is left.
  private mutating func obey(_ outcome: Outcome, on terminal: inout some Terminal) -> Bool {
    switch outcome {
    case .proceed: break
    case .repaint: terminal.repaint()
    case .suspend: terminal.suspend()
    case .copy(let text): terminal.copy(text)
    case .quit:
      close()
      return true
    }
    return false
  }

  /// Real time has passed over what is under way. Returns true when its bar should be drawn again.
  private mutating func follow(for time: Duration) -> Bool {
    guard let spent = underWay?.spent else { return false }
    underWay?.spent += time
    let tenth = Duration.milliseconds(100)
    guard Int((spent + time) / tenth) > Int(spent / tenth) else { return false }
    drawAll()
    return true
  }

  /// How long to wait for a key where nothing moves; nil: without end.
  private func patience(_ idle: Duration) -> Duration? {
    isAuthoring ? Self.filePatience : waitsForIdle && idle < .seconds(120) ? .seconds(30) : nil
  }

  /// Now and then looks whether the file of an author was saved; true when there is something new.
  private mutating func looksAtFile(_ now: ContinuousClock.Instant, _ last: inout ContinuousClock.Instant)
    -> Bool
  {
    guard isAuthoring, underWay == nil, now - last >= Self.filePatience else { return false }
    last = now
    return reload()
  }
}
