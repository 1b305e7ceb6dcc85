import Engine
import Sessions

/// One start of one node's program. Together with the inputs, this determines everything the process does.
struct Boot: Hashable, Sendable {
  /// Where the files that the process starts with come from.
  enum Disk: Hashable {
    case new, wiped
    /// They're as the node's previous process left them at the end of this history.
    case left(by: HistoryKey)
    /// They're as they were at the moment when that process sent the last message of this history.
    case torn(from: HistoryKey)

    /// The history of the node's previous process, if the files come from one.
    var history: HistoryKey? {
      switch self {
      case .new, .wiped: nil
      case .left(let history), .torn(let history): history
      }
    }
  }

  let node: String
  /// The seed of the process's random numbers, which is different after every restart.
  let seed: UInt64
  /// What the node's wall clock showed, so that it doesn't go back to zero with each restart.
  let clock: Instant
  /// The seed of the whole run.
  let runSeed: UInt64
  var disk = Disk.new

  /// The key of the empty history.
  var key: HistoryKey {
    let diskLines: [String] =
      switch disk {
      case .new: []
      case .wiped: ["wiped"]
      case .left(let history): [String(history)]
      case .torn(let history): [String(history), "torn"]
      }
    return Digest(lines: [node, String(seed), String(clock.microseconds)] + diskLines).value
  }
}

/// Something that happens to a process: it starts, time passes, or a line arrives.
struct Input: Sendable {
  static let start = Input(time: 0, line: nil)

  /// The process's own time, in microseconds since it started.
  let time: Int64
  /// The line for its standard input, if there is one.
  let line: String?
}

/// Everything that a process did in response to one input.
struct Reaction: Sendable {
  enum Event: Equatable, Sendable {
    case output(OutputLine)
    /// A line of standard error.
    case log(String)
    /// Standard output ends in this text, with no newline.
    case partial(String)
    case warning(code: String, detail: String)
    case exit(status: Int)
    /// The supervisor stopped the process.
    case failure(code: String, detail: String)
  }

  /// The longest sleep that gets a timer, in microseconds. Runtimes use longer ones to mean "forever".
  static let maxSleep: Int64 = 365 * 86_400 * 1_000_000

  var events: [Event] = []
  /// How long the process can be left alone, in microseconds, or nil if it's only waiting for input.
  var sleep: Int64?

  var hasEnded: Bool {
    switch events.last {
    case .exit, .failure: true
    default: false
    }
  }

  var hasLog: Bool { events.contains { if case .log = $0 { true } else { false } } }

  var withoutLog: Reaction {
    Reaction(events: events.filter { if case .log = $0 { false } else { true } }, sleep: sleep)
  }

  var output: [OutputLine] { events.compactMap { if case .output(let line) = $0 { line } else { nil } } }

  /// What a replay has to reproduce. Logs don't count, since they can't affect the rest of the cluster.
  var observableLines: [String] {
    events.compactMap { event in
      switch event {
      case .output(let line): line.text
      case .exit(let status): "(exit status \(status))"
      case .failure(let code, _): "(stopped: \(code))"
      case .log, .partial, .warning: nil
      }
    }
  }

  /// Roughly how much memory the events take.
  var byteCount: Int {
    events.reduce(0) { total, event in
      let textBytes = if case .output(let line) = event { line.byteCount } else { event.text.utf8.count }
      return total + MemoryLayout<Event>.stride + textBytes
    }
  }
}

/// The supervisor and recordings both write an event as a keyword and some text.
extension Reaction.Event {
  /// Returns nil if the keyword is unknown or the text doesn't fit it.
  init?(keyword: Substring, text: Substring) {
    switch keyword {
    case "out": self = .output(OutputLine(String(text)))
    case "err": self = .log(printableExcerpt(of: text))
    case "partial": self = .partial(printableExcerpt(of: text))
    case "exit":
      guard let status = Int(text), (0...255).contains(status) else { return nil }
      self = .exit(status: status)
    case "warn", "fail":
      let (firstWord, rest) = text.splitAtFirstSpace()
      let code = printableExcerpt(of: firstWord)
      let detail = printableExcerpt(of: rest, limit: 800)
      self = keyword == "warn" ? .warning(code: code, detail: detail) : .failure(code: code, detail: detail)
    default: return nil
    }
  }

  var keyword: String {
    switch self {
    case .output: "out"
    case .log: "err"
    case .partial: "partial"
    case .warning: "warn"
    case .exit: "exit"
    case .failure: "fail"
    }
  }

  var text: String {
    switch self {
    case .output(let line): line.text
    case .log(let text), .partial(let text): text
    case .warning(let code, let detail), .failure(let code, let detail): "\(code) \(detail)"
    case .exit(let status): String(status)
    }
  }
}

/// Makes a program's text safe to show: at most `limit` Unicode scalars, none of which control the terminal.
func printableExcerpt(of text: some StringProtocol, limit: Int = 300) -> String {
  if text.utf8.count <= limit, text.utf8.allSatisfy({ (0x20..<0x7F).contains($0) }) { return String(text) }
  let start = String(String.UnicodeScalarView(text.unicodeScalars.prefix(limit + 1)))
  let printable = escapingControls(start.replacing("\t", with: "  "))
  guard printable.unicodeScalars.count > limit else { return printable }
  return String(printable.unicodeScalars.prefix(limit - 3)) + "..."
}

extension Substring {
  /// Returns the first word and the rest. This goes by bytes, since a space can start a grapheme cluster.
  func splitAtFirstSpace() -> (word: Substring, rest: Substring) {
    guard let space = utf8.firstIndex(of: UInt8(ascii: " ")) else { return (self, "") }
    return (Substring(utf8[..<space]), Substring(utf8[utf8.index(after: space)...]))
  }
}
