/// Client operations: requests, timeouts, retries and replies.
///
/// An *operation* lasts from a client's first attempt until it gets a reply or gives up, and is identified by
/// its `number`. Each attempt sends the operation's *request* to one node, tagged with a `CallID`. While the
/// client waits for a reply, it tracks the operation as a *pending call*.
extension Core {
  /// Starts an operation. If `id` is a client, it sends the request over the network. If it's a node, it
  /// serves the request itself.
  ///
  /// `request` is the system's parsed form of `words`.
  mutating func invoke(_ id: NodeID, _ words: [Word], _ request: some ClientRequest) {
    let number = operations.count
    if isExternal { operationNumbers[id.index].append(number) }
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
      let requestIndex = store(.request(words + context, CallID(number: number, attempt: 1)))
      pendingWork.append(.dispatch(.request(requestIndex, operation: number), by: id.index))
    }
  }

  /// Sends an operation's request to its current target node, and schedules the attempt's timeout.
  private mutating func sendAttempt(_ number: Int) {
    let operation = operations[number]
    let endpoint = operation.client.index
    guard let client = setup.roster.client(operation.client) else { return }
    let clientIndex = endpoint - nodeCount
    let delay = clocks[endpoint].trueDelay(of: client.timeout.inMicroseconds)
    let sequence = schedule(.timeout, index: number, at: now.microseconds + delay)
    guard let callIndex = clients[clientIndex].pendingCalls.firstIndex(where: { $0.operation == number })
    else {
      return
    }
    clients[clientIndex].pendingCalls[callIndex].timeoutSequence = sequence
    let kind = nodeMessageKindCount + (schema.requests.firstIndex { $0.kind == operation.kind } ?? 0)
    send(
      .request(
        clients[clientIndex].pendingCalls[callIndex].words,
        CallID(number: number, attempt: operation.attempts)),
      kind: kind, from: endpoint, to: operation.node.index)
  }

  /// Returns the node that a client contacts on the given attempt, counting from 1.
  ///
  /// A client starts with its nearest node, then tries the others round-robin in ID order.
  func target(ofAttempt attempt: Int, by client: NodeID) -> NodeID {
    let first = setup.roster.client(client).flatMap { setup.roster.id(named: $0.nearestNode) } ?? client
    return NodeID((first.index + attempt - 1) % nodeCount)
  }

  /// Returns an operation's pending call, or nil if no client is waiting for its reply.
  func pendingCall(_ number: Int) -> ClientSlot.Call? {
    let index = operations[number].client.index - nodeCount
    guard index >= 0 else { return nil }
    return clients[index].pendingCalls.first { $0.operation == number }
  }

  /// Retries a timed-out operation at the next node, or ends it if the client has no attempts left.
  ///
  /// A frozen client handles the timeout when it thaws.
  mutating func handleTimeout(_ number: Int) {
    let id = operations[number].client
    let clientIndex = id.index - nodeCount
    if clients[clientIndex].condition == .frozen {
      clients[clientIndex].backlog.append(.timeout(number))
      return
    }
    logicalClocks.tick(id.index)
    guard let client = setup.roster.client(id), operations[number].attempts < client.maxAttempts else {
      endOperation(number, .timeout, nil)
      return
    }
    let attempt = operations[number].attempts
    record(
      .retry, detail: UInt8(truncatingIfNeeded: attempt), content: UInt32(number),
      lamport: logicalClocks.lamport[id.index])
    operations[number].attempts = attempt + 1
    operations[number].node = target(ofAttempt: attempt + 1, by: id)
    sendAttempt(number)
  }

  /// Sends a node's reply to the client. If the request was issued directly at a node, ends the operation
  /// immediately instead.
  mutating func send(_ reply: Reply, to call: CallID, from node: Int) {
    guard operations.indices.contains(call.number) else { return }
    let client = operations[call.number].client
    if setup.roster.isClient(client) {
      send(.reply(reply, call), kind: kinds.count - 1, from: node, to: client.index)
    } else if operations[call.number].status == .pending {
      endOperation(call.number, with: reply)
    }
  }

  /// Completes an operation when a reply reaches its client. Late and duplicate replies are ignored.
  mutating func completeCall(_ call: CallID, with reply: Reply) {
    guard pendingCall(call.number) != nil else { return }
    endOperation(call.number, with: reply)
  }

  /// Ends a pending operation because whoever issued it has crashed. Nobody is left to see an outcome, so the
  /// trace doesn't record one.
  mutating func abandonOperation(_ number: Int) {
    operations[number].status = .unknown
    operationDidEnd(number)
  }

  mutating func abandonOperations(issuedAt node: NodeID) {
    for operation in operations where operation.client == node && operation.status == .pending {
      abandonOperation(operation.number)
    }
  }

  private mutating func endOperation(_ number: Int, with reply: Reply) {
    if let context = reply.context { contexts[operations[number].client.index][context.key] = context.words }
    // A refusal speaks for only one attempt. Any other is still unanswered, so it may take effect.
    let isInDoubt =
      reply.status == .refused && operations[number].attempts > 1 && operations[number].effect != .read
    endOperation(number, isInDoubt ? .unknown : reply.status, reply.value)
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
