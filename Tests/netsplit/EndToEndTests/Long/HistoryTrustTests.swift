import TestSupport
import Testing

/// `history check` says ok only to what it has read and tested.
@Suite struct HistoryTrustTests {
  /// Checks operations that don't overlap, such as `write 7 ok "key":"a"`. A `/` starts the fields that only
  /// the completion has.
  private func check(
    _ operations: [String], model: String = "register", options: [String] = [], readValue: String = "null"
  ) throws -> ProcessRun {
    let lines = operations.map { operation in
      let words = operation.split(separator: " ")
      let extras = (words.dropFirst(3).first ?? "").split(separator: "/", omittingEmptySubsequences: false)
      return [("invoke", extras.prefix(1)), (String(words[2]), extras[...])].map { type, fields in
        let value = type == "invoke" && words[0] == "read" ? readValue : String(words[1])
        let rest = fields.filter { !$0.isEmpty }.map { ",\($0)" }.joined()
        return #"{"process":0,"type":"\#(type)","f":"\#(words[0])","value":\#(value)\#(rest)}"# + "\n"
      }.joined()
    }
    let program = try Program()
    let file = try program.write("h.jsonl", lines.joined())
    return try program.run(["history", "check", file, "--model", model] + options)
  }

  @Test(arguments: [
    [#"write 7 ok "row":1"#, #"read 7 ok "row":2"#],
    [#"write 7 ok "row":1"#, #"write 8 ok "row":2"#, #"read 7 ok "row":1"#],
    [#"write 7 ok /"row":1"#, #"read 7 ok /"row":2"#], [#"write 7 ok "row":1"#, "read 7 ok"],
    [#"write 7 ok "key":1"#, #"read null ok "row":1"#],
  ])
  func `a field that could be the key is named instead of a verdict`(operations: [String]) throws {
    let result = try check(operations)
    #expect(result.exitCode == 2 && result.output.contains(#"differ in "row""#), "\(result.output)")
  }

  @Test(arguments: [
    (#""node":"n1""#, #""node":"n2""#), (#""db":"a""#, #""db":"a""#), (#"/"by":1"#, #"/"by":1"#),
    (#""key":1,"row":1"#, #""key":1,"row":2"#), (#""final?":false"#, #""final?":true"#),
  ])
  func `any other field is harmless`(first: String, second: String) throws {
    #expect(try check(["write 7 ok \(first)", "read 7 ok \(second)"]).exitCode == 0)
    #expect(try check(["write 7 ok \(first)", "read null ok \(second)"]).exitCode == 1)
  }

  @Test(arguments: [
    ("register", ["write 7 ok", "write 8 ok"], 2), ("register", ["write 7 ok", "read null fail"], 2),
    ("register", ["write 7 ok", "read null info"], 2), ("set", ["add 7 ok"], 2), ("log", ["append 7 ok"], 2),
    ("register", [#"write 7 ok "key":1"#, #"read null ok "key":2"#], 0),
    ("register", [#"write 7 ok "key":1"#, "read null ok"], 2),
    ("cas-register", ["write 7 ok", "cas [7,8] ok"], 0), ("cas-register", ["write 7 ok", "cas [6,8] ok"], 1),
    ("cas-register", ["write 7 ok", "cas [6,8] fail"], 2),
    ("etcd-register", ["write 7 ok", "cas [6,8] fail"], 0),
    ("rw-register", [#"txn [["w",1,7]] ok"#], 2),
    ("rw-register", [#"txn [["w",1,7]] ok"#, #"txn [["r",1,7]] ok"#], 0),
  ])
  func `a pass needs an operation that observed something`(model: String, operations: [String], status: Int)
    throws
  {
    let result = try check(operations, model: model)
    #expect(result.exitCode == Int32(status), "\(result.output)\(result.errors)")
  }

  @Test func `a key isn't skipped beside another, or on a transaction`() throws {
    #expect(try check([#"write 7 ok "key":null,"Key":1"#, #"read 7 ok "key":null,"Key":2"#]).exitCode == 2)
    #expect(try check([#"write 7 ok "Key":1"#, #"read 7 ok "Key":2"#]).exitCode == 1)
    let transactions = [#"txn [["w",1,7]] ok "key":1"#, #"txn [["r",1,7]] ok "key":2"#]
    #expect(try check(transactions, model: "rw-register").exitCode == 2)
  }

  @Test(arguments: [2, 3]) func `the verdict says if most requests were refused`(refusalCount: Int) throws {
    let result = try check(
      ["write 7 ok", "read 7 ok"] + Array(repeating: "write 8 fail", count: refusalCount))
    #expect(result.exitCode == 0)
    #expect(result.output.contains(": ok, but only 2 of") == (refusalCount == 3), "\(result.output)")
  }

  @Test(arguments: ["null", "7"]) func `the verdict says if no read saw a write`(value: String) throws {
    let result = try check(["write 7 info", "read \(value) ok"])
    #expect(result.exitCode == 0 && result.output.contains("no read saw a write") == (value == "null"))
  }

  @Test(arguments: ["a", "b"]) func `one key in two tables isn't taken for one register`(table: String) throws
  {
    let result = try check([#"write 7 ok "key":1,"table":"a""#, #"read 7 ok "key":1,"table":"\#(table)""#])
    #expect(result.exitCode == (table == "a" ? 0 : 2), "\(result.output)")
  }

  @Test(arguments: [
    (#","tenant":"a""#, #","tenant":"b""#, 2), (#","table":"a""#, "", 2), ("", #","table":"a""#, 2),
    (#"/"table":"a""#, "", 2), (#"/"table":"a""#, #"/"table":"a""#, 0), (#","id":1"#, #","id":2"#, 0),
    (#","table":"a""#, #"/"table":"a""#, 0), (#","table":"a""#, #"/"table":"b""#, 2),
  ])
  func `a key's operations have to agree on where it's kept`(first: String, second: String, status: Int)
    throws
  {
    let result = try check([#"write 7 ok "key":1"# + first, #"read 7 ok "key":1"# + second])
    #expect(result.exitCode == Int32(status), "\(result.output)\(result.errors)")
  }

  @Test(arguments: [
    (#"write 8 info "key":1"#, 2), (#"write 8 info "key":1,"table":"a""#, 0), (#"write 8 fail "key":1"#, 0),
    (#"cas [7,8] fail "key":1"#, 2), (#"cas [7,8] fail "key":1/"table":"b""#, 2),
    (#"cas [7,8] fail "key":1/"table":"a""#, 1), (#"write 7 ok "key":1,"table":"a","db":null"#, 0),
  ])
  func `an operation that may have mattered needs its table too`(operation: String, status: Int) throws {
    let operations = [#"write 7 ok "key":1,"table":"a""#, operation, #"read 7 ok "key":1,"table":"a""#]
    let result = try check(operations, model: "etcd-register")
    #expect(result.exitCode == Int32(status), "\(result.output)\(result.errors)")
  }

  @Test func `keys that each have a table of their own still get a verdict`() throws {
    let result = try check([
      #"write 7 ok "key":1,"table":"a""#, #"write 8 ok "key":2,"table":"b""#,
      #"read null ok "key":1,"table":"a""#,
    ])
    #expect(result.exitCode == 1, "\(result.output)")
  }

  @Test(arguments: [
    (":nemesis :ok :read 8", 65), (":nemesis :ok :add 8", 65), (":nemesis :info :start nil", 0),
    ("{:process :nemesis, :type :ok, :f :read, :value 8}", 65),
    ("{:process :nemesis, :type :info, :f :start}", 0),
  ])
  func `a client that's named nemesis isn't skipped`(line: String, status: Int) throws {
    let steps = [
      ("invoke", "write", "7"), ("ok", "write", "7"), ("invoke", "read", "nil"), ("ok", "read", "7"),
    ]
    let lines = steps.map {
      line.hasPrefix("{")
        ? "{:process 0, :type :\($0), :f :\($1), :value \($2)}\n" : "0 :\($0) :\($1) \($2)\n"
    }
    let program = try Program()
    let file = try program.write("h.txt", lines.joined() + line + "\n")
    let result = try program.run("history", "check", file, "--model", "register")
    #expect(result.exitCode == Int32(status), "\(result.output)\(result.errors)")
  }

  @Test(arguments: [0, 1]) func `read-your-writes needs a client that reads its own write`(reader: Int) throws
  {
    let program = try Program()
    let text = "0 :invoke :write 7\n0 :ok :write 7\n\(reader) :invoke :read nil\n\(reader) :ok :read 7\n"
    let file = try program.write("h.txt", text)
    let result = try program.run(
      "history", "check", file, "--model", "register", "--consistency", "read-your-writes")
    #expect(result.exitCode == (reader == 0 ? 0 : 2), "\(result.output)")
  }

  @Test(arguments: ["monotonic-reads", "monotonic-writes", "writes-follow-reads"], [1, 2])
  func `a session guarantee needs a client that tests it`(guarantee: String, rounds: Int) throws {
    let program = try Program()
    let lines = (1...rounds).map {
      "0 :invoke :write \($0)\n0 :ok :write \($0)\n0 :invoke :read nil\n0 :ok :read \($0)\n"
    }
    let file = try program.write("h.txt", lines.joined())
    let result = try program.run("history", "check", file, "--model", "register", "--consistency", guarantee)
    #expect(result.exitCode == (rounds == 2 ? 0 : 2), "\(result.output)")
  }

  @Test(arguments: [
    ("read-your-writes", [#"write 5 ok "key":1"#, #"write 7 info "key":2"#, #"read 7 ok "key":2"#]),
    ("monotonic-reads", [#"write 5 ok "key":1"#, #"read 5 ok "key":1"#, #"read null ok "key":2"#]),
    ("monotonic-writes", ["write 5 ok", "write 7 ok", "read 7 ok"]),
    ("writes-follow-reads", ["write 5 ok", "read 5 ok", "write 7 ok"]),
  ])
  func `half of a session guarantee's pattern doesn't test it`(guarantee: String, operations: [String]) throws
  {
    let result = try check(operations, options: ["--consistency", guarantee])
    #expect(result.exitCode == 2 && result.output.contains("no client"), "\(result.output)")
  }

  @Test(arguments: ["a", "b"]) func `keys that are inferred are held to their tables`(table: String) throws {
    let result = try check(
      [
        #"write [1,7] ok "table":"a""#, #"write [2,8] ok "table":"b""#, #"read [1,7] ok "table":"\#(table)""#,
      ], readValue: "[1,null]")
    #expect(result.exitCode == (table == "a" ? 0 : 2), "\(result.output)\(result.errors)")
  }

  @Test(arguments: [1, 2]) func `a key that's written in two ways withholds an ok`(key: Int) throws {
    let result = try check([#"write 7 ok "key":1"#, #"read null ok "key":"\#(key)""#])
    #expect(result.exitCode == (key == 1 ? 2 : 0), "\(result.output)")
  }

  @Test func `a value that follows its key isn't taken for an error message`() throws {
    let program = try Program()
    let text = "0 :invoke :write a 1\n0 :ok :write a 1\n0 :invoke :read a\n0 :ok :read a 2\n"
    let result = try program.run("history", "check", try program.write("h.txt", text), "--model", "register")
    #expect(result.exitCode == 65 && result.errors.contains(":1:20: found \"1\""), "\(result.errors)")
  }

  @Test(arguments: [
    ("7", "nil", 0), (":ok", "nil", 0), ("7", "7", 0), ("8", "nil", 2), ("7", ":other-key", 2),
  ])
  func `a value that would be skipped withholds an ok`(written: String, asked: String, status: Int) throws {
    let program = try Program()
    let text = "0 :invoke :write 7\n0 :ok :write \(written)\n0 :invoke :read \(asked)\n0 :ok :read 7\n"
    let result = try program.run("history", "check", try program.write("h.txt", text), "--model", "register")
    #expect(result.exitCode == Int32(status), "\(result.output)\(result.errors)")
  }

  @Test func `the read of the older value is the stale one, even if the search gives up`() throws {
    func line(_ type: String, _ function: String, _ value: Int) -> String {
      "\(value) :\(type) :\(function) \(type == "invoke" && function == "read" ? "nil" : "\(value)")\n"
    }
    let steps = [("write", 1), ("write", 2), ("read", 1), ("read", 2)]
    let text = steps.map { line("invoke", $0, $1) + line("ok", $0, $1) }.joined()
    let program = try Program()
    let file = try program.write("h.txt", text)
    let result = try program.run("history", "check", file, "--model", "register", "--steps", "0")
    let blame = "read -> 1 by process 1 began after write 2 by process 2 had ended, which is newer"
    #expect(result.exitCode == 1 && result.output.contains(blame), "\(result.output)")
  }

  @Test func `a level that we can't check is refused, with its neighbors`() throws {
    let options = ["--model", "list-append", "--consistency", "monotonic-atomic-view"]
    let result = try Program().run(["history", "check", "h.edn"] + options)
    #expect(result.exitCode == 64 && result.errors.contains("read-committed is weaker"))
  }

  @Test(arguments: [
    ("column", "5", 2), ("column", "null", 2), ("column", "9", 1), ("host", "5", 0), ("host", "null", 1),
  ])
  func `a field whose value recurs is tried as part of the key`(field: String, seen: String, status: Int32)
    throws
  {
    let result = try check([
      #"write 5 ok "key":1,"\#(field)":"a""#, #"read 5 ok "key":1,"\#(field)":"a""#,
      #"read \#(seen) ok "key":1,"\#(field)":"b""#,
    ])
    #expect(result.exitCode == status, "\(result.output)")
    #expect(result.output.contains(#"if the key includes "column""#) == (status == 2))
  }

  @Test(arguments: [#" "key":"1""#, ""])
  func `an ambiguous key withholds a failure too`(key: String) throws {
    #expect(try check([#"write 7 ok "key":1"#, "read 7 ok" + key]).exitCode == 2)
  }
}
