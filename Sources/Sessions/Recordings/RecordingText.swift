import Engine

/// The text format of recordings. Each line is one action, and lines are only appended.
package enum RecordingText {
  /// The version of the format. In version 1, the digest of a run also depended on the wording of its events.
  static let version = "2"
  static let oldVersion = "1"
  package static let header = "netsplit recording \(version)"
  package static let mostLines = 1_000_000
  package static let mostRuns = 1_000
  package static let mostBytes = 16 << 20

  /// Returns one line without its line end. `text` must have the names of the run's nodes and clients.
  package static func line(_ line: RecordingLine, in text: CommandText) -> String {
    switch line {
    case .header: header
    case .lesson(let place):
      "lesson \(place.lesson) step \(place.step)" + (place.fingerprint.map { " " + self.text(of: $0) } ?? "")
    case .run(let name, let other): "run \(name)" + (other.map { " from \($0)" } ?? "")
    case .command(let timed): "\(timed.position.text) \(text.print(timed.content))"
    case .head(let command): text.print(command)
    case .undo: "undo"
    case .redo: "redo"
    case .bookmark(let name, let position): (position.map { "\($0.text) " } ?? "") + "bookmark \(name)"
    case .claim(let claim): claim.text
    case .fog(let node): "node-view \(node ?? "off")"
    case .reached(let position): "\(position.text) reached"
    case .end(let position, let digest): "\(position.text) end \(digest.text)"
    }
  }

  private static func text(of fingerprint: LessonStep.Fingerprint) -> String {
    "scenario=\(digestText(fingerprint.scenario)) runs=\(digestText(fingerprint.runs)) "
      + "text=\(digestText(fingerprint.text))"
  }

  /// Returns the lines of a run with its scenario and its present branch. Undone commands are left out.
  package static func lines(of run: Run) -> [String] {
    let text = CommandText(roster: run.scenario.roster)
    let edge = run.digest.map { RecordingLine.end(run.end, digest: $0) } ?? .reached(run.end)
    return [line(.run(run.name, from: nil), in: text)] + ScenarioText.print(run.scenario)
      + run.commands.map { line(.command($0), in: text) } + [line(edge, in: text)]
  }

  /// Returns a whole recording of what a session still needs: its bookmarks, and its present run with a
  /// digest.
  package static func lines(of session: Session, in lesson: LessonStep?) -> [String] {
    let bookmarks = session.bookmarks.flatMap { run in lines(of: run) + ["bookmark \(run.name)"] }
    // The lesson comes first, where `RecordingSummary` looks for it.
    let place = lesson.map { [line(.lesson($0), in: session.text)] } ?? []
    var run = session.run
    run.digest = RunDigest(of: session.worldAtEnd)
    return [header] + place + bookmarks + lines(of: run)
  }

  /// Returns the digest as 16 hexadecimal digits.
  package static func digestText(_ digest: UInt64) -> String {
    let digits = String(digest, radix: 16)
    return String(repeating: "0", count: 16 - digits.count) + digits
  }

  /// A parsed recording, with warnings about its text.
  package struct Result: Equatable, Sendable {
    package var recording: Recording
    /// The last line was cut off and is left out, or the version of a system has changed.
    package var warnings: [Diagnostic]
  }

  /// Parses a whole recording. A last line without its end is left out, because the program was killed while
  /// it wrote the line. A last run that has only a name is left out too.
  package static func read(_ text: String, systems: Catalog) throws(Diagnostic) -> Result {
    let bytes = text.utf8.count
    guard bytes <= mostBytes else {
      throw Diagnostic(
        line: 1, column: 1, "the recording has \(bytes) bytes; the limit is \(mostBytes)")
    }
    var reader = RecordingReader(systems: systems)
    var number = 0
    var rest = text.utf8[...]
    while let end = rest.firstIndex(of: 0x0A) {
      var line = rest[..<end]
      if line.last == 0x0D { line.removeLast() }
      rest = rest[rest.index(after: end)...]
      number += 1
      guard number <= mostLines else {
        throw Diagnostic(line: number, column: 1, "a recording can have at most \(mostLines) lines")
      }
      try reader.read(String(Substring(line)), line: number)
    }
    return try reader.finish(cut: rest.isEmpty ? nil : String(Substring(rest)), line: number + 1)
  }
}

