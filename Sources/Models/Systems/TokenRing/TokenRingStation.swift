import Engine

extension TokenRing {
  /// One node of the ring.
  struct Station: Node, Keyed {
    enum Message: Hashable, NamedKinds {
      /// Passes on the token with this number.
      case token(Int)
      /// Acknowledges the token with this number.
      case taken(Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case pass }

    /// Whether a station is waiting for the token, holding it, or passing it on to its successor.
    enum State: String, Sendable { case waits, holds, passes }

    /// The state that must survive a crash, or else the token could be lost or accepted twice.
    struct Disk: Hashable, Sendable {
      var state: State
      /// The number of the last token that this station accepted.
      var number: Int
    }

    let next: NodeID
    var settings: TokenRing
    private(set) var disk: Disk
    /// The client requests that are waiting for the token.
    private var waitingCalls: [CallID] = []

    init(next: NodeID, settings: TokenRing, disk: Disk) {
      self.next = next
      self.settings = settings
      self.disk = disk
    }

    mutating func start(_ io: inout Effects<Self>) {
      if disk.state != .waits { io.setTimer(.pass, after: settings.holdTime) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      if disk.state == .passes { io.report(TokenRingDecision.resend(to: next)) }
      disk.state = .passes
      io.send(.token(disk.number + 1), to: next)
      io.setTimer(.pass, after: settings.holdTime)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .token(let number):
        if number > disk.number || !settings.ignoresDuplicates {
          acceptToken(number, &io)
        } else {
          io.report(TokenRingDecision.ignoreDuplicate(number))
        }
        io.send(.taken(number), to: sender)
      case .taken(let number):
        guard disk.state == .passes, number == disk.number + 1 else { return }
        disk.state = .waits
        io.cancel(.pass)
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      if disk.state == .holds {
        io.reply(.int(disk.number), to: call)
      } else {
        waitingCalls.append(call)
      }
    }

    private mutating func acceptToken(_ number: Int, _ io: inout Effects<Self>) {
      if number <= disk.number { io.report(TokenRingDecision.acceptDuplicate) }
      disk = Disk(state: .holds, number: number)
      for call in waitingCalls { io.reply(.int(number), to: call) }
      waitingCalls = []
      io.setTimer(.pass, after: settings.holdTime)
    }

    var stateKey: [AnyHashable] { [disk, waitingCalls] }
  }
}
