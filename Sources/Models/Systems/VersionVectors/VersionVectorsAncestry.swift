import Engine

extension VersionVectors {
  /// Remembers which writes each write replaced, even after the only replica that knew has been wiped.
  struct Ancestry: Witness {
    /// Each write's lineage, by call number.
    private(set) var lineages: [Int: Lineage] = [:]

    /// Whether a replica has lost an unsynced write and issued its dot again, which makes contexts ambiguous.
    private(set) var hasReusedDots = false

    /// The latest write to have each dot, and any earlier one that has been read since, by key.
    private var writes: [String: [(dot: Dot, callNumber: Int, replacesAllEarlier: Bool)]] = [:]

    /// The dots in `writes`, by key.
    private var dots: [String: Set<Dot>] = [:]

    /// The values that each replica last dropped, or turned away, because of their timestamps.
    private(set) var erasures = Erasures()

    /// What each replica had as of its last step.
    private var previous: [[Server.KeyState]] = []

    private mutating func noteLosers(in step: Step<Server>) {
      erasures.begin(step)
      if previous.isEmpty { previous = Array(repeating: [], count: step.nodeCount) }
      let old = previous[step.node.index]
      previous[step.node.index] = step.process.disk.keyStates
      guard step.process.settings.rule == .lamport else { return }
      let key: String
      var incoming: [Version] = []
      switch step.trigger {
      case .message(.replicate(let name, let versions), _): (key, incoming) = (name, versions)
      case .request(.write(let name, _, _), _), .request(.merge(let name, _, _), _): key = name
      default: return
      }
      let state = old.first { $0.key == key }
      let kept = step.process.disk.versions(of: key)
      let unseen = incoming.filter { state?.seenWrites.contains($0.clock.dot) != true }
      let losers = (unseen + (state?.versions ?? [])).filter { version in
        !kept.contains { version.isKnown(to: $0) }
      }
      guard !losers.isEmpty else { return }
      let victims = losers.map { loser in
        Erasures.Victim(
          copy: loser.copy(of: key), wasStored: !unseen.contains { $0.clock.dot == loser.clock.dot })
      }
      erasures.record(victims, on: step.node, at: step.time)
    }

    mutating func observe(_ step: Step<Server>) {
      noteLosers(in: step)
      guard case .request(let request, let call) = step.trigger else { return }
      let disk = step.process.disk
      if case .read(let key) = request, hasReusedDots {
        for version in disk.versions(of: key)
        where writes[key]?.last(where: { $0.callNumber == version.callNumber }) == nil {
          writes[key]?.append((version.clock.dot, version.callNumber, false))
        }
      }
      guard let write = disk.acceptedWrites.last, write.version.callNumber == call.number else { return }
      let clock = write.version.clock
      var earlier = writes.removeValue(forKey: write.key) ?? []
      var lineage = lineages[call.number] ?? Lineage(callNumber: call.number)
      if case .merge = request {
        for ancestors in write.replaced.compactMap({ lineages[$0] }) { lineage.formUnion(ancestors) }
      }
      var replacesAllEarlier = true
      // The newest parents usually include all the others.
      for parent in earlier.reversed() where !lineage.contains(parent.callNumber) {
        guard clock.context.contains(parent.dot), let ancestors = lineages[parent.callNumber] else {
          replacesAllEarlier = false
          continue
        }
        lineage.formUnion(ancestors)
        if parent.replacesAllEarlier { break }
      }
      lineages[call.number] = lineage
      let isNewDot = dots[write.key, default: []].insert(clock.dot).inserted
      if !isNewDot, let index = earlier.lastIndex(where: { $0.dot == clock.dot }) {
        if earlier.remove(at: index).callNumber != call.number { hasReusedDots = true }
      }
      earlier.append((clock.dot, call.number, replacesAllEarlier))
      writes[write.key] = earlier
    }
  }
}
