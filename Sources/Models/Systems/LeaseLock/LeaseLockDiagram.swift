import Engine
import Figures

extension LeaseLock: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Leaves out the fencing tokens, for a lesson that hasn't come to them yet.
    case noTokens = "no-tokens"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let participants = run.roster.ids.compactMap(run.latestProcess)
    guard participants.count >= 3 else {
      let window = TimeRuler.window(endingAt: run.now, length: run.system.lease...run.system.lease)
      return Diagram(TimeRuler(of: run, in: .seconds, window: window, lanes: []))
    }
    let leases = LeasePicture(run: run, participants: participants, showsTokens: !options.contains(.noTokens))
    return Diagram(headlines: leases.headlines, leases.ruler, messages: .exceptInstant)
  }
}

/// The leases that the lock service grants, the workers' own beliefs, and the writes that reach storage.
private struct LeasePicture {
  @Boxed var run: Simulation<LeaseLock>

  /// Indexed by node. There are at least three.
  let participants: [LeaseLock.Participant]
  let showsTokens: Bool

  private var lockID: NodeID { NodeID(1) }
  private var storageID: NodeID { NodeID(participants.count - 1) }
  private var lock: LeaseLock.Participant { participants[lockID.index] }
  private var storage: LeaseLock.Participant { participants[storageID.index] }
  private var workers: [NodeID] { participants.indices.dropLast().map(NodeID.init).filter { $0 != lockID } }

  var headlines: [Headline] {
    let holders = workers.count { participants[$0.index].holdsLock && run.condition(of: $0) != .down }
    let lost = run.lostWrites.count
    return [
      Headline(
        count: holders, "worker thinks it has", plural: "workers think they have", "the lock",
        state: holders > 1 ? .bad : .normal),
      Headline(
        count: lost, "lost update", detail: showsTokens ? "fencing: \(run.system.fencing)" : "",
        state: lost > 0 ? .bad : .normal),
    ]
  }

  var ruler: TimeRuler {
    let lease = run.system.lease
    let window = TimeRuler.window(endingAt: run.now + lease * 11 / 10, length: lease * 2...lease * 9 / 2)
    // With a worker on each side of the lock service, its grants don't cross a lane.
    var lanes = workers.map(lane(ofWorker:)) + [storageLane]
    lanes.insert(lockLane, at: 1)
    var ruler = TimeRuler(of: run, in: .seconds, window: window, lanes: lanes)
    var grants: [Transit] = []
    var writes: [Transit] = []
    var latestRequests: [NodeID: Transit] = [:]
    for transit in run.transits(since: window.lowerBound, inLast: 250) {
      switch run.content(of: transit)?.message {
      case .acquire: latestRequests[transit.name.from] = transit
      case .grant: grants.append(transit)
      case .write: writes.append(transit)
      default: break
      }
    }
    let clock = MonotonicClock(of: storageID, in: run)
    ruler.arrows = grants.suffix(2).map { TimeRuler.Arrow($0) }
    ruler.arrows += writes.suffix(2).map { transit in
      if transit.outcome == .lost, transit.name == writes.last?.name {
        return TimeRuler.Arrow(transit, Caption("write lost", state: .bad))
      }
      let write = storage.disk.writes.suffix(3).last {
        (clock.trueTime(of: $0.time) - (transit.end ?? .zero)).magnitude < .milliseconds(1)
      }
      guard let write else { return TimeRuler.Arrow(transit) }
      let state: State = write.lostLines.isEmpty ? .muted : .bad
      let token = showsTokens ? ", token \(write.token)" : ""
      let label = Caption("stale write\(token)", or: "stale write", state: state)
      // Under the worker's next lease, the label would seem to be about that one.
      let hasNewLease = participants[write.worker.index].token > write.token
      let isLabeled = write.token < write.highestToken && !hasNewLease
      return TimeRuler.Arrow(transit, isLabeled ? label : nil, state: state)
    }
    // Nothing else shows why a worker is kept waiting for a lock that's free.
    ruler.arrows += workers.compactMap { latestRequests[$0] }.filter { $0.outcome == .lost }.map {
      TimeRuler.Arrow($0, Caption("lock request lost", or: "request lost", state: .bad))
    }
    ruler.hasInstantMessages = true
    return ruler
  }

