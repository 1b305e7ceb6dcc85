import App
import ArgumentParser
import Console
import Documents
import Engine
import Lessons
import Platform
import Sessions
import TextLayout

/// `netsplit lessons`, which lists or searches the lessons.
struct LessonsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lessons", abstract: "List the lessons, starting with the default track.",
    discussion:
      "Your own lessons in ./lessons and ~/.local/share/netsplit/lessons are added to the course. See "
      + "`netsplit help files`.")

  @Argument(help: "A topic to search for, such as clock or linearizable.") var words: [String] = []
  @Option(help: "The folder to read lessons from.", completion: .directory) var lessons: String?
  @Option(help: "List only the track with this in its name, such as interview.") var track: String?

  func run() throws {
    let library = LessonLibrary(in: .current(folder: lessons))
    try requireFolder(ofLessons: lessons)
    let outline = library.outline
    let entries = library.entries(in: try track.map(outline.track(matching:)) ?? .wholeCourse)
    let query = words.joined(separator: " ")
    let definitions = Glossary.entries(for: query, adding: library.ownTerms)
    let definers = words.isEmpty ? [] : PassageList(library).lessons(defining: SearchQuery(query))
    let matches = entries.filter { entry in
      let keywords = entry.header.map { [$0.title] + $0.keywords } ?? []
      return SearchQuery(query).isMentioned(in: keywords.joined(separator: " "))
        || definitions.contains { $0.lesson == entry.header?.id }
        || definers.contains(entry.header?.id ?? "")
    }
    if track == nil, words.isEmpty, !outline.defaultTrack.isWholeCourse {
      printDefaultTrackFirst(matches, in: outline)
    } else {
      print(matches, in: outline)
      for entry in definitions { printLine("\(entry.term): \(entry.definition) (\(entry.lesson))") }
    }
    if FillerWord(query) == .list {
      printError("netsplit: that searched for \(quotedForMessage(query)); `netsplit lessons` lists them all")
    }
    guard words.isEmpty || !matches.isEmpty || entries.isEmpty else {
      throw ExitStatus.checkFailed.error(
        "no lesson matches \(quotedForMessage(query))", suggesting: [.asking(query), NameKind.lesson.listing])
    }
    for problem in library.entries.compactMap(\.problem) + library.problems { printError(problem) }
    guard matches.isEmpty else { return }
    let wanted = library.entries.isEmpty ? "lessons" : "lessons of that track"
    throw ExitStatus.cannotOpen.error("no \(wanted) found in \(printablePath(library.folder ?? "."))")
  }

  private func printDefaultTrackFirst(_ entries: [LessonLibrary.Entry], in outline: CourseOutline) {
    let track = outline.defaultTrack
    printLine("\(track.name):")
    print(track.lessons.compactMap { id in entries.first { $0.header?.id == id } }, in: outline)
    let rest = entries.filter { !track.lessons.contains($0.header?.id ?? "") }
    if !rest.isEmpty { printLine("The rest of the course:") }
    print(rest, in: outline)
  }

  private func print(_ entries: [LessonLibrary.Entry], in outline: CourseOutline) {
    let cells = entries.map { entry -> [String] in
      guard let header = entry.header else {
        return ["?", "", "", "cannot be read: \(printablePath(entry.path))"]
      }
      let chapter = "\(header.chapter) \(outline.chapter(header.chapter).title)"
      return [header.id, chapter, "\(header.minutes) min", header.title]
    }
    for line in TextTable(cells).lines { printLine(line) }
  }
}

extension CourseOutline {
  /// Returns the track that a `--track` option names, in full or in part.
  func track(matching name: String) throws -> Track {
    let matches = tracks.filter { SearchQuery(name).isMentioned(in: $0.name) }
    if let match = matches.first(where: { $0.name == name }) ?? matches.first { return match }
    let names = alternatives(tracks.map { quotedForMessage($0.name) })
    throw ValidationError("no track \(quotedForMessage(name)); choose \(names)")
  }
}
