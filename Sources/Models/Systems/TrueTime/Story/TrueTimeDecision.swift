import Engine

/// What Spanner's nodes decide, as the trace and the story word it.
enum TrueTimeDecision: Reportable {
  // The app
  case findLeaders
  case noticeMisordering(first: TrueTime.Transaction, second: TrueTime.Transaction)

  // A region
  case lead(TrueTime.Shard)
  case raiseBallot(TrueTime.Shard)
  case stepDown(TrueTime.Shard, for: NodeID)
  case prepare(TrueTime.Transaction, at: Instant)
  case stamp(TrueTime.Transaction, at: Instant)
  case finishWait(TrueTime.Transaction, after: Duration)
  case commit(TrueTime.Transaction)
  case readEarly(request: Int)

  var note: Note? {
    switch self {
    case .noticeMisordering(let first, let second):
      "\(second) started after \(first) returned, but its timestamp isn't higher"
    case .lead(let shard): "becomes the leader of shard \(shard)"
    case .prepare(let transaction, let stamp):
      "locks y and prepares \(transaction) at \(TrueTime.stampText(stamp))"
    case .stamp(let transaction, let stamp): "gives \(transaction) the timestamp \(TrueTime.stampText(stamp))"
    case .commit(let transaction): "commits \(transaction)"
    case .findLeaders, .raiseBallot, .stepDown, .finishWait, .readEarly: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .findLeaders:
      Telling(
        "was still waiting for a commit, and asked the regions who the leaders were",
        repeated: "was still waiting for a commit, and asked the regions who the leaders were {} times",
        isDetail: true)
    case .lead(let shard):
      Telling(
        "had heard from no leader of shard \(shard), and took over with a majority's support",
        repeated: "took over shard \(shard) {} times, after hearing from no leader")
    case .raiseBallot(let shard):
      Telling(
        "got no majority to lead shard \(shard), and raised its ballot to try again",
        repeated: "got no majority to lead shard \(shard), and raised its ballot {} times")
    case .stepDown(let shard, let rival):
      Telling(
        "stopped leading shard \(shard), after hearing of \(rival)'s higher ballot",
        repeated: "stopped leading shard \(shard) {} times, after hearing of a higher ballot")
    case .prepare(let transaction, _):
      Telling(
        "locked row y, and prepared \(transaction)", repeated: "locked row y, and prepared {} transfers",
        scope: .withoutTraffic)
    case .stamp(let transaction, let stamp):
      Telling(
        "gave \(transaction) the timestamp \(TrueTime.stampText(stamp))",
        repeated: "timestamped {} transactions", scope: .withoutTraffic)
    case .finishWait(let transaction, let length):
      Telling(
        "waited \(length), until TrueTime said that \(transaction)'s timestamp had passed",
        repeated: "waited {} times for a timestamp to pass", scope: .withoutTraffic)
    case .readEarly(let number):
      Telling(
        "answered the read at once, without making sure that its replicas were up to date",
        scope: .request(number))
    case .noticeMisordering, .commit: nil
    }
  }
}
