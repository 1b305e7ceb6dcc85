import Conditions
import Engine
import Lessons
import TUI

/// Works out how many rows to reserve for the action bar.
///
/// The bar holds buttons for the learner's moves, and sometimes settings, which go to the left of the buttons
/// or above them. The buttons change with the selection, so the bar is sized for the widest set that the page
/// permits. That keeps the picture from jumping, and lets `netsplit check` tell how many rows are left.
///
///     settings  buttons      side by side, if everything fits in one row
///
///     settings               otherwise stacked, with one to three rows of buttons
///     buttons
///
/// A *page* is one step of a lesson, and its `Activity` says which moves it permits. The *picture* is the
/// system's diagram.
struct ActionSpace {
  /// The columns for the button that explains a verdict, which can appear even if there are no others.
  private static let whyButtonWidth = 20

  /// Whether the bar shows a menu, which gets any rows that can be spared.
  var isMenuOpen = false

  /// The columns for the widest set of buttons, if they were all in one row.
  private var buttonsWidth: Int { buttons.total }
  private let buttons: ButtonWidths
  private let settings: SettingsBar?
  /// Free play has too many moves to show them all, so its buttons get rows based on the screen's size alone.
  var isFreePlay = false
  /// Whether the bar has only an explanation's buttons, and no need for a second row.
  var isSingleRow = false

  /// - Parameter activity: The page's rules, or nil if every move is permitted.
  init(_ activity: Activity?, roster: Roster, settings: SettingsBar? = nil) {
    self.settings = settings
    buttons = ButtonWidths(activity: activity, roster: roster, hasSettingsBar: settings != nil)
  }

  func rows(on size: Size) -> Int {
    guard let (settingsRows, settingsWidth) = settings?.extent(width: size.width) else {
      return buttonRows(on: size)
    }
    let buttonsWidth = buttonsWidth
    if buttonsWidth == 0 { return settingsRows }
    let gap = 3
    let fitsInOneRow = settingsRows == 1 && settingsWidth + gap + buttonsWidth <= size.width
    return fitsInOneRow ? 1 : settingsRows + buttonRows(on: size)
  }

  /// Returns the rows to keep for the bar in a narrow column, where a row often has only one button.
  func rows(inColumnOf width: Int) -> Int {
    let maxButtonRows = 10
    let settingsRows = settings?.extent(width: width).rows ?? 0
    return settingsRows + min(maxButtonRows, 2 + 2 * buttonsWidth / width)
  }

  /// Returns how many of the bar's rows come out of the picture's height, instead of a puzzle's text. The
  /// picture gives up one row for stacked settings, because a separate panel for them would take many more.
  func rowsFromPicture(on size: Size) -> Int { settings != nil && rows(on: size) > 1 ? 1 : 0 }

  /// Divides the bar between the settings and the buttons. Returns nil if it shows no settings.
  func divide(_ bar: Rect) -> (settings: Rect, buttons: Rect?)? {
    guard !isMenuOpen, !isSingleRow, let settings else { return nil }
    let (settingsRows, settingsWidth) = settings.extent(width: bar.width)
    if bar.height > settingsRows {
      let (top, bottom) = bar.split(top: settingsRows)
      return (settings: top, buttons: bottom)
    }
    // There's no row left below the settings, so the buttons go beside them or are left out.
    let hasRoomForWhyButton = settingsWidth + Self.whyButtonWidth < bar.width
    if settingsRows == 1, buttonsWidth > 0 || hasRoomForWhyButton {
      let (left, right) = bar.split(left: settingsWidth + 1)
      return (settings: left, buttons: right)
    }
    return (settings: bar, buttons: nil)
  }

  private func buttonRows(on size: Size) -> Int {
    if isFreePlay {
      let isShort = size.height < 30
      let isVeryWide = size.width >= 200
      return isShort || isVeryWide ? 2 : 3
    }
    let buttonsWidth = buttonsWidth
    if buttonsWidth <= size.width { return 1 }
    // A button can't be split across rows, so the end of the first row may go unused.
    let columnsLostToWrapping = 12
    let fitsInTwoRows = buttonsWidth + columnsLostToWrapping <= 2 * size.width
    return fitsInTwoRows || ScreenLayout.fitsOnlyOnePanel(size) ? 2 : 3
  }
}

