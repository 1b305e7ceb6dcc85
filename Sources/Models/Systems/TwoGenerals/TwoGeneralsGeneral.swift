import Engine

extension TwoGenerals {
  /// One of the two generals.
  ///
  /// g1 sends the plan, and each message is acknowledged in turn, up to `k` acknowledgments. At dawn, a
  /// general attacks if it has sent or received the message that its `Rule` requires.
  struct General: Node {
    typealias Request = Never

    /// Identifies a message by its night and its position in that night's exchange.
    struct MessageID: Equatable, Sendable, Inspectable {
      /// The night on which it was sent, starting from 0.
      let night: Int
      /// Its position in that night's exchange. The plan is 1.
      let number: Int
      var fields: [Field] { [Field(name: "step", value: .int(number))] }
    }

    enum Message: NamedKinds {
      /// The plan to attack at dawn.
      case plan(MessageID)
      /// The acknowledgment of the previous message.
      case ack(MessageID)

      fileprivate var id: MessageID {
        switch self {
        case .plan(let id), .ack(let id): id
        }
      }
    }

    enum Timer: String, CaseIterable, NamedKinds { case dawn, dusk }

    struct Disk: Sendable, Inspectable {
      /// The current night, starting from 0.
      var night = 0
      /// When the night began, by this general's clock.
      var dusk = Instant.zero
      /// The number of the last message received tonight, or 0 if there's none.
      var lastReceived = 0
      /// The number of the last message sent or received tonight, or 0 if there's none.
      var lastSentOrReceived = 0
      /// Whether the general attacks, or nil until dawn.
      var decision: Bool?
      /// How many decisions it has made so far.
      var dawnCount = 0

      var fields: [Field] {
        [
          Field(name: "night", value: .int(night + 1)), Field(name: "dusk", value: .time(dusk - .zero)),
          Field(name: "heard", value: .int(lastReceived)),
          Field(name: "handled", value: .int(lastSentOrReceived)),
          Field(name: "decision", value: decision.map { .text($0 ? "attack" : "wait") } ?? .none),
          Field(name: "dawns", value: .int(dawnCount)),
        ]
      }
    }

    /// Whether this is g1, who sends the plan.
    let isFirst: Bool
    let other: NodeID?
    var settings: TwoGenerals
    private(set) var disk: Disk

    init(isFirst: Bool, other: NodeID?, settings: TwoGenerals, disk: Disk) {
      self.isFirst = isFirst
      self.other = other
      self.settings = settings
      self.disk = disk
    }

    private var rule: Rule { isFirst ? settings.g1Rule : settings.g2Rule }

    /// The message that it has to send or receive in order to attack, or nil if none will do.
    var requiredNumber: Int? { rule.messageNumber(acknowledgments: settings.k) }

    mutating func start(_ io: inout Effects<Self>) {
      if disk.lastSentOrReceived == 0, disk.decision == nil {
        startNight(&io)
        return
      }
      io.report(TwoGeneralsDecision.resume)
      scheduleDawnOrDusk(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .dawn: if disk.decision == nil { decide(&io) }
      case .dusk:
        guard disk.decision != nil, disk.night + 1 < settings.nights else { return }
        disk.night += 1
        disk.lastReceived = 0
        disk.lastSentOrReceived = 0
        disk.decision = nil
        disk.dusk = io.clock
        startNight(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      let id = message.id
      guard id.night == disk.night else { return io.report(TwoGeneralsDecision.ignoreOtherNight) }
      guard id.number > disk.lastReceived else { return }
      guard disk.decision == nil else {
        return io.report(TwoGeneralsDecision.hearTooLate(id.number, k: settings.k), marking: .heardTooLate)
      }
      disk.lastReceived = id.number
      disk.lastSentOrReceived = id.number
      io.note("receives message \(id.number): \(knowledgeText)")
      if id.number <= settings.k { send(id.number + 1, &io) }
    }

    private mutating func startNight(_ io: inout Effects<Self>) {
      if isFirst { send(1, &io) }
      scheduleDawnOrDusk(&io)
    }

    private mutating func send(_ number: Int, _ io: inout Effects<Self>) {
      guard let other else { return }
      disk.lastSentOrReceived = number
      let id = MessageID(night: disk.night, number: number)
      for _ in 0..<settings.copies { io.send(number == 1 ? .plan(id) : .ack(id), to: other) }
    }

    /// Sets the timer for dawn or, once the general has decided, for the next dusk.
    private func scheduleDawnOrDusk(_ io: inout Effects<Self>) {
      let dawn = disk.dusk + settings.dawn
      if disk.decision == nil {
        io.setTimer(.dawn, after: max(.zero, dawn - io.clock))
      } else if disk.night + 1 < settings.nights {
        io.setTimer(.dusk, after: max(.zero, dawn + TwoGenerals.dayLength - io.clock))
      }
    }

    private mutating func decide(_ io: inout Effects<Self>) {
      if let requiredNumber {
        let willAttack = disk.lastSentOrReceived >= requiredNumber
        // g1 sends the odd-numbered messages, and g2 the even-numbered ones.
        let isSender = isFirst == (requiredNumber % 2 == 1)
        io.report(
          TwoGeneralsDecision.decide(
            attacks: willAttack, needing: requiredNumber, isSender: isSender, k: settings.k),
          marking: willAttack ? .attacked : .stayed)
        disk.decision = willAttack
      } else {
        io.report(TwoGeneralsDecision.neverAttack(rule), marking: .stayed)
        disk.decision = false
      }
      disk.dawnCount += 1
      scheduleDawnOrDusk(&io)
    }

    // MARK: For the checkers and the picture

    enum Milestone: Sendable { case attacked, stayed, heardTooLate }

    /// The depth of knowledge. g1 starts at 1, because it made the plan.
    var knowledgeDepth: Int { isFirst ? max(1, disk.lastReceived) : disk.lastReceived }

    var knowledgeText: String {
      if knowledgeDepth == 0 { return "I know nothing" }
      return (1..<max(1, knowledgeDepth)).reduce("I know") { text, level in
        text + (level.isMultiple(of: 2) ? " that I know" : " that he knows")
      }
    }
  }

  private static let dayLength = Duration.seconds(1)
}
