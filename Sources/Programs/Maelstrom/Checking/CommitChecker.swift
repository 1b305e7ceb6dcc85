/// Checks the committed offsets of `kafka`.
///
/// The protocol promises little here: a node may keep the latest commit or the highest, and may lag behind
/// the others. So we only require that offsets aren't made up, and that a client sees its own commits.
struct CommitChecker {
  private let lists: [Exchange]
  /// Every commit to each log that may have taken effect, in order.
  private var commits: [String: [(offset: Int, exchange: Exchange)]] = [:]

  init(_ exchanges: [Exchange]) {
    lists = exchanges.filter { $0.type == "list_committed_offsets" && $0.isAcknowledged }
    for exchange in exchanges where exchange.type == "commit_offsets" && !exchange.isRefused {
      for (key, offset) in exchange.request["offsets"]?.members ?? [] {
        commits[key, default: []].append((offset.int ?? 0, exchange))
      }
    }
  }

  func check(_ verdict: inout WorkloadVerdict) {
    for list in lists {
      for key in list.request["keys"]?.array?.compactMap(\.string) ?? [] { check(key, in: list, &verdict) }
    }
  }

  private func check(_ key: String, in list: Exchange, _ verdict: inout WorkloadVerdict) {
    // Many programs report 0 or -1 for a log with no commits, instead of leaving it out.
    let listed = max(0, list.reply["offsets"]?[key]?.int ?? 0)
    let earlier = (commits[key] ?? []).filter { !list.precedes($0.exchange) }
    let sources = earlier.filter { $0.offset == listed }
    guard listed == 0 || !sources.isEmpty else {
      return verdict.fail(
        "unexpected-commit", "\(list.node) listed offset \(listed) for log \(LogChecker.name(key)).",
        evidence: [list], mayBeStale: false,
        because: "No client had committed that offset. Store exactly what a client sends.")
    }
    let own = earlier.last { $0.exchange.client == list.client && $0.exchange.precedes(list) }
    guard let own, listed < own.offset, sources.allSatisfy({ $0.exchange.precedes(own.exchange) }) else {
      return
    }
    verdict.fail(
      "lost-commit", "\(list.node) forgot a committed offset of log \(LogChecker.name(key)).",
      evidence: [own.exchange, list],
      because: "The commit of offset \(own.offset) was acknowledged, and no later commit explains that "
        + "answer. A consumer that resumed from there would process messages again.")
  }
}
