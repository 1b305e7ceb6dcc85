import ArgumentParser
import Checkers
import Console
import Dispatch
import Engine
import Sessions

/// `netsplit history`, which groups the subcommands for operation histories.
struct HistoryCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history", abstract: "Work with histories of client requests and responses.",
    discussion: "To see what you've played, use `netsplit replay --list` or `netsplit progress`.",
    subcommands: [Check.self])

  /// `netsplit history check`, which checks history files against a consistency model.
  struct Check: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "check", abstract: "Check histories against a consistency model and explain violations.",
      discussion: """
        Detects the format automatically: Jepsen's history.edn, log and history.txt, Knossos EDN, the same \
        maps in JSON, and netsplit's own output. Prints a verdict for each file, followed by any violations, \
        and a total if there are several files.

        Exits with status 0 if every history is ok. Otherwise the first of these applies: 66 or 65 if a file \
        can't be opened or parsed (reported on standard error as file:line:column: message; the other files \
        are still checked), 1 if a history is not ok, and 2 if one is unknown because it hit a limit or has \
        too little information.

        Models:
        \(modelTable)

        Values of --consistency for register: linearizable, \(registerConsistencies). For list-append and \
        rw-register: \(isolationLevels). The remaining models accept only linearizable.
        """)

    private static var modelTable: String {
      HelpPage.table(HistorySpecification.models).joined(separator: "\n")
    }

    private static let registerConsistencies = HistorySpecification.registerConsistencies.joined(
      separator: ", ")
    private static let isolationLevels = HistorySpecification.isolationLevels.joined(separator: ", ")

    @Argument(help: "Files with one history each; - is standard input.", completion: .file())
    var files: [String]
    @Option(
      help: "The kind of object: one of the models above.",
      completion: .list(HistorySpecification.models.map(\.name)))
    var model: String
    @Option(help: "What it guarantees. Default: linearizable, or strict-serializable for transactions.")
    var consistency: String?
    @Option(help: "Each key's initial value, such as 0. Default: nil.")
    var initial: String?
    @Flag(help: "Each value is [key value], as in Jepsen's independent tests. Default: autodetect.")
    var independent = false
    @Option(help: "The maximum number of search steps. Default: unlimited.")
    var steps: Int?
    @Option(help: "How long each history may take to parse and check.") var seconds = Bounds.defaultSeconds
    @Option(help: "How much memory each search may use, such as 512MB.") var memory = "1GB"
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
      let specification = try HistorySpecification(model: model, consistency: consistency)
      let initial = try initial.map { try parseInitialValue($0, specification) }
      let memoryLimit = try parseMemorySize(memory)
      guard (steps ?? 0) >= 0, (0...1_000_000_000).contains(seconds) else {
        throw ExitStatus.usage.error("--steps and --seconds can't be negative, --seconds at most 1000000000")
      }
      var tally = VerdictTally()
      var reports: [HistoryReport] = []
      for file in files {
        do {
          let (verdict, report) = try check(file, specification, initial, memoryLimit: memoryLimit)
          tally.add(verdict)
          if json {
            reports.append(report)
          } else {
            printLine(report.lines.map { escapingControls($0) }.joined(separator: "\n"))
          }
        } catch { tally.addUnreadable(error.report()) }
      }
      if json {
        try printJSON(reports)
      } else if files.count > 1 {
        printLine(tally.text)
      }
      if let status = tally.exitStatus { throw ExitCode(status.rawValue) }
    }

    /// The maximum size of a history file.
    private static let maxFileBytes = 256 << 20
    /// How long past `--seconds` we wait for a checker to report its partial result.
    private static var gracePeriod: DispatchTimeInterval { .milliseconds(250) }

    /// Reads and checks one file. The file name `-` means standard input.
    private func check(
      _ file: String, _ specification: HistorySpecification, _ initial: Value?, memoryLimit: Int
    ) throws(HistoryFileError) -> (Verdict, HistoryReport) {
      let name = file == "-" ? "standard input" : file
      let bytes: [UInt8]
      do {
        bytes = try TextFile.utf8(
          of: file, maxBytes: Self.maxFileBytes, waitsForWriter: true, keepsDamage: true)
      } catch { throw .unreadable(error) }
      let text = String(decoding: bytes, as: UTF8.self)
      // Damage makes different values equal, but a Jepsen log also has arbitrary output from other loggers.
      if !text.utf8.elementsEqual(bytes), !HistoryText.isJepsenLog(text) {
        throw .unreadable(.notUTF8(name, line: TextFile.firstDamagedLine(in: bytes)))
      }
      var bounds = Bounds.timeLimited(seconds: seconds)
      bounds.steps = steps ?? .max
      bounds.memory = memoryLimit
      // The searches enforce the time limit themselves. This deadline covers everything else, such as
      // parsing.
      let outcome = result(by: .now() + .seconds(seconds) + Self.gracePeriod) { [bounds, independent] in
        Result { () throws(Diagnostic) -> (Verdict, HistoryReport) in
          let history = try HistoryText.read(
            text, hasIndependentKeys: independent, detectsTransactions: specification.isTransactional)
          let check = try HistoryCheck(
            history, specification, initial: initial, independent: independent, within: bounds)
          return (check.report.verdict, HistoryReport(file: name, check, specification))
        }
      }
      switch outcome {
      case .success(let (verdict, report)): return (verdict, report)
      case .failure(let diagnostic): throw .invalid(path: name, diagnostic)
      case nil:
        return (.unknown, HistoryReport(file: name, HistoryCheck(timedOutAfter: seconds), specification))
      }
    }

    /// Parses the value of `--initial`, which is written in EDN.
    private func parseInitialValue(_ text: String, _ specification: HistorySpecification) throws -> Value {
      guard let elements = try? EDNReader.read(text), elements.count == 1 else {
        throw ExitStatus.usage.error(
          "--initial \(quotedForMessage(text)): expected one value, such as 0, nil or '\"a text\"'")
      }
      let value = elements[0].value
      guard value == .none || specification.allowsInitialValue else {
        throw ExitStatus.usage.error(
          "--initial \(quotedForMessage(text)): \(specification.model) always starts out empty")
      }
      return value
    }
  }
}

