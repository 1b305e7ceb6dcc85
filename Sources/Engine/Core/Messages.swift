/// A fault aimed at a message that hasn't been sent yet.
struct DeferredFault: Sendable {
  let name: MessageName
  let fault: Fault
  /// The index of its command in `Trace.records`.
  let record: Int
}

/// The life of a message, from sending to delivery or loss. A `slot` is an index into `inFlight`.
extension Core {
  // MARK: Sending

  /// Numbers and timestamps a message, then puts it on the link, which may delay, lose or duplicate it.
  ///
  /// `content` locates the message's content (see `SentMessage.content`), and `kind` is an index into
  /// `kinds`.
  @inline(never)
  mutating func send(content: UInt32, kind: Int, from: Int, to: Int) {
    let counter = (from &* endpointCount &+ to) &* sentKinds &+ kind
    let number = sentCounts.increment(counter)
    stamps.tick(from)
    let message = SentMessage(from: from, to: to, kind: kind, copy: 0, number: number, content: content)
    let messageIndex = UInt32(truncatingIfNeeded: trace.messages.count)
    trace.messages.append(message)
    let timestamp = stamps.lamport[from]
    record(.send, content: messageIndex, lamport: timestamp)
    let randomness = network.chances.chance(of: message)
    guard let link = network.plainLink(from: from, to: to) else {
      sendOverFaultyLink(message, messageIndex, timestamp, randomness)
      return
    }
    if randomness.isLost(ppm: link.lossPPM) {
      loseAtOnce(messageIndex, lamport: timestamp, .chance)
      return
    }
    let slot = launch(message, messageIndex, timestamp, due: now.microseconds &+ link.delay(randomness))
    stamps.stamp(flight: slot, from: from)
    if !deferredFaults.isEmpty { applyDeferredFaults(to: slot) }
  }

  mutating func send(_ message: ClientMessage, kind: Int, from: Int, to: Int) {
    send(content: keep(message), kind: kind, from: from, to: to)
  }

  /// Stores a request or reply, and returns its index in `Trace.clientMessages`.
  mutating func keep(_ message: ClientMessage) -> UInt32 {
    trace.calls.append(message)
    return UInt32(truncatingIfNeeded: trace.calls.count - 1)
  }

  /// The slow path of `send`, for links that aren't a `PlainLink`.
  @inline(never)
  private mutating func sendOverFaultyLink(
    _ message: SentMessage, _ messageIndex: UInt32, _ timestamp: UInt32, _ randomness: MessageRandomness
  ) {
    let from = Int(message.from)
    let to = Int(message.to)
    let link = network.link(from: from, to: to)
    if let reason = network.block(from: from, to: to, link, kind: message.kind) {
      loseAtOnce(messageIndex, lamport: timestamp, reason)
      return
    }
    if randomness.isLost(ppm: link.rule.lossPPM) {
      loseAtOnce(messageIndex, lamport: timestamp, .chance)
      return
    }
    let slot = launch(message, messageIndex, timestamp, due: now.microseconds &+ link.rule.delay(randomness))
    stamps.stamp(flight: slot, from: from)
    if link.isClogged { holdAtClog(slot) }
    if link.rule.doubles(randomness) { duplicate(slot) }
    if !deferredFaults.isEmpty { applyDeferredFaults(to: slot) }
  }

  /// Records that a message was lost as soon as it was sent.
  @inline(never)
  private mutating func loseAtOnce(_ message: UInt32, lamport: UInt32, _ reason: LossReason) {
    record(.lost, detail: reason.rawValue, content: message, lamport: lamport)
    if !deferredFaults.isEmpty { forgetDeferredFaults(trace.messages[Int(message)]) }
  }

  @inline(__always)
  private mutating func launch(
    _ message: SentMessage, _ messageIndex: UInt32, _ timestamp: UInt32, due: Int64
  ) -> Int {
    launch(
      InFlightMessage(
        message: messageIndex, content: message.content, lamport: timestamp, from: Int32(message.from),
        to: Int32(message.to), sent: now.microseconds, due: due, order: nextOrder(),
        isCall: message.kind >= messageKindCount))
  }

  /// Stores a message in a free slot, schedules its arrival and returns the slot.
  @inline(__always)
  private mutating func launch(_ message: InFlightMessage) -> Int {
    let slot: Int
    if freeFlight != .max {
      slot = Int(freeFlight)
      freeFlight = flights[slot].message
      flights[slot] = message
    } else {
      slot = flights.count
      flights.append(message)
    }
    queue.push(
      Scheduled(
        time: message.due, order: message.order, index: UInt32(truncatingIfNeeded: slot), kind: .arrive))
    return slot
  }

  /// Sends a copy of a message in flight, with its own random delay.
  mutating func duplicate(_ slot: Int) {
    var copy = flights[slot]
    let original = trace.messages[Int(copy.shown)]
    let count = copies[original.name, default: 0] &+ 1
    copies[original.name] = count
    let message = SentMessage(
      from: Int(original.from), to: Int(original.to), kind: original.kind, copy: count,
      number: original.number, content: original.content, isCorrupt: original.isCorrupt)
    copy.message = UInt32(truncatingIfNeeded: trace.messages.count)
    trace.messages.append(message)
    if copy.isCorrupt { copy.damage = copy.message }
    copy.state = .flying
    copy.isHandedOver = false
    copy.sent = now.microseconds
    let from = Int(copy.from)
    let to = Int(copy.to)
    copy.due =
      now.microseconds + network.link(from: from, to: to).rule.copyDelay(network.chances.chance(of: message))
    copy.order = nextOrder()
    let copySlot = launch(copy)
    stamps.copyStamp(from: slot, to: copySlot)
    // If the original is stuck behind a clog, so is the copy.
    if !copy.hasLeft { holdAtClog(copySlot) }
  }

