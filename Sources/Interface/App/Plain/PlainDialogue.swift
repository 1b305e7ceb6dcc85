/// A line-by-line exchange with the learner, for screen readers, pipes and dumb terminals.
package protocol PlainDialogue {
  /// Returns the opening lines, starting with `notice` if there is one.
  mutating func start(notice: String?) -> [String]

  /// Handles a line of input, and returns the lines to print.
  mutating func respond(to line: String) -> [String]

  /// Returns a line of input in a form that's safe to print.
  func echo(_ line: String) -> String

  /// Whether the dialogue has ended, usually because the learner quit.
  var isOver: Bool { get }

  /// Ends the dialogue. Returns a message if something couldn't be saved.
  mutating func close() -> String?

  /// The lines to print after `close()`.
  var farewell: [String] { get }
}
