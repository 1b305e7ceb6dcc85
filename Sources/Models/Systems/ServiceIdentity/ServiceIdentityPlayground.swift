import Engine
import Figures

extension ServiceIdentity: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(700), ["gateway home ana", "gateway account ben"])],
    requests: [
      RequestPreset(
        "r", "Open a page",
        choices: [
          "Open ana's home page": "home ana", "Open ana's account page": "account ana",
          "Open ben's home page": "home ben", "Open ben's account page": "account ben",
        ]
      ).sent(by: "gateway"),
      RequestPreset(
        "t", "Steal",
        choices: [
          "Ask billing for ana's card": "ask billing card ana",
          "Ask billing for ben's card": "ask billing card ben",
          "Ask profile for ana's card": "ask profile card ana",
          "Ask profile for ben's card": "ask profile card ben",
          "Ask profile for ana's movies": "ask profile movies ana",
          "Ask profile for ben's movies": "ask profile movies ben",
        ]
      ).sent(by: "recs"),
    ],
    featuredMoves: [.set, .clock, .crash],
    experiments: [
      Experiment(
        "Trust the internal network",
        watch: "The intruder in recs asks billing for a card, and simply gets it.",
        steps: ["set check nothing", "op recs ask billing card ben"]),
      Experiment(
        "Check only who's calling",
        watch: "billing trusts profile, so the intruder gets profile to ask for it.",
        steps: ["set check caller", "op recs ask profile card ben"]),
      Experiment(
        "Require scoped tokens",
        watch: "The intruder has no token for cards, so the request is denied.",
        steps: ["set check scoped", "op recs ask profile card ana"]),
    ])
}
