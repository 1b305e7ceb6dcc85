import Engine
import Figures

extension Microservices: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.timer("visit")],
    featuredMoves: [.crash, .cut, .set],
    experiments: [
      Experiment(
        "Crash a service, with no safety net",
        watch: "Pages that call recs1 fail, although everything else is healthy.",
        steps: ["set retry off", "set fallback off", "crash recs1"]),
      Experiment(
        "Crash both recommenders",
        watch: "Pages fall back to the popular list, so the site stays up.",
        steps: ["crash recs1", "crash recs2"]),
      Experiment(
        "Cut one link",
        watch: "db1 is fine for web1 and dead for web2, which retries on db2.",
        steps: ["cut web2-db1"]),
    ])
}