/// Parses a recording line by line.
struct RecordingReader {
  private let systems: Catalog
  private var recording = Recording()
  private var warnings: [Diagnostic] = []
  private var hasHeader = false
  private var hasComparableDigests = true
  private var open: OpenRun?
  /// The number of commands in all complete runs and bookmarks.
  private var commandCount = 0

  /// The run that is being read.
  private struct OpenRun {
    let name: String
    var head: ScenarioReader
    /// The commands of the earlier run that this one continues.
    var branches = Branches()
    /// It is set with the first line that was played, because the scenario is complete then.
    var text: CommandText?
    var run: Run?
    let line: Int
  }

  init(systems: Catalog) { self.systems = systems }

  mutating func read(_ text: String, line: Int) throws(Diagnostic) {
    var reader = try TokenReader(text, line: line)
    guard hasHeader else { return try readHeader(&reader) }
    guard let first = reader.peek else { return }
    let start = reader
    let words = ["lesson", "run", "undo", "redo", "bookmark", "node-view", "fog"] + Claim.verbs
    switch reader.take(anyOf: words) {
    case "lesson": try readLesson(&reader)
    case "run": try readRun(&reader)
    case "bookmark": try readBookmark(&reader, at: nil, start)
    case "node-view", "fog": try readFog(&reader)
    case let word? where Claim.verbs.contains(word):
      var claim = start
      recording.claims.append(try Claim(&claim))
      try claim.expectEnd()
    case let word?: try readStep(back: word == "undo", &reader, start)
    case nil:
      if first.kind == .bare, TimedText.startsWithDigit(first.text) {
        try readPlayed(&reader, start)
      } else {
        try readHead(&reader, start)
      }
    }
  }

  /// - Parameter cut: A last line without its end; nil if there is none.
  mutating func finish(cut: String?, line: Int) throws(Diagnostic) -> RecordingText.Result {
    guard hasHeader else {
      let found = cut.map(quotedForMessage) ?? "the end of the text"
      throw Diagnostic(line: line, column: 1, "expected \"\(RecordingText.header)\", found \(found)")
    }
    if let cut {
      let message = "the last line is truncated and was skipped: \(quotedForMessage(cut))"
      warnings.append(Diagnostic(line: line, column: 1, message))
    }
    if let open, !open.head.hasSystem {
      let message = "the run \(open.name) has no system yet and was skipped"
      warnings.append(Diagnostic(line: open.line, column: 1, message))
    } else {
      try close()
    }
    return RecordingText.Result(recording: recording, warnings: warnings)
  }

  private mutating func readHeader(_ reader: inout TokenReader) throws(Diagnostic) {
    let start = reader
    guard reader.take(word: "netsplit"), reader.take(word: "recording") else {
      throw start.unexpected("\"\(RecordingText.header)\" in the first line")
    }
    guard let version = reader.take(anyOf: [RecordingText.version, RecordingText.oldVersion]) else {
      throw reader.unexpected("version \(RecordingText.version), the newest that this program reads")
    }
    hasComparableDigests = version == RecordingText.version
    try reader.expectEnd()
    hasHeader = true
  }

  private mutating func readLesson(_ reader: inout TokenReader) throws(Diagnostic) {
    let lesson = try reader.name("the name of a lesson", dashes: true)
    try reader.expect(word: "step")
    let step = try reader.name("the name of a step", dashes: true)
    var fingerprint: LessonStep.Fingerprint?
    if !reader.isAtEnd {
      fingerprint = LessonStep.Fingerprint(
        scenario: try reader.hash("scenario"), runs: try reader.hash("runs"), text: try reader.hash("text"))
    }
    try reader.expectEnd()
    recording.lesson = LessonStep(lesson: lesson.text, step: step.text, fingerprint: fingerprint)
    recording.claims = []
    recording.wasFogged = false
  }

