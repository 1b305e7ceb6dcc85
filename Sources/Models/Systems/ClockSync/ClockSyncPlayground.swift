import Engine
import Figures

extension ClockSync: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["set poll 1s", "clock site +400ms"],
    workload: [.timer("poll")],
    keepsWorkload: true,
    requests: [
      RequestPreset(
        "l", "Take a lease", "lease {}s", values: ["2", "5", "10"], labeled: "Lease for {} seconds"
      ).sent(by: "site")
    ],
    featuredMoves: [.clock, .link, .set],
    experiments: [
      Experiment(
        "Make the network asymmetric",
        watch: "The site assumes equal delays, so its clock ends up 150 ms off.",
        steps: ["set samples 1", "link site>server 320ms", "link server>site 20ms"]),
      Experiment(
        "Lose the time server",
        watch: "With no corrections, the site's clock drifts further every second.",
        steps: ["crash server", "clock site drift 20000ppm"]),
      Experiment(
        "Jump the site's clock",
        watch: "The next poll finds the error and steps the clock backward.",
        steps: ["set samples 1", "clock site +2s"]),
    ])
}
