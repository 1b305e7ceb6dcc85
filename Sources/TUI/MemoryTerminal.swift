/// A terminal for tests: keys come from a list, and every frame is kept.
package struct MemoryTerminal: Terminal, Sendable {
  package private(set) var size: Size
  package let capabilities: Capabilities
  package private(set) var frames: [Canvas] = []
  package private(set) var repaints = 0
  package private(set) var suspensions = 0
  package private(set) var hasMouse = false
  /// The texts that were copied to the clipboard, in order.
  package private(set) var copies: [String] = []
  /// The time limit of each call of `nextKey`.
  package private(set) var limits: [Duration?] = []
  /// While false, `show` drops frames, like a terminal that accepts no output.
  package var isWritable = true
  private var input: [Key?]

  /// - Parameter input: what `nextKey` returns in turn; nil stands for a timeout.
  package init(_ size: Size, capabilities: Capabilities = Capabilities(), input: [Key?] = []) {
    self.size = size
    self.capabilities = capabilities
    self.input = input.reversed()
  }

  package mutating func feed(_ keys: Key?...) { input.insert(contentsOf: keys.reversed(), at: 0) }

  /// The next key of the list. At the end of the list it times out. Without a limit it reports a hangup
  /// instead, so that no program under test waits forever.
  package mutating func nextKey(within limit: Duration?) -> Key? {
    limits.append(limit)
    if let next = input.popLast() {
      if case .resize(let size) = next { self.size = size }
      if next != nil || limit != nil { return next }
    }
    let hangUp: Int32 = 1
    return limit == nil ? .terminated(hangUp) : nil
  }

  package mutating func show(_ canvas: Canvas) -> Bool {
    if isWritable { frames.append(canvas) }
    return isWritable
  }

  package mutating func repaint() { repaints += 1 }
  package mutating func setMouse(_ isOn: Bool) -> Bool {
    hasMouse = isOn
    return true
  }
  package mutating func copy(_ text: String) -> Bool {
    copies.append(text)
    return true
  }
  package mutating func suspend() { suspensions += 1 }
}