/// Measures each group of buttons. A group that the page doesn't permit takes no columns.
private struct ButtonWidths {
  /// The columns for buttons whose words aren't known until the run is under way.
  private enum Allowance {
    /// A clock's jump or a link's ends.
    static let detailedFault = 22
    static let nodeView = 17
    static let deliveries = 36
    /// For a page that permits requests, but doesn't list particular ones.
    static let requests = 70
    static let settingsPanel = 50
  }

  let activity: Activity?
  let roster: Roster
  let hasSettingsBar: Bool

  var total: Int { forSelection + forPartitions + forRequests + forSettings }

  /// The columns that each permission adds while a node is selected.
  private var nodeButtons: [Permission: Int] {
    let node = NodeID(0)
    return [
      .command(.crash): button(for: .crash(node, .plain), .restart(node)),
      .wipe: button(for: .crash(node, .wipe)),
      .command(.freeze): button(for: .freeze(node, for: nil), .thaw(node)),
      .command(.slow): button(for: .slow(node, times: 2), .slow(node, times: 1)),
      .command(.clock): Allowance.detailedFault, .command(.cut): Allowance.detailedFault,
      .view(.nodeView): Allowance.nodeView,
    ]
  }

  /// The same, while a message is selected.
  private var messageButtons: [Permission: Int] {
    let message = MessageName(from: NodeID(0), to: NodeID(0), kind: "", number: 1)
    return [
      .command(.drop): button(for: .drop(message)),
      .command(.hold): button(for: .hold(message), .release(message)),
      .command(.duplicate): button(for: .duplicate(message)), .command(.deliver): Allowance.deliveries,
    ]
  }

  /// Either a node or a message is selected, never both, so only the wider of their groups counts.
  private var forSelection: Int {
    let nameWidth = roster.nodes.first.map(ActionBar.title)?.columns ?? 0
    let headingPadding = 2
    let node = width(of: nodeButtons, headingWidth: nameWidth + headingPadding)
    // A message's heading names two nodes, and comes with a button that selects the next message.
    let restOfHeading = 32
    let message = width(of: messageButtons, headingWidth: 2 * nameWidth + restOfHeading)
    let hasBothGroups = node > 0 && message > 0
    return max(node, message) + (hasBothGroups ? ActionBar.columns(forButton: ActionBar.messagesLabel) : 0)
  }

  private var forPartitions: Int {
    guard permits(.command(.partition)) else { return 0 }
    return ActionBar.columns(forButton: ActionBar.partitionLabel) + button(for: .heal)
  }

  /// Each request that the page offers has a button, and each sender's name appears once.
  private var forRequests: Int {
    let namePadding = 3
    var senders: Set<NodeID> = []
    var width = 0
    for offer in activity?.offers ?? [] {
      guard case .call(let sender, let words) = offer.command else { continue }
      let label = offer.label ?? words.map(\.text).joined(separator: " ")
      width += ActionBar.columns(forButton: label)
      if senders.insert(sender).inserted {
        let name = roster.names[ifPresent: sender.index] ?? ""
        width += ActionBar.title(ofSubject: name).columns + namePadding
      }
    }
    if senders.isEmpty, permits(.command(.request)) { return Allowance.requests }
    return width
  }

  private var forSettings: Int {
    guard permits(.command(.set)) else { return 0 }
    guard hasSettingsBar else { return Allowance.settingsPanel }
    // A page that's about settings has no nodes or messages to select. The arrow keys always control the
    // settings there, so it needs no button to switch to them.
    if let activity, activity.isAboutSettings { return 0 }
    return ActionBar.columns(forButton: ActionBar.settingsLabel)
  }

  /// Returns the columns for a button that offers each of these faults in turn.
  private func button(for faults: Fault...) -> Int {
    faults.map { ActionBar.columns(forButton: Move.label(of: $0, in: roster)) }.max() ?? 0
  }

  private func width(of buttons: [Permission: Int], headingWidth: Int) -> Int {
    let widths = buttons.filter { permits($0.key) }.values
    return widths.isEmpty ? 0 : headingWidth + widths.reduce(0, +)
  }

  private func permits(_ permission: Permission) -> Bool { activity?.permits(permission) ?? true }
}
