import Engine
import Lessons
import Panels
import Sampling
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Plays a design challenge in the whole app.
@Suite struct DefendingTests {
  private let desk: Desk
  private var folder: String { desk.home.folder + "/designs" }
  private var isSaved: Bool { desk.home.files.progressFile.read().progress.win(of: SampleDesign.id) != nil }

  init() throws {
    desk = try Desk()
    try start()
  }

  private func library(_ coursework: Coursework? = nil) -> LessonLibrary {
    let places = LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder)
    return LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames, coursework: coursework)
  }

  /// Starts the app again, on the challenge.
  private func start(_ text: String = SampleDesign.text, in coursework: Coursework? = nil) throws {
    desk.app.close()
    try SampleChallenge.install([text, SampleChallenge.text], in: folder)
    let files = coursework.map { UserFiles(environment: ["HOME": desk.home.folder], coursework: $0) }
    desk.app = App(files: files ?? desk.home.files, library: library(coursework), theme: Theme())
    desk.app.resize(to: Desk.size)
    try desk.app.open(lesson: SampleDesign.id)
    desk.press("")
  }

  private func attack(after keys: String = "") {
    desk.press(keys + " space")
    while desk.app.isAnimating || desk.app.hasPendingWork {
      desk.wait()
      desk.press("")
    }
  }

  /// Loses with 3, 3 and then with 2, 3, and wins with 2, 2.
  private func win() { for keys in ["", "left", "down left"] { attack(after: keys) } }

  private func shows(_ text: String) -> Bool { desk.screen.replacing(#/ +/#, with: " ").contains(text) }

  @Test func `the last three tries stay as columns, and only a win is saved`() throws {
    attack()
    #expect(shows("Stay available BROKEN") && shows("0.50 s Crashed n3") && shows("A request timed out."))
    attack(after: "left left")
    attack(after: "right down left left")
    #expect(shows("3, 3 1, 3 2, 1") && shows("Lose no write held BROKEN BROKEN") && !isSaved)
    attack(after: "right")
    #expect(shows("Requirements 1, 3 2, 1 2, 2") && shows("Stay available BROKEN held held"))
    #expect(
      shows("It held against all 3 attacks, on your fourth try.") && shows("Majorities overlap.") && isSaved)
    desk.press("enter")
    #expect(desk.app.play?.lesson?.challenge?.id == SampleChallenge.id && desk.app.screens.depth == 1)
  }

  @Test func `rows settle one at a time, and a key doesn't have to wait for them`() throws {
    desk.press("space")
    #expect(shows("Lose no write attack 1 of 2") && !shows("held"))
    desk.app.tick(.milliseconds(300))
    desk.press("")
    #expect(shows("Lose no write held") && shows("Stay available attack 1 of 1"))
    desk.press("left")
    #expect(shows("BROKEN") && shows("1 [2] 3"))
    _ = desk.app.perform([.set(.motion(false))])
    desk.press("space")
    #expect(shows("BROKEN BROKEN"))
  }

  @Test func `watching pauses at the sentence, and leaves the tries as the only recording`() throws {
    attack()
    desk.press("enter")
    for _ in 0..<5 where !shows("A request timed out.") {
      desk.wait()
      if !shows("A request timed out.") { desk.press("space") }
    }
    #expect(try desk.play.session.now == .zero + .seconds(3) && shows("A request timed out."))
    desk.press("q")
    attack(after: "left")
    #expect(try desk.home.files.listRecordings().count == 1 && desk.recording.attempts.count == 2)
  }

  @Test(.long) func `a win leads to free play and the hunt, on that design`() throws {
    win()
    desk.press("P")
    #expect(try desk.play.isFreePlay && desk.play.world.global("r") == .int(2))
    desk.press("q")
    _ = desk.app.update(.character("E"))
    #expect((try desk.play.dialog as? HuntDialog)?.scenario.initialWorld.global("w") == .int(2))
    desk.press("q q")
    #expect(shows("on your third try"))
  }

  @Test func `leaving keeps the tries until there's a win`() throws {
    attack()
    attack(after: "left")
    try start()
    #expect(shows("Try 2") && shows("Requirements 3, 3 2, 3") && shows("Stay available BROKEN BROKEN"))
    attack(after: "down left")
    #expect(shows("on your third try"))
    try start()
    #expect(shows("Try 1") && !shows("held"))
  }

  @Test func `our design earns nothing until the learner attacks it`() throws {
    desk.press("H H H")
    desk.press("left right")
    #expect(shows("This is our design.") && !isSaved && desk.home.files.listRecordings().isEmpty)
    attack()
    #expect(isSaved)
  }

  @Test func `a replay and an export have the verdicts, which are checked`() throws {
    win()
    let markdown = try desk.markdown
    #expect(markdown.contains("Lose no write: held · Stay available: BROKEN"))
    #expect(
      markdown.contains("Goal missed. A request timed out.") && markdown.contains("Majorities overlap."))
    #expect(markdown.contains("Goal reached. It held against all 3 attacks."))
    #expect(markdown.contains("**Impact:** \"Stay available\" broke at 3.00 s. A request timed out."))
    #expect(markdown.contains("it would have met this requirement") && !markdown.contains("The lesson"))

    let forged = try desk.file.replacing("BROKEN", with: "held").replacing(
      "attempt 1 lost", with: "attempt 1 won"
    )
    .replacing(#/ checksum=\w+/#, with: "")
    let recording = try LoadedRecording(
      Array(forged.utf8), from: "-", files: desk.home.files, library: library(), drills: DrillCatalog())
    #expect(throws: ReplayError.wrongResult(.won)) { try recording.simulate(attempt: 0) }
    #expect(try recording.simulate(attempt: 1).requirementVerdicts.last == "Stay available: BROKEN")

    try start(SampleDesign.text.replacing("Stay available", with: "Stay up"))
    let edited = try desk.recording.simulate(attempt: 0)
    #expect(edited.verdict?.isConfirmed == false && edited.goal?.hasSuffix("Stay available: BROKEN") == true)
  }

  @Test func `an assignment can withhold the fix, and credits the win`() throws {
    let lines = [Assignment.header, "name week", "withhold solutions", "challenge design-hw 10"]
    let assignment = try Assignment(parsing: lines, library: library(), knownLabs: [])
    let path = desk.home.folder + "/ada.submission"
    let seed = assignment.seed(of: "ada", in: assignment.lessons[0])
    try start(in: Coursework(assignment, student: "ada", seeds: [seed], handInPath: path, command: ""))
    desk.press("H H H")
    attack()
    #expect(shows("Try 1") && GradedSubmission(reading: path, for: assignment).points == 0)
    desk.press("enter")
    #expect(try !desk.play.offersWhatIfs && desk.play.course.withholdsExperiments)
    desk.press("W")
    #expect(shows("\"Stay available\" broke") && !shows("requirement") && !shows("still breaks"))
    desk.press("q q")
    attack(after: "left down left")
    desk.press("E")
    #expect(shows("It held") && !shows("Majorities") && desk.app.play == nil)
    desk.press("P q")
    let graded = GradedSubmission(reading: path, for: assignment)
    #expect(graded.points == 10 && graded.rejections == [] && graded.hintCount == 1)
  }

  @Test func `plain mode takes only the values on offer`() throws {
    var plain = PlainMode(desk.app, width: 1_000)
    #expect(plain.start().contains("- Stay available"))
    #expect(plain.respond(to: "set w 4") == ["Nothing was changed: w has to be 1, 2 or 3."])
    #expect(plain.respond(to: "set n 2") == ["Type set NAME VALUE, where NAME is w or r."])
    #expect(plain.respond(to: "attack").contains("- Stay available: BROKEN"))
    #expect(plain.respond(to: "watch").contains("Type q to go back to your design."))
    #expect(plain.respond(to: "q").contains("A request timed out.") && !plain.isOver)
    for line in ["set w 2", "set r 2"] { _ = plain.respond(to: line) }
    #expect(plain.respond(to: "attack").contains("Majorities overlap.") && isSaved)
  }

  @Test func `its lesson and the Practice tab offer it first`() throws {
    try desk.app.open(lesson: "failover", step: "recap")
    #expect(shows("Now defend it: Design homework"))
    desk.press("E enter")
    #expect(shows("Design: Design homework"))
    desk.press("q")
    #expect(shows("Now defend it"))
  }

  @Test func `leaving it returns to a lesson that was set aside, but leaving its run doesn't`() throws {
    try desk.app.open(lesson: "failover")
    _ = desk.app.perform([.visitLesson(SampleDesign.id)])
    attack()
    desk.press("enter q")
    #expect(shows("Design: Design homework"))
    desk.press("q")
    #expect(desk.app.play?.lesson?.lesson.header.id == "failover" && desk.app.screens.depth == 1)
  }

  @Test(.long) func `the proof's hunt finds the design that a mistimed attack lets through`() throws {
    func advice(_ text: String, for design: [Value]) throws -> [String] {
      let lesson = LessonText.parseChallenge(text, systems: .netsplit, panels: []).lesson
      let challenge = try #require(lesson?.design)
      try #require(challenge.judge(design).isWon)
      return WinnerHunt(of: challenge.judge(design), in: challenge).advice
    }
    let text = try LessonLibrary.text(at: "built-in:challenges/charge-it-once.challenge.md")
      .replacing("at 1075ms", with: "at 1065ms")
    let separate: [Value] = [.text("separate"), .time(.seconds(60))]
    let fence = try advice(text, for: separate).dropFirst().joined(separator: "\n")
    let mended = text.replacing("```hint", with: fence + "\n```hint")
    let challenge = try #require(
      LessonText.parseChallenge(mended, systems: .netsplit, panels: []).lesson?.design)
    #expect(challenge.judge(separate).losses.map(\.attack.need) == ["REQUIREMENT"])
    #expect(try advice(mended, for: challenge.solution)[0].hasPrefix("hunt: no lost, stale or doubled data"))
  }

  @Test(.long, arguments: AppFlowTests.Home().app().library.challenges.filter(\.isDesign).map(\.id))
  func `each of the course's designs fits at 80x24, and replays`(_ id: String) throws {
    desk.app = desk.home.app()
    try desk.app.open(lesson: id)
    let challenge = try #require((desk.app.screen as? DesignScreen)?.challenge)
    for design in [
      challenge.designs[0], challenge.start, challenge.designs.reversed()[0], challenge.solution,
    ] {
      var chosen = try #require(desk.app.screen as? DesignScreen)
      _ = chosen.choose(design)
      desk.app.updateScreen { $0 = chosen }
      attack()
      let screen = try #require(desk.app.screen as? DesignScreen)
      #expect(DesignPane(screen: screen, theme: Theme()).hiddenRowCount(in: Rect(Size(80, 24))) == 0)
    }
    let recording = try desk.recording
    for index in recording.attempts.indices {
      let replayed = try recording.simulate(attempt: index)
      #expect(replayed.verdict?.isConfirmed == true)
      #expect(replayed.requirementVerdicts.count == challenge.requirements.count)
    }
  }

  @Test func `a move in a watched attack is recorded, and takes the verdict away`() throws {
    attack()
    desk.press("enter")
    desk.run("seek 1s", "crash n2", "seek 4s", "why")
    #expect(desk.home.files.listRecordings().count == 2 && !shows("Stay available\" broke"))
    desk.press("q q")
    #expect(try desk.recording.contents.mainRun?.commands.count == 1)
  }

  @Test(arguments: [false, true]) func `tries that were cleared stay cleared`(isLater: Bool) throws {
    attack()
    if isLater { try start() }
    desk.press("0")
    try start()
    #expect(!shows("BROKEN") && shows("Try 1"))
    #expect(try desk.recording.attempts.count == 1)
  }

  @Test func `W leads with the lost requirement, and its what-ifs are the designs next door`() throws {
    attack(after: "left")
    desk.press("enter W")
    #expect(shows("\"Stay available\" broke at 3.00 s.") && shows("A request timed out."))
    #expect(try desk.play.session.now >= .zero + .seconds(3))
    #expect(shows("it would have met this requirement with \"Read quorum (R)\" set to 2."), "\(desk.screen)")
    #expect(shows("It still breaks with \"Write quorum (W)\" set to 1"), "\(desk.screen)")
    #expect(shows("You set \"Write quorum (W)\" to 2"), "\(desk.screen)")
    #expect(!shows("The scenario") && !shows("The lesson"))
  }

  @Test func `a student's copy needs no solution, and no closing text`() throws {
    try start(
      String(
        SampleDesign.text.prefix(upTo: #require(SampleDesign.text.firstRange(of: "Majorities")).lowerBound)))
    desk.press("H H H H")
    #expect(shows("That was the last hint."))
    win()
    #expect(isSaved && shows("on your third try"))
    #expect(try desk.markdown.contains("Goal reached."))
  }

  @Test func `it names the lesson that it builds on, defines its words, and leads on as that lesson does`()
    throws
  {
    desk.app = desk.home.app()
    desk.app.resize(to: Desk.size)
    try desk.app.open(lesson: "across-the-atlantic")
    #expect(shows("This builds on the lesson"))
    desk.press("D")
    #expect(shows("Terms on this page") && desk.screen.lowercased().contains("replica"))
    try desk.app.open(lesson: "quorums", step: "recap")
    let next = try #require(desk.play.course.nextLesson)
    _ = desk.app.perform([.openLesson("across-the-atlantic", step: nil)])
    #expect((desk.app.screen as? DesignScreen)?.next?.request == next.request)
  }

  @Test(arguments: [Size(80, 24), Size(200, 50), Size(100, 50)])
  func `a window with room shows the system`(size: Size) {
    var canvas = Canvas(size)
    desk.app.resize(to: size)
    desk.app.draw(on: &canvas)
    #expect(canvas.rows.joined().contains("n2") == (size.height > 24))
  }

  @Test(.long, arguments: AppFlowTests.Home().app().library.challenges.filter(\.isDesign).map(\.id))
  func `every losing design is explained by what it lost, and its what-ifs are true`(_ id: String) throws {
    let lesson = try desk.home.app().library.lesson(id)
    let challenge = try #require(lesson.design)
    let tries = challenge.designs.map(challenge.judge)
    for result in tries {
      for outcome in result.losses {
        let (need, run) = (outcome.attack.need, outcome.run)
        var controller = RunController(Session(run.scenario), mode: .free)
        controller.source.attack = AttackedDesign(
          result.design, beatenBy: outcome, playing: run.scenario, of: lesson)
        var play = PlayScreen(controller: controller)
        // Reruns are checked below, and the lead is the same before the loss as after it.
        play.course.withholdsWhatIfs = true
        _ = play.run(line: "seek \(Position(min(run.end.instant, .zero + .seconds(3))).text)")
        play.finishLongTask()
        play.perform(WhyCommand.explain)
        let lead = play.storyController.state.explanation?.impact.harms ?? []
        #expect(lead.first?.hasPrefix("\"\(need)\" broke") == true && lead.last == outcome.loss?.reason)
        let neighbors = DesignNeighbors(of: result.design, beatenBy: outcome.attack, in: challenge).all
        let played = neighbors.map { other in tries.first { $0.design == other.design }?.verdict(on: need) }
        #expect(neighbors.count >= challenge.settings.count)
        #expect(played == neighbors.map { $0.holds ? .held : .broken }, "\(result.design), \(need)")
      }
    }
  }
}
