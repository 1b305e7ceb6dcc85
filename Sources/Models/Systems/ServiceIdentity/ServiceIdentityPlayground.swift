import Engine
import Figures

extension ServiceIdentity: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(700), ["gateway home ana", "gateway account ben"])],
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
