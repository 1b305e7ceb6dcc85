import Engine
import Figures

extension Kafka {
  /// How one partition is doing, for the story. Unlike `PartitionSummary`, it doesn't read the whole log.
  struct PartitionHealth {
    /// Why a partition is down.
    enum Outage { case leaderLost, noCandidate, smallISR }

    let number: Int
    let state: PartitionState
    @Boxed private var run: Simulation<Kafka>
    private let replicas: [Replica<Server>]

    static func all(in run: Simulation<Kafka>) -> [PartitionHealth] {
      let replicas = run.replicas
      return (0..<partitionCount).map { PartitionHealth($0, replicas: replicas, in: run) }
    }

    private init(_ number: Int, replicas: [Replica<Server>], in run: Simulation<Kafka>) {
      self.number = number
      self.replicas = replicas
      state = replicas.state(of: number)
      self.run = run
    }

    /// The leader, if it's running, knows that it leads, and isn't cut off from the rest of the cluster.
    var leader: NodeID? {
      guard let leader = state.leader, believesItLeads(leader) else { return nil }
      let peers = (brokers + [controller]).filter { $0 != leader }
      let isCutOff = peers.allSatisfy { run.link(from: leader, to: $0).isBlocked }
      return isCutOff && state.inSync.count > 1 ? nil : leader
    }

    /// A leader that the controller has deposed, but that hasn't heard, and still has its followers.
    var holdover: NodeID? {
      brokers.first { broker in
        guard broker != state.leader, believesItLeads(broker) else { return false }
        let inSync = inSync(accordingTo: broker)
        return inSync.count > 1 && inSync.allSatisfy { canFetch($0, from: broker) }
          && inSync.allSatisfy { replicas[$0].cluster.partitions[number].leader == broker }
      }
    }

    /// Nil if the partition is up, even if it's waiting for a follower.
    var outage: Outage? {
      guard holdover == nil else { return nil }
      guard let leader else { return state.leader == nil ? .noCandidate : .leaderLost }
      return inSync(accordingTo: leader).count < run.system.minInSync ? .smallISR : nil
    }

    /// Whether it's down, stalled on an ISR that can't shrink, or out of every producer's reach.
    var isUnavailable: Bool {
      // Only `acks all` makes a send depend on anyone but a leader.
      let needsISR = run.system.acks == .all
      if needsISR, outage != nil || isStalled { return true }
      let leaders = needsISR ? [leader, holdover].compactMap(\.self) : brokers.filter(believesItLeads)
      return leaders.allSatisfy { run.isCutOffFromClients($0, evenThrough: brokers) }
    }

    /// Whether the leader has to wait for a missing follower, and can't ask the controller to drop it.
    private var isStalled: Bool {
      guard let leader, holdover == nil else { return false }
      return !run.canSend("alterISR", from: leader, to: controller, reply: "metadata")
        && !missingFollowers.isEmpty
    }

    /// The ISR members that lack some of the leader's records, and can't fetch them.
    var missingFollowers: [NodeID] {
      guard let leader else { return [] }
      let end = replicas[leader].logs[number].records.count
      return inSync(accordingTo: leader).filter {
        !canFetch($0, from: leader) && replicas[$0].logs[number].records.count < end
      }
    }

    /// The send of the leader's newest record.
    var latestSend: Operation? {
      leader.flatMap { replicas[$0].logs[number].records.last }.map { run.operation($0.call) }
    }

    /// The round trips that a payment depends on, each with what it's for, as the subject of a sentence.
    var trips: [(path: [NodeID], messages: Messages, purpose: String)] {
      guard let leader else { return [] }
      func call(_ purpose: String, _ path: [NodeID], _ kind: String, _ reply: String)
        -> ([NodeID], Messages, String)
      {
        (path + [path[0]], .along(path, sending: kind, reply: reply), purpose)
      }
      var trips = state.inSync.filter { $0 != leader }.map { follower in
        let fetches = Messages.along([follower, leader], sending: "fetch", reply: "records")
        return ([leader, follower, leader], fetches, "Committing a record")
      }
      trips += run.runningClients.map { client in
        let path = [client, run.server(of: client), leader, client]
        return (path, .along(path, sending: "send", "forward", "reply"), "Sending a payment")
      }
      guard let owner else { return trips }
      trips.append(call("Fetching a payment", [owner, leader], "fetch", "records"))
      trips.append(call("Posting a payment", [owner, bank], "post", "posted"))
      if run.system.commit != .together {
        trips.append(call("Committing an offset", [owner, controller], "commit", "committed"))
      }
      return trips
    }

