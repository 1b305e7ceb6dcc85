import Foundation
import Sampling
import TestSupport
import Testing

/// Malformed input files must produce exit status 65 and a clear error, never a crash or a hang.
@Suite(.long)
struct BadInputTests {
  /// A kind of file that netsplit reads.
  enum Kind: String, CaseIterable, Sendable {
    case lesson, script, recording

    /// Returns a valid file of this kind.
    func validText() throws -> String {
      switch self {
      case .lesson: try SampleCourse.text("split-brain")
      case .script: "at 4s  partition n1 west | n2 n3 east\nat 5s  op west write cart book\nuntil 12s\n"
      case .recording:
        """
        netsplit recording 2
        run main
        system heartbeat-failover
        nodes n1 n2 n3
        client west near n1
        client east near n2
        set rule alone
        at 4s  partition n1 west | n2 n3 east
        5s op west write cart book
        12s reached

        """
      }
    }

    /// Returns the arguments of each subcommand that reads this kind of file.
    func commands(reading path: String) -> [[String]] {
      switch self {
      case .lesson: [["check", path], ["prove", path]]
      case .script: [["run", "heartbeat-failover", "--script", path]]
      case .recording: [["replay", "--headless", path]]
      }
    }
  }

  /// An edit that makes a valid file invalid, and the text that the first error should contain.
  struct Corruption: Sendable, CustomTestStringConvertible {
    let name: String
    let old: String
    let new: String
    let message: String
    var kinds = Kind.allCases
    var testDescription: String { name }
  }

  private static let manyNodeNames = (1...1_000_000).map { "n\($0)" }.joined(separator: " ")

  static let corruptions: [Corruption] = [
    Corruption(
      name: "a control character", old: "west |", new: "we\u{7}st |", message: "found the character U+0007"),
    Corruption(
      name: "a null character", old: "west |", new: "we\u{0}st |", message: "found the character U+0000"),
    Corruption(
      name: "a color code in a name", old: "west |", new: "\u{1B}[31mwest |",
      message: "found the character U+001B"),
    Corruption(
      name: "a window title sequence in a string", old: "cart book", new: "cart \"\u{1B}]0;x\u{7}\"",
      message: "found the character U+001B"),
    Corruption(
      name: "a C1 control", old: "cart book", new: "cart \"\u{9B}2J\"",
      message: "found the character U+009B"),
    Corruption(
      name: "a right-to-left override", old: "cart book", new: "cart \"\u{202E}koob\"",
      message: "found the character U+202E"),
    Corruption(
      name: "escape sequences in prose", old: "\n\n```scenario", new: "\u{1B}[2J\n\n```scenario",
      message: "found the character U+001B", kinds: [.lesson]),
    Corruption(
      name: "an unknown node", old: "west | n2", new: "west | n9",
      message: "found \"n9\"; did you mean \"n1\"?"),
    Corruption(
      name: "an unknown client", old: "op west", new: "op wets",
      message: "found \"wets\"; did you mean \"west\"?"),
    Corruption(
      name: "an unknown unit", old: "at 4s", new: "at 4parsecs",
      message: "the unit must be us, ms, s, m, h or d"),
    Corruption(name: "no unit", old: "at 4s", new: "at 4", message: "the unit must be us, ms, s, m, h or d"),
    Corruption(
      name: "an unknown command", old: "partition n1", new: "partitoin n1",
      message: "did you mean \"partition\"?"),
    Corruption(
      name: "a misspelled fault", old: "partition n1 west | n2 n3 east",
      new: "corupt n1>n2 heartbeat#1", message: "did you mean \"corrupt\"?"),
    Corruption(
      name: "an unknown fault", old: "partition n1 west | n2 n3 east", new: "melt n1",
      message: "expected a command (crash, restart,"),
    Corruption(
      name: "an unknown crash mode", old: "partition n1 west | n2 n3 east", new: "crash n1 gently",
      message: "expected wipe, unsynced, torn or the end of the line, found \"gently\""),
    Corruption(
      name: "a negative time", old: "partition n1 west | n2 n3 east", new: "clog n1>n2 for -3s",
      message: "expected a time such as 3s, found \"-3s\""),
    Corruption(
      name: "a negative delay", old: "partition n1 west | n2 n3 east", new: "link n1-n2 -20ms",
      message: "expected a delay such as 20ms"),
    Corruption(
      name: "a percentage over 100", old: "partition n1 west | n2 n3 east", new: "link n1-n2 loss 100.1%",
      message: "is too large; use 0% to 100%"),
    Corruption(
      name: "a negative percentage", old: "partition n1 west | n2 n3 east", new: "link n1-n2 dup -1%",
      message: "expected a percentage such as 5%, found \"-1%\""),
    Corruption(
      name: "a distribution without its parameter", old: "partition n1 west | n2 n3 east",
      new: "link n1-n2 pareto 1ms", message: "expected \"alpha\""),
    Corruption(
      name: "a distribution parameter out of range", old: "partition n1 west | n2 n3 east",
      new: "link n1-n2 lognormal 1ms sigma 99", message: "it must be from 0 to 10, with up to six decimals"),
    Corruption(
      name: "an unknown kind of message", old: "partition n1 west | n2 n3 east", new: "cut n1-n2 kind vot",
      message: "did you mean \"vote\"?"),
    Corruption(
      name: "a link from a node to itself", old: "partition n1 west | n2 n3 east", new: "clog n1>n1 for 1s",
      message: "expected two different nodes"),
    Corruption(
      name: "a stopped clock", old: "partition n1 west | n2 n3 east",
      new: "clock n1 drift -1000000ppm", message: "expected a rate from -900000ppm to 900000ppm"),
    Corruption(
      name: "an unknown request", old: "write cart", new: "wriet cart", message: "did you mean \"write\"?"),
    Corruption(
      name: "an unterminated string", old: "cart book", new: "cart \"book",
      message: "expected \" at the end of the string"),
    Corruption(
      name: "too many commands", old: "at 4s ", new: "every 1us until 1000s ",
      message: "limit of 10000 commands"),
    Corruption(
      name: "a time that overflows", old: "at 4s", new: "at 99999999999999999999999s",
      message: "is too large"),
    Corruption(
      name: "an unknown system", old: "system heartbeat-failover", new: "system hartbeat-failover",
      message: "did you mean \"heartbeat-failover\"?", kinds: [.lesson, .recording]),
    Corruption(
      name: "an unknown parameter", old: "set rule alone", new: "set rul alone",
      message: "did you mean \"rule\"?",
      kinds: [.lesson, .recording]),
    Corruption(
      name: "a value out of range", old: "set rule alone", new: "set heartbeat 2m",
      message: "expected a value of heartbeat: 10ms to 1m, found \"2m\"", kinds: [.lesson, .recording]),
    Corruption(
      name: "an unknown value", old: "set rule alone", new: "set rule anarchy", message: "anarchy",
      kinds: [.lesson, .recording]),
    Corruption(
      name: "a line of 100,000 characters", old: "nodes n1 n2 n3",
      new: "nodes \(manyNodeNames.prefix(100_000))",
      message: "the limit is 65536",
      kinds: [.lesson, .recording]),
    Corruption(
      name: "too many nodes", old: "nodes n1 n2 n3", new: "nodes \(manyNodeNames.prefix(2_000))",
      message: "a run can have at most 200 nodes", kinds: [.lesson, .recording]),
    Corruption(
      name: "a duplicate node name", old: "nodes n1 n2 n3", new: "nodes n1 n2 n1", message: "\"n1\" is taken",
      kinds: [.lesson, .recording]),
    Corruption(
      name: "an unknown field", old: "and not survives", new: "and not survived",
      message: "did you mean \"survives\"?", kinds: [.lesson]),
    Corruption(
      name: "a newer format version", old: "netsplit recording 2", new: "netsplit recording 99",
      message: "can't read format 99",
      kinds: [.recording]),
  ]