  private var lockLane: TimeRuler.Lane {
    let holder = lock.disk.holder.map(run.roster.name)
    let card = Card(
      lockID,
      [
        holder.map { Card.Line("leased to \($0)", or: "held: \($0)") } ?? Card.Line("free", state: .muted),
        Card.Line(lock.disk.token == 0 || !showsTokens ? "" : "last token \(lock.disk.token)", state: .muted),
      ])
    var lane = TimeRuler.Lane(card, title: "\(run.roster.name(lockID)) service")
    let clock = MonotonicClock(of: lockID, in: run)
    for tenure in lock.tenures {
      let name = run.roster.name(tenure.worker)
      let label = Caption("\(name)'s lease", or: name)
      // A running timer keeps its deadline if the clock's rate changes.
      let due = run.timer(.lease, of: lockID)?.due
      let end = tenure.end.map(clock.trueTime) ?? due ?? clock.trueTime(of: tenure.expiry)
      lane.periods.append(
        TimeRuler.Period(
          from: clock.trueTime(of: tenure.start), to: end, label, state: .identity(tenure.worker.index)))
      if let tenureEnd = tenure.end, tenureEnd >= tenure.expiry {
        lane.marks.append(
          TimeRuler.Mark(
            .failure, at: end, Caption("lease expired", or: "expired", state: .waiting), state: .waiting))
      }
    }
    return lane
  }

  private func lane(ofWorker id: NodeID) -> TimeRuler.Lane {
    let worker = participants[id.index]
    let node = run.node(id)
    let step: Card.Line =
      switch worker.step {
      case .idle: Card.Line("idle", state: .muted)
      case .acquiring: Card.Line("wants the lock", or: "wants lock", state: .waiting)
      case .reading: Card.Line("reading the file", or: "reading", state: .strong)
      case .editing: Card.Line("editing the file", or: "editing", state: .strong)
      case .saving, .writing: Card.Line("saving the file", or: "saving", state: .strong)
      }
    let lines = worker.localCopy.isEmpty ? [step, ""] : [step, contents(worker.localCopy, as: "copy")]
    let tag = worker.holdsLock && showsTokens ? Caption("token \(worker.token)") : nil
    var lane = TimeRuler.Lane(Card(id, tag: tag, lines))
    let clock = MonotonicClock(of: id, in: run)
    lane.periods = worker.tenures.map { tenure in
      let end = tenure.end.map(clock.trueTime) ?? (node.condition == .down ? node.since : run.now)
      return TimeRuler.Period(
        from: clock.trueTime(of: tenure.start), to: end,
        Caption(showsTokens ? "token \(tenure.token)" : "working"),
        state: .identity(id.index))
    }
    lane.marks = [outdatedCheck(by: id), contestedRead(by: id)].compactMap(\.self)
    guard worker.holdsLock, node.condition != .down else { return lane }
    if lock.disk.holder != id {
      lane.remark = Caption(
        "thinks it still has the lock", or: "unaware lock is gone", "lock lost", state: .bad)
    } else if worker.step == .saving {
      lane.remark = Caption("checked its lease, about to write", or: "about to write")
    }
    return lane
  }

  /// Returns when a worker last believed that it held the lock, in true time.
  private func latestTenure(of id: NodeID) -> Range<Instant>? {
    guard let tenure = participants[id.index].tenures.last, run.condition(of: id) != .down else { return nil }
    let clock = MonotonicClock(of: id, in: run)
    let start = clock.trueTime(of: tenure.start)
    return start..<max(start, tenure.end.map(clock.trueTime) ?? run.now)
  }

