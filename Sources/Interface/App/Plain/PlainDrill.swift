import Documents
import Lessons
import Panels
import Stage

/// An incident or an interview in plain mode.
package struct PlainDrill: PlainDialogue {
  package private(set) var isOver = false
  package private(set) var farewell: [String] = []
  private var app: App
  private let formatter: PlainText
  private let commands: SuggestedCommands

  /// - Parameters:
  ///   - app: An app that has a drill open.
  ///   - options: What to add to any command that's suggested.
  package init(_ app: App, width: Int = PlainText.comfortableWidth, options: [String] = []) {
    self.app = app
    commands = SuggestedCommands(coursework: app.library.coursework, options: options)
    formatter = PlainText(width: width, isASCII: app.theme.glyphs == .ascii)
  }

  package mutating func start(notice: String?) -> [String] {
    let restart = app.drill.map {
      "To start this one over: \(commands.drill(DrillID(of: $0.record))) --seed \($0.record.seed)"
    }
    let notices = [notice, app.notice, app.library.coursework == nil ? restart : nil]
    return formatter.lines(of: notices.compactMap(\.self)) + update { ($0.introduce(), nil) }
  }

  package mutating func respond(to line: String) -> [String] {
    let words = line.split(whereSeparator: \.isWhitespace)
    if words.first?.hasPrefix("#") == true { return [] }
    if words == ["export"] { return update { _ in ([], .export) } }
    if words == ["quit"] { return update { _ in ([], .openMenu) } }
    return update { [text = echo(words.joined(separator: " "))] in $0.respond(to: text) }
  }

  package func echo(_ line: String) -> String { formatter.sanitized(line) }

  package mutating func close() -> String? {
    app.close()
    let problem = app.finishSaving()
    if problem == nil, let drill = app.drill, drill.result == nil, !drill.record.lines.isEmpty {
      let id = DrillID(of: drill.record)
      // An assignment always reopens the attempt that counts, rather than any later practice.
      if let coursework = commands.coursework, coursework.drillSeeds[id] != drill.record.seed { return nil }
      farewell = [.text("Saved. Run this to resume:"), .code(commands.drill(id))].flatMap(format)
    }
    return problem
  }

  /// Applies a change to the drill, carries out its request, and returns the lines to print.
  private mutating func update(
    _ change: (inout any Drill) -> (lines: [ProseLine], request: DrillRequest?)
  ) -> [String] {
    var reply: (lines: [ProseLine], request: DrillRequest?) = ([], nil)
    app.updateDrill { reply = change(&$0) }
    let notices = [app.takeDrillNotice()].compactMap(\.self) + app.autosaver.takeSubmissionNotices()
    var output = formatter.lines(of: notices) + reply.lines.flatMap(format)
    switch reply.request {
    case nil: break
    case .openMenu: isOver = true
    case .openLesson(let id): output += formatter.lines(of: ["Run \(commands.lesson(id)) to take it."])
    case .export:
      _ = app.perform([.exportDrill])
      output += formatter.lines(of: [app.drill?.status ?? ""])
    case .open(let record):
      _ = app.perform([.openDrill(.new(record))])
      isOver = app.drill == nil
      let notice = app.library.coursework.map { _ in DrillScreen.practiceNotice }
      output += isOver ? formatter.lines(of: [app.menu.status]) : start(notice: notice)
    }
    return output
  }

  private func format(_ line: ProseLine) -> [String] {
    switch line {
    case .heading(let text): formatter.lines(of: ["", text])
    case .text(let text): formatter.lines(of: [text])
    case .item(let text): formatter.lines(of: ["- \(text)"])
    case .code(let text): ["  " + formatter.sanitized(text)]
    }
  }
}
