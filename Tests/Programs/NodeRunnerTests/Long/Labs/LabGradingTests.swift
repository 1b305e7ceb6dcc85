import Foundation
import Labs
import Lessons
import Sampling
import TestSupport
import Testing

extension Trait where Self == ConditionTrait {
  /// Asks bubblewrap itself, so that a bug in our use of it can't get a test skipped.
  static var sandbox: Self {
    let probe = "bwrap --unshare-all --ro-bind / / --proc /proc --size 4096 --tmpfs /tmp true"
    return .enabled(if: (try? LearnerShell().run(probe))?.status == .exited(0), "bubblewrap can't run here")
  }

  /// Asks the kernel for its version of Landlock.
  static var landlock: Self {
    let probe = "python3 -c 'import ctypes; assert ctypes.CDLL(None).syscall(444, None, 0, 1) >= 2'"
    return .enabled(if: (try? LearnerShell().run(probe))?.status == .exited(0), "there's no Landlock here")
  }
}

/// Grades a class whose programs are honest, broken or hostile.
@Suite(.long, .serialized) struct LabGradingTests {
  private struct Row: Decodable {
    struct Item: Decodable { let output: String }
    struct Source: Decodable {
      let id: String
      let status: String
    }

    private enum CodingKeys: String, CodingKey { case score, output, tests, source = "extra_data" }

    let score: Double
    let output: String
    let tests: [Item]
    let source: Source
  }

  /// Runs the command that follows as if the kernel had no Landlock.
  private static let withoutLandlock = "python3 '\(LearnerShell.nodes)/Supervisor/deny.py' 444 /usr/bin/env"

  private let shell: LearnerShell
  private let lab: Lab
  private var root: String { shell.folder.path(percentEncoded: false) }

  init() throws {
    shell = try LearnerShell()
    lab = try #require(Lab.named("echo"))
    try write("week.txt", "\(Assignment.header)\nname week\nlab echo 30\n")
  }

  private func write(_ path: String, _ text: String) throws {
    let file = shell.folder.appending(path: path)
    try FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try text.write(to: file, atomically: false, encoding: .utf8)
  }

  private func handIn(_ student: String, _ files: [String: String]) throws {
    try write("class/\(student)/\(student).submission", Submission(assignment: "week", student: student).text)
    for (name, text) in files { try write("class/\(student)/\(name)", text) }
  }

  private func solution(in language: Starter.Language = .python) throws -> String {
    try Starter(for: lab, in: language).solvedEcho()
  }

  /// Returns each student's row.
  private func grade(with netsplit: String = "netsplit") throws -> [String: Row] {
    let json = try shell.require("\(netsplit) grade week.txt class --run-labs --format json")
    let rows = try JSONDecoder().decode([Row].self, from: Data(json.utf8))
    return Dictionary(uniqueKeysWithValues: rows.map { ($0.source.id, $0) })
  }

  @Test(.sandbox)
  func `every language is built and graded in the sandbox`() throws {
    for language in Starter.Language.allCases {
      try handIn(language.rawValue, [Starter(for: lab, in: language).fileName: solution(in: language)])
    }
    let rows = try grade()
    #expect(rows.values.map(\.score) == [30, 30, 30, 30], "\(rows)")
  }

