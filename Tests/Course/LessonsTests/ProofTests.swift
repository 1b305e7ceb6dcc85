import Engine
import Lessons
import Sampling
import TestSupport
import Testing

/// Plants one mistake at a time in valid lessons, and checks that the proof reports exactly that mistake.
@Suite struct ProofTests {
  /// A valid lesson with a deliberate mistake.
  struct Mutant: Sendable, CustomTestStringConvertible {
    let name: String
    let sample: SampleLesson
    /// Pairs of old and new text.
    let changes: [(String, String)]
    /// The prefix and suffix of each expected failure. In a prefix, "…" matches any label.
    let failures: [(String, String)]
    var testDescription: String { name }
  }

  private static let solution = """
    ```solution g1
    at 4s  partition n1 west | n2 n3 east
    at 5s  op west write cart book
    at 6s  op east write cart lamp

    """

  static let mutants: [Mutant] = [
    Mutant(
      name: "the wrong option is marked correct", sample: .numbers,
      changes: [
        ("- [ ] 1 2 3 4 5\n      why:", "- [x] 1 2 3 4 5\n      why:"),
        ("- [x] 1 3 2 4 5\n      why:", "- [ ] 1 3 2 4 5\n      why:"),
      ],
      failures: [
        ("predict p1, \"1 2 3 4 5\": marked right, but it is false", "n2.received) is [1, 3, 2, 4, 5]"),
        ("predict p1, \"1 3 2 4 5\": marked wrong, but it is true", "n2.received) is [1, 3, 2, 4, 5]"),
      ]),
    Mutant(
      name: "a truth condition is false", sample: .failover,
      changes: [("count(lost_acked) == 1 and any(", "count(lost_acked) == 2 and any(")],
      failures: [
        (
          "predict p1, \"…\": marked right, but it is false: "
            + "in_run(alone, count(lost_acked)) is 1", ""
        )
      ]),
    Mutant(
      name: "a goal holds at the start", sample: .numbers,
      changes: [(": n2.received == [1, 3, 2, 2, 5]", ": not (n2.received contains 1)")],
      failures: [("goal g1: is already reached at the start, before the learner acts", "")]),
    Mutant(
      name: "a goal needs no moves", sample: .numbers,
      changes: [(": n2.received == [1, 3, 2, 2, 5]", ": n2.received contains 5")],
      failures: [("goal g1, \"without a move\": ", "wins at 540ms")]),
    Mutant(
      name: "a goal holds in the run that the step inherits", sample: .greeting,
      changes: [
        ("reset: mine\n", ""),
        (
          "ever(any(a, b in messages where a.kind == replicate and b.kind == replicate and a.to != b.to))",
          "n2.down"
        ),
        (": did(node_view)\n", ": n2.down\n"),
      ],
      failures: [("goal g1: is already reached in the run before it", "")]),
    Mutant(
      name: "a goal about runs holds before its step", sample: .failover,
      changes: [
        ("in_run(majority, count(lost_acked) == 0)", "in_run(alone, count(lost_acked) > 0)"),
        (
          "in_run(majority, any(ops where status == timeout or status == refused))",
          "in_run(alone, count(lost_acked) == 1)"
        ),
      ],
      failures: [("goal g2: is already reached at the start", "in_run(alone, count(lost_acked)) is 1")]),
    Mutant(
      name: "the solution drops the wrong number", sample: .numbers,
      changes: [("at 410ms drop n1>n2 datagram#4", "at 510ms drop n1>n2 datagram#5")],
      failures: [
        (
          "goal g1, \"…\": does not hold after its solution, at 1s",
          "n2.received is [1, 3, 2, 2, 4]"
        )
      ]),
    Mutant(
      name: "the solution skips the node view", sample: .greeting,
      changes: [("at 1500ms node-view n3\n", "")],
      failures: [
        (
          "goal g1, \"…\": does not hold after its solution, at 4s",
          "did(node_view) is false"
        )
      ]),
    Mutant(
      name: "the step does not allow what the solution needs", sample: .numbers,
      changes: [("allow: hold release duplicate drop", "allow: hold release duplicate")],
      failures: [("goal g1: its solution uses drop n1>n2 datagram#4, which the step refuses", "")]),
    Mutant(
      name: "a command in the solution is refused", sample: .numbers,
      changes: [("at 360ms duplicate", "at 355ms release n1>n2 datagram#2\nat 360ms duplicate")],
      failures: [
        (
          "goal g1: at 355ms its solution uses release n1>n2 datagram#2, but n1>n2 datagram#2 is not held", ""
        )
      ]),
    Mutant(
      name: "a command in a run has no effect", sample: .numbers,
      changes: [("datagram#2\nuntil 1s", "datagram#2\nat 900ms drop n1>n2 datagram#1\nuntil 1s")],
      failures: [
        (
          "run late: at 900ms drop n1>n2 datagram#1 does nothing: ",
          "n1>n2 datagram#1 is no longer in flight: it arrived or was lost"
        )
      ]),
    Mutant(
      name: "a watch never fires", sample: .numbers,
      changes: [("contains 3 and not", "contains 9 and not")],
      failures: [("watch, \"overtaken\": never fires in a run of its step", "")]),
    Mutant(
      name: "a contrast's command is refused", sample: .numbers,
      changes: [("with link n1>n2 100ms jitter 90ms loss 20% dup 20%", "with restart n1")],
      failures: [
        ("contrast rough: n1 is up: only a crashed node can be restarted", ""),
        ("goal g2, \"…\": does not hold in the runs of the lesson", "is nil"),
      ]),
    Mutant(
      name: "a contrast changes nothing", sample: .failover,
      changes: [("as majority with set rule majority", "as majority with set rule alone")],
      failures: [
        ("predict p2, \"…\": marked wrong, but it is true", "status == ok)) is true"),
        ("predict p2, \"…\": marked right, but it is false", "status == timeout)) is false"),
        ("watch, \"an election\": never fires in a run of its step", ""),
        ("watch, \"west times out\": never fires in a run of its step", ""),
        ("goal g2, \"…\": does not hold", "count(lost_acked)) is 1"),
        ("goal g2, \"…\": does not hold", "is false"),
      ]),
    Mutant(
      name: "a solution takes longer than the lesson", sample: .failover,
      changes: [
        ("minutes: 12", "minutes: 1"),
        (
          solution + "at 9s  heal\nuntil 12s", solution + "at 70s heal\nuntil 80s"
        ),
      ],
      failures: [("goal g1: its solution takes 70s, but the lesson says minutes: 1", "")]),
    Mutant(
      name: "a second goal is reached by doing nothing", sample: .numbers,
      changes: [("n2.received == [1, 2, 3, 2, 3, 4, 5]", "no(messages)")],
      failures: [("goal tcp: is already reached at the start", "")]),
  ]

