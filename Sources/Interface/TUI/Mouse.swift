/// A left-button or wheel event, and the cell where it happened.
package struct Mouse: Hashable, Sendable {
  /// What the mouse did. The raw values are used in the text form.
  package enum Action: String, CaseIterable, Hashable, Sendable {
    case press = "click"
    /// The mouse moved while the button was held down.
    case drag
    case release
    case wheelUp = "wheel-up"
    case wheelDown = "wheel-down"
  }

  package var action: Action
  package var point: Point

  package init(_ action: Action, _ point: Point) {
    self.action = action
    self.point = point
  }
}

extension Mouse: CustomStringConvertible {
  /// The text form, `ACTION-COLUMN-ROW`, which `init(_:)` parses: `click-10-5`, `wheel-up-0-23`.
  package var description: String { "\(action.rawValue)-\(point.x)-\(point.y)" }

  package init?(_ text: String) {
    let components = text.split(separator: "-", omittingEmptySubsequences: false)
    guard components.count >= 3, let action = Action(rawValue: components.dropLast(2).joined(separator: "-")),
      let x = Int(components[components.count - 2]), let y = Int(components[components.count - 1])
    else { return nil }
    self.init(action, Point(x, y))
  }
}
