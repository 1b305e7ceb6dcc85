import Engine

extension TrueTime {
  /// One region's part in the Multi-Paxos group that replicates a shard's log.
  ///
  /// A ballot covers the whole log. A candidate collects promises from a majority, adopts the longest log of
  /// the highest ballot among them, and proposes all of it again. It then leads until it hears of a higher
  /// ballot. A record is chosen once a majority has accepted it in the leader's ballot.
  struct PaxosGroup: Sendable {
    struct Disk: Sendable {
      /// The highest ballot seen. A ballot belongs to the member whose index it is, modulo the group's size.
      var promised: Int
      /// The ballot in which `log` was accepted.
      var accepted: Int
      var log = PersistentArray<Record>()
      var committedCount = 0
    }

    enum Role { case follower, candidate, leader }

    let shard: Shard
    private let id: NodeID
    private let members: [NodeID]
    private(set) var disk: Disk
    private(set) var role = Role.follower
    private var supporters: Set<NodeID> = []
    /// On the leader, how much of its log each follower has accepted.
    private var acceptedCounts: [NodeID: Int] = [:]
    /// On the leader, the lengths of the log and of its committed part at the last broadcast.
    private var sentCounts = (log: 0, committed: 0)
    private var missedHeartbeats = 0

    /// Creates a member. Nothing can precede the first ballot, so its owner leads without an election.
    init(_ shard: Shard, id: NodeID, members: [NodeID], _ power: PowerOn<Disk>) {
      self.shard = shard
      self.id = id
      self.members = members
      let ballot = shard.firstLeaderIndex(among: members.count)
      disk = Disk(promised: ballot, accepted: ballot)
      if case .restart(let saved) = power { disk = saved }
      if case .first = power, leader == id { role = .leader }
    }

    /// The member that this one expects to be leading.
    var leader: NodeID { members[disk.promised % members.count] }

    var uncommitted: [Record] { disk.log.elements(from: disk.committedCount) }

    private var others: [NodeID] { members.filter { $0 != id } }
    private var majority: Int { members.count / 2 + 1 }

    // MARK: Leading

    mutating func propose(_ record: Record) { disk.log.append(record) }

    /// On the leader, commits the chosen records, up to the first one that isn't ready.
    mutating func commit(while isReady: (Record) -> Bool) {
      let counts = [disk.log.count] + others.map { acceptedCounts[$0, default: 0] }
      let chosenCount: Int = min(disk.log.count, counts.sorted(by: >)[majority - 1])
      while disk.committedCount < chosenCount, isReady(disk.log[disk.committedCount]) {
        disk.committedCount += 1
      }
    }

    /// On the leader, tells the followers about anything that has been proposed or committed since last time.
    mutating func sendChanges(_ io: inout Effects<SpannerServer>) {
      if role == .leader, sentCounts != (disk.log.count, disk.committedCount) { broadcast(&io) }
    }

    private mutating func broadcast(_ io: inout Effects<SpannerServer>) {
      io.broadcast(accept(from: sentCounts.log), to: others)
      sentCounts = (disk.log.count, disk.committedCount)
    }

    private func accept(from start: Int) -> Message {
      .accept(
        shard, ballot: disk.promised, start: start, records: disk.log.elements(from: start),
        committed: disk.committedCount)
    }

    // MARK: Elections

    /// Sends a heartbeat or counts a missed one. The timeouts are staggered, so that candidates rarely clash.
    mutating func heartbeat(_ io: inout Effects<SpannerServer>) {
      if role == .leader { return broadcast(&io) }
      let rank = members.firstIndex(of: id) ?? 0
      missedHeartbeats += 1
      guard missedHeartbeats > 3 + 2 * rank else { return }
      missedHeartbeats = 0
      if role == .candidate { io.report(TrueTimeDecision.raiseBallot(shard)) }
      disk.promised = (disk.promised / members.count + 1) * members.count + rank
      role = .candidate
      supporters = []
      io.broadcast(.nextBallot(shard, ballot: disk.promised, start: disk.committedCount), to: others)
      addSupporter(id, &io)
    }

    private mutating func addSupporter(_ member: NodeID, _ io: inout Effects<SpannerServer>) {
      supporters.insert(member)
      guard supporters.count >= majority else { return }
      role = .leader
      disk.accepted = disk.promised
      acceptedCounts = [:]
      sentCounts.log = disk.committedCount
      io.report(TrueTimeDecision.lead(shard))
      io.send(.leader(shard), to: app)
      broadcast(&io)
    }

    // MARK: Messages

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<SpannerServer>) {
      let wasLeader = role == .leader
      handle(message, from: sender, &io)
      guard wasLeader, role != .leader else { return }
      io.report(TrueTimeDecision.stepDown(shard, for: leader))
    }

    private mutating func handle(_ message: Message, from sender: NodeID, _ io: inout Effects<SpannerServer>)
    {
      switch message {
      case .nextBallot(_, let ballot, let start):
        guard join(ballot) else { return }
        let records = disk.log.elements(from: start)
        io.send(.promise(shard, ballot: ballot, accepted: disk.accepted, records: records), to: sender)
      case .promise(_, disk.promised, let accepted, let records) where role == .candidate:
        // Any majority includes a member with every chosen record. A candidate that kept its own log instead
        // of the most recent one could overwrite them.
        if (accepted, records.count) > (disk.accepted, uncommitted.count) {
          disk.log.truncate(to: min(disk.committedCount, disk.log.count))
          disk.log += records
          disk.accepted = accepted
        }
        addSupporter(sender, &io)
      case .accept(_, let ballot, let start, let records, let committed):
        guard join(ballot), start <= matchingCount else {
          return io.send(.rejected(shard, ballot: disk.promised, count: matchingCount), to: sender)
        }
        let count = matchingCount
        disk.log.replaceSubrange(count..., with: records.dropFirst(count - start))
        disk.accepted = ballot
        disk.committedCount = max(disk.committedCount, min(committed, disk.log.count))
        io.send(.accepted(shard, ballot: ballot, count: disk.log.count), to: sender)
      case .accepted(_, disk.promised, let count):
        acceptedCounts[sender] = max(count, acceptedCounts[sender, default: 0])
      case .rejected(_, let ballot, let count):
        if join(ballot), role == .leader { io.send(accept(from: count), to: sender) }
      default: break
      }
    }

    /// How much of the log is known to match the leader's.
    private var matchingCount: Int { disk.accepted == disk.promised ? disk.log.count : disk.committedCount }

    /// Promises a ballot and returns true, unless a higher one has been promised.
    ///
    /// Without that check, a deposed leader could get records chosen that its successor has never seen.
    private mutating func join(_ ballot: Int) -> Bool {
      guard ballot >= disk.promised else { return false }
      if ballot > disk.promised { role = .follower }
      disk.promised = ballot
      missedHeartbeats = 0
      return true
    }
  }
}
