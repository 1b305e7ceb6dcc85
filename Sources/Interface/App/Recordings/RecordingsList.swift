import Documents
import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The Recordings section of the home screen. It touches no file until it's opened or searched.
struct RecordingsList: Sendable {
  private static let pageStep = 8
  /// In characters.
  private static let maxTitleLength = 80

  private let loader: ReplayLoader
  private var index: RecordingIndex?
  private(set) var selectedIndex = 0
  /// The title that's being typed; nil unless the learner is renaming.
  private(set) var newTitle: TextField?
  @Boxed private(set) var preview: RecordingPreview?
  /// The most entries that can be in view at once.
  private var reach = 12

  init(_ loader: ReplayLoader) { self.loader = loader }

  /// The entries that have been read so far.
  var entries: [RecordingIndex.Entry] { index?.entries ?? [] }
  var selection: RecordingIndex.Entry? { entries[ifPresent: selectedIndex] }

  /// What can be done with the selected recording.
  var moves: [Menu.Binding] {
    guard let selection else { return [] }
    if selection.isFold { return [Menu.Binding("enter", "List them", .openSelection)] }
    let watch = Menu.Binding("enter", "Watch", request: selection.source.watchRequest)
    let export = Menu.Binding("X", "Export", request: .export(nil))
    guard selection.file != nil else { return [watch, export] }
    let warning = "The recording \"\(selection.title)\" will be deleted for good. Your progress is kept."
    // Renaming writes to the file, and a damaged one is best left as it is.
    let rename = selection.isDamaged == true ? [] : [Menu.Binding("n", "Rename", .renameRecording)]
    return [watch] + rename + [export, Menu.Binding("del", "Delete", .deleteRecording, warning: warning)]
  }

  /// Reads every recording, and returns the rows that a search looks through.
  mutating func searchRows() -> [Menu.Row] {
    read(count: .max)
    return (index?.searchableEntries() ?? []).map { entry in
      let (notes, others) = entry.searchTexts ?? ([], [])
      let details =
        [entry.isDamaged == true ? "Damaged" : entry.summary.capitalizedFirst]
        + entry.attempts.map(\.title).uniqued() + [entry.outcome].compactMap(\.self)
        + notes.map { "Note: \($0.asLiteralMarkup)" }
      let view = MenuView.Row(
        entry.title, note: "\(entry.group) \(entry.time)".trimmed, details: details, action: "Watch")
      return Menu.Row(
        item: .recording(entry.source), view: view,
        keywords: entry.keywords + entry.attempts.map(\.title) + notes + others)
    }
  }

  /// Returns the request that opens a recording at the moment that a search found, or nil if none matches.
  func request(toWatch source: ReplaySource, foundBy text: String?) -> Request? {
    guard case .file(let path) = source, let query = text.map({ SearchQuery($0) }),
      let entry = entries.first(where: { $0.source == source }), !query.isMentioned(in: entry.title)
    else { return nil }
    if let moment = (try? loader.recording(of: source))?.moment(matching: query) {
      return .watchMoment(path, moment)
    }
    return entry.attempts.firstIndex { query.isMentioned(in: $0.title) }.map { .watch(path, attempt: $0) }
  }

  /// Lists the idle sittings one by one, if their row is selected. Returns whether it was.
  mutating func unfoldSelection() -> Bool {
    guard let selection, selection.isFold else { return false }
    index?.unfold()
    select(selection.source)
    return true
  }

  // MARK: Selecting

  /// Selects the entry at a position, clamped to the list, and reads the ones around it.
  mutating func select(_ position: Int) {
    read(count: max(0, position) + reach + 1)
    selectedIndex = position.clamped(toLast: entries.count - 1)
    let nearby = selectedIndex - reach..<selectedIndex + reach + 1
    index?.check(nearby)
    let source = selection?.isFold == true ? nil : selection?.source
    if preview?.source != source { preview = source.map { RecordingPreview(of: $0) } }
  }

  mutating func select(_ source: ReplaySource) {
    read(count: reach)
    if !entries.contains(where: { $0.source == source }) { read(count: .max) }
    if !entries.contains(where: { $0.source == source }) { index?.unfold() }
    select(entries.firstIndex { $0.source == source } ?? 0)
  }

  /// Drops the preview, and so its background work, until the next selection.
  mutating func closePreview() { preview = nil }

  mutating func resize(to size: Size) {
    guard size.height / 2 > reach else { return }
    reach = size.height / 2
    if index != nil { select(selectedIndex) }
  }

  private mutating func read(count: Int) {
    index = index ?? RecordingIndex(files: loader.files, library: loader.library, foldsIdle: true)
    index?.read(count: count)
  }

  // MARK: Input

  mutating func startRenaming() { newTitle = TextField(selection?.title ?? "") }

  /// Types or scrolls, and returns the new status line. Returns nil if the key means nothing here.
  mutating func handle(_ key: Key) -> StatusText? {
    if newTitle != nil { return edit(with: key) }
    let previous = selectedIndex
    switch key {
    case .pageUp: select(selectedIndex - Self.pageStep)
    case .pageDown: select(selectedIndex + Self.pageStep)
    case .home, .character("g"): select(0)
    case .end, .character("G"):
      read(count: .max)
      select(entries.count - 1)
    default: return nil
    }
    return selectedIndex == previous ? StatusText(KeyAdvice.atEdge) : ""
  }

  private mutating func edit(with key: Key) -> StatusText {
    switch key {
    case .escape: newTitle = nil
    case .enter: return renameSelection(to: escapingControls(newTitle?.text.trimmed ?? ""))
    case .paste(let text):
      for character in escapingControls(String(text.prefix { !$0.isNewline })) { newTitle?.insert(character) }
    default: newTitle?.handle(key)
    }
    return ""
  }

  private mutating func renameSelection(to title: String) -> StatusText {
    guard let file = selection?.file, (1...Self.maxTitleLength).contains(title.count) else {
      return
        "Type a name of up to \(Self.maxTitleLength) characters, or \(press: .escape) to keep the old one."
    }
    do { try file.rename(to: title) } catch { return "\(error.description.capitalizedFirst)." }
    index?.entries[selectedIndex].title = title
    index?.entries[selectedIndex].isIdle = false
    newTitle = nil
    return "Renamed."
  }

  mutating func deleteSelection() -> String {
    guard let selection else { return "" }
    do { try selection.file?.delete() } catch { return "\(error.description.capitalizedFirst)." }
    index?.entries.remove(at: selectedIndex)
    select(selectedIndex)
    return "Deleted \"\(selection.title)\"."
  }

  mutating func tick(_ elapsed: Duration) {
    let loader = loader
    preview?.advance(by: elapsed, loader: loader)
    if preview?.contents?.isDamaged == true { index?.entries[selectedIndex].isDamaged = true }
  }
}
