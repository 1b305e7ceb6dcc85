import TUI

/// An in-memory terminal for tests, which plays back scripted input and records every frame.
package struct MemoryTerminal: Terminal, Sendable {
  package private(set) var size: Size
  package let capabilities: Capabilities
  package private(set) var frames: [Canvas] = []
  package private(set) var repaintCount = 0
  package private(set) var suspendCount = 0
  package private(set) var isMouseEnabled = false
  /// The timeout passed to each call of `nextKey`.
  package private(set) var timeouts: [Duration?] = []
  /// Set this to false to simulate a stalled terminal, which makes `show` drop frames.
  package var isWritable = true
  /// The remaining input, in reverse order.
  private var input: [Key?]

  /// - Parameter input: The values for `nextKey` to return, in order. A nil simulates a timeout.
  package init(_ size: Size, capabilities: Capabilities = Capabilities(), input: [Key?] = []) {
    self.size = size
    self.capabilities = capabilities
    self.input = input.reversed()
  }

  /// Appends to the scripted input.
  package mutating func feed(_ keys: Key?...) { input.insert(contentsOf: keys.reversed(), at: 0) }

  /// Returns the next scripted key. Once the script runs out, returns nil as if the wait had timed out. If
  /// there's no timeout, reports a hangup instead, so that a test can't wait forever.
  package mutating func nextKey(within timeout: Duration?) -> Key? {
    timeouts.append(timeout)
    if let next = input.popLast() {
      if case .resize(let size) = next { self.size = size }
      if next != nil || timeout != nil { return next }
    }
    let hangUpSignal: Int32 = 1  // SIGHUP
    return timeout == nil ? .terminated(hangUpSignal) : nil
  }

  package mutating func show(_ canvas: Canvas) -> Bool {
    if isWritable { frames.append(canvas) }
    return isWritable
  }

  package mutating func repaint() { repaintCount += 1 }

  package mutating func setMouseReporting(_ isOn: Bool) -> Bool {
    isMouseEnabled = isOn
    return true
  }

  package mutating func suspend() { suspendCount += 1 }
}
