import Engine

/// A request that a Raft server takes. Its effect, key and input say what it does to the store.
protocol RaftRequest: ClientRequest, CustomStringConvertible {
  /// Whether any request of this type changes the membership.
  static var changesMembership: Bool { get }

  /// Returns the change that this request asks for, or nil if it asks for none or names an unknown server.
  func change(resolvingNames node: (String) -> NodeID?) -> MembershipChange?
}

extension KeyValueRequest: RaftRequest {
  static var changesMembership: Bool { false }

  func change(resolvingNames node: (String) -> NodeID?) -> MembershipChange? { nil }
}

/// The state machine: everything that a snapshot has to preserve.
struct KeyValueState: Equatable, Sendable {
  private(set) var values: [String: String] = [:]
  /// How many times each write has been applied, by operation number.
  private(set) var applyCounts = CallTable<Int, Int>()
  /// The largest value in `applyCounts`.
  private(set) var maxApplyCount = 0

  mutating func apply(_ entry: RaftEntry<some RaftRequest>, usesSessions: Bool) {
    guard let key = entry.command?.key, case .text(let value)? = entry.command?.input,
      let serial = entry.serial
    else { return }
    // A retry can put a write in the log twice, and applying it again could undo another client's later
    // write. The counts are part of the state machine so that every server skips the same entries.
    let count = applyCounts[serial, default: 0]
    if count > 0, usesSessions { return }  // sessions apply each command only once (§8)
    values[key] = value
    applyCounts[serial] = count + 1
    maxApplyCount = max(maxApplyCount, count + 1)
  }
}

/// A Raft server with a key-value store as its state machine.
///
/// Followers forward requests to the leader, which answers a write only after committing and applying it. Any
/// sooner, and the next leader could overwrite an acknowledged write. Reads bypass the log: see `ReadIndex`.
struct RaftStore<Request: RaftRequest>: RaftHost {
  typealias Command = Request
  typealias Message = RaftMessage<Request>
  typealias Timer = RaftTimer
  typealias Disk = RaftDisk<Request>
  typealias Call = (request: Request, id: CallID)

  var raft: RaftServer<Self>
  /// Every node in the run, whether or not it's a member.
  private let nodes: [NodeID]
  private(set) var state = KeyValueState()
  /// On a leader: the writes that are waiting for their entries to be applied, by log index.
  private var pendingWrites: [Int: Call] = [:]
  /// On a leader: the reads that are waiting for a majority to confirm its leadership.
  private(set) var pendingReads: [(key: String, call: Call, readIndex: ReadIndex)] = []
  /// On a leader: the membership changes that haven't been answered. It works toward the last one.
  private var pendingChanges: [(change: MembershipChange, call: Call)] = []
  /// The requests that are waiting for a leader to be known.
  private var queuedRequests: [Call] = []
  /// The requests that were sent to every server for lack of a leader. Whoever wins the election serves them.
  private var unclaimedRequests: [Call] = []
  /// On a leader that has removed itself: until when it passes on the requests that were on their way to it.
  private var handoffEnd = Instant.zero

  init(raft: RaftServer<Self>, nodes: [NodeID]) {
    self.raft = raft
    self.nodes = nodes
  }

  var disk: Disk { raft.disk }

  /// The leader to send requests to, unless it's another server that's on its way out of the cluster.
  private var activeLeader: NodeID? {
    raft.leader.flatMap { $0 == raft.id || raft.membership.isVoter($0) ? $0 : nil }
  }

  static func message(_ message: Message) -> Message { message }
  static func timer(_ timer: Timer) -> Timer { timer }

