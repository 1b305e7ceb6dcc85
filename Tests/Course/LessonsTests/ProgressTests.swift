import Engine
import Lessons
import Sampling
import Sessions
import TestSupport
import Testing

@Suite struct ProgressTests {
  @Test func `an older release that lacks the bookmark's step doesn't move it backward`() throws {
    let text = try SampleLesson.failover.text()
    let newer = try SampleLesson.failover.lesson()
    let (id, step) = (newer.header.id, newer.steps[2].id)
    let older = try #require(parseLesson(text.replacing("## \(step) ", with: "## earlier-name ")).lesson)
    var progress = CourseProgress().applying([.reach(step: step, lesson: id)])
    progress = progress.applying(
      LessonBookmark(in: older, progress: progress).changes(following: LessonRun(older), landing: nil))
    progress = try CourseProgress(parsing: progress.text)
    #expect(LessonBookmark(in: older, progress: progress).openingStep == older.steps[0].id)
    #expect(LessonBookmark(in: newer, progress: progress).openingStep == step)
  }

  static var sample: CourseProgress {
    var progress = CourseProgress()
    progress.reach(step: "see", of: "what-is-a-distributed-system")
    progress.finish("what-is-a-distributed-system")
    progress.reach(step: "break", of: "split-brain")
    progress.record(answer("p1", option: 3, day: 20_415))
    progress.record(answer("why", option: 1, day: 20_417))
    progress.apply(.win(.init(challenge: "two-down", moveCount: 5)))
    progress.apply(attempt("a", lines: ["wait \"\u{202E}\u{7F}"], isPassed: true))
    return progress
  }

  private static func answer(_ question: String, option: Int, day: Int) -> CourseProgress.Answer {
    .init(
      lesson: "split-brain", question: question, fingerprint: "1f", option: option,
      isCorrect: true, occasion: .init(.check, day: day, lessonsFinished: 4))
  }

  private static func attempt(_ id: String, lines: [String], isPassed: Bool? = nil) -> CourseProgress.Change {
    let record = DrillRecord(.onCall, subject: "errors", seed: .max, lines: lines)
    let drill = SavedDrill(record, result: isPassed.map { DrillResult(isPassed: $0, summary: id) })
    return .drill(.init(id: id, drill: drill), replacing: drill)
  }

  @Test func `progress round-trips through a text file`() throws {
    let file = try TextFile(Array(Self.sample.text.utf8), path: "progress")
    #expect(try CourseProgress(parsing: file.text) == Self.sample)
    #expect(try CourseProgress(parsing: CourseProgress().text).isEmpty)
  }

  @Test func `a file in version 1 of the format stays readable`() throws {
    let text = """
      {"format": "netsplit progress", "version": 1, "wins": [{"challenge": "c", "moveCount": 5}],
       "records": [{"lesson": "a", "step": "s", "isDone": false, "isRead": false, "isTestedOut": false,
         "goals": [], "retiredQuestions": []}],
       "answers": [{"lesson": "split-brain", "question": "q", "fingerprint": "1f", "option": 1,
         "isCorrect": true, "occasion": {"kind": "check", "day": 7, "lessonsFinished": 4}}],
       "drills": {"attempts": [{"id": "x", "drill": {"result": {"isPassed": true, "summary": "x",
         "score": []},
         "record": {"kind": "on-call", "subject": "errors", "seed": \(UInt64.max), "lines": []}}}]}}
      """
    let expected = CourseProgress().applying([
      .win(.init(challenge: "c", moveCount: 5)), .reach(step: "s", lesson: "a"),
      .answer(Self.answer("q", option: 1, day: 7)), Self.attempt("x", lines: [], isPassed: true),
    ])
    #expect(try CourseProgress(parsing: text) == expected)
  }

  @Test func `merging an earlier and a later copy gives the later one, in either order`() {
    let stages: [[CourseProgress.Change]] = [
      [.reach(step: "first", lesson: "a"), Self.attempt("x", lines: ["1"])],
      [.reach(step: "second", lesson: "a"), .goal("g", lesson: "a"), Self.attempt("x", lines: ["1", "2"])],
      [.finish("a"), Self.attempt("x", lines: ["1", "2"], isPassed: true)],
    ]
    let copies = stages.map(CourseProgress().applying)
    for here in copies.indices {
      for there in copies.indices {
        #expect(copies[here].applying([.merge(copies[there])]) == copies[max(here, there)])
      }
    }
  }

  @Test func `merged attempts displace neither a pass nor the attempt under way`() {
    let here = CourseProgress().applying([
      Self.attempt("x", lines: ["1"], isPassed: true), Self.attempt("y", lines: ["1"]),
    ])
    let there = CourseProgress().applying([
      Self.attempt("x", lines: ["2", "3"], isPassed: false), Self.attempt("z", lines: ["4"]),
    ])
    let merged = here.applying([.merge(there), .merge(there)])
    #expect(merged.drills.attempts == here.drills.attempts + there.drills.attempts)
  }

