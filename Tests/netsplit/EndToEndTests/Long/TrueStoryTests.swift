import TestSupport
import Testing

/// Runs whose stories could easily leave a harm unexplained, or say something that isn't so.
@Suite struct TrueStoryTests {
  private static let lateRetry = """
    raft; nodes n1 n2 n3; client west near n1 timeout 500ms tries 4 sticky
    client east near n1 timeout 500ms tries 4 sticky; set sessions off; set prevote on; set check_quorum on
    at 1s op west write k old; at 1011ms freeze n2; at 3s op east write k new; at 4s thaw n2
    at 4200ms op west read k; until 5s
    """

  @Test(arguments: [
    (
      "social-graph; set workload on; at 1s partition oslo rome bonn | rest; until 4s",
      #"Prebuilt timelines in each town 0 "#
    ),
    ("cdn; at 2s crash origin; until 9s", #"gave_up: (\d+) .* viewers gave up, \1 of them on an episode"#),
    (
      "replicated-kv; set workload on; set ack at_once; at 3s partition n2 user | rest; until 6s",
      #"Why: Only the leader can acknowledge.*Waiting for a majority.*From 3\.00 s on.*hadn't split"#
    ),
    (lateRetry, #"4\.\d\d s Why: n\d applied "k=old" again"#),
    (
      "primary-backup; set mode async; at 1s crash n1; at 2s op n2 promote; at 2500ms op n2 add x; "
        + "at 3s crash n2; at 4s restart n1; at 5s op user read; until 6s",
      #"Why:? (At [\d.]+ s: )?n1 had never heard of epoch 2"#
    ),
    (
      "kafka; at 1s link n1-n2 250ms; at 2s op producer send ana 7; until 4s",
      "acks=all, waits for every in-sync broker"
    ),
    (
      "kafka; set acks one; at 1490ms partition n1 producer | rest; "
        + "at 1500ms op producer send ana 3; until 2600ms",
      "1 acknowledged write went missing.*Waiting for the whole ISR would have prevented it"
    ),
    ("primary-backup; at 1s op n2 add x; until 2s", "was refused, and pointed to n1"),
    (
      "microservices; set workload on; at 1s isolate db1 recs1; until 3s",
      "tries first, and the same goes for recs1"
    ),
    (
      "crdt; set type or-set; at 900ms cut n1>ann; at 1s op ann remove hat; until 3s",
      #"1 request timed out\."#
    ),
    ("crdt; set type or-set; at 900ms cut n1>ann; at 1s op ann add hat; until 3s", "took effect anyway"),
  ])
  func `a story names each harm, and its real cause`(scenario: String, pattern: String) throws {
    let program = try Program()
    let file = try program.write("a.scenario", "system \(scenario.replacing("; ", with: "\n"))\n")
    let story = try program.run("run", file).output.split(whereSeparator: \.isWhitespace).joined(
      separator: " ")
    #expect(story.contains(try Regex(pattern)), "\(story)")
  }
}
