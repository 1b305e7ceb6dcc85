import Foundation
import TestSupport
import Testing

@Suite struct HistoryCommandTests {
  private static let ok = """
    {:process 0, :type :invoke, :f :write, :value 5}
    {:process 0, :type :ok, :f :write, :value 5}
    {:process 1, :type :invoke, :f :read, :value nil}
    {:process 1, :type :ok, :f :read, :value 5}

    """
  private static let notOk = ok.replacing(":ok, :f :read, :value 5", with: ":ok, :f :read, :value nil")
  /// Additions without an answer, of which no sum gives what was read. To find that takes 2³⁰ steps.
  private static let wide =
    (1...30).map { "{:process \($0), :type :invoke, :f :add, :value \(1 << $0)}\n" }.joined()
    + "{:process 31, :type :invoke, :f :read}\n{:process 31, :type :ok, :f :read, :value 99}\n"

  @Test func aHistoryIsOkNotOkOrUnknown() throws {
    let program = try Program()
    let ok = try program.write("ok.edn", Self.ok)
    let notOk = try program.write("bad.edn", Self.notOk)
    let fine = try program.run("history", "check", ok, "--model", "register")
    #expect(fine.code == 0 && fine.errors == "" && fine.outputLines.count == 1, "\(fine.errors)")
    #expect(fine.output.hasPrefix("\(ok): ok"))
    let wrong = try program.run("history", "check", notOk, "--model", "register")
    #expect(wrong.code == 1 && wrong.errors == "")
    #expect(wrong.output.hasPrefix("\(notOk): not ok"))
    #expect(wrong.outputLines.count > 3 && wrong.output.contains("stale read: "))
    #expect(wrong.output.contains("line 1     write 5 by process 0"), "\(wrong.output)")
    #expect(wrong.output.contains("line 3     read -> nil by process 1"), "\(wrong.output)")
    let wide = try program.write("wide.edn", Self.wide)
    let given = try program.run("history", "check", wide, "--model", "counter", "--steps", "10")
    #expect(given.code == 2 && given.output.hasPrefix("\(wide): unknown: "), "\(given.output)")
  }

  @Test func badInputIsToldWithItsPlaceAndTheOtherFilesAreLookedAt() throws {
    let program = try Program()
    let ok = try program.write("ok.edn", Self.ok)
    let notOk = try program.write("bad.edn", Self.notOk)
    let broken = try program.write("broken.edn", Self.ok + "{:process 0, :type :okk, :f :read}\n")
    let unknown = try program.write("unknown.edn", Self.ok.replacing(":f :read", with: ":f :raed"))
    let none = "\(program.folder)/none.edn"
    let two = try program.run("history", "check", broken, unknown, notOk, ok, "--model", "register")
    #expect(two.code == 65)
    #expect(two.outputLines.last == "4 histories: 1 not ok, 1 ok, 0 unknown, 2 not read")
    #expect(two.outputLines.filter { $0.hasPrefix("/") }.count == 2)
    let advice = "did you mean \":ok\"? (types: :invoke, :ok, :fail, :info)"
    #expect(two.errorLines.first == "\(broken):5:20: unknown :type \":okk\"; \(advice)")
    #expect(two.errorLines.count == 2 && two.errorLines[1].hasPrefix("\(unknown):3:1: "))
    let gone = try program.run("history", "check", ok, none, broken, "--model", "register")
    #expect(gone.code == 66 && gone.outputLines.last == "3 histories: 0 not ok, 1 ok, 0 unknown, 2 not read")
    #expect(gone.errorLines.first == "cannot open \(none): No such file or directory")
  }

