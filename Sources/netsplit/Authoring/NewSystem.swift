import Views
import Platform
import ArgumentParser
import Console
import Engine
import Lessons
import Sessions
import Systems

/// `netsplit new system`, which adds a working system to a checkout for an author to edit.
struct NewSystem: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "system",
    abstract: "Create a working system with a catalog entry, a test and a lesson.",
    discussion: """
      The files go into a netsplit checkout and start as a copy of \(SystemCopy.model.name), a ring that \
      passes a token around, with a setting that turns on a classic bug. Edit them to build your own system. \
      Existing files are never overwritten.
      """)

  @Argument(help: "The system's name: lowercase words separated by hyphens.")
  var name: String
  @Option(name: .customLong("in"), help: "The path to your netsplit checkout.") var folder = "."

  func run() throws {
    do throws(NewSystemError) {
      let copy = try SystemCopy(name: name, checkout: folder)
      for path in try copy.write() { say("wrote   \(shownPath(path))") }
      say("changed \(shownPath(copy.catalogPath))")
      say("\nNext, run these from the root of the checkout:")
      for command in copy.commands { say("  \(command)") }
    } catch { throw error.status.error(error.description) }
  }
}

/// Generates a new system's source file, tests and lesson by copying a template system and renaming it.
///
/// The template is a real system in the catalog, so the test suite keeps it working.
struct SystemCopy {
  static let model = Catalog.template
  private static let modelType = "TokenRing"
  private static let modelPath = "Sources/Systems/SystemDesign/TokenRing.swift"
  private static let modelTests = "Tests/SystemsTests/SystemDesign/TokenRingTests.swift"
  private static let catalog = "Sources/Systems/Catalog.swift"
  /// The chapter for contributed systems. New lesson files aren't numbered, so that authors don't have to
  /// coordinate.
  private static let chapter = (number: 10, folder: "lessons/10-system-design")

  let name: String
  /// The name of the Swift type: `TrafficLight` for `traffic-light`.
  private let type: String
  private let checkout: String

