import App
import Engine
import Figures
import Incidents
import Lessons
import Panels
import Stage
import TUI

extension DashboardBrowser.Page {
  static let actions = Self("Actions", selects: true)
  static let advice = Self("Hints", opensAtEnd: true)
  static let diagnosis = Self("Diagnosis")
}

/// What the operator is looking at, and what they can do to it.
struct Console: Sendable {
  typealias Page = DashboardBrowser.Page

  /// What the operator asks for, beyond looking around.
  enum Order: Equatable, Sendable {
    case perform(String)
    /// List the alternatives in the group with this name.
    case open(group: String)
    case wait(seconds: Int)
    case changeSpeed(by: Int)
    case togglePause, goLive, undo, askColleague, giveUp
  }

  typealias Offer = KeyBinding<Order>

  static let stepSeconds = 5
  /// The key for a failover, a flush or the like. It's harmless nowhere, so nobody presses it out of habit.
  private static let drasticKey = "x"

  var browser: DashboardBrowser
  /// The search that's being typed.
  private(set) var searchField: TextField?
  /// The group whose alternatives the action bar lists, in place of the service's actions.
  var openGroup: String?
  /// A recording leaves the diagnosis out, so its replay has no tab for one.
  var isReplay = false

  init(_ situation: Situation) { browser = DashboardBrowser(situation.dashboard) }

  var tab: Page { browser.page }

  mutating func show(_ page: Page) {
    browser.show(page)
    openGroup = nil
    searchField = nil
  }

  func tabs(in situation: Situation) -> [Page] {
    (situation.isOpen || isReplay ? browser.pages + [.actions] : [.diagnosis] + browser.pages) + [.advice]
  }

  /// Returns the actions that can be started on the selected service, or the alternatives in the open group.
  func moves(in situation: Situation) -> (subject: String, offers: [Offer]) {
    let service = browser.service.name
    var letters = Mnemonics(excluding: "gl" + Self.drasticKey)
    let groups = situation.actionGroups(for: service)
    let restart = groups.first { $0.actions[0].id == "restart \(service)" }
    let drastic = groups.first { $0 != restart && $0.actions.count == 1 && $0.actions[0].risk == .disruptive }
    var offers: [Offer] = []
    for group in groups {
      // Even a group that isn't on offer takes its letter, so that the others keep theirs.
      let key = group == restart ? "c" : group == drastic ? Self.drasticKey : letters.take(for: group.name)
      guard let action = group.actions.first(where: situation.canStart) else { continue }
      if group.name == openGroup { return alternatives(in: group, openedWith: key, situation) }
      if group.actions.count == 1 {
        offers.append(Offer(key, group.name, .perform(action.id), command: action.id))
      } else {
        offers.append(
          Offer(key, group.name + "…", .open(group: group.name), command: "actions \(service)"))
      }
    }
    let warning = "Someone else will take over, which ends your attempt."
    return (service, offers + [Offer("g", "Give up", .giveUp, command: "give up", warning: warning)])
  }

  /// Returns what can be started on any service, so that the palette takes what plain mode does.
  func paletteMoves(in situation: Situation) -> [Offer] {
    var seen: Set<String> = []
    let groups = situation.dashboard.services.flatMap { situation.actionGroups(for: $0.name) }
    return groups.flatMap(\.actions).filter { situation.canStart($0) && seen.insert($0.id).inserted }.map {
      Offer("", $0.title, .perform($0.id), command: $0.id)
    }
  }

  private func alternatives(in group: Situation.ActionGroup, openedWith key: String, _ situation: Situation)
    -> (subject: String, offers: [Offer])
  {
    // A doubled key press mustn't choose anything.
    var letters = Mnemonics(excluding: "gl" + key)
    let offers = group.actions.compactMap { action -> Offer? in
      let choice = action.choice ?? action.title
      // Even the current value takes its letter, so that the others keep theirs.
      let letter = letters.take(for: choice)
      guard situation.canStart(action) else { return nil }
      return Offer(letter, choice.capitalizedFirst, .perform(action.id), command: action.id)
    }
    return ("\(group.name) (\(group.facts))", offers)
  }

  /// Switches tabs, searches, selects or scrolls. Returns false if the key does none of those.
  mutating func navigate(_ key: Key, _ situation: Situation, on size: Size) -> Bool {
    let screen = ConsoleScreen(console: self, situation: situation, size: size, theme: Theme())
    let tabs = tabs(in: situation)
    let position = browser.position
    if let index = screen.tabBar.index(after: key, in: screen.tabRow) {
      show(tabs[index])
    } else if tab == .diagnosis {
      return false
    } else if key == .escape {
      show(openGroup == nil && searchField == nil && browser.query.isEmpty ? tabs[0] : tab)
    } else if searchField != nil || key == .character("/") {
      editSearch(key)
    } else if browser.navigate(key, screen.pane, in: screen.pageArea),
      key.isMouse || browser.position != position
    {
      openGroup = nil
    } else {
      return key.isMouse
    }
    return true
  }

  private mutating func editSearch(_ key: Key) {
    searchField?.handle(key)
    let field = searchField ?? TextField(browser.query)
    browser.show(.logs, searchingFor: field.text)
    searchField = key == .enter ? nil : field
    openGroup = nil
  }
}