  @Test func `a goal is kept until its lesson is finished`() throws {
    var progress = Self.sample
    progress.apply(.goal("s1", lesson: "two-generals"))
    progress.apply(.goal("s1", lesson: "two-generals"))
    var parsed = try CourseProgress(parsing: progress.text)
    #expect(parsed == progress && parsed.reachedGoals(in: "two-generals") == ["s1"])
    parsed.merge(progress)
    #expect(parsed == progress)
    parsed.apply(.finish("two-generals"))
    #expect(parsed.reachedGoals(in: "two-generals") == [])
  }

  @Test func `passing a chapter's test counts as done`() throws {
    var progress = CourseProgress()
    progress.testOut(of: "a")
    progress.finish("b")
    progress.testOut(of: "b")
    #expect(try CourseProgress(parsing: progress.text) == progress)
    #expect(progress.state(of: "a") == .done && progress.isOnlyTestedOut("a"))
    #expect(progress.state(of: "b") == .done && !progress.isOnlyTestedOut("b"))
    var other = CourseProgress()
    other.merge(progress)
    #expect(other.isOnlyTestedOut("a") && other.state(of: "b") == .done)
    other.forget("a")
    #expect(other.state(of: "a") == .notStarted)
  }

  /// Returns random progress, as months of lessons and reviews might leave it.
  static func randomProgress(_ seed: UInt64, changes: Int = 200) -> CourseProgress {
    var random = Random(seed: seed, stream: "progress")
    func pick(_ words: [String]) -> String { random.element(of: words) }
    var progress = CourseProgress()
    for day in 0..<changes {
      let lesson = pick(["a", "two-generals", "raft_log", "x9"])
      switch random.below(6) {
      case 0: progress.apply(.reach(step: pick(["hook", "see", "rule"]), lesson: lesson))
      case 1: progress.apply(random.below(4) == 0 ? .testOut(lesson) : .finish(lesson))
      case 3 where random.below(4) == 0: progress.apply(.retire(question: "why-1f", lesson: lesson))
      case 2 where random.below(9) == 0: progress.apply(.forget(lesson))
      default:
        let kinds = CourseProgress.Occasion.Kind.allCases
        let kind = random.element(of: kinds)
        let occasion = CourseProgress.Occasion(
          kind, day: 20_000 + day / 3, lessonsFinished: progress.finishedCount(excluding: lesson))
        progress.apply(
          .answer(
            .init(
              lesson: lesson, question: pick(["why", "q-1", "p1"]),
              fingerprint: pick(["1f", "0"]),
              option: 1 + Int(random.below(4)),
              isCorrect: random.below(2) == 0,
              occasion: occasion)))
      }
    }
    return progress
  }

  @Test(arguments: 1...50 as ClosedRange<UInt64>)
  func `random progress round-trips, and merging it with itself changes nothing`(
    _ seed: UInt64
  ) throws {
    var progress = Self.randomProgress(seed)
    let parsed = try CourseProgress(parsing: progress.text)
    #expect(parsed == progress, "seed \(seed)")
    progress.merge(parsed)
    #expect(progress == parsed, "seed \(seed)")
  }

  @Test(.long, arguments: 1...50 as ClosedRange<UInt64>)
  func `two machines have the same answers after merging both ways`(_ seed: UInt64) {
    let common = Self.randomProgress(seed, changes: 40)
    var laptop = common
    var desktop = common
    laptop.merge(Self.randomProgress(seed + 1000, changes: 30))
    desktop.merge(Self.randomProgress(seed + 2000, changes: 30))
    var mergedOnLaptop = laptop
    var mergedOnDesktop = desktop
    mergedOnLaptop.merge(desktop)
    mergedOnDesktop.merge(laptop)
    func sortedAnswers(_ progress: CourseProgress) -> [String] { progress.answers.map { "\($0)" }.sorted() }
    #expect(sortedAnswers(mergedOnLaptop) == sortedAnswers(mergedOnDesktop), "seed \(seed)")
    for lesson in mergedOnLaptop.lessonIDs where common.state(of: lesson) == .done {
      #expect(mergedOnLaptop.state(of: lesson) == .done, "seed \(seed), \(lesson)")
    }
    let days = mergedOnLaptop.answers.map(\.occasion.day)
    #expect(days == days.sorted(), "seed \(seed)")
  }

