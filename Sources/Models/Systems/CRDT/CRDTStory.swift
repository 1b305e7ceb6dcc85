import Engine
import Figures

extension CRDT: Narrated {
  static let indicators: [Indicator<Self>] = [
    .time(
      "stale for", while: { !$0.gaps().isEmpty || $0.isPlainCounterBehind },
      sentence: { cost, run in
        "At least one replica was over \(abbreviated(run.normalLag)) out of date \(cost.forHowLong)."
      }),
    .failedRequests { changes, run in
      let disks = run.currentDisks
      // Removing an item that isn't there, or liking beside a cart, changes nothing that anyone can see.
      let shown = changes.filter {
        switch Request(words: $0.words) {
        case .add: run.system.type.isSet
        case .like, .unlike: !run.system.type.isSet
        case .remove, .read, nil: false
        }
      }
      return shown.count { change in disks.contains { $0.disk.taken.contains(change.number) } }
    },
    .slowestRequest(normal: .milliseconds(10)),
  ]

  static let defenses = [
    Defense(
      "Likes were a plain counter", set: "type counter",
      onWhen: [.anyOf(["type g-counter", "type pn-counter"])], measuredBy: ["a plain counter is wrong"],
      credit: "Each update carries the whole state, so a lost or duplicated one does no lasting harm.",
      lesson: "crdts")
  ]

  static let startupSettings = ["type"]

  static func role(of node: NodeID, in run: Simulation<Self>) -> String? { run.servingRole(of: node) }

  static func sideEffect(ofSetting name: String, from earlier: Self, to later: Self) -> String? {
    guard name == "type", later.generation != earlier.generation else { return nil }
    return "That reset every replica to \(State(later.type, replicas: later.replicaCount).contents)."
  }

  private static let counterPerReplica = Safeguard(
    "Using a PN-Counter", set: "type pn-counter",
    tradeoff: "Merging the same state twice changes nothing, and a later update makes up for a lost one, "
      + "but each update carries a count for every replica.", lesson: "crdts")

  private static let addWins: Safeguard = Safeguard(
    "Using an OR-Set", set: "type or-set",
    tradeoff: "A removal only undoes the adds that it has seen, but every add needs a tag of its own.",
    lesson: "crdts")

  static let harms: [HarmCheck<Self>] = [
    HarmCheck(
      .lost, "A like or an item is lost", concern: "an item is lost",
      remedy: Remedy(addWins, lesson: "crdts"),
      report: loss
    ).only { $0.type.isSet },
    HarmCheck(
      .lost, "A like or an item is lost", concern: "likes are lost", remedy: Remedy(counterPerReplica),
      report: loss
    ).only { !$0.type.isSet },
    HarmCheck(
      .overwritten, "A removal erases an add it never saw", concern: "an add is erased",
      exposedBy: "type lww-set", remedy: Remedy(addWins, lesson: "crdts"), report: erasedAdd
    ).only { $0.type.isSet },
    HarmCheck(
      .stale,
      remedy: Remedy(limit: "A replica answers from its own copy, and merges later.", lesson: "crdts"),
      report: staleRead),
    HarmCheck(
      .twice, "A like counts twice", exposedBy: "type counter",
      remedy: Remedy(counterPerReplica, lesson: "crdts")
    ) {
      miscount(in: $0) { $0 > 0 }
    }.only { !$0.type.isSet },
  ]

