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
    abstract: "Create a working system with a catalog entry, tests, a lesson and a challenge.",
    discussion: """
      The files go into a netsplit checkout and start as a copy of \(SystemScaffold.template.name), a ring \
      that passes a token around, with a setting that turns on a classic bug. Edit them to build your own \
      system. Existing files are never overwritten.
      """)

  @Argument(help: "The system's name: lowercase words separated by hyphens.")
  var name: String
  @Option(name: .customLong("in"), help: "The path to your netsplit checkout.", completion: .directory)
  var folder = "."

  func run() throws {
    do throws(NewSystemError) {
      let scaffold = try SystemScaffold(name: name, checkout: folder)
      for path in try scaffold.write() { printLine("wrote   \(printablePath(path))") }
      printLine("changed \(printablePath(scaffold.catalogPath))")
      printLine("\nNext, run these from the root of the checkout:")
      for command in scaffold.suggestedCommands { printLine("  \(command)") }
    } catch { throw error.status.error(error.description) }
  }
}

/// Generates a new system's folder, tests, facts, lesson and challenge from a template system.
///
/// The template is a real system in the catalog, so the test suite keeps it working.
struct SystemScaffold {
  static let template = Catalog.template
  private static let templateTypeName = "TokenRing"
  /// The files to copy. Renaming a path gives the path of its copy.
  private static let templatePaths = [
    "Sources/Models/Systems/TokenRing/TokenRing.swift",
    "Sources/Models/Systems/TokenRing/TokenRingDecision.swift",
    "Sources/Models/Systems/TokenRing/TokenRingDiagram.swift",
    "Sources/Models/Systems/TokenRing/TokenRingPlayground.swift",
    "Sources/Models/Systems/TokenRing/TokenRingStation.swift",
    "Sources/Models/Systems/TokenRing/TokenRingStory.swift",
    "Tests/Models/SystemsTests/TokenRingTests.swift",
    "Tests/Interface/WholeAppTests/Long/Truth/Facts/TokenRingFacts.swift",
    "Tests/Fixtures/Scenarios/token-ring.txt",
    "Tests/Fixtures/Stories/token-ring.txt",
  ]
  private static let templateChallengeID = "one-token-too-many"
  private static let relativeCatalogPath = "Sources/Models/Systems/Catalog.swift"
  /// The chapter for contributed systems. New lesson files aren't numbered, so that authors don't have to
  /// coordinate.
  private static let chapterFolder = "lessons/12-system-design"

  let name: String
  /// The name of the Swift type: `TrafficLight` for `traffic-light`.
  private let typeName: String
  private let checkout: String

  init(name: String, checkout: String) throws(NewSystemError) {
    guard name.count <= TokenReader.maxNameLength, name.wholeMatch(of: #/[a-z]+(-[a-z]+)*/#) != nil else {
      throw .invalidName(name)
    }
    self.name = name
    self.checkout = checkout
    typeName = name.split(separator: "-").map(\.capitalizedFirst).joined()
  }

  var catalogPath: String { inCheckout(Self.relativeCatalogPath) }
  private var lessonPath: String { "\(Self.chapterFolder)/\(name).lesson.md" }
  private var challengeID: String { "break-\(name)" }
  private static func path(ofChallenge id: String) -> String { "lessons/challenges/\(id).challenge.md" }
  private func inCheckout(_ path: String) -> String { checkout == "." ? path : "\(checkout)/\(path)" }

