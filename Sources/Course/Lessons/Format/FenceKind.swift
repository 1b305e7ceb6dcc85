/// A kind of fenced block in the lesson format. `lessons/manual/lesson.md` explains each one.
package struct FenceKind: Sendable {
  package let name: String
  /// The info string that follows the opening backticks, such as `run NAME`.
  package let synopsis: String
  /// Example lines for the body.
  package let exampleLines: [String]

  private init(_ name: String, _ synopsis: String, _ exampleLines: [String]) {
    self.name = name
    self.synopsis = synopsis
    self.exampleLines = exampleLines
  }

  package static let all = [
    FenceKind(
      "scenario", "scenario",
      ["system heartbeat-failover", "seed 21", "nodes n1 n2 n3", "client west near n1"]),
    FenceKind(
      "show", "show",
      [
        "picture: overview log-first", "panel: history", "panel: bars nodes epoch", "stamps: vector",
        "pair: n1 3, n2 5", "judge: learner",
      ]),
    FenceKind(
      "scene", "scene",
      [
        "set rule majority", "at 1s crash n1", "until 3s", "from RUN at LABEL", "from RUN when CONDITION",
        "play from 1s", "point at n1 \"A few words\"",
      ]),
    FenceKind("headlines", "headlines", ["p99 latency", "throughput"]),
    FenceKind("visible", "visible", ["in transit", "leader | leads"]),
    FenceKind("run", "run NAME", ["at 4s partition n1 | n2 n3", "until 12s"]),
    FenceKind(
      "predict", "predict ID",
      [
        "What will happen?", "- [x] This.", "      why: Why it's right.", "      truth: condition",
        "- [ ] That.",
        "      why: Why it's wrong, and what makes it tempting.",
      ]),
    FenceKind(
      "do", "do",
      [
        "allow: crash op set", "forbid: restart", "offer: r op west read cart -> \"Read the cart\"",
        "settings: rule heartbeat", "values: heartbeat 100ms 1s", "moves: 2", "turns: sends heartbeat",
        "wait: 5s", "reset: NAME", "with: set rule majority",
        "workload: every 1s until 1m op west read cart", "given: west reads every second.",
        "story: hidden", "start: at 3s playing",
      ]),
    FenceKind(
      "goal", "goal ID",
      [
        "label: condition", "lost: condition -> \"why\"", "win: \"what you did\"",
        "impossible under: set rule majority", "graded: no",
      ]),
    FenceKind("watch", "watch", ["label: condition -> pause \"sentence\" [at TARGET \"callout\"]"]),
    FenceKind("hint", "hint", ["when: tries >= 2 or idle >= 90s", "1. A nudge.", "2. The idea."]),
    FenceKind("contrast", "contrast", ["replay RUN as NAME with set rule majority"]),
    FenceKind("quiz", "quiz ID", ["as predict", "variant: 4 = 6, 2 = 3", "review: no"]),
    FenceKind(
      "attack", "attack",
      ["need: A requirement", "at 1s crash n1", "lost: condition -> \"what happened\"", "until 5s"]),
    FenceKind("solution", "solution ID", ["at 4s partition n1 | n2 n3", "until 12s"]),
  ]

  package static let names = all.map(\.name)
}
