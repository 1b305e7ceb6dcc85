import Engine

/// What the menu shows: sections of rows, one of which is selected.
package struct MenuView: Equatable, Sendable {
  /// A lesson's progress, drawn as a symbol before its title. Other rows have `none`.
  package enum Marker: Hashable, Sendable { case none, notStarted, inProgress, done, broken }

  /// The text of a selectable row.
  package struct Row: Equatable, Sendable {
    package var title: String
    /// A short right-aligned note, such as `8 min`, `step 4 of 8` or a date.
    package var note: String
    package var marker: Marker
    /// A short description, shown below the title in the details.
    package var subtitle: String
    /// Paragraphs for the details pane. They can use `**strong**`, `` `code` `` and `- ` list items.
    package var details: [String]
    /// What Enter does, such as `Start the lesson`. It's empty if the row can't be opened.
    var action: String
    /// Whether the row is a reminder above a track, to resume a run or start a review.
    var isOffer = false
    /// Whether even a narrow list shows the note.
    var isNoteEssential = false

    package init(
      _ title: String, note: String = "", marker: Marker = .none, subtitle: String = "",
      details: [String] = [], action: String = ""
    ) {
      self.title = title
      self.note = note
      self.marker = marker
      self.subtitle = subtitle
      self.details = details
      self.action = action
    }
  }

  /// A group of rows under a heading.
  package struct Section: Equatable, Sendable {
    /// The heading, which may be empty.
    package var title: String
    package var rows: [Row]

    package init(_ title: String, _ rows: [Row]) {
      self.title = title
      self.rows = rows
    }

    /// The progress of each of the section's lessons. It's empty for a section of anything else.
    var markers: [Marker] { rows.map(\.marker).filter { $0 != .none } }
  }

  package var sections: [Section]
  /// Whether sections that don't fit collapse to one line. The selected row's section never collapses.
  package var collapsesSections = false
  /// The index of the selected row among all rows.
  package var selectedIndex: Int
  var tabs = MenuTabs()
  /// The pages of the open tab, such as the tracks.
  var pages = MenuTabs()
  /// The learner's progress, such as `2 of 44 lessons done`.
  package var progressSummary: String
  package var status: StatusText

  package init(
    _ sections: [Section], selectedIndex: Int = 0, progressSummary: String = "",
    status: StatusText = ""
  ) {
    self.sections = sections
    self.selectedIndex = selectedIndex
    self.progressSummary = progressSummary
    self.status = status
  }

  var rows: [Row] { sections.flatMap(\.rows) }
  var selectedRow: Row? { rows.indices.contains(selectedIndex) ? rows[selectedIndex] : nil }
}
