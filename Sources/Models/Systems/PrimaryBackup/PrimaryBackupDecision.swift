import Engine
import Figures

/// What the primary and the backup decide, as the trace and the story word it.
enum PrimaryBackupDecision: Reportable {
  case takeOver(epoch: Int, writeCount: Int)
  case follow(NodeID, epoch: Int, erased: [String])
  case pair(with: NodeID)
  case acknowledgeAlone(String, CallID)

  var note: Note? {
    switch self {
    case .takeOver(_, let writeCount): "takes over as primary (writes in its log: \(writeCount))"
    case .follow(let peer, _, let erased):
      "becomes \(peer)'s backup\(erased.isEmpty ? "" : " and discards \(erased.count) of its writes")"
    case .pair: "pairs with the backup again: it has caught up"
    case .acknowledgeAlone: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .takeOver(let epoch, _):
      return Telling(
        "took over as primary in epoch \(epoch), and began to serve without a backup",
        repeated: "took over as primary {} times")
    case .follow(let peer, let epoch, let erased):
      let erasure = erased.isEmpty ? "" : ", which erased \(quoted(erased))"
      return Telling(
        "heard that \(peer) was primary in epoch \(epoch), and switched to its log\(erasure)",
        repeated: "switched to the log of a newer primary {} times")
    case .pair(let peer):
      return Telling(
        "saw that \(peer) had caught up, and made it the backup again",
        repeated: "saw its backup catch up {} times")
    case .acknowledgeAlone(let value, let call):
      let write = quoted([value])
      return Telling(
        "acknowledged \(write) before sending it to the backup, because replication was asynchronous",
        scope: .breach(request: call.number)
      ).skipping("mode")
    }
  }
}
