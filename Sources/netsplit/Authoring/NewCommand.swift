import ArgumentParser
import Console
import Documents
import Engine
import LessonTexts
import Lessons
import Sessions

/// `netsplit new`, which groups the subcommands that create files from templates.
struct NewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new", abstract: "Create a node, a system, a lesson or another document.",
    subcommands: [
      NewNode.self, NewLesson.self, NewChallenge.self, NewIncident.self, NewAlert.self, NewBrief.self,
      NewLab.self, NewSystem.self,
    ])
}

/// `netsplit new lesson`, which writes a working lesson for an author to edit.
struct NewLesson: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lesson",
    abstract: "Create ID.lesson.md, a working lesson that uses all the common fences.",
    discussion:
      "Existing files are never overwritten. Preview the lesson with `netsplit author FILE`.")

  @OptionGroup var file: NewFileOptions
  @Option(help: "The system it uses, as listed by `netsplit systems`.", completion: .system)
  var system = "heartbeat-failover"

  func run() throws {
    let entry = try find(system: system, for: "new lesson \(shellQuoted(file.id)) --system")
    try file.create(.lesson, LessonTemplate(id: file.id, system: entry).text)
  }
}

/// The name and the place of a new document.
struct NewFileOptions: ParsableArguments {
  @Argument(help: "Its id: a letter, then letters, digits or -.") var id: String
  @Option(name: .customLong("in"), help: "The folder to create it in.", completion: .directory)
  var folder = "."

  /// Writes the file unless it exists, and prints its path.
  func create(_ kind: DocumentKind, _ text: String) throws {
    guard LessonTemplate.isValidID(id) else {
      throw ExitStatus.usage.error("\(quotedForMessage(id)) must be a letter, then letters, digits or -")
    }
    let path = (folder == "." ? "" : "\(folder)/") + id + kind.suffix
    do {
      try TextFile.create(path, text)
    } catch { throw ExitStatus.cannotOpen.error(error.description) }
    printLine(printablePath(path))
  }
}

/// A subcommand that starts a document as a copy of one in the course, so that it works from the start.
protocol NewCopyCommand: ParsableCommand {
  static var kind: DocumentKind { get }
  var file: NewFileOptions { get }
  /// The id of the document to copy.
  var from: String { get }
}

extension NewCopyCommand {
  static var configuration: CommandConfiguration {
    CommandConfiguration(
      commandName: kind.rawValue, abstract: "Create ID\(kind.suffix), a copy of a built-in \(kind.rawValue).",
      discussion: "Existing files are never overwritten. Check your changes with `netsplit check FILE`.")
  }

  func run() throws {
    let template = "/\(Self.kind.rawValue).template.md"
    let texts = LessonTexts.all.filter {
      DocumentKind(path: $0.path) == Self.kind || $0.path.hasSuffix(template)
    }.map(\.text)
    let idLine = #/\nid: (\S+)/#
    let ids = texts.map { String($0.firstMatch(of: idLine)?.1 ?? "") }
    guard let index = ids.firstIndex(of: from) else {
      throw ExitStatus.usage.error("--from \(quotedForMessage(from)): expected \(alternatives(ids.sorted()))")
    }
    guard !ids.contains(file.id) else {
      throw ExitStatus.usage.error("a built-in \(Self.kind.rawValue) has the id \(file.id); choose another")
    }
    try file.create(Self.kind, texts[index].replacing(idLine, with: "\nid: \(file.id)", maxReplacements: 1))
  }
}

struct NewChallenge: NewCopyCommand {
  static let kind = DocumentKind.challenge
  @OptionGroup var file: NewFileOptions
  @Option(help: "The challenge to copy. For a design challenge, try the-payments-log.") var from =
    "lose-a-write"
}

struct NewIncident: NewCopyCommand {
  static let kind = DocumentKind.incident
  @OptionGroup var file: NewFileOptions
  @Option(help: "The incident to copy. The default is small, and has its own alert.") var from = "starter"
}

struct NewAlert: NewCopyCommand {
  static let kind = DocumentKind.alert
  @OptionGroup var file: NewFileOptions
  @Option(help: "The alert to copy.") var from = "errors"
}

struct NewBrief: NewCopyCommand {
  static let kind = DocumentKind.brief
  @OptionGroup var file: NewFileOptions
  @Option(help: "The brief to copy.") var from = "url-shortener"
}

struct NewLab: NewCopyCommand {
  static let kind = DocumentKind.lab
  @OptionGroup var file: NewFileOptions
  @Option(help: "The lab to copy.") var from = "echo"
}
