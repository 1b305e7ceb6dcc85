import Documents
import Lessons
import Stage
import TUI

/// An incident or an interview that's under way: a screen of its own, which also works as plain text.
///
/// Every method returns quickly. Anything slow, such as a replay, is done in slices by `doPendingWork()`.
package protocol Drill: Sendable {
  /// What to save. `DrillSeries.resume` turns it back into this drill.
  var record: DrillRecord { get }
  /// Nil until it's over, and while any work that could change it is pending.
  var result: DrillResult? { get }
  /// The text of the status line.
  var status: String { get set }
  /// Whether time is running, so that it needs `tick`.
  var isAnimating: Bool { get }
  var hasPendingWork: Bool { get }
  /// Whether typed letters are entered as text instead of acting as shortcuts.
  var isEditingText: Bool { get }

  mutating func update(_ key: Key, on size: Size) -> DrillRequest?
  /// Advances by some wall-clock time.
  mutating func tick(_ elapsed: Duration)
  mutating func doPendingWork()
  /// Fills the canvas, which can have any size.
  func draw(on canvas: inout Canvas, theme: Theme)

  /// In plain mode, describes where the learner is and what they can type. It finishes any pending work.
  mutating func introduce() -> [ProseLine]
  /// In plain mode, handles a line of input. It finishes any pending work.
  mutating func respond(to line: String) -> (lines: [ProseLine], request: DrillRequest?)

  /// A written account to export, with only what the learner may know by now.
  var report: ReferenceCard { get }
}

/// Something that a drill can't do itself.
package enum DrillRequest: Equatable, Sendable {
  case openMenu
  /// Leave this drill, and open the one in the record.
  case open(DrillRecord)
  case openLesson(String)
  case export
}

/// All the drills of one kind. The executable passes these to `App`, which therefore knows no system.
package protocol DrillSeries: Sendable {
  var kind: DrillRecord.Kind { get }
  var subjects: [DrillSubject] { get }
  /// Why files were left out, as `file:line:column: message`.
  var problems: [String] { get }
  /// Opens a drill, with pending work that brings it to the end of the record. An empty record starts it.
  ///
  /// - Throws: `DrillError` if the subject can't be loaded, or a line makes no sense.
  func resume(_ record: DrillRecord) throws(DrillError) -> any Drill
  /// Opens a drill at its start, where it plays the record by itself and can't be changed.
  func replay(_ record: DrillRecord) throws(DrillError) -> any Drill
}

/// An alert or a brief, as it appears in a list.
package struct DrillSubject: Equatable, Sendable {
  package let id: String
  package let title: String
  package let summary: String

  package init(id: String, title: String, summary: String) {
    self.id = id
    self.title = title
    self.summary = summary
  }
}

/// Why a drill can't be opened, as a complete message.
package struct DrillError: Error, Equatable, Sendable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}
