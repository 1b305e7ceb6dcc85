import Engine
import Figures

/// How a node sets its clock.
enum LamportClocksDecision: Reportable {
  case resume(at: Int)
  case receive(LamportClocks.Member.Message, from: NodeID, clock: (old: Int, new: Int), afterWipe: Bool)

  var telling: Telling? {
    switch self {
    case .resume(let time): return Telling("read its clock from disk, and carried on from \(time)")
    case .receive(let message, let sender, let clock, let afterWipe):
      let (old, new) = clock
      let change: Note =
        "got timestamp \(message.time) from \(sender), and moved its Lamport clock from \(old) to \(new)"
      if let name = message.names.receive { return Telling("\(change). That was event \(quoted([name]))") }
      return Telling(
        change, repeated: "got {} messages, and moved its clock past the timestamp of each",
        scope: afterWipe ? .always : .withoutTraffic)
    }
  }
}
