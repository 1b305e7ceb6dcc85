import Lessons
import Panels
import Stage
import TUI

/// Chooses the few keys that matter right now, most useful first. It leaves out keys that would be refused,
/// and those that the lesson's page already shows.
struct Footer {
  typealias Item = (key: String, label: String)

  private let play: PlayScreen

  init(_ play: PlayScreen) { self.play = play }

  func bar(theme: Theme) -> FooterBar {
    let (leading, pinned) = groups
    return FooterBar(items: leading + pinned, pinnedCount: pinned.count, theme: theme)
  }

  var items: [Item] { bar(theme: Theme()).items }

  /// The keys that are shown as far as they fit, and those that are always at the right edge.
  private var groups: (leading: [Item], pinned: [Item]) {
    // An overlay's last key is the one that closes it.
    if let items = play.overlay?.footer(in: play) { return (items.dropLast(), items.suffix(1)) }
    let panelItems = play.workspace.status(of: focus, in: play.context).footer
    let help = panelItems.map { Array($0.suffix(1)) } ?? items(for: Key.list("?"))
    if play.controller.mode.isComparing, panelItems == nil { return (comparisonItems, help) }
    let pageItems = play.lesson == nil ? [] : play.workspace.pageKeys(in: play.context)
    // While the learner works on a goal, the keys that make moves matter more than the ways out.
    let isActing = play.lesson?.goal != nil && play.lesson?.taskState == .open && !play.workspace.isReading
    let urgentItems = isActing ? pageItems.filter { $0.key == "z" } : pageItems
    let others = panelItems.map { $0.dropLast() + pageItems } ?? lessonItems ?? runItems(with: pageItems)
    // While acting, there's no room for both H and ?, and the hint matters more.
    let hint = isActing ? pageItems.filter { $0.key == "H" } : []
    let pinned = items(for: Key.list("T")) + (hint.isEmpty ? help : hint)
    var seenKeys = Set(pinned.map(\.key))
    return ((urgentItems + others).filter { seenKeys.insert($0.key).inserted }, pinned)
  }

  private var focus: PanelID { play.workspace.focus }

  private var comparisonItems: [Item] {
    items(for: Key.list("space , .")) + [("tab", "other run"), ("esc", "close")]
  }

  /// The keys for a page that's only about its text, or nil on any other page.
  private var lessonItems: [Item]? {
    guard let lesson = play.lesson, focus == .lesson else { return nil }
    let back = lesson.stepIndex == 0 && lesson.pageIndex == 0 ? [] : [("backspace", "previous page")]
    if lesson.isInRecap { return [("up down", "scroll")] + back + [("L", "lessons")] }
    if lesson.isFinished, lesson.challenge != nil {
      return items(for: Key.list("R")) + [("0", "try again"), ("L", "lessons")]
    }
    if lesson.isFinished { return back + [("L", "lessons")] + items(for: Key.list("space")) }
    guard lesson.isQuestionOpen else { return nil }
    let answer = lesson.answerShortcut.map { [$0] } ?? [("esc", "clear")]
    guard play.workspace.isReading || !ScreenLayout.isCompact(play.size) else { return answer + back }
    return answer + [("left right", "how sure")] + offscreenPanelItems + back
  }

  private func runItems(with pageItems: [Item]) -> [Item] {
    let isWide = play.size.width >= 100
    let canPlay = !play.controller.hasNothingToPlay || play.lesson?.awaitsReplay == true
    var result = pendingQuestionItems + panelItems + items(for: canPlay ? Key.list("space") : [])
    if case .message = play.selection, play.lesson != nil { result += items(for: Key.list("d u o")) }
    result += items(for: keysThatThePageNames) + pageItems
    if play.lesson != nil { result += items(for: Key.list("R")) }
    if canPlay { result += items(for: Key.list(isWide ? ", ." : ".")) }
    if play.lesson == nil { result += items(for: Key.list("! E")) }
    if case .message = play.selection { result += items(for: Key.list("d u o")) }
    if play.controller.audience != .everyone { result.append(("V", "show everything")) }
    result += offscreenPanelItems
    if focus == .diagram, isWide { result.append(("left right", "select")) }
    result += items(for: Key.list(play.world.partitionSides.count > 1 ? "c P" : "c p"))
    result += items(for: Key.list(play.session.scenario.hasWorkload ? "a W i" : "i a"))
    if let lesson = play.lesson, lesson.challenge == nil { result.append(("backspace", "previous page")) }
    return result + items(for: Key.list("tab m y z t q"))
  }

  /// The keys that answer a question while another panel has focus.
  private var pendingQuestionItems: [Item] {
    guard let lesson = play.lesson, lesson.isQuestionOpen else { return [] }
    return lesson.answerShortcut.map { [$0] } ?? items(for: [.enter])
  }

  /// The focused panel's own keys, and the one that closes it.
  private var panelItems: [Item] {
    let keys = (focus.info?.keys ?? []).map(\.key)
    let isClosable =
      focus == play.workspace.detail
      || focus == play.workspace.stage && focus != play.workspace.lessonStage(in: play.context)
        && focus != .diagram
    return items(for: keys, in: focus) + (isClosable ? [("esc", "close")] : [])
  }

  /// Tab, if it's the only way to reach a panel that the lesson mentions.
  private var offscreenPanelItems: [Item] {
    play.workspace.tabStopsToOffscreenPanel(in: play.context).map { [("tab", $0)] } ?? []
  }

  /// The keys in the page's instruction, which may be off the screen by the time they're needed.
  private var keysThatThePageNames: [Key] {
    guard let lesson = play.lesson, lesson.taskState == .open else { return [] }
    let instruction = lesson.page.prose.last { $0.role == .instruction }?.markup { _ in "" } ?? ""
    let names = instruction.split(separator: "<kbd>").map { $0.prefix { $0 != "<" } }
    return names.filter { $0 == "." || $0.count == 1 && $0.first?.isLetter == true }.compactMap {
      Key(String($0))
    }
  }

  private func items(for keys: [Key], in panel: PanelID? = nil) -> [Item] {
    keys.compactMap { key in
      guard let binding = CommandTable.binding(for: key, in: panel), let label = binding.label?(play),
        binding.refusal(in: play) == nil
      else { return nil }
      return (key.description, label)
    }
  }
}
