import Engine
import Export
import Panels
import Sessions

/// Opens the export dialog, or takes the same choices as words:
/// ```
/// export [unedited] [sitting | still | from TIME | until TIME] [FORMAT] [FILE]
/// ```
struct ExportRunCommand: NamedCommand {
  static let name = "export"
  static let bindings = [
    RunBinding("X", "export this run to share it", example: "export html", ExportRunCommand())
  ]
  private static let keywords = ["unedited", "sitting", "still", "from", "until"]

  /// Nil to ask.
  var choices: ExportChoices?
  var traits: CommandTraits { .worksWhileComparing }

  var arguments: String {
    guard let choices else { return "" }
    let part: [String?] =
      switch choices.extent {
      case nil: ["sitting"]
      case .still: ["still"]
      case .range(let from, let until):
        [from.map { "from \(Position($0).text)" }, until.map { "until \(Position($0).text)" }]
      }
    let style = [choices.isUnedited ? "unedited" : nil]
    return (style + part + [choices.format.rawValue, choices.path]).compactMap(\.self).joined(separator: " ")
  }

  /// A file's name can have any characters, so it's split off before the rest is parsed.
  static func parse(rawLine line: String) throws(Diagnostic) -> Self? {
    var words = line.split(separator: " ").dropFirst()
    var options: [Substring] = []
    while let word = words.first {
      let isFormat = ExportFormat(rawValue: String(word)) != nil
      let isTime =
        options.last == "from" || options.last == "until"
        || options.last?.last?.isNumber == true && timeUnit(spelled: String(word)) != nil
      guard isFormat || isTime || keywords.contains(String(word)) else { break }
      options.append(words.removeFirst())
      if isFormat { break }
    }
    let path = unquotedFileName(words.joined(separator: " "))
    let inferred = ExportFormat(inferredFrom: path)
    guard !path.isEmpty, inferred != nil || !options.isEmpty else { return nil }
    var reader = try TokenReader(options.joined(separator: " "))
    var choices = try choices(&reader, defaultFormat: inferred)
    if let inferred, inferred != choices.format {
      let advice =
        inferred.holdsStill || !options.contains("still") ? "name one format" : "try svg for a still"
      throw Diagnostic(
        line: 1, column: 1, "\(quotedForMessage(path)) can't hold \(choices.format.rawValue): \(advice)")
    }
    choices.path = path
    return Self(choices: choices)
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(words: ExportFormat.allCases.map(\.rawValue) + keywords)
    return reader.isAtEnd ? Self() : Self(choices: try choices(&reader, defaultFormat: nil))
  }

  private static func choices(_ reader: inout TokenReader, defaultFormat: ExportFormat?) throws(Diagnostic)
    -> ExportChoices
  {
    let isUnedited = reader.take(word: "unedited")
    var extent: Excerpt.Extent?
    var formats = ExportFormat.allCases
    var format = defaultFormat
    if reader.take(word: "still") {
      extent = .still(nil)
      formats = formats.filter(\.holdsStill)
      if format?.holdsStill != true { format = .svg }
    } else if !reader.take(word: "sitting") {
      let from = reader.take(word: "from") ? try reader.position().instant : nil
      extent = .range(from: from, until: reader.take(word: "until") ? try reader.position().instant : nil)
    }
    if format == nil || !reader.isAtEnd {
      guard let word = reader.take(anyOf: formats.map(\.rawValue)) else {
        // The palette lists the formats, since it knows whether this is a hosted seat, which has no ffmpeg.
        throw reader.unexpected(
          "a format such as html or svg", suggesting: formats.filter { !$0.needsFFmpeg }.map(\.rawValue))
      }
      format = ExportFormat(rawValue: word)
    }
    return ExportChoices(
      format: format ?? .html, extent: format == .png && extent == .whole ? .still(nil) : extent,
      isUnedited: isUnedited)
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard choices != nil || play.hasScreen else { return .present(Self.picker) }
    play.awaitScenario()
    guard choices?.extent != .whole || choices?.format == .scenario || play.session.end > .zero else {
      return .invalid("There's nothing to export yet. Play the run first, or use :export still.")
    }
    play.pause()
    return .request(.export(choices))
  }

  /// What plain mode reads out in place of the dialog.
  private static var picker: Picker {
    let rows = ExportFormat.allCases.map { format in
      let choices = ExportChoices(format: format, extent: format == .png ? .still(nil) : .whole)
      return Picker.Row(title: format.rawValue, detail: format.summary, command: Self(choices: choices))
    }
    return Picker(title: "Export this run", rows: rows)
  }
}
