import Engine

/// What the aggregator decides about a search, as the trace and the story word it.
enum ScatterGatherDecision: Reportable {
  case hedge(search: Int, shard: Int, to: NodeID)
  case stopWaiting(ScatterGather.SearchResults)

  var note: Note? {
    guard case .stopWaiting(let results) = self else { return nil }
    return "times out on \(results.missingShards.count) of \(results.shardCount) shards"
  }

  var telling: Telling? {
    switch self {
    case .hedge(let search, let shard, let server):
      return Telling(
        "had no answer for shard \(shard) yet, so it sent a hedged request to \(server)",
        repeated: "sent {} hedged requests, for shards that hadn't answered yet", scope: .request(search))
    case .stopWaiting(let results):
      let missing = counted(results.missingShards.count, "shard")
      return Telling(
        "reached its deadline as the aggregator, and went on without \(missing)",
        scope: .request(results.search.number))
    }
  }
}
