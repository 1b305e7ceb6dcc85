import App
import Console
import Engine
import Lessons
import NodeRunner
import Panels
import Platform
import Sessions
import Systems
import TextLayout

/// The learner's recordings, newest first, as the command line lists and names them.
struct SavedRecordings {
  /// The names of the newest recording.
  static let newestNames = ["last", "latest"]
  private static let listing = Suggestion("replay --list", "List your recordings")

  private let library: LessonLibrary
  private let files = UserFiles(environment: ProcessInfo.processInfo.environment)

  /// - Parameter folder: The value of `--lessons`.
  init(lessons folder: String? = nil) {
    library = LessonLibrary(
      .current(folder: folder), systems: .netsplit.readingProgramRecordings, panels: PanelInfo.lessonNames)
  }

  /// Whether an argument is a path rather than a name. A file that's called `last` is still a file.
  static func isPath(_ argument: String) -> Bool {
    argument == "-" || argument.contains(where: "./".contains) || FilePath(argument).metadata != nil
  }

  func printList() {
    let rows = zip(1..., sittings()).map { number, sitting in
      ["\(number)", "\(sitting.group) \(sitting.time)", sitting.title, sitting.file?.path ?? ""]
    }
    if rows.isEmpty {
      printError("You have no recordings yet. Make a move in `netsplit play raft` to get one.")
    }
    for line in TextTable(rows).lines { printLine(sanitizedForTerminal(line)) }
  }

  /// Returns the path for `last`, a number from the list, or the newest sitting with a title or a subject.
  ///
  /// - Throws: The same exit code as for a missing file.
  func path(named name: String) throws -> String {
    let isNewest = Self.newestNames.contains(name.lowercased())
    let sittings = sittings(limit: isNewest ? 1 : .max)
    if let path = (isNewest ? sittings.first : sitting(named: name, among: sittings))?.file?.path {
      return path
    }
    let problem = "no file or recording \(quotedForMessage(name))"
    if !isNewest, let meant = FillerWord(name)?.suggestion(for: "replay", listing: Self.listing) {
      throw ExitStatus.cannotOpen.error(problem, suggesting: [meant])
    }
    let openers = NameKind.commands(opening: name, in: library)
    guard !sittings.isEmpty else {
      throw ExitStatus.cannotOpen.error(
        (isNewest ? "" : "no file \(quotedForMessage(name)), and ") + "you have no recordings yet",
        suggesting: (openers.isEmpty ? [Suggestion("play raft", "Make a move, and it's recorded")] : openers)
          + [Suggestion("replay", "Watch a classic failure")])
    }
    throw ExitStatus.cannotOpen.error(
      problem,
      suggesting: [Self.listing, Suggestion("replay last", "Watch the newest one")] + openers)
  }

  private func sitting(named name: String, among sittings: [RecordingIndex.Entry]) -> RecordingIndex.Entry? {
    if let number = Int(name) { return number > 0 ? sittings.dropFirst(number - 1).first : nil }
    let exact = sittings.first { sitting in
      sitting.file?.name == name || sitting.keywords.contains(name)
        || sitting.title.lowercased() == name.lowercased()
    }
    if let exact { return exact }
    let ids = [NameKind.lesson, .system].compactMap { $0.resolve(name, in: library)?.id }
    // A sitting's first keyword is its subject, so this skips other lessons that use the same system.
    return sittings.first { ids.contains($0.keywords.first ?? "") }
  }

  private func sittings(limit: Int = .max) -> [RecordingIndex.Entry] {
    var index = RecordingIndex(files: files, library: library)
    index.read(count: limit)
    return index.entries.filter { $0.file != nil }
  }
}