  @Test func whatTheOptionsDoNotKnowIsRefused() throws {
    let program = try Program()
    let ok = try program.write("ok.edn", Self.ok)
    func refusal(_ options: String...) throws -> String {
      let result = try program.run(["history", "check", ok] + options)
      #expect(result.code == 64 && result.output == "")
      return result.errors
    }
    #expect(try refusal("--model", "registr").hasSuffix("; did you mean \"register\"?\n"))
    #expect(
      try refusal("--model", "queue", "--consistency", "causal")
        == "netsplit: --model queue --consistency \"causal\": expected one of linearizable\n")
    #expect(
      try refusal("--model", "register", "--consistency", "casual").hasSuffix("; did you mean \"causal\"?\n"))
    #expect(
      try refusal("--model", "register", "--memory", "12")
        == "netsplit: --memory \"12\": expected a size such as 512MB or 2GB\n")
    #expect(try refusal("--model", "register", "--steps=-1").contains("be negative"))
    #expect(try program.run("history", "check", "--model", "register").code == 64)
  }

  @Test func consistencyIsChosenByName() throws {
    let program = try Program()
    let stale = try program.write("stale.edn", Self.notOk)
    let sequential = try program.run(
      "history", "check", stale, "--model", "register", "--consistency", "sequential")
    #expect(sequential.code == 0, "\(sequential.output)\(sequential.errors)")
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
    #expect(strict.code == 1 && strict.output.contains(" before line "), "\(strict.output)\(strict.errors)")
    let level = try program.run(
      "history", "check", transactions, "--model", "list-append", "--consistency", "serializable")
    #expect(level.code == 0, "\(level.output)\(level.errors)")
  }

  @Test func aPairIsAKeyWithItsValueWhereTheFlagSaysSo() throws {
    let program = try Program()
    let pairs = try program.write(
      "pairs.edn",
      """
      {:process 0, :type :invoke, :f :write, :value [1 5]}
      {:process 0, :type :ok, :f :write, :value [1 5]}
      {:process 1, :type :invoke, :f :read, :value [2 nil]}
      {:process 1, :type :ok, :f :read, :value [2 nil]}

      """)
    for options in [["--independent"], ["--independent", "--whole"]] {
      let result = try program.run(["history", "check", pairs, "--model", "register"] + options)
      #expect(result.code == 0, "\(result.output)\(result.errors)")
    }
    let noticed = try program.run("history", "check", pairs, "--model", "register")
    #expect(noticed.code == 0 && noticed.output.contains("as with --independent"), "\(noticed.output)")
  }

  @Test func jsonHasWhatALaterProgramNeeds() throws {
    let program = try Program()
    let notOk = try program.write("bad.edn", Self.notOk)
    let ok = try program.write("ok.edn", Self.ok)
    let result = try program.run("history", "check", notOk, ok, "--model", "cas-register", "--json")
    #expect(result.code == 1 && result.errors == "")
    let reports = try #require(
      try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [[String: Any]])
    #expect(reports.map { $0["verdict"] as? String } == ["not ok", "ok"])
    #expect(reports.map { $0["model"] as? String } == ["cas-register", "cas-register"])
    #expect((reports[0]["steps"] as? Int).map { $0 > 0 } == true)
    let finding = try #require((reports[0]["findings"] as? [[String: Any]])?.first)
    #expect(finding["name"] as? String == "stale read" && finding["sentence"] is String)
    let linearization = try #require(finding["linearization"] as? [String: Any])
    let stuck = try #require(linearization["stuck"] as? [String: Any])
    #expect(stuck["words"] as? String == "read -> nil" && stuck["line"] as? Int == 3)
    #expect(stuck["index"] as? Int == 1 && stuck["process"] as? String == "process 1")
    let step = try #require((linearization["order"] as? [[String: Any]])?.last)
    #expect(step["words"] as? String == "write 5" && step["state"] is String)
  }

  @Test func nothingOfAFileIsObeyedByATerminal() throws {
    let program = try Program()
    let text = Self.notOk.replacing(":value 5", with: #":value "\u001b[2J\n\u202e""#)
    let file = try program.write("escape.edn", text)
    let result = try program.run("history", "check", file, "--model", "register")
    #expect(result.code == 1 && result.isPlain, "\(result.output.debugDescription)")
  }

  @Test(arguments: [[], ["--json"]])
  func `control characters in names are escaped in reports and errors`(_ options: [String]) throws {
    let program = try Program()
    let named = Self.notOk.replacing(":process 1", with: #":process "a\u001b]0;\u0007\n\u009b\u202e""#)
    for (text, code) in [
      (named, Int32(1)), (named.replacing(":ok, :f :read", with: ":invoke, :f :read"), 65),
    ] {
      let file = try program.write("name.edn", text)
      let result = try program.run(["history", "check", file, "--model", "register"] + options)
      let printed = result.output + result.errors
      #expect(result.code == code && result.isPlain, "\(printed.debugDescription)")
      #expect(printed.lowercased().contains(#"a\u001b]0;"#), "\(printed.debugDescription)")
    }
  }

  @Test(arguments: [
    (notOk.replacing(":value", with: ":val"), Int32(2)), ("0 :invoke :write 1\n1 :invoke :read nil\n", 2),
    ("INFO jepsen.util: p0 wrote 1\n", 65),
  ])
  func `a file that shows nothing is never ok`(_ text: String, _ code: Int32) throws {
    let program = try Program()
    let result = try program.run("history", "check", try program.write("h.edn", text), "--model", "register")
    #expect(result.code == code, "\(result.output)\(result.errors)")
  }

  @Test(.long) func `the time limit also covers parsing`() throws {
    let program = try Program()
    // The error at the end would be reported if the parser were allowed to get there.
    let text = String(repeating: Self.ok, count: 200_000) + "}"
    let result = try program.run(
      "history", "check", try program.write("long.edn", text), "--model", "register", "--seconds", "0")
    #expect(result.code == 2 && result.output.contains("--seconds"), "\(result.output)\(result.errors)")
  }

  @Test func `set-full, bank and transactions are chosen and configured by options`() throws {
    let program = try Program()
    func check(_ text: String, _ options: String...) throws -> ProcessRun {
      try program.run(["history", "check", try program.write("h.txt", text), "--model"] + options)
    }
    func read(_ value: String) -> String { "0 :invoke :read nil\n0 :ok :read \(value)\n" }
    let stale = "0 :invoke :add 1\n0 :ok :add 1\n" + read("[]") + read("[1]")
    let eventual = try check(stale, "set-full")
    #expect(eventual.code == 0 && eventual.output.contains("stale: 1"), "\(eventual.output)")
    #expect(try check(stale, "set-full", "--consistency", "linearizable").code == 1)
    #expect(try check(stale, "set-full", "--total", "8").code == 64)
    let wrong = try check(read("{0 9, 1 -1}"), "bank", "--json")
    #expect(wrong.code == 1 && wrong.output.contains(#""errors" : 1"#), "\(wrong.output)")
    #expect(try check(read("{0 9, 1 -1}"), "bank", "--total", "8", "--negative-balances").code == 0)
    let named = "0 :invoke :write [[:w 1 5]]\n0 :ok :write [[:w 1 5]]\n" + read("[[:r 1 5]]")
    #expect(try check(named, "rw-register").code == 0)
  }

  @Test func `a history may come from standard input`() throws {
    let program = try Program()
    func piped(_ text: String) throws -> ProcessRun {
      try ProcessRun(
        [BuiltProgram.path("netsplit"), "history", "check", "-", "--model", "register"],
        environment: ["HOME": program.folder], input: text, seconds: 120)
    }
    let wrong = try piped(Self.notOk)
    #expect(wrong.code == 1 && wrong.output.hasPrefix("standard input: not ok"), "\(wrong.errors)")
    let broken = try piped("what is this\n")
    #expect(broken.code == 65 && broken.errors.hasPrefix("standard input:1:1: "), "\(broken.errors)")
  }

  @Test(arguments: ["", "; nothing\n", "[]"])
  func `a history without operations is ok, and the verdict says why`(_ text: String) throws {
    let program = try Program()
    let result = try program.run(
      "history", "check", try program.write("empty.edn", text), "--model", "register")
    #expect(result.code == 0 && result.output.contains("the history has no operation"), "\(result.errors)")
  }

  @Test func `a history that is right from an initial value is ok, and names the option`() throws {
    let program = try Program()
    let zero = try program.write(
      "zero.log", "0 :invoke :read nil\n0 :ok :read 0\n0 :invoke :cas [0 3]\n0 :ok :cas [0 3]\n")
    func check(_ options: String...) throws -> ProcessRun {
      try program.run(["history", "check", zero, "--model", "cas-register"] + options)
    }
    let assumed = try check()
    #expect(assumed.code == 0 && assumed.output.hasPrefix("\(zero): ok with an initial value of 0"))
    #expect(assumed.output.contains("--initial 0"), "\(assumed.output)")
    #expect(try check("--initial", "0").outputLines.count == 1)
    #expect(try check("--initial", "nil").code == 1)
    #expect(try check("--initial", "7").code == 1)
    #expect(try check("--initial", "[").code == 64)
    let thin = try program.write("thin.log", "0 :invoke :read nil\n0 :ok :read 777\n")
    let told = try program.run("history", "check", thin, "--model", "register")
    #expect(told.code == 1 && told.output.contains("thin-air read: "), "\(told.output)")
    #expect(told.output.contains("pass --initial 777"), "\(told.output)")
  }

  @Test func `one wrong key is told while others would take for ever`() throws {
    let program = try Program()
    let endless = Self.wide.split(separator: "\n")
    // Three endless keys, so that they would keep all of a few cores busy.
    let lines = (0..<3).flatMap { key in
      endless.map {
        $0.replacing("}", with: ", :key \(key)}").replacing(":process ", with: ":process \(key + 1)00")
      }
    }
    let lost =
      "{:process 1, :type :invoke, :f :read, :key 9}\n{:process 1, :type :ok, :f :read, :value "
      + "5, :key 9}\n"
    let file = try program.write("keys.edn", lines.joined(separator: "\n") + "\n" + lost)
    let result = try program.run("history", "check", file, "--model", "counter", "--seconds", "100000")
    #expect(result.code == 1 && result.output.contains("read 9 -> 5"), "\(result.output)\(result.errors)")
  }
}
