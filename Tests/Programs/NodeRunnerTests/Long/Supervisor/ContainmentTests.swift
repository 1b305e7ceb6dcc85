import Foundation
import Sampling
import TestSupport
import Testing

/// What the supervisor guarantees about a broken program, in virtual and in real time.
@Suite(.long) struct ContainmentTests {
  typealias Mode = SupervisorClient.Mode

  /// Gives a program one line of input and runs it until it ends.
  private func finish(_ command: [String], mode: Mode) throws -> SupervisorClient {
    let client = try SupervisorClient(command, mode: mode)
    try client.send("deliver 0 go")
    try client.advance()
    return client
  }

  private func eventually(_ condition: () -> Bool) -> Bool {
    let deadline = ContinuousClock.now + .seconds(120)
    while !condition(), ContinuousClock.now < deadline { usleep(10_000) }
    return condition()
  }

  // MARK: Streams and the environment

  @Test(arguments: Mode.available) func `an exit comes with its status and the last output`(_ mode: Mode)
    throws
  {
    let client = try finish(
      ["sh", "-c", "read line; echo $line; printf rest; printf oops >&2; exit 3"], mode: mode)
    #expect(client.texts("out") == ["go"], client.reproduction)
    #expect(client.texts("partial") == ["rest"], client.reproduction)
    #expect(client.texts("err") == ["oops"], client.reproduction)
    #expect(client.texts("exit") == ["3"], client.reproduction)
    #expect(try client.send("advance 999000000").kind == "exit", client.reproduction)
    #expect(try finish(["sh", "-c", "read line; kill -9 $$"], mode: mode).texts("exit") == ["137"])
  }

  @Test(arguments: Mode.available) func `unflushed output stays in the program`(_ mode: Mode) throws {
    let command = SupervisorClient.python("print('reply')\nprint('done', file=sys.stderr)\ntime.sleep(300)")
    let client = try SupervisorClient(command, mode: mode, environment: ["PYTHONUNBUFFERED": "1"])
    try client.send("deliver 0 go")
    try client.advance { client.texts("err") == ["done"] }
    #expect(client.texts("out") == [] && client.texts("err") == ["done"], client.reproduction)
  }

  @Test(arguments: Mode.available) func `a line can be longer than a pipe`(_ mode: Mode) throws {
    let line = String(repeating: "x", count: 150_000)
    let client = try SupervisorClient(["head", "-n", "1"], mode: mode)
    try client.send("deliver 0 \(line)")
    try client.advance()
    #expect(client.texts("out").map(\.utf8.count) == [150_000])
  }

