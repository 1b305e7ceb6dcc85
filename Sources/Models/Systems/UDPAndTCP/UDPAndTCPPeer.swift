import Engine

extension UDPAndTCP {
  /// Either the sender or the receiver.
  ///
  /// The TCP-like protocol is in `Stream.swift`.
  struct Peer: Node {
    typealias Request = Never
    typealias Message = StreamMessage

    enum Timer: String, CaseIterable, NamedKinds {
      case next, retransmit
      case giveUp = "give_up"
    }

    /// The node to send numbers to, or nil on the receiver itself.
    let receiver: NodeID?

    var settings: UDPAndTCP {
      didSet { sendingEnd?.timeouts = settings.timeouts }
    }

    private(set) var sent: [Int] = []
    private(set) var received: [Int] = []
    /// The sending end of the stream, or nil on the receiver.
    private(set) var sendingEnd: StreamSender?
    /// When the give-up timer was set, since it can be fired early.
    private var waitingSince = Instant.zero
    /// The receiving end of the stream, or nil on the sender.
    private(set) var receivingEnd: StreamReceiver?

    init(receiver: NodeID?, settings: UDPAndTCP) {
      self.receiver = receiver
      self.settings = settings
      if receiver == nil {
        receivingEnd = StreamReceiver()
      } else {
        sendingEnd = StreamSender(timeouts: settings.timeouts)
      }
    }

    mutating func start(_ io: inout Effects<Self>) {
      if receiver != nil { io.setTimer(.next, after: settings.interval) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .next: sendNext(&io)
      case .retransmit: perform(sendingEnd?.wake(.retransmit, &io.random), &io)
      case .giveUp: perform(sendingEnd?.wake(.giveUp, &io.random), &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      if case .datagram(let number) = message {
        io.report(TransportDecision.acceptDatagram(number, after: received))
        deliver(number, &io)
        return
      }
      perform(sendingEnd?.receive(message, &io.random), &io)
      guard let (response, numbers) = receivingEnd?.receive(message) else { return }
      if case .segment(let number, _, _) = message, case .ack = response {
        io.report(TransportDecision.reassemble(number, deliveredCount: numbers.count, receivingEnd))
      }
      for number in numbers { deliver(number, &io) }
      if let response { io.send(response, to: sender) }
    }

    private mutating func sendNext(_ io: inout Effects<Self>) {
      guard let receiver, sent.count < settings.count else { return }
      sent.append(sent.count + 1)
      switch settings.transport {
      case .datagram: io.send(.datagram(sent.count), to: receiver)
      case .tcp: perform(sendingEnd?.write(sent.count, &io.random), &io)
      }
      if sent.count < settings.count { io.setTimer(.next, after: settings.interval) }
    }

    private mutating func deliver(_ number: Int, _ io: inout Effects<Self>) {
      if received.contains(number) {
        io.note("reads \(number) again", marking: .readAgain(number))
      } else if received.contains(where: { $0 > number }) {
        io.note("reads \(number) out of order", marking: .readLate(number))
      } else {
        io.note("reads \(number)", marking: .read(number))
      }
      received.append(number)
    }

    private mutating func perform(_ actions: [StreamSender.Action]?, _ io: inout Effects<Self>) {
      guard let actions, let receiver else { return }
      for action in actions {
        switch action {
        case .send(let message): io.send(message, to: receiver)
        case .setTimer(let timer, let delay):
          if timer == .giveUp { waitingSince = io.monotonic }
          io.setTimer(timer == .retransmit ? .retransmit : .giveUp, after: delay)
        case .cancelTimer(let timer): io.cancel(timer == .retransmit ? .retransmit : .giveUp)
        // Only a reconnection has a note to mark.
        case .report(.giveUp(let timeout)):
          let waited = min(io.monotonic - waitingSince, timeout)
          io.report(TransportDecision.giveUp(after: waited), marking: .reconnected)
        case .report(let decision): io.report(decision, marking: .reconnected)
        }
      }
    }

    // MARK: For the picture

    enum Milestone: Sendable {
      case read(Int), readAgain(Int), readLate(Int), reconnected

      /// The number that was read, if any.
      var number: Int? {
        switch self {
        case .read(let number), .readAgain(let number), .readLate(let number): number
        case .reconnected: nil
        }
      }
    }
  }

  fileprivate var timeouts: (retransmit: Duration, giveUp: Duration) { (rto, giveUpAfter) }
}
