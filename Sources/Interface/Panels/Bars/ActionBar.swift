import Stage
import TUI

/// The moves that can be made now, in words, grouped by what they act on.
/// ```
///  n2:    c  Restart
///  user:  r  Read the greeting   w  Write "bye"                ?  More…
/// ```
/// Whatever doesn't fit gives way to the key for the palette, which lists everything.
package struct ActionBar: Pane {
  package struct Button: Equatable, Sendable {
    /// The names of its keys, in the form that `Key.list` reads.
    package let keys: String
    package let label: String
    /// Whether other buttons make room for this one.
    let isPinned: Bool

    package init(keys: String, _ label: String, isPinned: Bool = false) {
      self.keys = keys
      self.label = label
      self.isPinned = isPinned
    }

    package init(_ key: Key, _ label: String) { self.init(keys: key.description, label) }

    /// Nil if the button has several keys.
    package var key: Key? { Key(keys) }

    fileprivate var width: Int { KeyCap(keys).text.columns + 1 + label.columns }
  }

  package struct Group: Equatable, Sendable {
    package let subject: String
    package fileprivate(set) var buttons: [Button]
    /// Whether the subject is the selection.
    package let isSelected: Bool

    package init(_ subject: String, _ buttons: [Button], isSelected: Bool = false) {
      self.subject = subject
      self.buttons = buttons
      self.isSelected = isSelected
    }

    fileprivate var heading: String {
      subject.isEmpty || buttons.isEmpty ? subject : ActionBar.title(ofSubject: subject) + ":"
    }

    /// Removes the least important button. Returns false if they're all pinned.
    fileprivate mutating func dropButton() -> Bool {
      buttons.lastIndex { !$0.isPinned }.map { buttons.remove(at: $0) } != nil
    }
  }

  /// A subject or a button, and where it's drawn.
  private struct Piece {
    let rect: Rect
    let spans: [Span]
    let isButton: Bool
  }

  /// Where rows may end, from the tidiest to the most compact.
  private enum Wrapping: CaseIterable { case afterEachGroup, betweenGroups, anywhere }

  private static let gap = 2
  private static let buttonPadding = Button(keys: more.keys, "").width + gap
  /// Opens the palette.
  private static let more = Button(keys: "?", "More…", isPinned: true)
  package static let partitionLabel = "Partition…"
  package static let settingsLabel = "Settings"
  package static let messagesLabel = "Messages"

  /// Returns the columns that a button with a one-letter key takes, including the gap after it.
  static func columns(forButton label: String) -> Int { label.columns + buttonPadding }

  /// Returns what to call a subject. A name of one small letter would be taken for a move's key.
  static func title(ofSubject name: String) -> String {
    name.count == 1 && name.first?.isLowercase == true ? "node \(name)" : name
  }

  package let groups: [Group]
  package var theme: Theme
  /// The key of the button that Enter would press, in a menu.
  package var cursor: Key?
  /// Whether the keys stand out as caps, as a puzzle's moves do.
  package var fillsKeys = false
  /// Whether "More…" replaces the buttons that don't fit. Free play leaves that key to the footer.
  package var offersMore = true
  /// The keys whose buttons go at the right edge if they end a group, since they aren't about its subject.
  package var cornerKeys: [Key] = []

  package init(_ groups: [Group], theme: Theme) {
    self.groups = groups
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      for piece in pieces(in: rect) {
        canvas.write(piece.spans, at: Point(piece.rect.x, piece.rect.y), width: piece.rect.width)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the first row below the buttons, or nil if there are none.
  package func bottom(in rect: Rect) -> Int? { pieces(in: rect).last?.rect.maxY }

  package func fits(in rect: Rect) -> Bool { fitting(groups, in: rect, [.anywhere]) != nil }

  /// Gives each group its own row if that fits. Otherwise it runs them together, or leaves out some buttons.
  private func pieces(in rect: Rect) -> [Piece] {
    let hasPins = !cornerKeys.isEmpty || groups.last?.buttons.contains(where: \.isPinned) == true
    let wrappings = hasPins ? [.afterEachGroup, .betweenGroups] : Wrapping.allCases
    if let pieces = fitting(groups, in: rect, wrappings) { return pieces }
    if hasPins, let pieces = keepingPinnedButtons(of: groups, in: rect) { return pieces }
    let width = offersMore ? Self.more.width : 0
    let moreRect = Rect(x: rect.maxX - 1 - width, y: rect.maxY - 1, width: width, height: 1)
    var shown = flow(groups, in: rect, wrapping: .anywhere).prefix {
      ($0.rect.y, $0.rect.maxX) < (moreRect.y, moreRect.x)
    }
    while shown.last?.isButton == false { shown.removeLast() }
    guard offersMore else { return Array(shown) }
    return shown + [Piece(rect: moreRect, spans: spans(of: Self.more), isButton: true)]
  }

  /// Trims all groups but the first to one row, and the first to the rows above that.
  private func keepingPinnedButtons(of groups: [Group], in rect: Rect) -> [Piece]? {
    var (first, rest) = (groups[0], Array(groups.dropFirst()))
    let (upper, lastRow) = rect.split(bottom: 1)
    while fitting(rest, in: lastRow, [.anywhere]) == nil {
      guard let index = rest.indices.reversed().first(where: { rest[$0].dropButton() }) else { return nil }
      // A sender's name goes with its last request, since the pinned buttons that follow aren't about it.
      if index > 0, rest[index].buttons.allSatisfy(\.isPinned) {
        let pinned = rest.remove(at: index).buttons
        rest[index - 1].buttons += pinned
      }
      rest.removeAll { $0.buttons.isEmpty }
    }
    let ending = offersMore ? [Self.more] : []
    first.buttons += ending
    // Without a sender to name, the last row has room for more of the selection's moves.
    let sharesRow = rest.allSatisfy(\.subject.isEmpty)
    while fitting([first] + (sharesRow ? rest : []), in: sharesRow ? rect : upper, [.betweenGroups]) == nil {
      if first.dropButton() { continue }
      // Even the pinned buttons are too many, so the last move goes.
      guard first.buttons.count > 1 + ending.count else { return nil }
      first.buttons.remove(at: first.buttons.count - 1 - ending.count)
    }
    return fitting([first] + rest, in: rect, Wrapping.allCases)
  }

  /// Returns the first of these layouts that fits.
  private func fitting(_ groups: [Group], in rect: Rect, _ wrappings: [Wrapping]) -> [Piece]? {
    for wrapping in wrappings {
      let pieces = flow(groups, in: rect, wrapping: wrapping)
      if pieces.allSatisfy({ $0.rect.y < rect.maxY }) { return pieces }
    }
    return nil
  }

  private func flow(_ groups: [Group], in rect: Rect, wrapping: Wrapping) -> [Piece] {
    var pieces: [Piece] = []
    let left = rect.x + 1
    var next = Point(left, rect.y)
    let headingWidth = wrapping == .afterEachGroup ? groups.map(\.heading.columns).max() ?? 0 : 0
    let indent = headingWidth > 0 && headingWidth < rect.width / 6 ? headingWidth + 1 : 0
    func add(_ spans: [Span], isButton: Bool = false) {
      let width = spans.reduce(0) { $0 + $1.text.columns }
      if next.x > left, next.x + width >= rect.maxX { next = Point(left + indent, next.y + 1) }
      let area = Rect(x: next.x, y: next.y, width: min(width, rect.maxX - 1 - next.x), height: 1)
      pieces.append(Piece(rect: area, spans: spans, isButton: isButton))
      next.x = area.maxX + (isButton ? Self.gap : 1)
    }
    for group in groups {
      // A subject always shares a row with its first button.
      let unbroken = group.buttons.prefix(wrapping == .anywhere ? 1 : .max)
      let width = unbroken.reduce(Self.title(ofSubject: group.subject).columns) { $0 + $1.width + Self.gap }
      if next.x > left, wrapping == .afterEachGroup || next.x + 1 + width >= rect.maxX {
        next = Point(left, next.y + 1)
      } else if next.x > left {
        next.x -= 1
        add([Span("│", theme.style(.faint))])
      }
      if headingWidth > 0 || !group.heading.isEmpty {
        let style = group.isSelected ? Style(attributes: .bold) : theme.style(.muted)
        add([Span(group.heading.padded(to: headingWidth), style)])
      }
      for button in group.buttons {
        if button == group.buttons.last, button.key.map(cornerKeys.contains) == true {
          next.x = max(next.x, rect.maxX - 1 - button.width)
        }
        add(spans(of: button), isButton: true)
      }
    }
    return pieces
  }

  private func spans(of button: Button) -> [Span] {
    let cap = KeyCap(button.keys)
    let key = cap.isRange ? cap.keys.first : cap.keys.last
    let hasCursor = cursor != nil && key == cursor
    let label = Span(
      (hasCursor ? "►" : " ") + button.label, hasCursor ? theme.style(.selection) : .plain, key: key)
    return cap.spans(theme: theme, isFilled: fillsKeys) + [label]
  }
}