  /// Parses `node-view n3` or `node-view off`. Older recordings call it `fog`.
  private mutating func readFog(_ reader: inout TokenReader) throws(Diagnostic) {
    let node = try reader.name("a node, or off").text
    recording.fog = node == "off" ? nil : node
    recording.wasFogged = recording.wasFogged || recording.fog != nil
    try reader.expectEnd()
  }

  // MARK: Runs

  private mutating func readRun(_ reader: inout TokenReader) throws(Diagnostic) {
    try close()
    let name = try reader.name("the name of a run", dashes: true)
    // Each restart begins a run again, and the last one of a name is the one that counts.
    if recording.runs.count == RecordingText.mostRuns {
      let superseded = recording.runs.indices.first { index in
        recording.runs[(index + 1)...].contains { $0.name == recording.runs[index].name }
      }
      guard let superseded else {
        throw reader.problem("a recording can have at most \(RecordingText.mostRuns) runs", at: name)
      }
      commandCount -= recording.runs.remove(at: superseded).commands.count
    }
    var fresh = OpenRun(
      name: name.text, head: ScenarioReader(systems: systems, line: reader.line), line: reader.line)
    if reader.take(word: "from") {
      let names = recording.bookmarks.map(\.name) + recording.runs.map(\.name)
      let token = try reader.name("a run before this one", dashes: true, among: names)
      guard let other = recording.run(named: token.text) else {
        let known = names.isEmpty ? "" : " (\(listed(names)))"
        throw reader.unexpected("a run before this one\(known)", at: token, among: names)
      }
      fresh.branches = other.kept(as: name.text).branches
      fresh.head = ScenarioReader(continuing: other.scenario)
    }
    try reader.expectEnd(or: ["from"])
    open = fresh
  }

  /// Completes the run that is being read, and adds it to the recording.
  private mutating func close() throws(Diagnostic) {
    guard let last = open else { return }
    open = nil
    let run: Run
    if let played = last.run { run = played } else { run = try self.run(of: last) }
    try count(run.commands.count, line: last.line)
    recording.runs.append(run)
  }

  /// Returns the run with its complete scenario.
  private mutating func run(of open: OpenRun) throws(Diagnostic) -> Run {
    let scenario = try open.head.finish()
    let now = scenario.system.schema.description.version
    if let version = scenario.version, now != version {
      let message = "recorded with version \(version) of \(scenario.system.name), the program has \(now)"
      warnings.append(Diagnostic(line: open.line, column: 1, "\(message): the run may differ"))
    }
    return Run(name: open.name, scenario: scenario, branches: open.branches)
  }

  private mutating func count(_ commands: Int, line: Int) throws(Diagnostic) {
    commandCount += commands
    guard commandCount <= RecordingText.mostLines else {
      throw Diagnostic(
        line: line, column: 1, "the runs have more than \(RecordingText.mostLines) commands in total")
    }
  }

  /// Parses a line of the run's scenario.
  private mutating func readHead(_ reader: inout TokenReader, _ start: TokenReader) throws(Diagnostic) {
    guard open != nil else { throw start.unexpected("a run line first", among: ["run", "lesson"]) }
    guard open?.text == nil else {
      let expected = "a time such as 4s, undo, redo, bookmark, lesson or run"
      throw start.unexpected(
        "\(expected) (the run has been played)", among: ["undo", "redo", "bookmark", "lesson", "run"])
    }
    try open?.head.read(&reader)
  }

  /// Completes the scenario of the open run. All later lines of the run are what was played.
  private mutating func play(_ start: TokenReader) throws(Diagnostic) -> CommandText {
    if let text = open?.text { return text }
    guard var begun = open else {
      throw start.unexpected("a run line first", among: ["run", "lesson"])
    }
    open = nil
    let text = try begun.head.text(at: start)
    begun.run = try run(of: begun)
    begun.text = text
    open = begun
    return text
  }

