/// Stalled messages: those stopped by a `hold` command, and those queued at the sending end of a clogged
/// link.
///
/// A `slot` is an index into `inFlight`. While a message is stalled, its `due` stores the remaining delay
/// instead of the arrival time. A `pair` identifies a directed link; see `Network`.
extension Core {
  /// Stalls a message at the sending end of a clogged link, invalidating its scheduled arrival.
  mutating func stallAtClog(_ slot: Int) {
    inFlight[slot].state = .clogged
    inFlight[slot].hasLeftSender = false
    inFlight[slot].due -= now.microseconds
    inFlight[slot].sequence = 0
    stalls.append(
      Stall(messageIndex: inFlight[slot].messageIndex, since: now.microseconds, accumulatedDuration: 0))
  }

  /// Stalls a message wherever it is, until a command releases it.
  mutating func hold(_ slot: Int) {
    let wasClogged = inFlight[slot].state == .clogged
    let wasAwaitingDelivery = inFlight[slot].state == .awaitingDelivery
    inFlight[slot].state = .held
    inFlight[slot].isClearedForDelivery = false
    if wasClogged { return }
    if !wasAwaitingDelivery { inFlight[slot].due -= now.microseconds }
    inFlight[slot].sequence = 0
    let messageIndex = inFlight[slot].messageIndex
    if let stallIndex = stalls.firstIndex(where: { $0.messageIndex == messageIndex }) {
      stalls[stallIndex].since = now.microseconds
    } else {
      stalls.append(Stall(messageIndex: messageIndex, since: now.microseconds, accumulatedDuration: 0))
    }
  }

  /// Resumes a held or clogged message with its remaining delay, to arrive no sooner than `earliest`.
  ///
  /// If the message hasn't left its sender and the link is clogged, it keeps waiting there.
  mutating func release(_ slot: Int, notBefore earliest: Int64 = 0) {
    let message = inFlight[slot]
    if !message.hasLeftSender, network.link(from: Int(message.from), to: Int(message.to)).isClogged {
      inFlight[slot].state = .clogged
      return
    }
    let due = max(earliest, now.microseconds + message.due)
    inFlight[slot].state = .inTransit
    inFlight[slot].hasLeftSender = true
    inFlight[slot].due = due
    inFlight[slot].sequence = schedule(.arrive, index: slot, at: due)
    guard let stallIndex = stalls.firstIndex(where: { $0.messageIndex == message.messageIndex }) else {
      return
    }
    stalls[stallIndex].accumulatedDuration += now.microseconds - stalls[stallIndex].since
  }

  mutating func clog(_ links: LinkSet, for duration: Duration) {
    let until = now.microseconds + duration.inMicroseconds
    network.clog(
      network.pairs(of: links).map { pair in
        Clog(pair: pair, until: until, sequence: schedule(.unclog, index: pair, at: until))
      })
  }

  /// Unclogs a directed link. The messages that were stuck on it arrive in the order they were sent.
  mutating func unclog(_ pair: Int) {
    network.unclog(pair)
    let link = network.endpoints(of: pair)
    var cloggedSlots: [Int] = []
    var inFlightIndices: Set<UInt32> = []
    for slot in inFlight.indices where inFlight[slot].state != .free {
      let message = inFlight[slot]
      inFlightIndices.insert(message.messageIndex)
      if message.state == .clogged, Int(message.from) == link.from, Int(message.to) == link.to {
        cloggedSlots.append(slot)
      }
    }
    // Forget the stalls of messages that are no longer in flight.
    stalls.removeAll { !inFlightIndices.contains($0.messageIndex) }
    var previousArrival: Int64 = 0
    for slot in cloggedSlots.sorted(by: { inFlight[$0].messageIndex < inFlight[$1].messageIndex }) {
      release(slot, notBefore: previousArrival)
      previousArrival = inFlight[slot].due
    }
  }

  /// Removes all partitions, cuts and clogs, and resets every link to the scenario's settings.
  mutating func heal() {
    let cloggedPairs = network.clogs.map(\.pair)
    network.heal()
    for pair in cloggedPairs { unclog(pair) }
  }
}
