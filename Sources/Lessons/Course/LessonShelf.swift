import Platform
import Engine
import LessonTexts
import Sessions

/// The places where the program looks for lesson files.
package struct LessonPlaces: Sendable {
  /// The folder that the user named. If it is set, the lessons of the course come from no other place.
  package var folder: String?
  package var environment: [String: String]
  package var workingFolder: String
  /// The real path of the program.
  package var executable: String?
  /// Whether the built-in lessons are used if no folder has lessons.
  package var hasBuiltIn: Bool

  package init(
    folder: String? = nil, environment: [String: String], workingFolder: String, executable: String? = nil,
    hasBuiltIn: Bool = false
  ) {
    self.folder = folder
    self.environment = environment
    self.workingFolder = workingFolder
    self.executable = executable
    self.hasBuiltIn = hasBuiltIn
  }

  /// The places for the running program.
  package static func current(folder: String? = nil) -> LessonPlaces {
    LessonPlaces(
      folder: folder, environment: ProcessInfo.processInfo.environment,
      workingFolder: FileManager.default.currentDirectoryPath,
      executable: CurrentProcess.executable?.string,
      hasBuiltIn: true)
  }

  /// The texts of `netsplit help files`: the folders of `candidates`, then the built-in lessons.
  package static let sentences = [
    "the folder given with `--lessons DIR`, which overrides the rest",
    "the folder in the NETSPLIT_LESSONS environment variable",
    "`./lessons`",
    "a `lessons` folder next to the program, or in a folder above it",
    "`../share/netsplit/lessons`, relative to the program",
    "the program itself, which contains the lessons of the course",
  ]

  /// The folders that may hold the lessons of the course. Only the first one with a lesson is used.
  var candidates: [String] {
    if let folder { return [folder] }
    var out: [String] = []
    if let named = environment["NETSPLIT_LESSONS"], !named.isEmpty { out.append(named) }
    out.append(LessonPlaces.joined(workingFolder, "lessons"))
    guard let executable else { return out }
    let bin = FilePath(executable).removingLastComponent()
    var ancestor = bin
    repeat {
      out.append(ancestor.appending("lessons").string)
    } while ancestor.removeLastComponent()
    return out + [bin.removingLastComponent().appending("share/netsplit/lessons").string]
  }

  /// The folder of the user's own lessons.
  var own: String? { PersonalFolder.data.path(in: environment).map { $0 + "/lessons" } }

  static func joined(_ folder: String, _ name: String) -> String {
    folder.hasSuffix("/") ? folder + name : "\(folder)/\(name)"
  }
}