  init(name: String, checkout: String) throws(NewSystemError) {
    guard name.count <= 40, name.wholeMatch(of: #/[a-z]+(-[a-z]+)*/#) != nil else { throw .badName(name) }
    self.name = name
    self.checkout = checkout
    type = name.split(separator: "-").map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
  }

  var catalogPath: String { inCheckout(Self.catalog) }
  private var lessonPath: String { "\(Self.chapter.folder)/\(name).lesson.md" }
  private func inCheckout(_ path: String) -> String { checkout == "." ? path : "\(checkout)/\(path)" }

  private func renamed(_ text: String) -> String {
    text.replacing(Self.modelType, with: type).replacing(Self.model.name, with: name)
  }

  /// The commands to try first. They play the system, find its bug, preview its lesson, and test both.
  var commands: [String] {
    [
      "swift run netsplit play \(name)",
      "swift run netsplit chaos \(name) --set check=off --seeds 0...9",
      "swift run netsplit author \(lessonPath)",
      "swift run netsplit prove \(lessonPath) --seeds 0...9",
      "NETSPLIT_LONG=1 swift test --filter \(type)Tests",
    ]
  }

  /// Writes the new files and updates the catalog. If any of the files already exists, nothing is written.
  ///
  /// - Returns: The paths of the new files.
  func write() throws(NewSystemError) -> [String] {
    let system = try read(Self.modelPath)
    let tests = try read(Self.modelTests)
    let catalog = try catalogWithLine()
    try checkThatTheNameIsFree()
    let lesson = LessonSkeleton(id: name, system: Self.model, chapter: Self.chapter.number)
    let files = [
      (path: inCheckout("Sources/Systems/\(type).swift"), text: system),
      (path: inCheckout("Tests/SystemsTests/\(type)Tests.swift"), text: tests),
      (path: inCheckout(lessonPath), text: lesson.text),
    ]
    for file in files where FileManager.default.fileExists(atPath: file.path) {
      throw .file(.exists(file.path))
    }
    do {
      try FileManager.default.createDirectory(
        atPath: inCheckout(Self.chapter.folder), withIntermediateDirectories: true)
      for file in files { try TextFile.create(file.path, renamed(file.text)) }
      try catalog.write(toFile: catalogPath, atomically: true, encoding: .utf8)
    } catch let error as TextFileError {
      throw .file(error)
    } catch {
      throw .file(.cannotWrite(checkout, reason: Errno.last.description))
    }
    return files.map(\.path)
  }

  private func read(_ path: String) throws(NewSystemError) -> String {
    do {
      return try TextFile(reading: inCheckout(path)).text
    } catch { throw .noCheckout(checkout, missing: path) }
  }

  /// Returns the catalog's source with an entry for the new system after the last existing one.
  private func catalogWithLine() throws(NewSystemError) -> String {
    var lines = try read(Self.catalog).split(separator: "\n", omittingEmptySubsequences: false)
    guard let lastEntryIndex = lines.lastIndex(where: { $0.hasPrefix("    SystemEntry(") }) else {
      throw .noCheckout(checkout, missing: "line with SystemEntry in \(Self.catalog)")
    }
    lines.insert("    SystemEntry(\(type).self),", at: lastEntryIndex + 1)
    return lines.joined(separator: "\n")
  }

  private func checkThatTheNameIsFree() throws(NewSystemError) {
    if Catalog.netsplit[name] != nil { throw .taken(name, by: "`netsplit systems` lists it") }
    let searchPaths = LessonPlaces(folder: inCheckout("lessons"), environment: [:], workingFolder: checkout)
    let lessons = LessonShelf(searchPaths, systems: .netsplit, panels: PanelInfo.lessonNames).entries
    if let lesson = lessons.first(where: { $0.header?.id == name }) {
      throw .taken(name, by: "\(shownPath(lesson.path)) is a lesson with that id")
    }
    if let path = try fileThatNames(type) { throw .taken(name, by: "\(path) has something called \(type)") }
  }

  /// Returns the path of a file whose code already uses `type` as an identifier, which could clash with the
  /// new type. Only the engine, the systems and the files that import `Systems` matter.
  private func fileThatNames(_ type: String) throws(NewSystemError) -> String? {
    for folder in ["Sources", "Tests"] {
      let names = ((try? FileManager.default.subpathsOfDirectory(atPath: inCheckout(folder))) ?? []).sorted()
      for path in names.map({ "\(folder)/\($0)" }) where path.hasSuffix(".swift") {
        let text = try read(path)
        let isInScope = ["Sources/Engine/", "Sources/Systems/"].contains(where: path.hasPrefix)
        guard isInScope || text.contains("import Systems\n"), text.contains(type) else { continue }
        for line in text.split(separator: "\n") {
          let code = line[..<(line.firstRange(of: "//")?.lowerBound ?? line.endIndex)]
          let identifiers = code.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
          if identifiers.contains(type[...]) { return path }
        }
      }
    }
    return nil
  }
}

/// An error that prevents `netsplit new system` from creating its files.
enum NewSystemError: Error, CustomStringConvertible {
  case badName(String)
  case taken(String, by: String)
  case noCheckout(String, missing: String)
  case file(TextFileError)

  var status: ExitStatus {
    switch self {
    case .badName, .taken: .usage
    case .noCheckout, .file: .cannotOpen
    }
  }

  var description: String {
    switch self {
    case .badName(let name):
      "\(quotedForMessage(name)) isn't a valid system name: use lowercase words and hyphens, "
        + "40 characters at most"
    case .taken(let name, let owner): "the name \"\(name)\" is taken: \(owner)"
    case .noCheckout(let folder, let missing):
      "\(shownPath(folder)) isn't a netsplit checkout: it has no \(missing); pass one with --in"
    case .file(let error): error.description
    }
  }
}