  static let concerns: [Concern<Self>] = [
    .condition(
      "a plain counter is wrong", .broken, remedy: Remedy(counterPerReplica, lesson: "crdts"),
      report: { miscount(in: $0) { _ in true } }
    ).explaining("stale for"),
    .condition(
      "likes are lost", .broken, lasting: .milliseconds(500),
      remedy: Remedy(
        limit:
          "A replica has the only copy of a change until it sends its state, and it must never "
          + "forget its own count.",
        lesson: "crdts"),
      report: lostLikes),
    .condition("an item is lost", .degraded, remedy: Remedy(lesson: "crdts"), report: lostItem),
    .condition("an add is erased", .degraded, remedy: Remedy(lesson: "crdts"), report: erasedAdd),
    .condition(
      "replicas diverge", .notable, lasting: .milliseconds(100),
      report: { $0.staleness($0.gaps(after: $0.recentLosses)) },
      recovery: { run, _ in
        run.isClear(.among(run.replicas.map(\.id))) && lostLikes(in: run) == nil
          && run.mergedState != State(run.system.type, replicas: run.replicas.count)
          ? "The replicas had merged their states, and were back to their usual lag." : nil
      }
    ).explaining("stale for"),
    .condition("a plain counter is behind", .notable, report: lateLikes).explaining("stale for"),
    .strandedClient.explaining("failed", "slowest"),
    .stoppedReplica { .answered("like", "unlike", "add", "remove", at: $0) },
    .condition("unlikes are refused", .notable) { run in
      guard
        run.latestOperations.last(where: {
          if case .unlike = Request(words: $0.words) { $0.status != .pending } else { false }
        })?.status == .refused
      else { return nil }
      return Symptom(fact: "This kind of counter can only grow, so it refused to take back a like.")
    },
  ]

  @Sendable private static func loss(in run: Simulation<Self>) -> Symptom? {
    miscount(in: run) { $0 < 0 } ?? lostLikes(in: run) ?? lostItem(in: run)
  }

  /// Compares each plain counter, plus what's on its way there, with the likes that have been sent to it.
  ///
  /// - Parameter isWanted: Returns whether to report a count that's off by this much.
  private static func miscount(in run: Simulation<Self>, by isWanted: (Int) -> Bool) -> Symptom? {
    guard run.system.type == .counter else { return nil }
    let total = acceptedLikes(in: run).reduce(0, +)
    for (id, disk) in run.currentDisks
    where run.condition(of: id) == .up && run.arrivalTimes(queuedAt: id).isEmpty {
      guard case .counter(let count) = disk.visibleState else { continue }
      let sent = total - run.currentDisks.filter { $0.id != id }.map(\.disk.unsent).reduce(0, +)
      let incoming = run.inFlightMessages.filter { $0.name.to == id }
      let name = run.name(id)
      // A duplicate does no harm until it arrives, and it may still be dropped.
      let excess = count + run.likes(in: incoming.filter { $0.name.copy == nil && $0.due != nil }) - sent
      if excess > 0, isWanted(excess) {
        return Symptom(
          fact: "\(name) counted \(counted(excess, "like")) too many, because a plain counter adds up every "
            + "update, even a duplicate.",
          now: "\(name) has overcounted by \(excess), and no merge will correct it.", about: [id])
      }
      let shortage = sent - count - run.likes(in: incoming)
      if shortage > 0, isWanted(-shortage) {
        return Symptom(
          fact:
            "\(name) was missing \(counted(shortage, "like")) for good, because a plain counter never "
            + "sends a like again.",
          now: "\(name)'s count is too low by \(shortage), and no merge will correct it.", about: [id])
      }
    }
    return nil
  }

  /// Finds a read that lacks a like or an item, which had been acknowledged and which nobody had taken back.
  @Sendable private static func staleRead(in run: Simulation<Self>) -> Symptom? {
    let history: [Operation] = run.history
    let stale: Operation? = history.first { read in
      guard read.effect == .read, read.isAcknowledged, let end = read.returned else { return false }
      let done: [Request] = history.filter { $0.isAcknowledged && $0.returned ?? end < read.invoked }
        .compactMap { Request(words: $0.words) }
      let begun: [Request] = history.filter { $0.invoked <= end }.compactMap { Request(words: $0.words) }
      switch read.output {
      case .int(let count): return count < done.count { $0 == .like } - begun.count { $0 == .unlike }
      case .list(let items):
        return done.contains {
          guard case .add(let item) = $0 else { return false }
          return !items.contains(.text(item)) && !begun.contains(.remove(item))
        }
      default: return false
      }
    }
    return stale.map { read in
      Symptom(
        fact: "\(run.name(read.client)) read from \(run.name(read.node)), and missed a change that had "
          + "already been acknowledged.", about: [read.client, read.node])
    }
  }

