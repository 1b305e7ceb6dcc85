/// A terminal that displays canvases and reads input.
package protocol Terminal {
  var size: Size { get }
  var capabilities: Capabilities { get }

  /// Waits for the next key, and returns nil on timeout. A nil timeout waits indefinitely.
  mutating func nextKey(within timeout: Duration?) -> Key?

  /// Displays `canvas`. Returns false if the terminal isn't ready for output, in which case try again later.
  mutating func show(_ canvas: Canvas) -> Bool

  /// Makes the next `show` redraw every cell. Call it if another program may have written to the terminal.
  mutating func repaint()

  /// Turns mouse reporting on or off, starting with the next `show`. It's off by default. Returns false if
  /// the terminal doesn't support it.
  @discardableResult
  mutating func setMouseReporting(_ isOn: Bool) -> Bool

  /// Asks for light text on a dark background in place of the terminal's default colors, starting with the
  /// next `show`. It's off by default.
  mutating func setPaintsBackground(_ isOn: Bool)

  /// Hands the terminal back to the shell and suspends the process until it is resumed. Call `show`
  /// afterward.
  mutating func suspend()
}

extension Terminal {
  /// Only a real terminal has default colors to replace.
  package mutating func setPaintsBackground(_ isOn: Bool) {}
}
