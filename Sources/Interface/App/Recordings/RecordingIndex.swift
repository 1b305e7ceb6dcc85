import Engine
import Lessons
import Platform
import Sessions

/// The learner's sittings, newest first, followed by the classic failures.
///
/// There can be thousands of files, so each is read only when the list gets near it.
package struct RecordingIndex: Sendable {
  package struct Entry: Sendable {
    let source: ReplaySource
    /// The day, such as `Yesterday`, or the heading of the classic failures.
    package let group: String
    package var title: String
    /// The local time at which the sitting ended.
    package var time = ""
    var summary = ""
    /// What came of its last attempt, if it says.
    var outcome: String?
    /// Whether it's free play that was only watched.
    var isIdle: Bool = false
    /// Whether it stands for all such sittings.
    var isFold: Bool = false
    /// Nil until there has been a search.
    var searchTexts: (notes: [String], others: [String])?
    /// The ids of its lesson and system.
    package var keywords: [String] = []
    var attempts: [AttemptSummary] = []
    /// Nil until the whole file has been parsed.
    var isDamaged: Bool?
    package var file: UserFiles.RecordingEntry?
  }

  /// Parsing a larger file would hold up a key, so that's left to its preview.
  private static let maxCheckedBytes = 64_000

  package var entries: [Entry] = []
  /// Whether the idle sittings share one row, where the first of them would be.
  private var foldsIdle: Bool
  /// The sittings that the row stands for, as far as they've been read.
  private var idle: [Entry] = []
  private var unread: ArraySlice<UserFiles.RecordingEntry>
  private var classics: [ClassicFailure]
  private let systems: Catalog
  private let today: Int

  package init(files: UserFiles, library: LessonLibrary, foldsIdle: Bool = false) {
    self.foldsIdle = foldsIdle
    unread = files.listAllRecordings()[...]
    // They would give away an assignment's answers.
    classics = library.coursework == nil ? library.outline.classicFailures : []
    classics.removeAll { library.title(of: $0.lesson) == nil }
    systems = library.systems
    today = files.today
  }

  /// Reads files until there are `count` entries, or none are left.
  package mutating func read(count: Int = .max) {
    while entries.count < count, let file = unread.popFirst() {
      if let entry = entry(for: file) { add(entry) }
    }
    guard unread.isEmpty else { return }
    entries += classics.map {
      Entry(source: .classic($0), group: "Classic failures", title: $0.title, keywords: [$0.lesson])
    }
    classics = []
  }

  private mutating func add(_ entry: Entry) {
    guard foldsIdle, entry.isIdle else { return entries.append(entry) }
    guard let row = entries.firstIndex(where: \.isIdle) else { return entries.append(entry) }
    idle += entries[row].isFold ? [entry] : [entries[row], entry]
    entries[row] = Entry(
      source: entries[row].source, group: entries[row].group, title: "Runs with no moves",
      time: entries[row].time, summary: "Enter lists them", isIdle: true,
      isFold: true)
  }

  /// Gives each idle sitting its own row, from now on.
  mutating func unfold() {
    foldsIdle = false
    guard let row = entries.firstIndex(where: \.isFold) else { return }
    entries.remove(at: row)
    let unfolded = idle + entries
    // The classic failures have no date, and stay last.
    entries = unfolded.sorted { ($0.file?.modified ?? .distantPast) > ($1.file?.modified ?? .distantPast) }
    idle = []
  }

  /// Reads what a search needs of every entry, including the folded ones, and returns them.
  mutating func searchableEntries() -> [Entry] {
    read()
    func prepare(_ entry: inout Entry) {
      entry.searchTexts =
        entry.searchTexts ?? entry.file.map { RecordingSummary.searchTexts(reading: $0.path) }
    }
    for index in entries.indices { prepare(&entries[index]) }
    for index in idle.indices { prepare(&idle[index]) }
    return entries.flatMap { $0.isFold ? idle : [$0] }
  }

  /// Finds out which of some entries are damaged.
  mutating func check(_ range: Range<Int>) {
    for index in range.clamped(to: entries.indices) where entries[index].isDamaged == nil {
      entries[index].isDamaged = entries[index].file.flatMap(isDamaged)
    }
  }

  /// Returns nil for a sitting in which the learner only read.
  private func entry(for file: UserFiles.RecordingEntry) -> Entry? {
    let summary = RecordingSummary(reading: file.path)
    let isEmpty = summary?.attempts.isEmpty ?? true
    let canBeOpened = summary != nil || AccessProblem(file.path) == nil
    if isEmpty, !(isDamaged(file) ?? (summary == nil)) { return nil }
    let time = LocalTime(file.modified)
    // Without a title of its own, a recording goes by its system's identifier.
    let title = (summary?.title).map { systems[$0]?.schema.description.title ?? $0 }
    return Entry(
      source: .file(file.path),
      group: [today: "Today", today - 1: "Yesterday"][time.dayNumber] ?? time.dateText,
      title: title ?? printablePath(file.name), time: "\(time.hour):\(time.minute)",
      summary: canBeOpened ? summary?.line ?? "" : "can't be opened", outcome: summary?.outcome,
      isIdle: !isEmpty && summary?.isIdle == true,
      keywords: [summary?.lesson, summary?.originLesson, summary?.system].compactMap(\.self),
      attempts: summary?.attempts ?? [],
      isDamaged: isEmpty && canBeOpened ? true : nil, file: file)
  }

  private func isDamaged(_ file: UserFiles.RecordingEntry) -> Bool? {
    guard file.byteCount <= Self.maxCheckedBytes, AccessProblem(file.path) == nil else { return nil }
    return
      (try? Recording(parsing: TextFile(reading: file.path, allowsPartialLastLine: true), systems: systems))
      == nil
  }
}
