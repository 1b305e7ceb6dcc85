import Engine

extension MutualExclusion {
  /// One of the processes that take turns.
  struct Peer: Node {
    /// Every message carries the timestamp of the request that it's about, so that a late or duplicated OK
    /// can't count toward a later request.
    enum Message: Hashable, NamedKinds {
      case request(Int)
      case ok(Int)
      /// Repeats a request that's gone unanswered, and asks for a sign of life.
      case probe(Int)
      /// Answers a probe while the OK is deferred.
      case busy(Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case leave, timeout }

    enum State: String, CaseIterable, Sendable { case released, wanted, held }

    /// A crash can safely erase everything else: it withdraws the process's own request, and probes bring
    /// back the deferred ones.
    struct Disk: Sendable {
      /// The highest timestamp that the process has used or seen.
      var clock = 0
    }

    let others: [NodeID]
    var settings: MutualExclusion
    private(set) var disk: Disk
    private(set) var state = State.released
    /// The timestamp of its latest request.
    private(set) var timestamp = 0
    /// The timestamp that was chosen for that request, if the clock had already reached it.
    private(set) var rejectedTimestamp: Int?
    /// The peers whose OK it still needs.
    private(set) var missing: [NodeID] = []
    /// The peers whose silence it took for an OK.
    private(set) var presumedDead: [NodeID] = []
    /// The peers that haven't answered the last probe.
    private var silent: [NodeID] = []
    /// The requests that it will answer when it leaves, in order of arrival.
    private var queue: [(sender: NodeID, timestamp: Int)] = []
    private var calls: [CallID] = []

    init(others: [NodeID], settings: MutualExclusion, disk: Disk) {
      self.others = others
      self.settings = settings
      self.disk = disk
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard state != .held else { return io.reply(.int(timestamp), to: call) }
      calls.append(call)
      if state == .released { ask(preferring: request.timestamp, &io) }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let theirs), .probe(let theirs):
        if settings.catchesUp { disk.clock = max(disk.clock, theirs) }
        let isAhead = (timestamp, settings.ids[io.id]) < (theirs, settings.ids[sender])
        if state == .held || state == .wanted && isAhead {
          deferReply(to: sender, theirs, &io)
          if case .probe = message { io.send(.busy(theirs), to: sender) }
        } else {
          if state == .wanted { io.report(Decision.yield(to: sender, theirs: theirs, own: timestamp)) }
          io.send(.ok(theirs), to: sender)
        }
      case .ok(timestamp) where state == .wanted:
        missing.removeAll { $0 == sender }
        if missing.isEmpty { enter(&io) }
      case .busy(timestamp): silent.removeAll { $0 == sender }
      case .ok, .busy: break
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .leave: leave(&io)
      case .timeout:
        if settings.silence == .consent { giveUpOnSilentPeers(&io) }
        if missing.isEmpty { enter(&io) } else { probe(&io) }
      }
    }

    private mutating func ask(preferring chosen: Int?, _ io: inout Effects<Self>) {
      timestamp = max(disk.clock + 1, chosen ?? 0)
      rejectedTimestamp = chosen == timestamp ? nil : chosen
      if let rejectedTimestamp { io.report(Decision.raise(rejectedTimestamp, to: timestamp)) }
      disk.clock = timestamp
      state = .wanted
      missing = others
      io.broadcast(.request(timestamp), to: others)
      io.setTimer(.timeout, after: settings.timeout)
    }

    private mutating func deferReply(to sender: NodeID, _ theirs: Int, _ io: inout Effects<Self>) {
      guard !queue.contains(where: { $0 == (sender, theirs) }) else { return }
      queue.append((sender, theirs))
      io.report(Decision.deferReply(to: sender, theirs: theirs, own: state == .held ? nil : timestamp))
    }

    private mutating func enter(_ io: inout Effects<Self>) {
      state = .held
      io.note("enters its critical section")
      for call in calls { io.reply(.int(timestamp), to: call) }
      calls = []
      io.cancel(.timeout)
      io.setTimer(.leave, after: settings.holdTime)
    }

    private mutating func leave(_ io: inout Effects<Self>) {
      state = .released
      io.note("leaves its critical section")
      for request in queue { io.send(.ok(request.timestamp), to: request.sender) }
      queue = []
      silent = []
      presumedDead = []
      rejectedTimestamp = nil
    }

    private mutating func probe(_ io: inout Effects<Self>) {
      silent = missing
      for peer in missing { io.report(Decision.probe(peer)) }
      io.broadcast(.probe(timestamp), to: missing)
      io.setTimer(.timeout, after: settings.timeout)
    }

    private mutating func giveUpOnSilentPeers(_ io: inout Effects<Self>) {
      for peer in silent where missing.contains(peer) {
        missing.removeAll { $0 == peer }
        presumedDead.append(peer)
        io.report(Decision.giveUp(on: peer))
      }
    }

    // MARK: For the checkers and the picture

    /// The peers whose OK it's holding back.
    var deferred: [NodeID] { queue.map(\.sender).uniqued() }
  }
}
