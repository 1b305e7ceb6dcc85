import Engine
import Figures

extension StampedValue {
  var quotedValue: String { value.map { quoted([$0]) } ?? "nothing" }
}

extension Note {
  /// Says whose copies a coordinator used to answer a read.
  static func answer(from responders: [NodeID], at coordinator: NodeID) -> Note {
    responders == [coordinator]
      ? "answered from its own copy, without asking the others"
      : "answered with the newest value on \(Note(responders))"
  }
}

extension Bearing {
  /// Says what lost or slow messages mean for a quorum.
  static func onQuorum(isLossy: Bool) -> Bearing {
    isLossy
      ? .harmful("A request that gets too few replies for its quorum has to wait for a resend")
      : .harmful("A request only waits for them if it can't get its quorum over faster links")
  }
}

/// What there is to tell about any replicas that keep the value with the highest timestamp.
extension Simulation where N.Disk == StampedDisk {
  private var newestValues: [StampedValue] {
    replicas.flatMap { $0.disk?.values ?? [] }.reduce(into: []) { $0.merge($1) }
  }

  func nodes(storing write: Operation) -> [NodeID] {
    replicas.filter { $0.disk?.values.contains { $0.callNumber == write.number } == true }.map(\.id)
  }

  /// Returns whether a coordinator can read or write a replica's copy, and hear back.
  func reaches(_ replica: NodeID, from coordinator: NodeID, for effect: Operation.Effect) -> Bool {
    let (kind, reply) = messages(for: effect)
    return canSend(kind, from: coordinator, to: replica, reply: reply)
  }

  /// Returns what has kept a coordinator from reading or writing those of some replicas that it can't reach.
  func obstacle(toReaching ids: [NodeID], from coordinator: NodeID, for effect: Operation.Effect) -> Obstacle?
  {
    let (kind, reply) = messages(for: effect)
    let absent = ids.filter { !reaches($0, from: coordinator, for: effect) }
    return obstacle(to: .calls(from: [coordinator], to: absent, sending: kind, reply: reply))?.asOutage
  }

  private func messages(for effect: Operation.Effect) -> (kind: String, reply: String) {
    effect == .write ? ("store", "stored") : ("query", "response")
  }

  /// Reports that some `voters` are stopped or cut off, if the rest are enough for a quorum of `size`.
  func spareReplicas(among voters: [NodeID], quorum size: Int) -> Symptom? {
    guard !canAllTalk(voters) else { return nil }
    for voter in voters where condition(of: voter) == .up {
      let rest = voters.filter { canAllTalk([voter, $0]) }
      let absent = voters.filter { !canTalk(voter, $0) }
      // A quorum is no comfort to a client that can't get to it.
      let isReached = runningClients.filter(hasSentLately).allSatisfy { client in
        rest.contains { canTalk(client, $0) }
      }
      guard rest.count >= size, rest.count + absent.count == voters.count, isReached,
        let cause = obstacle(to: .calls(from: [voter], to: absent))?.asOutage
      else { continue }
      return Symptom(
        fact: "\(cause.opening), but that left \(names(rest)), and a quorum takes only \(size).",
        about: absent
      ).citing(cause)
    }
    return nil
  }

  /// Reports the running nodes that lack a value, and can't get it from the node that accepted it.
  var strandedReplicas: Symptom? {
    for newest in newestValues {
      let writer = newest.stamp.node
      let behind = replicas.filter {
        condition(of: $0.id) == .up && $0.disk?.value(of: newest.key).stamp ?? Stamp() < newest.stamp
          && hasGoneSilent(writer, to: $0.id)
      }.map(\.id)
      guard !behind.isEmpty, let cause = obstacle(to: .from([writer], to: behind)) else { continue }
      return Symptom(
        fact: "\(names(behind)) didn't have \(newest.quotedValue), which \(name(writer)) had accepted, "
          + "and \(cause.clause).",
        about: behind
      ).citing(cause)
    }
    return nil
  }

  /// Reports two different values with one timestamp.
  var reusedStamp: Symptom? {
    let values = replicas.flatMap { $0.disk?.values ?? [] }
    for value in values {
      guard
        let twin = values.first(where: {
          $0.key == value.key && $0.stamp == value.stamp && $0.value != value.value
        })
      else { continue }
      return Symptom(
        fact:
          "\(name(value.stamp.node)) gave \(value.quotedValue) and \(twin.quotedValue) the same timestamp, "
          + "so the replicas couldn't tell which was newer.", about: [value.stamp.node])
    }
    return nil
  }

  /// Says which nodes have the newest value, if there's only one key.
  var newestValueSummary: String? {
    let values = newestValues
    guard values.count == 1, let newest = values.first else { return nil }
    let holders = replicas.filter { $0.disk?.value(of: newest.key) == newest }.map(\.id)
    let place = holders.count == replicas.count ? "every node" : names(holders)
    return "The value with the highest timestamp, \(newest.quotedValue), is on \(place)."
  }

  /// Says how far a write had spread when it was acknowledged, or timed out.
  func spread(of request: Operation) -> String? {
    let holders = nodes(storing: request)
    guard request.effect == .write, !holders.isEmpty else { return nil }
    if request.status == .timeout {
      return "The write of \(request.quotedInput) timed out, but that didn't undo it: "
        + "\(names(holders)) had stored it."
    }
    guard request.isAcknowledged else { return nil }
    let spread = holders == [request.node] ? "though no other node had it" : "which was on \(names(holders))"
    return "\(name(request.node)) acknowledged \(request.quotedInput), \(spread)."
  }
}