    /// The number of committed records that the consumers haven't gotten past.
    var lag: Int { replicas.watermark(of: number) - consumerOffset }

    /// The record that the bank should get next.
    var nextRecord: Record? {
      let records = replicas.records(of: number)
      return nextOffset < records.count ? records[nextOffset] : nil
    }

    /// A clause on what keeps the partition's consumer from its next committed record, if anything does.
    var holdup: FailureCause? {
      guard nextOffset < replicas.watermark(of: number) else { return nil }
      guard let owner else { return FailureCause("the consumer group had no members") }
      guard run.condition(of: owner) == .up else {
        let clause = "partition \(number) was still assigned to \(run.name(owner)), which wasn't running"
        return FailureCause(clause, citing: run.obstacle(toWorkOf: [owner]))
      }
      guard let cursor = replicas[owner.index].process?.consumer.cursors[number] else {
        return FailureCause("\(run.name(owner)) hadn't heard that it was assigned partition \(number)")
      }
      func wait(for need: String, from node: NodeID, sending kind: String, reply: String) -> FailureCause? {
        run.obstacle(to: .along([owner, node], sending: kind, reply: reply))?.asOutage.map {
          FailureCause("\(run.name(owner)) was waiting for \(need), and \($0.clause)", citing: $0)
        }
      }
      switch cursor.step {
      case .commit:
        return wait(
          for: "its offset to be confirmed", from: controller, sending: "commit", reply: "committed")
      case .post:
        // A consumer that commits first soon moves on without an answer.
        guard run.system.commit != .before || lag > 1 else { return nil }
        return wait(for: "the bank's answer", from: bank, sending: "post", reply: "posted")
      case .fetch:
        guard let leader else { return nil }
        guard replicas[owner].cluster.partitions[number].leader == leader else {
          return FailureCause(
            "\(run.name(owner)) hadn't heard that \(run.name(leader)) led partition \(number)")
        }
        return wait(for: "records", from: leader, sending: "fetch", reply: "records")
      }
    }

    /// Whether the partition's consumer is running, and waiting for the bank to answer.
    var isPosting: Bool {
      guard let owner, run.condition(of: owner) == .up else { return false }
      return if case .post? = replicas[owner.index].process?.consumer.cursors[number]?.step { true } else {
        false
      }
    }

    /// The consumer that it's assigned to, or else one that thinks so.
    private var owner: NodeID? {
      consumers.first { replicas.cluster.partitions(of: $0).contains(number) }
        ?? consumers.first { replicas[$0.index].process?.consumer.cursors[number] != nil }
    }

    private var nextOffset: Int { max(consumerOffset, replicas[bank].ledger.nextOffset(in: number)) }
    private var consumerOffset: Int { replicas.committedOffset(in: number, mode: run.system.commit) }

    /// A leader goes by its own copy of the ISR, which may be older than the controller's.
    private func inSync(accordingTo broker: NodeID) -> [NodeID] {
      replicas[broker].cluster.partitions[number].inSync
    }

    private func canFetch(_ follower: NodeID, from leader: NodeID) -> Bool {
      run.canSend("fetch", from: follower, to: leader, reply: "records")
    }

    private func believesItLeads(_ broker: NodeID) -> Bool {
      run.condition(of: broker) == .up
        && replicas[broker.index].process?.ledPartitions.contains(number) == true
    }
  }
}

extension Kafka: LeaderNaming {
  func leaders(in run: Simulation<Self>) -> [NodeID] {
    PartitionHealth.all(in: run).compactMap(\.state.leader)
  }
}
