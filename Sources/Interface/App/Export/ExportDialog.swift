import Engine
import Export
import Panels
import Platform
import Stage
import TUI

/// Asks what to export, in which format, and to which file. It's the same on every screen.
struct ExportDialog: Dialog {
  enum Field: String, Sendable {
    case part = "What"
    case from = "From"
    case until = "Until"
    case moment = "At"
    case format = "Format"
    case style = "Style"
    case file = "File"
  }

  enum Part: Sendable { case attempt, range, moment, sitting }

  /// A moment at which a clip can start or end.
  struct Mark: Sendable {
    let time: Instant
    let text: String
  }

  private let subject: ExportSubject
  private let camera: Camera
  private let files: UserFiles
  /// In order of time, from the start of the attempt to its end.
  private let marks: [Mark]
  private var markIndices: [Field: Int]
  private(set) var part: Part
  private(set) var format = ExportFormat.html
  private(set) var isUnedited = false
  private(set) var focus = Field.format
  private(set) var fileName = TextField()
  /// Why the last try or the last key didn't work. The choices stay as they were.
  private(set) var problem = ""

  init(_ subject: ExportSubject, camera: Camera, files: UserFiles) {
    self.subject = subject
    self.camera = camera
    self.files = files
    let attempt = subject.attempt
    let landmarks =
      attempt.narration.map { Mark(time: $0.time, text: $0.text) } + [
        Mark(time: attempt.opening, text: "The start"), Mark(time: attempt.end, text: "The end"),
        Mark(time: attempt.now, text: "Where you are now"),
      ] + attempt.stops.map { Mark(time: $0, text: "") }
    var times: Set<Instant> = []
    marks = landmarks.filter { times.insert($0.time).inserted }.sorted { $0.time < $1.time }
    // A clip is usually about what the learner did, so it starts at their first move.
    let firstMove = attempt.narration.first { $0.kind == .move && $0.time < attempt.end }?.time
    markIndices = [
      .from: marks.firstIndex { $0.time == firstMove } ?? 0, .until: marks.count - 1,
      .moment: marks.firstIndex { $0.time == attempt.now } ?? 0,
    ]
    part =
      if subject.isWholeRecording, let sitting = subject.sitting, sitting.presentedIndex == nil {
        .sitting
      } else if marks.count > 1 {
        .attempt
      } else {
        .moment
      }
    rename()
  }

  // MARK: What there is to choose from

  var parts: [Part] {
    (marks.count > 1 ? [.attempt, .range] : []) + [.moment] + (subject.sitting == nil ? [] : [.sitting])
  }

  func label(of part: Part) -> String {
    switch part {
    case .attempt where subject.attempt is ReplayedComparison: "Both runs"
    case .attempt where subject.isWholeRecording && subject.sitting?.contents.mainLine != nil: "Main line"
    case .attempt: subject.isWholeRecording && subject.sitting != nil ? "Last attempt" : "This attempt"
    case .range: "Part of it"
    case .moment: "One moment"
    case .sitting: "Whole sitting"
    }
  }

  var formats: [ExportFormat] {
    ExportFormat.allCases.filter { format in
      if files.unavailableFormats.contains(format) { return false }
      if format == .scenario { return part != .sitting && subject.attempt.fitsScenario }
      if part == .moment { return format.holdsStill }
      return format != .png && (format != .mermaid || part != .sitting)
    }
  }

  var fields: [Field] {
    let times: [Field] =
      switch part {
      case .range: [.from, .until]
      case .moment: [.moment]
      default: []
      }
    let style: [Field] = format.holdsClip && part != .moment ? [.style] : []
    return [.part] + times + [.format] + style + [.file]
  }

  func mark(of field: Field) -> Mark? { markIndices[field].map { marks[$0] } }

  // MARK: Input

  var typedText: String? { focus == .file ? fileName.text : nil }