  // MARK: What was played

  /// Parses `4s CMD`, `4s reached`, `4s end digest=...` or `4s bookmark NAME`.
  private mutating func readPlayed(_ reader: inout TokenReader, _ start: TokenReader) throws(Diagnostic) {
    let text = try play(start)
    let position = try reader.position()
    let word = reader.peek
    switch reader.take(anyOf: ["reached", "end", "bookmark"]) {
    case "reached":
      try reader.expectEnd()
      open?.run?.reach(position)
    case "end": try readEnd(&reader, position, word)
    case "bookmark": try readBookmark(&reader, at: position, start)
    default:
      if let word, !CommandText.isCommand(word.text) {
        let names = ["reached", "end", "bookmark"] + CommandText.names
        throw reader.unexpected("reached, end, bookmark or a command", among: names)
      }
      let command = try text.parseOne(&reader)
      open?.run?.submit(command, at: position)
    }
  }

  private mutating func readEnd(
    _ reader: inout TokenReader, _ position: Position, _ word: Token?
  ) throws(Diagnostic) {
    let digest = RunDigest(bits: try reader.hash("digest"), stride: try reader.digestStride())
    try reader.expectEnd()
    if let end = open?.run?.end, position.isPast(of: end) {
      throw reader.problem("the run ends at \(position.text), but was played up to \(end.text)", at: word)
    }
    open?.run?.reach(position)
    // If nothing has happened since an earlier digest, that one describes the original run and stays.
    if hasComparableDigests, open?.run?.digest == nil { open?.run?.digest = digest }
  }

  private mutating func readStep(
    back isUndo: Bool, _ reader: inout TokenReader, _ start: TokenReader
  ) throws(Diagnostic) {
    _ = try play(start)
    try reader.expectEnd()
    let place = isUndo ? open?.run?.undo() : open?.run?.redo()
    guard place != nil else {
      throw start.problem("there is nothing to \(isUndo ? "undo" : "redo") here", at: start.peek)
    }
  }

  private mutating func readBookmark(
    _ reader: inout TokenReader, at position: Position?, _ start: TokenReader
  ) throws(Diagnostic) {
    _ = try play(start)
    let name = try reader.name("a name for the run", dashes: true)
    try reader.expectEnd()
    if let position { open?.run?.reach(position) }  // the run was played at least up to there
    guard let kept = open?.run?.kept(until: position, as: name.text) else { return }
    recording.bookmarks.removeAll { $0.name == name.text }
    guard recording.bookmarks.count < RecordingText.mostRuns else {
      throw reader.problem("a recording can have at most \(RecordingText.mostRuns) bookmarks", at: name)
    }
    recording.bookmarks.append(kept)
    try count(kept.commands.count, line: reader.line)
  }
}

extension TokenReader {
  /// Parses a named hash, such as `digest=9f3c61d2a07be845`.
  fileprivate mutating func hash(_ name: String) throws(Diagnostic) -> UInt64 {
    let expected = "\(name)= and 16 hex digits"
    let token = try bare(expected)
    let digits = token.text.dropFirst(name.count + 1)
    guard token.text.hasPrefix("\(name)="), digits.utf8.count == 16, digits.allSatisfy(\.isHexDigit),
      let bits = UInt64(digits, radix: 16)
    else { throw unexpected(expected, at: token) }
    return bits
  }

  /// Parses the optional `stride=65` after a digest.
  fileprivate mutating func digestStride() throws(Diagnostic) -> Int {
    let prefix = "stride="
    guard peek?.text.hasPrefix(prefix) == true else { return 1 }
    let expected = "\(prefix) and a number from 1 up"
    let token = try bare(expected)
    guard let stride = Int(token.text.dropFirst(prefix.count)), stride >= 1 else {
      throw unexpected(expected, at: token)
    }
    return stride
  }
}