  /// Marks a worker's successful check of its lease, if the lease then ran out before the worker was done.
  private func outdatedCheck(by id: NodeID) -> TimeRuler.Mark? {
    guard let held = latestTenure(of: id), let tenure = participants[id.index].tenures.last else {
      return nil
    }
    let expiry = MonotonicClock(of: id, in: run).trueTime(of: tenure.expiry)
    guard held.contains(expiry) else { return nil }
    // A worker checks its lease as soon as it has finished editing.
    let editTimer = TraceContent.timer(LeaseLock.Participant.Timer.edit.rawValue)
    for index in (0..<run.traceCount).suffix(250) where run.traceKind(index) == .timer {
      let entry = run.traceView(index)
      if entry.node == id, entry.content == editTimer, (held.lowerBound..<expiry).contains(entry.time) {
        return TimeRuler.Mark(.reply, at: entry.time, "check passed")
      }
    }
    return nil
  }

  /// Marks a worker's read of the file, if another worker still thought that it held the lock.
  private func contestedRead(by id: NodeID) -> TimeRuler.Mark? {
    guard let start = latestTenure(of: id)?.lowerBound,
      workers.contains(where: { $0 != id && latestTenure(of: $0)?.contains(start) == true })
    else { return nil }
    for transit in run.transits(since: start, inLast: 250)
    where transit.name.to == id && transit.outcome == .received {
      guard case .lines(let lines, _)? = run.content(of: transit)?.message, let end = transit.end else {
        continue
      }
      return TimeRuler.Mark(.reply, at: end, Caption(lines.isEmpty ? "reads empty file" : "reads the file"))
    }
    return nil
  }

  private var storageLane: TimeRuler.Lane {
    let token = storage.disk.token
    let isFencing = token > 0 && run.system.fencing != .off
    let fence = Card.Line(
      isFencing ? "highest token \(token)" : "", or: isFencing ? "saw token \(token)" : "", state: .muted)
    let file = run.replicas[storageID.index].disk?.lines ?? []
    var lane = TimeRuler.Lane(Card(storageID, [contents(file, as: "file"), fence]))
    let clock = MonotonicClock(of: storageID, in: run)
    let reads = run.lastOperations(4).filter { $0.effect == .read && $0.isAcknowledged }
    lane.marks = reads.map { TimeRuler.Mark(.reply, at: $0.invoked, "read") }
    lane.marks += storage.disk.writes.suffix(32).map { write in
      let label = label(of: write)
      return TimeRuler.Mark(
        write.isApplied ? .write : .failure, at: clock.trueTime(of: write.time), label, state: label.state)
    }
    return lane
  }

  private func label(of write: LeaseLock.Participant.Write) -> Caption {
    let token = "token \(write.token)"
    if !write.isApplied {
      return Caption("rejected: \(token) < \(write.highestToken)", or: "rejected", state: .waiting)
    }
    guard let lost = write.lostLines.last else {
      let text = write.addedLine.map { "writes \"\($0)\"" } ?? "write, \(token)"
      return Caption(text, or: "write", state: .good)
    }
    let loss = "erases \"\(lost)\""
    guard let added = write.addedLine else { return Caption(loss, or: "lost update", state: .bad) }
    return Caption("\"\(added)\" \(loss)", or: "\(added) erases \(lost)", "lost update", state: .bad)
  }

  private func contents(_ lines: CallLog<LeaseLock.Line>, as name: String) -> Card.Line {
    guard !lines.isEmpty else { return Card.Line("\(name): empty", state: .muted) }
    let count = counted(lines.count, "line")
    guard lines.count <= 4 else { return Card.Line("\(name): \(count)", or: count) }
    let text = lines.map(\.text).joined(separator: ", ")
    return Card.Line(Caption("\(name): \"\(text)\"", or: "\"\(text)\"", text, count))
  }
}
