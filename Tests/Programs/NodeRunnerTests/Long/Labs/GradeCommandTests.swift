import Foundation
import Incidents
import Interviews
import Lessons
import Panels
import Systems
import TestSupport
import Testing

/// Runs `netsplit grade` as a teacher would, with its worker processes and the students' programs.
@Suite(.long, .serialized)
struct GradeCommandTests {
  private let shell: LearnerShell

  init() throws {
    shell = try LearnerShell()
    try write("week.txt", "\(Assignment.header)\nname week\nchallenge lose-a-write\nlab echo\n")
    try shell.require("mkdir in")
    for student in ["ada", "cy"] {
      try write("in/\(student).submission", Submission(assignment: "week", student: student).text)
    }
  }

  private func write(_ path: String, _ text: String) throws {
    try text.write(to: shell.folder.appending(path: path), atomically: false, encoding: .utf8)
  }

  /// Returns the cells of some columns, for each row after the heading.
  private func columns(_ indices: [Int], of command: String) throws -> [[String]] {
    try shell.require(command).split(whereSeparator: \.isNewline).dropFirst().map { row in
      let cells = row.split(separator: ",", omittingEmptySubsequences: false)
      return indices.map { String(cells[$0]) }
    }
  }

  /// The second case has the system kill the worker, as a crash would.
  @Test(
    arguments: [("", "--time-limit 2", "takes more"), ("ulimit -c 0; ulimit -t 3;", "", "crashed")])
  func `a file that stops its worker spoils only its own row`(
    _ setup: String, _ option: String, _ reason: String
  ) throws {
    let keys = "seek 1s\nfreeze n1\nseek 1100ms\nop west write cart book &\nseek 1900ms\nthaw n1\nseek 4s\n"
    try write("keys", keys)
    try shell.require("netsplit assignment week.txt lose-a-write --id bob --plain < keys")
    var submission = try Submission(reading: shell.folder.appending(path: "week-bob.submission").path())
    var win = try #require(submission.wins.first)
    // With this many keys, the run is slow long before it reaches the limit on events.
    win.lines = Array(win.lines.prefix { !$0.contains("freeze") }) + ["0s freeze n3", "0s thaw n3"]
    win.lines += (1_000..<2_000).map { "\($0)ms op west write k\($0) v" } + ["20000s reached"]
    submission.record(win)
    try write("in/bob.submission", submission.text)
    try shell.require("mv week-bob.submission in/late-bob.submission")
    let rows = try columns([2, 3, 10], of: "\(setup) netsplit grade week.txt in \(option)")
    #expect(rows.map { $0[0] } == ["ok", "damaged", "ok", "ok"])
    #expect(rows[1][2].contains(reason) && rows[3][1] == "10", "\(rows)")
  }

  /// Writes an echo server, which ignores requests unless a condition in Python holds.
  private func handInEcho(in folder: String, as name: String = "echo.py", answering: String = "True") throws {
    let program = """
      from node import Node
      class Mine(Node):
          def on_echo(self, request):
              if \(answering): self.reply(request, {"type": "echo_ok", "echo": request.body["echo"]})
      Mine().run()
      """
    try shell.require("mkdir -p \(folder) && cp '\(LearnerShell.nodes)/node.py' \(folder)")
    try write("\(folder)/\(name)", program)
  }

  @Test func `a program runs only with consent, and only for its own student`() throws {
    try handInEcho(in: "in")
    let command = "netsplit grade week.txt in"
    let running = command + " --run-labs --no-sandbox"
    #expect(try columns([2, 3], of: running) == [["incomplete", "0"], ["incomplete", "0"]])
    try shell.require("cd in && mkdir cy && mv cy.* cy")
    #expect(try columns([2, 3], of: running) == [["incomplete", "0"], ["ok", "0"]])
    try shell.require(
      "cd in && mkdir ada && mv ada.* *.py ada && cd cy && ln -s ../ada/* . && ln -s .. class")
    #expect(try columns([2, 3], of: command) == [["incomplete", "0"], ["ambiguous", "0"]])
    #expect(try columns([2, 3], of: running) == [["ok", "10"], ["ambiguous", "0"]])
  }