  private func renamed(_ text: String) -> String {
    let title = name.replacing("-", with: " ").capitalizedFirst
    return text.replacing(Self.templateTypeName, with: typeName).replacing(Self.template.name, with: name)
      .replacing(#/version: \d+, title: "[^"]*"/#, with: "version: 1, title: \"\(title)\"")
  }

  /// The commands to try first. They play the system, find its bug, preview and verify its lesson, run its
  /// tests, check what its diagram says, and add its lesson to the syllabus.
  var suggestedCommands: [String] {
    [
      "swift run netsplit play \(name)",
      "swift run netsplit chaos \(name) --set check=off --seeds 0...9",
      "swift run netsplit author \(lessonPath)",
      "swift run netsplit prove \(lessonPath) \(Self.path(ofChallenge: challengeID)) --seeds 0...9",
      "NETSPLIT_LONG=1 swift test --filter \(typeName)Tests --filter ScenarioFileTests",
      "NETSPLIT_LONG=1 NETSPLIT_CASE=\(name) swift test --filter StoryFileTests",
      "NETSPLIT_LONG=1 NETSPLIT_CASE=\(name) swift test --filter StatementTests",
      "UPDATE_GOLDEN=1 swift test --filter SyllabusTests",
    ]
  }

  /// Writes the new files and updates the catalog. If any of the new files already exists, nothing is
  /// written.
  ///
  /// - Returns: The paths of the new files.
  func write() throws(NewSystemError) -> [String] {
    var files: [(path: String, text: String)] = []
    for path in Self.templatePaths { files.append((inCheckout(renamed(path)), renamed(try read(path)))) }
    let lesson = LessonTemplate(id: name, system: Self.template).text
    files.append(
      (inCheckout(lessonPath), lesson.replacing("system \(Self.template.name)\n", with: "system \(name)\n")))
    files.append((inCheckout(Self.path(ofChallenge: challengeID)), try challenge()))
    let catalog = try updatedCatalog()
    try requireUnusedName()
    for file in files where FileManager.default.fileExists(atPath: file.path) {
      throw .file(.exists(file.path))
    }
    do {
      for file in files {
        let folder = FilePath(file.path).removingLastComponent().string
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try TextFile.create(file.path, file.text)
      }
      try catalog.write(toFile: catalogPath, atomically: true, encoding: .utf8)
    } catch let error as TextFileError {
      throw .file(error)
    } catch {
      throw .file(.cannotWrite(checkout, reason: Errno.last.description))
    }
    return files.map(\.path)
  }

  /// Returns the template's challenge, for the new system and its lesson.
  private func challenge() throws(NewSystemError) -> String {
    renamed(try read(Self.path(ofChallenge: Self.templateChallengeID)))
      .replacing(Self.templateChallengeID, with: challengeID)
      .replacing(#/\nlesson: .*/#, with: "\nlesson: \(name)")
  }

  private func read(_ path: String) throws(NewSystemError) -> String {
    do {
      return try TextFile(reading: inCheckout(path)).text
    } catch { throw .notACheckout(checkout, missing: path) }
  }

  /// Returns the catalog's source with an entry for the new system after the last existing one.
  private func updatedCatalog() throws(NewSystemError) -> String {
    var lines = try read(Self.relativeCatalogPath).split(separator: "\n", omittingEmptySubsequences: false)
    guard let lastEntryIndex = lines.lastIndex(where: { $0.hasPrefix("    SystemEntry(") }) else {
      throw .notACheckout(checkout, missing: "line with SystemEntry in \(Self.relativeCatalogPath)")
    }
    lines.insert("    SystemEntry(\(typeName).self),", at: lastEntryIndex + 1)
    return lines.joined(separator: "\n")
  }

  private func requireUnusedName() throws(NewSystemError) {
    if Catalog.netsplit[name] != nil { throw .nameTaken(name, by: "`netsplit systems` lists it") }
    let searchPaths = LessonSearchPaths(
      folder: inCheckout("lessons"), environment: [:], workingFolder: checkout)
    let library = LessonLibrary(in: searchPaths)
    for id in [name, challengeID] {
      if let path = library.path(of: id) {
        throw .nameTaken(name, by: "\(printablePath(path)) has the id \(id)")
      }
    }
    if let path = try firstFile(using: typeName) {
      throw .nameTaken(name, by: "\(path) has something called \(typeName)")
    }
  }

  /// Returns the path of a file whose code already uses `type` as an identifier, which could clash with the
  /// new type. Only the models, what they can import, and the files that import `Systems` matter, except
  /// that no two of our types can share a name.
  private func firstFile(using type: String) throws(NewSystemError) -> String? {
    for folder in ["Sources", "Tests"] {
      let names = ((try? FileManager.default.subpathsOfDirectory(atPath: inCheckout(folder))) ?? []).sorted()
      for path in names.map({ "\(folder)/\($0)" }) where path.hasSuffix(".swift") {
        let text = try read(path)
        if path.hasPrefix("Sources/"), path.hasSuffix("/\(type).swift") { return path }
        let isInScope = ["Sources/Support/Text", "Sources/Simulator/", "Sources/Models/"].contains(
          where: path.hasPrefix)
        guard isInScope || text.contains("import Systems\n"), text.contains(type) else { continue }
        for line in text.split(separator: "\n") {
          let code = line[..<(line.firstRange(of: "//")?.lowerBound ?? line.endIndex)]
          guard code.contains(type) else { continue }
          let identifiers = code.replacing(#/"[^"]*"/#, with: " ").split {
            !$0.isLetter && !$0.isNumber && $0 != "_"
          }
          if identifiers.contains(type[...]) { return path }
        }
      }
    }
    return nil
  }
}

/// An error that prevents `netsplit new system` from creating its files.
enum NewSystemError: Error, CustomStringConvertible {
  case invalidName(String)
  case nameTaken(String, by: String)
  case notACheckout(String, missing: String)
  case file(TextFileError)

  var status: ExitStatus {
    switch self {
    case .invalidName, .nameTaken: .usage
    case .notACheckout, .file: .cannotOpen
    }
  }

  var description: String {
    switch self {
    case .invalidName(let name):
      "\(quotedForMessage(name)) isn't a valid system name: use lowercase words and hyphens, "
        + "\(TokenReader.maxNameLength) characters at most"
    case .nameTaken(let name, let owner): "the name \"\(name)\" is taken: \(owner)"
    case .notACheckout(let folder, let missing):
      "\(printablePath(folder)) isn't a netsplit checkout: it has no \(missing); pass one with --in"
    case .file(let error): error.description
    }
  }
}
