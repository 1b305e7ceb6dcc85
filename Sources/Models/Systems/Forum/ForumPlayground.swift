import Engine
import Figures

extension Forum: Playable {
  static let playground = Playground(
    slowdown: 3,
    workload: [
      .requests(
        every: .milliseconds(400),
        [
          "alice write question q$n", "alice read question", "bob read question", "bob write answer a$n",
          "carol read answer", "carol read question",
        ])
    ],
    requests: [
      RequestPreset(
        "w", "Ask", "write question {}", values: ["lunch", "dinner", "snack", "party"],
        labeled: "Ask about {}", suggesting: .fresh),
      RequestPreset(
        "e", "Answer", "write answer {}", values: ["pizza", "sushi", "tacos", "curry"], suggesting: .fresh),
      RequestPreset(
        "r", "Read", "read {}", values: ["question", "answer"], labeled: "Read the {}", suggesting: .latest),
    ],
    featuredMoves: [.cut, .crash, .set],
    experiments: [
      Experiment(
        "Move alice to a lagging replica",
        watch: "alice fails over to eu just after posting, and misses her own post.",
        needsNewRun: true,
        steps: [
          "set workload off", "op alice write post hello", "wait 20ms", "crash us", "op alice read post",
        ]),
      Experiment(
        "Let answers overtake their questions",
        watch: "asia gets bob's answers from eu, but not the questions from us.",
        steps: ["set delivery fifo", "cut us-asia"]),
      Experiment(
        "Cut a link with causal delivery",
        watch: "asia holds back each answer, because it doesn't have the question.",
        steps: ["set delivery causal", "cut us-asia"]),
    ])
}
