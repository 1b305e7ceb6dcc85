import Foundation
import Sampling
import TestSupport
import Testing

/// Runs `netsplit test` itself. The tests in `Solutions` cover what it finds in each workload.
@Suite(.long, .serialized) struct TestCommandTests {
  private let short = "--node-count 2 --time-limit 4 --nemesis-interval 1"

  @Test(arguments: [
    "broadcst -- true", "echo", "echo --nemesis partiton -- true", "echo --nemesis none,kill -- true",
    "echo --concurrency 7 -- true", "echo --rate nan -- true", "echo --time-limit 0 -- true",
    "echo --availability 2 -- true", "echo --max-stable-latency 5 -- true", "echo --seeds 9...1 -- true",
    "txn-list-append --consistency-models strong -- true", "-- true", "echo -w echo -- true",
    "-w echo --test-count 2 --seeds 1 -- true",
    "lin-kv --schedule figure8 -- true", "lin-kv --schedule figure-8 -- true", "echo --raft -- true",
    "election --node-count 3 --schedule figure-8 -- true", "election --schedule steady --rate 5 -- true",
    "election --schedule steady --latency 0 -- true", "echo --retries -- true",
  ])
  func `bad arguments are rejected before anything runs`(arguments: String) throws {
    let result = try LearnerShell().run("netsplit test \(arguments)")
    #expect(result.status == .exited(64) && result.output == "" && result.errors != "", "\(result.errors)")
  }

  @Test func `a Maelstrom command line gets Maelstrom's defaults`() throws {
    let shell = try LearnerShell()
    let script = "#!/bin/sh\necho awake >&2\nexec \(LearnerShell.python("echo.py"))\n"
    try script.write(to: shell.folder.appending(path: "node"), atomically: false, encoding: .utf8)
    try shell.require("chmod +x node")
    let command = "netsplit test -w echo --bin node --time-limit 1 --jobs 1"
    let plain = try shell.require("\(command) --node-count 2 --concurrency 3")
    #expect(["2 nodes", "5 requests/s", "no faults", "1 of 1"].allSatisfy { plain.contains($0) }, "\(plain)")
    let logged = try shell.run("\(command) --nodes n1 --log-stderr --log-net-send --test-count 2")
    #expect(logged.output.contains("1 node,") && logged.output.contains("2 of 2"), "\(logged.output)")
    #expect(plain.contains("--seeds") && !logged.output.contains("--seeds"))
    #expect(logged.errors.contains("awake") && logged.errors.contains("hello-1"), "\(logged.errors)")
  }

  @Test(arguments: ["-w kafka", "kafka --seeds 0 --nemesis none"])
  func `other words go to the program, and a test can have many keys`(workload: String) throws {
    let shell = try LearnerShell()
    let script = "#!/bin/sh\n[ \"$*\" = 'one two' ] && exec \(LearnerShell.python("kafka.py"))\n"
    try script.write(to: shell.folder.appending(path: "node"), atomically: false, encoding: .utf8)
    try shell.require(
      "chmod +x node; netsplit test \(workload) --bin node one --node-count 1 --key-count 100 "
        + "--time-limit 20 --no-shrink two")
  }

  @Test func `a pass names the faults that no run had`() throws {
    let output = try LearnerShell().require(
      "netsplit test echo \(short) --seeds 0 --nemesis pause -- \(LearnerShell.python("echo.py"))")
    #expect(output.contains("Faults not tried: partition, kill, loss, "), "\(output)")
  }

  @Test func `every export of a failed test says that it failed`() throws {
    let shell = try LearnerShell()
    let node = LearnerShell.mistake("EchoesTheExample")
    _ = try shell.run("netsplit test echo --node-count 1 --seeds 0 --save a.netsplit -- \(node)")
    for format in ["markdown", "mermaid", "svg", "cast", "html"] {
      let text = try shell.require("netsplit export a.netsplit --to \(format) -o -")
      #expect(text.contains("test failed") && !text.contains("Nothing out of the ordinary"), "\(format)")
    }
  }

  @Test(.needsVirtualTime, arguments: ["txn-list-append --nemesis none --seeds 0", "-w txn-list-append"])
  func `a race is caught by default, but not without a delay`(workload: String) throws {
    let shell = try LearnerShell()
    let command = "netsplit test \(workload) --node-count 2 --rate 100 --time-limit 2 --no-shrink"
    let racy = LearnerShell.mistake("CommitsBlindly")
    let caught = try shell.run("\(command) -- \(racy)")
    #expect(caught.status == .exited(1), "\(caught.output)")
    #expect(caught.output.contains("--latency 5 --latency-dist uniform"), "\(caught.output)")
    let missed = try shell.require("\(command) --latency 0 -- \(racy)")
    #expect(missed.contains("no two requests overlapped"), "\(missed)")
    let correct = try shell.require("\(command) -- \(LearnerShell.python("transactions.py"))")
    #expect(!correct.contains("overlapped"), "\(correct)")
  }

