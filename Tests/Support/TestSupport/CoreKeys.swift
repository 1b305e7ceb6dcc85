/// The keys that mean the same on every screen.
package enum CoreKeys {
  /// The keys' names, separated by spaces, and what they do.
  package static let table: [(keys: String, meaning: String)] = [
    ("left right up down", "select or scroll; left and right turn a lesson's pages"),
    ("enter", "continue or confirm; at an open goal, run the clock"),
    ("esc", "close or cancel"),
    ("tab shift-tab", "next or previous tab"),
    ("space", "run or pause; a puzzle runs to your next turn"),
    (", .", "step back or forward"),
    ("+ -", "faster or slower"),
    ("z", "undo"),
    ("0", "start over"),
    ("H G", "get a hint, or give up on a lesson's goal and skip it"),
    ("X", "export"),
    ("/", "search"),
    ("? : f1", "list what you can do, type a command, or look up a term"),
    ("q", "close what's open, or else leave this screen"),
  ]
}