  /// Marks a message in flight as corrupted. The corrupted content is computed on demand.
  mutating func corrupt(_ slot: Int) {
    let originalIndex = flights[slot].message
    let message = trace.messages[Int(originalIndex)]
    let corruptedIndex = UInt32(truncatingIfNeeded: trace.messages.count)
    trace.messages.append(
      SentMessage(
        from: Int(message.from), to: Int(message.to), kind: message.kind, copy: message.copy,
        number: message.number, content: originalIndex, isCorrupt: true))
    flights[slot].damage = corruptedIndex
    record(.damage, content: corruptedIndex, lamport: 0)
  }

  // MARK: Names

  func name(of message: SentMessage) -> MessageName { MessageName(message, kinds) }
  func name(of message: InFlightMessage) -> MessageName { name(of: trace.messages[Int(message.message)]) }

  // MARK: Arriving

  /// Drops a message in flight and records why.
  mutating func lose(_ slot: Int, _ reason: LossReason) {
    let message = flights[slot]
    record(.lost, detail: reason.rawValue, content: message.shown, lamport: stamps.lamport[Int(message.from)])
    freeSlot(slot)
  }

  /// Returns a slot to the free list.
  @inline(__always)
  private mutating func freeSlot(_ slot: Int) {
    flights[slot].state = .free
    flights[slot].message = freeFlight
    freeFlight = UInt32(truncatingIfNeeded: slot)
  }

  /// Handles a message reaching its destination. It's lost if the link is now cut or the receiver is down.
  @inline(__always)
  mutating func arrive(_ slot: Int) -> HandlerCall {
    let to = Int(flights[slot].to)
    if _fastPath(!isManual && !network.stopsAny && to < nodeCount && canHandle(to)) { return deliver(slot) }
    return arriveWithObstacles(slot, at: to)
  }

  @inline(never)
  private mutating func arriveWithObstacles(_ slot: Int, at to: Int) -> HandlerCall {
    if isManual, !flights[slot].isHandedOver {
      stayAtEnd(slot)
    } else if network.stopsAny, let reason = block(slot) {
      lose(slot, reason)
    } else if to >= nodeCount {
      return arriveAtClient(slot, to - nodeCount)
    } else if canHandle(to) {
      return deliver(slot)
    } else if nodes[to].condition == .down {
      lose(slot, .receiverDown)
    } else {
      queueUp(.flight(slot), at: to)
    }
    return .none
  }

  /// Returns why the message's link is blocking it, or nil if it can get through.
  private func block(_ slot: Int) -> LossReason? {
    let from = Int(flights[slot].from)
    let to = Int(flights[slot].to)
    let link = network.link(from: from, to: to)
    return network.block(from: from, to: to, link, kind: trace.messages[Int(flights[slot].message)].kind)
  }

  private mutating func arriveAtClient(_ slot: Int, _ client: Int) -> HandlerCall {
    switch clients[client].condition {
    case .down: lose(slot, .receiverDown)
    case .frozen:
      flights[slot].state = .waiting
      clients[client].waiting.append(.flight(slot))
    case .up: return deliver(slot)
    }
    return .none
  }

  /// Delivers a message that has arrived. Returns the handler to run, or `.none` if there isn't one.
  @inline(__always)
  mutating func deliver(_ slot: Int) -> HandlerCall {
    if flights[slot].damage != 0 || flights[slot].isCall { return deliverSpecial(slot) }
    let from = Int(flights[slot].from)
    let to = Int(flights[slot].to)
    let content = Int(flights[slot].content)
    let due = flights[slot].due
    receive(slot, to)
    // An overdue message at a node whose condition has only just changed was waiting for it to thaw.
    waited = due < now.microseconds && nodes[to].since == now.microseconds ? now.microseconds &- due : 0
    return HandlerCall(.receive, node: to, sender: from, content: content)
  }

  /// The slow path of `deliver`, for requests, replies and corrupted messages.
  @inline(never)
  private mutating func deliverSpecial(_ slot: Int) -> HandlerCall {
    let message = flights[slot]
    let to = Int(message.to)
    if message.isCorrupt, detectsCorruption {
      lose(slot, .damaged)
      return .none
    }
    receive(slot, to)
    if message.isCorrupt {
      return HandlerCall(.receiveCorrupt, node: to, sender: Int(message.from), content: Int(message.damage))
    }
    guard case .reply(let reply, let call) = trace.calls[Int(message.content)] else {
      return HandlerCall(.serve, node: to, content: Int(message.content))
    }
    close(call, with: reply)
    return .none
  }

  /// Updates the receiver's logical clocks, records the delivery and frees the slot.
  @inline(__always)
  private mutating func receive(_ slot: Int, _ to: Int) {
    stamps.receive(to, flight: slot, lamport: flights[slot].lamport)
    record(.receive, content: flights[slot].shown, lamport: stamps.lamport[to])
    freeSlot(slot)
  }
}

extension MessageName {
  /// Creates the name of a sent message, looking up the name of its kind in `kinds`.
  init(_ message: SentMessage, _ kinds: [String]) {
    self.init(
      from: NodeID(Int(message.from)), to: NodeID(Int(message.to)), kind: kinds[message.kind],
      number: Int(message.number), copy: message.copy == 0 ? nil : Int(message.copy))
  }
}
