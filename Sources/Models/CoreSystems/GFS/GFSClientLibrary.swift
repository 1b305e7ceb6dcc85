import Engine

/// The app, which locates chunks and retries requests for its clients.
extension GFS.Server {
  /// A client request that the app hasn't responded to yet.
  struct PendingRequest: Sendable {
    let request: Request
    let call: CallID
    let start: Instant
    /// The servers that a read has tried since it last heard from the master.
    var triedServers: [NodeID] = []
    /// Whether to retry the request when the `heartbeat` timer next fires. The flag is toggled each time
    /// the timer fires.
    var isDueForRetry = false

    var chunk: Int { GFS.chunk(of: request.key ?? "") }
  }

  /// What the app remembers of the master's answers about a chunk.
  struct CachedLocation: Sendable {
    let version: Int
    /// The replicas that haven't failed a read since.
    var readers: [NodeID]
  }

  /// How long the app keeps retrying. There has to be a limit, because each retry can add a duplicate.
  private static let retryPeriod = Duration.seconds(4)

  /// Makes an attempt at a pending request, and asks the master unless it's a read with a cached replica.
  mutating func attemptRequest(at index: Int, _ io: inout Effects<Self>) {
    let pending = pendingRequests[index]
    let isAppend = pending.request.effect == .write
    if !isAppend, readNextReplica(for: index, &io) { return }
    io.send(.find(chunk: pending.chunk, call: pending.call.number, append: isAppend), to: GFS.master)
  }

  /// Forgets the replicas that a pending read has tried, and tries another. Returns false if none is left.
  @discardableResult
  private mutating func readNextReplica(for index: Int, _ io: inout Effects<Self>) -> Bool {
    let pending = pendingRequests[index]
    cachedLocations[pending.chunk]?.readers.removeAll(where: pending.triedServers.contains)
    guard let cached = cachedLocations[pending.chunk], let server = cached.readers.first else { return false }
    pendingRequests[index].triedServers.append(server)
    io.send(.fetch(chunk: pending.chunk, version: cached.version, call: pending.call.number), to: server)
    return true
  }

  /// Retries each pending request every other time that the `heartbeat` timer fires, for `retryPeriod`.
  mutating func retryPendingRequests(_ io: inout Effects<Self>) {
    while let oldest = pendingRequests.first, io.monotonic - oldest.start >= Self.retryPeriod {
      io.reply(.text("gave up"), to: oldest.call, .unknown)
      pendingRequests.removeFirst()
    }
    for index in pendingRequests.indices {
      if pendingRequests[index].isDueForRetry { attemptRequest(at: index, &io) }
      pendingRequests[index].isDueForRetry.toggle()
    }
  }

  /// Sends a pending request to a chunkserver, now that the master has said where its chunk is.
  mutating func dispatchRequest(
    for call: Int, at location: GFS.ChunkLocation, readers: [NodeID], _ io: inout Effects<Self>
  ) {
    guard !readers.isEmpty, let index = pendingRequests.firstIndex(where: { $0.call.number == call }) else {
      return
    }
    // A delayed answer mustn't lower the version, or a stale replica could pass for a current one.
    let version = max(location.version, cachedLocations[location.chunk]?.version ?? 0)
    cachedLocations[location.chunk] = CachedLocation(version: version, readers: readers)
    if case .append(let key, let value) = pendingRequests[index].request {
      io.send(.add(GFS.Record(key: key, callNumber: call, value: value), location), to: location.holders[0])
    } else {
      pendingRequests[index].triedServers = []
      readNextReplica(for: index, &io)
    }
  }

  mutating func handleData(_ records: CallLog<GFS.Record>?, for call: Int, _ io: inout Effects<Self>) {
    guard let index = pendingRequests.firstIndex(where: { $0.call.number == call }) else { return }
    if let records {
      let matches = records.filter { $0.key == pendingRequests[index].request.key }
      complete(call, .list(matches.map { .text($0.value) }), &io)
      return
    }
    // Another replica may be intact. After trying all of them, wait for the next periodic retry.
    readNextReplica(for: index, &io)
  }

  mutating func complete(_ call: Int, _ value: Value, _ io: inout Effects<Self>) {
    for pending in pendingRequests where pending.call.number == call { io.reply(value, to: pending.call) }
    pendingRequests.removeAll { $0.call.number == call }
  }
}
