import Lessons
import TUI
import Views

/// Chooses the keys that the footer shows, most useful first. It leaves out keys that would be refused.
struct Footer {
  typealias Item = (key: String, label: String)

  /// A position in the footer.
  private enum Slot: Equatable {
    case key(Key)
    /// All of the focused panel's own keys.
    case panelKeys

    static let digits = Slot.key(.character("1"))
    static let enter = Slot.key(.enter)
    static let previousMarker = Slot.key(.character("["))
    static let tab = Slot.key(.tab)

    static func keys(_ names: String) -> [Slot] { Key.list(names).map(Slot.key) }
  }

  private static let playbackSlots = Slot.keys("space , .")
  private static let messageSlots = Slot.keys("d u o")
  private static let leadingSlots = playbackSlots + Slot.keys("[ 1 c")
  private static let trailingSlots = Slot.keys("p P m d u o i a y t / V z H enter tab :")
  /// Help and quit, which stay visible when the other keys don't fit.
  private static let pinnedSlots = Slot.keys("? q")
  /// The remaining global keys that have a label. They come just before help and quit.
  private static let unrankedSlots = CommandTable.bindings
    .filter { $0.panel == nil && $0.label != nil }
    .compactMap { $0.keys.first.map(Slot.key) }
    .filter { !(leadingSlots + trailingSlots + pinnedSlots).contains($0) }

  private let play: Play

  init(_ play: Play) { self.play = play }

  func bar(theme: Theme) -> FooterBar {
    FooterBar(items: items, pinnedCount: Self.pinnedSlots.count, theme: theme)
  }

  var items: [Item] {
    if let overlay = play.overlay { return overlay.footer(in: play) }
    let context = play.context
    let focus = play.workspace.focus
    if let panelItems = play.workspace.status(of: focus, in: context).footer { return panelItems }
    let offscreenPanelLabel =
      play.player.mode.isComparing ? nil : play.workspace.tabStopsToOffscreenPanel(in: context)
    return slots(hasOffscreenPanel: offscreenPanelLabel != nil).flatMap { slot -> [Item] in
      guard case .key(let key) = slot else {
        return (focus.info?.keys ?? []).compactMap { item(for: $0.key, in: focus) }
      }
      guard let item = item(for: key, in: nil) else { return [] }
      switch slot {
      case .digits: return [digitsItem(label: item.label)].compactMap { $0 }
      case .tab: return [(item.key, offscreenPanelLabel ?? item.label)]
      default: return [item]
      }
    }
  }

  private func item(for key: Key, in panel: PanelID?) -> Item? {
    guard let binding = CommandTable.binding(for: key, in: panel), let label = binding.label?(play),
      binding.refusal(in: play) == nil
    else { return nil }
    return (key.description, label)
  }

  /// Returns the item for the number keys. While a question is open, they pick an answer instead of a node.
  private func digitsItem(label: String) -> Item? {
    if let lesson = play.lesson, lesson.answerShortcut != nil || lesson.isQuestionOpen {
      return lesson.answerShortcut
    }
    return (NodeNumberEntry.keyRangeText(in: play.roster), label)
  }

  private func slots(hasOffscreenPanel: Bool) -> [Slot] {
    let lesson = play.lesson
    let isQuestionOpen = lesson?.isQuestionOpen == true
    let hasNothingToPlay = play.player.hasNothingToPlay
    var slots =
      isQuestionOpen && play.workspace.focus == .lesson ? Slot.keys("H tab") + Self.pinnedSlots : defaultSlots

    /// Moves slots to just before the `[` key, or to `fallbackIndex` if that key isn't listed.
    func moveUp(_ movedSlots: [Slot], fallbackIndex: Int) {
      slots.removeAll(where: movedSlots.contains)
      slots.insert(contentsOf: movedSlots, at: slots.firstIndex(of: .previousMarker) ?? fallbackIndex)
    }
    func moveToFront(_ slot: Slot) { slots = [slot] + slots.filter { $0 != slot } }

    if case .message = play.selection { moveUp(Self.messageSlots, fallbackIndex: 0) }
    if hasNothingToPlay { slots.removeAll(where: Self.playbackSlots.contains) }
    if isQuestionOpen {
      moveToFront(lesson?.answerShortcut == nil ? .enter : .digits)
    } else if lesson?.awaitsReplay == true {
      moveToFront(.key(.character("R")))
    } else if hasNothingToPlay || lesson?.isFinished == true {
      moveToFront(.enter)
    }
    // Tab is the only way to reach a panel that the lesson mentions but that doesn't fit.
    if hasOffscreenPanel, let index = slots.firstIndex(of: .tab) { moveUp([.tab], fallbackIndex: index) }
    return slots
  }

  private var defaultSlots: [Slot] {
    let hasSecondaryKeys = play.workspace.focus.info?.traits.contains(.secondaryKeys) == true
    let leading = hasSecondaryKeys ? Self.leadingSlots + [.panelKeys] : [.panelKeys] + Self.leadingSlots
    return leading + Self.trailingSlots + Self.unrankedSlots + Self.pinnedSlots
  }
}
