/// What just happened, or why not.
package struct StatusLine: Sendable {
  package var text: String
  /// What may be pressed now. Where room is short, this goes first.
  var hint: String?
  /// Whether the page of the lesson says the same, so that a narration can leave it out.
  package var repeatsPage: Bool
  package init(text: String, hint: String? = nil, repeatsPage: Bool = false) {
    self.text = text
    self.hint = hint
    self.repeatsPage = repeatsPage
  }
  package var whole: String { hint.map { "\(text) \($0)" } ?? text }
}

/// What stands behind a sentence in the status line.
package enum StatusHint {
  package static let goesThere = "Enter jumps there."
  package static let asksOn = "y digs deeper, G returns."
  package static let labelsAgain = "Try again: 1, 2 or 3."
  package static let goesBack = "G jumps to the latest moment."
  package static let findsEarlier = "n finds an earlier one."
  package static func linkKeys(isCut: Bool, isChanged: Bool) -> String {
    let cut = isCut ? "x restores it" : "x cuts this direction"
    return "\(cut), \(isChanged ? "s resets its delay" : "s slows both")."
  }
}
