import Documents
import Engine
import Panels
import Stage
import TUI

/// Everything that keys can do on a screen right now.
///
/// The action bar, the footer, the palette and plain mode's help are views of it, and every key is looked up
/// in it, whether it's pressed or clicked. Neighbors with the same label share a key cap, as in `↑↓ select`.
package struct Keymap<Action: Sendable>: Sendable {
  package typealias Binding = KeyBinding<Action>

  /// The buttons that act on one thing.
  struct Group {
    /// The thing's name or, if it has no buttons, a sentence that says why.
    var subject: String
    var bindings: [Binding]
    var isSelected = false
  }

  /// What the action bar shows.
  var groups: [Group]
  /// How many rows the screen leaves for the action bar, just above the footer.
  let barHeight: Int
  /// What the footer shows, most important first.
  package var footer: [Binding]
  /// The keys that work, or say why they don't, without being in either bar.
  package var others: [Binding]
  /// Whether `?` opens the palette, instead of being typed.
  package var offersHelp = true

  /// - Parameter subject: The name of the selection, if the moves act on it.
  package init(
    subject: String = "", moves: [Binding] = [], barHeight: Int = 0, footer: [Binding], others: [Binding] = []
  ) {
    groups = moves.isEmpty ? [] : [Group(subject: subject, bindings: moves, isSelected: true)]
    self.barHeight = barHeight
    self.footer = footer
    self.others = others
  }

  package var moves: [Binding] { groups.flatMap(\.bindings) }
  /// The bindings of both bars, including any that they have no room for.
  package var listed: [Binding] { moves + footer }

  /// If two bindings have the key, the action bar's comes first, and then the footer's.
  package subscript(key: Key) -> Binding? { (listed + others).first { $0.keys.contains(key) } }

  /// Wraps the actions of one part of a screen in those of the whole.
  package func map<Other>(_ transform: (Action) -> Other) -> Keymap<Other> {
    func mapped(_ bindings: [Binding]) -> [KeyBinding<Other>] { bindings.map { $0.map(transform) } }
    var keymap = Keymap<Other>(barHeight: barHeight, footer: mapped(footer), others: mapped(others))
    keymap.groups = groups.map {
      .init(subject: $0.subject, bindings: mapped($0.bindings), isSelected: $0.isSelected)
    }
    keymap.offersHelp = offersHelp
    return keymap
  }

  /// Adds bindings that take their keys from any move that the action bar doesn't show.
  mutating func addUnlessShown(_ bindings: [Binding]) {
    let keys = bindings.flatMap(\.keys)
    for index in groups.indices {
      groups[index].bindings.removeAll { $0.isRare && $0.keys.contains(where: keys.contains) }
    }
    others = bindings + others
  }

  /// Makes `q` do what Esc does, instead of leaving the screen. Call it while Esc has something to close.
  package mutating func closeLayerOnQ() {
    guard let close = self[.escape] else { return }
    footer.removeAll { $0.key == .character("q") }
    others.insert(close.modified { $0.keys.append(.character("q")) }, at: 0)
  }

  // MARK: Views

  /// The list in plain mode.
  package var lines: [ProseLine] {
    listed.filter { !$0.command.isEmpty && $0.refusal == nil }
      .map { $0.command == $0.label ? "`\($0.command)`" : "`\($0.command)`: \($0.label)" }
      .uniqued().map(ProseLine.item)
  }

  /// What the palette lists. A shared label doesn't say what each of its keys does, so those are left out.
  var paletteBindings: [Binding] {
    Self.sharingCaps(listed).filter { $0.count == 1 && $0[0].refusal == nil }.map { $0[0] }
  }

  /// What can be done only from the palette, such as the moves of something that isn't selected.
  var keylessBindings: [Binding] { others.filter(\.keys.isEmpty) }

  func actionBar(theme: Theme) -> ActionBar {
    let shown = groups.filter { $0.bindings.isEmpty || !$0.bindings.allSatisfy(\.isRare) }
    let barGroups = shown.map { group in
      let buttons = Self.sharingCaps(group.bindings.filter { !$0.isRare }).map {
        ActionBar.Button(keys: Self.names(of: $0), $0[0].label, isPinned: $0[0].isPinned)
      }
      return ActionBar.Group(group.subject, buttons, isSelected: group.isSelected)
    }
    return ActionBar(barGroups, theme: theme)
  }

  /// The way out and the palette are always in view.
  func footerBar(theme: Theme) -> FooterBar {
    func hints(pinned: Bool) -> [KeyHint] {
      Self.sharingCaps(footer.filter { ($0.isPinned || $0.key == .character("q")) == pinned })
        .map { (Self.names(of: $0), $0[0].label) }
    }
    let pinned = hints(pinned: true) + (offersHelp ? [("?", "help")] : [])
    return FooterBar(items: hints(pinned: false) + pinned, pinnedCount: pinned.count, theme: theme)
  }

  /// Draws both bars at the bottom of the canvas.
  func draw(on canvas: inout Canvas, theme: Theme) {
    let (bar, footer) = Rect(canvas.size).split(bottom: barHeight + 1).1.split(bottom: 1)
    canvas.fill(footer)
    actionBar(theme: theme).draw(on: &canvas, in: bar)
    footerBar(theme: theme).draw(on: &canvas, in: footer)
  }

  private static func sharingCaps(_ bindings: [Binding]) -> [[Binding]] {
    bindings.filter { $0.key != nil }.reduce(into: []) { caps, binding in
      if caps.last?.last?.label == binding.label {
        caps[caps.count - 1].append(binding)
      } else {
        caps.append([binding])
      }
    }
  }

  /// Returns the names of the keys in the form that `Key.list` reads.
  private static func names(of bindings: [Binding]) -> String {
    let keys = bindings.compactMap(\.key)
    let digits = keys.compactMap(\.digit)
    guard digits.count > 1, let first = digits.first, let last = digits.last else {
      return keys.map(\.description).joined(separator: " ")
    }
    return "\(first)-\(last)"
  }
}
