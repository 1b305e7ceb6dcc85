import Engine
import Figures

/// What a replica makes of an update or a request.
enum CRDTDecision: Reportable {
  case merge(from: NodeID, old: Value, new: CRDT.State, afterSilence: Bool)
  case keepDespiteRemoval(String)
  case ignoreChange(to: String)

  var note: Note? {
    guard case .merge(_, let old, let new, _) = self else { return nil }
    return "merges: \(old) becomes \(new.value)"
  }

  var telling: Telling? {
    switch self {
    case .merge(let sender, _, let new, afterSilence: true):
      Telling(
        "heard again from \(sender), and then had \(new.contents)",
        repeated: "heard again {} times from a replica that had been silent", isDetail: true)
    case .merge(let sender, _, let new, afterSilence: false):
      Telling("merged an update from \(sender), and then had \(new.contents)", scope: .withoutTraffic)
    case .keepDespiteRemoval(let item):
      Telling(
        "kept \(quoted([item])) despite a removal, which hadn't seen every add",
        repeated: "kept an item {} times despite a removal, which hadn't seen every add")
    case .ignoreChange(let item):
      Telling(
        "ignored the change to \(quoted([item])), because an earlier one had a later timestamp",
        repeated: "ignored {} changes, because earlier ones had later timestamps")
    }
  }
}