  @Test(.sandbox) func `the help's example and its autograder work as written`() throws {
    let blocks = try shell.require("netsplit help grading-labs").split(separator: "\n\n")
    let examples = blocks.filter { $0.hasPrefix("  ") }.map { $0.dropFirst(2).replacing("\n  ", with: "\n") }
    try write("week-3.txt", String(examples[0]))
    try shell.require("set -e\n\(examples[1])")
    #expect(try columns([1, 2, 3, 4], of: "cat grades.csv") == [["ada", "ok", "0", "50"]])

    try write("run_autograder", String(try #require(examples.first { $0.hasPrefix("#!") })))
    try handInEcho(in: "submission")
    try shell.require("mkdir source results && mv week-3.txt source && chmod +x run_autograder")
    try shell.require("cd submission && netsplit assignment ../source/week-3.txt --id ada@u.edu --status")
    for (email, score) in [("Ada@u.edu", 30), ("bob@u.edu", 0)] {
      try write("submission_metadata.json", #"{"users": [{"email": "\#(email)"}]}"#)
      let text = try shell.require("./run_autograder && cat results/results.json")
      let results = try #require(try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
      let tests = try #require(results["tests"] as? [[String: Any]])
      #expect(results["score"] as? Int == score && tests.last?["score"] as? Int == score, "\(text)")
      #expect(tests.map { $0["max_score"] as? Int } == [20, 30])
      #expect(Set(results.keys) == ["score", "output", "tests", "extra_data"])
    }
  }

  // MARK: A whole assignment

  private static let homework = """
    \(Assignment.header)
    name all
    withhold solutions
    lesson failover 40
    challenge two-down 2
    on-call errors 20
    interview url-shortener 8
    lab own.md 10

    """

  /// Its stages have one, two and three nodes.
  private static var ownLab: String {
    let stages = (1...3).map {
      "## s\($0) · Stage\nEcho.\n```test\n--node-count \($0) --rate 20 --time-limit 1 --availability total "
        + "--nemesis none --seeds 0\n```\n### Hint\nReply.\n"
    }
    return "---\nid: own\ntitle: Own\nworkload: echo\n---\n## brief · Brief\nEcho.\n\(stages.joined())"
      + "## recap · Recap\nDone.\n"
  }

  private func take(_ item: String, as student: String, _ lines: [String]) throws {
    try write("keys", lines.map { $0 + "\n" }.joined())
    try shell.require("netsplit assignment handout/all.txt \(item) --id \(student) --plain < keys")
  }

  private func passDrills(as student: String) throws {
    let library = LessonLibrary(
      LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true), systems: .netsplit,
      panels: PanelInfo.lessonNames)
    try take("errors", as: student, ["wait 1"])
    let work = try Submission(reading: shell.folder.appending(path: "all-\(student).submission").path())
    let seed = try #require(work.drills.first).record.seed
    let incident = try IncidentLibrary(library: library).incident(subject: "errors", seed: seed)
    let moves = incident.best.moves.plainLines(from: 1)
    try take(
      "errors", as: student, moves + repeatElement("wait 30", count: 10) + incident.questions.map(\.truth))

    let brief = try Brief(file: try #require(library.documents(withSuffix: "url-shortener.brief.md").first))
    let rounds = [(brief.round, brief.references[0]), (brief.curveball.round, brief.curveball.solution)]
    let designs = rounds.flatMap { round, model in
      round.choices.map { "set \($0.id) \(model.design[$0])" } + ["test", "next", "next"]
    }
    try take(brief.id, as: student, ["next", "next"] + designs)
  }

  @Test func `two students take every kind of item, and get the right totals`() throws {
    try SampleChallenge.install(in: shell.folder.appending(path: "lessons").path())
    try shell.require("mkdir handout")
    try write("handout/all.txt", Self.homework)
    try write("handout/own.md", Self.ownLab)
    let reading = Array(repeatElement(["answer 1", "next"], count: 4).joined())
    let split = ["partition n1 west | n2 n3 east", "seek 2s", "op west write cart a", "op east write cart b"]
    try take("failover", as: "ada", reading + split + ["seek 4s", "heal", "seek 8s"])
    try take("two-down", as: "ada", ["crash n1", "crash n2"])
    try passDrills(as: "ada")
    try handInEcho(in: "class/ada", as: "own.py")

    try take("failover", as: "bob", reading + ["hint", "hint", "hint", "hint", "next"])
    try take("two-down", as: "bob", ["hint", "crash n1", "crash n2"])
    try take("errors", as: "bob", ["give up", "1", "1", "1"])
    let folder = "class/late/bob"
    try handInEcho(in: folder, as: "own.py", answering: "self.id != 'n2'")
    try shell.require("mv all-ada.submission class/ada && mv all-bob.submission \(folder)")
    try shell.require("netsplit grade handout/all.txt class --run-labs --no-sandbox --seeds 70 > grades.csv")
    let expected = [
      ["ada", "ok", "80", "80", "0", "40", "2", "20", "8", "10"],
      ["bob", "ok", "8.67", "80", "3", "0", "2", "0", "0", "6.67"],
    ]
    let grades = try shell.require("cat grades.csv")
    #expect(try columns(Array(1...10), of: "cat grades.csv") == expected, "\(grades)")
  }
}
