import Platform
import CTerminal
import TUI

/// An error that prevents the full-screen interface from opening.
package enum TerminalOpenError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Standard input or output is a pipe or a file.
  case notATerminal
  /// There's no terminfo entry for `TERM`. The name is empty if `TERM` is unset. The second value is a
  /// similar terminal type that is installed, if there is one.
  case unknownTerminal(String, like: String?)
  /// The terminal can't move its cursor.
  case dumbTerminal(String)
  case outOfResources

  package var description: String {
    switch self {
    case .notATerminal:
      return "standard input and output are not a terminal"
    case .unknownTerminal(let name, let suggestion):
      let problem =
        name.isEmpty
        ? "TERM is not set, so the terminal type is unknown"
        : "the terminal type '\(name)' (TERM) is unknown on this machine"
      guard let suggestion else {
        return problem + "; no terminfo entries were found, so install ncurses-base"
      }
      return problem + "; try TERM=\(suggestion) instead"
    case .dumbTerminal(let name):
      return "the terminal type '\(name)' (TERM) cannot move its cursor"
    case .outOfResources:
      return "the system is out of file descriptors or memory"
    }
  }
}

/// The process's real terminal, driven by ncurses. Create only one, and `close` it before exiting.
package struct CursesTerminal: Terminal {
  package let capabilities: Capabilities
  /// The terminal's background color as 0xRRGGBB, or nil if it didn't report one.
  package let backgroundColor: Int?
  /// A message to show the user after the screen closes, if any.
  package let notice: String?
  /// The cells currently on screen. Only valid while `displayedSize` is set.
  private var displayedCells: [Cell] = []
  /// The size of the canvas on screen, or nil if the next frame has to redraw everything.
  private var displayedSize: Size?
  /// Whether the previous frame was dropped because the terminal wasn't ready for output.
  private var didDropFrame = false
  private let kind: TerminalKind
  /// The colors of a cell that has none of its own.
  private var defaultColors = Style.plain
  /// Scratch space for passing cells to ncurses.
  private var rowBuffer: [ct_cell] = []

  /// Whether this process's locale is installed, and is UTF-8.
  package static var isLocaleUTF8: Bool { ct_locale_is_utf8() }

  /// Opens the screen.
  ///
  /// - Parameters:
  ///   - logPath: The file that receives standard error while the screen is open. `close` prints
  ///     whatever was added to that file.
  ///   - environment: The process's environment variables.
  ///   - overrides: Capabilities to use instead of the detected ones.
  package init(
    logPath: String? = nil, environment: [String: String], overrides: Capabilities.Overrides = .init()
  ) throws(TerminalOpenError) {
    // Detect the capabilities twice: optimistically to decide how to open the terminal, and then again once
    // we know what it really supports.
    let assumedCapabilities = Capabilities(
      environment: environment, terminfoColorCount: 256, isLocaleUTF8: Self.isLocaleUTF8, overrides: overrides
    )
    var options = ct_options()
    options.monochrome = assumedCapabilities.colors == .none
    options.unicode = assumedCapabilities.glyphs != .ascii
    kind = TerminalKind(environment: environment)
    options.is_xterm_like = kind.isXtermLike
    options.query_modes = kind.supportsModeQueries
    let result =
      if let logPath {
        logPath.withCString { path in
          options.log_path = path
          return ct_open(options)
        }
      } else {
        ct_open(options)
      }
    let name = environment["TERM"] ?? ""
    switch result {
    case CT_OPENED: break
    case CT_NOT_A_TERMINAL: throw .notATerminal
    case CT_UNKNOWN_TERMINAL:
      throw .unknownTerminal(name, like: ct_suggested_term().map { String(cString: $0) })
    case CT_DUMB_TERMINAL: throw .dumbTerminal(name)
    default: throw .outOfResources
    }
    var detectedCapabilities = Capabilities(
      environment: environment, terminfoColorCount: Int(ct_color_count()), isLocaleUTF8: Self.isLocaleUTF8,
      overrides: overrides)
    // Double-width box-drawing characters would break the layout.
    if !ct_supports_unicode() || (ct_has_wide_box_characters() && overrides.glyphs == nil) {
      detectedCapabilities.glyphs = .ascii
    }
    capabilities = detectedCapabilities
    let rgb = ct_background_color()
    backgroundColor = rgb >= 0 ? Int(rgb) : nil
    notice = ct_fallback_term().map { fallback in
      "The terminal type '\(name)' is unknown, so '\(String(cString: fallback))' was used instead."
    }
  }

  package var size: Size {
    var columns: Int32 = 0
    var rows: Int32 = 0
    ct_get_size(&columns, &rows)
    return Size(Int(columns), Int(rows))
  }

  /// Restores the terminal, and prints anything written to standard error while the screen was open.
  package mutating func close() {
    displayedSize = nil
    ct_close()
  }

  /// Running totals of nonempty frames, write(2) calls and bytes sent.
  package var outputStats: (frames: Int, writes: Int, bytes: Int) {
    let stats = ct_get_output_stats()
    return (Int(stats.frames), Int(stats.writes), Int(stats.bytes))
  }

  // MARK: Keys

  package mutating func nextKey(within timeout: Duration?) -> Key? {
    let event = ct_next_event(timeout.map(Self.milliseconds) ?? -1)
    switch event.kind {
    case CT_CHARACTER:
      guard let scalar = Unicode.Scalar(event.code), !(0x80...0x9F).contains(scalar.value) else {
        return nextKey(within: timeout)  // skip a byte that isn't a character in this locale
      }
      return Key(typed: scalar)
    case CT_KEY:
      return Self.key(event.code)
    case CT_MOUSE:
      guard let action = Self.mouseAction(event.code) else { return nil }
      return .mouse(Mouse(action, Point(Int(event.column), Int(event.row))))
    case CT_PASTE:
      let scalars = UnsafeBufferPointer(start: ct_pasted_text(), count: Int(event.code))
      return .paste(String(String.UnicodeScalarView(scalars.compactMap { Unicode.Scalar($0) })))
    case CT_RESIZED:
      displayedSize = nil
      return .resize(size)
    case CT_SIGNAL:
      return .terminated(Int32(event.code))
    default:
      // With no timeout, we only get here if the terminal has disconnected, so report a hangup.
      return timeout == nil ? .terminated(Signal.hangUp.rawValue) : nil
    }
  }

  /// Converts to milliseconds, rounding up so that the caller doesn't wake just before its deadline.
  private static func milliseconds(_ timeout: Duration) -> Int32 {
    let (seconds, attoseconds) = timeout.components
    guard seconds >= 0, attoseconds >= 0 else { return 0 }
    guard seconds < 1_000_000 else { return 1_000_000_000 }
    return Int32(seconds * 1000 + (attoseconds + 999_999_999_999_999) / 1_000_000_000_000_000)
  }

  private static func key(_ code: UInt32) -> Key? {
    let functionNumber = Int(code) - Int(CT_FUNCTION.rawValue)
    if functionNumber > 0 { return .f(functionNumber) }
    return switch ct_key(code) {
    case CT_UP: .up
    case CT_DOWN: .down
    case CT_LEFT: .left
    case CT_RIGHT: .right
    case CT_HOME: .home
    case CT_END: .end
    case CT_PAGE_UP: .pageUp
    case CT_PAGE_DOWN: .pageDown
    case CT_ENTER: .enter
    case CT_ESCAPE: .escape
    case CT_BACK_TAB: .backTab
    case CT_BACKSPACE: .backspace
    case CT_DELETE: .delete
    default: nil
    }
  }

  private static func mouseAction(_ code: UInt32) -> Mouse.Action? {
    switch ct_mouse_action(code) {
    case CT_PRESS: .press
    case CT_DRAG: .drag
    case CT_RELEASE: .release
    case CT_WHEEL_UP: .wheelUp
    case CT_WHEEL_DOWN: .wheelDown
    default: nil
    }
  }

  // MARK: Drawing

  /// Displays `canvas`, assuming that rows outside `canvas.dirtyRows` haven't changed since the previous
  /// frame.
  @discardableResult
  package mutating func show(_ canvas: Canvas) -> Bool {
    guard ct_is_writable() else {
      didDropFrame = true
      return false
    }
    let needsFullRedraw = displayedSize != canvas.size
    if needsFullRedraw {
      ct_erase()
      // Erasing leaves the terminal's own background, so over ours, even the blanks have to be drawn.
      let erased = defaultColors == .plain ? Cell.blank : Cell(" ", Style(background: .min))
      displayedCells = Array(repeating: erased, count: canvas.cells.count)
      rowBuffer = Array(repeating: ct_cell(), count: canvas.size.width)
      displayedSize = canvas.size
    }
    let visible = Rect(size).intersection(Rect(canvas.size))
    for row in 0..<visible.height where needsFullRedraw || didDropFrame || canvas.dirtyRows.contains(row) {
      updateRow(row, of: canvas, width: visible.width)
    }
    didDropFrame = false
    let cursor = canvas.cursor.flatMap { visible.contains($0) ? $0 : nil }
    ct_set_cursor(Int32(cursor?.x ?? 0), Int32(cursor?.y ?? 0), cursor != nil)
    ct_present()
    return true
  }

  /// Passes the changed cells of a row to ncurses.
  private mutating func updateRow(_ row: Int, of canvas: Canvas, width: Int) {
    let start = row * canvas.size.width
    let defaultColors = defaultColors
    canvas.visibleCells(inRow: row, width: width).withUnsafeBufferPointer { new in
      displayedCells.withUnsafeMutableBufferPointer { old in
        rowBuffer.withUnsafeMutableBufferPointer { buffer in
          guard let newBase = new.baseAddress, let oldBase = old.baseAddress else { return }
          var x = 0
          let blockBytes = 8 * MemoryLayout<Cell>.stride
          while x < width {
            // Most cells of a row are unchanged, so compare eight at a time.
            if x + 8 <= width, memcmp(newBase + x, oldBase + start + x, blockBytes) == 0 {
              x += 8
              continue
            }
            if new[x] == old[start + x] {
              x += 1
              continue
            }
            let runStart = x
            var count = 0
            while x < width, new[x] != old[start + x] {
              if new[x].columns > 0 {
                buffer[count] = Self.cursesCell(new[x], defaultColors: defaultColors)
                count += 1
              }
              old[start + x] = new[x]
              x += 1
            }
            ct_put(Int32(runStart), Int32(row), buffer.baseAddress, Int32(count))
          }
        }
      }
    }
  }

  private static func cursesCell(_ cell: Cell, defaultColors: Style) -> ct_cell {
    let style = cell.style
    let styleAttributes = style.attributes
    var attributes: Int32 = 0
    if styleAttributes.contains(.bold) { attributes |= Int32(CT_BOLD) }
    if styleAttributes.contains(.dim) { attributes |= Int32(CT_DIM) }
    if styleAttributes.contains(.underline) { attributes |= Int32(CT_UNDERLINE) }
    if styleAttributes.contains(.reverse) { attributes |= Int32(CT_REVERSE) }
    return ct_cell(
      scalar: cell.scalar.value, marks: cell.marks,
      foreground: style.foreground < 0 ? defaultColors.foreground : style.foreground,
      background: style.background < 0 ? defaultColors.background : style.background,
      attributes: UInt32(attributes))
  }

  package mutating func setPaintsBackground(_ isOn: Bool) {
    let colors: Style =
      switch capabilities.colors {
      case .palette256 where isOn: Style(foreground: 252, background: 234)
      // The Linux console is dark already, and can't dim text that has a color.
      case .eight where isOn && !kind.isLegacy: Style(foreground: 7, background: 0)
      default: .plain
      }
    if colors != defaultColors { displayedSize = nil }
    defaultColors = colors
  }

  package mutating func repaint() {
    displayedSize = nil
    ct_repaint()
  }

  @discardableResult
  package mutating func setMouseReporting(_ isOn: Bool) -> Bool {
    guard kind.supportsMouse(inTerminfo: ct_terminfo_has_mouse()) else { return false }
    ct_set_mouse_reporting(isOn)
    return true
  }

  package mutating func suspend() {
    ct_suspend()
    displayedSize = nil
  }
}
