import Incidents
import OnlineShop
import Panels
import Stage
import TUI

/// What the operator is looking at, and what their keys mean.
struct Console: Sendable {
  /// The raw value is the key that shows it.
  enum Pane: Unicode.Scalar, Sendable {
    case logs = "l"
    case metrics = "m"
    case traces = "t"
    case changes = "c"
    case actions = "a"
    case services = "s"
    case help = "?"
    case advice = "H"

    /// The ones that share a place on a small screen.
    static let tabs: [Pane] = [.changes, .logs, .metrics, .traces, .actions]
  }

  /// What the operator asks for, beyond looking around.
  enum Order: Equatable, Sendable {
    case perform(String)
    case wait(seconds: Int)
    case togglePause, changeSpeed, askColleague, giveUp
    case request(DrillRequest)
  }

  /// A short list to choose from. An option without an order cancels.
  struct Chooser: Sendable {
    let title: String
    let options: [(row: PickerPane.Row, order: Order?)]
    var index = 0

    func pane(_ theme: Theme) -> PickerPane {
      PickerPane(title, options.map(\.row), selectedIndex: index, theme: theme)
    }
  }

  static let skipSeconds = 5
  /// More rows than any pane has.
  private static let farRows = 10_000

  private(set) var selectedIndex = 0
  private(set) var tab = Pane.changes
  private(set) var expanded: Pane?
  /// How many rows the expanded pane is from where it opened, which is the end for logs and advice.
  private(set) var scrollDistance = 0
  private(set) var chooser: Chooser?

  mutating func update(_ key: Key, _ situation: Situation, on size: Size) -> Order? {
    if chooser != nil { return updateChooser(key, on: size) }
    let screen = ConsoleScreen(self, situation, size: size, theme: Theme())
    switch key {
    case .character(" "): return .togglePause
    case .enter, .character("."): return .wait(seconds: Self.skipSeconds)
    case .character("f"): return .changeSpeed
    case .character("q") where expanded == nil: return .request(.openMenu)
    case .escape, .character("q"): expand(nil)
    case .character("H"):
      expand(.advice)
      return .askColleague
    case .character("G") where situation.isOpen:
      chooser = Chooser(
        title: "Hand the incident over?",
        options: [
          (.init("Keep working on it"), nil), (.init("Hand it over", "This ends your attempt."), .giveUp),
        ])
    case .tab: tab = Pane.tabs[((Pane.tabs.firstIndex(of: tab) ?? 0) + 1) % Pane.tabs.count]
    case .home: move(by: -Self.farRows, screen)
    case .end: move(by: Self.farRows, screen)
    case .up, .character("k"): move(by: -1, screen)
    case .down, .character("j"): move(by: 1, screen)
    case .pageUp: move(by: -screen.layout.body.height + 2, screen)
    case .pageDown: move(by: screen.layout.body.height - 2, screen)
    case .left: select(selectedIndex - 1, situation)
    case .right: select(selectedIndex + 1, situation)
    case .mouse(let mouse): return handle(mouse, screen)
    case .character(let scalar):
      if let number = key.digit { return act(number, screen) }
      if let pane = Pane(rawValue: scalar) { show(pane, screen.layout) }
    default: break
    }
    return nil
  }

  private mutating func handle(_ mouse: Mouse, _ screen: ConsoleScreen) -> Order? {
    switch mouse.action {
    case .wheelUp: move(by: -1, screen)
    case .wheelDown: move(by: 1, screen)
    case .press:
      if let key = screen.key(at: mouse.point) { return update(key, screen.situation, on: screen.size) }
      if let index = screen.serviceIndex(at: mouse.point) { select(index, screen.situation) }
    case .drag, .release: break
    }
    return nil
  }

  private mutating func show(_ pane: Pane, _ layout: ConsoleLayout) {
    if expanded == nil, layout.hasTabs, Pane.tabs.contains(pane), tab != pane {
      tab = pane
    } else {
      expand(expanded == pane ? nil : pane)
    }
  }

  private mutating func expand(_ pane: Pane?) {
    expanded = pane
    scrollDistance = 0
  }

  private mutating func move(by rows: Int, _ screen: ConsoleScreen) {
    guard let expanded, expanded != .services else { return select(selectedIndex + rows, screen.situation) }
    scrollDistance = max(0, min(scrollDistance + (expanded.opensAtEnd ? -rows : rows), screen.hiddenRowCount))
  }

  private mutating func select(_ index: Int, _ situation: Situation) {
    selectedIndex = max(0, min(index, situation.dashboard.services.count - 1))
    scrollDistance = 0
  }

  /// Starts the action with this number, where 0 is the tenth, or offers its choices.
  private mutating func act(_ number: Int, _ screen: ConsoleScreen) -> Order? {
    guard screen.situation.isOpen, let group = screen.actionGroups.dropFirst((number + 9) % 10).first else {
      return nil
    }
    if group.actions.count == 1 { return .perform(group.actions[0].id) }
    chooser = Chooser(
      title: group.name,
      options: group.actions.map { action in
        (.init(action.choice ?? action.title, screen.situation.detail(of: action)), .perform(action.id))
      },
      index: group.actions.firstIndex(where: \.isCurrent) ?? 0)
    return nil
  }

  private mutating func updateChooser(_ key: Key, on size: Size) -> Order? {
    guard let open = chooser else { return nil }
    var chosen: Int?
    switch key {
    case .escape, .character("q"): chooser = nil
    case .up, .character("k"): chooser?.index = max(0, open.index - 1)
    case .down, .character("j"): chooser?.index = min(open.options.count - 1, open.index + 1)
    case .enter: chosen = open.index
    case .mouse(let mouse) where mouse.action == .press:
      chosen = open.pane(Theme()).row(at: mouse.point, in: Rect(size))
    default: chosen = key.digit.map { $0 - 1 }
    }
    guard let chosen, open.options.indices.contains(chosen) else { return nil }
    chooser = nil
    return open.options[chosen].order
  }
}

extension Console.Pane {
  var opensAtEnd: Bool { self == .logs || self == .advice }
}
