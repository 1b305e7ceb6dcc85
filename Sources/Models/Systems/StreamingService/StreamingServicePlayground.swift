import Engine
import Figures

extension StreamingService: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.timer("viewer")],
    featuredMoves: [.crash, .set, .slow],
    experiments: [
      .init(
        "Expose a hidden dependency",
        watch: "The fallback needs profile too, so movies stop starting.",
        steps: ["set fallback remote", "crash profile"]),
      .init(
        "Let the monkey loose",
        watch: "The monkey takes down each service in turn. Do movies still start?",
        steps: ["set target random"]),
      .init(
        "Crash an edge server",
        watch: "Calls to edge1 time out, and playback fails over to edge2.",
        steps: ["crash edge1"]),
    ])
}
