/// The only way to change a world from outside. `CommandText` reads and writes a command as one line of text.
public enum Command: Hashable, Sendable {
  case fault(Fault)
  /// A client's operation, or a request given at a node itself, in the words of the system's requests.
  case call(NodeID, [Word])
  /// Sets a parameter of the system, or `scheduling`.
  case set(parameter: String, to: Value)
}

/// One word of a request. `isQuoted` is true if its text form has quotes.
public struct Word: Hashable, Sendable {
  public let text: String
  public let isQuoted: Bool
  public init(_ text: String, quoted: Bool = false) {
    self.text = text
    isQuoted = quoted
  }
}

/// A fault, or a command that ends or repairs one.
public enum Fault: Hashable, Sendable {
  case crash(NodeID, CrashKind)
  case restart(NodeID)
  case freeze(NodeID, for: Duration?)
  case thaw(NodeID)
  /// Makes each event take `times` times the system's service time, or `times` ms if it has none; 1 ends
  /// this.
  case slow(NodeID, times: Int)
  case fire(NodeID, timer: String)
  /// Cuts every pair of endpoints that share no side. A node on two sides can talk to both.
  case partition([[NodeID]])
  /// Splits these endpoints, and the clients next to them, off from everyone else. Unlike `partition`, it
  /// adds to the current partition, so it never reconnects anything. The trace shows the resulting partition.
  case isolate([NodeID])
  /// Stops all messages on a link, or all messages of one kind.
  case cut(LinkSet, kind: String? = nil)
  /// Ends the cut of one kind of message, or every cut of the link if there is no kind.
  case mend(LinkSet, kind: String? = nil)
  /// Makes new messages on a link wait until the time is over. Then they go on in order.
  case clog(LinkSet, for: Duration)
  /// Ends every partition, cut and clog, and gives all links their values of the scenario again.
  case heal
  case link(LinkSet, LinkChange)
  case drop(MessageName)
  case duplicate(MessageName)
  case hold(MessageName)
  case release(MessageName)
  case deliver(MessageName)
  /// Damages the content of a message. The system decides how.
  case corrupt(MessageName)
  case clock(NodeID, jump: Duration?, driftPPM: Int?)
}

/// What a crash destroys in addition to the memory and the timers.
public enum CrashKind: String, Hashable, Sendable, CaseIterable {
  /// Nothing else.
  case plain
  /// The whole disk.
  case wipe
  /// What the last handler wrote to the disk, because it was never synced.
  case unsynced
  /// A part of what the last handler wrote. The system decides what is left.
  case torn
}

/// One direction of a link, both directions, or all links between nodes.
public enum LinkSet: Hashable, Sendable {
  case one(from: NodeID, to: NodeID)
  case both(NodeID, NodeID)
  case all
}

/// The delay of a link, in whole microseconds.
public enum Delay: Hashable, Sendable {
  case constant(Int64)
  /// `base` plus or minus up to `spread`, but never below 0.
  case jitter(base: Int64, spread: Int64)
  case uniform(Int64, Int64)
  case exponential(mean: Int64)
  /// `sigmaPPM` is the standard deviation of the logarithm, in millionths.
  case logNormal(median: Int64, sigmaPPM: Int)
  /// `alphaPPM` is the exponent in millionths: the smaller it is, the heavier the tail.
  case pareto(minimum: Int64, alphaPPM: Int)
}

/// What a `link` command changes. Properties that are nil stay as they are.
public struct LinkChange: Hashable, Sendable {
  public var delay: Delay?
  public var lossPPM: Int?
  public var duplicatePPM: Int?
  public var reorderPPM: Int?
  public init(delay: Delay? = nil, lossPPM: Int? = nil, duplicatePPM: Int? = nil, reorderPPM: Int? = nil) {
    self.delay = delay
    self.lossPPM = lossPPM
    self.duplicatePPM = duplicatePPM
    self.reorderPPM = reorderPPM
  }
}

/// The name of a message in a run: `n1>user reply#1` is the first reply that n1 sent to user.
public struct MessageName: Hashable, Sendable {
  public var from: NodeID
  public var to: NodeID
  public var kind: String
  public var number: Int
  /// Which copy of the message this is, counted from 1; nil for the original.
  public var copy: Int?
  public init(from: NodeID, to: NodeID, kind: String, number: Int, copy: Int? = nil) {
    self.from = from
    self.to = to
    self.kind = kind
    self.number = number
    self.copy = copy
  }
  /// The kind and number without the link, such as `reply#1`. Each link counts the messages of each kind.
  public var numbered: String { "\(kind)#\(number)" }
  /// The name without the number of the copy: that of the message as it was sent.
  public var original: MessageName { MessageName(from: from, to: to, kind: kind, number: number) }
}

/// The reason why a command was refused. `CommandError.sentence(in:)` has the wording.
public enum CommandError: Error, Equatable, Sendable {
  case isUp(NodeID), isDown(NodeID), isFrozen(NodeID), isNotFrozen(NodeID)
  case clientHasNoDisk(NodeID), clientIsNoNode(NodeID)
  case noTimer(NodeID, String, running: [String])
  case nodeOnNoSide(NodeID), sideCount(Int)
  case sameNode(NodeID)
  case notInFlight(MessageName), unknownKind(String, known: [String])
  case alreadyHeld(MessageName), notHeld(MessageName), alreadyCorrupt(MessageName)
  case noCorruptForm(MessageName, system: String), noTornWrite(NodeID, system: String)
  case badRequest(String, usages: [String])
  case noSuchParameter(String, known: [String])
  case badValue(parameter: String, Value, range: String)
  /// The parameter is the number of nodes, and the run has so many.
  case fixedNodeCount(parameter: String, Value)
  case fixedAfterStart(parameter: String)
  /// The run has stopped, because it had grown too large. `usual` has the parameters that were changed, each
  /// with its usual value.
  case runTooLarge(since: Instant, usual: [String])
}
