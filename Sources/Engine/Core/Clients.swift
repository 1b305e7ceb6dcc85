/// Client operations: requests, timeouts, retries and replies.
extension Core {
  /// Starts an operation. A client sends the request over the network, while a node serves it locally.
  ///
  /// `request` is the system's parsed form of `words`.
  mutating func invoke(_ id: NodeID, _ words: [Word], _ request: some ClientRequest) {
    let number = operations.count
    addOperation(
      Operation(
        number: number, client: id, words: words, kind: words.first?.text ?? "", effect: request.effect,
        key: request.key, input: request.input, invoked: now, node: target(ofAttempt: 1, by: id),
        startTraceIndex: trace.records.count))
    let context = request.contextKey.flatMap { contexts[id.index][$0] } ?? []
    if setup.roster.isClient(id) {
      let call = ClientSlot.Call(operation: number, words: words + context, timeoutSequence: 0)
      clients[id.index - nodeCount].pendingCalls.append(call)
      sendAttempt(number)
    } else {
      let call = store(.request(words + context, CallID(number: number, attempt: 1)))
      pendingWork.append(.dispatch(.request(call, operation: number), by: id.index))
    }
  }

  /// Sends an operation's request to its current target node, and schedules the attempt's timeout.
  private mutating func sendAttempt(_ number: Int) {
    let operation = operations[number]
    let endpoint = operation.client.index
    guard let client = setup.roster.client(operation.client) else { return }
    let slot = endpoint - nodeCount
    let delay = clocks[endpoint].trueDelay(of: client.timeout.inMicroseconds)
    let sequence = schedule(.timeout, index: number, at: now.microseconds + delay)
    guard let callIndex = clients[slot].pendingCalls.firstIndex(where: { $0.operation == number }) else {
      return
    }
    clients[slot].pendingCalls[callIndex].timeoutSequence = sequence
    let kind = messageKindCount + (schema.requests.firstIndex { $0.kind == operation.kind } ?? 0)
    send(
      .request(
        clients[slot].pendingCalls[callIndex].words, CallID(number: number, attempt: operation.attempts)),
      kind: kind, from: endpoint, to: operation.node.index)
  }

  /// Returns the node that a client contacts on the given attempt, counting from 1.
  ///
  /// A client starts with its nearest node, then tries the others round-robin in ID order.
  func target(ofAttempt attempt: Int, by client: NodeID) -> NodeID {
    let first = setup.roster.client(client).flatMap { setup.roster.id(named: $0.near) } ?? client
    return NodeID((first.index + attempt - 1) % nodeCount)
  }

  /// Returns the call for an operation, or nil if no client is waiting for its reply.
  func pendingCall(_ operation: Int) -> ClientSlot.Call? {
    let index = operations[operation].client.index - nodeCount
    guard index >= 0 else { return nil }
    return clients[index].pendingCalls.first { $0.operation == operation }
  }

  /// Retries a timed-out operation at the next node, or ends it if the client has no attempts left.
  ///
  /// A frozen client handles the timeout when it thaws.
  mutating func handleTimeout(_ number: Int) {
    let id = operations[number].client
    let slot = id.index - nodeCount
    if clients[slot].condition == .frozen {
      clients[slot].backlog.append(.timeout(number))
      return
    }
    logicalClocks.tick(id.index)
    guard let client = setup.roster.client(id), operations[number].attempts < client.maxAttempts else {
      endOperation(number, .timeout, nil)
      return
    }
    let attempts = operations[number].attempts
    record(
      .retry, detail: UInt8(truncatingIfNeeded: attempts), content: UInt32(number),
      lamport: logicalClocks.lamport[id.index])
    operations[number].attempts = attempts + 1
    operations[number].node = target(ofAttempt: attempts + 1, by: id)
    sendAttempt(number)
  }

  /// Sends a node's reply to the client. If the request was issued at a node, completes it immediately.
  mutating func send(_ reply: Reply, to call: CallID, from index: Int) {
    guard operations.indices.contains(call.number) else { return }
    let client = operations[call.number].client
    if setup.roster.isClient(client) {
      send(.reply(reply, call), kind: kinds.count - 1, from: index, to: client.index)
    } else if operations[call.number].status == .pending {
      endOperation(call.number, with: reply)
    }
  }

  /// Completes an operation when a reply reaches its client. Late and duplicate replies are ignored.
  mutating func completeCall(_ call: CallID, with reply: Reply) {
    guard pendingCall(call.number) != nil else { return }
    endOperation(call.number, with: reply)
  }

  private mutating func endOperation(_ number: Int, with reply: Reply) {
    if let context = reply.context { contexts[operations[number].client.index][context.key] = context.words }
    endOperation(number, reply.status, reply.value)
  }

  private mutating func endOperation(_ number: Int, _ status: Operation.Status, _ value: Value?) {
    let index = operations[number].client.index
    if index >= nodeCount {
      clients[index - nodeCount].pendingCalls.removeAll { $0.operation == number }
    }
    operations[number].returned = now
    operations[number].endTraceIndex = trace.records.count
    operations[number].status = status
    operations[number].output = value?.resolvingNames(in: setup.roster)
    operationDidEnd(number)
    record(.outcome, content: UInt32(number), lamport: logicalClocks.lamport[index])
  }
}
