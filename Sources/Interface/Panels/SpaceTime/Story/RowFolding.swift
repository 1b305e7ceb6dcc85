import Engine
import Figures

/// Gives one row of a `StoryDiagram` to several messages: a run of retries, a broadcast, or its answers.
struct RowFolding {
  typealias Row = StoryDiagram.Row
  typealias Arrow = StoryDiagram.Arrow

  /// A fan-out to this many nodes is about its shape, and not about what each message says.
  private static let minWideFan = 6

  /// Whether all the messages are for one request. Then any repeat is a retry, even if it arrived.
  let isOneRequest: Bool

  func folded(_ rows: [Row]) -> [Row] { mergingFans(in: joiningAttempts(in: foldingRepeats(in: rows))) }

  /// Returns the messages of one kind that a node sent to many others, or got from them.
  static func wideFans(among transits: [Transit]) -> Set<MessageName> {
    let names = transits.map(\.name)
    let wide = names.filter { name in
      let alike = names.filter { $0.kind == name.kind }
      let receivers = Set(alike.filter { $0.from == name.from }.map(\.to))
      let senders = Set(alike.filter { $0.to == name.to }.map(\.from))
      return max(receivers.count, senders.count) >= minWideFan
    }
    return Set(wide)
  }

  /// Returns the nodes that appear only among the many ends of wide fan-outs, and so can share a lane.
  static func bundle(in rows: [Row]) -> [NodeID] {
    var leaves: [NodeID] = []
    var others = Set(rows.compactMap(\.line).flatMap(\.markedNodes))
    for arrow in rows.compactMap(\.arrow) {
      for ends in [arrow.links.map(\.from).uniqued(), arrow.links.map(\.to).uniqued()] {
        if ends.count >= minWideFan { leaves += ends } else { others.formUnion(ends) }
      }
    }
    let bundle = leaves.uniqued().filter { !others.contains($0) }
    return bundle.count >= minWideFan ? bundle : []
  }

  /// Counts the messages that met the same fate on the same link, between one line or attempt and the next.
  private func foldingRepeats(in rows: [Row]) -> [Row] {
    var folded: [Row] = []
    var start = 0
    for row in rows {
      if row.arrow == nil || isOneRequest && row.arrow?.attempts.isEmpty == false { start = folded.count }
      guard let arrow = row.arrow, isOneRequest || arrow.outcome == .lost,
        let index = folded[start...].firstIndex(where: { $0.arrow.map(arrow.isRepeat(of:)) == true }),
        var first = folded[index].arrow
      else {
        folded.append(row)
        continue
      }
      first.repeats = ((first.repeats?.count ?? 1) + 1, row.time)
      if !first.isAlike(arrow) {
        first.remark = nil
        first.attempts = []
      }
      folded[index].content = .arrow(first)
    }
    return folded
  }

  /// Joins a client's attempts that met the same fate, with nothing between them.
  private func joiningAttempts(in rows: [Row]) -> [Row] {
    var joined: [Row] = []
    for row in rows {
      guard isOneRequest, let arrow = row.arrow, var run = joined.last?.arrow,
        let previous = run.attempts.last, arrow.attempts == [previous + 1], run.outcome == arrow.outcome,
        run.fate == arrow.fate, run.repeats == nil, arrow.repeats == nil
      else {
        joined.append(row)
        continue
      }
      run.links += arrow.links
      run.attempts += arrow.attempts
      run.lastAttemptTime = row.time
      run.remark = nil
      joined[joined.count - 1].content = .arrow(run)
    }
    return joined
  }

  /// A message moves up only past those that say the same thing, or ended at the same instant, so the order
  /// stays true.
  private func mergingFans(in rows: [Row]) -> [Row] {
    var merged: [Row] = []
    for row in rows {
      let neighbors = merged.indices.reversed().prefix { index in
        merged[index].arrow.map { $0.caption == row.arrow?.caption || merged[index].time == row.time }
          ?? false
      }
      let match = neighbors.prefix(isOneRequest ? .max : 1).first { index in
        row.time - merged[index].time < .milliseconds(50)
          && merged[index].arrow.flatMap { row.arrow?.extends($0) } == true
      }
      guard let arrow = row.arrow, let match, var fan = merged[match].arrow else {
        merged.append(row)
        continue
      }
      fan.links += arrow.links
      if let own = fan.repeats, let other = arrow.repeats { fan.repeats?.end = max(own.end, other.end) }
      merged[match].content = .arrow(fan)
    }
    return merged
  }
}

extension StoryDiagram.Arrow {
  fileprivate func isRepeat(of other: Self) -> Bool {
    links[0] == other.links[0] && caption == other.caption && fate == other.fate && outcome == other.outcome
      && (outcome != .received || remark == other.remark)
  }

  /// Returns whether this is one more message from a fan's sender, or to its receiver.
  fileprivate func extends(_ fan: Self) -> Bool {
    let link = links[0]
    guard isAlike(fan), repeats?.count == fan.repeats?.count, link.from != link.to else { return false }
    return fan.links.allSatisfy { $0.from == link.from && $0.to != link.to && $0.to != $0.from }
      || fan.links.allSatisfy { $0.to == link.to && $0.from != link.from && $0.to != $0.from }
  }
}
