import Engine
import Sessions
import Stage
import TUI

extension PanelID { package static let deliveries = PanelID("deliveries") }

/// A numbered list of the messages in flight, from which the learner delivers them by hand.
struct DeliveriesPanel: Panel {
  static let info = PanelInfo(
    id: .deliveries, title: "The list of deliveries", traits: .scrollable,
    view: ViewInfo(
      name: "deliveries", help: "messages in flight"),
    keys: [
      PanelKey(
        key: .enter, help: "deliver the messages on the selected line",
        example: "deliver n1>n2 replicate#1")
    ])

  private var lines: [DeliveryLine] = []
  let preferredSize: PreferredSize? = .column(width: 34, rows: 11)

  func isEmpty(in context: ViewContext) -> Bool { lines.isEmpty }

  mutating func refresh(in context: ViewContext) {
    guard isOpen(in: context) || isFocused(in: context) else { return }
    lines = DeliveryLine.lines(of: context.world.inFlightMessages)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let theme = frame.theme
    let isFocused = self.isFocused(in: context)
    let selected = selectedIndex(in: context)
    canvas.withClip(to: rect) { canvas in
      let inside = theme.frame(
        "In flight", right: lines.isEmpty ? "" : "overtaken",
        isFocused: isFocused
      ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      if lines.isEmpty {
        let message = "Nothing is in flight."
        canvas.write(message, at: Point(inside.x + 1, inside.y), style: theme.style(.muted))
      }
      let visibleIndices = lines.indices.dropFirst(firstVisibleLine(height: inside.height, in: context))
        .prefix(
          inside.height)
      for (row, index) in visibleIndices.enumerated() {
        let line = lines[index]
        let age = String(line.deliveriesSinceSent)
        let isSelected = index == selected
        let textWidth = inside.width - age.columns - 1
        let number = isFocused && index < 9 ? String(index + 1) : " "
        let text =
          "\(number) \(line.text(in: context.roster, width: textWidth - 2))"
        let start = Point(inside.x, inside.y + row)
        canvas.write(
          text.padded(to: textWidth) + " " + age, at: start,
          style: isSelected ? theme.style(.selection) : .plain)
        if isSelected { canvas.moveCursor(to: start) }
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the first visible line, scrolled so that the selected one is in view.
  private func firstVisibleLine(height: Int, in context: ViewContext) -> Int {
    max(0, (selectedIndex(in: context) ?? 0) - height + 1)
  }

  private func selectedIndex(in context: ViewContext) -> Int? {
    lines.firstIndex { $0.messages.contains { context.selection == .message($0) } }
  }

  func status(in context: ViewContext) -> PanelStatus {
    let count = selectedIndex(in: context).map { lines[$0].messages.count } ?? 0
    let isManual = context.world.isManualScheduling
    return PanelStatus(
      buttons: isManual && count > 1 ? [.init(.enter, "Deliver all \(count)")] : [],
      handlesEnter: isManual && count > 0,
      actionPrompt: isManual ? "Select a message by its number, and deliver it." : nil)
  }

  func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    let selected = selectedIndex(in: context)
    func select(_ index: Int?) -> [Intent]? {
      index.flatMap { lines[ifPresent: $0] }.map { [.select(.message($0.messages[0]))] }
    }
    switch event {
    case .show where !context.world.isManualScheduling:
      return [.showMessage("Messages in flight. Set scheduling to manual to deliver them yourself.")]
    case .move(let move) where move.isVertical:
      return select(lines.indices.cycle(from: selected, by: move.step))
    case .click(let click):
      guard let list = context.rect?.inset(by: 1), list.contains(click.point) else { return [] }
      return select(firstVisibleLine(height: list.height, in: context) + click.point.y - list.y)
    case .key(.enter): return selected.map { [.deliver(lines[$0].messages)] } ?? []
    case .digit(let number): return select(number - 1) ?? [.showMessage("There's no message \(number).")]
    default: return nil
    }
  }
}

/// One line of the list: a group of in-flight messages that have the same content and share a sender or a
/// receiver.
package struct DeliveryLine: Sendable {
  private(set) var messages: [MessageName]
  /// The payload, without its empty fields.
  private let payloadText: String
  /// The number of messages that have been delivered by hand since the group's first message was sent.
  package let deliveriesSinceSent: Int

  /// Groups messages into lines, in the order in which they were sent.
  package static func lines(of messages: [MessageSnapshot]) -> [DeliveryLine] {
    messages.reduce(into: []) { lines, message in
      let payload = message.labeledPayload
      let fields = payload.parts.filter { $0.value != .none }.map(\.roundedText)
      let text = ([payload.name] + fields).joined(separator: " ")
      if let index = lines.lastIndex(where: { $0.canInclude(message.name, text) }) {
        lines[index].messages.append(message.name)
      } else {
        lines.append(
          DeliveryLine(
            messages: [message.name], payloadText: text, deliveriesSinceSent: message.deliveriesSinceSent))
      }
    }
  }

  /// Returns whether a message can join this group.
  private func canInclude(_ name: MessageName, _ text: String) -> Bool {
    guard text == payloadText, !messages.contains(where: { $0.from == name.from && $0.to == name.to }) else {
      return false
    }
    return messages.allSatisfy { $0.from == name.from } || messages.allSatisfy { $0.to == name.to }
  }

  /// Formats the group as `p1>a1 a2 a3 prepare 3`, or as `p1>3 nodes prepare 3` if the names don't fit.
  package func text(in roster: Roster, width: Int) -> String {
    func names(_ ids: [NodeID]) -> [String] {
      ids.reduce(into: []) { names, id in
        if !names.contains(roster.name(id)) { names.append(roster.name(id)) }
      }
    }
    let from = names(messages.map(\.from))
    let to = names(messages.map(\.to))
    let full = "\(from.joined(separator: " "))>\(to.joined(separator: " ")) \(payloadText)"
    if full.columns <= width { return full }
    func abbreviated(_ names: [String]) -> String { names.count == 1 ? names[0] : "\(names.count) nodes" }
    return "\(abbreviated(from))>\(abbreviated(to)) \(payloadText)".truncated(to: width)
  }
}
