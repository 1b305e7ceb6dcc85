import App
import Engine
import Figures
import Interviews
import Lessons
import Panels
import Sampling
import Sessions
import Stage
import TUI
import Testing

@testable import Drills

@Suite struct InterviewTests {
  private static let passingLines = [
    "1", "next", "0.1 GB", "next", "set web us-east 3", "test", "next", "next", "test", "next", "1", "next",
  ]
  private static let sizes = [Size(80, 24), Size(120, 35), Size(200, 60)]

  private let brief: Brief

  init() throws { brief = try Brief(parsing: Self.text) }

  private func open(_ lines: [String] = []) throws -> InterviewDrill {
    let record = DrillRecord(.interview, subject: "notes", seed: 1, lines: lines)
    var drill = try InterviewDrill(brief, record: record)
    while drill.hasPendingWork { drill.doPendingWork() }
    return drill
  }

  private func screen(_ drill: InterviewDrill, _ size: Size) -> String {
    var canvas = Canvas(size)
    drill.drawWithKeys(on: &canvas, theme: Theme())
    return canvas.rows.joined(separator: "\n")
  }

  private func press(_ keys: String, _ drill: inout InterviewDrill) {
    for key in keys.split(separator: " ").compactMap({ Key(String($0)) }) {
      _ = drill.update(key, on: Size(80, 24))
      while drill.hasPendingWork { drill.doPendingWork() }
      for size in Self.sizes + [Size(0, 0), Size(20, 5)] { _ = screen(drill, size) }
    }
  }

