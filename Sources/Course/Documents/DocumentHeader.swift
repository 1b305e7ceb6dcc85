/// The front matter of a lesson. Other documents fill in the parts that apply to them.
package struct DocumentHeader: Equatable, Sendable {
  package static let chapterNumbers = 1...99

  package var id: String
  package var title: String
  /// Zero if the front matter has none, until the library fills in the number of the folder.
  package var chapter: Int
  package var minutes: Int
  /// The teaser shown with the title, such as "When is it safe to acknowledge a write?". May be empty.
  package var subtitle = ""
  /// What the learner will do, in a sentence or two. May be empty.
  package var summary = ""
  /// The ids of the lessons recommended first. The learner can take this lesson without them.
  package var prerequisites: [String] = []
  /// The ids of the lessons that the last page suggests for going deeper.
  package var deeperLessons: [String] = []
  /// The sweep that the last page offers: its title, its measure, what to vary, and then any moves.
  package var curve: [String] = []
  /// The codes of the misconceptions that the lesson corrects, such as `M4`.
  package var misconceptions: [String] = []
  /// The standard terms that the lesson teaches, such as `Lamport clock`. They double as search keywords.
  package var concepts: [String] = []
  /// Other names that open the lesson, such as `Spanner`, even if other lessons teach something about them.
  package var aliases: [String] = []
  /// The ids of the lessons that this one replaces, oldest first. Work that was saved under them counts here.
  package var formerIDs: [String] = []

  /// Every id under which work on the lesson may have been saved, oldest first.
  package var allIDs: [String] { formerIDs.contains(id) ? formerIDs : formerIDs + [id] }

  package init(id: String, title: String, chapter: Int, minutes: Int, summary: String = "") {
    self.id = id
    self.title = title
    self.chapter = chapter
    self.minutes = minutes
    self.summary = summary
  }
}