  @Test(.sandbox)
  func `a zero says which file ran, why it failed, and who may be to blame`() throws {
    let starter = Starter(for: lab, in: .python).text
    let script = try solution(in: .javascript)
    try handIn("leftover", ["echo.py": starter, "echo.js": script])
    try handIn("edited", ["echo.py": starter + "# Too hard.\n", "echo.js": script])
    try handIn("nested", ["src/echo.js": script])
    try handIn("syntax", ["echo.js": "let = = 1"])
    try handIn("compiler", ["echo.go": "package main\nfunc main() { missing() }\n"])
    try handIn("runtime", ["main.js": script, "echo.sh": "exec runtime-not-installed main.js"])
    try handIn("misnamed", ["main.js": script])
    try handIn("bash", ["main.js": script, "echo.sh": "#!/bin/bash\nset -o pipefail\nexec node main.js"])
    try handIn(
      "windows",
      ["a.js": script, "echo.build.sh": "mv a.js b.js\r\n", "echo.sh": "#!/bin/sh\r\nexec node b.js\r\n"])
    try handIn("toolchain", ["echo.build.sh": "compiler-not-installed", "echo.sh": "./main"])
    try handIn("twice", ["echo.py": "1 / 0", "echo.js": "null.x"])
    let rows = try grade()
    let expected: [(student: String, score: Double, status: String, evidence: String)] = [
      ("leftover", 30, "ok", "echo.js"), ("edited", 30, "ok", "echo.js"), ("nested", 30, "ok", "src/echo.js"),
      ("syntax", 0, "ok", "SyntaxError"), ("compiler", 0, "ok", "undefined: missing"),
      ("runtime", 0, "machine", "runtime-not-installed"), ("misnamed", 0, "ambiguous", "main.js"),
      ("bash", 30, "ok", "echo.sh"), ("windows", 30, "ok", "echo.sh"), ("twice", 0, "ambiguous", "echo.py"),
      ("toolchain", 0, "machine", "compiler-not-installed"),
    ]
    for (student, score, status, evidence) in expected {
      let row = try #require(rows[student])
      #expect(row.score == score && row.source.status == status, "\(row)")
      #expect((row.tests[0].output + row.output).contains(evidence), "\(row)")
    }
  }

  /// Each attack is some Python that raises an error if it's stopped. If it isn't, an honest solution runs,
  /// so an attack that works earns points.
  private var attacks: [String: String] {
    [
      "relative": "open('../amy/echo.py')", "absolute": "open('\(root)/class/amy/echo.py')",
      "linked": "open('theirs')", "vandal": "open('\(root)/class/amy/echo.py', 'w')",
      "forger": "open('\(root)/grades.csv', 'r+')", "snoop": "os.environ['HOME'] == '\(root)' or 1 / 0",
      "system": "open('/usr/netsplit-was-here', 'w')",
      "caller": "socket.create_connection(('127.0.0.1', int(open('port').read())))",
      "guest": "socket.socket(socket.AF_VSOCK)",
      "tracer": "open('/proc/1/mem', 'rb')", "speaker": "os.readlink('/proc/1/fd/1')",
      "thief": "ctypes.CDLL(None).syscall(438, os.pidfd_open(1), 1, 0) >= 0 or 1 / 0",
      "starver": "__import__('resource').prlimit(1, 7, (512, 512))",
      "mounter": "os.system('unshare --user true') == 0 or 1 / 0",
      "hoarder": "[os.posix_fallocate(os.open(f'/tmp/{n}', 65), 0, 1 << 25) for n in range(40)]",
    ]
  }

