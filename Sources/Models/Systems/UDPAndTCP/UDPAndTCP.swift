import Engine

/// A stream of numbers that, with `transport tcp`, arrive in order and without duplicates within each
/// connection.
///
/// The algorithm is in `UDPAndTCPPeer.swift`, and the TCP-like protocol is in `Stream.swift`.
///
/// n1 sends the numbers, and n2 records them as they arrive. With `transport datagram`, numbers can be lost,
/// reordered or duplicated.
struct UDPAndTCP: System {
  enum Transport: String, CaseIterable, Sendable { case datagram, tcp }

  var transport = Transport.datagram
  var count = 5
  var interval = Duration.milliseconds(100)
  var rto = Duration.milliseconds(200)
  var giveUpAfter = Duration.seconds(1)

  init() {}

  static let description = SystemDescription(
    name: "udp-and-tcp", version: 2, title: "Datagrams and TCP",
    summary: "n1 sends the numbers 1 to 5 to n2, which records them as they arrive.",
    sources: [
      "Postel, User Datagram Protocol, RFC 768 (1980)",
      "Eddy (ed.), Transmission Control Protocol, RFC 9293 (2022)",
      "Saltzer, Reed & Clark, End-to-End Arguments in System Design, TOCS 1984",
    ],
    omissions:
      "TCP's windows, congestion control and connection teardown, corrupted messages, and real timeouts "
      + "(by default, we give up after 1 second, and Linux after about 15 minutes)",
    algorithmFile: "Systems/UDPAndTCP/UDPAndTCPPeer.swift",
    nodes: ["n1", "n2"], accepts: .defaultNames, stripField: "received")

  static let latency = Duration.milliseconds(40)

  static let labels = Labels([.choice("tcp"): "TCP", .message("syn"): "SYN", .message("synack"): "SYN-ACK"])

  static let parameters: [Parameter<UDPAndTCP>] = [
    .choice("transport", \.transport, "raw datagrams, or a TCP-like stream on top of them"),
    .count("count", label: "Numbers to send", \.count, 1...50, "how many numbers n1 sends"),
    .time(
      "interval", label: "Send interval", \.interval, .milliseconds(1)...(.seconds(10)),
      "the time between sends"),
    .time(
      "rto", label: "Resend timeout", \.rto, .milliseconds(1)...(.seconds(10)),
      "with TCP: the retransmission timeout, which doubles on each retry"),
    .time(
      "give_up_after", \.giveUpAfter, .milliseconds(1)...(.seconds(600)),
      "with TCP: how long n1 goes without an ack before it reconnects"),
  ]

  static let invariants = [
    Invariant<Peer>("within a connection, n2 receives n1's data in order, with no duplicates") { peers in
      guard let source = peers.first?.sendingEnd, let sink = peers.last?.receivingEnd,
        sink.connection == source.connection, source.state == .open
      else { return true }
      return source.connectionData.starts(with: sink.delivered)
    }
  ]

  static let witness: (any Witness<Peer>)? = Deliveries()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Peer {
    Peer(receiver: id == nodes.first ? nodes.dropFirst().first : nil, settings: self)
  }

  func reconfigure(_ node: inout Peer) { node.settings = self }
}

extension UDPAndTCP.Peer {
  static let fields: [NodeField<Self>] = [
    NodeField("sent", .list(.int), "the numbers that this node has sent, in order") {
      .list($0.sent.map(Value.int))
    },
    NodeField("received", .list(.int), "the numbers received, in arrival order") {
      .list($0.received.map(Value.int))
    },
  ]

  var badge: Badge {
    if receiver == nil { return Badge("RECV") }
    return sendingEnd?.state == .opening ? Badge("SYN", tone: .waiting) : Badge("SEND")
  }
}

extension UDPAndTCP {
  /// What has been sent and delivered in the whole run, which both nodes forget when they crash.
  struct Deliveries: Witness {
    /// The highest number sent. A restarted sender begins again from 1.
    var sentCount: Int { sendTimes.count }
    /// When each number was first sent.
    private(set) var sendTimes: [Instant] = []
    /// When the next number is due to be sent.
    private(set) var nextSendTime: Instant?
    /// The longest that any number waited to be sent, or took to be delivered for the first time.
    private(set) var longestDelay = Duration.zero
    private(set) var recentDelay = LongestWait()
    private(set) var duplicateCount = 0
    private(set) var reorderedCount = 0
    private(set) var received: [Int] = []
    private(set) var usedDatagrams = false
    private(set) var usedTCP = false
    /// The latest number that a connection delivered although it had been delivered before.
    private(set) var redelivered: Int?
    private var countSinceRestart = 0

    mutating func observe(_ step: Step<Peer>) {
      if step.process.sent.count > sentCount {
        sendTimes.append(step.time)
        recordDelay(from: nextSendTime ?? step.time, to: step.time)
        nextSendTime = step.time + step.process.settings.interval
      }
      for (message, _) in step.sentMessages {
        if case .datagram = message { usedDatagrams = true } else { usedTCP = true }
      }
      guard step.node == NodeID(1) else { return }
      for number in step.process.received.dropFirst(countSinceRestart) {
        if received.contains(number) {
          duplicateCount += 1
          if case .message(.segment, _) = step.trigger { redelivered = number }
        } else {
          recordDelay(from: sendTimes[number - 1], to: step.time)
          if received.contains(where: { $0 > number }) { reorderedCount += 1 }
        }
        received.append(number)
      }
      countSinceRestart = step.process.received.count
    }

    private mutating func recordDelay(from start: Instant, to end: Instant) {
      longestDelay = max(longestDelay, end - start)
      recentDelay.record(from: start, to: end)
    }
  }
}