  func footer(in context: some DialogContext) -> [KeyHint] {
    [("enter", "export"), ("up down", "select"), ("left right", "change"), ("esc", "cancel")]
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    ExportPane(dialog: self, theme: theme).draw(on: &canvas, in: Prompt.area(in: canvas.size))
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    if let point = key.click {
      guard let target = ExportPane(dialog: self, theme: Theme()).target(at: point, on: context.size) else {
        return []
      }
      focus = target.field
      change(by: target.offset)
      return []
    }
    problem = ""
    let step = key == .up || key == .backTab || key == .left ? -1 : 1
    switch key {
    case .escape: return [.close]
    case .enter: return job().map { [.close, .request(.runExport($0))] } ?? []
    case .up, .down, .tab, .backTab: focus = fields.neighbor(of: focus, by: step)
    case _ where focus == .file: fileName.handle(key)
    case .left, .right:
      let before = (part, format, isUnedited, markIndices)
      change(by: step)
      if before == (part, format, isUnedited, markIndices) { problem = KeyAdvice.atEdge }
    case .character("q"): return [.close]
    default: problem = KeyAdvice.text(for: key, offering: footer(in: context))
    }
    return []
  }

  private mutating func change(by offset: Int) {
    guard offset != 0 else { return }
    let index = ((markIndices[focus] ?? 0) + offset).clamped(toLast: marks.count - 1)
    switch focus {
    case .part: part = parts.neighbor(of: part, by: offset)
    case .format: format = formats.neighbor(of: format, by: offset)
    case .from: markIndices[.from] = min(index, (markIndices[.until] ?? 0) - 1)
    case .until: markIndices[.until] = max(index, (markIndices[.from] ?? 0) + 1)
    case .moment: markIndices[.moment] = index
    case .style: isUnedited.toggle()
    case .file: break
    }
    if !formats.contains(format) {
      format = if !format.needsFFmpeg { .html } else if part == .moment { .png } else { .gif }
    }
    rename()
  }

  /// Gives the file the format's extension, and a name that's free unless the learner has typed their own.
  private mutating func rename() {
    removeQuotes()
    let path = FilePath(fileName.text)
    guard ExportFormat(inferredFrom: fileName.text) != format else { return }
    let suggestions = ExportFormat.allCases.map(suggestedName)
    if fileName.text.isEmpty || suggestions.contains(fileName.text) {
      fileName = TextField(suggestedName(for: format))
    } else {
      var renamed = path
      if ExportFormat(inferredFrom: fileName.text) != nil { renamed.extension = nil }
      fileName = TextField("\(renamed.string).\(format.fileExtension)")
    }
  }

  /// A closing quote would hide the extension.
  private mutating func removeQuotes() {
    let name = unquotedFileName(fileName.text)
    if name != fileName.text { fileName = TextField(name) }
  }

  private func suggestedName(for format: ExportFormat) -> String {
    files.exportName(for: subject.fileStem, as: format)
  }

  private var extent: Excerpt.Extent? {
    switch part {
    case .sitting: nil
    case .attempt: .whole
    case .range: .range(from: mark(of: .from)?.time, until: mark(of: .until)?.time)
    case .moment: .still(mark(of: .moment).flatMap { $0.time == subject.attempt.now ? nil : $0.time })
    }
  }

  /// Returns nil, and says why, if the export is bound to fail.
  private mutating func job() -> ExportJob? {
    removeQuotes()
    // Typing another extension is a way to choose the format.
    if let typed = ExportFormat(inferredFrom: fileName.text) {
      guard formats.contains(typed) else {
        problem =
          !files.unavailableFormats.contains(typed)
          ? "That part can't be exported as \(typed.rawValue). Choose another part, or another format."
          : "\(HostedSeat.refusal(of: typed)).".capitalizedFirst
        return nil
      }
      format = typed
    }
    rename()
    do {
      _ = try files.exporter(for: format, camera: camera)
      _ = try files.newFile(typed: fileName.text, suffix: ".\(format.fileExtension)")
    } catch {
      problem = ExportJob.sentence(for: error)
      return nil
    }
    let choices = ExportChoices(format: format, extent: extent, path: fileName.text, isUnedited: isUnedited)
    return ExportJob(choices, camera: camera, files: files) { [subject] _ in subject }
  }
}

extension Array where Element: Equatable {
  /// Returns the element this far from another, wrapping around at the ends.
  fileprivate func neighbor(of element: Element, by offset: Int) -> Element {
    self[((firstIndex(of: element) ?? 0) + offset + count) % count]
  }
}
