import Foundation
import TestSupport
import Testing

/// `netsplit history check`: its verdicts, options, output formats and exit statuses.
@Suite struct HistoryCommandTests {
  private static let validHistory = """
    {:process 0, :type :invoke, :f :write, :value 5}
    {:process 0, :type :ok, :f :write, :value 5}
    {:process 1, :type :invoke, :f :read, :value nil}
    {:process 1, :type :ok, :f :read, :value 5}

    """

  /// A history with a stale read.
  private static let invalidHistory = validHistory.replacing(
    ":ok, :f :read, :value 5", with: ":ok, :f :read, :value nil")

  /// Thirty pending appends, and a read that has one of them twice. Ruling out every order takes 30! steps.
  private static let intractableHistory: String = {
    let elements = ([1] + (1...30)).map(String.init).joined(separator: " ")
    return (1...30).map { "{:process \($0), :type :invoke, :f :append, :value \($0)}\n" }.joined()
      + "{:process 31, :type :invoke, :f :read}\n{:process 31, :type :ok, :f :read, :value [\(elements)]}\n"
  }()

  @Test func `a history is ok, not ok or unknown`() throws {
    let program = try Program()
    let validFile = try program.write("ok.edn", Self.validHistory)
    let invalidFile = try program.write("bad.edn", Self.invalidHistory)
    let validResult = try program.run("history", "check", validFile, "--model", "register")
    #expect(
      validResult.exitCode == 0 && validResult.errors == "" && validResult.outputLines.count == 1,
      "\(validResult.errors)")
    #expect(validResult.output.hasPrefix("\(validFile): ok"))
    let invalidResult = try program.run("history", "check", invalidFile, "--model", "register")
    #expect(invalidResult.exitCode == 1 && invalidResult.errors == "")
    #expect(invalidResult.output.hasPrefix("\(invalidFile): not ok"))
    #expect(invalidResult.outputLines.count > 3 && invalidResult.output.contains("stale read: "))
    #expect(invalidResult.output.contains("line 1     write 5 by process 0"), "\(invalidResult.output)")
    #expect(invalidResult.output.contains("line 3     read -> nil by process 1"), "\(invalidResult.output)")
    let intractableFile = try program.write("wide.edn", Self.intractableHistory)
    let limitedResult = try program.run(
      "history", "check", intractableFile, "--model", "log", "--steps", "10")
    #expect(
      limitedResult.exitCode == 2 && limitedResult.output.hasPrefix("\(intractableFile): unknown: "),
      "\(limitedResult.output)")
  }

  @Test func `a bad file is reported with its location, and the others are still checked`() throws {
    let program = try Program()
    let validFile = try program.write("ok.edn", Self.validHistory)
    let invalidFile = try program.write("bad.edn", Self.invalidHistory)
    let badTypeFile = try program.write(
      "broken.edn", Self.validHistory + "{:process 0, :type :okk, :f :read}\n")
    let badFunctionFile = try program.write(
      "unknown.edn", Self.validHistory.replacing(":f :read", with: ":f :raed"))
    let missingFile = "\(program.folder)/none.edn"
    let result = try program.run(
      "history", "check", badTypeFile, badFunctionFile, invalidFile, validFile, "--model", "register")
    #expect(result.exitCode == 65)
    #expect(result.outputLines.last == "4 histories: 1 not ok, 1 ok, 0 unknown, 2 not read")
    #expect(result.outputLines.filter { $0.hasPrefix("/") }.count == 2)
    let advice = "did you mean \":ok\"? (types: :invoke, :ok, :fail, :info)"
    #expect(result.errorLines.first == "\(badTypeFile):5:20: unknown :type \":okk\"; \(advice)")
    #expect(result.errorLines.count == 2 && result.errorLines[1].hasPrefix("\(badFunctionFile):3:1: "))
    let missingResult = try program.run(
      "history", "check", validFile, missingFile, badTypeFile, "--model", "register")
    #expect(
      missingResult.exitCode == 66
        && missingResult.outputLines.last == "3 histories: 0 not ok, 1 ok, 0 unknown, 2 not read")
    #expect(
      missingResult.errorLines.first == "netsplit: cannot open \(missingFile): No such file or directory")
  }

  @Test func `invalid option values are usage errors`() throws {
    let program = try Program()
    let file = try program.write("ok.edn", Self.validHistory)
    func usageError(_ options: String...) throws -> String {
      let result = try program.run(["history", "check", file] + options)
      #expect(result.exitCode == 64 && result.output == "")
      return result.errors
    }
    #expect(try usageError("--model", "registr").hasSuffix("; did you mean \"register\"?\n"))
    #expect(
      try usageError("--model", "log", "--consistency", "causal")
        == "netsplit: --model log --consistency \"causal\": expected one of linearizable\n")
    #expect(
      try usageError("--model", "register", "--consistency", "casual").hasSuffix(
        "; did you mean \"causal\"?\n"))
    #expect(
      try usageError("--model", "register", "--memory", "12")
        == "netsplit: --memory \"12\": expected a size such as 512MB or 2GB\n")
    #expect(try usageError("--model", "register", "--steps=-1").contains("be negative"))
    #expect(try program.run("history", "check", "--model", "register").exitCode == 64)
  }

  @Test func `the consistency option selects a weaker guarantee`() throws {
    let program = try Program()
    let staleReadFile = try program.write("stale.edn", Self.invalidHistory)
    let causal = try program.run(
      "history", "check", staleReadFile, "--model", "register", "--consistency", "causal")
    #expect(causal.exitCode == 0, "\(causal.output)\(causal.errors)")
    let transactions = try program.write(
      "txn.edn",
      """
      {:process 0, :type :invoke, :f :txn, :value [[:append 1 1]]}
      {:process 0, :type :ok, :f :txn, :value [[:append 1 1]]}
      {:process 1, :type :invoke, :f :txn, :value [[:r 1 nil]]}
      {:process 1, :type :ok, :f :txn, :value [[:r 1 []]]}
      {:process 1, :type :invoke, :f :txn, :value [[:r 1 nil]]}
      {:process 1, :type :ok, :f :txn, :value [[:r 1 [1]]]}

      """)
    let strict = try program.run("history", "check", transactions, "--model", "list-append")
    #expect(
      strict.exitCode == 1 && strict.output.contains("T1 before T2"), "\(strict.output)\(strict.errors)")
    let serializable = try program.run(
      "history", "check", transactions, "--model", "list-append", "--consistency", "serializable")
    #expect(serializable.exitCode == 0, "\(serializable.output)\(serializable.errors)")
  }

  @Test func `pairs are read as key and value, by flag or by autodetection`() throws {
    let program = try Program()
    let pairs = try program.write(
      "pairs.edn",
      """
      {:process 0, :type :invoke, :f :write, :value [1 5]}
      {:process 0, :type :ok, :f :write, :value [1 5]}
      {:process 1, :type :invoke, :f :read, :value [2 nil]}
      {:process 1, :type :ok, :f :read, :value [2 nil]}

      """)
    let result = try program.run("history", "check", pairs, "--model", "register", "--independent")
    #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
    let autodetection = try program.run("history", "check", pairs, "--model", "register")
    #expect(
      autodetection.exitCode == 0 && autodetection.output.contains("as with --independent"),
      "\(autodetection.output)")
  }

  @Test func `the JSON output has the verdict and the details of each finding`() throws {
    let program = try Program()
    let invalidFile = try program.write("bad.edn", Self.invalidHistory)
    let validFile = try program.write("ok.edn", Self.validHistory)
    let result = try program.run(
      "history", "check", invalidFile, validFile, "--model", "etcd-register", "--json")
    #expect(result.exitCode == 1 && result.errors == "")
    let reports = try #require(
      try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [[String: Any]])
    #expect(reports.map { $0["verdict"] as? String } == ["not ok", "ok"])
    #expect(reports.map { $0["model"] as? String } == ["etcd-register", "etcd-register"])
    #expect(try #require(reports[0]["steps"] as? Int) > 0)
    let finding = try #require((reports[0]["findings"] as? [[String: Any]])?.first)
    #expect(finding["name"] as? String == "stale read" && finding["sentence"] is String)
    let linearization = try #require(finding["linearization"] as? [String: Any])
    let stuck = try #require(linearization["stuck"] as? [String: Any])
    #expect(stuck["words"] as? String == "read -> nil" && stuck["line"] as? Int == 3)
    #expect(stuck["index"] as? Int == 1 && stuck["process"] as? String == "process 1")
    let step = try #require((linearization["order"] as? [[String: Any]])?.last)
    #expect(step["words"] as? String == "write 5" && step["state"] is String)
  }

  @Test func `control characters in values never reach the terminal`() throws {
    let program = try Program()
    let text = Self.invalidHistory.replacing(":value 5", with: #":value "\u001b[2J\n\u202e""#)
    let file = try program.write("escape.edn", text)
    let result = try program.run("history", "check", file, "--model", "register")
    #expect(result.exitCode == 1 && result.isTerminalSafe, "\(result.output.debugDescription)")
  }

  @Test(arguments: [[], ["--json"]])
  func `control characters in names are escaped in reports and errors`(_ options: [String]) throws {
    let program = try Program()
    let history = Self.invalidHistory.replacing(
      ":process 1", with: #":process "a\u001b]0;\u0007\n\u009b\u202e""#)
    for (text, code) in [
      (history, Int32(1)), (history.replacing(":ok, :f :read", with: ":invoke, :f :read"), 65),
    ] {
      let file = try program.write("name.edn", text)
      let result = try program.run(["history", "check", file, "--model", "register"] + options)
      let output = result.output + result.errors
      #expect(result.exitCode == code && result.isTerminalSafe, "\(output.debugDescription)")
      #expect(output.lowercased().contains(#"a\u001b]0;"#), "\(output.debugDescription)")
    }
  }

  @Test(arguments: [
    (invalidHistory.replacing(":value", with: ":val"), Int32(2)),
    ("0 :invoke :write 1\n1 :invoke :read nil\n", 2),
    ("INFO jepsen.util: p0 wrote 1\n", 65),
  ])
  func `a history with no usable results is never ok`(_ text: String, _ code: Int32) throws {
    let program = try Program()
    let result = try program.run("history", "check", try program.write("h.edn", text), "--model", "register")
    #expect(result.exitCode == code, "\(result.output)\(result.errors)")
  }

  @Test(.long) func `the time limit also covers parsing`() throws {
    let program = try Program()
    // The error at the end would be reported if the parser were allowed to get there.
    let text = String(repeating: Self.validHistory, count: 200_000) + "}"
    let result = try program.run(
      "history", "check", try program.write("long.edn", text), "--model", "register", "--seconds", "0")
    #expect(result.exitCode == 2 && result.output.contains("--seconds"), "\(result.output)\(result.errors)")
  }

  @Test func `transactions are recognized by their values`() throws {
    let program = try Program()
    let file = try program.write(
      "h.txt",
      "0 :invoke :write [[:w 1 5]]\n0 :ok :write [[:w 1 5]]\n0 :invoke :read nil\n0 :ok :read [[:r 1 5]]\n")
    #expect(try program.run("history", "check", file, "--model", "rw-register").exitCode == 0)
  }

  @Test func `a history may come from standard input`() throws {
    let program = try Program()
    func check(_ text: String) throws -> ProcessRun {
      try ProcessRun(
        [BuiltProgram.path("netsplit"), "history", "check", "-", "--model", "register"],
        environment: ["HOME": program.folder], input: text, seconds: 120)
    }
    let invalidResult = try check(Self.invalidHistory)
    #expect(
      invalidResult.exitCode == 1 && invalidResult.output.hasPrefix("standard input: not ok"),
      "\(invalidResult.errors)")
    let malformedResult = try check("what is this\n")
    #expect(
      malformedResult.exitCode == 65 && malformedResult.errors.hasPrefix("standard input:1:1: "),
      "\(malformedResult.errors)")
  }

  @Test(arguments: ["", "; nothing\n", "[]"])
  func `an empty history is unknown`(_ text: String) throws {
    let program = try Program()
    let result = try program.run(
      "history", "check", try program.write("empty.edn", text), "--model", "register")
    #expect(
      result.exitCode == 2 && result.output.contains("the history has no operation"), "\(result.errors)")
  }

  @Test func `an initial value is suggested, but never assumed`() throws {
    let program = try Program()
    let file = try program.write(
      "zero.log", "0 :invoke :read nil\n0 :ok :read 0\n0 :invoke :cas [0 3]\n0 :ok :cas [0 3]\n")
    func check(_ options: String...) throws -> ProcessRun {
      try program.run(["history", "check", file, "--model", "etcd-register"] + options)
    }
    let inference = try check()
    #expect(inference.exitCode == 2 && inference.output.hasPrefix("\(file): unknown"))
    #expect(inference.output.contains("--initial 0"), "\(inference.output)")
    #expect(try check("--initial", "0").outputLines.count == 1)
    #expect(try check("--initial", "nil").exitCode == 1)
    #expect(try check("--initial", "7").exitCode == 1)
    #expect(try check("--initial", "[").exitCode == 64)
    let thinAirFile = try program.write("thin.log", "0 :invoke :read nil\n0 :ok :read 777\n")
    let thinAirResult = try program.run("history", "check", thinAirFile, "--model", "register")
    #expect(
      thinAirResult.exitCode == 1 && thinAirResult.output.contains("thin-air read: "),
      "\(thinAirResult.output)")
    #expect(thinAirResult.output.contains("pass --initial 777"), "\(thinAirResult.output)")
  }

  @Test func `a violation on one key is reported even if other keys are intractable`() throws {
    let program = try Program()
    let intractableLines = Self.intractableHistory.split(separator: "\n")
    // Use three intractable keys, enough to occupy every core of a small machine.
    let lines = (0..<3).flatMap { key in
      intractableLines.map {
        $0.replacing("}", with: ", :key \(key)}").replacing(":process ", with: ":process \(key + 1)00")
      }
    }
    let thinAirRead =
      "{:process 1, :type :invoke, :f :read, :key 9}\n{:process 1, :type :ok, :f :read, :value "
      + "[5], :key 9}\n"
    let file = try program.write("keys.edn", lines.joined(separator: "\n") + "\n" + thinAirRead)
    let result = try program.run("history", "check", file, "--model", "log", "--seconds", "100000")
    #expect(
      result.exitCode == 1 && result.output.contains("read 9 -> [5]"), "\(result.output)\(result.errors)")
  }
}
