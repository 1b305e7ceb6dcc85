import Engine
import Figures

extension ClockSync: Playable {
  static let playground = Playground(
    slowdown: 2,
    // NTP's own values would ignore a slower link for eight polls, and then take minutes to slew.
    setup: ["set poll 1s", "set samples 1", "set step_above 50ms", "clock site +400ms"],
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
        steps: ["link site>server 320ms", "link server>site 20ms"]),
      Experiment(
        "Lose the time server",
        watch: "With no corrections, the site's clock drifts further every second.",
        steps: ["crash server", "clock site drift 20000ppm"]),
      Experiment(
        "Jump the site's clock",
        watch: "The next poll finds the error and steps the clock backward.",
        steps: ["clock site +2s"]),
    ])
}
