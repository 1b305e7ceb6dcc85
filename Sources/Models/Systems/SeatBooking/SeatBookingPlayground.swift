import Engine
import Figures

extension SeatBooking: Playable {
  private static let seatChoices = ["12A", "12B", "12C"]

  static let playground = Playground(
    slowdown: 10,
    workload: [
      .requests(
        every: .milliseconds(250), ["ana book 12B", "ben book 12C", "ana cancel 12B", "ben cancel 12C"])
    ],
    requests: [
      RequestPreset("b", "Book", "book {}", values: seatChoices),
      RequestPreset("e", "Cancel", "cancel {}", values: seatChoices, suggesting: .latest),
    ],
    featuredMoves: [.set, .hold, .crash],
    experiments: [
      Experiment(
        "Race for the last seat",
        watch: "Both servers see 12A free before either claims it, so it's sold twice.",
        steps: ["set mode check_then_write", "op ana book 12A", "op ben book 12A", "set workload off"]),
      Experiment(
        "Race with compare-and-set",
        watch: "dublin grants only the first claim, and turns the second one down.",
        steps: ["set mode compare_and_set", "op ana book 12A", "op ben book 12A", "set workload off"]),
      Experiment(
        "Crash dublin",
        watch: "No seat can be sold while the node that decides is down.",
        steps: ["crash dublin"]),
    ])
}