  @Test(.needsVirtualTime)
  func `the command that reruns a lab's stage keeps its delay`() throws {
    let shell = try LearnerShell()
    let output = try shell.run("netsplit lab echo -- \(LearnerShell.mistake("EchoesTheExample"))").output
    let commands = output.matches(of: #/it:  (netsplit .*)/#).map { String($0.1) }
    try #require(commands.count == 2, "\(output)")
    let path = try #require(commands[0].split(separator: " ").last)
    let recording = try shell.require("cat \(path)")
    #expect(recording.contains("latency 0s constant"))
    #expect(try shell.run("rm \(path); \(commands[1])").status == .exited(1))
    #expect(try shell.require("cat \(path)") == recording)
  }

  @Test func `a node that breaks the protocol is reported once`() throws {
    let node = #"sh -c 'echo >>$HOME/starts; printf "hello\033[2J\n"; exec cat >/dev/null'"#
    let shell = try LearnerShell()
    let result = try shell.run(
      "netsplit test echo --node-count 1 --jobs 1 --keep-going --no-isolation -- \(node)")
    #expect(
      result.status == .exited(1) && result.output.contains("hello") && !result.output.contains("\u{1B}"))
    #expect(try shell.require("cat starts").count < 20)
  }

  @Test func `a crash's recording names the learner's file without its folder`() throws {
    let shell = try LearnerShell()
    _ = try shell.run("echo '1 / 0' >a.py; netsplit test echo --seeds 0 --save a.netsplit -- python3 a.py")
    let recording = try shell.require("cat a.netsplit")
    #expect(recording.contains("a.py") && !recording.contains("/a.py"), "\(recording)")
    try shell.expectFailedTest(from: "netsplit replay --headless a.netsplit")
  }

  @Test(.needsVirtualTime)
  func `a failure is shrunk and saved, and the printed commands reproduce it`() throws {
    let shell = try LearnerShell()
    let command = "netsplit test broadcast \(short) --jobs 2 -- \(LearnerShell.mistake("NeverRetries"))"
    let result = try shell.run(command)
    try #require(result.status == .exited(1), "\(command)\n\(result.output)\(result.errors)")
    let commands = result.output.matches(of: #/:  (netsplit .*)/#).map { String($0.1) }
    try #require(commands.count == 2)
    try shell.expectFailedTest(from: "\(commands[0]) --headless")
    let path = try #require(commands[0].split(separator: " ").last)
    let recording = try shell.require("cat \(path)")
    #expect(recording.matches(of: #/s partition /#).count == 1)
    #expect(try shell.run("rm \(path); \(commands[1])").status == .exited(1))
    #expect(try shell.require("cat \(path)") == recording)
  }

  @Test(.needsVirtualTime)
  func `the report doesn't depend on the number of jobs`() throws {
    let options = "broadcast \(short) --seeds 0...2 --nemesis partition,pause,loss,duplicate --latency 20"
    let reports = try [1, 3].map { jobs in
      try LearnerShell().require(
        "netsplit test \(options) --jobs \(jobs) -- \(LearnerShell.python("broadcast.py"))")
    }
    #expect(reports[0] == reports[1])
  }

  @Test(
    arguments: [
      ("too-many-messages", "broadcast --max-messages-per-op 0.1", "broadcast.py"),
      ("slow-convergence", "broadcast --latency 500 --max-stable-latency 100", "broadcast.py"),
      ("low-availability", "echo --nemesis kill --availability total", "echo.py"),
    ])
  func `a correct node can miss a requirement`(kind: String, options: String, node: String) throws {
    try LearnerShell().expectFailure(
      kind, "\(options) \(short) --seeds 0...4 --no-shrink", node: LearnerShell.python(node))
  }

  @Test(.needsVirtualTime)
  func `a program that depends on a changing file isn't called repeatable`() throws {
    // Each process reports how many have started so far.
    let script = """
      echo >>$HOME/starts
      echo '{"src":"n0","dest":"netsplit","body":{"type":"state","starts":'$(wc -l <$HOME/starts)'}}'
      exec \(LearnerShell.python("echo.py"))
      """
    let shell = try LearnerShell()
    try script.write(to: shell.folder.appending(path: "node.sh"), atomically: false, encoding: .utf8)
    let output = try shell.require(
      "netsplit test echo --node-count 1 --seeds 0 --json --no-isolation -- sh node.sh")
    #expect(try JSONDecoder().decode(LearnerShell.Report.self, from: Data(output.utf8)).repeatable == false)
  }

  @Test(.enabled(if: isLinux))
  func `an interrupt leaves nothing running`() throws {
    let shell = try LearnerShell()
    let marker = UUID().uuidString
    let node = "sh -c \"touch $HOME/started; exec \(LearnerShell.python("echo.py")) \(marker)\""
    let terminal = try Pty(
      [
        "/bin/sh", "-c",
        "cd && exec '\(BuiltProgram.path("netsplit"))' test echo --time-limit 3600 --rate 100 "
          + "--no-isolation -- \(node)",
      ], environment: ["HOME": shell.folder.path(percentEncoded: false)])
    try shell.require("for i in $(seq 600); do [ -e started ] && exit; sleep 0.1; done; exit 1")
    terminal.send("\u{3}")
    #expect(try terminal.exitStatus(seconds: 60) == .killed(by: SIGINT))
    // The brackets keep the search from finding itself.
    let search = "grep -l '[\(marker.prefix(1))]\(marker.dropFirst())' /proc/[0-9]*/cmdline"
    #expect(try shell.run(search).output == "")
  }
}