  @Test func `a lesson resumes with its latest answers, ignoring those from reviews and tests`() throws {
    let lesson = try SampleLesson.failover.lesson()
    var progress = CourseProgress()
    for (option, kind) in zip([1, 2, 3, 1], [CourseProgress.Occasion.Kind.check, .check, .review, .test]) {
      progress.record(
        .init(
          lesson: "failover", question: "why", fingerprint: lesson.quiz("why")?.fingerprint ?? "",
          option: option, isCorrect: true, occasion: .init(kind, day: 20_418, lessonsFinished: 4)))
    }
    #expect(progress.latestAnswers(in: lesson).map(\.option) == [2])
    #expect(progress.answers.count == 4)
  }

  @Test func `a lesson goes from not started to in progress to done`() throws {
    var progress = CourseProgress()
    #expect(progress.state(of: "a") == .notStarted)
    progress.reach(step: "hook", of: "a")
    #expect(progress.state(of: "a") == .inProgress(step: "hook"))
    progress.finish("a")
    #expect(progress.state(of: "a") == .done && progress.currentStep(in: "a") == nil)
    progress.reach(step: "hook", of: "a")
    #expect(progress.state(of: "a") == .done && progress.currentStep(in: "a") == "hook")
    #expect(try CourseProgress(parsing: progress.text) == progress)
    progress.forget("a")
    #expect(progress.isEmpty)
  }

  @Test func `merging keeps finished lessons and adds the other side's progress`() {
    var progress = Self.sample
    var other = CourseProgress()
    other.reach(step: "hook", of: "what-is-a-distributed-system")
    other.finish("split-brain")
    other.reach(step: "act", of: "two-generals")
    other.record(Self.answer("why", option: 2, day: 20_416))
    progress.merge(other)
    #expect(progress.lessonIDs == ["what-is-a-distributed-system", "split-brain", "two-generals"])
    #expect(
      progress.state(of: "what-is-a-distributed-system") == .done
        && progress.currentStep(in: "what-is-a-distributed-system") == nil)
    #expect(progress.state(of: "split-brain") == .done && progress.currentStep(in: "split-brain") == nil)
    #expect(progress.answers.map(\.option) == [3, 2, 1])
    let afterFirstMerge = progress
    progress.merge(progress)
    #expect(progress == afterFirstMerge)
  }

  @Test(arguments: [
    ("version", "2", FormatError.newerVersion), ("version", "0", .invalidField("version")),
    ("format", "\"x\"", .otherFormat(expected: "netsplit progress")),
    ("option", "?", .notJSON), ("step", "“one”", .pasted),
    ("option", "0", .invalidField("answers.0")), ("option", "true", .invalidField("answers.0.option")),
    ("day", "\(Int.max)", .invalidField("answers.0")), ("moveCount", "-1", .invalidField("wins.0")),
    ("lessonsFinished", "\(Int.min)", .invalidField("answers.0")),
    ("step", #""\u001B[2J""#, .invalidField("records.1")), ("lesson", "\"a\"", .invalidField("records.1")),
  ])
  func `a bad value is rejected with its location`(_ key: String, _ value: String, _ error: FormatError)
    throws
  {
    let text = Self.sample.text.replacing(try Regex("\"\(key)\" : [^,\n]+"), with: "\"\(key)\" : \(value)")
    #expect(throws: error) { try CourseProgress(parsing: text) }
  }

  @Test(.long) func `a damaged file either round-trips or is rejected`() throws {
    let original = Array(Self.sample.text.utf8)
    for damage in (0..<3_000).map(Damage.init) {
      let text = String(decoding: damage.applied(to: original), as: UTF8.self)
      guard let progress = try? CourseProgress(parsing: text) else { continue }
      #expect(try CourseProgress(parsing: progress.text) == progress, "\(damage)")
      #expect(damage.kind != .truncated || progress == Self.sample, "\(damage)")
    }
  }

  @Test(arguments: [
    (["reached 5"], ["reached 90"], true),
    (["at 1 a", "reached 5", "advice 1"], ["at 1 a", "at 6 b", "reached 9", "advice 2"], true),
    (["next", "set web 2"], ["next", "set web 3", "test"], true),
    (["set web 2"], ["set cache 3", "test"], false),
    (["set web 2"], ["set web 3"], false),
    (["at 1 a", "reached 5"], ["at 1 b", "at 2 c", "reached 9"], false),
    (["reached 5", "advice 1"], ["reached 9"], false),
  ]) func `merging drops an attempt only for its continuation`(
    _ old: [String], _ new: [String], isDropped: Bool
  ) {
    let copies = [old, new].map { CourseProgress().applying([Self.attempt("x", lines: $0)]) }
    let expected: Set<[String]> = isDropped ? [new] : [old, new]
    for (here, there) in zip(copies, copies.reversed()) {
      #expect(Set(here.applying([.merge(there)]).drills.attempts.map(\.drill.record.lines)) == expected)
    }
  }
}