  /// Finds an item that merging every copy would leave out, though it was added after its last removal.
  @Sendable private static func lostItem(in run: Simulation<Self>) -> Symptom? {
    missingAdds(in: run).first(where: \.removals.isEmpty).map { add, item, _ in
      Symptom(
        fact: "\(run.name(add.client)) added \(quoted([item])), and nobody removed it afterward, but merging "
          + "every copy leaves it out.", about: [add.client])
    }
  }

  /// Finds an item that was only removed by replicas that had heard from no other since it was added.
  @Sendable private static func erasedAdd(in run: Simulation<Self>) -> Symptom? {
    let servers: [NodeID] = run.replicas.map(\.id)
    for (add, item, removals) in missingAdds(in: run) {
      let areUnaware: Bool = removals.allSatisfy { removal in
        let span = add.startTraceIndex..<max(add.startTraceIndex, removal.endTraceIndex ?? run.traceCount)
        let news = EventPattern(.receive, from: servers, to: [removal.node])
        return removal.node != add.node && run.records(matching: news, in: span).isEmpty
      }
      guard areUnaware, let removal = removals.last(where: \.isAcknowledged),
        run.currentDisks.contains(where: { $0.disk.taken.contains(add.number) })
      else { continue }
      return Symptom(
        fact: "\(run.name(add.client)) added \(quoted([item])), but a removal at \(run.name(removal.node)), "
          + "which hadn't seen that, erased it.", about: [add.client, removal.node])
    }
    return nil
  }

  /// Returns the recent adds that merging every copy leaves out, each with the removals that weren't earlier.
  private static func missingAdds(in run: Simulation<Self>) -> [(
    add: Operation, item: String, removals: [Operation]
  )] {
    guard run.system.type.isSet, case .list(let items) = run.mergedState.value else { return [] }
    let recent = run.latestOperations.map { (operation: $0, request: Request(words: $0.words)) }
    return recent.compactMap { add, request in
      guard add.isAcknowledged, case .add(let item) = request, !items.contains(.text(item)) else {
        return nil
      }
      let removals: [Operation] = recent.filter { $0.request == .remove(item) }.map(\.operation)
      return (add, item, removals.filter { !$0.isAcknowledged || $0.returned ?? run.now >= add.invoked })
    }
  }

  @Sendable private static func lateLikes(in run: Simulation<Self>) -> Symptom? {
    guard run.isPlainCounterBehind, miscount(in: run, by: { _ in true }) == nil,
      let cause = run.obstacle(to: .among(run.replicas.map(\.id)))
    else { return nil }
    return Symptom(fact: "Some likes had yet to reach every replica, and \(cause.clause).").citing(cause)
  }

  @Sendable private static func lostLikes(in run: Simulation<Self>) -> Symptom? {
    let total = acceptedLikes(in: run).reduce(0, +)
    guard run.system.type != .counter, case .int(let merged) = run.mergedState.value, merged != total else {
      return nil
    }
    return Symptom(
      fact:
        "A replica had lost data, so merging every copy gave \(counted(merged, "like")) instead of \(total).",
      now: "Merging every copy gives \(counted(merged, "like")) instead of \(total).")
  }

  static func summary(of run: Simulation<Self>) -> String? {
    let disks = run.currentDisks
    guard let first = disks.first?.disk.visibleState else { return nil }
    if disks.count == run.replicas.count, disks.allSatisfy({ $0.disk.visibleState.value == first.value }) {
      return "Every replica has \(first.contents)."
    }
    let copies = listedBriefly(disks.map { "\(run.name($0.id)) has \($0.disk.visibleState.contents)" })
    guard run.system.type != .counter, lostLikes(in: run) == nil else { return "\(copies)." }
    return "\(copies). Once they merge, they'll all have \(run.mergedState.contents)."
  }

  static func phrase(for request: Operation) -> String? {
    switch Request(words: request.words) {
    case .like: "add a like"
    case .unlike: "take back a like"
    case .add(let item), .remove(let item): "\(request.kind) \(quoted([item]))"
    case .read: "read the current value"
    case nil: nil
    }
  }
}

