import Documents
import Engine
import Stage
import TUI

/// What `?` opens on any screen: a list of what can be done now, which typing searches along with the
/// glossary. It takes the bottom half of the area that it's given, or more for a long passage.
package struct CommandPalette<Action: Sendable>: Sendable {
  package struct Entry: Sendable {
    /// The name of the key that does the same thing, such as `space`. It's empty if there is none.
    package let key: String
    package let title: String
    package let detail: String
    /// Nil for a glossary term whose lesson can't be opened from here.
    package let action: Action?
    /// For a glossary term or a passage, the paragraphs that go under the list while it's selected.
    package var definition: [String] = []
    /// Whether the entry is listed before anything has been typed.
    package let isSuggested: Bool
    /// Lower ranks go first in that list. A search ignores this.
    package var rank = Int.max
    /// The commands that it's the easy way to give. A search for one of them finds it first.
    package var aliases: [String] = []

    package init(
      key: String = "", _ title: String, detail: String = "", isSuggested: Bool = true, action: Action?
    ) {
      self.key = key
      self.title = title
      self.detail = detail
      self.isSuggested = isSuggested
      self.action = action
    }

    /// Returns whether some text is the whole title, or the name of a command that it stands for.
    fileprivate func isNamed(_ text: String) -> Bool {
      let name = text.lowercased()
      return [name, name + "…"].contains(title.lowercased()) || "\(detail) ".hasPrefix(":\(name) ")
        || aliases.contains(name)
    }
  }

  package enum Response: Sendable {
    case canceled
    case chosen(Action)
  }

  private let entries: [Entry]
  private let suggestions: [Entry]
  private let terms: @Sendable (String) -> [Entry]
  /// The title of a list that the owner has supplied, until the next edit.
  private var title: String?
  private let placeholder: String
  /// What's listed. Each edit replaces it with the matches, which the owner may then add to.
  package var rows: [Entry]
  /// Nil until the learner types or moves, so that opening help and pressing Enter does no damage.
  package private(set) var selectedIndex: Int?
  /// A mistake in the text, which is pointed out until the next edit.
  package var error: Diagnostic?
  /// A remark under the text, until the next edit.
  package var note: String?
  /// The answer to the last key, if that did nothing. It goes on the bottom edge.
  package var advice = ""
  /// The words to highlight in a definition or a passage, until the next edit.
  package var soughtWords = SoughtWords()
  /// Whether it keeps room for a whole passage, so that it doesn't change size with every letter.
  package var isTall = false

  package var field = TextField() {
    didSet {
      guard field.text != oldValue.text else { return }
      rows = matches(for: field.text.trimmed)
      selectedIndex = field.text.trimmed.isEmpty ? nil : 0
      error = nil
      note = nil
      title = nil
      soughtWords = SoughtWords()
    }
  }

  /// - Parameter terms: Returns the glossary's entries for a search.
  package init(
    _ entries: [Entry], terms: @escaping @Sendable (String) -> [Entry] = { _ in [] },
    placeholder: String = "Type to search, or to look up a term"
  ) {
    self.entries = entries
    self.terms = terms
    self.placeholder = placeholder
    suggestions = entries.filter(\.isSuggested).sorted { $0.rank < $1.rank }
    rows = suggestions
  }

  /// The row that Enter acts on.
  package var selectedRow: Entry? { selectedIndex.flatMap { rows[ifPresent: $0] } }

  /// Lists other rows until the next edit.
  package mutating func list(_ rows: [Entry], title: String, selecting index: Int? = 0) {
    self.rows = rows
    self.title = title
    selectedIndex = index
  }

  /// Returns the entries in which each word of the query starts a word, and then the glossary's terms. Any
  /// that the query names exactly come first.
  private func matches(for query: String) -> [Entry] {
    guard !query.isEmpty else { return suggestions }
    let prefixes = query.lowercased().split(separator: " ")
    let found = entries.filter { entry in
      let text = "\(entry.key) \(entry.title) \(entry.detail)".lowercased()
      let words = text.split(separator: " ") + text.split { !$0.isLetter && !$0.isNumber }
      return entry.isNamed(query) || prefixes.allSatisfy { prefix in words.contains { $0.hasPrefix(prefix) } }
    }
    let rows = found + terms(query)
    return rows.filter { $0.isNamed(query) } + rows.filter { !$0.isNamed(query) }
  }

  // MARK: Input

  /// Handles a key or a mouse event. Returns nil if the palette stays open.
  ///
  /// - Parameter area: The area that the palette is drawn in.
  package mutating func handle(_ key: Key, in area: Rect) -> Response? {
    switch key {
    case .escape: return .canceled
    case .backspace where field.text.isEmpty, .character("?") where field.text.isEmpty: return .canceled
    // People type these out of habit, to start a command or a search.
    case .character(":") where field.text.isEmpty, .character("/") where field.text.isEmpty: break
    case .enter:
      guard let selectedIndex else { return .canceled }
      if let action = rows[ifPresent: selectedIndex]?.action { return .chosen(action) }
      return title == nil ? nil : .canceled
    case .up: moveSelection(by: -1)
    case .down: moveSelection(by: 1)
    case .pageUp: moveSelection(by: -layout(in: area).list.height)
    case .pageDown: moveSelection(by: layout(in: area).list.height)
    case .mouse(let mouse) where mouse.action == .wheelUp: moveSelection(by: -1)
    case .mouse(let mouse) where mouse.action == .wheelDown: moveSelection(by: 1)
    case .mouse(let mouse) where mouse.action == .press:
      let layout = layout(in: area)
      guard layout.box.contains(mouse.point) else { return .canceled }
      let index = layout.firstIndex + mouse.point.y - layout.list.y
      guard layout.list.contains(mouse.point), rows.indices.contains(index) else { return nil }
      selectedIndex = index
      // A click on a term asks for its definition, not for its lesson.
      return rows[index].definition.isEmpty ? handle(.enter, in: area) : nil
    default: field.handle(key)
    }
    return nil
  }

  private mutating func moveSelection(by step: Int) {
    selectedIndex = ((selectedIndex ?? -1) + step).clamped(toLast: rows.count - 1)
  }

  // MARK: Drawing

  private struct Layout {
    let box: Rect
    let field: Rect
    let list: Rect
    /// The index of the first visible row.
    let firstIndex: Int
    /// The wrapped error, note or definition, which goes under the list.
    let remark: [String]
  }

  private var remark: [String] {
    if let error { return [error.message.replacing("`", with: "'").capitalizedFirst] }
    guard let row = rows[ifPresent: selectedIndex ?? 0] else { return [note ?? "No matches."] }
    return row.definition.isEmpty ? [note].compactMap(\.self) : row.definition
  }

  private func layout(in area: Rect) -> Layout {
    let textWidth = max(2, area.width - 4)
    let lines = remark.flatMap { wrapped($0[...], width: textWidth, indent: 0, splitsWords: true) }
    let usualHeight = isTall ? 20 : min(16, max(10, (area.height + 1) / 2))
    // The border, the field, its rule and a gap take five rows.
    let neededHeight = 5 + min(3, rows.count) + lines.count
    let box = area.split(bottom: max(usualHeight, neededHeight)).1
    let inside = box.inset(top: 1, left: 2, bottom: 1, right: 2)
    let height = inside.height - 2 - (lines.isEmpty ? 0 : lines.count + 1)
    let list = inside.inset(top: 2).split(top: error == nil ? min(rows.count, max(1, height)) : 0).0
    return Layout(
      box: box, field: inside.split(top: 1).0, list: list,
      firstIndex: max(0, min((selectedIndex ?? 0) - list.height / 2, rows.count - list.height)), remark: lines
    )
  }

  package func draw(on canvas: inout Canvas, in area: Rect, theme: Theme) {
    let layout = layout(in: area)
    let hasMore = !layout.list.isEmpty && layout.firstIndex + layout.list.height < rows.count
    let frame = theme.dialogFrame(
      title ?? "What you can do", note: advice, rightNote: hasMore ? "▼ more" : "")
    let inside = frame.draw(on: &canvas, in: layout.box, glyphs: theme.glyphs)
    canvas.withClip(to: inside) { canvas in
      drawField(on: &canvas, in: layout.field, theme: theme)
      drawRows(from: layout.firstIndex, on: &canvas, in: layout.list, theme: theme)
      for (y, line) in zip((layout.list.maxY + (layout.list.isEmpty ? 0 : 1))..., layout.remark) {
        canvas.write(line, at: Point(layout.list.x, y), style: error == nil ? .plain : theme.style(.bad))
      }
      if error == nil, !rows.isEmpty { canvas.underline(soughtWords, in: inside.inset(top: 2)) }
    }
    theme.applyASCIIFallback(&canvas, in: layout.box)
  }

  /// Draws the text, and under it a rule that points at any error.
  private func drawField(on canvas: inout Canvas, in rect: Rect, theme: Theme) {
    // An error can point past the end of the text, at something that's missing.
    func columns(before offset: Int) -> Int {
      String(field.text.prefix(max(0, offset))).columns + max(0, offset - field.text.count)
    }
    let line = rect.inset(left: 1)
    canvas.write(":", at: rect.origin, style: theme.style(.accent).adding(.bold))
    let left = field.draw(on: &canvas, in: line).x - columns(before: field.cursor)
    if field.text.isEmpty { canvas.write(" " + placeholder, at: line.origin, style: theme.style(.muted)) }
    let rule = Rect(x: rect.x, y: rect.maxY, width: rect.width, height: 1)
    canvas.fill(rule, with: Cell("─", theme.style(.frame)))
    guard let error else { return }
    let point = rule.cell(nearest: Point(left + columns(before: error.column - 1), rule.y))
    canvas[point] = Cell("▲", theme.style(.bad).adding(.bold))
  }

  private func drawRows(from firstIndex: Int, on canvas: inout Canvas, in rect: Rect, theme: Theme) {
    let caps = rows.map { KeyCap($0.key).text }
    let keyWidth = caps.map(\.columns).max() ?? 0
    let titleWidth = min(rect.width * 3 / 5, rows.map(\.title.columns).max() ?? 0)
    for (y, index) in zip(rect.y..<rect.maxY, firstIndex...) {
      let highlight = index == selectedIndex ? theme.style(.selection) : nil
      if let highlight {
        canvas.fill(Rect(x: rect.x, y: y, width: rect.width + 1, height: 1), with: Cell(" ", highlight))
        canvas[Point(rect.x - 1, y)] = Cell(theme.glyph(.selection), highlight)
      }
      let spans = [
        Span(caps[index].padded(to: keyWidth + 1), highlight ?? theme.style(.focusedFrame)),
        Span(rows[index].title.padded(to: titleWidth) + "  ", highlight ?? .plain),
        Span(rows[index].detail, highlight ?? theme.style(.muted)),
      ]
      canvas.write(spans, at: Point(rect.x, y), width: rect.width)
    }
  }
}
