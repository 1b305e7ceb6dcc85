import Checkers
import Conditions
import Engine
import Stage
import TUI

/// An input event for a panel. If the panel's `handle` returns nil, the event gets the default behavior
/// described on its case.
package enum PanelEvent: Sendable {
  /// An arrow key. By default, it moves the selection in the cluster.
  case move(ArrowKey)
  /// One of `PanelInfo.keys`.
  case key(Key)
  /// A number key. By default, it answers the lesson's question or selects a node.
  case digit(Int)
  /// The undo key. By default, it undoes the last action in the run.
  case undo
  /// Esc. By default, it closes the current view and shows the cluster diagram again.
  case close
  case click(Click)
  /// The mouse wheel: 1 for down, -1 for up.
  case scroll(Int)
  /// A search for the next match of `ViewContext.searchText`.
  case find(isNewSearch: Bool)
  /// The learner chose which events to list.
  case filter(EventFilter)
  /// One of `PanelInfo.commands`.
  case command(PanelCommand)
  /// The `view` command opened the panel in the main area. By default, the status line shows the panel's
  /// title.
  case show(argument: String)
  /// The lesson turned to another page.
  case pageChanged
  /// Another audience is looking, which numbers the events and operations differently.
  case audienceChanged
  /// The learner wants to continue. The lesson advances unless the panel has more of the page to show.
  case advance
  /// The learner asked for another hint.
  case hintRevealed
  /// Moves the cursor to the setting with this name.
  case selectSetting(String)
  /// The learner chose a request for the space-time diagram to follow.
  case requestChosen
  /// The learner chose a different kind of timestamp for the space-time diagram.
  case timestampKindChanged(TimestampKind)

  /// Whether the event acts on the panel's content, so that the content has to be visible.
  package var needsContent: Bool {
    switch self {
    case .move, .key, .digit, .undo, .click, .scroll, .find, .filter: true
    case .close, .command, .show, .pageChanged, .audienceChanged, .advance, .hintRevealed, .selectSetting,
      .requestChosen, .timestampKindChanged:
      false
    }
  }
}

/// A mouse click, along with whatever the cluster diagram shows at that point.
package struct Click: Sendable {
  package let point: Point
  /// The node, message or link at the point.
  let target: Selection?
  /// The lost message whose marker is at the point.
  let loss: Loss?
  /// Whether the button went down earlier, and the pointer has moved here since.
  let isDrag: Bool

  package init(at point: Point, target: Selection? = nil, loss: Loss? = nil, isDrag: Bool = false) {
    self.point = point
    self.target = target
    self.loss = loss
    self.isDrag = isDrag
  }
}

/// A command that a panel executes.
package enum PanelCommand: Hashable, Sendable {
  /// Submits the learner's answer for the causal order of the two events marked in the space-time diagram.
  case orderPickedEvents(CausalOrder)
  /// Submits the learner's answer for the causal order of two events that are given by name.
  case orderEvents(EventLabel)
  /// Submits the order in which the learner thinks the client operations took effect. An empty order starts
  /// the ordering exercise.
  case order(OrderClaim)
  /// Draws a snapshot as a line across the space-time diagram. Nil moves the existing line to the selected
  /// event.
  case snapshot(GlobalSnapshot?)

  package var commandName: ViewCommandName {
    switch self {
    case .orderPickedEvents, .orderEvents: .label
    case .order: .order
    case .snapshot: .snapshot
    }
  }

  /// The text after the command's name.
  package var arguments: String {
    switch self {
    case .orderPickedEvents(let order): order.rawValue
    case .orderEvents(let label): label.text
    case .order(let order): order.text
    case .snapshot(let snapshot): snapshot?.text ?? ""
    }
  }

  /// The panel that executes the command.
  package var panel: PanelID? { PanelInfo.all.first { $0.commands.contains(commandName) }?.id }
}

extension Key {
  /// Where the mouse button was pressed, or nil for any other event.
  package var click: Point? {
    if case .mouse(let mouse) = self, mouse.action == .press { mouse.point } else { nil }
  }

  /// Returns how many rows down the key scrolls, or nil if it doesn't.
  package func scrollDistance(pageHeight: Int) -> Int? {
    switch self {
    case .up: -1
    case .down: 1
    case .mouse(let mouse) where mouse.action == .wheelUp: -1
    case .mouse(let mouse) where mouse.action == .wheelDown: 1
    case .pageUp: -max(1, pageHeight - 2)
    case .pageDown: max(1, pageHeight - 2)
    case .home: -Int(Int16.max)
    case .end: Int(Int16.max)
    default: nil
    }
  }
}
