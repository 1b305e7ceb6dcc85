/// A fault for a message that is not sent yet.
struct DeferredFault: Sendable {
  let name: MessageName
  let fault: Fault
  /// The index of its command in the trace.
  let record: Int
}

extension Core {
  // MARK: Sending

  /// Sends a message: numbers it, stamps it, and gives it to the link. A link can delay, stop, lose or
  /// duplicate it.
  ///
  /// - Parameters:
  ///   - content: where the content of the message is, as in `SentMessage.content`.
  ///   - kind: an index of `kinds`.
  @inline(never)
  mutating func send(content: UInt32, kind: Int, from: Int, to: Int) {
    let cell = (from &* endpointCount &+ to) &* sentKinds &+ kind
    let number = sentCounts.increment(cell)
    stamps.tick(from)
    let message = SentMessage(from: from, to: to, kind: kind, copy: 0, number: number, content: content)
    let place = UInt32(truncatingIfNeeded: trace.messages.count)
    trace.messages.append(message)
    let stamp = stamps.lamport[from]
    record(.send, content: place, lamport: stamp)
    let chance = network.chances.chance(of: message)
    guard let link = network.plainLink(from: from, to: to) else {
      return sendOverFaultyLink(message, place, stamp, chance)
    }
    if chance.isLost(ppm: link.lossPPM) { return loseAtOnce(place, lamport: stamp, .chance) }
    let index = launch(message, place, stamp, due: now.microseconds &+ link.delay(chance))
    stamps.stamp(flight: index, from: from)
    if !deferredFaults.isEmpty { applyDeferredFaults(to: index) }
  }

  mutating func send(_ call: ClientMessage, kind: Int, from: Int, to: Int) {
    send(content: keep(call), kind: kind, from: from, to: to)
  }
  /// Stores a request or a reply, and returns its index in `Trace.calls`.
  mutating func keep(_ call: ClientMessage) -> UInt32 {
    trace.calls.append(call)
    return UInt32(truncatingIfNeeded: trace.calls.count - 1)
  }

  /// Sends a message over a link that may stop, lose, duplicate or clog it.
  @inline(never)
  private mutating func sendOverFaultyLink(
    _ message: SentMessage, _ place: UInt32, _ stamp: UInt32, _ chance: MessageRandomness
  ) {
    let from = Int(message.from)
    let to = Int(message.to)
    let link = network.link(from: from, to: to)
    if let loss = network.block(from: from, to: to, link, kind: message.kind)
      ?? (chance.isLost(ppm: link.rule.lossPPM) ? .chance : nil)
    {
      return loseAtOnce(place, lamport: stamp, loss)
    }
    let index = launch(message, place, stamp, due: now.microseconds &+ link.rule.delay(chance))
    stamps.stamp(flight: index, from: from)
    if link.isClogged { holdAtClog(index) }
    if link.rule.doubles(chance) { duplicate(index) }
    if !deferredFaults.isEmpty { applyDeferredFaults(to: index) }
  }

  /// Records that a message was lost as it was sent.
  @inline(never)
  private mutating func loseAtOnce(_ message: UInt32, lamport: UInt32, _ reason: LossReason) {
    record(.lost, detail: reason.rawValue, content: message, lamport: lamport)
    if !deferredFaults.isEmpty { forgetDeferredFaults(trace.messages[Int(message)]) }
  }

  @inline(__always)
  private mutating func launch(_ message: SentMessage, _ place: UInt32, _ stamp: UInt32, due: Int64) -> Int {
    launch(
      InFlightMessage(
        message: place, content: message.content, lamport: stamp, from: Int32(message.from),
        to: Int32(message.to), sent: now.microseconds, due: due, order: nextOrder(),
        isCall: message.kind >= messageKindCount))
  }
  @inline(__always)
  private mutating func launch(_ flight: InFlightMessage) -> Int {
    let index: Int
    if freeFlight != .max {
      index = Int(freeFlight)
      freeFlight = flights[index].message
      flights[index] = flight
    } else {
      index = flights.count
      flights.append(flight)
    }
    queue.push(
      Scheduled(
        time: flight.due, order: flight.order, index: UInt32(truncatingIfNeeded: index), kind: .arrive))
    return index
  }

  /// Sends a copy of a message that is under way, with a delay of its own.
  mutating func duplicate(_ index: Int) {
    var copy = flights[index]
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
    let launched = launch(copy)
    stamps.copyStamp(from: index, to: launched)
    // If the original has not left its sender because of a clog, the copy waits there as well.
    if !copy.hasLeft { holdAtClog(launched) }
  }