/// All available lessons: those of the course in their order, then the user's own.
///
/// The shelf reads only the front matter of each file. `lesson(_:)` reads a whole lesson.
package struct LessonShelf: Sendable {
  package struct Translation: Equatable, Sendable {
    package let lang: String
    package let path: String
  }
  package struct Entry: Equatable, Sendable {
    package let path: String
    /// The translations of this lesson.
    package let translations: [Translation]
    /// The translation that the user reads; nil for the original.
    package let translation: Translation?
    /// nil if the front matter cannot be read.
    package let header: Header?
    /// The first error in the front matter, as `file:line:column: message`.
    package let problem: String?
    /// Whether the lesson is in the folder of the user's own lessons.
    package let isOwn: Bool
    package var chapterTitle: String? { header.flatMap { Chapter.title($0.chapter) } }
  }
  package private(set) var entries: [Entry] = []
  /// Other errors, such as a lesson whose id is already taken.
  package private(set) var problems: [String] = []
  /// The folder with the lessons of the course; nil if no folder has any.
  package private(set) var folder: String?
  /// The systems that lessons can simulate.
  package let systems: Catalog
  private let places: LessonPlaces
  private let languages: Languages?
  /// All folders in which the shelf looks for lessons.
  package let searched: [String]

  /// The maximum depth of nested folders.
  private static let depthLimit = 8

  /// - Parameter languages: The user's languages; nil gives every lesson in its original language.
  package init(_ places: LessonPlaces, systems: Catalog, languages: Languages? = nil) {
    self.places = places
    self.systems = systems
    self.languages = languages
    let own = places.own
    searched = places.candidates + (own.map { [$0] } ?? [])
    for candidate in places.candidates {
      let files = LessonShelf.files(in: candidate)
      if files.lessons.isEmpty, candidate == places.environment["NETSPLIT_LESSONS"] {
        problems.append("NETSPLIT_LESSONS: no *.lesson.md under \(shownPath(candidate))")
      }
      guard !files.lessons.isEmpty || places.folder != nil else { continue }
      folder = candidate
      add(files, isOwn: false)
      break
    }
    if folder == nil, places.hasBuiltIn { add(LessonShelf.builtIn, isOwn: false) }
    guard let own, own != folder else { return }
    add(LessonShelf.files(in: own), isOwn: true)
  }

  /// Returns the same lessons in other languages.
  package func read(in languages: Languages) -> LessonShelf {
    LessonShelf(places, systems: systems, languages: languages)
  }

  /// The current id of each renamed lesson, by its former id. An id that's in use again isn't included.
  package var renamedIDs: [String: String] {
    let headers = entries.compactMap(\.header)
    var ids: [String: String] = [:]
    for header in headers {
      guard let former = header.formerID, !headers.contains(where: { $0.id == former }) else { continue }
      ids[former] = ids[former] ?? header.id
    }
    return ids
  }

  /// Reads and checks the lesson with this current or former id.
  package func lesson(_ id: String) throws(LessonFileError) -> Lesson {
    let current = entries.first { $0.header?.id == id }
    guard let entry = current ?? entries.first(where: { $0.header?.formerID == id }) else {
      throw .unknown(id, known: entries.compactMap(\.header?.id))
    }
    guard let translation = entry.translation else {
      return try LessonFile.read(entry.path, systems: systems)
    }
    return try LessonFile.read(entry.path, translation: translation.path, systems: systems).lesson
  }

  private mutating func add(_ files: Files, isOwn: Bool) {
    for path in files.lessons {
      do {
        var header = try LessonFile.header(of: path)
        if let first = entries.first(where: { $0.header?.id == header.id }) {
          let message = "the lesson \"\(header.id)\" already exists in \(shownPath(first.path))"
          problems.append(located(path, Diagnostic(line: 1, column: 1, message)))
          continue
        }
        let translations = files.translations(of: path)
        let best = languages?.best(of: translations.map(\.lang), original: header.lang)
        let translation = translations.first { $0.lang == best }
        if let translation { translate(&header, translation) }
        entries.append(
          Entry(
            path: path, translations: translations, translation: translation, header: header, problem: nil,
            isOwn: isOwn))
      } catch {
        entries.append(
          Entry(
            path: path, translations: [], translation: nil, header: nil, problem: error.lines.first,
            isOwn: isOwn))
      }
    }
  }

  /// Translates the header. After an error the original stays, and the error is added to `problems`.
  private mutating func translate(_ header: inout Header, _ translation: Translation) {
    do { header = try LessonFile.header(translating: header, translation.path) } catch {
      problems += error.lines.prefix(1)
    }
  }

  // MARK: files

  /// The paths of lessons in the order of the course, and the paths of their translations.
  private struct Files {
    private(set) var lessons: [String] = []
    private var translated: [(original: String, Translation)] = []
    /// The maximum number of lessons on one shelf, and of translations.
    private static let limit = 5_000

    mutating func add(_ path: String) {
      if path.hasSuffix(".lesson.md"), lessons.count < Self.limit { lessons.append(path) }
      if let (original, lang) = LessonFile.original(of: path), translated.count < Self.limit {
        translated.append((original, Translation(lang: lang, path: path)))
      }
    }
    func translations(of lesson: String) -> [Translation] {
      translated.filter { $0.original == lesson }.map(\.1)
    }
  }

  /// Returns the paths of all lessons below a folder, each followed by its translations.
  package static func texts(in folder: String) -> [String] {
    let files = files(in: folder)
    return files.lessons.flatMap { [$0] + files.translations(of: $0).map(\.path) }
  }

  /// The built-in lessons and translations.
  private static var builtIn: Files {
    let sorted = LessonTexts.all.map(\.path).sorted { first, second in
      let first = first.split(separator: "/")
      let second = second.split(separator: "/")
      let parting = zip(first, second).first { $0 != $1 }
      return parting.map { isBefore(String($0), String($1)) } ?? (first.count < second.count)
    }
    var files = Files()
    for path in sorted { files.add(LessonFile.builtInMark + path) }
    return files
  }

  /// Returns the lessons and translations below a folder.
  private static func files(in folder: String) -> Files {
    var found = Files()
    collect(folder, depth: 0, into: &found)
    return found
  }

  private static func collect(_ folder: String, depth: Int, into found: inout Files) {
    guard depth < depthLimit, let names = try? FileManager.default.contentsOfDirectory(atPath: folder) else {
      return
    }
    for name in names.sorted(by: isBefore) where !name.hasPrefix(".") {
      let path = LessonPlaces.joined(folder, name)
      // Links to files are followed. Links to folders are not, because they could form a cycle.
      if kind(of: path) == .typeDirectory {
        collect(path, depth: depth + 1, into: &found)
      } else if name.hasSuffix(".md"), FilePath(path).metadata?.isRegularFile == true {
        found.add(path)
      }
    }
  }

  /// Whether the path is a folder or a link to one.
  package static func isFolder(_ path: String) -> Bool {
    kind(of: FilePath(path).resolvingSymlinks().string) == .typeDirectory
  }

  private static func kind(of path: String) -> FileAttributeType? {
    (try? FileManager.default.attributesOfItem(atPath: path))?[.type] as? FileAttributeType
  }

  /// Orders file names by the number at their start, so that 2 comes before 10, and then by their bytes.
  static func isBefore(_ a: String, _ b: String) -> Bool {
    let first = Int(a.prefix { $0.isASCII && $0.isNumber })
    let second = Int(b.prefix { $0.isASCII && $0.isNumber })
    if let first, let second, first != second { return first < second }
    if (first == nil) != (second == nil) { return first != nil }
    return a.utf8.lexicographicallyPrecedes(b.utf8)
  }
}
