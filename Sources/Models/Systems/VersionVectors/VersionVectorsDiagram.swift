import Engine
import Figures

extension VersionVectors: Illustrated {
  /// The most siblings of one key that get a column.
  private static let maxSiblings = 4

  /// How many of each replica's latest writes are drawn.
  private static let recentWriteCount = 8

  static func diagram(of run: Simulation<VersionVectors>) -> Diagram {
    let rule = run.system.rule
    let recent = RecentRequests(run)
    let disks = run.replicas.map { $0.disk ?? Server.Disk() }
    let keys = Set(recent.operations.compactMap(\.key)).sorted()
    // What each key will hold once the replicas have exchanged everything.
    let outcomes = keys.map { key in
      Version.survivors(of: disks.flatMap { $0.versions(of: key) }, under: rule)
    }
    let slotCounts = keys.map { key in
      min(maxSiblings, max(1, disks.map { $0.versions(of: key).count }.max() ?? 0))
    }
    let holdings = disks.map {
      $0.keyStates.flatMap { state in state.versions.map { $0.copy(of: state.key) } }
    }
    let chips = WriteChips(run, holdings: holdings)
    let rows = disks.enumerated().map { index, disk in
      let cells = keys.indices.flatMap { column -> [ReplicaTable.Cell?] in
        let versions = disk.versions(of: keys[column])
        return (0..<slotCounts[column]).map { slot in
          guard slot < versions.count else { return nil }
          return cell(for: versions[slot], outcome: outcomes[column], chips: chips, in: run)
        }
      }
      let victim = run.witness(Ancestry.self).erasures.recent(on: NodeID(index), in: run)
      let erased = victim.map { Caption(erased: chips.chip(for: $0.copy), wasStored: $0.wasStored) }
      let lag = remark(keys.map(disk.versions), outcomes)
      return ReplicaTable.Row(
        Card(NodeID(index), ["replica"]), cells: cells, remark: erased?.followed(byLag: lag) ?? lag)
    }
    let names = zip(keys, slotCounts).flatMap { key, count in
      Array(repeating: Caption(key), count: count)
    }
    let focusKey = keys.firstIndex { $0 == recent.operations.last { $0.key != nil }?.key } ?? 0
    var table = ReplicaTable(
      title(of: run),
      columns: .named(names.isEmpty ? ["value"] : names, focus: slotCounts.prefix(focusKey).reduce(0, +)),
      rows: rows)
    table.namesLinks = false
    let conflicts = outcomes.filter { $0.count > 1 }
    table.remark = explanation(of: conflicts.first, rule: rule, roster: run.roster)
    let lost = run.lostWrites
    let writes = disks.flatMap { $0.acceptedWrites.suffix(recentWriteCount) }
    if !keys.isEmpty {
      table.versionTree = tree(of: keys[focusKey], on: disks, lost: lost, rule: rule, chips: chips)
    }
    let conflictHeadline = Headline(
      count: conflicts.count, "key", "in conflict",
      state: conflicts.isEmpty ? .normal : .waiting)
    let loss = qualified(recent.lostWritesHeadline(lost), keys: keys, in: run)
    return Diagram(
      headlines: rule == .vectors ? [conflictHeadline, loss] : [loss],
      // More than three boxes would be too narrow for their vectors.
      ReplicaRows([table], clients: recent.clients(lost: lost, chips: chips), prefersBoxes: disks.count <= 3),
      ruler(
        of: writes.map(\.version), siblings: conflicts.flatMap { $0 }, lost: lost, span: recent.timeSpan,
        in: run),
      messages: captions(chips: chips, disks: disks, roster: run.roster))
  }

  private static func title(of run: Simulation<Self>) -> Caption {
    guard run.system.rule == .vectors else { return Caption("Lamport timestamps", or: "Lamport") }
    let names = run.roster.nodes.joined(separator: ", ")
    return Caption("Version vectors [writes at \(names)]", or: "Version vectors", "Vectors")
  }

  /// Returns captions in which an update is the chip of its latest write.
  private static func captions(chips: WriteChips, disks: [Server.Disk], roster: Roster) -> MessageCaptions {
    let states = disks.map(\.keyStates)
    return chips.adding(
      to: .namingReceivers(in: roster) { _ in nil },
      cargo: { view in
        guard case .replicate(let key, let versions)? = message(in: view),
          let version = versions.max(by: { $0.callNumber < $1.callNumber })
        else { return nil }
        let seen = states[view.name.to.index].first { $0.key == key }?.seenWrites
        return Cargo(
          chips.chip(for: version.copy(of: key)), operation: version.callNumber,
          isAwaited: seen?.contains(version.clock.dot) != true)
      })
  }

  /// Keeps a count of lost writes from reassuring anyone if it's unreliable, or about to go up.
  private static func qualified(_ loss: Headline, keys: [String], in run: Simulation<Self>) -> Headline {
    if run.witness(Ancestry.self).hasReusedDots { return loss.unknown("a replica reused its dots") }
    guard run.system.rule == .lamport, loss.number == 0 else { return loss }
    let hasConflict = keys.contains { key in
      run.replicas.flatMap { $0.disk?.versions(of: key) ?? [] }.withoutSuperseded.count > 1
    }
    // A write that's queued at a frozen replica won't have seen the ones that were made in the meantime.
    let hasQueuedWrite = run.latestOperations.contains {
      $0.effect == .write && !$0.isAcknowledged && run.condition(of: $0.node) == .frozen
    }
    guard hasConflict || hasQueuedWrite else { return loss }
    var warning = loss
    warning.detail = "some are at risk"
    warning.state = .waiting
    return warning
  }

