import Conditions
import Engine

/// Parses the `show` fence, which chooses what is on the screen.
extension LessonReader {
  private static let showKeys = ["topology", "panel", "runs", "stamps", "events", "judge"]

  mutating func layout(_ fence: LessonSource.Fence) -> Layout? {
    var out = Layout()
    // They come last, because a curve can show a column of the table of runs.
    var shown: [(text: String, place: SourceLocation)] = []
    for (text, place) in statements(fence) {
      guard let (key, rest, start) = keyed(text, at: place), Self.showKeys.contains(key) else {
        report(
          place,
          "write a show line as topology: fields, panel: names, runs: name = value, stamps: lamport, "
            + "events: n1 3, n2 5, or judge: learner")
        continue
      }
      switch key {
      case "topology":
        out.showsCluster = rest.trimmed != "none"
        if rest.trimmed != "none" { out.fields += shownFields(rest, at: start) }
      case "panel": shown.append((rest, start))
      case "runs": runColumn(rest, at: start, into: &out)
      case "events": eventNames(rest, at: start, into: &out)
      case "judge":
        let found = words(rest, of: Judge.allCases.map(\.rawValue), "not learner or program", at: start)
        out.judge = found.last.flatMap(Judge.init) ?? out.judge
      default:
        let all = Stamps.allCases.map(\.rawValue)
        let found = words(rest, of: all, "not one of \(all.joined(separator: ", "))", at: start)
        out.stamps = found.last.flatMap(Stamps.init) ?? out.stamps
      }
    }
    for (text, place) in shown { panels(text, at: place, into: &out) }
    if statements(fence).isEmpty {
      report(fence.line, 1, "show needs a line: topology: fields, or panel: names")
    }
    return out
  }

  /// Parses a list of panels. Behind one that shows a table, its name may stand: `bars nodes balance`.
  private mutating func panels(_ text: String, at place: SourceLocation, into layout: inout Layout) {
    for (word, column) in text.words {
      if Layout.allPanels.contains(word) {
        layout.panels.append(word)
        continue
      }
      let panel = layout.panels.last ?? ""
      let subject = layout.subjects[panel]
      let known = subjects(of: panel, after: subject, in: layout)
      if known.contains(word) {
        layout.subjects[panel] = subject.map { "\($0) \(word)" } ?? word
      } else {
        let near = didYouMean(word, among: Layout.allPanels + known)
        let complaint = known.isEmpty ? "not a panel" : "not a panel or anything that \(panel) can show"
        report(place.line, place.column + column - 1, "\(quotedForMessage(word)) is \(complaint)\(near)")
      }
    }
  }
  /// What may stand behind a panel: a table, and for bars then a column with numbers. For a curve, two
  /// numbers of the run or columns of the table of runs.
  private func subjects(of panel: String, after table: String?, in layout: Layout) -> [String] {
    let tables = scope?.schema.tables ?? []
    switch (panel, table) {
    case ("curve", nil): return layout.columns.map(\.name) + numbers(in: scope?.schema.globals ?? [])
    case ("curve", let first?) where !first.contains(" "): return subjects(of: panel, after: nil, in: layout)
    case ("settings", _): return scope?.schema.globals.map(\.name) ?? []
    case ("matrix", nil), ("bars", nil): return tables.map(\.name)
    case ("tape", nil): return tables.filter { $0.index(of: "index") != nil }.map(\.name)
    case ("gantt", nil): return tables.filter(\.isSchedule).map(\.name)
    case ("bars", let table?):
      return numbers(in: tables.first { $0.name == table }?.fields ?? [])
    default: return []
    }
  }
  private func numbers(in fields: [FieldSchema]) -> [String] {
    fields.filter(\.type.isNumber).map(\.name)
  }

  private mutating func shownFields(_ text: String, at place: SourceLocation) -> [String] {
    guard let scope else { return [] }
    let fields = scope.table(named: "nodes")?.fields.map(\.name) ?? []
    let known = fields + scope.schema.nodeFields.map(\.name)
    return words(text, of: known, "not a node field", at: place)
  }

  /// Returns the known words, and reports the others with their positions.
  private mutating func words(
    _ text: String, of known: [String], _ complaint: String, at place: SourceLocation
  ) -> [String] {
    var out: [String] = []
    for (word, column) in text.words {
      if known.contains(word) {
        out.append(word)
      } else {
        let near = didYouMean(word, among: known)
        report(place.line, place.column + column - 1, "\(quotedForMessage(word)) is \(complaint)\(near)")
      }
    }
    return out
  }

  /// Parses a list of events such as `n1 3, n2 5`.
  private mutating func eventNames(_ text: String, at place: SourceLocation, into layout: inout Layout) {
    var column = place.column
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      do throws(Diagnostic) {
        var reader = try TokenReader(String(part), line: place.line, column: column)
        let start = reader
        let name = try EventName(&reader)
        try reader.expectEnd()
        let names = scope?.roster.names ?? []
        if !names.isEmpty, !names.contains(name.node) {
          throw start.unexpected("an event of a node or client (\(listed(names)))", among: names)
        }
        layout.events.append(name)
      } catch {
        report([error])
      }
      column += part.count + 1
    }
    if layout.events.count > Layout.mostEvents {
      report(place, "space-time marks \(Layout.mostEvents) events at most")
    }
  }

  /// Parses a column such as `client saw = client_view`.
  private mutating func runColumn(_ text: String, at place: SourceLocation, into layout: inout Layout) {
    guard let sign = text.firstIndex(of: "="), !text[..<sign].trimmed.isEmpty,
      !text[text.index(after: sign)...].trimmed.isEmpty
    else { return report(place, "write a column of runs as runs: name = value") }
    let name = text[..<sign].trimmed
    let rest = text[text.index(after: sign)...]
    let column = place.column + text.distance(from: text.startIndex, to: rest.startIndex) + rest.indent
    if name.count > LessonLimits.columnName {
      report(place, "the name of a column has at most \(LessonLimits.columnName) characters")
    } else if layout.columns.contains(where: { $0.name == name }) {
      report(place, "the column \(quotedForMessage(name)) appears twice")
    } else if layout.columns.count == LessonLimits.columns {
      report(place, "a table of runs has at most \(LessonLimits.columns) columns")
    }
    do {
      let expression = try ConditionText.parse(rest.trimmed, at: SourceLocation(place.line, column))
      guard let scope else { return }
      layout.columns.append(
        RunColumn(name: name, condition: try ConditionCheck.column(expression, in: scope)))
    } catch {
      report([error])
    }
  }
}

extension ValueType {
  /// Whether its values are amounts, which bars and curves can show.
  package var isNumber: Bool { [.int, .number, .percent, .time].contains(self) }
}

extension TableSchema {
  /// Whether its rows are pieces of work with a beginning and an end, which a Gantt chart can show.
  package var isSchedule: Bool { index(of: "begin") != nil && index(of: "end") != nil }
}