  @Test(arguments: corruptions)
  func `an invalid file is rejected with the location of the error`(_ corruption: Corruption) throws {
    let program = try Program()
    for kind in corruption.kinds {
      let validText = try kind.validText()
      let range = try #require(validText.range(of: corruption.old), "\(kind): \(corruption.old)")
      let path = try program.write(
        "a.\(kind)", validText.replacingCharacters(in: range, with: corruption.new))
      for arguments in kind.commands(reading: path) {
        try expectRejection(program, arguments, path, corruption.message)
      }
    }
  }

  @Test(arguments: Sample.depth([Kind.recording], full: Kind.allCases))
  func `empty, binary and oversized files are rejected`(_ kind: Kind) throws {
    let program = try Program()
    let validBytes = Data(try kind.validText().utf8)
    let files: [(String, Data, String)] = [
      ("empty", Data(), ":1:1: the file is empty"),
      ("binary", Data((0...255).map { UInt8($0) }), ":1:1: found the character U+0000"),
      ("invalid UTF-8", Data([0x61, 0xFF]) + validBytes, ":1:1: this line isn't valid UTF-8"),
      ("17 MiB", validBytes + Data(repeating: 0x0A, count: 17 << 20), ":1:1: the file is larger than 16 MiB"),
      ("a line of 15 MiB", validBytes + Data(repeating: 0x61, count: 15 << 20) + Data([0x0A]), ":"),
      ("only newlines", Data(repeating: 0x0A, count: 1 << 20), ":"),
    ]
    for (name, bytes, message) in files where !(kind == .script && name == "only newlines") {
      let path = try program.write("b", bytes)
      for arguments in kind.commands(reading: path) { try expectRejection(program, arguments, path, message) }
    }
  }

  @Test(arguments: Kind.allCases)
  func `a truncated file never causes a crash`(_ kind: Kind) throws {
    let program = try Program()
    let bytes = Data(try kind.validText().utf8)
    for numerator in 1...12 {
      let path = try program.write("c", bytes.prefix(bytes.count * numerator / 13))
      for arguments in kind.commands(reading: path) {
        let result = try program.run(arguments)
        let code = try #require(result.exitCode, "\(arguments)")
        #expect([0, 65].contains(code) && result.isTerminalSafe, "\(result.errors)")
        let allHaveLocations = result.errorLines.allSatisfy { hasLocation($0, path) }
        #expect(allHaveLocations, "\(result.errors)")
      }
    }
  }

  private func expectRejection(
    _ program: Program, _ arguments: [String], _ path: String, _ message: String
  ) throws {
    let result = try program.run(arguments)
    #expect(result.exitCode == 65, "\(arguments[0]): \(result.errors.prefix(500))")
    #expect(result.isTerminalSafe)
    let firstError = result.errorLines.first ?? ""
    #expect(firstError.contains(message) && hasLocation(firstError, path), "\(firstError.prefix(500))")
    #expect(result.errors.utf8.count < 20_000)
  }

  /// Whether the line has the form `file:line:column: message`.
  private func hasLocation(_ line: Substring, _ path: String) -> Bool {
    guard line.hasPrefix("\(path):") else { return false }
    let parts = line.dropFirst(path.count + 1).split(separator: ":", maxSplits: 2)
    guard parts.count == 3, let lineNumber = Int(parts[0]), let column = Int(parts[1]) else { return false }
    return lineNumber > 0 && column > 0 && parts[2].count > 5
  }
}