  @Test(.long, arguments: mutants)
  func `a planted mistake is the only failure`(_ mutant: Mutant) throws {
    var text = try mutant.sample.text()
    for (old, new) in mutant.changes {
      try #require(text.ranges(of: old).count == 1, "\(old)")
      text = text.replacing(old, with: new)
    }
    let (parsed, problems) = parseLesson(text)
    let lesson = try #require(parsed, "\(problems)")
    let failures = Proof.findings(for: lesson, seeds: 0..<2).filter { !$0.holds }
    #expect(failures.count == mutant.failures.count, "\(failures.map(\.text))")
    for (finding, (prefix, suffix)) in zip(failures, mutant.failures) {
      var maskedText = finding.text
      if prefix.contains("…"), let start = maskedText.firstRange(of: ", \""),
        let end = maskedText.firstRange(of: "\": ")
      {
        maskedText.replaceSubrange(start.upperBound..<end.lowerBound, with: "…")
      }
      #expect(maskedText.hasPrefix(prefix), "\(finding.text)")
      #expect(finding.text.hasSuffix(suffix), "\(finding.text)")
    }
  }

  @Test func `a failure is reported with its line number`() throws {
    let text = try SampleLesson.numbers.text().replacing("datagram#4\nuntil 1s", with: "datagram#3\nuntil 1s")
    let lesson = try #require(parseLesson(text).lesson)
    let line = lineNumber(containing: ": n2.received == [1, 3, 2, 2, 5]", in: text)
    #expect(Proof.findings(for: lesson, seeds: 0..<2).filter { !$0.holds }.map(\.line).contains(line))
  }

  @Test(.long)
  func `a proof that exceeds its event budget stops and names the step`() throws {
    let text = try SampleLesson.failover.text().replacing(
      "until 12s\n```\n```watch", with: "until 1d\n```\n```watch")
    let lesson = try #require(parseLesson(text).lesson)
    let failures = Proof.findings(for: lesson, eventLimit: 20_000, seeds: 0..<2).filter { !$0.holds }
    #expect(
      failures.map(\.text) == [
        "step see: its runs have too many events to prove; end them earlier or lighten the workload"
      ])
  }

  /// The same limit applies during play, so that a lesson can't hang the program.
  @Test(.long)
  func `a run that exceeds the event limit also stops during play`() throws {
    let text = try SampleLesson.failover.text().replacing(
      "until 12s\n```\n```watch", with: "until 1d\n```\n```watch"
    ).replacing("set heartbeat 200ms", with: "set heartbeat 10ms")
    let lesson = try #require(parseLesson(text).lesson)
    var session = LessonRun.makeSession(for: lesson)
    var run = LessonRun(lesson, maxEvents: 20_000)
    run.open(step: "see", in: &session)
    #expect(run.nextPage(in: &session) == run.eventLimitMessage && run.taskState == .done)
    #expect((20_000..<20_100).contains(session.world.eventCount))
    #expect(session.now < Instant(microseconds: 43_200_000_000))
  }

  @Test(.long)
  func `proofs are deterministic`() throws {
    let lesson = try SampleLesson.failover.lesson()
    #expect(Proof.findings(for: lesson, seeds: 0..<2) == Proof.findings(for: lesson, seeds: 0..<2))
  }

  @Test func `a solution can use view commands, but not undo`() throws {
    let text = try SampleLesson.greeting.text()

    func problems(_ line: String) -> [String] {
      parseLesson(text.replacing("at 1500ms node-view n3", with: line)).problems.map(
        \.message)
    }
    #expect(problems("1500ms node-view n2") == [])
    #expect(problems("at 1500ms step") == [])
    #expect(problems("at 1500ms select n1") == [])
    #expect(
      problems("at 1500ms node-view n9")
        == ["expected a node (n1, n2, n3), found \"n9\"; did you mean \"n1\"?"])
    #expect(problems("at 1500ms step back twice") == ["expected the end of the line, found \"twice\""])
    #expect(problems("at 1500ms undo").count == 1)
    #expect(problems("node-view n3").first?.hasPrefix("expected a time such as 4s") == true)
  }
}
