import Engine

/// The activity that keeps a run going without the user, until `set workload off`.
///
/// It's part of the scenario, so its requests are never recorded one by one, and undo never sees them. As
/// text, each statement starts with `workload`:
///
///     workload every 200ms
///     workload after 2s
///     workload op user pay order$n 10
///     workload timer arrive
///     workload restart 30s
package struct BackgroundWorkload: Equatable, Sendable {
  private static let turnsPerGroup = 50

  /// The time from one request to the next.
  package var interval = Duration.seconds(1)
  /// How much later than usual the requests begin.
  package var startDelay = Duration.zero
  /// The requests, which take turns. In each of them, `$n` stands for the number of its turn, from 1.
  ///
  /// `$g` stands for the number of its group of 50 turns, and is empty in the first group. So `cart$g` moves
  /// on to `cart2`, which keeps a list that's read in full from growing forever.
  package var requests: [Command] = []
  /// The names of the timers with which the system generates its own load.
  package var timers: [String] = []
  /// For a system that finishes its work: how long an untouched run is played before the next one starts.
  package var restartDelay: Duration?

  package init() {}

  /// Returns when a request is due. The first request is number 0.
  func time(ofRequest number: Int) -> Instant { .zero + startDelay + interval * (number + 1) }

  /// Returns the number of the first request that's due at or after `time`.
  func firstRequest(from time: Instant) -> Int {
    max(0, Int((time.microseconds - startDelay.inMicroseconds - 1) / interval.inMicroseconds))
  }

  package func request(_ number: Int) -> Command {
    let template = requests[number % requests.count]
    guard case .call(let sender, let words) = template else { return template }
    let turn = number / requests.count + 1
    let group = turn > Self.turnsPerGroup ? String((turn - 1) / Self.turnsPerGroup + 1) : ""
    let filledWords = words.map {
      Word($0.text.replacing("$n", with: String(turn)).replacing("$g", with: group), quoted: $0.isQuoted)
    }
    return .call(sender, filledWords)
  }

  // MARK: Text

  /// Parses the rest of a `workload` statement.
  mutating func read(_ reader: inout TokenReader, with commandText: CommandText) throws(Diagnostic) {
    if reader.take(word: "every") {
      interval = try Self.readPeriod(&reader)
    } else if reader.take(word: "after") {
      startDelay = try Self.readPeriod(&reader)
    } else if reader.take(word: "restart") {
      restartDelay = try Self.readPeriod(&reader)
    } else if reader.take(word: "timer") {
      let names = commandText.schema?.timers ?? []
      let token = try reader.name("a timer", suggesting: names)
      guard names.contains(token.text) else {
        throw reader.unexpected("a timer (\(truncatedList(names)))", at: token, suggesting: names)
      }
      timers.append(token.text)
    } else if reader.peek(anyOf: ["op"]) != nil {
      requests.append(try commandText.parseOne(&reader))
    } else {
      throw reader.unexpected(
        "every, after, op, timer or restart", suggesting: ["every", "after", "op", "timer", "restart"])
    }
    try reader.expectEnd()
  }

  private static func readPeriod(_ reader: inout TokenReader) throws(Diagnostic) -> Duration {
    let token = reader.peek
    let period = try reader.time("a time such as 500ms")
    guard period >= .milliseconds(1) else { throw reader.diagnostic("this must be at least 1ms", at: token) }
    return period
  }

  /// Returns the statements that `read` parses back to an equal value.
  func lines(with commandText: CommandText) -> [String] {
    var statements = interval == Self().interval ? [] : ["every \(interval.text)"]
    if startDelay > .zero { statements.append("after \(startDelay.text)") }
    statements += requests.map(commandText.print)
    statements += timers.map { "timer \($0)" }
    if let restartDelay { statements.append("restart \(restartDelay.text)") }
    return statements.map { "workload \($0)" }
  }
}
