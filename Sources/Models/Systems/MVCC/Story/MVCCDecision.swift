import Engine
import Figures

/// What the database decides, as the story words it.
enum MVCCDecision: Reportable {
  case startOver
  case rollBack([String])
  case abort(MVCC.Sessions.Session, in: MVCC.Sessions, during: CallID)

  var telling: Telling? {
    switch self {
    case .startOver: return Telling("found its disk empty, and started over with the initial rows")
    case .rollBack(let names):
      return Telling("rolled back \(listed(names)), which hadn't committed before the crash")
    case .abort(let session, let sessions, let call):
      guard let transaction = sessions.transaction(of: session), let reason = transaction.abortReason else {
        return nil
      }
      return Telling(
        "aborted \(session.name)\(sessions.cause(of: transaction))",
        repeated: "aborted {} transactions because of \(reason.text)", scope: .request(call.number))
    }
  }
}

extension MVCC.Sessions {
  fileprivate func cause(of transaction: MVCCDatabase.Transaction) -> String {
    // A conflict that was denied comes first.
    guard let conflict = transaction.conflicts.first else { return "" }
    let rival = owners[conflict.from]
    let row = quoted([conflict.key])
    switch transaction.abortReason {
    case .deadlock:
      return " to break a deadlock: it needed \(row), but \(rival) held that lock, and was waiting too"
    case .concurrentUpdate: return ", because \(rival) had changed \(row) since its snapshot was taken"
    default:
      let misses = transaction.conflicts.filter { $0.kind == .readWrite }.map {
        "\(owners[$0.from]) had missed \(owners[$0.to])'s write to \(quoted([$0.key]))"
      }
      return " to rule out an anomaly, because \(listed(misses.uniqued()))"
    }
  }
}
