import Foundation
import Sampling
import TestSupport
import Testing

@Suite(.long, .needsVirtualTime)
struct VirtualTimeTests {
  /// Runs one of the programs that tick and echo for two seconds, and returns everything that it answered.
  private func transcript(of command: [String], seed: Int) throws -> SupervisorClient {
    let client = try SupervisorClient(command, options: ["--seed", "\(seed)"])
    for index in 0..<10 { try client.send("deliver \(index * 150_000) message \(index)") }
    try client.send("advance 2000000")
    return client
  }

  private func expectRepeatable(_ command: [String]) throws {
    let first = try transcript(of: command, seed: 1)
    let output = first.texts("out")
    #expect(
      output.filter { $0.hasPrefix("echo") } == (0..<10).map { "echo message \($0)" }, first.reproduction)
    // Three timers each fire every 50 to 150 ms.
    #expect((36...120).contains(output.count { $0.hasPrefix("tick") }), first.reproduction)
    #expect(first.codes("warn") == [], first.reproduction)
    for _ in 2...10 {
      let difference = try transcript(of: command, seed: 1).lines.difference(from: first.lines)
      #expect(difference.first == nil, first.reproduction)
    }
    let times = try transcript(of: command, seed: 2).lines.map(\.time)
    #expect(times != first.lines.map(\.time), first.reproduction)
  }

  @Test(arguments: [
    (SupervisorClient.pythonPath, "timers_threads.py"), (SupervisorClient.pythonPath, "timers_asyncio.py"),
    ("node", "timers.js"),
  ])
  func `a script's run depends only on its seed`(_ interpreter: String, file: String) throws {
    try expectRepeatable([interpreter, SupervisorClient.file(file)])
  }

  @Test func `a Go program's run depends only on its seed`() throws {
    let program = BuiltProgram.path("supervised-timers")
    let environment = [
      "PATH": "/usr/bin:/bin:\(ProcessInfo.processInfo.environment["PATH"] ?? "")",
      "GOCACHE": BuiltProgram.path("go-cache"),
      "GOPATH": BuiltProgram.path("go-path"),
    ]
    let build = try ProcessRun(
      ["/usr/bin/env", "go", "build", "-o", program, SupervisorClient.file("timers.go")],
      environment: environment, seconds: 1_800)
    try #require(build.status == .exited(0), "\(build.errors)")
    try expectRepeatable([program])
  }

  @Test func `what a launcher does first doesn't show in the run`() throws {
    let program = [SupervisorClient.pythonPath, SupervisorClient.file("timers_threads.py")]
    let clients = try ["true", "head -c 9 /dev/urandom >/dev/null; sleep 0.005"].map { work in
      try transcript(of: ["sh", "-c", "\(work); \"$@\"; exit", "sh"] + program, seed: 1)
    }
    #expect(clients[0].lines == clients[1].lines, clients[1].reproduction)
  }

  @Test func `a run doesn't depend on how time is sliced`() throws {
    let program = [SupervisorClient.pythonPath, SupervisorClient.file("timers_asyncio.py")]
    let leaping = try SupervisorClient(program)
    try leaping.send("advance 1000000")
    let stepping = try SupervisorClient(program)
    while let next = stepping.lines.last.flatMap({ Int($0.text) }), (0...1_000_000).contains(next) {
      try stepping.send("advance \(next)")
    }
    #expect(leaping.texts("out").count > 10, leaping.reproduction)
    #expect(stepping.lines.filter { $0.kind == "out" } == leaping.lines.filter { $0.kind == "out" })
  }

  @Test(arguments: [
    "time.sleep(3600)",
    "threading.Event().wait(3600)",
    "select.select([0], [], [], 3600)",
    "select.poll().poll(3600_000)",
    "select.epoll().poll(3600)",
    "signal.signal(signal.SIGALRM, lambda *_: None); signal.alarm(3600); signal.pause()",
    "signal.sigtimedwait([signal.SIGUSR1], 3600)",
    "os.system('sleep 3600')",
    "thread = threading.Thread(target=time.sleep, args=[3600]); thread.start(); thread.join()",
  ])
  func `an hour's wait ends an hour later`(_ wait: String) throws {
    let client = try SupervisorClient(
      SupervisorClient.python("start = time.time()\n\(wait)\nprint(time.time() - start)"))
    try client.send("deliver 5000 go")
    let last = try client.send("advance 7200000000")
    #expect(last.kind == "exit" && (3_600_005_000...3_600_020_000).contains(last.time), client.reproduction)
    let measured = try #require(client.texts("out").first.flatMap { Double($0) }, client.reproduction)
    #expect(abs(measured - 3600) < 0.01, client.reproduction)
    #expect(client.codes("warn") == [], client.reproduction)
  }

  @Test func `a node that starts late sees a later wall clock`() throws {
    let readings = try ["0", "60000000"].map { offset in
      let client = try SupervisorClient(["date", "+%s"], options: ["--clock", offset])
      return try #require(client.texts("out").first.flatMap { Int($0) }, client.reproduction)
    }
    #expect(readings[1] - readings[0] == 60)
  }

  @Test(arguments: ["select.select([0], [], [], 0)", "pass"])
  func `busy-polling gets a warning and doesn't stop the clock`(_ poll: String) throws {
    let code = "end = time.monotonic() + 0.1\nwhile time.monotonic() < end: \(poll)"
    let client = try SupervisorClient(SupervisorClient.python(code))
    try client.send("deliver 0 go")
    let last = try client.send("advance 1000000")
    #expect(last.kind == "exit" && (100_000...110_000).contains(last.time), client.reproduction)
    #expect(client.codes("warn") == ["busy-poll"], client.reproduction)
  }

  @Test func `a thread that spins on a flag is preempted`() throws {
    let code = "flag = []\nthreading.Timer(0.02, flag.append, [1]).start()\nwhile not flag: pass"
    let client = try SupervisorClient(SupervisorClient.python(code))
    try client.send("deliver 0 go")
    #expect(try client.advance().kind == "exit", client.reproduction)
    #expect(client.codes("warn") == ["preempted"], client.reproduction)
  }

  @Test func `a call that blocks in the kernel gets a warning and still completes`() throws {
    let client = try SupervisorClient(["sh", "-c", "read line; head -c 100000 /dev/zero | (sleep 1; wc -c)"])
    try client.send("deliver 0 go")
    try client.advance()
    #expect(client.texts("out") == ["100000"], client.reproduction)
    #expect(client.codes("warn") == ["unsupported"], client.reproduction)
  }

  /// The numbers are those of x86-64. The filter is installed with prctl.
  @Test(arguments: [("ptrace", 101), ("seccomp", 157), ("pidfd_getfd", 438), ("process_vm_readv", 310)])
  func `it falls back to real time when a feature is denied`(_ feature: String, call: Int) throws {
    let wrapper = [SupervisorClient.pythonPath, SupervisorClient.file("deny.py"), "\(call)"]
    let client = try SupervisorClient(["sh", "-c", "read line; sleep 0.2; echo $line"], wrapper: wrapper)
    #expect(client.codes("warn") == ["real-time"], client.reproduction)
    #expect(client.texts("warn").joined().contains(feature), client.reproduction)
    let start = ContinuousClock.now
    try client.send("deliver 0 hello")
    try client.advance()
    #expect(client.texts("out") == ["hello"], client.reproduction)
    #expect(start.duration(to: .now) >= .milliseconds(200))
  }
}