extension CRDT.State {
  /// Returns whether this lacks a change that `source` made, other than its `recent` ones.
  fileprivate func lacksChanges(in other: Self, by source: NodeID, except recent: [Operation]) -> Bool {
    func isOld(_ item: String) -> Bool { !recent.contains { $0.words.last?.text == item } }
    func lag(_ own: GCounter, _ theirs: GCounter) -> Int {
      theirs.counts[source.index] - own.counts[source.index]
    }
    switch (self, other) {
    case (.gCounter(let own), .gCounter(let theirs)): return lag(own, theirs) > recent.count
    case (.pnCounter(let own), .pnCounter(let theirs)):
      return lag(own.increments, theirs.increments) + lag(own.decrements, theirs.decrements) > recent.count
    default:
      var merged = self
      merged.merge(other)
      guard case .list(let old) = value, case .list(let new) = merged.value else { return false }
      return (old + new).contains { old.contains($0) != new.contains($0) && isOld($0.unquotedText) }
    }
  }

  /// What a client would read, for a sentence.
  var contents: String {
    switch value {
    case .int(let count): counted(count, "like")
    case .list(let items) where !items.isEmpty: quoted(items.map(\.unquotedText))
    default: "an empty cart"
    }
  }
}

extension Simulation<CRDT> {
  /// The disks that hold the current data type. A replica that was down for a change has an older one.
  fileprivate var currentDisks: [(id: NodeID, disk: CRDT.Server.Disk)] {
    replicas.compactMap { replica in
      (replica.process?.disk ?? replica.disk).flatMap {
        $0.generation == system.generation ? (replica.id, $0) : nil
      }
    }
  }

  /// How long a change can take to spread: until the next update, and then a trip across the network.
  fileprivate var normalLag: Duration { system.interval + .milliseconds(200) }

  private var recentRequests: [Operation] {
    latestOperations.filter { now - ($0.returned ?? now) <= normalLag }
  }

  /// A plain counter doesn't say where its likes came from, so only its total shows that it's behind.
  fileprivate var isPlainCounterBehind: Bool {
    guard system.type == .counter else { return false }
    let due =
      CRDT.acceptedLikes(in: self).reduce(0, +)
      - recentRequests.count { if case .like = CRDT.Request(words: $0.words) { true } else { false } }
    return unpausedProcesses.contains {
      if case .counter(let count) = $0.disk.visibleState { count < due } else { false }
    }
  }

  /// The messages that were lost too recently for another update to have made up for them, newest first.
  fileprivate var recentLosses: [TraceEvent] {
    losses(since: now - min(normalLag, now - Instant.zero), inLast: traceCount).map(traceEvent)
  }

  /// Returns the running replicas that lack a change which has had time to arrive.
  ///
  /// - Parameter losses: A change that one of these would have brought counts too, since it will be late.
  fileprivate func gaps(after losses: [TraceEvent] = []) -> [ReplicationGap] {
    let disks = currentDisks
    let recent = recentRequests
    return disks.flatMap { source, disk in
      // A set doesn't say who removed an item, so a recent change by anyone excuses it.
      let changes = recent.filter { system.type.isSet || disk.taken.contains($0.number) }
      return disks.filter { id, copy in
        let loss = losses.first { $0.message?.from == source && $0.message?.to == id }?.time ?? .zero
        let excused = changes.filter { ($0.returned ?? now) >= loss }
        return condition(of: id) == .up
          && copy.visibleState.lacksChanges(in: disk.visibleState, by: source, except: excused)
      }.map { ReplicationGap(source: source, replica: $0.id) }
    }
  }

  /// Returns how many likes some messages would add to a plain counter.
  fileprivate func likes(in messages: [MessageSnapshot]) -> Int {
    messages.compactMap(CRDT.message).reduce(0) { sum, message in
      guard case .update(let update) = message, update.generation == system.generation,
        case .counter(let count) = update.counter
      else { return sum }
      return sum + count
    }
  }

  fileprivate var mergedState: CRDT.State {
    currentDisks.reduce(into: CRDT.State(system.type, replicas: replicas.count)) {
      $0.merge($1.disk.visibleState)
    }
  }
}