  /// Draws how a key's current versions are related, along with any that a timestamp has discarded.
  private static func tree(
    of key: String, on disks: [Server.Disk], lost: [Operation], rule: Rule, chips: WriteChips
  )
    -> [Caption]
  {
    let current = disks.flatMap { $0.versions(of: key) }.withoutSuperseded
    let recent = disks.flatMap { $0.acceptedWrites.suffix(recentWriteCount) }.filter { $0.key == key }
      .map(\.version)
    func isLost(_ version: Version) -> Bool { lost.contains { $0.number == version.callNumber } }
    let leaves = (current + recent.filter(isLost).withoutSuperseded).sorted { $0.callNumber < $1.callNumber }
    return VersionTree(leaves, after: recent).rows { version in
      let chip = chips.chip(for: version.copy(of: key))
      return version.caption(as: isLost(version) ? chip.with(.erased) : chip, under: rule)
    }
  }

  /// Returns a space-time diagram of the recent writes, and of the updates that spread them.
  private static func ruler(
    of versions: [Version], siblings: [Version], lost: [Operation], span: Duration,
    in run: Simulation<VersionVectors>
  ) -> TimeRuler {
    let lanes = run.replicas.map { replica in
      var lane = TimeRuler.Lane(Card(replica.id))
      lane.marks = versions.filter { $0.clock.dot.node == replica.id }.map { version in
        let isLost = lost.contains { $0.number == version.callNumber }
        let state: State = if isLost { .bad } else if siblings.contains(version) { .waiting } else { .normal }
        let text = version.description(under: run.system.rule) + (isLost ? " lost" : "")
        return TimeRuler.Mark(
          .write, at: run.operation(version.callNumber).invoked,
          Caption(text, or: version.value, state: state),
          state: state)
      }
      return lane
    }
    var ruler = TimeRuler(accompanying: run, length: span, lanes: lanes)
    ruler.arrows = run.transits(since: ruler.windows[0].lowerBound, inLast: 240).filter { transit in
      if case .replicate = run.content(of: transit)?.message { true } else { false }
    }.map { TimeRuler.Arrow($0) }
    return ruler
  }

  private static func cell(
    for version: Version, outcome: [Version], chips: WriteChips, in run: Simulation<VersionVectors>
  )
    -> ReplicaTable.Cell
  {
    let chip = chips.chip(version.value, ofWrite: version.callNumber)
    let caption = version.caption(as: chip, under: run.system.rule)
    let isCurrent = outcome.contains(version)
    let writer = run.roster.name(run.operation(version.callNumber).client)
    return ReplicaTable.Cell(
      // The vector goes only after the key's name has.
      caption.preferring(caption.text).spoken(as: caption.spokenText),
      note: isCurrent ? "by \(writer)" : "outdated", isSettled: isCurrent)
  }

  /// Says what a replica is missing, or else that it holds siblings. Both arrays are indexed by key.
  private static func remark(_ held: [[Version]], _ outcomes: [[Version]]) -> Caption? {
    if let missing = zip(held, outcomes).flatMap({ own, all in all.filter { !own.contains($0) } }).first {
      // The same value can be written twice, and only the version tells the two apart.
      let isRepeat = held.joined().contains { $0.value == missing.value }
      let words = isRepeat ? "lacks a version of \(missing.value)" : "doesn't have \(missing.value)"
      // One side of a conflict isn't older than the other.
      let isStale = zip(held, outcomes).contains { own, all in
        !all.isEmpty && !own.contains(where: all.contains)
      }
      return isStale ? Caption("stale", state: .waiting).spoken(as: words) : .unwritten(words)
    }
    guard let siblings = held.first(where: { $0.count > 1 }) else { return nil }
    return Caption("siblings", state: .waiting).spoken(as: "conflict: \(siblings.count) siblings")
  }

  private static func explanation(of conflict: [Version]?, rule: Rule, roster: Roster) -> Caption {
    if let conflict {
      if conflict[0].clock.dot == conflict[1].clock.dot {
        return Caption("Two writes got the same number, so both are kept", or: "Same number", state: .waiting)
      }
      let vectors = "\(conflict[0].clock) and \(conflict[1].clock)"
      return Caption(
        "\(vectors) are concurrent: neither vector dominates", or: "Concurrent writes", state: .waiting)
    }
    let names = roster.nodes.joined(separator: " ")
    return .unwritten(
      rule == .vectors
        ? "A version vector counts the writes at each replica: [\(names)]"
        : "The highest Lamport timestamp wins, even over an unseen write")
  }
}

extension VersionVectors.Version {
  func copy(of key: String) -> WriteChips.Copy { WriteChips.Copy(key: key, value: value, write: callNumber) }

  /// Returns the version's chip, followed by its vector or its timestamp in gray.
  fileprivate func caption(as chip: Chip, under rule: VersionVectors.Rule) -> Caption {
    let words = description(under: rule)
    return Caption(shortening: [[chip]], state: .muted).preferring(chip.text + words.dropFirst(value.count))
      .spoken(as: words)
  }
}