  @Test func `a good design passes in plain mode, and its record resumes exactly`() throws {
    var drill = try open()
    for line in Self.passingLines { _ = drill.respond(to: line) }
    #expect(drill.result?.isPassed == true, "\(drill.report.paragraphs)")
    let resumed = try open(drill.record.lines)
    #expect(
      resumed.record == drill.record && resumed.report == drill.report && resumed.result == drill.result)
  }

  @Test func `a good design passes by keys`() throws {
    var drill = try open()
    press(
      "enter n 9 * 1 0 enter enter right right enter enter enter enter enter 1 enter n", &drill)
    press("tab tab tab tab down", &drill)
    #expect(drill.result?.isPassed == true, "\(drill.record.lines)")
    #expect(drill.record.lines.count { $0.hasPrefix("set") } == 1)
  }

  @Test(.long, arguments: [(["3"], true), (["2", "3"], true), (["3", "4"], false), (["3", "1"], false)])
  func `going back to a design brings back its test`(_ counts: [String], isPassed: Bool) throws {
    var drill = try open(["next", "next", "set web us-east 3", "test"])
    for line in ["set web us-east 1", "test"] { _ = drill.respond(to: line) }
    #expect(!drill.interview.hasPassedRound)
    for count in counts { _ = drill.respond(to: "set web us-east \(count)") }
    #expect(drill.interview.hasPassedRound == isPassed)
    for line in ["next", "next", "set web us-east 3", "test", "next", "next"] { _ = drill.respond(to: line) }
    #expect(drill.result?.isPassed == isPassed)
    #expect(try open(drill.record.lines).report == drill.report)
  }

  @Test func `of two passes, the one with the better answers scores higher`() throws {
    let rounds = ["next", "next", "set web us-east 3", "test", "next", "next", "test", "next", "next"]
    let silent = try #require(open(rounds).result)
    let curious = try #require(open(["ask uptime"] + rounds).result)
    #expect(silent.score.lexicographicallyPrecedes(curious.score))
    #expect(try open(["ask color", "ask uptime"] + rounds).result == curious)
    #expect(try open(rounds).interview.rubric.rows.map(\.skippedCount) == [1, 1, 0, 0, 0, 2])
  }

  @Test func `trial and error passes with a lower score, but refining a pass costs nothing`() throws {
    func result(trying counts: Int...) throws -> DrillResult {
      let tests = counts.flatMap { ["set web us-east \($0)", "test"] }
      return try #require(open(["next", "next"] + tests + ["next", "next", "test", "next", "next"]).result)
    }
    let (direct, retried) = (try result(trying: 3), try result(trying: 1, 3))
    #expect(retried.isPassed && retried.score.lexicographicallyPrecedes(direct.score))
    #expect(try result(trying: 4, 1, 3).score == direct.score)
  }

  @Test func `watching a test counts every requirement that its report missed`() throws {
    var drill = try open(["next", "next", "set shards 4", "test"])
    let report = try #require(drill.interview.report)
    try #require((1..<report.failures.count).contains(report.timedFailures.count))
    guard case .openRun(let scenario, _, _)? = drill.update(.character("w"), on: Size(80, 24)).first else {
      throw DrillError("The test's run didn't open.")
    }
    var session = Session(scenario)
    let untimedCount = report.failures.count - report.timedFailures.count
    #expect(session.world.declaredDiagram()?.headlines.first?.value == .count(untimedCount))
    session.advance(by: .seconds(90))
    #expect(session.world.declaredDiagram()?.headlines.first?.value == .count(report.failures.count))
  }

  @Test func `neither pressing Enter nor giving up passes`() throws {
    var drill = try open(["next", "next"])
    press("enter enter enter enter", &drill)
    #expect(drill.interview.roundIndex == 0 && drill.interview.attempts[0].count == 2)
    press("n enter n n", &drill)
    #expect(drill.result?.isPassed == false)
  }

  @Test func `a requirement that wasn't asked about is hidden until a test's report`() throws {
    var drill = try open()
    func isMentioned() -> Bool {
      var texts = drill.report.paragraphs
      var browsed = drill
      for _ in 0..<3 {
        texts += Self.sizes.map { screen(browsed, $0) }
        _ = browsed.update(.tab, on: Size(80, 24))
      }
      for line in ["look", "notes", "choices", "design", "help"] {
        var copy = drill
        if drill.interview.stage != .test { texts.append("\(copy.respond(to: line).lines)") }
      }
      return texts.contains { $0.contains("outage") }
    }
    for keys in ["2", "n", "s", "enter"] {
      press(keys, &drill)
      #expect(!isMentioned(), "after \(drill.record.lines)")
    }
    press("enter", &drill)
    #expect(isMentioned())
  }

  @Test(arguments: [
    ["test"], ["ask nothing"], ["ask uptime", "ask uptime"], ["next", "estimate nan"],
    ["next", "estimate -1"],
    ["next", "next", "set shards 999"], ["next", "next", "set color blue"], [""], ["answer 0"],
    ["next", "next", "next", "next", "next", "answer 9"], Array(repeating: "next", count: 7),
  ])
  func `a record that makes no sense is refused`(_ lines: [String]) {
    #expect(throws: DrillError.self) { try open(lines) }
  }

  @Test func `an estimate can be typed in many ways`() throws {
    let estimate = brief.estimates[0]
    let forms: [(String, Double)] = [
      ("9k", 9e3), ("1.5M", 1.5e6), ("9,000", 9e3), ("400 TB", 4e8), ("2 million", 2e6), (" 7mb", 7),
      ("3 terabytes", 3e6), ("15000*100", 1.5e6), ("1M notes x 100 bytes", 100), ("2kx3", 6e3),
      ("1e3 / 4", 250), ("6 GB / 2 million", 0.003), ("4 TB / 2 GB", 2e3), ("about 9k/s", 9e3),
      ("69,1", 69.1), ("0,500", 0.5), ("2,5k", 2_500), ("1,234,567.5", 1_234_567.5), ("1,500k", 1.5e6),
    ]
    for (text, value) in forms { #expect(estimate.guess(from: text) == value, "\(text)") }
    for text in [
      "", "banana", "-3", "1.2.3", "nan", "9 bananas", "1e999", "1/0", "3 *", "3 4", "2 GB * 2 GB", "9/hour",
      "1,2,3", "1.234,5",
    ] {
      #expect(estimate.guess(from: text) == nil, "\(text)")
    }
  }

  @Test func `Ctrl-U clears an estimate`() throws {
    var drill = try open(["next"])
    press("1 2", &drill)
    _ = drill.update(.control("u"), on: Size(80, 24))
    press("7 enter", &drill)
    #expect(drill.interview.guesses == [7])
  }

  @Test func `every figure is on the screen with its estimate, even if nothing was asked`() throws {
    let series = InterviewSeries(library: DrillHome().library())
    for subject in series.subjects {
      let record = DrillRecord(.interview, subject: subject.id, seed: 1, lines: ["next"])
      var drill = try InterviewDrill(series.brief(subject.id), record: record)
      while let estimate = drill.interview.openEstimate {
        let text = screen(drill, Size(80, 24))
        #expect(
          (estimate.figures + [quantityText(Hardware.webRate)]).allSatisfy { text.contains($0) }, "\(text)")
        _ = drill.respond(to: "1")
      }
    }
  }

  @Test func `neither position nor length gives a follow-up away, and its lesson exists`() throws {
    let library = DrillHome().library()
    let series = InterviewSeries(library: library)
    let followUps = try series.subjects.flatMap { try series.brief($0.id).followUps }
    for followUp in followUps {
      let places = (0..<20).map { followUp.reordered(seed: $0).options.firstIndex(where: \.isRight) }
      #expect(Set(places).count == followUp.options.count && followUp.problem(in: library) == nil)
    }
    let byLength = followUps.map { $0.options.sorted { $0.text.count < $1.text.count } }
    for rank in 0..<3 { #expect(byLength.count { $0[rank].isRight } * 2 < followUps.count) }
    #expect(brief.followUps[1].problem(in: library) != nil)
  }

  @Test(arguments: [
    ("[x]", "[ ]"), ("[ ]", "[x]"), ("why: It takes over.", ""), ("why:", "so:"), (" read caching", ""),
  ])
  func `an incomplete follow-up is refused`(old: String, new: String) {
    #expect(throws: Diagnostic.self) { try Brief(parsing: Self.text.replacing(old, with: new)) }
  }

  @Test(.long) func `the whiteboard shows every component of any design in full`() throws {
    var random = Random(seed: 1, stream: "designs")
    for _ in 0..<40 {
      let lines = brief.round.choices.map { choice -> String in
        let index = random.below(3) == 0 ? 0 : Int(random.below(Int64(choice.options.count)))
        return "set \(choice.id) \(choice.options[index])"
      }
      let drill = try open(["next", "next"] + lines)
      let blueprint = drill.interview.blueprint
      var labels = blueprint.webServers.values.filter { $0 > 0 }.map { "web ×\($0)" }
      labels += blueprint.caches.values.filter { $0 > 0 }.map { "cache ×\($0)" }
      labels += Sketch(blueprint).sites.flatMap { $0.database?.lines ?? [] }
      if let limit = blueprint.rateLimit, blueprint.webServerCount > 0 { labels.append("limit \(limit)/s") }
      if blueprint.workerCount > 0 { labels.append("queue ") }
      #expect(Sketch(blueprint).sites.count { $0.database != nil } == Set(blueprint.copies).count)
      for size in Self.sizes {
        let text = screen(drill, size)
        #expect(labels.allSatisfy { text.contains($0) }, "\(lines)\n\(text)")
      }
    }
  }

  @Test func `the list of choices shows which way there are more`() throws {
    func arrows(selection: Int, height: Int) throws -> String {
      var canvas = Canvas(Size(40, height))
      ChoiceList(
        choices: brief.round.choices, design: try open().interview.design, selection: selection,
        theme: Theme()
      )
      .draw(on: &canvas, in: Rect(Size(38, height)))
      return canvas.rows.joined().filter("▲▼".contains)
    }
    let count = brief.round.choices.count
    #expect(try [0, count / 2, count - 1].map { try arrows(selection: $0, height: 5) } == ["▼", "▲▼", "▲"])
    #expect(try arrows(selection: 0, height: count) == "")
  }

  @Test(arguments: [
    Array(repeating: "scale save 100x", count: 12), (1...12).map { "operation op\($0) read notes 30M/s" },
  ])
  func `a load that adds up to too much is refused at the line that overdoes it`(lines: [String]) {
    let text = Self.text.replacing("failure web-crash", with: lines.joined(separator: "\n"))
    #expect { try Brief(parsing: text) } throws: { ($0 as? Diagnostic)?.line == 19 }
  }

  @Test(.long) func `a brief with every number at its limit can be played to the end`() throws {
    let text = Self.text.replacing("30/s by author", with: "50M/s fan 10000").replacing("10/s", with: "50M/s")
      .replacing("fan 5", with: "fan 10000").replacing("x notes.bytes bytes", with: "")
      .replacing("1M bytes 100 active 1000", with: "1T bytes 10M active 1B")
    let record = DrillRecord(.interview, subject: "notes", seed: 1)
    var drill = try InterviewDrill(Brief(parsing: text), record: record)
    for line in Self.passingLines + Array(repeating: "next", count: 8) {
      _ = drill.respond(to: line)
      for size in Self.sizes { _ = screen(drill, size) }
    }
    #expect(drill.result?.isPassed == false)
  }

  static let text = """
    ---
    id: notes
    title: A notebook
    ---

    ## opening · The brief
    Design a service that stores notes.

    ```load
    region us-east 60%
    region europe 30%
    region asia 10%
    table notes rows 1M bytes 100 active 1000 key author key day 50%
    operation read read notes 30/s by author
    operation save write notes 10/s by author fan 5 then read
    failure web-crash
    budget 2500
    ```

    ## ask-uptime · How reliable does it have to be?
    Nearly always up.

    ```require
    availability read 3s
    ```

    ## ask-color · What color is the logo?
    Blue.

    ## estimate-storage · How much storage?
    ```estimate
    notes.rows notes
    x notes.bytes bytes
    / 1M
    = MB
    ```

    ## design-spare · A spare server
    ```design
    web us-east: 3
    ```

    ## curveball · Faster in Europe
    People in Europe are complaining.

    ```require
    latency read 400ms
    ```
    ```design
    web us-east: 3
    ```

    ## answer · A model answer
    Run a spare web server.

    ## follow-up-spare · Is a spare useful?
    ```options read caching
    - [x] Yes.
          why: It takes over.
    - [ ] No.
          why: Servers crash.
    ```

    ## follow-up-logo · Does the logo matter?
    ```options read logos
    - [ ] Yes.
          why: It's only a picture.
    - [x] No.
          why: It needs no servers.
    ```
    """
}