  /// Damages a message that is under way. The damaged content is computed only when somebody reads it.
  mutating func corrupt(_ index: Int) {
    let whole = flights[index].message
    let message = trace.messages[Int(whole)]
    let damaged = UInt32(truncatingIfNeeded: trace.messages.count)
    trace.messages.append(
      SentMessage(
        from: Int(message.from), to: Int(message.to), kind: message.kind, copy: message.copy,
        number: message.number, content: whole, isCorrupt: true))
    flights[index].damage = damaged
    record(.damage, content: damaged, lamport: 0)
  }

  // MARK: Names

  func name(of message: SentMessage) -> MessageName { MessageName(message, kinds) }
  func name(of flight: InFlightMessage) -> MessageName { name(of: trace.messages[Int(flight.message)]) }

  // MARK: Arriving

  mutating func lose(_ index: Int, _ reason: LossReason) {
    let flight = flights[index]
    record(.lost, detail: reason.rawValue, content: flight.shown, lamport: stamps.lamport[Int(flight.from)])
    freeSlot(index)
  }

  /// Frees the slot of a message that is no longer under way.
  @inline(__always)
  private mutating func freeSlot(_ index: Int) {
    flights[index].state = .free
    flights[index].message = freeFlight
    freeFlight = UInt32(truncatingIfNeeded: index)
  }

  /// Handles a message that reaches the other end of its link. It is lost if the link is cut by now, or if
  /// the receiver is down.
  @inline(__always)
  mutating func arrive(_ index: Int) -> HandlerCall {
    let to = Int(flights[index].to)
    if _fastPath(!isManual && !network.stopsAny && to < nodeCount && canHandle(to)) { return deliver(index) }
    return arriveWithObstacles(index, at: to)
  }
  @inline(never)
  private mutating func arriveWithObstacles(_ index: Int, at to: Int) -> HandlerCall {
    if isManual, !flights[index].isHandedOver {
      stayAtEnd(index)
    } else if network.stopsAny, let loss = block(index) {
      lose(index, loss)
    } else if to >= nodeCount {
      return arriveAtClient(index, to - nodeCount)
    } else if canHandle(to) {
      return deliver(index)
    } else if nodes[to].condition == .down {
      lose(index, .receiverDown)
    } else {
      queueUp(.flight(index), at: to)
    }
    return .none
  }

  private func block(_ index: Int) -> LossReason? {
    let from = Int(flights[index].from)
    let to = Int(flights[index].to)
    let link = network.link(from: from, to: to)
    return network.block(from: from, to: to, link, kind: trace.messages[Int(flights[index].message)].kind)
  }

  private mutating func arriveAtClient(_ index: Int, _ client: Int) -> HandlerCall {
    switch clients[client].condition {
    case .down: lose(index, .receiverDown)
    case .frozen:
      flights[index].state = .waiting
      clients[client].waiting.append(.flight(index))
    case .up: return deliver(index)
    }
    return .none
  }

  /// Delivers a message that has arrived. Returns what its node has to handle, or `none`.
  @inline(__always)
  mutating func deliver(_ index: Int) -> HandlerCall {
    if flights[index].damage != 0 || flights[index].isCall { return deliverSpecial(index) }
    let from = Int(flights[index].from)
    let to = Int(flights[index].to)
    let content = Int(flights[index].content)
    let due = flights[index].due
    receive(index, to)
    waited = due < now.microseconds && nodes[to].since == now.microseconds ? now.microseconds &- due : 0
    return HandlerCall(.receive, node: to, sender: from, content: content)
  }

  /// Does the same as `deliver`, for requests, replies and damaged messages.
  @inline(never)
  private mutating func deliverSpecial(_ index: Int) -> HandlerCall {
    let flight = flights[index]
    let to = Int(flight.to)
    if flight.isCorrupt, detectsCorruption {
      lose(index, .damaged)
      return .none
    }
    receive(index, to)
    if flight.isCorrupt {
      return HandlerCall(.receiveCorrupt, node: to, sender: Int(flight.from), content: Int(flight.damage))
    }
    guard case .reply(let reply, let call) = trace.calls[Int(flight.content)] else {
      return HandlerCall(.serve, node: to, content: Int(flight.content))
    }
    close(call, with: reply)
    return .none
  }

  @inline(__always)
  private mutating func receive(_ index: Int, _ to: Int) {
    stamps.receive(to, flight: index, lamport: flights[index].lamport)
    record(.receive, content: flights[index].shown, lamport: stamps.lamport[to])
    freeSlot(index)
  }
}

extension MessageName {
  /// - Parameter kinds: the names of the kinds of message, by their index.
  init(_ message: SentMessage, _ kinds: [String]) {
    self.init(
      from: NodeID(Int(message.from)), to: NodeID(Int(message.to)), kind: kinds[message.kind],
      number: Int(message.number), copy: message.copy == 0 ? nil : Int(message.copy))
  }
}