/// An error that prevents a history file from being checked.
private enum HistoryFileError: Error {
  /// The file can't be read.
  case unreadable(TextFileError)
  /// The file has a syntax error, or an operation that the model doesn't support.
  case invalid(path: String, Diagnostic)

  /// Prints the error to standard error and returns its exit status.
  func report() -> ExitStatus {
    switch self {
    case .unreadable(let error):
      if case .cannotOpen = error {
        printError("netsplit: \(error)")
        return .cannotOpen
      }
      printError(error.description)
    case .invalid(let path, let diagnostic): printError(locatedMessage(path, diagnostic))
    }
    return .badInput
  }
}

/// Counts histories by verdict, along with the files that couldn't be read.
private struct VerdictTally {
  private var notOkCount = 0
  private var okCount = 0
  private var unknownCount = 0
  private var unreadableCount = 0
  private var unreadableStatus: ExitStatus?

  mutating func add(_ verdict: Verdict) {
    switch verdict {
    case .ok: okCount += 1
    case .notOk: notOkCount += 1
    case .unknown: unknownCount += 1
    }
  }

  mutating func addUnreadable(_ status: ExitStatus) {
    unreadableCount += 1
    if status.rawValue > unreadableStatus?.rawValue ?? 0 { unreadableStatus = status }
  }

  var text: String {
    let total = notOkCount + okCount + unknownCount + unreadableCount
    return "\(total) histories: \(notOkCount) not ok, \(okCount) ok, \(unknownCount) unknown"
      + (unreadableCount > 0 ? ", \(unreadableCount) not read" : "")
  }

  /// The overall exit status, or nil if every history is ok. An unreadable file takes precedence over
  /// `not ok`, which takes precedence over `unknown`.
  var exitStatus: ExitStatus? {
    if let status = unreadableStatus { return status }
    if notOkCount > 0 { return .checkFailed }
    return unknownCount > 0 ? .unknown : nil
  }
}

/// Parses the value of `--memory`, such as `512MB`, into bytes. Units are powers of 1024.
func parseMemorySize(_ text: String) throws -> Int {
  let digits = text.prefix { $0.isASCII && $0.isNumber }
  let shiftByUnit = ["KB": 10, "MB": 20, "GB": 30]
  if let number = Int(digits), let shift = shiftByUnit[String(text.dropFirst(digits.count))],
    number <= Int.max >> shift
  {
    return number << shift
  }
  throw ExitStatus.usage.error("--memory \(quotedForMessage(text)): expected a size such as 512MB or 2GB")
}

extension Bounds {
  static var defaultSeconds: Int { 60 }

  /// Returns the bounds for a search that starts now and may run for `seconds`.
  ///
  /// - Parameter isCanceled: Returns true to stop the search early.
  static func timeLimited(
    seconds: Int = defaultSeconds, isCanceled: @escaping @Sendable () -> Bool = { false }
  ) -> Bounds {
    let clock = ContinuousClock()
    let deadline = clock.now + .seconds(seconds)
    return Bounds { isCanceled() || clock.now >= deadline }
  }
}
