import Foundation
import Sampling
import TestSupport
import Testing

/// `netsplit check` and `netsplit grade`, for a teacher with assignments and a hosted class.
@Suite(.long, .timeLimit(.minutes(10))) struct ClassFolderTests {
  private let home: Home
  private let grade = "netsplit grade class/assignments/week.txt class"

  init() throws {
    home = try Home([
      "PATH": URL(filePath: Home.executable).deletingLastPathComponent().path + ":/usr/bin:/bin",
      "NETSPLIT_LESSONS": "",
    ])
    try run("mkdir -p class/assignments class/scenarios class/server/seats class/students")
    _ = try home.write("class/roster.txt", "grace\nAda\nada.eve\n")
    _ = try home.write("class/assignments/week.txt", "netsplit assignment 1\nname week\non-call timeouts\n")
    _ = try home.write("class/scenarios/demo.scenario", "system raft\n")
  }

  @discardableResult
  private func run(_ script: String, status: Int32 = 0) throws -> ProcessRun {
    let result = try ProcessRun(
      ["/bin/sh", "-c", "cd '\(home.folder)' && \(script)"], environment: home.environment, seconds: 300)
    #expect(result.exitCode == status, "\(script): \(result.errors)")
    return result
  }

  private func submit(as student: String) throws {
    let folder = "class/students/\(student)"
    try run("mkdir \(folder); cd \(folder); netsplit assignment ../../assignments/* --id \(student) --status")
  }

  /// Returns each row's ID and status.
  private func rows() throws -> [String] {
    try run(grade).output.split(whereSeparator: \.isNewline).dropFirst().map {
      $0.split(separator: ",", omittingEmptySubsequences: false)[1...2].joined(separator: " ")
    }
  }

  @Test func `check prints a class's links, and ignores the students' files`() throws {
    try run("touch class/students/x.scenario class/assignments/.week.swp class/assignments/week.txt~")
    let output = try run("ln -s demo.scenario class/scenarios/today.scenario; netsplit check class").output
    for link in ["assignment/week", "scenario/demo", "scenario/today"] {
      #expect(output.contains("/?open=\(link)\n"))
    }
  }

  @Test(
    arguments: [
      ("sed 's/week/new/; s/timeouts/timeout/' week.txt > new.txt", "new.txt:3:"),
      ("cp week.txt copy.txt", "copy.txt:2:"),
      ("(sed s/week/new/ week.txt; echo lab echo) > new.txt", "new.txt:4:"),
      ("sed s/week/new/ week.txt > 'week 2.txt'", "week 2.txt:"),
      ("sed s/week/new/ week.txt > new.TXT", "new.TXT:"),
      ("sed s/week/new/ week.txt > ../new.txt; ln -s ../new.txt .", "new.txt:"),
      ("ln -s loop.txt loop.txt", "loop.txt"), ("mkdir fall", "fall:"), ("mkfifo pipe.txt", "pipe.txt:"),
      ("echo system rafts > ../scenarios/new.scenario", "new.scenario:1:"),
      ("echo system raft > ../scenarios/new.txt", "new.txt:"),
    ])
  func `check blames only the bad handout`(mistake: String, location: String) throws {
    let result = try run("(cd class/assignments; \(mistake)); netsplit check class || exit 1", status: 1)
    #expect(result.errors.contains(location))
    #expect(result.outputLines.count { $0.contains("?open=") } == 2)
  }

  @Test func `a real address goes from an exported roster to the gradebook`() throws {
    try run("rm class/roster.txt")
    _ = try home.write("class/roster.csv", "Name,Email\r\n\"O'Neil, ع\u{200C}ل\",O'Neil+ds@example.edu\r\n")
    #expect(try run("netsplit check class").output.contains("1 student, from the column \"Email\""))
    try submit(as: "o\\'neil+ds@example.edu")
    #expect(try rows() == ["o'neil+ds@example.edu ok"])
  }

  @Test func `a file that looks like a submission gets a row or a warning`() throws {
    for student in ["ada", "grace"] { try submit(as: student) }
    try run("mkdir in; cp class/students/*/*.submission in; cd in; touch eve.zip echo.py")
    try run("cd in; cp week-ada.submission ada.doc; mv week-grace.submission week-grace.submission.txt")
    let result = try run("netsplit grade class/assignments/week.txt in")
    #expect(result.output.contains("week-grace.submission.txt,grace,ok"))
    let errors = try run("rm in/*.txt; netsplit grade class/assignments/week.txt in").errors
    #expect(errors.contains("eve.zip") && errors.contains("ada.doc") && !errors.contains("echo.py"))
  }

  @Test func `style is only advice, unless the check is strict`() throws {
    let header = "---\nid: short\ntitle: Short\nminutes: 1\n---\n"
    _ = try home.write("short.lesson.md", header + "## one - One\nWords.\n```scenario\nsystem raft\n```\n")
    #expect(try run("netsplit check short.lesson.md").errors.contains(": warning: "))
    try run("netsplit check --strict short.lesson.md", status: 65)
  }

  @Test func `check warns if one assignment shows what another withholds`() throws {
    let exam = "netsplit assignment 1\nname exam\nwithhold solutions\non-call timeouts\n"
    _ = try home.write("class/assignments/exam.txt", exam)
    let errors = try run("netsplit check class").errors
    #expect(errors.contains("exam.txt:4:") && errors.contains("week.txt"))
    #expect(
      try run("echo withhold solutions >> class/assignments/week.txt; netsplit check class").errors == "")
  }

  @Test func `labs and a teacher's own lessons are fine until they're hosted`() throws {
    try SampleChallenge.install(in: home.folder + "/lessons")
    for item in ["lab echo", "challenge two-down"] {
      _ = try home.write("own.txt", "netsplit assignment 1\nname own\n\(item)\n")
      try run("netsplit check own.txt && cp own.txt class/assignments")
      #expect(try run("netsplit check class/assignments/own.txt", status: 65).errors.contains("own.txt:3:"))
    }
  }

  @Test func `assignments that are checked together need different names`() throws {
    try run("mkdir term; cp class/assignments/* term/1.txt; netsplit check term ./term/1.txt")
    try run("cp term/1.txt term/2.txt; netsplit check term", status: 65)
    try run("netsplit check term/1.txt term/2.txt", status: 65)
  }

  @Test func `everyone on the roster gets a row in every format`() throws {
    #expect(try rows() == ["grace missing", "ada missing", "ada.eve missing"])
    for student in ["ada", "dropped"] { try submit(as: student) }
    #expect(try rows() == ["grace missing", "ada ok", "ada.eve missing", "dropped ok"])
    let json = try JSONSerialization.jsonObject(with: Data(run("\(grade) --format json").output.utf8))
    #expect((json as? [Any])?.count == 4)
    #expect(try run("\(grade) --format gradescope --id grace").output.contains(#""missing""#))
    #expect(try run("\(grade) --format gradescope --id Ada").output.contains(#""ok""#))
  }

  @Test func `a student's files never reach a classmate's row`() throws {
    for student in ["ada", "ada.eve", "grace"] { try submit(as: student) }
    let own = "ada.eve/week-ada.eve.submission"
    try run("cd class/students; mv grace/*.submission ada.eve; cp ada/*.submission \(own)")
    #expect(try rows() == ["grace missing", "ada ok", "ada.eve other id"])
    #expect(try run("\(grade) --format gradescope --id grace").output.contains(#""missing""#))
    try run("echo junk > class/students/\(own)")
    #expect(try rows().last == "ada.eve damaged")
  }

  @Test func `making a folder of uploads look like a class hides nobody's work`() throws {
    try submit(as: "ada")
    try run("mv class/students/ada class")
    #expect(try rows() == ["grace missing", "ada.eve missing", "ada ok"])
  }
}