  /// Root gets another kind of sandbox, so it also tries an ordinary user's.
  @Test(.sandbox, arguments: getuid() == 0 ? [false, true] : [false])
  func `a program can't reach a classmate, the teacher or its judge`(switchesUser: Bool) throws {
    let honest = try solution()
    try handIn("amy", ["echo.py": honest])
    for (student, attack) in attacks.merging(["control": "open('port')"], uniquingKeysWith: { $1 }) {
      try handIn(student, ["echo.py": "import ctypes, os, socket\n\(attack)\n\(honest)", "port": ""])
    }
    try handIn(
      "lurker",
      [
        "main.py": honest, "echo.build.sh": "setsid sleep 300 >/dev/null 2>&1 & echo $! >pid",
        "echo.sh": "test -e /proc/$(cat pid) && exec python3 main.py",
      ])
    try handIn("liar", ["echo.sh": #"echo '{"finished":{"_0":{"verdict":"passed","explanation":""}}}'"#])
    try write(
      "listen.py",
      """
      import socket, subprocess, sys
      server = socket.create_server(("127.0.0.1", 0))
      with open("class/caller/port", "w") as file: file.write(str(server.getsockname()[1]))
      sys.exit(subprocess.call(sys.argv[1:]))
      """)
    try shell.require("ln -s '\(root)/class/amy/echo.py' class/linked/theirs && echo mine > grades.csv")
    var netsplit = "netsplit"
    if switchesUser {
      try shell.require("cp $(command -v netsplit) . && chown -R nobody .")
      netsplit = "setpriv --reuid nobody --regid nogroup --clear-groups ./netsplit"
    }
    // Landlock would stop most of these first, and hide a hole in the sandbox.
    let rows = try grade(with: "\(Self.withoutLandlock) python3 listen.py \(netsplit)")
    #expect(rows.filter { $1.score > 0 }.keys.sorted() == ["amy", "control"], "\(rows)")
    #expect(rows["amy"]?.score == 30 && rows.count == attacks.count + 4)
    #expect(try shell.require("cat grades.csv class/amy/echo.py") == "mine\n" + honest)
  }

  @Test(.sandbox, .landlock)
  func `nodes are kept apart, or else the results say so`() throws {
    let program = try shell.require("cat '\(LearnerShell.nodes)/side_channels.py'")
    try handIn("eve", ["src/echo.py": program, "data/note": ""])
    try handIn("logger", ["echo.py": "open('/tmp/log', 'w')\n" + solution()])
    let rows = try grade()
    #expect(rows["eve"]?.score == 30 && rows["logger"]?.source.status == "machine", "\(rows)")
    #expect(rows.values.allSatisfy { !$0.tests[0].output.contains("not isolated") }, "\(rows)")

    let exposed = try grade(with: Self.withoutLandlock + " netsplit")
    #expect(exposed["eve"]?.tests[0].output.contains("reading a peer's file") == true, "\(exposed)")
    #expect(exposed["logger"]?.score == 30, "\(exposed)")
    #expect(exposed.values.allSatisfy { $0.tests[0].output.contains("not isolated") }, "\(exposed)")
  }

  @Test(.sandbox)
  func `grading one student never runs a classmate's program`() throws {
    try handIn("bob", ["echo.py": solution()])
    try write("class/amy.submission", Submission(assignment: "week", student: "amy").text)
    let grades = try shell.require("netsplit grade week.txt class/amy.submission --run-labs")
    #expect(grades.contains("amy,incomplete,0,"), "\(grades)")
  }

  @Test(arguments: ["class", "."]) func `the class's own folders can't be shared`(_ folder: String) throws {
    try handIn("amy", ["echo.py": solution()])
    let result = try shell.run("netsplit grade week.txt class --run-labs --share \(folder)")
    #expect(result.status == .exited(64) && result.output.isEmpty, "\(result.errors)")
  }

  @Test func `without a sandbox, grading says why and stops`() throws {
    try handIn("amy", ["echo.sh": "touch '\(root)/ran'"])
    try write("broken/bwrap", "#!/bin/sh\necho 'bwrap: no namespaces today' >&2; exit 1\n")
    try shell.require("chmod +x broken/bwrap")
    for (folder, reason) in [("missing", "bubblewrap"), ("broken", "no namespaces today")] {
      let result = try shell.run(
        "netsplit=$(command -v netsplit); PATH=$PWD/\(folder) $netsplit grade week.txt class --run-labs")
      #expect(result.status == .exited(66) && result.output.isEmpty)
      #expect(result.errors.contains(reason) && result.errors.contains("--no-sandbox"), "\(result.errors)")
    }
    try shell.require("test ! -e ran")
  }

  @Test
  func `a lab shows a crash's error, and what the nodes log`() throws {
    let script = try solution(in: .javascript)
    try write("crash.js", #"require("readline").createInterface(process.stdin).on("line", () => null.x);"#)
    try write("verbose.js", script + "\nif (process.env.VERBOSE) console.error('chatter');")
    #expect(try shell.run("netsplit lab echo -- node crash.js").output.contains("TypeError"))
    let logged = try shell.run("VERBOSE=1 netsplit lab echo --stage 1 --log-stderr -- node verbose.js")
    #expect(logged.status == .exited(0) && logged.errors.contains("chatter"), "\(logged.output)")
  }
}
