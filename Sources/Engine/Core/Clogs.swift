/// Stalled messages: those held by a command, and those queued at the sending end of a clogged link.
extension Core {
  /// Stalls a message at the sending end of a clogged link, invalidating its scheduled arrival.
  mutating func holdAtClog(_ slot: Int) {
    flights[slot].state = .clogged
    flights[slot].hasLeft = false
    flights[slot].due -= now.microseconds
    flights[slot].order = 0
    holds.append(Hold(message: flights[slot].message, since: now.microseconds, before: 0))
  }

  /// Stalls a message wherever it is, until a command releases it.
  mutating func hold(_ slot: Int) {
    let wasClogged = flights[slot].state == .clogged
    let wasAwaitingDelivery = flights[slot].state == .ready
    flights[slot].state = .held
    flights[slot].isHandedOver = false
    if wasClogged { return }
    if !wasAwaitingDelivery { flights[slot].due -= now.microseconds }
    flights[slot].order = 0
    let message = flights[slot].message
    if let holdIndex = holds.firstIndex(where: { $0.message == message }) {
      holds[holdIndex].since = now.microseconds
    } else {
      holds.append(Hold(message: message, since: now.microseconds, before: 0))
    }
  }

  /// Resumes a held or clogged message with its remaining delay, to arrive no sooner than `earliest`.
  ///
  /// If the message hasn't left its sender and the link is clogged, it keeps waiting there.
  mutating func proceed(_ slot: Int, notBefore earliest: Int64 = 0) {
    let message = flights[slot]
    if !message.hasLeft, network.link(from: Int(message.from), to: Int(message.to)).isClogged {
      flights[slot].state = .clogged
      return
    }
    let due = max(earliest, now.microseconds + message.due)
    flights[slot].state = .flying
    flights[slot].hasLeft = true
    flights[slot].due = due
    flights[slot].order = schedule(.arrive, index: slot, at: due)
    guard let holdIndex = holds.firstIndex(where: { $0.message == message.message }) else { return }
    holds[holdIndex].before += now.microseconds - holds[holdIndex].since
  }

  mutating func clog(_ links: LinkSet, for duration: Duration) {
    let until = now.microseconds + duration.inMicroseconds
    network.clog(
      network.pairs(of: links).map { pair in
        Clog(pair: pair, until: until, order: schedule(.unclog, index: pair, at: until))
      })
  }

  /// Unclogs a directed link. The messages that were stuck on it arrive in the order they were sent.
  mutating func unclog(_ pair: Int) {
    network.unclog(pair)
    let link = network.ends(of: pair)
    var cloggedSlots: [Int] = []
    var liveMessages: Set<UInt32> = []
    for slot in flights.indices where flights[slot].state != .free {
      let message = flights[slot]
      liveMessages.insert(message.message)
      if message.state == .clogged, Int(message.from) == link.from, Int(message.to) == link.to {
        cloggedSlots.append(slot)
      }
    }
    // Forget the holds of messages that are no longer in flight.
    holds.removeAll { !liveMessages.contains($0.message) }
    var previousArrival: Int64 = 0
    for slot in cloggedSlots.sorted(by: { flights[$0].message < flights[$1].message }) {
      proceed(slot, notBefore: previousArrival)
      previousArrival = flights[slot].due
    }
  }

  /// Removes all partitions, cuts and clogs, and resets every link to the scenario's settings.
  mutating func heal() {
    let cloggedPairs = network.clogs.map(\.pair)
    network.heal()
    for pair in cloggedPairs { unclog(pair) }
  }
}