  mutating func start(_ io: inout Effects<Self>) {
    raft.start(&io)
    applyCommittedEntries(&io)
  }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    raft.wake(timer, &io)
    processPendingWork(&io)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    if case .forward(let request, let call) = message {
      // Only forward again during a handoff. Otherwise, two servers that each think the other is the leader
      // would bounce the request back and forth forever.
      if raft.role == .leader {
        handle(request, call: call, &io)
      } else if Request.changesMembership, raft.mayCampaign {
        unclaimedRequests.append((request, call))
      } else if io.monotonic < handoffEnd {
        io.broadcast(message, to: raft.membership.voters)
      }
    } else {
      raft.receive(message, from: sender, &io)
    }
    processPendingWork(&io)
  }

  mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
    defer { processPendingWork(&io) }
    if Request.changesMembership, let change = request.change(resolvingNames: io.node(named:)) {
      let reason = raft.role == .leader ? objection(to: change) : nil
      guard raft.refusals.admit(call, unless: reason, &io) else { return }
    }
    if Request.changesMembership, activeLeader == nil {
      // No leader will ever contact a server that isn't a member, so it has to ask around.
      io.broadcast(.forward(request, call), to: nodes.filter { $0 != raft.id })
      if raft.mayCampaign { unclaimedRequests.append((request, call)) }
    } else {
      queuedRequests.append((request, call))
    }
  }

  mutating func inheritStatistics(from previous: Self) { raft.inheritObservations(from: previous.raft) }

  /// Routes queued requests to the leader, applies committed entries and responds to waiting clients.
  private mutating func processPendingWork(_ io: inout Effects<Self>) {
    if queuedRequests.count + unclaimedRequests.count > 0, let leader = activeLeader {
      if leader == raft.id { queuedRequests += unclaimedRequests }
      unclaimedRequests = []
      for (request, call) in queuedRequests {
        if leader == raft.id {
          handle(request, call: call, &io)
        } else {
          io.send(.forward(request, call), to: leader)
        }
      }
      queuedRequests = []
    }
    if raft.role != .leader {
      // Another leader may fill the same indexes, and applying its entries mustn't acknowledge our writes.
      // The clients will time out and retry.
      pendingWrites = [:]
      pendingReads = []
      pendingChanges = []
    }
    applyCommittedEntries(&io)
    if raft.role == .leader, pendingReads.count > 0 { answerReadyReads(&io) }
    if Request.changesMembership, raft.role == .leader { advanceMembership(&io) }
  }

  private mutating func answerReadyReads(_ io: inout Effects<Self>) {
    for read in pendingReads where raft.isReady(read.readIndex) {
      replyWithValue(of: read.key, to: read.call.id, counting: receipts(confirming: read.readIndex), &io)
    }
    pendingReads = pendingReads.filter { !raft.isReady($0.readIndex) }
  }

  private mutating func applyCommittedEntries(_ io: inout Effects<Self>) {
    raft.takeSnapshotIfDue(of: state)
    if let snapshot = raft.takeSnapshotToLoad() { state = snapshot }
    while let (index, entry) = raft.takeNextCommitted() {
      if !raft.config.usesSessions, let serial = entry.serial, state.applyCounts[serial] != nil {
        io.report(RaftDecision.applyAgain(entry.content ?? ""))
      }
      state.apply(entry, usesSessions: raft.config.usesSessions)
      guard let call = pendingWrites.removeValue(forKey: index) else { continue }
      let acks = raft.progress.receipts(confirming: index, among: raft.membership.allVoters)
      io.reply(.none, to: call.id, counting: acks)
    }
  }

  /// Answers the changes that are done, and keeps working on the last one. That one supersedes the others, so
  /// that an operator can remove a learner that never catches up.
  private mutating func advanceMembership(_ io: inout Effects<Self>) {
    if raft.isMembershipSettled {
      let membership = raft.membership
      let isLastDone = pendingChanges.last?.change.isDone(in: membership) == true
      for (change, call) in pendingChanges {
        if change.isDone(in: membership) {
          io.reply(.none, to: call.id)
        } else if isLastDone {
          // This isn't a refusal, because some or all of the change may have been made.
          io.reply(.text("superseded by a later change"), to: call.id, .aborted)
        }
      }
      pendingChanges.removeAll { isLastDone || $0.change.isDone(in: membership) }
    }
    raft.advanceMembership(toward: pendingChanges.last?.change, &io)
    if raft.role != .leader { handOffRequests(&io) }
  }

  /// Passes a removed leader's unanswered requests to the voters, since it will never learn their outcomes.
  /// Sessions keep a write that's already in the log from taking effect twice.
  private mutating func handOffRequests(_ io: inout Effects<Self>) {
    handoffEnd = io.monotonic + raft.config.electionTimeout
    let writes: [Call] = pendingWrites.sorted { $0.key < $1.key }.map(\.value)
    for (request, call) in writes + pendingReads.map(\.call) + pendingChanges.map(\.call) {
      io.broadcast(.forward(request, call), to: raft.membership.voters)
    }
  }

  /// Handles a client's request on the leader.
  private mutating func handle(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
    guard let key = request.key else { return startChange(request, call: call, &io) }
    if request.effect == .read {
      guard raft.config.readMode != .local else {
        io.report(RaftDecision.readUnconfirmed(call, hasLease: false))
        return replyWithValue(of: key, to: call, counting: [], &io)
      }
      let readIndex = raft.beginRead(&io)
      if readIndex.round == 0 { io.report(RaftDecision.readUnconfirmed(call, hasLease: true)) }
      let next: Int = readIndex.index + 1
      if !raft.config.appendsNoOp, next > raft.disk.log.compactedCount, next <= raft.disk.log.count,
        raft.disk.log[next].term < raft.disk.currentTerm
      {
        io.report(RaftDecision.readBeforeCommitting(call, index: next))
      }
      pendingReads.append((key, (request, call), readIndex))
    } else if raft.config.usesSessions, state.applyCounts[call.number] != nil {
      io.reply(.none, to: call)  // §8
    } else {
      let index = raft.submit(request, serial: call.number, &io)
      pendingWrites[index] = (request, call)
    }
  }

  private mutating func startChange(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
    guard let change = request.change(resolvingNames: io.node(named:)) else {
      return io.reply(.text("no such server"), to: call, .refused)
    }
    // Only `serve` can refuse. Once a request has been passed on, a copy of it may reach another leader.
    if let reason = objection(to: change) { return io.reply(reason, to: call, .unknown) }
    pendingChanges.append((change, (request, call)))
  }

  private func objection(to change: MembershipChange) -> Value? {
    let leavesNone = !change.isAddition && raft.membership.voters.allSatisfy(change.servers.contains)
    return leavesNone ? .text("no voters would be left") : nil
  }

  private func replyWithValue(
    of key: String, to call: CallID, counting acks: [Receipt], _ io: inout Effects<Self>
  ) {
    io.reply(state.values[key].map(Value.text) ?? .none, to: call, counting: acks)
  }

  /// Returns the replies that confirmed this server's leadership for a read. Under a lease, there are none.
  private func receipts(confirming read: ReadIndex) -> [Receipt] {
    guard read.round > 0 else { return [] }
    let confirmers = raft.membership.allVoters.filter { raft.ackedRounds[$0, default: 0] >= read.round }
    return confirmers.compactMap { raft.observations.roundReceipts[$0] }
  }
}

extension RaftStore: RequestHolding {
  func shortfall(of operation: Int) -> Shortfall? {
    if (queuedRequests + unclaimedRequests).contains(where: { $0.id.number == operation }) { return .leader }
    // Joint consensus needs two majorities, which one pair of numbers can't describe.
    guard raft.membership.oldVoters.isEmpty else { return nil }
    let voters = raft.membership.voters
    let confirmers: [NodeID]
    if let index = pendingWrites.filter({ $0.value.id.number == operation }).keys.min() {
      confirmers = voters.filter { $0 == raft.id || raft.progress.matchIndex[$0, default: 0] >= index }
    } else if let read = pendingReads.first(where: { $0.call.id.number == operation }) {
      confirmers = voters.filter { $0 == raft.id || raft.ackedRounds[$0, default: 0] >= read.readIndex.round }
    } else {
      return nil
    }
    return Shortfall(
      needed: voters.count / 2 + 1, had: confirmers.count, among: voters.count < nodes.count ? voters : [])
  }
}
