import Engine
import Export
import Panels
import Sessions

/// Exports the run as it's being viewed, or opens a picker of formats.
struct ExportRunCommand: NamedCommand {
  static let name = "export"
  static let bindings = [
    RunBinding(
      "X", "export this run to share it", example: "export html",
      ExportRunCommand())
  ]

  /// The word that takes the place of a format to ask for an SVG of the current moment.
  private static let still = "still"
  private static let kinds = ExportFormat.allCases.map(\.rawValue) + [still]

  /// The name of a format, or `still`. If it's nil, the path's extension decides.
  var kind: String?
  var path: String?
  var arguments: String { [kind, path].compactMap { $0 }.joined(separator: " ") }

  static func parse(rawLine line: String) throws(Diagnostic) -> Self? {
    guard let text = freeText(in: line) else { return nil }
    let word = String(text.prefix { $0 != " " })
    if kinds.contains(word) { return Self(kind: word, path: freeText(in: text)) }
    return ExportFormat(inferredFrom: text) == nil ? nil : Self(path: text)
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(words: kinds)
    return reader.isAtEnd ? Self() : Self(kind: try reader.choice(of: kinds))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let isStill = kind == Self.still
    let inferred = path.flatMap(ExportFormat.init(inferredFrom:))
    guard let format = isStill ? .svg : kind.flatMap(ExportFormat.init(rawValue:)) ?? inferred else {
      return .present(.picker(Self.picker))
    }
    guard isStill || play.session.end > .zero else {
      return .invalid("There's nothing to export yet. Play the run first, or use :export still.")
    }
    return .request(.export(ExportRequest(format: format, isStill: isStill, path: path)))
  }

  private static var picker: Picker {
    let rows = kinds.map { kind in
      let detail = ExportFormat(rawValue: kind)?.summary ?? "an svg of this moment only"
      return Picker.Row(title: kind, detail: detail, command: Self(kind: kind))
    }
    let hint = "Creates a file in the current folder. To name it, use :export FILE."
    return Picker(title: "Export this run", rows: rows, hint: hint)
  }
}