  @Test(arguments: Mode.available) func `the environment is fixed`(_ mode: Mode) throws {
    let folder = "/no/netsplit-node-1"
    let client = try SupervisorClient(
      ["env"], mode: mode, options: ["--folder", folder], environment: ["HOME": "/home", "OTHER": "1"])
    try client.advance()
    let variables = Set(client.texts("out"))
    #expect(
      variables.isSuperset(of: ["NETSPLIT=1", "NETSPLIT_DISK=\(folder)/disk", "HOME=/home"]),
      client.reproduction)
    #expect(!variables.contains("OTHER=1"))
  }

  @Test func `the program inherits its tools' locations, but not their tokens`() throws {
    let secrets = [
      "GEM_HOST_API_KEY": "secret", "MISE_GITHUB_TOKEN": "secret_DIR=",
      "NIX_CONFIG": "access-tokens = secret",
      "GOPROXY": "https://me:secret@example.com",
    ]
    let client = try SupervisorClient(["env"], environment: secrets.merging(["GEM_HOME": "/gems"]) { $1 })
    try client.advance()
    let variables = client.texts("out")
    #expect(
      variables.contains("GEM_HOME=/gems") && !variables.joined().contains("secret"), client.reproduction)
  }

  @Test(arguments: Mode.available) func `the program inherits no session and no files`(_ mode: Mode) throws {
    let code = "print(os.getsid(0) != os.getsid(os.getppid()), os.path.exists('/dev/fd/9'))"
    let wrapper = ["/bin/sh", "-c", "exec \"$@\" 9</dev/null", "sh"]
    let client = try SupervisorClient(SupervisorClient.python(code), mode: mode, wrapper: wrapper)
    try client.send("deliver 0 go")
    try client.advance()
    #expect(client.texts("out") == ["True False"], client.reproduction)
  }

  // MARK: Limits

  @Test(arguments: Mode.available) func `a missing program can't start`(_ mode: Mode) throws {
    let client = try SupervisorClient(["no-such-program"], mode: mode)
    #expect(try client.advance().code == "cannot-start", client.reproduction)
  }

  @Test(arguments: [
    ("#! /no/such/python -u\n", "/no/such/python,"), ("#!/bin/sh\r\n", "CRLF"),
    ("#!/usr/bin/env sh\r\n", "CRLF"),
  ])
  func `a script that can't start says what's wrong with its first line`(_ text: String, _ clue: String)
    throws
  {
    let path = FileManager.default.temporaryDirectory.appending(path: "script-\(UUID())").path
    defer { unlink(path) }
    try text.write(toFile: path, atomically: false, encoding: .utf8)
    chmod(path, 0o700)
    let client = try SupervisorClient([path])
    let ending = try client.advance()
    #expect(ending.code == "cannot-start" && ending.text.contains(clue), client.reproduction)
  }

  @Test func `no file can be huge`() throws {
    let code = """
      import tempfile
      signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
      tempfile.TemporaryFile().truncate(1 << 30)
      """
    let client = try finish(SupervisorClient.python(code), mode: Mode.available[0])
    #expect(client.codes("fail") == ["disk-full"], client.reproduction)
  }

  @Test(.needsVirtualTime) func `shared memory counts toward the limit`() throws {
    let code = """
      import mmap
      hoard = mmap.mmap(-1, 1100 << 20)
      for offset in range(0, len(hoard), 4096):
          hoard[offset] = 1
          if offset % (50 << 20) == 0: time.sleep(0.001)
      while True: time.sleep(0.0001)
      """
    let client = try finish(SupervisorClient.python(code), mode: .virtualTime)
    #expect(client.codes("fail") == ["out-of-memory"], client.reproduction)
  }

  @Test(arguments: Mode.available) func `memory still counts once the main thread has exited`(_ mode: Mode)
    throws
  {
    let code = """
      import ctypes
      def hog():
          time.sleep(0.1)
          hoard = b'x' * (1100 << 20)
          time.sleep(0.2)
          while True: time.sleep(0.0001)
      threading.Thread(target=hog).start()
      ctypes.CDLL(None).pthread_exit(0)
      """
    let client = try finish(SupervisorClient.python(code), mode: mode)
    #expect(client.codes("fail") == ["out-of-memory"], client.reproduction)
  }

  /// Ends a program's startup, during which it may compute for longer.
  private static let answer = "print('ok', flush=True); time.sleep(0.01)\n"

  static let runaways = [
    ("endless-loop", answer + "while True: pass"),
    ("output-flood", "while True: print('x')"),
    ("long-line", "while True: print('x' * 1000, end='')"),
    ("too-many-tasks", "os.system('for i in $(seq 200); do sleep 300 & done; wait')"),
    ("too-many-tasks", "for _ in range(1100): threading.Thread(target=time.sleep, args=[300]).start()"),
    ("out-of-memory", "hoard = b'x' * (1100 << 20); time.sleep(0.2)\nwhile True: time.sleep(0.0001)"),
  ]

  @Test(arguments: Mode.available, runaways)
  func `a runaway program is stopped`(_ mode: Mode, runaway: (code: String, program: String)) throws {
    let client = try finish(SupervisorClient.python(runaway.program), mode: mode)
    #expect(client.codes("fail") == [runaway.code], client.reproduction)
  }

  @Test(.needsVirtualTime) func `an endless loop of system calls is stopped`() throws {
    let code = Self.answer + "while True: os.getpid()"
    let client = try finish(SupervisorClient.python(code), mode: .virtualTime)
    #expect(client.codes("fail") == ["endless-loop"], client.reproduction)
    #expect(client.texts("fail").joined().contains("used 3 seconds"), client.reproduction)
  }

  @Test(.needsVirtualTime) func `a slow start isn't an endless loop`() throws {
    // The clocks are virtual, but /proc has the real CPU time, in hundredths of a second. The program answers
    // after 3.3 s, which is over the usual limit of 3 s, and then computes for 0.5 s more.
    let code = """
      for ticks in [330, 380]:
          while sum(map(int, open('/proc/self/stat').read().split()[13:15])) < ticks: sum(range(10**7))
          print('ok', flush=True)
          for _ in range(600): os.getpid()
      """
    let client = try finish(SupervisorClient.python(code), mode: .virtualTime)
    #expect(client.texts("exit") == ["0"], client.reproduction)
  }

  @Test(arguments: ["rewind 5", "advance soon", "deliver 5"])
  func `a malformed command is an internal error`(_ command: String) throws {
    let client = try SupervisorClient(["cat"])
    #expect(try client.send(command).code == "internal", client.reproduction)
  }

  @Test(.enabled(if: isLinux), arguments: Mode.available)
  func `an idle supervisor never wakes up`(_ mode: Mode) throws {
    let client = try SupervisorClient(["cat"], mode: mode)
    try client.send("deliver 0 go")
    let switches = {
      let status = try? String(contentsOfFile: "/proc/\(client.process)/status", encoding: .utf8)
      return status?.split(separator: "\n").filter { $0.contains("ctxt_switches") } ?? []
    }
    let isAsleep = eventually {
      let before = switches()
      usleep(700_000)
      return !before.isEmpty && switches() == before
    }
    #expect(isAsleep, client.reproduction)
  }

  // MARK: Orphans

  enum Ending: CaseIterable {
    case programExits
    case netsplitDies
    case netsplitDiesDuringCommand
    case supervisorIsKilled
  }

  @Test(.enabled(if: isLinux), arguments: Mode.available, Ending.allCases)
  func `not even a daemon outlives the supervisor`(_ mode: Mode, ending: Ending) throws {
    // The program and a daemon both print their real IDs, which getpid wouldn't give them.
    let code = """
      if os.fork() == 0:
          os.setsid()
          if os.fork() > 0: os._exit(0)
          os.write(1, os.readlink('/proc/self').encode() + b'\\n')
          time.sleep(600)
      os.write(1, os.readlink('/proc/self').encode() + b'\\n')
      if input() == 'work':
          while True: time.sleep(0.001)
      """
    let client = try SupervisorClient(SupervisorClient.python(code), mode: mode)
    try client.send("deliver 0 go")
    let time = try client.advance { client.texts("out").count == 2 }.time
    let processes = client.texts("out").compactMap { pid_t($0) }
    try #require(processes.count == 2 && processes.allSatisfy(isRunning), client.reproduction)
    switch ending {
    case .programExits:
      try client.send("deliver \(time) exit")
      try client.advance()
    case .netsplitDies:
      client.hangUp()
    case .netsplitDiesDuringCommand:
      try client.send("deliver \(time) work")
      client.post("advance 999000000000")
      client.hangUp()
    case .supervisorIsKilled:
      kill(client.process, SIGKILL)
    }
    #expect(eventually { !processes.contains(where: isRunning) }, client.reproduction)
  }

  @Test(.needsVirtualTime) func `a child can't opt out of being traced`() throws {
    // This is clone(CLONE_UNTRACED | SIGCHLD).
    let code = "import ctypes\nprint(ctypes.CDLL(None).syscall(56, 0x800011, 0, 0, 0, 0))"
    let client = try finish(SupervisorClient.python(code), mode: .virtualTime)
    #expect(client.texts("out") == ["-1"], client.reproduction)
  }

  /// Whether a process exists and isn't a zombie, which a container's init might never reap.
  private func isRunning(_ process: pid_t) -> Bool {
    let status = try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8)
    return status?.contains(") Z ") == false
  }
}
