import Engine

extension LamportClocks {
  /// A node that chats with its peers.
  ///
  /// A clock starts at zero, and ticks once for a send, a receive or a local event.
  /// Each node stores its clock on disk, so that a restart doesn't turn it back.
  ///
  /// If one event happened before another, it gets a lower timestamp. The converse doesn't hold, since
  /// concurrent events can have timestamps in either order.
  struct Member: Node {
    enum Message: NamedKinds {
      /// Carries the Lamport time at which it was sent.
      case chat(time: Int, EventNames)

      var time: Int {
        switch self {
        case .chat(let time, _): time
        }
      }

      var names: EventNames {
        switch self {
        case .chat(_, let names): names
        }
      }
    }

    enum Timer: String, CaseIterable, NamedKinds { case talk }

    struct Disk: Sendable { var time = 0 }

    private let id: NodeID
    private let peers: [NodeID]
    var settings: LamportClocks
    private(set) var disk: Disk
    private var isChatScheduled = false
    /// Whether the clock was lost with the disk, and no message has arrived since. Only the story reads it.
    private(set) var hasStartedOver: Bool

    init(id: NodeID, nodes: [NodeID], settings: LamportClocks, disk: Disk, hasStartedOver: Bool = false) {
      self.hasStartedOver = hasStartedOver
      self.id = id
      self.settings = settings
      self.disk = disk
      peers = nodes.filter { $0 != id }
    }

    /// Whether this node sends chat messages on its own.
    var isSender: Bool { id.index < settings.senderCount && !peers.isEmpty }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      if disk.time > 0 { io.report(LamportClocksDecision.resume(at: disk.time)) }
      scheduleChat(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .local:
        tick()
        io.reply(.none, to: call)
      case .tell(let name, let names):
        guard let peer = io.node(named: name), peers.contains(peer) else {
          // Turning the request down is a local event.
          tick()
          io.reply(.text("no other node is named \(name)"), to: call, .refused)
          return
        }
        chat(with: peer, names, &io)
        io.reply(.none, to: call)
      }
      scheduleChat(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      // Lamport's second clock rule (IR2): advance past both the local time and the message's timestamp.
      // Otherwise, a node whose clock is behind could seem to receive a message before it was sent.
      let time = max(disk.time, message.time) + 1
      io.report(
        LamportClocksDecision.receive(
          message, from: sender, clock: (disk.time, time), afterWipe: hasStartedOver))
      disk.time = time
      hasStartedOver = false
      scheduleChat(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      isChatScheduled = false
      // A timer that sends nothing is a local event.
      guard isSender else { return tick() }
      chat(with: io.random.element(of: peers), EventNames(), &io)
      scheduleChat(&io)
    }

    // MARK: The Lamport clock

    /// Applies Lamport's first clock rule (IR1): the clock increases between any two events. Without it, an
    /// event could share a timestamp with the one that caused it.
    private mutating func tick() { disk.time += 1 }

    // MARK: Chat

    private mutating func chat(with peer: NodeID, _ names: EventNames, _ io: inout Effects<Self>) {
      tick()
      io.send(.chat(time: disk.time, names), to: peer)
    }

    private mutating func scheduleChat(_ io: inout Effects<Self>) {
      guard isSender, !isChatScheduled else { return }
      isChatScheduled = true
      io.setTimer(.talk, after: io.random.duration(settings.chatInterval / 2...settings.chatInterval * 3 / 2))
    }

    // MARK: Statistics

    mutating func inheritStatistics(from previous: Member) {
      // A clock that had never ticked had nothing to lose.
      if previous.disk.time == 0, !previous.hasStartedOver { hasStartedOver = false }
    }
  }
}
